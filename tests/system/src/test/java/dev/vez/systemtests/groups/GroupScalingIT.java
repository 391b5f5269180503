package dev.vez.systemtests.groups;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.client.ClientOptions;
import dev.vez.client.Message;
import dev.vez.client.Settings;
import dev.vez.client.VezClient;
import dev.vez.systemtests.harness.Attempts;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Cluster;
import dev.vez.systemtests.harness.Elapse;
import dev.vez.systemtests.harness.RaftGroups;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Measures six Raft groups on three nodes and on six. A costly script makes the leaders the
 * bottleneck, and CPU quotas stand in for a machine for each node. Quotas need root and cgroup v1;
 * otherwise, the test compares the CPU time that the busiest node needs per message.
 */
@Tag("timing")
@Timeout(900)
final class GroupScalingIT {

  /** Ideally, twice the nodes give 2. If the new nodes did no work, the gain would be 1. */
  private static final double GAIN_MIN = 1.5;

  private static final Path CGROUPS = Path.of("/sys/fs/cgroup/cpu");
  private static final boolean HAS_QUOTAS = Files.isWritable(CGROUPS.resolve("cpu.cfs_quota_us"));

  /** 15 % of a core, in microseconds of each 100 ms. */
  private static final String QUOTA = "15000";

  /** 100 times the default weight, so that a node gets its quota even if other programs run. */
  private static final String WEIGHT = "102400";

  private static final Duration WARM_UP = Duration.ofSeconds(15);
  private static final Duration ROUND = Duration.ofSeconds(Long.getLong("vez.scaling.seconds", 60));

  /** Each queue has a group of the same name. */
  private static final List<String> QUEUES = List.of("a", "b", "c", "d", "e", "f");

  /**
   * Divisible among three nodes and six. With more callers, the smaller cluster would get larger
   * requests, which cost less per message.
   */
  private static final int CALLERS_PER_QUEUE = 6;

  private static final int TENANTS = 10_000;

  /** Costs several times as much as relaying and replicating a message. */
  private static final String SCRIPT =
      """
      function on_enqueue(msg)
        local sum = 0
        for i = 1, 400000 do sum = sum + i % 7 end
        return { fairness_key = msg.tenant }
      end
      """;

  /** Accepted messages per second, and the CPU milliseconds per second of each node. */
  private record Result(double perSecond, List<Long> cpuMillis) {
    double busiestCpuMillisPerMessage() {
      return Collections.max(cpuMillis) / perSecond;
    }
  }

  @RegisterExtension final Brokers brokers = new Brokers();

  @Test
  void shouldAcceptMoreWithMoreNodes() throws IOException {
    Result three = measureClusterOf(3);
    Result six = measureClusterOf(6);

    double gain =
        HAS_QUOTAS
            ? six.perSecond() / three.perSecond()
            : three.busiestCpuMillisPerMessage() / six.busiestCpuMillisPerMessage();
    System.out.printf(
        "Gain: %.2f; quotas: %s; three nodes: %s; six nodes: %s%n", gain, HAS_QUOTAS, three, six);
    assertThat(gain).isGreaterThan(GAIN_MIN);
  }

  private Result measureClusterOf(int size) throws IOException {
    Cluster cluster =
        brokers
            .cluster(size)
            .asProcesses("-Xmx320m", "-XX:+UseSerialGC")
            .with(
                "cluster.election_timeout_ms=" + GroupScenario.ELECTION_TIMEOUT.toMillis(),
                "groups.max=" + QUEUES.size(),
                "lua.default_timeout_ms=100")
            .start();
    List<Broker> nodes = cluster.nodes();
    List<Path> cgroups = new ArrayList<>();
    try {
      createQueues(cluster);
      var _ = measure(nodes, WARM_UP); // Java compiles the code.
      if (HAS_QUOTAS) {
        for (Broker node : nodes) {
          String pid = Long.toString(node.process().pid());
          Path cgroup = Files.createDirectory(CGROUPS.resolve("vez-node-" + pid));
          cgroups.add(cgroup);
          Files.writeString(cgroup.resolve("cpu.cfs_quota_us"), QUOTA);
          Files.writeString(cgroup.resolve("cpu.shares"), WEIGHT);
          Files.writeString(cgroup.resolve("cgroup.procs"), pid);
        }
      }
      return measure(nodes, ROUND);
    } finally {
      nodes.forEach(Broker::kill);
      for (Path cgroup : cgroups) {
        Files.delete(cgroup);
      }
    }
  }

  /** Gives all nodes the same number of replicas and of leaders. */
  private static void createQueues(Cluster cluster) {
    RaftGroups groups = new RaftGroups(cluster);
    long size = cluster.nodes().size();
    for (int i = 0; i < QUEUES.size(); i++) {
      String queue = QUEUES.get(i);
      groups.create(queue, queue, i % size + 1, (i + 1) % size + 1, (i + 2) % size + 1);
    }
    groups.awaitWhole();
    Attempts.until(
        "each group to have its preferred leader",
        GroupScenario.LIMIT,
        () ->
            groups.list().stream()
                .allMatch(it -> it.getRaft().getLeaderNodeId() == it.getNodes(0)));
    VezClient client = cluster.node(1).client().vez();
    QUEUES.forEach(queue -> client.declareQueue(queue, Settings.of().onEnqueue(SCRIPT)));
  }

  /** Publishes to every queue through every node, so most calls are relayed, as in production. */
  private static Result measure(List<Broker> nodes, Duration duration) {
    List<VezClient> clients =
        nodes.stream().map(node -> VezClient.of(node.address(), ClientOptions.DEFAULT)).toList();
    AtomicBoolean isOver = new AtomicBoolean();
    AtomicLong accepted = new AtomicLong();
    List<CompletableFuture<Void>> callers = new ArrayList<>();
    for (String queue : QUEUES) {
      for (int i = 0; i < CALLERS_PER_QUEUE; i++) {
        VezClient client = clients.get(i % clients.size());
        Runnable caller =
            () -> {
              while (!isOver.get()) {
                client.publish(Message.of(queue, "job").tenant("t" + accepted.get() % TENANTS));
                accepted.incrementAndGet();
              }
            };
        callers.add(CompletableFuture.runAsync(caller, Thread::startVirtualThread));
      }
    }
    try {
      Elapse.of(Duration.ofSeconds(5)); // The callers connect.
      return observe(nodes, accepted, duration);
    } finally {
      isOver.set(true);
      callers.forEach(CompletableFuture::join);
      clients.forEach(VezClient::close);
    }
  }

  private static Result observe(List<Broker> nodes, AtomicLong accepted, Duration duration) {
    long[] cpuBefore = nodes.stream().mapToLong(GroupScalingIT::cpuMillis).toArray();
    long acceptedBefore = accepted.get();
    long start = System.nanoTime();
    Elapse.of(duration);
    long messages = accepted.get() - acceptedBefore;
    double seconds = (System.nanoTime() - start) / 1e9;
    assertThat(messages).as("accepted messages").isPositive();
    return new Result(
        messages / seconds,
        IntStream.range(0, nodes.size())
            .mapToObj(i -> Math.round((cpuMillis(nodes.get(i)) - cpuBefore[i]) / seconds))
            .toList());
  }

  private static long cpuMillis(Broker node) {
    ProcessHandle process = ProcessHandle.of(node.process().pid()).orElseThrow();
    return process.info().totalCpuDuration().orElseThrow().toMillis();
  }
}
