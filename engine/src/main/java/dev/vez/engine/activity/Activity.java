package dev.vez.engine.activity;

import dev.vez.domain.effect.Effect;
import dev.vez.domain.effect.MessagesDropped;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.queue.QueueQueries;
import dev.vez.domain.queue.stats.ActivityListener;
import dev.vez.domain.queue.stats.QueueCondition;
import dev.vez.domain.queue.stats.WorkerIncident;
import dev.vez.domain.record.Mutation;
import dev.vez.engine.activity.QueueAssessment.FailingTenant;
import dev.vez.ports.api.Diagnosis.ErrorGroup;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Measures all queues and some of their tenants while this node is the leader. The work per event
 * is constant, and the memory depends only on the number of queues. Only used on the group thread.
 */
public final class Activity implements ActivityListener {

  /** Maximum number of tenants that are measured, in all queues. */
  static final int TENANTS_MAX = 5_000;

  /** Once there are this many error groups in total, a new group evicts one from the same queue. */
  static final int ERROR_GROUPS_MAX = 2_000;

  /** The same for the declined types, hung handlers and suspects. */
  static final int CAUSES_MAX = 2_000;

  private final Map<QueueId, OfQueue> queues = new HashMap<>();

  /** The measured tenants, in the order in which they are checked for idleness. */
  private final Deque<OfTenant> tenants = new ArrayDeque<>();

  private final JobTypes jobTypes = new JobTypes();
  private final LongSupplier logTimeMicros;
  private final long sinceMillis;
  private int errorGroups;
  private int causes;

  /**
   * @param logTimeMicros log time of the entry that is being applied
   * @param sinceMillis log time at which this node became the leader
   */
  public Activity(LongSupplier logTimeMicros, long sinceMillis) {
    this.sinceMillis = sinceMillis;
    this.logTimeMicros = logTimeMicros;
  }

  @Override
  public void on(
      Event event, QueueId id, String tenant, long queueBacklog, long tenantBacklog, String error) {
    long nowMillis = logTimeMicros.getAsLong() / 1_000;
    OfQueue queue = queue(id, nowMillis);
    queue.meter.count(event, queueBacklog, nowMillis);
    ActivityMeter meter = meter(queue, tenant, /* isRequested= */ event == Event.FAILED, nowMillis);
    if (meter != null) {
      meter.count(event, tenantBacklog, nowMillis);
    }
    if (event != Event.PUBLISHED) {
      queue.lastWorkMillis = nowMillis;
    }
    if (event == Event.FAILED) {
      errorGroups -= queue.errors.size();
      queue.errors.add(
          error, tenant, errorGroups + queue.errors.size() < ERROR_GROUPS_MAX, nowMillis);
      errorGroups += queue.errors.size();
      queue.failedTenants.addFirst(tenant);
      if (queue.failedTenants.size() > Long.SIZE) {
        queue.failedTenants.removeLast();
      }
      if (meter != null && meter.failingMillis(tenantBacklog, nowMillis) >= 0) {
        queue.failing = tenant;
      }
    }
  }

  @Override
  public void onIncident(QueueId id, String tenant, WorkerIncident incident) {
    long nowMillis = logTimeMicros.getAsLong() / 1_000;
    OfQueue queue = queue(id, nowMillis);
    queue.lastWorkMillis = nowMillis;
    if (incident instanceof WorkerIncident.Lost) {
      queue.lost = queue.lost.plus(1, nowMillis);
    } else if (incident instanceof WorkerIncident.Declined declined) {
      jobTypes.watch(id);
      var _ = jobTypes.remove(declined.message());
    }
    causes -= queue.causes.size();
    queue.causes.add(incident, tenant, causes + queue.causes.size() < CAUSES_MAX, nowMillis);
    causes += queue.causes.size();
  }

  @Override
  public void onResolved(QueueId id, MessageId message, boolean hasSucceeded) {
    OfQueue queue = causes == 0 ? null : queues.get(id);
    if (queue == null || queue.causes.size() == 0) {
      return;
    }
    String type = jobTypes.remove(message);
    causes -= queue.causes.size();
    queue.causes.resolved(message, hasSucceeded, type, logTimeMicros.getAsLong() / 1_000);
    causes += queue.causes.size();
    stopWatchingIfIdle(id, queue);
  }

  private void stopWatchingIfIdle(QueueId id, OfQueue queue) {
    if (queue.causes.size() == 0) {
      jobTypes.unwatch(id);
    }
  }

  /** Returns where the delivery thread reports the types of jobs. */
  public JobTypes jobTypes() {
    return jobTypes;
  }

  /** Counts the messages that an entry has dropped at the end of their time to live. */
  public void recordExpired(List<Effect> effects) {
    for (Effect effect : effects) {
      if (effect instanceof MessagesDropped(var id, var reason, int messages)
          && reason == MessagesDropped.Reason.EXPIRED) {
        long nowMillis = logTimeMicros.getAsLong() / 1_000;
        OfQueue queue = queue(id, nowMillis);
        queue.expired = queue.expired.plus(messages, nowMillis);
      }
    }
  }

  private OfQueue queue(QueueId id, long nowMillis) {
    OfQueue queue = queues.get(id);
    if (queue == null) {
      queue = new OfQueue(new ActivityMeter(nowMillis), sinceMillis);
      queues.put(id, queue);
    }
    return queue;
  }

  /**
   * Returns the meter of a tenant, or null if there is no room for it. A publish, start or ack
   * replaces only an idle meter, so that a million tenants do not cause an allocation for each
   * message.
   */
  private @Nullable ActivityMeter meter(
      OfQueue queue, String tenant, boolean isRequested, long nowMillis) {
    ActivityMeter meter = queue.tenants.get(tenant);
    if (meter != null) {
      return meter;
    }
    if (tenants.size() == TENANTS_MAX) {
      OfTenant next = tenants.remove();
      if (!isRequested && !next.meter.isIdle(nowMillis)) {
        tenants.add(next);
        return null;
      }
      next.queue.tenants.remove(next.name);
    }
    meter = new ActivityMeter(nowMillis);
    queue.tenants.put(tenant, meter);
    tenants.add(new OfTenant(queue, tenant, meter));
    return meter;
  }

  /** Starts measuring a tenant, and evicts another tenant if there is no room. */
  public void watch(QueueId id, String tenant, long nowMillis) {
    var _ = meter(queue(id, nowMillis), tenant, /* isRequested= */ true, nowMillis);
  }

  boolean isMeasured(QueueId id, String tenant) {
    OfQueue queue = queues.get(id);
    return queue != null && queue.tenants.containsKey(tenant);
  }

  /** Forgets the queues that an entry has deleted. */
  public void forgetDeleted(List<Mutation> mutations) {
    for (Mutation mutation : mutations) {
      if (mutation instanceof Mutation.RemoveQueue(var id) && queues.containsKey(id)) {
        OfQueue queue = Objects.requireNonNull(queues.remove(id));
        jobTypes.unwatch(id);
        causes -= queue.causes.size();
        errorGroups -= queue.errors.size();
        tenants.removeIf(each -> each.queue == queue);
      }
    }
  }

  /** Forgets the name, the measurements and the errors of a tenant. */
  public void forget(String tenant) {
    tenants.removeIf(each -> each.name.equals(tenant));
    jobTypes.clear();
    for (Map.Entry<QueueId, OfQueue> each : queues.entrySet()) {
      OfQueue queue = each.getValue();
      causes -= queue.causes.size();
      queue.causes.forget(tenant);
      causes += queue.causes.size();
      stopWatchingIfIdle(each.getKey(), queue);
      queue.tenants.remove(tenant);
      queue.failedTenants.removeIf(tenant::equals);
      queue.failing = tenant.equals(queue.failing) ? null : queue.failing;
      errorGroups -= queue.errors.size();
      queue.errors.forget(tenant);
      errorGroups += queue.errors.size();
    }
  }

  /** Returns the latest errors of a queue. */
  public List<ErrorGroup> errors(QueueId id, long nowMillis) {
    OfQueue queue = queues.get(id);
    return queue == null ? List.of() : queue.errors.read(nowMillis);
  }

  /**
   * Returns a copy of the measurements of a queue, which any thread may evaluate.
   *
   * @param names the tenants to include
   * @param abandonedHandlers how many are still running, by queue
   */
  public QueueAssessment assess(
      QueueQueries queries,
      QueueCondition condition,
      List<String> names,
      Map<QueueId, Long> abandonedHandlers,
      long nowMillis) {
    QueueId id = condition.counts().queue();
    OfQueue queue = queues.get(id);
    WorkerProblems workers =
        new WorkerProblems(
            condition,
            queue == null ? List.of() : queue.causes.read(nowMillis),
            queue == null ? Streak.NONE : queue.lost,
            abandonedHandlers.getOrDefault(id, 0L),
            nowMillis);
    if (queue == null) {
      return new QueueAssessment(
          condition, null, Map.of(), null, List.of(), Streak.NONE, workers, sinceMillis, nowMillis);
    }
    Map<String, ActivityMeter> copies = new HashMap<>();
    for (String name : names) {
      copy(queue, name, copies, nowMillis);
    }
    FailingTenant failing = null;
    if (queue.failing != null) {
      copy(queue, queue.failing, copies, nowMillis);
      failing = new FailingTenant(queue.failing, queries.backlog(id, queue.failing));
    }
    return new QueueAssessment(
        condition,
        new ActivityMeter(queue.meter, nowMillis),
        copies,
        failing,
        queue.failedTenants.stream().limit(queue.meter.failures()).toList(),
        queue.expired,
        workers,
        queue.lastWorkMillis,
        nowMillis);
  }

  private static void copy(
      OfQueue queue, String tenant, Map<String, ActivityMeter> copies, long nowMillis) {
    ActivityMeter meter = queue.tenants.get(tenant);
    if (meter != null) {
      copies.put(tenant, new ActivityMeter(meter, nowMillis));
    }
  }

  private static final class OfQueue {
    final ActivityMeter meter;
    final Map<String, ActivityMeter> tenants = new HashMap<>();
    final RecentErrors errors = new RecentErrors();
    final RecentCauses causes = new RecentCauses();

    /** The tenants of the last 64 failures, the latest first. */
    final Deque<String> failedTenants = new ArrayDeque<>(0);

    Streak expired = Streak.NONE;
    Streak lost = Streak.NONE;

    /** The last tenant whose attempts were mostly failing. */
    @Nullable String failing;

    long lastWorkMillis;

    OfQueue(ActivityMeter meter, long lastWorkMillis) {
      this.lastWorkMillis = lastWorkMillis;
      this.meter = meter;
    }
  }

  private record OfTenant(OfQueue queue, String name, ActivityMeter meter) {}
}
