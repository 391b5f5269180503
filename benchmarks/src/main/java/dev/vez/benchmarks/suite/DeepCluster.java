package dev.vez.benchmarks.suite;

import dev.vez.benchmarks.ClusterUnderTest;
import dev.vez.benchmarks.RawCalls;
import dev.vez.benchmarks.suite.report.Figures;
import dev.vez.client.ConsumeOptions;
import dev.vez.client.Consumer;
import dev.vez.client.Message;
import dev.vez.client.ProducerOptions;
import dev.vez.client.VezClient;
import dev.vez.protos.fila.v1.FilaAdminGrpc;
import dev.vez.protos.fila.v1.ListQueuesRequest;
import dev.vez.protos.vez.v1.ClusterNode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToIntFunction;

/**
 * A cluster with a backlog of small messages loses its leader, and then a disk. Meanwhile, another
 * queue has a steady load, whose longest time from publish to delivery is the {@code pause}.
 *
 * @param heap of each node
 * @param messages size of the backlog
 */
record DeepCluster(String group, int tenants, String heap, ToIntFunction<Bench> messages)
    implements Workload {

  private static final String BACKLOG = "backlog";
  private static final String LIVE = "live";
  private static final int PAYLOAD_BYTES = 32;
  private static final double LIVE_PER_SECOND = 1_000;
  private static final int MORE_MESSAGES = 500_000;
  private static final int RUN_MAX = 100;
  private static final long SETTLE_MILLIS = 5_000;
  private static final double MB = 1e6;

  /** {@code --depth N} messages of 1,000 tenants. */
  static DeepCluster ofMessages() {
    return new DeepCluster("deep_cluster", 1_000, "1g", Bench::depth);
  }

  /** A million tenants with two messages each. */
  static DeepCluster ofTenants() {
    return new DeepCluster("million_tenants", 1_000_000, "7g", _ -> 2_000_000);
  }

  @Override
  public List<String> names() {
    return Bench.namesPerLibrary(
        group(),
        "publish",
        "heap",
        "disk",
        "restart",
        "restart_pause",
        "snapshot",
        "copy_rate",
        "replace",
        "replace_pause",
        "drain");
  }

  @Override
  public void run(Bench bench, Figures figures) throws Exception {
    var setup = new ClusterUnderTest.Setup(heap, Duration.ZERO, "");
    for (String library : bench.libraries(this)) {
      String prefix = group + "_" + library + "_";
      int backlog = messages.applyAsInt(bench);
      try (ClusterUnderTest cluster =
              ClusterUnderTest.start(
                  bench.newFolder(), library, setup, first -> fill(first, backlog));
          VezClient client = cluster.connect()) {
        publish(client, MORE_MESSAGES, 1); // The new nodes compile their code.
        figures.perSecond(prefix + "publish", publish(client, MORE_MESSAGES, 1));
        cluster.awaitLevel();
        var leader = cluster.node(cluster.leader());
        figures.add(prefix + "heap", leader.heapBytes() / MB, "MB");
        figures.add(prefix + "disk", leader.diskBytes() / MB, "MB");
        disturb(cluster, client, prefix, figures);
        checkDepth(client, backlog + 2L * MORE_MESSAGES);
        figures.perSecond(prefix + "drain", drain(client));
      }
    }
  }

  /** One node alone accepts the backlog sooner than three nodes that share a machine. */
  private void fill(VezClient client, int count) {
    client.declareQueue(BACKLOG);
    client.declareQueue(LIVE);
    publish(client, count, Math.clamp(count / tenants, 1, RUN_MAX));
  }

  /** Returns messages per second. Tenants take turns, with {@code run} messages each. */
  private double publish(VezClient client, int count, int run) {
    long start = System.nanoTime();
    Bench.publish(
        client,
        count,
        i ->
            Message.of(BACKLOG, Bench.payload().substring(0, PAYLOAD_BYTES))
                .tenant("tenant-" + i / run % tenants));
    return count / secondsSince(start);
  }

  private static void disturb(
      ClusterUnderTest cluster, VezClient client, String prefix, Figures figures) throws Exception {
    AtomicLong longestNanos = new AtomicLong();
    try (Consumer _ =
            client.consume(
                LIVE,
                ConsumeOptions.DEFAULT.withPrefetch(1_024),
                job ->
                    longestNanos.accumulateAndGet(
                        System.nanoTime() - Feed.dueNanos(job.payload()), Math::max));
        Feed _ = Feed.paced(client, ProducerOptions.DEFAULT, LIVE, LIVE_PER_SECOND)) {
      TimeUnit.MILLISECONDS.sleep(SETTLE_MILLIS);
      var leader = cluster.node(cluster.leader());
      longestNanos.set(0);
      leader.kill();
      long start = System.nanoTime();
      leader.start();
      cluster.awaitWhole();
      figures.add(prefix + "restart", secondsSince(start), "s");
      TimeUnit.MILLISECONDS.sleep(SETTLE_MILLIS);
      figures.add(prefix + "restart_pause", longestNanos.getAndSet(0) / 1e6, "ms");

      replace(cluster, cluster.leader() == 2 ? 3 : 2, prefix, figures);
      TimeUnit.MILLISECONDS.sleep(SETTLE_MILLIS);
      figures.add(prefix + "replace_pause", longestNanos.get() / 1e6, "ms");
    }
  }

  private static void replace(ClusterUnderTest cluster, int node, String prefix, Figures figures)
      throws Exception {
    long start = System.nanoTime();
    cluster.replace(node);
    AtomicLong bytes = new AtomicLong();
    AtomicLong rate = new AtomicLong();
    ClusterUnderTest.awaitStatus(
        "the new node to catch up",
        cluster.client(1),
        status -> {
          status.getNodesList().stream()
              .map(ClusterNode::getSnapshotCopy)
              .filter(copy -> copy.getCopiedBytes() < copy.getTotalBytes())
              .forEach(
                  copy -> {
                    bytes.set(copy.getTotalBytes());
                    rate.set(copy.getBytesPerSecond());
                  });
          return ClusterUnderTest.isWhole(status);
        });
    cluster.awaitWhole();
    figures.add(prefix + "snapshot", bytes.get() / MB, "MB");
    figures.add(prefix + "copy_rate", rate.get() / MB, "MB/s");
    figures.add(prefix + "replace", secondsSince(start), "s");
  }

  private static void checkDepth(VezClient client, long accepted) {
    long depth =
        RawCalls.call(
                client, FilaAdminGrpc.getListQueuesMethod(), ListQueuesRequest.getDefaultInstance())
            .join()
            .getQueuesList()
            .stream()
            .filter(queue -> queue.getName().equals(BACKLOG))
            .findFirst()
            .orElseThrow()
            .getDepth();
    if (depth != accepted) {
      throw new IllegalStateException("Expected " + accepted + " messages, but found " + depth);
    }
  }

  private static double drain(VezClient client) throws InterruptedException {
    AtomicLong jobs = new AtomicLong();
    try (Consumer _ =
        client.consume(
            BACKLOG, ConsumeOptions.DEFAULT.withPrefetch(1_024), _ -> jobs.incrementAndGet())) {
      return Bench.rate(jobs, SETTLE_MILLIS, SETTLE_MILLIS);
    }
  }

  private static double secondsSince(long startNanos) {
    return (System.nanoTime() - startNanos) / 1e9;
  }
}
