package dev.vez.simulation.world;

import dev.vez.domain.command.CancelMessages;
import dev.vez.domain.command.ChangeSchedule;
import dev.vez.domain.command.DeclareSchedules;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.command.RunSchedules;
import dev.vez.domain.command.SetClockOffset;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.message.Publication;
import dev.vez.domain.message.Recurrence;
import dev.vez.domain.message.RowKind;
import dev.vez.domain.record.DeclaredSchedulesRecord;
import dev.vez.domain.record.DelayedMessageRecord;
import dev.vez.domain.record.FlowRecord;
import dev.vez.domain.record.GroupRecord;
import dev.vez.domain.record.LaneMessageRecord;
import dev.vez.domain.record.LeaseRecord;
import dev.vez.domain.record.MessageRecord;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.PayloadRecord;
import dev.vez.domain.record.QueueRecord;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.StateRecord;
import dev.vez.domain.record.Sweep;
import dev.vez.domain.record.UniqueKeyRecord;
import dev.vez.domain.record.UniqueKeyState;
import dev.vez.domain.statemachine.MachineVersion;
import dev.vez.ports.storage.RecordImage;
import dev.vez.simulation.audit.Event.Misstep;
import dev.vez.simulation.audit.Invariant;
import dev.vez.simulation.world.CatalogueReading.Executed;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Follows recurring schedules and kept outcomes entry by entry. It derives what the commands of an
 * entry must do to each name, and compares that with what the entry has written.
 */
final class UniqueKeyLedger {

  private static final long ASK_AGAIN_MICROS = 10_000_000;

  /** What a schedule should be. */
  private record Plan(
      MessageId id, Recurrence rule, long dueMicros, boolean isPaused, long requestedMicros) {
    long askMicros() {
      return requestedMicros == 0 ? dueMicros : requestedMicros;
    }

    Plan with(boolean newPaused, long newRequestedMicros) {
      return new Plan(id, rule, dueMicros, newPaused, newRequestedMicros);
    }
  }

  /** The payload of the last run of each schedule, by the key of the run. */
  private final Map<RecordKey, RecordKey> lastRuns = new HashMap<>();

  private final Map<QueueId, List<String>> declared = new HashMap<>();
  private long clockOffsetMillis;
  private int machineVersion;

  private final Map<RecordKey, UniqueKeyRecord> names = new HashMap<>();

  /** The rows of schedules and outcomes. */
  private final Map<RecordKey, DelayedMessageRecord> rows = new LinkedHashMap<>();

  private final Set<RecordKey> payloads = new HashSet<>();
  private final Map<QueueId, Sweep> cancellations = new HashMap<>();

  /** The latest metadata of every message seen so far, including messages that have ended. */
  private final Map<MessageId, MessageMetadata> messages = new HashMap<>();

  private final List<Misstep> missteps = new ArrayList<>();
  private final MessageLedger ledger;
  private long index;
  private long nowMicros;

  /** Starts from the contents of a store. */
  UniqueKeyLedger(RecordImage image, MessageLedger ledger) {
    this.ledger = ledger;
    image.all().forEach(this::put);
    image.all().forEach(this::restore);
  }

  /** Reads what is later derived from the commands. */
  private void restore(StateRecord record) {
    switch (record) {
      case DeclaredSchedulesRecord(var queue, var keys) -> declared.put(queue, keys);
      case GroupRecord group -> clockOffsetMillis = group.clockOffsetMillis();
      case UniqueKeyRecord run
          when messages.containsKey(run.message())
              && UniqueKeyState.Schedule.isRunKey(run.uniqueKey()) ->
          lastRuns.put(
              run.key(),
              new RecordKey.OfPayload(
                  run.queue(), Objects.requireNonNull(messages.get(run.message())).published()));
      default -> {}
    }
  }

  /**
   * Replaces each declaration by the publishes and cancellations that it stands for. The workload
   * uses declared keys for nothing else, so no declaration is rejected.
   */
  List<Executed> expand(List<Executed> commands) {
    List<Executed> expanded = new ArrayList<>();
    for (Executed each : commands) {
      if (each.command() instanceof DeclareSchedules(var queue, var schedules, _)) {
        List<String> keys = schedules.stream().map(it -> it.publication().uniqueKey()).toList();
        List<String> ended = new ArrayList<>(declared.getOrDefault(queue, List.of()));
        ended.removeAll(keys);
        declared.put(queue, keys);
        expanded.add(new Executed(new PublishMessages(queue, schedules), List.of()));
        expanded.add(new Executed(new CancelMessages(queue, ended), List.of()));
      } else {
        expanded.add(each);
      }
    }
    return expanded;
  }

  /** Whether any schedule or kept outcome exists. */
  boolean hasRows() {
    return !rows.isEmpty();
  }

  /** Evaluates an entry, and returns its violations. */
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
    entry.before.forEach(entry::judge);
    for (Mutation mutation : mutations) {
      if (mutation instanceof Mutation.Put(FlowRecord flow, _)) {
        judgeTimer(flow);
      }
    }
    return List.copyOf(missteps);
  }

  private void put(StateRecord record) {
    switch (record) {
      case UniqueKeyRecord name -> names.put(name.key(), name);
      case GroupRecord group -> machineVersion = group.machineVersion();
      case PayloadRecord payload -> payloads.add(payload.key());
      case DelayedMessageRecord row when isFollowed(row) -> rows.put(row.key(), row);
      case DelayedMessageRecord row -> messages.put(row.message().id(), row.message());
      case MessageRecord row -> messages.put(row.message().id(), row.message());
      case LaneMessageRecord row -> messages.put(row.message().id(), row.message());
      case LeaseRecord row -> messages.put(row.message().id(), row.message());
      case QueueRecord queue ->
          cancellations.compute(queue.id(), (_, _) -> StopRules.cancellationIn(queue));
      default -> {}
    }
  }

  /** Whether a row is a schedule or an outcome, which the {@link MessageLedger} leaves out. */
  static boolean isFollowed(DelayedMessageRecord row) {
    return row.kind() == RowKind.SCHEDULE || row.kind() == RowKind.RESULT;
  }

  /** Simulated nodes share their codecs, so they cannot notice a field that is too new for them. */
  private void judgeVersion(Executed executed) {
    if (machineVersion < MachineVersion.JITTER_AND_LAST_DAY
        && executed.command() instanceof PublishMessages publish) {
      for (NewMessage message : publish.messages()) {
        if (message.publication() instanceof Publication.Schedule it
            && it.rule().jitterMillis() > 0) {
          misstep(
              Invariant.READABLE_BY_OLD_NODES,
              "jitter in machine version " + machineVersion + ": " + it);
        }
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

  private static @Nullable Plan planOf(@Nullable UniqueKeyRecord name) {
    return name != null && name.state() instanceof UniqueKeyState.Schedule it
        ? new Plan(name.message(), it.rule(), it.dueMicros(), it.isPaused(), it.requestedMicros())
        : null;
  }

  /** The evaluation of one entry. */
  private final class Entry {
    private final PublishReading published;
    private final Map<QueueId, Sweep> earlierCancellations = new HashMap<>(cancellations);

    /** The names that the entry has written or should write, as they were before. */
    private final Map<RecordKey.OfUniqueKey, @Nullable UniqueKeyRecord> before =
        new LinkedHashMap<>();

    private final Map<RecordKey.OfUniqueKey, @Nullable Plan> plans = new HashMap<>();
    private final Set<RecordKey> removedPayloads = new HashSet<>();
    private final Set<QueueId> deleted = new HashSet<>();

    Entry(PublishReading published) {
      this.published = published;
    }

    void write(Mutation mutation) {
      switch (mutation) {
        case Mutation.Put(StateRecord record, _) -> {
          note(record.key());
          put(record);
        }
        case Mutation.Remove(RecordKey key) -> {
          note(key);
          names.remove(key);
          rows.remove(key);
          if (payloads.remove(key)) {
            removedPayloads.add(key);
          }
        }
        case Mutation.RemoveQueue(QueueId queue) -> {
          deleted.add(queue);
          names.values().removeIf(name -> name.queue().equals(queue));
          rows.values().removeIf(row -> row.queue().equals(queue));
        }
      }
    }

    private void note(RecordKey key) {
      if (key instanceof RecordKey.OfUniqueKey name && !before.containsKey(name)) {
        before.put(name, names.get(name));
        plans.put(name, planOf(names.get(name)));
      }
    }

    void execute(Executed executed) {
      switch (executed.command()) {
        case PublishMessages publish ->
            publish.messages().stream()
                .filter(message -> published.hasWritten(message))
                .forEach(message -> publish(publish.queue(), message));
        case CancelMessages(var queue, var cancelled) ->
            cancelled.forEach(name -> plans.put(keyOf(queue, name), null));
        case ChangeSchedule(var queue, var name, var action) -> change(keyOf(queue, name), action);
        case SetClockOffset(var millis) -> clockOffsetMillis = millis;
        case RunSchedules(var queue, var answers, _) ->
            answers.forEach(answer -> run(keyOf(queue, answer.uniqueKey()), answer));
        default -> {}
      }
    }

    private RecordKey.OfUniqueKey keyOf(QueueId queue, String name) {
      RecordKey.OfUniqueKey key = new RecordKey.OfUniqueKey(queue, name);
      note(key);
      return key;
    }

    private void publish(QueueId queue, NewMessage message) {
      if (message.publication().uniqueKey().isEmpty()) {
        return;
      }
      RecordKey.OfUniqueKey key = keyOf(queue, message.publication().uniqueKey());

      Plan earlier = plans.get(key);
      plans.put(
          key,
          message.publication()
                  instanceof Publication.Schedule(_, var rule, var firstDelayMillis, _)
              ? new Plan(
                  message.id(),
                  rule,
                  plannedMicros(key, rule, firstDelayMillis) + rule.offsetMillis() * 1_000,
                  earlier != null && earlier.isPaused(),
                  earlier == null ? 0 : earlier.requestedMicros())
              : null);
    }

    /** The next run stays if the times are the same, or if only its jitter still delays it. */
    private long plannedMicros(RecordKey.OfUniqueKey key, Recurrence rule, long firstDelayMillis) {
      Plan earlier = plans.get(key);
      if (earlier != null) {
        long planned = earlier.dueMicros() - earlier.rule().offsetMillis() * 1_000;
        boolean isDelayed = planned <= nowMicros && planned < earlier.dueMicros();
        if (isDelayed || earlier.rule().withJitter(0).equals(rule.withJitter(0))) {
          return planned;
        }
      }
      return nowMicros + delayMillis(key, rule, firstDelayMillis) * 1_000;
    }

    /** A new interval counts from the last run, if there was one. */
    private long delayMillis(RecordKey key, Recurrence rule, long firstDelayMillis) {
      UniqueKeyRecord name = names.get(key);
      long lastMillis =
          name != null && name.state() instanceof UniqueKeyState.Schedule it
              ? it.runs().lastMillis()
              : 0;
      long sinceMillis = Math.max(0, nowMicros / 1_000 + clockOffsetMillis - lastMillis);
      return lastMillis == 0 || !rule.isInterval()
          ? firstDelayMillis
          : Math.max(0, rule.everyMillis() - sinceMillis);
    }

    private void change(RecordKey.OfUniqueKey key, ChangeSchedule.Action action) {
      Plan plan = plans.get(key);
      if (plan == null) {
        return;
      }
      if (action != ChangeSchedule.Action.RUN_NOW) {
        plans.put(key, plan.with(action == ChangeSchedule.Action.PAUSE, plan.requestedMicros()));
        return;
      }
      RecordKey lastRun = lastRuns.get(runKeyOf(key));
      Plan stored = planOf(names.get(key));
      // A run that has ended in this entry may have done so before or after the command.
      boolean isFree =
          removedPayloads.contains(lastRun)
              ? stored != null && stored.requestedMicros() != 0
              : !payloads.contains(lastRun);
      if (isFree && plan.requestedMicros() == 0) {
        plans.put(key, plan.with(plan.isPaused(), nowMicros));
      }
    }

    private static RecordKey runKeyOf(RecordKey.OfUniqueKey schedule) {
      return new RecordKey.OfUniqueKey(
          schedule.queue(), UniqueKeyState.Schedule.runKeyOf(schedule.uniqueKey()));
    }

    private void run(RecordKey.OfUniqueKey key, RunSchedules.Answer answer) {
      Plan plan = plans.get(key);
      NewMessage run = answer.run();
      MessageMetadata started = run == null ? null : messages.get(run.id());
      if (plan == null
          || !plan.id().equals(answer.schedule())
          || plan.askMicros() != answer.dueMicros()
          || isCancelled(key, plan)) {
        if (started != null && started.published().index() == index) {
          misstep(Invariant.SCHEDULES_ON_TIME, "an outdated answer has started a run: " + answer);
        }
        return;
      }
      RecordKey lastRun = lastRuns.get(runKeyOf(key));
      boolean isExtra = plan.requestedMicros() != 0;
      boolean isOmitted = plan.isPaused() && !isExtra;
      boolean isRunning = payloads.contains(lastRun);
      if (started != null && isOmitted) {
        misstep(Invariant.SCHEDULES_ON_TIME, "a paused schedule has started a run: " + plan);
      } else if (nowMicros < plan.askMicros()) {
        misstep(Invariant.SCHEDULES_ON_TIME, "a run is early: " + plan);
      } else if (started != null && isRunning) {
        misstep(Invariant.SCHEDULES_ON_TIME, "a run overlaps the previous one: " + plan);
      } else if (run != null
          && started == null
          && !isRunning
          && !isOmitted
          && !removedPayloads.contains(lastRun)
          && !isUncertain(key.queue())) {
        misstep(Invariant.SCHEDULES_ON_TIME, "a run was skipped without a cause: " + plan);
      }
      if (started != null) {
        lastRuns.put(runKeyOf(key), new RecordKey.OfPayload(key.queue(), started.published()));
      }
      if (isExtra) {
        plans.put(key, plan.with(plan.isPaused(), 0));
        return;
      }
      long next =
          plan.rule().isInterval() ? plan.dueMicros() : nowMicros + answer.delayMillis() * 1_000;
      while (next <= nowMicros && plan.rule().isInterval()) {
        next += plan.rule().everyMillis() * 1_000;
      }
      plans.put(key, new Plan(plan.id(), plan.rule(), next, plan.isPaused(), 0));
    }

    /** Whether an earlier entry has begun to cancel the tenant of a schedule. */
    private boolean isCancelled(RecordKey.OfUniqueKey key, Plan plan) {
      Sweep cancellation = earlierCancellations.get(key.queue());
      UniqueKeyRecord name = before.get(key);
      return cancellation != null
          && name != null
          && name.message().equals(plan.id())
          && name.tenant().equals(cancellation.tenant())
          && cancellation.isAfter(name.position());
    }

    /** Whether the entry may have removed schedules and runs that no command names. */
    private boolean isUncertain(QueueId queue) {
      return earlierCancellations.containsKey(queue)
          || cancellations.containsKey(queue)
          || deleted.contains(queue);
    }

    void judge(RecordKey.OfUniqueKey key, @Nullable UniqueKeyRecord earlier) {
      UniqueKeyRecord now = names.get(key);
      Plan plan = plans.get(key);
      if (!isUncertain(key.queue())) {
        if (plan == null ? planOf(now) != null : !plan.equals(planOf(now))) {
          misstep(Invariant.SCHEDULES_ON_TIME, "a schedule should be " + plan + ", but is " + now);
        } else if (plan != null
            && now != null
            && now.place().micros() > Math.max(plan.askMicros(), nowMicros + ASK_AGAIN_MICROS)) {
          misstep(Invariant.SCHEDULES_ON_TIME, "a schedule was postponed: " + now);
        }
      }
      if (earlier != null
          && !deleted.contains(key.queue())
          && !UniqueKeyState.Schedule.isRunKey(key.uniqueKey())
          && !ledger.mayHaveRegained(key.uniqueKey())) {
        judgeOutcome(earlier, now);
      }
    }

    private void judgeOutcome(UniqueKeyRecord earlier, @Nullable UniqueKeyRecord now) {
      boolean isSame = now != null && now.message().equals(earlier.message());
      if (!isSame && published.hasPublished(earlier.queue(), earlier.uniqueKey())) {
        return;
      }
      MessageMetadata message = messages.get(earlier.message());
      long keepMicros = message == null ? 0 : message.traits().keepMillis() * 1_000;
      if (now != null && !isSame) {
        misstep(Invariant.OUTCOME_KEPT, "an older message has taken the name of " + earlier);
      } else if (earlier.state() instanceof UniqueKeyState.Outcome) {
        if (now == null ? nowMicros < earlier.place().micros() : !now.equals(earlier)) {
          misstep(Invariant.OUTCOME_KEPT, "an outcome has changed from " + earlier + " to " + now);
        }
      } else if (message != null && keepMicros > 0) {
        boolean hasEnded =
            !payloads.contains(new RecordKey.OfPayload(earlier.queue(), message.published()));
        boolean isKept = now != null && now.state() instanceof UniqueKeyState.Outcome;
        if (now == null
            || (hasEnded && !isKept)
            || (isKept && now.place().micros() != nowMicros + keepMicros)) {
          misstep(Invariant.OUTCOME_KEPT, "the outcome of " + message + " is " + now);
        }
      }
    }
  }
}
