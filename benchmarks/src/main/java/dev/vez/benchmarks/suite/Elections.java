package dev.vez.benchmarks.suite;

import dev.vez.benchmarks.ClusterUnderTest;
import dev.vez.benchmarks.suite.report.Figures;
import dev.vez.client.Consumer;
import dev.vez.client.VezClient;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Counts unnecessary elections of a cluster during several minutes of full load. Use it to find the
 * shortest election timeout without such elections.
 */
final class Elections implements Workload {

  private static final String QUEUE = "lifecycle";
  private static final int PREFETCH = 1_024;

  @Override
  public String group() {
    return "elections";
  }

  @Override
  public List<String> names() {
    return Bench.LIBRARIES.stream()
        .flatMap(
            library ->
                List.of("elections_" + library + "_needless", "elections_" + library + "_lifecycle")
                    .stream())
        .toList();
  }

  @Override
  public void run(Bench bench, Figures figures) throws Exception {
    for (String library : bench.libraries(this)) {
      try (ClusterUnderTest cluster = ClusterUnderTest.start(bench.newFolder(), library)) {
        cluster.client(1).declareQueue(QUEUE);
        long term = cluster.term();
        VezClient client = cluster.client(cluster.leaderOf(QUEUE, 1));
        Lives lives = new Lives(QUEUE);
        try (Consumer _ = lives.consumer(client, PREFETCH);
            Feed _ = lives.feed(client)) {
          figures.perSecond(
              "elections_" + library + "_lifecycle",
              Bench.rate(lives.ended(), 0, TimeUnit.MINUTES.toMillis(bench.minutes())));
        }
        figures.add("elections_" + library + "_needless", (double) (cluster.term() - term), "");
      }
    }
  }
}
