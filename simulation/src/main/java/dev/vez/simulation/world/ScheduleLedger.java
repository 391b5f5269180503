package dev.vez.simulation.world;

import dev.vez.domain.command.BecomeLeader;
import dev.vez.domain.command.CancelMessages;
import dev.vez.domain.command.ChangeSchedule;
import dev.vez.domain.command.DeclareSchedules;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.command.RunSchedules;
import dev.vez.domain.command.SetClockOffset;
import dev.vez.domain.hash.XxHash64;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.JobRef;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.message.Publication;
import dev.vez.domain.message.Recurrence;
import dev.vez.domain.message.RowKind;
import dev.vez.domain.record.DelayedMessageRecord;
import dev.vez.domain.record.FlowRecord;
import dev.vez.domain.record.GroupRecord;
import dev.vez.domain.record.JobDetails;
import dev.vez.domain.record.JobRecord;
import dev.vez.domain.record.LaneMessageRecord;
import dev.vez.domain.record.LeaseRecord;
import dev.vez.domain.record.MessageRecord;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.PayloadRecord;
import dev.vez.domain.record.QueueRecord;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.SchedulesRecord;
import dev.vez.domain.record.StateRecord;
import dev.vez.domain.record.Sweep;
import dev.vez.domain.statemachine.MachineVersion;
import dev.vez.ports.storage.RecordImage;
import dev.vez.simulation.audit.Event.Misstep;
import dev.vez.simulation.audit.Invariant;
import dev.vez.simulation.world.CatalogueReading.Executed;
import dev.vez.simulation.world.PublishReading.QueueKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Follows recurring schedules and their declarations entry by entry. It derives what the commands
 * of an entry must do to each schedule, and compares that with what the entry has written.
 */
final class ScheduleLedger {

  private static final long ASK_AGAIN_MICROS = 10_000_000;
  private static final long HOLD_MICROS = 120_000_000;

  /** The only cron expression of the workload matches every minute. */
  private static final long CRON_MILLIS = 60_000;

  /** What a schedule should be. */
  private record Plan(
      MessageId id,
      long payloadHash,
      boolean isDeclared,
      Recurrence rule,
      long dueMicros,
      long requestedMicros,
      long skipped) {
    long askMicros() {
      return requestedMicros == 0 ? dueMicros : requestedMicros;
    }

    Plan with(long newDueMicros, long newRequestedMicros, long newlySkipped) {
      return new Plan(
          id,
          payloadHash,
          isDeclared,
          rule,
          newDueMicros,
          newRequestedMicros,
          skipped + newlySkipped);
    }
  }

  /** A schedule in the store. */
  private record Stored(DelayedMessageRecord row, JobDetails.Schedule details) {
    Plan plan() {
      MessageMetadata message = row.message();
      return new Plan(
          message.id(),
          message.payloadHash(),
          message.traits().isDeclared(),
          details.rule(),
          details.dueMicros(),
          details.requestedMicros(),
          details.runs().skipped());
    }
  }

  /** The declarations of a queue, as the commands describe them. */
  private static final class Declarations {
    final List<Long> oldestFirst = new ArrayList<>();
    long current;
    long renewedMicros;
    List<String> keys = List.of();
  }

  private final Map<QueueId, Declarations> declarations = new HashMap<>();
  private long leaderSinceMicros;
  private long clockOffsetMillis;
  private int machineVersion;

  private final Map<RecordKey, DelayedMessageRecord> rows = new LinkedHashMap<>();
  private final Map<MessageId, JobDetails.Schedule> details = new HashMap<>();
  private final Map<QueueId, SchedulesRecord> registries = new HashMap<>();
  private final Set<RecordKey> payloads = new HashSet<>();
  private final Map<QueueId, Sweep> cancellations = new HashMap<>();

  /** The runs that have been unfinished at any point of the current entry, by their payloads. */
  private final Map<RecordKey.OfPayload, MessageMetadata> runs = new HashMap<>();

  private final List<Misstep> missteps = new ArrayList<>();
  private long index;
  private long nowMicros;

  /** Starts from the contents of a store. */
  ScheduleLedger(RecordImage image) {
    image.all().forEach(this::put);
    image.all().forEach(this::restore);
  }

  /** Reads what is later derived from the commands. */
  private void restore(StateRecord record) {
    if (record instanceof SchedulesRecord stored) {
      Declarations ofQueue = declarations.computeIfAbsent(stored.queue(), _ -> new Declarations());
      ofQueue.oldestFirst.addAll(stored.declarations());
      ofQueue.current = stored.current();
      ofQueue.renewedMicros = stored.renewedMicros();
      ofQueue.keys = stored.uniqueKeys();
    } else if (record instanceof GroupRecord group) {
      clockOffsetMillis = group.clockOffsetMillis();
      leaderSinceMicros = group.leaderSinceMicros();
    }
  }

  /** Whether any schedule exists. */
  boolean hasSchedules() {
    return !rows.isEmpty();
  }

  /** Evaluates an entry, and returns its violations. Adds cancelled runs to {@code published}. */
  List<Misstep> follow(
      long newIndex,
      List<Mutation> mutations,
      List<Executed> commands,
      PublishReading published,
      long logTimeMicros) {
    index = newIndex;
    nowMicros = logTimeMicros;
    missteps.clear();
    commands.forEach(this::judgeVersion);
    Entry entry = new Entry(published);
    mutations.forEach(entry::write);
    commands.forEach(entry::execute);
    entry.judge(mutations);
    runs.keySet().retainAll(payloads);
    return List.copyOf(missteps);
  }

  private void put(StateRecord record) {
    switch (record) {
      case JobRecord job when job.details() instanceof JobDetails.Schedule schedule ->
          details.put(job.id(), schedule);
      case SchedulesRecord registry -> registries.put(registry.queue(), registry);
      case GroupRecord group -> machineVersion = group.machineVersion();
      case PayloadRecord payload -> payloads.add(payload.key());
      case DelayedMessageRecord row when row.kind() == RowKind.SCHEDULE -> rows.put(row.key(), row);
      case DelayedMessageRecord row -> putRun(row.queue(), row.message());
      case MessageRecord row -> putRun(row.queue(), row.message());
      case LaneMessageRecord row -> putRun(row.queue(), row.message());
      case LeaseRecord row -> putRun(row.queue(), row.message());
      case QueueRecord queue ->
          cancellations.compute(queue.id(), (_, _) -> StopRules.cancellationIn(queue));
      default -> {}
    }
  }

  private void putRun(QueueId queue, MessageMetadata message) {
    if (JobDetails.Schedule.isRunKey(message.traits().uniqueKey())) {
      runs.put(new RecordKey.OfPayload(queue, message.published()), message);
    }
  }

  private Map<QueueKey, Stored> stored() {
    Map<QueueKey, Stored> all = new LinkedHashMap<>();
    for (DelayedMessageRecord row : rows.values()) {
      all.put(
          new QueueKey(row.queue(), row.message().traits().uniqueKey()),
          new Stored(row, Objects.requireNonNull(details.get(row.message().id()))));
    }
    return all;
  }

  /** Returns the paused keys, with or without a schedule. */
  private Set<QueueKey> storedPauses(Map<QueueKey, Stored> schedules) {
    Set<QueueKey> paused = new HashSet<>(schedules.keySet());
    paused.removeIf(key -> !Objects.requireNonNull(schedules.get(key)).details().isPaused());
    registries.forEach(
        (queue, it) -> it.pausedKeys().forEach(key -> paused.add(new QueueKey(queue, key))));
    return paused;
  }

  /** Simulated nodes share their codecs, so they cannot notice a field that is too new for them. */
  private void judgeVersion(Executed executed) {
    List<NewMessage> messages =
        switch (executed.command()) {
          case PublishMessages publish -> publish.messages();
          case DeclareSchedules declare -> declare.schedules();
          default -> List.of();
        };
    for (NewMessage message : messages) {
      if (machineVersion < MachineVersion.JITTER_AND_LAST_DAY
          && message.publication() instanceof Publication.Schedule it
          && it.rule().jitterMillis() > 0) {
        misstep(
            Invariant.READABLE_BY_OLD_NODES,
            "jitter in machine version " + machineVersion + ": " + it);
      }
    }
  }

  private void judgeTimer(FlowRecord flow) {
    for (DelayedMessageRecord row : rows.values()) {
      if (row.queue().equals(flow.queue())
          && row.tenant().equals(flow.tenant())
          && (flow.delayedFromMicros() == 0 || flow.delayedFromMicros() > row.dueMicros())) {
        misstep(Invariant.SCHEDULES_ON_TIME, "the timer of " + flow + " misses " + row);
      }
    }
  }

  private void misstep(Invariant invariant, String what) {
    missteps.add(new Misstep(index, invariant, what + " at " + nowMicros + " us"));
  }

  /** The evaluation of one entry. */
  private final class Entry {
    private final PublishReading published;
    private final Map<QueueId, Sweep> earlierCancellations = new HashMap<>(cancellations);
    private final Map<QueueKey, Stored> before = stored();
    private final Set<QueueKey> paused = storedPauses(before);
    private final Map<QueueKey, Plan> plans = new LinkedHashMap<>();

    /** The schedules that the entry has stored again, which outdates the leader's answers. */
    private final Set<QueueKey> changed = new HashSet<>();

    /** The schedules that should have started a run. A later cancellation may have hidden it. */
    private final Set<QueueKey> idle = new LinkedHashSet<>();

    Entry(PublishReading published) {
      this.published = published;
      before.forEach((key, schedule) -> plans.put(key, schedule.plan()));
    }

    /** The workload deletes no queue that has schedules. */
    void write(Mutation mutation) {
      if (mutation instanceof Mutation.Put(StateRecord record, _)) {
        put(record);
      } else if (mutation instanceof Mutation.Remove(RecordKey.OfSchedules(var queue))) {
        registries.remove(queue);
      } else if (mutation instanceof Mutation.Remove(RecordKey key)) {
        rows.remove(key);
        payloads.remove(key);
      }
    }

    void execute(Executed executed) {
      switch (executed.command()) {
        case PublishMessages publish ->
            publish.messages().stream()
                .filter(published::hasWritten)
                .forEach(message -> publish(publish.queue(), message, /* isDeclared= */ false));
        case DeclareSchedules declare -> declare(declare);
        case CancelMessages(var queue, var jobs) -> jobs.forEach(job -> cancel(queue, job));
        case ChangeSchedule(var queue, var key, var action) ->
            change(new QueueKey(queue, key), action);
        case SetClockOffset(var millis) -> clockOffsetMillis = millis;
        case BecomeLeader _ -> leaderSinceMicros = nowMicros;
        case RunSchedules(var queue, var answers, _) ->
            answers.forEach(answer -> run(new QueueKey(queue, answer.uniqueKey()), answer));
        default -> {}
      }
    }

    /** Only schedules use the declared keys, so no declaration is rejected. */
    private void declare(DeclareSchedules command) {
      Declarations known = declarations.computeIfAbsent(command.queue(), _ -> new Declarations());
      Long hash = command.hash();
      if (command.mode() == DeclareSchedules.Mode.FORCE) {
        known.oldestFirst.remove(hash);
      } else if (command.hash() == known.current) {
        known.renewedMicros = nowMicros;
        return;
      } else if (command.mode() == DeclareSchedules.Mode.RENEW
          || (nowMicros - Math.max(known.renewedMicros, leaderSinceMicros) < HOLD_MICROS
              && known.oldestFirst.stream()
                  .takeWhile(it -> it != known.current)
                  .anyMatch(hash::equals))) {
        return;
      }
      if (!known.oldestFirst.contains(hash)) {
        known.oldestFirst.add(hash);
      }
      known.current = hash;
      known.renewedMicros = nowMicros;
      List<String> keys =
          command.schedules().stream().map(it -> it.publication().uniqueKey()).toList();
      known.keys.stream()
          .filter(key -> !keys.contains(key))
          .forEach(key -> plans.remove(new QueueKey(command.queue(), key)));
      known.keys = keys;
      command.schedules().forEach(it -> publish(command.queue(), it, /* isDeclared= */ true));
    }

    private void publish(QueueId queue, NewMessage message, boolean isDeclared) {
      if (!(message.publication() instanceof Publication.Schedule schedule)) {
        return;
      }
      QueueKey key = new QueueKey(queue, schedule.uniqueKey());
      Plan earlier = plans.get(key);
      Recurrence rule = schedule.rule();
      long hash = XxHash64.of(message.payload());
      if (earlier == null || earlier.payloadHash() != hash || !earlier.rule().equals(rule)) {
        changed.add(key);
      }
      plans.put(
          key,
          new Plan(
              earlier == null ? message.id() : earlier.id(),
              hash,
              isDeclared,
              rule,
              plannedMicros(earlier, schedule) + rule.offsetMillis() * 1_000,
              earlier == null ? 0 : earlier.requestedMicros(),
              earlier == null ? 0 : earlier.skipped()));
    }

    /**
     * The next run stays if the times are the same, or if its time has passed. A new interval
     * counts from the last run, if there was one.
     */
    private long plannedMicros(@Nullable Plan earlier, Publication.Schedule schedule) {
      Recurrence rule = schedule.rule();
      long delayMillis = schedule.firstDelayMillis();
      if (earlier != null) {
        long planned = earlier.dueMicros() - earlier.rule().offsetMillis() * 1_000;
        if (planned <= nowMicros || earlier.rule().everyMillis() == rule.everyMillis()) {
          return planned;
        }
        JobDetails.Schedule stored = details.get(earlier.id());
        long lastMillis = stored == null ? 0 : stored.runs().lastMillis();
        if (lastMillis > 0 && rule.isInterval()) {
          long sinceMillis = Math.max(0, nowMicros / 1_000 + clockOffsetMillis - lastMillis);
          delayMillis = Math.max(0, rule.everyMillis() - sinceMillis);
        }
      }
      return nowMicros + delayMillis * 1_000;
    }

    private void cancel(QueueId queue, JobRef job) {
      QueueKey key = new QueueKey(queue, job.uniqueKey());
      for (Map.Entry<QueueKey, Plan> each : plans.entrySet()) {
        Stored stored = before.get(each.getKey());
        if (stored != null
            && each.getValue().id().equals(job.id())
            && PublishReading.names(job, stored.row().message())) {
          key = each.getKey();
        }
      }
      Plan plan = plans.get(key);
      if (!key.uniqueKey().isEmpty() && (plan == null || !plan.isDeclared())) {
        plans.remove(key);
        idle.remove(key);
        published.cancelRun(runKeyOf(key), plan != null && !isUncertain(queue));
      }
    }

    private void change(QueueKey key, ChangeSchedule.Action action) {
      Plan plan = plans.get(key);
      if (action == ChangeSchedule.Action.RESUME) {
        paused.remove(key);
      } else if (plan != null && action == ChangeSchedule.Action.PAUSE) {
        paused.add(key);
      } else if (plan != null && plan.requestedMicros() == 0) {
        // A run that has started or ended in this entry may have done so before or after the
        // command.
        JobDetails.Schedule stored = details.get(plan.id());
        boolean isFree =
            runsOf(key).allMatch(it -> it.getKey().published().index() != index && isUnfinished(it))
                ? runsOf(key).findAny().isEmpty()
                : stored != null && stored.requestedMicros() != 0;
        if (isFree) {
          plans.put(key, plan.with(plan.dueMicros(), nowMicros, 0));
        }
      }
    }

    private static QueueKey runKeyOf(QueueKey schedule) {
      return new QueueKey(schedule.queue(), JobDetails.Schedule.runKeyOf(schedule.uniqueKey()));
    }

    private Stream<Map.Entry<RecordKey.OfPayload, MessageMetadata>> runsOf(QueueKey schedule) {
      QueueKey key = runKeyOf(schedule);
      return runs.entrySet().stream()
          .filter(
              it ->
                  key.equals(
                      new QueueKey(it.getKey().queue(), it.getValue().traits().uniqueKey())));
    }

    /** A redriven run takes the place of one that has expired, but was not removed yet. */
    private boolean isUnfinished(Map.Entry<RecordKey.OfPayload, MessageMetadata> run) {
      return payloads.contains(run.getKey()) && !run.getValue().traits().hasExpired(nowMicros);
    }

    private void run(QueueKey key, RunSchedules.Answer answer) {
      Plan plan = plans.get(key);
      Stored stored = before.get(key);
      NewMessage run = answer.run();
      MessageId id = run == null ? null : run.id();
      boolean isStarted =
          runsOf(key)
              .anyMatch(
                  it -> it.getValue().id().equals(id) && it.getKey().published().index() == index);
      if (plan == null
          || stored == null
          || changed.contains(key)
          || !stored.row().message().published().equals(answer.version())
          || plan.askMicros() != answer.dueMicros()
          || isCancelled(stored)) {
        if (isStarted) {
          misstep(Invariant.SCHEDULES_ON_TIME, "an outdated answer has started a run: " + answer);
        }
        return;
      }
      boolean isExtra = plan.requestedMicros() != 0;
      boolean isOmitted = paused.contains(key) && !isExtra;
      long tooOld = isExtra || isOmitted ? 0 : tooOld(plan);
      var others = runsOf(key).filter(it -> !it.getValue().id().equals(id)).toList();
      if (nowMicros < plan.askMicros()) {
        misstep(Invariant.SCHEDULES_ON_TIME, "a run is early: " + plan);
      } else if (isStarted && others.stream().anyMatch(this::isUnfinished)) {
        misstep(Invariant.SCHEDULES_ON_TIME, "a run overlaps the previous one: " + plan);
      } else if (isStarted && (isOmitted || tooOld > 0)) {
        misstep(Invariant.PLANNED_TIMES_COUNTED, "a paused or too old time has got a run: " + plan);
      } else if (run != null && !isStarted && others.isEmpty() && !isOmitted && tooOld == 0) {
        idle.add(key);
      }
      if (isExtra) {
        plans.put(key, plan.with(plan.dueMicros(), 0, isStarted ? 0 : 1));
        return;
      }
      long lateMicros = nowMicros - plan.dueMicros();
      boolean catchesUp = plan.rule().catchUpMillis() > 0 && !isOmitted;
      if (catchesUp
          && run != null
          && !isStarted
          && lateMicros <= plan.rule().catchUpMillis() * 1_000) {
        return; // It waits for the unfinished run.
      }
      long everyMicros = plan.rule().everyMillis() * 1_000;
      long passed;
      long dueMicros;
      if (plan.rule().isInterval()) {
        passed = catchesUp ? Math.max(1, tooOld) : 1 + lateMicros / everyMicros;
        dueMicros = plan.dueMicros() + passed * everyMicros;
      } else {
        passed = answer.nextMillis() / CRON_MILLIS - stored.details().plannedMillis() / CRON_MILLIS;

        dueMicros = Math.max(1, nowMicros + answer.delayMillis() * 1_000);
      }
      plans.put(key, plan.with(dueMicros, 0, passed - (isStarted ? 1 : 0)));
    }

    /** Counts the times of an interval that are too old to catch up, except for the last one. */
    private long tooOld(Plan plan) {
      Recurrence rule = plan.rule();
      long everyMicros = rule.everyMillis() * 1_000;
      long oldestMicros = nowMicros - rule.catchUpMillis() * 1_000;
      return rule.isInterval() && rule.catchUpMillis() > 0
          ? LongStream.iterate(
                  plan.dueMicros(),
                  it -> it < oldestMicros && it + everyMicros <= nowMicros,
                  it -> it + everyMicros)
              .count()
          : 0;
    }

    /** Whether an earlier entry has begun to cancel the tenant of a schedule. */
    private boolean isCancelled(Stored schedule) {
      DelayedMessageRecord row = schedule.row();
      Sweep cancellation = earlierCancellations.get(row.queue());
      return cancellation != null
          && !row.message().traits().isDeclared()
          && row.tenant().equals(cancellation.tenant())
          && cancellation.isAfter(row.position());
    }

    /** Whether the entry may have removed schedules and runs that no command names. */
    private boolean isUncertain(QueueId queue) {
      return earlierCancellations.containsKey(queue) || cancellations.containsKey(queue);
    }

    void judge(List<Mutation> mutations) {
      declarations.forEach(
          (queue, known) -> {
            SchedulesRecord registry = registries.getOrDefault(queue, SchedulesRecord.empty(queue));
            if (registry.current() != known.current) {
              misstep(
                  Invariant.NEWEST_DECLARATION_APPLIES,
                  "declaration " + known.current + " should apply: " + registry);
            }
          });
      Map<QueueKey, Stored> now = stored();
      Set<QueueKey> pauses = storedPauses(now);
      Stream.of(plans.keySet(), now.keySet(), paused, pauses)
          .flatMap(Set::stream)
          .distinct()
          .forEach(key -> judge(key, now.get(key), pauses.contains(key)));
      for (Mutation mutation : mutations) {
        if (mutation instanceof Mutation.Put(FlowRecord flow, _)) {
          judgeTimer(flow);
        } else if (mutation instanceof Mutation.Put(LeaseRecord lease, _)
            && lease.id().index() == index) {
          QueueKey key = new QueueKey(lease.queue(), lease.message().traits().uniqueKey());
          if (now.entrySet().stream()
              .anyMatch(
                  it ->
                      runKeyOf(it.getKey()).equals(key)
                          && it.getValue().plan().payloadHash() != lease.message().payloadHash())) {
            misstep(Invariant.SCHEDULES_ON_TIME, "a run has an outdated content: " + lease);
          }
        }
      }
    }

    private void judge(QueueKey key, @Nullable Stored now, boolean isPaused) {
      Plan plan = plans.get(key);
      Plan actual = now == null ? null : now.plan();
      if (isUncertain(key.queue())) {
        if (plan != null && plan.isDeclared() && actual == null) {
          misstep(Invariant.NEWEST_DECLARATION_APPLIES, "a declared schedule has ended: " + plan);
        }
      } else if (!Objects.equals(plan, actual) || isPaused != paused.contains(key)) {
        misstep(
            plan != null && actual != null && plan.skipped() != actual.skipped()
                ? Invariant.PLANNED_TIMES_COUNTED
                : Invariant.SCHEDULES_ON_TIME,
            "%s should be %s (paused: %s), but is %s"
                .formatted(key, plan, paused.contains(key), now));
      } else if (idle.contains(key)) {
        misstep(Invariant.PLANNED_TIMES_COUNTED, "a run was skipped without a cause: " + plan);
      } else if (now != null
          && now.row().dueMicros()
              > Math.max(now.plan().askMicros(), nowMicros + ASK_AGAIN_MICROS)) {
        misstep(Invariant.SCHEDULES_ON_TIME, "a schedule was postponed: " + now);
      }
    }
  }
}
