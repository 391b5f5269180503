package dev.vez.domain.queue;

import dev.vez.domain.catalogue.Catalogue;
import dev.vez.domain.command.AckReturnedMessage;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.DelayedKind;
import dev.vez.domain.message.JobRef;
import dev.vez.domain.message.MessageCursor;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.MessageState;
import dev.vez.domain.queue.backlog.Lanes;
import dev.vez.domain.queue.lifecycle.WaitingMessage;
import dev.vez.domain.queue.query.DeliveryStatusReader;
import dev.vez.domain.queue.query.LoadEstimator;
import dev.vez.domain.queue.query.StallScanner;
import dev.vez.domain.queue.query.WaitSampler;
import dev.vez.domain.queue.state.Flow;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.Lease;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.queue.stats.DeliveryStatus;
import dev.vez.domain.queue.stats.FlowCounts;
import dev.vez.domain.queue.stats.FlowWait;
import dev.vez.domain.queue.stats.JobStatus;
import dev.vez.domain.queue.stats.LanePage;
import dev.vez.domain.queue.stats.LongestWaits;
import dev.vez.domain.queue.stats.MessagePage;
import dev.vez.domain.queue.stats.QueueCondition;
import dev.vez.domain.queue.stats.QueueCounts;
import dev.vez.domain.queue.stats.QueueLoad;
import dev.vez.domain.queue.stats.TokenBucketLevel;
import dev.vez.domain.record.FlowRecord;
import dev.vez.domain.record.LeaseRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads the state of a {@link QueueStateMachine} between two entries. No query affects the result
 * of an entry.
 */
public final class QueueQueries {

  private final QueueStateMachineParts parts;
  private final GroupState group;
  private final WaitSampler waitSampler;
  private final StallScanner stalls;

  QueueQueries(QueueStateMachineParts parts) {
    this.parts = parts;
    this.group = parts.group;
    this.waitSampler = new WaitSampler(group);
    this.stalls = new StallScanner(group);
  }

  /** Returns the catalogue. Its views change with the next entry. */
  public Catalogue catalogue() {
    return parts.catalogue;
  }

  /**
   * Returns the log index of the last entry with a command for the catalogue; 0 if there was none
   * since the state machine was restored.
   */
  public long catalogueIndex() {
    return parts.catalogueIndex;
  }

  /** Returns the log time of the last entry, in microseconds. */
  public long logTimeMicros() {
    return group.logTimeMicros();
  }

  /** Returns the group's settings, or empty if the group never had a leader. */
  public Optional<GroupSettings> settings() {
    return group.isInitialized() ? Optional.of(group.settings()) : Optional.empty();
  }

  /** Returns the counts of all queues, ordered by ID. */
  public List<QueueCounts> counts() {
    return group.queues().stream().map(MessageQueue::counts).toList();
  }

  /** Returns the counts of one queue. */
  public Optional<QueueCounts> counts(QueueId id) {
    return queue(id).map(MessageQueue::counts);
  }

  /**
   * Returns the counts of the first {@code max} flows of a queue in scheduling order, followed by
   * flows that wait because of limits of their own, for shared limits, and for their lanes.
   */
  public List<FlowCounts> flows(QueueId id, int max) {
    return queue(id).stream()
        .flatMap(queue -> queue.flows(max).stream())
        .map(Flow::counts)
        .toList();
  }

  /**
   * Returns why the messages of a queue wait, or empty if it does not exist.
   *
   * @param tenant the only tenant to describe, or null for the first {@code max}
   */
  public Optional<DeliveryStatus> deliveryStatus(QueueId id, @Nullable String tenant, int max) {
    return queue(id).map(queue -> DeliveryStatusReader.read(group, queue, tenant, max));
  }

  /**
   * Returns the same as {@link #deliveryStatus}, but with the {@code max} tenants whose next
   * messages have waited longest. Looks at all flows of the queue, so it must not be called often.
   */
  public Optional<DeliveryStatus> longestWaiting(QueueId id, int max) {
    return queue(id).map(queue -> DeliveryStatusReader.longestWaiting(group, queue, max));
  }

  /**
   * Returns the condition of a queue, or empty if it does not exist.
   *
   * @param tenant the only tenant whose stalls are wanted, or null for all
   * @param nowMicros the current log time
   */
  public Optional<QueueCondition> condition(QueueId id, @Nullable String tenant, long nowMicros) {
    return queue(id)
        .map(
            queue ->
                DeliveryStatusReader.condition(
                    group,
                    queue,
                    null,
                    tenant == null
                        ? stalls.ofQueue(queue, nowMicros)
                        : stalls.ofTenant(queue, tenant, nowMicros),
                    nowMicros));
  }

  /** Returns the scan for stalls, which {@link #condition} and {@link #conditions} start. */
  public StallScanner stalls() {
    return stalls;
  }

  /** Returns the conditions of all queues, each with the tenant of {@link #longestWaits}. */
  public List<QueueCondition> conditions(LongestWaits waits, long nowMicros) {
    stalls.scanAll(nowMicros);
    Map<QueueId, FlowWait> longest = new HashMap<>();
    waits.perQueue().forEach(wait -> longest.put(wait.queue(), wait));
    return group.queues().stream()
        .map(
            queue ->
                DeliveryStatusReader.condition(
                    group, queue, longest.get(queue.id), stalls.known(queue, nowMicros), nowMicros))
        .toList();
  }

  /** Returns the number of pending and retrying messages of a tenant. */
  public long backlog(QueueId id, String tenant) {
    return queue(id)
        .map(queue -> queue.flow(tenant))
        .map(flow -> flow.allPending() + flow.kinds().retrying())
        .orElse(0L);
  }

  /** Like {@link #messages}, for one kind of delayed rows. */
  public Optional<MessagePage> delayed(
      QueueId id, DelayedKind kind, @Nullable String onlyTenant, MessageCursor from, int max) {
    return queue(id)
        .map(queue -> parts.messageBrowser.readKind(queue, kind, onlyTenant, from, max));
  }

  /** Returns the message with an ID if it is running or still at a cursor, else an empty page. */
  public Optional<MessagePage> messageAt(QueueId id, MessageId message, MessageCursor at) {
    return queue(id).map(queue -> parts.messageBrowser.at(queue, message, at));
  }

  /** Returns up to {@code max} tenants of a queue, in order, optionally after a given one. */
  public List<String> tenants(QueueId id, @Nullable String after, int max) {
    return group.reader.readFlows(id, after, max).stream().map(FlowRecord::tenant).toList();
  }

  /**
   * Returns a page of a queue's messages, or empty if the queue does not exist.
   *
   * @param onlyTenant the only tenant to read, or null for all
   * @param max maximum number of messages, 1 or greater
   */
  public Optional<MessagePage> messages(
      QueueId id, MessageState state, @Nullable String onlyTenant, MessageCursor from, int max) {
    return queue(id)
        .map(
            queue ->
                parts.messageBrowser.read(queue, state, onlyTenant, from, Long.MAX_VALUE, max));
  }

  /** Like {@link #messages}, but only returns messages of one lane. */
  public Optional<MessagePage> messagesOfLane(
      QueueId id, MessageState state, String key, String lane, MessageCursor from, int max) {
    return queue(id)
        .map(
            queue ->
                parts.messageBrowser.readLane(queue, state, key, lane, from, Long.MAX_VALUE, max));
  }

  /**
   * Returns a page of a tenant's lanes, or empty if the queue does not exist.
   *
   * @param onlyLane the only lane to describe, whether or not it exists; empty to list lanes
   * @param from {@link LanePage#next} of the previous page; empty for the first one
   * @param nowMicros the current log time
   * @param wallMillis the current wall clock in epoch milliseconds
   */
  public Optional<LanePage> lanes(
      QueueId id,
      String key,
      String onlyLane,
      String from,
      int max,
      long nowMicros,
      long wallMillis) {
    long now = Math.max(nowMicros, group.logTimeMicros());
    return queue(id)
        .map(queue -> Objects.requireNonNullElseGet(queue.flow(key), () -> new Flow(queue, key)))
        .map(
            flow ->
                onlyLane.isEmpty()
                    ? Lanes.list(flow, from, max, now, wallMillis)
                    : Lanes.describe(flow, onlyLane, now, wallMillis));
  }

  /** Returns the message with a unique key, or an empty page; empty if the queue does not exist. */
  public Optional<MessagePage> message(QueueId id, String uniqueKey) {
    return queue(id).map(queue -> parts.messageBrowser.withKey(queue, uniqueKey));
  }

  /**
   * Returns the status of a tracked job; empty if the queue does not exist.
   *
   * @param nowMicros the current log time
   */
  public Optional<JobStatus> status(QueueId id, JobRef job, long nowMicros) {
    return queue(id).map(queue -> parts.jobStatuses.read(queue, job, nowMicros));
  }

  /**
   * Returns the flows that wait longest, as far as this and earlier calls have found them. Looks at
   * a limited number of flows.
   */
  public LongestWaits longestWaits() {
    return waitSampler.sample();
  }

  /**
   * Returns the load of a queue, {@link QueueLoad#NONE} if it does not exist. Looks at a limited
   * number of flows.
   *
   * @param nowMicros the current log time
   */
  public QueueLoad load(QueueId id, long nowMicros) {
    return queue(id)
        .map(new LoadEstimator(group, parts.limitTable, nowMicros, 1)::of)
        .orElse(QueueLoad.NONE);
  }

  /** Returns the {@link #load} of each queue. The queues share the limit on flows. */
  public SortedMap<QueueId, QueueLoad> loads(long nowMicros) {
    int waiting = (int) group.queues().stream().filter(queue -> queue.pending() > 0).count();
    LoadEstimator estimator = new LoadEstimator(group, parts.limitTable, nowMicros, waiting);
    SortedMap<QueueId, QueueLoad> loads = new TreeMap<>();
    group.queues().forEach(queue -> loads.put(queue.id, estimator.of(queue)));
    return loads;
  }

  /** Returns the levels of the first {@code max} token buckets at the current log time, by name. */
  public List<TokenBucketLevel> sharedLimits(int max) {
    return parts.limitTable.levels(max);
  }

  /** Returns the dead-letter queues with a redrive in progress. */
  public List<QueueId> redrivesInProgress() {
    return group.queues().stream()
        .filter(queue -> queue.sweeps.isRedriving())
        .map(queue -> queue.id)
        .toList();
  }

  /** Returns the number of messages in a dead-letter queue that a redrive would move now. */
  public long redrivable(QueueId id, @Nullable String tenant) {
    MessageQueue queue = group.queue(id);
    if (queue == null) {
      return 0;
    }
    if (tenant == null) {
      return queue.allPending();
    }
    Flow flow = queue.flow(tenant);
    return flow == null ? 0 : flow.allPending();
  }

  /** Whether a queue may have no further message in flight. */
  public boolean isFull(QueueId id) {
    MessageQueue queue = group.queue(id);
    return queue != null && group.quotas.isFull(queue);
  }

  /**
   * Whether a queue has no pending messages, and the end of its leases cannot enable a delivery
   * from another queue.
   */
  public boolean isDrained(QueueId id) {
    MessageQueue queue = group.queue(id);
    return queue != null
        && queue.allPending() == 0
        && !queue.occupiesSlots()
        && !isFull(id)
        && group.quotas.hasManyLeasesLeft();
  }

  /** Whether a consumer of the queue could receive a message now. */
  public boolean hasCredit(QueueId id) {
    MessageQueue queue = group.queue(id);
    return queue != null && queue.hasCredit();
  }

  /** Whether this is the current lease of the message. */
  public boolean isLeased(QueueId id, MessageId message, LeaseId lease) {
    MessageQueue queue = group.queue(id);
    Lease current = queue == null ? null : queue.lease(message);
    return current != null && current.id.equals(lease);
  }

  /** Returns the current lease of a message, whichever consumer has it. */
  public Optional<LeaseRecord> lease(QueueId id, MessageId message) {
    return queue(id).map(queue -> queue.lease(message)).map(Lease::toRecord);
  }

  /** Returns the message of a late ack, if it still waits at that place. */
  public Optional<MessageMetadata> returned(AckReturnedMessage ack) {
    return Optional.ofNullable(parts.settlements.findReturned(ack)).map(WaitingMessage::message);
  }

  private Optional<MessageQueue> queue(QueueId id) {
    return Optional.ofNullable(group.queue(id));
  }
}
