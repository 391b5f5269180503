package dev.vez.engine.delivery;

import dev.vez.domain.catalogue.Catalogue;
import dev.vez.domain.effect.CloseConsumer;
import dev.vez.domain.effect.Deliver;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.FailureHistory;
import dev.vez.engine.activity.JobTypes;
import dev.vez.engine.admission.ScopedKey;
import dev.vez.engine.catalogue.QueueView;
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

  private final StoredMessageReader messages;
  private final LeaseCheck leaseCheck;
  private final Clock clock;
  private final LogClock logClock;
  private volatile long clockOffsetMillis;
  private final QueueView queues;
  private final JobTypes jobTypes;

  DeliveryEffectRunner(
      StoredMessageReader messages,
      LeaseCheck leaseCheck,
      Clock clock,
      LogClock logClock,
      QueueView queues,
      JobTypes jobTypes) {
    this.messages = messages;
    this.leaseCheck = leaseCheck;
    this.clock = clock;
    this.logClock = logClock;
    this.queues = queues;
    this.jobTypes = jobTypes;
  }

  /**
   * Reads the first payloads that are not in memory, for consumers that can take them. A standalone
   * node does this while it syncs the leases, so that the messages can be sent right afterwards.
   */
  void readAhead(EntryDeliveries deliveries) {
    Map<QueueId, SortedSet<MessagePosition>> unread = new LinkedHashMap<>();
    for (EntryDeliveries.Step step : deliveries.steps()) {
      if (step instanceof EntryDeliveries.Step.HandOut(var consumer, var deliver, var payload)
          && payload == null
          && consumer.output().isOpen()
          && consumer.output().postponed().isEmpty()) {
        unread
            .computeIfAbsent(deliver.queue(), _ -> new TreeSet<>())
            .add(deliver.message().published());
      }
    }
    long bytesLeft = READ_AHEAD_BYTES;
    for (var queues = unread.entrySet().iterator(); bytesLeft > 0 && queues.hasNext(); ) {
      var queue = queues.next();
      var payloads = messages.payloads(queue.getKey(), queue.getValue(), bytesLeft);
      deliveries.readAhead().putAll(payloads);
      bytesLeft -= payloads.values().stream().mapToLong(Bytes::size).sum();
    }
  }

  void run(EntryDeliveries deliveries) {
    for (EntryDeliveries.Step step : deliveries.steps()) {
      switch (step) {
        case EntryDeliveries.Step.HandOut(var consumer, var deliver, var payload) ->
            handOut(
                consumer,
                deliver,
                payload == null
                    ? deliveries.readAhead().get(deliver.message().published())
                    : payload);
        case EntryDeliveries.Step.Stop(var consumer, var job) -> consumer.output().stop(job);
        case EntryDeliveries.Step.Close(var consumer, var close) -> close(consumer, close);
      }
    }
    // An entry has many steps for few consumers, and a second flush has no effect.
    for (EntryDeliveries.Step step : deliveries.steps()) {
      if (step instanceof EntryDeliveries.Step.HandOut(var consumer, _, _)) {
        consumer.output().flush();
      }
    }
  }

  private void handOut(ConsumerSubscription consumer, Deliver deliver, @Nullable Bytes fresh) {
    if (!consumer.output().advanceTo(deliver.lease())) {
      return; // Already delivered.
    }
    // The detach of a closed consumer returns its postponed messages.
    Deque<Deliver> postponed = consumer.output().postponed();
    if (!consumer.output().isOpen() || !postponed.isEmpty() || !deliver(consumer, deliver, fresh)) {
      postponed.add(deliver);
    }
  }

  /** Delivers the postponed messages of a consumer, as many as its transport has room for. */
  void resume(ConsumerSubscription consumer) {
    Deque<Deliver> postponed = consumer.output().postponed();
    while (!postponed.isEmpty()
        && consumer.output().isOpen()
        && deliver(consumer, postponed.element(), null)) {
      postponed.remove();
    }
    consumer.output().flush();
  }

  /**
   * Delivers a message, or drops it if its lease has expired. Returns false if the transport has no
   * room for it.
   */
  private boolean deliver(ConsumerSubscription consumer, Deliver deliver, @Nullable Bytes fresh) {
    if (millisLeft(deliver.deadlineMicros()) == 0) {
      consumer.dropped(deliver.lease());
      return true;
    }
    Optional<Bytes> payload =
        fresh == null ? messages.payload(deliver.queue(), deliver.message()) : Optional.of(fresh);
    boolean isDeadLetter = isDeadLetter(consumer, deliver);
    Optional<FailureHistory> failures =
        isDeadLetter || consumer.output().needsFirstLease()
            ? messages.failures(deliver.queue(), deliver.message())
            : Optional.of(FailureHistory.NONE);
    if (payload.isEmpty() || failures.isEmpty()) {
      leaseCheck.requireEnded(
          deliver.queue(), deliver.message().id(), deliver.lease(), consumer::dropDelivery);
      return true;
    }
    MessageContent content = new MessageContent(payload.get());
    if (isDeadLetter) {
      content = DeadLetterHeaders.withSource(content, deliver.message());
      content = DeadLetterHeaders.with(content, failures.get());
    }
    Delivery delivery = delivery(consumer, deliver, content, failures.get());
    if (!consumer.output().hasRoom(delivery.bytes())) {
      return false;
    }
    jobTypes.delivered(deliver.queue(), deliver.message().id(), content);
    consumer.deliver(delivery);
    if (delivery.bytes() >= LARGE_BYTES) {
      // Otherwise large messages for many consumers would be in memory at the same time.
      consumer.output().flush();
    }
    return true;
  }

  /** Sets the recorded offset between the wall clock and log time. Called on the group thread. */
  void setClockOffsetMillis(long millis) {
    clockOffsetMillis = millis;
  }

  private static boolean isDeadLetter(ConsumerSubscription consumer, Deliver deliver) {
    return !deliver.message().traits().source().isEmpty()
        || Catalogue.isDeadLetterName(consumer.request().queue());
  }

  private Delivery delivery(
      ConsumerSubscription consumer,
      Deliver deliver,
      MessageContent content,
      FailureHistory failures) {
    String key = deliver.message().traits().uniqueKey();
    return new Delivery(
        consumer.request().queue(),
        deliver.lease(),
        deliver.tenant(),
        deliver.message(),
        content,
        clock.wallMillis(),
        millisLeft(deliver.deadlineMicros()),
        deliver.isTimed(),
        deliver.isLastAttempt(),
        deliver.maxAttempts(),
        deliver.settings(),
        consumer.output().needsFirstLease()
            ? failures
                .leasedAt(deliver.startMicros() / 1_000 + clockOffsetMillis)
                .firstLeaseMillis()
            : 0,
        ScopedKey.keyOf(key),
        key.isEmpty() ? Bytes.EMPTY : deliver.progress(),
        StoredMessage.batchOf(deliver.message(), queues));
  }

  private long millisLeft(long deadlineMicros) {
    return Math.max(0, TimeUnit.MICROSECONDS.toMillis(deadlineMicros - logClock.nowMicros()));
  }

  private void close(ConsumerSubscription consumer, CloseConsumer close) {
    consumer.terminate(
        switch (close.reason()) {
          case QUEUE_DELETED -> new Rejection.QueueNotFound(consumer.request().queue());
          case LEADER_CHANGED -> new Rejection.LeaderUnknown();
        });
  }

  /** Reacts to a message that is not in the store, although it was leased. */
  @FunctionalInterface
  interface LeaseCheck {

    /** Runs a task on the group thread. If the lease is still active, stops the group instead. */
    void requireEnded(QueueId queue, MessageId message, LeaseId lease, Runnable then);
  }
}
