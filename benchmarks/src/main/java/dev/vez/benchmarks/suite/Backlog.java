package dev.vez.benchmarks.suite;

import dev.vez.benchmarks.BrokerUnderTest;
import dev.vez.benchmarks.suite.report.Figures;
import dev.vez.client.VezClient;
import java.util.List;
import java.util.Map;

/**
 * Whole life cycles with one consumer, in an empty queue and behind a deep backlog, whose messages
 * come from the disk. The two runs are interleaved because the speed of a machine varies.
 */
final class Backlog implements Workload {

  private static final String EMPTY = "lives_without_backlog";
  private static final String DEEP = "lives_behind_backlog";
  private static final int PREFETCH = 100;
  private static final long WARM_UP_MILLIS = 20_000;

  /** Until the compactions that the other queue has caused are over. */
  private static final long SETTLE_MILLIS = 2_000;

  /** Long enough to include a compaction of payloads. */
  private static final long WINDOW_MILLIS = 6_000;

  private static final int ROUNDS = 5;

  @Override
  public String group() {
    return "backlog";
  }

  @Override
  public List<String> names() {
    return List.of(EMPTY, DEEP);
  }

  @Override
  public void run(Bench bench, Figures figures) throws Exception {
    try (BrokerUnderTest broker = bench.startBroker();
        VezClient client = broker.connect()) {
      client.declareQueue(DEEP);
      Bench.fill(client, DEEP, bench.depth(), _ -> Map.of());
      double[] deep = new double[ROUNDS];
      double[] empty = new double[ROUNDS];
      for (int i = 0; i < ROUNDS; i++) {
        long warmUpMillis = i == 0 ? WARM_UP_MILLIS : SETTLE_MILLIS;
        deep[i] = new Lives(DEEP).rate(broker, PREFETCH, warmUpMillis, WINDOW_MILLIS);
        client.declareQueue(EMPTY + i);
        empty[i] = new Lives(EMPTY + i).rate(broker, PREFETCH, SETTLE_MILLIS, WINDOW_MILLIS);
      }
      figures.perSecond(EMPTY, Bench.median(empty));
      figures.perSecond(DEEP, Bench.median(deep));
    }
  }
}
