package dev.vez.cli.queue;

import dev.vez.cli.support.BrokerCommand;
import dev.vez.cli.support.BrokerSession;
import dev.vez.cli.support.TerminalText;
import dev.vez.protos.vez.v1.StopJobRequest;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code vez stop}. */
@Command(
    name = "stop",
    description = {
      "Tells a running job to stop. This counts as a failed attempt.",
      "Its tenant gets the slot back even if the handler hangs."
    },
    footer = {
      "",
      "vez explain QUEUE TENANT and vez queue peek QUEUE --state running show the IDs.",
      "",
      "Example: vez stop reports 01a20b7e-8250-7000-85c8-923e69af1108"
    })
public final class StopCommand extends BrokerCommand {

  @Parameters(index = "0", paramLabel = "QUEUE", description = "Name of the queue.")
  private String queue = "";

  @Parameters(index = "1", paramLabel = "ID", description = "ID of the message.")
  private String id = "";

  @Option(names = "--drop", description = "Delete the message instead of retrying it.")
  private boolean drop;

  @Override
  protected void run(BrokerSession session) {
    print(
        session.call(
            VezAdminGrpc.getStopJobMethod(),
            StopJobRequest.newBuilder().setQueue(queue).setMessageId(id).setDrop(drop).build()),
        "Told job " + TerminalText.of(id) + " to stop");
  }
}
