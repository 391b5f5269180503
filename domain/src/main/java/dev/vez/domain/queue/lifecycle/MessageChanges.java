package dev.vez.domain.queue.lifecycle;

import dev.vez.domain.command.ChangeMessage;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.Place;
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

  public MessageChanges(GroupState group, WaitingMessages waiting, DeadLetters deadLetters) {
    this.group = group;
    this.waiting = waiting;
    this.deadLetters = deadLetters;
  }

  public ChangeMessage.Outcome apply(ChangeMessage command) {
    MessageQueue queue = group.queue(command.queue());
    Flow flow = queue == null ? null : queue.flow(command.tenant());
    WaitingMessage found = waiting.find(flow, command.place(), command.position());
    if (found == null
        || !found.message().id().equals(command.message())
        || !found.place().kind().isVisible()) {
      return new ChangeMessage.NotFound();
    }
    return switch (command.action()) {
      case RETRY -> retry(found);
      case REDRIVE -> redrive(found);
      case DELETE -> {
        waiting.end(found, Ending.CANCELLED);
        yield new ChangeMessage.Changed();
      }
    };
  }

  private ChangeMessage.Outcome retry(WaitingMessage found) {
    if (!(found.place() instanceof Place.Delayed) || !found.place().kind().becomesPending()) {
      return new ChangeMessage.NotApplicable();
    }
    MessageMetadata message = found.message();
    // The wait of a scheduled message counts from its due time, which is now.
    long dueMillis = Math.min(message.publishedAtMillis(), group.wallMillis());
    waiting.remove(found);
    waiting.makePending(found, message.with(message.traits(), dueMillis));
    return new ChangeMessage.Changed();
  }

  private ChangeMessage.Outcome redrive(WaitingMessage found) {
    QueueId owner = group.deadLetterTargets.ownerOf(found.flow().queue.id);
    MessageQueue source =
        deadLetters.destinationOf(
            MessageView.of(found.flow().tenant, found.place(), found.position(), found.message()),
            new SweepTask.Redrive(owner, 1, null, null, 0, /* isForAll= */ false));
    if (source == null || source == found.flow().queue || !Place.isPending(found.place())) {
      return new ChangeMessage.NotApplicable();
    }
    if (!deadLetters.hasRoom()) {
      return new ChangeMessage.EntryFull();
    }
    deadLetters.redrive(found, source);
    return new ChangeMessage.Changed();
  }
}
