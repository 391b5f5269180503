package dev.vez.benchmarks.suite;

import dev.vez.benchmarks.BrokerUnderTest;
import dev.vez.benchmarks.ClusterUnderTest;
import dev.vez.benchmarks.RawCalls;
import dev.vez.benchmarks.suite.report.Figures;
import dev.vez.client.ProducerOptions;
import dev.vez.client.VezClient;
import dev.vez.protos.vez.v1.GetStatusResponse;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A cluster of three nodes with 1,000 queues: resource usage per node, and the time until a node
 * has caught up after a crash. Also measures catch-up after the node has missed many messages,
 * while more are published.
 */
final class Rejoin implements Workload {

  private static final int QUEUES = 1_000;
  private static final String QUEUE = "missed";
  private static final double LOAD_PER_SECOND = 2_000;

  /**
   * A node has caught up if it is behind by fewer messages than are sent in a quarter of a second.
   */
  private static final double LAG_MAX = LOAD_PER_SECOND / 4;

  @Override
  public String group() {
    return "rejoin";
  }

  @Override
  public List<String> names() {
    return Bench.LIBRARIES.stream()
        .flatMap(
            library ->
                List.of(
                    "cluster_" + library + "_queues_created",
                    "cluster_" + library + "_threads",
                    "cluster_" + library + "_threads_for_1000_queues",
                    "cluster_" + library + "_heap_per_queue",
                    "cluster_" + library + "_restart",
                    "catch_up_" + library + "_messages",
                    "catch_up_" + library + "_time")
                    .stream())
        .toList();
  }

  @Override
  public void run(Bench bench, Figures figures) throws Exception {
    for (String library : bench.libraries(this)) {
      try (ClusterUnderTest cluster = ClusterUnderTest.start(bench.newFolder(), library)) {
        String prefix = "cluster_" + library + "_";
        createQueues(cluster, prefix, figures);
        restart(cluster, prefix, figures);
        cluster.awaitWhole();
        catchUp(cluster, bench.depth(), "catch_up_" + library + "_", figures);
      }
    }
  }

  private static void createQueues(ClusterUnderTest cluster, String prefix, Figures figures)
      throws Exception {
    // The first call initializes things that must not count as the cost of a queue.
    cluster.client(1).declareQueue(QUEUE);
    cluster.awaitWhole();
    BrokerUnderTest node = cluster.node(2);
    long heap = node.heapBytes();
    long threads = node.threads();
    long start = System.nanoTime();
    Bench.load(QUEUES, i -> RawCalls.createQueue(cluster.client(1), "queue-" + i));
    figures.perSecond(prefix + "queues_created", QUEUES * 1e9 / (System.nanoTime() - start));
    cluster.awaitWhole();
    figures.add(prefix + "threads", (double) threads, "");
    figures.add(prefix + "threads_for_1000_queues", (double) (node.threads() - threads), "");
    figures.add(prefix + "heap_per_queue", (node.heapBytes() - heap) / (double) QUEUES, "bytes");
  }

  /**
   * Measures the time from starting a node until it has applied all entries that existed before.
   */
  private static void restart(ClusterUnderTest cluster, String prefix, Figures figures)
      throws Exception {
    int node = ClusterUnderTest.NODES;
    cluster.node(node).kill();
    // Waits for the new leaders first, because the elections after the crash are not part of the
    // restart.
    LogEnd end = endWithout(node, cluster.client(1));
    long start = System.nanoTime();
    cluster.node(node).start();
    // Uses a new connection to the node, because existing clients increase the time between their
    // reconnects.
    try (VezClient back = cluster.node(node).connect()) {
      ClusterUnderTest.awaitStatus(
          "node " + node + " to apply the existing entries",
          back,
          status -> end.isReachedBy(node, status));
    }
    figures.add(prefix + "restart", (System.nanoTime() - start) / 1e6, "ms");
  }

  private static void catchUp(
      ClusterUnderTest cluster, int messages, String prefix, Figures figures) throws Exception {
    int leader = cluster.leaderOf(QUEUE, 1);
    int away = ClusterUnderTest.other(leader);
    VezClient client = cluster.client(leader);
    cluster.node(away).kill();
    AtomicLong accepted = new AtomicLong();
    ProducerOptions options = ProducerOptions.DEFAULT;
    try (Feed _ = Feed.unbounded(client, options, QUEUE, accepted::incrementAndGet)) {
      while (accepted.get() < messages) {
        TimeUnit.MILLISECONDS.sleep(10);
      }
    }
    figures.add(prefix + "messages", (double) accepted.get(), "");
    LogEnd end = endWithout(away, client);
    long start = System.nanoTime();
    try (Feed _ = Feed.paced(client, options, QUEUE, LOAD_PER_SECOND)) {
      cluster.node(away).start();
      try (VezClient back = cluster.node(away).connect()) {
        ClusterUnderTest.awaitStatus(
            "node " + away + " to catch up", back, status -> isLevel(end, away, status, start));
      }
      figures.add(prefix + "time", (System.nanoTime() - start) / 1e9, "s");
    }
  }

  private static boolean isLevel(LogEnd end, int node, GetStatusResponse status, long startNanos) {
    double messagesSince = LOAD_PER_SECOND * (System.nanoTime() - startNanos) / 1e9;
    return status.getGroup().getReplicasCount() == ClusterUnderTest.NODES
        && end.isReachedBy(node, status)
        && end.messagesBehind(node, status, messagesSince) < LAG_MAX;
  }

  /** Waits until there is a leader other than the stopped node. Returns the end of the log. */
  private static LogEnd endWithout(long gone, VezClient other) throws InterruptedException {
    return LogEnd.of(ClusterUnderTest.awaitStatus("leaders", other, status -> isLed(status, gone)));
  }

  private static boolean isLed(GetStatusResponse status, long gone) {
    return status.getGroup().getLeaderNodeId() != 0 && status.getGroup().getLeaderNodeId() != gone;
  }
}
