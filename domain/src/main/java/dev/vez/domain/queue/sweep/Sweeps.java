package dev.vez.domain.queue.sweep;

import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.PauseRedrive;
import dev.vez.domain.command.StartSweep;
import dev.vez.domain.config.Setting;
import dev.vez.domain.effect.SweepFinished;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.ErrorPattern;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.MessageState;
import dev.vez.domain.queue.lease.LeaseRegistry;
import dev.vez.domain.queue.lifecycle.DeadLetters;
import dev.vez.domain.queue.lifecycle.Ending;
import dev.vez.domain.queue.lifecycle.Settlements;
import dev.vez.domain.queue.lifecycle.WaitingMessage;
import dev.vez.domain.queue.lifecycle.WaitingMessages;
import dev.vez.domain.queue.state.Flow;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.Lease;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.queue.state.QueueDeadlines;
import dev.vez.domain.queue.state.QueueSweeps;
import dev.vez.domain.queue.stats.MessagePage;
import dev.vez.domain.queue.stats.MessageView;
import dev.vez.domain.record.Sweep;
import dev.vez.domain.record.SweepTask;
import dev.vez.domain.statemachine.EntryContext;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * Purges, retries and redrives. Each is a cursor in the record of its queue. Each later entry
 * removes or moves a limited number of messages and advances the cursor.
 *
 * <p>A sweep only concerns messages whose positions are older than its ID. All messages that arrive
 * later have newer ones, also dead letters and redriven messages. A purge goes through the delayed
 * messages first, and then through the pending ones. A message whose delay ends in the meantime
 * keeps its position, so that the purge finds it among the pending ones.
 *
 * <p>A cancellation is a purge that first goes through the leases. It takes effect at once: until
 * it has ended, {@link QueueSweeps#cancellationOf} identifies the messages that it has not reached.
 */
public final class Sweeps {

  /** Maximum number of sweeps that one entry continues. The others come first in the next entry. */
  private static final int PER_ENTRY_MAX = 64;

  private static final long SECOND_MICROS = 1_000_000;

  private final GroupState group;
  private final WaitingMessages waiting;
  private final DeadLetters deadLetters;
  private final MessageBrowser browser;
  private final LeaseRegistry leases;
  private final Settlements settlements;
  private final QueueDeadlines deadlines = new QueueDeadlines(QueueDeadlines.Kind.SWEEP);

  public Sweeps(
      GroupState group,
      MessageBrowser browser,
      WaitingMessages waiting,
      DeadLetters deadLetters,
      LeaseRegistry leases,
      Settlements settlements) {
    this.group = group;
    this.browser = browser;
    this.waiting = waiting;
    this.deadLetters = deadLetters;
    this.leases = leases;
    this.settlements = settlements;
  }

  public StartSweep.Outcome start(StartSweep command) {
    MessageQueue queue = group.queue(command.queue());
    if (queue == null) {
      return new CommandOutcome.QueueNotFound();
    }
    MessageState first = MessageState.PENDING;
    switch (command.task()) {
      case SweepTask.Purge purge -> {
        if (queue.sweeps.isPurging()) {
          return new StartSweep.AlreadyRunning();
        }
        first = purge.isCancellation() ? MessageState.LEASED : MessageState.DELAYED;
      }
      case SweepTask.Retry _ -> {
        if (queue.sweeps.isRetrying()) {
          return new StartSweep.AlreadyRunning();
        }
        first = MessageState.DELAYED;
      }
      case SweepTask.Redrive _ -> {
        if (queue.sweeps.isRedriving()) {
          return new StartSweep.AlreadyRunning();
        }
      }
    }
    Sweep sweep =
        new Sweep(command.task(), group.entry.nextSweepId(), first, group.logTimeMicros());
    write(queue, sweep);
    return new StartSweep.Started(sweep.id());
  }

  public CommandOutcome.Applied pause(PauseRedrive command) {
    MessageQueue queue = group.queue(command.queue());
    Sweep redrive = queue == null ? null : queue.sweeps.lastRedrive();
    long untilMicros = group.logTimeMicros() + command.millis() * 1_000L;
    if (queue != null
        && redrive != null
        && redrive.isRunning()
        && redrive.nextMicros() < untilMicros) {
      write(queue, redrive.restingUntil(untilMicros));
    }
    return new CommandOutcome.Applied();
  }

  /** Finds out when the next sweep of a queue continues. */
  public void schedule(MessageQueue queue) {
    Sweep next = queue.sweeps.next();
    deadlines.replace(queue, next == null ? Long.MAX_VALUE : next.nextMicros());
  }

  /** Ends the sweeps of a deleted queue. */
  public void forget(MessageQueue queue) {
    deadlines.forget(queue);
    queue.sweeps.all().stream()
        .filter(Sweep::isRunning)
        .map(sweep -> new SweepFinished(queue.id, sweep.finished()))
        .forEach(group.entry::effect);
  }

  /** Returns when the next sweep continues, {@link Long#MAX_VALUE} if none is in progress. */
  public long nextMicros() {
    return deadlines.nextMicros();
  }

  /**
   * Continues the sweeps that are due, those that have waited longest first. Each gets an equal
   * share of the entry's limit.
   *
   * @return whether a tick is needed immediately to continue
   */
  public boolean step(EntryContext.Start start) {
    int moves = group.settings().movesPerEntryMax();
    List<MessageQueue> due = deadlines.due(group.logTimeMicros(), Math.min(moves, PER_ENTRY_MAX));
    for (MessageQueue queue : due) {
      Sweep sweep = Objects.requireNonNull(queue.sweeps.next());
      int max = moves / due.size();
      switch (sweep.task()) {
        case SweepTask.Purge purge ->
            write(
                queue,
                advance(
                    queue,
                    sweep.restingUntil(group.logTimeMicros()),
                    max,
                    message -> remove(queue, message, purge)));
        case SweepTask.Retry _ -> write(queue, retry(queue, sweep, max));
        case SweepTask.Redrive redrive -> write(queue, redrive(queue, sweep, redrive, max));
      }
    }
    return deadlines.nextMicros() <= group.logTimeMicros();
  }

  /**
   * Continues a retry. Failed messages wait among the pending ones only if the queue keeps the
   * order.
   */
  private Sweep retry(MessageQueue queue, Sweep sweep, int max) {
    if (sweep.state() == MessageState.PENDING && !queue.settings().flag(Setting.KEEP_ORDER)) {
      return sweep.finished();
    }
    return advance(
        queue,
        sweep.restingUntil(group.logTimeMicros()),
        max,
        message -> {
          waiting.endDelay(locate(queue, message));
          return true;
        });
  }

  /**
   * Continues a redrive, as far as its rate allows. If messages could not move in time, for example
   * because there was no leader, it makes up for one second at most.
   */
  private Sweep redrive(MessageQueue queue, Sweep sweep, SweepTask.Redrive redrive, int max) {
    if (!redrive.parent().equals(QueueId.NONE) && group.queue(redrive.parent()) == null) {
      return sweep.finished();
    }
    long left = redrive.count() == 0 ? Long.MAX_VALUE : redrive.count() - sweep.changed();
    long allowed = Math.min(left, max);
    long intervalMicros = 0;
    long fromMicros = group.logTimeMicros();
    if (redrive.ratePerSecond() > 0) {
      intervalMicros = Math.ceilDiv(SECOND_MICROS, redrive.ratePerSecond());
      fromMicros = Math.max(sweep.nextMicros(), group.logTimeMicros() - SECOND_MICROS);
      allowed = Math.min(allowed, (group.logTimeMicros() - fromMicros) / intervalMicros + 1);
    }
    Sweep after = advance(queue, sweep, (int) allowed, message -> move(queue, message, redrive));
    long moved = after.changed() - sweep.changed();
    return moved == left
        ? after.finished()
        : after.restingUntil(fromMicros + moved * intervalMicros);
  }

  /**
   * Goes through the next messages.
   *
   * @param max maximum number of messages, and of flows to inspect
   * @param action changes a message; returns false if it must wait for the next entry
   */
  private Sweep advance(MessageQueue queue, Sweep sweep, int max, Predicate<MessageView> action) {
    MessagePage page = browser.read(queue, sweep, max);
    int changed = 0;
    for (MessageView message : page.messages()) {
      if (concerns(queue, sweep, message)) {
        if (sweep.task() instanceof SweepTask.Redrive redrive && hasRival(message, redrive)) {
          sweep = sweep.leavingOne();
          continue;
        }
        if (!action.test(message)) {
          return sweep.advanced(message.cursor(), changed);
        }
        if (message.state() != MessageState.LEASED || sweep.task().isReset()) {
          changed++;
        }
      }
    }
    if (page.next() != null) {
      return sweep.advanced(page.next(), changed);
    }
    Sweep after = sweep.advanced(sweep.next(), changed);
    return switch (after.state()) {
      case LEASED -> after.continuedWith(MessageState.DELAYED);
      case DELAYED -> after.continuedWith(MessageState.PENDING);
      case PENDING -> after.finished();
    };
  }

  private boolean concerns(MessageQueue queue, Sweep sweep, MessageView message) {
    String error = sweep.task().error();
    return sweep.isAfter(message.position())
        && switch (sweep.task()) {
          case SweepTask.Purge purge ->
              message.message().publishedAtMillis() < purge.publishedBeforeMillis()
                  && !message.message().traits().isDeclared()
                  && (!message.kind().survivesPurge()
                      || (purge.isCancellation() && !purge.isReset()));
          case SweepTask.Redrive redrive -> deadLetters.destinationOf(message, redrive) != null;
          case SweepTask.Retry _ -> waiting.awaitsRetry(locate(queue, message));
        }
        && (error == null || hasError(queue, message.message(), error));
  }

  /** Whether the last error of a message, or its pattern, is this text. */
  private boolean hasError(MessageQueue queue, MessageMetadata message, String text) {
    return group
        .reader
        .readFailures(queue.id, message.published())
        .map(history -> history.attempts().getLast())
        .map(
            last ->
                text.equals(last.error())
                    || text.equals(last.description())
                    || text.equals(ErrorPattern.of(last.description())))
        .orElse(text.isEmpty());
  }

  private boolean remove(MessageQueue queue, MessageView message, SweepTask.Purge purge) {
    if (message.state() == MessageState.LEASED) {
      Lease lease = Objects.requireNonNull(queue.lease(message.message().id()));
      if (purge.isReset()) {
        settlements.drop(lease);
      } else {
        leases.stop(lease, /* isCancelled= */ true);
      }
    } else {
      waiting.end(
          locate(queue, message), purge.isCancellation() ? Ending.CANCELLED : Ending.PURGED);
    }
    return true;
  }

  private boolean hasRival(MessageView letter, SweepTask.Redrive redrive) {
    MessageQueue destination = Objects.requireNonNull(deadLetters.destinationOf(letter, redrive));
    return deadLetters.rivalOf(letter.message(), destination) != null;
  }

  private boolean move(MessageQueue queue, MessageView message, SweepTask.Redrive redrive) {
    if (!deadLetters.hasRoom()) {
      return false;
    }
    deadLetters.redrive(
        locate(queue, message),
        Objects.requireNonNull(deadLetters.destinationOf(message, redrive)));
    return true;
  }

  /** Returns a message that is not leased. */
  private static WaitingMessage locate(MessageQueue queue, MessageView view) {
    Flow flow = Objects.requireNonNull(queue.flow(view.tenant()));
    return new WaitingMessage(flow, view.place(), view.position(), view.message());
  }

  /** Replaces the record of a sweep, and reports its end. */
  private void write(MessageQueue queue, Sweep sweep) {
    queue.setSweep(sweep);
    schedule(queue);
    if (!sweep.isRunning()) {
      group.entry.effect(new SweepFinished(queue.id, sweep));
    }
  }
}
