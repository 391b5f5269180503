package dev.vez.client;

import dev.vez.protos.vez.v1.Nack;
import java.time.Duration;

/** Retries the job after a delay. The attempt counts, so the last one makes a dead letter. */
public final class RetryAfter extends Verdict {

  private static final long serialVersionUID = 1L;

  private final Duration delay;

  /** Creates the verdict, with a delay of up to 7 days. */
  public RetryAfter(Duration delay) {
    super("retry after " + delay, null);
    this.delay = bounded("delay", delay);
  }

  /** Returns how long the message waits. */
  public Duration delay() {
    return delay;
  }

  @Override
  void addTo(Nack.Builder nack) {
    nack.getRetryAfterBuilder().setDelayMs(Arguments.millis(delay));
  }
}
