package dev.vez.systemtests.damage;

import static dev.vez.systemtests.server.Answers.join;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.vez.cli.Invocation;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Folders;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.TestClient;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Salvage recovers the messages that a crashed cluster node has only in its Raft log. */
@Timeout(180)
@Tag("ci")
final class CrashedNodeSalvageIT {

  @RegisterExtension final Brokers brokers = new Brokers();

  @ParameterizedTest
  @ValueSource(strings = {"ratis", "jraft"})
  void shouldReplayTheLogWithoutChangingTheOldStore(String library) {
    Broker node = brokers.cluster(1).node(1).start("cluster.consensus=" + library);
    join(node.client().createQueue(NewQueue.named("orders")));
    publish(node.client());
    node.start();
    publish(node.client());
    publish(node.client());
    Path crashed = brokers.folder().resolve("crashed");
    DataFolders.copy(node.dataFolder(), crashed);
    node.stop();

    assertThat(salvage(crashed, "all")).contains("messages: 3)").doesNotContain("Lost");
    Folders.delete(crashed.resolve("consensus"));
    assertThat(salvage(crashed, "flushed")).contains("Lost any log entries after", "messages: 1)");
  }

  private String salvage(Path data, String to) {
    Invocation run =
        Invocation.of(
            "store",
            "salvage",
            "--data-dir=" + data,
            "--to=" + brokers.folder().resolve(to),
            "--cluster-is-lost");
    assertThat(run.code()).as("%s", run).isZero();
    return run.out();
  }

  private static void publish(TestClient client) {
    join(client.enqueue("orders", Map.of(), ByteString.EMPTY));
  }
}
