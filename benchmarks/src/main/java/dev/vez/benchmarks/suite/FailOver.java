package dev.vez.benchmarks.suite;

import dev.vez.benchmarks.ClusterUnderTest;
import dev.vez.benchmarks.Percentiles;
import dev.vez.benchmarks.RawCalls;
import dev.vez.benchmarks.suite.report.Figures;
import dev.vez.client.VezClient;
import dev.vez.protos.vez.v1.ClusterAdminGrpc;
import dev.vez.protos.vez.v1.TransferLeadershipRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * Interruption of publishing in a cluster with three nodes under load, after the leader was killed
 * and during a leadership transfer. In the first case, the producers are connected to the other
 * nodes.
 */
final class FailOver implements Workload {

  private static final String QUEUE = "failover";

  /** Until the JVMs have compiled most of the code. That uses both CPU cores. */
  private static final long WARM_UP_MILLIS = 40_000;

  private static final long LOAD_MILLIS = 2_000;

  @Override
  public String group() {
    return "failover";
  }

  @Override
  public List<String> names() {
    return Bench.LIBRARIES.stream()
        .flatMap(
            library ->
                List.of(
                    "transfer_" + library + "_gap_p50",
                    "transfer_" + library + "_gap_max",
                    "transfer_" + library + "_failed",
                    "failover_" + library + "_gap_p50",
                    "failover_" + library + "_gap_p99",
                    "failover_" + library + "_needless_elections")
                    .stream())
        .toList();
  }

  @Override
  public void run(Bench bench, Figures figures) throws Exception {
    for (String library : bench.libraries(this)) {
      try (ClusterUnderTest cluster = ClusterUnderTest.start(bench.newFolder(), library)) {
        cluster.client(1).declareQueue(QUEUE);
        transfers(cluster, library, bench.rounds(), figures);
        kills(cluster, library, bench.rounds(), figures);
      }
    }
  }

  private static void transfers(
      ClusterUnderTest cluster, String library, int rounds, Figures figures) throws Exception {
    List<Long> gaps = new ArrayList<>();
    long failed = 0;
    List<VezClient> all = List.of(cluster.client(1), cluster.client(2), cluster.client(3));
    try (SteadyLoad load = new SteadyLoad(QUEUE, all)) {
      TimeUnit.MILLISECONDS.sleep(WARM_UP_MILLIS);
      for (int round = 0; round < rounds; round++) {
        int target = ClusterUnderTest.other(cluster.leaderOf(QUEUE, 1));
        load.forgetPauses();
        try {
          RawCalls.call(
                  cluster.client(1),
                  ClusterAdminGrpc.getTransferLeadershipMethod(),
                  TransferLeadershipRequest.newBuilder().setNodeId(target).build())
              .join();
        } catch (CompletionException notKnown) {
          failed++;
          cluster.awaitWhole();
        }
        TimeUnit.MILLISECONDS.sleep(LOAD_MILLIS / 2);
        gaps.add(load.longestPause());
      }
    }
    Percentiles nanos = Percentiles.of(Bench.array(gaps));
    figures.millis("transfer_" + library + "_gap_p50", nanos, 0.5);
    figures.millis("transfer_" + library + "_gap_max", nanos, 1);
    figures.add("transfer_" + library + "_failed", (double) failed, "");
  }

  private static void kills(ClusterUnderTest cluster, String library, int rounds, Figures figures)
      throws Exception {
    List<Long> gaps = new ArrayList<>();
    long needless = 0;
    for (int round = 0; round < rounds; round++) {
      cluster.awaitLevel();
      int leader = cluster.leaderOf(QUEUE, 1);
      int next = ClusterUnderTest.other(leader);
      List<VezClient> staying =
          List.of(cluster.client(next), cluster.client(ClusterUnderTest.other(next)));
      try (SteadyLoad load = new SteadyLoad(QUEUE, staying)) {
        long term = cluster.term();
        TimeUnit.MILLISECONDS.sleep(LOAD_MILLIS);
        needless += cluster.term() - term;
        int killed = cluster.leaderOf(QUEUE, next);
        long start = System.nanoTime();
        cluster.node(killed).kill();
        gaps.add(load.awaitAccepted() - start);
        TimeUnit.MILLISECONDS.sleep(LOAD_MILLIS / 2);
        cluster.node(killed).start();
      }
    }
    Percentiles nanos = Percentiles.of(Bench.array(gaps));
    figures.millis("failover_" + library + "_gap_p50", nanos, 0.5);
    figures.millis("failover_" + library + "_gap_p99", nanos, 0.99);
    figures.add("failover_" + library + "_needless_elections", (double) needless, "");
  }
}
