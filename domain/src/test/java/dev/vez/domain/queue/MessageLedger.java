package dev.vez.domain.queue;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.command.AckMessages;
import dev.vez.domain.command.AckReturnedMessage;
import dev.vez.domain.command.CancelMessages;
import dev.vez.domain.command.ChangeMessage;
import dev.vez.domain.command.Command;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.id.SweepId;
import dev.vez.domain.message.LaneRef;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.MessageTraits;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.record.DelayedMessageRecord;
import dev.vez.domain.record.FailureHistoryRecord;
import dev.vez.domain.record.GroupRecord;
import dev.vez.domain.record.LaneMessageRecord;
import dev.vez.domain.record.LeaseRecord;
import dev.vez.domain.record.MessageRecord;
import dev.vez.domain.record.PayloadRecord;
import dev.vez.domain.record.QueueRecord;
import dev.vez.domain.record.Sweep;
import dev.vez.domain.record.SweepTask;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Derives from commands and outcomes which messages must exist, and compares them with the store.
 */
final class MessageLedger {

  /**
   * @param isExempt whether no purge removes it, because it is leased or about to become a dead
   *     letter
   */
  private record Seen(
      QueueId queue,
      String tenant,
      MessagePosition position,
      MessageMetadata message,
      boolean isExempt) {

    String name() {
      return message.traits().uniqueKey();
    }
  }

  private record Publish(QueueId queue, MessagePosition position) {}

  private final Set<MessageId> alive = new HashSet<>();
  private Map<MessageId, Seen> before = new HashMap<>();

  /** Names of the messages that the current entry has enqueued or cancelled. */
  private final Set<String> superseded = new HashSet<>();

  /** Messages that were replaced or cancelled while a consumer had them. */
  private final Set<MessageId> last = new HashSet<>();

  /** Messages with a name that the current entry has enqueued. */
  private final Map<MessageId, String> named = new HashMap<>();

  /** Purges that were in progress after the last entry. */
  private final Map<QueueId, Sweep> purges = new HashMap<>();

  /** Messages that a purge must remove. */
  private final Map<SweepId, Set<MessageId>> toPurge = new HashMap<>();

  /** Checks the store after an entry. */
  void check(long index, List<Command> commands, List<CommandOutcome> outcomes, MapStore store) {
    superseded.clear();
    named.clear();
    boolean isDeleting = note(commands, outcomes);
    List<Seen> places = new ArrayList<>();
    for (MessageRecord r : store.all(MessageRecord.class)) {
      LaneRef lane = r.message().lane();
      places.add(
          new Seen(
              r.queue(),
              r.tenant(),
              lane.isActive() ? lane.position() : r.position(),
              r.message(),
              false));
    }
    for (LaneMessageRecord r : store.all(LaneMessageRecord.class)) {
      places.add(new Seen(r.queue(), r.tenant(), r.position(), r.message(), false));
    }
    for (LeaseRecord r : store.all(LeaseRecord.class)) {
      places.add(new Seen(r.queue(), r.tenant(), r.position(), r.message(), true));
    }
    for (DelayedMessageRecord r : store.all(DelayedMessageRecord.class)) {
      places.add(new Seen(r.queue(), r.tenant(), r.position(), r.message(), r.isDeadLetter()));
    }
    Map<MessageId, Seen> now = new HashMap<>();
    for (Seen seen : places) {
      assertThat(now.put(seen.message().id(), seen)).as("found only once").isNull();
      assertAttempts(before.get(seen.message().id()), seen);
    }
    followPurges(now, store);
    followDrops(now, store);
    if (isDeleting) {
      // Messages that an entry moves into a queue and then deletes with it cannot be distinguished
      // from older ones.
      assertThat(alive.containsAll(now.keySet())).isTrue();
      alive.retainAll(now.keySet());
    } else {
      assertThat(now.keySet().equals(alive)).as("no message lost or duplicated").isTrue();
    }
    assertBelongings(now.values(), store);
    assertHeadsFirst(index, store);
    before = now;
  }

  /**
   * Purges remove only messages that they concern and that are not leased. When a purge has
   * finished, none of the messages that it found at its start is left, unless it was leased or
   * moved to another queue in the meantime.
   */
  private void followPurges(Map<MessageId, Seen> now, MapStore store) {
    alive.removeIf(
        message -> {
          Seen seen = before.get(message);
          if (seen == null || seen.isExempt() || now.containsKey(message)) {
            return false;
          }
          Sweep purge = purges.get(seen.queue());
          return purge != null && concerns(purge, seen);
        });
    purges.clear();
    for (QueueRecord queue : store.all(QueueRecord.class)) {
      for (Sweep sweep : queue.sweeps()) {
        if (!(sweep.task() instanceof SweepTask.Purge)) {
          continue;
        }
        Set<MessageId> found =
            toPurge.computeIfAbsent(
                sweep.id(),
                _ ->
                    now.values().stream()
                        .filter(seen -> seen.queue().equals(queue.id()) && !seen.isExempt())
                        .filter(seen -> concerns(sweep, seen))
                        .map(seen -> seen.message().id())
                        .collect(Collectors.toCollection(HashSet::new)));
        found.removeIf(
            message -> {
              Seen seen = now.get(message);
              return seen == null || seen.isExempt() || !seen.queue().equals(queue.id());
            });
        if (sweep.isRunning()) {
          purges.put(queue.id(), sweep);
        } else {
          assertThat(found).as("messages left by purge " + sweep.id()).isEmpty();
        }
      }
    }
  }

  /** Messages disappear without an ack only if they have expired, or were replaced or cancelled. */
  private void followDrops(Map<MessageId, Seen> now, MapStore store) {
    long logTimeMicros = store.all(GroupRecord.class).getFirst().logTimeMicros();
    alive.removeIf(
        message -> {
          Seen seen = before.get(message);
          if (now.containsKey(message)) {
            return false;
          }
          return seen == null
              ? superseded.contains(named.getOrDefault(message, ""))
              : seen.message().traits().hasExpired(logTimeMicros)
                  || superseded.contains(seen.name())
                  || isRedrivenAndSuperseded(seen)
                  || last.contains(message);
        });
    last.clear();
    for (LeaseRecord lease : store.all(LeaseRecord.class)) {
      if (lease.isLast()) {
        last.add(lease.message().id());
      }
    }
  }

  /** A dead letter can regain its key and lose it within one entry. */
  private boolean isRedrivenAndSuperseded(Seen seen) {
    MessageTraits.Released key = seen.message().traits().released();
    return key != null && superseded.contains(key.uniqueKey());
  }

  private static boolean concerns(Sweep purge, Seen seen) {
    String lane = ((SweepTask.Purge) purge.task()).lane();
    return purge.isAfter(seen.position())
        && (lane.isEmpty() || lane.equals(seen.message().lane().name()))
        && seen.message().publishedAtMillis()
            < ((SweepTask.Purge) purge.task()).publishedBeforeMillis()
        && (purge.tenant() == null || purge.tenant().equals(seen.tenant()));
  }

  private boolean note(List<Command> commands, List<CommandOutcome> outcomes) {
    boolean isDeleting = false;
    for (int i = 0; i < commands.size(); i++) {
      Command command = commands.get(i);
      CommandOutcome outcome = outcomes.get(i);
      if (command instanceof CancelMessages cancel) {
        cancel.jobs().forEach(job -> superseded.add(job.uniqueKey()));
      } else if (command instanceof PublishMessages publish) {
        for (NewMessage message : publish.messages()) {
          String name = message.publication().uniqueKey();
          if (!name.isEmpty()) {
            superseded.add(name);
            named.put(message.id(), name);
          }
        }
      }
      switch (command) {
        case PublishMessages publish when outcome instanceof PublishMessages.Published ->
            publish.messages().forEach(message -> alive.add(message.id()));
        case PublishMessages publish
            when outcome instanceof PublishMessages.PerMessage(var judgements) -> {
          for (int each = 0; each < publish.messages().size(); each++) {
            if (PublishMessages.MessageOutcome.isStored(judgements.get(each))) {
              alive.add(publish.messages().get(each).id());
            }
          }
        }
        case AckMessages acks when outcome instanceof AckMessages.PerMessage(var acked) -> {
          for (int each = 0; each < acks.messages().size(); each++) {
            if (acked.get(each) instanceof AckMessages.Acked) {
              alive.remove(acks.messages().get(each).id());
            }
          }
        }
        case AckReturnedMessage ack when outcome instanceof CommandOutcome.Applied ->
            alive.remove(ack.message());
        case ChangeMessage change
            when change.action() == ChangeMessage.Action.DELETE
                && outcome instanceof ChangeMessage.Changed ->
            alive.remove(change.message());
        default -> isDeleting |= DirectChange.isDeletion(command);
      }
    }
    return isDeleting;
  }

  private static void assertAttempts(@Nullable Seen earlier, Seen now) {
    if (earlier == null) {
      assertThat(now.message().attempts()).isZero();
    } else if (now.message().attempts() < earlier.message().attempts()) {
      assertThat(now.message().attempts()).as("attempts after a redrive").isZero();
      assertThat(now.queue()).isNotEqualTo(earlier.queue());
    } else {
      assertThat(now.message().attempts() - earlier.message().attempts()).isLessThanOrEqualTo(1);
    }
  }

  /**
   * Each message has a payload, and a failure history if it refers to one. There are no other
   * payloads or histories.
   */
  private static void assertBelongings(Iterable<Seen> messages, MapStore store) {
    Set<Publish> payloads = new HashSet<>();
    Set<Publish> failures = new HashSet<>();
    for (Seen seen : messages) {
      Publish publish = new Publish(seen.queue(), seen.message().published());
      payloads.add(publish);
      if (seen.message().failuresHash() != 0) {
        failures.add(publish);
      }
      assertThat(seen.message().failuresHash() != 0).isEqualTo(seen.message().attempts() > 0);
    }
    Set<Publish> storedPayloads = new HashSet<>();
    for (PayloadRecord payload : store.all(PayloadRecord.class)) {
      storedPayloads.add(new Publish(payload.queue(), payload.published()));
    }
    Set<Publish> storedFailures = new HashSet<>();
    for (FailureHistoryRecord failure : store.all(FailureHistoryRecord.class)) {
      storedFailures.add(new Publish(failure.queue(), failure.published()));
    }
    assertThat(storedPayloads.equals(payloads)).as("payloads match messages").isTrue();
    assertThat(storedFailures.equals(failures)).as("failure histories match messages").isTrue();
  }

  /**
   * Messages leased by an entry had earlier positions than all messages that are still pending in
   * the same flow.
   */
  private static void assertHeadsFirst(long index, MapStore store) {
    Map<String, MessagePosition> heads = new HashMap<>();
    for (MessageRecord waiting : store.all(MessageRecord.class)) {
      heads.merge(
          waiting.queue() + " " + waiting.tenant(),
          waiting.position(),
          (one, other) -> one.compareTo(other) < 0 ? one : other);
    }
    for (LeaseRecord lease : store.all(LeaseRecord.class)) {
      MessagePosition head = heads.get(lease.queue() + " " + lease.tenant());
      if (lease.id().index() == index && head != null && !lease.message().lane().isActive()) {
        assertThat(lease.position()).isLessThan(head);
      }
    }
  }
}
