package dev.vez.systemtests.server;

import static dev.vez.systemtests.server.Answers.join;
import static dev.vez.systemtests.server.Answers.repeated;

import com.google.protobuf.ByteString;
import dev.vez.client.VezException;
import dev.vez.ports.runtime.Conditions;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Cluster;
import dev.vez.systemtests.harness.TestClient;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(300)
@Tag("ci")
final class ClusterAuthenticationIT {

  @RegisterExtension final Brokers brokers = new Brokers();

  /** An operator may forget the section {@code [auth]} on some nodes. */
  @Test
  void shouldRequireKeysAtNodesWithoutABootstrapKey() {
    Cluster cluster = brokers.cluster(3).start();
    cluster.node(1).client().vez().declareQueue("orders");
    for (Broker node : cluster.nodes()) {
      repeated(() -> node.client().enqueue("orders", Map.of(), ByteString.EMPTY));
    }

    cluster.node(1).withApiKey().start();

    for (Broker node : cluster.nodes()) {
      try (TestClient anonymous = TestClient.of(node.address())) {
        Conditions.await(
            "node " + node.node() + " to require API keys", () -> isUnauthenticated(anonymous));
      }
    }
  }

  private static boolean isUnauthenticated(TestClient client) {
    try {
      join(client.enqueue("orders", Map.of(), ByteString.EMPTY));
      return false;
    } catch (CompletionException failure) {
      return failure.getCause() instanceof VezException known
          && known.code() == VezException.Code.UNAUTHENTICATED;
    }
  }
}
