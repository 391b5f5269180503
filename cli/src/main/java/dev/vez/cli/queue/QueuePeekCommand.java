package dev.vez.cli.queue;

import dev.vez.cli.support.BrokerCommand;
import dev.vez.cli.support.BrokerSession;
import dev.vez.cli.support.OutputFormat;
import dev.vez.cli.support.TerminalText;
import dev.vez.domain.catalogue.Catalogue;
import dev.vez.protos.vez.v1.Message;
import dev.vez.protos.vez.v1.MessageState;
import dev.vez.protos.vez.v1.PeekMessagesRequest;
import dev.vez.protos.vez.v1.PeekMessagesResponse;
import dev.vez.protos.vez.v1.PeekedMessage;
import dev.vez.protos.vez.v1.Target;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code vez queue peek}. */
@Command(
    name = "peek",
    description = {
      "Shows messages of a queue without receiving them.",
      "Prints the ID, type, state, tenant, attempts, age, size, key and headers of",
      "each message, and the worker running it."
    },
    footer = {
      "",
      "Examples:",
      "  vez queue peek orders --tenant acme --limit 5",
      "  vez queue peek orders.dlq --payload",
      "  vez queue peek orders --state running --output json"
    })
final class QueuePeekCommand extends BrokerCommand {

  private static final int PAGE_MAX = 100;

  /** States that can be selected. */
  enum SelectedState {
    PENDING(MessageState.MESSAGE_STATE_PENDING),
    SCHEDULED(MessageState.MESSAGE_STATE_SCHEDULED),
    RUNNING(MessageState.MESSAGE_STATE_RUNNING),
    RETRYING(MessageState.MESSAGE_STATE_RETRYING),
    WAITING_FOR_BATCH(MessageState.MESSAGE_STATE_WAITING_FOR_BATCH),
    RECURRING(MessageState.MESSAGE_STATE_RECURRING),
    DEAD(MessageState.MESSAGE_STATE_PENDING);

    private final MessageState state;

    SelectedState(MessageState state) {
      this.state = state;
    }
  }

  @Parameters(paramLabel = "QUEUE", description = "Name of the queue.")
  private String queue = "";

  @Option(
      names = "--tenant",
      paramLabel = "TENANT",
      description = "Show only this tenant's messages.")
  private @Nullable String tenant;

  @Option(
      names = "--lane",
      paramLabel = "LANE",
      description = "Show only messages in this lane of --tenant.")
  private String lane = "";

  @Option(
      names = "--unique-key",
      paramLabel = "KEY",
      description = "Show only messages with this unique key.")
  private String uniqueKey = "";

  @Option(
      names = "--state",
      paramLabel = "STATE",
      description =
          "Show only messages that are pending, running, scheduled, retrying, waiting_for_batch, recurring or dead (default: all but dead).")
  private @Nullable SelectedState state;

  @Option(
      names = "--limit",
      paramLabel = "N",
      defaultValue = "20",
      description = "Show at most N messages (default: ${DEFAULT-VALUE}; 0 for all).")
  private int limit;

  @Option(names = "--payload", description = "Also show the payloads.")
  private boolean payload;

  @Override
  protected void check() {
    if (limit < 0) {
      throw usageError("--limit must not be negative");
    }
  }

  @Override
  protected void run(BrokerSession session) {
    PeekMessagesRequest.Builder request =
        PeekMessagesRequest.newBuilder()
            .setQueue(queue)
            .setUniqueKey(uniqueKey)
            .setLane(lane)
            .setPayloads(payload);
    if (state != null) {
      request.setState(state.state);
    }
    if (state == SelectedState.DEAD) {
      request.setQueue(deadLetterQueue(session));
    }
    if (tenant != null) {
      request.setTenant(tenant);
    }
    int left = limit == 0 ? Integer.MAX_VALUE : limit;
    boolean isEmpty = true;
    do {
      PeekMessagesResponse page =
          session.call(
              VezAdminGrpc.getPeekMessagesMethod(),
              request.setLimit(Math.min(left, PAGE_MAX)).build());
      page.getMessagesList()
          .forEach(each -> print(each, _ -> printForPeople(each, payload, out())));
      isEmpty &= page.getMessagesList().isEmpty();
      left -= page.getMessagesCount();
      request.setPageToken(page.getNextPageToken());
    } while (left > 0 && !request.getPageToken().isEmpty());
    if (isEmpty && format() == OutputFormat.TABLE) {
      out().println("No messages found.");
    }
  }

  private String deadLetterQueue(BrokerSession session) {
    Target target = Target.newBuilder().setQueue(queue).build();
    String chosen =
        session
            .call(VezAdminGrpc.getGetSettingsMethod(), target)
            .getEffective()
            .getDeadLetterQueue();
    return chosen.isEmpty() ? queue + Catalogue.DEAD_LETTER_SUFFIX : chosen;
  }

  static void printForPeople(PeekedMessage peeked, boolean hasPayload, PrintWriter out) {
    Message message = peeked.getMessage();
    String state =
        switch (peeked.getState()) {
          case MESSAGE_STATE_PENDING -> "pending";
          case MESSAGE_STATE_RUNNING -> "running";
          case MESSAGE_STATE_SCHEDULED ->
              peeked.getBlocked() ? "waiting for a running job with the same key" : "scheduled";
          case MESSAGE_STATE_RETRYING -> "retrying";
          case MESSAGE_STATE_WAITING_FOR_BATCH ->
              "waiting for " + JobTexts.batch(peeked.getCounts(), peeked.getClosed());
          case MESSAGE_STATE_RECURRING ->
              "recurring "
                  + JobTexts.rule(peeked.getRepeat())
                  + (peeked.getDeclared() ? ", declared" : "")
                  + (peeked.getPaused() ? ", paused" : "");
          case MESSAGE_STATE_UNSPECIFIED, UNRECOGNIZED -> "unknown";
        };
    String details =
        (peeked.getDeclines() > 0 ? "  declines=" + peeked.getDeclines() : "")
            + (peeked.getLosses() > 0 ? "  losses=" + peeked.getLosses() : "")
            + "  %s%s  age=%s  size=%d"
                .formatted(
                    state,
                    peeked.hasRemainingMs()
                            && !peeked.getPaused()
                            && peeked.getState() != MessageState.MESSAGE_STATE_RUNNING
                        ? (peeked.hasCounts() ? ", times out in " : ", due in ")
                            + WaitTexts.duration(Duration.ofMillis(peeked.getRemainingMs()))
                        : "",
                    WaitTexts.duration(
                        Duration.between(
                            MessagePrinter.instant(message.getTimestamps().getPublishedAt()),
                            Instant.now())),
                    peeked.getPayloadBytes())
            + JobTexts.key(peeked.getUniqueKey())
            + (peeked.hasRun()
                ? "  schedule=" + TerminalText.of(peeked.getRun().getSchedule())
                : "")
            + (peeked.hasExpiresInMs()
                ? "  expires in " + WaitTexts.duration(Duration.ofMillis(peeked.getExpiresInMs()))
                : "")
            + (peeked.hasWorker() ? "  worker=" + WaitTexts.of(peeked.getWorker()) : "");
    new MessagePrinter(OutputFormat.TABLE, out).print(message, details, hasPayload);
    peeked.getStackTrace().lines().forEach(line -> out.println("  | " + TerminalText.ofLine(line)));
  }
}
