package dev.vez.systemtests.clients;

import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Release;
import java.util.List;

/** Runs the scenarios with the clients of one release and the broker of another. */
abstract class MixedReleaseScenarios extends ClientScenarios {

  private final Release ofClients;
  private final Release ofBroker;

  MixedReleaseScenarios(Release ofClients, Release ofBroker) {
    this.ofClients = ofClients;
    this.ofBroker = ofBroker;
  }

  @Override
  Release clients() {
    return ofClients;
  }

  @Override
  List<Broker> startBrokers() {
    return List.of(
        brokers.create().asProcess().withRelease(ofBroker).withTls().withApiKey().start());
  }
}
