package dev.vez.systemtests.server;

import static dev.vez.systemtests.server.BackupSteps.assertHasJobs;
import static dev.vez.systemtests.server.BackupSteps.errorOf;
import static dev.vez.systemtests.server.BackupSteps.outputOf;
import static dev.vez.systemtests.server.BackupSteps.vez;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.client.Message;
import dev.vez.client.VezClient;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Cluster;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The last node of a cluster becomes a standalone broker, but only on explicit request. */
@Tag("ci")
final class LostClusterIT {

  private static final int JOBS = 20;

  @RegisterExtension final Brokers brokers = new Brokers();

  @Test
  void shouldSalvageTheLastNodeAndSayUpToWhichTime() {
    Cluster cluster = brokers.cluster(3).start();
    Broker last = cluster.awaitLeader();
    Instant before = Instant.now();
    VezClient client = last.client().vez();
    client.declareQueue("jobs");
    Jobs.numbers(0, JOBS).forEach(number -> client.publish(Message.of("jobs", number)));
    cluster.awaitAgreement();
    cluster.others(last.node()).forEach(Broker::stop);
    last.stop();

    Cluster next = brokers.cluster(1).with("cluster.node_id=4");
    Path from = last.dataFolder();
    Path to = next.node(1).dataFolder();
    assertThat(errorOf(vez("store", "salvage", "--data-dir", from, "--to", to)))
        .contains("replace this node", "--cluster-is-lost");
    assertThat(to).doesNotExist();
    String output =
        outputOf(vez("store", "salvage", "--data-dir", from, "--to", to, "--cluster-is-lost"));

    assertThat(output).contains("(queues: 2, messages: 20)").doesNotContain("everything");
    Instant complete =
        Instant.parse(output.replaceFirst("(?s).*complete up to (\\S+)\\.\n.*", "$1"));
    assertThat(complete).isBetween(before.minusSeconds(1), Instant.now());
    assertHasJobs(to, JOBS);
    // The old members are forgotten, so it can found a new cluster.
    Broker founder = next.node(1).start();
    assertThat(next.awaitStatus(founder, "a member", it -> it.getNodesCount() > 0).getNodesCount())
        .isOne();
  }
}
