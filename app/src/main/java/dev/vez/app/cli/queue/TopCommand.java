package dev.vez.app.cli.queue;

import dev.vez.app.cli.support.BrokerCommand;
import dev.vez.app.cli.support.BrokerSession;
import dev.vez.app.cli.support.Columns;
import dev.vez.app.cli.support.CommandFailure;
import dev.vez.app.cli.support.TerminalText;
import dev.vez.protos.vez.v1.ExplainRequest;
import dev.vez.protos.vez.v1.ExplainResponse;
import dev.vez.protos.vez.v1.QueueState;
import dev.vez.protos.vez.v1.TenantStatus;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import dev.vez.protos.vez.v1.WaitingTenants;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code vez top}. */
@Command(
    name = "top",
    description = {
      "Shows which tenants of a queue wait longest, what for, and who uses the workers.",
      "Refreshes every second until Ctrl-C."
    },
    footer = {"", "Examples:", "  vez top orders", "  vez top orders --once"})
public final class TopCommand extends BrokerCommand {

  /** Fits on a terminal with 24 lines. */
  private static final int TENANTS_MAX = 18;

  /** Moves to the first line. Long lines are then cut at the margin, and do not wrap. */
  private static final String START_PICTURE = "\u001b[H\u001b[?7l";

  private static final String END_LINE = "\u001b[K\n";

  /** Clears what is left of a longer picture, and lets lines wrap again. */
  private static final String END_PICTURE = "\u001b[J\u001b[?7h";

  @Parameters(paramLabel = "QUEUE", description = "Name of the queue.")
  private String queue = "";

  @Option(names = "--once", description = "Print the present state, and exit.")
  private boolean once;

  @Override
  protected void run(BrokerSession session) {
    ExplainRequest request =
        ExplainRequest.newBuilder().setQueue(queue).setLongestWaitFirst(true).build();
    boolean isFirst = true;
    while (true) {
      try {
        print(session.call(VezAdminGrpc.getExplainMethod(), request), this::show);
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

  private void show(ExplainResponse state) {
    StringWriter picture = new StringWriter();
    PrintWriter lines = new PrintWriter(picture);
    draw(state, lines);
    if (once || !isTerminal()) {
      out().print(picture);
    } else {
      out().print(START_PICTURE + picture.toString().replace("\n", END_LINE) + END_PICTURE);
    }
    out().flush();
  }

  private void draw(ExplainResponse state, PrintWriter lines) {
    lines.println("%s: %s".formatted(queue, WaitTexts.load(state)));
    lines.println(
        "Longest wait %s, %d workers connected, %d dead letters"
            .formatted(
                duration(state.getLongestWaitMs()), state.getWorkers(), state.getDeadLetters()));
    if (state.getState() != QueueState.QUEUE_STATE_DELIVERING) {
      lines.println(WaitTexts.of(state, queue));
    }
    lines.println();
    Columns tenants =
        new Columns(
            "  ",
            List.of("TENANT", "WORKER TIME", "PENDING", "RUNNING", "LONGEST WAIT", "WAITING FOR"));
    List<TenantStatus> shown = state.getTenantsList().stream().limit(TENANTS_MAX).toList();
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
      WaitTexts.of(tenant.getReason(), tenant.getSharedLimit(), tenant.getLimit())
    };
  }

  private static String duration(long millis) {
    return WaitTexts.duration(Duration.ofMillis(millis));
  }
}
