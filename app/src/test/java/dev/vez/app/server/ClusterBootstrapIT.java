package dev.vez.app.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.vez.adapters.grpc.peers.GrpcPeerTransport;
import dev.vez.adapters.rocksdb.database.Durability;
import dev.vez.adapters.rocksdb.database.RocksDbOptions;
import dev.vez.app.config.Config;
import dev.vez.app.runtime.CurrentVersion;
import dev.vez.app.tls.GeneratedSecret;
import dev.vez.app.tls.NodeCertificate;
import dev.vez.client.BrokerAddress;
import dev.vez.client.ClientOptions;
import dev.vez.client.VezClient;
import dev.vez.domain.message.Bytes;
import dev.vez.engine.cluster.peer.ClusterSetup;
import dev.vez.ports.peers.InMemoryNetwork;
import dev.vez.ports.peers.PeerService;
import dev.vez.ports.peers.ProgramVersion;
import dev.vez.ports.peers.ReservedPorts;
import dev.vez.ports.runtime.Conditions;
import dev.vez.protos.vez.v1.ClusterAdminGrpc;
import dev.vez.protos.vez.v1.GetStatusRequest;
import io.grpc.Channel;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The identity stored in a data folder takes precedence over later changes of the configuration.
 */
final class ClusterBootstrapIT {

  @TempDir private Path folder;

  @Test
  void shouldFindItsPlaceAgain() {
    ClusterSetup formed = establish("node_id=1", "consensus=jraft");

    assertThat(establish("node_id=1", "consensus=jraft")).isEqualTo(formed);
  }

  /** The other library would not find the log, so the node would seem to have lost its data. */
  @Test
  void shouldRefuseAnotherLibrary() {
    establish("node_id=1", "consensus=ratis");

    assertThatThrownBy(() -> establish("node_id=1", "consensus=jraft"))
        .isInstanceOf(StartFailure.class)
        .hasMessage(
            "the data folder %s was created with cluster.consensus = ratis, but it is now jraft; the"
                + " consensus library of a cluster cannot be changed",
            folder);
  }

  @Test
  void shouldRefuseAnotherNumber() {
    establish("node_id=1");

    assertThatThrownBy(() -> establish("node_id=2"))
        .isInstanceOf(StartFailure.class)
        .hasMessage("the data folder %s belongs to node 1, but cluster.node_id is 2", folder);
  }

  /** Otherwise, an unmounted disk would become an empty cluster. */
  @Test
  void shouldNotFormAClusterWithoutTheStoreOfTheStandaloneNode() throws IOException {
    try (DataFolder opened = DataFolder.open(folder)) {
      opened.openStores(RocksDbOptions.withDefaults(Durability.WAL)).close();
      Files.move(opened.groups(), folder.resolve("elsewhere"));
    }

    assertThatThrownBy(() -> establish("node_id=1"))
        .isInstanceOf(StartFailure.class)
        .hasMessageContaining("is missing");
    assertThat(folder.resolve("identity")).doesNotExist();
  }

  /** The identity decides whether the change to a cluster has taken effect before a crash. */
  @Test
  void shouldCompleteOrRevertAnInterruptedChangeToACluster() throws IOException {
    Files.createDirectories(folder.resolve("consensus.new"));
    establish("node_id=1");
    assertThat(folder.resolve("consensus.new")).doesNotExist();
    assertThat(folder.resolve("consensus")).doesNotExist();

    Files.createDirectories(folder.resolve("consensus.new"));
    establish("node_id=1");
    assertThat(folder.resolve("consensus.new")).doesNotExist();
    assertThat(folder.resolve("consensus")).exists();
  }

  /** Once it has left, there is no way back: the other nodes have removed its replicas. */
  @Test
  void shouldNotLeaveTheClusterIfADamagedNodeHasNoSpaceForACopy() throws IOException {
    establish("node_id=1");
    InMemoryNetwork network = new InMemoryNetwork(Runnable::run);
    AtomicInteger requests = new AtomicInteger();
    network.serve("n2:5556", new CountingPeer(requests));
    try (DataFolder opened = DataFolder.open(folder);
        var peers = network.peersOf(1, "n1:5556")) {
      opened.saveMembers(List.of("n1:5556", "n2:5556"));
      Path store = Files.createDirectories(opened.groups()).resolve("large");
      try (RandomAccessFile sparse = new RandomAccessFile(store.toFile(), "rw")) {
        sparse.setLength(Files.getFileStore(folder).getUsableSpace() + (1L << 30));
      }
      ClusterBootstrap bootstrap = new ClusterBootstrap(opened, config("node_id=1"), peers);

      assertThatThrownBy(() -> bootstrap.leaveWithDamage(new StartFailure("a file is missing")))
          .isInstanceOf(StartFailure.class)
          .hasMessageMatching(
              "a file is missing\nRebuilding this node needs \\d+ MiB of free disk space, but only"
                  + " \\d+ MiB are available");
      assertThat(requests).hasValue(0);
      assertThat(store).exists();
    }
  }

  @Test
  @Timeout(60)
  @Tag("ci")
  void shouldNotJoinAClusterOfAnotherVersion() {
    String secret = GeneratedSecret.create();
    String address = "127.0.0.1:" + ReservedPorts.reserve();
    Config founder =
        TestConfig.with(
            folder.resolve("1"),
            "cluster.enabled=true",
            "cluster.secret=" + secret,
            "cluster.bind_addr=" + address,
            "cluster.advertise_client_addr=127.0.0.1:5555");
    ProgramVersion other = new ProgramVersion("vez 9.9.9", 98, 99);
    try (VezServer server = VezServer.start(founder);
        VezClient client =
            VezClient.of(
                List.of(BrokerAddress.parse("127.0.0.1:" + server.port())), ClientOptions.DEFAULT);
        DataFolder opened = DataFolder.open(folder.resolve("2"));
        var peers =
            new GrpcPeerTransport(
                NodeCertificate.derive(2, GeneratedSecret.parse(secret), Optional.empty()),
                other)) {
      ClusterBootstrap joining =
          new ClusterBootstrap(opened, config("node_id=2", "peers=" + address), peers);

      assertThatThrownBy(joining::establish)
          .isInstanceOf(StartFailure.class)
          .hasMessageContainingAll(
              "rejected this node", "vez 9.9.9", CurrentVersion.VERSION.describe());
      var admin = ClusterAdminGrpc.newBlockingStub(client.unwrap(Channel.class));
      Supplier<String> status =
          () -> admin.getStatus(GetStatusRequest.getDefaultInstance()).toString();
      // The founder adds itself to the members only after its start.
      Conditions.await(() -> status.get().contains(address));
      assertThat(status.get()).doesNotContain("n1:5556");
    }
  }

  /** Another node, which counts the requests that it gets. */
  private record CountingPeer(AtomicInteger requests) implements PeerService {

    @Override
    public CompletionStage<Bytes> asked(long caller, Bytes question) {
      requests.incrementAndGet();
      return CompletableFuture.failedFuture(new IllegalStateException("Expected no request"));
    }
  }

  private ClusterSetup establish(String... settings) {
    try (DataFolder opened = DataFolder.open(folder);
        var peers = new InMemoryNetwork(Runnable::run).peersOf(1, "n1:5556")) {
      return new ClusterBootstrap(opened, config(settings), peers).establish();
    }
  }

  private Config config(String... settings) {
    String[] all =
        Stream.concat(
                Stream.of(
                    "enabled=true",
                    "secret=" + GeneratedSecret.create(),
                    "advertise_addr=n1:5556",
                    "advertise_client_addr=n1:5555"),
                Stream.of(settings))
            .map(setting -> "cluster." + setting)
            .toArray(String[]::new);
    return TestConfig.with(folder, all);
  }
}
