package dev.vez.domain.queue;

import dev.vez.domain.catalogue.Catalogue;
import dev.vez.domain.command.AckMessages;
import dev.vez.domain.command.AckReturnedMessage;
import dev.vez.domain.command.AttachConsumer;
import dev.vez.domain.command.BecomeLeader;
import dev.vez.domain.command.CancelMessages;
import dev.vez.domain.command.CatalogueCommand;
import dev.vez.domain.command.Command;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.DetachConsumer;
import dev.vez.domain.command.EnqueueMessages;
import dev.vez.domain.command.ExtendLease;
import dev.vez.domain.command.FailLeases;
import dev.vez.domain.command.GrantCredit;
import dev.vez.domain.command.KeepLeases;
import dev.vez.domain.command.NackMessage;
import dev.vez.domain.command.PauseRedrive;
import dev.vez.domain.command.QueueCommand;
import dev.vez.domain.command.RaiseMachineVersion;
import dev.vez.domain.command.RekeyMessages;
import dev.vez.domain.command.ReleaseLeases;
import dev.vez.domain.command.StartSweep;
import dev.vez.domain.command.Tick;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.effect.ScheduleTick;
import dev.vez.domain.hash.Digest;
import dev.vez.domain.hash.XxHash64;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.MessageCursor;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.MessageState;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.message.Schedule;
import dev.vez.domain.message.WorkReport;
import dev.vez.domain.queue.flow.Flow;
import dev.vez.domain.queue.flow.GroupState;
import dev.vez.domain.queue.flow.Lease;
import dev.vez.domain.queue.flow.MessageCache;
import dev.vez.domain.queue.flow.MessageQueue;
import dev.vez.domain.queue.flow.Ring;
import dev.vez.domain.queue.flow.WaitList;
import dev.vez.domain.queue.flow.WaitListsAtLimit;
import dev.vez.domain.queue.scheduling.DeliveryStatusReader;
import dev.vez.domain.queue.scheduling.LeaseRegistry;
import dev.vez.domain.queue.scheduling.UnkeyedMessages;
import dev.vez.domain.queue.stats.DeliveryStatus;
import dev.vez.domain.queue.stats.FlowCounts;
import dev.vez.domain.queue.stats.LongestWaits;
import dev.vez.domain.queue.stats.MessagePage;
import dev.vez.domain.queue.stats.QueueCounts;
import dev.vez.domain.queue.stats.RekeyBatch;
import dev.vez.domain.queue.stats.TokenBucketLevel;
import dev.vez.domain.record.DelayedMessageRecord;
import dev.vez.domain.record.LeaseRecord;
import dev.vez.domain.record.MessageRecord;
import dev.vez.domain.record.PayloadRecord;
import dev.vez.domain.record.StateReader;
import dev.vez.domain.record.Sweep;
import dev.vez.domain.record.UnkeyedMessageRecord;
import dev.vez.domain.statemachine.ApplyResult;
import dev.vez.domain.statemachine.LogEntry;
import dev.vez.domain.statemachine.MachineVersion;
import dev.vez.domain.statemachine.StateMachine;
import dev.vez.domain.statemachine.UnsupportedMachineVersionException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of a group: its catalogue, and the queues with their flows, leases and
 * consumers.
 *
 * <p>Applying an entry has three steps. It advances log time, which expires leases among other
 * things. Then it executes the commands in order. Finally, it delivers pending messages. The work
 * of each step is limited. If a limit is reached, a later entry continues the work, which {@link
 * ScheduleTick} requests.
 */
public class QueueStateMachine implements StateMachine {

  final QueueStateMachineParts parts;
  private final GroupState group;
  private final int newestVersion;
  private long lastIndex;

  QueueStateMachine(QueueStateMachineParts parts, int newestVersion) {
    this.parts = parts;
    this.group = parts.group;
    this.newestVersion = newestVersion;
  }

  /**
   * Restores the state machine from the store. The cost depends on the number of active fairness
   * keys and leases, not on the number of messages.
   *
   * @param reader the store, from which the state machine continues to read
   * @param windowBudgetBytes heap for the message caches of all flows, 1 or greater; does not
   *     affect any result
   * @param newestVersion the newest machine version that this node supports
   * @throws UnsupportedMachineVersionException if the group uses a newer version
   */
  public static QueueStateMachine recover(
      StateReader reader, long windowBudgetBytes, int newestVersion) {
    MessageCache.Limits limits = MessageCache.Limits.ofBudget(windowBudgetBytes);
    return new QueueStateMachine(
        new QueueStateRecovery(reader, limits, newestVersion).recover(), newestVersion);
  }

  /** Restores a state machine that supports the newest machine version. */
  public static QueueStateMachine recover(StateReader reader, long windowBudgetBytes) {
    return recover(reader, windowBudgetBytes, MachineVersion.NEWEST);
  }

  @Override
  public ApplyResult apply(LogEntry entry) {
    if (entry.index() <= lastIndex) {
      throw new IllegalStateException(
          "Expected an entry above index " + lastIndex + ", but got " + entry.index());
    }
    lastIndex = entry.index();
    if (!entry.isOfExpectedTerm()) {
      return ApplyResult.STALE;
    }
    group.entry.begin(entry.index());
    List<Command> commands = entry.proposal().commands();
    if (!commands.isEmpty() && commands.getFirst() instanceof BecomeLeader leader) {
      parts.consumers.initialize(leader, newestVersion);
    }
    boolean isWorkLeft = advanceTime(entry.proposal().logTimeMicros());
    List<CommandOutcome> outcomes = new ArrayList<>(commands.size());
    for (Command command : commands) {
      outcomes.add(run(command));
    }
    isWorkLeft |= parts.parkedFlows.releaseNext();
    isWorkLeft |= parts.workerTime.mergeRounds();
    isWorkLeft |= parts.limitTable.adoptPatterns();
    isWorkLeft |= parts.roundRobin.dispatch();
    parts.deadLetters.finish();
    parts.endedMessages.finish();
    parts.roundRobin.report();
    parts.throttler.report();
    isWorkLeft |= parts.starvationGuard.endEntry();
    parts.flush();
    askToWake(isWorkLeft);
    return new ApplyResult(outcomes, group.changes.finish(), group.entry.effects(), false);
  }

  @Override
  public Digest digest() {
    return group.digest.value();
  }

  @Override
  public long logTimeMicros() {
    return group.logTimeMicros;
  }

  @Override
  public int machineVersion() {
    return group.machineVersion;
  }

  /** Returns the catalogue. Its views must be read between entries. */
  public Catalogue catalogue() {
    return parts.catalogue;
  }

  /**
   * Returns the log index of the last entry with a command for the catalogue; 0 if there was none
   * since the state machine was restored.
   */
  public long catalogueIndex() {
    return group.catalogueIndex;
  }

  /** Returns the group's settings, or empty if the group never had a leader. */
  public Optional<GroupSettings> settings() {
    return Optional.ofNullable(group.settings);
  }

  /** Returns the counts of all queues, ordered by ID. */
  public List<QueueCounts> counts() {
    return group.queues.values().stream().map(QueueStateMachine::figuresOf).toList();
  }

  /** Returns the counts of one queue. */
  public Optional<QueueCounts> counts(QueueId id) {
    return Optional.ofNullable(group.queues.get(id)).map(QueueStateMachine::figuresOf);
  }

  /**
   * Returns the counts of the first {@code max} flows of a queue in scheduling order, followed by
   * flows that wait because of limits of their own and flows that wait for shared limits.
   */
  public List<FlowCounts> flows(QueueId id, int max) {
    List<FlowCounts> result = new ArrayList<>();
    MessageQueue queue = group.queues.get(id);
    if (queue == null) {
      return result;
    }
    queue.ring.first(max).forEach(flow -> result.add(countsOf(flow)));
    addCounts(queue.parked, max, result);
    for (WaitListsAtLimit lists = queue.waiting.peekFirst();
        lists != null && result.size() < max;
        lists = queue.waiting.after(lists)) {
      for (WaitList list : lists.lists) {
        addCounts(list.flows, max, result);
      }
    }
    return result;
  }

  /**
   * Returns why the messages of a queue wait, or empty if it does not exist.
   *
   * @param fairnessKey the only key to describe, or null for the first {@code max} keys
   */
  public Optional<DeliveryStatus> deliveryStatus(
      QueueId id, @Nullable String fairnessKey, int max) {
    return Optional.ofNullable(group.queues.get(id))
        .map(queue -> DeliveryStatusReader.read(group, queue, fairnessKey, max));
  }

  /**
   * Returns the same as {@link #deliveryStatus}, but with the {@code max} keys whose next messages
   * have waited longest. Looks at all flows of the queue, so it must not be called often.
   */
  public Optional<DeliveryStatus> longestWaiting(QueueId id, int max) {
    return Optional.ofNullable(group.queues.get(id))
        .map(queue -> DeliveryStatusReader.longestWaiting(group, queue, max));
  }

  /**
   * Returns a page of a queue's messages, or empty if the queue does not exist.
   *
   * @param onlyKey the only fairness key to read, or null for all
   * @param max maximum number of messages, 1 or greater
   */
  public Optional<MessagePage> messages(
      QueueId id, MessageState state, @Nullable String onlyKey, MessageCursor from, int max) {
    return Optional.ofNullable(group.queues.get(id))
        .map(queue -> parts.messageBrowser.read(queue, state, onlyKey, from, Long.MAX_VALUE, max));
  }

  /** Returns the message with a name, or an empty page; empty if the queue does not exist. */
  public Optional<MessagePage> message(QueueId id, String name) {
    return Optional.ofNullable(group.queues.get(id))
        .map(queue -> parts.messageBrowser.named(queue, name));
  }

  /**
   * Returns the flows that wait longest, as far as this and earlier calls have found them. Looks at
   * a limited number of flows.
   */
  public LongestWaits longestWaits() {
    return parts.waitSampler.sample();
  }

  /**
   * Returns the next messages for which a rekey of the queue needs verdicts, or empty if it needs
   * none.
   *
   * @param max maximum number of messages of each state, 1 or greater
   */
  public Optional<RekeyBatch> nextToRekey(QueueId id, int max) {
    return Optional.ofNullable(group.queues.get(id))
        .flatMap(queue -> Optional.ofNullable(parts.rekeys.next(queue, max)));
  }

  /** Returns the queues for which {@link #nextToRekey} is not empty. */
  public List<QueueId> queuesToRekey() {
    return parts.rekeys.needed();
  }

  /** Returns the progress or result of the last rekey of a queue. */
  public Optional<Sweep> rekey(QueueId id) {
    return Optional.ofNullable(group.queues.get(id)).map(queue -> queue.rekey);
  }

  /**
   * Returns the levels of the first {@code max} token buckets at the current log time, ordered by
   * key.
   */
  public List<TokenBucketLevel> buckets(int max) {
    return parts.limitTable.levels(max);
  }

  /** Returns the dead-letter queues with a redrive in progress. */
  public List<QueueId> redrivesUnderWay() {
    return group.queues.values().stream()
        .filter(MessageQueue::isRedriving)
        .map(queue -> queue.id)
        .toList();
  }

  /** Returns the number of messages in a dead-letter queue that a redrive would move now. */
  public long redrivable(QueueId id, @Nullable String fairnessKey) {
    MessageQueue queue = group.queues.get(id);
    if (queue == null) {
      return 0;
    }
    if (fairnessKey == null) {
      return queue.pending;
    }
    Flow flow = queue.flows.get(fairnessKey);
    return flow == null ? 0 : flow.pending;
  }

  /** Whether a queue may have no further message in flight. */
  public boolean isFull(QueueId id) {
    MessageQueue queue = group.queues.get(id);
    return queue != null && group.fairLimits.isFull(queue);
  }

  /**
   * Whether a queue has no pending messages, and the end of its leases cannot enable a delivery
   * from another queue.
   */
  public boolean isDrained(QueueId id) {
    MessageQueue queue = group.queues.get(id);
    return queue != null
        && queue.pending == 0
        && queue.slots.isEmpty()
        && !isFull(id)
        && group.fairLimits.hasManyLeasesLeft();
  }

  /** Whether a consumer of the queue could receive a message now. */
  public boolean hasCredit(QueueId id) {
    MessageQueue queue = group.queues.get(id);
    return queue != null && !queue.readyConsumers.isEmpty();
  }

  /** Whether this is the current lease of the message. */
  public boolean isLeased(QueueId id, MessageId message, LeaseId lease) {
    MessageQueue queue = group.queues.get(id);
    Lease current = queue == null ? null : LeaseRegistry.find(queue, message);
    return current != null && current.id.equals(lease);
  }

  /** Returns the current lease of a message, whichever consumer has it. */
  public Optional<LeaseRecord> lease(QueueId id, MessageId message) {
    MessageQueue queue = group.queues.get(id);
    Lease current = queue == null ? null : LeaseRegistry.find(queue, message);
    return Optional.ofNullable(current).map(Lease::toRecord);
  }

  private boolean advanceTime(long nowMicros) {
    group.logTimeMicros = Math.max(group.logTimeMicros, nowMicros);
    parts.messageMover.begin();
    // First of all: sweeps read the store, which does not contain the changes of this entry.
    boolean isWorkLeft = parts.sweeps.step();
    // Dead letters have a limit of their own, so that they need not wait for redrives.
    parts.messageMover.begin();
    // Before leases: the messages that an expired lease delays are not in the store yet.
    isWorkLeft |= parts.delayedMessages.wakeFlows();
    isWorkLeft |= parts.leaseExpiry.expire();
    isWorkLeft |= parts.workerTime.chargeRunning();
    isWorkLeft |= parts.idempotencyKeys.check();
    isWorkLeft |= parts.limitMonitor.ripen(group.settings().expiriesPerEntryMax());
    isWorkLeft |= parts.parkedFlows.check(group.settings().expiriesPerEntryMax());
    return isWorkLeft;
  }

  private void askToWake(boolean isWorkLeft) {
    long next = isWorkLeft ? group.logTimeMicros : parts.nextMicros();
    if (next != Long.MAX_VALUE) {
      group.entry.effect(new ScheduleTick(next));
    }
  }

  /** Executes a command. Tests override this method to change queues directly. */
  CommandOutcome run(Command command) {
    return switch (command) {
      case BecomeLeader _ -> becomeLeader();
      case RaiseMachineVersion(var version) -> raiseMachineVersion(version);
      case QueueCommand queueCommand -> run(queueCommand);
      case CatalogueCommand catalogueCommand -> {
        group.catalogueIndex = group.entry.index();
        yield parts.catalogue.run(catalogueCommand);
      }
    };
  }

  private CommandOutcome becomeLeader() {
    // A recovered node does not know when the catalogue was last changed. From now on, all nodes
    // have the same index again.
    group.catalogueIndex = group.entry.index();
    parts.consumers.detachAll();
    return new CommandOutcome.Applied();
  }

  private CommandOutcome raiseMachineVersion(int version) {
    if (MachineVersion.requireSupported(version, newestVersion) > group.machineVersion) {
      group.machineVersion = version;
    }
    return new CommandOutcome.Applied();
  }

  private CommandOutcome run(QueueCommand command) {
    return switch (command) {
      case Tick ignored -> new CommandOutcome.Applied();
      case EnqueueMessages c -> enqueue(c);
      case AckMessages c -> ack(c);
      case NackMessage c -> nack(c);
      case ExtendLease c -> extend(c);
      case ReleaseLeases c -> release(c);
      case FailLeases c -> parts.failedDeliveries.failed(group.queues.get(c.queue()), c);
      case KeepLeases c -> keep(c);
      case AckReturnedMessage c -> ackReturned(c);
      case AttachConsumer c -> parts.consumers.attach(c);
      case DetachConsumer c -> parts.consumers.detach(c);
      case GrantCredit c -> parts.consumers.grant(c);
      case StartSweep c -> parts.sweeps.start(c);
      case PauseRedrive c -> parts.sweeps.pause(c);
      case RekeyMessages c -> parts.rekeys.apply(c);
      case CancelMessages c -> parts.schedules.cancel(c);
    };
  }

  private EnqueueMessages.Outcome enqueue(EnqueueMessages command) {
    MessageQueue queue = group.queues.get(command.queue());
    if (queue == null) {
      return new CommandOutcome.QueueNotFound();
    }
    List<NewMessage> messages = command.messages();
    for (int i = 0; i < messages.size(); i++) {
      NewMessage message = messages.get(i);
      if (!message.idempotencyKey().isEmpty()
          || queue.keySettings.limitsBacklogs()
          || !allowsKey(queue, message, command)) {
        return enqueueFrom(i, queue, command);
      }
      put(queue, message);
    }
    return new EnqueueMessages.Enqueued();
  }

  /**
   * Continues with the first message that may be rejected on its own. All messages before it are
   * accepted.
   */
  private EnqueueMessages.Outcome enqueueFrom(
      int first, MessageQueue queue, EnqueueMessages command) {
    List<NewMessage> messages = command.messages();
    List<EnqueueMessages.MessageOutcome> outcomes = new ArrayList<>(messages.size());
    for (int i = 0; i < first; i++) {
      outcomes.add(EnqueueMessages.MessageOutcome.Accepted.INSTANCE);
    }
    boolean areAllAccepted = true;
    for (NewMessage message : messages.subList(first, messages.size())) {
      EnqueueMessages.MessageOutcome outcome = decide(queue, message, command);
      if (outcome instanceof EnqueueMessages.MessageOutcome.Accepted) {
        put(queue, message);
      } else {
        areAllAccepted = false;
      }
      outcomes.add(outcome);
    }
    return areAllAccepted
        ? new EnqueueMessages.Enqueued()
        : new EnqueueMessages.PerMessage(outcomes);
  }

  private EnqueueMessages.MessageOutcome decide(
      MessageQueue queue, NewMessage message, EnqueueMessages command) {
    EnqueueMessages.MessageOutcome refusal = refuseAtFullBacklog(queue, message);
    if (refusal == null && !allowsKey(queue, message, command)) {
      refusal = new EnqueueMessages.MessageOutcome.TooManyFairnessKeys();
    }
    if (!message.idempotencyKey().isEmpty()) {
      // A duplicate gets the ID of the first message, however full the backlog is.
      return parts.idempotencyKeys.decide(queue, message, refusal);
    }
    return refusal == null ? EnqueueMessages.MessageOutcome.Accepted.INSTANCE : refusal;
  }

  private boolean allowsKey(MessageQueue queue, NewMessage message, EnqueueMessages command) {
    return group.fairLimits.allowsKey(queue, message.fairnessKey(), command.fairnessKeyBytesMax());
  }

  private EnqueueMessages.@Nullable MessageOutcome refuseAtFullBacklog(
      MessageQueue queue, NewMessage message) {
    if (!queue.keySettings.limitsBacklogs()) {
      return null;
    }
    String fairnessKey = message.fairnessKey();
    long max = queue.keySettings.backlogMax(fairnessKey);
    Flow flow = queue.flows.get(fairnessKey);
    long waiting = flow == null ? 0 : flow.pending + flow.delayed;
    return waiting < max
            || (waiting == max
                && parts.schedules.isWaiting(queue, message.schedule().name(), fairnessKey))
        ? null
        : new EnqueueMessages.MessageOutcome.BacklogFull(max);
  }

  private void put(MessageQueue queue, NewMessage message) {
    Flow flow = group.findOrCreate(queue, message.fairnessKey());
    MessagePosition position = group.entry.nextPosition();
    MessageMetadata info = message.metadata().enqueuedAt(position, XxHash64.of(message.payload()));
    group.changes.putPayload(
        queue.sum, new PayloadRecord(queue.id, position, message.payload()), info.payloadHash());
    flow.weight = info.weight();
    if (message.schedule().equals(Schedule.NONE)) {
      parts.backlog.append(flow, position, info);
    } else {
      parts.schedules.enqueue(flow, info, message.schedule());
    }
    if (!message.idempotencyKey().isEmpty()) {
      parts.idempotencyKeys.add(queue, message, position);
    }
  }

  private AckMessages.Outcome ack(AckMessages command) {
    MessageQueue queue = group.queues.get(command.queue());
    if (queue == null) {
      return new CommandOutcome.QueueNotFound();
    }
    List<AckMessages.MessageOutcome> outcomes = new ArrayList<>(command.messages().size());
    for (int i = 0; i < command.messages().size(); i++) {
      outcomes.add(ack(queue, command.messages().get(i), command.report(i)));
    }
    return new AckMessages.PerMessage(outcomes);
  }

  private AckMessages.MessageOutcome ack(
      MessageQueue queue, LeasedMessage message, WorkReport report) {
    Lease lease = LeaseRegistry.find(queue, message.id());
    if (lease == null) {
      return new CommandOutcome.LeaseNotFound();
    }
    if (!LeaseRegistry.matches(lease, message.lease())) {
      return new CommandOutcome.LeaseLost(lease.id);
    }
    parts.leases.settle(lease, report);
    parts.throttler.correct(lease, report.used());
    return new AckMessages.Acked();
  }

  private ReleaseLeases.Outcome release(ReleaseLeases command) {
    MessageQueue queue = group.queues.get(command.queue());
    int released = 0;
    // In reverse order, so that each message is inserted before the one returned previously.
    for (LeasedMessage each : command.messages().reversed()) {
      Lease lease = queue == null ? null : LeaseRegistry.find(queue, each.id());
      if (lease != null
          && lease.id.equals(each.lease())
          && !lease.hasFailed()
          && !(command.areExpired() && lease.state == LeaseRecord.State.ACTIVE)) {
        parts.leases.returnToQueue(lease);
        released++;
      }
    }
    return new ReleaseLeases.Released(released);
  }

  private CommandOutcome keep(KeepLeases command) {
    MessageQueue queue = group.queues.get(command.queue());
    long deadlineMicros = group.logTimeMicros + command.durationMillis() * 1_000;
    for (LeasedMessage each : command.messages()) {
      Lease lease = queue == null ? null : LeaseRegistry.find(queue, each.id());
      if (lease == null || !lease.id.equals(each.lease()) || lease.hasFailed()) {
        continue;
      }
      if (command.isDisconnected()) {
        parts.leases.await(
            lease, LeaseRecord.State.DISCONNECTED, Math.max(deadlineMicros, lease.deadlineMicros));
      } else {
        parts.leases.extend(lease, deadlineMicros, /* isExact= */ false);
      }
    }
    return new CommandOutcome.Applied();
  }

  private CommandOutcome ackReturned(AckReturnedMessage command) {
    MessageQueue queue = group.queues.get(command.queue());
    if (queue == null) {
      return new CommandOutcome.LeaseNotFound();
    }
    MessageMetadata message = takeReturned(queue, command);
    if (message == null) {
      return new CommandOutcome.LeaseNotFound();
    }
    parts.endedMessages.remove(queue, message);
    return new CommandOutcome.Applied();
  }

  private @Nullable MessageMetadata takeReturned(MessageQueue queue, AckReturnedMessage command) {
    Flow flow = queue.flows.get(command.fairnessKey());
    if (flow == null) {
      return null;
    }
    if (command.dueMicros() == UnkeyedMessages.NEVER_MICROS) {
      UnkeyedMessageRecord unkeyed = parts.unkeyedMessages.take(flow, command.position());
      return unkeyed == null ? null : unkeyed.message();
    }
    if (command.dueMicros() > 0) {
      DelayedMessageRecord delayed =
          parts.delayedMessages.take(flow, command.dueMicros(), command.position());
      return delayed == null ? null : delayed.message();
    }
    MessageRecord pending = parts.backlog.findStored(flow, command.position());
    if (pending == null || !pending.message().id().equals(command.message())) {
      return null;
    }
    parts.backlog.remove(flow, pending);
    return pending.message();
  }

  private NackMessage.Outcome nack(NackMessage command) {
    MessageQueue queue = group.queues.get(command.queue());
    if (queue == null) {
      return new CommandOutcome.QueueNotFound();
    }
    Lease lease = LeaseRegistry.find(queue, command.message());
    if (lease == null) {
      return new CommandOutcome.LeaseNotFound();
    }
    if (!LeaseRegistry.matches(lease, command.lease())) {
      return new CommandOutcome.LeaseLost(lease.id);
    }
    return parts.failedDeliveries.nacked(lease, command);
  }

  private ExtendLease.Outcome extend(ExtendLease command) {
    MessageQueue queue = group.queues.get(command.queue());
    if (queue == null) {
      return new CommandOutcome.QueueNotFound();
    }
    Lease lease = LeaseRegistry.find(queue, command.message());
    if (lease == null || lease.hasFailed()) {
      return new CommandOutcome.LeaseNotFound();
    }
    if (!LeaseRegistry.matches(lease, command.lease())) {
      return new CommandOutcome.LeaseLost(lease.id);
    }
    parts.leases.extend(
        lease, group.logTimeMicros + command.durationMillis() * 1_000, command.isExact());
    return new ExtendLease.Extended(lease.id, lease.deadlineMicros);
  }

  private static void addCounts(Ring<Flow> ring, int max, List<FlowCounts> result) {
    for (Flow flow = ring.peekFirst();
        flow != null && result.size() < max;
        flow = ring.after(flow)) {
      result.add(countsOf(flow));
    }
  }

  private static FlowCounts countsOf(Flow flow) {
    return new FlowCounts(flow.key, flow.pending, flow.deficit, flow.turnWeight());
  }

  private static QueueCounts figuresOf(MessageQueue queue) {
    return new QueueCounts(
        queue.id,
        queue.pending,
        queue.delayed,
        queue.inFlight(),
        queue.consumers.size(),
        queue.ring.size());
  }
}
