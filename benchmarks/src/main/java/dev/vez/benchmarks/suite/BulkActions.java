package dev.vez.benchmarks.suite;

import dev.vez.benchmarks.BrokerUnderTest;
import dev.vez.benchmarks.Percentiles;
import dev.vez.benchmarks.suite.report.Figures;
import dev.vez.client.Consumer;
import dev.vez.client.ProducerOptions;
import dev.vez.client.RetryAfter;
import dev.vez.client.Settings;
import dev.vez.client.VezClient;
import dev.vez.protos.vez.v1.PauseRequest;
import dev.vez.protos.vez.v1.PurgeMessagesRequest;
import dev.vez.protos.vez.v1.RedriveRequest;
import dev.vez.protos.vez.v1.RetryMessagesRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * How long messages of 50 tenants wait for a worker while a deep backlog of another tenant in their
 * queue is retried, redriven and purged. That tenant is paused meanwhile, so that only the action
 * causes load.
 */
final class BulkActions implements Workload {

  private static final String QUEUE = "hooks";
  private static final String FAILING = "failing";
  private static final int TENANTS = 50;
  private static final double PER_SECOND = 20.0 * TENANTS;
  private static final int WORKERS = 50;
  private static final long WARM_UP_MILLIS = 5_000;

  /** Includes the messages that an action has delayed beyond its end. */
  private static final long AFTERMATH_MILLIS = 500;

  private static final Duration DAY = Duration.ofDays(1);

  @Override
  public String group() {
    return "bulk";
  }

  @Override
  public List<String> names() {
    return Stream.of("retry", "redrive", "purge")
        .flatMap(action -> Stream.of("bulk_" + action + "_others_p99", "bulk_" + action + "_rate"))
        .toList();
  }

  @Override
  public void run(Bench bench, Figures figures) throws Exception {
    try (BrokerUnderTest broker = bench.startBroker();
        VezClient client = broker.connect()) {
      client.declareQueue(QUEUE, Settings.of().onEnqueue(Bench.BY_HEADERS).maxAttempts(2));
      Bench.fill(client, QUEUE, bench.depth(), _ -> Map.of("tenant", FAILING));
      var admin = client.admin().withDeadlineAfter(DAY);
      var retry = RetryMessagesRequest.newBuilder().setQueue(QUEUE).setTenant(FAILING).build();
      var redrive =
          RedriveRequest.newBuilder().setDeadLetterQueue(QUEUE + ".dlq").setTenant(FAILING).build();
      var purge = PurgeMessagesRequest.newBuilder().setQueue(QUEUE).setTenant(FAILING).build();
      Run run = new Run(client, bench.depth(), figures);
      run.failAll();
      run.measure("retry", () -> admin.retryMessages(retry).getRetried());
      run.failAll();
      run.measure("redrive", () -> admin.redrive(redrive).getRedriven());
      run.measure("purge", () -> admin.purgeMessages(purge).getPurged());
    }
  }

  private record Run(VezClient client, int depth, Figures figures) {

    /** Fails one attempt of each message, and then pauses their tenant. */
    void failAll() throws InterruptedException {
      CountDownLatch left = new CountDownLatch(depth);
      pause(Duration.ZERO);
      try (Consumer _ =
          client.consume(
              QUEUE,
              WORKERS,
              job -> {
                if (job.tenant().equals(FAILING)) {
                  left.countDown();
                  throw new RetryAfter(DAY);
                }
              })) {
        if (!left.await(1, TimeUnit.HOURS)) {
          throw new IllegalStateException(left.getCount() + " messages were not delivered");
        }
      }
      pause(DAY);
    }

    private void pause(Duration duration) {
      client
          .admin()
          .pause(
              PauseRequest.newBuilder()
                  .setQueue(QUEUE)
                  .setTenant(FAILING)
                  .setDurationMs(duration.toMillis())
                  .build());
    }

    void measure(String name, LongSupplier action) throws InterruptedException {
      Queue<Long> waits = new ConcurrentLinkedQueue<>();
      try (Consumer _ =
              client.consume(
                  QUEUE,
                  WORKERS,
                  job -> waits.add(System.nanoTime() - Feed.dueNanos(job.payload())));
          Feed _ =
              Feed.paced(
                  client,
                  ProducerOptions.DEFAULT,
                  QUEUE,
                  PER_SECOND,
                  i -> Map.of("tenant", "t" + i % TENANTS))) {
        TimeUnit.MILLISECONDS.sleep(WARM_UP_MILLIS);
        waits.clear();
        long start = System.nanoTime();
        long count = action.getAsLong();
        double perSecond = count * 1e9 / (System.nanoTime() - start);
        if (count != depth) {
          throw new IllegalStateException(
              "The %s has reached %d of %d messages".formatted(name, count, depth));
        }
        TimeUnit.MILLISECONDS.sleep(AFTERMATH_MILLIS);
        figures.micros(
            "bulk_" + name + "_others_p99", Percentiles.of(Bench.array(List.copyOf(waits))), 0.99);
        figures.perSecond("bulk_" + name + "_rate", perSecond);
      }
    }
  }
}
