package dev.vez.benchmarks.suite;

import dev.vez.benchmarks.BrokerUnderTest;
import dev.vez.client.ConsumeOptions;
import dev.vez.client.Consumer;
import dev.vez.client.VezClient;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Sends messages through their whole life cycle in one queue: publish, delivery and ack. The number
 * of outstanding messages is limited: the next one is sent when another one is acked.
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

  /** Number of messages that are acked. */
  AtomicLong ended() {
    return ended;
  }

  /** Starts a producer for these messages. */
  Feed feed(VezClient client) {
    return Feed.permitted(client, queue, permits);
  }

  /** Starts a consumer for these messages. */
  Consumer consumer(VezClient client, int prefetch) {
    return client.consume(
        queue,
        ConsumeOptions.DEFAULT.withPrefetch(prefetch),
        job -> {
          // A message whose lease was lost is delivered again, but counts once.
          if (job.attempts() == 0) {
            ended.incrementAndGet();
            permits.release();
          }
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
}
