package dev.vez.simulation.workload;

import dev.vez.ports.delivery.Delivery;
import dev.vez.ports.delivery.DeliverySink;
import dev.vez.ports.delivery.SubscribeRequest;
import dev.vez.ports.delivery.Subscription;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.simulation.cluster.ClusterView;
import dev.vez.simulation.world.Connection;
import dev.vez.simulation.world.Endpoint;
import dev.vez.simulation.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Calls of a client that has its own queues and checks its answers itself, so that the auditor does
 * not see them. Each call goes to any node over a new connection, and may get no answer.
 */
final class ShortCalls {
  private static final int RECEIVE_MESSAGES = 8;
  private static final long RECEIVE_MICROS = 100_000;

  private final World world;
  private final ClusterView cluster;

  ShortCalls(World world, ClusterView cluster) {
    this.world = world;
    this.cluster = cluster;
  }

  /** Makes a call, and ignores a rejection. */
  <T> void call(Function<Endpoint, CompletionStage<Result<T>>> call, Consumer<T> onAccepted) {
    ask(
        call,
        result -> {
          if (result instanceof Result.Accepted<T>(var value)) {
            onAccepted.accept(value);
          }
        });
  }

  <T> void ask(Function<Endpoint, CompletionStage<Result<T>>> call, Consumer<Result<T>> onAnswer) {
    Endpoint node = cluster.nodeToCall();
    if (node != null) {
      Connection connection = new Connection(world, node);
      connection.toNode(
          () ->
              world.listen(
                  call.apply(node), result -> connection.toClient(() -> onAnswer.accept(result))));
    }
  }

  /** Subscribes for a moment, as the call {@code Receive} does. */
  void receive(String queue, Consumer<Delivery> handler) {
    Endpoint node = cluster.nodeToCall();
    if (node == null) {
      return;
    }
    List<Delivery> deliveries = new ArrayList<>();
    DeliverySink sink =
        new DeliverySink() {
          @Override
          public void deliver(Delivery delivery) {
            deliveries.add(delivery);
          }

          @Override
          public void end(Rejection reason) {}
        };
    SubscribeRequest request =
        new SubscribeRequest(queue, RECEIVE_MESSAGES, 0, SubscribeRequest.AtEnd.KEEP);
    Connection connection = new Connection(world, node);
    Consumer<Subscription> finish =
        subscription -> {
          if (connection.isOpen() && !deliveries.isEmpty()) {
            subscription.sent(deliveries.getLast().lease(), deliveries.size());
            subscription.started(deliveries.getLast().lease());
            List.copyOf(deliveries).forEach(handler);
          }
          subscription.close();
        };
    connection.toNode(
        () ->
            world.listen(
                node.streams().subscribe(request, sink),
                result -> {
                  if (result instanceof Result.Accepted<Subscription>(var subscription)) {
                    world.afterMicros(RECEIVE_MICROS, () -> finish.accept(subscription));
                  }
                }));
  }
}
