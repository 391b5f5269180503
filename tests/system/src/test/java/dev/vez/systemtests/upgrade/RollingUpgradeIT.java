package dev.vez.systemtests.upgrade;

import static dev.vez.systemtests.harness.Release.BASELINE;
import static dev.vez.systemtests.harness.Release.CURRENT;

import dev.vez.systemtests.harness.Brokers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Follows {@code docs/operations/upgrade.md} from the baseline to this build, under load. */
@Tag("baseline")
final class RollingUpgradeIT {

  @RegisterExtension final Brokers brokers = new Brokers();

  @ParameterizedTest
  @ValueSource(strings = {"jraft", "ratis"})
  void shouldUpgradeNodeByNode(String consensus) {
    MixedCluster.run(
        brokers,
        consensus,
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
  void shouldRollBackUntilTheUpgradeIsFinalized(String consensus) {
    MixedCluster.run(
        brokers,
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
