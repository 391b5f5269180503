package dev.vez.ports.api;

import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.FailedAttempt;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.MessageState;
import dev.vez.domain.record.JobDetails;
import dev.vez.ports.delivery.BatchKey;
import dev.vez.ports.delivery.ConsumerIdentity;
import dev.vez.ports.delivery.MessageContent;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Some messages of a queue.
 *
 * @param messages may be empty even if there are more
 * @param nextPageToken where to continue, empty if there are no more
 */
public record PeekedMessages(List<PeekedMessage> messages, String nextPageToken) {

  public PeekedMessages {
    messages = List.copyOf(messages);
  }

  /**
   * A message at one moment.
   *
   * @param state what it waits for
   * @param tenant its tenant
   * @param message its metadata
   * @param content what its producer has sent, and headers that describe its failed attempts; with
   *     the payload only if it was requested
   * @param payloadBytes size of its payload
   * @param remainingMillis until its lease expires or its delay ends; 0 if it is pending or overdue
   * @param expiresInMillis until it expires, 0 if it is about to; -1 if it does not, or is leased
   * @param holder the lease holder; null if it is not leased, or was leased before this node became
   *     the leader
   * @param place addresses the message until its state changes
   * @param failure its last failed attempt, or null. Has a stack trace only if the request has a
   *     unique key or a place
   * @param details its progress, its batch or its schedule
   * @param idleMillis for a waiting follow-up: time since its batch last made progress; otherwise 0
   */
  public record PeekedMessage(
      MessageState state,
      String tenant,
      MessageMetadata message,
      MessageContent content,
      int payloadBytes,
      long remainingMillis,
      long expiresInMillis,
      @Nullable Holder holder,
      String place,
      @Nullable FailedAttempt failure,
      JobDetails details,
      long idleMillis,
      Links links) {

    PeekedMessage withoutContent() {
      return new PeekedMessage(
          state,
          tenant,
          message,
          new MessageContent(Bytes.EMPTY),
          payloadBytes,
          remainingMillis,
          expiresInMillis,
          holder,
          place,
          /* failure= */ null,
          details instanceof JobDetails.Progress ? JobDetails.NONE : details,
          idleMillis,
          links);
    }
  }

  /**
   * Leads from a message to related ones.
   *
   * @param keyTenant the tenant with which the message was published, which is the scope of its
   *     keys
   * @param batch the batch of which it is a member, or null
   * @param runPlace for a schedule: the place of its unfinished run; otherwise empty
   * @param isBlocked whether it waits for a running job with the same unique key
   */
  public record Links(
      String keyTenant, @Nullable BatchKey batch, String runPlace, boolean isBlocked) {}

  /**
   * The consumer that holds a lease.
   *
   * @param leasedForMillis how long the consumer has held the lease
   */
  public record Holder(ConsumerIdentity consumer, long leasedForMillis) {}

  /** Returns a copy without message contents and errors. */
  public PeekedMessages withoutContents() {
    return new PeekedMessages(
        messages.stream().map(PeekedMessage::withoutContent).toList(), nextPageToken);
  }
}
