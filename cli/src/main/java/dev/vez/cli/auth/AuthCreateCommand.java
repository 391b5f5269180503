package dev.vez.cli.auth;

import dev.vez.cli.support.BrokerCommand;
import dev.vez.cli.support.BrokerSession;
import dev.vez.cli.support.CommandFailure;
import dev.vez.cli.support.TerminalText;
import dev.vez.protos.vez.v1.CreateApiKeyRequest;
import dev.vez.protos.vez.v1.CreateApiKeyResponse;
import dev.vez.protos.vez.v1.Permission;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code vez auth create}. */
@Command(
    name = "create",
    description = "Creates an API key and prints its token, which is shown only once.",
    footer = {
      "",
      "Examples:",
      "  vez auth create --name billing --perm consume:invoices --perm produce:payments.*",
      "  vez auth create --name acme --tenant acme --perm produce:reports",
      "  vez auth create --name root --superadmin"
    })
final class AuthCreateCommand extends BrokerCommand {

  @Option(names = "--name", required = true, paramLabel = "NAME", description = "Display name.")
  private String name = "";

  @Option(
      names = "--expires-at",
      paramLabel = "MS",
      description = "Expiry time, in milliseconds since the Unix epoch (default: never).")
  private long expiresAtMillis;

  @Option(names = "--superadmin", description = "Grant all permissions.")
  private boolean superadmin;

  @Option(
      names = "--tenant",
      paramLabel = "TENANT",
      description = "Bind the key to this tenant: it can only publish, and only as this tenant.")
  private @Nullable String tenant;

  @Option(
      names = "--perm",
      paramLabel = "KIND:PATTERN",
      description =
          "Permission to grant; repeatable. KIND is produce, consume, admin or view. PATTERN"
              + " is *, a queue, or a prefix such as orders.*.")
  private List<String> permissions = new ArrayList<>();

  @Override
  protected void check() {
    if (expiresAtMillis != 0 && expiresAtMillis <= System.currentTimeMillis()) {
      throw usageError(
          "--expires-at must be in the future, in milliseconds since the Unix epoch, but is "
              + expiresAtMillis);
    }
    if (superadmin && !permissions.isEmpty()) {
      throw usageError(
          "--superadmin cannot be combined with --perm: a superadmin has all permissions");
    }
    List<Permission> parsed = PermissionsText.parse(this, permissions);
    if ("".equals(tenant)) {
      throw usageError("--tenant must not be empty");
    }
    if (tenant != null && (superadmin || !PermissionsText.areOnlyProduce(parsed))) {
      throw usageError("--tenant: a tenant-bound API key can only have produce permissions");
    }
  }

  @Override
  protected void run(BrokerSession session) {
    CreateApiKeyResponse created =
        session.call(
            VezAdminGrpc.getCreateApiKeyMethod(),
            CreateApiKeyRequest.newBuilder()
                .setName(name)
                .setExpiresAtMs(expiresAtMillis)
                .setSuperadmin(superadmin)
                .setTenant(tenant == null ? "" : tenant)
                .build());
    if (!permissions.isEmpty()) {
      grant(session, created);
    }
    print(created);
  }

  private void grant(BrokerSession session, CreateApiKeyResponse created) {
    try {
      PermissionsText.set(session, created.getKeyId(), PermissionsText.parse(this, permissions));
    } catch (CommandFailure failure) {
      print(created);
      throw new CommandFailure(
          failure.getMessage()
              + "; the new API key has no permissions yet; set them with vez auth acl set "
              + created.getKeyId(),
          failure);
    }
  }

  private void print(CreateApiKeyResponse created) {
    print(
        created,
        """
        Created API key "%s"
          Key ID     : %s
          Token      : %s
          Superadmin : %s\
        """
            .formatted(
                TerminalText.of(name),
                created.getKeyId(),
                created.getKey(),
                superadmin ? "yes" : "no"));
  }
}
