package dev.vez.benchmarks.suite;

import dev.vez.benchmarks.BrokerUnderTest;
import dev.vez.client.Consumer;
import dev.vez.client.SettleResult;
import dev.vez.client.SubscribeOptions;
import dev.vez.client.VezClient;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Sends messages through their whole life cycle in one queue: enqueue, delivery and ack. The number
 * of messages at a time is limited: the next one is sent when the ack of another one has been
 * confirmed.
 */
final class Lives {

  /** Maximum number of messages at a time. Enough to keep everything busy without a backlog. */
  private static final int AT_ONCE = 8_192;

  private final String queue;
  private final Semaphore permits = new Semaphore(AT_ONCE);
  private final AtomicLong ended = new AtomicLong();

  Lives(String queue) {
    this.queue = queue;
  }

  /** Number of messages whose ack has been confirmed. */
  AtomicLong ended() {
    return ended;
  }

  /** Starts a producer for these messages. */
  Feed feed(VezClient client) {
    return Feed.permitted(client, queue, permits);
  }

  /** Starts a consumer for these messages. */
  Consumer consumer(VezClient client, int prefetch) {
    return client.subscribe(
        queue,
        SubscribeOptions.DEFAULT
            .withPrefetch(prefetch)
            .withSettling(SubscribeOptions.Settling.BY_HANDLER),
        delivery -> {
          CompletionStage<?> _ = delivery.ack().thenAccept(this::end);
        });
  }

  /** Measures life cycles per second with one consumer, which has a connection of its own. */
  double rate(BrokerUnderTest broker, int prefetch, long warmUpMillis, long windowMillis)
      throws InterruptedException {
    try (VezClient producing = broker.connect();
        VezClient consuming = broker.connect();
        Consumer _ = consumer(consuming, prefetch);
        Feed _ = feed(producing)) {
      return Bench.rate(ended, warmUpMillis, windowMillis);
    }
  }

  private void end(SettleResult result) {
    // If the lease was lost, the message is delivered again and counted then.
    if (result == SettleResult.SETTLED) {
      ended.incrementAndGet();
      permits.release();
    }
  }
}
