package dev.vez.domain.queue.lifecycle;

import dev.vez.domain.command.ChangeBatch;
import dev.vez.domain.command.ChangeMessage;
import dev.vez.domain.message.BatchRef;
import dev.vez.domain.message.RowKind;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.record.JobDetails;
import java.util.Objects;

/** Executes what operators do with a batch that is stuck. */
public final class BatchChanges {

  private final GroupState group;
  private final WaitingMessages waiting;
  private final BatchMembers members;
  private final FollowUps followUps;

  public BatchChanges(
      GroupState group, WaitingMessages waiting, BatchMembers members, FollowUps followUps) {
    this.group = group;
    this.waiting = waiting;
    this.members = members;
    this.followUps = followUps;
  }

  public ChangeMessage.Outcome apply(ChangeBatch command) {
    MessageQueue queue = group.queue(command.queue());
    WaitingMessage row =
        queue == null ? null : waiting.find(queue, command.uniqueKey(), RowKind.FOLLOW_UP);
    if (row == null
        || row.isCancelledWithTenant()
        || (command.followUp() != null && !command.followUp().equals(row.message().id()))) {
      return new ChangeMessage.NotFound();
    }
    BatchRef ref = BatchMembers.batchOf(row);
    if (command.action() != ChangeBatch.Action.CANCEL && !members.isActive(ref)) {
      return new ChangeMessage.NotApplicable(); // An enclosing batch was cancelled.
    }
    switch (command.action()) {
      case CLOSE -> {
        if (members.isOpen(ref)) {
          members.close(ref);
        }
      }
      case RELEASE -> {
        JobDetails.Batch batch = Objects.requireNonNull(members.find(ref));
        waiting.remove(row);
        followUps.release(row, batch);
      }
      case CANCEL -> waiting.end(row, Ending.CANCELLED);
    }
    return new ChangeMessage.Changed();
  }
}
