package dev.vez.simulation.world;

import dev.vez.domain.command.FailLeases;
import dev.vez.domain.command.NackMessage;
import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.command.PauseDeliveries;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.LaneRef;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.record.FlowRecord;
import dev.vez.domain.record.LaneMessageRecord;
import dev.vez.domain.record.LaneRecord;
import dev.vez.domain.record.LaneTimerRecord;
import dev.vez.domain.record.LeaseRecord;
import dev.vez.domain.record.MessageRecord;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.QueueRecord;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.RecordKey.OfLane;
import dev.vez.domain.record.SharedLimitRecord;
import dev.vez.domain.record.StateRecord;
import dev.vez.domain.record.SweepTask;
import dev.vez.ports.delivery.MessageContent;
import dev.vez.ports.storage.RecordImage;
import dev.vez.simulation.audit.FailurePlan;
import dev.vez.simulation.audit.Invariant;
import dev.vez.simulation.workload.Scripts;
import dev.vez.simulation.world.CatalogueReading.Executed;
import dev.vez.simulation.world.MessageLedger.Standing;
import dev.vez.simulation.world.MessageLedger.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks the order, limits and progress of lanes for the {@link MessageLedger}. */
final class LaneRules {
  private static final int DELIVERIES_KEPT = 50;

  /** How long a lane waits for the lock of a job before it checks again. */
  private static final long LOCK_MICROS = 60_000_000;

  /** The rows that belong to one lane, and its history. */
  private static final class Lane {
    @Nullable LaneRecord record;
    final TreeMap<MessagePosition, MessageMetadata> waiting = new TreeMap<>();

    /** Messages that have moved from the lane to the tenant's flow, by position in the flow. */
    final TreeMap<MessagePosition, MessageMetadata> fronts = new TreeMap<>();

    final Map<LeaseId, MessageMetadata> leases = new HashMap<>();
    final TreeSet<Long> timers = new TreeSet<>();

    /** Log times of the last deliveries at the current rate. */
    final List<Long> deliveries = new ArrayList<>();

    /** Deliveries of other lanes while its current front has waited, by lane. */
    final Map<String, Integer> passedBy = new HashMap<>();

    Stream<MessageMetadata> pending() {
      return Stream.concat(waiting.values().stream(), fronts.values().stream());
    }

    boolean mayHaveOlderThanFront() {
      if (record == null || record.waiting() == 0) {
        return false;
      }
      LaneRecord.Front front = record.front();
      return front != null && record.first().compareTo(front.inLane()) < 0;
    }
  }

  private final BiConsumer<Invariant, String> misstep;
  private final LedgerEntry entry;
  private final BatchRules batches;
  private final RetryRules retries;
  private final Map<OfLane, Lane> lanes = new LinkedHashMap<>();

  /** The lane of each stored front and lease, because their record keys do not name the lane. */
  private final Map<RecordKey, OfLane> owners = new HashMap<>();

  private final Map<QueueId, QueueRecord> queues = new HashMap<>();
  private final Map<RecordKey, FlowRecord> flows = new HashMap<>();

  /** The queues in which a purge has run before or after the current entry. */
  private final Set<QueueId> purging = new HashSet<>();

  /** The lanes that the current entry has changed, with their pending messages and pause before. */
  private final Map<OfLane, Before> changed = new LinkedHashMap<>();

  private record Before(
      List<MessageMetadata> pending, long pausedUntilMicros, long requestedUntilMicros) {}

  /** The messages whose leases the current entry has ended, by lane. */
  private final Map<OfLane, List<MessageMetadata>> ended = new HashMap<>();

  /** The rows of fronts that the last entry has removed. */
  private final Set<RecordKey> removedFronts = new HashSet<>();

  private final Set<RecordKey.OfFlow> interrupted = new HashSet<>();

  private long nowIndex;
  private long nowMicros;

  LaneRules(
      BiConsumer<Invariant, String> misstep,
      LedgerEntry entry,
      BatchRules batches,
      RetryRules retries) {
    this.entry = entry;
    this.misstep = misstep;
    this.batches = batches;
    this.retries = retries;
  }

  void restore(RecordImage image) {
    image.all().forEach(this::put);
    changed.clear();
  }

  /** Whether the last entry has removed this row, and the row was the front of a lane. */
  boolean wasFront(RecordKey.OfMessage row) {
    return removedFronts.contains(row);
  }

  /**
   * Returns the flows in which the last entry may have dropped a front or returned it to its lane.
   * That costs a flow as much as a delivery, so fairness is counted anew.
   */
  Set<RecordKey.OfFlow> interrupted() {
    return interrupted;
  }

  /**
   * Notes a message that the entry has changed and not acked, after {@link #follow}.
   *
   * @param now null if the message is gone
   */
  void noteStep(@Nullable Standing before, @Nullable Standing now) {
    if (before == null || !before.message().lane().isActive()) {
      return;
    }
    boolean isRegular =
        now != null
            && now.queue().equals(before.queue())
            && now.tenant().equals(before.tenant())
            && switch (before.state()) {
              case WAITING ->
                  now.state() != State.DELAYED && now.position().equals(before.position());
              case LEASED -> now.lease().equals(before.lease()) || isAtEnd(now);
              case DELAYED -> isAtEnd(now);
            };
    if (!isRegular) {
      interrupted.add(new RecordKey.OfFlow(before.queue(), before.tenant()));
    }
  }

  private boolean isAtEnd(Standing standing) {
    return standing.position().index() == nowIndex;
  }

  /** Checks a message that the entry has changed, and that still exists, after {@link #follow}. */
  void judgeStep(@Nullable Standing before, Standing now, boolean isNacked) {
    if (before == null) {
      return;
    }
    LaneRef lane = now.message().lane();
    if (!lane.name().equals(before.message().lane().name())) {
      misstep.accept(Invariant.LANE_ORDER_KEPT, "a message has changed its lane: " + now);
    }
    if (lane.name().isEmpty()) {
      return;
    }
    if (!before.queue().equals(now.queue())) {
      boolean isRedriven = before.state() == State.WAITING || now.attempts() < before.attempts();
      if (lane.isActive() != isRedriven) {
        misstep.accept(
            Invariant.LANE_ORDER_KEPT, "only dead letters are outside their lanes: " + now);
      }
    } else if (lane.isActive() && now.state() != State.DELAYED) {
      boolean isKept = now.position().equals(before.position());
      boolean isAtEnd = isAtEnd(now);
      boolean isValid =
          switch (before.state()) {
            case WAITING -> isKept || entry.mayHaveEscapedPurge(before);
            case LEASED -> isKept || (isAtEnd && (isNacked || now.attempts() > before.attempts()));
            case DELAYED -> isAtEnd || purging.contains(now.queue());
          };
      if (!isValid) {
        misstep.accept(
            Invariant.LANE_ORDER_KEPT, "a message has moved from " + before + " to " + now);
      }
    }
  }

  /** Evaluates an entry. Leases begin after its commands. */
  void follow(
      long index,
      long micros,
      List<Mutation> mutations,
      List<Executed> commands,
      PublishReading published) {
    nowIndex = index;
    nowMicros = micros;
    removedFronts.clear();
    interrupted.clear();
    purging.removeIf(queue -> !queues.containsKey(queue) || !isPurging(queues.get(queue)));
    List<LeaseRecord> begun = new ArrayList<>();
    for (Mutation mutation : mutations) {
      switch (mutation) {
        case Mutation.Put(StateRecord record, _) -> {
          put(record);
          if (record instanceof LeaseRecord lease
              && lease.id().index() == index
              && lease.message().lane().isActive()) {
            begun.add(lease);
          }
        }
        case Mutation.Remove(RecordKey key) -> remove(key);
        case Mutation.RemoveQueue(QueueId queue) -> {
          lanes.keySet().removeIf(key -> key.queue().equals(queue));
          queues.remove(queue);
        }
      }
    }

    Map<OfLane, Long> pauses = new LinkedHashMap<>();
    for (Executed each : commands) {
      if (each.command() instanceof PauseDeliveries pause
          && !pause.lane().isEmpty()
          && queues.containsKey(pause.queue())) {
        pauses.put(
            new OfLane(pause.queue(), pause.tenant(), pause.lane()),
            micros + pause.millis() * 1_000);
      }
    }
    for (int i = 0; i < begun.size(); i++) {
      judgeDelivery(begun.get(i), begun.subList(i + 1, begun.size()), pauses);
    }
    Stream.concat(pauses.keySet().stream(), changed.keySet().stream())
        .distinct()
        .filter(key -> queues.containsKey(key.queue()))
        .forEach(key -> judgePause(key, pauses.get(key), commands));
    published.accepted.values().forEach(this::judgeChoice);
    judgeReplacement(commands, published, begun);
    changed.keySet().stream()
        .filter(key -> queues.containsKey(key.queue()))
        .forEach(this::judgeRows);

    changed.clear();
    ended.clear();
  }

  private void judgeDelivery(LeaseRecord lease, List<LeaseRecord> later, Map<OfLane, Long> pauses) {
    OfLane key = keyOf(lease.queue(), lease.tenant(), lease.message());
    Lane lane = lane(key);
    Stream<MessageMetadata> leasedLater =
        later.stream()
            .filter(each -> keyOf(each.queue(), each.tenant(), each.message()).equals(key))
            .map(LeaseRecord::message);
    Stream<MessageMetadata> pending = lane.pending().filter(each -> !mayHaveJoinedLater(key, each));
    if (Stream.concat(pending, leasedLater)
        .anyMatch(each -> each.lane().position().compareTo(lease.position()) < 0)) {
      misstep.accept(
          Invariant.LANE_ORDER_KEPT, "an older message of its lane is pending: " + lease);
    }

    Settings settings = Objects.requireNonNull(queues.get(lease.queue())).settings();
    long pausedUntil =
        Math.max(
            pauses.getOrDefault(key, lastingPauseMicros(key)),
            lane.record == null || waitsForLock(lane.record) ? 0 : lane.record.pausedUntilMicros());
    lane.deliveries.add(nowMicros);
    if (pausedUntil > nowMicros
        || (settings.has(Setting.PER_LANE_CONCURRENCY)
            && lane.leases.size() > settings.number(Setting.PER_LANE_CONCURRENCY))
        || (settings.has(Setting.PER_LANE_RATE)
            && exceeds(lane.deliveries, settings.number(Setting.PER_LANE_RATE)))) {
      misstep.accept(
          Invariant.LANE_LIMITS_KEPT,
          "with " + settings + ", " + lane.record + " has begun " + lease);
    }
    if (lane.deliveries.size() > DELIVERIES_KEPT) {
      lane.deliveries.removeFirst();
    }

    lanes.forEach(
        (otherKey, other) -> {
          if (otherKey.queue().equals(key.queue())
              && otherKey.tenant().equals(key.tenant())
              && other != lane
              && !other.fronts.isEmpty()
              && other.fronts.firstKey().index() < lease.id().index()
              && other.passedBy.merge(key.lane(), 1, Integer::sum) > 2) {
            misstep.accept(
                Invariant.LANES_ADVANCE, key + " has passed " + otherKey + " three times");
          }
        });
  }

  /**
   * Whether a message may have joined its lane at an old position after the entry's deliveries.
   * Dispatching can drop the last member of a batch, which releases the follow-up. During a purge,
   * the follow-up keeps its position, so that the purge finds it.
   */
  private boolean mayHaveJoinedLater(OfLane key, MessageMetadata message) {
    return purging.contains(key.queue())
        && message.traits().counts() != null
        && Stream.concat(
                Objects.requireNonNull(changed.get(key)).pending().stream(),
                ended.getOrDefault(key, List.of()).stream())
            .noneMatch(earlier -> earlier.id().equals(message.id()));
  }

  /** Unlike other pauses, this one can begin after the deliveries of its entry. */
  private boolean waitsForLock(LaneRecord lane) {
    Standing job = lane.pausedBy() == null ? null : entry.now(lane.pausedBy());
    return job != null && retries.waitsForLock(job);
  }

  private boolean exceeds(List<Long> deliveries, long rateMicros) {
    long burstMicros = Math.max(rateMicros, SharedLimitRecord.MICROS);
    for (int i = 0; i < deliveries.size(); i++) {
      long gainedMicros = rateMicros * (nowMicros - deliveries.get(i)) / SharedLimitRecord.MICROS;
      if ((long) (deliveries.size() - i) * SharedLimitRecord.MICROS > burstMicros + gainedMicros) {
        return true;
      }
    }
    return false;
  }

  /**
   * Checks that only an administrator shortens a pause, and only a failure or a lock lengthens it.
   *
   * @param setMicros end of the pause that an administrator has set in this entry, or null
   */
  private void judgePause(OfLane key, @Nullable Long setMicros, List<Executed> commands) {
    long leastMicros = Math.max(nowMicros, setMicros == null ? lastingPauseMicros(key) : setMicros);
    long mostMicros =
        Math.max(
            nowMicros,
            setMicros == null
                ? Objects.requireNonNull(changed.get(key)).pausedUntilMicros()
                : setMicros);

    for (MessageMetadata message : ended.getOrDefault(key, List.of())) {
      mostMicros =
          Math.max(mostMicros, nowMicros + delayMillisMax(key.queue(), message, commands) * 1_000);
    }
    LaneRecord record = lane(key).record;
    if (record != null && waitsForLock(record)) {
      mostMicros = Math.max(mostMicros, nowMicros + LOCK_MICROS);
      interrupted.add(new RecordKey.OfFlow(key.queue(), key.tenant()));
    }
    long untilMicros = Math.max(nowMicros, record == null ? 0 : record.pausedUntilMicros());
    if (untilMicros < leastMicros || untilMicros > mostMicros) {
      misstep.accept(
          Invariant.LANE_LIMITS_KEPT,
          "the pause of %s should end at %d to %d us, but its record is %s"
              .formatted(key, leastMicros, mostMicros, record));
    }
  }

  /**
   * Returns the end of the earlier pause of a lane, without a retry delay that the entry may have
   * ended.
   */
  private long lastingPauseMicros(OfLane key) {
    Before before = Objects.requireNonNull(changed.get(key));
    return retries.unblocked().contains(key)
        ? before.requestedUntilMicros()
        : before.pausedUntilMicros();
  }

  /** Returns the longest wait that the end of a message's lease may have caused. */
  private long delayMillisMax(QueueId queue, MessageMetadata message, List<Executed> commands) {
    long millis = entry.backoffMillis(queue, message.nextAttempt()).getMax();
    for (Executed each : commands) {
      if (each.command() instanceof NackMessage nack && nack.message().equals(message.id())) {
        long chosen =
            switch (nack.verdict()) {
              case NackVerdict.Retry retry -> retry.delayMillis();
              case NackVerdict.Snooze snooze -> snooze.delayMillis();
              case NackVerdict.Decline _ ->
                  FailurePlan.declineMillisMax(message.setbacks().declines() + 1);
              case NackVerdict.Pause pause -> pause.delayMillis();
              case NackVerdict.Backoff _, NackVerdict.DeadLetter _ -> 0;
            };
        millis = Math.max(millis, Math.max(chosen, nack.backoffMillis()));
        millis = Math.max(millis, nack.isAbandoned() ? FailurePlan.ABANDONED_MILLIS_MIN : 0);
      } else if (each.command() instanceof FailLeases fail
          && fail.lostWorker() != null
          && fail.messages().stream().anyMatch(it -> it.id().equals(message.id()))) {
        millis = Math.max(millis, FailurePlan.lossMillisMax(message.setbacks().losses() + 1));
      }
    }
    return millis;
  }

  private void judgeChoice(NewMessage message) {
    MessageContent sent = new MessageContent(message.payload());
    // The run of a schedule has no content in the log.
    if (message.payload().size() > 0
        && !message
            .metadata()
            .lane()
            .name()
            .equals(sent.headers().getOrDefault(Scripts.LANE, sent.lane()))) {
      misstep.accept(
          Invariant.LANE_ORDER_KEPT, "a new message has another lane: " + message.metadata());
    }
  }

  /** Checks entries in which nothing but one new message can have removed the earlier one. */
  private void judgeReplacement(
      List<Executed> commands, PublishReading published, List<LeaseRecord> begun) {
    if (commands.size() != 1
        || published.accepted.size() != 1
        || !(commands.getFirst().command() instanceof PublishMessages command)
        || purging.contains(command.queue())) {
      return;
    }
    NewMessage message = published.accepted.values().iterator().next();
    OfLane key = keyOf(command.queue(), message.tenant(), message.metadata());
    Before before = changed.get(key);
    if (before == null || message.publication().uniqueKey().isEmpty()) {
      return;
    }
    for (MessageMetadata earlier : before.pending()) {
      if (earlier.traits().uniqueKey().equals(message.publication().uniqueKey())
          && !earlier.traits().hasExpired(nowMicros)
          && !batches.mayBeCancelled(earlier.traits().cancelledWith())
          && Stream.concat(lane(key).pending(), begun.stream().map(LeaseRecord::message))
              .anyMatch(
                  each -> each.id().equals(message.id()) && !each.lane().equals(earlier.lane()))) {
        misstep.accept(
            Invariant.LANE_ORDER_KEPT, "a replacement has lost the position of " + earlier);
      }
    }
  }

  private void judgeRows(OfLane key) {
    Lane lane = lane(key);
    LaneRecord record =
        lane.record == null ? LaneRecord.empty(key.queue(), key.tenant(), key.lane()) : lane.record;
    List<LaneRecord.Front> fronts = new ArrayList<>();
    lane.fronts.forEach(
        (inFlow, message) -> fronts.add(new LaneRecord.Front(message.lane().position(), inFlow)));
    if (record.waiting() != lane.waiting.size()
        || record.leased() != lane.leases.size()
        || !fronts.equals(Stream.ofNullable(record.front()).toList())
        || !lane.timers.equals(record.timerMicros() == 0 ? Set.of() : Set.of(record.timerMicros()))
        || (!lane.waiting.isEmpty()
            && (record.first().equals(MessagePosition.NONE)
                || record.first().compareTo(lane.waiting.firstKey()) > 0))) {
      misstep.accept(
          Invariant.LANES_ADVANCE,
          record
              + " does not match its rows: fronts "
              + fronts
              + ", messages "
              + lane.waiting.keySet());
    }

    FlowRecord flow = flows.get(new RecordKey.OfFlow(key.queue(), key.tenant()));
    boolean isWoken =
        record.timerMicros() > nowMicros
            && flow != null
            && flow.wakeMicros() != 0
            && flow.wakeMicros() <= record.timerMicros();
    long max =
        Objects.requireNonNull(queues.get(key.queue()))
            .settings()
            .number(Setting.PER_LANE_CONCURRENCY);
    boolean waitsForLease =
        lane.waiting.isEmpty()
            ? !lane.leases.isEmpty()
            : max != Setting.UNSET && lane.leases.size() >= max;
    if (lane.record != null && fronts.isEmpty() && !isWoken && !waitsForLease) {
      misstep.accept(Invariant.LANES_ADVANCE, "nothing will advance or remove " + record);
    }
  }

  private void put(StateRecord record) {
    switch (record) {
      case LaneRecord lane -> change((OfLane) lane.key()).record = lane;
      case LaneMessageRecord(var queue, var key, var message) -> {
        change(keyOf(queue, key, message)).waiting.put(message.lane().position(), message);
        if (message.lane().position().index() != nowIndex) {
          interrupted.add(new RecordKey.OfFlow(queue, key));
        }
      }
      case LaneTimerRecord(var queue, var key, long micros, var lane) ->
          change(new OfLane(queue, key, lane)).timers.add(micros);
      case MessageRecord(var queue, var key, var position, var message)
          when message.lane().isActive() -> {
        owners.put(record.key(), keyOf(queue, key, message));
        Lane lane = change(keyOf(queue, key, message));
        lane.fronts.put(position, message);
        lane.passedBy.clear();
      }
      case LeaseRecord lease when lease.message().lane().isActive() -> {
        OfLane key = keyOf(lease.queue(), lease.tenant(), lease.message());
        if (owners.put(lease.key(), key) == null) {
          change(key).leases.put(lease.id(), lease.message());
        }
      }
      case FlowRecord flow -> flows.put(flow.key(), flow);
      case QueueRecord queue -> {
        QueueRecord earlier = queues.put(queue.id(), queue);
        if (isPurging(queue)) {
          purging.add(queue.id());
        }
        if (earlier != null && !Objects.equals(rateOf(earlier), rateOf(queue))) {
          lanes.forEach(
              (key, lane) -> lane.deliveries.removeIf(_ -> key.queue().equals(queue.id())));
        }
      }
      default -> {}
    }
  }

  private void remove(RecordKey key) {
    OfLane owner = owners.remove(key);
    switch (key) {
      case OfLane lane -> change(lane).record = null;
      case RecordKey.OfLaneMessage(var queue, var tenant, var lane, var position) ->
          change(new OfLane(queue, tenant, lane)).waiting.remove(position);
      case RecordKey.OfLaneTimer(var queue, var tenant, long micros, var lane) ->
          change(new OfLane(queue, tenant, lane)).timers.remove(micros);
      case RecordKey.OfMessage front when owner != null -> {
        change(owner).fronts.remove(front.position());
        removedFronts.add(front);
      }
      case RecordKey.OfLease lease when owner != null ->
          ended
              .computeIfAbsent(owner, _ -> new ArrayList<>())
              .add(Objects.requireNonNull(change(owner).leases.remove(lease.lease())));
      default -> flows.remove(key);
    }
  }

  private Lane change(OfLane key) {
    Lane lane = lane(key);
    if (!changed.containsKey(key)) {
      changed.put(
          key,
          new Before(
              lane.pending().toList(),
              lane.record == null ? 0 : lane.record.pausedUntilMicros(),
              lane.record == null ? 0 : lane.record.requestedUntilMicros()));
      if (lane.mayHaveOlderThanFront()) {
        interrupted.add(new RecordKey.OfFlow(key.queue(), key.tenant()));
      }
    }
    return lane;
  }

  private Lane lane(OfLane key) {
    return lanes.computeIfAbsent(key, _ -> new Lane());
  }

  private static OfLane keyOf(QueueId queue, String tenant, MessageMetadata message) {
    return new OfLane(queue, tenant, message.lane().name());
  }

  private static @Nullable Object rateOf(QueueRecord queue) {
    return queue.settings().get(Setting.PER_LANE_RATE);
  }

  private static boolean isPurging(QueueRecord queue) {
    return queue.sweeps().stream()
        .anyMatch(sweep -> sweep.isRunning() && sweep.task() instanceof SweepTask.Purge);
  }
}
