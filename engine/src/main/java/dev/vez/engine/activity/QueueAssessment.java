package dev.vez.engine.activity;

import dev.vez.domain.message.NewMessage;
import dev.vez.domain.queue.stats.ActivityListener.Event;
import dev.vez.domain.queue.stats.DeliveryStatus.State;
import dev.vez.domain.queue.stats.DeliveryStatus.TenantStatus;
import dev.vez.domain.queue.stats.DeliveryStatus.WaitReason;
import dev.vez.domain.queue.stats.FlowCounts;
import dev.vez.domain.queue.stats.QueueCondition;
import dev.vez.domain.queue.stats.Stall;
import dev.vez.ports.api.Problem;
import dev.vez.ports.api.Problem.Kind;
import dev.vez.ports.api.ProblemCause;
import dev.vez.ports.api.Rates;
import dev.vez.ports.api.Rates.Estimate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Derives the problems, rates and estimates of a queue from copies of its state and measurements.
 * The console and the command line show these problems, and have no rules of their own. Immutable.
 */
public final class QueueAssessment {

  private static final long LONG_RUNNING_MILLIS = TimeUnit.HOURS.toMillis(1);
  private static final long WAIT_AT_LIMIT_MILLIS = 5_000;
  private static final long WAIT_FOR_WORKER_MILLIS = 60_000;

  /**
   * This many retrying messages are left from an outage if they far exceed the current failures.
   */
  static final long MANY_RETRYING = 100;

  /**
   * @param backlog its pending and retrying messages
   */
  record FailingTenant(String name, long backlog) {}

  private final QueueCondition queue;
  private final @Nullable ActivityMeter meter;
  private final Map<String, ActivityMeter> tenants;
  private final @Nullable FailingTenant failingTenant;
  private final List<String> failedTenants;
  private final Streak expired;
  private final WorkerProblems workers;
  private final long lastWorkMillis;
  private final long nowMillis;

  /**
   * @param meter null if nothing has happened in the queue
   * @param failingTenant a tenant whose attempts may be mostly failing, or null
   * @param failedTenants the tenant of each recent failure
   * @param lastWorkMillis log time after which no job has started or ended
   * @param nowMillis log time
   */
  QueueAssessment(
      QueueCondition queue,
      @Nullable ActivityMeter meter,
      Map<String, ActivityMeter> tenants,
      @Nullable FailingTenant failingTenant,
      List<String> failedTenants,
      Streak expired,
      WorkerProblems workers,
      long lastWorkMillis,
      long nowMillis) {
    this.queue = queue;
    this.meter = meter;
    this.tenants = tenants;
    this.failingTenant = failingTenant;
    this.failedTenants = failedTenants;
    this.expired = expired;
    this.workers = workers;
    this.lastWorkMillis = lastWorkMillis;
    this.nowMillis = nowMillis;
  }

  public QueueCondition condition() {
    return queue;
  }

  /** Returns the jobs that cause worker problems, for one tenant or, if it is null, for all. */
  public List<ProblemCause> causes(@Nullable String tenant) {
    return workers.causesOf(tenant);
  }

  /**
   * Returns the rates of the whole queue. The estimate of when the backlog will be empty also
   * covers tenants that a limit holds back, which may finish later than the overall trend suggests.
   *
   * @param more further tenants to examine
   */
  public Rates rates(List<TenantStatus> more, long wallMillis) {
    Rates rates = meter == null ? Rates.NONE : meter.rates(backlog(), isDelivering(), nowMillis);
    Estimate emptyIn = rates.emptyIn();
    for (TenantStatus status : tenantsWith(more)) {
      if (emptyIn != null
          && (!waitsForTurn(status) || isSlowedByLimit(status))
          && waited(status, wallMillis) >= WAIT_AT_LIMIT_MILLIS) {
        Estimate last = lastStart(status, List.of(), wallMillis);
        emptyIn =
            last == null
                ? null
                : new Estimate(
                    Math.max(emptyIn.earliestMillis(), last.earliestMillis()),
                    Math.max(emptyIn.latestMillis(), last.latestMillis()));
      }
    }
    return new Rates(
        rates.published(),
        rates.succeeded(),
        rates.failed(),
        rates.backlogChange(),
        emptyIn,
        rates.history());
  }

  private List<TenantStatus> tenantsWith(List<TenantStatus> more) {
    return more.isEmpty()
        ? queue.tenants()
        : Stream.concat(queue.tenants().stream(), more.stream()).toList();
  }

  /** Returns the rates of a tenant, or null if it is not measured. */
  public @Nullable Rates rates(TenantStatus tenant) {
    ActivityMeter own = tenants.get(tenant.tenant());
    return own == null
        ? null
        : own.rates(
            tenant.pending() + tenant.retrying(), isDelivering() && !isPaused(tenant), nowMillis);
  }

  /**
   * Estimates when the last pending message of a tenant will start, or returns null. The range
   * extends from the tenant's current rate to the rate that it gets as the others finish.
   *
   * @param flows the tenants with pending messages, or the first of them
   * @param wallMillis the wall clock
   */
  public @Nullable Estimate lastStart(
      TenantStatus tenant, List<FlowCounts> flows, long wallMillis) {
    ActivityMeter own = tenants.get(tenant.tenant());
    if (own == null
        || meter == null
        || tenant.pending() == 0
        || !isDelivering()
        || isPaused(tenant)) {
      return null;
    }
    long waited = waited(tenant, wallMillis);
    Estimate alone = own.lastStart(tenant.pending(), waited, nowMillis);
    if (alone == null || !waitsForTurn(tenant) || isSlowedByLimit(tenant)) {
      return alone;
    }
    long ahead = 0;
    for (FlowCounts flow : flows) {
      ahead += Math.min(flow.pending(), tenant.pending() * flow.weight() / tenant.weight());
    }
    Estimate shared = meter.lastStart(Math.max(ahead, tenant.pending()), waited, nowMillis);
    return shared == null
        ? alone
        : new Estimate(
            Math.min(alone.earliestMillis(), shared.earliestMillis()), alone.latestMillis());
  }

  /** Returns the longest wait among the tenants listed in {@link #condition}. */
  public long longestWaitMillis(long wallMillis) {
    return queue.tenants().stream().mapToLong(status -> waited(status, wallMillis)).max().orElse(0);
  }

  /**
   * Returns the problems of the whole queue, the worst first.
   *
   * @param more further tenants to examine
   */
  public List<Problem> problems(List<TenantStatus> more, long wallMillis) {
    List<Problem> found = new ArrayList<>();
    List<TenantStatus> statuses = tenantsWith(more);
    addFailingQueue(found);
    if (found.isEmpty() && failingTenant != null) {
      String name = failingTenant.name();
      addFailing(found, tenants.get(name), name, failingTenant.backlog(), /* isCritical= */ false);
    }
    addRetrying(found, meter, queue.counts().kinds().retrying());
    addWaits(
        found, statuses, queue.areAllTenantsPaused() ? 0 : queue.counts().pending(), wallMillis);
    addLongRunning(found, statuses);
    addStalls(found);
    addLosses(found);
    workers.addTo(found, null);
    if (queue.deadLetters() > 0) {
      // A chosen dead-letter queue may contain only the messages of other queues.
      String chosen = queue.chosenDeadLetterQueue();
      String summary =
          counted(queue.deadLetters(), "message is", "messages are")
              + (chosen.isEmpty() ? " dead" : " in the dead-letter queue " + chosen);
      found.add(new Problem(Kind.DEAD_LETTERS, false, summary, 0));
    }
    found.sort(Problem.WORST_FIRST);
    return found;
  }

  /** Returns the problems that affect one tenant, the worst first. */
  public List<Problem> problemsOf(TenantStatus tenant, long wallMillis) {
    List<Problem> found = new ArrayList<>();
    String name = tenant.tenant();
    long backlog = tenant.pending() + tenant.retrying();
    addFailing(found, tenants.get(name), name, backlog, /* isCritical= */ true);
    addRetrying(found, tenants.get(name), tenant.retrying());
    Stream<TenantStatus> ofLanes =
        queue.tenants().stream()
            .filter(status -> status.reason() == WaitReason.LANES && status.tenant().equals(name));
    addWaits(
        found,
        Stream.concat(Stream.of(tenant), ofLanes).toList(),
        tenant.reason() == WaitReason.PAUSED ? 0 : tenant.pending(),
        wallMillis);
    if (name.equals(queue.oldestJobTenant())) {
      addLongRunning(found, List.of(tenant));
    }
    addStalls(found);
    workers.addTo(found, tenant);
    found.sort(Problem.WORST_FIRST);
    return found;
  }

  /**
   * Names the tenant that has three quarters of the failures, because its retries can outnumber the
   * successes of all others.
   */
  private void addFailingQueue(List<Problem> found) {
    long millis = meter == null ? -1 : meter.failingMillis(backlog(), nowMillis);
    if (meter == null || millis < 0) {
      return;
    }
    String summary = meter.failures() + " of the last " + meter.attempts() + " attempts failed";
    // A tenant with a majority is the median.
    String tenant =
        failedTenants.stream().sorted().skip(failedTenants.size() / 2).findFirst().orElse("");
    int own = Collections.frequency(failedTenants, tenant);
    if (4 * own < 3 * failedTenants.size()) {
      tenant = "";
    } else if (!tenant.equals(NewMessage.DEFAULT_TENANT)) {
      summary += (own == failedTenants.size() ? ", all for " : ", mostly for ") + tenant;
    }
    found.add(new Problem(Kind.FAILING, true, summary, tenant, "", millis));
  }

  /** A blocked lane or tenant replaces the vaguer problems that it causes. */
  private void addStalls(List<Problem> found) {
    found.removeIf(
        each ->
            (each.kind() == Kind.FAILING || each.kind() == Kind.TENANT_LIMIT)
                && isBlocked(each.tenant()));
    queue.stalls().forEach(stall -> found.add(StallProblems.of(stall)));
  }

  private boolean isBlocked(String tenant) {
    return queue.stalls().stream()
        .anyMatch(each -> each.kind() == Stall.Kind.HEAD_OF_LINE && each.tenant().equals(tenant));
  }

  /**
   * Adds the messages that miss their normal end. Dead letters are expected to expire, or to fail
   * again.
   */
  private void addLosses(List<Problem> found) {
    if (queue.isDeadLetterQueue()) {
      return;
    }
    if (expired.isOngoing(nowMillis)) {
      String summary = counted(expired.messages(), "message has", "messages have") + " expired";
      found.add(new Problem(Kind.EXPIRING, false, summary, nowMillis - expired.firstMillis()));
    }
    if (!queue.hasDeadLetterQueue() && queue.counts().kinds().retrying() > 0) {
      String summary = "The dead-letter queue is missing, so failed messages are retried forever";
      found.add(new Problem(Kind.NO_DEAD_LETTER_QUEUE, false, summary, 0));
    }
  }

  private void addFailing(
      List<Problem> found,
      @Nullable ActivityMeter of,
      String tenant,
      long backlog,
      boolean isCritical) {
    long millis = of == null ? -1 : of.failingMillis(backlog, nowMillis);
    if (of != null && millis >= 0) {
      String summary = of.failures() + " of the last " + of.attempts() + " attempts";
      if (!isCritical) {
        summary += " of " + tenant;
      }
      found.add(new Problem(Kind.FAILING, isCritical, summary + " failed", tenant, "", millis));
    }
  }

  /**
   * Reports the retries that an outage has left, and those of a new leader, which has no failure
   * history.
   */
  private static void addRetrying(List<Problem> found, @Nullable ActivityMeter of, long retrying) {
    if (found.isEmpty()
        && retrying > 0
        && (of == null
            || of.millisSince(Event.SUCCEEDED) < 0
            || retrying >= Math.max(MANY_RETRYING, 10 * of.failuresInLastMinute()))) {
      String summary = counted(retrying, "message is", "messages are") + " retrying";
      found.add(new Problem(Kind.RETRYING, false, summary, 0));
    }
  }

  private void addLongRunning(List<Problem> found, List<TenantStatus> statuses) {
    if (queue.oldestJobMillis() >= LONG_RUNNING_MILLIS) {
      String tenant = queue.oldestJobTenant();
      boolean isBlocking = statuses.stream().anyMatch(this::waitsForOldestJob);
      String summary = "A job of " + tenant + " has been running for " + oldestJobTime();
      found.add(
          new Problem(Kind.LONG_RUNNING, isBlocking, summary, tenant, "", queue.oldestJobMillis()));
    }
  }

  /** Adds why pending messages wait, at most one problem of each kind. */
  private void addWaits(
      List<Problem> found, List<TenantStatus> statuses, long pending, long wallMillis) {
    if (pending == 0 || (queue.isDeadLetterQueue() && queue.counts().consumers() == 0)) {
      return; // Dead letters wait for an operator.
    }
    long longest =
        statuses.stream().mapToLong(status -> waited(status, wallMillis)).max().orElse(0);
    if (queue.state() == State.PAUSED) {
      found.add(new Problem(Kind.PAUSED, false, "The queue is paused", 0));
    } else if (hasNoWorker()) {
      long millis = Math.clamp(nowMillis - lastWorkMillis, 0, longest);
      found.add(new Problem(Kind.NO_WORKER, true, "No worker is connected", millis));
    } else {
      Map<Kind, Problem> worst = new EnumMap<>(Kind.class);
      for (TenantStatus status : statuses) {
        // A pause is deliberate, unless a failing message has caused it. That is a stall.
        Problem problem =
            status.reason() == WaitReason.PAUSED
                    || (status.reason() == WaitReason.LANES && workers.holdsUpLane(status.tenant()))
                ? null
                : waitOf(status, waited(status, wallMillis));
        if (problem != null) {
          worst.merge(problem.kind(), problem, BinaryOperator.minBy(Problem.WORST_FIRST));
        }
      }
      found.addAll(worst.values());
    }
  }

  private @Nullable Problem waitOf(TenantStatus status, long waited) {
    boolean lacksWorker = waitsForTurn(status) && !isSlowedByLimit(status);
    if (lacksWorker
        ? waited < WAIT_FOR_WORKER_MILLIS || queue.state() == State.DELIVERING
        : waited < WAIT_AT_LIMIT_MILLIS) {
      return null;
    }
    String limit = isSlowedByLimit(status) ? status.scarceLimit() : status.limit().sharedLimit();
    // Running jobs may belong to workers that poll, or to workers that have crashed.
    String worker =
        queue.counts().consumers() == 0 ? "a worker, but none is connected" : "a free worker";
    String reason =
        switch (isSlowedByLimit(status) && limit.isEmpty()
            ? Objects.requireNonNull(status.recentLimit())
            : status.reason()) {
          case NO_MESSAGES, DELAY, TURN, WORKER_TIME ->
              lacksWorker
                  ? "is waiting for " + worker
                  : "is held back by the shared limit " + limit;
          case CONCURRENCY ->
              "is at its concurrency limit ("
                  + (status.leased() + " of " + status.concurrencyMax() + " running")
                  + (waitsForOldestJob(status) ? ", the oldest for " + oldestJobTime() + ")" : ")");
          case PAUSED -> "is paused";
          case LANES, LANE_CONCURRENCY, LANE_RATE, LANE_PAUSED -> "is waiting for its lanes";
          case TENANT_RATE_LIMIT -> "is at its rate limit";
          case RATE_LIMIT -> "is waiting for tokens of the shared limit " + limit;
          case SHARED_LIMIT_CONCURRENCY -> "is waiting for a slot of the shared limit " + limit;
          case SHARED_LIMIT_PAUSED -> "is waiting for the paused shared limit " + limit;
        };
    Kind kind =
        lacksWorker ? Kind.BACKLOG : limit.isEmpty() ? Kind.TENANT_LIMIT : Kind.SHARED_LIMIT;
    String tenant = status.tenant();
    return new Problem(kind, false, tenant + " " + reason, tenant, limit, waited);
  }

  /** If no job has started lately, the tenant lacks a worker, whatever its limit allows. */
  private boolean isSlowedByLimit(TenantStatus status) {
    return waitsForTurn(status)
        && (!status.scarceLimit().isEmpty() || status.recentLimit() != null)
        && meter != null
        && meter.millisSince(Event.STARTED) == 0;
  }

  /** A worker that polls is not connected between its calls, so this also looks at recent jobs. */
  private boolean hasNoWorker() {
    return queue.counts().consumers() == 0
        && queue.counts().leased() == 0
        && (meter == null || meter.millisSince(Event.STARTED) != 0);
  }

  private boolean isDelivering() {
    return queue.state() != State.PAUSED && !hasNoWorker();
  }

  private boolean waitsForOldestJob(TenantStatus status) {
    return status.reason() == WaitReason.CONCURRENCY
        && status.tenant().equals(queue.oldestJobTenant());
  }

  private static boolean waitsForTurn(TenantStatus status) {
    return status.reason().isForTurn();
  }

  /** Whether the tenant's deliveries are suspended, which makes its recent rate meaningless. */
  private boolean isPaused(TenantStatus status) {
    return isBlocked(status.tenant())
        || status.reason() == WaitReason.PAUSED
        || status.reason() == WaitReason.SHARED_LIMIT_PAUSED
        || (status.reason() == WaitReason.LANES
            && status.waitMicros() > WAIT_AT_LIMIT_MILLIS * 1_000);
  }

  private long backlog() {
    return queue.counts().pending() + queue.counts().kinds().retrying();
  }

  /** Never negative, even if the clock was set back or another node recorded the start time. */
  private static long waited(TenantStatus status, long wallMillis) {
    return status.sinceMillis() == 0 ? 0 : Math.max(0, wallMillis - status.sinceMillis());
  }

  private String oldestJobTime() {
    return duration(queue.oldestJobMillis());
  }

  static String duration(long millis) {
    Duration time = Duration.ofMillis(millis);
    if (time.toHours() > 1) {
      return time.toHours() + " hours";
    }
    return time.toMinutes() > 1
        ? time.toMinutes() + " minutes"
        : counted(time.toSeconds(), "second", "seconds");
  }

  static String counted(long count, String one, String many) {
    return count + " " + (count == 1 ? one : many);
  }
}
