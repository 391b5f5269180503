package dev.vez.ports.api;

import org.jspecify.annotations.Nullable;

/**
 * A request to move dead letters back to their sources.
 *
 * @param deadLetterQueue name of the dead-letter queue
 * @param count maximum number of messages to move; 0 for all that are pending when the redrive
 *     starts
 * @param tenant only move messages of this tenant; null for all
 * @param error only move messages whose last attempt failed with this error; null for all. Not for
 *     a dry run
 * @param ratePerSecond maximum number of messages moved per second, 0 to 1,000,000; 0 for unlimited
 * @param isDryRun whether to only return the number of messages that would be moved
 * @param destination the queue that receives all messages; empty to return each to its source
 * @param requiresSuffix whether only a {@code NAME.dlq} counts as a dead-letter queue, as in Fila
 * @param lane only move messages of this lane of {@code tenant}; empty for all. Not for a dry run
 */
public record Redrive(
    String deadLetterQueue,
    long count,
    @Nullable String tenant,
    @Nullable String error,
    long ratePerSecond,
    boolean isDryRun,
    String destination,
    boolean requiresSuffix,
    String lane) {

  /** Creates a request to return the messages of any dead-letter queue to their sources. */
  public Redrive(
      String deadLetterQueue,
      long count,
      @Nullable String tenant,
      @Nullable String error,
      long ratePerSecond,
      boolean isDryRun) {
    this(deadLetterQueue, count, tenant, error, ratePerSecond, isDryRun, "", false, "");
  }

  /** Returns the request that Fila's {@code Redrive} makes. */
  public static Redrive ofFila(String deadLetterQueue, long count) {
    return new Redrive(deadLetterQueue, count, null, null, 0, false, "", true, "");
  }
}
