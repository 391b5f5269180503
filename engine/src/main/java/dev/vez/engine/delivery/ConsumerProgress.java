package dev.vez.engine.delivery;

import dev.vez.domain.effect.Deliver;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.LeasedMessage;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The messages leased to a consumer, and which of them it has started. If leases expire or the
 * connection breaks, only started messages count as failed attempts; prefetched messages do not.
 *
 * <p>Consumers start messages in the order of delivery. So a consumer has started all messages up
 * to the last one that it has reported as started or has settled. If it does not report starts, it
 * is also working on the next one. Only used on the group thread.
 */
final class ConsumerProgress {

  /** Maximum number of messages in one command. */
  static final int COMMAND_MESSAGES_MAX = 1_024;

  /** How a lease has ended. */
  enum End {
    /** The consumer has settled the message in the first half of its lease. */
    SETTLED_FAST,
    /** The consumer has settled the message later, or after a later message. */
    SETTLED,
    /** The consumer was working on the message, and the lease has expired. */
    EXPIRED,
    /** The consumer had only prefetched the message. */
    RETURNED
  }

  /** Messages before the last settled one, in the order of their leases. All are started. */
  private final LinkedHashMap<LeaseId, Leased> overtaken = new LinkedHashMap<>();

  /** Messages after the last settled one, in the order of their leases. */
  private final LinkedHashMap<LeaseId, Leased> next = new LinkedHashMap<>();

  /** What the consumer has reported. */
  private final ConsumerSubscription subscription;

  /** The last lease of the consumer, even if it has ended. */
  private LeaseId lastLease = LeaseId.NONE;

  /** The last message that the consumer has settled, in the order of delivery. */
  private LeaseId lastSettled = LeaseId.NONE;

  /** Log time at which the consumer settled it. */
  private long settledMicros;

  /** The message that the consumer has worked on since then, if its lease has expired. */
  private LeaseId stuck = LeaseId.NONE;

  /**
   * The latest lease at the time the {@link #stuck} message's lease expired. The consumer had only
   * prefetched the messages up to here.
   */
  private LeaseId lastPrefetched = LeaseId.NONE;

  ConsumerProgress(ConsumerSubscription subscription) {
    this.subscription = subscription;
  }

  void leaseBegun(Deliver deliver, long nowMicros) {
    next.put(
        deliver.lease(),
        new Leased(deliver.message().id(), nowMicros, deliver.deadlineMicros() - nowMicros));
    lastLease = deliver.lease();
  }

  /** Removes a message that was never sent. Its end says nothing about the earlier messages. */
  End leaseWithdrawn(LeaseId lease) {
    overtaken.remove(lease);
    next.remove(lease);
    return End.RETURNED;
  }

  /** Removes a message. Returns how its lease has ended. */
  End leaseEnded(LeaseId lease, long nowMicros) {
    Leased ended = next.remove(lease);
    if (ended == null) {
      // A withdrawn lease is in neither map, and says nothing about the consumer's speed.
      return overtaken.remove(lease) == null ? End.RETURNED : End.SETTLED;
    }
    if (ended.hasExpired) {
      if (!lease.equals(stuck)) {
        return End.RETURNED;
      }
      stuck = LeaseId.NONE;
      return End.EXPIRED;
    }
    stuck = LeaseId.NONE;
    lastPrefetched = LeaseId.NONE;
    lastSettled = lease;
    settledMicros = nowMicros;
    Iterator<Map.Entry<LeaseId, Leased>> earlier = next.entrySet().iterator();
    while (earlier.hasNext()) {
      Map.Entry<LeaseId, Leased> each = earlier.next();
      if (each.getKey().compareTo(lease) > 0) {
        break;
      }
      each.getValue().startMicros = nowMicros;
      overtaken.put(each.getKey(), each.getValue());
      earlier.remove();
    }
    return nowMicros - ended.startMicros < ended.durationMicros / 2
        ? End.SETTLED_FAST
        : End.SETTLED;
  }

  /**
   * Returns the remaining lease time, in microseconds, that gives the consumer a full visibility
   * timeout for a message, counted from the message's start or the consumer's last sign of
   * progress. Zero or less if that time has passed.
   */
  long leftMicros(LeaseId lease, long nowMicros) {
    Leased message = find(lease);
    if (message == null) {
      return 0;
    }
    long since =
        next.containsKey(lease)
            ? Math.max(message.startMicros, settledMicros)
            : message.startMicros;
    return since + message.durationMicros - nowMicros;
  }

  /**
   * Whether the consumer had started a message whose expired lease ends now. Must be called in the
   * order of deadlines.
   */
  boolean hasStartedExpired(LeaseId lease) {
    Leased message = find(lease);
    if (message == null) {
      return false;
    }
    message.hasExpired = true;
    LeaseId started = subscription.lastStarted();
    if (overtaken.containsKey(lease) || lease.compareTo(started) <= 0) {
      return true;
    }
    if (reportsStarts(started) || lease.compareTo(subscription.lastSent()) > 0) {
      return false;
    }
    if (stuck.equals(LeaseId.NONE)
        && lease.compareTo(lastPrefetched) > 0
        && lease.equals(next.firstEntry().getKey())) {
      stuck = lease;
      lastPrefetched = lastLease;
    }
    return lease.equals(stuck);
  }

  /** Returns the messages that the consumer has started, as many as fit into one command. */
  List<LeasedMessage> startedMessages() {
    LeaseId started = subscription.lastStarted();
    boolean isReported = reportsStarts(started);
    List<LeasedMessage> messages = new ArrayList<>(subscription.resumed());
    overtaken.forEach((lease, message) -> messages.add(new LeasedMessage(message.id, lease)));
    for (Map.Entry<LeaseId, Leased> each : next.entrySet()) {
      boolean isCertain = each.getKey().compareTo(started) <= 0;
      if (isCertain || !isReported) {
        messages.add(new LeasedMessage(each.getValue().id, each.getKey()));
      }
      if (!isCertain) {
        break;
      }
    }
    return messages.size() > COMMAND_MESSAGES_MAX
        ? messages.subList(0, COMMAND_MESSAGES_MAX)
        : messages;
  }

  /**
   * Returns the messages that were leased last, as many as fit into one command.
   *
   * @param after only messages with a later lease are returned
   */
  List<LeasedMessage> lastMessages(LeaseId after) {
    return Stream.concat(
            next.sequencedEntrySet().reversed().stream(),
            overtaken.sequencedEntrySet().reversed().stream())
        .takeWhile(each -> each.getKey().compareTo(after) > 0)
        .limit(COMMAND_MESSAGES_MAX)
        .map(each -> new LeasedMessage(each.getValue().id, each.getKey()))
        .toList()
        .reversed();
  }

  /** Whether the consumer has reported the start of what it settled last, or of a later message. */
  private boolean reportsStarts(LeaseId started) {
    return !started.equals(LeaseId.NONE) && started.compareTo(lastSettled) >= 0;
  }

  private @Nullable Leased find(LeaseId lease) {
    Leased found = next.get(lease);
    return found == null ? overtaken.get(lease) : found;
  }

  /** A message and its lease. */
  private static final class Leased {

    final MessageId id;
    final long durationMicros;

    /** Log time of the lease, or when a later message was settled before this one. */
    long startMicros;

    /** Whether its lease ends because it has expired, and not because the message is settled. */
    boolean hasExpired;

    Leased(MessageId id, long startMicros, long durationMicros) {
      this.id = id;
      this.startMicros = startMicros;
      this.durationMicros = durationMicros;
    }
  }
}
