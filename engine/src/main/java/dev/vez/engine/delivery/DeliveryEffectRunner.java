package dev.vez.engine.delivery;

import dev.vez.domain.catalogue.Catalogue;
import dev.vez.domain.effect.CloseConsumer;
import dev.vez.domain.effect.Deliver;
import dev.vez.domain.id.ConsumerId;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.FailureHistory;
import dev.vez.engine.group.LogClock;
import dev.vez.ports.delivery.Delivery;
import dev.vez.ports.delivery.MessageContent;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.runtime.Clock;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs the effects that concern consumers, in log order. Runs on the delivery thread, so that
 * reading payloads from the store does not delay the group thread.
 */
final class DeliveryEffectRunner {

  /** Messages of this size are sent immediately, not together with the next ones. */
  private static final int LARGE_BYTES = 64 << 10;

  /** Size of the payloads that are read ahead, about as much as a transport takes at a time. */
  private static final int READ_AHEAD_BYTES = 256 << 10;

  private final ConsumerSessionRegistry consumers;
  private final StoredMessageReader messages;
  private final LeaseCheck leaseCheck;
  private final Clock clock;
  private final LogClock logClock;

  DeliveryEffectRunner(
      ConsumerSessionRegistry consumers,
      StoredMessageReader messages,
      LeaseCheck leaseCheck,
      Clock clock,
      LogClock logClock) {
    this.consumers = consumers;
    this.messages = messages;
    this.leaseCheck = leaseCheck;
    this.clock = clock;
    this.logClock = logClock;
  }

  /**
   * Reads the first payloads that are not in memory, for consumers that can take them. A standalone
   * node does this while it syncs the leases, so that the messages can be sent right afterwards.
   */
  void readAhead(DeliveryBatch batch) {
    Map<QueueId, SortedSet<MessagePosition>> unread = new LinkedHashMap<>();
    for (DeliveryBatch.Step step : batch.steps()) {
      if (step instanceof DeliveryBatch.Step.HandOut(var deliver, var payload)
          && payload == null
          && hasRoom(deliver.consumer())) {
        unread
            .computeIfAbsent(deliver.queue(), _ -> new TreeSet<>())
            .add(deliver.message().enqueued());
      }
    }
    long bytesLeft = READ_AHEAD_BYTES;
    for (var queues = unread.entrySet().iterator(); bytesLeft > 0 && queues.hasNext(); ) {
      var queue = queues.next();
      var payloads = messages.payloads(queue.getKey(), queue.getValue(), bytesLeft);
      batch.readAhead().putAll(payloads);
      bytesLeft -= payloads.values().stream().mapToLong(Bytes::size).sum();
    }
  }

  private boolean hasRoom(ConsumerId consumer) {
    ConsumerSession session = consumers.find(consumer);
    return session != null && session.output().postponed().isEmpty();
  }

  void run(DeliveryBatch batch) {
    for (DeliveryBatch.Step step : batch.steps()) {
      switch (step) {
        case DeliveryBatch.Step.HandOut(var deliver, var payload) ->
            handOut(
                deliver,
                payload == null ? batch.readAhead().get(deliver.message().enqueued()) : payload);
        case DeliveryBatch.Step.Close(var close) -> close(close);
      }
    }
    // A batch has many steps for few consumers, and a second flush has no effect.
    for (DeliveryBatch.Step step : batch.steps()) {
      if (step instanceof DeliveryBatch.Step.HandOut(var deliver, _)) {
        ConsumerSession session = consumers.find(deliver.consumer());
        if (session != null) {
          session.output().flush();
        }
      }
    }
  }

  private void handOut(Deliver deliver, @Nullable Bytes fresh) {
    ConsumerSession session = consumers.find(deliver.consumer());
    if (session == null) {
      consumers.detachUnknown(deliver.queue(), deliver.consumer());
      return;
    }
    if (!session.output().advanceTo(deliver.lease())) {
      return; // Already delivered.
    }
    // A closed session releases its postponed messages.
    Deque<Deliver> postponed = session.output().postponed();
    if (!session.isOpen() || !postponed.isEmpty() || !deliver(session, deliver, fresh)) {
      postponed.add(deliver);
    }
  }

  /**
   * Delivers the postponed messages of a consumer, as many as its transport has room for. Those
   * whose leases have expired are dropped.
   */
  void resume(ConsumerSession session) {
    Deque<Deliver> postponed = session.output().postponed();
    while (!postponed.isEmpty() && session.isOpen()) {
      Deliver next = postponed.element();
      if (millisLeft(next.deadlineMicros()) == 0) {
        session.dropDelivery();
      } else if (!deliver(session, next, null)) {
        break;
      }
      postponed.remove();
    }
    session.output().flush();
  }

  /** Returns false if the transport has no room for the message. */
  private boolean deliver(ConsumerSession session, Deliver deliver, @Nullable Bytes fresh) {
    Optional<Bytes> payload =
        fresh == null ? messages.payload(deliver.queue(), deliver.message()) : Optional.of(fresh);
    Optional<FailureHistory> failures =
        session.queueName().endsWith(Catalogue.DEAD_LETTER_SUFFIX)
            ? messages.failures(deliver.queue(), deliver.message())
            : Optional.of(FailureHistory.NONE);
    if (payload.isEmpty() || failures.isEmpty()) {
      leaseCheck.requireEnded(
          deliver.queue(), deliver.message().id(), deliver.lease(), session::dropDelivery);
      return true;
    }
    Delivery delivery =
        delivery(session, deliver, new MessageContent(payload.get()), failures.get());
    if (!session.output().hasRoom(delivery.bytes())) {
      return false;
    }
    session.deliver(delivery);
    if (delivery.bytes() >= LARGE_BYTES) {
      // Otherwise large messages for many consumers would be in memory at the same time.
      session.output().flush();
    }
    return true;
  }

  private Delivery delivery(
      ConsumerSession session, Deliver deliver, MessageContent content, FailureHistory failures) {
    return new Delivery(
        session.queueName(),
        deliver.lease(),
        deliver.fairnessKey(),
        deliver.message(),
        DeadLetterHeaders.with(content, failures),
        clock.wallMillis(),
        millisLeft(deliver.deadlineMicros()),
        deliver.isTimed());
  }

  private long millisLeft(long deadlineMicros) {
    return Math.max(0, TimeUnit.MICROSECONDS.toMillis(deadlineMicros - logClock.nowMicros()));
  }

  private void close(CloseConsumer close) {
    ConsumerSession session = consumers.find(close.consumer());
    if (session != null) {
      session.terminate(
          switch (close.reason()) {
            case QUEUE_DELETED -> new Rejection.QueueNotFound(session.queueName());
            case LEADER_CHANGED -> new Rejection.LeaderUnknown();
          });
    }
  }

  /** Reacts to a message that is not in the store, although it was in flight. */
  @FunctionalInterface
  interface LeaseCheck {

    /** Runs a task on the group thread. If the lease is still active, stops the group instead. */
    void requireEnded(QueueId queue, MessageId message, LeaseId lease, Runnable then);
  }
}
