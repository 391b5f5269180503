package dev.vez.domain.queue.lifecycle;

import dev.vez.domain.command.CancelMessages;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.MessageTraits;
import dev.vez.domain.message.Place;
import dev.vez.domain.message.Publication;
import dev.vez.domain.message.RowKind;
import dev.vez.domain.queue.lease.LeaseRegistry;
import dev.vez.domain.queue.state.Flow;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.Lease;
import dev.vez.domain.queue.state.MessageQueue;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Stores follow-ups and messages with options, and cancels messages by unique key. A new message
 * replaces the holder of its unique key, unless the holder is running.
 */
public final class Publications {

  private final GroupState group;
  private final EndedMessages ended;
  private final WaitingMessages waiting;
  private final UniqueKeys uniqueKeys;
  private final LeaseRegistry leases;
  private final BatchMembers members;

  public Publications(
      GroupState group,
      WaitingMessages waiting,
      UniqueKeys uniqueKeys,
      EndedMessages ended,
      LeaseRegistry leases,
      BatchMembers members) {
    this.group = group;
    this.waiting = waiting;
    this.uniqueKeys = uniqueKeys;
    this.ended = ended;
    this.leases = leases;
    this.members = members;
  }

  /** Enqueues a message whose payload is already written. */
  public void publish(Flow flow, MessageMetadata message, Publication.Message options) {
    put(flow, message, options, /* heldAt= */ null);
  }

  /** Stores a follow-up whose payload is already written, and holds it until its timeout. */
  public void publish(Flow flow, MessageMetadata message, Publication.FollowUp followUp) {
    var options =
        new Publication.Message(
            0, 0, followUp.uniqueKey(), 0, followUp.keepMillis(), followUp.batch());
    long timeoutMicros = group.logTimeMicros() + followUp.timeoutMillis() * 1_000;
    put(flow, message, options, new Place.Delayed(timeoutMicros, RowKind.FOLLOW_UP));
  }

  private void put(
      Flow flow, MessageMetadata message, Publication.Message options, @Nullable Place heldAt) {
    MessageQueue queue = flow.queue;
    WaitingMessage earlier =
        options.uniqueKey().isEmpty()
            ? null
            : supersede(queue, options.uniqueKey(), /* isCancelled= */ false);
    if (earlier != null && !earlier.place().kind().isJob()) {
      endReplaced(earlier);
      earlier = null;
    }
    long now = group.logTimeMicros();
    boolean isUpdate = earlier != null && !earlier.message().traits().hasExpired(now);
    long sinceMicros =
        earlier != null && isUpdate && earlier.message().attempts() == 0
            ? earlier.message().traits().sinceMicros()
            : now;
    long dueMicros = now + options.delayMillis() * 1_000;
    if (options.maxDelayMillis() > 0) {
      long latestMicros = sinceMicros + options.maxDelayMillis() * 1_000;
      dueMicros = Math.max(now, Math.min(dueMicros, latestMicros));
    }
    MessageMetadata scheduled =
        message.with(
            new MessageTraits(
                options.uniqueKey(),
                options.uniqueKey().isEmpty() ? 0 : sinceMicros,
                options.ttlMillis() == 0 ? 0 : dueMicros + options.ttlMillis() * 1_000,
                options.batch(),
                /* counts= */ null,
                options.keepMillis(),
                /* source= */ ""),
            message.publishedAtMillis() + (dueMicros - now) / 1_000);

    Place place = heldAt;
    if (place == null) {
      place =
          dueMicros > now
              ? new Place.Delayed(dueMicros, RowKind.MESSAGE)
              : Place.pendingOf(message);
    }
    members.joined(scheduled);

    if (earlier != null && earlier.flow() != flow) {
      waiting.remove(earlier);
    }
    flow.turns.setWeight(message.weight());
    if (earlier == null || earlier.flow() != flow) {
      waiting.put(flow, place, message.published(), scheduled);
    } else if (isUpdate
        && Place.isPending(place)
        && place.equals(earlier.place())
        && !queue.sweeps.isPurged(earlier.position())) {
      // Otherwise, a message that is updated often would never be delivered. A purge must not find
      // the new message, so it cannot have a position before the start of the purge.
      waiting.replaceInPlace(earlier, scheduled);
    } else {
      waiting.remove(earlier);
      waiting.put(flow, place, message.published(), scheduled);
    }
    if (earlier != null) {
      ended.end(queue, earlier.message(), isUpdate ? Ending.REPLACED : Ending.EXPIRED);
    }
  }

  /** Ends the current holder of a unique key, so that a schedule can take the unique key. */
  void replace(MessageQueue queue, String uniqueKey) {
    WaitingMessage earlier = supersede(queue, uniqueKey, /* isCancelled= */ false);
    if (earlier != null) {
      endReplaced(earlier);
    }
  }

  private void endReplaced(WaitingMessage earlier) {
    waiting.end(earlier, earlier.place().kind().hasEnded() ? Ending.FORGOTTEN : Ending.REPLACED);
  }

  /**
   * Whether a message with this unique key waits in the flow, so that a new one would replace it.
   */
  public boolean isWaiting(MessageQueue queue, String uniqueKey, String tenant) {
    UniqueKeys.Holder holder = uniqueKey.isEmpty() ? null : uniqueKeys.find(queue, uniqueKey);
    return holder != null
        && !holder.record().place().kind().hasEnded()
        && holder.record().tenant().equals(tenant)
        && queue.leaseOf(holder.record()) == null;
  }

  public CancelMessages.Outcome cancel(CancelMessages command) {
    MessageQueue queue = group.queue(command.queue());
    if (queue == null) {
      return new CommandOutcome.QueueNotFound();
    }
    List<CancelMessages.Result> results = new ArrayList<>(command.uniqueKeys().size());
    for (String uniqueKey : command.uniqueKeys()) {
      results.add(cancel(queue, uniqueKey));
    }
    return new CancelMessages.PerKey(results);
  }

  private CancelMessages.Result cancel(MessageQueue queue, String uniqueKey) {
    UniqueKeys.Holder holder = uniqueKeys.find(queue, uniqueKey);
    if (holder == null || holder.record().place().kind().hasEnded()) {
      return CancelMessages.Result.NOT_FOUND;
    }
    WaitingMessage found = supersede(queue, uniqueKey, /* isCancelled= */ true);
    if (found == null) {
      return CancelMessages.Result.RUNNING;
    }
    boolean isExpired = found.message().traits().hasExpired(group.logTimeMicros());
    waiting.end(found, isExpired ? Ending.EXPIRED : Ending.CANCELLED);
    return isExpired ? CancelMessages.Result.NOT_FOUND : CancelMessages.Result.CANCELLED;
  }

  /**
   * Returns the message with a unique key. If a consumer has the message, ends it after this
   * delivery and returns null. Also returns null if there is none.
   *
   * @param isCancelled whether a running job is told to stop
   */
  private @Nullable WaitingMessage supersede(
      MessageQueue queue, String uniqueKey, boolean isCancelled) {
    UniqueKeys.Holder holder = uniqueKeys.find(queue, uniqueKey);
    if (holder == null) {
      return null;
    }
    Lease lease = queue.leaseOf(holder.record());
    if (lease != null) {
      if (isCancelled) {
        leases.stop(lease, /* isCancelled= */ true);
      } else {
        lease.supersede();
      }
      // A cancelled job whose outcome is kept needs its unique key until its lease ends.
      if (!isCancelled || lease.message.traits().keepMillis() == 0) {
        uniqueKeys.remove(queue, lease.message);
      }
      return null;
    }
    return waiting.find(queue, holder);
  }
}
