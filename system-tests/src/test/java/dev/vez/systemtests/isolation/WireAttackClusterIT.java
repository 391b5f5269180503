package dev.vez.systemtests.isolation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.app.tls.GeneratedSecret;
import dev.vez.client.BrokerAddress;
import dev.vez.systemtests.harness.BrokerSpec;
import dev.vez.systemtests.harness.Bystander;
import dev.vez.systemtests.harness.ClusterMember;
import dev.vez.systemtests.harness.Elapse;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.TestClient;
import dev.vez.systemtests.harness.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * The worst attacks of {@link WireAttackIT} on all nodes of a cluster. No node may lose its
 * leaderships.
 */
@Tag("cluster")
@EnabledOnOs(OS.LINUX)
@Tag("long")
@Tag("rotation-1")
class WireAttackClusterIT {

  private static final Duration START_MAX = Duration.ofMinutes(4);

  @Test
  void shouldKeepItsLeadersWhileClientsAttackEachNode(@TempDir Path folder) {
    BrokerSpec spec =
        BrokerSpec.in(folder)
            .withJvmFlags("-Xmx384m", "-XX:MaxDirectMemorySize=192m")
            .withSettings(
                Map.of(
                    "cluster.secret",
                    '"' + GeneratedSecret.create() + '"',
                    "cluster.election_timeout_ms",
                    "2000"));
    List<RawConnection> attackers = new ArrayList<>();
    try (TestCluster cluster = new TestCluster(spec)) {
      cluster.members().forEach(ClusterMember::start);
      cluster.members().forEach(member -> member.awaitServing(START_MAX));
      cluster.awaitWhole(START_MAX);
      BrokerAddress first = cluster.member(1).process().address();
      WireAttacks.fillConfig(first);
      try (TestClient client = TestClient.of(first)) {
        client.createQueue(NewQueue.named("attacked")).toCompletableFuture().join();
      }
      long term = term(cluster);

      try (Bystander bystander = Bystander.start(first)) {
        for (ClusterMember member : cluster.members()) {
          RawConnection consuming = RawConnection.open(member.process().address());
          RawConnection listing = RawConnection.open(member.process().address());
          attackers.addAll(List.of(consuming, listing));
          WireAttacks.consume(consuming, "attacked");
          WireAttacks.listConfig(listing);
        }
        Elapse.of(Duration.ofSeconds(2));

        // The nodes share the machine with the attackers, so response times are not checked.
        bystander.assertWorking();
      }

      assertThat(cluster.members()).allMatch(member -> member.process().isAlive());
      assertThat(term(cluster)).isEqualTo(term);
    } finally {
      attackers.forEach(RawConnection::close);
    }
  }

  /** Each leader change starts a new term. */
  private static long term(TestCluster cluster) {
    return cluster.statusAt(cluster.member(1)).orElseThrow().getGroup().getTerm();
  }
}
