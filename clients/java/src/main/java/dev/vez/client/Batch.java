package dev.vez.client;

import java.time.Duration;

/** An open batch of jobs; see {@link VezClient#batch} and {@link Job#batch}. Thread-safe. */
@FunctionalInterface
public interface Batch {

  /** The default for how long an open batch may get no new member. */
  Duration TIMEOUT = Duration.ofDays(7);

  /**
   * Adds a member, which gets the batch's tenant. It only blocks while many members are unanswered.
   * A member that meets a full backlog waits for up to the client's timeout.
   *
   * @throws VezException if an earlier member was not accepted
   * @throws IllegalArgumentException if the message is invalid or has another tenant or an
   *     idempotency key. The batch of a job throws {@link Permanent} instead
   * @throws IllegalStateException if the batch is not open any more
   */
  void publish(Message member);

  /**
   * Publishes the members of a batch.
   *
   * @param <E> what it may throw
   */
  @FunctionalInterface
  interface Members<E extends Exception> {

    /** Must have published all members when it returns. */
    void publishTo(Batch batch) throws E;
  }
}
