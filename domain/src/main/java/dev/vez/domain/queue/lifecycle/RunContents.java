package dev.vez.domain.queue.lifecycle;

import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.RowKind;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.record.JobDetails;
import dev.vez.domain.record.PayloadRecord;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.statemachine.EntryTable;
import java.util.Objects;

/**
 * Gives each attempt of a run the current content of its schedule, so that a deployment can repair
 * a run that fails. The run keeps its ID, its planned time and its failed attempts.
 */
public final class RunContents {

  /** An entry stops delivering once it has copied this many bytes. */
  private static final long BYTES_PER_ENTRY_MAX = 8 << 20;

  private final GroupState group;
  private final WaitingMessages waiting;
  private final EndedMessages ended;

  /** The contents of schedules, including those that the entry has published. Never written. */
  private final EntryTable<RecordKey.OfPayload, Bytes> contents;

  private long bytes;

  public RunContents(GroupState group, WaitingMessages waiting, EndedMessages ended) {
    this.group = group;
    this.waiting = waiting;
    this.ended = ended;
    contents =
        group.entry.table(
            key -> group.reader.readPayload(key.queue(), key.published()).orElse(null),
            (_, _, _) -> {});
  }

  /** Notes the content of a schedule, which the store will only have after the entry. */
  void published(MessageQueue queue, MessageMetadata schedule, Bytes content) {
    contents.replace(new RecordKey.OfPayload(queue.id, schedule.published()), null, content);
  }

  /** Returns a message as it is to be delivered. If it is an outdated run, rewrites its payload. */
  public MessageMetadata update(MessageQueue queue, MessageMetadata message) {
    String uniqueKey = message.traits().uniqueKey();
    WaitingMessage row =
        JobDetails.Schedule.isRunKey(uniqueKey)
            ? waiting.find(queue, JobDetails.Schedule.scheduleKeyOf(uniqueKey), RowKind.SCHEDULE)
            : null;
    if (row == null || row.message().payloadHash() == message.payloadHash()) {
      return message;
    }
    MessageMetadata schedule = row.message();
    Bytes content =
        Objects.requireNonNull(
            contents.get(new RecordKey.OfPayload(queue.id, schedule.published())));
    bytes += content.size();
    ended.removeOutdatedPayload(queue, message);
    group.changes.putPayload(
        queue.sum,
        new PayloadRecord(queue.id, message.published(), content),
        schedule.payloadHash());
    return message.withContent(message.id(), schedule.payloadHash());
  }

  /** Starts a new entry. */
  public void resetLimit() {
    bytes = 0;
  }

  /** Whether the entry may deliver another message. */
  public boolean hasRoom() {
    return bytes < BYTES_PER_ENTRY_MAX;
  }
}
