package dev.vez.systemtests.isolation;

import dev.vez.protos.fila.v1.ConsumeRequest;
import dev.vez.protos.fila.v1.ListConfigRequest;
import dev.vez.systemtests.harness.TestClient;
import java.util.concurrent.CompletableFuture;

/**
 * Attacks that {@link WireAttackIT} runs against one broker and {@link WireAttackClusterIT} against
 * a cluster.
 */
final class WireAttacks {

  private static final int ENTRIES = 2_900;
  private static final int ENTRIES_AT_ONCE = 100;

  private WireAttacks() {}

  /** Sets 2,900 keys to values of 1 KB, which is nearly the maximum list size of 3 MiB. */
  static void fillConfig(TestClient client) {
    CompletableFuture<?>[] calls = new CompletableFuture<?>[ENTRIES_AT_ONCE];
    for (int i = 0; i < ENTRIES; i++) {
      calls[i % ENTRIES_AT_ONCE] =
          client.setConfig("key-" + i, "x".repeat(1_000)).toCompletableFuture();
      if ((i + 1) % ENTRIES_AT_ONCE == 0) {
        CompletableFuture.allOf(calls).join();
      }
    }
  }

  /** Requests the whole configuration 250 times without reading the responses. */
  static void listConfig(RawConnection attacker) {
    byte[] request = ListConfigRequest.getDefaultInstance().toByteArray();
    for (int i = 0; i < 250; i++) {
      attacker.call("fila.v1.FilaAdmin/ListConfig").send(request).end();
    }
  }

  /** Opens 1,000 consumers of one queue. */
  static void consume(RawConnection attacker, String queue) {
    byte[] request = ConsumeRequest.newBuilder().setQueue(queue).build().toByteArray();
    for (int i = 0; i < 1_000; i++) {
      attacker.call("fila.v1.FilaService/Consume").send(request).end();
    }
  }
}
