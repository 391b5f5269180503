package dev.vez.systemtests.harness;

import dev.vez.systemtests.harness.Event.Settling;
import dev.vez.systemtests.harness.MessageStory.Delivery;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that acked messages are gone: after a successful ack, no lease of the message begins and
 * no other settlement succeeds.
 *
 * <p>A delivery <em>received</em> after the response proves nothing: if a lease has expired, the
 * message may be in flight to a second consumer when the first one acks it, which ends any lease.
 * The lease must have begun after the response: the stream was opened later, or {@link
 * Timeline#leaseBeganAfter} shows it. Messages resurrected by a restart are found by the first
 * condition, since all later streams are new.
 */
public final class ResurrectionChecker implements Checker {

  @Override
  public Findings check(Timeline timeline) {
    List<String> violations = new ArrayList<>();
    long judged = 0;
    for (MessageStory message : timeline.messages()) {
      List<SettleCall> acks =
          message.settleCalls().stream()
              .filter(call -> call.is(Settling.ACK) && call.outcome() == Answer.OK)
              .toList();
      if (acks.isEmpty()) {
        continue;
      }
      judged++;
      if (acks.size() > 1) {
        violations.add("%s was acked %d times".formatted(message, acks.size()));
      }
      long goneAt = acks.stream().mapToLong(SettleCall::endedAt).min().orElseThrow();
      for (Delivery delivery : message.deliveries()) {
        if (timeline.leaseBeganAfter(message, delivery) > goneAt) {
          violations.add("%s came back after its ack: %s".formatted(message, delivery.event()));
        }
      }
      for (SettleCall call : message.settleCalls()) {
        if (call.begunAt() > goneAt && call.outcome() == Answer.OK && !acks.contains(call)) {
          violations.add("%s was gone, and yet: %s".formatted(message, call));
        }
      }
    }
    return new Findings("resurrection", violations, judged);
  }
}
