package dev.vez.simulation.world;

import dev.vez.domain.command.AckAndPublish;
import dev.vez.domain.command.AckMessages;
import dev.vez.domain.command.AckReturnedMessage;
import dev.vez.domain.command.CancelMessages;
import dev.vez.domain.command.DeclareSchedules;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.BatchRef;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.MessageTraits;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.message.OnConflict;
import dev.vez.domain.message.Publication;
import dev.vez.domain.message.RowKind;
import dev.vez.domain.message.UniqueKeyClaim;
import dev.vez.domain.message.UniqueKeyClaim.Kind;
import dev.vez.domain.record.DelayedMessageRecord;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.StateRecord;
import dev.vez.ports.delivery.MessageContent;
import dev.vez.ports.storage.RecordImage;
import dev.vez.simulation.audit.Invariant;
import dev.vez.simulation.world.CatalogueReading.Executed;
import dev.vez.simulation.world.MessageLedger.Standing;
import dev.vez.simulation.world.MessageLedger.State;
import dev.vez.simulation.world.PublishReading.QueueKey;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks what publishes and redrives do with unique keys. It derives the holder of each key from
 * the commands and from where the messages are, never from the broker's key records.
 */
final class ConflictRules {

  /** The messages that may hold a key at some point of an entry. */
  private record Holders(Set<UniqueKeyClaim> claims, boolean mayBeFree) {
    static final Holders NONE = new Holders(Set.of(), true);

    Holders plus(Holders other) {
      Set<UniqueKeyClaim> both = new HashSet<>(claims);
      both.addAll(other.claims);
      return new Holders(both, mayBeFree && other.mayBeFree);
    }

    Holders without(MessageId message) {
      Set<UniqueKeyClaim> others = new HashSet<>(claims);
      boolean wasHolder = others.removeIf(it -> it.message().equals(message));
      return new Holders(others, mayBeFree || wasHolder);
    }

    boolean allow(NewMessage message, OnConflict rule) {
      OnConflict requested = message.publication().onConflict();
      // The messages that may replace any type have none in the workload.
      return (requested == OnConflict.REPLACE_ANY_TYPE ? OnConflict.REPLACE : requested) == rule
          && claims.stream().anyMatch(it -> ExpectedAnswers.mayYield(it, claimOf(message)));
    }
  }

  private final BiConsumer<Invariant, String> misstep;
  private final LedgerEntry entry;
  private final BatchRules batches;
  private final StopRules stops;
  private final ExpectedAnswers answers;

  /** The schedules before the current entry. */
  private final Map<RecordKey, DelayedMessageRecord> schedules = new HashMap<>();

  /** The keys that the commands of the current entry have used so far. */
  private final Map<QueueKey, Holders> keys = new HashMap<>();

  /** The messages for which the current entry has an ack. */
  private final Set<MessageId> acked = new HashSet<>();

  /** The holders for which the current entry may have skipped a message. */
  private final Set<MessageId> skippedFor = new HashSet<>();

  /** The members that the current entry may have made stand in for a job outside their batch. */
  private final Set<MessageId> standIns = new HashSet<>();

  private PublishReading published = new PublishReading(0, List.of(), List.of());

  ConflictRules(
      BiConsumer<Invariant, String> misstep,
      LedgerEntry entry,
      BatchRules batches,
      StopRules stops,
      ExpectedAnswers answers) {
    this.misstep = misstep;
    this.entry = entry;
    this.batches = batches;
    this.stops = stops;
    this.answers = answers;
  }

  /** Starts from the contents of a store. */
  void restore(RecordImage image) {
    image.all().forEach(this::put);
  }

  private void put(StateRecord record) {
    if (record instanceof DelayedMessageRecord row && row.kind() == RowKind.SCHEDULE) {
      schedules.put(row.key(), row);
    }
  }

  /** Evaluates an entry, between {@link BatchRules#read} and {@link BatchRules#judge}. */
  void judge(List<Executed> commands, PublishReading newlyPublished) {
    published = newlyPublished;
    for (Executed each : commands) {
      switch (each.command()) {
        case AckMessages ack -> ack.messages().forEach(it -> acked.add(it.id()));
        case AckReturnedMessage ack -> acked.add(ack.message());
        case AckAndPublish ack -> acked.add(ack.message().id());
        default -> {}
      }
    }
    List<PublishMessages> ofLastAck = List.of();
    for (Executed each : commands) {
      switch (each.command()) {
        case AckAndPublish ack -> {
          judgeAck(ack);
          ofLastAck = ack.publish();
        }
        case PublishMessages publish -> {
          if (!ofLastAck.contains(publish)) {
            judgePublish(publish);
          }
        }
        case CancelMessages(var queue, var jobs) ->
            jobs.forEach(job -> cancel(new QueueKey(queue, job.uniqueKey())));
        case DeclareSchedules declare -> declare(declare);
        default -> {}
      }
    }
  }

  private void cancel(QueueKey key) {
    if (holdersOf(key).claims().stream().noneMatch(it -> it.kind() == Kind.DECLARED_SCHEDULE)) {
      keys.put(key, Holders.NONE);
    }
  }

  /** {@link ScheduleLedger} checks whether a declaration applies. */
  private void declare(DeclareSchedules command) {
    Stream.concat(
            command.schedules().stream().map(it -> it.publication().uniqueKey()),
            schedules.values().stream()
                .map(it -> it.message().traits())
                .filter(MessageTraits::isDeclared)
                .map(MessageTraits::uniqueKey))
        .map(key -> new QueueKey(command.queue(), key))
        .forEach(key -> keys.put(key, new Holders(holdersOf(key).claims(), true)));
    for (NewMessage message : command.schedules()) {
      QueueKey key = new QueueKey(command.queue(), message.publication().uniqueKey());
      keys.merge(
          key,
          new Holders(claimsOfSchedule(message, holdersOf(key), Kind.DECLARED_SCHEDULE), true),
          Holders::plus);
    }
  }

  /** A schedule that is changed keeps its ID. */
  private static Set<UniqueKeyClaim> claimsOfSchedule(
      NewMessage message, Holders holders, Kind kind) {
    return Stream.concat(
            Stream.of(message.id()), holders.claims().stream().map(UniqueKeyClaim::message))
        .map(id -> new UniqueKeyClaim(id, kind, claimOf(message).type()))
        .collect(Collectors.toSet());
  }

  boolean mayHaveSkippedFor(MessageId holder) {
    return skippedFor.contains(holder);
  }

  /** Whether the entry may have exempted a member from the cancellation of its batch. */
  boolean mayStandIn(MessageId member) {
    return standIns.contains(member);
  }

  void endEntry(List<Mutation> mutations) {
    keys.clear();
    acked.clear();
    skippedFor.clear();
    standIns.clear();
    for (Mutation mutation : mutations) {
      if (mutation instanceof Mutation.Put(StateRecord record, _)) {
        put(record);
      } else if (mutation instanceof Mutation.Remove(RecordKey key)) {
        schedules.remove(key);
      }
    }
  }

  private void judgePublish(PublishMessages publish) {
    for (NewMessage message : publish.messages()) {
      QueueKey key = new QueueKey(publish.queue(), message.publication().uniqueKey());
      if (!key.uniqueKey().isEmpty()) {
        judgeMessage(key, message, holdersOf(key), /* isFromAck= */ false, /* mayOmit= */ false);
      }
    }
  }

  private void judgeAck(AckAndPublish ack) {
    boolean hasPublished = BatchRules.messagesOf(ack).stream().anyMatch(published::hasWritten);
    MessageId id = ack.message().id();
    Standing job = entry.before(id);
    QueueKey own = job == null ? null : job.anyKey();
    Holders newer = own == null ? Holders.NONE : holdersOf(own).without(id);
    Set<MessageId> missing = new HashSet<>();
    // The messages of a refused ack may have been in conflict with each other.
    Map<QueueKey, Holders> refused = new HashMap<>();
    for (PublishMessages publish : ack.publish()) {
      for (NewMessage message : publish.messages()) {
        QueueKey key = new QueueKey(publish.queue(), message.publication().uniqueKey());
        Holders holders = holdersOf(key).without(id).plus(refused.getOrDefault(key, Holders.NONE));
        BatchRef batch = message.publication().batch();
        if (job != null
            && Objects.equals(batch, job.traits().batch())
            && (job.traits().outlivesBatch() || mayStandIn(id))) {
          standIns.add(message.id());
        }
        boolean mustOmit =
            (key.equals(own) && !newer.mayBeFree())
                || (batch != null
                    && (missing.contains(batch.id())
                        || (batches.wasCancelled(batch) && !mayStandIn(message.id()))));
        boolean mayOmit =
            mustOmit
                || batches.mayBeCancelled(batch)
                || (key.equals(own) && !newer.claims().isEmpty());
        boolean isStored = published.hasWritten(message);
        judgeMessage(key, message, holders, /* isFromAck= */ true, mayOmit);
        if (isStored
            ? mustOmit
            : hasPublished && !mayOmit && !holders.allow(message, OnConflict.SKIP)) {
          misstep.accept(
              Invariant.CHAINS_EXACT,
              "an ack has wrongly " + (isStored ? "stored " : "skipped ") + message.publication());
        }
        if (!isStored) {
          missing.add(message.id());
        }
        if (!hasPublished && !key.uniqueKey().isEmpty()) {
          refused.merge(key, new Holders(Set.of(claimOf(message)), true), Holders::plus);
        }
      }
    }
  }

  /**
   * @param mayOmit whether there is a reason not to store the message, other than its {@code
   *     on_conflict}
   */
  private void judgeMessage(
      QueueKey key, NewMessage message, Holders holders, boolean isFromAck, boolean mayOmit) {
    boolean isStored = published.hasWritten(message);
    boolean maySkip = holders.allow(message, OnConflict.SKIP);
    answers.publishes.put(
        new MessageContent(message.payload()).payload(),
        new ExpectedAnswers.Publish(
            claimOf(message),
            isStored,
            holders.claims(),
            holders.mayBeFree(),
            maySkip || mayOmit,
            maySkip
                && !mayOmit
                && holders.claims().stream()
                    .noneMatch(it -> mayTakeOver(it.message(), message.publication()))));
    if (!isStored && maySkip) {
      noteSkip(message, holders, isFromAck);
    }
    if (!isStored || key.uniqueKey().isEmpty()) {
      return;
    }
    if (!holders.mayBeFree() && !holders.allow(message, OnConflict.REPLACE)) {
      misstep.accept(
          Invariant.CONFLICTS_EXACT, message.publication() + " has taken a key that was held");
    }
    judgeReplacement(message, holders);
    keys.put(
        key,
        new Holders(
            kindOf(message) == Kind.SCHEDULE
                ? claimsOfSchedule(message, holders, Kind.SCHEDULE)
                : Set.of(claimOf(message)),
            stops.hasBegunCancellation(message.tenant())
                || (kindOf(message) == Kind.SCHEDULE && published.hasIds())
                || batches.mayBeCancelled(message.publication().batch())));
  }

  private void noteSkip(NewMessage message, Holders holders, boolean isFromAck) {
    BatchRef batch = message.publication().batch();
    boolean mayBeOutside = false;
    for (UniqueKeyClaim holder : holders.claims()) {
      boolean isOutside = !Objects.equals(batch, traitsOf(holder.message()).batch());
      mayBeOutside |= isOutside;
      skippedFor.add(holder.message());
      if (isOutside || mayStandIn(message.id())) {
        standIns.add(holder.message());
      }
    }
    if (batch != null && mayBeOutside) {
      // A follow-up may have been rejected instead, because its batch is nested too deeply.
      batches.skipped(
          batch,
          !isFromAck
              && kindOf(message) == Kind.MESSAGE
              && !holders.mayBeFree()
              && holders.claims().size() == 1);
    }
  }

  /** Whether the holder of a key is now as sure to run as a request, or has ended in this entry. */
  private boolean mayTakeOver(MessageId holder, Publication request) {
    Standing now = entry.now(holder);
    if (now == null || now.traits().uniqueKey().isEmpty()) {
      return true;
    }
    long expiresMicros =
        request instanceof Publication.Message it && it.ttlMillis() > 0
            ? entry.nowMicros() + (it.delayMillis() + it.ttlMillis()) * 1_000
            : Long.MAX_VALUE;
    BatchRef batch = now.traits().cancelledWith();
    Standing before = entry.before(holder);
    boolean wasRunning = before != null && before.state() == State.LEASED;
    return (now.traits().expiresMicros() == 0 || now.traits().expiresMicros() >= expiresMicros)
        && now.traits().keepMillis() >= request.keepMillis()
        && (batch == null || batches.isWithin(request.batch(), batch))
        && (wasRunning || !entry.isBeingPurged(now));
  }

  /** Checks that the batch of a member cannot cancel the request of a job that it has replaced. */
  private void judgeReplacement(NewMessage message, Holders holders) {
    Standing now = entry.now(message.id());
    BatchRef batch = now == null ? null : now.traits().cancelledWith();
    for (UniqueKeyClaim holder : holders.claims()) {
      BatchRef ofHolder = traitsOf(holder.message()).cancelledWith();
      if (mayStandIn(holder.message())
          || !Objects.equals(ofHolder, message.publication().batch())) {
        standIns.add(message.id());
      }
      if (batch != null
          && !holders.mayBeFree()
          && holders.claims().size() == 1
          && !batches.isWithin(ofHolder, batch)) {
        misstep.accept(
            Invariant.SKIP_KEEPS_REQUEST, "a member has replaced a job outside its batch: " + now);
      }
    }
  }

  /** Returns the traits with which a holder has begun the entry, or was published. */
  private MessageTraits traitsOf(MessageId holder) {
    Standing before = entry.before(holder);
    NewMessage sent = published.accepted.get(holder);
    return before != null
        ? before.traits()
        : MessageTraits.NONE.withBatch(sent == null ? null : sent.publication().batch());
  }

  /** Checks that a dead letter remembers its key. */
  void judgeDeadLetter(Standing before, Standing now) {
    if (!now.traits().uniqueKey().isEmpty() || !keyOf(before).equals(keyOf(now))) {
      misstep.accept(Invariant.KEY_OF_NEWEST, "a dead letter has a wrong key: " + now);
    }
  }

  /** Checks that a dead letter only returns with its key, and while no other job holds that. */
  void judgeRedriven(Standing before, Standing now) {
    String key = keyOf(before);
    if (!key.equals(now.traits().uniqueKey()) || (!key.isEmpty() && isHeld(now.anyKey()))) {
      misstep.accept(
          Invariant.KEY_OF_NEWEST, "a dead letter with the key " + key + " was redriven as " + now);
    }
  }

  private static String keyOf(Standing standing) {
    MessageTraits.Released letter = standing.traits().released();
    return letter == null ? standing.traits().uniqueKey() : letter.uniqueKey();
  }

  private boolean isHeld(QueueKey key) {
    return !holdersAtStart(key).mayBeFree();
  }

  private Holders holdersOf(QueueKey key) {
    return key.uniqueKey().isEmpty()
        ? Holders.NONE
        : keys.computeIfAbsent(key, this::holdersAtStart);
  }

  private Holders holdersAtStart(QueueKey key) {
    return Stream.of(
            entry.allBefore(key).filter(it -> !it.isLast()).map(this::ofJob),
            entry.mayRegain(key.uniqueKey()).stream()
                .map(it -> new Holders(Set.of(claimOf(it)), true)),
            schedulesOf(key).map(this::ofSchedule))
        .flatMap(each -> each)
        .reduce(Holders.NONE, Holders::plus);
  }

  private Stream<DelayedMessageRecord> schedulesOf(QueueKey key) {
    return schedules.values().stream()
        .filter(it -> key.equals(new QueueKey(it.queue(), it.message().traits().uniqueKey())));
  }

  private Holders ofSchedule(DelayedMessageRecord row) {
    MessageMetadata schedule = row.message();
    Kind kind = schedule.traits().isDeclared() ? Kind.DECLARED_SCHEDULE : Kind.SCHEDULE;
    return new Holders(
        Set.of(new UniqueKeyClaim(schedule.id(), kind, typeOf(schedule.traits()))),
        kind == Kind.SCHEDULE
            && (stops.mayCancel(row.queue(), row.tenant()) || published.cancelsId(schedule)));
  }

  private Holders ofJob(Standing before) {
    MessageId id = before.message().id();
    boolean hasExpired = before.traits().hasExpired(entry.nowMicros());
    BatchRef batch = before.traits().cancelledWith();
    boolean wasRunning = before.state() == State.LEASED;
    if (batches.wasCancelled(batch)
        || (!wasRunning && (hasExpired || entry.wasCancelled(before)))) {
      return Holders.NONE;
    }
    Standing now = entry.now(id);
    boolean isRunning = wasRunning && now != null && now.lease().equals(before.lease());
    boolean mayHaveEnded =
        now == null
            ? acked.contains(id) || batches.isCancelledFollowUp(id) || batches.mayTimeOut(id)
            : now.isDeadLetter() || !now.queue().equals(before.queue());
    return new Holders(
        Set.of(claimOf(before)),
        mayHaveEnded
            || entry.mayBeRemovedByAdmin(before)
            || batches.mayBeCancelled(batch)
            || (!isRunning && hasExpired));
  }

  private static UniqueKeyClaim claimOf(Standing job) {
    boolean isBatch = job.kind() == RowKind.FOLLOW_UP || job.traits().counts() != null;
    return new UniqueKeyClaim(
        job.message().id(), isBatch ? Kind.BATCH : Kind.MESSAGE, typeOf(job.traits()));
  }

  private static String typeOf(MessageTraits traits) {
    MessageTraits.Released letter = traits.released();
    return Objects.requireNonNull(letter == null ? traits.tracking() : letter.tracking()).type();
  }

  private static UniqueKeyClaim claimOf(NewMessage message) {
    return new UniqueKeyClaim(
        message.id(), kindOf(message), new MessageContent(message.payload()).type());
  }

  private static Kind kindOf(NewMessage message) {
    return switch (message.publication()) {
      case Publication.Message _ -> Kind.MESSAGE;
      case Publication.Schedule _ -> Kind.SCHEDULE;
      case Publication.FollowUp _ -> Kind.BATCH;
    };
  }
}
