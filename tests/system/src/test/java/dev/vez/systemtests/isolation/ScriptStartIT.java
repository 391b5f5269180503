package dev.vez.systemtests.isolation;

import static dev.vez.systemtests.server.Answers.join;
import static dev.vez.systemtests.server.Answers.take;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.vez.client.Consumer;
import dev.vez.client.VezException;
import dev.vez.protos.vez.v1.QueueScript;
import dev.vez.protos.vez.v1.ScriptState;
import dev.vez.protos.vez.v1.Target;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Bystander;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.ReceivedMessage;
import dev.vez.systemtests.harness.TestClient;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A broker starts and serves its clients regardless of the stored scripts. */
@Timeout(180)
final class ScriptStartIT {

  private static final String BY_TENANT =
      "function on_enqueue(msg) return { fairness_key = msg.headers.tenant } end";

  /**
   * After the key {@code boom} is set, the top level of the script uses all memory and time that it
   * can get.
   */
  private static final String FATAL =
      """
      if vez.get("boom") then
        local s, t = string.rep("x", 500000), {}
        for i = 1, 100000 do
          local _, e = pcall(function() error(s) end)
          t[i] = e
        end
      end
      """
          + BY_TENANT;

  private static final String ENDLESS =
      "if vez.get('boom') then while true do end end\n" + BY_TENANT;

  private static final String FAILING = "local x = vez.get('boom') and nil + 1\n" + BY_TENANT;

  @RegisterExtension final Brokers brokers = new Brokers();

  @Test
  @Tag("ci")
  void shouldStartAlthoughTheTopLevelsOfScriptsFail() {
    Broker broker = brokers.create().asProcess("-Xmx256m").start();
    create(broker, "fatal", FATAL);
    create(broker, "endless", ENDLESS);
    create(broker, "failing", FAILING);
    create(broker, "good", BY_TENANT);
    join(broker.client().setConfig("boom", "1"));
    broker.kill();

    TestClient client = broker.start().client();
    try (Bystander bystander = Bystander.start(broker)) {
      enqueue(client, "good");
      assertThat(join(client.queueStats("good")).getPerKeyStatsList().getFirst().getKey())
          .isEqualTo("acme");
      for (int i = 0; i < 5; i++) {
        assertRejected(client, "endless", "took more than");
        assertRejected(client, "failing", "line 1: attempt to perform arithmetic");
      }
      assertThat(scripts(client, "endless").getFirst())
          .satisfies(
              script -> assertThat(script.getState()).isEqualTo(ScriptState.SCRIPT_STATE_BROKEN),
              script -> assertThat(script.getReason()).contains("took more than"));
      assertThat(scripts(client, "failing").getFirst().getState())
          .isEqualTo(ScriptState.SCRIPT_STATE_BROKEN);

      join(client.setConfig("boom", ""));
      enqueue(client, "endless");
      enqueue(client, "failing");
      assertThat(scripts(client, "failing").getFirst().getState())
          .isEqualTo(ScriptState.SCRIPT_STATE_ACTIVE);
      bystander.assertWorking();
    }
  }

  /** Simulates an upgrade to a version that accepts fewer scripts. */
  @Test
  void shouldStartWithAScriptThatNoLongerCompiles() {
    Broker broker = brokers.start();
    create(broker, "long", BY_TENANT + " --" + "x".repeat(1_000));
    create(broker, "short", BY_TENANT);
    enqueue(broker.client(), "long");

    TestClient client = broker.start("limits.script_bytes_max=1000").client();
    assertThat(scripts(client, "long").getFirst())
        .satisfies(
            script -> assertThat(script.getState()).isEqualTo(ScriptState.SCRIPT_STATE_BROKEN),
            script -> assertThat(script.getReason()).contains("limits.script_bytes_max"));
    assertRejected(client, "long", "limits.script_bytes_max");
    enqueue(client, "short");
    consumeAndAck(client, "long");
  }

  @Test
  @Tag("extended")
  void shouldServeEverythingElseWithScriptsSwitchedOff() {
    Broker broker = brokers.start();
    NewQueue scripted =
        NewQueue.named("scripted")
            .withOnEnqueue(BY_TENANT)
            .withOnFailure("function on_failure(msg) return { action = 'dlq' } end");
    join(broker.client().createQueue(scripted));
    create(broker, "plain", "");
    enqueue(broker.client(), "scripted");

    TestClient client = broker.asProcess().withOptions("--scripts", "off").start().client();
    assertRejected(client, "scripted", "--scripts off");
    assertThat(scripts(client, "scripted"))
        .hasSize(2)
        .allMatch(script -> script.getState() == ScriptState.SCRIPT_STATE_OFF);
    enqueue(client, "plain");
    consumeAndAck(client, "plain");
    LinkedBlockingQueue<ReceivedMessage> received = new LinkedBlockingQueue<>();
    try (Consumer _ = consume(client, "scripted", received)) {
      join(client.nack("scripted", take(received).id(), "HTTP 503"));
      ReceivedMessage again = take(received);
      assertThat(again.attempts()).as("retried by the defaults").isEqualTo(1);
      join(client.ack("scripted", again.id()));
    }
    assertThat(broker.process().output()).contains("Scripts are disabled");
  }

  private static void create(Broker broker, String queue, String onEnqueue) {
    join(broker.client().createQueue(NewQueue.named(queue).withOnEnqueue(onEnqueue)));
  }

  private static void consumeAndAck(TestClient client, String queue) {
    LinkedBlockingQueue<ReceivedMessage> received = new LinkedBlockingQueue<>();
    try (Consumer _ = consume(client, queue, received)) {
      join(client.ack(queue, take(received).id()));
    }
  }

  private static Consumer consume(
      TestClient client, String queue, LinkedBlockingQueue<ReceivedMessage> received) {
    return client.consume(
        queue, 4, message -> CompletableFuture.completedFuture(received.add(message)));
  }

  private static List<QueueScript> scripts(TestClient client, String queue) {
    return join(client.call(
            VezAdminGrpc.getGetSettingsMethod(), Target.newBuilder().setQueue(queue).build()))
        .getScriptsList();
  }

  private static void enqueue(TestClient client, String queue) {
    join(client.enqueue(queue, Map.of("tenant", "acme"), ByteString.EMPTY));
  }

  private static void assertRejected(TestClient client, String queue, String reason) {
    assertThatThrownBy(() -> enqueue(client, queue))
        .cause()
        .isInstanceOfSatisfying(
            VezException.class,
            failure -> {
              assertThat(failure.code()).isEqualTo(VezException.Code.FAILED_PRECONDITION);
              assertThat(failure).hasMessageContaining(reason);
            });
  }
}
