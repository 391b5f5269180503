package dev.vez.engine.delivery;

import dev.vez.domain.effect.DeadLetterQueueMissing;
import dev.vez.domain.effect.Deliver;
import dev.vez.domain.effect.Effect;
import dev.vez.domain.id.QueueId;
import dev.vez.ports.runtime.Clock;
import dev.vez.ports.telemetry.LogThrottle;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs two configuration problems, each at most once per minute: a queue that has reached its limit
 * on running jobs, and a queue without a dead-letter queue. Not thread-safe.
 */
final class DeliveryWarnings {

  private static final Logger LOG = LoggerFactory.getLogger(DeliveryWarnings.class);

  private final Function<QueueId, @Nullable String> names;
  private final Clock clock;
  private final LogThrottle pauses = new LogThrottle();
  private final LogThrottle retries = new LogThrottle();

  /**
   * @param names returns the name of a queue, null if it is deleted
   */
  DeliveryWarnings(Function<QueueId, @Nullable String> names, Clock clock) {
    this.names = names;
    this.clock = clock;
  }

  /**
   * Checks the effects of an entry.
   *
   * @param isFull whether a queue has reached its limit on running jobs
   */
  void check(List<Effect> effects, Predicate<QueueId> isFull) {
    QueueId last = QueueId.NONE;
    for (Effect effect : effects) {
      if (effect instanceof Deliver deliver && !deliver.queue().equals(last)) {
        last = deliver.queue();
        if (isFull.test(last)) {
          warn(
              pauses,
              "Delivery from queue {} is paused until a running job is settled or its lease"
                  + " expires: the limit on running jobs is reached (queue.max_running;"
                  + " logged at most once per minute)",
              last);
        }
      } else if (effect instanceof DeadLetterQueueMissing(var queue, _)) {
        warn(
            retries,
            "Queue {} has no dead-letter queue, so a message is retried instead of dead-lettered"
                + " (logged at most once per minute)",
            queue);
      }
    }
  }

  private void warn(LogThrottle throttle, String text, QueueId queue) {
    throttle.log(clock.monotonicNanos(), _ -> LOG.warn(text, names.apply(queue)));
  }
}
