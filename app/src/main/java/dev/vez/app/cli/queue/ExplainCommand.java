package dev.vez.app.cli.queue;

import dev.vez.app.cli.support.BrokerCommand;
import dev.vez.app.cli.support.BrokerSession;
import dev.vez.app.cli.support.Columns;
import dev.vez.app.cli.support.TerminalText;
import dev.vez.protos.vez.v1.ExplainRequest;
import dev.vez.protos.vez.v1.ExplainResponse;
import dev.vez.protos.vez.v1.MessageState;
import dev.vez.protos.vez.v1.PeekMessagesRequest;
import dev.vez.protos.vez.v1.PeekMessagesResponse;
import dev.vez.protos.vez.v1.PeekedMessage;
import dev.vez.protos.vez.v1.QueueState;
import dev.vez.protos.vez.v1.TenantStatus;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import dev.vez.protos.vez.v1.WaitReason;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code vez explain}. */
@Command(
    name = "explain",
    description =
        "Explains why messages of a queue or of one fairness key wait, and which keys have the most.",
    footer = {"", "Examples:", "  vez explain orders", "  vez explain orders acme"})
public final class ExplainCommand extends BrokerCommand {

  private static final int LONGEST_BACKLOGS = 5;
  private static final int HOLDERS_MAX = 5;

  @Parameters(index = "0", paramLabel = "QUEUE", description = "Name of the queue.")
  private String queue = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "KEY",
      description = "Fairness key; without it, the whole queue is explained.")
  private @Nullable String key;

  @Override
  protected void run(BrokerSession session) {
    ExplainRequest.Builder request = ExplainRequest.newBuilder().setQueue(queue);
    if (key != null) {
      request.setTenant(key);
    }
    ExplainResponse explanation = session.call(VezAdminGrpc.getExplainMethod(), request.build());
    print(explanation, this::printForPeople);
    if (key != null
        && explanation.getTenantsList().stream()
            .anyMatch(status -> status.getReason() == WaitReason.WAIT_REASON_TENANT_CONCURRENCY)) {
      PeekMessagesRequest inFlight =
          PeekMessagesRequest.newBuilder()
              .setQueue(queue)
              .setTenant(key)
              .setState(MessageState.MESSAGE_STATE_RUNNING)
              .setLimit(100)
              .build();
      print(session.call(VezAdminGrpc.getPeekMessagesMethod(), inFlight), this::printHolders);
    }
  }

  private void printForPeople(ExplainResponse explanation) {
    if (key != null) {
      explanation.getTenantsList().forEach(this::print);
    }
    if (key == null || explanation.getState() != QueueState.QUEUE_STATE_DELIVERING) {
      out().println(WaitTexts.of(explanation, queue));
    }
    if (key == null) {
      Columns waiting = new Columns("  ", List.of("WAITING FOR", "KEYS"), 8);
      explanation
          .getWaitingList()
          .forEach(each -> waiting.row(WaitTexts.of(each), each.getTenants()));
      waiting.print(out());
      printLongestBacklogs(explanation.getTenantsList());
    }
  }

  /** Shows whose messages fill the queue. */
  private void printLongestBacklogs(List<TenantStatus> keys) {
    Columns columns = new Columns("  ", List.of("LONGEST BACKLOGS", "PENDING"), 8);
    keys.stream()
        .filter(status -> status.getPending() > 0)
        .sorted(Comparator.comparingLong(TenantStatus::getPending).reversed())
        .limit(LONGEST_BACKLOGS)
        .forEach(status -> columns.row(TerminalText.of(status.getTenant()), status.getPending()));
    columns.print(out());
  }

  private void print(TenantStatus status) {
    out()
        .println(
            "%s: %d pending, %d in flight%s."
                .formatted(
                    TerminalText.of(status.getTenant()),
                    status.getPending(),
                    status.getRunning(),
                    status.getScheduled() == 0 ? "" : ", " + status.getScheduled() + " delayed"));
    if (status.getReason() == WaitReason.WAIT_REASON_NO_MESSAGES) {
      out().println("There is nothing to deliver.");
      return;
    }
    String details = status.hasWaitMs() ? ", in " + status.getWaitMs() + " ms" : "";
    if (status.getReason() == WaitReason.WAIT_REASON_TENANT_CONCURRENCY) {
      details =
          ": %d of %d in use (concurrency.%s/KEY or concurrency.%s/*)"
              .formatted(status.getRunning(), status.getConcurrencyLimit(), queue, queue);
    }
    out()
        .println(
            "Waiting for "
                + WaitTexts.of(status.getReason(), status.getSharedLimit(), status.getLimit())
                + details
                + ".");
  }

  /** Shows who has the messages of the key, because it waits for the end of one of them. */
  private void printHolders(PeekMessagesResponse inFlight) {
    inFlight.getMessagesList().stream()
        .filter(PeekedMessage::hasWorker)
        .sorted(
            Comparator.comparingLong((PeekedMessage message) -> message.getWorker().getRunningMs())
                .reversed())
        .limit(HOLDERS_MAX)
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
