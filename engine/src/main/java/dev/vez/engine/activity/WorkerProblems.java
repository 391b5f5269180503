package dev.vez.engine.activity;

import static dev.vez.engine.activity.QueueAssessment.counted;
import static dev.vez.engine.activity.QueueAssessment.duration;

import dev.vez.domain.queue.stats.DeliveryStatus.TenantStatus;
import dev.vez.domain.queue.stats.HeldSlots;
import dev.vez.domain.queue.stats.QueueCondition;
import dev.vez.ports.api.Problem;
import dev.vez.ports.api.Problem.Kind;
import dev.vez.ports.api.ProblemCause;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The problems that jobs cause inside the workers of a queue. Each names its cause, and replaces
 * the problems that would only name a victim.
 *
 * @param causes by kind, and then the highest count first
 * @param lost the jobs whose workers were lost
 * @param abandonedHandlers how many are still running in the connected workers
 * @param nowMillis log time
 */
record WorkerProblems(
    QueueCondition queue,
    List<ProblemCause> causes,
    Streak lost,
    long abandonedHandlers,
    long nowMillis) {

  private static final long UNSUCCESSFUL_MILLIS = TimeUnit.MINUTES.toMillis(5);
  private static final long HELD_MILLIS = TimeUnit.MINUTES.toMillis(1);
  private static final long HELD_LONG_MILLIS = TimeUnit.MINUTES.toMillis(10);

  /** Returns the causes that list a tenant, or all for null. */
  List<ProblemCause> causesOf(@Nullable String tenant) {
    return causes.stream()
        .filter(each -> tenant == null || each.tenants().contains(tenant))
        .filter(
            each -> !each.isDead() || each.kind() != Kind.WORKERS_LOST || queue.deadLetters() > 0)
        .toList();
  }

  /**
   * Adds these problems to the others, and removes those that they explain.
   *
   * @param status the tenant whose problems these are; null for the whole queue
   */
  void addTo(List<Problem> found, @Nullable TenantStatus status) {
    String tenant = status == null ? null : status.tenant();
    boolean isBacklog = found.stream().anyMatch(each -> each.kind() == Kind.BACKLOG);
    // A tenant that lacks a worker sees the causes in the whole queue, and any other only its own.
    String scope = isBacklog ? null : tenant;
    Problem held = heldSlots(status, isBacklog);
    Problem losses = losses(scope);
    Problem declines = declines(tenant);
    boolean hasSuspect = !liveSuspects(scope).isEmpty();
    long retrying = status == null ? queue.counts().kinds().retrying() : status.retrying();
    found.removeIf(
        each ->
            switch (each.kind()) {
              case BACKLOG -> held != null || hasSuspect;
              // The number of declined or lost jobs is unknown, so they explain only a few retries.
              case RETRYING ->
                  retrying < QueueAssessment.MANY_RETRYING && (hasSuspect || declines != null);
              default -> false;
            });
    Stream.of(held, losses, declines, hangs(scope)).filter(Objects::nonNull).forEach(found::add);
  }

  /** Whether a job of a tenant may be holding up its lane because its workers keep dying. */
  boolean holdsUpLane(String tenant) {
    return !liveSuspects(tenant).isEmpty();
  }

  private List<ProblemCause> liveSuspects(@Nullable String tenant) {
    return causes(Kind.WORKERS_LOST, tenant).stream().filter(each -> !each.isDead()).toList();
  }

  private List<ProblemCause> causes(Kind kind, @Nullable String tenant) {
    return causesOf(tenant).stream().filter(each -> each.kind() == kind).toList();
  }

  private @Nullable Problem heldSlots(@Nullable TenantStatus status, boolean isBacklog) {
    HeldSlots held = queue.heldSlots();
    if (held == null
        || (status != null
            && !status.reason().isForTurn()
            && !status.tenant().equals(held.tenant()))) {
      return null;
    }
    long all = queue.counts().leased();
    String summary =
        held.tenant() + " holds " + held.slots() + " of " + counted(all, "slot", "slots");
    long millis = held.youngestMillis();
    if (millis >= (held.areOthersWaiting() ? HELD_MILLIS : HELD_LONG_MILLIS)) {
      summary += ", and no slot has become free for " + duration(millis);
      boolean isCritical = held.areOthersWaiting() && millis >= HELD_LONG_MILLIS;
      return new Problem(Kind.SLOTS_HELD, isCritical, summary, held.tenant(), "", millis);
    }
    boolean holdsMost = 2 * held.slots() > all && held.medianMillis() >= HELD_LONG_MILLIS;
    return holdsMost && isBacklog && held.areOthersWaiting()
        ? new Problem(
            Kind.SLOTS_HELD,
            false,
            summary + " with long-running jobs",
            held.tenant(),
            "",
            held.medianMillis())
        : null;
  }

  private @Nullable Problem declines(@Nullable String tenant) {
    List<ProblemCause> types = causes(Kind.DECLINED, tenant);
    if (types.isEmpty()) {
      return null;
    }
    ProblemCause worst =
        Collections.max(
            types,
            Comparator.comparing(WorkerProblems::isUnsuccessful)
                .thenComparingLong(ProblemCause::firstAgoMillis));
    String summary =
        "Workers that %s have declined %s %s"
            .formatted(
                worst.isUnknownType() ? "lack a handler" : "cannot decode the payload",
                jobsOf(worst),
                times(worst.count()));
    return new Problem(Kind.DECLINED, isUnsuccessful(worst), summary, worst.firstAgoMillis());
  }

  private static boolean isUnsuccessful(ProblemCause type) {
    return type.unsuccessfulMillis() >= UNSUCCESSFUL_MILLIS;
  }

  private @Nullable Problem hangs(@Nullable String tenant) {
    List<ProblemCause> types = causes(Kind.HANDLERS_HANG, tenant);
    if (types.isEmpty()) {
      String summary =
          counted(abandonedHandlers, "abandoned handler is", "abandoned handlers are")
              + " still running";
      return abandonedHandlers == 0 || tenant != null
          ? null
          : new Problem(Kind.HANDLERS_HANG, false, summary, 0);
    }
    ProblemCause worst = types.getFirst();
    String owner = worst.tenants().getFirst();
    String summary = "%s's %s have hung %s".formatted(owner, jobsOf(worst), times(worst.count()));
    return new Problem(Kind.HANDLERS_HANG, false, summary, owner, "", worst.firstAgoMillis());
  }

  /** The neighbours of a fatal job are suspects too, so only one that stands out is named. */
  private @Nullable Problem losses(@Nullable String tenant) {
    List<ProblemCause> suspects = causes(Kind.WORKERS_LOST, null);
    long millis = lost.isOngoing(nowMillis) ? nowMillis - lost.firstMillis() : 0;
    if (tenant != null && causes(Kind.WORKERS_LOST, tenant).isEmpty()) {
      return null;
    } else if (suspects.isEmpty()) {
      String summary = "Running jobs have lost their worker " + times(lost.messages());
      return lost.isOngoing(nowMillis)
          ? new Problem(Kind.WORKERS_LOST, false, summary, millis)
          : null;
    }
    List<ProblemCause> open = liveSuspects(null);
    ProblemCause main =
        open.isEmpty()
            ? Collections.min(suspects, Comparator.comparingLong(ProblemCause::lastAgoMillis))
            : open.getFirst();
    if (open.size() > 1 && open.get(1).count() == main.count()) {
      String summary = open.size() + " jobs are suspected of killing their workers";
      return new Problem(Kind.WORKERS_LOST, true, summary, millis);
    }
    String owner = main.tenants().getFirst();
    String summary =
        "A job of %s %s: its worker was lost %s"
            .formatted(
                owner,
                main.isDead() ? "is a dead letter" : "may be killing workers",
                times(main.count()));
    return new Problem(
        Kind.WORKERS_LOST, !main.isDead(), summary, owner, "", main.isDead() ? 0 : millis);
  }

  private static String jobsOf(ProblemCause cause) {
    return cause.jobType().isEmpty() ? "jobs" : "jobs of type " + cause.jobType();
  }

  private static String times(long count) {
    return count == 1 ? "once" : count + " times";
  }
}
