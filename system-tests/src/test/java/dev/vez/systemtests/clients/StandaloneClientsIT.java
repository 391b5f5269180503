package dev.vez.systemtests.clients;

import dev.vez.app.server.VezServer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** Runs the scenarios with a standalone broker, including those that need no other setup. */
@Tag("long")
final class StandaloneClientsIT extends ClientScenarios {

  private @Nullable VezServer broker;

  @Override
  List<Language> languages() {
    return List.of(Language.values());
  }

  @Override
  List<Integer> startBrokers() {
    broker = startBroker("broker");
    return List.of(broker.port());
  }

  @Override
  void stopBrokers() {
    if (broker != null) {
      broker.close();
    }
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
  final class JobTypes extends JobTypeScenarios {
    JobTypes() {
      super(StandaloneClientsIT.this);
    }
  }
}
