package dev.vez.ports.api;

import dev.vez.domain.queue.stats.DeliveryStatus;
import dev.vez.domain.queue.stats.QueueLoad;

/**
 * Why a queue's messages are waiting.
 *
 * @param status what they wait for
 * @param atMillis when this was read, as wall clock in epoch milliseconds
 * @param workers which tenants have occupied the consumers
 * @param load the workers wanted, and the age of the oldest running job
 * @param diagnosis problems, rates, errors and workers
 */
public record Explanation(
    DeliveryStatus status, long atMillis, WorkerUse workers, QueueLoad load, Diagnosis diagnosis) {

  /** Returns a copy for callers that may only view the queue. */
  public Explanation withoutErrors() {
    return new Explanation(status, atMillis, workers, load, diagnosis.withoutErrors());
  }
}
