package dev.vez.systemtests.upgrade;

import static dev.vez.systemtests.harness.Release.BASELINE;
import static dev.vez.systemtests.harness.Release.CURRENT;

import dev.vez.ports.runtime.Rotation;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Follows {@code docs/operations/upgrade.md} from the baseline to this build, under load. */
@Tag("cluster")
final class RollingUpgradeIT {

  @Test
  @Tag("long")
  void shouldUpgradeNodeByNode() {
    MixedCluster.run(
        "upgrade",
        Rotation.choose(List.of("jraft", "ratis")),
        cluster -> {
          cluster.install(CURRENT, 1); // The other nodes now lead all groups.
          cluster.assertNewFeaturesRejected();
          cluster.install(BASELINE, 1);

          cluster.install(CURRENT, 3, 2);
          cluster.lead(2);
          cluster.assertNewFeaturesRejected();
          cluster.install(CURRENT, 1);
          cluster.awaitNewFeatures();
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"jraft", "ratis"})
  @Tag("soak")
  void shouldRollBackUntilTheUpgradeIsFinalized(String consensus) {
    MixedCluster.run(
        "rollback",
        consensus,
        cluster -> {
          cluster.hold(true);
          cluster.installAndCopySnapshots(CURRENT, 1); // From the baseline.
          cluster.lead(2);
          cluster.lead(1);
          cluster.assertNewFeaturesRejected();
          cluster.lead(3);
          cluster.assertNewFeaturesRejected();
          cluster.install(CURRENT, 2, 3);
          cluster.assertNewFeaturesRejected();

          cluster.installAndCopySnapshots(BASELINE, 3); // From the current release.
          cluster.install(BASELINE, 2, 1);

          cluster.install(CURRENT, 1, 2, 3);
          cluster.hold(false);
          cluster.awaitNewFeatures();
          cluster.assertDowngradeRefused(2);
        });
  }
}
