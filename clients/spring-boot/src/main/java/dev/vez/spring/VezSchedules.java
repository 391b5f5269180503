package dev.vez.spring;

import dev.vez.client.Message;
import java.util.List;
import java.util.Objects;

/**
 * As a bean, the schedules that the application defines for a queue. A process with enabled
 * listeners declares them when it starts, which ends those that are no longer listed, and
 * {@linkplain dev.vez.client.VezClient#declareSchedules holds the declaration} while it runs. Beans
 * for the same queue are combined.
 *
 * @param messages each has a unique key, and {@link Message#cron} or {@link Message#every}; empty
 *     to end all declared schedules
 */
public record VezSchedules(String queue, List<Message> messages) {

  public VezSchedules {
    Objects.requireNonNull(queue, "queue");
    messages = List.copyOf(messages);
  }

  /** Returns the schedules of a queue. */
  public static VezSchedules of(String queue, Message... messages) {
    return new VezSchedules(queue, List.of(messages));
  }
}
