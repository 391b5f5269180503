package dev.vez.engine.delivery;

import dev.vez.domain.effect.BatchEnded;
import dev.vez.domain.effect.CloseConsumer;
import dev.vez.domain.effect.DeadLetterQueueMissing;
import dev.vez.domain.effect.Deliver;
import dev.vez.domain.effect.Effect;
import dev.vez.domain.effect.JobStopped;
import dev.vez.domain.effect.LeaseOverdue;
import dev.vez.domain.effect.MessagesDropped;
import dev.vez.domain.effect.ScheduleDue;
import dev.vez.domain.effect.ScheduleTick;
import dev.vez.domain.effect.SchedulingRounds;
import dev.vez.domain.effect.StoppedAttemptFailed;
import dev.vez.domain.effect.SweepFinished;
import dev.vez.domain.effect.TenantErased;
import dev.vez.domain.effect.ThrottleDecisions;
import dev.vez.domain.effect.VerdictNeeded;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.LeasedMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The effects of one entry on consumers, in order.
 *
 * @param steps deliveries and ends of streams
 * @param readAhead payloads that have been read from the store; only accessed on the delivery
 *     thread
 */
record EntryDeliveries(List<Step> steps, Map<MessagePosition, Bytes> readAhead) {

  private static final int BRIEF_STEPS_MAX = 16;
  private static final int BRIEF_BYTES_MAX = 64 << 10;

  /**
   * Collects the effects, with payloads that are still in memory. Returns null if no consumer is
   * affected. On the group thread, because it also ends the sessions of closed consumers, and
   * detaches unknown ones.
   */
  static @Nullable EntryDeliveries of(
      List<Effect> effects, ConsumerSessionRegistry consumers, PayloadCache payloadCache) {
    if (effects.isEmpty()) {
      return null;
    }
    List<Step> steps = new ArrayList<>(effects.size());
    for (Effect effect : effects) {
      switch (effect) {
        case Deliver deliver -> {
          ConsumerSession session = consumers.find(deliver.consumer());
          if (session == null) {
            consumers.detachUnknown(deliver.queue(), deliver.consumer());
          } else {
            steps.add(
                new Step.HandOut(
                    session.subscription(), deliver, payloadCache.find(deliver.message())));
          }
        }
        case CloseConsumer close -> {
          ConsumerSession session = consumers.find(close.consumer());
          if (session != null) {
            session.terminate();
            steps.add(new Step.Close(session.subscription(), close));
          }
        }
        case JobStopped(var consumer, var job) -> {
          ConsumerSession session = consumers.find(consumer);
          if (session != null) {
            steps.add(new Step.Stop(session.subscription(), job));
          }
        }
        case ScheduleTick _ -> {} // Handled by the group thread.
        case SweepFinished _,
            TenantErased _,
            ScheduleDue _,
            DeadLetterQueueMissing _,
            MessagesDropped _,
            BatchEnded _,
            LeaseOverdue _,
            VerdictNeeded _,
            StoppedAttemptFailed _,
            SchedulingRounds _,
            ThrottleDecisions _ -> {
          // Does not affect consumers.
        }
      }
    }
    return steps.isEmpty() ? null : new EntryDeliveries(steps, new HashMap<>());
  }

  /** Whether no payload must be read from the store. */
  boolean isInMemory() {
    for (Step step : steps) {
      if (step instanceof Step.HandOut(_, _, var payload) && payload == null) {
        return false;
      }
    }
    return true;
  }

  /**
   * Whether running these steps is as fast as waking another thread: they are few and small, and
   * need no read from the store.
   */
  boolean isBrief() {
    if (steps.size() > BRIEF_STEPS_MAX) {
      return false;
    }
    long bytes = 0;
    for (Step step : steps) {
      if (step instanceof Step.HandOut(_, var deliver, var payload)) {
        if (payload == null || deliver.message().failuresHash() != 0) {
          return false;
        }
        bytes += payload.size();
      }
    }
    return bytes <= BRIEF_BYTES_MAX;
  }

  /** One effect on one consumer. */
  sealed interface Step {

    /**
     * Deliver a message.
     *
     * @param payload the payload if it is in memory; null if it must be read from the store
     */
    record HandOut(ConsumerSubscription consumer, Deliver deliver, @Nullable Bytes payload)
        implements Step {}

    /** Tell a consumer to stop a job. */
    record Stop(ConsumerSubscription consumer, LeasedMessage job) implements Step {}

    /** End the stream of a consumer. */
    record Close(ConsumerSubscription consumer, CloseConsumer close) implements Step {}
  }
}
