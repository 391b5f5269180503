package dev.vez.domain.queue.lifecycle;

import dev.vez.domain.message.BatchRef;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.MessageTraits;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.message.Place;
import dev.vez.domain.message.Publication;
import dev.vez.domain.message.RowKind;
import dev.vez.domain.queue.state.Flow;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.Lease;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.record.JobDetails;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Stores follow-ups and messages with options, and resolves what happens to the holder of their
 * unique key. The message that remains is as sure to run as the one that was skipped or replaced.
 */
public final class KeyedMessages {

  private final GroupState group;
  private final EndedMessages ended;
  private final WaitingMessages waiting;
  private final JobIndex jobs;
  private final BatchMembers members;

  public KeyedMessages(
      GroupState group,
      WaitingMessages waiting,
      JobIndex jobs,
      EndedMessages ended,
      BatchMembers members) {
    this.group = group;
    this.waiting = waiting;
    this.jobs = jobs;
    this.ended = ended;
    this.members = members;
  }

  /** Stores a message whose payload is already written. */
  public void publish(Flow flow, MessageMetadata message, Publication.Message options) {
    put(flow, message, options, /* heldAt= */ null);
  }

  /** Stores a follow-up whose payload is already written, and opens its batch. */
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
    BatchRef parent = cancelledWith(message, followUp);
    var batch = JobDetails.Batch.opened(parent, followUp.timeoutMillis(), group.logTimeMicros());
    put(flow, message, options, new Place.Delayed(batch.deadlineMicros(), RowKind.FOLLOW_UP));
    jobs.setDetails(flow.queue, message.id(), batch);
  }

  private void put(
      Flow flow, MessageMetadata message, Publication.Message options, @Nullable Place heldAt) {
    MessageQueue queue = flow.queue;
    Lease running = queue.leaseWithKey(options.uniqueKey());
    boolean replacesRunning = running != null && !ended.isSuperseded(running);
    WaitingMessage earlier = freeKey(queue, options.uniqueKey());
    MessageMetadata replaced =
        earlier != null
            ? earlier.message()
            : running != null && replacesRunning ? running.message() : null;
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
                message.traits().run(),
                message.traits().tracking(),
                replaced == null
                    ? cancelledWith(message, options)
                    : members.enclosing(
                        cancelledWith(message, options), replaced.traits().cancelledWith())),
            message.publishedAtMillis() + (dueMicros - now) / 1_000);

    Place place = heldAt;
    if (place == null) {
      place =
          dueMicros > now
              ? new Place.Delayed(dueMicros, RowKind.MESSAGE)
              : Place.pendingOf(message);
    }
    members.joined(scheduled);
    jobs.add(queue, scheduled);

    if (earlier != null && earlier.flow() != flow) {
      waiting.remove(earlier);
    }
    flow.turns.setWeight(message.weight());
    if (earlier == null || earlier.flow() != flow) {
      waiting.put(flow, place, message.published(), scheduled);
    } else if (Place.isPending(place) && place.equals(turnOf(earlier)) && !isBeingPurged(earlier)) {
      // Otherwise, a message that is updated often would never be delivered. A purge must not find
      // the new message, so it cannot have a position before the start of the purge.
      waiting.replaceInPlace(earlier, scheduled);
    } else {
      waiting.remove(earlier);
      waiting.put(flow, place, message.published(), scheduled);
    }
    if (earlier != null) {
      ended.end(earlier.flow(), earlier.message(), Ending.REPLACED);
    }
  }

  /** Returns the place in which a message waits for its turn. A blocked message returns there. */
  private static Place turnOf(WaitingMessage row) {
    return row.place().kind() == RowKind.BLOCKED ? Place.pendingOf(row.message()) : row.place();
  }

  private static boolean isBeingPurged(WaitingMessage row) {
    return row.flow().queue.sweeps.purgeOf(row.flow(), row.message().lane().name(), row.position())
        != null;
  }

  /** Returns the batch whose cancellation applies to a new message. Next steps inherit it. */
  private static @Nullable BatchRef cancelledWith(
      MessageMetadata message, Publication publication) {
    return message.traits().batch() == null
        ? publication.batch()
        : message.traits().cancelledWith();
  }

  /**
   * Prepares a unique key for a new message. A running job with the key will not be retried, and a
   * waiting one that has lost its claim ends.
   *
   * @return the waiting message that still holds the key, or null
   */
  @Nullable WaitingMessage freeKey(MessageQueue queue, String uniqueKey) {
    JobIndex.Job job = jobs.newest(queue, uniqueKey);
    if (job == null || job.kind().hasEnded()) {
      return null;
    }
    Lease lease = queue.leaseOf(job.record());
    if (lease != null) {
      lease.supersede();
      return null;
    }
    WaitingMessage row = waiting.find(queue, job);
    Ending ending = waiting.endingOf(row);
    if (ending == null) {
      return row;
    }
    waiting.end(row, ending);
    return null;
  }

  /**
   * Skips a message whose unique key is held. The holder takes over its request: it expires no
   * earlier, keeps its outcome as long, and survives whatever would not have ended the message.
   *
   * @return whether the message was counted in its batch, because the holder is not a member
   */
  public boolean skip(MessageQueue queue, NewMessage message) {
    Publication request = message.publication();
    JobIndex.Job job = Objects.requireNonNull(jobs.newest(queue, request.uniqueKey()));
    Lease lease = queue.leaseOf(job.record());
    WaitingMessage row = lease == null ? waiting.find(queue, job) : null;
    MessageTraits held =
        (row == null ? Objects.requireNonNull(lease).message() : row.message()).traits();
    MessageTraits merged = withRequest(held, message);
    members.moved(held, merged);
    if (row != null) {
      update(row, merged);
    } else if (!merged.equals(held)) {
      Objects.requireNonNull(lease).setTraits(merged);
    }
    BatchRef batch = request.batch();
    if (batch == null || batch.equals(held.batch())) {
      return false;
    }
    members.skipped(batch);
    return true;
  }

  private MessageTraits withRequest(MessageTraits held, NewMessage skipped) {
    Publication request = skipped.publication();
    long expiresMicros =
        held.expiresMicros() != 0 && request instanceof Publication.Message it && it.ttlMillis() > 0
            ? Math.max(
                held.expiresMicros(),
                group.logTimeMicros() + (it.delayMillis() + it.ttlMillis()) * 1_000)
            : 0;

    return held.withGuarantees(
        expiresMicros,
        Math.max(held.keepMillis(), request.keepMillis()),
        members.enclosing(held.cancelledWith(), cancelledWith(skipped.metadata(), request)));
  }

  private void update(WaitingMessage row, MessageTraits traits) {
    MessageMetadata message = row.message().with(traits);
    if (row.place().kind() == RowKind.FOLLOW_UP && traits.outlivesBatch()) {
      JobDetails.Batch batch = Objects.requireNonNull(members.find(BatchMembers.batchOf(row)));
      jobs.setDetails(row.flow().queue, message.id(), batch.withParent(traits.cancelledWith()));
    }
    if (isBeingPurged(row)) {
      waiting.remove(row);
      waiting.put(row.flow(), row.place(), group.entry.nextPosition(), message);
    } else if (!message.equals(row.message())) {
      waiting.replaceInPlace(row, message);
    }
  }

  /**
   * Whether a message with this unique key waits in the flow, so that a new one would replace it.
   */
  public boolean isWaiting(MessageQueue queue, String uniqueKey, String tenant) {
    JobIndex.Job job = jobs.newest(queue, uniqueKey);
    return job != null
        && !job.kind().hasEnded()
        && job.record().tenant().equals(tenant)
        && queue.leaseOf(job.record()) == null;
  }
}
