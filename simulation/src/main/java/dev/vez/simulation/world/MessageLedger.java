package dev.vez.simulation.world;

import dev.vez.domain.catalogue.Catalogue;
import dev.vez.domain.catalogue.CatalogueChange;
import dev.vez.domain.command.AckAndPublish;
import dev.vez.domain.command.AckMessages;
import dev.vez.domain.command.AckReturnedMessage;
import dev.vez.domain.command.Command;
import dev.vez.domain.command.DetachConsumer;
import dev.vez.domain.command.FailLeases;
import dev.vez.domain.command.NackMessage;
import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.command.PauseDeliveries;
import dev.vez.domain.command.ReleaseLeases;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.id.SweepId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.MessageTraits;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.message.Publication;
import dev.vez.domain.message.RowKind;
import dev.vez.domain.record.CatalogueRecord;
import dev.vez.domain.record.DelayedMessageRecord;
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
import dev.vez.domain.record.SweepTask;
import dev.vez.ports.delivery.MessageContent;
import dev.vez.ports.storage.RecordImage;
import dev.vez.simulation.audit.Event.KeyStep;
import dev.vez.simulation.audit.Event.Misstep;
import dev.vez.simulation.audit.Invariant;
import dev.vez.simulation.audit.RunFacts;
import dev.vez.simulation.world.CatalogueReading.Executed;
import dev.vez.simulation.world.PublishReading.QueueKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Follows every message entry by entry, through retries, delays, dead-letter queues and redrives,
 * and reports state transitions that are not allowed.
 */
final class MessageLedger {

  /** Longest pause of a shared limit by a worker. */
  private static final long PAUSE_MILLIS_MAX = 600_000;

  /** Longest pause of a shared limit in the queue of an admin of only some queues. */
  private static final long RESTRICTED_PAUSE_MILLIS_MAX = 60_000;

  enum State {
    WAITING,
    LEASED,
    DELAYED
  }

  /**
   * The state of a message.
   *
   * @param message its metadata
   * @param lease the current lease, if any
   * @param untilMicros deadline of the lease, or end of the delay
   * @param kind what its delayed row is; {@link RowKind#MESSAGE} without one
   * @param leaseState state of the lease, null without one
   * @param fate whether the message was replaced or cancelled during its lease
   * @param stopMicros when the lease of a stopped job ends at the latest
   */
  record Standing(
      QueueId queue,
      String tenant,
      MessagePosition position,
      MessageMetadata message,
      State state,
      int attempts,
      LeaseId lease,
      long untilMicros,
      RowKind kind,
      LeaseRecord.@Nullable State leaseState,
      LeaseRecord.Fate fate,
      long stopMicros) {

    /** Whether the message moves to the dead-letter queue after its delay. */
    boolean isDeadLetter() {
      return kind == RowKind.DEAD_LETTER;
    }

    boolean isLast() {
      return fate != LeaseRecord.Fate.KEPT;
    }

    /** Whether the attempt has failed and the message waits for a verdict. */
    boolean isFailed() {
      return leaseState == LeaseRecord.State.FAILED_BY_EXPIRY
          || leaseState == LeaseRecord.State.FAILED_BY_DISCONNECT;
    }

    /** Whether a worker's nack has no effect, because it pauses a limit of other messages. */
    boolean rejects(NackMessage nack) {
      return nack.verdict() instanceof NackVerdict.Pause(_, var limit, var isFromWorker, _)
          && isFromWorker
          && limit != null
          && !message.sharedLimits().contains(limit);
    }

    MessageTraits traits() {
      return message.traits();
    }

    /** Returns its key in its queue, or null if it has none, or a newer message may have it. */
    @Nullable QueueKey key() {
      return isLast() || traits().uniqueKey().isEmpty() ? null : anyKey();
    }

    /** Returns its key in its queue, even if that is empty, or a newer message has it. */
    QueueKey anyKey() {
      return new QueueKey(queue, traits().uniqueKey());
    }
  }

  /** The states of a message before and after an entry. */
  private static final class Step {
    final @Nullable Standing before;
    final Map<RecordKey, Standing> now = new LinkedHashMap<>(2);

    Step(@Nullable RecordKey key, @Nullable Standing before) {
      this.before = before;
      if (key != null && before != null) {
        now.put(key, before);
      }
    }
  }

  private final Map<RecordKey, MessageId> rows = new HashMap<>();
  private final Map<MessageId, Map<RecordKey, Standing>> standings = new HashMap<>();

  /** The messages that have had each key. Those that no longer have it are removed lazily. */
  private final Map<QueueKey, Set<MessageId>> keyed = new HashMap<>();

  private final Map<QueueId, QueueRecord> queues = new HashMap<>();

  /** The names of all queues that have ever existed. */
  private final Map<QueueId, String> names = new TreeMap<>();

  /** The queues whose scripts and shared limits an admin of only some queues has chosen. */
  private final Set<QueueId> restricted = new HashSet<>();

  /** The contents of all messages, by the position at which they were published. */
  private final Map<MessagePosition, Bytes> contents = new HashMap<>();

  private final Map<QueueId, Sweep> redrives = new HashMap<>();
  private final Map<SweepId, Long> moved = new HashMap<>();

  /** Configured limits on attempts, whether the broker applies them or not. */
  private final Map<QueueId, Integer> attemptsMax = new HashMap<>();

  private int maxAttemptsOfGroup;

  /** The tenant that first used each key in the log. */
  private final Map<String, String> tenantsOfKeys = new HashMap<>();

  private final Purges purges = new Purges();
  private final ExpectedAnswers answers = new ExpectedAnswers();
  private final LedgerEntry entry = new CurrentEntry();
  private final StopRules stops = new StopRules(this::misstep, answers);
  private final BatchRules batches = new BatchRules(this::misstep, entry, answers);
  private final RetryRules retries = new RetryRules(this::misstep, entry);
  private final SetbackRules setbacks = new SetbackRules(this::misstep, entry);
  private final LaneRules lanes = new LaneRules(this::misstep, entry, batches, retries);
  private final KeyLockRules locks = new KeyLockRules(this::misstep, entry, retries);
  private final OutcomeRules outcomes = new OutcomeRules(this::misstep, entry);
  private final ConflictRules conflicts =
      new ConflictRules(this::misstep, entry, batches, stops, answers);

  /** State of the entry that is being followed; cleared after each one. */
  private final Map<MessageId, Step> steps = new LinkedHashMap<>();

  private final Map<QueueId, QueueRecord> earlierQueues = new HashMap<>();
  private final List<QueueRecord> interimQueues = new ArrayList<>();
  private final Map<QueueId, Sweep> earlierRedrives = new HashMap<>();
  private final Map<QueueId, Sweep> told = new HashMap<>();
  private final Map<QueueId, List<Integer>> earlierAttemptsMax = new HashMap<>();
  private final Set<MessageId> endedWaiting = new HashSet<>();
  private final Set<QueueId> deleted = new HashSet<>();
  private final List<Misstep> missteps = new ArrayList<>();
  private List<Executed> commands = List.of();
  private PublishReading published = new PublishReading(0, List.of(), List.of());
  private long index;
  private long nowMicros;

  /** Messages that the last entry has removed from their queues. */
  private final List<KeyStep> left = new ArrayList<>();

  private final List<Long> sharedDeadLetters = new ArrayList<>();

  /** The dead letters that the last entry may have redriven, by the key that they once had. */
  private final Map<String, List<Standing>> regaining = new HashMap<>();

  /** Starts from the contents of a store. */
  MessageLedger(RecordImage image) {
    image.all().forEach(this::put);
    steps.clear();
    batches.restore(image);
    retries.restore(image);
    outcomes.restore(image);
    lanes.restore(image);
    conflicts.restore(image);
    redrives.values().forEach(redrive -> moved.put(redrive.id(), redrive.changed()));
    told.clear();
    earlierQueues.clear();
    purges.before.putAll(purges.now);
    retries.endEntry();
    stops.endEntry();
  }

  /**
   * Evaluates an entry.
   *
   * @param newCommands its commands, including rejected ones
   * @param newlyPublished the messages that it has accepted
   * @param logTimeMicros its log time
   * @return all invalid state transitions
   */
  List<Misstep> follow(
      long newIndex,
      List<Mutation> mutations,
      List<Executed> newCommands,
      PublishReading newlyPublished,
      long logTimeMicros) {
    index = newIndex;
    commands = newCommands;
    published = newlyPublished;
    nowMicros = logTimeMicros;
    left.clear();
    sharedDeadLetters.clear();
    for (Mutation mutation : mutations) {
      switch (mutation) {
        case Mutation.Put(StateRecord record, _) -> put(record);
        case Mutation.Remove(RecordKey key) -> remove(key);
        case Mutation.RemoveQueue(QueueId queue) -> removeQueue(queue);
      }
    }
    for (Executed executed : commands) {
      for (CatalogueChange change : executed.changes()) {
        if (change instanceof CatalogueChange.SetQueueSettings(var queue, var settings)) {

          earlierAttemptsMax
              .computeIfAbsent(queue, _ -> new ArrayList<>())
              .add(attemptsMaxOf(queue));
          attemptsMax.put(queue, attemptsMaxOf(settings));
        }
      }
    }
    stops.read(index, nowMicros, commands, published);
    batches.read(commands, published);
    noteRegaining();
    conflicts.judge(commands, published);
    retries.read(
        steps.values().stream()
            .filter(this::mayPauseBriefly)
            .flatMap(step -> Stream.ofNullable(step.before)),
        published);
    retries.judgePauses(mutations);
    lanes.follow(index, nowMicros, mutations, commands, published);
    outcomes.follow(mutations);
    if (!steps.isEmpty()) {
      judge();
    }
    judgeKeys();
    judgeLocks();
    judgeAccepted();
    judgePauses();
    batches.judge(commands, published);
    purges.follow();
    conflicts.endEntry(mutations);
    retries.endEntry();
    stops.judgeEntry(
        this::leased, () -> standings.values().stream().flatMap(each -> each.values().stream()));
    for (Sweep redrive : told.values()) {
      if (stops.hasBegunCancellation()
          || (!deleted.isEmpty() && moved.getOrDefault(redrive.id(), 0L) < redrive.changed())
          || regaining.values().stream()
              .flatMap(List::stream)
              .anyMatch(this::mayHaveEndedAfterRedrive)) {
        // This entry may have cancelled or replaced moved messages, or deleted their new queue.
        moved.put(redrive.id(), redrive.changed());
      }
      if (moved.getOrDefault(redrive.id(), 0L) != redrive.changed()) {
        misstep(
            Invariant.MESSAGE_IN_EXACTLY_ONE_PLACE,
            "a redrive reports "
                + redrive.changed()
                + " moved messages, but has moved "
                + moved.getOrDefault(redrive.id(), 0L));
      }
    }
    List<Misstep> result = List.copyOf(missteps);
    stops.endEntry();
    steps.clear();
    told.clear();
    earlierAttemptsMax.clear();
    earlierRedrives.clear();
    earlierQueues.clear();
    interimQueues.clear();
    deleted.clear();
    endedWaiting.clear();
    missteps.clear();
    return result;
  }

  /** Returns the messages that the last entry has removed from their queues. */
  List<KeyStep> left() {
    return List.copyOf(left);
  }

  /** Returns the numbers of the messages that the last entry may have moved to the shared queue. */
  List<Long> sharedDeadLetters() {
    return List.copyOf(sharedDeadLetters);
  }

  /** Whether any outcome is kept. */
  boolean hasOutcomes() {
    return outcomes.hasOutcomes();
  }

  ExpectedAnswers answers() {
    return answers;
  }

  RetryRules retries() {
    return retries;
  }

  LaneRules lanes() {
    return lanes;
  }

  /** Whether the message is dead-lettered if this lease, from the last entry, fails. */
  boolean isLastAttempt(LeaseRecord lease) {
    QueueRecord queue = queues.get(lease.queue());
    return queue != null
        && areTooMany(lease.message().attempts() + 1, attemptsMaxOf(lease.queue()))
        && targetsOf(queue).anyMatch(queues::containsKey);
  }

  /** Whether any follow-up waits for its batch. */
  boolean hasBatches() {
    return batches.hasBatches();
  }

  /** Whether the broker may end a lease by this log time because its job was stopped. */
  boolean mayBeForcedToEnd(Standing leased, long micros) {
    return stops.mayBeForcedToEnd(leased, micros);
  }

  /** Returns a leased message, or null. */
  @Nullable Standing leased(MessageId message) {
    for (Standing standing : standings.getOrDefault(message, Map.of()).values()) {
      if (standing.state() == State.LEASED) {
        return standing;
      }
    }
    return null;
  }

  private void put(StateRecord record) {
    switch (record) {
      case MessageRecord(var queue, var key, var position, var message) ->
          pending(
              record.key(),
              queue,
              key,
              message.lane().isActive() ? message.lane().position() : position,
              message);
      case LaneMessageRecord(var queue, var key, var message) ->
          pending(record.key(), queue, key, message.lane().position(), message);
      case LeaseRecord leased ->
          position(
              leased.key(),
              leased.message().id(),
              new Standing(
                  leased.queue(),
                  leased.tenant(),
                  leased.position(),
                  leased.message(),
                  State.LEASED,
                  leased.message().attempts(),
                  leased.id(),
                  leased.deadlineMicros(),
                  RowKind.MESSAGE,
                  leased.state(),
                  leased.fate(),
                  leased.stopMicros()));
      case DelayedMessageRecord row
          when row.kind() == RowKind.SCHEDULE || row.kind() == RowKind.RESULT -> {}
      case DelayedMessageRecord delayed ->
          position(
              delayed.key(),
              delayed.message().id(),
              new Standing(
                  delayed.queue(),
                  delayed.tenant(),
                  delayed.position(),
                  delayed.message(),
                  delayed.kind() == RowKind.BLOCKED ? State.WAITING : State.DELAYED,
                  delayed.message().attempts(),
                  LeaseId.NONE,
                  delayed.dueMicros(),
                  delayed.kind(),
                  null,
                  LeaseRecord.Fate.KEPT,
                  LeaseRecord.NOT_STOPPED));
      case QueueRecord queue -> {
        purges.put(queue);
        stops.put(queue);
        retries.put(queue);
        for (Sweep sweep : queue.sweeps()) {
          if (sweep.task() instanceof SweepTask.Redrive) {
            putRedrive(queue.id(), sweep);
          }
        }
        QueueRecord earlier = queues.put(queue.id(), queue);
        attemptsMax.putIfAbsent(queue.id(), attemptsMaxOf(queue.settings()));
        if (earlier != null) {
          earlierQueues.put(queue.id(), earlier);
          interimQueues.add(earlier);
        }
      }
      case CatalogueRecord queue -> {
        names.put(queue.id(), queue.name());
        if (!queue.clientId().isEmpty() && !queue.name().endsWith(Catalogue.DEAD_LETTER_SUFFIX)) {
          restricted.add(queue.id());
        }
      }
      case PayloadRecord(_, var position, var content) -> contents.put(position, content);
      case GroupRecord ofGroup -> maxAttemptsOfGroup = ofGroup.settings().maxAttempts();
      default -> {}
    }
  }

  private void pending(
      RecordKey row, QueueId queue, String key, MessagePosition position, MessageMetadata message) {
    position(
        row,
        message.id(),
        new Standing(
            queue,
            key,
            position,
            message,
            State.WAITING,
            message.attempts(),
            LeaseId.NONE,
            0,
            RowKind.MESSAGE,
            null,
            LeaseRecord.Fate.KEPT,
            LeaseRecord.NOT_STOPPED));
  }

  private void putRedrive(QueueId queue, Sweep redrive) {
    Sweep earlier = redrives.put(queue, redrive);
    if (earlier != null) {
      earlierRedrives.putIfAbsent(queue, earlier);
    }
    told.put(queue, redrive);
  }

  private void position(RecordKey key, MessageId message, Standing standing) {
    Step step = step(message);
    step.now.put(key, standing);
    rows.put(key, message);
    standings.put(message, step.now);
    if (!standing.traits().uniqueKey().isEmpty()) {
      keyed.computeIfAbsent(standing.anyKey(), _ -> new LinkedHashSet<>()).add(message);
    }
  }

  private void remove(RecordKey key) {
    MessageId message = rows.remove(key);
    if (message != null) {
      step(message).now.remove(key);
    }
  }

  private void removeQueue(QueueId queue) {
    deleted.add(queue);
    QueueRecord record = queues.remove(queue);
    if (record != null) {
      earlierQueues.putIfAbsent(queue, record);
    }
    redrives.remove(queue);
    // The messages that it has moved in this entry are deleted with the queue.
    told.remove(queue);
    attemptsMax.remove(queue);
    List<MessageId> gone = new ArrayList<>();
    standings.forEach(
        (message, places) -> {
          if (places.values().stream().anyMatch(standing -> standing.queue().equals(queue))) {
            gone.add(message);
          }
        });
    for (MessageId message : gone) {
      Map<RecordKey, Standing> now = step(message).now;
      rows.keySet().removeAll(now.keySet());
      now.clear();
    }
  }

  private Step step(MessageId message) {
    Step step = steps.get(message);
    if (step == null) {
      Map<RecordKey, Standing> places = standings.getOrDefault(message, Map.of());
      step =
          places.isEmpty()
              ? new Step(null, null)
              : new Step(places.keySet().iterator().next(), places.values().iterator().next());
      steps.put(message, step);
    }
    return step;
  }

  /** Whether a running job may have failed in this entry, and then ended its own retry pause. */
  private boolean mayPauseBriefly(Step step) {
    Standing before = step.before;
    if (before == null || before.state() != State.LEASED) {
      return false;
    }
    return step.now.isEmpty()
        ? entry.mayHaveDropped(before) || isAckedLate(before.message().id())
        : published.isTriggered(before);
  }

  private boolean isAckedLate(MessageId message) {
    return commands.stream()
        .map(Executed::command)
        .anyMatch(
            each ->
                (each instanceof AckReturnedMessage ack && ack.message().equals(message))
                    || (each instanceof AckAndPublish chain
                        && chain.returned() != null
                        && chain.message().id().equals(message)));
  }

  private void judge() {
    Set<LeaseId> counted = new HashSet<>();
    Set<LeaseId> released = new HashSet<>();
    List<DetachConsumer> detached = new ArrayList<>();
    Set<MessageId> acked = new HashSet<>();
    Set<MessageId> ackedLate = new HashSet<>();
    Set<MessageId> chained = new HashSet<>();
    Map<MessageId, List<NackMessage>> nacked = new HashMap<>();
    for (Executed executed : commands) {
      Command command = executed.command();
      if (command instanceof AckMessages ack) {
        ack.messages().forEach(message -> acked.add(message.id()));
      } else if (command instanceof AckReturnedMessage ack) {
        ackedLate.add(ack.message());
      } else if (command instanceof NackMessage nack) {
        nacked.computeIfAbsent(nack.message(), _ -> new ArrayList<>(1)).add(nack);
      } else if (command instanceof FailLeases fail) {
        fail.messages().forEach(each -> counted.add(each.lease()));
      } else if (command instanceof ReleaseLeases release) {
        release.messages().forEach(each -> released.add(each.lease()));
      } else if (command instanceof AckAndPublish ack) {
        released.add(ack.message().lease()); // It ends a cancelled job without publishing.
        chained.add(ack.message().id());
        if (BatchRules.maySkipAll(ack)) {
          acked.add(ack.message().id());
        }
      } else if (command instanceof DetachConsumer detach) {
        detached.add(detach);
      }
    }
    steps.forEach(
        (message, step) -> {
          noteLeft(message, step);
          Standing after = step.now.values().stream().findFirst().orElse(null);
          noteShared(step.before, after);
          stops.noteStep(step.before, after);
          Standing before = step.before;
          if (before != null
              && before.traits().tracking() != null
              && !deleted.contains(before.queue())
              && (after == null || after.traits().tracking() == null)) {
            outcomes.judgeEnd(
                before,
                after,
                acked.contains(message) || ackedLate.contains(message) || chained.contains(message),
                before.fate() == LeaseRecord.Fate.REPLACED
                    || published.keys.containsKey(before.key()));
          }
          if (after != null || !acked.contains(message) || nacked.containsKey(message)) {
            lanes.noteStep(step.before, after);
          }
          if (step.now.size() > 1) {
            misstep(
                Invariant.MESSAGE_IN_EXACTLY_ONE_PLACE,
                "message " + message + " is in " + step.now.values());
          } else if (step.now.isEmpty()) {
            standings.remove(message);
            boolean mayHaveReturned =
                nacked.containsKey(message)
                    || mayHaveReturned(step.before, counted, released, detached);
            if (mayHaveReturned) {
              endedWaiting.add(message);
            }
            if (!acked.contains(message)
                && !(mayHaveReturned
                    && (ackedLate.contains(message) || mayHaveEnded(step.before)))) {
              judgeGone(message, step.before);
            }
          } else {
            Standing now = step.now.values().iterator().next();
            List<NackMessage> nacks =
                nacked.getOrDefault(message, List.of()).stream()
                    .filter(nack -> !now.rejects(nack))
                    .toList();
            if (nacks.stream().noneMatch(nack -> isExcused(now, nack.verdict()))) {
              judgeCounted(step.before, now, counted, released, detached);
            }
            judgeStep(step.before, now, nacks);
            stops.judgeStep(step.before, now);
            if (step.before != null) {
              judgeSetbacks(step.before, now, isReturned(step.before, released, detached));
            }
            lanes.judgeStep(step.before, now, nacked.containsKey(message));
          }
        });
  }

  private void judgeSetbacks(Standing before, Standing now, boolean mayBeReleased) {
    if (before.state() != State.LEASED || now.lease().equals(before.lease())) {
      setbacks.judgeUnchanged(before, now);
      return;
    }
    List<Integer> limits =
        Stream.concat(
                Stream.of(attemptsMaxOf(before.queue())),
                earlierAttemptsMax.getOrDefault(before.queue(), List.of()).stream())
            .map(this::inForce)
            .toList();
    setbacks.judgeEnd(
        before,
        now,
        commands,
        mayBeReleased || stops.mayBeStopped(before),
        new SetbackRules.Policy(limits, hasDeadLetterQueue(before.queue())));
  }

  private void noteRegaining() {
    regaining.clear();
    for (Step step : steps.values()) {
      Standing before = step.before;
      if (before != null
          && before.traits().released() != null
          && (told.containsKey(before.queue()) || deleted.contains(before.queue()))
          && step.now.values().stream().noneMatch(now -> now.queue().equals(before.queue()))) {
        regaining
            .computeIfAbsent(before.traits().released().uniqueKey(), _ -> new ArrayList<>())
            .add(before);
      }
    }
  }

  private void noteLeft(MessageId message, Step step) {
    Standing before = step.before;
    if (before != null
        && step.now.values().stream().noneMatch(now -> now.queue().equals(before.queue()))) {
      left.add(new KeyStep.Left(message, !step.now.isEmpty()));
    }
  }

  /** A dead letter that is deleted with its queue in the same entry leaves no trace there. */
  private void noteShared(@Nullable Standing before, @Nullable Standing now) {
    if (before != null
        && !isShared(before.queue())
        && (now == null ? deleted.stream().anyMatch(this::mayBeShared) : isShared(now.queue()))) {
      Bytes content = contents.get(before.message().published());
      if (content != null) {
        sharedDeadLetters.add(KeyReading.numberOf(content));
      }
    }
  }

  private boolean isShared(QueueId queue) {
    return RunFacts.SHARED_DEAD_LETTERS.equals(names.get(queue));
  }

  /** A queue has no known name if the entry that deletes it has also created it. */
  private boolean mayBeShared(QueueId queue) {
    return isShared(queue) || !names.containsKey(queue);
  }

  /** Checks how long workers and scripts pause shared limits, which other queues use too. */
  private void judgePauses() {
    for (Executed each : commands) {
      if (each.command() instanceof NackMessage nack
          && nack.verdict()
              instanceof NackVerdict.Pause(long millis, var limit, var isFromWorker, _)
          && limit != null
          && (restricted.contains(nack.queue())
              ? millis > RESTRICTED_PAUSE_MILLIS_MAX
              : isFromWorker && millis > PAUSE_MILLIS_MAX)) {
        misstep(Invariant.PAUSE_BOUNDED, "a shared limit pauses for too long: " + nack);
      }
    }
  }

  /** Whether a message may have expired, or was replaced or cancelled. */
  private boolean mayHaveEnded(@Nullable Standing before) {
    return before != null
        && (before.isLast()
            || stops.mayDrop(before)
            || before.traits().hasExpired(nowMicros)
            || batches.mayBeCancelled(before.traits().cancelledWith())
            || batches.isCancelledFollowUp(before.message().id())
            || mayHaveEndedAfterRedrive(before)
            || published.keys.containsKey(before.key()));
  }

  private boolean mayHaveEndedAfterRedrive(Standing letter) {
    MessageTraits.Released had = letter.traits().released();
    return had != null
        && (published.hasUsed(had.uniqueKey()) || published.cancelsId(letter.message()))
        && entry.mayRegain(had.uniqueKey()).contains(letter);
  }

  /** Returns the messages that have a key, before or after the entry. */
  private Stream<Standing> withKey(QueueKey key, Function<MessageId, @Nullable Standing> state) {
    Set<MessageId> messages = keyed.getOrDefault(key, new HashSet<>());
    messages.removeIf(it -> !standings.containsKey(it) && !steps.containsKey(it));
    return List.copyOf(messages).stream()
        .flatMap(it -> Stream.ofNullable(state.apply(it)))
        .filter(it -> it.anyKey().equals(key));
  }

  /** Checks that no message remains that was replaced or cancelled. */
  private void judgeKeys() {
    published.keys.forEach(
        (key, newest) ->
            withKey(key, entry::now)
                .filter(
                    it ->
                        !it.isLast() && entry.mayStillRun(it) && !it.message().id().equals(newest))
                .forEach(
                    it ->
                        misstep(
                            Invariant.KEY_OF_NEWEST,
                            "a message was replaced or cancelled, but remains: " + it)));
    published
        .cancelledIds()
        .flatMap(id -> Stream.ofNullable(entry.now(id)))
        .filter(it -> published.cancels(it) && it.fate() != LeaseRecord.Fate.CANCELLED)
        .forEach(it -> misstep(Invariant.CANCELLATION_FINAL, "a cancelled job remains: " + it));
  }

  /** Checks the keys of the messages that the entry has changed. */
  private void judgeLocks() {
    steps.values().stream()
        .flatMap(step -> Stream.concat(Stream.ofNullable(step.before), step.now.values().stream()))
        .filter(it -> !it.traits().uniqueKey().isEmpty())
        .map(Standing::anyKey)
        .distinct()
        .forEach(key -> locks.judge(withKey(key, entry::now).toList()));
  }

  /** Checks that all messages that were accepted are in their queues. */
  private void judgeAccepted() {
    for (NewMessage message : published.accepted.values()) {
      if (!standings.containsKey(message.id())) {
        left.add(new KeyStep.Left(message.id(), false));
        if (!published.isOver(message)
            && !batches.mayBeCancelled(message.publication().batch())
            && deleted.isEmpty()
            && !stops.hasBegunCancellation(message.tenant())) {
          misstep(
              Invariant.NO_ACCEPTED_MESSAGE_LOST,
              "message " + message.id() + " was accepted, but is in no queue");
        }
      }
    }
  }

  /**
   * Whether the attempt does not count, because the message snoozes, is declined, or one of its
   * limits pauses.
   */
  private static boolean isExcused(Standing standing, NackVerdict verdict) {
    return verdict instanceof NackVerdict.Snooze
        || verdict instanceof NackVerdict.Decline
        || (verdict instanceof NackVerdict.Pause(_, var sharedLimit, _, _)
            && sharedLimit != null
            && standing.message().sharedLimits().contains(sharedLimit));
  }

  /** Whether nobody had the message, or its lease may have ended in this entry. */
  private boolean mayHaveReturned(
      @Nullable Standing before,
      Set<LeaseId> counted,
      Set<LeaseId> released,
      List<DetachConsumer> detached) {
    return before == null
        || before.state() != State.LEASED
        || counted.contains(before.lease())
        || nowMicros >= before.untilMicros()
        || stops.mayBeForcedToEnd(before, nowMicros)
        || isReturned(before, released, detached);
  }

  /** Whether the message was released, or its consumer was detached before it was sent. */
  private static boolean isReturned(
      Standing before, Set<LeaseId> released, List<DetachConsumer> detached) {
    return released.contains(before.lease())
        || detached.stream()
            .anyMatch(
                each ->
                    each.queue().equals(before.queue())
                        && each.sent().compareTo(before.lease()) < 0);
  }

  private void judgeGone(MessageId message, @Nullable Standing before) {
    if (before != null && deleted.isEmpty() && !purges.mayRemove(before)) {
      misstep(lossInvariant(), "message " + message + " was removed without an ack: " + before);
    }
  }

  /** Returns what is violated if the entry ends a job without a reason. */
  private Invariant lossInvariant() {
    return published.hasIds() ? Invariant.ID_NAMES_ONE_JOB : Invariant.NO_ACCEPTED_MESSAGE_LOST;
  }

  /**
   * Checks that a counted failure increases the attempts or the losses, even after a leader change.
   * Exempts leases that ended earlier in the same entry, or that their consumers have extended
   * meanwhile.
   */
  private void judgeCounted(
      @Nullable Standing before,
      Standing now,
      Set<LeaseId> counted,
      Set<LeaseId> released,
      List<DetachConsumer> detached) {
    if (before == null || before.state() != State.LEASED || now.isFailed()) {
      return;
    }
    boolean isCounted =
        before.isFailed()
            || (counted.contains(before.lease())
                && before.leaseState() != LeaseRecord.State.ACTIVE
                && !isReturned(before, released, detached)
                && nowMicros < before.untilMicros());
    if (isCounted
        && before.queue().equals(now.queue())
        && now.attempts() <= before.attempts()
        && now.message().setbacks().losses() <= before.message().setbacks().losses()) {
      misstep(Invariant.ATTEMPTS_ONLY_GROW, before, now);
    }
  }

  private void judgeStep(@Nullable Standing before, Standing now, List<NackMessage> nacks) {
    boolean isNewlyLeased =
        now.state() == State.LEASED && (before == null || !now.lease().equals(before.lease()));
    if (isNewlyLeased && now.traits().hasExpired(nowMicros)) {
      misstep(Invariant.EXPIRED_NOT_DELIVERED, "an expired message was leased: " + now);
    }
    judgeMember(before, now, isNewlyLeased);
    if (before == null) {
      judgeNew(now);
      return;
    }
    if (before.isLast() && !now.lease().equals(before.lease())) {
      misstep(Invariant.KEY_OF_NEWEST, before, now);
    } else if (now.isLast()
        && !before.isLast()
        && !published.keys.containsKey(before.key())
        && !stops.mayDrop(before)
        && !batches.mayBeCancelled(before.traits().cancelledWith())) {
      misstep(lossInvariant(), before, now);
    }
    if (before.queue().equals(now.queue())) {
      judgeStay(before, now, nacks);
    } else if (now.attempts() > 0 ? !isRedrivenTo(before, now) : isTarget(before, now)) {
      judgeDeadLetter(before, now);
      conflicts.judgeDeadLetter(before, now);
    } else {
      judgeRedriven(before, now);
      conflicts.judgeRedriven(before, now);
    }
  }

  /** Checks that no member of a cancelled batch starts, is retried or becomes a dead letter. */
  private void judgeMember(@Nullable Standing before, Standing now, boolean isNewlyLeased) {
    boolean hasContinued =
        before != null
            && batches.wasCancelled(before.traits().cancelledWith())
            && (!before.lease().equals(now.lease()) || !before.queue().equals(now.queue()));
    if (hasContinued || (isNewlyLeased && batches.mayBeCancelled(now.traits().cancelledWith()))) {
      misstep(Invariant.CANCELLATION_FINAL, "a member of a cancelled batch continues: " + now);
    }
    if (now.traits().batch() != null
        && now.traits().outlivesBatch()
        && (before == null || !before.traits().outlivesBatch())
        && !conflicts.mayStandIn(now.message().id())) {
      misstep(Invariant.CANCELLATION_FINAL, "a member has escaped from its batch: " + now);
    }
  }

  /** Checks that a new message has the delay, expiry and key that its producer wants. */
  private void judgeNew(Standing now) {
    if (now.attempts() != 0) {
      misstep(Invariant.ATTEMPTS_ONLY_GROW, "a new message has the state " + now);
    }
    NewMessage sent = published.accepted.get(now.message().id());
    Publication publication = sent == null ? Publication.Message.PLAIN : sent.publication();
    Publication.Message options =
        publication instanceof Publication.Message it ? it : Publication.Message.PLAIN;
    long dueMicros = nowMicros + TimeUnit.MILLISECONDS.toMicros(options.delayMillis());
    if (publication instanceof Publication.FollowUp followUp && now.traits().counts() == null) {
      dueMicros += TimeUnit.MILLISECONDS.toMicros(followUp.timeoutMillis());
    }
    if (options.maxDelayMillis() > 0) {
      long latestMicros =
          firstMicros(now) + TimeUnit.MILLISECONDS.toMicros(options.maxDelayMillis());
      dueMicros = Math.max(nowMicros, Math.min(dueMicros, latestMicros));
    }
    if (dueMicros != (now.state() == State.DELAYED ? now.untilMicros() : nowMicros)) {
      misstep(
          Invariant.DELAY_KEPT,
          "a new message should wait until " + dueMicros + " us, but has the state " + now);
    }
    long expiresMicros =
        options.ttlMillis() == 0
            ? 0
            : dueMicros + TimeUnit.MILLISECONDS.toMicros(options.ttlMillis());
    if (now.traits().expiresMicros() != expiresMicros
        && !entry.mayHaveSkippedFor(now.message().id())) {
      misstep(
          Invariant.EXPIRED_NOT_DELIVERED,
          "a new message should expire at " + expiresMicros + " us, but has the state " + now);
    }
    if (!now.traits()
        .uniqueKey()
        .equals(published.runKeys.getOrDefault(now.message().id(), publication.uniqueKey()))) {
      misstep(Invariant.KEY_OF_NEWEST, "a new message has another key: " + now);
    }
    if (sent != null && !publication.uniqueKey().isEmpty()) {
      String tenant = new MessageContent(sent.payload()).requestedTenant();
      if (!tenantsOfKeys.computeIfAbsent(publication.uniqueKey(), _ -> tenant).equals(tenant)) {
        misstep(Invariant.KEY_OF_NEWEST, "a new message has the key of another tenant: " + now);
      }
    }
  }

  /**
   * Returns when the first of the messages was accepted that have replaced each other since the
   * last delivery, up to this new one.
   */
  private long firstMicros(Standing now) {
    Standing earlier = null;
    for (Step step : steps.values()) {
      if (step.before != null
          && Objects.equals(step.before.key(), now.key())
          && !step.before.traits().hasExpired(nowMicros)) {
        earlier = step.before;
      }
    }
    if (earlier == null) {
      return nowMicros;
    }
    long ofEarlier = earlier.traits().sinceMicros();
    boolean isUpdate = !earlier.message().isRetry();

    // Depends on what the entry has done first.
    boolean isOpen =
        earlier.state() == State.LEASED
            || purges.mayRemove(earlier)
            || stops.mayDrop(earlier)
            || isAckedLate(earlier.message().id());
    return isUpdate && !(isOpen && now.traits().sinceMicros() == nowMicros) ? ofEarlier : nowMicros;
  }

  private void judgeStay(Standing before, Standing now, List<NackMessage> nacks) {
    if (before.kind() == RowKind.FOLLOW_UP) {
      return; // BatchRules checks its release.
    }
    MessageTraits traits = now.traits();
    MessageTraits expected =
        entry.mayHaveSkippedFor(now.message().id())
            ? before
                .traits()
                .withGuarantees(traits.expiresMicros(), traits.keepMillis(), traits.cancelledWith())
            : before.traits();
    if (!now.isDeadLetter() && !traits.equals(expected)) {
      misstep(Invariant.MESSAGE_UNCHANGED, before, now);
    }
    boolean hasFailed = now.attempts() == before.attempts() + 1;
    if ((!hasFailed && now.attempts() != before.attempts())
        || (hasFailed && before.state() != State.LEASED)) {
      misstep(Invariant.ATTEMPTS_ONLY_GROW, before, now);
    }
    if (before.state() == State.DELAYED
        && now.state() != State.DELAYED
        && !retries.mayEndDelay(before)
        && nowMicros < before.untilMicros()) {
      misstep(Invariant.DELAY_KEPT, before, now);
    }
    if (hasFailed && !now.isDeadLetter()) {
      judgeRetry(before, now, nacks);
    }
    if (before.state() == State.LEASED
        && !now.isDeadLetter()
        && settingsOf(now.queue()).allMatch(it -> keepsOrder(it, before))
        && !now.position().equals(before.position())) {
      misstep(Invariant.ORDER_KEPT, before, now);
    }
  }

  /** Returns the records of a queue before and after this entry. */
  private Stream<QueueRecord> versionsOf(QueueId queue) {
    return Stream.of(earlierQueues, queues).map(all -> all.get(queue)).filter(Objects::nonNull);
  }

  /** Returns all settings that a queue has had during this entry. */
  private Stream<Settings> settingsOf(QueueId queue) {
    return Stream.concat(
        versionsOf(queue).map(QueueRecord::settings),
        commands.stream()
            .flatMap(each -> each.changes().stream())
            .flatMap(
                change ->
                    change instanceof CatalogueChange.SetQueueSettings(var id, var settings)
                            && id.equals(queue)
                        ? Stream.of(settings)
                        : Stream.empty()));
  }

  private static boolean keepsOrder(Settings queue, Standing message) {
    boolean limitsLanes =
        queue.has(Setting.PER_LANE_CONCURRENCY) || queue.has(Setting.PER_LANE_RATE);
    return queue.flag(Setting.KEEP_ORDER) && (!limitsLanes || message.message().lane().isActive());
  }

  /**
   * Whether a message is at its position, in a queue that may have kept the order in this entry.
   */
  private boolean isHeldInOrder(Standing before, Standing now) {
    return now.position().equals(before.position())
        && settingsOf(now.queue()).anyMatch(it -> keepsOrder(it, before));
  }

  /**
   * Whether a message has a lease, although this entry has resumed neither its lane nor any tenant
   * of its queue.
   */
  private boolean isLeasedDespitePause(Standing now) {
    return now.state() == State.LEASED
        && !retries.unblocked().contains(RetryRules.laneOf(now))
        && commands.stream()
            .noneMatch(
                each ->
                    each.command() instanceof PauseDeliveries(var queue, var key, var lane, _, _)
                        && queue.equals(now.queue())
                        && key.equals(now.tenant())
                        && lane.equals(now.message().lane().name()))
        && commands.stream()
            .flatMap(each -> each.changes().stream())
            .noneMatch(
                change ->
                    change instanceof CatalogueChange.SetTenantSettings(var queue, var values)
                        && queue.equals(now.queue())
                        && values.stream().anyMatch(each -> each.setting() == Setting.PAUSED));
  }

  /** Whether the leader has also counted the attempt in this entry, perhaps before a nack. */
  private boolean isCountedByLeader(Standing before) {
    return commands.stream()
        .anyMatch(
            each ->
                each.command() instanceof FailLeases fail
                    && !fail.awaitsVerdict()
                    && fail.messages().stream().anyMatch(it -> it.lease().equals(before.lease())));
  }

  /** Checks a message that has failed and remains in its queue. */
  private void judgeRetry(Standing before, Standing now, List<NackMessage> nacks) {
    NackMessage first =
        nacks.stream()
            .filter(
                nack -> nack.lease().equals(LeaseId.NONE) || nack.lease().equals(before.lease()))
            .findFirst()
            .orElse(null);
    NackVerdict verdict = first == null ? new NackVerdict.Backoff() : first.verdict();
    // If the lease may have expired in this entry, the nack may have come too late. Only a pause
    // certainly has not: without keep_order, it alone leaves the message at its position.
    boolean mayBeLate =
        nowMicros >= before.untilMicros()
            || stops.mayBeStopped(before)
            || (!nacks.isEmpty() && isCountedByLeader(before));
    boolean isPaused =
        verdict instanceof NackVerdict.Pause && now.position().equals(before.position());
    if (mayBeLate && isPaused && isHeldInOrder(before, now)) {
      return;
    } else if (mayBeLate && !isPaused) {
      verdict = NackVerdict.Retry.AT_ONCE;
    }
    switch (verdict) {
      case NackVerdict.DeadLetter() -> {
        if (hasDeadLetterQueue(before.queue())) {
          misstep(Invariant.DEAD_LETTERS_MOVE, before, now);
        }
      }
      case NackVerdict.Retry(long delayMillis, _) -> judgeRetry(before, now, delayMillis);
      case NackVerdict.Backoff() -> judgeBackoff(before, now, first);
      case NackVerdict.Snooze _, NackVerdict.Decline _ ->
          misstep(Invariant.ATTEMPTS_ONLY_GROW, before, now);
      case NackVerdict.Pause(long delayMillis, var limit, boolean isFromWorker, _) -> {
        if (isFromWorker && limit != null && !stops.mayBeStopped(before)) {
          misstep(Invariant.ATTEMPTS_ONLY_GROW, before, now);
        } else if (isFromWorker && hasTooManyAttempts(now) && hasDeadLetterQueue(before.queue())) {
          misstep(Invariant.DEAD_LETTERS_MOVE, before, now);
        }
        if (delayMillis > 0 && isLeasedDespitePause(now)) {
          misstep(Invariant.DELAY_KEPT, before, now);
        }
      }
    }
  }

  /** Uses the nack's backoff, or else the queue's. Jitter shortens it by up to 25 %. */
  private void judgeBackoff(Standing before, Standing now, @Nullable NackMessage nack) {
    LongSummaryStatistics millis =
        nack == null || nack.backoffMillis() < 0
            ? entry.backoffMillis(now.queue(), now.attempts())
            : LongStream.of(nack.backoffMillis()).summaryStatistics();
    judgeRetry(before, now, millis.getMin() * 3 / 4);
    if (nack != null
        && !nack.isAbandoned()
        && now.state() == State.DELAYED
        && now.untilMicros() > nowMicros + TimeUnit.MILLISECONDS.toMicros(millis.getMax())) {
      misstep(Invariant.DELAY_KEPT, before, now);
    }
  }

  private void judgeRetry(Standing before, Standing now, long delayMillisMin) {
    if (hasTooManyAttempts(now) && hasDeadLetterQueue(before.queue())) {
      misstep(Invariant.DEAD_LETTERS_MOVE, before, now);
    }
    long dueMicros = nowMicros + TimeUnit.MILLISECONDS.toMicros(delayMillisMin);
    // LeaseAudit checks how long the pause of a queue that keeps the order lasts.
    boolean isWaiting =
        isHeldInOrder(before, now)
            ? !isLeasedDespitePause(now)
            : now.state() == State.DELAYED && now.untilMicros() >= dueMicros;
    if (delayMillisMin > 0 && !isWaiting && !published.isTriggered(before)) {
      misstep(Invariant.DELAY_KEPT, before, now);
    }
  }

  /** Whether the attempts have reached every limit that the queue had during this entry. */
  private boolean hasTooManyAttempts(Standing standing) {
    return areTooMany(standing.attempts(), attemptsMaxOf(standing.queue()))
        && earlierAttemptsMax.getOrDefault(standing.queue(), List.of()).stream()
            .allMatch(max -> areTooMany(standing.attempts(), max));
  }

  private int attemptsMaxOf(QueueId queue) {
    return attemptsMax.getOrDefault(queue, 0);
  }

  private static int attemptsMaxOf(Settings queue) {
    return (int)
        (queue.has(Setting.MAX_ATTEMPTS) ? queue.number(Setting.MAX_ATTEMPTS) : Setting.UNSET);
  }

  private boolean areTooMany(int attempts, int max) {
    return inForce(max) > 0 && attempts >= inForce(max);
  }

  private int inForce(int maxAttempts) {
    return maxAttempts == Setting.UNSET ? maxAttemptsOfGroup : maxAttempts;
  }

  /** Whether a queue had a dead-letter queue before this entry and still has it. */
  private boolean hasDeadLetterQueue(QueueId queue) {
    List<QueueId> targets = targetsOf(queue).toList();
    return queues.containsKey(queue)
        && targets.stream().allMatch(each -> queues.containsKey(each) && each.index() < index);
  }

  /**
   * Returns the queues that may have received the dead letters of a queue in this entry, with
   * {@link QueueId#NONE} if there may have been none.
   */
  private Stream<QueueId> targetsOf(QueueId queue) {
    return Stream.concat(
            versionsOf(queue), interimQueues.stream().filter(it -> it.id().equals(queue)))
        .flatMap(this::targetsOf);
  }

  private Stream<QueueId> targetsOf(QueueRecord queue) {
    return queue.settings().has(Setting.DEAD_LETTER_QUEUE)
        ? named(queue.settings().text(Setting.DEAD_LETTER_QUEUE))
        : Stream.of(queue.deadLetters());
  }

  /** Returns the queues that have had this name in this entry, or {@link QueueId#NONE}. */
  private Stream<QueueId> named(String name) {
    List<QueueId> found =
        names.keySet().stream()
            .filter(
                id ->
                    name.equals(names.get(id)) && (queues.containsKey(id) || deleted.contains(id)))
            .toList();
    return found.isEmpty() ? Stream.of(QueueId.NONE) : found.stream();
  }

  private boolean isTarget(Standing before, Standing now) {
    return targetsOf(before.queue()).anyMatch(now.queue()::equals);
  }

  /** Whether the last redrive of its queue may move a dead letter to this queue. */
  private boolean isRedrivenTo(Standing before, Standing now) {
    Sweep redrive = earlierRedrives.getOrDefault(before.queue(), redrives.get(before.queue()));
    String source = before.traits().source();
    return redrive != null
        && redrive.task() instanceof SweepTask.Redrive task
        && (source.isEmpty()
            ? task.parent().equals(now.queue())
            : source.equals(names.get(now.queue())));
  }

  private void judgeDeadLetter(Standing before, Standing now) {
    String source = names.get(before.queue());
    boolean isOwn = (source + Catalogue.DEAD_LETTER_SUFFIX).equals(names.get(now.queue()));
    if (!isTarget(before, now) || !now.traits().source().equals(isOwn ? "" : source)) {
      misstep(Invariant.DEAD_LETTERS_FIND_THEIR_WAY, before, now);
    }
    boolean isFailure = before.state() == State.LEASED && now.attempts() == before.attempts() + 1;
    boolean isLate =
        before.state() == State.DELAYED
            && before.isDeadLetter()
            && now.attempts() == before.attempts();
    if (!isFailure && !isLate && before.kind() != RowKind.FOLLOW_UP) {
      misstep(
          before.state() == State.LEASED
              ? Invariant.ATTEMPTS_ONLY_GROW
              : Invariant.DEAD_LETTERS_MOVE,
          before,
          now);
    }
  }

  private void judgeRedriven(Standing before, Standing now) {
    // A redrive that starts in this entry does not move messages yet.
    Sweep redrive = earlierRedrives.getOrDefault(before.queue(), redrives.get(before.queue()));
    if (redrive == null || !isRedrivenTo(before, now)) {
      misstep(
          redrive == null
              ? Invariant.MESSAGE_IN_EXACTLY_ONE_PLACE
              : Invariant.DEAD_LETTERS_FIND_THEIR_WAY,
          before,
          now);
      return;
    }
    moved.merge(redrive.id(), 1L, Long::sum);
    if (before.state() == State.LEASED && nowMicros < before.untilMicros()) {
      misstep(Invariant.NO_LEASE_TAKEN_BEFORE_DEADLINE, before, now);
    }
    if (before.state() == State.DELAYED) {
      misstep(Invariant.DELAY_KEPT, before, now);
    }
    if (now.attempts() != 0) {
      misstep(Invariant.ATTEMPTS_ONLY_GROW, before, now);
    }
  }

  private void misstep(Invariant invariant, Standing before, Standing now) {
    misstep(
        invariant,
        "invalid transition of a message at " + nowMicros + " us from " + before + " to " + now);
  }

  private void misstep(Invariant invariant, String what) {
    missteps.add(new Misstep(index, invariant, what));
  }

  private final class CurrentEntry implements LedgerEntry {
    @Override
    public long nowMicros() {
      return nowMicros;
    }

    @Override
    public Stream<Standing> allBefore() {
      return Stream.concat(
          steps.values().stream().flatMap(step -> Stream.ofNullable(step.before)),
          standings.entrySet().stream()
              .filter(each -> !steps.containsKey(each.getKey()))
              .flatMap(each -> each.getValue().values().stream()));
    }

    @Override
    public Stream<Standing> allBefore(QueueKey key) {
      return withKey(key, this::before);
    }

    @Override
    public @Nullable Standing before(MessageId message) {
      Step step = steps.get(message);
      return step == null ? now(message) : step.before;
    }

    @Override
    public @Nullable Standing now(MessageId message) {
      Step step = steps.get(message);
      Map<RecordKey, Standing> places =
          step == null ? standings.getOrDefault(message, Map.of()) : step.now;
      return places.values().stream().findFirst().orElse(null);
    }

    @Override
    public boolean wasCancelled(Standing before) {
      Sweep purge = purges.before.get(before.queue());
      return before.fate() == LeaseRecord.Fate.CANCELLED
          || (purge != null
              && purge.isCancelling(before.tenant())
              && purge.isAfter(before.position()));
    }

    @Override
    public boolean isTenantCancelled(Standing message) {
      return stops.isTenantCancelled(message);
    }

    @Override
    public boolean mayStillRun(Standing now) {
      return !batches.mayBeCancelled(now.traits().cancelledWith())
          && (now.state() == State.LEASED
              || !(now.traits().hasExpired(nowMicros) || stops.isTenantCancelled(now)));
    }

    @Override
    public boolean isBeingPurged(Standing now) {
      Sweep earlier = purges.before.get(now.queue());
      Sweep purge = purges.now.get(now.queue());
      return purge != null
          && earlier != null
          && purge.id().equals(earlier.id())
          && purge.isRunning()
          && purges.concerns(purge, now);
    }

    @Override
    public boolean mayHaveEscapedPurge(Standing before) {
      Sweep purge = purges.now.get(before.queue());
      return purge != null
          && purge.isRunning()
          && purges.concerns(purge, before)
          && mayHaveSkippedFor(before.message().id());
    }

    @Override
    public boolean mayHaveSkippedFor(MessageId holder) {
      return conflicts.mayHaveSkippedFor(holder);
    }

    @Override
    public LongSummaryStatistics backoffMillis(QueueId queue, int attempts) {
      QueueId owner =
          queues.values().stream()
              .filter(it -> it.deadLetters().equals(queue))
              .map(QueueRecord::id)
              .findAny()
              .orElse(queue);
      return settingsOf(queue)
          .flatMap(it -> it.has(Setting.RETRY_DELAYS) ? Stream.of(it) : settingsOf(owner))
          .map(it -> it.durations(Setting.RETRY_DELAYS))
          .mapToLong(delays -> delays.get(Math.min(attempts, delays.size()) - 1))
          .summaryStatistics();
    }

    @Override
    public boolean mayHaveDropped(Standing before) {
      return mayHaveEnded(before) || purges.mayRemove(before);
    }

    @Override
    public boolean mayBeRemovedByAdmin(Standing before) {
      return stops.mayDrop(before) || purges.mayRemove(before);
    }

    @Override
    public boolean mayHaveEndedWaiting(MessageId message) {
      return endedWaiting.contains(message);
    }

    @Override
    public List<Standing> mayRegain(String uniqueKey) {
      return regaining.getOrDefault(uniqueKey, List.of());
    }
  }

  /** Checks what purges remove and what they leave. */
  private final class Purges {

    /** The last purge of each queue before the current entry. */
    private final Map<QueueId, Sweep> before = new HashMap<>();

    private final Map<QueueId, Sweep> now = new HashMap<>();

    /** Messages that a purge in progress must remove. */
    private final Map<SweepId, Set<MessageId>> toRemove = new HashMap<>();

    void put(QueueRecord queue) {
      for (Sweep sweep : queue.sweeps()) {
        if (sweep.task() instanceof SweepTask.Purge) {
          now.put(queue.id(), sweep);
        }
      }
    }

    /** Whether a purge may have removed a message that had this state. */
    boolean mayRemove(Standing standing) {
      Sweep purge = before.get(standing.queue());
      return purge != null
          && purge.isRunning()
          && concerns(purge, standing)
          // A message that replaces an older one could have the position of that.
          && purge.isAfter(standing.message().published());
    }

    private boolean concerns(Sweep purge, Standing standing) {
      return standing.state() != State.LEASED
          && !standing.isDeadLetter()
          && purge.isAfter(standing.position())
          && hasLaneOf((SweepTask.Purge) purge.task(), standing)
          && standing.message().publishedAtMillis()
              < ((SweepTask.Purge) purge.task()).publishedBeforeMillis()
          && (purge.tenant() == null || purge.tenant().equals(standing.tenant()));
    }

    private static boolean hasLaneOf(SweepTask.Purge purge, Standing standing) {
      return purge.lane().isEmpty() || purge.lane().equals(standing.message().lane().name());
    }

    /** Ends an entry. */
    void follow() {
      for (Map.Entry<QueueId, Sweep> each : now.entrySet()) {
        Sweep purge = each.getValue();
        Sweep earlier = before.get(each.getKey());
        if (earlier == null || !earlier.id().equals(purge.id())) {
          toRemove.put(purge.id(), messagesOf(each.getKey(), purge));
        }
        Set<MessageId> left = toRemove.getOrDefault(purge.id(), new HashSet<>());
        left.removeIf(message -> hasLeft(message, each.getKey()) || hasEscaped(message, purge));
        if (!purge.isRunning() && toRemove.remove(purge.id()) != null && !left.isEmpty()) {
          misstep(Invariant.PURGE_EXACT, "a purge has left " + left.size() + " messages: " + purge);
        }
      }
      before.clear();
      before.putAll(now);
    }

    private Set<MessageId> messagesOf(QueueId queue, Sweep purge) {
      Set<MessageId> found = new HashSet<>();
      standings.forEach(
          (message, places) -> {
            if (places.values().stream()
                .anyMatch(each -> each.queue().equals(queue) && concerns(purge, each))) {
              found.add(message);
            }
          });
      return found;
    }

    /** Whether a message has taken over a request that is newer than the purge. */
    private boolean hasEscaped(MessageId message, Sweep purge) {
      Standing holder = entry.now(message);
      return entry.mayHaveSkippedFor(message)
          && holder != null
          && !purge.isAfter(holder.position());
    }

    /** Whether a message was removed, leased or moved to another queue. */
    private boolean hasLeft(MessageId message, QueueId queue) {
      return standings.getOrDefault(message, Map.of()).values().stream()
          .noneMatch(each -> each.queue().equals(queue) && each.state() != State.LEASED);
    }
  }
}
