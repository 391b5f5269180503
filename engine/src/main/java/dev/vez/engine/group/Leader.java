package dev.vez.engine.group;

import dev.vez.domain.command.BecomeLeader;
import dev.vez.domain.command.Command;
import dev.vez.domain.effect.Effect;
import dev.vez.domain.effect.ScheduleTick;
import dev.vez.domain.statemachine.ApplyResult;
import dev.vez.domain.statemachine.LogEntry;
import dev.vez.domain.statemachine.Proposal;
import dev.vez.engine.codec.LogEntryCodec;
import dev.vez.engine.standalone.InProcessLog;
import dev.vez.ports.consensus.ProposalResult;
import dev.vez.ports.consensus.ProposalResult.Committed;
import dev.vez.ports.consensus.ProposalResult.NotLeader;
import dev.vez.ports.consensus.ProposalResult.Unknown;
import dev.vez.ports.consensus.ReplicatedLog;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.runtime.Timers;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader role of a replica, for one term. It first proposes {@link BecomeLeader}, then batches
 * waiting requests into entries and proposes them, and advances log time with ticks. Only used on
 * the group thread.
 */
final class Leader {

  private static final Logger LOG = LoggerFactory.getLogger(Leader.class);

  /** Maximum number of internal commands in one entry. */
  private static final int OWN_COMMANDS_PER_ENTRY_MAX = 256;

  /** Entries get smaller if applying one takes longer than this. */
  private static final long APPLY_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(20);

  /** Entries can shrink to 1/N of their limits. */
  private static final int PARTS = 16;

  /** More commands than this are worth an entry of their own. */
  private static final int DELAYED_MAX = 16;

  private final long term;
  private final LogClock logClock;
  private final Inbox inbox;
  private final ReplicatedLog consensus;
  private final GroupOptions options;
  private final BecomeLeader takeOver;
  private final Executor loop;
  private final InternalCommandQueue internalCommands;
  private final TickTimer tickTimer;
  private final Predicate<Command> canWait;
  private final CommandDelay delay;
  private final Map<Long, ProposedEntry> proposed = new HashMap<>();

  /** Entries that are proposed and not yet answered. */
  private int inFlight;

  /**
   * Work of these entries. Kept near one full entry's work, to bound the latency of new requests.
   */
  private long workInFlight;

  /**
   * Size of entries, from 1 to {@link #PARTS}. Everything waits while an entry is applied, which
   * can take long on a busy machine. Increases slowly and decreases fast, like the congestion
   * window of TCP.
   */
  private int size = PARTS;

  private long lastSequence;
  private boolean serving;
  private boolean resigned;

  /** Whether {@link #pump} will take the internal commands that are added now. */
  private boolean isPumpDue;

  /**
   * Creates a leader that accepts no requests yet. Call {@link #takeOver} next.
   *
   * @param loop executor of the group thread
   * @param canWait whether a command may wait for another one to share an entry with
   */
  Leader(
      long term,
      LogClock logClock,
      Inbox inbox,
      ReplicatedLog consensus,
      GroupOptions options,
      BecomeLeader takeOver,
      Timers timers,
      Executor loop,
      Predicate<Command> canWait) {
    this.term = term;
    this.logClock = logClock;
    this.inbox = inbox;
    this.consensus = consensus;
    this.options = options;
    this.takeOver = takeOver;
    this.loop = loop;
    this.internalCommands =
        new InternalCommandQueue(timers, loop, options.repeatDelayMillis(), this::pump);
    this.tickTimer = new TickTimer(logClock, timers, loop, this::proposeSoon);
    this.canWait = canWait;
    this.delay =
        new CommandDelay(
            logClock, timers, options.lingerMillis(), () -> loop.execute(this::delayEnded));
  }

  long term() {
    return term;
  }

  LogClock logClock() {
    return logClock;
  }

  /** Whether its {@link BecomeLeader} is applied, so that it accepts requests. */
  boolean isServing() {
    return serving;
  }

  /** Whether nothing is waiting or in flight. */
  boolean isIdle() {
    return inFlight == 0 && internalCommands.isEmpty() && inbox.isEmpty();
  }

  /** Whether anything waits for the next entry. */
  boolean hasWork() {
    return internalCommands.hasDue() || !inbox.isEmpty();
  }

  /** Proposes {@link BecomeLeader} in an entry of its own. */
  void takeOver() {
    internalCommands.add(new TakeOver(takeOver));
    pump();
  }

  /** Runs the waiting tasks, and proposes what is waiting, up to the limit of entries in flight. */
  void pump() {
    if (resigned) {
      return;
    }
    if (serving) { // Before that, only BecomeLeader is proposed.
      isPumpDue = true;
      inbox.runTasks();
    }
    isPumpDue = false;
    while (inFlight < options.entriesInFlightMax() && workInFlight < workMax() && !isDelayed()) {
      ProposedEntry entry = nextEntry();
      if (entry == null) {
        return;
      }
      delay.end();
      propose(entry);
    }
  }

  /** Whether everything that waits can wait for another command to share an entry with. */
  private boolean isDelayed() {
    return delay.isAllowed()
        && inFlight == 0
        && (inbox.hasRequests() || internalCommands.hasDue())
        && internalCommands.hasOnly(
            DELAYED_MAX, each -> each.canWait() && canWait.test(each.command()))
        && inbox.hasOnly(DELAYED_MAX, each -> each.canWait() && canWait.test(each.command()))
        && delay.lasts();
  }

  private void delayEnded() {
    delay.fired();
    pump();
  }

  /**
   * Called when an entry is applied and written.
   *
   * @return the commands and requests of the entry, null if this leader did not propose it or it
   *     has no effect. {@link #answered} must be called when they are answered.
   */
  @Nullable ProposedEntry applied(LogEntry entry, ApplyResult applied) {
    Proposal proposal = entry.proposal();
    ProposedEntry waiting =
        proposal.expectedTerm() == term ? proposed.remove(proposal.sequence()) : null;
    if (applied.staleTerm()) {
      if (waiting != null) {
        noEffect(waiting, new Rejection.LeaderUnknown());
      }
      return null;
    }
    if (entry.term() != term) {
      return null;
    }
    if (waiting != null && waiting.internalCommands().contains(tickTimer)) {
      tickTimer.tickApplied();
    }
    scheduleRequestedTick(applied.effects(), proposal.logTimeMicros());
    if (!serving && isTakeOver(proposal)) {
      serving = true;
      // It may be queued again because it was considered lost. A second BecomeLeader would close
      // all streams.
      internalCommands.removeIf(command -> command instanceof TakeOver);
    }
    return waiting;
  }

  /** Called when the requests of an entry are answered, so that another entry can be proposed. */
  void answered(ProposedEntry entry) {
    ended(entry);
    pump();
  }

  /** Proposes no more ticks. Waiting requests are still processed. */
  void stopTicks() {
    tickTimer.cancel();
  }

  /**
   * Ends the leadership. Proposed entries may still be committed; waiting requests were not
   * proposed.
   *
   * @param ofProposed rejection of requests that were proposed
   * @param ofWaiting rejection of all others
   */
  void stepDown(Rejection ofProposed, Rejection ofWaiting) {
    resigned = true;
    tickTimer.cancel();
    List<ProposedEntry> entries = List.copyOf(proposed.values());
    proposed.clear();
    for (ProposedEntry entry : entries) {
      entry.rejectRequests(ofProposed);
      entry.abandonInternalCommands(ofWaiting);
    }
    internalCommands.abandon(ofWaiting);
  }

  /** Proposes a command after the current task of the group thread. */
  void proposeSoon(InternalCommand command) {
    internalCommands.add(command);
    if (!isPumpDue) {
      isPumpDue = true;
      loop.execute(this::pump);
    }
  }

  /**
   * Takes what fits into one entry. Half of the entry is reserved for requests, so that they never
   * wait for internal commands.
   */
  private @Nullable ProposedEntry nextEntry() {
    long bytes = (long) options.entryBytesMax() * size / PARTS;
    long messages = (long) options.entryMessagesMax() * size / PARTS;
    EntryRoom room = new EntryRoom(bytes / 2, messages / 2);
    List<InternalCommand> own = new ArrayList<>();
    InternalCommand next = internalCommands.peek();
    while (next != null
        && own.size() < OWN_COMMANDS_PER_ENTRY_MAX
        && room.take(next.bytes(), next.messages())) {
      own.add(next);
      internalCommands.poll();
      next = internalCommands.peek();
    }
    EntryRoom ofRequests = new EntryRoom(bytes - bytes / 2, messages - messages / 2);
    ofRequests.addRestOf(room);
    List<CommandRequest> requests = serving ? nextRequests(ofRequests) : List.of();
    return own.isEmpty() && requests.isEmpty()
        ? null
        : new ProposedEntry(++lastSequence, own, requests);
  }

  private List<CommandRequest> nextRequests(EntryRoom room) {
    List<CommandRequest> requests = new ArrayList<>();
    CommandRequest next = inbox.peekRequest();
    while (next != null && room.take(next.bytes(), next.messages())) {
      requests.add(next);
      inbox.pollRequest();
      next = inbox.peekRequest();
    }
    return requests;
  }

  private void propose(ProposedEntry entry) {
    List<Command> commands =
        new ArrayList<>(entry.internalCommands().size() + entry.requests().size());
    for (InternalCommand each : entry.internalCommands()) {
      each.prepare();
      commands.add(each.command());
    }
    entry.requests().forEach(each -> commands.add(each.command()));
    Proposal proposal = new Proposal(term, entry.sequence(), logClock.nowMicros(), commands);
    proposed.put(entry.sequence(), entry);
    inFlight++;
    workInFlight += entry.work();
    if (consensus instanceof InProcessLog alone && alone.commit(proposal)) {
      return;
    }
    CompletionStage<ProposalResult> answer;
    try {
      answer = consensus.propose(term, LogEntryCodec.encode(proposal));
    } catch (IllegalArgumentException tooLarge) {
      proposed.remove(entry.sequence());
      ended(entry);
      divide(entry, tooLarge);
      return;
    }
    answer.whenComplete((result, failure) -> onResult(entry, result, failure));
  }

  /**
   * Proposes an entry in two parts, because it exceeds the size limit of the log. This can happen
   * because sizes are estimates. A single command that is too large must not stop the group, as it
   * would stop each new leader too.
   */
  private void divide(ProposedEntry entry, IllegalArgumentException tooLarge) {
    int size = entry.size();
    if (size > 1) {
      propose(entry.part(++lastSequence, 0, size / 2));
      propose(entry.part(++lastSequence, size / 2, size));
      return;
    }
    LOG.error("A command is too large for the log (term {})", term, tooLarge);
    entry.rejectRequests(
        new Rejection.InvalidArgument(
            "request", "it is too large for the log: " + tooLarge.getMessage()));
    internalCommands.repeat(entry.internalCommands());
  }

  /** Called on any thread. */
  private void onResult(
      ProposedEntry entry, @Nullable ProposalResult result, @Nullable Throwable failure) {
    ProposalResult known = result == null ? new Unknown("the proposal failed: " + failure) : result;
    if (known instanceof Committed committed && committed.term() == term) {
      return; // The requests are answered when the entry is applied.
    }
    loop.execute(() -> onNoEntry(entry, known));
  }

  private void onNoEntry(ProposedEntry entry, ProposalResult result) {
    if (!proposed.remove(entry.sequence(), entry)) {
      return; // The entry was already applied, or this node is no longer the leader.
    }
    switch (result) {
      case Committed _, NotLeader _ -> noEffect(entry, new Rejection.LeaderUnknown());
      case Unknown(var why) -> {
        LOG.warn("Outcome of a proposal is unknown (term {}): {}", term, why);
        noEffect(entry, new Rejection.OutcomeUnknown("the entry may or may not be committed"));
      }
    }
  }

  private void noEffect(ProposedEntry entry, Rejection reason) {
    entry.rejectRequests(reason);
    internalCommands.repeat(entry.internalCommands());
    answered(entry);
  }

  /** Adapts the size of entries to the time that it took to apply one. */
  void appliedWithin(long nanos) {
    if (nanos > APPLY_NANOS_MAX) {
      size = Math.max(1, size / 2);
    } else if (inbox.hasRequests() || internalCommands.hasDue()) {
      size = Math.min(PARTS, size + 1);
    }
  }

  private long workMax() {
    return options.entryWorkMax() * size / PARTS;
  }

  private void ended(ProposedEntry entry) {
    inFlight--;
    workInFlight -= entry.work();
  }

  private void scheduleRequestedTick(List<Effect> effects, long entryMicros) {
    // Searches backwards, because the state machine adds this effect last.
    for (int i = effects.size() - 1; i >= 0; i--) {
      if (effects.get(i) instanceof ScheduleTick(var micros)) {
        tickTimer.requestTickAt(micros, entryMicros);
        return;
      }
    }
  }

  private static boolean isTakeOver(Proposal proposal) {
    return !proposal.commands().isEmpty() && proposal.commands().getFirst() instanceof BecomeLeader;
  }

  /**
   * The first command of a leader. Like all internal commands, it is re-proposed until it is
   * applied.
   */
  record TakeOver(BecomeLeader becomeLeader) implements InternalCommand {

    @Override
    public Command command() {
      return becomeLeader;
    }
  }

  /** Room for commands in a log entry. */
  private static final class EntryRoom {

    private long bytes;
    private long messages;
    private boolean isUsed;

    EntryRoom(long bytes, long messages) {
      this.bytes = bytes;
      this.messages = messages;
    }

    /**
     * Reserves room for a command.
     *
     * @return whether there was enough; the first command always gets it, however large it is
     */
    boolean take(int commandBytes, int commandMessages) {
      if (isUsed && (commandBytes > bytes || commandMessages > messages)) {
        return false;
      }
      isUsed = true;
      bytes -= commandBytes;
      messages -= commandMessages;
      return true;
    }

    /** Adds the unused part of another room. */
    void addRestOf(EntryRoom other) {
      bytes += Math.max(0, other.bytes);
      messages += Math.max(0, other.messages);
    }
  }
}
