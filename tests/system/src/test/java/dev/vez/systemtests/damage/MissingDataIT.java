package dev.vez.systemtests.damage;

import static dev.vez.systemtests.server.Answers.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import dev.vez.app.server.StartFailure;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.ExpectErrors;
import dev.vez.systemtests.harness.Folders;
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
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A node whose data is partly missing does not start as if it were new. It says what is missing and
 * how to recover, and leaves the rest untouched.
 */
@Timeout(180)
@ExpectErrors("DamagedStoreException")
final class MissingDataIT {

  private static final int MESSAGES = 20;

  @RegisterExtension final Brokers brokers = new Brokers();

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldNotStartAStandaloneNode(boolean wasStopped) {
    Broker broker = brokers.create();
    Path saved = run(broker, wasStopped);

    List<String> missing = new ArrayList<>(List.of("groups", "groups/group-0", "groups/group-0/1"));
    missing.add("groups/group-0/1/synced");
    missing.add(find(saved, "groups/group-0/1", wasStopped ? ".sst" : ".log"));
    missing.add(find(saved, "groups/group-0/1", "CURRENT"));
    for (String each : missing) {
      assertRefused(broker, saved, each, "empty data folder");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"ratis", "jraft"})
  @Tag("ci")
  void shouldNotStartANodeOfACluster(String library) throws IOException {
    Broker broker = brokers.cluster(1).node(1).with("cluster.consensus=" + library);
    Path saved = run(broker, false);

    List<String> missing = new ArrayList<>(List.of("groups", "groups/group-0", "consensus"));
    try (var groups = Files.list(saved.resolve("consensus"))) {
      for (Path group : groups.filter(Files::isDirectory).sorted().toList()) {
        missing.add(saved.relativize(group).toString());
      }
    }
    missing.add(find(saved, "consensus", library.equals("ratis") ? "log_inprogress_0" : ".log"));
    for (String each : missing) {
      assertRefused(broker, saved, each, "vez cluster remove 1");
    }
    assertRefused(broker, saved, "identity", "identity");
  }

  /** Starts a node, gives it messages, and returns a copy of its data folder. */
  private Path run(Broker broker, boolean isStopped) {
    TestClient client = broker.start().client();
    join(client.createQueue(NewQueue.named("orders")));
    for (int i = 0; i < MESSAGES; i++) {
      join(client.enqueue("orders", Map.of(), ByteString.EMPTY));
    }
    if (isStopped) {
      broker.stop();
    }
    Path saved = brokers.folder().resolve("saved");
    DataFolders.copy(broker.dataFolder(), saved);

    replaceData(broker, saved);
    assertThat(join(broker.start().client().queueStats("orders")).getDepth()).isEqualTo(MESSAGES);
    return saved;
  }

  private static void replaceData(Broker broker, Path saved) {
    broker.stop();
    broker.wipe();
    DataFolders.copy(saved, broker.dataFolder());
  }

  private static void assertRefused(Broker broker, Path saved, String missing, String advice) {
    replaceData(broker, saved);
    Folders.delete(broker.dataFolder().resolve(missing));

    // The first attempt must not leave anything behind that makes the second one succeed.
    for (int attempt = 1; attempt <= 2; attempt++) {
      assertThat(catchThrowable(broker::start))
          .as("start %d without %s", attempt, missing)
          .isInstanceOf(StartFailure.class)
          .hasMessageContaining("missing")
          .hasMessageContaining(advice)
          .hasMessageContaining("docs/operations/recovery.md");
    }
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
