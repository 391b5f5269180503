package dev.vez.systemtests.isolation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Bystander;
import dev.vez.systemtests.harness.Cluster;
import dev.vez.systemtests.harness.Elapse;
import dev.vez.systemtests.harness.NewQueue;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The worst attacks of {@link WireAttackIT} on all nodes of a cluster. No node may lose its
 * leaderships.
 */
@EnabledOnOs(OS.LINUX)
@Tag("timing")
class WireAttackClusterIT {

  @RegisterExtension final Brokers brokers = new Brokers();

  @Test
  void shouldKeepItsLeadersWhileClientsAttackEachNode() {
    Cluster cluster =
        brokers
            .cluster(3)
            .asProcesses("-Xmx384m", "-XX:MaxDirectMemorySize=192m")
            .with("cluster.election_timeout_ms=2000")
            .start();
    Broker first = cluster.node(1);
    WireAttacks.fillConfig(first.client());
    first.client().createQueue(NewQueue.named("attacked")).toCompletableFuture().join();
    long term = term(cluster);

    try (Bystander bystander = Bystander.start(first)) {
      for (Broker node : cluster.nodes()) {
        WireAttacks.consume(brokers.closeLater(RawConnection.open(node.address())), "attacked");
        WireAttacks.listConfig(brokers.closeLater(RawConnection.open(node.address())));
      }
      Elapse.of(Duration.ofSeconds(2));

      // The nodes share the machine with the attackers, so response times are not checked.
      bystander.assertWorking();
    }

    assertThat(cluster.nodes()).allMatch(Broker::isUp);
    assertThat(term(cluster)).isEqualTo(term);
  }

  /** Each leader change starts a new term. */
  private static long term(Cluster cluster) {
    return cluster.statusAt(cluster.node(1)).orElseThrow().getGroup().getTerm();
  }
}
