package dev.vez.systemtests.damage;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.vez.app.config.Config;
import dev.vez.app.server.TestConfig;
import dev.vez.app.server.VezServer;
import dev.vez.app.tls.GeneratedSecret;
import dev.vez.cli.Invocation;
import dev.vez.cli.demo.LoopbackPorts;
import dev.vez.client.BrokerAddress;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.TestClient;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Salvage recovers the messages that a crashed cluster node has only in its Raft log. */
@Timeout(180)
final class CrashedNodeSalvageIT {

  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"ratis", "jraft"})
  void shouldReplayTheLogWithoutChangingTheOldStore(String library) {
    Config config = onlyNode(library);
    Path crashed = folder.resolve("crashed");
    try (VezServer server = VezServer.start(config);
        TestClient client = client(server)) {
      client.createQueue(NewQueue.named("orders")).toCompletableFuture().join();
      publish(client);
    }
    try (VezServer server = VezServer.start(config);
        TestClient client = client(server)) {
      publish(client);
      publish(client);
      DataFolders.copy(folder.resolve("data"), crashed);
    }

    assertThat(salvage(crashed, "all")).contains("messages: 3)").doesNotContain("Lost");
    DataFolders.delete(crashed.resolve("consensus"));
    assertThat(salvage(crashed, "flushed")).contains("Lost any log entries after", "messages: 1)");
  }

  private String salvage(Path data, String to) {
    Invocation run =
        Invocation.of(
            "store",
            "salvage",
            "--data-dir=" + data,
            "--to=" + folder.resolve(to),
            "--cluster-is-lost");
    assertThat(run.code()).as("%s", run).isZero();
    return run.out();
  }

  private static void publish(TestClient client) {
    client.enqueue("orders", Map.of(), ByteString.EMPTY).toCompletableFuture().join();
  }

  private static TestClient client(VezServer server) {
    return TestClient.of(new BrokerAddress("127.0.0.1", server.port()));
  }

  private Config onlyNode(String library) {
    String address = "127.0.0.1:" + LoopbackPorts.free();
    return TestConfig.with(
        folder.resolve("data"),
        "cluster.enabled=true",
        "cluster.node_id=1",
        "cluster.secret=" + GeneratedSecret.create(),
        "cluster.consensus=" + library,
        "cluster.advertise_client_addr=127.0.0.1:5555",
        "cluster.advertise_addr=" + address,
        "cluster.bind_addr=" + address);
  }
}
