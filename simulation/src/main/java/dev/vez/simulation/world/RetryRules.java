package dev.vez.simulation.world;

import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.LaneRef;
import dev.vez.domain.record.FlowLimits;
import dev.vez.domain.record.FlowRecord;
import dev.vez.domain.record.LaneRecord;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.QueueRecord;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.RecordKey.OfLane;
import dev.vez.domain.record.StateRecord;
import dev.vez.domain.record.Sweep;
import dev.vez.domain.record.SweepTask;
import dev.vez.ports.storage.RecordImage;
import dev.vez.simulation.audit.Invariant;
import dev.vez.simulation.world.MessageLedger.Standing;
import dev.vez.simulation.world.MessageLedger.State;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks bulk retries and retry pauses for the {@link MessageLedger}, and knows which retry delays
 * may end early.
 */
final class RetryRules {

  private final BiConsumer<Invariant, String> misstep;
  private final LedgerEntry entry;

  /** The retries in progress, before and after the current entry. */
  private final Map<QueueId, Sweep> before = new LinkedHashMap<>();

  private final Map<QueueId, Sweep> now = new LinkedHashMap<>();

  /**
   * The part of a pause in which a lane or flow waits for one of its jobs.
   *
   * @param isLock whether the job waits for the lease of an older one, and not for its own retry
   */
  private record Pause(@Nullable MessageId job, long untilMicros, boolean isLock) {}

  /** By lane. An empty name stands for the tenant. */
  private final Map<OfLane, Pause> pauses = new LinkedHashMap<>();

  private PublishReading published = new PublishReading(0, List.of(), List.of());
  private List<OfLane> unblocked = List.of();

  RetryRules(BiConsumer<Invariant, String> misstep, LedgerEntry entry) {
    this.misstep = misstep;
    this.entry = entry;
  }

  void put(QueueRecord queue) {
    now.remove(queue.id());
    for (Sweep sweep : queue.sweeps()) {
      if (sweep.isRunning() && sweep.task() instanceof SweepTask.Retry) {
        now.put(queue.id(), sweep);
      }
    }
  }

  /**
   * Begins an entry.
   *
   * @param failed the jobs that may have begun and ended a pause in this entry, as they were before
   */
  void read(Stream<Standing> failed, PublishReading newlyPublished) {
    published = newlyPublished;
    Stream<Standing> awaited =
        pauses.values().stream()
            .flatMap(
                pause ->
                    Stream.ofNullable(pause.job() == null ? null : entry.before(pause.job()))
                        .filter(job -> pause.isLock() || mayStopWaiting(job)));
    Stream<Standing> retried =
        before.isEmpty() ? Stream.empty() : entry.allBefore().filter(this::mayRetry);
    unblocked =
        Stream.concat(failed, Stream.concat(awaited, retried))
            .map(RetryRules::laneOf)
            .distinct()
            .sorted(Comparator.comparing(OfLane::toString))
            .toList();
  }

  private boolean mayStopWaiting(Standing job) {
    Standing later = entry.now(job.message().id());
    return later == null || !entry.mayStillRun(later) || mayEndDelay(job);
  }

  /**
   * Checks that each retry pause names a job that waits in its lane or flow, after {@link #read}.
   */
  void judgePauses(List<Mutation> mutations) {
    for (Mutation mutation : mutations) {
      switch (mutation) {
        case Mutation.Put(StateRecord record, _) -> putPause(record);
        case Mutation.Remove(OfLane lane) -> pauses.remove(lane);
        case Mutation.Remove(RecordKey.OfFlow(var queue, var tenant)) ->
            pauses.remove(new OfLane(queue, tenant, ""));
        case Mutation.RemoveQueue(var queue) ->
            pauses.keySet().removeIf(it -> it.queue().equals(queue));
        case Mutation.Remove _ -> {}
      }
    }
    pauses.values().removeIf(pause -> pause.untilMicros() <= entry.nowMicros());
    pauses.forEach(
        (lane, pause) -> {
          Standing job = pause.job() == null ? null : entry.now(pause.job());
          if (job == null || job.state() != State.WAITING || !laneOf(job).equals(lane)) {
            misstep.accept(
                Invariant.RETRY_PAUSE_HAS_JOB, lane + " has " + pause + ", but the job is " + job);
          }
        });
  }

  void restore(RecordImage image) {
    image.all().forEach(this::putPause);
    pauses.replaceAll((_, it) -> new Pause(it.job(), it.untilMicros(), mayBeLock(it.job())));
  }

  private void putPause(StateRecord record) {
    if (record instanceof LaneRecord it) {
      putPause((OfLane) it.key(), it.pausedBy(), it.pausedUntilMicros(), it.requestedUntilMicros());
    } else if (record instanceof FlowRecord flow) {
      FlowLimits it = flow.limits();
      putPause(
          new OfLane(flow.queue(), flow.tenant(), ""),
          it.pausedBy(),
          it.pausedUntilMicros(),
          it.requestedUntilMicros());
    }
  }

  private void putPause(
      OfLane lane, @Nullable MessageId job, long untilMicros, long requestedMicros) {
    Pause earlier = pauses.get(lane);
    if (untilMicros <= requestedMicros) {
      pauses.remove(lane);
    } else if (earlier == null
        || earlier.untilMicros() != untilMicros
        || !Objects.equals(job, earlier.job())) {
      pauses.put(lane, new Pause(job, untilMicros, mayBeLock(job)));
    }
  }

  /** A job that fails has had a lease before the entry, and no other job had one with its key. */
  private boolean mayBeLock(@Nullable MessageId id) {
    Standing job = id == null ? null : entry.now(id);
    return job != null
        && !job.traits().uniqueKey().isEmpty()
        && entry
            .allBefore(job.anyKey())
            .anyMatch(it -> it.state() == State.LEASED && !it.message().id().equals(id));
  }

  /** Whether a job pauses its lane until an older job with its key has ended. */
  boolean waitsForLock(Standing job) {
    Pause pause = pauses.get(laneOf(job));
    return pause != null && pause.isLock() && job.message().id().equals(pause.job());
  }

  /** Whether an administrator may have ended the delay of a message that had this state. */
  boolean mayEndDelay(Standing standing) {
    return mayRetry(standing) || published.isTriggered(standing);
  }

  /**
   * Returns the lanes that may no longer wait for a failed message, because the last entry has
   * retried or dropped it. An empty name stands for the tenant.
   */
  List<OfLane> unblocked() {
    return unblocked;
  }

  static OfLane laneOf(Standing standing) {
    LaneRef lane = standing.message().lane();
    return new OfLane(standing.queue(), standing.tenant(), lane.isActive() ? lane.name() : "");
  }

  /** Whether a retry in progress concerns a message that had this state. */
  private boolean mayRetry(Standing standing) {
    Sweep retry = before.get(standing.queue());
    return retry != null
        && standing.message().isRetry()
        && standing.state() != State.LEASED
        && !standing.isDeadLetter()
        && retry.isAfter(standing.position())
        && (retry.tenant() == null || retry.tenant().equals(standing.tenant()))
        && (retry.task().lane().isEmpty()
            || retry.task().lane().equals(standing.message().lane().name()));
  }

  /** Checks that a retry that has finished has left none of its messages delayed. */
  void endEntry() {
    before.forEach(
        (queue, retry) -> {
          Sweep running = now.get(queue);
          if (running == null || !running.id().equals(retry.id())) {
            entry
                .allBefore()
                .filter(
                    it -> it.queue().equals(queue) && it.state() == State.DELAYED && mayRetry(it))
                .filter(it -> it.equals(entry.now(it.message().id())))
                .findAny()
                .ifPresent(
                    _ ->
                        misstep.accept(
                            Invariant.DELAY_KEPT, "a retry has left a message delayed: " + retry));
          }
        });
    before.clear();
    before.putAll(now);
  }
}
