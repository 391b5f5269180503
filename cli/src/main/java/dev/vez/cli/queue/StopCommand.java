package dev.vez.cli.queue;

import dev.vez.cli.support.BrokerCommand;
import dev.vez.cli.support.BrokerSession;
import dev.vez.cli.support.CommandFailure;
import dev.vez.cli.support.TerminalText;
import dev.vez.client.VezException;
import dev.vez.protos.vez.v1.MessageState;
import dev.vez.protos.vez.v1.PeekMessagesRequest;
import dev.vez.protos.vez.v1.StopJobRequest;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code vez stop}. */
@Command(
    name = "stop",
    description = {
      "Tells a running job, or all running jobs of a tenant, to stop.",
      "This counts as a failed attempt. The tenant gets the slot back even if the handler hangs."
    },
    footer = {
      "",
      "vez explain QUEUE TENANT and vez queue peek QUEUE --state running show the IDs.",
      "",
      "Examples:",
      "  vez stop reports 01a20b7e-8250-7000-85c8-923e69af1108",
      "  vez stop reports --tenant acme --all"
    })
public final class StopCommand extends BrokerCommand {

  @Parameters(index = "0", paramLabel = "QUEUE", description = "Name of the queue.")
  private String queue = "";

  @Parameters(index = "1", arity = "0..1", paramLabel = "ID", description = "ID of the message.")
  private String id = "";

  @Option(names = "--tenant", paramLabel = "TENANT", description = "The tenant for --all.")
  private String tenant = "";

  @Option(names = "--all", description = "Stop all running jobs of the tenant.")
  private boolean all;

  @Option(names = "--drop", description = "Delete the message instead of retrying it.")
  private boolean drop;

  @Override
  protected void check() {
    if (all != id.isEmpty() || all == tenant.isEmpty()) {
      throw usageError("name either an ID, or a --tenant and --all");
    }
  }

  @Override
  protected void run(BrokerSession session) {
    if (!all) {
      stop(session, id);
      return;
    }
    PeekMessagesRequest.Builder running =
        PeekMessagesRequest.newBuilder()
            .setQueue(queue)
            .setTenant(tenant)
            .setState(MessageState.MESSAGE_STATE_RUNNING);
    // A stop moves its job in the list, so the list is read first.
    List<String> jobs =
        session.peek(running).map(each -> each.getMessage().getId()).distinct().toList();
    if (jobs.isEmpty()) {
      throw new CommandFailure(
          "tenant \"%s\" has no running jobs in queue \"%s\""
              .formatted(TerminalText.of(tenant), queue));
    }
    for (String job : jobs) {
      try {
        stop(session, job);
      } catch (CommandFailure failure) {
        boolean hasEnded =
            failure.getCause() instanceof VezException cause
                && cause.code() == VezException.Code.NOT_FOUND;
        if (!hasEnded) {
          throw failure;
        }
      }
    }
  }

  private void stop(BrokerSession session, String job) {
    print(
        session.call(
            VezAdminGrpc.getStopJobMethod(),
            StopJobRequest.newBuilder().setQueue(queue).setMessageId(job).setDrop(drop).build()),
        "Told job " + TerminalText.of(job) + " to stop");
  }
}
