package dev.vez.adapters.grpc;

import dev.vez.domain.id.LeaseId;
import dev.vez.ports.delivery.Delivery;
import dev.vez.ports.delivery.DeliverySink;
import dev.vez.ports.delivery.SettleInput;
import dev.vez.ports.delivery.Settled;
import dev.vez.ports.delivery.SubscribeRequest;
import dev.vez.ports.delivery.Subscription;
import dev.vez.ports.result.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Records calls of the transport, and checks their order. Expects {@link Deliveries}. */
public final class FakeSubscription implements Subscription {

  /**
   * @param granted credit that was granted before this call
   */
  record Asked(
      SettleInput input, long granted, CompletableFuture<Result<List<Result<Settled>>>> answer) {}

  public final SubscribeRequest request;
  public final DeliverySink sink;
  final BlockingQueue<Asked> settled = new LinkedBlockingQueue<>();
  public final BlockingQueue<LeaseId> dropped = new LinkedBlockingQueue<>();
  private final AtomicLong granted = new AtomicLong();
  public final AtomicInteger ready = new AtomicInteger();
  private final List<LeaseId> sent = new ArrayList<>();
  private int closed;
  private int disconnected;
  volatile boolean foundNothing;
  volatile LeaseId started = LeaseId.NONE;
  volatile int abandonedHandlers;
  private volatile Runnable onHandedOver = () -> {};

  FakeSubscription(SubscribeRequest request, DeliverySink sink) {
    this.request = request;
    this.sink = sink;
  }

  /** Delivers a message, after which no more follow for now. */
  void deliver(Delivery delivery) {
    sink.deliver(delivery);
    sink.flush();
  }

  @Override
  public boolean foundNothing() {
    return foundNothing;
  }

  @Override
  public void grant(long messages) {
    granted.addAndGet(messages);
  }

  @Override
  public void dropped(LeaseId lease) {
    dropped.add(lease);
  }

  @Override
  public void ready() {
    ready.incrementAndGet();
  }

  @Override
  public void sent(LeaseId last, int count) {
    synchronized (this) {
      if (closed > 0) {
        throw new AssertionError("Expected nothing after close, but got " + last);
      }
      for (int number = (int) last.index() - count + 1; number <= last.index(); number++) {
        LeaseId lease = Deliveries.lease(number);
        if (!sent.isEmpty() && sent.getLast().compareTo(lease) >= 0) {
          throw new AssertionError("Expected leases in order, but got " + lease);
        }
        sent.add(lease);
      }
    }
    for (int i = 0; i < count; i++) {
      onHandedOver.run();
    }
  }

  @Override
  public CompletionStage<Result<List<Result<Settled>>>> settle(SettleInput input) {
    CompletableFuture<Result<List<Result<Settled>>>> answer = new CompletableFuture<>();
    settled.add(new Asked(input, granted.get(), answer));
    return answer;
  }

  @Override
  public void started(LeaseId last) {
    started = last;
  }

  @Override
  public void setAbandonedHandlers(int count) {
    abandonedHandlers = count;
  }

  @Override
  public synchronized void disconnected() {
    disconnected++;
    closed++;
  }

  @Override
  public synchronized void close() {
    closed++;
  }

  /** Sets what runs for each message that was handed over. */
  public void onHandedOver(Runnable action) {
    onHandedOver = action;
  }

  /** Credit that was granted since the start, without the initial credit. */
  public long granted() {
    return granted.get();
  }

  public synchronized List<LeaseId> sent() {
    return List.copyOf(sent);
  }

  public synchronized int handedOverCount() {
    return sent.size();
  }

  /** How often it was closed because the connection broke. */
  synchronized int timesDisconnected() {
    return disconnected;
  }

  public synchronized int timesClosed() {
    return closed;
  }
}
