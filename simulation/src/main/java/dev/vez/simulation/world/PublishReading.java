package dev.vez.simulation.world;

import dev.vez.domain.command.CancelMessages;
import dev.vez.domain.command.ChangeSchedule;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.command.RunSchedules;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.JobRef;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.MessageTraits;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.message.Publication;
import dev.vez.domain.message.Tracking;
import dev.vez.domain.record.JobDetails;
import dev.vez.domain.record.LaneMessageRecord;
import dev.vez.domain.record.LeaseRecord;
import dev.vez.domain.record.MessageRecord;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.PayloadRecord;
import dev.vez.simulation.world.CatalogueReading.Executed;
import dev.vez.simulation.world.MessageLedger.Standing;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Extracts from an entry which messages it has accepted, and which jobs it has cancelled. */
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

  /** The cancellations that name a job by its ID. */
  private final List<CancelMessages> byId = new ArrayList<>();

  /** The keys of runs that a cancellation may have covered. */
  private final Set<QueueKey> doubtfulRuns = new HashSet<>();

  private final Set<QueueKey> runNow = new HashSet<>();
  private final Set<Bytes> payloads = new HashSet<>();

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
            }
          }
        }
      } else if (each.command() instanceof ChangeSchedule(var queue, var key, var action)
          && action == ChangeSchedule.Action.RUN_NOW) {
        runNow.add(new QueueKey(queue, JobDetails.Schedule.runKeyOf(key)));
      } else if (each.command() instanceof RunSchedules runs) {
        for (RunSchedules.Answer answer : runs.answers()) {
          NewMessage run = answer.run();
          if (run != null && placed.contains(run.id())) {
            accepted.put(run.id(), run);
            runKeys.put(run.id(), JobDetails.Schedule.runKeyOf(answer.uniqueKey()));
          }
        }
      } else if (each.command() instanceof CancelMessages cancel) {
        for (JobRef job : cancel.jobs()) {
          if (job.id() != null) {
            byId.add(new CancelMessages(cancel.queue(), List.of(job)));
          } else {
            cancel(new QueueKey(cancel.queue(), job.uniqueKey()));
          }
        }
      }
    }
  }

  private void cancel(QueueKey key) {
    keys.put(key, null);
    cancelled.add(key);
  }

  /** Notes that the cancellation of a schedule has covered its run, certainly or perhaps. */
  void cancelRun(QueueKey run, boolean isCertain) {
    if (isCertain) {
      cancel(run);
    } else {
      doubtfulRuns.add(run);
    }
  }

  /** Whether a call finds a job by its ID. A call with a tenant only finds that tenant's jobs. */
  static boolean names(JobRef ref, MessageMetadata job) {
    MessageTraits.Released letter = job.traits().released();
    Tracking tracking = letter == null ? job.traits().tracking() : letter.tracking();
    return tracking != null
        && job.id().equals(ref.id())
        && (ref.owner().isEmpty() || ref.owner().equals(tracking.owner()));
  }

  /** Whether the entry has a cancellation by ID. */
  boolean hasIds() {
    return !byId.isEmpty();
  }

  /** Returns the IDs that its cancellations name. */
  Stream<MessageId> cancelledIds() {
    return byId.stream().map(it -> Objects.requireNonNull(it.jobs().getFirst().id()));
  }

  /** Whether the entry has cancelled the ID of a job, in any queue. */
  boolean cancelsId(MessageMetadata job) {
    return byId.stream().anyMatch(it -> names(it.jobs().getFirst(), job));
  }

  /** Whether the entry has cancelled a job in its present queue, by its ID or by its key. */
  boolean cancels(Standing job) {
    return cancelled.contains(job.anyKey())
        || byId.stream()
            .anyMatch(
                it ->
                    it.queue().equals(job.queue())
                        && job.traits().tracking() != null
                        && names(it.jobs().getFirst(), job.message()));
  }

  /** Like {@link #cancels}, but also true if that is uncertain. */
  boolean mayCancel(Standing job) {
    return cancels(job) || doubtfulRuns.contains(job.anyKey());
  }

  /** Whether the entry has replaced or cancelled a message that it has accepted. */
  boolean isOver(NewMessage message) {
    String runKey = runKeys.get(message.id());
    return runKey == null
        ? !message.publication().uniqueKey().isEmpty() && !keys.containsValue(message.id())
        : hasUsed(runKey);
  }

  /** Whether the entry has published or cancelled this key in any queue. */
  boolean hasUsed(String uniqueKey) {
    return Stream.concat(keys.keySet().stream(), doubtfulRuns.stream())
        .anyMatch(each -> each.uniqueKey().equals(uniqueKey));
  }

  /** Whether the entry has accepted a message or a schedule. */
  boolean hasWritten(NewMessage message) {
    return payloads.contains(message.payload());
  }

  /** Whether a job is a run, and the entry has told its schedule to run now. */
  boolean isTriggered(Standing job) {
    return runNow.contains(job.anyKey());
  }
}
