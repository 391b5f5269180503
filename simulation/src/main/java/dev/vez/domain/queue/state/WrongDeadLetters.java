package dev.vez.domain.queue.state;

import dev.vez.domain.config.Setting;
import org.jspecify.annotations.Nullable;

/** Wrong choices of a dead-letter queue, which mutants patch into the broker. */
public final class WrongDeadLetters {

  private WrongDeadLetters() {}

  /** Ignores the setting {@code dead_letter_queue}. */
  public static @Nullable MessageQueue own(MessageQueue queue) {
    return queue.group.queue(queue.deadLetters);
  }

  /** Falls back to {@code NAME.dlq} if the chosen queue is missing. */
  public static @Nullable MessageQueue chosenOrOwn(MessageQueue queue) {
    MessageQueue chosen = queue.group.queueNamed(queue.settings().text(Setting.DEAD_LETTER_QUEUE));
    return chosen == null ? own(queue) : chosen;
  }
}
