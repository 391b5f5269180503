package dev.vez.systemtests.clients;

import dev.vez.systemtests.harness.Broker;
import java.util.List;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** Runs the scenarios with a standalone broker, including those that need no other setup. */
@Tag("ci")
final class StandaloneClientsIT extends ClientScenarios {

  @Override
  List<Broker> startBrokers() {
    return List.of(brokers.create().withTls().withApiKey().start());
  }

  @Nested
  final class Keys extends KeyScenarios {
    Keys() {
      super(StandaloneClientsIT.this);
    }
  }

  @Nested
  final class ChainsAndBatches extends ChainAndBatchScenarios {
    ChainsAndBatches() {
      super(StandaloneClientsIT.this);
    }
  }

  @Nested
  final class Payloads extends PayloadScenarios {
    Payloads() {
      super(StandaloneClientsIT.this);
    }
  }

  @Nested
  final class JobTypes extends JobTypeScenarios {
    JobTypes() {
      super(StandaloneClientsIT.this);
    }
  }
}
