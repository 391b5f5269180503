package dev.vez.benchmarks.suite;

import dev.vez.benchmarks.BrokerUnderTest;
import dev.vez.benchmarks.suite.report.Figures;
import dev.vez.client.Settings;
import dev.vez.client.VezClient;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Throughput of delivering and acking a backlog with few or many tenants, with one consumer. */
final class TenantCardinality implements Workload {

  private static final Map<String, Integer> TENANTS = new LinkedHashMap<>();

  static {
    TENANTS.put("key_cardinality_10_throughput", 10);
    TENANTS.put("key_cardinality_1k_throughput", 1_000);
    TENANTS.put("key_cardinality_10k_throughput", 10_000);
    TENANTS.put("key_cardinality_100k_throughput", 100_000);
    TENANTS.put("key_cardinality_1m_throughput", 1_000_000);
  }

  private static final int MESSAGES_MIN = 20_000;

  @Override
  public String group() {
    return "keys";
  }

  @Override
  public List<String> names() {
    return List.copyOf(TENANTS.keySet());
  }

  @Override
  public void run(Bench bench, Figures figures) throws Exception {
    try (BrokerUnderTest broker = bench.startBroker();
        VezClient client = broker.connect()) {
      measure(broker, client, "warm-up", 10);
      for (Map.Entry<String, Integer> each : TENANTS.entrySet()) {
        figures.perSecond(each.getKey(), measure(broker, client, each.getKey(), each.getValue()));
      }
    }
  }

  private static double measure(BrokerUnderTest broker, VezClient client, String queue, int tenants)
      throws Exception {
    client.declareQueue(queue, Settings.of().onEnqueue(Bench.BY_HEADERS));
    int messages = Math.max(MESSAGES_MIN, tenants);
    Bench.fill(client, queue, messages, i -> Map.of("tenant", "tenant-" + i % tenants));
    return Bench.drain(broker, queue, messages, 1);
  }
}
