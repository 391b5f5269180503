package dev.vez.benchmarks.suite;

import dev.vez.client.Message;
import dev.vez.client.Producer;
import dev.vez.client.ProducerOptions;
import dev.vez.client.VezClient;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Producers that publish as fast as the broker accepts messages. Measures the longest time without
 * an accepted message.
 */
final class SteadyLoad implements AutoCloseable {

  private static final int UNANSWERED = 128;
  private static final long GAP_SECONDS_MAX = 60;

  private final String queue;
  private final List<Producer> producers;
  private final List<Thread> threads;
  private final AtomicLong accepted = new AtomicLong();
  private final AtomicLong lastNanos = new AtomicLong(System.nanoTime());
  private final AtomicLong longestNanos = new AtomicLong();
  private volatile boolean sending = true;
  private volatile @Nullable Awaited awaited;

  /**
   * A request for the time at which the first message sent after {@code sinceNanos} is accepted.
   */
  private record Awaited(long sinceNanos, CompletableFuture<Long> acceptedNanos) {}

  /** Starts one producer per client. */
  SteadyLoad(String queue, List<VezClient> clients) {
    this.queue = queue;
    ProducerOptions options = ProducerOptions.DEFAULT.withUnansweredMessages(UNANSWERED);
    producers = clients.stream().map(client -> client.producer(options)).toList();
    threads =
        producers.stream()
            .map(
                producer ->
                    Thread.ofPlatform().daemon().name("load").start(() -> produce(producer)))
            .toList();
  }

  /** Number of messages accepted so far. */
  long accepted() {
    return accepted.get();
  }

  /**
   * Waits until a message that is sent from now on is accepted. Returns the time of its acceptance.
   */
  long awaitAccepted() throws InterruptedException {
    Awaited mine = new Awaited(System.nanoTime(), new CompletableFuture<>());
    awaited = mine;
    try {
      return mine.acceptedNanos().get(GAP_SECONDS_MAX, TimeUnit.SECONDS);
    } catch (TimeoutException | ExecutionException e) {
      throw new IllegalStateException("No message was accepted for " + GAP_SECONDS_MAX + " s", e);
    }
  }

  /** Resets {@link #longestPause}. */
  void forgetPauses() {
    longestNanos.set(0);
  }

  /** The longest time between two accepted messages since the last reset, in nanoseconds. */
  long longestPause() {
    return longestNanos.get();
  }

  private void produce(Producer producer) {
    while (sending) {
      long given = System.nanoTime();
      CompletionStage<?> _ =
          producer
              .send(Message.of(queue, Bench.payload()))
              .thenAccept(
                  id -> {
                    long now = System.nanoTime();
                    accepted.incrementAndGet();
                    longestNanos.accumulateAndGet(now - lastNanos.getAndSet(now), Math::max);
                    Awaited waiting = awaited;
                    if (waiting != null && given - waiting.sinceNanos() > 0) {
                      waiting.acceptedNanos().complete(now);
                    }
                  });
    }
  }

  @Override
  public void close() {
    sending = false;
    threads.forEach(Bench::join);
    producers.forEach(Producer::close);
  }
}
