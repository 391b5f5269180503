package dev.vez.client;

import dev.vez.client.internal.Arguments;

/**
 * The limits of each tenant of a queue; see {@link Settings#perTenant}. Immutable: each method
 * returns a copy. By default, nothing is limited.
 */
public final class Limits {

  final dev.vez.protos.vez.v1.Limits fields;

  private Limits(dev.vez.protos.vez.v1.Limits.Builder fields) {
    this.fields = fields.build();
  }

  /** Returns limits in which nothing is set. */
  public static Limits of() {
    return new Limits(dev.vez.protos.vez.v1.Limits.newBuilder());
  }

  /** Sets the maximum number of running jobs. */
  public Limits concurrency(int jobs) {
    return new Limits(fields.toBuilder().setConcurrency(Arguments.count("concurrency", jobs)));
  }

  /** Sets the number of deliveries per second. */
  public Limits rate(double perSecond) {
    return new Limits(fields.toBuilder().setRate(perSecond));
  }

  /** Sets how many deliveries of the rate can be saved up and used at once. */
  public Limits burst(double deliveries) {
    return new Limits(fields.toBuilder().setBurst(deliveries));
  }

  /** Sets the maximum number of pending messages. The broker rejects further ones. */
  public Limits backlog(long messages) {
    Arguments.range("backlog", messages, 0, Long.MAX_VALUE);
    return new Limits(fields.toBuilder().setBacklog(messages));
  }
}
