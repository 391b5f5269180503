package dev.vez.benchmarks.suite;

import dev.vez.benchmarks.BrokerUnderTest;
import dev.vez.benchmarks.suite.report.Figures;
import dev.vez.client.Message;
import dev.vez.client.Settings;
import dev.vez.client.VezClient;
import java.util.List;
import java.util.stream.Stream;

/**
 * Publishing over a stream with the field {@code tenant}, compared with a script that reads the
 * tenant from a header. Payloads are small, so that the disk does not hide the difference.
 */
final class TenantField implements Workload {

  private static final List<String> QUEUES = List.of("field", "script");
  private static final String SCRIPT =
      "function on_enqueue(msg) return { fairness_key = msg.headers.tenant } end";
  private static final int TENANTS = 100;
  private static final int PAYLOAD_BYTES = 100;
  private static final int MESSAGES_PER_ROUND = 100_000;
  private static final int WARM_UP_ROUNDS = 5;
  private static final int ROUNDS = 7;

  @Override
  public String group() {
    return "tenants";
  }

  @Override
  public List<String> names() {
    return QUEUES.stream().flatMap(queue -> Stream.of(ofRate(queue), ofProcessor(queue))).toList();
  }

  @Override
  public void run(Bench bench, Figures figures) throws Exception {
    double[][] rates = new double[QUEUES.size()][ROUNDS];
    double[][] micros = new double[QUEUES.size()][ROUNDS];
    try (BrokerUnderTest broker = bench.startBroker();
        VezClient client = broker.connect()) {
      client.declareQueue("field");
      client.declareQueue("script", Settings.of().onEnqueue(SCRIPT));
      // Alternates between both, so that warm-up and disturbances affect them equally.
      for (int round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
        for (int i = 0; i < QUEUES.size(); i++) {
          String queue = QUEUES.get(i);
          long processor = broker.processorNanos();
          long start = System.nanoTime();
          Bench.publish(client, MESSAGES_PER_ROUND, number -> message(queue, number));
          if (round >= 0) {
            rates[i][round] = MESSAGES_PER_ROUND * 1e9 / (System.nanoTime() - start);
            micros[i][round] = (broker.processorNanos() - processor) / 1e3 / MESSAGES_PER_ROUND;
          }
        }
      }
    }
    for (int i = 0; i < QUEUES.size(); i++) {
      figures.perSecond(ofRate(QUEUES.get(i)), Bench.median(rates[i]));
      figures.add(ofProcessor(QUEUES.get(i)), Bench.median(micros[i]), "us/message");
    }
  }

  private static Message message(String queue, int number) {
    Message message = Message.of(queue, Bench.payload().substring(0, PAYLOAD_BYTES));
    String tenant = "tenant-" + number % TENANTS;
    return queue.equals("field") ? message.tenant(tenant) : message.header("tenant", tenant);
  }

  private static String ofRate(String queue) {
    return "tenant_by_" + queue + "_throughput";
  }

  private static String ofProcessor(String queue) {
    return "tenant_by_" + queue + "_server_cpu";
  }
}
