package dev.vez.simulation.audit;

import dev.vez.domain.catalogue.CatalogueChange;
import dev.vez.domain.config.DynamicGroupSetting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.Target;
import dev.vez.domain.hash.Digest;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.LimitAmount;
import dev.vez.domain.message.Publication;
import dev.vez.domain.record.LaneCounts;
import dev.vez.domain.record.RecordKey;
import dev.vez.ports.delivery.Verdict;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An event in the history of a run, observed at the boundary of a node: its calls, its answers and
 * what happened at its ports. Messages, consumers and calls are identified by the number of the
 * call that created them. An incarnation is one run of a node from start to end. Incarnation
 * numbers increase over the whole simulation.
 */
public sealed interface Event {

  /** A node received a call. */
  sealed interface Called extends Event {

    /** Number of the call, unique in the run. */
    long call();

    /** Incarnation of the node that received the call. */
    int incarnation();

    /** Name of the queue, empty if the call concerns none. */
    String queue();
  }

  /** Operations on a lease. */
  enum Verb {
    ACK,
    NACK,
    EXTEND
  }

  /** Creates a queue whose leases last {@code visibilityMillis}. */
  record CreateCalled(
      long call, int incarnation, String queue, long visibilityMillis, boolean keepsOrder)
      implements Called {}

  /** Deletes a queue. */
  record DeleteCalled(long call, int incarnation, String queue) implements Called {}

  /**
   * Publishes a message.
   *
   * @param origin the connection
   * @param key the tenant that the queue's script should choose
   * @param weight the weight that it should choose
   * @param amounts the shared limits that it should choose, and how much the message takes from
   *     each
   * @param failure the script's decision on failed attempts; null if the queue has no such script
   * @param isPoison whether the queue's script fails on this message
   * @param idempotencyKey identifies duplicates, empty for none
   * @param publication when it should be delivered, and which earlier message it replaces
   */
  record PublishCalled(
      long call,
      int incarnation,
      String queue,
      long origin,
      String key,
      int weight,
      List<LimitAmount> amounts,
      @Nullable FailurePlan failure,
      boolean isPoison,
      String idempotencyKey,
      Publication.Message publication)
      implements Called {}

  /** Cancels messages by unique key. */
  record CancelCalled(long call, int incarnation, String queue, List<String> names)
      implements Called {}

  /**
   * Attaches a consumer with credit for {@code window} messages. If it releases its messages, they
   * return to the queue when its connection breaks.
   */
  record SubscribeCalled(long call, int incarnation, String queue, int window, boolean isReleasing)
      implements Called {}

  /**
   * Settles a message or extends its lease.
   *
   * @param lease {@link LeaseId#NONE} for the current lease, whichever it is
   * @param durationMillis of an extension, else 0
   * @param verdict of a nack, or null
   * @param isAbandoned whether the handler of a nacked job still runs
   */
  record SettleCalled(
      long call,
      int incarnation,
      String queue,
      Verb verb,
      long message,
      MessageId id,
      LeaseId lease,
      long durationMillis,
      @Nullable Verdict verdict,
      boolean isAbandoned)
      implements Called {}

  /**
   * Moves dead letters back to their queue.
   *
   * @param queue the dead-letter queue
   * @param count maximum number of messages, 0 for all
   */
  record RedriveCalled(long call, int incarnation, String queue, long count) implements Called {}

  /** Removes messages of a queue. */
  record PurgeCalled(long call, int incarnation, String queue) implements Called {}

  /** Changes the configuration of a queue. */
  record UpdateCalled(long call, int incarnation, String queue) implements Called {}

  /**
   * Overrides one setting, or a rate with its burst.
   *
   * @param values the new values; none to remove the override
   */
  record OverrideCalled(long call, int incarnation, SettingOf setting, Settings values)
      implements Called {

    @Override
    public String queue() {
      return setting.target().queue();
    }
  }

  /** Sets an entry of the runtime configuration. An empty value removes it. */
  record SetConfigCalled(long call, int incarnation, String key, String value) implements Called {

    @Override
    public String queue() {
      return "";
    }
  }

  /**
   * All nodes and clients are lost, and a checkpoint was restored. It contains everything that
   * happened before this event.
   */
  record Restored() implements Event {}

  /** A lease of the lost broker was extended after the restore. */
  record LostLeaseExtended(LeaseId lease) implements Event {}

  /**
   * A call is about to stop a job, or to cancel the jobs of a tenant.
   *
   * @param dropped number of the message that the call drops by its ID, else 0
   */
  record Stopping(String queue, long dropped) implements Event {}

  /** A call is about to release the lease of a stopped job. */
  record Releasing(long message, LeaseId lease) implements Event {}

  /** A job was stopped, but a later extension of its lease did not say so. */
  record StopUnreported(LeaseId lease) implements Event {}

  /** The node answered a call. */
  record Answered(long call, AuditedAnswer answer) implements Event {}

  /** The node is about to report that the message of a call is accepted, with this ID. */
  record Identified(long call, MessageId id) implements Event {}

  /**
   * The node passed a message to the transport of a consumer.
   *
   * @param message number of the message according to its body, 0 if no such body was sent
   * @param leaseMillis remaining time of the lease as reported to the consumer
   * @param isLastAttempt the {@code last_attempt} flag of the delivery
   */
  record Delivered(
      long consumer,
      String queue,
      long message,
      LeaseId lease,
      String key,
      MessagePosition published,
      int attempts,
      int losses,
      long leaseMillis,
      List<LimitAmount> amounts,
      boolean hasLane,
      boolean isLastAttempt)
      implements Event {}

  /**
   * A worker has finished a job, or has failed.
   *
   * @param message number of the message
   * @param isHopeless whether the job always fails
   */
  record JobEnded(long message, boolean hasFailed, boolean isHopeless) implements Event {}

  /**
   * A worker has crashed while it ran a job.
   *
   * @param isCulprit whether the job always kills its worker
   */
  record JobLost(long message, boolean isCulprit) implements Event {}

  /** A worker has not started a job, because the lease expired while the message was waiting. */
  record JobSkipped(long message) implements Event {}

  /** The transport has processed the consumer's next delivery. */
  record HandedOver(long consumer, LeaseId lease) implements Event {}

  /** The transport has reported that the consumer is gone. */
  record Closed(long consumer) implements Event {}

  /** The node has ended a subscription. */
  record Ended(long consumer, AuditedAnswer reason) implements Event {}

  /**
   * A node starts.
   *
   * @param epochMillis what a correct wall clock has shown at virtual time 0
   * @param wallAheadMillis how far the node's wall clock is ahead of a correct one, without drift
   */
  record NodeStarted(int node, int incarnation, long epochMillis, long wallAheadMillis)
      implements Event {}

  /** A node accepts calls. */
  record NodeReady(int node, int incarnation) implements Event {}

  /** A node has shut down cleanly. */
  record NodeStopped(int node, int incarnation) implements Event {}

  /**
   * A node has stopped or failed. Unsynced data in its stores may be lost completely or in part.
   */
  record NodeLost(int node, int incarnation) implements Event {}

  /** The wall clock of a running node has stepped, and is now this far ahead of a correct one. */
  record ClockJumped(int node, long wallAheadMillis) implements Event {}

  /** A node opened its store, which contains the state up to {@code index}. */
  record StoreOpened(int node, long index, Digest digest) implements Event {}

  /** A node replaced its state by a snapshot from another node. */
  record SnapshotRestored(int node, long index, Digest digest) implements Event {}

  /** A node wrote an entry to its store. Log time and digest are those after the entry. */
  record EntryWritten(int node, long index, long term, long logTimeMicros, Digest digest)
      implements Event {}

  /**
   * Effects of an entry. Reported once, when the first node writes the entry.
   *
   * @param logTimeMicros log time of the entry
   * @param limits changes of shared limits and their contents, in order, before any lease began
   * @param unblocked the lanes and tenants whose wait for a retry it may have ended
   * @param pauses tenants, shared limits and lanes that the entry has paused, in order, before any
   *     lease began
   * @param tenantSettings settings of tenants that it has changed, in order
   * @param slots concurrency limits of shared limits that it has changed, in order
   * @param endedLeases leases that it has ended, except those of deleted queues
   * @param deletedQueues queues that it has deleted
   * @param leases leases that it has started, in order, after everything else
   * @param backlogs number of messages after the entry, for each tenant that it changed
   * @param waiting the changed tenants that wait for several limits after the entry
   * @param missteps invalid changes of messages
   * @param keySteps changes that idempotency keys depend on, in order
   * @param configuredQueues names of the queues whose settings the entry creates or changes
   * @param sharedDeadLetters numbers of the messages that the entry may have moved to the shared
   *     dead-letter queue
   */
  record Scheduled(
      long index,
      long logTimeMicros,
      List<LimitStep> limits,
      List<Paused> pauses,
      List<RecordKey.OfLane> unblocked,
      List<CatalogueChange.SetTenantSettings> tenantSettings,
      List<CatalogueChange.SetConcurrency> slots,
      Set<LeaseId> endedLeases,
      Set<QueueId> deletedQueues,
      List<LeaseBegun> leases,
      List<Backlog> backlogs,
      List<Waiting> waiting,
      List<Misstep> missteps,
      List<KeyStep> keySteps,
      List<String> configuredQueues,
      List<Long> sharedDeadLetters)
      implements Event {}

  /** A change that idempotency keys depend on. */
  sealed interface KeyStep {

    /**
     * A message with an idempotency key or a retry key.
     *
     * @param number number of the message according to its body
     * @param isPlaced whether the entry has added the message to its queue
     * @param retryMillis the window if the key is a position of a retry key, otherwise 0
     */
    record Used(
        QueueId queue,
        String key,
        MessageId message,
        long number,
        boolean isPlaced,
        long retryMillis)
        implements KeyStep {}

    /**
     * A message has left its queue.
     *
     * @param isMoved whether it is in another queue now
     */
    record Left(MessageId message, boolean isMoved) implements KeyStep {}

    /** A setting was changed. */
    record Changed(DynamicGroupSetting setting, long value) implements KeyStep {}

    /** A queue was given a fixed idempotency window. The workload never removes this setting. */
    record FixedWindow(QueueId queue, long millis) implements KeyStep {}

    /** A queue was deleted. */
    record QueueGone(QueueId queue) implements KeyStep {}
  }

  /** A change that token buckets depend on. */
  sealed interface LimitStep {

    /**
     * The limits of a shared limit, or of each one with a prefix, were changed.
     *
     * @param limits null if they were removed
     */
    record Set(String sharedLimit, @Nullable RateLimit limits) implements LimitStep {}

    /**
     * A consumer has reported how much it has used.
     *
     * @param returned what the lease has taken too much, negative if it has taken too little
     */
    record Used(LeaseId lease, String sharedLimit, long returned) implements LimitStep {}
  }

  /**
   * A shared limit, a tenant of a queue, or one of its lanes was paused.
   *
   * @param queue {@link QueueId#NONE} for a shared limit
   * @param lane empty for the whole tenant
   * @param isReplacing whether an administrator has set the pause, which may shorten an earlier one
   */
  record Paused(QueueId queue, String key, String lane, long untilMicros, boolean isReplacing) {}

  /**
   * A message was leased and has taken these amounts from its limits.
   *
   * @param lane empty for none
   * @param isLastAttempt whether the queue's settings allow no retry after this attempt
   */
  record LeaseBegun(
      LeaseId lease,
      MessagePosition published,
      QueueId queue,
      String key,
      String lane,
      List<LimitAmount> amounts,
      boolean isLastAttempt) {}

  /**
   * Number of messages of a tenant that are pending, whether throttled or not, and of its leases.
   *
   * @param isPurged whether the entry has removed pending messages that it has not leased, or may
   *     have returned some to their lanes
   */
  record Backlog(
      QueueId queue, String key, long pending, long leased, boolean isPurged, LaneCounts lanes) {}

  /** The next message of a tenant waits, and needs these shared limits. */
  record Waiting(QueueId queue, String key, List<String> sharedLimits) {}

  /** An invalid change of a message by an entry. */
  record Misstep(long index, Invariant invariant, String what) {}

  /** A redrive has finished and reported how many messages it moved. */
  record Redriven(long call, long moved) implements Event {}

  /** The configuration as listed by the broker. */
  record ConfigListed(Map<String, String> entries) implements Event {}

  /** The overrides as listed by the broker, for all queues and all targets that have settings. */
  record OverridesListed(Map<Target, Settings> overrides) implements Event {}

  /** A leader appended an entry that was proposed for another term. */
  record StaleAppended(long index, long term) implements Event {}

  /** The store of a node failed, so the node must stop. */
  record StoreFailed(int node, int incarnation) implements Event {}

  /** The complete store of a node was read and verified. */
  record Recounted(int node, long index, RecountResult result) implements Event {}

  /** From now on there are no faults, and all consumers are healthy. */
  record FaultsEnded() implements Event {}

  /**
   * All queues are empty.
   *
   * @param queues names of all queues
   */
  record Drained(List<String> queues) implements Event {}

  /** The time limit has passed. The text says what is left to do. */
  record NotDrained(String remaining) implements Event {}

  /** A node executed a call with an API key that had been revoked before the call. */
  record RevokedKeyAccepted(int node, String keyId) implements Event {}

  /** A client that checks its own answers has found a violation. */
  record Breached(Invariant invariant, String what) implements Event {}

  /** An unexpected exception. */
  record Thrown(String what) implements Event {}
}
