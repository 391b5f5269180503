package dev.vez.domain.queue.state;

import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.message.LaneRef;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.MessageTraits;
import dev.vez.domain.message.Setbacks;
import dev.vez.domain.record.MessageRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A pending message in memory. There may be millions of them, and every long-lived object costs the
 * garbage collector time. A message is therefore a single object with primitive fields, which
 * creates a {@link MessageRecord} on demand.
 */
public final class CachedMessage {

  /** Approximate heap size of a message without strings, in bytes. */
  private static final int BYTES = 120;

  /** The following message in the cache of its flow. */
  @Nullable CachedMessage next;

  /** Log index of the entry that put it at its position, 0 if it was read from the store. */
  public final long putIndex;

  /** Slot of the message in that entry's {@code ChangeSet}. */
  public final int slot;

  /** Wall-clock publish time in epoch milliseconds. */
  public final long publishedAtMillis;

  private final long idHigh;
  private final long idLow;
  private final long positionIndex;
  private final int positionOrdinal;
  private final int publishedOrdinal;
  private final long publishedIndex;
  private final long payloadHash;
  private final long failuresHash;
  private final int weight;
  private final int attempts;
  private final List<String> sharedLimits;
  private final List<Integer> amounts;
  private final MessageTraits traits;
  private final LaneRef lane;
  private final Setbacks setbacks;

  public CachedMessage(MessagePosition position, MessageMetadata message, long putIndex, int slot) {
    this.putIndex = putIndex;
    this.slot = slot;
    idHigh = message.id().high();
    idLow = message.id().low();
    positionIndex = position.index();
    positionOrdinal = position.ordinal();
    publishedIndex = message.published().index();
    publishedOrdinal = message.published().ordinal();
    publishedAtMillis = message.publishedAtMillis();
    payloadHash = message.payloadHash();
    failuresHash = message.failuresHash();
    weight = message.weight();
    attempts = message.attempts();
    sharedLimits = message.sharedLimits();
    amounts = message.amounts();
    traits = message.traits();
    lane = message.lane();
    setbacks = message.setbacks();
  }

  static CachedMessage ofStore(MessageRecord record) {
    return new CachedMessage(record.position(), record.message(), 0, -1);
  }

  MessagePosition position() {
    return new MessagePosition(positionIndex, positionOrdinal);
  }

  public LaneRef lane() {
    return lane;
  }

  /** Returns the position that determines its age: its position in its lane, if it has one. */
  public MessagePosition pendingSince() {
    return lane.isActive() ? lane.position() : position();
  }

  /** Returns the unique key and expiry time. */
  public MessageTraits traits() {
    return traits;
  }

  /** Returns the names of the message's shared limits. */
  public List<String> sharedLimits() {
    return sharedLimits;
  }

  /** Returns the amount taken from the limit at this index in {@link #sharedLimits}. */
  public int amount(int sharedLimit) {
    return amounts.isEmpty() ? 1 : amounts.get(sharedLimit);
  }

  /** Returns its record as a message of {@code flow}. */
  public MessageRecord toRecord(Flow flow) {
    MessageMetadata message =
        new MessageMetadata(
            new MessageId(idHigh, idLow),
            new MessagePosition(publishedIndex, publishedOrdinal),
            weight,
            sharedLimits,
            amounts,
            attempts,
            publishedAtMillis,
            payloadHash,
            failuresHash,
            traits,
            lane,
            setbacks);
    return new MessageRecord(flow.queue.id, flow.tenant, position(), message);
  }

  long bytes() {
    long bytes = (long) BYTES + traits.bytes() + lane.bytes();
    if (!setbacks.equals(Setbacks.NONE)) {
      bytes += 24;
    }
    for (String name : sharedLimits) {
      bytes += 40 + name.length();
    }
    if (!amounts.isEmpty()) {
      bytes += 24 + 20L * amounts.size();
    }
    return bytes;
  }
}
