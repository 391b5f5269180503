package dev.vez.systemtests.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.client.Job;
import dev.vez.client.Message;
import dev.vez.client.Producer;
import dev.vez.protos.fila.v1.AckRequest;
import dev.vez.protos.fila.v1.ConsumeRequest;
import dev.vez.protos.fila.v1.ConsumeResponse;
import dev.vez.protos.fila.v1.FilaServiceGrpc;
import dev.vez.protos.vez.v1.RetryMessagesRequest;
import dev.vez.protos.vez.v1.Settings;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.TestClient;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** One message among a thousand crashes every worker that receives it. */
@Timeout(300)
@Execution(ExecutionMode.CONCURRENT)
@Tag("clients")
class PoisonMessageIT {

  private static final int MESSAGES = 1_000;
  private static final int POISON = 100;
  private static final int ATTEMPTS_MAX = 2;
  private static final int LOSSES_MAX = 10;

  @RegisterExtension static final Brokers brokers = new Brokers();

  private static Broker broker;
  private static TestClient client;

  @BeforeAll
  static void start() {
    broker = brokers.start();
    client = broker.client();
  }

  @Test
  void shouldDeadLetterItAtTheTenthLossIfWorkersSubscribe(@TempDir Path folder) throws Exception {
    fill("subscribed", Duration.ofSeconds(10));
    Path log = Files.createFile(folder.resolve("processed"));

    int crashes = 0;
    while (depth("subscribed") > 0 && crashes <= 2 * LOSSES_MAX) {
      Process worker = PoisonedWorker.start(broker.url(), "subscribed", log);
      try {
        while (!worker.waitFor(200, TimeUnit.MILLISECONDS) && depth("subscribed") > 0) {
          // The worker waits for the leases of the one that has crashed, but not for their delays.
          var _ =
              client
                  .call(
                      VezAdminGrpc.getRetryMessagesMethod(),
                      RetryMessagesRequest.newBuilder().setQueue("subscribed").build())
                  .toCompletableFuture()
                  .join();
        }
        if (!worker.isAlive()) {
          assertThat(worker.exitValue()).isEqualTo(PoisonedWorker.CRASHED);
          crashes++;
        }
      } finally {
        worker.destroyForcibly().waitFor();
      }
    }

    assertThat(crashes).isBetween(LOSSES_MAX, LOSSES_MAX + 1);
    assertThat(new TreeSet<>(Files.readAllLines(log))).hasSize(MESSAGES - 1);
    assertThat(onlyDeadLetter("subscribed").headers().get("vez-failure"))
        .startsWith("its worker was lost 10 times while this job was running (last worker: ");
  }

  @Test
  void shouldDeadLetterItAtTheLimitIfWorkersConsume() throws Exception {
    fill("consumed", Duration.ofSeconds(2));
    Set<String> processed = new HashSet<>();

    int crashes = 0;
    while (depth("consumed") > 0 && crashes <= 2 * ATTEMPTS_MAX) {
      crashes += consumeUntilCrash(processed) ? 1 : 0;
    }

    // On a slow machine, a lease may expire before its message is processed.
    assertThat(crashes).isPositive();
    assertThat(processed).hasSize(MESSAGES - 1);
    assertThat(onlyDeadLetter("consumed").attempts()).isEqualTo(ATTEMPTS_MAX);
  }

  /** Consumes by {@code fila.v1}. Returns true after a crash, false if no message arrives. */
  private boolean consumeUntilCrash(Set<String> processed) throws InterruptedException {
    ManagedChannel channel =
        ManagedChannelBuilder.forAddress(broker.address().host(), broker.address().port())
            .usePlaintext()
            .build();
    try {
      Iterator<ConsumeResponse> messages =
          FilaServiceGrpc.newBlockingStub(channel)
              .withDeadlineAfter(5, TimeUnit.SECONDS)
              .consume(ConsumeRequest.newBuilder().setQueue("consumed").build());
      while (messages.hasNext()) {
        var message = messages.next().getMessage();
        String body = message.getPayload().toStringUtf8();
        if (body.equals(PoisonedWorker.POISON)) {
          return true;
        }
        processed.add(body);
        ack(channel, message.getId());
      }
      return false;
    } catch (StatusRuntimeException e) {
      return false;
    } finally {
      channel.shutdownNow().awaitTermination(5, TimeUnit.SECONDS);
    }
  }

  private static void ack(ManagedChannel channel, String id) {
    try {
      var _ =
          FilaServiceGrpc.newBlockingStub(channel)
              .ack(AckRequest.newBuilder().setQueue("consumed").setMessageId(id).build());
    } catch (StatusRuntimeException e) {
      // On a slow machine, leases may expire while the worker processes earlier messages.
      assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.NOT_FOUND);
    }
  }

  private void fill(String queue, Duration visibility) throws IOException {
    client.createQueue(new NewQueue(queue, "", "", visibility)).toCompletableFuture().join();
    client
        .override(queue, Settings.newBuilder().setMaxAttempts(ATTEMPTS_MAX))
        .toCompletableFuture()
        .join();
    try (Producer producer = client.producer()) {
      for (int i = 0; i < MESSAGES; i++) {
        var _ = producer.send(Message.of(queue, i == POISON ? PoisonedWorker.POISON : "m" + i));
      }
    }
  }

  private long depth(String queue) {
    return client.queueStats(queue).toCompletableFuture().join().getDepth();
  }

  /** Returns the only dead letter, which must be the poison message. */
  private Job onlyDeadLetter(String queue) throws Exception {
    assertThat(depth(queue + ".dlq")).isOne();
    Job dead = client.take(queue + ".dlq", 1).getFirst();
    assertThat(dead.text()).isEqualTo(PoisonedWorker.POISON);
    return dead;
  }
}
