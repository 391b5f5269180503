package dev.vez.domain.queue.lifecycle;

import dev.vez.domain.command.ChangeMessage;
import dev.vez.domain.command.ChangeSchedule;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.RunSchedules;
import dev.vez.domain.effect.ScheduleDue;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.MessageTraits;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.message.Place;
import dev.vez.domain.message.Publication;
import dev.vez.domain.message.RowKind;
import dev.vez.domain.queue.state.Flow;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.queue.state.TenantStorage;
import dev.vez.domain.queue.stats.ActivityListener;
import dev.vez.domain.record.JobDetails.Schedule;
import dev.vez.domain.record.PayloadRecord;
import dev.vez.domain.record.RecordKey;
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
  private final JobIndex jobs;
  private final EndedMessages ended;
  private final KeyedMessages keyedMessages;
  private final ScheduleRegistry registry;
  private final RunContents contents;

  public Schedules(
      GroupState group,
      WaitingMessages waiting,
      JobIndex jobs,
      EndedMessages ended,
      KeyedMessages keyedMessages,
      ScheduleRegistry registry,
      RunContents contents) {
    this.group = group;
    this.waiting = waiting;
    this.jobs = jobs;
    this.ended = ended;
    this.keyedMessages = keyedMessages;
    this.registry = registry;
    this.contents = contents;
  }

  /**
   * Creates or changes a schedule whose payload is already written. A changed schedule keeps its ID
   * and its unfinished run. It also keeps the planned time of its next run if the times of its rule
   * are the same, or if that time has passed.
   *
   * @return the ID of the schedule
   */
  public MessageId publish(
      Flow flow, MessageMetadata message, Publication.Schedule publication, Bytes content) {
    MessageQueue queue = flow.queue;
    String key = publication.uniqueKey();
    WaitingMessage row = keyedMessages.freeKey(queue, key);
    Schedule earlier = row == null ? null : scheduleOf(queue, key);
    Schedule schedule =
        new Schedule(
            publication.rule(),
            publication.ttlMillis(),
            group.logTimeMicros()
                + (publication.firstDelayMillis() + publication.rule().offsetMillis()) * 1_000,
            message.publishedAtMillis() + publication.firstDelayMillis(),
            earlier == null ? Schedule.Runs.NONE : earlier.runs(),
            earlier == null ? registry.takePause(queue.id, key) : earlier.isPaused(),
            earlier == null ? 0 : earlier.requestedMicros());
    if (earlier != null) {
      if (earlier.rule().hasSameTimes(publication.rule())
          || earlier.plannedMicros() <= group.logTimeMicros()) {
        schedule = schedule.plannedAt(earlier.plannedMicros(), earlier.plannedMillis());
      } else if (publication.rule().isInterval() && earlier.runs().lastMillis() > 0) {
        schedule = afterLastRun(schedule);
      }
    }
    MessageMetadata stored =
        message.with(new MessageTraits(key, 0, 0).withTracking(message.traits().tracking()));
    if (row == null) {
      jobs.add(queue, stored);
    } else {
      waiting.remove(row);
      ended.removeOutdatedPayload(queue, row.message());
      stored = stored.withContent(row.message().id(), stored.payloadHash());
    }
    contents.published(queue, stored, content);
    put(flow, stored.published(), stored, schedule);
    return stored.id();
  }

  /** Counts a new interval from the last run. If that time has passed, the schedule is due now. */
  private Schedule afterLastRun(Schedule schedule) {
    long every = schedule.rule().everyMillis();
    long millis = Math.clamp(schedule.runs().lastMillis() + every - group.wallMillis(), 0L, every);
    return schedule.plannedAt(group.logTimeMicros() + millis * 1_000, group.wallMillis() + millis);
  }

  /** Whether a queue already has this declared schedule, with the same rule and content. */
  public boolean isUnchanged(
      MessageQueue queue, Publication.Schedule publication, long payloadHash) {
    WaitingMessage row = find(queue, publication.uniqueKey());
    Schedule schedule = scheduleOf(queue, publication.uniqueKey());
    return row != null
        && schedule != null
        && row.message().traits().isDeclared()
        && row.message().payloadHash() == payloadHash
        && schedule.rule().equals(publication.rule())
        && schedule.ttlMillis() == publication.ttlMillis();
  }

  /** Ends the declared schedule with a key, but not its run. Returns false if there is none. */
  public boolean undeclare(MessageQueue queue, String uniqueKey) {
    WaitingMessage row = find(queue, uniqueKey);
    if (row == null || !row.message().traits().isDeclared()) {
      return false;
    }
    waiting.end(row, Ending.CANCELLED);
    return true;
  }

  /** Runs a schedule now, pauses it or resumes it. */
  public ChangeMessage.Outcome change(ChangeSchedule command) {
    String key = command.uniqueKey();
    MessageQueue queue = group.queue(command.queue());
    WaitingMessage row = queue == null ? null : find(queue, key);
    Schedule schedule = queue == null ? null : scheduleOf(queue, key);
    if (row == null || schedule == null) {
      return command.action() == ChangeSchedule.Action.RESUME
              && queue != null
              && registry.takePause(queue.id, key)
          ? new ChangeMessage.Changed()
          : new ChangeMessage.NotFound();
    }
    if (command.action() == ChangeSchedule.Action.RUN_NOW) {
      return runNow(row, key, schedule);
    }
    Schedule changed = schedule.withPaused(command.action() == ChangeSchedule.Action.PAUSE);
    jobs.setDetails(row.flow().queue, row.message().id(), changed);
    askAtOnceIfBehind(row, changed);
    return new ChangeMessage.Changed();
  }

  /** Requests a run now. If the current run is delayed, ends its delay instead. */
  private ChangeMessage.Outcome runNow(WaitingMessage row, String key, Schedule schedule) {
    MessageQueue queue = row.flow().queue;
    JobIndex.Job run = jobs.newest(queue, Schedule.runKeyOf(key));
    if (run != null) {
      WaitingMessage delayed =
          queue.leaseOf(run.record()) == null ? waiting.find(queue, run) : null;
      if (delayed == null || !waiting.isDelayed(delayed)) {
        return new ChangeMessage.NotApplicable();
      }
      waiting.endDelay(delayed);
    } else if (schedule.requestedMicros() == 0) {
      waiting.remove(row);
      put(
          row.flow(),
          group.entry.nextPosition(),
          row.message(),
          schedule.requestedAt(group.logTimeMicros()));
    }
    return new ChangeMessage.Changed();
  }

  /** Lets the schedules that are catching up continue, if the entry has ended their runs. */
  public void continueCatchingUp() {
    while (!ended.idleSchedules.isEmpty()) {
      RecordKey.OfUniqueKey key = ended.idleSchedules.removeFirst();
      MessageQueue queue = group.queue(key.queue());
      Schedule schedule = queue == null ? null : scheduleOf(queue, key.uniqueKey());
      WaitingMessage row =
          queue != null && schedule != null && schedule.catchesUp()
              ? find(queue, key.uniqueKey())
              : null;
      if (row != null && schedule != null) {
        askAtOnceIfBehind(row, schedule);
      }
    }
  }

  private void askAtOnceIfBehind(WaitingMessage row, Schedule schedule) {
    long now = group.logTimeMicros();
    if (schedule.rule().catchUpMillis() > 0
        && schedule.dueMicros() <= now
        && row.place().micros() > now) {
      waiting.remove(row);
      put(row.flow(), group.entry.nextPosition(), row.message(), schedule);
    }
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
      ended.end(flow, row.message(), Ending.CANCELLED);
    } else if (!waiting.endIfCancelled(row)) {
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
    long skipped = 0;
    for (RunSchedules.Answer answer : command.answers()) {
      Schedule schedule = scheduleOf(queue, answer.uniqueKey());
      WaitingMessage row = find(queue, answer.uniqueKey());
      if (schedule == null
          || row == null
          || !row.message().published().equals(answer.version())
          || schedule.askMicros() != answer.dueMicros()
          || (schedule.requestedMicros() != 0 && answer.run() == null)) {
        continue;
      }
      NewMessage run = schedule.isPaused() && schedule.requestedMicros() == 0 ? null : answer.run();
      if (run != null
          && !group.quotas.allowsTenant(queue, run.tenant(), command.tenantBytesMax())) {
        continue;
      }
      Flow flow = run == null ? row.flow() : follow(row, run);
      boolean isRunning = jobs.newest(queue, Schedule.runKeyOf(answer.uniqueKey())) != null;
      Step step = stepOf(schedule, answer, isRunning);
      if (step == null
          || (run != null && schedule.requestedMicros() == 0 && isPostponed(flow, run))) {
        if (flow != row.flow()) {
          // Under its old tenant, the schedule would look overdue while the new one is paused.
          waiting.remove(row);
          waiting.put(flow, row.place(), group.entry.nextPosition(), row.message());
        }
        continue;
      }
      waiting.remove(row);
      if (step.startsRun()) {
        start(flow, row.message(), Objects.requireNonNull(run));
        started++;
      }
      skipped += step.next().runs().skipped() - schedule.runs().skipped();
      put(flow, group.entry.nextPosition(), row.message(), step.next());
    }
    return new RunSchedules.Ran(started, skipped);
  }

  /** What a due schedule does. Each planned time that it passes starts a run, or is skipped. */
  private record Step(boolean startsRun, Schedule next) {}

  /** Returns null if the schedule stays due, until its unfinished run has ended. */
  private @Nullable Step stepOf(Schedule schedule, RunSchedules.Answer answer, boolean isRunning) {
    Schedule.Runs runs = schedule.runs();
    if (schedule.requestedMicros() != 0) {
      return new Step(
          !isRunning,
          schedule
              .requestedAt(0)
              .with(
                  isRunning
                      ? runs.afterSkips(1, true)
                      : new Schedule.Runs(group.wallMillis(), runs.skipped(), 0)));
    }
    long lateMicros = group.logTimeMicros() - schedule.dueMicros();
    long windowMicros = schedule.rule().catchUpMillis() * 1_000;
    long everyMicros = schedule.rule().everyMillis() * 1_000;
    boolean isInterval = schedule.rule().isInterval();
    long missed = isInterval ? lateMicros / everyMicros : answer.missed();
    // The last time that has passed always gets a run, as it would without catching up.
    long tooOld =
        isInterval && schedule.catchesUp()
            ? Math.clamp(Math.ceilDiv(lateMicros - windowMicros, everyMicros), 0, missed)
            : 0;
    if (answer.run() == null || tooOld > 0) {
      long count = isInterval ? tooOld : missed;
      return new Step(
          false, advance(schedule, answer, count).with(runs.afterSkips(count, isRunning)));
    }
    if (schedule.catchesUp()) {
      if (isRunning && lateMicros <= windowMicros) {
        return null;
      }
      missed = isInterval ? 0 : missed;
    }
    Schedule next = advance(schedule, answer, 1 + missed);
    return isRunning || schedule.isPaused()
        ? new Step(false, next.with(runs.afterSkips(1 + missed, !schedule.isPaused())))
        : new Step(
            true,
            next.with(new Schedule.Runs(schedule.plannedMillis(), runs.skipped() + missed, 0)));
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
        run.with(Objects.requireNonNull(schedule.traits().tracking()).undeclared())
            .metadata()
            .publishedAt(position, schedule.payloadHash()),
        new Publication.Message(
            options.delayMillis(),
            options.ttlMillis(),
            Schedule.runKeyOf(schedule.traits().uniqueKey()),
            0));
    group.report(ActivityListener.Event.PUBLISHED, flow, "");
  }

  /** Passes planned times. An interval keeps its phase; for cron, the leader has counted them. */
  private Schedule advance(Schedule schedule, RunSchedules.Answer answer, long times) {
    if (!schedule.rule().isInterval()) {
      long dueMicros = Math.max(1, group.logTimeMicros() + answer.delayMillis() * 1_000);
      return schedule.dueAt(dueMicros, answer.nextMillis());
    }
    long dueMicros = schedule.dueMicros() + times * schedule.rule().everyMillis() * 1_000;
    return schedule.dueAt(
        dueMicros, group.wallMillisAt(dueMicros) - schedule.rule().offsetMillis());
  }

  private void put(
      Flow flow, MessagePosition position, MessageMetadata message, Schedule schedule) {
    long dueMicros = Math.max(group.logTimeMicros(), schedule.askMicros());
    waiting.put(flow, new Place.Delayed(dueMicros, RowKind.SCHEDULE), position, message);
    jobs.setDetails(flow.queue, message.id(), schedule);
  }

  private @Nullable Schedule scheduleOf(MessageQueue queue, String uniqueKey) {
    JobIndex.Job job = jobs.newest(queue, uniqueKey);
    return job != null && job.record().details() instanceof Schedule schedule ? schedule : null;
  }
}
