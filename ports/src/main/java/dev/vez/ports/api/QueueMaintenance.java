package dev.vez.ports.api;

import dev.vez.domain.command.ChangeBatch;
import dev.vez.domain.command.ChangeMessage;
import dev.vez.domain.command.ChangeSchedule;
import dev.vez.domain.effect.TenantErased;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.queue.stats.LanePage;
import dev.vez.domain.record.SweepTask;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Result;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Repairs a live queue while producers and consumers continue. The threading rules of {@link
 * Messaging} apply.
 */
public interface QueueMaintenance {

  /** Returns messages of a queue. Does not lease them or change anything else. */
  CompletionStage<Result<PeekedMessages>> peek(Peek peek);

  /**
   * Removes the pending and delayed messages of a queue, but not leased messages or later arrivals.
   * Works in small steps, between which other requests are handled. Completes with the number of
   * removed messages once all are removed. A purge continues even if the caller no longer waits for
   * it.
   */
  CompletionStage<Result<Long>> purge(Purge purge);

  /**
   * Cancels all messages that a tenant has in a queue now. From the start of the operation, none of
   * them is delivered, and running jobs are told to stop. Continues like a {@link #purge}, and is
   * rejected while one is running. Completes with the number of removed messages, not counting
   * running jobs.
   */
  CompletionStage<Result<Long>> cancelAll(String queue, String tenant);

  /**
   * Removes all records of a tenant from all queues of the group, except for API keys. Continues
   * like a {@link #purge}. A second call for the same tenant waits for the same erasure; a call for
   * another tenant is rejected meanwhile.
   */
  CompletionStage<Result<TenantErased>> eraseTenant(String tenant);

  /**
   * Tells a running job to stop. Its lease ends within 30 seconds. Rejected with {@link
   * dev.vez.ports.result.Rejection.LeaseNotFound} if the job is not running.
   *
   * @param isDropped whether the message is cancelled. Otherwise, the stop is a failed attempt
   */
  CompletionStage<Result<Done>> stopJob(String queue, MessageId message, boolean isDropped);

  /**
   * Retries, redrives, dead-letters or deletes one message that is not running. Rejected with
   * {@link dev.vez.ports.result.Rejection.MessageNotFound} if it has left its place.
   *
   * @param place from {@link #peek}
   */
  CompletionStage<Result<Done>> changeMessage(
      String queue, String place, ChangeMessage.Action action);

  /**
   * Ends the retry delays of failed messages, and completes with their number. Continues like a
   * {@link #purge}. Rejected if it retries nothing in a dead-letter queue without workers.
   */
  CompletionStage<Result<Long>> retry(String queue, SweepTask.Retry filter);

  /**
   * Closes, releases, cancels or deletes a batch.
   *
   * @param followUp the ID that its follow-up must have; null for any
   */
  CompletionStage<Result<Done>> changeBatch(
      JobKey key, @Nullable MessageId followUp, ChangeBatch.Action action);

  /** Runs a schedule now, pauses it or resumes it. */
  CompletionStage<Result<Done>> changeSchedule(JobKey key, ChangeSchedule.Action action);

  /** Finds unfinished members of a batch, in the queues whose names pass the filter. */
  CompletionStage<Result<UnfinishedMembers>> batchMembers(
      JobKey key, Predicate<String> queueFilter);

  /**
   * Returns up to 100 lanes of a tenant, ordered by name.
   *
   * @param onlyLane the only lane to describe, whether or not it exists; empty to list lanes
   * @param from {@link LanePage#next} of the previous page; empty for the first one
   */
  CompletionStage<Result<LanePage>> lanes(
      String queue, String tenant, String onlyLane, String from);

  /**
   * Replaces the pause of a tenant or lane, which need not exist yet.
   *
   * @param lane empty for the tenant as a whole
   * @param millis duration of the pause, at most 7 days; 0 to resume
   */
  CompletionStage<Result<Done>> pause(String queue, String tenant, String lane, long millis);

  /**
   * Returns what a script would decide about some pending messages of each tenant of a queue, at
   * most {@link ScriptPreview#MESSAGES_MAX} in all. Changes nothing.
   *
   * @param onEnqueueScript Lua source, empty for no script
   * @param isRestricted whether the script can read only the keys that {@link
   *     dev.vez.ports.hooks.ScriptConfig#restrictedTo} allows
   */
  CompletionStage<Result<ScriptPreview.Sample>> previewScript(
      String queue, String onEnqueueScript, boolean isRestricted);
}
