package dev.vez.benchmarks.suite;

import dev.vez.benchmarks.BrokerUnderTest;
import dev.vez.benchmarks.ClusterUnderTest;
import dev.vez.benchmarks.Percentiles;
import dev.vez.benchmarks.RawCalls;
import dev.vez.benchmarks.suite.report.Figures;
import dev.vez.cli.cluster.CatchUpTracker;
import dev.vez.client.ConsumeOptions;
import dev.vez.client.Consumer;
import dev.vez.client.Message;
import dev.vez.client.ProducerOptions;
import dev.vez.client.VezClient;
import dev.vez.protos.vez.v1.CreateGroupRequest;
import dev.vez.protos.vez.v1.DeleteGroupRequest;
import dev.vez.protos.vez.v1.DeleteQueueRequest;
import dev.vez.protos.vez.v1.ListGroupsRequest;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * What Raft groups cost and gain. The nodes share one machine, so more nodes cannot raise the
 * throughput. Instead, this measures the CPU time of the busiest node at a constant load.
 */
final class MultiRaft implements Workload {

  private static final int QUEUES = 6;
  private static final int NODES = 6;
  private static final int MESSAGES_PER_QUEUE_AND_SECOND = 200;
  private static final long WARM_UP_MILLIS = 5_000;
  private static final long WINDOW_MILLIS = 5_000;

  /** With the optimizing compiler, six JVMs would spend minutes of CPU time on compiling. */
  private static final ClusterUnderTest.Setup SETUP =
      new ClusterUnderTest.Setup(
          "384m",
          Duration.ZERO,
          "[groups]\nmax = " + QUEUES,
          NODES,
          List.of("-XX:TieredStopAtLevel=1"));

  /** How the queues are divided among groups, and the groups among the first nodes. */
  private record Layout(int groups, int nodes) {

    String groupName(int index) {
      return groups + "-on-" + nodes + "-" + index % groups;
    }

    String queue(int index) {
      return groupName(index) + "." + index;
    }

    /** With a group for each queue, the node is a follower, and relays the calls. */
    int nodeOfClient(int index) {
      return (index + 1) % nodes + 1;
    }
  }

  /** What one node uses without load. */
  private record Idle(
      double cpuMillisPerSecond, double threads, double residentMib, double heapMib) {

    static Idle of(BrokerUnderTest node) throws IOException, InterruptedException {
      double heapMib = node.heapBytes() / (double) (1 << 20);
      TimeUnit.SECONDS.sleep(1);
      long before = node.processorNanos();
      TimeUnit.MILLISECONDS.sleep(WINDOW_MILLIS);
      return new Idle(
          (node.processorNanos() - before) / 1e3 / WINDOW_MILLIS,
          (double) node.threads(),
          (double) node.residentMib(),
          heapMib);
    }
  }

  @Override
  public String group() {
    return "multiraft";
  }

  @Override
  public List<String> names() {
    return Bench.namesPerLibrary(
        group(),
        "cpu_1_on_3",
        "idle_cpu",
        "idle_threads",
        "idle_resident",
        "idle_heap",
        "cpu_6_on_3",
        "cpu_6_on_6",
        "cpu_ratio",
        "failover_p50",
        "failover_max");
  }

  @Override
  public void run(Bench bench, Figures figures) throws Exception {
    for (String library : bench.libraries(this)) {
      try (ClusterUnderTest cluster = ClusterUnderTest.start(bench.newFolder(), library, SETUP)) {
        measure(cluster, group() + "_" + library + "_", bench.rounds(), figures);
      }
    }
  }

  private static void measure(ClusterUnderTest cluster, String prefix, int rounds, Figures figures)
      throws Exception {
    Layout single = create(cluster, new Layout(1, 3));
    figures.add(prefix + "cpu_1_on_3", busiestMicros(cluster, single), "us");
    delete(cluster, single);

    Idle without = Idle.of(cluster.node(2));
    Layout narrow = create(cluster, new Layout(QUEUES, 3));
    Idle with = Idle.of(cluster.node(2));
    figures.add(
        prefix + "idle_cpu",
        (with.cpuMillisPerSecond - without.cpuMillisPerSecond) / QUEUES,
        "ms/s");
    figures.add(prefix + "idle_threads", (with.threads - without.threads) / QUEUES, "");
    figures.add(prefix + "idle_resident", (with.residentMib - without.residentMib) / QUEUES, "MiB");
    figures.add(prefix + "idle_heap", (with.heapMib - without.heapMib) / QUEUES, "MiB");
    double onThree = busiestMicros(cluster, narrow);
    figures.add(prefix + "cpu_6_on_3", onThree, "us");
    delete(cluster, narrow);

    Layout wide = create(cluster, new Layout(QUEUES, NODES));
    double onSix = busiestMicros(cluster, wide);
    figures.add(prefix + "cpu_6_on_6", onSix, "us");
    figures.add(prefix + "cpu_ratio", 100 * onSix / onThree, "%");

    long[] gaps = new long[rounds];
    for (int round = 0; round < rounds; round++) {
      gaps[round] = failOverNanos(cluster, wide.queue(round % QUEUES));
    }
    figures.millis(prefix + "failover_p50", Percentiles.of(gaps), 0.5);
    figures.millis(prefix + "failover_max", Percentiles.of(gaps), 1);
  }

  private static Layout create(ClusterUnderTest cluster, Layout layout)
      throws InterruptedException {
    for (int i = 0; i < layout.groups(); i++) {
      var request =
          CreateGroupRequest.newBuilder()
              .setName(layout.groupName(i))
              .addQueues(layout.groupName(i) + ".*");
      IntStream.range(i, i + 3).forEach(node -> request.addNodes(node % layout.nodes() + 1L));
      RawCalls.call(cluster.client(1), VezAdminGrpc.getCreateGroupMethod(), request.build()).join();
    }
    awaitSync(cluster);
    IntStream.range(0, QUEUES).mapToObj(layout::queue).forEach(cluster.client(1)::declareQueue);
    return layout;
  }

  private static void delete(ClusterUnderTest cluster, Layout layout) {
    for (int i = 0; i < QUEUES; i++) {
      RawCalls.call(
              cluster.client(1),
              VezAdminGrpc.getDeleteQueueMethod(),
              DeleteQueueRequest.newBuilder().setQueue(layout.queue(i)).build())
          .join();
    }
    for (int i = 0; i < layout.groups(); i++) {
      RawCalls.call(
              cluster.client(1),
              VezAdminGrpc.getDeleteGroupMethod(),
              DeleteGroupRequest.newBuilder().setName(layout.groupName(i)).build())
          .join();
    }
  }

  /** Returns the busiest node's CPU time per message that is published, delivered and acked. */
  private static double busiestMicros(ClusterUnderTest cluster, Layout layout)
      throws InterruptedException {
    AtomicLong processed = new AtomicLong();
    List<Consumer> consumers = new ArrayList<>();
    List<Feed> feeds = new ArrayList<>();
    try {
      for (int i = 0; i < QUEUES; i++) {
        VezClient client = cluster.client(layout.nodeOfClient(i));
        consumers.add(
            client.consume(
                layout.queue(i),
                ConsumeOptions.DEFAULT.withPrefetch(256),
                _ -> processed.incrementAndGet()));
        feeds.add(
            Feed.paced(
                client, ProducerOptions.DEFAULT, layout.queue(i), MESSAGES_PER_QUEUE_AND_SECOND));
      }
      TimeUnit.MILLISECONDS.sleep(WARM_UP_MILLIS);
      long[] before =
          IntStream.rangeClosed(1, NODES)
              .mapToLong(node -> cluster.node(node).processorNanos())
              .toArray();
      processed.set(0);
      TimeUnit.MILLISECONDS.sleep(WINDOW_MILLIS);
      long busiest =
          IntStream.rangeClosed(1, NODES)
              .mapToLong(node -> cluster.node(node).processorNanos() - before[node - 1])
              .max()
              .orElseThrow();
      return busiest / 1e3 / processed.get();
    } finally {
      feeds.forEach(Feed::close);
      consumers.forEach(Consumer::close);
    }
  }

  /**
   * Kills the leader of an idle queue, and returns the time until another node accepts a message.
   */
  private static long failOverNanos(ClusterUnderTest cluster, String queue)
      throws IOException, InterruptedException {
    awaitSync(cluster);
    int leader = cluster.leaderOf(queue, 1);
    long gap;
    try (VezClient client = cluster.node(leader % NODES + 1).connect()) {
      client.send(Message.of(queue, Bench.payload())).toCompletableFuture().join();
      long start = System.nanoTime();
      cluster.node(leader).kill();
      client.send(Message.of(queue, Bench.payload())).toCompletableFuture().join();
      gap = System.nanoTime() - start;
    }
    cluster.node(leader).start();
    return gap;
  }

  private static void awaitSync(ClusterUnderTest cluster) throws InterruptedException {
    CatchUpTracker catchUp = new CatchUpTracker();
    VezClient client = cluster.client(1);
    ClusterUnderTest.awaitStatus(
        "all groups to catch up",
        client,
        status ->
            catchUp.isComplete(
                status,
                RawCalls.call(
                        client,
                        VezAdminGrpc.getListGroupsMethod(),
                        ListGroupsRequest.getDefaultInstance())
                    .join()
                    .getGroupsList()));
  }
}
