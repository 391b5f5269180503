package dev.vez.domain.message;

import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.MessagePosition;
import java.util.List;

/**
 * Everything that scheduling and delivery need to know about a message. The payload is stored
 * separately.
 *
 * @param id the message's ID
 * @param published its position when it was enqueued; also the key of its payload
 * @param weight weight of its tenant, 1 or greater
 * @param sharedLimits names of the limits that apply to it
 * @param amounts how much it takes from each of these limits, 1 to {@link LimitAmount#MAX}; empty
 *     if it takes 1 from each
 * @param attempts number of failed attempts that have counted, 0 on first delivery
 * @param publishedAtMillis wall clock in epoch milliseconds since which it can be delivered: that
 *     of the enqueue, or of the end of its first delay; only for display
 * @param payloadHash 64-bit hash of the payload, so that the payload can be removed from the digest
 *     without reading it again
 * @param failuresHash 64-bit hash of the failure history, for the same purpose; 0 if there is no
 *     history
 * @param traits its unique key and when it expires
 * @param lane its lane, and its position there
 * @param setbacks its declines and losses
 */
public record MessageMetadata(
    MessageId id,
    MessagePosition published,
    int weight,
    List<String> sharedLimits,
    List<Integer> amounts,
    int attempts,
    long publishedAtMillis,
    long payloadHash,
    long failuresHash,
    MessageTraits traits,
    LaneRef lane,
    Setbacks setbacks) {

  /** Creates the metadata of a message without a lane. */
  public MessageMetadata(
      MessageId id,
      MessagePosition published,
      int weight,
      List<String> sharedLimits,
      List<Integer> amounts,
      int attempts,
      long publishedAtMillis,
      long payloadHash,
      long failuresHash,
      MessageTraits traits) {
    this(
        id,
        published,
        weight,
        sharedLimits,
        amounts,
        attempts,
        publishedAtMillis,
        payloadHash,
        failuresHash,
        traits,
        LaneRef.NONE,
        Setbacks.NONE);
  }

  /** Creates the metadata of a message that takes 1 from each of its limits. */
  public MessageMetadata(
      MessageId id,
      MessagePosition published,
      int weight,
      List<String> sharedLimits,
      int attempts,
      long publishedAtMillis,
      long payloadHash,
      long failuresHash) {
    this(
        id,
        published,
        weight,
        sharedLimits,
        List.of(),
        attempts,
        publishedAtMillis,
        payloadHash,
        failuresHash,
        MessageTraits.NONE);
  }

  public MessageMetadata {
    if (weight < 1) {
      throw new IllegalArgumentException("Expected a weight of 1 or more, but got " + weight);
    }
    if (attempts < 0) {
      throw new IllegalArgumentException("Expected 0 or more attempts, but got " + attempts);
    }
    sharedLimits = List.copyOf(sharedLimits);
    amounts = LimitAmount.checked(sharedLimits, amounts);
  }

  /** Returns the metadata of a new message, once its position is known. */
  public MessageMetadata publishedAt(MessagePosition position, long newPayloadHash) {
    return new MessageMetadata(
        id,
        position,
        weight,
        sharedLimits,
        amounts,
        attempts,
        publishedAtMillis,
        newPayloadHash,
        failuresHash,
        traits,
        LaneRef.of(lane.name(), position),
        setbacks);
  }

  /** Returns how much it takes from the limit with this position in {@link #sharedLimits}. */
  public int amount(int sharedLimit) {
    return amounts.isEmpty() ? 1 : amounts.get(sharedLimit);
  }

  /** Returns the number of the next failed attempt. It never exceeds {@link Integer#MAX_VALUE}. */
  public int nextAttempt() {
    return attempts == Integer.MAX_VALUE ? attempts : attempts + 1;
  }

  /** Returns a copy with one more failed attempt, and without setbacks. */
  public MessageMetadata withOneMoreAttempt(long newFailuresHash) {
    return with(nextAttempt(), newFailuresHash, Setbacks.NONE);
  }

  /** Whether its last delivery has failed, was declined or was lost. A snooze is not a failure. */
  public boolean isRetry() {
    return !setbacks.isSnoozed() && (attempts > 0 || !setbacks.equals(Setbacks.NONE));
  }

  /** Returns a copy with another ID and the hash of another payload. */
  public MessageMetadata withContent(MessageId newId, long newPayloadHash) {
    return new MessageMetadata(
        newId,
        published,
        weight,
        sharedLimits,
        amounts,
        attempts,
        publishedAtMillis,
        newPayloadHash,
        failuresHash,
        traits,
        lane,
        setbacks);
  }

  /** Returns a copy with other traits. */
  public MessageMetadata with(MessageTraits newTraits) {
    return with(newTraits, publishedAtMillis);
  }

  /** Returns a copy with other setbacks. */
  public MessageMetadata with(Setbacks newSetbacks) {
    return with(attempts, failuresHash, newSetbacks);
  }

  /** Returns a copy without failed attempts and setbacks. */
  public MessageMetadata withoutAttempts() {
    return with(0, 0, Setbacks.NONE);
  }

  /** Returns a copy with another weight, other shared limits and their amounts. */
  public MessageMetadata withWeightAndLimits(
      int newWeight, List<String> newSharedLimits, List<Integer> newAmounts) {
    return new MessageMetadata(
        id,
        published,
        newWeight,
        newSharedLimits,
        newAmounts,
        attempts,
        publishedAtMillis,
        payloadHash,
        failuresHash,
        traits,
        lane,
        setbacks);
  }

  /** Returns a copy with other traits and another publish time. */
  public MessageMetadata with(MessageTraits newTraits, long newPublishedAtMillis) {
    return new MessageMetadata(
        id,
        published,
        weight,
        sharedLimits,
        amounts,
        attempts,
        newPublishedAtMillis,
        payloadHash,
        failuresHash,
        newTraits,
        lane,
        setbacks);
  }

  /** Returns a copy with another lane, or with none if the name is empty. */
  public MessageMetadata inLane(String name, MessagePosition position) {
    return new MessageMetadata(
        id,
        published,
        weight,
        sharedLimits,
        amounts,
        attempts,
        publishedAtMillis,
        payloadHash,
        failuresHash,
        traits,
        LaneRef.of(name, position),
        setbacks);
  }

  /** Returns a copy with another position in its lane, or itself if it has no lane. */
  public MessageMetadata inLaneAt(MessagePosition position) {
    return lane.name().isEmpty() ? this : inLane(lane.name(), position);
  }

  private MessageMetadata with(int newAttempts, long newFailuresHash, Setbacks newSetbacks) {
    return new MessageMetadata(
        id,
        published,
        weight,
        sharedLimits,
        amounts,
        newAttempts,
        publishedAtMillis,
        payloadHash,
        newFailuresHash,
        traits,
        lane,
        newSetbacks);
  }
}
