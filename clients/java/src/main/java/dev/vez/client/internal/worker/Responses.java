package dev.vez.client.internal.worker;

import com.google.protobuf.Timestamp;
import dev.vez.client.internal.worker.Outbound.Sent;
import dev.vez.protos.vez.v1.Delivery;
import dev.vez.protos.vez.v1.SettleResponse;
import dev.vez.protos.vez.v1.SettleStatus;
import dev.vez.protos.vez.v1.SubscribeResponse;
import java.util.Iterator;
import java.util.List;

/** Validates the responses of a subscription, before the state machine acts on any part of one. */
final class Responses {

  /** The start of the year 9999. Date libraries end soon after it. */
  private static final long SECONDS_MAX = 253_370_764_800L;

  private Responses() {}

  /** Returns how a response breaks the protocol; empty if it does not. */
  static String violation(SubscribeResponse response, Iterator<Sent> unanswered, long credit) {
    for (SettleResponse answer : response.getSettledList()) {
      if (!unanswered.hasNext() || !fits(answer, unanswered.next())) {
        return "results that do not match the settlements";
      }
    }
    if (response.getDeliveriesCount() > credit) {
      return "more deliveries than requested";
    }
    for (Delivery each : response.getDeliveriesList()) {
      if (!isComplete(each)) {
        return "an incomplete delivery";
      }
    }
    return "";
  }

  private static boolean fits(SettleResponse answer, Sent sent) {
    List<SettleStatus> results = answer.getResultsList();
    return answer.hasFailure()
        || (results.size() >= sent.items().size()
            && !results.contains(SettleStatus.SETTLE_STATUS_UNSPECIFIED)
            && !results.contains(SettleStatus.UNRECOGNIZED));
  }

  private static boolean isComplete(Delivery delivery) {
    Timestamp at = delivery.getMessage().getTimestamps().getPublishedAt();
    return !delivery.getLeaseId().isEmpty()
        && !delivery.getMessage().getId().isEmpty()
        && Long.compareUnsigned(at.getSeconds(), SECONDS_MAX) < 0
        && Integer.compareUnsigned(at.getNanos(), 1_000_000_000) < 0;
  }
}
