package dev.vez.adapters.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.impl.Candidacy;
import org.apache.ratis.server.impl.FailedUpdaters;
import org.apache.ratis.server.impl.Followers;
import org.apache.ratis.server.impl.SnapshotReadiness;
import org.apache.ratis.server.impl.Votes;
import org.apache.ratis.server.raftlog.segmented.LogWriters;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.ExitUtils;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The adapter uses internals of Ratis, which can change in any release. These tests make sure that
 * an upgrade is a deliberate step.
 */
class RatisInternalsTest {

  /** The version with which the adapter's workarounds were compared. */
  private static final String CHECKED_VERSION = "3.3.0";

  /** One class from each of Ratis's modules on whose details the adapter depends. */
  @ParameterizedTest
  @ValueSource(classes = {BaseStateMachine.class, ExitUtils.class, RaftServerConfigKeys.class})
  void shouldRunWithTheVersionWhoseInternalsWereChecked(Class<?> ofRatis) {
    assertThat(ofRatis.getPackage().getImplementationVersion())
        .as(
            "Version of the Ratis module with %s. The adapter uses internals of Ratis that were"
                + " checked for %s only. Follow the steps in docs/internals/consensus.md, \"Upgrade Apache"
                + " Ratis\", then change the version in this test.",
            ofRatis.getSimpleName(), CHECKED_VERSION)
        .isEqualTo(CHECKED_VERSION);
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        Candidacy.class,
        FailedUpdaters.class,
        Followers.class,
        LogWriters.class,
        SnapshotReadiness.class,
        Votes.class
      })
  void shouldFindAllPrivateMembers(Class<?> user) {
    assertThatCode(() -> Class.forName(user.getName()))
        .as("Private members of Ratis that %s uses; see docs/internals/consensus.md", user)
        .doesNotThrowAnyException();
  }
}
