package dev.vez.systemtests.server;

import static dev.vez.systemtests.server.Answers.join;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.vez.client.CancelResult;
import dev.vez.client.ConsumeOptions;
import dev.vez.client.Consumer;
import dev.vez.client.Job;
import dev.vez.client.Message;
import dev.vez.client.OnConflict;
import dev.vez.client.Producer;
import dev.vez.client.VezException;
import dev.vez.protos.fila.v1.PerFairnessKeyStats;
import dev.vez.protos.fila.v1.QueueInfo;
import dev.vez.protos.vez.v1.Delivery;
import dev.vez.protos.vez.v1.ReceiveRequest;
import dev.vez.protos.vez.v1.RedriveRequest;
import dev.vez.protos.vez.v1.Settings;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Cluster;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.ReceivedMessage;
import dev.vez.systemtests.harness.TestClient;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * After a failover, the new leader knows all state of the old one. The test creates state of every
 * kind, kills the leader with {@code kill -9}, and checks all of it. All queues are in one data
 * group, so that one kill affects them all.
 */
@Timeout(300)
@Tag("clusters")
final class FailOverStateIT {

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

  @RegisterExtension final Brokers brokers = new Brokers();

  @ParameterizedTest
  @ValueSource(strings = {"jraft", "ratis"})
  void shouldKnowWhatTheKilledLeaderKnew(String consensus) throws InterruptedException {
    Cluster cluster =
        brokers.cluster(3).asProcesses().with("cluster.consensus=" + consensus).start();
    Broker leader = cluster.awaitLeader();
    CompletableFuture<Void> mayFinish = new CompletableFuture<>();
    TestClient doomed = leader.client();
    TestClient survivor = cluster.others(leader.node()).getFirst().client();
    createQueues(survivor);
    List<PerFairnessKeyStats> turns = breakOffTurns(survivor);
    loseMessagesAndRedriveOne(survivor);
    send(survivor, "held", "subscribed", Map.of());
    LinkedBlockingQueue<Job> held = new LinkedBlockingQueue<>();
    try (Consumer subscribed =
        survivor.subscribe(
            "held",
            ConsumeOptions.DEFAULT.withMaxJobs(1),
            job -> {
              held.add(job);
              mayFinish.get();
            })) {
      Job _ = held.take();
      ReceivedMessage consumed = hold(doomed, "held", "consumed");
      Instant delayedAt = delay(survivor, "later", "delayed");
      Instant scheduledAt = schedule(doomed, survivor);
      ReceivedMessage abandoned = hold(doomed, "later", "abandoned");
      CompletableFuture<List<ReceivedMessage>> later =
          CompletableFuture.supplyAsync(() -> take(survivor, "later", 2));

      leader.kill();
      cluster.awaitLeader();

      goOnWithTurns(survivor, turns);
      findLostMessages(survivor);
      receiveOnTime(survivor, scheduledAt);
      settleWhatIsHeld(survivor, subscribed, mayFinish, consumed);
      leader.launch();
      assertThat(join(later))
          .satisfiesExactlyInAnyOrder(
              message -> assertBack(message, "delayed", delayedAt),
              message -> assertBack(message, "abandoned", abandoned.enqueuedAt()));
    }
    leader.awaitServing();
    cluster.awaitWhole();
    cluster.awaitAgreement();
    assertThat(join(leader.client().listQueues()).getQueuesList())
        .extracting(QueueInfo::getDepth)
        .containsOnly(0L);
  }

  private static void createQueues(TestClient client) {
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
  private static List<PerFairnessKeyStats> breakOffTurns(TestClient client) {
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
    assertThat(take(client, "turns", 6))
        .extracting(FailOverStateIT::name)
        .containsExactly("a1", "a2", "a3", "b1", "c1", "a4");
    return join(client.queueStats("turns")).getPerKeyStatsList();
  }

  /** The only token was taken before, so {@code c2} has to wait. */
  private static void goOnWithTurns(TestClient client, List<PerFairnessKeyStats> before) {
    assertThat(join(client.queueStats("turns")).getPerKeyStatsList()).isEqualTo(before);
    assertThat(take(client, "turns", 7))
        .extracting(FailOverStateIT::name)
        .containsExactly("a5", "a6", "b2", "a7", "a8", "a9", "b3");
    join(client.setConfig("throttle.slow", ""));
    assertThat(take(client, "turns", 1))
        .satisfiesExactly(
            message -> {
              assertThat(name(message)).isEqualTo("c2");
              assertThat(message.tenant()).isEqualTo("c");
              assertThat(message.sharedLimits()).containsExactly("slow");
            });
  }

  // Dead letters

  private static void loseMessagesAndRedriveOne(TestClient client) {
    join(client.override("letters", Settings.newBuilder().setMaxAttempts(2)));
    for (String name : List.of("poison", "redriven", "worn")) {
      send(client, "letters", name, Map.of("tenant", name));
    }
    take(client, "letters", 4, message -> name(message).equals("worn") ? "broken" : "poison");
    RedriveRequest redrive =
        RedriveRequest.newBuilder().setDeadLetterQueue("letters.dlq").setTenant("redriven").build();
    assertThat(join(client.call(VezAdminGrpc.getRedriveMethod(), redrive)).getRedriven())
        .isEqualTo(1);
  }

  private static void findLostMessages(TestClient client) {
    assertThat(join(client.queueStats("letters")).getDepth()).isEqualTo(1);
    assertThat(take(client, "letters", 1))
        .satisfiesExactly(
            message -> {
              assertThat(name(message)).isEqualTo("redriven");
              assertThat(message.attempts()).isZero();
            });
    send(client, "letters", "new", Map.of("tenant", "new"));
    take(client, "letters", 1, _ -> "poison");
    assertThat(take(client, "letters.dlq", 3))
        .satisfiesExactlyInAnyOrder(
            message -> assertDead(message, "poison", "poison", 1),
            message -> assertDead(message, "worn", "broken", 2),
            message -> assertDead(message, "new", "poison", 1));
  }

  private static void assertDead(ReceivedMessage message, String name, String error, int attempts) {
    assertThat(name(message)).isEqualTo(name);
    assertThat(message.tenant()).isEqualTo(name);
    assertThat(message.attempts()).isEqualTo(attempts);
    assertThat(message.headers()).containsEntry("vez-failure", error);
    assertThat(message.headers().get("vez-attempts"))
        .containsOnlyOnce("\"attempt\":" + attempts)
        .contains("\"kind\":\"nacked\"");
  }

  // Delays and unique keys

  /** Producers replace and cancel messages. Returns a time before the last delay began. */
  private static Instant schedule(TestClient one, TestClient other) {
    try (Producer first = one.producer();
        Producer second = other.producer()) {
      for (String name : List.of("report", "reminder", "invitation")) {
        first.publish(Message.of("scheduled", "first " + name).delay(AWAY).uniqueKey(name));
      }
      first.publish(Message.of("scheduled", "expires soon").ttl(Duration.ofMillis(1)));
      Instant before = Instant.now();
      second.publish(
          Message.of("scheduled", "second report")
              .delay(AWAY)
              .uniqueKey("report")
              .onConflict(OnConflict.REPLACE));
      assertThat(other.vez().cancel("scheduled", "reminder")).isEqualTo(CancelResult.CANCELLED);
      return before;
    }
  }

  private static void receiveOnTime(TestClient client, Instant scheduledAt) {
    assertThat(client.vez().cancel("scheduled", "reminder")).isEqualTo(CancelResult.NOT_FOUND);
    assertThat(client.vez().cancel("scheduled", "invitation")).isEqualTo(CancelResult.CANCELLED);
    assertThat(take(client, "scheduled", 1))
        .satisfiesExactly(message -> assertBack(message, "second report", scheduledAt));
    assertThat(join(client.queueStats("scheduled")).getDepth()).isZero();
  }

  // Leases and delays

  /** Sends and consumes a message without settling it. */
  private static ReceivedMessage hold(TestClient client, String queue, String name) {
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
  private static Instant delay(TestClient client, String queue, String name) {
    Instant before = Instant.now();
    send(client, queue, name, Map.of());
    take(client, queue, 1, _ -> "busy");
    return before;
  }

  /**
   * The leases of the old messages are still alive: a newer message is delivered instead of them.
   */
  private static void settleWhatIsHeld(
      TestClient client,
      Consumer subscribed,
      CompletableFuture<Void> mayFinish,
      ReceivedMessage consumed) {
    send(client, "held", "next", Map.of());
    assertThat(take(client, "held", 1)).extracting(FailOverStateIT::name).containsExactly("next");
    mayFinish.complete(null);
    join(subscribed.ended());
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
      TestClient client, String queue, String name, Map<String, String> headers) {
    join(client.enqueue(queue, headers, ByteString.copyFromUtf8(name)));
  }

  private static String name(ReceivedMessage message) {
    return message.payload().toStringUtf8();
  }

  private static List<ReceivedMessage> take(TestClient client, String queue, int count) {
    return take(client, queue, count, _ -> "");
  }

  /**
   * Receives this many messages, one after the other, and settles each.
   *
   * @param error returns the error of a nack, or an empty text to ack
   */
  private static List<ReceivedMessage> take(
      TestClient client, String queue, int count, Function<ReceivedMessage, String> error) {
    List<ReceivedMessage> taken = new ArrayList<>();
    while (taken.size() < count) {
      for (Delivery delivery : receive(client, queue)) {
        ReceivedMessage message = ReceivedMessage.of(delivery.getMessage());
        taken.add(message);
        String text = error.apply(message);
        join(
            text.isEmpty()
                ? client.ack(queue, message.id())
                : client.nack(queue, message.id(), text));
      }
    }
    return taken;
  }

  /** Returns nothing if no message arrives soon, or if the leader changes. */
  private static List<Delivery> receive(TestClient client, String queue) {
    ReceiveRequest request = ReceiveRequest.newBuilder().setQueue(queue).setWaitMs(1_000).build();
    try {
      return join(client.call(VezServiceGrpc.getReceiveMethod(), request)).getDeliveriesList();
    } catch (CompletionException failure) {
      if (failure.getCause() instanceof VezException known
          && known.code() == VezException.Code.UNAVAILABLE) {
        return List.of();
      }
      throw failure;
    }
  }
}
