package dev.vez.systemtests.clients;

import dev.vez.systemtests.harness.BrokerProcess;
import dev.vez.systemtests.harness.Release;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Runs the scenarios with the clients of one release and the broker of another. */
abstract class MixedReleaseScenarios extends ClientScenarios {

  private final Release ofClients;
  private final Release ofBroker;
  private @Nullable BrokerProcess broker;

  MixedReleaseScenarios(Release ofClients, Release ofBroker) {
    this.ofClients = ofClients;
    this.ofBroker = ofBroker;
  }

  @Override
  List<Language> languages() {
    return List.of(Language.values());
  }

  @Override
  Release clients() {
    return ofClients;
  }

  @Override
  List<Integer> startBrokers() {
    broker = startProcess(ofBroker);
    return List.of(broker.address().port());
  }

  @Override
  void stopBrokers() {
    if (broker != null) {
      broker.close();
    }
  }
}
