package dev.vez.systemtests.harness;

import dev.vez.systemtests.harness.MessageStory.Delivery;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Checks that attempts never decrease, and that every received delivery is counted.
 *
 * <ul>
 *   <li><b>Within one incarnation</b> no two deliveries of a message have the same count. A
 *       received message was sent, so its lease can only have ended by an ack, which also removes
 *       the message, or by a nack or its expiry, which are counted.
 *   <li><b>Later deliveries have higher counts</b>, if both are from the same incarnation and their
 *       order is certain: they came on one stream, or the later one came on a stream opened after
 *       the other delivery, or {@link Timeline#leaseBeganAfter} shows it.
 *   <li><b>Across incarnations</b> the count does not decrease. It may stay the same, because a
 *       restarted broker does not know whether the last messages were sent.
 *   <li><b>In a cluster</b> incarnations have no order, and the count may stay the same at any
 *       time, for the same reason. So a later delivery only needs at least the same count.
 * </ul>
 */
public final class AttemptChecker implements Checker {

  private static final Comparator<Delivery> BY_ATTEMPTS =
      Comparator.comparingInt(Delivery::attempts).thenComparingLong(Delivery::at);

  /**
   * Orders the leases of a message, provided that this checker finds no violation. In a cluster,
   * the order of leases with the same attempts is unknown.
   */
  static Comparator<Delivery> byLease(Timeline timeline) {
    return timeline.isReplicated()
        ? BY_ATTEMPTS
        : Comparator.comparingInt(Delivery::incarnation).thenComparing(BY_ATTEMPTS);
  }

  @Override
  public Findings check(Timeline timeline) {
    List<String> violations = new ArrayList<>();
    long judged = 0;
    for (MessageStory message : timeline.messages()) {
      List<Delivery> deliveries = message.deliveries();
      for (int i = 0; i < deliveries.size(); i++) {
        for (int j = i + 1; j < deliveries.size(); j++) {
          judged++;
          compare(timeline, message, deliveries.get(i), deliveries.get(j), violations);
        }
      }
    }
    return new Findings("attempts", violations, judged);
  }

  private static void compare(
      Timeline timeline, MessageStory message, Delivery a, Delivery b, List<String> violations) {
    boolean broken;
    if (timeline.isReplicated() && a.attempts() == b.attempts()) {
      broken = false;
    } else if (!timeline.isReplicated() && a.incarnation() != b.incarnation()) {
      broken =
          a.incarnation() < b.incarnation()
              ? b.attempts() < a.attempts()
              : a.attempts() < b.attempts();
    } else if (a.attempts() == b.attempts()) {
      broken = true;
    } else {
      broken =
          a.attempts() < b.attempts()
              ? isCertainlyLater(timeline, message, a, b)
              : isCertainlyLater(timeline, message, b, a);
    }
    if (broken) {
      violations.add("%s: %s and %s".formatted(message, a.event(), b.event()));
    }
  }

  private static boolean isCertainlyLater(
      Timeline timeline, MessageStory message, Delivery one, Delivery than) {
    if (one.stream() == than.stream()) {
      return one.at() > than.at();
    }
    return timeline.leaseBeganAfter(message, one) > than.at();
  }
}
