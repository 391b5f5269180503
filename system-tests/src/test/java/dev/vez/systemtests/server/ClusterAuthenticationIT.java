package dev.vez.systemtests.server;

import static dev.vez.systemtests.server.Answers.join;

import com.google.protobuf.ByteString;
import dev.vez.app.tls.GeneratedSecret;
import dev.vez.client.VezException;
import dev.vez.ports.runtime.Conditions;
import dev.vez.systemtests.harness.TestClient;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
final class ClusterAuthenticationIT {

  private static final String ROOT = "a-bootstrap-key-of-more-than-32-characters";

  /** An operator may forget the section {@code [auth]} on some nodes. */
  @Test
  void shouldRequireKeysAtNodesWithoutABootstrapKey(@TempDir Path folder) {
    String secret = "cluster.secret=" + GeneratedSecret.create();
    try (TappedCluster cluster = new TappedCluster(folder, secret)) {
      for (int node = 1; node <= TappedCluster.NODES; node++) {
        cluster.start(node);
      }
      cluster.awaitWhole();
      cluster.enqueueAtEachNode("anonymous");

      cluster.start(1, "auth.bootstrap_apikey=" + ROOT);

      for (int node = 1; node <= TappedCluster.NODES; node++) {
        try (TestClient anonymous = cluster.client(node)) {
          Conditions.await(
              "node " + node + " to require API keys", () -> isUnauthenticated(anonymous));
        }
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
