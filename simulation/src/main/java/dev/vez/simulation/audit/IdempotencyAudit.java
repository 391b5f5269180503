package dev.vez.simulation.audit;

import dev.vez.domain.config.DynamicGroupSetting;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.QueueId;
import dev.vez.simulation.audit.Event.KeyStep;
import dev.vez.simulation.audit.Event.Scheduled;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks idempotency keys. The log alone determines which messages with a key are added to their
 * queue and which are duplicates, regardless of leader changes and restarts. The answers to the
 * callers must agree with it.
 */
final class IdempotencyAudit extends EntryAudit {

  private record KeyOf(QueueId queue, String key) {}

  /** A message with a key according to the log. */
  private record Sent(long number, String key, boolean isPlaced) {}

  private final long windowMillis;
  private final Findings findings;
  private final Map<MessageId, Sent> sent = new HashMap<>();

  /** Idempotency key by call. */
  private final Map<Long, String> keys = new HashMap<>();

  /** How the log spells the key of a call, which includes its tenant if that is the scope. */
  private final Map<String, String> keysInLog = new HashMap<>();

  IdempotencyAudit(long windowMillis, Findings findings) {
    this.windowMillis = windowMillis;
    this.findings = findings;
  }

  /** A message is being published. */
  void sent(Event.PublishCalled call) {
    if (!call.idempotencyKey().isEmpty()) {
      keys.put(call.call(), call.idempotencyKey());
    }
  }

  @Override
  void scheduled(Scheduled event) {
    super.scheduled(event);
    for (KeyStep step : event.keySteps()) {
      if (step instanceof KeyStep.Used used) {
        sent.put(used.message(), new Sent(used.number(), used.key(), used.isPlaced()));
      }
    }
  }

  /**
   * A call was answered with a message ID.
   *
   * @return the number of the earlier message if the call was a duplicate, else null
   */
  @Nullable Long identified(long call, MessageId id) {
    String key = keys.get(call);
    Sent first = sent.get(id);
    if (first == null
        || key == null
        || !key.equals(keys.get(first.number()))
        || !keysInLog.computeIfAbsent(key, _ -> first.key()).equals(first.key())
        || !first.isPlaced()) {
      findings.breach(
          Invariant.ONE_MESSAGE_PER_KEY,
          "Call "
              + call
              + " with key "
              + key
              + " was answered with message "
              + id
              + ", but the log contains "
              + first);
      return null;
    }
    return first.number() == call ? null : first.number();
  }

  @Override
  void judge(List<Scheduled> events) {
    new Follower().follow(events);
  }

  /** Evaluates the log. */
  private final class Follower {

    /** A key that is in use. */
    private static final class Use {
      final KeyOf key;
      final MessageId message;
      final long windowEndMicros;

      /** Whether its message is still in the queue. */
      boolean isWaiting = true;

      /**
       * Whether its message became a dead letter. After a redrive, the broker may or may not
       * remember the key.
       */
      boolean isVague;

      Use(KeyOf key, MessageId message, long windowEndMicros) {
        this.key = key;
        this.message = message;
        this.windowEndMicros = windowEndMicros;
      }
    }

    /** Keys within their window. */
    private final Map<KeyOf, Use> uses = new HashMap<>();

    /** Keys whose window has ended. */
    private final Map<KeyOf, Use> olderUses = new HashMap<>();

    private final Map<MessageId, Use> usesOfMessages = new HashMap<>();
    private final PriorityQueue<Use> ends =
        new PriorityQueue<>(Comparator.comparingLong(use -> use.windowEndMicros));
    private final Set<QueueId> goneQueues = new HashSet<>();
    private final Map<QueueId, Long> fixedWindows = new HashMap<>();
    private long window = windowMillis;

    void follow(List<Scheduled> events) {
      for (Scheduled event : events) {
        endWindows(event.logTimeMicros());
        for (KeyStep step : event.keySteps()) {
          switch (step) {
            case KeyStep.Changed(var setting, var value) -> change(setting, value);
            case KeyStep.FixedWindow(var queue, var millis) -> fixedWindows.put(queue, millis);
            case KeyStep.QueueGone(var queue) -> forget(queue);
            case KeyStep.Used used -> judge(used, event);
            case KeyStep.Left(var message, var isMoved) -> leave(message, isMoved);
          }
        }
      }
    }

    private void change(DynamicGroupSetting setting, long value) {
      window =
          switch (setting) {
            case IDEMPOTENCY_WINDOW_MILLIS -> value;
          };
    }

    private void endWindows(long nowMicros) {
      for (Use use = ends.peek();
          use != null && use.windowEndMicros <= nowMicros;
          use = ends.peek()) {
        ends.remove();
        if (uses.remove(use.key, use)) {
          olderUses.put(use.key, use);
        }
      }
    }

    private void leave(MessageId message, boolean isMoved) {
      Use use = usesOfMessages.get(message);
      if (use != null) {
        use.isWaiting = false;
        use.isVague = isMoved;
      }
    }

    private void forget(QueueId queue) {
      goneQueues.add(queue);
      uses.keySet().removeIf(key -> key.queue().equals(queue));
    }

    private void judge(KeyStep.Used used, Scheduled event) {
      if (goneQueues.contains(used.queue())) {
        return;
      }
      KeyOf key = new KeyOf(used.queue(), used.key());
      Use earlier = uses.get(key);
      Use older = fixedWindows.containsKey(used.queue()) ? null : olderUses.get(key);
      boolean isRetry = used.retryMillis() > 0;
      if (earlier == null && older != null && older.isWaiting && !isRetry) {
        earlier = older;
      }
      // The broker may remember a retry key for longer than its window.
      boolean isVague = isRetry ? olderUses.containsKey(key) : older != null && older.isVague;
      if (earlier != null && used.isPlaced()) {
        breach(used, event, "was accepted again after message " + earlier.message);
      } else if (earlier == null && !used.isPlaced() && !isVague) {
        breach(used, event, "was not accepted, although it was not in use");
      }
      if (earlier == null && used.isPlaced()) {
        long millis =
            isRetry ? used.retryMillis() : fixedWindows.getOrDefault(used.queue(), window);
        Use use = new Use(key, used.message(), event.logTimeMicros() + millis * 1_000);
        uses.put(key, use);
        usesOfMessages.put(used.message(), use);
        ends.add(use);
      }
    }

    private void breach(KeyStep.Used used, Scheduled event, String what) {
      findings.breach(
          Invariant.ONE_MESSAGE_PER_KEY,
          "In entry "
              + event.index()
              + ", key "
              + used.key()
              + " of queue "
              + used.queue()
              + " "
              + what);
    }
  }
}
