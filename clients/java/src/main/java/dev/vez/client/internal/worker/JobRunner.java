package dev.vez.client.internal.worker;

import org.jspecify.annotations.Nullable;

/** How a {@link Subscriber} calls the application's code. */
public interface JobRunner {

  /**
   * Runs the handler on this thread, and reports its call and its end to the delivery. Throws
   * nothing.
   *
   * @return null if the handler has succeeded
   */
  @Nullable HandlerFailure run(Delivery delivery);

  /** Returns the failure of a handler that obeys the stop signal. */
  HandlerFailure stopped(StopCause reason);
}
