package dev.vez.benchmarks.suite;

import dev.vez.benchmarks.BrokerUnderTest;
import dev.vez.benchmarks.compared.OtherBroker;
import dev.vez.benchmarks.suite.report.Figures;
import dev.vez.cli.demo.LoopbackPorts;
import dev.vez.client.VezClient;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/**
 * Jobs that commit with a transaction: the outbox relay and Graphile Worker on one PostgreSQL
 * server.
 */
final class Outbox implements Workload {

  // In the order in which outbox.js prints them.
  private static final List<String> GRAPHILE =
      List.of("outbox_graphile_jobs", "outbox_graphile_p50", "outbox_graphile_p99");
  private static final List<String> VEZ =
      List.of(
          "outbox_vez_jobs",
          "outbox_vez_p50",
          "outbox_vez_p99",
          "outbox_vez_rows",
          "outbox_vez_quiet_max");

  @Override
  public String group() {
    return "outbox";
  }

  @Override
  public List<String> names() {
    return Stream.concat(GRAPHILE.stream(), VEZ.stream()).toList();
  }

  @Override
  public void run(Bench bench, Figures figures) throws Exception {
    for (Requirement each : List.of(Requirement.NODE, Requirement.GRAPHILE, Requirement.POSTGRES)) {
      if (!bench.has("outbox_*", each)) {
        return;
      }
    }
    int port = LoopbackPorts.free();
    String url = "postgres://postgres@127.0.0.1:" + port + "/postgres";
    try (BrokerUnderTest broker = bench.startBroker();
        Program schema = bench.start(relay(broker, "--print-schema"));
        OtherBroker _ = OtherBroker.postgres(bench.newFolder(), port, schema.readAll());
        VezClient client = broker.connect()) {
      client.declareQueue("jobs");
      client.declareQueue("rows");
      measure(bench, figures, GRAPHILE, List.of("node", "outbox.js", "graphile", url));
      String address = "http://127.0.0.1:" + broker.port();
      try (Program _ = bench.start(relay(broker, "--postgres", url, "--addr", address))) {
        measure(
            bench,
            figures,
            VEZ,
            List.of("node", "outbox.js", "vez", url, address, String.valueOf(bench.depth())));
      }
    }
  }

  private static List<String> relay(BrokerUnderTest broker, String... options) {
    List<String> command = broker.vezCommand();
    command.add("relay");
    command.addAll(List.of(options));
    return command;
  }

  private static void measure(
      Bench bench, Figures figures, List<String> names, List<String> command) throws IOException {
    if (names.stream().anyMatch(bench::isWanted)) {
      try (Program program = bench.start(command)) {
        for (String name : names) {
          figures.add(
              name,
              Double.parseDouble(program.readLine()),
              name.matches(".*_(jobs|rows)") ? "/s" : "ms");
        }
      }
    }
  }
}
