package dev.vez.systemtests.clients;

import dev.vez.app.server.VezServer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;

/** Runs the scenarios with two cells. The names of the queues spread them over both cells. */
@Tag("long")
@Tag("rotation-4")
final class CellsClientsIT extends ClientScenarios {

  private final List<VezServer> brokers = new ArrayList<>();

  @Override
  List<Language> languages() {
    return List.of(Language.values());
  }

  @Override
  List<Integer> startBrokers() {
    brokers.add(startBroker("east"));
    brokers.add(startBroker("west"));
    return brokers.stream().map(VezServer::port).toList();
  }

  /** The tenants a, b and c take turns and share limits, which requires one cell. */
  @Override
  String address(List<String> addresses) {
    return "east=%s;west=%s;pin:a=west;pin:b=west;pin:c=west;pin:acme=east"
        .formatted(addresses.get(0), addresses.get(1));
  }

  @Override
  void stopBrokers() {
    brokers.forEach(VezServer::close);
  }
}
