package dev.vez.benchmarks.suite;

import dev.vez.benchmarks.BrokerUnderTest;
import dev.vez.benchmarks.suite.report.Figures;
import dev.vez.client.VezClient;
import java.util.List;

/**
 * How fast a new broker is ten seconds after its load has begun, compared with one that has run for
 * a minute. The client has run for that minute too, so that only the broker is measured.
 */
final class WarmUp implements Workload {

  private static final String RATIO = "lives_after_10_seconds";
  private static final int PREFETCH = 100;
  private static final long WARM_MILLIS = 60_000;
  private static final long NEW_MILLIS = 8_000;
  private static final long SETTLE_MILLIS = 500;
  private static final long WINDOW_MILLIS = 2_000;
  private static final int ROUNDS = 5;

  @Override
  public String group() {
    return "warm_up";
  }

  @Override
  public List<String> names() {
    return List.of(RATIO);
  }

  @Override
  public void run(Bench bench, Figures figures) throws Exception {
    try (BrokerUnderTest warm = bench.startBroker()) {
      rate(warm, "warm", WARM_MILLIS);
      double[] ratios = new double[ROUNDS];
      for (int i = 0; i < ROUNDS; i++) {
        try (BrokerUnderTest started = bench.startBroker()) {
          ratios[i] = rate(started, "new", NEW_MILLIS);
        }
        ratios[i] /= rate(warm, "warm-" + i, SETTLE_MILLIS);
      }
      figures.add(RATIO, 100 * Bench.median(ratios), "% of the later rate");
    }
  }

  private static double rate(BrokerUnderTest broker, String queue, long warmUpMillis)
      throws InterruptedException {
    try (VezClient client = broker.connect()) {
      client.declareQueue(queue);
    }
    return new Lives(queue).rate(broker, PREFETCH, warmUpMillis, WINDOW_MILLIS);
  }
}
