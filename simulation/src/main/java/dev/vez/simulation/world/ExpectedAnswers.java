package dev.vez.simulation.world;

import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.UniqueKeyClaim;
import dev.vez.domain.message.UniqueKeyClaim.Kind;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The answers and notices that the log justifies. The ledgers fill this in, and clients compare it
 * with what they receive.
 */
public final class ExpectedAnswers {

  /**
   * What an entry has done with a message that has a unique key or belongs to an ack.
   *
   * @param holders the messages that may have held its key
   * @param mayBeFree whether its key may have been free
   * @param mayBeSkipped whether there was a reason to skip it
   * @param isLostIfSkipped whether its holder is less sure to run than the message would have been
   */
  public record Publish(
      UniqueKeyClaim own,
      boolean isStored,
      Set<UniqueKeyClaim> holders,
      boolean mayBeFree,
      boolean mayBeSkipped,
      boolean isLostIfSkipped) {

    /** Whether the message may skip or replace a holder, if it asks to. */
    public boolean mayResolve(UniqueKeyClaim holder) {
      return mayYield(holder, own);
    }
  }

  /** By payload. */
  final Map<Bytes, Publish> publishes = new HashMap<>();

  /** Whether the calls that close a batch may succeed, fail or both, by its follow-up. */
  final Map<MessageId, Set<Boolean>> closes = new HashMap<>();

  final Set<LeaseId> mayBeStopped = new HashSet<>();

  /** The leases whose consumers must be notified, with the log index of the stop. */
  final Map<LeaseId, Long> stops = new LinkedHashMap<>();

  ExpectedAnswers() {}

  /** Whether a holder can be replaced by a rival, or cause the rival to be skipped. */
  static boolean mayYield(UniqueKeyClaim holder, UniqueKeyClaim rival) {
    return holder.kind() == rival.kind()
        && (rival.kind() == Kind.SCHEDULE || holder.type().equals(rival.type()));
  }

  /**
   * Returns what has happened to the message with this payload, or null if it is not in the log.
   */
  public @Nullable Publish ofPublish(Bytes payload) {
    return publishes.get(payload);
  }

  /** Whether a call that closes the batch of this follow-up may have this outcome. */
  public boolean allowsClose(MessageId followUp, boolean hasSucceeded) {
    return closes.getOrDefault(followUp, Set.of()).contains(hasSucceeded);
  }

  /** Whether anybody has stopped or cancelled the job of a lease. */
  public boolean allowsStopNotice(LeaseId lease) {
    return mayBeStopped.contains(lease);
  }

  /** Returns the leases whose stop notices precede the deliveries of the entry with this index. */
  public Stream<LeaseId> stoppedBefore(long index) {
    return stops.entrySet().stream().filter(it -> it.getValue() < index).map(Map.Entry::getKey);
  }
}
