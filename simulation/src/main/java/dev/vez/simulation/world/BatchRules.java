package dev.vez.simulation.world;

import dev.vez.domain.command.AckAndPublish;
import dev.vez.domain.command.AckMessages;
import dev.vez.domain.command.AckReturnedMessage;
import dev.vez.domain.command.CloseBatch;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.BatchCounts;
import dev.vez.domain.message.BatchRef;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.message.Publication;
import dev.vez.domain.message.RowKind;
import dev.vez.domain.record.KeyState;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.PayloadRecord;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.StateRecord;
import dev.vez.domain.record.UniqueKeyRecord;
import dev.vez.ports.storage.RecordImage;
import dev.vez.simulation.audit.Invariant;
import dev.vez.simulation.world.CatalogueReading.Executed;
import dev.vez.simulation.world.MessageLedger.Standing;
import dev.vez.simulation.world.MessageLedger.State;
import java.util.ArrayList;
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

  /** What the {@link MessageLedger} knows about the current entry. */
  interface Entry {
    /** Returns the state of a message before the entry, or null if it was in no queue. */
    @Nullable Standing before(MessageId message);

    /** Returns the state of a message after the entry, or null if it is in no queue. */
    @Nullable Standing now(MessageId message);

    /** Whether an earlier entry has cancelled a message, or has begun to cancel its tenant. */
    boolean wasCancelled(Standing before);

    /** Whether the entry may have ended a message without an ack. */
    boolean mayHaveDropped(Standing before);
  }

  /** A batch whose follow-up waits. */
  private static final class Batch {
    final Set<MessageId> unfinished = new LinkedHashSet<>();
    BatchCounts ended = BatchCounts.ZERO;

    /** How many of the dropped members may have succeeded instead, if an ack came first. */
    long uncertain;

    boolean isClosed;

    boolean isComplete() {
      return isClosed && unfinished.isEmpty();
    }

    boolean matches(BatchCounts counts) {
      return counts.unfinished() == 0
          && counts.total() == ended.total()
          && counts.failed() == ended.failed()
          && counts.succeeded() >= ended.succeeded()
          && counts.succeeded() <= ended.succeeded() + uncertain;
    }

    @Override
    public String toString() {
      return (isClosed ? "closed, " : "open, ") + unfinished.size() + " unfinished, " + ended;
    }
  }

  private final BiConsumer<Invariant, String> misstep;

  /** The waiting batches, by the ID of their follow-up. */
  private final Map<MessageId, Batch> batches = new LinkedHashMap<>();

  BatchRules(BiConsumer<Invariant, String> misstep) {
    this.misstep = misstep;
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

  private static List<NewMessage> messagesOf(AckAndPublish ack) {
    return ack.publish().stream().flatMap(each -> each.messages().stream()).toList();
  }

  /** Starts from the contents of a store. */
  void restore(RecordImage image, Stream<Standing> messages) {
    for (StateRecord record : image.all(RecordKey.Type.NAME)) {
      if (record instanceof UniqueKeyRecord name && name.place().kind() == RowKind.FOLLOW_UP) {
        KeyState.Batch stored = KeyState.Batch.of(name.state());
        Batch batch = new Batch();
        batch.ended = stored.counts().plus(new BatchCounts(-stored.counts().unfinished(), 0, 0, 0));
        batch.isClosed = stored.isClosed();
        batches.put(name.message(), batch);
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

  /** Evaluates an entry. */
  void judge(List<Executed> commands, PublishReading published, Entry entry, long nowMicros) {
    Set<MessageId> fromAcks = new HashSet<>();
    Set<MessageId> succeeded = new HashSet<>();
    Set<MessageId> acked = new HashSet<>();
    for (Executed executed : commands) {
      switch (executed.command()) {
        case AckAndPublish ack -> {
          List<MessageId> ids = messagesOf(ack).stream().map(NewMessage::id).toList();
          if (ids.stream().anyMatch(published.accepted::containsKey)) {
            fromAcks.addAll(ids);
            boolean isAll = published.accepted.keySet().containsAll(ids);
            judgePublished(ack, entry, isAll && succeeded.add(ack.message().id()));
          }
        }
        case PublishMessages publish ->
            publish.messages().stream()
                .filter(each -> published.accepted.containsKey(each.id()))
                .forEach(each -> accept(each, fromAcks.contains(each.id())));
        case CloseBatch(var ref) when batches.containsKey(ref.id()) ->
            Objects.requireNonNull(batches.get(ref.id())).isClosed = true;
        case AckMessages ack -> ack.messages().forEach(each -> acked.add(each.id()));
        case AckReturnedMessage ack -> acked.add(ack.message());
        default -> {}
      }
    }
    for (Batch batch : batches.values()) {
      batch.unfinished.removeIf(
          member ->
              hasEnded(batch, member, entry, succeeded.contains(member), acked.contains(member)));
    }
    batches
        .entrySet()
        .removeIf(each -> !judgeFollowUp(each.getKey(), each.getValue(), entry, nowMicros));
  }

  private void judgePublished(AckAndPublish ack, Entry entry, boolean isAllOnce) {
    Standing job = entry.before(ack.message().id());
    if (!isAllOnce
        || job == null
        || !job.lease().equals(ack.message().lease())
        || entry.now(ack.message().id()) != null) {
      misstep.accept(
          Invariant.CHAINS_EXACT, "an ack has published partly, twice or without ending " + job);
    } else if (entry.wasCancelled(job)) {
      misstep.accept(Invariant.CHAINS_EXACT, "a cancelled job has published: " + job);
    } else if (job.isLast()
        && ack.publish().stream()
            .filter(each -> each.queue().equals(job.queue()))
            .flatMap(each -> each.messages().stream())
            .anyMatch(each -> each.publication().uniqueKey().equals(job.traits().uniqueKey()))) {
      misstep.accept(Invariant.CHAINS_EXACT, "a replaced job has taken its name back: " + job);
    }
  }

  private void accept(NewMessage message, boolean isFromAck) {
    BatchRef ref = message.publication().batch();
    Batch joined = ref == null ? null : batches.get(ref.id());
    if (ref != null && !isFromAck && (joined == null || joined.isClosed)) {
      misstep.accept(
          Invariant.BATCHES_EXACT, "a producer has joined a batch that is not open: " + ref);
    }
    join(message.id(), ref);
    if (message.publication() instanceof Publication.FollowUp) {
      Batch opened = new Batch();
      opened.isClosed = isFromAck;
      batches.put(message.id(), opened);
    }
  }

  private void join(MessageId member, @Nullable BatchRef ref) {
    Batch batch = ref == null ? null : batches.get(ref.id());
    if (batch != null) {
      batch.unfinished.add(member);
    }
  }

  /** Counts a member if it has ended. */
  private static boolean hasEnded(
      Batch batch, MessageId member, Entry entry, boolean hasPublished, boolean isAcked) {
    Standing before = entry.before(member);
    Standing now = entry.now(member);
    if (now != null) {
      boolean isDead =
          now.isDeadLetter() || (before != null && !before.queue().equals(now.queue()));
      batch.ended = batch.ended.plus(new BatchCounts(0, 0, isDead ? 1 : 0, 0));
      return isDead;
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
  private boolean judgeFollowUp(MessageId id, Batch batch, Entry entry, long nowMicros) {
    Standing before = entry.before(id);
    Standing now = entry.now(id);
    if (now == null) {
      return false; // The ledger checks the cause.
    }
    BatchCounts counts = now.traits().counts();
    if (before != null && !before.queue().equals(now.queue())) {
      if (counts == null || nowMicros < before.untilMicros() || entry.wasCancelled(before)) {
        misstep.accept(
            Invariant.BATCHES_EXACT,
            "a follow-up has timed out early, without counts or after its cancellation: " + before);
      }
      return false;
    }
    boolean isWaiting = counts == null && now.state() == State.DELAYED;
    if (isWaiting
        ? batch.isComplete()
        : counts == null || !batch.isComplete() || !batch.matches(counts)) {
      misstep.accept(
          Invariant.BATCHES_EXACT, "the batch is " + batch + ", but its follow-up is " + now);
    }
    return isWaiting;
  }
}
