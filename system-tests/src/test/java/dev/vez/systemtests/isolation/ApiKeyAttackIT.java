package dev.vez.systemtests.isolation;

import dev.vez.client.ClientOptions;
import dev.vez.systemtests.harness.ApiKeys;
import dev.vez.systemtests.harness.BrokerProcess;
import dev.vez.systemtests.harness.BrokerSpec;
import dev.vez.systemtests.harness.Bystander;
import dev.vez.systemtests.harness.Elapse;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.TestClient;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Settings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The owner of one API key exhausts consumers, responses and requests at the same time, over many
 * connections. Owners of other keys do not notice it.
 */
@Tag("long")
class ApiKeyAttackIT {

  private static final String ROOT = "a-bootstrap-key-of-more-than-32-characters";
  private static final Duration START_MAX = Duration.ofMinutes(2);
  private static final Duration ATTACK = Duration.ofSeconds(1);
  private static final String ENQUEUE = "fila.v1.FilaService/Enqueue";

  @Test
  void shouldServeOtherKeys(@TempDir Path folder) {
    attack(folder, 2, 60);
  }

  @Test
  @Tag("soak")
  void shouldServeOtherKeysDuringALargeAttack(@TempDir Path folder) {
    attack(folder, 10, 300);
  }

  private static void attack(Path folder, int connections, int requests) {
    List<RawConnection> attackers = new ArrayList<>();
    try (BrokerProcess broker =
            BrokerProcess.startServing(
                BrokerSpec.in(folder)
                    .withJvmFlags("-Xmx384m", "-XX:MaxDirectMemorySize=64m")
                    .withSettings(Map.of("auth.bootstrap_apikey", '"' + ROOT + '"')),
                START_MAX);
        TestClient root = TestClient.of(broker.address(), ClientOptions.DEFAULT.withApiKey(ROOT))) {
      root.createQueue(NewQueue.named("none")).toCompletableFuture().join();
      String greedy = createKey(root, "greedy");
      ClientOptions modest = ClientOptions.DEFAULT.withApiKey(createKey(root, "modest"));
      WireAttacks.fillConfig(broker.address(), ClientOptions.DEFAULT.withApiKey(greedy));

      try (Bystander bystander = Bystander.start(broker.address(), "bystander", modest)) {
        for (int i = 0; i < connections; i++) {
          RawConnection attacker =
              RawConnection.open(broker.address(), new Http2Settings(), greedy);
          attackers.add(attacker);
          WireAttacks.consume(attacker, "none");
        }
        WireAttacks.listConfig(attackers.getFirst());
        byte[] nearlyAll = new byte[4_000_000 - 10];
        for (int i = 0; i < requests; i++) {
          attackers.get(i % connections).call(ENQUEUE).sendPart(4_000_000, nearlyAll);
        }
        Elapse.of(ATTACK);

        bystander.assertServed();
        try (Bystander late = Bystander.start(broker.address(), "late", modest)) {
          late.assertServed();
        }
      } finally {
        attackers.forEach(RawConnection::close);
      }
    }
  }

  private static String createKey(TestClient root, String name) {
    return ApiKeys.create(root, name, "produce:*", "consume:*", "admin:*").getKey();
  }
}
