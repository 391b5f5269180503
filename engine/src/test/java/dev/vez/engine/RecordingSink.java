package dev.vez.engine;

import dev.vez.domain.id.LeaseId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.ports.api.Messaging;
import dev.vez.ports.delivery.ConsumerIdentity;
import dev.vez.ports.delivery.Delivery;
import dev.vez.ports.delivery.DeliverySink;
import dev.vez.ports.delivery.SubscribeRequest;
import dev.vez.ports.delivery.Subscription;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A transport that records its deliveries, and hands them over when the test asks for it. */
public final class RecordingSink implements DeliverySink {

  /** The program that receives the deliveries. */
  public static final ConsumerIdentity CONSUMER =
      new ConsumerIdentity("10.0.0.7:51234", "billing", "test/1.0", "web-1:42", 4);

  private final List<Delivery> deliveries = new ArrayList<>();
  private final Consumer<Delivery> onDelivery;
  private @Nullable Subscription subscription;
  private @Nullable Rejection end;
  private boolean handingOver;
  private boolean renewing;
  private int sent;
  private int room = Integer.MAX_VALUE;

  /** The jobs that the consumer was told to stop. */
  public final List<LeasedMessage> stopped = new ArrayList<>();

  public RecordingSink() {
    this(delivery -> {});
  }

  /**
   * @param onDelivery called at each delivery
   */
  public RecordingSink(Consumer<Delivery> onDelivery) {
    this.onDelivery = onDelivery;
  }

  /** Limits the number of further deliveries that this sink has room for. */
  public void setRoom(int messages) {
    room = messages;
  }

  @Override
  public ConsumerIdentity consumer() {
    return CONSUMER;
  }

  @Override
  public boolean hasRoom(int bytes) {
    return room > 0;
  }

  @Override
  public void deliver(Delivery delivery) {
    room--;
    if (end != null) {
      throw new AssertionError("Expected nothing after the end, but got a delivery");
    }
    deliveries.add(delivery);
    onDelivery.accept(delivery);
    handOverWhatCame();
  }

  @Override
  public void stop(LeasedMessage job) {
    stopped.add(job);
  }

  @Override
  public void end(Rejection reason) {
    if (end != null) {
      throw new AssertionError("Expected one end, but got another: " + reason);
    }
    end = reason;
  }

  /**
   * Attaches this sink like a consume stream: its credit is a window that is renewed as deliveries
   * are handed over, and the limit of the queue applies.
   */
  public CompletionStage<Result<Subscription>> consume(
      Messaging messaging, String queue, int window) {
    renewing = true;
    return messaging
        .subscribe(
            new SubscribeRequest(
                queue, window, SubscribeRequest.LIMIT_OF_QUEUE, SubscribeRequest.AtEnd.KEEP),
            this)
        .thenApply(
            result -> {
              if (result instanceof Result.Accepted<Subscription>(var accepted)) {
                subscribed(accepted);
              }
              return result;
            });
  }

  public void subscribed(Subscription newSubscription) {
    subscription = newSubscription;
    handOverWhatCame();
  }

  /** Hands over every delivery at once from now on. */
  public RecordingSink handingOver() {
    handingOver = true;
    return this;
  }

  /** Hands over the next {@code count} deliveries. */
  public void handOver(int count) {
    for (int i = 0; i < count; i++) {
      LeaseId lease = deliveries.get(sent++).lease();
      subscription().sent(lease, 1);
      if (renewing) {
        subscription().grant(1);
      }
    }
  }

  public void close() {
    subscription().close();
  }

  public List<Delivery> deliveries() {
    return List.copyOf(deliveries);
  }

  /** The bodies of all deliveries, read as UTF-8. */
  public List<String> bodies() {
    return deliveries.stream().map(delivery -> text(delivery.content().payload())).toList();
  }

  public @Nullable Rejection end() {
    return end;
  }

  /** Deliveries may arrive before the subscription. */
  private void handOverWhatCame() {
    if (handingOver && subscription != null) {
      handOver(deliveries.size() - sent);
    }
  }

  private Subscription subscription() {
    Subscription current = subscription;
    if (current == null) {
      throw new AssertionError("Expected a subscription");
    }
    return current;
  }

  private static String text(Bytes bytes) {
    return new String(bytes.toByteArray(), StandardCharsets.UTF_8);
  }
}
