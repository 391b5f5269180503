package dev.vez.simulation.world;

import dev.vez.domain.command.AckAndPublish;
import dev.vez.domain.command.AckMessages;
import dev.vez.domain.command.AckReturnedMessage;
import dev.vez.domain.command.CancelMessages;
import dev.vez.domain.command.ChangeBatch;
import dev.vez.domain.command.CloseBatch;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.BatchCounts;
import dev.vez.domain.message.BatchRef;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.message.OnConflict;
import dev.vez.domain.message.Place;
import dev.vez.domain.message.Publication;
import dev.vez.domain.message.RowKind;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.PayloadRecord;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.StateRecord;
import dev.vez.domain.record.UniqueKeyRecord;
import dev.vez.domain.record.UniqueKeyState;
import dev.vez.ports.storage.RecordImage;
import dev.vez.simulation.audit.Invariant;
import dev.vez.simulation.world.CatalogueReading.Executed;
import dev.vez.simulation.world.MessageLedger.Standing;
import dev.vez.simulation.world.MessageLedger.State;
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
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks acks that publish, and batches. It derives the members of each batch and their outcomes
 * from the commands and from where the messages are, never from the broker's counts.
 */
final class BatchRules {

  private static final long CLOSE_REPEATS_MICROS = 3_600_000_000L;

  /** A batch as the commands describe it. */
  private static final class Batch {
    final QueueKey key;
    final Set<MessageId> unfinished = new LinkedHashSet<>();
    BatchCounts ended = BatchCounts.ZERO;

    /** How many of the dropped members may have succeeded instead, if an ack came first. */
    long uncertain;

    boolean isClosed;

    /**
     * Until when a repeated close must succeed, in log time; 0 unless one has certainly succeeded.
     */
    long closeRepeatsUntilMicros;

    /** Whether a command has cancelled it. In the current entry, that may have come too late. */
    boolean isCancelled;

    /** Whether an earlier entry has cancelled it. */
    boolean wasCancelled;

    /** Whether an administrator has released the follow-up in this entry. */
    boolean isReleased;

    Batch(QueueKey key) {
      this.key = key;
    }

    void cancel() {
      isCancelled = !isReleased;
    }

    boolean isOpen() {
      return !isClosed && !isCancelled;
    }

    boolean isComplete() {
      return isClosed && unfinished.isEmpty();
    }

    boolean matches(BatchCounts counts) {
      return counts.unfinished() == 0
          && counts.total() == ended.total()
          && counts.failed() == ended.failed()
          && counts.succeeded() >= ended.succeeded()
          && counts.succeeded() <= ended.succeeded() + uncertain
          && (counts.isPartial() || !ended.isPartial())
          && counts.allSucceeded() == (counts.succeeded() == counts.total() && !ended.isPartial());
    }

    @Override
    public String toString() {
      return (isClosed ? "closed, " : "open, ") + unfinished.size() + " unfinished, " + ended;
    }
  }

  private final BiConsumer<Invariant, String> misstep;
  private final LedgerEntry entry;
  private final ExpectedAnswers answers;

  /** The waiting batches, by the ID of their follow-up. */
  private final Map<MessageId, Batch> batches = new LinkedHashMap<>();

  /** The same, including those that have ended since the store was opened. */
  private final Map<MessageId, Batch> known = new HashMap<>();

  /** The timeouts of deleted batches, in log time. Their members stay cancelled until then. */
  private final Map<MessageId, Long> deleted = new HashMap<>();

  BatchRules(BiConsumer<Invariant, String> misstep, LedgerEntry entry, ExpectedAnswers answers) {
    this.misstep = misstep;
    this.entry = entry;
    this.answers = answers;
  }

  /**
   * Adds what each successful {@link AckAndPublish} consists of, so that the other checks see
   * ordinary acks and publishes.
   */
  static List<Executed> expand(List<Executed> commands, List<Mutation> mutations) {
    List<Executed> expanded = new ArrayList<>();
    for (Executed each : commands) {
      expanded.add(each);
      if (each.command() instanceof AckAndPublish ack && hasPublished(ack, mutations)) {
        expanded.add(new Executed(new AckMessages(ack.queue(), List.of(ack.message())), List.of()));
        ack.publish().forEach(publish -> expanded.add(new Executed(publish, List.of())));
      }
    }
    return expanded;
  }

  private static boolean hasPublished(AckAndPublish ack, List<Mutation> mutations) {
    List<Bytes> payloads = messagesOf(ack).stream().map(NewMessage::payload).toList();
    return mutations.stream()
        .anyMatch(
            it ->
                it instanceof Mutation.Put(PayloadRecord row, _)
                    && payloads.contains(row.payload()));
  }

  /** Whether an ack may succeed without storing anything. Its client checks the reasons. */
  static boolean maySkipAll(AckAndPublish ack) {
    return messagesOf(ack).stream()
        .map(NewMessage::publication)
        .allMatch(it -> it.onConflict() == OnConflict.SKIP || it.batch() != null);
  }

  static List<NewMessage> messagesOf(AckAndPublish ack) {
    return ack.publish().stream().flatMap(each -> each.messages().stream()).toList();
  }

  /** Starts from the contents of a store. */
  void restore(RecordImage image, Stream<Standing> messages) {
    for (StateRecord record : image.all(RecordKey.Type.UNIQUE_KEY)) {
      if (record instanceof UniqueKeyRecord name && name.place().kind() == RowKind.FOLLOW_UP) {
        UniqueKeyState.Batch stored = UniqueKeyState.Batch.of(name.state());
        Batch batch = new Batch(new QueueKey(name.queue(), name.uniqueKey()));
        batch.ended = stored.counts().plus(new BatchCounts(-stored.counts().unfinished(), 0, 0, 0));
        batch.isClosed = stored.isClosed();
        batch.isCancelled = stored.isCancelled();
        batch.wasCancelled = stored.isCancelled();
        known.put(name.message(), batch);
        batches.put(name.message(), batch);
      } else if (record instanceof UniqueKeyRecord name && name.uniqueKey().startsWith("!")) {
        deleted.put(name.message(), name.place().micros());
      }
    }
    messages.forEach(each -> join(each.message().id(), each.traits().batch()));
  }

  /** Whether any follow-up waits. */
  boolean hasBatches() {
    return !batches.isEmpty();
  }

  /** Whether a message was a waiting follow-up after the last entry that was judged. */
  boolean isWaiting(Standing message) {
    return batches.containsKey(message.message().id());
  }

  /** Whether this entry or an earlier one has cancelled a batch. False for null. */
  boolean isCancelled(@Nullable BatchRef ref) {
    return ref != null && (isCancelledFollowUp(ref.id()) || deleted.containsKey(ref.id()));
  }

  /** Whether a batch is cancelled from the start to the end of this entry. False for null. */
  boolean staysCancelled(@Nullable BatchRef ref) {
    return ref != null && wasCancelledFollowUp(ref.id()) && entry.now(ref.id()) != null;
  }

  boolean isCancelledFollowUp(MessageId id) {
    Batch batch = batches.get(id);
    return batch != null && batch.isCancelled;
  }

  boolean wasCancelledFollowUp(MessageId id) {
    Batch batch = batches.get(id);
    return batch != null && batch.wasCancelled;
  }

  /** Follows the commands of an entry that open, fill, close and cancel batches. */
  void read(List<Executed> commands, PublishReading published) {
    Set<MessageId> fromAcks = new HashSet<>();
    for (Executed executed : commands) {
      switch (executed.command()) {
        case AckAndPublish ack -> messagesOf(ack).forEach(each -> fromAcks.add(each.id()));
        case PublishMessages publish ->
            publish.messages().stream()
                .filter(each -> published.accepted.containsKey(each.id()))
                .forEach(each -> accept(publish.queue(), each, fromAcks.contains(each.id())));
        case CloseBatch(var ref, var isCancelled) when !isCancelled -> close(ref.id());
        case CloseBatch(var ref, _) when batches.containsKey(ref.id()) ->
            Objects.requireNonNull(batches.get(ref.id())).cancel();
        case ChangeBatch change ->
            repair(Objects.requireNonNull(change.followUp()), change.action());
        case CancelMessages(var queue, var keys) ->
            batches.values().stream()
                .filter(it -> it.key.queue().equals(queue) && keys.contains(it.key.uniqueKey()))
                .forEach(Batch::cancel);
        default -> {}
      }
    }
  }

  /**
   * The workload only repairs batches that no tenant's or outer batch's cancellation can affect.
   */
  private void repair(MessageId id, ChangeBatch.Action action) {
    Batch batch = batches.get(id);
    Standing before = entry.before(id);
    if (batch == null || before == null || batch.isReleased) {
      return;
    }
    switch (action) {
      case CLOSE, RELEASE -> {
        if (!batch.isCancelled) {
          batch.isClosed = true;
          batch.isReleased = action == ChangeBatch.Action.RELEASE;
        }
      }
      case CANCEL -> batch.cancel();
      case DELETE -> {
        batch.cancel();
        deleted.put(id, batch.unfinished.isEmpty() ? 0 : before.untilMicros());
      }
    }
  }

  private void judgeMembersOfDeleted() {
    if (deleted.values().stream().anyMatch(micros -> micros > entry.nowMicros())
        && entry
            .allBefore()
            .anyMatch(
                it ->
                    it.traits().batch() != null
                        && deleted.getOrDefault(it.traits().batch().id(), 0L) > entry.nowMicros()
                        && hasStarted(it.message().id())
                        && Objects.requireNonNull(entry.now(it.message().id()))
                            .queue()
                            .equals(it.queue()))) {
      misstep.accept(Invariant.CANCELLED_BATCH_ENDS, "a member of a deleted batch was leased");
    }
  }

  private void close(MessageId id) {
    Batch batch = known.get(id);
    if (batch != null && batch.isOpen() && batches.containsKey(id)) {
      batch.isClosed = true;
      if (entry.now(id) != null && !mayHaveTimedOut(id)) {
        batch.closeRepeatsUntilMicros = entry.nowMicros() + CLOSE_REPEATS_MICROS;
      }
    }
    Set<Boolean> outcomes = answers.closes.computeIfAbsent(id, _ -> new HashSet<>());
    if (batch == null || batch.isClosed) {
      outcomes.add(true);
    }
    if (batch == null || entry.nowMicros() >= batch.closeRepeatsUntilMicros) {
      outcomes.add(false);
    }
  }

  private boolean mayHaveTimedOut(MessageId followUp) {
    Standing before = entry.before(followUp);
    return before != null && before.untilMicros() <= entry.nowMicros();
  }

  /** Evaluates an entry, after {@link #read}. */
  void judge(List<Executed> commands, PublishReading published) {
    Set<MessageId> succeeded = new HashSet<>();
    Set<MessageId> acked = new HashSet<>();
    for (Executed executed : commands) {
      switch (executed.command()) {
        case AckAndPublish ack when messagesOf(ack).stream().anyMatch(published::hasWritten) ->
            judgePublished(ack, succeeded.add(ack.message().id()));
        case AckAndPublish ack -> {
          Standing job = entry.before(ack.message().id());
          if (job != null && !entry.wasCancelled(job)) {
            judgeUnpublished(ack, job);
            if (maySkipAll(ack)) {
              acked.add(ack.message().id());
            }
          }
        }
        case AckMessages ack -> ack.messages().forEach(each -> acked.add(each.id()));
        case AckReturnedMessage ack -> acked.add(ack.message());
        default -> {}
      }
    }
    for (Batch batch : batches.values()) {
      batch.unfinished.removeIf(
          member -> hasEnded(batch, member, succeeded.contains(member), acked.contains(member)));
    }
    batches.entrySet().removeIf(each -> !judgeFollowUp(each.getKey(), each.getValue()));
    batches.values().forEach(batch -> batch.wasCancelled = batch.isCancelled);
    judgeMembersOfDeleted();
  }

  /**
   * A late ack must succeed if its job waits where the leader has found it, and no key can
   * conflict.
   */
  private void judgeUnpublished(AckAndPublish ack, Standing job) {
    AckReturnedMessage late = ack.returned();
    if (late != null
        && job.equals(entry.now(late.message()))
        && job.position().equals(late.position())
        && job.state() == (Place.isPending(late.place()) ? State.WAITING : State.DELAYED)
        && !entry.mayBeRemovedByAdmin(job)
        && messagesOf(ack).stream().allMatch(it -> it.publication().uniqueKey().isEmpty())) {
      misstep.accept(Invariant.CHAINS_EXACT, "a late ack was refused for " + job);
    }
  }

  private void judgePublished(AckAndPublish ack, boolean isFirst) {
    Standing job = entry.before(ack.message().id());
    boolean isLate = ack.returned() != null && entry.mayHaveEndedWaiting(ack.message().id());
    if (!isFirst
        || job == null
        || !(isLate || job.lease().equals(ack.message().lease()))
        || entry.now(ack.message().id()) != null) {
      misstep.accept(
          Invariant.CHAINS_EXACT,
          "an ack has published twice, with a lost lease or without ending " + job);
    } else if (entry.wasCancelled(job)) {
      misstep.accept(Invariant.CHAINS_EXACT, "a cancelled job has published: " + job);
    } else if (job.isLast()
        && ack.publish().stream()
            .filter(each -> each.queue().equals(job.queue()))
            .flatMap(each -> each.messages().stream())
            .anyMatch(each -> each.publication().uniqueKey().equals(job.traits().uniqueKey()))) {
      misstep.accept(Invariant.CHAINS_EXACT, "a replaced job has taken its key back: " + job);
    }
  }

  private void accept(QueueId queue, NewMessage message, boolean isFromAck) {
    BatchRef ref = message.publication().batch();
    Batch joined = ref == null ? null : batches.get(ref.id());
    if (ref != null && !isFromAck && (joined == null || !joined.isOpen())) {
      misstep.accept(
          Invariant.BATCHES_EXACT, "a producer has joined a batch that is not open: " + ref);
    }
    join(message.id(), ref);
    if (message.publication() instanceof Publication.FollowUp) {
      Batch opened = new Batch(new QueueKey(queue, message.publication().uniqueKey()));
      opened.isClosed = isFromAck;
      batches.put(message.id(), opened);
      known.put(message.id(), opened);
    }
  }

  private void join(MessageId member, @Nullable BatchRef ref) {
    Batch batch = ref == null ? null : batches.get(ref.id());
    if (batch != null) {
      batch.unfinished.add(member);
    }
  }

  /** Counts a member if it has ended. */
  private boolean hasEnded(Batch batch, MessageId member, boolean hasPublished, boolean isAcked) {
    Standing before = entry.before(member);
    Standing now = entry.now(member);
    if (now != null) {
      boolean isDead =
          now.isDeadLetter() || (before != null && !before.queue().equals(now.queue()));
      batch.ended = batch.ended.plus(new BatchCounts(0, 0, isDead ? 1 : 0, 0));
      return isDead;
    }
    BatchCounts nested = before == null ? null : before.traits().counts();
    if (nested != null && (nested.isPartial() || nested.succeeded() < nested.total())) {
      batch.ended = batch.ended.asPartial();
    }
    if (hasPublished || (isAcked && before != null && !entry.mayHaveDropped(before))) {
      batch.ended = batch.ended.plus(new BatchCounts(0, 1, 0, 0));
    } else {
      batch.ended = batch.ended.plus(new BatchCounts(0, 0, 0, 1));
      batch.uncertain += isAcked ? 1 : 0;
    }
    return true;
  }

  /** Returns whether the follow-up still waits. */
  private boolean judgeFollowUp(MessageId id, Batch batch) {
    Standing before = entry.before(id);
    Standing now = entry.now(id);
    boolean isWaiting =
        now != null && now.traits().counts() == null && now.state() == State.DELAYED;
    // A timeout precedes the commands of its entry.
    if (batch.wasCancelled || (batch.isCancelled && (isWaiting || !mayHaveTimedOut(id)))) {
      judgeCancelled(id, batch, isWaiting);

      return isWaiting;
    }
    if (now == null) {
      return false; // The ledger checks the cause.
    }
    BatchCounts counts = now.traits().counts();
    if (before != null && !before.queue().equals(now.queue())) {
      if (counts == null
          || counts.allSucceeded()
          || !mayHaveTimedOut(id)
          || entry.wasCancelled(before)
          || staysCancelled(before.traits().batch())) {
        misstep.accept(
            Invariant.BATCHES_EXACT,
            "a follow-up has timed out early, with wrong counts or after its cancellation: "
                + before);
      }
      return false;
    }

    if (isWaiting
        ? batch.isComplete() || batch.isReleased
        : counts == null || !(batch.isReleased || (batch.isComplete() && batch.matches(counts)))) {
      misstep.accept(
          Invariant.BATCHES_EXACT, "the batch is " + batch + ", but its follow-up is " + now);
    }
    return isWaiting;
  }

  private void judgeCancelled(MessageId id, Batch batch, boolean isWaiting) {
    Standing before = entry.before(id);
    Standing now = entry.now(id);
    boolean isValid;
    if (deleted.containsKey(id)) {
      isValid = now == null;
    } else if (now == null) {
      isValid =
          batch.unfinished.isEmpty()
              || mayHaveTimedOut(id)
              || (!batch.wasCancelled && (before == null || entry.mayBeRemovedByAdmin(before)));
    } else if (batch.unfinished.isEmpty()) {
      isValid = isWaiting && now.untilMicros() <= entry.nowMicros();
    } else {
      isValid = isWaiting && (before == null || now.untilMicros() == before.untilMicros());
    }
    if (!isValid) {
      misstep.accept(
          Invariant.CANCELLED_BATCH_ENDS,
          "the cancelled batch is "
              + batch
              + ", but its follow-up went from "
              + before
              + " to "
              + now);
    } else if (isWaiting && batch.unfinished.stream().anyMatch(this::hasStarted)) {
      misstep.accept(
          Invariant.CANCELLED_BATCH_ENDS, "a member was leased after the cancellation of " + now);
    }
  }

  private boolean hasStarted(MessageId member) {
    Standing before = entry.before(member);
    Standing now = entry.now(member);
    return now != null
        && now.state() == State.LEASED
        && (before == null || !before.lease().equals(now.lease()));
  }
}
