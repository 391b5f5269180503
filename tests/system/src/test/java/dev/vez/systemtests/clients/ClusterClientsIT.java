package dev.vez.systemtests.clients;

import dev.vez.systemtests.harness.Broker;
import java.util.List;
import org.junit.jupiter.api.Tag;

/** Runs the scenarios with a cluster of three nodes. */
@Tag("clients")
final class ClusterClientsIT extends ClientScenarios {

  @Override
  List<Broker> startBrokers() {
    return brokers.cluster(3).each(node -> node.withTls().withApiKey()).start().nodes();
  }
}
