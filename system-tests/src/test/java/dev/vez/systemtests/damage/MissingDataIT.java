package dev.vez.systemtests.damage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import dev.vez.app.config.Config;
import dev.vez.app.server.StartFailure;
import dev.vez.app.server.TestConfig;
import dev.vez.app.server.VezServer;
import dev.vez.app.tls.GeneratedSecret;
import dev.vez.cli.demo.LoopbackPorts;
import dev.vez.client.BrokerAddress;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.TestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A node whose data is partly missing does not start as if it were new. It says what is missing and
 * how to recover, and leaves the rest untouched.
 */
@Timeout(180)
final class MissingDataIT {

  private static final int MESSAGES = 20;

  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldNotStartAStandaloneNode(boolean wasStopped) throws IOException {
    List<String> settings = List.of();
    Path saved = run(settings, wasStopped);

    List<String> missing = new ArrayList<>(List.of("groups", "groups/group-0", "groups/group-0/1"));
    missing.add("groups/group-0/1/synced");
    missing.add(find(saved, "groups/group-0/1", wasStopped ? ".sst" : ".log"));
    missing.add(find(saved, "groups/group-0/1", "CURRENT"));
    for (String each : missing) {
      assertRefused(saved, each, settings, "empty data folder");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"ratis", "jraft"})
  @Tag("long")
  void shouldNotStartANodeOfACluster(String library) throws IOException {
    String address = "127.0.0.1:" + LoopbackPorts.free();
    List<String> settings =
        List.of(
            "cluster.enabled=true",
            "cluster.node_id=1",
            "cluster.secret=" + GeneratedSecret.create(),
            "cluster.consensus=" + library,
            "cluster.advertise_client_addr=127.0.0.1:5555",
            "cluster.advertise_addr=" + address,
            "cluster.bind_addr=" + address);
    Path saved = run(settings, false);

    List<String> missing = new ArrayList<>(List.of("groups", "groups/group-0", "consensus"));
    try (var groups = Files.list(saved.resolve("consensus"))) {
      for (Path group : groups.filter(Files::isDirectory).sorted().toList()) {
        missing.add(saved.relativize(group).toString());
      }
    }
    missing.add(find(saved, "consensus", library.equals("ratis") ? "log_inprogress_0" : ".log"));
    for (String each : missing) {
      assertRefused(saved, each, settings, "vez cluster remove 1");
    }
    assertRefused(saved, "identity", settings, "identity");
  }

  /** Starts a node, gives it messages, and returns a copy of its data folder. */
  private Path run(List<String> settings, boolean isStopped) {
    Path data = folder.resolve("data");
    Path saved = folder.resolve("saved");
    try (VezServer server = VezServer.start(config(data, settings));
        TestClient client = TestClient.of(new BrokerAddress("127.0.0.1", server.port()))) {
      client.createQueue(NewQueue.named("orders")).toCompletableFuture().join();
      for (int i = 0; i < MESSAGES; i++) {
        client.enqueue("orders", Map.of(), ByteString.EMPTY).toCompletableFuture().join();
      }
      if (!isStopped) {
        DataFolders.copy(data, saved);
      }
    }
    if (isStopped) {
      DataFolders.copy(data, saved);
    }
    assertServes(saved, settings);
    return saved;
  }

  private void assertServes(Path saved, List<String> settings) {
    Path copy = folder.resolve("intact");
    DataFolders.copy(saved, copy);
    try (VezServer server = VezServer.start(config(copy, settings));
        TestClient client = TestClient.of(new BrokerAddress("127.0.0.1", server.port()))) {
      assertThat(client.queueStats("orders").toCompletableFuture().join().getDepth())
          .isEqualTo(MESSAGES);
    }
  }

  private void assertRefused(Path saved, String missing, List<String> settings, String advice) {
    Path copy = folder.resolve("copy");
    DataFolders.copy(saved, copy);
    DataFolders.delete(copy.resolve(missing));

    // The first attempt must not leave anything behind that makes the second one succeed.
    for (int attempt = 1; attempt <= 2; attempt++) {
      assertThat(catchThrowable(() -> VezServer.start(config(copy, settings)).close()))
          .as("start %d without %s", attempt, missing)
          .isInstanceOf(StartFailure.class)
          .hasMessageContaining("missing")
          .hasMessageContaining(advice)
          .hasMessageContaining("docs/operations/recovery.md");
    }
    DataFolders.delete(copy);
  }

  private static Config config(Path data, List<String> settings) {
    return TestConfig.with(data, settings.toArray(String[]::new));
  }

  /** The largest file with this ending. */
  private static String find(Path saved, String under, String ending) {
    return DataFolders.files(saved).stream()
        .filter(file -> file.startsWith(under) && file.toString().endsWith(ending))
        .max((a, b) -> Long.compare(size(saved.resolve(a)), size(saved.resolve(b))))
        .orElseThrow()
        .toString();
  }

  private static long size(Path file) {
    return file.toFile().length();
  }
}
