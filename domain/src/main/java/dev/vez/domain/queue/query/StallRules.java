package dev.vez.domain.queue.query;

import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.BatchRef;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.MessageTraits;
import dev.vez.domain.message.RowKind;
import dev.vez.domain.queue.backlog.Lanes;
import dev.vez.domain.queue.state.Flow;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.queue.state.QueueTenantSettings;
import dev.vez.domain.queue.stats.LanePage;
import dev.vez.domain.queue.stats.Stall;
import dev.vez.domain.record.DelayedMessageRecord;
import dev.vez.domain.record.JobDetails;
import dev.vez.domain.record.JobRecord;
import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether one batch, schedule, lane or flow has stalled. Methods return null if it has not.
 */
final class StallRules {

  private static final long MINUTE_MILLIS = 60_000;
  private static final long BATCH_IDLE_MILLIS = 60 * MINUTE_MILLIS;
  private static final long OVERDUE_MILLIS = MINUTE_MILLIS;

  // Many skips or failures are a stall at once. Fewer ones are a stall after the grace period.
  private static final int MANY_SKIPS = 10;
  private static final int MANY_FAILURES = 3;
  private static final long GRACE_MILLIS = 10 * MINUTE_MILLIS;

  private static final int INHERITED_MAX = 10_000;

  private final GroupState group;

  /**
   * By follow-up, the log time of progress that the counts of a batch do not show: a nested batch
   * has advanced, or a member was not due yet. Least recently updated first.
   */
  private final LinkedHashMap<MessageId, Long> inherited = new LinkedHashMap<>();

  StallRules(GroupState group) {
    this.group = group;
  }

  /** Checks an earlier finding against the current state. */
  @Nullable Stall recheck(MessageQueue queue, Stall stall, long nowMicros) {
    Flow flow = queue.flow(stall.tenant());
    if (flow == null) {
      return null;
    } else if (stall.kind() != Stall.Kind.HEAD_OF_LINE) {
      return ofKey(flow, stall.name(), null, nowMicros);
    } else if (stall.name().isEmpty()) {
      return ofFlow(flow, nowMicros);
    }
    LanePage page = Lanes.describe(flow, stall.name(), nowMicros, group.wallMillisAt(nowMicros));
    return ofLane(flow, page.lanes().getFirst());
  }

  @Nullable Stall ofRow(Flow flow, DelayedMessageRecord row, long nowMicros) {
    MessageTraits traits = row.message().traits();
    if (row.kind() == RowKind.FOLLOW_UP || row.kind() == RowKind.SCHEDULE) {
      return ofKey(flow, traits.uniqueKey(), traits.batch(), nowMicros);
    }
    // Only scheduled messages use their due time as their timestamp; retries and snoozes do not.
    if (row.message().publishedAtMillis() > group.wallMillisAt(nowMicros)) {
      recordProgress(traits.batch(), nowMicros);
    }
    return null;
  }

  private @Nullable Stall ofKey(
      Flow flow, String uniqueKey, @Nullable BatchRef outer, long nowMicros) {
    JobRecord job = group.reader.readNewestJob(flow.queue.id, uniqueKey).orElse(null);
    if (job == null || isPausedOnPurpose(flow)) {
      return null;
    }
    return switch (job.details()) {
      case JobDetails.Schedule schedule when !schedule.isPaused() ->
          ofSchedule(job, uniqueKey, schedule, nowMicros);
      case JobDetails.Batch batch -> ofBatch(job, uniqueKey, batch, outer, nowMicros);
      default -> null;
    };
  }

  /** An open batch with a short timeout stalls when half of its remaining time has passed. */
  private @Nullable Stall ofBatch(
      JobRecord job,
      String uniqueKey,
      JobDetails.Batch batch,
      @Nullable BatchRef outer,
      long nowMicros) {
    long progressMicros = Math.max(batch.progressMicros(), inherited.getOrDefault(job.id(), 0L));
    recordProgress(outer, progressMicros);
    long idleMillis = (nowMicros - progressMicros) / 1_000;
    long leftMillis =
        batch.isClosed() ? Long.MAX_VALUE : (batch.deadlineMicros() - nowMicros) / 1_000;
    return idleMillis < Math.min(BATCH_IDLE_MILLIS, leftMillis) || isCancelled(batch.parent())
        ? null
        : new Stall(
            Stall.Kind.BATCH, job.tenant(), uniqueKey, batch.counts().unfinished(), idleMillis);
  }

  /** The follow-up of a nested batch stays until its members have been dropped. */
  private boolean isCancelled(@Nullable BatchRef ref) {
    JobRecord job = ref == null ? null : group.reader.readJob(ref.queue(), ref.id()).orElse(null);
    if (job != null && job.details() instanceof JobDetails.Batch batch) {
      return isCancelled(batch.parent());
    }
    return ref != null;
  }

  private void recordProgress(@Nullable BatchRef batch, long micros) {
    if (batch != null) {
      inherited.putLast(batch.id(), Math.max(micros, inherited.getOrDefault(batch.id(), 0L)));
      if (inherited.size() > INHERITED_MAX) {
        inherited.pollFirstEntry();
      }
    }
  }

  private @Nullable Stall ofSchedule(
      JobRecord job, String uniqueKey, JobDetails.Schedule schedule, long nowMicros) {
    long lateMillis = (nowMicros - schedule.dueMicros()) / 1_000;
    if (lateMillis >= OVERDUE_MILLIS && !(schedule.catchesUp() && isRunning(job, uniqueKey))) {
      return new Stall(Stall.Kind.OVERDUE_SCHEDULE, job.tenant(), uniqueKey, 0, lateMillis);
    }
    JobDetails.Schedule.Runs runs = schedule.runs();
    long millis =
        Math.max(
            0, group.wallMillisAt(nowMicros) - runs.lastMillis() - schedule.rule().offsetMillis());
    return runs.skippedInRow() >= (millis < GRACE_MILLIS ? MANY_SKIPS : 2)
            && isRunning(job, uniqueKey)
        ? new Stall(
            Stall.Kind.SKIPPING_SCHEDULE, job.tenant(), uniqueKey, runs.skippedInRow(), millis)
        : null;
  }

  private boolean isRunning(JobRecord schedule, String uniqueKey) {
    return group
        .reader
        .readUniqueKey(schedule.queue(), JobDetails.Schedule.runKeyOf(uniqueKey))
        .isPresent();
  }

  @Nullable Stall ofLane(Flow flow, LanePage.Status lane) {
    return lane.isBlocked()
        ? ofHead(flow, lane.name(), lane.attempts(), lane.waitedMillis())
        : null;
  }

  @Nullable Stall ofFlow(Flow flow, long nowMicros) {
    MessageMetadata head =
        flow.limits.hasRetryPause() && flow.pending() > 0 ? FlowReader.readNext(flow) : null;
    return head == null || !head.isRetry()
        ? null
        : ofHead(
            flow,
            "",
            head.attempts(),
            Math.max(0, group.wallMillisAt(nowMicros) - head.publishedAtMillis()));
  }

  /** Declines and losses are normal during a deployment, so they always get the grace period. */
  private static @Nullable Stall ofHead(Flow flow, String lane, int failures, long millis) {
    return (failures >= MANY_FAILURES || millis >= GRACE_MILLIS) && !isPausedOnPurpose(flow)
        ? new Stall(Stall.Kind.HEAD_OF_LINE, flow.tenant, lane, failures, millis)
        : null;
  }

  private static boolean isPausedOnPurpose(Flow flow) {
    QueueTenantSettings settings = flow.queue.tenantSettings;
    return settings.isPaused()
        || settings.get(flow.tenant).isPaused()
        || (FlowReader.isPaused(flow) && !flow.limits.hasRetryPause());
  }
}
