package dev.vez.benchmarks.suite;

import dev.vez.benchmarks.BrokerUnderTest;
import dev.vez.benchmarks.suite.report.Figures;
import dev.vez.client.ConsumeOptions;
import dev.vez.client.Consumer;
import dev.vez.client.Message;
import dev.vez.client.VezClient;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Publishes and then drains a backlog of one tenant with no, few or many lanes. Payloads are small,
 * so that the disk does not hide the difference. Also compares heap and restart time.
 */
final class LaneCardinality implements Workload {

  private static final int MANY = 100_000;
  private static final List<Integer> LANES = List.of(0, 1, 100, MANY);
  private static final int MESSAGES = 2 * MANY;
  private static final int PAYLOAD_BYTES = 100;
  private static final int PREFETCH = 1_000;
  private static final int ROUNDS = 3;

  @Override
  public String group() {
    return "lanes";
  }

  @Override
  public List<String> names() {
    return Stream.concat(
            LANES.stream()
                .flatMap(lanes -> Stream.of(name(lanes, "throughput"), name(lanes, "server_cpu"))),
            Stream.of(0, MANY)
                .flatMap(lanes -> Stream.of(name(lanes, "heap"), name(lanes, "restart"))))
        .toList();
  }

  @Override
  public void run(Bench bench, Figures figures) throws Exception {
    double[][] rates = new double[LANES.size()][ROUNDS];
    double[][] micros = new double[LANES.size()][ROUNDS];
    try (BrokerUnderTest broker = bench.startBroker();
        VezClient client = broker.connect()) {
      // The cases take turns, so that disturbances affect them equally. Round -1 warms up.
      for (int round = -1; round < ROUNDS; round++) {
        for (int i = 0; i < LANES.size(); i++) {
          long processor = broker.processorNanos();
          long start = System.nanoTime();
          drain(client, fill(client, LANES.get(i)));
          if (round >= 0) {
            rates[i][round] = MESSAGES * 1e9 / (System.nanoTime() - start);
            micros[i][round] = (broker.processorNanos() - processor) / 1e3 / MESSAGES;
          }
        }
      }
    }
    for (int i = 0; i < LANES.size(); i++) {
      figures.perSecond(name(LANES.get(i), "throughput"), Bench.median(rates[i]));
      figures.add(name(LANES.get(i), "server_cpu"), Bench.median(micros[i]), "us/message");
    }

    for (int lanes : List.of(0, MANY)) {
      try (BrokerUnderTest broker = bench.startBroker()) {
        try (VezClient client = broker.connect()) {
          fill(client, lanes);
        }
        figures.add(name(lanes, "heap"), broker.heapBytes() / (double) (1 << 20), "MiB");
        broker.kill();
        figures.add(name(lanes, "restart"), (double) broker.start(), "ms");
      }
    }
  }

  /** Returns the name of the queue. */
  private static String fill(VezClient client, int lanes) {
    String queue = "lanes-" + lanes;
    Message plain = Message.of(queue, Bench.payload().substring(0, PAYLOAD_BYTES));
    client.declareQueue(queue);
    Bench.publish(
        client, MESSAGES, number -> lanes == 0 ? plain : plain.lane("lane-" + number % lanes));
    return queue;
  }

  private static void drain(VezClient client, String queue) throws InterruptedException {
    CountDownLatch left = new CountDownLatch(MESSAGES);
    try (Consumer _ =
        client.consume(
            queue, ConsumeOptions.DEFAULT.withPrefetch(PREFETCH), _ -> left.countDown())) {
      if (!left.await(5, TimeUnit.MINUTES)) {
        throw new IllegalStateException(left.getCount() + " messages were not delivered in time");
      }
    }
  }

  private static String name(int lanes, String figure) {
    return "lanes_" + (lanes == MANY ? "100k" : lanes) + "_" + figure;
  }
}
