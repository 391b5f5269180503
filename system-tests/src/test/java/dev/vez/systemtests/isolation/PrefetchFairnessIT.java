package dev.vez.systemtests.isolation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.vez.client.ConsumeOptions;
import dev.vez.client.Consumer;
import dev.vez.client.Message;
import dev.vez.client.Producer;
import dev.vez.ports.runtime.Conditions;
import dev.vez.systemtests.harness.Elapse;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.ReceivedMessage;
import dev.vez.systemtests.harness.SharedBroker;
import dev.vez.systemtests.harness.TestClient;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A tenant with one message shares workers with a tenant that has a thousand slow jobs. */
@Timeout(120)
class PrefetchFairnessIT extends SharedBroker {

  private static final String SCRIPT =
      "function on_enqueue(msg) return { fairness_key = msg.headers.tenant } end";

  private static final Duration JOB = Duration.ofMillis(30);
  private static final int JOBS = 1_000;

  @ParameterizedTest
  @ValueSource(ints = {1, 4})
  void shouldServeAQuietTenantAfterAboutOneJobOfEachHandler(int handlers) throws Exception {
    String queue = "subscribed-" + handlers;
    fill(queue);
    Jobs jobs = new Jobs();
    try (Consumer _ =
        client.subscribe(
            queue,
            ConsumeOptions.DEFAULT.withConcurrency(handlers),
            job -> jobs.work(job.tenant()))) {
      assertThat(jobs.othersBeforeQuiet(queue)).isLessThanOrEqualTo(3 * handlers + 2);
    }
  }

  @Test
  void shouldServeAQuietTenantOfWorkersThatGrantNoCredit() throws Exception {
    String queue = "consumed";
    fill(queue);
    client.setConfig("queue.consumed.max_per_consumer", "1").toCompletableFuture().join();
    Jobs jobs = new Jobs();
    try (Consumer _ =
        client.consume(
            queue,
            1,
            message -> {
              jobs.work(message.tenant());
              return client.ack(queue, message.id());
            })) {
      assertThat(jobs.othersBeforeQuiet(queue)).isLessThanOrEqualTo(5);
    }
  }

  @Test
  void shouldLeaveAMessageWithItsConsumerWhenAnotherNacksLate() throws Exception {
    client
        .createQueue(new NewQueue("late", "", "", Duration.ofSeconds(1)))
        .toCompletableFuture()
        .join();
    String id =
        client.enqueue("late", Map.of(), ByteString.copyFromUtf8("m")).toCompletableFuture().join();
    BlockingQueue<ReceivedMessage> first = new LinkedBlockingQueue<>();
    BlockingQueue<ReceivedMessage> second = new LinkedBlockingQueue<>();
    try (TestClient other = TestClient.of(broker.address())) {
      Consumer slow = client.consume("late", 1, message -> taken(first, message));
      assertThat(first.poll(30, TimeUnit.SECONDS)).isNotNull();
      slow.close();
      try (Consumer _ = other.consume("late", 10, message -> taken(second, message))) {
        assertThat(second.poll(30, TimeUnit.SECONDS)).isNotNull();

        assertThatThrownBy(() -> client.nack("late", id, "late").toCompletableFuture().join())
            .hasMessageContaining("under a new lease");
        other.ack("late", id).toCompletableFuture().join();
        assertThat(second).isEmpty();
      }
    }
  }

  private static CompletableFuture<Boolean> taken(
      BlockingQueue<ReceivedMessage> by, ReceivedMessage message) {
    return CompletableFuture.completedFuture(by.add(message));
  }

  private void fill(String queue) {
    client
        .createQueue(new NewQueue(queue, SCRIPT, "", Duration.ofSeconds(30)))
        .toCompletableFuture()
        .join();
    try (Producer producer = client.producer()) {
      for (int i = 0; i < JOBS; i++) {
        var _ = producer.send(Message.of(queue, "").headers(Map.of("tenant", "noisy")));
      }
    }
  }

  /** How the workers of a queue process messages. */
  private final class Jobs {

    private final AtomicInteger begun = new AtomicInteger();
    private final CompletableFuture<Integer> begunBeforeQuiet = new CompletableFuture<>();

    void work(String tenant) {
      if (tenant.equals("quiet")) {
        begunBeforeQuiet.complete(begun.get());
      }
      begun.incrementAndGet();
      Elapse.of(JOB);
    }

    /** Number of jobs started after the broker had received the message of the quiet tenant. */
    int othersBeforeQuiet(String queue) throws Exception {
      Conditions.await(() -> begun.get() >= 20);
      client
          .enqueue(queue, Map.of("tenant", "quiet"), ByteString.EMPTY)
          .toCompletableFuture()
          .join();
      int before = begun.get();
      return begunBeforeQuiet.get(60, TimeUnit.SECONDS) - before;
    }
  }
}
