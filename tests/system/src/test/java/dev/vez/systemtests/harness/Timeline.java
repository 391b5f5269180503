package dev.vez.systemtests.harness;

import dev.vez.systemtests.harness.Event.Delivered;
import dev.vez.systemtests.harness.MessageStory.Delivery;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A history grouped by message and by stream, with the bounds on clocks that checkers need.
 *
 * <p>A client cannot see when a lease began: it receives the message some time later, and a slow
 * consumer much later. {@link #leaseBeganAfter} returns a time before which the lease certainly did
 * not begin.
 */
public final class Timeline {

  /** Tolerance for reading two clocks one after the other, and for rounding to milliseconds. */
  private static final long MARGIN_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private final Map<Long, MessageStory> messages = new LinkedHashMap<>();
  private final Map<Integer, StreamStory> streams = new LinkedHashMap<>();
  private final Map<String, Long> visibility = new HashMap<>();
  private final Map<Long, SettleCall> openCalls = new HashMap<>();
  private final Map<Integer, Pulse> pulses = new HashMap<>();
  private final List<Delivered> strays = new ArrayList<>();
  private long clockMinNanos = Long.MAX_VALUE;
  private long clockMaxNanos = Long.MIN_VALUE;
  private boolean drained;
  private boolean replicated;

  private Timeline() {}

  /** Groups the events of a history, which must be in the order of their times. */
  public static Timeline of(List<Event> events) {
    Timeline timeline = new Timeline();
    events.forEach(timeline::add);
    return timeline;
  }

  /** Messages in the order in which they were sent. */
  public Collection<MessageStory> messages() {
    return messages.values();
  }

  /** Streams in the order in which they were opened. */
  public Collection<StreamStory> streams() {
    return streams.values();
  }

  /** Returns the message with this number, which must have been sent. */
  public MessageStory message(long number) {
    return known(messages, number);
  }

  /** Deliveries of messages that no producer sent. */
  public List<Delivered> strays() {
    return strays;
  }

  /** Whether all queues were drained at the end. */
  public boolean isDrained() {
    return drained;
  }

  /**
   * Whether the broker was a cluster. If so, several processes run at the same time, and their
   * numbers do not define an order. Also, a message may be leased again without a counted attempt,
   * since a new leader does not know whether the last messages of the old one were sent.
   */
  public boolean isReplicated() {
    return replicated;
  }

  /** Duration of a lease of the queue. */
  public long visibilityNanos(String queue) {
    return known(visibility, queue);
  }

  /**
   * Returns a time before which the lease of this delivery did not begin, the latest of:
   *
   * <ul>
   *   <li>the start of the enqueue, and the start of opening the stream;
   *   <li>the delivery time reported by the broker, less {@link Pulse#lagMaxNanos}.
   * </ul>
   *
   * The last one needs a proof. The broker sets the delivery time when it sends the message, some
   * time after the lease began, and sends messages in the order of their leases. Let the lease
   * begin at s and be sent at t, let the heartbeat have begun before s, and let d be the longest
   * time between two beats. Let q be the first beat after s. If q ≥ t then t - s ≤ d, since the
   * beat before q was not after s. Otherwise the next heartbeat message is sent after q, so it is
   * leased after s, delivered after t, and received by a beat at most d after q: t - s ≤ 2 d. If
   * the heartbeat had begun only after s, its first message would have been received after t. So a
   * t later than that proves that it had begun before s.
   */
  public long leaseBeganAfter(MessageStory message, Delivery delivery) {
    Delivered event = delivery.event();
    long began = Math.max(message.enqueue().at(), delivery.stream().openedAt());
    Pulse pulse = pulses.get(delivery.incarnation());
    if (pulse == null) {
      return began;
    }
    long age = TimeUnit.MILLISECONDS.toNanos(event.wallMillis() - event.leasedAtMillis());
    long stamped = event.at() - age - clockErrorNanos();
    boolean hadBegun = stamped > pulse.firstNanos + pulse.longestNanos;
    return hadBegun ? Math.max(began, stamped - pulse.lagMaxNanos()) : began;
  }

  /** Maximum error of a time reported by the broker, in nanoseconds. */
  private long clockErrorNanos() {
    long drift = clockMaxNanos < clockMinNanos ? 0 : clockMaxNanos - clockMinNanos;
    return drift + MARGIN_NANOS;
  }

  private void add(Event event) {
    switch (event) {
      case Event.QueueCreated e -> visibility.put(e.queue(), e.visibilityNanos());
      case Event.Enqueue e -> messages.put(e.message(), new MessageStory(e));
      case Event.EnqueueAnswered e -> {
        MessageStory message = message(e.message());
        message.answered(e);
      }
      case Event.StreamOpened e -> streams.put(e.stream(), new StreamStory(e));
      case Event.Delivered e -> delivered(e);
      case Event.Settle e -> {
        SettleCall call = new SettleCall(e);
        message(e.message()).settling(call);
        openCalls.put(e.call(), call);
      }
      case Event.Settled e -> {
        SettleCall call = known(openCalls, e.call());
        openCalls.remove(e.call());
        call.ended(e);
      }
      case Event.Beat e ->
          pulses.computeIfAbsent(e.incarnation(), i -> new Pulse(e.at())).reach(e.at());
      case Event.Drained ignored -> drained = true;
      case Event.Replicated ignored -> replicated = true;
      case Event.Fault ignored -> {}
      case Event.OfJob ignored -> {}
      case Event.ServerServing ignored -> {}
      case Event.ServerEnded ignored -> {}
      case Event.StreamEnded ignored -> {}
    }
  }

  private void delivered(Delivered event) {
    StreamStory stream = known(streams, event.stream());
    stream.delivered(event);
    MessageStory message = messages.get(event.message());
    if (message == null) {
      strays.add(event);
    } else {
      message.delivered(stream, event);
    }
    Pulse pulse = pulses.get(stream.incarnation());
    if (pulse != null) {
      // Sent after the last beat: the next beat would have come even later.
      pulse.missUntil(event.at());
    }
    long offset = TimeUnit.MILLISECONDS.toNanos(event.wallMillis()) - event.at();
    clockMinNanos = Math.min(clockMinNanos, offset);
    clockMaxNanos = Math.max(clockMaxNanos, offset);
  }

  private static <K, V> V known(Map<K, V> map, K key) {
    V value = map.get(key);
    if (value == null) {
      throw new IllegalStateException("The history speaks of " + key + " before its beginning");
    }
    return value;
  }

  /** The heartbeat of one incarnation. */
  private static final class Pulse {

    private final long firstNanos;
    private long lastNanos;
    private long longestNanos;

    Pulse(long firstNanos) {
      this.firstNanos = firstNanos;
      this.lastNanos = firstNanos;
    }

    void reach(long at) {
      missUntil(at);
      lastNanos = at;
    }

    void missUntil(long at) {
      longestNanos = Math.max(longestNanos, at - lastNanos);
    }

    long lagMaxNanos() {
      return 2 * longestNanos;
    }
  }
}
