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
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The clients for Node.js and Python compared with BullMQ and Celery, whose Redis syncs every
 * write. A program publishes jobs one at a time, and then runs a backlog of no-op jobs at a
 * concurrency of 10. In each round, it runs with a warm broker, with the peer, and with a new
 * broker. Ratios are taken within a round, because the speed of a machine drifts.
 */
final class Peers implements Workload {

  /** A client and its peer. The script gets "vez" or the peer's name, and the broker's port. */
  private record Pair(
      String client,
      Requirement forClient,
      String peer,
      Requirement forPeer,
      String interpreter,
      String script) {}

  /** Events per second in a whole run, and in its second half. */
  private record Rate(double whole, double warm) {}

  private static final List<Pair> PAIRS =
      List.of(
          new Pair("node", Requirement.NODE, "bullmq", Requirement.BULLMQ, "node", "peers.js"),
          new Pair(
              "python", Requirement.PYTHON, "celery", Requirement.CELERY, "python3", "peers.py"));

  /** In the order in which a program prints them. */
  private static final List<String> FIGURES = List.of("publish", "jobs");

  private static final String QUEUE = "jobs";
  private static final long WARM_UP_MILLIS = 12_000;

  @Override
  public String group() {
    return "peers";
  }

  @Override
  public List<String> names() {
    return PAIRS.stream().flatMap(Peers::names).toList();
  }

  private static Stream<String> names(Pair pair) {
    List<String> names = new ArrayList<>();
    for (String figure : FIGURES) {
      names.add(name(pair.client(), figure));
      names.add(name(pair.peer(), figure));
      for (String broker : List.of(pair.client(), pair.client() + "_new")) {
        Stream.of("_ratio", "_ratio_min", "_ratio_max")
            .forEach(suffix -> names.add(name(broker, figure) + suffix));
      }
    }
    return names.stream();
  }

  private static String name(String subject, String figure) {
    return "peers_" + subject + "_" + figure;
  }

  @Override
  public void run(Bench bench, Figures figures) throws Exception {
    for (Pair pair : PAIRS) {
      String skipped = name(pair.client(), "*") + " and " + name(pair.peer(), "*");
      if (names(pair).anyMatch(bench::isWanted)
          && bench.has(skipped, pair.forClient())
          && bench.has(skipped, pair.forPeer())
          && bench.has(skipped, Requirement.REDIS)) {
        compare(pair, bench, figures);
      }
    }
  }

  private static void compare(Pair pair, Bench bench, Figures figures) throws Exception {
    List<List<Rate>> warmRuns = new ArrayList<>();
    List<List<Rate>> peerRuns = new ArrayList<>();
    List<List<Rate>> newRuns = new ArrayList<>();
    try (BrokerUnderTest warm = bench.startBroker()) {
      warmUp(warm);
      for (int round = 0; round < bench.rounds(); round++) {
        warmRuns.add(measure(pair, warm, bench));
        int port = LoopbackPorts.free();
        try (OtherBroker _ = OtherBroker.redis(bench.newFolder(), port)) {
          peerRuns.add(measure(pair, pair.peer(), port, bench));
        }
        try (BrokerUnderTest started = bench.startBroker()) {
          newRuns.add(measure(pair, started, bench));
        }
      }
    }
    for (int i = 0; i < FIGURES.size(); i++) {
      String figure = FIGURES.get(i);
      double[] vez = column(warmRuns, i, Rate::warm);
      double[] peer = column(peerRuns, i, Rate::warm);
      figures.perSecond(name(pair.client(), figure), Bench.median(vez));
      figures.perSecond(name(pair.peer(), figure), Bench.median(peer));
      addRatio(figures, name(pair.client(), figure), vez, peer);
      addRatio(
          figures,
          name(pair.client() + "_new", figure),
          column(newRuns, i, Rate::whole),
          column(peerRuns, i, Rate::whole));
    }
  }

  private static double[] column(List<List<Rate>> runs, int figure, ToDoubleFunction<Rate> part) {
    return runs.stream().map(run -> run.get(figure)).mapToDouble(part).toArray();
  }

  /** Adds the median and the range of the ratios of all rounds. */
  private static void addRatio(Figures figures, String name, double[] vez, double[] peer) {
    double[] ratios =
        IntStream.range(0, vez.length).mapToDouble(i -> vez[i] / peer[i]).sorted().toArray();
    figures.add(name + "_ratio", Bench.median(ratios), "x");
    figures.add(name + "_ratio_min", ratios[0], "x");
    figures.add(name + "_ratio_max", ratios[ratios.length - 1], "x");
  }

  /** Lets the broker compile its code for small requests. */
  private static void warmUp(BrokerUnderTest broker) {
    try (VezClient client = broker.connect()) {
      client.declareQueue("warm-up");
      try (Consumer _ = client.consume("warm-up", ConsumeOptions.DEFAULT, _ -> {})) {
        for (long end = System.nanoTime() + WARM_UP_MILLIS * 1_000_000; System.nanoTime() < end; ) {
          client.publish(Message.of("warm-up", Bench.payload()));
        }
      }
    }
  }

  private static List<Rate> measure(Pair pair, BrokerUnderTest broker, Bench bench)
      throws Exception {
    try (VezClient client = broker.connect()) {
      client.declareQueue(QUEUE);
    }
    return measure(pair, "vez", broker.port(), bench);
  }

  private static List<Rate> measure(Pair pair, String product, int port, Bench bench)
      throws Exception {
    List<Rate> rates = new ArrayList<>();
    try (Program program =
        bench.start(List.of(pair.interpreter(), pair.script(), product, String.valueOf(port)))) {
      while (rates.size() < FIGURES.size()) {
        double whole = Double.parseDouble(program.readLine());
        rates.add(new Rate(whole, Double.parseDouble(program.readLine())));
      }
    }
    return rates;
  }
}
