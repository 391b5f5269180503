package dev.vez.cli.config;

import dev.vez.cli.support.BrokerCommand;
import dev.vez.cli.support.BrokerSession;
import dev.vez.cli.support.TerminalText;
import dev.vez.protos.vez.v1.GetConfigRequest;
import dev.vez.protos.vez.v1.GetConfigResponse;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code vez config get}. */
@Command(
    name = "get",
    description = "Shows the value of a key.",
    footer = {"", "Example:", "  vez config get plan.acme"})
final class ConfigGetCommand extends BrokerCommand {

  @Parameters(paramLabel = "KEY", description = "Key.")
  private String key = "";

  @Override
  protected void run(BrokerSession session) {
    GetConfigResponse response =
        session.call(
            VezAdminGrpc.getGetConfigMethod(), GetConfigRequest.newBuilder().setKey(key).build());
    String value = response.getValue();
    print(
        response,
        TerminalText.of(key) + ": " + (value.isEmpty() ? "(not set)" : TerminalText.of(value)));
  }
}
