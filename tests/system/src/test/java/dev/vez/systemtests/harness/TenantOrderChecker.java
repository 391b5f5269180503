package dev.vez.systemtests.harness;

import dev.vez.systemtests.harness.Event.Delivered;
import dev.vez.systemtests.harness.Event.Enqueue;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks that messages of a tenant are delivered in the order in which they were enqueued, also
 * after restarts. Retried messages are excluded.
 *
 * <p>A message is <em>certainly before</em> another one of its key if its enqueue was acknowledged
 * before the other's was started, or if one connection sent both in this order. A stream receives
 * messages in the order of their leases, and leases are granted from the head of the flow. So if a
 * stream receives the later message first, the earlier one was not in the flow: it was leased to
 * another consumer and returned without a counted attempt, because that consumer's stream or its
 * broker ended. A violation is reported only if there can have been no such consumer: only one
 * stream consumed the queue in all incarnations from the one in which the earlier message was sent
 * to that of the stream. Messages with counted attempts were retried and are excluded.
 *
 * <p>In a cluster, concurrent calls of a connection may change their order during a leader change,
 * so only the first rule applies. A stream may end and be replaced while the processes live on, and
 * its leased messages return. So only the first stream of a queue is checked, until another one is
 * opened.
 *
 * <p>A lease that expires on the way to a slow consumer also returns its message without a counted
 * attempt. So a stream is no longer checked once a delivery has been under way for half of the
 * visibility timeout.
 */
public final class TenantOrderChecker implements Checker {

  @Override
  public Findings check(Timeline timeline) {
    Map<String, TreeMap<Integer, Integer>> streamsByIncarnation = new HashMap<>();
    Map<String, List<StreamStory>> streamsByQueue = new HashMap<>();
    for (StreamStory stream : timeline.streams()) {
      streamsByQueue.computeIfAbsent(stream.queue(), queue -> new ArrayList<>()).add(stream);
      streamsByIncarnation
          .computeIfAbsent(stream.queue(), queue -> new TreeMap<>())
          .merge(stream.incarnation(), 1, Integer::sum);
    }
    List<String> violations = new ArrayList<>();
    long judged = 0;
    for (StreamStory stream : timeline.streams()) {
      Map<String, Seen> seen = new HashMap<>();
      TreeMap<Integer, Integer> others =
          streamsByIncarnation.getOrDefault(stream.queue(), new TreeMap<>());
      long delayMillisMax = timeline.visibilityNanos(stream.queue()) / 2 / 1_000_000;
      for (Delivered event : stream.deliveries()) {
        if (event.wallMillis() - event.leasedAtMillis() > delayMillisMax) {
          break;
        }
        if (event.attempts() > 0 || event.message() == Payloads.NONE) {
          continue;
        }
        MessageStory message = timeline.message(event.message());
        Seen earlier = seen.computeIfAbsent(message.enqueue().key(), tenant -> new Seen());
        boolean isOnly =
            timeline.isReplicated()
                ? isFirstStream(
                    streamsByQueue.getOrDefault(stream.queue(), List.of()), stream, event)
                : isOnlyStream(others, message, stream);
        if (isOnly) {
          judged++;
          Enqueue overtaker = earlier.overtakerOf(message, !timeline.isReplicated());
          if (overtaker != null) {
            violations.add(
                "message %d overtook %d of the same key in stream %d"
                    .formatted(overtaker.message(), message.number(), stream.number()));
          }
        }
        earlier.add(message.enqueue());
      }
    }
    return new Findings("order within a key", violations, judged);
  }

  private static boolean isFirstStream(
      List<StreamStory> streams, StreamStory stream, Delivered event) {
    return streams.getFirst() == stream
        && (streams.size() == 1 || streams.get(1).openedAt() > event.at());
  }

  private static boolean isOnlyStream(
      NavigableMap<Integer, Integer> streams, MessageStory message, StreamStory stream) {
    int sentTo = message.enqueue().incarnation();
    if (sentTo > stream.incarnation()) {
      return true;
    }
    Collection<Integer> counts = streams.subMap(sentTo, true, stream.incarnation(), true).values();
    return counts.stream().mapToInt(Integer::intValue).sum() == 1;
  }

  /** Messages of one key that a stream has received. */
  private static final class Seen {

    private final Map<Integer, Enqueue> lastOfSession = new HashMap<>();
    private @Nullable Enqueue lastBegun;

    void add(Enqueue enqueue) {
      if (lastBegun == null || enqueue.at() > lastBegun.at()) {
        lastBegun = enqueue;
      }
      if (enqueue.sequence() > 0) {
        lastOfSession.merge(
            enqueue.session(), enqueue, (a, b) -> a.sequence() > b.sequence() ? a : b);
      }
    }

    /**
     * Returns a message that was received before {@code message} and is certainly behind it, or
     * null.
     *
     * @param isSessionOrdered whether the broker keeps the order of concurrent calls of a
     *     connection
     */
    @Nullable Enqueue overtakerOf(MessageStory message, boolean isSessionOrdered) {
      Enqueue last = lastBegun;
      if (last != null && message.outcome() == Answer.OK && answeredAt(message) < last.at()) {
        return last;
      }
      Enqueue sameSession = lastOfSession.get(message.enqueue().session());
      boolean overtaken =
          isSessionOrdered
              && sameSession != null
              && message.enqueue().sequence() > 0
              && sameSession.sequence() > message.enqueue().sequence();
      return overtaken ? sameSession : null;
    }

    private static long answeredAt(MessageStory message) {
      var answer = message.answer();
      return answer == null ? Long.MAX_VALUE : answer.at();
    }
  }
}
