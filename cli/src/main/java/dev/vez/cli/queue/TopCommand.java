package dev.vez.cli.queue;

import static dev.vez.cli.queue.ActivityTexts.duration;

import dev.vez.cli.support.BrokerCommand;
import dev.vez.cli.support.BrokerSession;
import dev.vez.cli.support.Columns;
import dev.vez.cli.support.CommandFailure;
import dev.vez.cli.support.TerminalText;
import dev.vez.protos.vez.v1.ExplainRequest;
import dev.vez.protos.vez.v1.ExplainResponse;
import dev.vez.protos.vez.v1.GetHealthRequest;
import dev.vez.protos.vez.v1.GetHealthResponse;
import dev.vez.protos.vez.v1.GetOverviewRequest;
import dev.vez.protos.vez.v1.GetOverviewResponse;
import dev.vez.protos.vez.v1.ProblemKind;
import dev.vez.protos.vez.v1.QueueInfo;
import dev.vez.protos.vez.v1.QueueOverview;
import dev.vez.protos.vez.v1.QueueState;
import dev.vez.protos.vez.v1.TenantStatus;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import dev.vez.protos.vez.v1.WaitingTenants;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code vez top}. */
@Command(
    name = "top",
    description = {
      "Shows all queues, listing problem queues first.",
      "With QUEUE, shows its rates, which tenants have waited longest and why, and who is using"
          + " the workers.",
      "Refreshes every second until Ctrl-C."
    },
    footer = {"", "Examples:", "  vez top", "  vez top orders --once"})
public final class TopCommand extends BrokerCommand {

  /** Fits on a terminal with 24 lines. */
  private static final int ROWS_MAX = 14;

  /** Moves to the first line. Long lines are then cut at the margin, and do not wrap. */
  private static final String START_FRAME = "\u001b[H\u001b[?7l";

  private static final String END_LINE = "\u001b[K\n";

  /** Clears what is left of a longer frame, and lets lines wrap again. */
  private static final String END_FRAME = "\u001b[J\u001b[?7h";

  @Parameters(arity = "0..1", paramLabel = "QUEUE", description = "Name of the queue.")
  private String queue = "";

  @Option(names = "--once", description = "Print the current state and exit.")
  private boolean once;

  @Override
  protected void run(BrokerSession session) {
    boolean isFirst = true;
    while (true) {
      try {
        if (queue.isEmpty()) {
          showOverview(session);
        } else {
          ExplainRequest request =
              ExplainRequest.newBuilder().setQueue(queue).setLongestWaitFirst(true).build();
          print(
              session.call(VezAdminGrpc.getExplainMethod(), request),
              state -> show(lines -> draw(state, lines)));
        }
      } catch (CommandFailure failure) {
        // The leader may have changed, or the broker may restart.
        if (isFirst || !BrokerSession.isTemporary(failure)) {
          throw failure;
        }
        err().println(failure.getMessage());
      }
      if (once) {
        return;
      }
      isFirst = false;
      LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
    }
  }

  private void showOverview(BrokerSession session) {
    GetHealthResponse health =
        session.call(VezAdminGrpc.getGetHealthMethod(), GetHealthRequest.getDefaultInstance());
    if (health.getProblemsList().stream()
        .anyMatch(problem -> problem.getKind() == ProblemKind.PROBLEM_KIND_NO_LEADER)) {
      print(health, _ -> show(lines -> ActivityTexts.print(health.getProblemsList(), lines)));
      return;
    }
    GetOverviewRequest request = GetOverviewRequest.newBuilder().setLimit(ROWS_MAX).build();
    print(
        session.call(VezAdminGrpc.getGetOverviewMethod(), request),
        overview -> show(lines -> draw(health, overview, lines)));
  }

  private static void draw(
      GetHealthResponse health, GetOverviewResponse overview, PrintWriter lines) {
    ActivityTexts.print(health.getProblemsList(), lines);
    ActivityTexts.print(overview.getProblemsList(), lines);
    Columns queues =
        Columns.ofTexts(
            "QUEUE",
            "PENDING",
            "RUNNING",
            "RETRYING",
            "SCHEDULED",
            "DEAD",
            "WORKERS",
            "LONGEST WAIT",
            "SUCCEEDED/S",
            "FAILED/S",
            "PROBLEM");
    for (QueueOverview each : overview.getQueuesList()) {
      QueueInfo counts = each.getQueue();
      queues.row(
          counts.getName(),
          counts.getPending(),
          counts.getRunning(),
          counts.getRetrying(),
          counts.getScheduled(),
          counts.getDeadLetters(),
          counts.getWorkers(),
          duration(each.getLongestWaitMs()),
          ActivityTexts.rate(each.getRates().getSucceededPerSecond()),
          ActivityTexts.rate(each.getRates().getFailedPerSecond()),
          ActivityTexts.of(each.getProblem()));
    }
    queues.print(lines, "No queues found.");
    int others = overview.getTotalQueues() - overview.getQueuesCount();
    if (others > 0) {
      lines.println(
          "and %d more, %d of them with problems"
              .formatted(others, Math.max(0, overview.getQueuesWithProblems() - ROWS_MAX)));
    }
  }

  private void show(Consumer<PrintWriter> drawing) {
    StringWriter frame = new StringWriter();
    drawing.accept(new PrintWriter(frame));
    if (once || !isTerminal()) {
      out().print(frame);
    } else {
      out().print(START_FRAME + frame.toString().replace("\n", END_LINE) + END_FRAME);
    }
    out().flush();
  }

  private void draw(ExplainResponse state, PrintWriter lines) {
    lines.println("%s: %s".formatted(queue, WaitTexts.load(state)));
    lines.println(
        "Longest wait %s, %d workers connected, %d dead letters"
            .formatted(
                duration(state.getLongestWaitMs()), state.getWorkers(), state.getDeadLetters()));
    lines.println(ActivityTexts.of(state.getRates()));
    ActivityTexts.print(state.getProblemsList().stream().limit(2).toList(), lines);
    ActivityTexts.printErrors(state.getErrorsList().stream().limit(1).toList(), lines);
    if (state.getState() != QueueState.QUEUE_STATE_DELIVERING) {
      lines.println(WaitTexts.of(state, queue));
    }
    lines.println();
    Columns tenants =
        new Columns(
            "  ",
            List.of(
                "TENANT",
                "WORKER TIME",
                "PENDING",
                "RUNNING",
                "LONGEST WAIT",
                "TIME TO DRAIN",
                "WAITING FOR"));
    List<TenantStatus> shown = state.getTenantsList().stream().limit(ROWS_MAX).toList();
    shown.forEach(tenant -> tenants.row(row(tenant)));
    tenants.print(lines, "No pending messages.");
    long others =
        state.getWaitingList().stream().mapToLong(WaitingTenants::getTenants).sum() - shown.size();
    if (others > 0) {
      lines.println("  and " + others + " more");
    }
  }

  private static Object[] row(TenantStatus tenant) {
    return new Object[] {
      TerminalText.of(tenant.getTenant()),
      tenant.hasWorkerShare() ? Math.round(100 * tenant.getWorkerShare()) + "%" : "?",
      tenant.getPending(),
      tenant.getRunning(),
      duration(tenant.getWaitedMs()),
      tenant.hasLastStartIn() ? ActivityTexts.of(tenant.getLastStartIn()) : "?",
      WaitTexts.of(tenant.getReason(), tenant.getSharedLimit(), tenant.getLimit())
    };
  }
}
