package dev.vez.benchmarks.suite;

import com.google.protobuf.ByteString;
import dev.vez.benchmarks.compared.ComparedQueue;
import dev.vez.client.Message;
import dev.vez.client.Producer;
import dev.vez.client.ProducerOptions;
import dev.vez.client.VezClient;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/** A producer that sends messages over a stream until it is closed. */
final class Feed implements AutoCloseable {

  /**
   * Maximum time between two checks whether the feed was closed. Long enough to use little CPU
   * time.
   */
  private static final long LOOK_NANOS = 100_000_000;

  /** Sends a message, and completes when the broker has accepted it. */
  private interface Sender {
    CompletionStage<?> send(String queue, Map<String, String> headers, ByteString payload);
  }

  private final Sender sender;
  private final Runnable closing;
  private final Thread thread;
  private final CompletableFuture<Void> failed = new CompletableFuture<>();
  private volatile boolean sending = true;

  private Feed(Sender sender, Runnable closing, Consumer<Feed> loop) {
    this.sender = sender;
    this.closing = closing;
    this.thread = Thread.ofPlatform().daemon().name("feed").unstarted(() -> loop.accept(this));
  }

  /** Sends as fast as the broker accepts messages. */
  static Feed unbounded(
      VezClient client, ProducerOptions options, String queue, Runnable onAccepted) {
    return started(
        client,
        options,
        feed -> {
          while (feed.isGoing()) {
            feed.send(queue, Bench.payload(), onAccepted);
          }
        });
  }

  /** The same, with a random idempotency key for each message. */
  static Feed keyed(VezClient client, String queue, Runnable onAccepted) {
    Producer producer = client.producer(ProducerOptions.DEFAULT);
    return started(
        new Feed(
            (_, _, payload) ->
                producer.send(
                    Message.of(queue, payload).idempotencyKey(UUID.randomUUID().toString())),
            producer::close,
            feed -> {
              while (feed.isGoing()) {
                feed.send(queue, Bench.payload(), onAccepted);
              }
            }));
  }

  /** Sends to queues in turn, as fast as the broker accepts messages. */
  static Feed roundRobin(
      VezClient client, IntFunction<String> queue, int queues, Runnable onAccepted) {
    return started(
        client,
        ProducerOptions.DEFAULT,
        feed -> {
          for (int i = 0; feed.isGoing(); i = (i + 1) % queues) {
            feed.send(queue.apply(i), Bench.payload(), onAccepted);
          }
        });
  }

  /**
   * Sends one message per permit.
   *
   * @param permits the consumer of a message must release its permit
   */
  static Feed permitted(VezClient client, String queue, Semaphore permits) {
    return started(client, ProducerOptions.DEFAULT, feed -> feed.sendPermitted(queue, permits));
  }

  /** The same, to a queue of any broker. */
  static Feed permitted(ComparedQueue queue, Semaphore permits) {
    return started(queue, feed -> feed.sendPermitted("", permits));
  }

  /**
   * Sends at a constant rate, independent of the responses. Each payload begins with the time at
   * which the message should have been sent, as {@link System#nanoTime}. So if sending stalls, the
   * delay counts for all messages affected.
   */
  static Feed paced(VezClient client, ProducerOptions options, String queue, double perSecond) {
    return paced(client, options, queue, perSecond, _ -> Map.of());
  }

  /** The same, with headers for each message. */
  static Feed paced(
      VezClient client,
      ProducerOptions options,
      String queue,
      double perSecond,
      IntFunction<Map<String, String>> headers) {
    return started(client, options, feed -> feed.sendPaced(queue, perSecond, headers));
  }

  /** The same, to a queue of any broker. */
  static Feed paced(ComparedQueue queue, double perSecond) {
    return started(queue, feed -> feed.sendPaced("", perSecond, _ -> Map.of()));
  }

  /** Returns the time at the beginning of a payload of {@link #paced}. */
  static long dueNanos(ByteString payload) {
    return payload.asReadOnlyByteBuffer().getLong();
  }

  static long dueNanos(byte[] payload) {
    return ByteBuffer.wrap(payload).getLong();
  }

  private static ByteString stamped(long nanos) {
    byte[] bytes = Bench.payload().toByteArray();
    ByteBuffer.wrap(bytes).putLong(nanos);
    return ByteString.copyFrom(bytes);
  }

  private static Feed started(VezClient client, ProducerOptions options, Consumer<Feed> loop) {
    Producer producer = client.producer(options);
    return started(
        new Feed(
            (queue, headers, payload) -> producer.send(Message.of(queue, payload).headers(headers)),
            producer::close,
            loop));
  }

  private static Feed started(ComparedQueue queue, Consumer<Feed> loop) {
    return started(new Feed((_, _, payload) -> queue.send(payload), () -> {}, loop));
  }

  private static Feed started(Feed feed) {
    feed.thread.start();
    return feed;
  }

  private void sendPermitted(String queue, Semaphore permits) {
    while (isGoing()) {
      try {
        if (permits.tryAcquire(LOOK_NANOS, TimeUnit.NANOSECONDS)) {
          send(queue, Bench.payload(), () -> {});
        }
      } catch (InterruptedException e) {
        failed.completeExceptionally(e);
      }
    }
  }

  private void sendPaced(String queue, double perSecond, IntFunction<Map<String, String>> headers) {
    long start = System.nanoTime();
    for (int i = 0; isGoing(); i++) {
      long due = start + (long) (i * 1e9 / perSecond);
      for (long ahead = due - System.nanoTime(); ahead > 0; ahead = due - System.nanoTime()) {
        LockSupport.parkNanos(Math.min(ahead, LOOK_NANOS));
      }
      send(queue, headers.apply(i), stamped(due), () -> {});
    }
  }

  private boolean isGoing() {
    return sending && !failed.isDone();
  }

  private void send(String queue, ByteString payload, Runnable onAccepted) {
    send(queue, Map.of(), payload, onAccepted);
  }

  private void send(
      String queue, Map<String, String> headers, ByteString payload, Runnable onAccepted) {
    CompletionStage<?> _ =
        sender
            .send(queue, headers, payload)
            .whenComplete(
                (_, failure) -> {
                  if (failure == null) {
                    onAccepted.run();
                  } else {
                    failed.completeExceptionally(failure);
                  }
                });
  }

  /**
   * Stops sending and waits for all responses. Throws an exception if a message was not accepted.
   */
  @Override
  public void close() {
    sending = false;
    Bench.join(thread);
    closing.run();
    if (failed.isDone()) {
      failed.join();
    }
  }
}
