package dev.vez.simulation.world;

import dev.vez.domain.command.AckAndPublish;
import dev.vez.domain.command.AckMessages;
import dev.vez.domain.command.AckReturnedMessage;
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
import dev.vez.domain.record.JobDetails;
import dev.vez.domain.record.JobRecord;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.PayloadRecord;
import dev.vez.domain.record.StateRecord;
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

    /** How many members may have been skipped for outside jobs, besides those that are counted. */
    long mayBeSkipped;

    boolean isClosed;

    /** The batch of which its follow-up is a member, or null. */
    final @Nullable BatchRef outer;

    final long timeoutMicros;

    /** It does not time out before this log time. */
    long deadlineMicros;

    /** Whether it was open at the start of the current entry, and its time was over. */
    boolean mayTimeOut;

    /**
     * Until when a repeated close must succeed, in log time; 0 unless one has certainly succeeded.
     */
    long closeRepeatsUntilMicros;

    /** Whether a command of this entry has cancelled it. */
    boolean isCancelled;

    /** Whether an administrator has released the follow-up in this entry. */
    boolean isReleased;

    Batch(QueueKey key, @Nullable BatchRef outer, long timeoutMillis) {
      this.key = key;
      this.outer = outer;
      this.timeoutMicros = timeoutMillis * 1_000;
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
          && counts.total() >= ended.total()
          && counts.total() <= ended.total() + mayBeSkipped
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
  void restore(RecordImage image) {
    for (StateRecord record : image.all()) {
      if (record instanceof JobRecord job && job.details() instanceof JobDetails.Batch stored) {
        Standing followUp = Objects.requireNonNull(entry.now(job.id()));
        Batch batch =
            new Batch(followUp.anyKey(), followUp.traits().batch(), stored.timeoutMillis());
        batch.ended = stored.counts().plus(new BatchCounts(-stored.counts().unfinished(), 0, 0, 0));
        batch.isClosed = stored.isClosed();
        batch.deadlineMicros = stored.deadlineMicros();
        known.put(job.id(), batch);
        batches.put(job.id(), batch);
      }
    }
    entry.allBefore().forEach(each -> join(each.message().id(), each.traits().batch()));
  }

  /** Whether any follow-up waits. */
  boolean hasBatches() {
    return !batches.isEmpty();
  }

  /** Whether a batch, or one around it, had ended before this entry. False for null. */
  boolean wasCancelled(@Nullable BatchRef ref) {
    if (ref == null) {
      return false;
    }
    Standing followUp = entry.before(ref.id());
    return followUp == null
        ? !batches.containsKey(ref.id())
        : followUp.kind() != RowKind.FOLLOW_UP
            || entry.wasCancelled(followUp)
            || wasCancelled(followUp.traits().cancelledWith());
  }

  /**
   * Whether this entry or an earlier one has ended a batch, or one around it, other than by
   * completing it. False for null.
   */
  boolean mayBeCancelled(@Nullable BatchRef ref) {
    return ref != null && (wasCancelled(ref) || mayBeCancelled(ref.id()));
  }

  private boolean mayBeCancelled(MessageId id) {
    Batch batch = batches.get(id);
    Standing followUp = entry.now(id);
    return batch == null
        || batch.isReleased
        || followUp == null
        || !followUp.queue().equals(batch.key.queue())
        || entry.isTenantCancelled(followUp)
        || mayBeCancelled(followUp.traits().cancelledWith());
  }

  /** Whether a command of this entry has cancelled the batch of a follow-up. */
  boolean isCancelledFollowUp(MessageId id) {
    Batch batch = batches.get(id);
    return batch != null && batch.isCancelled;
  }

  boolean mayTimeOut(MessageId followUp) {
    Batch batch = batches.get(followUp);
    return batch != null && batch.mayTimeOut;
  }

  /** Whether a batch is {@code outer}, or is nested in it. */
  boolean isWithin(@Nullable BatchRef ref, BatchRef outer) {
    Batch batch = ref == null ? null : known.get(ref.id());
    return outer.equals(ref) || (batch != null && isWithin(batch.outer, outer));
  }

  /**
   * Counts a member that may have been skipped for a job outside its batch, after {@link #read}.
   */
  void skipped(BatchRef ref, boolean isCertainIfOpen) {
    Batch batch = batches.get(ref.id());
    if (batch == null) {
      return;
    }
    if (isCertainIfOpen && batch.isOpen() && !mayBeCancelled(ref)) {
      batch.ended = batch.ended.plus(new BatchCounts(0, 0, 0, 1));
    } else {
      batch.mayBeSkipped++;
    }
  }

  /** Follows the commands of an entry that open, fill, close and cancel batches. */
  void read(List<Executed> commands, PublishReading published) {
    batches
        .values()
        .forEach(it -> it.mayTimeOut = !it.isClosed && it.deadlineMicros <= entry.nowMicros());
    Set<MessageId> fromAcks = new HashSet<>();
    for (Executed executed : commands) {
      switch (executed.command()) {
        case AckAndPublish ack -> messagesOf(ack).forEach(each -> fromAcks.add(each.id()));
        case PublishMessages publish ->
            publish.messages().stream()
                .filter(each -> published.accepted.containsKey(each.id()))
                .forEach(each -> accept(publish.queue(), each, fromAcks.contains(each.id())));
        case CloseBatch(var ref, var isCancelled) when !isCancelled -> close(ref);
        case CloseBatch(var ref, _) when batches.containsKey(ref.id()) ->
            Objects.requireNonNull(batches.get(ref.id())).cancel();
        case ChangeBatch change ->
            repair(Objects.requireNonNull(change.followUp()), change.action());
        default -> {}
      }
    }
  }

  private void repair(MessageId id, ChangeBatch.Action action) {
    Batch batch = batches.get(id);
    if (batch == null || batch.isReleased) {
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
    }
  }

  private void close(BatchRef ref) {
    MessageId id = ref.id();
    Batch batch = known.get(id);
    if (batch != null && batch.isOpen() && !wasCancelled(ref)) {
      batch.isClosed = true;
      if (!mayBeCancelled(ref)) {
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
          if (job != null) {
            judgeUnpublished(ack, job);
            if (maySkipAll(ack) || entry.mayHaveDropped(job)) {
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
    List<MessageId> ended =
        batches.keySet().stream().filter(id -> !judgeFollowUp(id, published)).toList();
    ended.forEach(batches::remove);
    batches.values().forEach(batch -> batch.isReleased = false);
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
    }
  }

  private void accept(QueueId queue, NewMessage message, boolean isFromAck) {
    BatchRef ref = message.publication().batch();
    Batch joined = ref == null ? null : batches.get(ref.id());
    if (ref != null && !isFromAck && (joined == null || !joined.isOpen() || wasCancelled(ref))) {
      misstep.accept(
          Invariant.BATCHES_EXACT, "a producer has joined a batch that is not open: " + ref);
    }
    join(message.id(), ref);
    if (joined != null) {
      joined.deadlineMicros = entry.nowMicros() + joined.timeoutMicros;
    }
    if (message.publication() instanceof Publication.FollowUp followUp) {
      Batch opened =
          new Batch(new QueueKey(queue, followUp.uniqueKey()), ref, followUp.timeoutMillis());
      opened.deadlineMicros = entry.nowMicros() + opened.timeoutMicros;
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

  /** Whether a batch waits for a job that it covers instead of the job's own, nested batch. */
  private boolean coversStandIn(MessageId followUp, PublishReading published) {
    return Stream.concat(
            entry.allBefore().map(it -> it.message().id()), published.accepted.keySet().stream())
        .flatMap(id -> Stream.ofNullable(entry.now(id)))
        .map(Standing::traits)
        .anyMatch(
            it ->
                it.outlivesBatch()
                    && it.cancelledWith() != null
                    && it.cancelledWith().id().equals(followUp));
  }

  /** Returns whether the follow-up still waits. */
  private boolean judgeFollowUp(MessageId id, PublishReading published) {
    Batch batch = Objects.requireNonNull(batches.get(id));
    Standing before = entry.before(id);
    Standing now = entry.now(id);
    if (now == null) {
      return false; // The ledger checks the cause.
    }
    BatchCounts counts = now.traits().counts();
    if (!now.queue().equals(batch.key.queue())) {
      if (counts == null
          || counts.allSucceeded()
          || !batch.mayTimeOut
          || before == null
          || entry.wasCancelled(before)) {
        misstep.accept(
            Invariant.BATCHES_EXACT,
            "a follow-up has timed out early, with wrong counts or after its cancellation: "
                + before);
      }
      return false;
    }
    boolean isWaiting = now.kind() == RowKind.FOLLOW_UP;
    if (!entry.mayStillRun(now)) {
      return isWaiting; // It only waits for its removal, and the commands may have had no effect.
    }
    boolean isComplete = batch.isComplete() && !coversStandIn(id, published);
    if (batch.isCancelled) {
      misstep.accept(
          Invariant.CANCELLATION_FINAL, "the follow-up of a cancelled batch remains: " + now);
    } else if (isWaiting
        ? isComplete || batch.isReleased
        : counts == null || !(batch.isReleased || (isComplete && batch.matches(counts)))) {
      misstep.accept(
          Invariant.BATCHES_EXACT, "the batch is " + batch + ", but its follow-up is " + now);
    }
    return isWaiting;
  }
}
