package dev.vez.cli.config;

import dev.vez.cli.support.BrokerCommand;
import dev.vez.cli.support.BrokerSession;
import dev.vez.cli.support.CommandFailure;
import dev.vez.cli.support.TerminalText;
import dev.vez.domain.config.Target;
import dev.vez.engine.admin.RemovedConfigKeys;
import dev.vez.protos.vez.v1.ListQueuesRequest;
import dev.vez.protos.vez.v1.SetConfigRequest;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code vez config set}. */
@Command(
    name = "set",
    description = "Sets a key; an empty value removes it.",
    footer = {
      "",
      "Scripts read the value with vez.get(key). These keys configure the broker:",
      "  idempotency.window_ms   how long idempotency keys are remembered",
      "  throttle.NAME           RATE,BURST of a shared limit, as with vez limit set",
      "A key that looks like a typo is rejected.",
      "",
      "Examples:",
      "  vez config set plan.acme gold",
      "  vez config set plan.acme \"\""
    })
final class ConfigSetCommand extends BrokerCommand {

  private static final Pattern OF_BROKER =
      Pattern.compile(
          "(throttle|idempotency)\\..+|backup\\.(latest|broker)|groups\\.per_queue|upgrade\\.hold");

  private static final Pattern THROTTLE_WITH_SLASH = Pattern.compile("throttle\\.([^/]+)/([^*]+)");

  @Parameters(index = "0", paramLabel = "KEY", description = "Key, up to 256 bytes.")
  private String key = "";

  @Parameters(
      index = "1",
      paramLabel = "VALUE",
      description = "Value, up to 1024 bytes; empty to remove the key.")
  private String value = "";

  @Override
  protected void run(BrokerSession session) {
    rejectRateOfTenant(session);
    String name = "\"" + TerminalText.of(key) + "\"";
    print(
        session.call(
            VezAdminGrpc.getSetConfigMethod(),
            SetConfigRequest.newBuilder().setKey(key).setValue(value).build()),
        value.isEmpty()
            ? "Removed " + name
            : "Set " + name + " = \"" + TerminalText.of(value) + "\"");
    if (!value.isEmpty() && !OF_BROKER.matcher(key).matches()) {
      err().println("Note: this key is not a broker setting; only scripts can read it");
    }
  }

  /**
   * The broker interprets {@code throttle.A/B} as the shared limit {@code A/B}, as Fila does. But
   * if {@code A} is a queue, the user almost certainly means its tenant.
   */
  private void rejectRateOfTenant(BrokerSession session) {
    Matcher parts = THROTTLE_WITH_SLASH.matcher(key);
    if (parts.matches() && isQueue(session, parts.group(1))) {
      Target tenant = Target.ofTenant(parts.group(1), parts.group(2));
      throw new CommandFailure(
          "this key does not limit a tenant of queue \"%s\"%nFor the tenant, use: %s%nFor a shared limit with this name, use: %s"
              .formatted(
                  tenant.queue(),
                  TerminalText.of(RemovedConfigKeys.rateCommand(tenant, value)),
                  TerminalText.of(
                      RemovedConfigKeys.rateCommand(Target.ofLimit(tenant.name()), value))));
    }
  }

  private static boolean isQueue(BrokerSession session, String name) {
    return session
        .call(VezAdminGrpc.getListQueuesMethod(), ListQueuesRequest.getDefaultInstance())
        .getQueuesList()
        .stream()
        .anyMatch(queue -> queue.getName().equals(name));
  }
}
