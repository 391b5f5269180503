package dev.vez.cli.queue;

import dev.vez.cli.support.BrokerCommand;
import dev.vez.cli.support.BrokerSession;
import dev.vez.cli.support.Columns;
import dev.vez.domain.id.GroupId;
import dev.vez.protos.vez.v1.ListQueuesRequest;
import dev.vez.protos.vez.v1.ListQueuesResponse;
import dev.vez.protos.vez.v1.QueueInfo;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code vez queue list}. */
@Command(
    name = "list",
    description = "Lists all queues, including dead-letter queues.",
    footer = {"", "Example:", "  vez queue list --output json"})
final class QueueListCommand extends BrokerCommand {

  @Override
  protected void run(BrokerSession session) {
    print(
        session.call(VezAdminGrpc.getListQueuesMethod(), ListQueuesRequest.getDefaultInstance()),
        this::printForPeople);
  }

  private void printForPeople(ListQueuesResponse list) {
    List<String> titles =
        new ArrayList<>(List.of("NAME", "PENDING", "RUNNING", "RETRYING", "SCHEDULED", "WORKERS"));
    if (list.getQueuesList().stream().anyMatch(queue -> !queue.getGroup().isEmpty())) {
      titles.add("GROUP");
    }
    Columns columns = new Columns("", titles);
    for (QueueInfo queue : list.getQueuesList()) {
      columns.row(
          queue.getName(),
          queue.getPending(),
          queue.getRunning(),
          queue.getRetrying(),
          queue.getScheduled(),
          queue.getWorkers(),
          queue.getGroup().isEmpty() ? GroupId.DEFAULT.name() : queue.getGroup());
    }
    columns.print(out(), "No queues found.");
  }
}
