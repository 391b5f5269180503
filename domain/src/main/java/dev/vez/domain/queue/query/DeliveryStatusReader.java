package dev.vez.domain.queue.query;

import dev.vez.domain.config.Setting;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.queue.backlog.Lanes;
import dev.vez.domain.queue.state.CachedMessage;
import dev.vez.domain.queue.state.Flow;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.Lease;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.queue.state.SharedLimit;
import dev.vez.domain.queue.state.WaitListsAtLimit;
import dev.vez.domain.queue.stats.DeliveryStatus;
import dev.vez.domain.queue.stats.DeliveryStatus.LimitStatus;
import dev.vez.domain.queue.stats.DeliveryStatus.State;
import dev.vez.domain.queue.stats.DeliveryStatus.TenantStatus;
import dev.vez.domain.queue.stats.DeliveryStatus.WaitReason;
import dev.vez.domain.queue.stats.DeliveryStatus.WaitingTenants;
import dev.vez.domain.queue.stats.FlowWait;
import dev.vez.domain.queue.stats.HeldSlots;
import dev.vez.domain.queue.stats.QueueCondition;
import dev.vez.domain.queue.stats.QueueCounts;
import dev.vez.domain.queue.stats.Stall;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SequencedCollection;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Explains why messages wait, with the conditions that scheduling itself uses. */
public final class DeliveryStatusReader {

  private static final int SHARED_LIMITS_MAX = 100;
  private static final int WAIT_LISTS_MAX = 10_000;
  private static final int PAUSED_FLOWS_MAX = 100;
  private static final int WAITING_FLOWS_MAX = 10;
  private static final int LEASES_MAX = 1_000;

  private DeliveryStatusReader() {}

  /**
   * Reads the status of a queue.
   *
   * @param tenant the only tenant to describe, or null for the first {@code max} in scheduling
   *     order
   */
  public static DeliveryStatus read(
      GroupState group, MessageQueue queue, @Nullable String tenant, int max) {
    if (tenant == null) {
      return status(
          group, queue, queue.flows(max).stream().map(flow -> status(group, flow, 0)).toList());
    }
    Flow known = queue.flow(tenant);
    Flow flow = known == null ? new Flow(queue, tenant) : known;
    return status(group, queue, List.of(status(group, flow, sinceMillis(flow))));
  }

  /**
   * Reads the status of a queue, with the {@code max} tenants whose next messages waited longest.
   * Looks at all flows, but reads at most {@code max} messages from the store. If more flows than
   * that are not cached, for example after a restart, it reads those with the oldest positions.
   */
  public static DeliveryStatus longestWaiting(GroupState group, MessageQueue queue, int max) {
    List<Flow> cached = new ArrayList<>();
    List<Flow> stored = new ArrayList<>();
    for (Flow flow : queue.flows(Integer.MAX_VALUE)) {
      (flow.firstCached() == null ? stored : cached).add(flow);
    }
    List<Flow> oldest = new ArrayList<>(least(cached, DeliveryStatusReader::sinceMillis, max));
    oldest.addAll(least(stored, flow -> FlowReader.nextPosition(flow).index(), max));
    return status(
        group,
        queue,
        oldest.stream()
            .map(flow -> status(group, flow, sinceMillis(flow)))
            .sorted(Comparator.comparingLong(TenantStatus::sinceMillis))
            .limit(max)
            .toList());
  }

  /**
   * Reads the condition of a queue.
   *
   * @param longest the flow with the longest wait, or null if it is not known
   * @param nowMicros the current log time
   */
  public static QueueCondition condition(
      GroupState group,
      MessageQueue queue,
      @Nullable FlowWait longest,
      List<Stall> stalls,
      long nowMicros) {
    List<TenantStatus> tenants = new ArrayList<>();
    Flow known = longest == null ? null : queue.flow(longest.tenant());
    if (longest != null && known != null && longest.sinceMillis() != Long.MAX_VALUE) {
      tenants.add(status(group, known, longest.sinceMillis()));
    }
    for (Flow flow : Arrays.asList(queue.firstFlow(), queue.firstBlocked())) {
      if (flow != null && flow != known && flow.firstCached() != null) {
        tenants.add(status(group, flow, sinceMillis(flow)));
      }
    }
    if (known == null && !queue.blockedByLanes().isEmpty()) {
      Flow flow = queue.blockedByLanes().firstEntry().getValue();
      tenants.add(status(group, flow, sinceMillis(flow)));
    }
    long now = group.logTimeMicros();
    if (Lanes.oldestBlocked(queue, now) instanceof Lanes.Blocked(var flow, var since, var opensAt)
        && tenants.stream()
            .noneMatch(
                tenant ->
                    tenant.reason() == WaitReason.LANES && tenant.tenant().equals(flow.tenant))) {
      tenants.add(status(group, flow, WaitReason.LANES, opensAt, null, since));
    }
    Lease oldest = queue.oldestLease();
    return new QueueCondition(
        queue.counts(),
        state(group, queue),
        deadLetters(queue),
        queue.settings().has(Setting.DEAD_LETTER_QUEUE)
            ? queue.settings().text(Setting.DEAD_LETTER_QUEUE)
            : "",
        group.deadLetterTargets.contains(queue.id),
        oldest == null ? "" : oldest.flow.tenant,
        oldest == null ? 0 : ageMillis(oldest, nowMicros),
        tenants,
        queue.deadLetterQueue() != null,
        areAllTenantsPaused(queue),
        stalls,
        heldSlots(group, queue, nowMicros));
  }

  /** Looks only at the oldest leases and at the next flows, so that the cost is bounded. */
  private static @Nullable HeldSlots heldSlots(
      GroupState group, MessageQueue queue, long nowMicros) {
    State state = state(group, queue);
    SequencedCollection<Lease> leases = queue.leasesByAge();
    if (leases.isEmpty() || (state != State.NO_CREDIT && state != State.LEASE_LIMIT)) {
      return null;
    }
    List<Lease> oldest = leases.stream().limit(LEASES_MAX).toList();
    Flow holder =
        Collections.max(oldest, Comparator.comparingLong(each -> each.flow.leased())).flow;
    List<Flow> waiting =
        queue.flows(WAITING_FLOWS_MAX).stream()
            .filter(flow -> FlowReader.waitReason(flow).isForTurn())
            .toList();
    return waiting.isEmpty()
        ? null
        : new HeldSlots(
            holder.tenant,
            holder.leased(),
            ageMillis(leases.getLast(), nowMicros),
            ageMillis(oldest.get(Math.min(leases.size() / 2, oldest.size() - 1)), nowMicros),
            waiting.stream().anyMatch(flow -> flow != holder));
  }

  private static long ageMillis(Lease lease, long nowMicros) {
    return Math.max(0, nowMicros - lease.startMicros()) / 1_000;
  }

  private static boolean areAllTenantsPaused(MessageQueue queue) {
    return queue.flows(1).stream().allMatch(FlowReader::isPaused)
        && queue.flows(PAUSED_FLOWS_MAX).stream()
                .filter(FlowReader::isPaused)
                .mapToLong(Flow::allPending)
                .sum()
            == queue.allPending();
  }

  private static long deadLetters(MessageQueue queue) {
    MessageQueue target = queue.deadLetterQueue();
    QueueCounts dead = target == null ? null : target.counts();
    return dead == null ? 0 : dead.pending() + dead.delayed() + dead.leased();
  }

  /** Returns the {@code max} flows with the least numbers, in any order. */
  private static Collection<Flow> least(List<Flow> flows, ToLongFunction<Flow> number, int max) {
    record Numbered(Flow flow, long number) {}
    PriorityQueue<Numbered> least =
        new PriorityQueue<>(Comparator.comparingLong(Numbered::number).reversed());
    for (Flow flow : flows) {
      long ofFlow = number.applyAsLong(flow);
      if (least.size() < max) {
        least.add(new Numbered(flow, ofFlow));
      } else if (ofFlow < least.element().number) {
        least.remove();
        least.add(new Numbered(flow, ofFlow));
      }
    }
    return least.stream().map(Numbered::flow).toList();
  }

  /** Returns since when the next message of a flow can be delivered, 0 if there is none. */
  private static long sinceMillis(Flow flow) {
    CachedMessage cached = flow.firstCached();
    if (cached != null) {
      return cached.publishedAtMillis;
    }
    MessageMetadata next = FlowReader.readNext(flow);
    return next == null ? 0 : next.publishedAtMillis();
  }

  private static DeliveryStatus status(
      GroupState group, MessageQueue queue, List<TenantStatus> tenants) {
    QueueCounts counts = queue.counts();
    return new DeliveryStatus(
        state(group, queue),
        counts.consumers(),
        counts.pending(),
        counts.leased(),
        deadLetters(queue),
        waiting(group, queue),
        tenants);
  }

  private static State state(GroupState group, MessageQueue queue) {
    if (queue.tenantSettings.isPaused()) {
      return State.PAUSED;
    } else if (queue.counts().consumers() == 0) {
      return State.NO_CONSUMER;
    } else if (group.quotas.isFull(queue)) {
      return State.LEASE_LIMIT;
    }
    return queue.isDeliverable() ? State.DELIVERING : State.NO_CREDIT;
  }

  private static List<WaitingTenants> waiting(GroupState group, MessageQueue queue) {
    List<WaitingTenants> waiting = new ArrayList<>();
    if (queue.ring.size() > 0) {
      waiting.add(new WaitingTenants(WaitReason.TURN, LimitStatus.NONE, queue.ring.size()));
    }
    if (!queue.parked.isEmpty()) {
      waiting.add(
          new WaitingTenants(WaitReason.CONCURRENCY, LimitStatus.NONE, queue.parked.size()));
    }
    if (!queue.blockedByLanes().isEmpty()) {
      waiting.add(
          new WaitingTenants(WaitReason.LANES, LimitStatus.NONE, queue.blockedByLanes().size()));
    }
    WaitListsAtLimit lists = queue.waiting.peekFirst();
    for (int i = 0; lists != null && i < SHARED_LIMITS_MAX; i++) {
      // The number of lists is limited, too: with many of them, the sum would take too long.
      long tenants = lists.countFlows(WAIT_LISTS_MAX);
      SharedLimit limit = lists.limit;
      waiting.add(
          new WaitingTenants(limit.waitReason(), limit.status(group.logTimeMicros()), tenants));
      lists = queue.waiting.after(lists);
    }
    return waiting;
  }

  private static TenantStatus status(GroupState group, Flow flow, long sinceMillis) {
    long now = group.logTimeMicros();
    WaitReason reason = FlowReader.waitReason(flow);
    boolean isShared =
        reason == WaitReason.RATE_LIMIT
            || reason == WaitReason.SHARED_LIMIT_CONCURRENCY
            || reason == WaitReason.SHARED_LIMIT_PAUSED;
    SharedLimit limit = isShared ? flow.blockingLimit() : null;
    long next =
        switch (reason) {
          case NO_MESSAGES -> 0;
          case DELAY -> flow.delayedFromMicros();
          // The end of a running job could open a lane at any time.
          case LANES -> flow.leased() == 0 ? flow.lanes().timersFromMicros() : 0;
          default -> limit == null ? flow.limits.nextCheckMicros(now) : limit.nextCapacityMicros();
        };
    return status(group, flow, reason, next, limit, sinceMillis);
  }

  /**
   * @param next log time at which the reason ends; 0 or {@link Long#MAX_VALUE} if that is unknown
   * @param limit the shared limit for which the flow waits, or null
   */
  private static TenantStatus status(
      GroupState group,
      Flow flow,
      WaitReason reason,
      long next,
      @Nullable SharedLimit limit,
      long sinceMillis) {
    long now = group.logTimeMicros();
    SharedLimit scarce = sinceMillis == 0 ? null : FlowReader.scarceLimit(flow);
    return new TenantStatus(
        flow.tenant,
        flow.allPending(),
        flow.leased(),
        flow.delayedMessages(),
        flow.kinds(),
        flow.limits.concurrencyMax(),
        reason,
        next == Long.MAX_VALUE ? 0 : Math.max(0, next - now),
        limit == null ? LimitStatus.NONE : limit.status(now),
        flow.turns.effectiveWeight(),
        sinceMillis,
        scarce == null ? "" : scarce.status(now).sharedLimit(),
        flow.limits.recentLimit());
  }
}
