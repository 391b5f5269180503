package dev.vez.systemtests.isolation;

import static dev.vez.systemtests.server.Answers.join;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.vez.client.ClientOptions;
import dev.vez.client.Consumer;
import dev.vez.client.VezException;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Bystander;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.ReceivedMessage;
import dev.vez.systemtests.harness.TestClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No message lets a tenant evade its rate limit, or changes the key or limits of other tenants. */
@Timeout(180)
final class TenantLimitIT {

  /** Similar to the script in the README, with all the mistakes that a header can exploit. */
  private static final String SCRIPT =
      """
      function on_enqueue(msg)
        local h = msg.headers
        if h.attack == "endless" then while true do end end
        if h.attack == "memory" then local s = "x" while true do s = s .. s end end
        if h.attack == "error" then error("no") end
        if h.attack == "nil" then return h.missing.field end
        if h.attack == "type" then return 7 end
        local tenant, keys = h.tenant, { "plan:" .. h.plan, "tenant:" .. h.tenant }
        if h.attack == "bytes" then tenant = tenant .. "\\255" keys[2] = keys[2] .. "\\255" end
        if h.attack == "keys" then for i = 1, 40 do keys[i] = i end end
        return { fairness_key = tenant, weight = h.plan == "paid" and 3 or 1, throttle_keys = keys }
      end
      """;

  /** Messages that the attacker may get delivered during the test: the burst of its bucket. */
  private static final int BURST = 2;

  private static final int ROUNDS = 10;
  private static final int GOOD_MESSAGES = 60;
  private static final List<String> ATTACKS =
      List.of("endless", "memory", "error", "nil", "type", "bytes", "keys", "long");

  @RegisterExtension final Brokers brokers = new Brokers();

  @ParameterizedTest
  @ValueSource(strings = {"reject", "default"})
  void shouldHoldEveryTenantToItsLimits(String onError) {
    Broker broker = brokers.start("lua.on_error=" + onError);
    TestClient good = broker.client();
    try (TestClient attacker = TestClient.of(broker.address());
        Bystander bystander = Bystander.start(broker)) {
      join(good.createQueue(NewQueue.named("orders").withOnEnqueue(SCRIPT)));
      join(good.setConfig("throttle.plan:free", "0.0001," + BURST));
      List<CompletableFuture<String>> attacks = new ArrayList<>();

      // With "default", the operator has chosen to accept messages for which the script fails.
      List<String> kinds = onError.equals("reject") ? ATTACKS : List.of("bytes", "long");
      for (int round = 0; round < ROUNDS; round++) {
        for (String kind : kinds) {
          attacks.add(attack(attacker, kind));
        }
        for (int i = 0; i < GOOD_MESSAGES / ROUNDS; i++) {
          join(good.enqueue("orders", headers("acme", "paid", ""), ByteString.EMPTY));
        }
      }
      long accepted = attacks.stream().filter(TenantLimitIT::isAccepted).count();

      assertThat(accepted).as("too long or not UTF-8").isEqualTo(2L * ROUNDS);
      assertDeliveries(good);
      bystander.assertWorking();
    }
  }

  @Test
  @Tag("ci")
  void shouldServeOthersWhileATenantSendsExpensiveMessagesOnly() {
    // Each attack takes 20 ms of CPU time. On a busy machine, the last waits beyond the default
    // deadline.
    ClientOptions patient = ClientOptions.DEFAULT.withTimeout(Duration.ofMinutes(2));
    Broker broker = brokers.start("lua.default_timeout_ms=20");
    TestClient good = broker.client();
    try (TestClient attacker = TestClient.of(broker.address(), patient);
        TestClient accomplice = TestClient.of(broker.address(), patient)) {
      join(good.createQueue(NewQueue.named("orders").withOnEnqueue(SCRIPT)));
      List<CompletableFuture<String>> attacks = new ArrayList<>();
      for (int i = 0; i < 300; i++) {
        attacks.add(attack(i % 2 == 0 ? attacker : accomplice, "endless"));
      }

      join(good.enqueue("orders", headers("acme", "paid", ""), ByteString.EMPTY));
      assertThat(attacks).as("messages for which others wait").anyMatch(each -> !each.isDone());
      for (int i = 1; i < GOOD_MESSAGES; i++) {
        join(good.enqueue("orders", headers("acme", "paid", ""), ByteString.EMPTY));
      }

      assertThat(attacks.stream().filter(TenantLimitIT::isAccepted)).isEmpty();
      assertThat(join(good.queueStats("orders")).getPerKeyStatsList())
          .singleElement()
          .satisfies(tenant -> assertThat(tenant.getKey()).isEqualTo("acme"))
          .satisfies(tenant -> assertThat(tenant.getWeight()).isEqualTo(3))
          .satisfies(tenant -> assertThat(tenant.getPendingCount()).isEqualTo(GOOD_MESSAGES));
    }
  }

  /** Consumes all messages that are not throttled. */
  private static void assertDeliveries(TestClient client) {
    LinkedBlockingQueue<ReceivedMessage> received = new LinkedBlockingQueue<>();
    List<ReceivedMessage> messages = new ArrayList<>();
    try (Consumer _ =
        client.consume(
            "orders", 500, message -> CompletableFuture.completedFuture(received.add(message)))) {
      while (messages.size() < GOOD_MESSAGES + BURST) {
        ReceivedMessage next = received.poll(1, TimeUnit.MINUTES);
        assertThat(next).as("message after %d", messages.size()).isNotNull();
        messages.add(next);
      }
      // When the broker responds to another consumer, it has delivered everything that it may.
      join(client.queueStats("orders"));
      messages.addAll(received);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    assertThat(messages).hasSize(GOOD_MESSAGES + BURST);
    assertThat(messages.stream().filter(message -> message.tenant().equals("acme")))
        .hasSize(GOOD_MESSAGES)
        .allSatisfy(
            message -> {
              assertThat(message.weight()).isEqualTo(3);
              assertThat(message.sharedLimits()).containsExactly("plan:paid", "tenant:acme");
            });
    assertThat(messages.stream().filter(message -> !message.tenant().equals("acme")))
        .allSatisfy(
            message -> {
              assertThat(message.tenant()).startsWith("mallory").contains("...#");
              assertThat(message.sharedLimits()).contains("plan:free");
            });
  }

  private static CompletableFuture<String> attack(TestClient client, String kind) {
    String tenant = kind.equals("long") ? "mallory" + "x".repeat(1_100) : "mallory";
    return client
        .enqueue("orders", headers(tenant, "free", kind), ByteString.EMPTY)
        .toCompletableFuture();
  }

  private static Map<String, String> headers(String tenant, String plan, String attack) {
    return Map.of("tenant", tenant, "plan", plan, "attack", attack);
  }

  private static boolean isAccepted(CompletableFuture<String> attack) {
    try {
      attack.join();
      return true;
    } catch (CompletionException e) {
      assertThat(e.getCause())
          .isInstanceOfSatisfying(
              VezException.class,
              failure ->
                  assertThat(failure.reason())
                      .as("%s", failure)
                      .isIn("SCRIPT_FAILED", "LIMIT_REACHED"));
      return false;
    }
  }
}
