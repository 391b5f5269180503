package dev.vez.systemtests.server;

import static dev.vez.systemtests.server.Answers.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.vez.client.Consumer;
import dev.vez.client.VezException;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.ReceivedMessage;
import dev.vez.systemtests.harness.TestClient;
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

/** Tests scripts in a complete broker, through gRPC. */
@Timeout(120)
final class HooksIT {

  /** Runs nearly as long as allowed, but never fails. */
  private static final String SLOW =
      "function on_enqueue(msg) for i = 1, 900000 do end return { fairness_key = 'slow' } end";

  private static final String BY_TENANT =
      "function on_enqueue(msg) return { fairness_key = msg.headers.tenant } end";

  @RegisterExtension final Brokers brokers = new Brokers();

  private final String orders = Brokers.newQueue();

  /** Sends all messages over one connection, like many producers. */
  @Test
  @Tag("ci")
  void shouldNotLetTheSlowScriptOfOneQueueHoldUpOthers() {
    TestClient client = brokers.start().client();
    join(client.createQueue(NewQueue.named("slow").withOnEnqueue(SLOW)));
    join(client.createQueue(NewQueue.named("quick").withOnEnqueue(BY_TENANT)));
    List<CompletableFuture<String>> slow = new ArrayList<>();
    for (int i = 0; i < 150; i++) {
      slow.add(client.enqueue("slow", Map.of("n", "" + i), ByteString.EMPTY).toCompletableFuture());
    }

    long doneBefore =
        join(
            client
                .enqueue("quick", Map.of("tenant", "acme"), ByteString.EMPTY)
                .thenApply(_ -> slow.stream().filter(CompletableFuture::isDone).count()));

    // If the message had waited behind the slow ones, those would all be done.
    assertThat(doneBefore).isLessThan(135);
    slow.forEach(Answers::join);
    assertThat(join(client.queueStats("slow")).getPerKeyStatsList().getFirst().getKey())
        .isEqualTo("slow");
  }

  /** Their producers can send them again. */
  @Test
  void shouldRejectMessagesThatWaitForAScriptWhenTheServerStops() {
    Broker broker = brokers.start("server.drain_timeout_ms=1");
    TestClient client = broker.client();
    List<CompletableFuture<String>> calls = new ArrayList<>();
    join(client.createQueue(NewQueue.named("slow").withOnEnqueue(SLOW)));
    for (int i = 0; i < 150; i++) {
      calls.add(client.enqueue("slow", Map.of(), ByteString.EMPTY).toCompletableFuture());
    }
    join(calls.getFirst());
    broker.server().close();

    assertThat(calls)
        .extracting(HooksIT::outcome)
        .contains("DRAINING")
        .containsOnly("accepted", "DRAINING");
  }

  @Test
  void shouldLetOnFailureSeeWhatTheConsumerSaid() throws InterruptedException {
    TestClient client = brokers.shared().client();
    join(
        client.createQueue(
            NewQueue.named(orders)
                .withOnFailure(
                    """
                    function on_failure(msg)
                      assert(msg.headers.tenant == "acme" and msg.queue == "%s")
                      assert(msg.attempts == 1 and msg.error == "HTTP 503")
                      return { delay_ms = 200 }
                    end
                    """
                        .formatted(orders))));
    LinkedBlockingQueue<ReceivedMessage> received = new LinkedBlockingQueue<>();
    try (Consumer _ =
        client.consume(
            orders, 4, message -> CompletableFuture.completedFuture(received.add(message)))) {
      String id = join(client.enqueue(orders, Map.of("tenant", "acme"), ByteString.EMPTY));
      assertThat(received.poll(1, TimeUnit.MINUTES)).isNotNull();

      join(client.nack(orders, id, "HTTP 503"));

      ReceivedMessage again = received.poll(1, TimeUnit.MINUTES);
      assertThat(again).isNotNull();
      assertThat(again.id()).isEqualTo(id);
      assertThat(again.attempts()).isEqualTo(1);
    }
  }

  @Test
  void shouldRejectAMessageIfItsScriptFails() {
    TestClient client = brokers.shared().client();
    join(
        client.createQueue(
            NewQueue.named(orders)
                .withOnEnqueue("function on_enqueue(msg) return msg.headers.a.b end")));

    assertThatThrownBy(() -> join(client.enqueue(orders, Map.of(), ByteString.EMPTY)))
        .cause()
        .isInstanceOfSatisfying(
            VezException.class,
            failure -> {
              assertThat(failure.code()).isEqualTo(VezException.Code.FAILED_PRECONDITION);
              assertThat(failure).hasMessageContaining("line 1: attempt to index field 'a'");
            });
    assertThat(join(client.queueStats(orders)).getDepth()).isZero();
  }

  @Test
  void shouldAcceptAMessageWithTheDefaultKeyWhereConfigured() {
    TestClient client = brokers.start("lua.on_error=default").client();
    join(
        client.createQueue(
            NewQueue.named(orders)
                .withOnEnqueue("function on_enqueue(msg) return msg.headers.a.b end")));

    join(client.enqueue(orders, Map.of(), ByteString.EMPTY));

    assertThat(join(client.queueStats(orders)).getPerKeyStatsList().getFirst().getKey())
        .isEqualTo("default");
  }

  @Test
  void shouldKeepScriptsToTheLimitsThatAreConfigured() {
    TestClient client =
        brokers.start("lua.default_timeout_ms=2", "lua.default_memory_limit_bytes=20000").client();
    join(
        client.createQueue(
            NewQueue.named(orders)
                .withOnEnqueue(
                    """
                    function on_enqueue(msg)
                      if msg.headers.long then while true do end end
                      if msg.headers.large then return { fairness_key = ("x"):rep(30000) } end
                      return {}
                    end
                    """)));

    assertThat(refusal(client, "long")).contains("more than the 200000 steps");
    assertThat(refusal(client, "large")).contains("more than the 20000 bytes");
    assertThat(refusal(client, "neither")).as("accepted all the same").isEqualTo("null");
  }

  @Test
  void shouldRefuseAScriptThatDoesNotDefineItsFunction() {
    TestClient client = brokers.shared().client();
    for (NewQueue queue :
        List.of(
            NewQueue.named(orders).withOnEnqueue("function on_failure(msg) return {} end"),
            NewQueue.named(orders).withOnFailure("function on_enqueue(msg) return {} end"))) {
      assertThatThrownBy(() -> join(client.createQueue(queue)))
          .cause()
          .isInstanceOfSatisfying(
              VezException.class,
              failure -> {
                assertThat(failure.code()).isEqualTo(VezException.Code.INVALID_ARGUMENT);
                assertThat(failure).hasMessageContaining("the script does not define");
              });
    }
  }

  private static String outcome(CompletableFuture<String> call) {
    try {
      join(call);
      return "accepted";
    } catch (CompletionException failure) {
      return failure.getCause() instanceof VezException why ? why.reason() : failure.toString();
    }
  }

  /** Returns the reason why a message with this header is rejected. */
  private String refusal(TestClient client, String header) {
    return client
        .enqueue(orders, Map.of(header, "yes"), ByteString.EMPTY)
        .handle((_, failure) -> String.valueOf(failure))
        .toCompletableFuture()
        .join();
  }
}
