package dev.vez.domain.queue.lifecycle;

import dev.vez.domain.command.ChangeBatch;
import dev.vez.domain.command.ChangeMessage;
import dev.vez.domain.message.BatchRef;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.RowKind;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.record.UniqueKeyState;
import java.util.Objects;

/** Executes what operators do with a batch that is stuck. */
public final class BatchChanges {

  private final GroupState group;
  private final WaitingMessages waiting;
  private final UniqueKeyClaims claims;
  private final BatchMembers members;
  private final FollowUps followUps;
  private final KeyedMessages keyedMessages;
  private final JobResults results;

  public BatchChanges(
      GroupState group,
      WaitingMessages waiting,
      UniqueKeyClaims claims,
      BatchMembers members,
      FollowUps followUps,
      KeyedMessages keyedMessages,
      JobResults results) {
    this.group = group;
    this.waiting = waiting;
    this.claims = claims;
    this.members = members;
    this.followUps = followUps;
    this.keyedMessages = keyedMessages;
    this.results = results;
  }

  public ChangeMessage.Outcome apply(ChangeBatch command) {
    MessageQueue queue = group.queue(command.queue());
    WaitingMessage row =
        queue == null ? null : waiting.find(queue, command.uniqueKey(), RowKind.FOLLOW_UP);
    if (row == null
        || claims.endingOf(row) != null
        || (command.followUp() != null && !command.followUp().equals(row.message().id()))) {
      return new ChangeMessage.NotFound();
    }
    BatchRef ref = BatchMembers.batchOf(row);
    boolean letsFollowUpRun =
        command.action() == ChangeBatch.Action.CLOSE
            || command.action() == ChangeBatch.Action.RELEASE;
    if (letsFollowUpRun && isCancelled(row)) {
      return new ChangeMessage.NotApplicable();
    }
    switch (command.action()) {
      case CLOSE -> {
        if (members.isOpen(ref)) {
          members.close(ref);
        }
      }
      case RELEASE -> {
        UniqueKeyState.Batch batch = Objects.requireNonNull(members.find(ref));
        waiting.remove(row);
        followUps.release(row, batch);
      }
      case CANCEL -> keyedMessages.cancelBatch(ref);
      case DELETE -> {
        members.close(ref, /* isCancelled= */ true);
        delete(row);
      }
    }
    return new ChangeMessage.Changed();
  }

  private boolean isCancelled(WaitingMessage followUp) {
    return members.isCancelledFollowUp(followUp)
        || members.isCancelled(followUp.message().traits().batch());
  }

  /**
   * Ends a waiting follow-up, which frees its key. A cancelled batch leaves a tombstone until its
   * timeout, or its members would run after all.
   */
  void delete(WaitingMessage followUp) {
    BatchRef ref = BatchMembers.batchOf(followUp);
    UniqueKeyState.Batch batch = Objects.requireNonNull(members.find(ref));
    waiting.end(followUp, Ending.CANCELLED);
    if (batch.isCancelled() && !batch.isComplete()) {
      results.put(
          followUp.flow(),
          BatchMembers.tombstoneKeyOf(ref),
          followUp.message(),
          UniqueKeyState.Outcome.CANCELLED,
          Bytes.EMPTY,
          followUp.place().micros());
    }
  }
}
