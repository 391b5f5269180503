package dev.vez.benchmarks.suite;

import dev.vez.benchmarks.ClusterUnderTest;
import dev.vez.benchmarks.suite.report.Figures;
import dev.vez.client.Consumer;
import dev.vez.client.ProducerOptions;
import dev.vez.client.VezClient;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Throughput of a producer and a consumer with three nodes, and unnecessary elections meanwhile.
 */
final class Cluster implements Workload {

  private static final long WARM_UP_MILLIS = 20_000;
  private static final long WINDOW_MILLIS = 5_000;

  @Override
  public String group() {
    return "cluster";
  }

  @Override
  public List<String> names() {
    return Bench.namesPerLibrary(
        group(),
        "enqueue_stream",
        "enqueue_stream_forwarded",
        "lifecycle_stream",
        "needless_elections");
  }

  @Override
  public void run(Bench bench, Figures figures) throws Exception {
    for (String library : bench.libraries(this)) {
      try (ClusterUnderTest cluster = ClusterUnderTest.start(bench.newFolder(), library)) {
        cluster.client(1).declareQueue("enqueue");
        cluster.client(1).declareQueue("lifecycle");
        long term = cluster.term();
        int leader = cluster.leaderOf("enqueue", 1);
        figures.perSecond(
            "cluster_" + library + "_enqueue_stream", publishRate(cluster.client(leader)));
        figures.perSecond(
            "cluster_" + library + "_enqueue_stream_forwarded",
            publishRate(cluster.client(ClusterUnderTest.other(leader))));
        figures.perSecond(
            "cluster_" + library + "_lifecycle_stream", lifecycleRate(cluster.client(leader)));
        figures.add(
            "cluster_" + library + "_needless_elections", (double) (cluster.term() - term), "");
      }
    }
  }

  private static double publishRate(VezClient client) throws InterruptedException {
    AtomicLong accepted = new AtomicLong();
    try (Feed _ =
        Feed.unbounded(client, ProducerOptions.DEFAULT, "enqueue", accepted::incrementAndGet)) {
      return Bench.rate(accepted, WARM_UP_MILLIS, WINDOW_MILLIS);
    }
  }

  private static double lifecycleRate(VezClient client) throws InterruptedException {
    Lives lives = new Lives("lifecycle");
    try (Consumer _ = lives.consumer(client, 1_024);
        Feed _ = lives.feed(client)) {
      return Bench.rate(lives.ended(), WARM_UP_MILLIS, WINDOW_MILLIS);
    }
  }
}
