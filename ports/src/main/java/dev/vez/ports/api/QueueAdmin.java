package dev.vez.ports.api;

import dev.vez.ports.result.Done;
import dev.vez.ports.result.Result;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Administration of queues. The threading rules of {@link Messaging} apply. */
public interface QueueAdmin {

  /**
   * Creates a queue and its dead-letter queue, and returns its name. Completes once the queue can
   * be used.
   */
  CompletionStage<Result<String>> createQueue(NewQueue queue);

  /**
   * Deletes a queue and its dead-letter queue, with all their messages. Completes once the name can
   * be used again.
   */
  CompletionStage<Result<Done>> deleteQueue(String queue);

  /**
   * Moves dead letters back to their queue, the oldest message of each tenant first, and removes
   * their failed attempts. Works in small steps, between which other requests are handled.
   * Completes once all are moved. A redrive continues even if the caller no longer waits for it.
   */
  CompletionStage<Result<Redriven>> redrive(Redrive redrive);

  /** Returns all queues, including dead-letter queues, ordered by name. */
  CompletionStage<Result<List<QueueSummary>>> listQueues();

  /**
   * Returns the token buckets of shared limits, by name, at most {@link
   * QueueStats#SHARED_LIMITS_MAX}.
   */
  CompletionStage<Result<List<QueueStats.SharedLimitStats>>> sharedLimits();

  /** Returns statistics of one queue. */
  CompletionStage<Result<QueueStats>> queueStats(String queue);

  /**
   * Returns why the messages of a queue wait.
   *
   * @param tenant the only tenant to describe, or null for the first {@link QueueStats#TENANTS_MAX}
   */
  CompletionStage<Result<Explanation>> explain(String queue, @Nullable String tenant);

  /**
   * Returns the same with the 100 tenants whose next messages have waited longest. The result may
   * be a second old, so that any number of callers cost no more than one.
   */
  CompletionStage<Result<Explanation>> explainLongestWaits(String queue);
}
