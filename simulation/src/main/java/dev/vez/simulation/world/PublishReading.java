package dev.vez.simulation.world;

import dev.vez.domain.command.CancelMessages;
import dev.vez.domain.command.ChangeSchedule;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.command.RunSchedules;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.message.Publication;
import dev.vez.domain.record.LaneMessageRecord;
import dev.vez.domain.record.LeaseRecord;
import dev.vez.domain.record.MessageRecord;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.PayloadRecord;
import dev.vez.domain.record.UniqueKeyState;
import dev.vez.simulation.world.CatalogueReading.Executed;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Extracts from an entry which messages it has accepted, and which keys it has cancelled. */
final class PublishReading {

  /** A key of messages in a queue. */
  record QueueKey(QueueId queue, String uniqueKey) {}

  /** The messages that the entry has added to their queues, in order. */
  final Map<MessageId, NewMessage> accepted = new LinkedHashMap<>();

  /**
   * The keys that it has published or cancelled. The value is the newest message with that key, or
   * null if it was cancelled.
   */
  final Map<QueueKey, @Nullable MessageId> keys = new HashMap<>();

  /** The keys that it has cancelled, maybe before it published them again. */
  final Set<QueueKey> cancelled = new HashSet<>();

  /** The keys that the proposed runs of schedules must get. */
  final Map<MessageId, String> runKeys = new HashMap<>();

  private final Set<QueueKey> runNow = new HashSet<>();
  private final Set<Bytes> payloads = new HashSet<>();
  private final Set<QueueKey> published = new HashSet<>();

  PublishReading(long index, List<Executed> commands, List<Mutation> mutations) {
    Set<MessageId> placed = new HashSet<>();
    for (Mutation mutation : mutations) {
      if (mutation instanceof Mutation.Put(PayloadRecord record, _)
          && record.published().index() == index) {
        payloads.add(record.payload());
      } else if (mutation instanceof Mutation.Put(MessageRecord row, _)) {
        placed.add(row.message().id());
      } else if (mutation instanceof Mutation.Put(LaneMessageRecord row, _)) {
        placed.add(row.message().id());
      } else if (mutation instanceof Mutation.Put(LeaseRecord row, _)) {
        placed.add(row.message().id());
      }
    }
    for (Executed each : commands) {
      if (each.command() instanceof PublishMessages publish) {
        for (NewMessage message : publish.messages()) {
          // Each payload contains the number of its message.
          if (hasWritten(message)) {
            if (!(message.publication() instanceof Publication.Schedule)) {
              accepted.put(message.id(), message);
            }
            if (!message.publication().uniqueKey().isEmpty()) {
              keys.put(
                  new QueueKey(publish.queue(), message.publication().uniqueKey()), message.id());
              published.add(new QueueKey(publish.queue(), message.publication().uniqueKey()));
            }
          }
        }
      } else if (each.command() instanceof ChangeSchedule(var queue, var key, var action)
          && action == ChangeSchedule.Action.RUN_NOW) {
        runNow.add(new QueueKey(queue, key));
      } else if (each.command() instanceof RunSchedules runs) {
        for (RunSchedules.Answer answer : runs.answers()) {
          NewMessage run = answer.run();
          if (run != null && placed.contains(run.id())) {
            accepted.put(run.id(), run);
            runKeys.put(run.id(), UniqueKeyState.Schedule.runKeyOf(answer.uniqueKey()));
          }
        }
      } else if (each.command() instanceof CancelMessages(var queue, var cancelledKeys)) {
        for (String key : cancelledKeys) {
          keys.put(new QueueKey(queue, key), null);
          cancelled.add(new QueueKey(queue, key));
        }
      }
    }
  }

  /** Whether the entry has replaced or cancelled a message that it has accepted. */
  boolean isOver(NewMessage message) {
    return !message.publication().uniqueKey().isEmpty() && !keys.containsValue(message.id());
  }

  /** Whether the entry has published or cancelled this key in any queue. */
  boolean hasUsed(String uniqueKey) {
    return keys.keySet().stream().anyMatch(each -> each.uniqueKey().equals(uniqueKey));
  }

  /** Whether the entry has accepted a message or a schedule. */
  boolean hasWritten(NewMessage message) {
    return payloads.contains(message.payload());
  }

  /** Whether the entry has accepted a message or a schedule with this key. */
  boolean hasPublished(QueueId queue, String key) {
    return published.contains(new QueueKey(queue, key));
  }

  /** Whether the entry has changed, cancelled or triggered the schedule whose run has this key. */
  boolean mayCancelRun(@Nullable QueueKey run) {
    return Stream.concat(keys.keySet().stream(), runNow.stream())
        .anyMatch(
            it ->
                new QueueKey(it.queue(), UniqueKeyState.Schedule.runKeyOf(it.uniqueKey()))
                    .equals(run));
  }
}
