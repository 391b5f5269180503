package dev.vez.benchmarks.suite;

import dev.vez.benchmarks.BrokerUnderTest;
import dev.vez.benchmarks.compared.OtherBroker;
import dev.vez.benchmarks.suite.report.Figures;
import dev.vez.cli.demo.LoopbackPorts;
import dev.vez.client.ConsumeOptions;
import dev.vez.client.Consumer;
import dev.vez.client.Message;
import dev.vez.client.VezClient;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The clients for Node.js and Python compared with BullMQ and Celery, whose Redis syncs every
 * write. Runs are interleaved. In each round, a program publishes jobs one at a time, then runs a
 * backlog of no-op jobs at a concurrency of 10, and prints the two rates.
 */
final class Peers implements Workload {

  /** The script gets the name of the product, and the port of its broker. */
  private record Library(
      String name, String interpreter, String script, String product, Requirement requirement) {

    boolean isVez() {
      return product.equals("vez");
    }

    String figure(String figure) {
      return "peers_" + name + "_" + figure;
    }
  }

  private static final List<Library> LIBRARIES =
      List.of(
          new Library("node", "node", "peers.js", "vez", Requirement.NODE),
          new Library("bullmq", "node", "peers.js", "bullmq", Requirement.BULLMQ),
          new Library("python", "python3", "peers.py", "vez", Requirement.PYTHON),
          new Library("celery", "python3", "peers.py", "celery", Requirement.CELERY));

  /** In the order in which a program prints them. */
  private static final List<String> FIGURES = List.of("publish", "jobs");

  private static final String QUEUE = "jobs";
  private static final long WARM_UP_MILLIS = 12_000;
  private static final int ROUNDS = 3;

  @Override
  public String group() {
    return "peers";
  }

  @Override
  public List<String> names() {
    return LIBRARIES.stream().flatMap(Peers::names).toList();
  }

  private static Stream<String> names(Library library) {
    return FIGURES.stream().map(library::figure);
  }

  @Override
  public void run(Bench bench, Figures figures) throws Exception {
    List<Library> libraries = new ArrayList<>();
    for (Library each : LIBRARIES) {
      if (names(each).anyMatch(bench::isWanted)
          && bench.has(each.figure("*"), each.requirement())
          && (each.isVez() || bench.has(each.figure("*"), Requirement.REDIS))) {
        libraries.add(each);
      }
    }
    if (libraries.isEmpty()) {
      return;
    }
    double[][][] rates = new double[libraries.size()][FIGURES.size()][ROUNDS];
    try (BrokerUnderTest broker = bench.startBroker()) {
      warmUp(broker);
      for (int round = 0; round < ROUNDS; round++) {
        for (int i = 0; i < libraries.size(); i++) {
          double[] measured = measure(libraries.get(i), broker, bench);
          for (int figure = 0; figure < FIGURES.size(); figure++) {
            rates[i][figure][round] = measured[figure];
          }
        }
      }
    }
    for (int i = 0; i < libraries.size(); i++) {
      for (int figure = 0; figure < FIGURES.size(); figure++) {
        figures.perSecond(
            libraries.get(i).figure(FIGURES.get(figure)), Bench.median(rates[i][figure]));
      }
    }
  }

  /** Lets the broker compile its code for small requests. */
  private static void warmUp(BrokerUnderTest broker) {
    try (VezClient client = broker.connect()) {
      client.declareQueue(QUEUE);
      client.declareQueue("warm-up");
      try (Consumer _ = client.consume("warm-up", ConsumeOptions.DEFAULT, _ -> {})) {
        for (long end = System.nanoTime() + WARM_UP_MILLIS * 1_000_000; System.nanoTime() < end; ) {
          client.publish(Message.of("warm-up", Bench.payload()));
        }
      }
    }
  }

  private static double[] measure(Library library, BrokerUnderTest broker, Bench bench)
      throws Exception {
    if (library.isVez()) {
      return measure(library, broker.port(), bench);
    }
    int port = LoopbackPorts.free();
    try (OtherBroker _ = OtherBroker.redis(bench.newFolder(), port)) {
      return measure(library, port, bench);
    }
  }

  private static double[] measure(Library library, int port, Bench bench) throws Exception {
    try (Program program =
        bench.start(
            List.of(
                library.interpreter(),
                library.script(),
                library.product(),
                String.valueOf(port)))) {
      return new double[] {
        Double.parseDouble(program.readLine()), Double.parseDouble(program.readLine())
      };
    }
  }
}
