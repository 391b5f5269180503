package dev.vez.ports.api;

import dev.vez.domain.command.CancelMessages;
import dev.vez.domain.command.DeclareSchedules;
import dev.vez.domain.queue.stats.JobStatus;
import dev.vez.ports.delivery.BatchKey;
import dev.vez.ports.delivery.DeliverySink;
import dev.vez.ports.delivery.SettleInput;
import dev.vez.ports.delivery.Settled;
import dev.vez.ports.delivery.SubscribeRequest;
import dev.vez.ports.delivery.Subscription;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Result;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Operations of producers and consumers. Calls never block. Results complete on a thread of the
 * engine, so continuations must be fast. They never complete exceptionally.
 */
public interface Messaging {

  /**
   * Publishes messages to one queue. Completes once they are durable. A rejected message does not
   * affect the others.
   *
   * @return one result for each message, in order; or a rejection if the reason applies to the
   *     whole request
   */
  CompletionStage<Result<List<Result<PublishedMessage>>>> publish(PublishInput input);

  /**
   * Cancels messages by unique key.
   *
   * @return one result for each name, in order
   */
  CompletionStage<Result<List<CancelMessages.Result>>> cancel(CancelRequest request);

  /**
   * Replaces the declared schedules of a queue with these messages, completely or not at all,
   * unless a newer declaration is held. Repeating the call holds the declaration.
   *
   * @param isForced whether the declaration applies in any case, and becomes the newest
   */
  CompletionStage<Result<DeclareSchedules.Declared>> declareSchedules(
      PublishInput input, boolean isForced);

  /** Returns the status of a job, once the job has ended or the wait is over. */
  CompletionStage<Result<JobStatus>> lookup(Lookup request);

  /**
   * Closes a batch of jobs. Also succeeds if it is already closed, but not if it has timed out, or
   * was cancelled or purged.
   *
   * @param tenant the tenant with which the follow-up was published; empty for none
   * @param isCancelled cancels the batch instead, if its follow-up still waits
   */
  CompletionStage<Result<Done>> closeBatch(String tenant, BatchKey batch, boolean isCancelled);

  /**
   * Attaches a consumer.
   *
   * @param sink receives the deliveries; may be called before the result completes
   */
  CompletionStage<Result<Subscription>> subscribe(SubscribeRequest request, DeliverySink sink);

  /**
   * Settles messages, each independently.
   *
   * @return one result for each settlement, in order; or a rejection if the reason applies to the
   *     whole request
   */
  CompletionStage<Result<List<Result<Settled>>>> settle(SettleInput input);
}
