package dev.vez.systemtests.groups;

import dev.vez.ports.runtime.Rotation;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Raft groups fail over, move and recover independently. A build runs each scenario with one
 * consensus library at most; see {@link Rotation}.
 */
@Tag("cluster")
@EnabledOnOs(OS.LINUX)
class RaftGroupsIT {

  /** Three entries, so that a test that runs in every eighth build gets both libraries. */
  private static final List<String> LIBRARIES = List.of("jraft", "ratis", "jraft");

  @Test
  @Tag("long")
  void shouldFailOverOnlyTheQueuesOfAKilledNode() {
    new QueueFailover(Rotation.choose(LIBRARIES), GroupScenario.ELECTION_TIMEOUT).run();
  }

  @Test
  @Tag("long")
  @Tag("rotation-4")
  void shouldServeOtherGroupsWhileOneHasNoMajority() {
    new LostMajority(Rotation.choose(LIBRARIES)).run();
  }

  @Test
  @Tag("long")
  @Tag("rotation-5")
  void shouldKeepTheVoteAndTheMessagesOfACrashedSurvivor() {
    new CrashedSurvivor(Rotation.choose(LIBRARIES)).run();
  }

  @Test
  @Tag("long")
  @Tag("rotation-7")
  void shouldLoseNothingWhileReplicasMove() {
    new MovingReplicas(Rotation.choose(LIBRARIES)).run();
  }

  @ParameterizedTest
  @ValueSource(strings = {"jraft", "ratis"})
  @Tag("soak")
  void shouldPassAllScenariosAndFailOverWithinASecond(String consensus) {
    new QueueFailover(consensus, Duration.ofSeconds(1)).run();
    new LostMajority(consensus).run();
    new MovingReplicas(consensus).run();
    new CrashedSurvivor(consensus).run();
  }
}
