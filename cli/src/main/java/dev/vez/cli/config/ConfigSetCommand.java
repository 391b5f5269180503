package dev.vez.cli.config;

import dev.vez.cli.support.BrokerCommand;
import dev.vez.cli.support.BrokerSession;
import dev.vez.cli.support.TerminalText;
import dev.vez.protos.vez.v1.SetConfigRequest;
import dev.vez.protos.vez.v1.VezAdminGrpc;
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
      "Fila's setting names, such as throttle.NAME, also work; they are equivalent to vez"
          + " queue set, vez tenant set and vez limit set. A key that looks like a typo is"
          + " rejected.",
      "",
      "Examples:",
      "  vez config set plan.acme gold",
      "  vez config set plan.acme \"\""
    })
final class ConfigSetCommand extends BrokerCommand {

  private static final Pattern OF_BROKER =
      Pattern.compile(
          "(throttle|concurrency|paused|idempotency)\\..+|(backlog|weight)\\..+/.+"
              + "|queue\\..+\\.(max_attempts|max_per_consumer|max_retry_delay_ms|fair_by)"
              + "|backup\\.(latest|broker)|groups\\.per_queue|upgrade\\.hold");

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
            VezAdminGrpc.getSetConfigMethod(),
            SetConfigRequest.newBuilder().setKey(key).setValue(value).build()),
        value.isEmpty()
            ? "Removed " + name
            : "Set " + name + " = \"" + TerminalText.of(value) + "\"");
    if (!value.isEmpty() && !OF_BROKER.matcher(key).matches()) {
      err().println("Note: this key is not a broker setting; only scripts can read it");
    }
  }
}
