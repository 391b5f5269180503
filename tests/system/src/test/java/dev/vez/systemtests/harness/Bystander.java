package dev.vez.systemtests.harness;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.vez.client.ClientOptions;
import dev.vez.client.Consumer;
import dev.vez.ports.runtime.Conditions;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A well-behaved client that works next to an attack. On a connection and a queue of its own it
 * enqueues a small message, consumes it and acks it, over and over, and records the longest time
 * that it waited for a response or a delivery.
 *
 * <p>Start it before the attack, and call {@link #assertWorking} or {@link #assertServed} after it:
 *
 * <pre>{@code
 * try (Bystander bystander = Bystander.start(broker)) {
 *   attack();
 *   bystander.assertWorking();
 * }
 * }</pre>
 */
public final class Bystander implements AutoCloseable {

  /**
   * A client that has to wait longer is locked out. Attacks keep the same CPUs and disk busy, so
   * single responses may take seconds even if the broker treats everybody fairly.
   */
  public static final Duration RESPONSE_TIME_MAX = Duration.ofSeconds(5);

  /** Nearly all waits must be shorter, see {@link #assertServed}. */
  private static final Duration USUAL_TIME_MAX = Duration.ofSeconds(1);

  private static final Duration GIVE_UP = Duration.ofSeconds(60);
  private static final Duration PAUSE = Duration.ofMillis(10);

  private final TestClient client;
  private final String queue = Brokers.newQueue();
  private final BlockingQueue<String> delivered = new LinkedBlockingQueue<>();
  private final Consumer consumer;
  private final Thread thread;
  private volatile boolean closed;
  private final AtomicInteger rounds = new AtomicInteger();
  private final AtomicInteger waits = new AtomicInteger();
  private final AtomicInteger slowWaits = new AtomicInteger();
  private volatile long slowestNanos;
  private volatile long waitingSince = System.nanoTime();
  private volatile @Nullable Exception failure;

  private Bystander(TestClient client) {
    this.client = client;
    client.createQueue(NewQueue.named(queue)).toCompletableFuture().join();
    this.consumer =
        client.consume(
            queue, 8, message -> CompletableFuture.completedFuture(delivered.add(message.id())));
    // A platform thread: the virtual ones share their carriers with the attack.
    this.thread = Thread.ofPlatform().daemon().name("bystander").unstarted(this::work);
  }

  /** Starts a client of its own. Returns after its first message, so that it is connected. */
  public static Bystander start(Broker broker) {
    return start(broker, broker.options());
  }

  /** Likewise, with other options, such as an API key of its own. */
  public static Bystander start(Broker broker, ClientOptions options) {
    Bystander bystander =
        new Bystander(TestClient.of(broker.address(), options.withTimeout(GIVE_UP)));
    bystander.thread.start();
    bystander.awaitRounds(1);
    bystander.slowestNanos = 0;
    bystander.waits.set(0);
    bystander.slowWaits.set(0);
    return bystander;
  }

  /** The longest wait so far, the current one included. */
  public Duration slowest() {
    return Duration.ofNanos(Math.max(slowestNanos, System.nanoTime() - waitingSince));
  }

  /** Waits until this many more messages were processed, or the client has failed. */
  private void awaitRounds(int more) {
    int target = rounds.get() + more;
    Conditions.await(
        more + " more messages of the well-behaved client",
        GIVE_UP,
        () -> rounds.get() >= target || !thread.isAlive());
  }

  /**
   * Like {@link #assertWorking}, but also fails if a call took too long, or if more than a few took
   * longer than a second. Only for tests that are tagged {@code timing}.
   */
  public void assertServed() {
    assertWorking();
    assertThat(slowWaits.get())
        .as("waits of more than %s, of %d in total", USUAL_TIME_MAX, waits.get())
        .isLessThanOrEqualTo(1 + waits.get() / 20);
    assertThat(slowest())
        .as("longest wait of the well-behaved client in %d rounds", rounds.get())
        .isLessThan(RESPONSE_TIME_MAX);
  }

  /**
   * Fails the test if a call has failed. Processes a few more messages first, to notice a broker
   * that has just stopped responding.
   */
  public void assertWorking() {
    awaitRounds(5);
    assertThat(failure).as("what the well-behaved client failed with").isNull();
  }

  private void work() {
    try {
      while (!closed) {
        String id = timed(client.enqueue(queue, Map.of(), ByteString.copyFromUtf8("hello")));
        waitingSince = System.nanoTime();
        String received = delivered.poll(GIVE_UP.toMillis(), TimeUnit.MILLISECONDS);
        recordWait();
        if (!id.equals(received)) {
          throw new IllegalStateException("Expected delivery of " + id + ", but got " + received);
        }
        timed(client.ack(queue, id));
        rounds.incrementAndGet();
        Elapse.of(PAUSE);
        waitingSince = System.nanoTime();
      }
    } catch (ExecutionException | TimeoutException | InterruptedException | RuntimeException e) {
      if (!closed) {
        failure = e;
      }
    }
  }

  private <T> T timed(CompletionStage<T> call)
      throws ExecutionException, InterruptedException, TimeoutException {
    waitingSince = System.nanoTime();
    T result = call.toCompletableFuture().get(GIVE_UP.toMillis(), TimeUnit.MILLISECONDS);
    recordWait();
    return result;
  }

  private void recordWait() {
    long nanos = System.nanoTime() - waitingSince;
    slowestNanos = Math.max(slowestNanos, nanos);
    waits.incrementAndGet();
    if (nanos > USUAL_TIME_MAX.toNanos()) {
      slowWaits.incrementAndGet();
    }
  }

  @Override
  public void close() {
    closed = true;
    consumer.close();
    client.close();
    thread.interrupt();
  }
}
