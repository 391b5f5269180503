package dev.vez.engine.delivery;

import dev.vez.domain.id.ConsumerId;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.ports.delivery.Delivery;
import dev.vez.ports.delivery.DeliverySink;
import dev.vez.ports.delivery.SettleInput;
import dev.vez.ports.delivery.Settled;
import dev.vez.ports.delivery.Settlement;
import dev.vez.ports.delivery.SubscribeRequest;
import dev.vez.ports.delivery.Subscription;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The side of a consumer that the transport and the delivery thread use. Per-message events are
 * only recorded here, and the group thread reads them on demand. So a client cannot flood that
 * thread: its only tasks request more credit, one at a time, or end the {@link ConsumerSession}.
 * Thread-safe.
 */
final class ConsumerSubscription implements Subscription {

  private static final Logger LOG = LoggerFactory.getLogger(ConsumerSubscription.class);

  private final ConsumerId id;
  private final SubscribeRequest request;
  private final Function<SettleInput, CompletionStage<Result<List<Result<Settled>>>>> settler;
  private final ConsumerSessionRegistry consumers;
  private final ConsumerOutput output;
  private final DeliveryCredit credit;
  private final CompletableFuture<Result<Subscription>> accepted = new CompletableFuture<>();

  /** The last lease that the transport has sent. Written before its credit is returned. */
  private final AtomicReference<LeaseId> lastSent = new AtomicReference<>(LeaseId.NONE);

  private final AtomicReference<LeaseId> lastStarted = new AtomicReference<>(LeaseId.NONE);

  /** See {@link #resumed()}. Limited to what fits into one command. */
  private final Map<LeaseId, LeasedMessage> resumed = new ConcurrentSkipListMap<>();

  private volatile boolean foundNothing;
  private volatile int abandonedHandlers;

  // Guarded by this.
  private int lateAcks;
  private long heldCredit;

  ConsumerSubscription(
      ConsumerId id,
      SubscribeRequest request,
      DeliverySink sink,
      Function<SettleInput, CompletionStage<Result<List<Result<Settled>>>>> settler,
      ConsumerSessionRegistry consumers) {
    this.id = id;
    this.request = request;
    this.settler = settler;
    this.consumers = consumers;
    output = new ConsumerOutput(sink);
    credit = new DeliveryCredit(request.credit());
  }

  ConsumerId id() {
    return id;
  }

  SubscribeRequest request() {
    return request;
  }

  ConsumerOutput output() {
    return output;
  }

  DeliveryCredit credit() {
    return credit;
  }

  /** Completes when the consumer is attached, or cannot be. */
  CompletableFuture<Result<Subscription>> accepted() {
    return accepted;
  }

  /** The last lease that the transport has sent, or none. */
  LeaseId lastSent() {
    return lastSent.get();
  }

  /** The last lease that the consumer has reported as started, or none. */
  LeaseId lastStarted() {
    return lastStarted.get();
  }

  /**
   * Messages of earlier connections that the consumer continues to process: it has extended their
   * leases over this connection. In the order of their leases.
   */
  Collection<LeasedMessage> resumed() {
    return resumed.values();
  }

  int abandonedHandlers() {
    return abandonedHandlers;
  }

  /** Must be called before the subscription is accepted. */
  void markEmptyPoll() {
    foundNothing = true;
  }

  // Called by the transport

  @Override
  public boolean foundNothing() {
    return foundNothing;
  }

  @Override
  public void grant(long messages) {
    if (!holdsBack(messages)) {
      credit.grant(messages);
      requestRaise();
    }
  }

  /**
   * An ack with messages waits for their scripts. If the ack is late, credit must not overtake it,
   * or the job would be delivered again.
   */
  private synchronized boolean holdsBack(long messages) {
    if (lateAcks > 0) {
      heldCredit += Math.min(messages, Long.MAX_VALUE - heldCredit);
    }
    return lateAcks > 0;
  }

  private synchronized void beginLateAck() {
    lateAcks++;
  }

  /** Returns the credit that was held back. */
  private synchronized long endLateAck() {
    lateAcks--;
    long held = heldCredit;
    heldCredit = 0;
    return held;
  }

  @Override
  public void sent(LeaseId last, int count) {
    lastSent.accumulateAndGet(last, ConsumerSubscription::later);
    credit.sent(count);
    requestRaise();
  }

  /** Also called by the delivery thread. */
  @Override
  public void dropped(LeaseId lease) {
    consumers.withdrawExpired(this, lease);
    dropDelivery();
  }

  @Override
  public void ready() {
    consumers.resumeLater(this);
  }

  @Override
  public void started(LeaseId last) {
    // The client may report anything, for example a lease of another broker.
    if (last.compareTo(output.lastLease()) <= 0) {
      lastStarted.accumulateAndGet(last, ConsumerSubscription::later);
    }
  }

  @Override
  public void setAbandonedHandlers(int count) {
    abandonedHandlers = count;
  }

  @Override
  public CompletionStage<Result<List<Result<Settled>>>> settle(SettleInput input) {
    boolean isLate = false;
    for (Settlement each : input.settlements()) {
      isLate |= consumers.isLatePublishingAck(each);
      LeaseId lease = each.message().lease();
      if (!(each instanceof Settlement.Extend)) {
        resumed.remove(lease);
      } else if (output.precedesAll(lease)
          && resumed.size() < ConsumerProgress.COMMAND_MESSAGES_MAX) {
        resumed.put(lease, each.message());
      }
    }
    if (!isLate) {
      return settler.apply(input);
    }
    beginLateAck();
    return settler.apply(input).whenComplete((_, _) -> grant(endLateAck()));
  }

  @Override
  public void disconnected() {
    output.close();
    consumers.post(id, session -> session.close(/* isBroken= */ true));
  }

  @Override
  public void close() {
    output.close();
    consumers.post(id, session -> session.close(/* isBroken= */ false));
  }

  // Called by the delivery thread

  /** Passes a delivery to the transport. */
  void deliver(Delivery delivery) {
    credit.delivered(delivery.bytes());
    try {
      output.deliver(delivery);
    } catch (RuntimeException faulty) {
      LOG.warn("Disconnected worker {} because its transport failed", id, faulty);
      close();
    }
  }

  /** Returns the credit of a delivery whose lease ended before it was sent. On any thread. */
  void dropDelivery() {
    credit.dropped();
    requestRaise();
  }

  /** Notifies the consumer that the subscription has ended, unless it already knows. */
  void end(Rejection reason) {
    if (!accepted.complete(Result.rejected(reason))) {
      output.end(reason);
    }
    output.close();
  }

  /** Ends the subscription, and detaches the consumer as if its connection had broken. */
  void dismiss(Rejection reason) {
    boolean wasOpen = output.isOpen();
    end(reason);
    if (wasOpen) { // Otherwise, another thread has closed the subscription and recorded the reason.
      disconnected();
    }
  }

  /** Ends the subscription of a consumer that the group has removed. */
  void terminate(Rejection reason) {
    end(reason);
    consumers.post(id, consumers::remove);
  }

  private void requestRaise() {
    if (credit.requestRaise()) {
      consumers.post(id, ConsumerSession::proposeNext);
    }
  }

  private static LeaseId later(LeaseId one, LeaseId other) {
    return one.compareTo(other) > 0 ? one : other;
  }
}
