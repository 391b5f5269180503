package dev.vez.domain.queue;

import dev.vez.domain.command.AckAndPublish;
import dev.vez.domain.command.AckMessages;
import dev.vez.domain.command.AckReturnedMessage;
import dev.vez.domain.command.AttachConsumer;
import dev.vez.domain.command.BecomeLeader;
import dev.vez.domain.command.CancelMessages;
import dev.vez.domain.command.CatalogueCommand;
import dev.vez.domain.command.ChangeMessage;
import dev.vez.domain.command.CloseBatch;
import dev.vez.domain.command.Command;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.DetachConsumer;
import dev.vez.domain.command.ExtendLease;
import dev.vez.domain.command.FailLeases;
import dev.vez.domain.command.GrantCredit;
import dev.vez.domain.command.KeepLeases;
import dev.vez.domain.command.MessageCommand;
import dev.vez.domain.command.NackMessage;
import dev.vez.domain.command.PauseLane;
import dev.vez.domain.command.PauseRedrive;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.command.RaiseMachineVersion;
import dev.vez.domain.command.RekeyMessages;
import dev.vez.domain.command.ReleaseLeases;
import dev.vez.domain.command.RunSchedules;
import dev.vez.domain.command.SetClockOffset;
import dev.vez.domain.command.StartSweep;
import dev.vez.domain.command.StopJob;
import dev.vez.domain.command.Tick;
import dev.vez.domain.effect.CloseConsumer;
import dev.vez.domain.effect.ScheduleTick;
import dev.vez.domain.hash.Digest;
import dev.vez.domain.queue.flow.GroupState;
import dev.vez.domain.queue.flow.MessageCache;
import dev.vez.domain.queue.stats.ActivityListener;
import dev.vez.domain.record.StateReader;
import dev.vez.domain.statemachine.ApplyResult;
import dev.vez.domain.statemachine.EntryContext;
import dev.vez.domain.statemachine.LogEntry;
import dev.vez.domain.statemachine.MachineVersion;
import dev.vez.domain.statemachine.StateMachine;
import dev.vez.domain.statemachine.UnsupportedMachineVersionException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of the broker: its catalogue, and the queues with their flows, leases and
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
  private final QueueQueries queries;
  private final int newestVersion;
  private long lastIndex;

  QueueStateMachine(QueueStateMachineParts parts, int newestVersion) {
    this.parts = parts;
    this.group = parts.group;
    this.queries = new QueueQueries(parts);
    this.newestVersion = newestVersion;
  }

  /**
   * Restores the state machine from the store. The cost depends on the number of active tenants and
   * leases, not on the number of messages.
   *
   * @param reader the store, from which the state machine continues to read
   * @param cacheBytes heap for the message caches of all flows, 1 or greater; does not affect any
   *     result
   * @param newestVersion the newest machine version that this node supports
   * @throws UnsupportedMachineVersionException if the group uses a newer version
   */
  public static QueueStateMachine recover(StateReader reader, long cacheBytes, int newestVersion) {
    MessageCache.Limits limits = MessageCache.Limits.ofBudget(cacheBytes);
    return new QueueStateMachine(
        new QueueStateMachineParts(reader, limits, newestVersion), newestVersion);
  }

  /** Restores a state machine that supports the newest machine version. */
  public static QueueStateMachine recover(StateReader reader, long cacheBytes) {
    return recover(reader, cacheBytes, MachineVersion.NEWEST);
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
    EntryContext.Start start = group.entry.begin(entry.index());
    List<Command> commands = entry.proposal().commands();
    if (!commands.isEmpty()
        && commands.getFirst() instanceof BecomeLeader first
        && !group.isInitialized()) {
      group.setSettings(first.initialSettings());
      raiseMachineVersion(first.initialMachineVersion());
    }
    boolean isWorkLeft = advanceTime(start, entry.proposal().logTimeMicros());
    List<CommandOutcome> outcomes = new ArrayList<>(commands.size());
    for (Command command : commands) {
      outcomes.add(run(command));
    }
    isWorkLeft |= parts.parkedFlows.releaseNext();
    isWorkLeft |= parts.workerTime.mergeRounds();
    isWorkLeft |= parts.limitTable.adoptPatterns();
    parts.followUps.finish();
    parts.lanes.advance();
    isWorkLeft |= parts.roundRobin.dispatch();
    isWorkLeft |= parts.followUps.finish(); // Dispatching can end members that have expired.
    // A message that ends during dispatching can add another one to a lane.
    isWorkLeft |= parts.lanes.advance();
    parts.deadLetters.finish();
    parts.endedMessages.finish();
    parts.roundRobin.report();
    parts.throttler.report();
    isWorkLeft |= group.starvationGuard.endEntry();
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
    return group.logTimeMicros();
  }

  @Override
  public long clockOffsetMillis() {
    return group.clockOffsetMillis();
  }

  @Override
  public int machineVersion() {
    return group.machineVersion();
  }

  /** Returns the queries, which show the state between two entries. */
  public QueueQueries queries() {
    return queries;
  }

  /** Sets the listener that learns what later entries do with messages; null for none. */
  public void setListener(@Nullable ActivityListener listener) {
    group.setListener(listener);
  }

  private boolean advanceTime(EntryContext.Start start, long nowMicros) {
    group.advanceTo(nowMicros);
    parts.deadLetters.resetLimit();
    // First of all: sweeps read the store, which does not contain the changes of this entry.
    boolean isWorkLeft = parts.sweeps.step(start);
    // Dead letters have a limit of their own, so that they need not wait for redrives.
    parts.deadLetters.resetLimit();
    // Before leases: the messages that an expired lease delays are not in the store yet.
    isWorkLeft |= parts.delayedMessages.wakeFlows(start);
    isWorkLeft |= parts.leaseExpiry.expire();
    isWorkLeft |= parts.workerTime.chargeRunning();
    isWorkLeft |= parts.idempotencyKeys.check(start);
    isWorkLeft |= group.limitMonitor.refillDue(group.settings().expiriesPerEntryMax());
    isWorkLeft |= parts.parkedFlows.check(group.settings().expiriesPerEntryMax());
    return isWorkLeft;
  }

  private void askToWake(boolean isWorkLeft) {
    long next = isWorkLeft ? group.logTimeMicros() : parts.nextMicros();
    if (next != Long.MAX_VALUE) {
      group.entry.effect(new ScheduleTick(next));
    }
  }

  /** Executes a command. Tests override this method to change queues directly. */
  CommandOutcome run(Command command) {
    return switch (command) {
      case BecomeLeader _ -> becomeLeader();
      case RaiseMachineVersion(var version) -> raiseMachineVersion(version);
      case SetClockOffset(var millis) -> {
        group.setClockOffsetMillis(millis);
        yield new CommandOutcome.Applied();
      }
      case MessageCommand messageCommand -> run(messageCommand);
      case CatalogueCommand catalogueCommand -> {
        parts.catalogueIndex = group.entry.index();
        yield parts.catalogue.run(catalogueCommand, group.logTimeMicros());
      }
    };
  }

  private CommandOutcome becomeLeader() {
    // A recovered node does not know when the catalogue was last changed. From now on, all nodes
    // have the same index again.
    parts.catalogueIndex = group.entry.index();
    group
        .queues()
        .forEach(queue -> parts.consumers.closeAll(queue, CloseConsumer.Reason.LEADER_CHANGED));
    return new CommandOutcome.Applied();
  }

  private CommandOutcome raiseMachineVersion(int version) {
    group.raiseMachineVersion(MachineVersion.requireSupported(version, newestVersion));
    return new CommandOutcome.Applied();
  }

  private CommandOutcome run(MessageCommand command) {
    return switch (command) {
      case Tick ignored -> new CommandOutcome.Applied();
      case PublishMessages c -> parts.publisher.publish(c);
      case AckMessages c -> parts.settlements.ack(c);
      case AckAndPublish c -> parts.publishingAcks.run(c);
      case CloseBatch(var batch) -> parts.batchMembers.close(batch);
      case NackMessage c -> parts.settlements.nack(c);
      case ExtendLease c -> parts.settlements.extend(c);
      case ReleaseLeases c -> parts.settlements.release(c);
      case FailLeases c -> parts.failedDeliveries.failed(c);
      case KeepLeases c -> parts.settlements.keep(c);
      case AckReturnedMessage c -> parts.settlements.ackReturned(c);
      case AttachConsumer c -> parts.consumers.attach(c);
      case DetachConsumer c -> parts.consumers.detach(c);
      case GrantCredit c -> parts.consumers.grant(c);
      case StartSweep c -> startSweep(c);
      case PauseLane c -> parts.lanes.pause(c);
      case PauseRedrive c -> parts.sweeps.pause(c);
      case RekeyMessages c -> parts.rekeys.apply(c);
      case CancelMessages c -> parts.timedMessages.cancel(c);
      case ChangeMessage c -> parts.messageChanges.apply(c);
      case RunSchedules c -> parts.schedules.run(c);
      case StopJob c -> parts.settlements.stop(c);
    };
  }

  private StartSweep.Outcome startSweep(StartSweep command) {
    StartSweep.Outcome outcome = parts.sweeps.start(command);
    if (command.task().isReset() && outcome instanceof StartSweep.Started(var id)) {
      parts.idempotencyKeys.invalidateAll(command.queue(), id);
    }
    return outcome;
  }
}
