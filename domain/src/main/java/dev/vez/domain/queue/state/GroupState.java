package dev.vez.domain.queue.state;

import dev.vez.domain.catalogue.GroupRules;
import dev.vez.domain.catalogue.QueueNames;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.hash.Digest;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.queue.stats.ActivityListener;
import dev.vez.domain.queue.stats.WorkerIncident;
import dev.vez.domain.record.GroupRecord;
import dev.vez.domain.record.QueueRecord;
import dev.vez.domain.record.StateReader;
import dev.vez.domain.record.StateRecord;
import dev.vez.domain.statemachine.ChangeSet;
import dev.vez.domain.statemachine.DigestSum;
import dev.vez.domain.statemachine.EntryContext;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory state that all parts of the state machine share, with the indexes that flows,
 * leases and limits keep up to date.
 */
public final class GroupState implements GroupRules {

  public final StateReader reader;
  public final EntryContext entry = new EntryContext();
  public final ChangeSet changes = new ChangeSet();
  public final DigestSum.Total digest = new DigestSum.Total();
  public final QueueNames queueNames = new QueueNames();
  public final DeadLetterTargets deadLetterTargets = new DeadLetterTargets(queueNames);
  final TreeMap<QueueId, MessageQueue> queues = new TreeMap<>();

  private final Collection<MessageQueue> queuesView =
      Collections.unmodifiableCollection(queues.values());

  /** All queues whose leases occupy slots, and some whose leases no longer do. */
  final SequencedSet<MessageQueue> occupying = new LinkedHashSet<>();

  /**
   * Queues that can deliver: they have a flow to schedule, a consumer with credit, and capacity for
   * another lease.
   */
  final TreeSet<QueueId> runnable = new TreeSet<>();

  /** By name. Never iterated, because the order is undefined. */
  private final Map<String, SharedLimit> limits = new HashMap<>();

  DigestSum rest = new DigestSum(QueueId.NONE, Digest.ZERO, digest);

  long logTimeMicros;
  private long clockOffsetMillis;
  private long leaderSinceMicros;
  private int machineVersion;
  private @Nullable GroupSettings settings;
  private QueueId turn = QueueId.NONE;

  public final ActiveErasure activeErasure = new ActiveErasure(this);
  public final QueueQuotas quotas = new QueueQuotas(this);
  public final PendingVerdicts pendingVerdicts = new PendingVerdicts(this);

  public final LimitMonitor limitMonitor = new LimitMonitor(this);
  public final StarvationGuard starvationGuard = new StarvationGuard(this, limitMonitor);

  /** When flows may be able to deliver again, or can be forgotten. */
  public final FlowTimers checks = new FlowTimers(FlowTimers.Kind.CHECK);

  /** When delays end, and pending messages expire. */
  public final FlowTimers wakes = new FlowTimers(FlowTimers.Kind.WAKE);

  final List<Flow> dirtyFlows = new ArrayList<>();
  final List<AttachedConsumer> dirtyConsumers = new ArrayList<>();
  private @Nullable GroupRecord written;

  private @Nullable ActivityListener listener;

  public GroupState(StateReader reader) {
    this.reader = reader;
  }

  @Override
  public GroupSettings settings() {
    if (settings == null) {
      throw new IllegalStateException(
          "The group has no settings. The first command of a new group must be BecomeLeader");
    }
    return settings;
  }

  /** Whether the group has ever had a leader, and therefore has settings. */
  public boolean isInitialized() {
    return settings != null;
  }

  @Override
  public void setSettings(GroupSettings next) {
    settings = next;
  }

  @Override
  public int machineVersion() {
    return machineVersion;
  }

  /** Raises the machine version. Never lowers it. */
  public void raiseMachineVersion(int version) {
    machineVersion = Math.max(machineVersion, version);
  }

  public long logTimeMicros() {
    return logTimeMicros;
  }

  /** Returns the leader's wall clock minus log time, as last recorded. */
  public long clockOffsetMillis() {
    return clockOffsetMillis;
  }

  public void setClockOffsetMillis(long millis) {
    clockOffsetMillis = millis;
  }

  /** Returns the log time at which the current leader has taken over. */
  public long leaderSinceMicros() {
    return leaderSinceMicros;
  }

  public void onNewLeader() {
    leaderSinceMicros = logTimeMicros;
  }

  /** Converts a log time to the leader's wall clock in epoch milliseconds. Not for deadlines. */
  public long wallMillisAt(long micros) {
    return micros / 1_000 + clockOffsetMillis;
  }

  /** Returns the leader's wall clock at the current entry, in epoch milliseconds. */
  public long wallMillis() {
    return wallMillisAt(logTimeMicros);
  }

  /** Advances log time. It never goes back. */
  public void advanceTo(long micros) {
    logTimeMicros = Math.max(logTimeMicros, micros);
  }

  /** Returns the digest sum of the records that belong to no queue. */
  public DigestSum rest() {
    return rest;
  }

  /**
   * Returns the queue that delivered last, if an entry has left deliveries to the next one;
   * otherwise {@link QueueId#NONE}.
   */
  public QueueId turn() {
    return turn;
  }

  public void setTurn(QueueId last) {
    turn = last;
  }

  /** Returns all queues, ordered by ID. */
  public Collection<MessageQueue> queues() {
    return queuesView;
  }

  /** Returns a queue, or null if it does not exist. */
  public @Nullable MessageQueue queue(QueueId id) {
    return queues.get(id);
  }

  /** Returns the lowest ID of a queue that is above this one, or null if there is none. */
  public @Nullable QueueId queueAfter(QueueId id) {
    return queues.higherKey(id);
  }

  /** Returns the queue with this name, or null if it does not exist. */
  public @Nullable MessageQueue queueNamed(String name) {
    return queues.get(queueNames.idOf(name));
  }

  /** Returns a queue to which the state refers. */
  public MessageQueue existingQueue(QueueId id) {
    MessageQueue queue = queues.get(id);
    if (queue == null) {
      throw new IllegalStateException("The record of queue " + id + " is missing");
    }
    return queue;
  }

  /** Returns the next queue after this one that can deliver, or null if none can. */
  public @Nullable MessageQueue nextRunnable(QueueId last) {
    quotas.limitLeases();
    limitMonitor.announceToNext(last);
    if (runnable.isEmpty()) {
      return null;
    }
    QueueId next = runnable.higher(last);
    return existingQueue(next == null ? runnable.first() : next);
  }

  /**
   * Returns the log time at which a flow or a limit needs the next tick, {@link Long#MAX_VALUE} for
   * never.
   */
  public long nextMicros() {
    return Math.min(
        Math.min(wakes.nextMicros(), checks.nextMicros()),
        Math.min(limitMonitor.nextMicros(), starvationGuard.nextMicros()));
  }

  /** Returns the shared limit with this name, or null. */
  public @Nullable SharedLimit limit(String name) {
    return limits.get(name);
  }

  public boolean hasLimits() {
    return !limits.isEmpty();
  }

  public void addLimit(SharedLimit limit) {
    limits.put(limit.name, limit);
  }

  public void removeLimit(SharedLimit limit) {
    limits.remove(limit.name, limit);
    limitMonitor.forget(limit);
  }

  /** Frees the slots that the leases of a deleted queue occupy. */
  public void freeSlotsOf(MessageQueue queue) {
    occupying.remove(queue);
    new TreeMap<>(queue.slots)
        .forEach(
            (name, count) -> {
              SharedLimit limit = limits.get(name);
              if (limit != null) {
                limitMonitor.touch(limit);
                limit.free(queue, count);
              }
            });
  }

  /** Replaces the listener; null for none. */
  public void setListener(@Nullable ActivityListener next) {
    listener = next;
  }

  /**
   * Reports an event of a message to the listener.
   *
   * @param error the error of a failed attempt; otherwise empty
   */
  public void report(ActivityListener.Event event, Flow flow, String error) {
    if (listener != null) {
      MessageQueue queue = flow.queue;
      listener.on(
          event,
          queue.id,
          flow.tenant,
          queue.allPending() + queue.kinds().retrying(),
          flow.allPending() + flow.kinds().retrying(),
          error);
    }
  }

  /** Reports an incident of a flow's job to the listener. */
  public void report(Flow flow, WorkerIncident incident) {
    if (listener != null) {
      listener.onIncident(flow.queue.id, flow.tenant, incident);
    }
  }

  /** Reports to the listener that a message has ended, or has used an attempt. */
  public void reportResolved(MessageQueue queue, MessageId message, boolean hasSucceeded) {
    if (listener != null) {
      listener.onResolved(queue.id, message, hasSucceeded);
    }
  }

  /** Writes the net change of a record, unless the entry has deleted its queue. */
  public void write(QueueId id, @Nullable StateRecord stored, @Nullable StateRecord current) {
    MessageQueue queue = queues.get(id);
    if (queue != null && current != null) {
      changes.replace(queue.sum, stored == null ? Digest.ZERO : changes.hashOf(stored), current);
    } else if (queue != null && stored != null) {
      changes.remove(queue.sum, stored);
    }
  }

  /** Restores the fields from the stored record. */
  public void restore(GroupRecord record) {
    machineVersion = record.machineVersion();
    logTimeMicros = record.logTimeMicros();
    clockOffsetMillis = record.clockOffsetMillis();
    leaderSinceMicros = record.leaderSinceMicros();
    settings = record.settings();
    turn = record.turn();
    activeErasure.set(record.erasure());
    activeErasure.endIndex = record.erasedIndex();
    written = record;
  }

  /** Restores the digest sum of the records that belong to no queue. */
  public void restoreRest(Digest sum) {
    rest = new DigestSum(QueueId.NONE, sum, digest);
  }

  /** Ends recovery: finds the queues that can deliver, and marks the restored flows as clean. */
  public void endRecovery() {
    quotas.limitLeases();
    dirtyFlows.forEach(Flow::markClean);
    dirtyFlows.clear();
  }

  public void host(QueueRecord record) {
    if (queues.containsKey(record.id())) {
      throw new IllegalStateException("Queue " + record.id() + " already exists");
    }
    changes.put(add(record, Digest.ZERO).sum, record);
  }

  /** Adds a queue, whose records have the given digest sum. */
  public MessageQueue add(QueueRecord record, Digest sum) {
    MessageQueue queue = new MessageQueue(this, record, sum);
    queues.put(queue.id, queue);
    quotas.add(queue);
    deadLetterTargets.add(queue);
    return queue;
  }

  /** Removes a queue with all its records, and discards the entry's changes to it. */
  public void delete(MessageQueue queue) {
    queues.remove(queue.id);
    runnable.remove(queue.id);
    quotas.forget(queue);
    deadLetterTargets.remove(queue);
    checks.forget(queue);
    wakes.forget(queue);
    pendingVerdicts.forget(queue);
    dirtyFlows.removeIf(flow -> flow.queue == queue);
    dirtyConsumers.removeIf(consumer -> consumer.queue == queue);
    queue.sum.drop();
    changes.removeQueue(queue.id);
    for (MessageQueue other : queues.values()) {
      if (other.deadLetters.equals(queue.id)) {
        other.setDeadLetterQueue(QueueId.NONE);
      }
    }
  }

  /** Writes the flows and consumers that the entry has changed, and the group's own record. */
  public void flush() {
    dirtyFlows.forEach(Flow::flush);
    dirtyFlows.clear();
    dirtyConsumers.forEach(AttachedConsumer::flush);
    dirtyConsumers.clear();
    GroupRecord record =
        new GroupRecord(
            machineVersion,
            logTimeMicros,
            settings(),
            turn,
            clockOffsetMillis,
            activeErasure.current(),
            activeErasure.endIndex,
            leaderSinceMicros);
    if (!record.equals(written)) {
      Digest earlier = written == null ? Digest.ZERO : changes.hashOf(written);
      changes.replace(rest, earlier, record);
      written = record;
    }
  }
}
