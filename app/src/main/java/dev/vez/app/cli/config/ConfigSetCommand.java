package dev.vez.app.cli.config;

import dev.vez.app.cli.support.BrokerCommand;
import dev.vez.app.cli.support.BrokerSession;
import dev.vez.app.cli.support.TerminalText;
import dev.vez.protos.fila.v1.FilaAdminGrpc;
import dev.vez.protos.fila.v1.SetConfigRequest;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code vez config set}. */
@Command(
    name = "set",
    description = "Sets a key; an empty value removes it.",
    footer = {
      "",
      "Keys that configure the broker:",
      "  throttle.KEY                 RATE,BURST: messages per second, and at once",
      "  concurrency.QUEUE/KEY        messages in flight per fairness key; QUEUE/* for each",
      "  backlog.QUEUE/KEY            pending messages per fairness key; QUEUE/* for each",
      "  weight.QUEUE/KEY             weight of a fairness key, instead of the script's",
      "  paused.QUEUE, paused.QUEUE/KEY  true: no deliveries, as with vez queue pause",
      "  queue.NAME.max_attempts      failed attempts before dead-lettering",
      "  queue.NAME.max_retry_delay_ms  longest delay before a retry, if no script decides",
      "  queue.NAME.fair_by           messages or time: what tenants share equally",
      "  queue.NAME.max_per_consumer  unsettled messages per fila.v1 consumer",
      "  idempotency.window_ms        how long idempotency keys are remembered",
      "  idempotency.max_keys         number of idempotency keys",
      "All other keys are for scripts, which read them with fila.get(key). Keys that differ from"
          + " those above only by a typing error are rejected.",
      "",
      "Examples:",
      "  vez config set throttle.provider:slow 10,20",
      "  vez config set throttle.provider:slow \"\"",
      "  vez config set 'concurrency.orders/*' 8",
      "  vez config set weight.orders/acme 5"
    })
final class ConfigSetCommand extends BrokerCommand {

  private static final Pattern OF_BROKER =
      Pattern.compile(
          "(throttle|concurrency|paused|idempotency)\\..+|(backlog|weight)\\..+/.+"
              + "|queue\\..+\\.(max_attempts|max_per_consumer|max_retry_delay_ms|fair_by)"
              + "|backup\\.(latest|broker)");

  @Parameters(index = "0", paramLabel = "KEY", description = "Key, up to 256 bytes.")
  private String key = "";

  @Parameters(
      index = "1",
      paramLabel = "VALUE",
      description = "Value, up to 1024 bytes; empty to remove the key.")
  private String value = "";

  @Override
  protected void run(BrokerSession session) {
    String name = "\"" + TerminalText.of(key) + "\"";
    print(
        session.call(
            FilaAdminGrpc.getSetConfigMethod(),
            SetConfigRequest.newBuilder().setKey(key).setValue(value).build()),
        value.isEmpty()
            ? "Removed " + name
            : "Set " + name + " = \"" + TerminalText.of(value) + "\"");
    if (!value.isEmpty() && !OF_BROKER.matcher(key).matches()) {
      err().println("Note: the broker has no setting of this name; only scripts can read it");
    }
  }
}
