package dev.vez.systemtests.server;

import static dev.vez.systemtests.server.Answers.join;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.vez.client.Consumer;
import dev.vez.client.VezException;
import dev.vez.ports.runtime.Conditions;
import dev.vez.protos.fila.v1.FilaAdminGrpc;
import dev.vez.protos.fila.v1.GetConfigRequest;
import dev.vez.protos.fila.v1.GetConfigResponse;
import dev.vez.protos.fila.v1.GetStatsResponse;
import dev.vez.protos.fila.v1.ListConfigRequest;
import dev.vez.protos.fila.v1.ListConfigResponse;
import dev.vez.protos.fila.v1.RedriveRequest;
import dev.vez.protos.fila.v1.RedriveResponse;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.TestClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests the status codes of {@code fila.v1}: one test for each row of the table that applies to a
 * standalone broker without authentication, in the order of the table. UNAVAILABLE occurs on nodes
 * that stop or fail: see DrainTest and RejectionStatusTest of the gRPC adapter and
 * ReplicatedStateMachineFailureTest of the engine.
 */
@Timeout(120)
final class StatusTableIT {

  private static final String NO_ID = UUID.randomUUID().toString();

  @RegisterExtension final Brokers brokers = new Brokers();

  private final String orders = Brokers.newQueue();
  private final String other = Brokers.newQueue();
  private TestClient client;

  @BeforeEach
  void useSharedBroker() {
    client = brokers.shared().client();
    join(client.createQueue(NewQueue.named(orders)));
  }

  @Nested
  final class OfEnqueue {

    @Test
    void shouldBeInvalidArgumentWhereTheQueueIsEmptyOrNotValid() {
      assertCode(VezException.Code.INVALID_ARGUMENT, enqueue(""), enqueue("-x"), enqueue("a b"));
    }

    @Test
    void shouldBeNotFoundWhereTheQueueDoesNotExist() {
      assertCode(VezException.Code.NOT_FOUND, enqueue("unknown"));
    }

    @Test
    void shouldBeResourceExhaustedWhereAClientHasTooManyCalls() {
      useOwnBroker("limits.connections_max=2");
      VezException refused = null;
      while (refused == null) {
        List<CompletableFuture<String>> sent =
            Stream.generate(() -> enqueue(orders).toCompletableFuture()).limit(64).toList();
        refused =
            sent.stream()
                .map(StatusTableIT::outcome)
                .flatMap(Optional::stream)
                .findAny()
                .orElse(null);
      }

      assertThat(refused.code()).isEqualTo(VezException.Code.RESOURCE_EXHAUSTED);
      assertThat(refused).hasMessageContaining("limits.connections_max");
      assertThat(refused.retryAfter()).isPresent();
    }

    @Test
    void shouldBeResourceExhaustedWhereTheDiskIsBelowItsReserve() {
      useOwnBroker("storage.disk_reserve_bytes=" + (1L << 50));

      VezException refused = failure(enqueue(orders));

      assertThat(refused.code()).isEqualTo(VezException.Code.RESOURCE_EXHAUSTED);
      assertThat(refused).hasMessageContaining("storage.disk_reserve_bytes");
      assertThat(refused.retryAfter()).isPresent();
    }
  }

  @Nested
  final class OfConsume {

    @Test
    void shouldBeInvalidArgumentWhereTheQueueIsEmpty() {
      assertCode(VezException.Code.INVALID_ARGUMENT, consume("").ended());
    }

    @Test
    void shouldBeNotFoundAtOnceWhereTheQueueDoesNotExist() {
      assertCode(
          VezException.Code.NOT_FOUND, consume("unknown").ended(), consume("not a name").ended());
    }

    @Test
    void shouldEndWithNotFoundWhereTheQueueIsDeletedMeanwhile() {
      Consumer consumer = consume(orders);
      awaitFigures(orders, stats -> stats.getActiveConsumers() == 1);

      join(client.deleteQueue(orders));

      assertCode(VezException.Code.NOT_FOUND, consumer.ended());
    }
  }

  @Nested
  final class OfAckAndNack {

    @Test
    void shouldBeInvalidArgumentWhereTheQueueIsEmpty() {
      assertCode(
          VezException.Code.INVALID_ARGUMENT, client.ack("", NO_ID), client.nack("", NO_ID, ""));
    }

    @Test
    void shouldBeInvalidArgumentWhereTheMessageIdIsEmptyOrNoUuid() {
      assertCode(
          VezException.Code.INVALID_ARGUMENT,
          client.ack(orders, ""),
          client.ack(orders, "m"),
          client.nack(orders, "", ""),
          client.nack(orders, "m", ""));
    }

    @Test
    void shouldBeNotFoundWhereTheMessageIsUnknown() {
      assertCode(
          VezException.Code.NOT_FOUND, client.ack(orders, NO_ID), client.nack(orders, NO_ID, ""));
    }

    @Test
    void shouldBeNotFoundWhereTheMessageWasNeverDelivered() {
      String id = join(enqueue(orders));

      assertCode(VezException.Code.NOT_FOUND, client.ack(orders, id), client.nack(orders, id, ""));
    }

    @Test
    void shouldBeNotFoundWhereTheMessageIsSettled() {
      String id = join(enqueue(orders));
      consumeOne(orders);
      join(client.ack(orders, id));

      assertCode(VezException.Code.NOT_FOUND, client.ack(orders, id), client.nack(orders, id, ""));
    }

    @Test
    void shouldBeNotFoundForANackWhereTheLeaseHasExpired() {
      join(client.createQueue(NewQueue.named(other).withVisibilityTimeout(Duration.ofSeconds(1))));
      String id = join(enqueue(other));
      consumeOne(other);
      awaitFigures(other, stats -> stats.getInFlight() == 0);

      assertCode(VezException.Code.NOT_FOUND, client.nack(other, id, ""));
      join(client.ack(other, id)); // The work is done, and nobody else has the message.
    }
  }

  @Nested
  final class OfCreateQueue {

    @Test
    void shouldBeInvalidArgumentWhereTheNameIsEmptyOrNotValid() {
      assertCode(
          VezException.Code.INVALID_ARGUMENT,
          create(NewQueue.named("")),
          create(NewQueue.named(".x")),
          create(NewQueue.named("q".repeat(256))));
    }

    @Test
    void shouldBeInvalidArgumentWhereTheVisibilityTimeoutIsTooShort() {
      assertCode(
          VezException.Code.INVALID_ARGUMENT,
          create(NewQueue.named(other).withVisibilityTimeout(Duration.ofMillis(1))),
          create(NewQueue.named(other).withVisibilityTimeout(Duration.ofMillis(999))));
      join(create(NewQueue.named(other).withVisibilityTimeout(Duration.ZERO)));
    }

    @Test
    void shouldBeInvalidArgumentWhereAScriptDoesNotCompileOrLacksItsFunction() {
      assertCode(
          VezException.Code.INVALID_ARGUMENT,
          create(NewQueue.named(other).withOnEnqueue("function on_enqueue(")),
          create(NewQueue.named(other).withOnEnqueue("local x = 1")),
          create(NewQueue.named(other).withOnFailure("function on_failure(")),
          create(NewQueue.named(other).withOnFailure("local x = 1")));
    }

    @Test
    void shouldBeAlreadyExistsWhereTheQueueExists() {
      assertCode(
          VezException.Code.ALREADY_EXISTS,
          create(NewQueue.named(orders)),
          create(NewQueue.named(orders + ".dlq")));
    }
  }

  @Nested
  final class OfDeleteQueue {

    @Test
    void shouldBeInvalidArgumentWhereTheQueueIsEmpty() {
      assertCode(VezException.Code.INVALID_ARGUMENT, client.deleteQueue(""));
    }

    @Test
    void shouldBeNotFoundWhereTheQueueIsMissing() {
      assertCode(
          VezException.Code.NOT_FOUND,
          client.deleteQueue("unknown"),
          client.deleteQueue("q".repeat(3_000)));
    }
  }

  @Nested
  final class OfSetConfig {

    @Test
    void shouldBeInvalidArgumentWhereTheKeyIsEmptyOrTooLong() {
      useOwnBroker();
      assertCode(
          VezException.Code.INVALID_ARGUMENT,
          client.setConfig("", "v"),
          client.setConfig("k".repeat(257), "v"));
      join(client.setConfig("k".repeat(256), "v"));
    }

    @Test
    void shouldBeInvalidArgumentWhereTheValueIsTooLong() {
      useOwnBroker();
      assertCode(VezException.Code.INVALID_ARGUMENT, client.setConfig("k", "v".repeat(1_025)));
      join(client.setConfig("k", "v".repeat(1_024)));
    }

    @Test
    void shouldBeInvalidArgumentWhereARateIsMalformed() {
      assertCode(
          VezException.Code.INVALID_ARGUMENT,
          client.setConfig("throttle.k", "1"),
          client.setConfig("throttle.k", "1,-1"),
          client.setConfig("throttle.k", "NaN,1"));
      assertThat(failure(client.setConfig("throttle.k", "fast,1")))
          .hasMessageContaining("<rate>,<burst>");
    }

    @Test
    void shouldBeInvalidArgumentWhereTheKeyIsExactlyThrottle() {
      assertCode(
          VezException.Code.INVALID_ARGUMENT,
          client.setConfig("throttle.", "1,1"),
          client.setConfig("throttle.", ""));
    }
  }

  @Nested
  final class OfGetConfig {

    @Test
    void shouldBeInvalidArgumentWhereTheKeyIsEmptyOrTooLong() {
      assertCode(VezException.Code.INVALID_ARGUMENT, getConfig(""), getConfig("k".repeat(257)));
    }

    @Test
    void shouldBeOkAndEmptyWhereTheKeyIsAbsent() {
      assertThat(join(getConfig("absent")).getValue()).isEmpty();
    }
  }

  @Nested
  final class OfListConfig {

    @Test
    void shouldBeInvalidArgumentWhereThePrefixIsTooLong() {
      assertCode(VezException.Code.INVALID_ARGUMENT, listConfig("k".repeat(257)));
    }

    @Test
    void shouldBeOkOtherwise() {
      useOwnBroker();
      join(client.setConfig("a", "1"));

      assertThat(join(listConfig("")).getEntriesList()).hasSize(1);
      assertThat(join(listConfig("b")).getEntriesList()).isEmpty();
    }
  }

  @Nested
  final class OfGetStats {

    @Test
    void shouldBeInvalidArgumentWhereTheQueueIsEmpty() {
      assertCode(VezException.Code.INVALID_ARGUMENT, client.queueStats(""));
    }

    @Test
    void shouldBeNotFoundWhereTheQueueIsUnknown() {
      assertCode(
          VezException.Code.NOT_FOUND, client.queueStats("unknown"), client.queueStats("-x"));
    }
  }

  @Nested
  final class OfRedrive {

    @Test
    void shouldBeInvalidArgumentWhereTheQueueIsEmptyOrNoDeadLetterQueue() {
      assertCode(VezException.Code.INVALID_ARGUMENT, redrive(""), redrive(orders));
    }

    @Test
    void shouldBeNotFoundWhereTheQueueDoesNotExistWhateverItsName() {
      assertCode(
          VezException.Code.NOT_FOUND,
          redrive("unknown"),
          redrive("unknown.dlq"),
          redrive("a b.dlq"));
    }

    @Test
    void shouldBeFailedPreconditionWhereTheParentQueueIsMissing() {
      join(client.createQueue(NewQueue.named(other + ".dlq")));

      assertCode(VezException.Code.FAILED_PRECONDITION, redrive(other + ".dlq"));
    }

    @Test
    void shouldBeOkOtherwise() {
      assertThat(join(redrive(orders + ".dlq")).getRedriven()).isZero();
    }

    private CompletionStage<RedriveResponse> redrive(String deadLetterQueue) {
      return client.call(
          FilaAdminGrpc.getRedriveMethod(),
          RedriveRequest.newBuilder().setDlqQueue(deadLetterQueue).build());
    }
  }

  /** Continues with a broker that only this test uses, and that has the same queue. */
  private void useOwnBroker(String... settings) {
    Broker broker = brokers.start();
    join(broker.client().createQueue(NewQueue.named(orders)));
    client = (settings.length == 0 ? broker : broker.start(settings)).client();
  }

  private CompletionStage<GetConfigResponse> getConfig(String key) {
    return client.call(
        FilaAdminGrpc.getGetConfigMethod(), GetConfigRequest.newBuilder().setKey(key).build());
  }

  private CompletionStage<ListConfigResponse> listConfig(String prefix) {
    return client.call(
        FilaAdminGrpc.getListConfigMethod(),
        ListConfigRequest.newBuilder().setPrefix(prefix).build());
  }

  private CompletionStage<String> enqueue(String queue) {
    return client.enqueue(queue, Map.of(), ByteString.copyFromUtf8("m"));
  }

  private CompletionStage<String> create(NewQueue queue) {
    return client.createQueue(queue);
  }

  private Consumer consume(String queue) {
    return client.consume(queue, 1, message -> new CompletableFuture<>());
  }

  /** Receives one message and disconnects without settling it. */
  private void consumeOne(String queue) {
    CompletableFuture<Void> received = new CompletableFuture<>();
    try (Consumer _ =
        client.consume(
            queue,
            1,
            message -> {
              received.complete(null);
              return new CompletableFuture<>();
            })) {
      received.join();
    }
  }

  private void awaitFigures(String queue, Predicate<GetStatsResponse> condition) {
    Conditions.await(() -> condition.test(join(client.queueStats(queue))));
  }

  private static void assertCode(VezException.Code code, CompletionStage<?>... calls) {
    assertThat(Stream.of(calls).map(StatusTableIT::failure))
        .extracting(VezException::code)
        .containsOnly(code);
  }

  private static VezException failure(CompletionStage<?> call) {
    return outcome(call).orElseThrow(() -> new AssertionError("Expected a failure"));
  }

  /** Returns the failure of a call, if it failed. */
  private static Optional<VezException> outcome(CompletionStage<?> call) {
    try {
      call.toCompletableFuture().join();
      return Optional.empty();
    } catch (CompletionException failure) {
      if (failure.getCause() instanceof VezException told) {
        return Optional.of(told);
      }
      throw failure;
    }
  }
}
