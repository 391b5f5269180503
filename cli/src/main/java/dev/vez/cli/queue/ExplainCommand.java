package dev.vez.cli.queue;

import dev.vez.cli.support.BrokerCommand;
import dev.vez.cli.support.BrokerSession;
import dev.vez.cli.support.Columns;
import dev.vez.cli.support.TerminalText;
import dev.vez.protos.vez.v1.ExplainRequest;
import dev.vez.protos.vez.v1.ExplainResponse;
import dev.vez.protos.vez.v1.LaneStatus;
import dev.vez.protos.vez.v1.LimitStatus;
import dev.vez.protos.vez.v1.ListLanesRequest;
import dev.vez.protos.vez.v1.ListLanesResponse;
import dev.vez.protos.vez.v1.MessageState;
import dev.vez.protos.vez.v1.PeekMessagesRequest;
import dev.vez.protos.vez.v1.PeekMessagesResponse;
import dev.vez.protos.vez.v1.PeekedMessage;
import dev.vez.protos.vez.v1.Problem;
import dev.vez.protos.vez.v1.QueueState;
import dev.vez.protos.vez.v1.TenantStatus;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import dev.vez.protos.vez.v1.WaitReason;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code vez explain}. */
@Command(
    name = "explain",
    description =
        "Explains what is wrong with a queue or tenant, why its messages are waiting, and"
            + " for how long.",
    footer = {"", "Examples:", "  vez explain orders", "  vez explain orders acme"})
public final class ExplainCommand extends BrokerCommand {

  private static final int LONGEST_BACKLOGS = 5;
  private static final int JOBS_MAX = 5;
  private static final int LANES_MAX = 20;
  private static final int WORKERS_MAX = 10;

  @Parameters(index = "0", paramLabel = "QUEUE", description = "Name of the queue.")
  private String queue = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "TENANT",
      description = "Tenant to explain (default: the whole queue).")
  private @Nullable String tenant;

  @Option(
      names = "--lane",
      paramLabel = "LANE",
      description = "Explain this lane of the tenant, instead of listing its first lanes.")
  private @Nullable String lane;

  @Override
  protected void check() {
    if (lane != null && (lane.isEmpty() || tenant == null)) {
      throw usageError("--lane requires a lane name and a TENANT");
    }
  }

  @Override
  protected void run(BrokerSession session) {
    ExplainRequest.Builder request = ExplainRequest.newBuilder().setQueue(queue);
    if (tenant != null) {
      request.setTenant(tenant);
    }
    ExplainResponse explanation = session.call(VezAdminGrpc.getExplainMethod(), request.build());
    print(explanation, this::printForPeople);
    if (tenant != null) {
      ListLanesResponse lanes =
          session.call(
              VezAdminGrpc.getListLanesMethod(),
              ListLanesRequest.newBuilder()
                  .setQueue(queue)
                  .setTenant(tenant)
                  .setLane(lane == null ? "" : lane)
                  .build());
      if (lanes.getLanesCount() > 0) {
        print(lanes, this::printLanes);
      }
    }
    if (tenant != null
        && explanation.getTenantsList().stream()
            .anyMatch(status -> status.getReason() == WaitReason.WAIT_REASON_TENANT_CONCURRENCY)) {
      PeekMessagesRequest running =
          PeekMessagesRequest.newBuilder()
              .setQueue(queue)
              .setTenant(tenant)
              .setState(MessageState.MESSAGE_STATE_RUNNING)
              .setLimit(100)
              .build();
      print(session.call(VezAdminGrpc.getPeekMessagesMethod(), running), this::printRunningJobs);
    }
  }

  private void printForPeople(ExplainResponse explanation) {
    for (Problem problem : explanation.getProblemsList()) {
      ActivityTexts.print(List.of(problem), out());
      explanation.getCausesList().stream()
          .filter(cause -> cause.getKind() == problem.getKind())
          .forEach(cause -> out().println("  " + RepairHints.of(cause)));
      RepairHints.of(problem, queue).forEach(line -> out().println("  " + line));
    }
    if (tenant == null || explanation.getState() != QueueState.QUEUE_STATE_DELIVERING) {
      out().println(WaitTexts.of(explanation, queue));
    }
    if (tenant != null) {
      explanation.getTenantsList().forEach(this::print);
    } else {
      out().println(WaitTexts.load(explanation) + ".");
      out().println(ActivityTexts.of(explanation.getRates()));
      Columns waiting = new Columns("  ", List.of("WAITING FOR", "TENANTS"), 8);
      explanation
          .getWaitingList()
          .forEach(each -> waiting.row(WaitTexts.of(each), each.getTenants()));
      waiting.print(out());
      printLongestBacklogs(explanation.getTenantsList());
      explanation.getConnectedWorkersList().stream()
          .limit(WORKERS_MAX)
          .forEach(worker -> out().println("Worker " + WaitTexts.identity(worker)));
    }
    ActivityTexts.printErrors(explanation.getErrorsList(), out());
  }

  /** Shows the tenants with the largest backlogs. */
  private void printLongestBacklogs(List<TenantStatus> tenants) {
    Columns columns = new Columns("  ", List.of("LONGEST BACKLOGS", "PENDING"), 8);
    tenants.stream()
        .filter(status -> status.getPending() > 0)
        .sorted(Comparator.comparingLong(TenantStatus::getPending).reversed())
        .limit(LONGEST_BACKLOGS)
        .forEach(status -> columns.row(TerminalText.of(status.getTenant()), status.getPending()));
    columns.print(out());
  }

  private void print(TenantStatus status) {
    out()
        .println(
            "%s: %d pending, %d running%s."
                .formatted(
                    TerminalText.of(status.getTenant()),
                    status.getPending(),
                    status.getRunning(),
                    WaitTexts.notDue(status.getRetrying(), status.getScheduled())
                        + JobTexts.counts(status.getBatches(), status.getSchedules())));
    if (status.hasRates()) {
      out().println(ActivityTexts.of(status.getRates()));
    }
    if (status.hasLastStartIn()) {
      out()
          .println(
              "Its last pending job will start in "
                  + ActivityTexts.of(status.getLastStartIn())
                  + ".");
    }
    if (status.getReason() == WaitReason.WAIT_REASON_NO_MESSAGES) {
      out().println("There is nothing to deliver.");
      return;
    }
    String details = status.hasWaitMs() ? ", in " + status.getWaitMs() + " ms" : "";
    if (status.getReason() == WaitReason.WAIT_REASON_TENANT_CONCURRENCY) {
      details = " (%d of %d running)".formatted(status.getRunning(), status.getConcurrencyLimit());
    }
    out()
        .println(
            "Waiting for "
                + WaitTexts.of(status.getReason(), status.getSharedLimit(), status.getLimit())
                + details
                + ".");
  }

  private void printLanes(ListLanesResponse lanes) {
    Columns columns = Columns.ofTexts("LANE", "PENDING", "RUNNING", "WAITED", "WAITING FOR");
    List<LaneStatus> shown = lanes.getLanesList().stream().limit(LANES_MAX).toList();
    for (LaneStatus each : shown) {
      columns.row(
          TerminalText.of(each.getLane()),
          each.getPending(),
          each.getRunning(),
          each.getPending() == 0 ? "-" : ActivityTexts.duration(each.getWaitedMs()),
          reasonOf(each) + (each.hasWaitMs() ? ", in " + each.getWaitMs() + " ms" : ""));
    }
    columns.print(out());
    if (lane == null && lanes.getTotal() > shown.size()) {
      out()
          .println(
              "%d more lanes; choose one with --lane.".formatted(lanes.getTotal() - shown.size()));
    }
  }

  private static String reasonOf(LaneStatus lane) {
    return lane.getReason() == WaitReason.WAIT_REASON_LANE_PAUSED && lane.getBlocked()
        ? "attempt " + (lane.getAttempts() + 1) + " of its first message"
        : WaitTexts.of(lane.getReason(), "", LimitStatus.getDefaultInstance());
  }

  /** Shows the oldest running jobs of the tenant, which waits for one of them to finish. */
  private void printRunningJobs(PeekMessagesResponse running) {
    running.getMessagesList().stream()
        .filter(PeekedMessage::hasWorker)
        .sorted(
            Comparator.comparingLong((PeekedMessage message) -> message.getWorker().getRunningMs())
                .reversed())
        .limit(JOBS_MAX)
        .forEach(
            message ->
                out()
                    .println(
                        "  "
                            + message.getMessage().getId()
                            + ": "
                            + WaitTexts.of(message.getWorker())));
  }
}
