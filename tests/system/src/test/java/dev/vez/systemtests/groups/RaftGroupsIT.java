package dev.vez.systemtests.groups;

import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.ExpectErrors;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Raft groups fail over, move and recover independently. */
@EnabledOnOs(OS.LINUX)
class RaftGroupsIT {

  @RegisterExtension final Brokers brokers = new Brokers();

  @Test
  @Tag("ci")
  void shouldFailOverOnlyTheQueuesOfAKilledNode() {
    new QueueFailover(brokers, "ratis", GroupScenario.LIMIT).run();
  }

  @ParameterizedTest
  @ValueSource(strings = {"jraft", "ratis"})
  @Tag("timing")
  void shouldFailOverWithinASecond(String consensus) {
    new QueueFailover(brokers, consensus, Duration.ofSeconds(1)).run();
  }

  @ParameterizedTest
  @ValueSource(strings = {"jraft", "ratis"})
  @Tag("clusters")
  void shouldServeOtherGroupsWhileOneHasNoMajority(String consensus) {
    new LostMajority(brokers, consensus).run();
  }

  @ParameterizedTest
  @ValueSource(strings = {"jraft", "ratis"})
  @Tag("clusters")
  void shouldKeepTheVoteAndTheMessagesOfACrashedSurvivor(String consensus) {
    new CrashedSurvivor(brokers, consensus).run();
  }

  @ParameterizedTest
  @ValueSource(strings = {"jraft", "ratis"})
  @Tag("clusters")
  @ExpectErrors({"Rebuilding this node from its peers", "DamagedStoreException"})
  void shouldLoseNothingWhileReplicasMove(String consensus) {
    new MovingReplicas(brokers, consensus).run();
  }
}
