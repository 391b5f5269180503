package dev.vez.domain.queue.lifecycle;

import dev.vez.domain.command.CancelMessages;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.message.BatchCounts;
import dev.vez.domain.message.BatchRef;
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
import dev.vez.domain.record.UniqueKeyState;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Stores follow-ups and messages with options, in place of whatever had their unique key, and
 * cancels messages by key.
 */
public final class KeyedMessages {

  private final GroupState group;
  private final EndedMessages ended;
  private final WaitingMessages waiting;
  private final UniqueKeyIndex uniqueKeys;
  private final LeaseRegistry leases;
  private final BatchMembers members;
  private final UniqueKeyClaims claims;

  public KeyedMessages(
      GroupState group,
      WaitingMessages waiting,
      UniqueKeyIndex uniqueKeys,
      EndedMessages ended,
      LeaseRegistry leases,
      BatchMembers members,
      UniqueKeyClaims claims) {
    this.group = group;
    this.waiting = waiting;
    this.uniqueKeys = uniqueKeys;
    this.ended = ended;
    this.leases = leases;
    this.members = members;
    this.claims = claims;
  }

  /** Stores a message whose payload is already written. */
  public void publish(Flow flow, MessageMetadata message, Publication.Message options) {
    put(flow, message, options, /* heldAt= */ null);
  }

  /** Stores a follow-up whose payload is already written, and holds it until its timeout. */
  public void publish(Flow flow, MessageMetadata message, Publication.FollowUp followUp) {
    var options =
        new Publication.Message(
            0,
            0,
            followUp.uniqueKey(),
            0,
            followUp.keepMillis(),
            followUp.batch(),
            followUp.onConflict());
    long timeoutMicros = group.logTimeMicros() + followUp.timeoutMillis() * 1_000;
    put(flow, message, options, new Place.Delayed(timeoutMicros, RowKind.FOLLOW_UP));
    uniqueKeys.setState(
        flow.queue,
        followUp.uniqueKey(),
        new UniqueKeyState.Batch(
            BatchCounts.ZERO,
            /* isClosed= */ false,
            /* isCancelled= */ false,
            group.logTimeMicros()));
  }

  private void put(
      Flow flow, MessageMetadata message, Publication.Message options, @Nullable Place heldAt) {
    MessageQueue queue = flow.queue;
    WaitingMessage earlier =
        options.uniqueKey().isEmpty()
            ? null
            : supersede(queue, options.uniqueKey(), /* isCancelled= */ false);
    if (earlier != null && claims.endingOf(earlier) != null) {
      endReplaced(earlier);
      earlier = null;
    }
    long now = group.logTimeMicros();

    long sinceMicros =
        earlier != null && !earlier.message().isRetry()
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
                /* source= */ "",
                /* released= */ null,
                message.traits().run()),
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
    } else if (Place.isPending(place)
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
      ended.end(queue, earlier.message(), Ending.REPLACED);
    }
  }

  /** Ends the current holder of a unique key, so that a schedule can take the key. */
  void replace(MessageQueue queue, String uniqueKey) {
    WaitingMessage earlier = supersede(queue, uniqueKey, /* isCancelled= */ false);
    if (earlier != null) {
      endReplaced(earlier);
    }
  }

  private void endReplaced(WaitingMessage earlier) {
    Ending ending = Objects.requireNonNullElse(claims.endingOf(earlier), Ending.REPLACED);
    uniqueKeys.remove(earlier.flow().queue, earlier.message()); // So that no outcome is kept.
    waiting.end(earlier, ending);
  }

  /**
   * Whether a message with this unique key waits in the flow, so that a new one would replace it.
   */
  public boolean isWaiting(MessageQueue queue, String uniqueKey, String tenant) {
    UniqueKeyIndex.Holder holder = uniqueKey.isEmpty() ? null : uniqueKeys.find(queue, uniqueKey);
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

  CancelMessages.Result cancel(MessageQueue queue, String uniqueKey) {
    UniqueKeyIndex.Holder holder = uniqueKeys.find(queue, uniqueKey);
    if (holder == null || holder.record().place().kind().hasEnded()) {
      return CancelMessages.Result.NOT_FOUND;
    }
    WaitingMessage found = supersede(queue, uniqueKey, /* isCancelled= */ true);
    if (found == null) {
      return CancelMessages.Result.RUNNING;
    }
    if (found.place().kind() == RowKind.FOLLOW_UP) {
      cancelBatch(BatchMembers.batchOf(found));
      return CancelMessages.Result.CANCELLED;
    }
    if (found.place().kind() == RowKind.SCHEDULE) {
      cancelRetryingRun(queue, uniqueKey);
    }
    boolean isExpired = found.message().traits().hasExpired(group.logTimeMicros());
    waiting.end(found, isExpired ? Ending.EXPIRED : Ending.CANCELLED);
    return isExpired ? CancelMessages.Result.NOT_FOUND : CancelMessages.Result.CANCELLED;
  }

  /** Cancels the run of a schedule if it waits for another attempt, after a failure or a snooze. */
  void cancelRetryingRun(MessageQueue queue, String scheduleKey) {
    UniqueKeyIndex.Holder holder =
        uniqueKeys.find(queue, UniqueKeyState.Schedule.runKeyOf(scheduleKey));
    if (holder == null || queue.leaseOf(holder.record()) != null) {
      return;
    }
    WaitingMessage run = waiting.find(queue, holder);
    boolean isDelayedAgain =
        run.place() instanceof Place.Delayed && !run.position().equals(run.message().published());
    if (run.message().isRetry() || isDelayedAgain) {
      waiting.end(run, Ending.CANCELLED);
    }
  }

  /**
   * Cancels a batch, unless its follow-up no longer waits. It keeps its key while it has members.
   */
  public void cancelBatch(BatchRef ref) {
    UniqueKeyState.Batch batch = members.find(ref);
    if (batch != null && batch.counts().unfinished() > 0) {
      members.close(ref, /* isCancelled= */ true);
    } else if (batch != null) {
      MessageQueue queue = group.existingQueue(ref.queue());
      UniqueKeyIndex.Holder holder =
          Objects.requireNonNull(uniqueKeys.find(queue, ref.uniqueKey()));
      waiting.end(waiting.find(queue, holder), Ending.CANCELLED);
    }
  }

  /**
   * Returns the message with a unique key. If a consumer has the message, ends it after this
   * delivery and returns null. Also returns null if there is none.
   *
   * @param isCancelled whether a running job is told to stop
   */
  private @Nullable WaitingMessage supersede(
      MessageQueue queue, String uniqueKey, boolean isCancelled) {
    UniqueKeyIndex.Holder holder = uniqueKeys.find(queue, uniqueKey);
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
