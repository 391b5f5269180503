package dev.vez.simulation.world;

import dev.vez.domain.command.StopJob;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.record.LeaseRecord;
import dev.vez.domain.record.QueueRecord;
import dev.vez.domain.record.Sweep;
import dev.vez.domain.record.SweepTask;
import dev.vez.simulation.audit.Invariant;
import dev.vez.simulation.world.CatalogueReading.Executed;
import dev.vez.simulation.world.MessageLedger.Standing;
import dev.vez.simulation.world.MessageLedger.State;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks how stops and cancellations affect leases and messages, for the {@link MessageLedger}. */
final class StopRules {

  private static final long GRACE_MICROS = 30_000_000;

  private final BiConsumer<Invariant, String> misstep;
  private final ExpectedAnswers answers;

  /** The cancellations of tenants in progress, before and after the current entry. */
  private final Map<QueueId, Sweep> before = new LinkedHashMap<>();

  private final Map<QueueId, Sweep> now = new LinkedHashMap<>();

  /** The jobs that the current entry should stop, and whether it should drop their messages. */
  private final Map<Job, Boolean> stopped = new LinkedHashMap<>();

  /** A stop names its queue, which the message may have left as a dead letter or by a redrive. */
  private record Job(QueueId queue, MessageId message) {

    static Job of(Standing standing) {
      return new Job(standing.queue(), standing.message().id());
    }
  }

  private PublishReading published = new PublishReading(0, List.of(), List.of());
  private long index;
  private long nowMicros;

  StopRules(BiConsumer<Invariant, String> misstep, ExpectedAnswers answers) {
    this.misstep = misstep;
    this.answers = answers;
  }

  void put(QueueRecord queue) {
    now.remove(queue.id());
    Sweep cancellation = cancellationIn(queue);
    if (cancellation != null) {
      now.put(queue.id(), cancellation);
    }
  }

  /** Returns the cancellation in progress in a queue, or null. */
  static @Nullable Sweep cancellationIn(QueueRecord queue) {
    return queue.sweeps().stream()
        .filter(
            sweep ->
                sweep.isRunning()
                    && sweep.task() instanceof SweepTask.Purge purge
                    && purge.isCancellation())
        .findFirst()
        .orElse(null);
  }

  void read(long newIndex, long micros, List<Executed> commands, PublishReading newlyPublished) {
    index = newIndex;
    nowMicros = micros;
    published = newlyPublished;
    for (Executed each : commands) {
      if (each.command() instanceof StopJob stop) {
        stopped.merge(new Job(stop.queue(), stop.message()), stop.isDropped(), Boolean::logicalOr);
      }
    }
  }

  void endEntry() {
    stopped.clear();
    before.clear();
    before.putAll(now);
  }

  /** Whether the entry has begun to cancel the messages of any tenant. */
  boolean hasBegunCancellation() {
    return now.values().stream().anyMatch(sweep -> sweep.id().index() == index);
  }

  /** Whether the entry has begun to cancel the messages of this tenant, in any queue. */
  boolean hasBegunCancellation(String tenant) {
    return now.values().stream()
        .anyMatch(sweep -> sweep.id().index() == index && tenant.equals(sweep.tenant()));
  }

  /** Whether the cancellation of a tenant is in progress at any point of the entry. */
  boolean mayCancel(QueueId queue, String tenant) {
    Sweep earlier = before.get(queue);
    return hasBegunCancellation(tenant) || (earlier != null && tenant.equals(earlier.tenant()));
  }

  /** Notes whether the consumer of a message that the entry has changed may or must be notified. */
  void noteStep(@Nullable Standing earlier, @Nullable Standing later) {
    if (earlier == null || earlier.state() != State.LEASED) {
      return;
    }
    if (mayBeStopped(earlier) || mayDrop(earlier)) {
      answers.mayBeStopped.add(earlier.lease());
    }
    // An extension may report the cancellation of a tenant first, and then no notice follows.
    if (later != null
        && isStopped(later)
        && !isStopped(earlier)
        && !mayCancel(earlier.queue(), earlier.tenant())) {
      answers.stops.put(later.lease(), index);
    }
  }

  /** Whether this entry or an earlier one has begun to cancel the tenant of a message. */
  boolean isTenantCancelled(Standing standing) {
    return cancellationOf(standing, before) != null || cancellationOf(standing, now) != null;
  }

  /**
   * Whether the entry may have cancelled a message that had this state, other than by its batch.
   */
  boolean mayDrop(Standing standing) {
    return stopped.getOrDefault(Job.of(standing), false)
        || published.mayCancel(standing)
        || cancellationOf(standing, before) != null
        || hasBegunCancellation(standing.tenant());
  }

  /** Whether the job of a lease was stopped, or the entry may have stopped it. */
  boolean mayBeStopped(Standing leased) {
    return isStopped(leased) || stopped.containsKey(Job.of(leased));
  }

  /** Whether the grace period of a lease from an earlier entry is over at this log time. */
  boolean mayBeForcedToEnd(Standing leased, long micros) {
    Sweep cancellation = cancellationOf(leased, before);
    return leased.stopMicros() <= micros
        || (cancellation != null && cancellation.startMicros() + GRACE_MICROS <= micros);
  }

  /** Checks a message that the entry has changed, and that still exists. */
  void judgeStep(@Nullable Standing earlier, Standing later) {
    if (later.state() == State.LEASED) {
      if (later.untilMicros() > later.stopMicros()) {
        breach("a lease lasts beyond its grace period: " + later);
      }
      if (later.lease().index() == index && cancellationOf(later, now) != null) {
        breach("a cancelled message was leased: " + later);
      }
    }
    if (earlier == null || earlier.state() != State.LEASED) {
      return;
    }
    if (later.lease().equals(earlier.lease())) {
      judgeLease(earlier, later);
    } else if (cancellationOf(earlier, before) != null) {
      breach("a cancelled message has returned: " + later);
    } else if (isStopped(earlier) && later.attempts() <= earlier.attempts()) {
      misstep.accept(
          Invariant.ATTEMPTS_ONLY_GROW, "the attempt of a stopped job has not counted: " + later);
    }
  }

  /** Checks a lease that continues. */
  private void judgeLease(Standing earlier, Standing later) {

    long earliestMicros = earlier.stopMicros();
    if (published.mayCancel(earlier) || stopped.containsKey(Job.of(earlier))) {
      earliestMicros = Math.min(earliestMicros, nowMicros + GRACE_MICROS);
    }
    for (Map<QueueId, Sweep> cancellations : List.of(before, now)) {
      Sweep cancellation = cancellationOf(earlier, cancellations);
      if (cancellation != null) {
        earliestMicros = Math.min(earliestMicros, cancellation.startMicros() + GRACE_MICROS);
      }
    }
    if (later.stopMicros() < earliestMicros) {
      misstep.accept(
          Invariant.NO_LEASE_TAKEN_BEFORE_DEADLINE,
          "a job was stopped without a reason, or too early: " + later);
    }
    if (later.stopMicros() > earlier.stopMicros()) {
      breach("a grace period was prolonged: " + later);
    }
    if (published.cancels(earlier)) {
      expectStopped(later, nowMicros, /* isCancelled= */ true);
    }
  }

  /**
   * Checks that the entry has stopped the jobs that it should.
   *
   * @param leased returns a message if it has a lease
   * @param all returns all messages
   */
  void judgeEntry(Function<MessageId, @Nullable Standing> leased, Supplier<Stream<Standing>> all) {
    stopped.forEach(
        (named, isDropped) -> {
          Standing job = leased.apply(named.message());
          if (job != null
              && Job.of(job).equals(named)
              && job.lease().index() < index
              && !job.isFailed()) {
            expectStopped(job, nowMicros, isDropped);
          }
        });
    before.forEach(
        (queue, cancellation) -> {
          Sweep running = now.get(queue);
          if (running == null || !running.id().equals(cancellation.id())) {
            all.get()
                .filter(
                    each ->
                        each.state() == State.LEASED
                            && cancellation.equals(cancellationOf(each, before)))
                .forEach(
                    each ->
                        expectStopped(each, cancellation.startMicros(), /* isCancelled= */ true));
          }
        });
  }

  private void expectStopped(Standing job, long sinceMicros, boolean isCancelled) {
    if (job.stopMicros() > sinceMicros + GRACE_MICROS
        || (isCancelled && job.fate() != LeaseRecord.Fate.CANCELLED)) {
      breach("a job was " + (isCancelled ? "cancelled" : "stopped") + ", but has the state " + job);
    }
  }

  private static boolean isStopped(Standing standing) {
    return standing.stopMicros() != LeaseRecord.NOT_STOPPED;
  }

  private static @Nullable Sweep cancellationOf(
      Standing standing, Map<QueueId, Sweep> cancellations) {
    Sweep sweep = cancellations.get(standing.queue());
    return sweep != null
            && standing.tenant().equals(sweep.tenant())
            && !standing.isDeadLetter()
            && sweep.isAfter(standing.position())
        ? sweep
        : null;
  }

  private void breach(String what) {
    misstep.accept(Invariant.STOPPED_JOB_ENDS, what);
  }
}
