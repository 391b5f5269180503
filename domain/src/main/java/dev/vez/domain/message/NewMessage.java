package dev.vez.domain.message;

import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.MessagePosition;
import java.util.List;

/**
 * A message as the leader proposes it, with all decisions already made.
 *
 * @param tenant determines the flow
 * @param metadata the rest of what scheduling needs to know. Position and payload hash are added
 *     when the message is enqueued
 * @param payload what the producer has sent, encoded; not interpreted here
 * @param idempotencyKey detects duplicates; empty for none
 * @param timing when it is delivered, and which earlier message it replaces
 */
public record NewMessage(
    String tenant, MessageMetadata metadata, Bytes payload, String idempotencyKey, Timing timing) {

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
            Lifetime.NONE),
        payload,
        idempotencyKey,
        Timing.NONE);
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

  /** Returns a copy with another timing. */
  public NewMessage with(Timing newSchedule) {
    return new NewMessage(tenant, metadata, payload, idempotencyKey, newSchedule);
  }

  /** Returns a copy with a lane; itself if the name is empty. */
  public NewMessage inLane(String name) {
    return name.isEmpty()
        ? this
        : new NewMessage(
            tenant, metadata.inLane(name, MessagePosition.NONE), payload, idempotencyKey, timing);
  }

  /** Returns the message's ID. */
  public MessageId id() {
    return metadata.id();
  }
}
