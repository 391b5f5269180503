package dev.vez.simulation.world;

import dev.vez.domain.command.AckAndPublish;
import dev.vez.domain.command.AckMessages;
import dev.vez.domain.command.AckReturnedMessage;
import dev.vez.domain.command.CancelMessages;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.BatchRef;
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
import org.jspecify.annotations.Nullable;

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

    /** Only a batch can outlast the cancellation of its key. */
    Holders cancelled() {
      return new Holders(
          claims.stream()
              .filter(it -> it.kind() == Kind.BATCH || it.kind() == Kind.CANCELLED_BATCH)
              .map(it -> new UniqueKeyClaim(it.message(), Kind.CANCELLED_BATCH, it.batch()))
              .collect(Collectors.toSet()),
          true);
    }

    boolean allow(NewMessage message, OnConflict rule) {
      return message.publication().onConflict() == rule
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
  void judge(List<Executed> commands, PublishReading published, List<Mutation> mutations) {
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
          judgeAck(ack, published);
          ofLastAck = ack.publish();
        }
        case PublishMessages publish -> {
          if (!ofLastAck.contains(publish)) {
            judgePublish(publish, published);
          }
        }
        case CancelMessages(var queue, var cancelled) ->
            cancelled.stream()
                .map(key -> new QueueKey(queue, key))
                .forEach(key -> keys.put(key, holdersOf(key).cancelled()));
        default -> {}
      }
    }
    endEntry(mutations);
  }

  private void endEntry(List<Mutation> mutations) {
    keys.clear();
    acked.clear();
    for (Mutation mutation : mutations) {
      if (mutation instanceof Mutation.Put(StateRecord record, _)) {
        put(record);
      } else if (mutation instanceof Mutation.Remove(RecordKey key)) {
        schedules.remove(key);
      }
    }
  }

  private void judgePublish(PublishMessages publish, PublishReading published) {
    for (NewMessage message : publish.messages()) {
      QueueKey key = new QueueKey(publish.queue(), message.publication().uniqueKey());
      if (!key.uniqueKey().isEmpty()) {
        Holders holders = holdersOf(key);
        judgeMessage(
            key,
            message,
            holders,
            published.hasWritten(message),
            holders.allow(message, OnConflict.SKIP));
      }
    }
  }

  private void judgeAck(AckAndPublish ack, PublishReading published) {
    boolean hasPublished = BatchRules.messagesOf(ack).stream().anyMatch(published::hasWritten);
    Set<MessageId> missing = new HashSet<>();
    // The messages of a refused ack may have been in conflict with each other.
    Map<QueueKey, Holders> refused = new HashMap<>();
    for (PublishMessages publish : ack.publish()) {
      for (NewMessage message : publish.messages()) {
        QueueKey key = new QueueKey(publish.queue(), message.publication().uniqueKey());
        Holders holders =
            holdersOf(key)
                .without(ack.message().id())
                .plus(refused.getOrDefault(key, Holders.NONE));
        BatchRef batch = message.publication().batch();
        boolean mustSkip =
            batch != null && (missing.contains(batch.id()) || batches.staysCancelled(batch));
        boolean maySkip =
            mustSkip || batches.isCancelled(batch) || holders.allow(message, OnConflict.SKIP);
        boolean isStored = published.hasWritten(message);
        judgeMessage(key, message, holders, isStored, maySkip);
        if (isStored ? mustSkip : hasPublished && !maySkip) {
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

  private void judgeMessage(
      QueueKey key, NewMessage message, Holders holders, boolean isStored, boolean maySkip) {
    answers.publishes.put(
        new MessageContent(message.payload()).payload(),
        new ExpectedAnswers.Publish(
            claimOf(message), isStored, holders.claims(), holders.mayBeFree(), maySkip));
    if (!isStored || key.uniqueKey().isEmpty()) {
      return;
    }
    if (!holders.mayBeFree() && !holders.allow(message, OnConflict.REPLACE)) {
      misstep.accept(
          Invariant.CONFLICTS_EXACT, message.publication() + " has taken a key that was held");
    }
    BatchRef batch = message.publication().batch();
    keys.put(
        key,
        new Holders(
            kindOf(message) == Kind.BATCH
                ? claimsOfFollowUp(message.id(), batch)
                : Set.of(claimOf(message)),
            stops.hasBegunCancellation(message.tenant()) || batches.isCancelled(batch)));
  }

  /** Checks that a dead letter remembers its key. */
  void judgeDeadLetter(Standing before, Standing now) {
    if (!now.traits().uniqueKey().isEmpty() || !Objects.equals(keyOf(before), keyOf(now))) {
      misstep.accept(Invariant.KEY_OF_NEWEST, "a dead letter has a wrong key: " + now);
    }
  }

  /** Checks that a redriven message regains its key, unless another message has that key. */
  void judgeRedriven(Standing before, Standing now) {
    MessageTraits.ReleasedKey key = keyOf(before);
    boolean isValid =
        now.traits().uniqueKey().isEmpty()
            ? key == null || mayBeTaken(new QueueKey(now.queue(), key.uniqueKey()))
            : Objects.equals(key, keyOf(now))
                && !isHeld(new QueueKey(now.queue(), now.traits().uniqueKey()));
    if (!isValid) {
      misstep.accept(
          Invariant.KEY_OF_NEWEST, "a dead letter with " + key + " was redriven as " + now);
    }
  }

  private static MessageTraits.@Nullable ReleasedKey keyOf(Standing standing) {
    MessageTraits traits = standing.traits();
    return traits.uniqueKey().isEmpty()
        ? traits.released()
        : new MessageTraits.ReleasedKey(traits.uniqueKey(), traits.keepMillis());
  }

  private boolean isHeld(QueueKey key) {
    return !holdersAtStart(key).mayBeFree();
  }

  private boolean mayBeTaken(QueueKey key) {
    return entry.mayRegain(key.uniqueKey()).size() > 1
        || schedulesOf(key).findAny().isPresent()
        || entry
            .allBefore()
            .filter(it -> batches.isWaiting(it) || !ofJob(it).claims().isEmpty())
            .anyMatch(it -> key.equals(new QueueKey(it.queue(), it.traits().uniqueKey())));
  }

  private Holders holdersOf(QueueKey key) {
    return key.uniqueKey().isEmpty()
        ? Holders.NONE
        : keys.computeIfAbsent(key, this::holdersAtStart);
  }

  private Holders holdersAtStart(QueueKey key) {
    return Stream.of(
            entry
                .allBefore()
                .filter(it -> key.equals(it.key()))
                .map(it -> batches.isWaiting(it) ? ofFollowUp(it) : ofJob(it)),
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
    return new Holders(
        Set.of(new UniqueKeyClaim(row.message().id(), Kind.SCHEDULE, null)),
        stops.mayCancel(row.queue(), row.tenant()));
  }

  private Holders ofJob(Standing before) {
    boolean hasExpired = before.traits().hasExpired(entry.nowMicros());
    BatchRef batch = before.traits().batch();
    boolean wasRunning = before.state() == State.LEASED;
    if (!wasRunning
        && (hasExpired || entry.wasCancelled(before) || batches.staysCancelled(batch))) {
      return Holders.NONE;
    }
    Standing now = entry.now(before.message().id());
    boolean isRunning = wasRunning && now != null && now.lease().equals(before.lease());
    boolean mayHaveEnded =
        now == null
            ? acked.contains(before.message().id())
            : now.isDeadLetter() || !now.queue().equals(before.queue());
    return new Holders(
        Set.of(claimOf(before)),
        mayHaveEnded
            || entry.mayBeRemovedByAdmin(before)
            || (!isRunning && (hasExpired || batches.isCancelled(batch))));
  }

  /** {@link BatchRules} checks when the follow-up of a cancelled batch ends. */
  private Holders ofFollowUp(Standing before) {
    MessageId id = before.message().id();
    return new Holders(
        claimsOfFollowUp(id, before.traits().batch()),
        before.untilMicros() <= entry.nowMicros()
            || entry.mayBeRemovedByAdmin(before)
            || (batches.isCancelledFollowUp(id) && entry.now(id) == null));
  }

  private Set<UniqueKeyClaim> claimsOfFollowUp(MessageId id, @Nullable BatchRef outer) {
    Set<UniqueKeyClaim> claims = new HashSet<>();
    if (!batches.wasCancelledFollowUp(id) && !batches.staysCancelled(outer)) {
      claims.add(new UniqueKeyClaim(id, Kind.BATCH, outer));
    }
    if (batches.isCancelledFollowUp(id) || batches.isCancelled(outer)) {
      claims.add(new UniqueKeyClaim(id, Kind.CANCELLED_BATCH, outer));
    }
    return claims;
  }

  private static UniqueKeyClaim claimOf(Standing job) {
    return new UniqueKeyClaim(
        job.message().id(),
        job.traits().counts() == null ? Kind.MESSAGE : Kind.BATCH,
        job.traits().batch());
  }

  private static UniqueKeyClaim claimOf(NewMessage message) {
    return new UniqueKeyClaim(message.id(), kindOf(message), message.publication().batch());
  }

  private static Kind kindOf(NewMessage message) {
    return switch (message.publication()) {
      case Publication.Message _ -> Kind.MESSAGE;
      case Publication.Schedule _ -> Kind.SCHEDULE;
      case Publication.FollowUp _ -> Kind.BATCH;
    };
  }
}
