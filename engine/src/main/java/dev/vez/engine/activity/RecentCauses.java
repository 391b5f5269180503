package dev.vez.engine.activity;

import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.Setbacks;
import dev.vez.domain.queue.stats.WorkerIncident;
import dev.vez.domain.queue.stats.WorkerIncident.Abandoned;
import dev.vez.domain.queue.stats.WorkerIncident.Declined;
import dev.vez.domain.queue.stats.WorkerIncident.Lost;
import dev.vez.engine.admission.Utf8;
import dev.vez.ports.api.Problem.Kind;
import dev.vez.ports.api.ProblemCause;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The declined types, hung handlers and suspects of one queue. Its size is bounded, however many
 * types workers report. Times are log times. Not thread-safe.
 */
final class RecentCauses {

  private static final int CAUSES_MAX = 16;
  private static final int TENANTS_MAX = 5;
  private static final int ERROR_BYTES_MAX = 300;

  /** A declined job has this long to be declined again, once it is due. */
  private static final long OFFER_MILLIS = TimeUnit.MINUTES.toMillis(1);

  private static final long HANG_MILLIS = TimeUnit.MINUTES.toMillis(10);
  private static final long SUSPECT_MILLIS = TimeUnit.HOURS.toMillis(1);

  /** A cause that recurs this soon keeps its age, because a backlog can delay the next offer. */
  private static final long REMEMBERED_MILLIS = TimeUnit.MINUTES.toMillis(10);

  /** The leases of a lost worker expire at different times. */
  private static final long SAME_LOSS_MILLIS = TimeUnit.MINUTES.toMillis(1);

  /** The job of an event. */
  private record Job(MessageId id, String tenant, String error, boolean isDead) {}

  /**
   * @param owner the tenant whose handlers hang, or the ID of a suspect; empty for declines
   */
  private record Key(Kind kind, String jobType, boolean isUnknownType, String owner) {}

  private final List<Cause> causes = new ArrayList<>();

  /** Losses up to this time are attributed to a suspect that is gone, and not to its neighbours. */
  private long explainedUntilMillis = Long.MIN_VALUE;

  int size() {
    return causes.size();
  }

  /**
   * @param mayGrow whether a new cause may be added without removing another one
   */
  void add(WorkerIncident incident, String tenant, boolean mayGrow, long nowMillis) {
    switch (incident) {
      case Declined(var id, var type, var isUnknown, var error, var delayMillis, var isDead) -> {
        Key key = new Key(Kind.DECLINED, type, isUnknown, "");
        Cause cause = add(key, new Job(id, tenant, error, isDead), mayGrow, nowMillis);
        cause.untilMillis = Math.max(cause.untilMillis, nowMillis + delayMillis + OFFER_MILLIS);
      }
      case Abandoned(var id, var type) -> {
        Key key = new Key(Kind.HANDLERS_HANG, type, false, tenant);
        Cause cause = add(key, new Job(id, tenant, "", false), mayGrow, nowMillis);
        cause.untilMillis = nowMillis + HANG_MILLIS;
      }
      case Lost(var id, var losses, var worker, var isDead)
          when losses >= Setbacks.SUSPECT_LOSSES -> {
        Key key = new Key(Kind.WORKERS_LOST, "", false, id.toString());
        String error = worker.isEmpty() ? "" : "lost the worker " + worker;
        Cause cause = add(key, new Job(id, tenant, error, isDead), mayGrow, nowMillis);
        cause.count = losses;
        cause.untilMillis = nowMillis + SUSPECT_MILLIS;
        if (isDead) {
          attributeLossesTo(cause);
        }
      }
      case Lost _ -> {}
    }
  }

  private Cause add(Key key, Job job, boolean mayGrow, long nowMillis) {
    removeOld(nowMillis);
    Cause cause = causes.stream().filter(each -> each.key.equals(key)).findAny().orElse(null);
    if (cause == null) {
      if (causes.size() >= (mayGrow ? CAUSES_MAX : 1)) {
        evict(nowMillis);
      }
      cause = new Cause(key, job, nowMillis);
      causes.add(cause);
    }
    cause.count++;
    cause.lastMillis = nowMillis;
    cause.job = new Job(job.id, job.tenant, Utf8.cut(job.error, ERROR_BYTES_MAX), job.isDead);
    cause.tenants.addFirst(job.tenant);
    if (cause.tenants.size() > TENANTS_MAX) {
      cause.tenants.removeLast();
    }
    return cause;
  }

  /**
   * Removes a cause that has ended, or else the rarest one of the tenant that has the most. So a
   * tenant that invents types displaces only its own. Its suspects go last, because without them a
   * neighbour would be blamed.
   */
  private void evict(long nowMillis) {
    List<String> tenants = causes.stream().map(each -> each.job.tenant).toList();
    causes.remove(
        Collections.min(
            causes.reversed(),
            Comparator.comparing((Cause each) -> isCurrent(each, nowMillis))
                .thenComparingInt(each -> -Collections.frequency(tenants, each.job.tenant))
                .thenComparing(each -> each.key.kind == Kind.WORKERS_LOST)
                .thenComparingLong(each -> each.count)));
  }

  private boolean isCurrent(Cause cause, long nowMillis) {
    return cause.untilMillis > nowMillis
        && !(cause.isLiveSuspect() && cause.lastMillis <= explainedUntilMillis);
  }

  private void attributeLossesTo(Cause suspect) {
    explainedUntilMillis = Math.max(explainedUntilMillis, suspect.lastMillis + SAME_LOSS_MILLIS);
  }

  private boolean isMainSuspect(Cause cause, long nowMillis) {
    return cause.isLiveSuspect()
        && causes.stream()
            .filter(each -> each.isLiveSuspect() && isCurrent(each, nowMillis))
            .allMatch(each -> each.count <= cause.count);
  }

  private void removeOld(long nowMillis) {
    causes.removeIf(each -> nowMillis > each.untilMillis + REMEMBERED_MILLIS);
  }

  /**
   * Notes that a job has ended or has used an attempt, so that it is no longer suspected or
   * declined. A suspect that has become a dead letter remains, unless it succeeds after a redrive.
   * If the main suspect has not succeeded, the others are cleared until they lose another worker.
   *
   * @param type its type; null if that is not known
   */
  void resolved(MessageId id, boolean hasSucceeded, @Nullable String type, long nowMillis) {
    removeOld(nowMillis);
    for (Cause each : causes) {
      if (!hasSucceeded && each.job.id.equals(id) && isMainSuspect(each, nowMillis)) {
        attributeLossesTo(each);
      }
    }
    causes.removeIf(
        each ->
            each.key.kind == Kind.WORKERS_LOST
                && each.job.id.equals(id)
                && (hasSucceeded || !each.job.isDead));
    for (Cause each : causes) {
      if (each.key.kind != Kind.DECLINED) {
        continue;
      }
      boolean isLatest = each.job.id.equals(id);
      boolean isSuccess = hasSucceeded && (isLatest || each.key.jobType.equals(type));
      if (isLatest || isSuccess) {
        each.untilMillis = Math.min(each.untilMillis, each.lastMillis + OFFER_MILLIS);
        each.unsuccessfulSinceMillis = isSuccess ? nowMillis : each.unsuccessfulSinceMillis;
      }
    }
  }

  /** Removes the causes that name a tenant. */
  void forget(String tenant) {
    causes.removeIf(each -> each.tenants.contains(tenant));
  }

  /** Returns the current causes, by kind and then the highest count first. */
  List<ProblemCause> read(long nowMillis) {
    return causes.stream()
        .filter(each -> isCurrent(each, nowMillis))
        .map(each -> each.read(nowMillis))
        .sorted(Comparator.comparing(ProblemCause::kind).thenComparingLong(each -> -each.count()))
        .toList();
  }

  private static final class Cause {
    final Key key;
    final long firstMillis;
    final SequencedSet<String> tenants = new LinkedHashSet<>();
    Job job;
    long count;
    long lastMillis;
    long unsuccessfulSinceMillis;

    /** When it stops being reported, unless it recurs. */
    long untilMillis;

    Cause(Key key, Job job, long nowMillis) {
      this.key = key;
      this.job = job;
      firstMillis = nowMillis;
      unsuccessfulSinceMillis = nowMillis;
    }

    boolean isLiveSuspect() {
      return key.kind == Kind.WORKERS_LOST && !job.isDead;
    }

    ProblemCause read(long nowMillis) {
      return new ProblemCause(
          key.kind,
          key.jobType,
          key.isUnknownType,
          List.copyOf(tenants),
          job.id,
          count,
          job.error,
          job.isDead,
          nowMillis - firstMillis,
          nowMillis - lastMillis,
          nowMillis - unsuccessfulSinceMillis);
    }
  }
}
