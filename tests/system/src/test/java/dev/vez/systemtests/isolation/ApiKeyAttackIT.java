package dev.vez.systemtests.isolation;

import dev.vez.client.ClientOptions;
import dev.vez.systemtests.harness.ApiKeys;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Bystander;
import dev.vez.systemtests.harness.Elapse;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.TestClient;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Settings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The owner of one API key exhausts consumers, responses and requests at the same time, over many
 * connections. Owners of other keys do not notice it.
 */
class ApiKeyAttackIT {

  private static final Duration ATTACK = Duration.ofSeconds(1);
  private static final String ENQUEUE = "fila.v1.FilaService/Enqueue";

  @RegisterExtension final Brokers brokers = new Brokers();

  @Test
  @Tag("ci")
  void shouldServeOtherKeys() {
    attack(2, 60, Bystander::assertWorking);
  }

  @Test
  @Tag("timing")
  void shouldServeOtherKeysPromptlyDuringALargeAttack() {
    attack(10, 300, Bystander::assertServed);
  }

  private void attack(int connections, int requests, Consumer<Bystander> check) {
    Broker broker =
        brokers.create().withApiKey().asProcess("-Xmx384m", "-XX:MaxDirectMemorySize=64m").start();
    TestClient root = broker.client();
    root.createQueue(NewQueue.named("none")).toCompletableFuture().join();
    String greedy = createKey(root, "greedy");
    ClientOptions modest = broker.options().withApiKey(createKey(root, "modest"));
    try (TestClient client = TestClient.of(broker.address(), broker.options().withApiKey(greedy))) {
      WireAttacks.fillConfig(client);
    }

    Bystander bystander = brokers.closeLater(Bystander.start(broker, modest));
    List<RawConnection> attackers = new ArrayList<>();
    for (int i = 0; i < connections; i++) {
      attackers.add(
          brokers.closeLater(RawConnection.open(broker.address(), new Http2Settings(), greedy)));
      WireAttacks.consume(attackers.getLast(), "none");
    }
    WireAttacks.listConfig(attackers.getFirst());
    byte[] nearlyAll = new byte[4_000_000 - 10];
    for (int i = 0; i < requests; i++) {
      attackers.get(i % connections).call(ENQUEUE).sendPart(4_000_000, nearlyAll);
    }
    Elapse.of(ATTACK);

    check.accept(bystander);
    try (Bystander late = Bystander.start(broker, modest)) {
      check.accept(late);
    }
  }

  private static String createKey(TestClient root, String name) {
    return ApiKeys.create(root, name, "produce:*", "consume:*", "admin:*").getKey();
  }
}
