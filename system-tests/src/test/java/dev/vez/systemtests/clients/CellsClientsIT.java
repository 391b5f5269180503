package dev.vez.systemtests.clients;

import dev.vez.systemtests.harness.Broker;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;

/** Runs the scenarios with two cells. The names of the queues spread them over both cells. */
@Tag("clients")
final class CellsClientsIT extends ClientScenarios {

  @Override
  List<Broker> startBrokers() {
    return Stream.generate(() -> brokers.create().withTls().withApiKey().start()).limit(2).toList();
  }

  /** The tenants a, b and c take turns and share limits, which requires one cell. */
  @Override
  String address(List<String> addresses) {
    return "east=%s;west=%s;pin:a=west;pin:b=west;pin:c=west;pin:acme=east"
        .formatted(addresses.get(0), addresses.get(1));
  }
}
