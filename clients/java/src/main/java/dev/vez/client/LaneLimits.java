package dev.vez.client;

import dev.vez.client.internal.Arguments;

/**
 * The limits of each lane of a queue; see {@link Settings#perLane}. Immutable: each method returns
 * a copy. By default, nothing is limited.
 */
public final class LaneLimits {

  final dev.vez.protos.vez.v1.LaneLimits fields;

  private LaneLimits(dev.vez.protos.vez.v1.LaneLimits.Builder fields) {
    this.fields = fields.build();
  }

  /** Returns limits in which nothing is set. */
  public static LaneLimits of() {
    return new LaneLimits(dev.vez.protos.vez.v1.LaneLimits.newBuilder());
  }

  /** Sets the maximum number of running jobs, 1 or more. */
  public LaneLimits concurrency(int jobs) {
    return new LaneLimits(fields.toBuilder().setConcurrency(Arguments.count("concurrency", jobs)));
  }

  /** Sets the number of deliveries per second, at least one per hour. */
  public LaneLimits rate(double perSecond) {
    return new LaneLimits(fields.toBuilder().setRate(perSecond));
  }
}
