package dev.vez.app.server;

import static dev.vez.app.server.Answers.join;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.vez.client.Consumer;
import dev.vez.client.Delivery;
import dev.vez.client.NewQueue;
import dev.vez.client.Producer;
import dev.vez.client.ReceivedMessage;
import dev.vez.client.SendOptions;
import dev.vez.client.SettleResult;
import dev.vez.client.SubscribeOptions;
import dev.vez.client.SubscribeOptions.Settling;
import dev.vez.client.VezClient;
import dev.vez.protos.fila.v1.PerFairnessKeyStats;
import dev.vez.protos.fila.v1.QueueInfo;
import dev.vez.protos.vez.v1.CancelResult;
import dev.vez.protos.vez.v1.GetStatusResponse;
import dev.vez.protos.vez.v1.GroupReplica;
import dev.vez.protos.vez.v1.RedriveRequest;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * After a failover, the new leader knows all state of the old one. The test creates state of every
 * kind, kills the leader with {@code kill -9}, and checks all of it. All queues are in one data
 * group, so that one kill affects them all.
 */
@Tag("cluster")
@Timeout(300)
final class FailOverStateIT extends ClusterProcesses {

  /**
   * How long messages of the queue {@code later} stay leased or delayed. The next leader is elected
   * long before that.
   */
  private static final Duration AWAY = Duration.ofSeconds(6);

  /** How long other messages stay leased: until the test settles them. */
  private static final Duration HELD = Duration.ofMinutes(10);

  /** Maximum difference between the clocks of the nodes and the test. */
  private static final Duration SKEW = Duration.ofMillis(100);

  private static final String SCRIPT =
      """
      function on_enqueue(msg)
        return {
          fairness_key = msg.headers.tenant,
          weight = msg.headers.weight,
          throttle_keys = { msg.headers.provider },
        }
      end

      function on_failure(msg)
        if msg.error == "poison" then return { action = "dlq" } end
        return { delay_ms = msg.error == "busy" and 6000 or 0 }
      end
      """;

  @Test
  void shouldKnowWhatTheKilledLeaderKnew() throws IOException, InterruptedException {
    shouldKnowWhatTheKilledLeaderKnew("jraft");
  }

  @Test
  @Tag("long")
  void shouldKnowWhatTheKilledLeaderKnewWithRatis() throws IOException, InterruptedException {
    shouldKnowWhatTheKilledLeaderKnew("ratis");
  }

  private void shouldKnowWhatTheKilledLeaderKnew(String consensus)
      throws IOException, InterruptedException {
    int leader = form(consensus);
    int other = leader % 3 + 1;
    LinkedBlockingQueue<Delivery> held = new LinkedBlockingQueue<>();
    try (VezClient doomed = client(leader);
        VezClient survivor = client(other)) {
      createQueues(survivor);
      List<PerFairnessKeyStats> turns = breakOffTurns(survivor);
      loseMessagesAndRedriveOne(survivor);
      send(survivor, "held", "subscribed", Map.of());
      try (Consumer _ = survivor.subscribe("held", settling(1), held::add)) {
        Delivery subscribed = held.take();
        ReceivedMessage consumed = hold(doomed, "held", "consumed");
        Instant delayedAt = delay(survivor, "later", "delayed");
        Instant scheduledAt = schedule(doomed, survivor);
        ReceivedMessage abandoned = hold(doomed, "later", "abandoned");
        CompletableFuture<List<ReceivedMessage>> later =
            CompletableFuture.supplyAsync(() -> take(survivor, "later", 2, Delivery::ack));

        node(leader).kill();
        node(leader).awaitExit();
        awaitStatus(other, status -> leaderOf(status) != 0 && leaderOf(status) != leader);

        goOnWithTurns(survivor, turns);
        findLostMessages(survivor);
        receiveOnTime(survivor, scheduledAt);
        settleWhatIsHeld(survivor, subscribed, consumed);
        start(leader, consensus);
        assertThat(join(later))
            .satisfiesExactlyInAnyOrder(
                message -> assertBack(message, "delayed", delayedAt),
                message -> assertBack(message, "abandoned", abandoned.enqueuedAt()));
      }
    }
    node(leader).awaitPort();
    awaitStatus(leader, status -> hasAllNodes(status) && isEqualEverywhere(status));
    try (VezClient back = client(leader)) {
      assertThat(join(back.listQueues()).getQueuesList())
          .extracting(QueueInfo::getDepth)
          .containsOnly(0L);
    }
  }

  /** Returns the leader. */
  private int form(String consensus) throws IOException, InterruptedException {
    startAll(consensus);
    return leaderOf(awaitStatus(1, ClusterProcesses::hasAllNodes));
  }

  private static void createQueues(VezClient client) {
    for (String name : List.of("turns", "letters", "held", "later", "scheduled")) {
      join(
          client.createQueue(
              NewQueue.named(name)
                  .withOnEnqueue(SCRIPT)
                  .withOnFailure(SCRIPT)
                  .withVisibilityTimeout(name.equals("later") ? AWAY : HELD)));
    }
  }

  // Scheduling: weights, deficits and tokens

  /** Stops in the middle of a key's turn. Returns the state of the keys. */
  private static List<PerFairnessKeyStats> breakOffTurns(VezClient client) {
    join(client.setConfig("throttle.slow", "0.001,1"));
    for (int i = 1; i <= 9; i++) {
      send(client, "turns", "a" + i, Map.of("tenant", "a", "weight", "3"));
    }
    for (int i = 1; i <= 3; i++) {
      send(client, "turns", "b" + i, Map.of("tenant", "b"));
    }
    for (int i = 1; i <= 2; i++) {
      send(client, "turns", "c" + i, Map.of("tenant", "c", "provider", "slow"));
    }
    assertThat(take(client, "turns", 6, Delivery::ack))
        .extracting(FailOverStateIT::name)
        .containsExactly("a1", "a2", "a3", "b1", "c1", "a4");
    return join(client.queueStats("turns")).getPerKeyStatsList();
  }

  /** The only token was taken before, so {@code c2} has to wait. */
  private static void goOnWithTurns(VezClient client, List<PerFairnessKeyStats> before) {
    assertThat(join(client.queueStats("turns")).getPerKeyStatsList()).isEqualTo(before);
    assertThat(take(client, "turns", 7, Delivery::ack))
        .extracting(FailOverStateIT::name)
        .containsExactly("a5", "a6", "b2", "a7", "a8", "a9", "b3");
    join(client.setConfig("throttle.slow", ""));
    assertThat(take(client, "turns", 1, Delivery::ack))
        .satisfiesExactly(
            message -> {
              assertThat(name(message)).isEqualTo("c2");
              assertThat(message.fairnessKey()).isEqualTo("c");
              assertThat(message.throttleKeys()).containsExactly("slow");
            });
  }

  // Dead letters

  private static void loseMessagesAndRedriveOne(VezClient client) {
    join(client.setConfig("queue.letters.max_attempts", "2"));
    for (String name : List.of("poison", "redriven", "worn")) {
      send(client, "letters", name, Map.of("tenant", name));
    }
    take(
        client,
        "letters",
        4,
        delivery -> delivery.nack(name(delivery.message()).equals("worn") ? "broken" : "poison"));
    RedriveRequest redrive =
        RedriveRequest.newBuilder().setDeadLetterQueue("letters.dlq").setTenant("redriven").build();
    assertThat(join(client.call(VezAdminGrpc.getRedriveMethod(), redrive)).getRedriven())
        .isEqualTo(1);
  }

  private static void findLostMessages(VezClient client) {
    assertThat(join(client.queueStats("letters")).getDepth()).isEqualTo(1);
    assertThat(take(client, "letters", 1, Delivery::ack))
        .satisfiesExactly(
            message -> {
              assertThat(name(message)).isEqualTo("redriven");
              assertThat(message.attempts()).isZero();
            });
    send(client, "letters", "new", Map.of("tenant", "new"));
    take(client, "letters", 1, delivery -> delivery.nack("poison"));
    assertThat(take(client, "letters.dlq", 3, Delivery::ack))
        .satisfiesExactlyInAnyOrder(
            message -> assertDead(message, "poison", "poison", 1),
            message -> assertDead(message, "worn", "broken", 2),
            message -> assertDead(message, "new", "poison", 1));
  }

  private static void assertDead(ReceivedMessage message, String name, String error, int attempts) {
    assertThat(name(message)).isEqualTo(name);
    assertThat(message.fairnessKey()).isEqualTo(name);
    assertThat(message.attempts()).isEqualTo(attempts);
    assertThat(message.headers()).containsEntry("vez-failure", error);
    assertThat(message.headers().get("vez-attempts"))
        .containsOnlyOnce("\"attempt\":" + attempts)
        .contains("\"kind\":\"nacked\"");
  }

  // Delayed and named messages

  /** Producers replace and cancel messages. Returns a time before the last delay began. */
  private static Instant schedule(VezClient one, VezClient other) {
    SendOptions delayed = SendOptions.DEFAULT.withDelay(AWAY);
    try (Producer first = one.producer();
        Producer second = other.producer()) {
      for (String name : List.of("report", "reminder", "invitation")) {
        send(first, "first " + name, delayed.withName(name));
      }
      send(first, "expires soon", SendOptions.DEFAULT.withTtl(Duration.ofMillis(1)));
      Instant before = Instant.now();
      send(second, "second report", delayed.withName("report"));
      assertThat(join(other.cancel("scheduled", List.of("reminder"))))
          .containsExactly(CancelResult.CANCEL_RESULT_CANCELLED);
      return before;
    }
  }

  private static void receiveOnTime(VezClient client, Instant scheduledAt) {
    assertThat(join(client.cancel("scheduled", List.of("reminder", "invitation"))))
        .containsExactly(
            CancelResult.CANCEL_RESULT_NOT_FOUND, CancelResult.CANCEL_RESULT_CANCELLED);
    assertThat(take(client, "scheduled", 1, Delivery::ack))
        .satisfiesExactly(message -> assertBack(message, "second report", scheduledAt));
    assertThat(join(client.queueStats("scheduled")).getDepth()).isZero();
  }

  private static void send(Producer producer, String text, SendOptions options) {
    join(producer.send("scheduled", Map.of(), ByteString.copyFromUtf8(text), options));
  }

  // Leases and delays

  /** Sends and consumes a message without settling it. */
  private static ReceivedMessage hold(VezClient client, String queue, String name) {
    LinkedBlockingQueue<ReceivedMessage> received = new LinkedBlockingQueue<>();
    Consumer _ =
        client.consume(
            queue,
            1,
            message -> {
              received.add(message);
              return new CompletableFuture<>();
            });
    send(client, queue, name, Map.of());
    return Answers.take(received);
  }

  /** Sends a message whose retry is delayed. Returns a time before the delay began. */
  private static Instant delay(VezClient client, String queue, String name) {
    Instant before = Instant.now();
    send(client, queue, name, Map.of());
    take(client, queue, 1, delivery -> delivery.nack("busy"));
    return before;
  }

  /**
   * The leases of the old messages are still alive: a newer message is delivered instead of them.
   */
  private static void settleWhatIsHeld(
      VezClient client, Delivery subscribed, ReceivedMessage consumed) {
    send(client, "held", "next", Map.of());
    assertThat(take(client, "held", 1, Delivery::ack))
        .extracting(FailOverStateIT::name)
        .containsExactly("next");
    assertThat(join(subscribed.ack())).isEqualTo(SettleResult.SETTLED);
    join(client.ack("held", consumed.id()));
    assertThat(join(client.queueStats("held")).getDepth()).isZero();
  }

  private static void assertBack(ReceivedMessage message, String name, Instant awaySince) {
    assertThat(name(message)).isEqualTo(name);
    assertThat(message.leasedAt()).isAfter(awaySince.plus(AWAY).minus(SKEW));
  }

  // Calls and responses

  /** Sends a message whose payload is its name. */
  private static void send(
      VezClient client, String queue, String name, Map<String, String> headers) {
    join(client.enqueue(queue, headers, ByteString.copyFromUtf8(name)));
  }

  private static String name(ReceivedMessage message) {
    return message.payload().toStringUtf8();
  }

  /** Consumes this many messages, one after the other, and settles each. */
  private static List<ReceivedMessage> take(
      VezClient client,
      String queue,
      int count,
      Function<Delivery, CompletionStage<SettleResult>> settling) {
    List<ReceivedMessage> taken = new ArrayList<>();
    try (Consumer consumer =
        client.subscribe(
            queue,
            settling(count),
            delivery -> {
              taken.add(delivery.message());
              join(settling.apply(delivery));
            })) {
      join(consumer.ended());
    }
    return taken;
  }

  private static SubscribeOptions settling(int count) {
    return SubscribeOptions.DEFAULT.withSettling(Settling.BY_HANDLER).withLimit(count);
  }

  // The cluster

  private static int leaderOf(GetStatusResponse status) {
    return Math.toIntExact(status.getGroup().getLeaderNodeId());
  }

  private static boolean isEqualEverywhere(GetStatusResponse status) {
    List<GroupReplica> replicas = status.getGroup().getReplicasList();
    return replicas.size() == 3
        && replicas.stream().map(GroupReplica::getDigest).distinct().count() == 1;
  }
}
