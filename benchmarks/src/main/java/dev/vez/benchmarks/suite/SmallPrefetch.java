package dev.vez.benchmarks.suite;

import dev.vez.benchmarks.BrokerUnderTest;
import dev.vez.benchmarks.suite.report.Figures;
import dev.vez.client.VezClient;
import java.util.List;

/**
 * Whole life cycles with one consumer that holds only a few messages. Slow jobs need this to be
 * scheduled fairly. The rate depends on the time that a few messages take from ack to delivery.
 */
final class SmallPrefetch implements Workload {

  private static final List<Integer> PREFETCH = List.of(1, 10, 100);
  private static final long WARM_UP_MILLIS = 20_000;
  private static final long WINDOW_MILLIS = 5_000;

  @Override
  public String group() {
    return "prefetch";
  }

  @Override
  public List<String> names() {
    return PREFETCH.stream().map(SmallPrefetch::ofLives).toList();
  }

  @Override
  public void run(Bench bench, Figures figures) throws Exception {
    try (BrokerUnderTest broker = bench.startBroker();
        VezClient client = broker.connect()) {
      for (int prefetch : PREFETCH.reversed()) {
        client.declareQueue(ofLives(prefetch));
        figures.perSecond(
            ofLives(prefetch),
            new Lives(ofLives(prefetch)).rate(broker, prefetch, WARM_UP_MILLIS, WINDOW_MILLIS));
      }
    }
  }

  private static String ofLives(int prefetch) {
    return "lives_prefetch_" + prefetch;
  }
}
