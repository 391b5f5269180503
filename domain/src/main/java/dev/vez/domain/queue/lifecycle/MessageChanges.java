package dev.vez.domain.queue.lifecycle;

import dev.vez.domain.command.ChangeMessage;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.FailedAttempt;
import dev.vez.domain.message.FailureHistory;
import dev.vez.domain.message.JobRef;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.Place;
import dev.vez.domain.message.RowKind;
import dev.vez.domain.message.UniqueKeyClaim;
import dev.vez.domain.queue.state.Flow;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.queue.stats.MessageView;
import dev.vez.domain.record.SweepTask;

/** Executes what operators do with single messages that have no lease. */
public final class MessageChanges {

  private final GroupState group;
  private final WaitingMessages waiting;
  private final DeadLetters deadLetters;
  private final Cancellations cancellations;

  public MessageChanges(
      GroupState group,
      WaitingMessages waiting,
      DeadLetters deadLetters,
      Cancellations cancellations) {
    this.group = group;
    this.waiting = waiting;
    this.deadLetters = deadLetters;
    this.cancellations = cancellations;
  }

  public ChangeMessage.Outcome apply(ChangeMessage command) {
    MessageQueue queue = group.queue(command.queue());
    Flow flow = queue == null ? null : queue.flow(command.tenant());
    WaitingMessage found = waiting.find(flow, command.place(), command.position());
    if (found == null
        || !found.message().id().equals(command.message())
        || !found.place().kind().isVisible()
        || isNew(found)) {
      return new ChangeMessage.NotFound();
    }
    return switch (command.action()) {
      case RETRY -> retry(found);
      case REDRIVE -> redrive(found);
      case DEAD_LETTER -> deadLetter(found);
      case DELETE -> delete(found);
    };
  }

  /**
   * Whether this entry has put a message in its place, which a caller can only have guessed. The
   * store may still lack its payload.
   */
  private boolean isNew(WaitingMessage found) {
    long index = group.entry.index();
    return found.position().index() == index || found.message().published().index() == index;
  }

  private ChangeMessage.Outcome retry(WaitingMessage found) {
    if (found.place() instanceof Place.Delayed && waiting.isDelayed(found)) {
      waiting.endDelay(found);
    } else if (Place.isPending(found.place())
        && (found.message().isRetry() || found.message().setbacks().isSnoozed())
        && waiting.lanes.isPaused(found.flow(), found.message().lane())) {
      waiting.lanes.endPause(found.flow(), Place.laneOf(found.place()));
    } else {
      return new ChangeMessage.NotApplicable();
    }
    return new ChangeMessage.Changed();
  }

  private ChangeMessage.Outcome delete(WaitingMessage found) {
    if (found.message().traits().isDeclared()) {
      return new ChangeMessage.NotApplicable();
    } else if (found.place().kind() == RowKind.SCHEDULE) {
      cancellations.cancel(found.flow().queue, JobRef.ofId(found.message().id()));
    } else {
      waiting.end(found, Ending.CANCELLED);
    }
    return new ChangeMessage.Changed();
  }

  private ChangeMessage.Outcome deadLetter(WaitingMessage found) {
    MessageQueue queue = found.flow().queue;
    MessageQueue target = queue.deadLetterQueue();
    if (target == null || !found.place().kind().becomesPending()) {
      return new ChangeMessage.NotApplicable();
    }
    if (waiting.endingOf(found) == Ending.CANCELLED) {
      return delete(found); // A redrive must not bring it back.
    }
    MessageMetadata stored = found.message();
    FailureHistory history =
        group.reader.readFailures(queue.id, stored.published()).orElse(FailureHistory.NONE);
    // The store lacks the last attempt if that has failed in this entry.
    int storedAttempts = history.attempts().isEmpty() ? 0 : history.attempts().getLast().number();
    if (!deadLetters.hasRoom() || storedAttempts != stored.attempts()) {
      return new ChangeMessage.EntryFull();
    }
    waiting.remove(found);

    MessageMetadata message = stored;
    if (storedAttempts == 0) {
      history =
          history.with(
              new FailedAttempt(
                  1,
                  FailedAttempt.Kind.NACKED,
                  group.wallMillis(),
                  "dead-lettered by an administrator"));
      message = stored.withOneMoreAttempt(group.changes.hashOf(history));
    }
    deadLetters.add(found.flow(), target, stored, message, history);
    return new ChangeMessage.Changed();
  }

  private ChangeMessage.Outcome redrive(WaitingMessage found) {
    QueueId owner = group.deadLetterTargets.ownerOf(found.flow().queue.id);
    MessageQueue source =
        deadLetters.destinationOf(
            MessageView.of(found.flow().tenant, found.place(), found.position(), found.message()),
            new SweepTask.Redrive(owner, 1, null, null, 0, /* isForAll= */ false, ""));
    if (source == null || source == found.flow().queue || !Place.isPending(found.place())) {
      return new ChangeMessage.NotApplicable();
    }
    UniqueKeyClaim rival = deadLetters.rivalOf(found.message(), source);
    if (rival != null) {
      return new ChangeMessage.KeyHeld(rival);
    }
    if (!deadLetters.hasRoom()) {
      return new ChangeMessage.EntryFull();
    }
    deadLetters.redrive(found, source);
    return new ChangeMessage.Changed();
  }
}
