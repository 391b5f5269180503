package dev.vez.benchmarks.suite;

import dev.vez.benchmarks.BrokerUnderTest;
import dev.vez.benchmarks.Percentiles;
import dev.vez.benchmarks.suite.report.Figures;
import dev.vez.client.ConsumeOptions;
import dev.vez.client.Consumer;
import dev.vez.client.Message;
import dev.vez.client.Producer;
import dev.vez.client.ProducerOptions;
import dev.vez.client.Settings;
import dev.vez.client.VezClient;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * How long messages of 50 tenants wait for a worker, before and after a deep backlog of one other
 * tenant is due, all at the same time.
 */
final class DueAtOnce implements Workload {

  private static final String NEWSLETTER = "newsletter";
  private static final int TENANTS = 50;
  private static final double PER_SECOND = 20.0 * TENANTS;

  /** Each message occupies a worker for {@link #WORK_MILLIS}. So they manage 2,000 per second. */
  private static final int WORKERS = 50;

  private static final long WORK_MILLIS = 25;
  private static final long WARM_UP_MILLIS = 20_000;
  private static final long WINDOW_MILLIS = 20_000;

  /** Time for sending a thousand delayed messages while the other tenants send theirs. */
  private static final Duration SENDING_TIME = Duration.ofMillis(60);

  @Override
  public String group() {
    return "due";
  }

  @Override
  public List<String> names() {
    return List.of("due_others_p99_before", "due_others_p99");
  }

  @Override
  public void run(Bench bench, Figures figures) throws Exception {
    List<Long> nanos = new ArrayList<>();
    try (BrokerUnderTest broker = bench.startBroker();
        VezClient client = broker.connect()) {
      client.declareQueue("mail", Settings.of().onEnqueue(Bench.BY_HEADERS));
      try (Consumer _ =
              client.consume(
                  "mail",
                  ConsumeOptions.DEFAULT.withConcurrency(WORKERS),
                  job -> {
                    long now = System.nanoTime();
                    if (!job.tenant().equals(NEWSLETTER)) {
                      synchronized (nanos) {
                        nanos.add(now - Feed.dueNanos(job.payload()));
                      }
                    }
                    TimeUnit.MILLISECONDS.sleep(WORK_MILLIS);
                  });
          Feed _ =
              Feed.paced(
                  client,
                  ProducerOptions.DEFAULT,
                  "mail",
                  PER_SECOND,
                  i -> Map.of("tenant", "t" + i % TENANTS))) {
        TimeUnit.MILLISECONDS.sleep(WARM_UP_MILLIS);
        figures.micros("due_others_p99_before", window(nanos), 0.99);
        Instant due = Instant.now().plus(SENDING_TIME.multipliedBy(bench.depth() / 1_000));
        sendNewsletters(client, bench.depth(), due);
        TimeUnit.NANOSECONDS.sleep(Duration.between(Instant.now(), due).toNanos());
        figures.micros("due_others_p99", window(nanos), 0.99);
      }
    }
  }

  private static Percentiles window(List<Long> nanos) throws InterruptedException {
    synchronized (nanos) {
      nanos.clear();
    }
    TimeUnit.MILLISECONDS.sleep(WINDOW_MILLIS);
    synchronized (nanos) {
      return Percentiles.of(Bench.array(nanos));
    }
  }

  private static void sendNewsletters(VezClient client, int messages, Instant due) {
    try (Producer producer = client.producer(ProducerOptions.DEFAULT)) {
      for (int i = 0; i < messages; i++) {
        var _ =
            producer.send(
                Message.of("mail", Bench.payload()).headers(Map.of("tenant", NEWSLETTER)).at(due));
      }
    }
    if (Instant.now().isAfter(due)) {
      throw new IllegalStateException("The machine is too slow: sending took until " + due);
    }
  }
}
