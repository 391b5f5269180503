package dev.vez.benchmarks.suite;

import dev.vez.benchmarks.BrokerUnderTest;
import dev.vez.benchmarks.ClusterUnderTest;
import dev.vez.benchmarks.Percentiles;
import dev.vez.benchmarks.suite.report.Figures;
import dev.vez.client.ConsumeOptions;
import dev.vez.client.Consumer;
import dev.vez.client.ProducerOptions;
import dev.vez.client.VezClient;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Latency from publish to delivery at 500 messages per second, and the CPU time that a message
 * costs all nodes together. At this rate, almost every message has its own log entry.
 */
final class LightLoad implements Workload {

  private static final double PER_SECOND = 500;

  /** Until the JVMs have compiled most of the code. Three nodes need longer than one. */
  private static final long WARM_UP_MILLIS = 60_000;

  private static final long WINDOW_MILLIS = 20_000;

  @Override
  public String group() {
    return "light";
  }

  @Override
  public List<String> names() {
    List<String> names = new ArrayList<>(namesOf("light"));
    Bench.LIBRARIES.forEach(library -> names.addAll(namesOf(ofCluster(library))));
    return names;
  }

  private static List<String> namesOf(String prefix) {
    return List.of(prefix + "_e2e_p50", prefix + "_e2e_p99", prefix + "_entry_cost_us");
  }

  private static String ofCluster(String library) {
    return "light_cluster_" + library;
  }

  @Override
  public void run(Bench bench, Figures figures) throws Exception {
    if (namesOf("light").stream().anyMatch(bench::isWanted)) {
      try (BrokerUnderTest broker = bench.startBroker();
          VezClient client = broker.connect()) {
        client.declareQueue("light");
        measure("light", client, broker::processorNanos, figures);
      }
    }
    for (String library : bench.libraries(this)) {
      try (ClusterUnderTest cluster = ClusterUnderTest.start(bench.newFolder(), library)) {
        cluster.client(1).declareQueue("light");
        measure(
            ofCluster(library),
            cluster.client(cluster.leaderOf("light", 1)),
            cluster::processorNanos,
            figures);
      }
    }
  }

  private static void measure(
      String prefix, VezClient client, LongSupplier processorNanos, Figures figures)
      throws InterruptedException {
    List<Long> nanos = new ArrayList<>();
    try (Consumer _ =
            client.consume(
                "light",
                ConsumeOptions.DEFAULT,
                job -> {
                  long taken = System.nanoTime() - Feed.dueNanos(job.payload());
                  synchronized (nanos) {
                    nanos.add(taken);
                  }
                });
        Feed _ = Feed.paced(client, ProducerOptions.DEFAULT, "light", PER_SECOND)) {
      TimeUnit.MILLISECONDS.sleep(WARM_UP_MILLIS);
      synchronized (nanos) {
        nanos.clear();
      }
      long before = processorNanos.getAsLong();
      TimeUnit.MILLISECONDS.sleep(WINDOW_MILLIS);
      long used = processorNanos.getAsLong() - before;
      Percentiles latencies;
      synchronized (nanos) {
        latencies = Percentiles.of(Bench.array(nanos));
        figures.micros(prefix + "_e2e_p50", latencies, 0.5);
        figures.micros(prefix + "_e2e_p99", latencies, 0.99);
        figures.add(prefix + "_entry_cost_us", used / 1e3 / nanos.size(), "us");
      }
    }
  }
}
