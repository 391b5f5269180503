package dev.vez.domain.message;

import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.MessagePosition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A message as the leader proposes it, with all decisions already made.
 *
 * @param tenant determines the flow
 * @param metadata the rest of what scheduling needs to know. Position and payload hash are added
 *     when the message is enqueued
 * @param payload what the producer has sent, encoded; not interpreted here
 * @param idempotencyKey detects duplicates; empty for none
 * @param publication what the publish creates, and its options
 */
public record NewMessage(
    String tenant,
    MessageMetadata metadata,
    Bytes payload,
    String idempotencyKey,
    Publication publication) {

  /** The tenant of messages for which neither a producer nor a script has chosen one. */
  public static final String DEFAULT_TENANT = "default";

  /** Creates a message. {@link MessageMetadata} describes the parameters. */
  public NewMessage(
      MessageId id,
      String tenant,
      int weight,
      List<String> sharedLimits,
      List<Integer> amounts,
      long publishedAtMillis,
      Bytes payload,
      String idempotencyKey) {
    this(
        tenant,
        new MessageMetadata(
            id,
            MessagePosition.NONE,
            weight,
            sharedLimits,
            amounts,
            0,
            publishedAtMillis,
            0,
            0,
            MessageTraits.NONE),
        payload,
        idempotencyKey,
        Publication.Message.PLAIN);
  }

  /** Creates a message that takes 1 from each of its limits. */
  public NewMessage(
      MessageId id,
      String tenant,
      int weight,
      List<String> sharedLimits,
      long publishedAtMillis,
      Bytes payload,
      String idempotencyKey) {
    this(id, tenant, weight, sharedLimits, List.of(), publishedAtMillis, payload, idempotencyKey);
  }

  /** Creates a message without an idempotency key. */
  public NewMessage(
      MessageId id,
      String tenant,
      int weight,
      List<String> sharedLimits,
      long publishedAtMillis,
      Bytes payload) {
    this(id, tenant, weight, sharedLimits, publishedAtMillis, payload, "");
  }

  /** Returns a copy with another publication. */
  public NewMessage with(Publication newPublication) {
    return new NewMessage(tenant, metadata, payload, idempotencyKey, newPublication);
  }

  /** Returns a copy that is a run of a schedule. */
  public NewMessage as(MessageTraits.Run run) {
    return with(metadata.traits().withRun(run));
  }

  /** Returns a copy that can be found by its ID. */
  public NewMessage with(Tracking tracking) {
    return with(metadata.traits().withTracking(tracking));
  }

  /** Returns a copy with the traits that its publication does not determine. */
  public NewMessage with(MessageTraits traits) {
    return new NewMessage(tenant, metadata.with(traits), payload, idempotencyKey, publication);
  }

  /** Returns its tracking, or null if it has no handle, no unique key and no kept outcome. */
  public @Nullable Tracking tracking() {
    Tracking requested = metadata.traits().tracking();
    return requested == null && (!publication.uniqueKey().isEmpty() || publication.keepMillis() > 0)
        ? Tracking.ANONYMOUS
        : requested;
  }

  /** Returns a copy with a lane; itself if the name is empty. */
  public NewMessage inLane(String name) {
    return name.isEmpty()
        ? this
        : new NewMessage(
            tenant,
            metadata.inLane(name, MessagePosition.NONE),
            payload,
            idempotencyKey,
            publication);
  }

  /** Returns the message's ID. */
  public MessageId id() {
    return metadata.id();
  }
}
