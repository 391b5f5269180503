package dev.vez.cli.demo;

import dev.vez.client.ConsumeOptions;
import dev.vez.client.Consumer;
import dev.vez.client.Message;
import dev.vez.client.VezClient;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** A producer and a worker of one queue, which notice pauses and lost messages. */
final class SteadyTraffic implements AutoCloseable {

  private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final Set<String> accepted = ConcurrentHashMap.newKeySet();
  private final Set<String> processed = ConcurrentHashMap.newKeySet();
  private final AtomicLong slowestNanos = new AtomicLong();
  private final Consumer worker;
  private final CompletableFuture<Void> producer;
  private volatile boolean isPublishing = true;

  SteadyTraffic(VezClient client, String queue) {
    worker = client.consume(queue, ConsumeOptions.DEFAULT, job -> processed.add(job.text()));
    producer = CompletableFuture.runAsync(() -> publish(client, queue), Thread::startVirtualThread);
  }

  private void publish(VezClient client, String queue) {
    while (isPublishing) {
      String text = "message " + accepted.size();
      long start = System.nanoTime();
      client.send(Message.of(queue, text)).toCompletableFuture().join();
      accepted.add(text);
      slowestNanos.accumulateAndGet(System.nanoTime() - start, Math::max);
      LockSupport.parkNanos(INTERVAL_NANOS);
    }
  }

  /** Returns the duration of the slowest publish since the last call, in milliseconds. */
  long takeSlowestMillis() {
    return TimeUnit.NANOSECONDS.toMillis(slowestNanos.getAndSet(0));
  }

  /** Waits for the last publish. Throws {@link CompletionException} if one has failed. */
  void stopPublishing() {
    isPublishing = false;
    producer.join();
  }

  int accepted() {
    return accepted.size();
  }

  /** Number of accepted messages that no worker has processed. */
  long missing() {
    return accepted.stream().filter(text -> !processed.contains(text)).count();
  }

  @Override
  public void close() {
    isPublishing = false;
    worker.close();
  }
}
