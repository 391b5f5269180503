package dev.vez.domain.queue;

import dev.vez.domain.command.AckAndPublish;
import dev.vez.domain.command.AckMessages;
import dev.vez.domain.command.AckReturnedMessage;
import dev.vez.domain.command.AttachConsumer;
import dev.vez.domain.command.BecomeLeader;
import dev.vez.domain.command.CancelMessages;
import dev.vez.domain.command.CatalogueCommand;
import dev.vez.domain.command.ChangeBatch;
import dev.vez.domain.command.ChangeMessage;
import dev.vez.domain.command.ChangeSchedule;
import dev.vez.domain.command.CloseBatch;
import dev.vez.domain.command.Command;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.DeclareSchedules;
import dev.vez.domain.command.DetachConsumer;
import dev.vez.domain.command.EraseTenant;
import dev.vez.domain.command.ExtendLease;
import dev.vez.domain.command.FailLeases;
import dev.vez.domain.command.GrantCredit;
import dev.vez.domain.command.GroupCommand;
import dev.vez.domain.command.KeepLeases;
import dev.vez.domain.command.MessageCommand;
import dev.vez.domain.command.NackMessage;
import dev.vez.domain.command.PauseDeliveries;
import dev.vez.domain.command.PauseRedrive;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.command.RaiseMachineVersion;
import dev.vez.domain.command.ReleaseLeases;
import dev.vez.domain.command.RunSchedules;
import dev.vez.domain.command.SetClockOffset;
import dev.vez.domain.command.StartSweep;
import dev.vez.domain.command.StopJob;
import dev.vez.domain.command.Tick;
import dev.vez.domain.effect.CloseConsumer;
import dev.vez.domain.effect.ScheduleTick;
import dev.vez.domain.hash.Digest;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.MessageCache;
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
 * <p>{@link #apply} lists the phases of an entry. The work of each phase is bounded. If work is
 * left, {@link ScheduleTick} requests another entry.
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

  /**
   * Applies an entry in phases. Only this method knows their order.
   *
   * <ol>
   *   <li>{@code scanStore} runs the steps that scan ranges of the store. Scans do not see the
   *       entry's own writes, so they come before timers and commands add rows.
   *   <li>{@code fireTimers}: afterwards, overdue leases have expired and limits are refilled.
   *   <li>{@code runCommands}: afterwards, every command has its outcome. Nothing is delivered yet,
   *       and no follow-up is released, because a later command may add members to its batch.
   *   <li>{@code spreadSettings}: afterwards, changed settings have reached flows and limits.
   *   <li>{@code promoteReady}: afterwards, every message that could be delivered is in its flow.
   *   <li>{@code dispatch}: afterwards, no consumer has credit that a flow could use.
   *   <li>{@code promoteReady} again, because dispatching drops expired and cancelled messages,
   *       which can complete batches. The next entry delivers their follow-ups.
   *   <li>{@code commit}: afterwards, the mutations and effects are complete, and memory holds
   *       nothing that the store will not hold.
   * </ol>
   */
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
    initializeIfNew(commands);
    group.advanceTo(entry.proposal().logTimeMicros());

    boolean isWorkLeft = scanStore(start);
    isWorkLeft |= fireTimers();
    List<CommandOutcome> outcomes = runCommands(commands);
    isWorkLeft |= spreadSettings();
    promoteReady();
    isWorkLeft |= parts.roundRobin.dispatch();
    isWorkLeft |= promoteReady();
    isWorkLeft |= group.activeErasure.current() != null;
    return commit(outcomes, isWorkLeft);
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

  /** The first leader of a group brings its settings. */
  private void initializeIfNew(List<Command> commands) {
    if (!group.isInitialized()
        && !commands.isEmpty()
        && commands.getFirst() instanceof BecomeLeader first) {
      group.setSettings(first.initialSettings());
      raiseMachineVersion(first.initialMachineVersion());
    }
  }

  // Each phase that returns a boolean says whether it has left work to the next entry.

  private boolean scanStore(EntryContext.Start start) {
    parts.deadLetters.resetLimit();
    boolean isWorkLeft = parts.sweeps.step(start);
    parts.eraser.step(start);
    parts.deadLetters.resetLimit(); // Redrives must not use up the budget for new dead letters.
    isWorkLeft |= parts.delayedMessages.wakeFlows(start);
    isWorkLeft |= parts.idempotencyKeys.check(start);
    return isWorkLeft;
  }

  private boolean fireTimers() {
    int max = group.settings().expiriesPerEntryMax();
    boolean isWorkLeft = parts.leaseExpiry.expire();
    isWorkLeft |= parts.workerTime.chargeRunning();

    isWorkLeft |= group.limitMonitor.refillDue(max);
    isWorkLeft |= parts.parkedFlows.check(max);
    return isWorkLeft;
  }

  private List<CommandOutcome> runCommands(List<Command> commands) {
    List<CommandOutcome> outcomes = new ArrayList<>(commands.size());
    for (Command command : commands) {
      outcomes.add(run(command));
    }
    return outcomes;
  }

  private boolean spreadSettings() {
    boolean isWorkLeft = parts.parkedFlows.releaseNext();
    isWorkLeft |= parts.workerTime.mergeRounds();
    isWorkLeft |= parts.limitTable.adoptPatterns();
    return isWorkLeft;
  }

  /** Returns whether a message has become ready for dispatch. */
  private boolean promoteReady() {
    parts.keyLocks.unblock();
    parts.schedules.continueCatchingUp();
    boolean isAny = parts.followUps.releaseComplete();
    isAny |= parts.lanes.advance();
    return isAny;
  }

  private ApplyResult commit(List<CommandOutcome> outcomes, boolean isWorkLeft) {
    parts.deadLetters.report();
    parts.endedMessages.report();
    parts.roundRobin.report();
    parts.throttler.report();
    boolean isCapacityFreed = group.starvationGuard.endEntry();
    parts.flush();
    long tickMicros = isWorkLeft || isCapacityFreed ? group.logTimeMicros() : parts.nextMicros();
    if (tickMicros != Long.MAX_VALUE) {
      group.entry.effect(new ScheduleTick(tickMicros));
    }
    return new ApplyResult(outcomes, group.changes.finish(), group.entry.effects(), false);
  }

  /** Executes a command. Tests override this method to change queues directly. */
  CommandOutcome run(Command command) {
    return switch (command) {
      case BecomeLeader _ -> becomeLeader();
      case RaiseMachineVersion(var version) -> {
        raiseMachineVersion(version);
        parts.catalogueIndex = group.entry.index();
        parts.catalogue.announceMachineVersion();
        yield new CommandOutcome.Applied();
      }
      case SetClockOffset(var millis) -> {
        group.setClockOffsetMillis(millis);
        yield new CommandOutcome.Applied();
      }
      case MessageCommand messageCommand -> run(messageCommand);
      case EraseTenant erase -> startErasure(erase);
      case CatalogueCommand catalogueCommand -> {
        if (catalogueCommand instanceof GroupCommand.AdvanceFence fence) {
          raiseMachineVersion(fence.machineVersion());
        }
        parts.catalogueIndex = group.entry.index();
        yield parts.catalogue.run(catalogueCommand, group.logTimeMicros());
      }
    };
  }

  private EraseTenant.Outcome startErasure(EraseTenant command) {
    EraseTenant.Outcome outcome = parts.eraser.start(command);
    if (outcome instanceof EraseTenant.Started) {
      parts.catalogueIndex = group.entry.index();
      var _ = parts.catalogue.run(command, group.logTimeMicros());
    }
    return outcome;
  }

  private CommandOutcome becomeLeader() {
    // A recovered node does not know when the catalogue was last changed. From now on, all nodes
    // have the same index again.
    parts.catalogueIndex = group.entry.index();
    group.onNewLeader();
    group
        .queues()
        .forEach(queue -> parts.consumers.closeAll(queue, CloseConsumer.Reason.LEADER_CHANGED));
    return new CommandOutcome.Applied();
  }

  private void raiseMachineVersion(int version) {
    group.raiseMachineVersion(MachineVersion.requireSupported(version, newestVersion));
  }

  private CommandOutcome run(MessageCommand command) {
    return switch (command) {
      case Tick ignored -> new CommandOutcome.Applied();
      case PublishMessages c -> parts.publisher.publish(c);
      case AckMessages c -> parts.settlements.ack(c);
      case AckAndPublish c -> parts.publishingAcks.run(c);
      case CloseBatch c -> parts.publisher.close(c);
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
      case PauseDeliveries c -> parts.lanes.pause(c);
      case PauseRedrive c -> parts.sweeps.pause(c);
      case CancelMessages c -> parts.cancellations.cancel(c);
      case ChangeMessage c -> parts.messageChanges.apply(c);
      case ChangeBatch c -> parts.batchChanges.apply(c);
      case ChangeSchedule c -> parts.schedules.change(c);
      case DeclareSchedules c -> parts.scheduleDeclarations.declare(c);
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
