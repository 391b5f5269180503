package dev.vez.benchmarks.suite;

import dev.vez.client.ConsumeOptions;
import dev.vez.client.Consumer;
import dev.vez.client.Message;
import dev.vez.client.VezClient;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Jobs of 100 bytes in one queue, which run at a concurrency of 10. */
record SmallJobs(VezClient client, String queue) {

  private static final int PAYLOAD_BYTES = 100;
  private static final int JOBS_PER_CALL = 1_000;
  private static final int CONCURRENCY = 10;
  private static final int TIMEOUT_SECONDS = 120;

  static SmallJobs declare(VezClient client, String queue) {
    client.declareQueue(queue);
    return new SmallJobs(client, queue);
  }

  /** Publishes jobs for some time, and awaits each one. Returns their number. */
  int publishSingly(long millis) {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    int jobs = 0;
    for (; System.nanoTime() < end; jobs++) {
      client.publish(message());
    }
    return jobs;
  }

  /** Publishes jobs in bulk, each with the options that a function adds. */
  void publishAll(int jobs, UnaryOperator<Message> options) {
    for (int left = jobs; left > 0; left -= JOBS_PER_CALL) {
      client.publishAll(
          Stream.generate(this::message)
              .limit(Math.min(left, JOBS_PER_CALL))
              .map(options)
              .toList());
    }
  }

  /**
   * Runs jobs with a no-op handler, and waits for their acks. Returns jobs per second.
   *
   * @param prefetch as for {@link ConsumeOptions#withPrefetch}
   */
  double run(int jobs, int prefetch) throws InterruptedException {
    CountDownLatch left = new CountDownLatch(jobs);
    long start = System.nanoTime();
    try (Consumer _ =
        client.consume(
            queue,
            ConsumeOptions.DEFAULT.withConcurrency(CONCURRENCY).withPrefetch(prefetch),
            _ -> left.countDown())) {
      if (!left.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        throw new IllegalStateException("Timed out waiting for " + left.getCount() + " jobs");
      }
      return jobs * 1e9 / (System.nanoTime() - start);
    }
  }

  private Message message() {
    return Message.of(queue, Bench.payload().substring(0, PAYLOAD_BYTES));
  }
}
