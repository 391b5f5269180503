package dev.vez.systemtests.isolation;

import static dev.vez.systemtests.server.Answers.join;
import static dev.vez.systemtests.server.Answers.take;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.vez.client.ConsumeOptions;
import dev.vez.client.Consumer;
import dev.vez.client.Message;
import dev.vez.client.Producer;
import dev.vez.ports.runtime.Conditions;
import dev.vez.protos.vez.v1.Settings;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Elapse;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.ReceivedMessage;
import dev.vez.systemtests.harness.TestClient;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A tenant with one message shares workers with a tenant that has a thousand slow jobs. */
@Timeout(120)
class PrefetchFairnessIT {

  private static final String SCRIPT =
      "function on_enqueue(msg) return { fairness_key = msg.headers.tenant } end";

  private static final Duration JOB = Duration.ofMillis(30);
  private static final int JOBS = 1_000;

  @RegisterExtension final Brokers brokers = new Brokers();

  private final String queue = Brokers.newQueue();
  private TestClient client;

  @BeforeEach
  void connect() {
    client = brokers.shared().client();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4})
  void shouldServeAQuietTenantAfterAboutOneJobOfEachHandler(int handlers) throws Exception {
    fill();
    HeldJobs jobs = new HeldJobs();
    ConsumeOptions options = ConsumeOptions.DEFAULT.withConcurrency(handlers);
    try (Consumer _ = client.subscribe(queue, options, job -> jobs.work(job.tenant()))) {
      assertThat(jobs.othersBeforeQuiet(handlers)).isLessThanOrEqualTo(3 * handlers + 2);
    }
  }

  /** The prefetch adapts to the ratio of a job's duration to the broker's response time. */
  @ParameterizedTest
  @ValueSource(ints = {1, 4})
  @Tag("timing")
  void shouldStillServeAQuietTenantEarlyOnceThePrefetchHasAdapted(int handlers) throws Exception {
    fill();
    AtomicInteger begun = new AtomicInteger();
    CompletableFuture<Integer> begunBeforeQuiet = new CompletableFuture<>();
    try (Consumer _ =
        client.subscribe(
            queue,
            ConsumeOptions.DEFAULT.withConcurrency(handlers),
            job -> {
              int others = begun.getAndIncrement();
              if (job.tenant().equals("quiet")) {
                begunBeforeQuiet.complete(others);
              }
              Elapse.of(JOB);
            })) {
      Conditions.await(() -> begun.get() >= 20);
      sendQuiet();
      int before = begun.get();

      assertThat(begunBeforeQuiet.get() - before).isLessThanOrEqualTo(3 * handlers + 2);
    }
  }

  @Test
  void shouldServeAQuietTenantOfWorkersThatGrantNoCredit() throws Exception {
    fill();
    join(client.override(queue, Settings.newBuilder().setMaxPerConsumer(1)));
    HeldJobs jobs = new HeldJobs();
    try (Consumer _ =
        client.consume(
            queue,
            1,
            message -> {
              jobs.work(message.tenant());
              return client.ack(queue, message.id());
            })) {
      assertThat(jobs.othersBeforeQuiet(1)).isLessThanOrEqualTo(5);
    }
  }

  @Test
  void shouldLeaveAMessageWithItsConsumerWhenAnotherNacksLate() {
    Broker broker = brokers.shared();
    join(client.createQueue(NewQueue.named(queue).withVisibilityTimeout(Duration.ofSeconds(1))));
    String id = join(client.enqueue(queue, Map.of(), ByteString.copyFromUtf8("m")));
    BlockingQueue<ReceivedMessage> first = new LinkedBlockingQueue<>();
    BlockingQueue<ReceivedMessage> second = new LinkedBlockingQueue<>();
    try (Consumer _ = client.consume(queue, 1, message -> taken(first, message))) {
      take(first);
    }
    Conditions.await(() -> join(client.queueStats(queue)).getActiveConsumers() == 0);
    broker.vez("queue set " + queue + " --visibility-timeout 10m"); // Only the first lease expires.

    try (TestClient other = TestClient.of(broker.address());
        Consumer _ = other.consume(queue, 10, message -> taken(second, message))) {
      take(second);

      assertThatThrownBy(() -> join(client.nack(queue, id, "late")))
          .hasMessageContaining("under a new lease");
      join(other.ack(queue, id));
      assertThat(second).isEmpty();
    }
  }

  private static CompletableFuture<Boolean> taken(
      BlockingQueue<ReceivedMessage> by, ReceivedMessage message) {
    return CompletableFuture.completedFuture(by.add(message));
  }

  private void fill() {
    join(client.createQueue(NewQueue.named(queue).withOnEnqueue(SCRIPT)));
    try (Producer producer = client.producer()) {
      for (int i = 0; i < JOBS; i++) {
        var _ = producer.send(Message.of(queue, "").headers(Map.of("tenant", "noisy")));
      }
    }
  }

  private void sendQuiet() {
    join(client.enqueue(queue, Map.of("tenant", "quiet"), ByteString.EMPTY));
  }

  /** Jobs that the test ends one at a time, so that the next ones start in order of delivery. */
  private final class HeldJobs {

    private final BlockingQueue<String> started = new LinkedBlockingQueue<>();
    private final Semaphore ends = new Semaphore(0);

    void work(String tenant) {
      started.add(tenant);
      ends.acquireUninterruptibly();
    }

    /** Sends a quiet message while all handlers are busy, and counts the jobs that start first. */
    int othersBeforeQuiet(int handlers) throws InterruptedException {
      try {
        Conditions.await("all handlers to be busy", () -> started.size() == handlers);
        started.clear();
        sendQuiet();
        for (int others = 0; ; others++) {
          ends.release();
          if (started.take().equals("quiet")) {
            return others;
          }
        }
      } finally {
        ends.release(2 * JOBS);
      }
    }
  }
}
