package dev.vez.systemtests.damage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.app.config.Config;
import dev.vez.app.server.StartFailure;
import dev.vez.app.server.TestConfig;
import dev.vez.app.server.VezServer;
import dev.vez.app.tls.GeneratedSecret;
import dev.vez.cli.Invocation;
import dev.vez.cli.demo.LoopbackPorts;
import dev.vez.client.BrokerAddress;
import dev.vez.protos.vez.v1.ClusterAdminGrpc;
import dev.vez.protos.vez.v1.ClusterGroup;
import dev.vez.protos.vez.v1.GetStatusRequest;
import dev.vez.protos.vez.v1.GetStatusResponse;
import dev.vez.systemtests.harness.TestClient;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node of a cluster whose data is damaged is rebuilt from its peers, and nothing is lost. */
@Timeout(600)
@Tag("long")
@Tag("rotation-7")
final class ReplicaRepairIT {

  private static final int NODES = 3;
  private static final long REPAIR_NANOS_MAX = TimeUnit.SECONDS.toNanos(120);

  @TempDir private Path folder;
  private final List<Integer> clientPorts = new ArrayList<>();
  private final List<Integer> peerPorts = new ArrayList<>();
  private final List<VezServer> servers = new CopyOnWriteArrayList<>();

  @AfterEach
  void stop() {
    servers.reversed().forEach(VezServer::close);
  }

  /**
   * The first node has formed the cluster, and its configuration names no peers. Their addresses
   * are in the missing store, and in a file beside it.
   */
  @ParameterizedTest
  @CsvSource({"ratis, 1, groups/group-0", "jraft, 3, consensus"})
  void shouldRebuildANodeWhoseDataIsMissing(String library, int node, String missing) {
    shouldRebuildAfter(library, node, data -> DataFolders.delete(data.resolve(missing)));
  }

  @Test
  void shouldRebuildANodeWhoseStoreIsDamaged() {
    shouldRebuildAfter(
        "jraft",
        2,
        data -> {
          DataFolders.flipBit(DataFolders.tables(data).getFirst(), 1_000);
          check(data);
        });
  }

  private void shouldRebuildAfter(String library, int node, Consumer<Path> damage) {
    startAll(library);
    KnownMessages known;
    try (TestClient client = client(2)) {
      known = KnownMessages.fillCluster(client);
    }
    servers.get(node - 1).close();
    damage.accept(folder(node));

    serve(library, node);

    awaitEqualReplicas();
    assertThat(folder(node).resolve("damaged-1")).isDirectory();
    try (TestClient client = client(node)) {
      assertThat(known.missing(client)).isEmpty();
    }
  }

  /** Finds damaged messages before anybody reads them. */
  private static void check(Path data) {
    Invocation.of("store", "check", "--data-dir", data.toString());
  }

  @Test
  @Tag("soak")
  void shouldLoseNothingWhateverIsDamagedOnOneNode() {
    startAll("ratis");
    KnownMessages known;
    try (TestClient client = client(2)) {
      known = KnownMessages.fillCluster(client);
    }
    for (int seed = 0; seed < 20; seed++) {
      int node = 1 + seed % NODES;
      awaitEqualReplicas();
      servers.get(node - 1).close();
      String damage = FileDamage.strike(folder(node), new Random(seed));
      check(folder(node));
      try {
        serve("ratis", node);
        awaitEqualReplicas();
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError("seed " + seed + ", node " + node + ": " + damage, e);
      }
      System.out.println("Repaired node " + node + " after " + damage);
    }
    try (TestClient client = client(1)) {
      assertThat(known.missing(client)).isEmpty();
    }
  }

  /** Starts a node, and starts it again like a service manager if it stops because of damage. */
  private void serve(String library, int node) {
    VezServer server = VezServer.start(config(library, node));
    servers.set(node - 1, server);
    Thread.ofVirtual()
        .start(
            () -> {
              try {
                server.awaitClosed();
              } catch (StartFailure damage) {
                serve(library, node);
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              }
            });
  }

  private void startAll(String library) {
    for (int node = 1; node <= NODES; node++) {
      clientPorts.add(LoopbackPorts.free());
      peerPorts.add(LoopbackPorts.free());
    }
    for (int node = 1; node <= NODES; node++) {
      servers.add(VezServer.start(config(library, node)));
    }
    awaitEqualReplicas();
  }

  /** Waits until all nodes are voters and have the same state. */
  private void awaitEqualReplicas() {
    long start = System.nanoTime();
    String last = "no status";
    while (System.nanoTime() - start < REPAIR_NANOS_MAX) {
      for (int node = 1; node <= NODES; node++) {
        try (TestClient client = client(node)) {
          GetStatusResponse status =
              client
                  .call(
                      ClusterAdminGrpc.getGetStatusMethod(), GetStatusRequest.getDefaultInstance())
                  .toCompletableFuture()
                  .orTimeout(5, TimeUnit.SECONDS)
                  .join();
          if (hasEqualReplicas(status.getGroup())) {
            return;
          }
          last = status.toString();
        } catch (CompletionException notYet) {
          last = notYet.toString();
        }
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(200));
    }
    throw new AssertionError("The replicas are not equal: " + last);
  }

  private static boolean hasEqualReplicas(ClusterGroup group) {
    Set<String> states = new HashSet<>();
    group
        .getReplicasList()
        .forEach(replica -> states.add(replica.getAppliedIndex() + replica.getDigest()));
    return group.getVotersCount() == NODES
        && group.getReplicasCount() == NODES
        && states.size() == 1;
  }

  private TestClient client(int node) {
    return TestClient.of(new BrokerAddress("127.0.0.1", clientPorts.get(node - 1)));
  }

  private final String secret = GeneratedSecret.create();

  private Path folder(int node) {
    return folder.resolve("node-" + node);
  }

  private Config config(String library, int node) {
    String client = "127.0.0.1:" + clientPorts.get(node - 1);
    String peer = "127.0.0.1:" + peerPorts.get(node - 1);
    List<String> settings =
        new ArrayList<>(
            List.of(
                "server.listen_addr=" + client,
                "cluster.enabled=true",
                "cluster.node_id=" + node,
                "cluster.secret=" + secret,
                "cluster.consensus=" + library,
                "cluster.advertise_client_addr=" + client,
                "cluster.advertise_addr=" + peer,
                "cluster.bind_addr=" + peer));
    if (node > 1) {
      settings.add("cluster.peers=127.0.0.1:" + peerPorts.getFirst());
    }
    return TestConfig.with(folder(node), settings.toArray(String[]::new));
  }
}
