package dev.vez.systemtests.server;

import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.ReceivedMessage;
import dev.vez.systemtests.harness.TestClient;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Waits for responses and deliveries of a broker. */
public final class Answers {

  private Answers() {}

  /** Returns the response of a call, or throws its failure. */
  public static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  /** Returns the next delivered message. Fails if there is none in time. */
  public static ReceivedMessage take(BlockingQueue<ReceivedMessage> from) {
    try {
      return Objects.requireNonNull(from.poll(30, TimeUnit.SECONDS), "no message within 30 s");
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  /** Returns the health of a broker, as a load balancer sees it. */
  static ServingStatus healthOf(Broker broker) {
    try (TestClient client = TestClient.of(broker.address())) {
      return join(client.call(HealthGrpc.getCheckMethod(), HealthCheckRequest.getDefaultInstance()))
          .getStatus();
    }
  }

  /** Repeats a call until it succeeds. */
  static <R> R repeated(Supplier<CompletionStage<R>> call) {
    long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
    while (true) {
      try {
        return join(call.get());
      } catch (RuntimeException failure) {
        if (System.nanoTime() - end > 0) {
          throw failure;
        }
        LockSupport.parkNanos(100_000_000);
      }
    }
  }
}
