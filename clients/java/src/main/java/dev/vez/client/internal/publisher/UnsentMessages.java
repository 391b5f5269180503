package dev.vez.client.internal.publisher;

import dev.vez.client.internal.Arguments;
import dev.vez.protos.vez.v1.NewMessage;
import dev.vez.protos.vez.v1.PublishResult;
import dev.vez.protos.vez.v1.RetryKey;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The messages that a producer must send, for the first time or again. Queues take turns. The
 * members of each batch of jobs wait separately, so that a full backlog delays no other messages.
 * They have one request in flight, which keeps their order. Guarded by the producer's lock.
 */
final class UnsentMessages {

  /** Small enough that the broker can process a request while the next one arrives. */
  private static final int REQUEST_MESSAGES_MAX = 512;

  private static final int REQUEST_BYTES_MAX = 256 << 10;

  private static final Duration BACKLOG_DELAY_MIN = Duration.ofMillis(50);

  /** The broker remembers a retry key for at most this time. */
  private static final Duration RETRY_WINDOW_MAX = Duration.ofHours(1);

  /**
   * The request in which a message was first sent.
   *
   * @param key its retry key
   * @param endMillis until when the broker remembers the key, by the wall clock, which also
   *     advances while the machine is suspended
   */
  record FirstAttempt(String key, long endMillis) {}

  /**
   * A message and the future for its answer.
   *
   * @param number position among the messages of the producer
   * @param deliverAt when the message is to be delivered; null if it has its delay
   * @param deadlineNanos when the message times out, by {@link System#nanoTime}
   * @param isUnknown whether an earlier attempt may have been accepted
   * @param first null if the message was never sent, or the producer uses no retry keys
   * @param position index of the message in that request
   */
  record Outgoing(
      long number,
      String queue,
      NewMessage message,
      @Nullable Instant deliverAt,
      long deadlineNanos,
      CompletableFuture<PublishResult> answer,
      boolean isUnknown,
      @Nullable FirstAttempt first,
      int position) {

    long bytes() {
      return message.getSerializedSize();
    }

    /** Returns the message as it must be sent now. */
    NewMessage request() {
      if (deliverAt == null) {
        return message;
      }
      Duration left = Duration.between(Instant.now(), deliverAt);
      return message.toBuilder().setDelayMs(left.isNegative() ? 0 : Arguments.millis(left)).build();
    }

    /** Whether the message can be sent again without creating a duplicate. */
    boolean isRepeatable() {
      return first != null || !message.getIdempotencyKey().isEmpty();
    }

    /** Returns a copy, marked as possibly accepted. */
    Outgoing unknown() {
      return new Outgoing(
          number, queue, message, deliverAt, deadlineNanos, answer, true, first, position);
    }

    boolean isMember() {
      return message.hasBatch();
    }

    /** Returns a copy of a message that was certainly not accepted. */
    Outgoing renewed(long deadline, @Nullable FirstAttempt attempt) {
      return new Outgoing(
          number, queue, message, deliverAt, deadline, answer, false, attempt, position);
    }

    Outgoing sentIn(FirstAttempt attempt, int index) {
      return new Outgoing(
          number, queue, message, deliverAt, deadlineNanos, answer, isUnknown, attempt, index);
    }
  }

  /**
   * Messages that are sent in one request. Either all are new, or all have the same first attempt.
   */
  record Request(String queue, List<Outgoing> messages, long sentNanos, @Nullable RetryKey retry) {}

  /** A queue, and for members the ID of their follow-up. */
  private record Destination(String queue, String followUp) {
    static Destination of(Request request) {
      return new Destination(
          request.queue(), request.messages().get(0).message().getBatch().getMessageId());
    }
  }

  private static final class QueueState {
    final PriorityQueue<Outgoing> messages =
        new PriorityQueue<>(Comparator.comparingLong(Outgoing::number));
    Duration backlogDelay = BACKLOG_DELAY_MIN;
    int requestsInFlight;

    /** Nothing is sent before this time, because the broker has rejected messages. */
    long backoffUntilNanos = System.nanoTime();

    boolean isUnused() {
      return messages.isEmpty() && requestsInFlight == 0;
    }

    boolean maySend(long now, int requestsMax) {
      return !messages.isEmpty() && requestsInFlight < requestsMax && now - backoffUntilNanos >= 0;
    }
  }

  private final int requestsMax;
  private final boolean usesRetryKeys;
  private final long timeoutNanos;
  private final long retryWindowMillis;
  private final LongSupplier wallMillis;

  /** Queues with unsent or unanswered messages. The one whose turn is next comes first. */
  private final Map<Destination, QueueState> queues = new LinkedHashMap<>();

  private long lastNumber;

  UnsentMessages(SenderOptions options, LongSupplier wallMillis) {
    this.requestsMax = options.requestsInFlight();
    this.timeoutNanos = Arguments.nanos(options.timeout());
    this.usesRetryKeys = options.isIdempotent();
    this.retryWindowMillis =
        options.timeout().compareTo(RETRY_WINDOW_MAX) < 0
            ? options.timeout().toMillis() + 1
            : RETRY_WINDOW_MAX.toMillis();
    this.wallMillis = wallMillis;
  }

  /** Adds a new message, and returns the future for its answer. */
  CompletableFuture<PublishResult> add(
      String queue, NewMessage message, @Nullable Instant deliverAt, long deadlineNanos) {
    CompletableFuture<PublishResult> answer = new CompletableFuture<>();
    queues
        .computeIfAbsent(
            new Destination(queue, message.getBatch().getMessageId()), name -> new QueueState())
        .messages
        .add(
            new Outgoing(
                ++lastNumber, queue, message, deliverAt, deadlineNanos, answer, false, null, 0));
    return answer;
  }

  /** Returns the number of the latest message, 0 before the first. */
  long lastNumber() {
    return lastNumber;
  }

  boolean isEmpty() {
    return queues.values().stream().allMatch(queue -> queue.messages.isEmpty());
  }

  /**
   * Removes the messages of the next request. Returns null if nothing can be sent now.
   *
   * @param bytesMax maximum size of a request. A larger message is in a request of its own.
   * @param isWanted selects queues by name
   */
  @Nullable Request next(long now, long bytesMax, Predicate<String> isWanted) {
    for (Map.Entry<Destination, QueueState> each : queues.entrySet()) {
      Destination to = each.getKey();
      QueueState queue = each.getValue();
      if (queue.maySend(now, to.followUp().isEmpty() ? requestsMax : 1)
          && isWanted.test(to.queue())) {
        queue.requestsInFlight++;
        queues.remove(to);
        queues.put(to, queue); // Other queues are next.
        List<Outgoing> taken = take(queue.messages, Math.min(REQUEST_BYTES_MAX, bytesMax));
        return new Request(to.queue(), taken, now, usesRetryKeys ? assignRetryKey(taken) : null);
      }
    }
    return null;
  }

  /**
   * Returns the retry key for the messages of a request. Gives new messages their first attempt.
   */
  private RetryKey assignRetryKey(List<Outgoing> messages) {
    RetryKey.Builder retry = RetryKey.newBuilder().setWindowMs(retryWindowMillis);
    FirstAttempt first = messages.get(0).first();
    if (first == null) {
      first =
          new FirstAttempt(
              UUID.randomUUID().toString(), wallMillis.getAsLong() + retryWindowMillis);
      for (int i = 0; i < messages.size(); i++) {
        messages.set(i, messages.get(i).sentIn(first, i));
      }
    } else {
      messages.forEach(each -> retry.addPositions(each.position()));
    }
    return retry.setKey(first.key()).build();
  }

  /** Whether a request could create duplicates, because the broker may have forgotten its key. */
  boolean isRetryKeyExpired(Request request) {
    FirstAttempt first = request.messages().get(0).first();
    return first != null
        && wallMillis.getAsLong() > first.endMillis()
        && request.messages().stream().anyMatch(Outgoing::isUnknown);
  }

  private static List<Outgoing> take(PriorityQueue<Outgoing> messages, long bytesMax) {
    List<Outgoing> taken = new ArrayList<>();
    long bytes = 0;
    do {
      Outgoing message = messages.remove();
      taken.add(message);
      bytes += message.bytes();
    } while (!messages.isEmpty()
        && taken.size() < REQUEST_MESSAGES_MAX
        && Objects.equals(messages.element().first(), taken.get(0).first())
        && bytes + messages.element().bytes() <= bytesMax);
    return taken;
  }

  /** Returns in how many nanoseconds time alone can change the result of {@link #next}. */
  long nanosToNext(long now) {
    return queues.values().stream()
        .mapToLong(queue -> queue.backoffUntilNanos - now)
        .filter(nanos -> nanos > 0)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /**
   * Notes that a request is no longer in flight.
   *
   * @param again those of its messages that must be sent again
   * @param delay how long nothing is sent to the queue, because it would overtake these messages or
   *     be rejected too
   */
  void answered(Request request, List<Outgoing> again, Duration delay) {
    QueueState queue = Objects.requireNonNull(queues.get(Destination.of(request)));
    queue.requestsInFlight--;
    queue.messages.addAll(again);
    if (request.messages().get(0).isMember() && again.size() < request.messages().size()) {
      restartTimeouts(queue.messages);
    }
    long until = System.nanoTime() + delay.toNanos();
    queue.backoffUntilNanos = until - queue.backoffUntilNanos > 0 ? until : queue.backoffUntilNanos;
    if (queue.isUnused()) {
      queues.remove(Destination.of(request));
    }
  }

  /** The time that a member waits for earlier members does not count towards its timeout. */
  private void restartTimeouts(PriorityQueue<Outgoing> members) {
    long deadline = System.nanoTime() + timeoutNanos;
    // A member may wait for longer than the broker remembers its retry key, and then needs a new
    // one.
    long neededUntil = wallMillis.getAsLong() + retryWindowMillis / 2;
    List<Outgoing> before = List.copyOf(members);
    members.clear();
    for (Outgoing each : before) {
      FirstAttempt first = each.first();
      boolean keepsKey = first != null && first.endMillis() > neededUntil;
      members.add(each.isUnknown() ? each : each.renewed(deadline, keepsKey ? first : null));
    }
  }

  /** Returns the delay for members that met a full backlog. It doubles while none is accepted. */
  Duration backlogDelay(Request request, List<Outgoing> again, Duration advice) {
    QueueState queue = Objects.requireNonNull(queues.get(Destination.of(request)));
    Duration delay =
        again.size() < request.messages().size() ? BACKLOG_DELAY_MIN : queue.backlogDelay;
    queue.backlogDelay = Collections.min(List.of(delay.multipliedBy(2), advice));
    return delay;
  }

  /** Removes and returns all messages. */
  List<Outgoing> takeAll() {
    return takeFirst(any -> true);
  }

  /** Removes and returns all messages that have timed out. */
  List<Outgoing> takeTimedOut(long now) {
    // Messages are ordered by deadline, except if several threads sent them at the same time.
    return takeFirst(message -> now - message.deadlineNanos() >= 0);
  }

  private List<Outgoing> takeFirst(Predicate<Outgoing> condition) {
    List<Outgoing> taken = new ArrayList<>();
    for (QueueState queue : queues.values()) {
      while (!queue.messages.isEmpty() && condition.test(queue.messages.element())) {
        taken.add(queue.messages.remove());
      }
    }
    queues.values().removeIf(QueueState::isUnused);
    return taken;
  }
}
