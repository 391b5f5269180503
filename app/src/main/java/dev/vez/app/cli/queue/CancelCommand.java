package dev.vez.app.cli.queue;

import dev.vez.app.cli.support.BrokerCommand;
import dev.vez.app.cli.support.BrokerSession;
import dev.vez.app.cli.support.TerminalText;
import dev.vez.protos.vez.v1.CancelRequest;
import dev.vez.protos.vez.v1.CancelResponse;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code vez cancel}. */
@Command(
    name = "cancel",
    description = {
      "Cancels messages by name, so that they are not delivered any more.",
      "A consumer that already has a message can still finish it."
    },
    footer = {"", "Example: vez cancel mail acme/invoice-42"})
public final class CancelCommand extends BrokerCommand {

  @Parameters(index = "0", paramLabel = "QUEUE", description = "Name of the queue.")
  private String queue = "";

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "NAME",
      description = "Names that were given with `vez enqueue --name`, at most 1,000.")
  private List<String> names = new ArrayList<>();

  @Override
  protected void run(BrokerSession session) {
    CancelResponse response =
        session.call(
            VezServiceGrpc.getCancelMethod(),
            CancelRequest.newBuilder().setQueue(queue).addAllNames(names).build());
    List<String> lines = new ArrayList<>();
    for (int i = 0; i < names.size(); i++) {
      String name = "\"" + TerminalText.of(names.get(i)) + "\"";
      lines.add(
          switch (response.getResults(i)) {
            case CANCEL_RESULT_CANCELLED -> "Cancelled: " + name;
            case CANCEL_RESULT_RUNNING -> "In flight: " + name + " will not be delivered again";
            case CANCEL_RESULT_NOT_FOUND -> "Not found: " + name;
            case CANCEL_RESULT_UNSPECIFIED, UNRECOGNIZED -> "Unknown result: " + name;
          });
    }
    print(response, String.join("\n", lines));
  }
}
