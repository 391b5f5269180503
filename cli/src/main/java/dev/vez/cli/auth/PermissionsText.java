package dev.vez.cli.auth;

import dev.vez.cli.support.BrokerCommand;
import dev.vez.cli.support.BrokerSession;
import dev.vez.cli.support.TerminalText;
import dev.vez.protos.vez.v1.Permission;
import dev.vez.protos.vez.v1.SetPermissionsRequest;
import dev.vez.protos.vez.v1.SetPermissionsResponse;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import java.util.Collection;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Permissions as text, such as {@code produce:orders.*}. */
public final class PermissionsText {

  private static final Pattern FORM = Pattern.compile("(produce|consume|admin|view):(.+)");

  private PermissionsText() {}

  /** Parses the permissions on the command line. */
  static List<Permission> parse(BrokerCommand command, List<String> texts) {
    try {
      return texts.stream().map(PermissionsText::parse).toList();
    } catch (IllegalArgumentException invalid) {
      throw command.usageError(String.valueOf(invalid.getMessage()));
    }
  }

  /**
   * Parses a permission.
   *
   * @throws IllegalArgumentException if the text is malformed; the message lists the valid forms
   */
  public static Permission parse(String text) {
    Matcher parts = FORM.matcher(text);
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          "A permission must be produce:PATTERN, consume:PATTERN, admin:PATTERN or"
              + " view:PATTERN, but is "
              + text);
    }
    return Permission.newBuilder().setKind(parts.group(1)).setPattern(parts.group(2)).build();
  }

  /** Whether a tenant-bound API key can have these permissions. */
  public static boolean areOnlyProduce(List<Permission> permissions) {
    return permissions.stream().allMatch(permission -> permission.getKind().equals("produce"));
  }

  public static String text(Permission permission) {
    return TerminalText.of(permission.getKind() + ":" + permission.getPattern());
  }

  /** Replaces the permissions of an API key. */
  public static SetPermissionsResponse set(
      BrokerSession session, String keyId, Collection<Permission> permissions) {
    return session.call(
        VezAdminGrpc.getSetPermissionsMethod(),
        SetPermissionsRequest.newBuilder().setKeyId(keyId).addAllPermissions(permissions).build());
  }
}
