package dev.vez.systemtests.harness;

import dev.vez.systemtests.harness.Event.Delivered;
import dev.vez.systemtests.harness.Event.Settling;
import dev.vez.systemtests.harness.MessageStory.Delivery;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * Checks that no messages are lost and none appear from nowhere.
 *
 * <ul>
 *   <li><b>lost</b>: a message that was acknowledged or ever delivered (a broker delivers only
 *       durable messages), but that certainly nobody had acked at the end of a complete drain. Only
 *       an ack removes a message, so a correct broker must have redelivered it until it was acked.
 *   <li><b>from nowhere</b>: a delivery of a message that no producer sent, that was certainly not
 *       enqueued, or that was sent to another queue.
 *   <li><b>doubled</b>: one enqueue that resulted in two message IDs. Each message was sent once.
 *   <li><b>damaged</b>: a payload, header or key that differs from what was sent.
 *   <li><b>answers</b> that no call of these tests should get, such as NOT_FOUND for an existing
 *       queue.
 * </ul>
 */
public final class TotalQueueChecker implements Checker {

  @Override
  public Findings check(Timeline timeline) {
    List<String> violations = new ArrayList<>();
    if (!timeline.isDrained()) {
      violations.add("the run was not drained, so what was lost cannot be told");
    }
    for (Delivered stray : timeline.strays()) {
      violations.add("from nowhere: " + stray);
    }
    for (MessageStory message : timeline.messages()) {
      checkAnswers(message, violations);
      checkOrigin(message, violations);
      if (timeline.isDrained()) {
        checkLoss(message, violations);
      }
    }
    return new Findings("total queue", violations, timeline.messages().size());
  }

  private static void checkLoss(MessageStory message, List<String> violations) {
    boolean settled =
        message.settleCalls().stream()
            .anyMatch(call -> call.is(Settling.ACK) && call.outcome().mayHaveHappened());
    if (settled) {
      return;
    }
    if (!message.deliveries().isEmpty()) {
      violations.add(
          "lost: %s was delivered %d times, never acked, and is gone"
              .formatted(message, message.deliveries().size()));
    } else if (message.outcome() == Answer.OK) {
      violations.add("lost: %s was answered OK and never delivered".formatted(message));
    }
  }

  private static void checkOrigin(MessageStory message, List<String> violations) {
    UUID id = message.outcome() == Answer.OK ? idOf(message) : History.NO_ID;
    for (Delivery delivery : message.deliveries()) {
      Delivered event = delivery.event();
      if (message.outcome() == Answer.REFUSED || message.outcome() == Answer.NOT_FOUND) {
        violations.add("from nowhere: %s was refused: %s".formatted(message, event));
      }
      if (!delivery.stream().queue().equals(message.enqueue().queue())) {
        violations.add("from nowhere: %s is of another queue: %s".formatted(message, event));
      }
      if (!event.damage().isEmpty()) {
        violations.add("damaged: %s: %s".formatted(message, event.damage()));
      }
      if (id.equals(History.NO_ID)) {
        id = event.id();
      } else if (!id.equals(event.id())) {
        violations.add("doubled: %s is %s and %s".formatted(message, id, event.id()));
      }
    }
  }

  private static void checkAnswers(MessageStory message, List<String> violations) {
    var answer = message.answer();
    if (message.outcome() == Answer.UNEXPECTED || message.outcome() == Answer.NOT_FOUND) {
      violations.add("answer: enqueue of %s got %s".formatted(message, answer));
    }
    for (SettleCall call : message.settleCalls()) {
      if (call.outcome() == Answer.UNEXPECTED) {
        violations.add("answer: %s of %s got %s".formatted(call, message, call.detail()));
      }
    }
  }

  private static UUID idOf(MessageStory message) {
    var answer = message.answer();
    return answer == null ? History.NO_ID : answer.id();
  }
}
