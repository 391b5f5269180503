package dev.vez.client;

import dev.vez.protos.vez.v1.BatchCounts;

/**
 * The number of batch members with each outcome.
 *
 * @param unfinished scheduled, pending, running or retrying
 * @param succeeded acked
 * @param failed became dead letters
 * @param dropped cancelled, replaced, expired or purged
 * @param allSucceeded whether the batch was closed and every member has succeeded, including those
 *     of nested batches
 */
public record Counts(
    long unfinished, long succeeded, long failed, long dropped, boolean allSucceeded) {

  static Counts of(BatchCounts counts) {
    return new Counts(
        counts.getUnfinished(),
        counts.getSucceeded(),
        counts.getFailed(),
        counts.getDropped(),
        counts.getAllSucceeded());
  }
}
