package dev.vez.systemtests.damage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.vez.app.server.VezServer;
import dev.vez.cli.Invocation;
import dev.vez.systemtests.harness.Attempts;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Cluster;
import dev.vez.systemtests.harness.ExpectErrors;
import dev.vez.systemtests.harness.Folders;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node of a cluster whose data is damaged is rebuilt from its peers, and nothing is lost. */
@Timeout(600)
@ExpectErrors({
  "Rebuilding this node from its peers",
  "has failed and rejects all writes",
  "DamagedStoreException"
})
final class ReplicaRepairIT {

  @RegisterExtension final Brokers brokers = new Brokers();

  /**
   * The first node has formed the cluster, and its configuration names no peers. Their addresses
   * are in the missing store, and in a file beside it.
   */
  @ParameterizedTest
  @CsvSource({"ratis, 1, groups/group-0", "jraft, 3, consensus"})
  @Tag("ci")
  void shouldRebuildANodeWhoseDataIsMissing(String library, int node, String missing) {
    shouldRebuildAfter(library, node, data -> Folders.delete(data.resolve(missing)));
  }

  @Test
  @Tag("ci")
  void shouldRebuildANodeWhoseStoreIsDamaged() {
    shouldRebuildAfter(
        "jraft",
        2,
        data -> {
          DataFolders.flipBit(DataFolders.tables(data).getFirst(), 1_000);
          check(data);
        });
  }

  private void shouldRebuildAfter(String library, int id, Consumer<Path> damage) {
    Cluster cluster = brokers.cluster(3).with("cluster.consensus=" + library).start();
    KnownMessages known = KnownMessages.fillCluster(cluster.node(2).client());
    Broker node = cluster.node(id);
    node.stop();
    damage.accept(node.dataFolder());

    repair(cluster, node);

    assertThat(node.dataFolder().resolve("damaged-1")).isDirectory();
    assertThat(known.missing(node.client())).isEmpty();
  }

  /** Finds damaged messages before anybody reads them. */
  private static void check(Path data) {
    Invocation.of("store", "check", "--data-dir", data.toString());
  }

  @Test
  @Tag("crashes")
  void shouldLoseNothingWhateverIsDamagedOnOneNode() {
    Cluster cluster = brokers.cluster(3).with("cluster.consensus=ratis").start();
    KnownMessages known = KnownMessages.fillCluster(cluster.node(2).client());
    cluster.awaitAgreement();

    for (int seed = 0; seed < 20; seed++) {
      Broker node = cluster.node(1 + seed % 3);
      node.stop();
      String damage = FileDamage.strike(node.dataFolder(), new Random(seed));
      check(node.dataFolder());
      try {
        repair(cluster, node);
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError("seed " + seed + ", node " + node.node() + ": " + damage, e);
      }
      System.out.println("Repaired node " + node.node() + " after " + damage);
    }

    assertThat(known.missing(cluster.node(1).client())).isEmpty();
  }

  /**
   * Starts a node, and waits until all nodes are voters and have the same state. Like a service
   * manager, starts it again if it stops because of damage.
   */
  private static void repair(Cluster cluster, Broker node) {
    VezServer server = node.start().server();
    var stopped =
        CompletableFuture.supplyAsync(
            () -> catchThrowable(server::awaitClosed), Thread::startVirtualThread);
    Attempts.until(
        "node " + node.node() + " to catch up or stop",
        Duration.ofMinutes(3),
        () -> stopped.isDone() || cluster.isInSync());
    if (stopped.isDone()) {
      repair(cluster, node);
    }
  }
}
