package dev.vez.domain.queue.lifecycle;

import dev.vez.domain.command.CancelMessages;
import dev.vez.domain.command.ChangeMessage;
import dev.vez.domain.command.ChangeSchedule;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.RunSchedules;
import dev.vez.domain.effect.ScheduleDue;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.MessageTraits;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.message.Place;
import dev.vez.domain.message.Publication;
import dev.vez.domain.message.Recurrence;
import dev.vez.domain.message.RowKind;
import dev.vez.domain.queue.state.Flow;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.queue.state.TenantStorage;
import dev.vez.domain.queue.stats.ActivityListener;
import dev.vez.domain.record.PayloadRecord;
import dev.vez.domain.record.UniqueKeyState;
import dev.vez.domain.record.UniqueKeyState.Schedule;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Recurring schedules (cron jobs). A schedule is a delayed row with a unique key that is never
 * delivered. When it is due, the leader is asked for a run, because only the leader runs scripts
 * and knows the wall clock and time zones.
 */
public final class Schedules {

  /** Time after which the leader is asked again, in case the question or its answer is lost. */
  public static final long ASK_AGAIN_MICROS = 10_000_000;

  private final GroupState group;
  private final WaitingMessages waiting;
  private final UniqueKeyIndex uniqueKeys;
  private final EndedMessages ended;
  private final KeyedMessages keyedMessages;

  public Schedules(
      GroupState group,
      WaitingMessages waiting,
      UniqueKeyIndex uniqueKeys,
      EndedMessages ended,
      KeyedMessages keyedMessages) {
    this.group = group;
    this.waiting = waiting;
    this.uniqueKeys = uniqueKeys;
    this.ended = ended;
    this.keyedMessages = keyedMessages;
  }

  /**
   * Creates or replaces a schedule whose payload is already written. If the rule is unchanged apart
   * from its jitter, the schedule keeps the planned time of its next run.
   */
  public void publish(Flow flow, MessageMetadata message, Publication.Schedule publication) {
    Schedule schedule =
        new Schedule(
            publication.rule(),
            publication.ttlMillis(),
            group.logTimeMicros()
                + (publication.firstDelayMillis() + publication.rule().offsetMillis()) * 1_000,
            message.publishedAtMillis() + publication.firstDelayMillis(),
            Schedule.Runs.NONE,
            /* isPaused= */ false,
            /* requestedMicros= */ 0);
    Schedule earlier = scheduleOf(flow.queue, publication.uniqueKey());
    if (earlier != null) {
      schedule =
          schedule
              .with(earlier.runs())
              .withPaused(earlier.isPaused())
              .requestedAt(earlier.requestedMicros());
      if (hasSameRule(earlier, publication.rule()) || isHeldByJitter(earlier)) {
        schedule = schedule.plannedAt(earlier.plannedMicros(), earlier.plannedMillis());
      } else if (publication.rule().isInterval() && earlier.runs().lastMillis() > 0) {
        schedule = afterLastRun(schedule);
      }
      if (!isUnchanged(flow.queue, publication, message.payloadHash())) {
        keyedMessages.cancelRetryingRun(flow.queue, publication.uniqueKey());
      }
    }
    keyedMessages.replace(flow.queue, publication.uniqueKey());
    MessageTraits traits = new MessageTraits(publication.uniqueKey(), 0, 0);
    put(flow, message.published(), message.with(traits, message.publishedAtMillis()), schedule);
  }

  private static boolean hasSameRule(Schedule earlier, Recurrence rule) {
    return earlier.rule().withJitter(0).equals(rule.withJitter(0));
  }

  /** Whether the next run would have started by now without jitter. A new rule must not drop it. */
  private boolean isHeldByJitter(Schedule schedule) {
    return schedule.rule().offsetMillis() > 0 && schedule.plannedMicros() <= group.logTimeMicros();
  }

  /** Counts a new interval from the last run. If that time has passed, the schedule is due now. */
  private Schedule afterLastRun(Schedule schedule) {
    long every = schedule.rule().everyMillis();
    long millis = Math.clamp(schedule.runs().lastMillis() + every - group.wallMillis(), 0L, every);
    return schedule.plannedAt(group.logTimeMicros() + millis * 1_000, group.wallMillis() + millis);
  }

  /** Whether a queue already has this schedule, with the same rule and content. */
  public boolean isUnchanged(
      MessageQueue queue, Publication.Schedule publication, long payloadHash) {
    WaitingMessage row = find(queue, publication.uniqueKey());
    Schedule schedule = scheduleOf(queue, publication.uniqueKey());
    return row != null
        && schedule != null
        && row.message().payloadHash() == payloadHash
        && schedule.rule().equals(publication.rule())
        && schedule.ttlMillis() == publication.ttlMillis();
  }

  /** Cancels the schedule with a key. Returns false if there is none. */
  public boolean cancel(MessageQueue queue, String uniqueKey) {
    return find(queue, uniqueKey) != null
        && keyedMessages.cancel(queue, uniqueKey) == CancelMessages.Result.CANCELLED;
  }

  /** Runs a schedule now, pauses it or resumes it. */
  public ChangeMessage.Outcome change(ChangeSchedule command) {
    String key = command.uniqueKey();
    MessageQueue queue = group.queue(command.queue());
    WaitingMessage row = queue == null ? null : find(queue, key);
    Schedule schedule = queue == null ? null : scheduleOf(queue, key);
    if (row == null || schedule == null) {
      return new ChangeMessage.NotFound();
    }
    if (command.action() == ChangeSchedule.Action.RUN_NOW) {
      return runNow(row, key, schedule);
    }
    uniqueKeys.setState(
        row.flow().queue,
        key,
        schedule.withPaused(command.action() == ChangeSchedule.Action.PAUSE));
    return new ChangeMessage.Changed();
  }

  private ChangeMessage.Outcome runNow(WaitingMessage row, String key, Schedule schedule) {
    keyedMessages.cancelRetryingRun(row.flow().queue, key);
    if (isRunning(row.flow().queue, key)) {
      return new ChangeMessage.NotApplicable();
    }
    if (schedule.requestedMicros() == 0) {
      waiting.remove(row);
      put(
          row.flow(),
          group.entry.nextPosition(),
          row.message(),
          schedule.requestedAt(group.logTimeMicros()));
    }
    return new ChangeMessage.Changed();
  }

  /** Returns the row of a schedule; null if there is none, or its tenant is being cancelled. */
  private @Nullable WaitingMessage find(MessageQueue queue, String uniqueKey) {
    WaitingMessage row = waiting.find(queue, uniqueKey, RowKind.SCHEDULE);
    return row == null || row.isCancelledWithTenant() ? null : row;
  }

  /** Asks the leader to start a run. The row is due, and was already removed. */
  void ask(WaitingMessage row) {
    Flow flow = row.flow();
    Schedule schedule = scheduleOf(flow.queue, row.message().traits().uniqueKey());
    if (schedule == null) {
      // The salvage of a damaged store has lost the rule.
      ended.end(flow.queue, row.message(), Ending.CANCELLED);
    } else if (!(row.isCancelledWithTenant() && waiting.endIfCancelled(row))) {
      Place later = new Place.Delayed(group.logTimeMicros() + ASK_AGAIN_MICROS, RowKind.SCHEDULE);
      waiting.put(flow, later, row.position(), row.message());
      group.entry.effect(new ScheduleDue(flow.queue.id, flow.tenant, row.message(), schedule));
    }
  }

  /** Starts or skips runs, and sets the next time of their schedules. */
  public RunSchedules.Outcome run(RunSchedules command) {
    MessageQueue queue = group.queue(command.queue());
    if (queue == null) {
      return new CommandOutcome.QueueNotFound();
    }
    int started = 0;
    int skipped = 0;
    for (RunSchedules.Answer answer : command.answers()) {
      Schedule schedule = scheduleOf(queue, answer.uniqueKey());
      if (schedule == null) {
        continue;
      }
      WaitingMessage row =
          waiting.find(queue, Objects.requireNonNull(uniqueKeys.find(queue, answer.uniqueKey())));
      boolean isExtra = schedule.requestedMicros() != 0;
      NewMessage run = schedule.isPaused() && !isExtra ? null : answer.run();
      if (!hasSameId(row, answer)
          || !hasSameTime(schedule, answer)
          || row.isCancelledWithTenant()
          || (run != null
              && !group.quotas.allowsTenant(queue, run.tenant(), command.tenantBytesMax()))) {
        continue;
      }
      Flow flow = run == null ? row.flow() : follow(row, run);
      if (run != null && !isExtra && isPostponed(flow, run)) {
        if (flow != row.flow()) {
          // Under its old tenant, the schedule would look overdue while the new one is paused.
          waiting.remove(row);
          waiting.put(flow, row.place(), group.entry.nextPosition(), row.message());
        }
        continue;
      }
      waiting.remove(row);
      Schedule.Runs runs = schedule.runs();
      if (run != null && isRunning(queue, answer.uniqueKey())) {
        runs = runs.afterSkip();
        skipped++;
      } else if (run != null) {
        start(flow, row.message(), run);
        runs =
            new Schedule.Runs(
                isExtra ? group.wallMillis() : schedule.plannedMillis(), runs.skipped(), 0);
        started++;
      }
      Schedule next = isExtra && run != null ? schedule.requestedAt(0) : next(schedule, answer);
      put(flow, group.entry.nextPosition(), row.message(), next.with(runs));
    }
    return new RunSchedules.Ran(started, skipped);
  }

  /**
   * Returns the flow of a run, to which its schedule moves if a script has chosen another tenant.
   * The restrictions on the schedules of bound API keys move with it.
   */
  private static Flow follow(WaitingMessage row, NewMessage run) {
    Flow flow = row.flow().queue.flowFor(run.tenant());
    if (flow != row.flow() && row.flow().limits.hasBoundSchedules()) {
      flow.limits.markBoundSchedule();
    }
    return flow;
  }

  /**
   * Whether a schedule of an untrusted tenant stays due, because its runs would use the disk for
   * ever: each would become a dead letter, or expire during its tenant's pause. A run that never
   * expires blocks later ones.
   */
  private static boolean isPostponed(Flow flow, NewMessage run) {
    if (!flow.limits.hasBoundSchedules()) {
      return false;
    }
    MessageQueue queue = flow.queue;
    return TenantStorage.checkDeadLetters(queue, run.tenant()) != null
        || (queue.tenantSettings.get(run.tenant()).isPaused()
            && ((Publication.Message) run.publication()).ttlMillis() > 0);
  }

  private static boolean hasSameId(WaitingMessage row, RunSchedules.Answer answer) {
    return row.message().id().equals(answer.schedule());
  }

  private static boolean hasSameTime(Schedule schedule, RunSchedules.Answer answer) {
    return schedule.askMicros() == answer.dueMicros();
  }

  /**
   * Whether a run has not ended. It may be one that was redriven, or of an earlier schedule with
   * this key.
   */
  private boolean isRunning(MessageQueue queue, String scheduleKey) {
    return uniqueKeys.find(queue, Schedule.runKeyOf(scheduleKey)) != null;
  }

  /** Publishes a run with its schedule's payload, whatever the backlog. */
  private void start(Flow flow, MessageMetadata schedule, NewMessage run) {
    MessageQueue queue = flow.queue;
    Bytes payload = group.reader.readPayload(queue.id, schedule.published()).orElseThrow();
    MessagePosition position = group.entry.nextPosition();
    group.changes.putPayload(
        queue.sum, new PayloadRecord(queue.id, position, payload), schedule.payloadHash());
    var options = (Publication.Message) run.publication(); // A run is always an ordinary message.
    keyedMessages.publish(
        flow,
        run.metadata().publishedAt(position, schedule.payloadHash()),
        new Publication.Message(
            options.delayMillis(),
            options.ttlMillis(),
            Schedule.runKeyOf(schedule.traits().uniqueKey()),
            0));
    group.report(ActivityListener.Event.PUBLISHED, flow, "");
  }

  /** An interval keeps its phase. Times that were missed in an outage are left out. */
  private Schedule next(Schedule schedule, RunSchedules.Answer answer) {
    long now = group.logTimeMicros();
    if (!schedule.rule().isInterval()) {
      return schedule.dueAt(now + answer.delayMillis() * 1_000, answer.nextMillis());
    }
    long every = schedule.rule().everyMillis();
    long millis = ((now - schedule.dueMicros()) / (every * 1_000) + 1) * every;
    long dueMicros = schedule.dueMicros() + millis * 1_000;
    return schedule.dueAt(
        dueMicros, group.wallMillisAt(dueMicros) - schedule.rule().offsetMillis());
  }

  private void put(
      Flow flow, MessagePosition position, MessageMetadata message, Schedule schedule) {
    long dueMicros = Math.max(group.logTimeMicros(), schedule.askMicros());
    waiting.put(flow, new Place.Delayed(dueMicros, RowKind.SCHEDULE), position, message);
    uniqueKeys.setState(flow.queue, message.traits().uniqueKey(), schedule);
  }

  private @Nullable Schedule scheduleOf(MessageQueue queue, String uniqueKey) {
    UniqueKeyIndex.Holder holder = uniqueKeys.find(queue, uniqueKey);
    UniqueKeyState state = holder == null ? UniqueKeyState.NONE : holder.record().state();
    return state instanceof Schedule schedule ? schedule : null;
  }
}
