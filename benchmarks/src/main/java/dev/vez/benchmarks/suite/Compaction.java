package dev.vez.benchmarks.suite;

import dev.vez.benchmarks.BrokerUnderTest;
import dev.vez.benchmarks.Percentiles;
import dev.vez.benchmarks.RawCalls;
import dev.vez.benchmarks.suite.report.Figures;
import dev.vez.client.VezClient;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Effect of RocksDB's compactions on the latency of single calls (99th percentile). Other messages,
 * which are published and consumed at the same time, cause the compactions.
 */
final class Compaction implements Workload {

  private static final long MILLIS = 5_000;
  private static final int OTHERS_IN_FLIGHT = 16;

  @Override
  public String group() {
    return "compaction";
  }

  @Override
  public List<String> names() {
    return List.of("compaction_idle_p99", "compaction_active_p99", "compaction_p99_delta");
  }

  @Override
  public void run(Bench bench, Figures figures) throws Exception {
    try (BrokerUnderTest broker = bench.startBroker();
        VezClient client = broker.connect();
        VezClient others = broker.connect()) {
      client.declareQueue("judged");
      client.declareQueue("others");
      p99(client);
      double idle = p99(client);
      figures.add("compaction_idle_p99", idle, "us");
      AtomicBoolean going = new AtomicBoolean(true);
      CompletableFuture<Void> load =
          CompletableFuture.runAsync(
              () -> {
                try {
                  while (going.get()) {
                    Bench.load(
                        OTHERS_IN_FLIGHT * 64,
                        _ -> RawCalls.enqueue(others, "others", Map.of(), Bench.payload()));
                  }
                } catch (Exception e) {
                  throw new IllegalStateException(e);
                }
              });
      double active;
      try (var _ =
          RawCalls.consume(others, "others", 64, m -> RawCalls.ack(others, "others", m.getId()))) {
        active = p99(client);
      } finally {
        going.set(false);
      }
      load.join();
      figures.add("compaction_active_p99", active, "us");
      figures.add("compaction_p99_delta", active - idle, "us");
    }
  }

  private static double p99(VezClient client) {
    long[] nanos =
        Bench.array(Bench.timesOf(() -> Bench.enqueueNanos(client, "judged", Map.of()), MILLIS));
    return Percentiles.of(nanos).at(0.99) / 1_000.0;
  }
}
