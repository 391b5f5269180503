package dev.vez.systemtests.server;

import static dev.vez.systemtests.server.Answers.join;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.vez.cli.demo.LoopbackPorts;
import dev.vez.client.BrokerAddress;
import dev.vez.client.ConsumeOptions;
import dev.vez.client.Consumer;
import dev.vez.client.JobHandler;
import dev.vez.ports.runtime.Conditions;
import dev.vez.protos.fila.v1.AckRequest;
import dev.vez.protos.fila.v1.ConsumeRequest;
import dev.vez.protos.fila.v1.ConsumeResponse;
import dev.vez.protos.fila.v1.FilaServiceGrpc;
import dev.vez.protos.vez.v1.Delivery;
import dev.vez.protos.vez.v1.ReceiveRequest;
import dev.vez.protos.vez.v1.SettleRequest;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import dev.vez.systemtests.harness.Elapse;
import dev.vez.systemtests.harness.LinkProxy;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.SharedBroker;
import dev.vez.systemtests.harness.TestClient;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import java.time.Duration;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A worker keeps a message as long as it works on it, whatever happens to its lease. */
@Timeout(120)
@Tag("long")
class WorkerLeaseIT extends SharedBroker {

  private static final Duration LEASE = Duration.ofSeconds(1);

  /** Long enough for a lease to expire, and for the broker to notice it. */
  private static final Duration LONG_JOB = Duration.ofMillis(2_500);

  /** Without a delay between retries, all attempts of a message would fail in this time. */
  private static final Duration OUTAGE = Duration.ofSeconds(3);

  /** Together, these jobs take much longer than a lease. */
  private static final int FILA_JOBS = 200;

  private static final Duration FILA_JOB = Duration.ofMillis(20);

  /** A proxy resets connections, and is then gone for longer than a lease. */
  @Test
  void shouldRunAJobOnceAlthoughConnectionsBreak() {
    createQueue("reset", 3);
    send("reset", 1);
    AtomicInteger runs = new AtomicInteger();
    CountDownLatch finished = new CountDownLatch(1);
    JobHandler job = jobUntil(finished, runs);
    int port = LoopbackPorts.free();
    LinkProxy proxy = LinkProxy.open(port, broker.address().port());
    try (TestClient one = TestClient.of(new BrokerAddress("127.0.0.1", port));
        TestClient other = TestClient.of(new BrokerAddress("127.0.0.1", port));
        Consumer _ = one.subscribe("reset", ConsumeOptions.DEFAULT, job);
        Consumer _ = other.subscribe("reset", ConsumeOptions.DEFAULT, job)) {
      Conditions.await(() -> runs.get() == 1);
      for (int i = 0; i < 4; i++) {
        proxy.breakConnections();
        Elapse.of(LEASE.dividedBy(2));
      }
      proxy.close();
      Elapse.of(LEASE.multipliedBy(3));
      proxy = LinkProxy.open(port, broker.address().port());
      Conditions.await(() -> join(client.queueStats("reset")).getActiveConsumers() == 2);
      finished.countDown();
      awaitDone("reset");
    } finally {
      finished.countDown();
      proxy.close();
    }
    assertThat(runs).hasValue(1);
  }

  /** Like a suspended virtual machine. */
  @Test
  void shouldRunJobsOnceAlthoughTheBrokerPauses() {
    createQueue("paused", 3);
    send("paused", 2);
    AtomicInteger runs = new AtomicInteger();
    CountDownLatch finished = new CountDownLatch(1);
    JobHandler job = jobUntil(finished, runs);
    ConsumeOptions options = ConsumeOptions.DEFAULT.withConcurrency(2);
    try (Consumer _ = client.subscribe("paused", options, job);
        Consumer _ = client.subscribe("paused", options, job)) {
      Conditions.await(() -> runs.get() == 2);
      broker.pause(LEASE.multipliedBy(3));
      Elapse.of(LEASE);
      finished.countDown();
      awaitDone("paused");
    } finally {
      finished.countDown();
    }
    assertThat(runs).hasValue(2);
  }

  /** The second message waits in the client until its lease has expired. */
  @Test
  void shouldFinishJobsOnceThatTakeLongerThanTheirLeases() {
    createQueue("extended", 20);
    send("extended", 2);
    Queue<String> runs = new ConcurrentLinkedQueue<>();
    JobHandler job =
        delivery -> {
          runs.add(delivery.id() + " after attempts: " + delivery.attempts());
          Elapse.of(LONG_JOB);
        };
    try (Consumer _ = client.subscribe("extended", ConsumeOptions.DEFAULT.withPrefetch(2), job)) {
      awaitDone("extended");
    }
    assertThat(runs).hasSize(2);
  }

  /** Like a worker whose database restarts. */
  @Test
  void shouldFinishJobsAfterAnOutage() {
    createQueue("outage", 20);
    send("outage", 20);
    long endNanos = System.nanoTime() + OUTAGE.toNanos();
    Set<String> done = ConcurrentHashMap.newKeySet();
    try (Consumer _ =
        client.subscribe(
            "outage",
            ConsumeOptions.DEFAULT,
            delivery -> {
              if (System.nanoTime() - endNanos < 0) {
                throw new IllegalStateException("the database is down");
              }
              done.add(delivery.id());
            })) {
      awaitDone("outage");
    }
    assertThat(done).hasSize(20);
  }

  /**
   * A client of {@code fila.v1} cannot extend the leases of messages that wait in its connection.
   */
  @Test
  void shouldProcessEachMessageOnceInASlowWorkerOfFila() throws InterruptedException {
    createQueue("fila", 20);
    send("fila", FILA_JOBS);
    ManagedChannel channel =
        ManagedChannelBuilder.forAddress(broker.address().host(), broker.address().port())
            .usePlaintext()
            .build();
    try {
      var fila = FilaServiceGrpc.newBlockingStub(channel);
      Iterator<ConsumeResponse> messages =
          fila.consume(ConsumeRequest.newBuilder().setQueue("fila").build());
      Set<String> processed = new HashSet<>();
      while (processed.size() < FILA_JOBS) {
        String id = messages.next().getMessage().getId();
        assertThat(processed.add(id)).as("%s is new", id).isTrue();
        Elapse.of(FILA_JOB);
        var _ = fila.ack(AckRequest.newBuilder().setQueue("fila").setMessageId(id).build());
      }
      awaitDone("fila");
    } finally {
      channel.shutdownNow().awaitTermination(5, TimeUnit.SECONDS);
    }
  }

  @Test
  void shouldAcceptALateAckOfAMessageThatNobodyElseHas() {
    createQueue("late", 20);
    send("late", 1);
    ByteString lease = receive("late").getFirst().getLeaseId();
    Conditions.await(() -> join(client.queueStats("late")).getInFlight() == 0);

    SettleRequest ack = SettleRequest.newBuilder().setQueue("late").addAcks(lease).build();
    var _ = join(client.call(VezServiceGrpc.getSettleMessagesMethod(), ack));

    awaitDone("late");
  }

  @Test
  void shouldDeadLetterAMessageThatIsNeverSettled() {
    createQueue("unsettled", 2);
    send("unsettled", 1);
    AtomicInteger runs = new AtomicInteger();
    Conditions.await(
        () -> {
          runs.addAndGet(receive("unsettled").size());
          return depth("unsettled.dlq") == 1;
        });
    assertThat(runs).hasValue(2);
  }

  private List<Delivery> receive(String queue) {
    ReceiveRequest request = ReceiveRequest.newBuilder().setQueue(queue).setWaitMs(2_000).build();
    return join(client.call(VezServiceGrpc.getReceiveMethod(), request)).getDeliveriesList();
  }

  /** Returns a job that counts how often it starts, and ends when {@code finished} is open. */
  private static JobHandler jobUntil(CountDownLatch finished, AtomicInteger runs) {
    return _ -> {
      runs.incrementAndGet();
      finished.await();
    };
  }

  private void createQueue(String name, int maxAttempts) {
    var _ = join(client.createQueue(NewQueue.named(name).withVisibilityTimeout(LEASE)));
    join(client.setConfig("queue." + name + ".max_attempts", Integer.toString(maxAttempts)));
  }

  private void send(String queue, int messages) {
    for (int i = 0; i < messages; i++) {
      var _ = join(client.enqueue(queue, Map.of(), ByteString.copyFromUtf8("job")));
    }
  }

  /** Waits until a queue is empty, and expects no dead letters. */
  private void awaitDone(String queue) {
    Conditions.await(() -> depth(queue) == 0);
    assertThat(depth(queue + ".dlq")).isZero();
  }

  private long depth(String queue) {
    return join(client.queueStats(queue)).getDepth();
  }
}
