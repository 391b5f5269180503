package dev.vez.domain.queue.state;

import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.hash.Digest;
import dev.vez.domain.id.ConsumerId;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.DelayedCounts;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.queue.stats.QueueCounts;
import dev.vez.domain.record.ConsumerRecord;
import dev.vez.domain.record.FlowRecord;
import dev.vez.domain.record.JobRecord;
import dev.vez.domain.record.QueueRecord;
import dev.vez.domain.record.Sweep;
import dev.vez.domain.statemachine.DigestSum;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.SequencedCollection;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A queue in memory, with its flows, leases and consumers. As a ring element, it belongs to the
 * ring of queues with cached messages.
 */
public final class MessageQueue extends Ring.Link<MessageQueue> {

  public final GroupState group;
  public final QueueId id;
  public final DigestSum sum;

  /** See {@link QueueRecord}. */
  final String clientId;

  /** Its own {@code NAME.dlq}, {@link QueueId#NONE} if it has none. */
  QueueId deadLetters;

  /** See {@link QueueRecord}. */
  private Settings settings;

  public final QueueSweeps sweeps = new QueueSweeps();

  /** By tenant. Never iterated, because the order is undefined. */
  final Map<String, Flow> flows = new HashMap<>();

  /** Flows that wait for their turn, in scheduling order. */
  public final FlowRing ring = new FlowRing();

  /**
   * Flows that wait for the end of a lease or for a certain time, in the order of their ring
   * positions.
   */
  public final Ring<Flow> parked = new Ring<>();

  /** Flows whose pending messages all wait for lane limits, by tenant. Only for queries. */
  final TreeMap<String, Flow> blockedByLanes = new TreeMap<>();

  public final OldestBlockedLane oldestBlockedLane = new OldestBlockedLane();

  public final QueueTenantSettings tenantSettings = new QueueTenantSettings(this);

  /** For look-up by the shared limits that they need. Never iterated: the order is undefined. */
  final Map<List<String>, WaitList> waitLists = new HashMap<>();

  /** Its wait lists, one element for each limit. */
  public final Ring<WaitListsAtLimit> waiting = new Ring<>();

  /**
   * Elements of {@link #waiting} whose limit has capacity. If many queues wait for the limit, they
   * are added only when the turn of this queue comes.
   */
  final TreeSet<WaitListsAtLimit> eligible = new TreeSet<>(WaitListsAtLimit.BY_FIRST);

  /** Elements of {@link #waiting} whose limit has found that this queue cannot deliver. */
  final List<WaitListsAtLimit> passedOver = new ArrayList<>();

  /** Number of slots that its leases occupy, by shared limit. */
  final TreeMap<String, Long> slots = new TreeMap<>();

  /** Flows in which something is due at a certain time, by {@link FlowTimers.Kind}. */
  final List<NavigableSet<Flow>> timers =
      Stream.of(FlowTimers.Kind.values()).map(FlowTimers.Kind::newIndex).toList();

  /** When something is due, by {@link QueueDeadlines.Kind}; {@link Long#MAX_VALUE} for never. */
  final long[] dueMicros = new long[QueueDeadlines.Kind.values().length];

  /** Its leases by message, the oldest first. */
  final SequencedMap<MessageId, Lease> leases = new LinkedHashMap<>();

  /** Its leases by unique key, which at most one can have. Never iterated. */
  final Map<String, Lease> leasesByKey = new HashMap<>();

  /** Sum of {@link Lease#units} of its leases. */
  long leaseUnits;

  /** Number of its messages that wait for the verdict of a script. */
  long pendingVerdicts;

  /** Sum of {@link Flow#bytes} of its flows. */
  long flowBytes;

  final TreeSet<Lease> deadlines = new TreeSet<>(Lease.BY_DEADLINE);

  /** Leases whose worker time is charged again while they last, in the order of the next charge. */
  final TreeSet<Lease> charges = new TreeSet<>(Lease.BY_NEXT_CHARGE);

  final TreeMap<ConsumerId, AttachedConsumer> consumers = new TreeMap<>();

  /** Consumers with credit, in scheduling order. */
  final Ring<AttachedConsumer> readyConsumers = new Ring<>();

  /** Caches that are not empty, the least recently changed first. */
  final Ring<FlowCache> caches = new Ring<>();

  long cachedBytes;
  long pending;

  /** Number of pending messages that wait in lanes, outside their flows. */
  long inLanes;

  long delayed;
  DelayedCounts kinds = DelayedCounts.NONE;
  boolean deliverable;

  private boolean runnable;

  MessageQueue(GroupState group, QueueRecord record, Digest sumSoFar) {
    this.group = group;
    id = record.id();
    settings = record.settings();
    deadLetters = record.deadLetters();
    clientId = record.clientId();
    record.sweeps().forEach(sweeps::set);
    Arrays.fill(dueMicros, Long.MAX_VALUE);
    sum = new DigestSum(id, sumSoFar, group.digest);
  }

  // Record

  /** Returns its effective settings, without scripts. */
  public Settings settings() {
    return settings;
  }

  public void setSettings(Settings changed) {
    update(() -> settings = changed);
  }

  /** Returns the number of attempts after which a message is a dead letter, 0 for no limit. */
  public int maxAttempts() {
    return settings.has(Setting.MAX_ATTEMPTS)
        ? (int) settings.number(Setting.MAX_ATTEMPTS)
        : group.settings().maxAttempts();
  }

  /**
   * Whether a retried or snoozed message keeps its position, and pauses its lane or flow. If the
   * queue is set up for lanes, a message without a lane must not pause them all.
   */
  public boolean keepsOrder(MessageMetadata message) {
    boolean hasLanes =
        settings.has(Setting.PER_LANE_CONCURRENCY) || settings.has(Setting.PER_LANE_RATE);
    return settings.flag(Setting.KEEP_ORDER) && (message.lane().isActive() || !hasLanes);
  }

  /** Returns its backoff in milliseconds. {@code NAME.dlq} inherits from {@code NAME}. */
  public List<Long> retryDelays() {
    MessageQueue owner =
        settings.has(Setting.RETRY_DELAYS)
            ? null
            : group.queue(group.deadLetterTargets.ownerOf(id));
    return (owner == null ? settings : owner.settings).durations(Setting.RETRY_DELAYS);
  }

  /** Whether this number of failed attempts reaches {@link #maxAttempts}. */
  public boolean areUsedUp(int attempts) {
    int max = maxAttempts();
    return max > 0 && attempts >= max;
  }

  /** Returns the queue that receives its dead letters, or null if that queue is missing. */
  public @Nullable MessageQueue deadLetterQueue() {
    return settings.has(Setting.DEAD_LETTER_QUEUE)
        ? group.queueNamed(settings.text(Setting.DEAD_LETTER_QUEUE))
        : group.queue(deadLetters);
  }

  /** Whether another queue is the {@code NAME.dlq} of this queue. */
  public boolean owns(MessageQueue other) {
    return deadLetters.equals(other.id);
  }

  /** Changes its own {@code NAME.dlq}, {@link QueueId#NONE} for none. */
  public void setDeadLetterQueue(QueueId target) {
    group.quotas.unlink(this);
    update(() -> deadLetters = target);
    group.quotas.link(this);
  }

  /** Replaces the last sweep of the same kind. */
  public void setSweep(Sweep sweep) {
    update(() -> sweeps.set(sweep));
  }

  private void update(Runnable change) {
    Digest earlier = group.changes.hashOf(toRecord());
    group.deadLetterTargets.remove(this);
    change.run();
    group.deadLetterTargets.add(this);
    group.changes.replace(sum, earlier, toRecord());
  }

  private QueueRecord toRecord() {
    return new QueueRecord(id, settings, deadLetters, clientId, sweeps.all());
  }

  // Flows

  /** Returns the flow of a tenant, or null if it has none. */
  public @Nullable Flow flow(String tenant) {
    return flows.get(tenant);
  }

  /** Returns the flow of a tenant, which is created if necessary. */
  public Flow flowFor(String tenant) {
    Flow flow = flows.get(tenant);
    return flow == null ? add(new Flow(this, tenant)) : flow;
  }

  /** Restores a flow, which is in no ring yet. */
  public Flow restore(FlowRecord record) {
    return add(new Flow(this, record, group.changes.hashOf(record)));
  }

  public void restore(ConsumerRecord record) {
    consumers.put(record.id(), new AttachedConsumer(this, record));
  }

  /** Returns the wait list of the flows that need these limits, or null. */
  public @Nullable WaitList waitList(List<String> needed) {
    return waitLists.get(needed);
  }

  private Flow add(Flow flow) {
    flows.put(flow.tenant, flow);
    group.quotas.add(flow);
    return flow;
  }

  /**
   * Returns the wait list of the flows that need these limits. A new one waits at {@code blocking}.
   */
  public WaitList waitList(List<String> needed, SharedLimit blocking) {
    return waitLists.computeIfAbsent(
        needed, _ -> new WaitList(this, needed, blocking.waiters.listsOf(this)));
  }

  /**
   * Returns the first {@code max} flows with pending messages, in the order of {@link #flowAfter},
   * followed by the flows that their lanes block.
   */
  public List<Flow> flows(int max) {
    List<Flow> found = ring.first(max);
    for (Flow flow = firstBlocked(); flow != null && found.size() < max; flow = flowAfter(flow)) {
      found.add(flow);
    }
    blockedByLanes.values().stream().limit(max - found.size()).forEach(found::add);
    return found;
  }

  /** Returns the first flow that is not inactive, or null if there is none. */
  public @Nullable Flow firstFlow() {
    return ring.isEmpty() ? firstBlocked() : ring.peekFirst();
  }

  /**
   * Returns the next flow, or null at the end. The ring is followed by the parked flows, and then
   * by the wait lists.
   */
  public @Nullable Flow flowAfter(Flow flow) {
    Flow next = flow.takesTurns() ? ring.after(flow) : flow.next;
    if (next != null) {
      return next;
    }
    WaitList list = flow.waitList();
    if (list == null) {
      return flow.takesTurns() ? firstBlocked() : firstOf(waiting.peekFirst());
    }
    WaitList nextList = list.at.lists.higher(list);
    return nextList == null ? firstOf(waiting.after(list.at)) : nextList.first();
  }

  /** Returns the first flow that a limit holds back, or null if there is none. */
  public @Nullable Flow firstBlocked() {
    return parked.isEmpty() ? firstOf(waiting.peekFirst()) : parked.peekFirst();
  }

  private static @Nullable Flow firstOf(@Nullable WaitListsAtLimit lists) {
    return lists == null ? null : lists.first();
  }

  // Messages and consumers

  /** Returns the number of messages in its flows, which have at most one of each lane. */
  public long pending() {
    return pending;
  }

  /** Returns the number of pending messages, including those that wait in lanes. */
  public long allPending() {
    return pending + inLanes;
  }

  /** Returns the flows whose pending messages all wait for lane limits, by tenant. */
  public NavigableMap<String, Flow> blockedByLanes() {
    return Collections.unmodifiableNavigableMap(blockedByLanes);
  }

  /** Returns the number of delayed rows of all kinds. */
  public long delayed() {
    return delayed;
  }

  public DelayedCounts kinds() {
    return kinds;
  }

  public int leased() {
    return leases.size();
  }

  /** Returns the quota units that its leases use. */
  public long leaseUnits() {
    return leaseUnits;
  }

  public QueueCounts counts() {
    return new QueueCounts(
        id,
        allPending(),
        delayed - kinds.notMessages(),
        leases.size(),
        consumers.size(),
        ring.size(),
        kinds);
  }

  /** Returns the current lease of a message, whichever consumer has it, or null. */
  public @Nullable Lease lease(MessageId message) {
    return leases.get(message);
  }

  /** Returns the lease of a tracked job, or null. A kept outcome has no lease. */
  public @Nullable Lease leaseOf(JobRecord job) {
    return job.place().kind().hasEnded() ? null : lease(job.id());
  }

  /** Returns the lease of the running job that has a unique key, or null. */
  public @Nullable Lease leaseWithKey(String uniqueKey) {
    return uniqueKey.isEmpty() ? null : leasesByKey.get(uniqueKey);
  }

  /** Returns the lease that began first, or null if there is none. */
  public @Nullable Lease oldestLease() {
    return leases.isEmpty() ? null : leases.firstEntry().getValue();
  }

  /** Returns a read-only view of its leases, the oldest first. */
  public SequencedCollection<Lease> leasesByAge() {
    return Collections.unmodifiableSequencedCollection(leases.sequencedValues());
  }

  /** Returns its leases in the order of their deadlines, from this deadline and lease ID on. */
  public Iterable<Lease> leasesFrom(long deadlineMicros, LeaseId first) {
    if (deadlines.isEmpty()) {
      return deadlines;
    }
    Lease any = deadlines.first();
    Lease onlyCompared =
        new Lease(first, any.flow, any.position, any.message(), any.consumer, deadlineMicros);
    return deadlines.tailSet(onlyCompared);
  }

  /** Returns its consumers, ordered by ID. */
  public List<AttachedConsumer> consumers() {
    return List.copyOf(consumers.values());
  }

  /** Returns a consumer, or null if it is not attached. */
  public @Nullable AttachedConsumer consumer(ConsumerId consumer) {
    return consumers.get(consumer);
  }

  /** Attaches a consumer, unless it is attached. */
  public void attach(ConsumerId consumer, long creditUpTo) {
    if (!consumers.containsKey(consumer)) {
      AttachedConsumer attached = new AttachedConsumer(this, consumer);
      consumers.put(consumer, attached);
      attached.grant(creditUpTo, LeaseId.NONE);
    }
  }

  // Scheduling

  /** Whether a consumer could receive a message now. */
  public boolean hasCredit() {
    return !readyConsumers.isEmpty();
  }

  /** Returns the consumer whose turn it is. A consumer must have credit. */
  public AttachedConsumer nextConsumer() {
    return Objects.requireNonNull(readyConsumers.peekFirst());
  }

  /** Whether its leases occupy slots of shared limits. */
  public boolean occupiesSlots() {
    return !slots.isEmpty();
  }

  /** Whether a consumer has credit, the queue may have another lease, and it is not paused. */
  public boolean isDeliverable() {
    return deliverable;
  }

  /**
   * Returns the flow to visit, or null if the queue cannot deliver. Flows whose limit has capacity
   * again come before the ring. They may belong to another queue whose turn it is at the same
   * limit.
   */
  public @Nullable Flow nextToVisit() {
    if (!runnable) {
      return null;
    }
    return eligible.isEmpty()
        ? ring.peekFirst()
        : Objects.requireNonNull(eligible.first().limit.waiters.next()).first();
  }

  /** Follows the consumers with credit, the leases and the pause of the queue. */
  void refreshDeliverable() {
    deliverable = hasCredit() && group.quotas.allowsLease(this) && !tenantSettings.isPaused();
    if (deliverable && !passedOver.isEmpty()) {
      passedOver.forEach(lists -> lists.limit.waiters.resume(lists));
      passedOver.clear();
    }
    refreshRunnable();
  }

  /**
   * Follows {@link #ring} and {@link #eligible}, and keeps {@link GroupState#runnable} up to date.
   */
  void refreshRunnable() {
    boolean now = deliverable && (!ring.isEmpty() || !eligible.isEmpty());
    if (now != runnable) {
      runnable = now;
      if (now) {
        group.runnable.add(id);
      } else {
        group.runnable.remove(id);
      }
    }
  }
}
