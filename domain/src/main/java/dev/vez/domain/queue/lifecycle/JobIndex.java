package dev.vez.domain.queue.lifecycle;

import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.JobRef;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.Place;
import dev.vez.domain.message.RowKind;
import dev.vez.domain.message.Tracking;
import dev.vez.domain.queue.state.Flow;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.Lease;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.record.JobDetails;
import dev.vez.domain.record.JobRecord;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.UniqueKeyRecord;
import dev.vez.domain.statemachine.EntryTable;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Finds {@linkplain Tracking tracked} jobs by their IDs and unique keys. An ID names one job. A key
 * leads to the job that took it last, or once that is gone, to an older one that still runs. Both
 * are kept in the store, not in memory.
 */
public final class JobIndex {

  /**
   * A tracked job.
   *
   * @param record where it waits
   * @param message its metadata if the current entry has put it there; otherwise null, and the
   *     message is in the store
   */
  public record Job(JobRecord record, @Nullable MessageMetadata message) {

    RowKind kind() {
      return record.place().kind();
    }
  }

  private final EntryTable<RecordKey.OfJob, Job> jobs;
  private final EntryTable<RecordKey.OfUniqueKey, UniqueKeyRecord> keys;

  public JobIndex(GroupState group) {
    jobs =
        group.entry.table(
            key ->
                group
                    .reader
                    .readJob(key.queue(), key.id())
                    .map(record -> new Job(record, /* message= */ null))
                    .orElse(null),
            (key, stored, current) ->
                group.write(key.queue(), recordOf(stored), recordOf(current)));
    keys =
        group.entry.table(
            key -> group.reader.readUniqueKey(key.queue(), key.uniqueKey()).orElse(null),
            (key, stored, current) -> group.write(key.queue(), stored, current));
  }

  /** Returns the job with an ID, or null. */
  @Nullable Job find(MessageQueue queue, MessageId id) {
    return jobs.get(new RecordKey.OfJob(queue.id, id));
  }

  /** Returns the newest job with a unique key; null if there is none, or the key is empty. */
  @Nullable Job newest(MessageQueue queue, String uniqueKey) {
    UniqueKeyRecord key = keyOf(queue, uniqueKey);
    return key == null ? null : find(queue, key.newest());
  }

  /** Resolves a reference by unique key, then by ID. Returns null if no job matches. */
  public @Nullable Job find(MessageQueue queue, JobRef ref) {
    Job job = newest(queue, ref.uniqueKey());
    if (job != null || ref.id() == null) {
      return job;
    }
    job = find(queue, ref.id());
    return job != null && (ref.owner().isEmpty() || ref.owner().equals(job.record().owner()))
        ? job
        : null;
  }

  /** Gives a job that has no record its unique key, if any. Its record must be put next. */
  void add(MessageQueue queue, MessageMetadata message) {
    if (message.traits().tracking() != null) {
      jobs.replace(new RecordKey.OfJob(queue.id, message.id()), null, null); // Saves a read.
      setKey(queue, message.traits().uniqueKey(), message.id());
    }
  }

  /** Records the new place of a message, if it is tracked. */
  void put(Flow flow, Place place, MessagePosition position, MessageMetadata message) {
    Tracking tracking = message.traits().tracking();
    if (tracking != null) {
      var key = new RecordKey.OfJob(flow.queue.id, message.id());
      Job earlier = jobs.get(key);
      JobDetails details = earlier == null ? JobDetails.NONE : earlier.record().details();
      var record =
          new JobRecord(
              key.queue(), key.id(), tracking.owner(), flow.tenant, place, position, details);
      jobs.replace(key, earlier, new Job(record, message));
    }
  }

  /** Sets the details of a job that has a record. */
  void setDetails(MessageQueue queue, MessageId id, JobDetails details) {
    Job earlier = Objects.requireNonNull(find(queue, id));
    Job next = new Job(earlier.record().with(details), earlier.message());
    jobs.replace(new RecordKey.OfJob(queue.id, id), earlier, next);
  }

  /** Forgets a message that has ended, if it is tracked. Idempotent. */
  void remove(MessageQueue queue, MessageMetadata message) {
    Job job = message.traits().tracking() == null ? null : find(queue, message.id());
    if (job == null) {
      return;
    }
    jobs.replace(new RecordKey.OfJob(queue.id, message.id()), job, null);
    String uniqueKey = message.traits().uniqueKey();
    UniqueKeyRecord key = keyOf(queue, uniqueKey);
    if (key != null && key.newest().equals(message.id())) {
      Lease older = queue.leaseWithKey(uniqueKey);
      setKey(queue, uniqueKey, older == null ? null : older.message().id());
    }
  }

  /**
   * Forgets a job that ends, if that needs no read. A job that was neither replaced nor cancelled
   * is the newest with its key, and unless it keeps its outcome, its lease has all fields of its
   * record.
   */
  void removeIfKnown(Lease lease) {
    MessageMetadata message = lease.message();
    Tracking tracking = message.traits().tracking();
    if (tracking == null || lease.isLast() || message.traits().keepMillis() > 0) {
      return;
    }
    QueueId queue = lease.flow.queue.id;
    var record =
        new JobRecord(
            queue,
            message.id(),
            tracking.owner(),
            lease.flow.tenant,
            Place.pendingOf(message),
            lease.position,
            JobDetails.NONE);
    jobs.replace(
        new RecordKey.OfJob(queue, message.id()), new Job(record, /* message= */ null), null);
    String uniqueKey = message.traits().uniqueKey();
    if (!uniqueKey.isEmpty()) {
      keys.replace(
          new RecordKey.OfUniqueKey(queue, uniqueKey),
          new UniqueKeyRecord(queue, uniqueKey, message.id()),
          null);
    }
  }

  private @Nullable UniqueKeyRecord keyOf(MessageQueue queue, String uniqueKey) {
    return uniqueKey.isEmpty() ? null : keys.get(new RecordKey.OfUniqueKey(queue.id, uniqueKey));
  }

  private void setKey(MessageQueue queue, String uniqueKey, @Nullable MessageId newest) {
    if (!uniqueKey.isEmpty()) {
      keys.replace(
          new RecordKey.OfUniqueKey(queue.id, uniqueKey),
          keyOf(queue, uniqueKey),
          newest == null ? null : new UniqueKeyRecord(queue.id, uniqueKey, newest));
    }
  }

  private static @Nullable JobRecord recordOf(@Nullable Job job) {
    return job == null ? null : job.record();
  }
}
