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
import dev.vez.protos.vez.v1.Settings;
import dev.vez.protos.vez.v1.SettleRequest;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Elapse;
import dev.vez.systemtests.harness.LinkProxy;
import dev.vez.systemtests.harness.NewQueue;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A worker keeps a message as long as it works on it, whatever happens to its lease. */
@Timeout(120)
class WorkerLeaseIT {

  private static final Duration LEASE = Duration.ofSeconds(1);

  /** Long enough for a lease to expire, and for the broker to notice it. */
  private static final Duration LONG_JOB = Duration.ofMillis(2_500);

  /** Without a delay between retries, all attempts of a message would fail in this time. */
  private static final Duration OUTAGE = Duration.ofSeconds(3);

  /** Together, these jobs take much longer than a lease. */
  private static final int FILA_JOBS = 200;

  private static final Duration FILA_JOB = Duration.ofMillis(20);

  @RegisterExtension final Brokers brokers = new Brokers();

  private final String queue = Brokers.newQueue();
  private Broker broker;
  private TestClient client;

  @BeforeEach
  void useSharedBroker() {
    broker = brokers.shared();
    client = broker.client();
  }

  /** A proxy resets connections, and is then gone for longer than a lease. */
  @Test
  @Tag("clients")
  void shouldRunAJobOnceAlthoughConnectionsBreak() {
    createQueue(3);
    send(1);
    AtomicInteger runs = new AtomicInteger();
    CompletableFuture<Void> finished = new CompletableFuture<>();
    JobHandler job = jobUntil(finished, runs);
    int port = LoopbackPorts.free();
    LinkProxy proxy = LinkProxy.open(port, broker.port());
    try (TestClient one = TestClient.of(new BrokerAddress("127.0.0.1", port));
        TestClient other = TestClient.of(new BrokerAddress("127.0.0.1", port));
        Consumer _ = one.subscribe(queue, ConsumeOptions.DEFAULT, job);
        Consumer _ = other.subscribe(queue, ConsumeOptions.DEFAULT, job)) {
      Conditions.await(() -> runs.get() == 1);
      for (int i = 0; i < 4; i++) {
        proxy.breakConnections();
        Elapse.of(LEASE.dividedBy(2));
      }
      proxy.close();
      Elapse.of(LEASE.multipliedBy(3));
      proxy = LinkProxy.open(port, broker.port());
      Conditions.await(() -> join(client.queueStats(queue)).getActiveConsumers() == 2);
      finished.complete(null);
      awaitDone();
    } finally {
      finished.complete(null);
      proxy.close();
    }
    assertThat(runs).hasValue(1);
  }

  /** Like a suspended virtual machine. */
  @Test
  @Tag("clients")
  void shouldRunJobsOnceAlthoughTheBrokerPauses() {
    broker = brokers.create().asProcess().start();
    client = broker.client();
    createQueue(3);
    send(2);
    AtomicInteger runs = new AtomicInteger();
    CompletableFuture<Void> finished = new CompletableFuture<>();
    JobHandler job = jobUntil(finished, runs);
    ConsumeOptions options = ConsumeOptions.DEFAULT.withConcurrency(2);
    try (Consumer _ = client.subscribe(queue, options, job);
        Consumer _ = client.subscribe(queue, options, job)) {
      Conditions.await(() -> runs.get() == 2);
      broker.process().pause(LEASE.multipliedBy(3));
      Elapse.of(LEASE);
      finished.complete(null);
      awaitDone();
    } finally {
      finished.complete(null);
    }
    assertThat(runs).hasValue(2);
  }

  /** The second message waits in the client until its lease has expired. */
  @Test
  @Tag("clients")
  void shouldFinishJobsOnceThatTakeLongerThanTheirLeases() {
    createQueue(20);
    send(2);
    Queue<String> runs = new ConcurrentLinkedQueue<>();
    JobHandler job =
        delivery -> {
          runs.add(delivery.id() + " after attempts: " + delivery.attempts());
          Elapse.of(LONG_JOB);
        };
    try (Consumer _ = client.subscribe(queue, ConsumeOptions.DEFAULT.withPrefetch(2), job)) {
      awaitDone();
    }
    assertThat(runs).hasSize(2);
  }

  /** Like a worker whose database restarts. */
  @Test
  @Tag("clients")
  void shouldFinishJobsAfterAnOutage() {
    createQueue(20);
    send(20);
    long endNanos = System.nanoTime() + OUTAGE.toNanos();
    Set<String> done = ConcurrentHashMap.newKeySet();
    try (Consumer _ =
        client.subscribe(
            queue,
            ConsumeOptions.DEFAULT,
            delivery -> {
              if (System.nanoTime() - endNanos < 0) {
                throw new IllegalStateException("the database is down");
              }
              done.add(delivery.id());
            })) {
      awaitDone();
    }
    assertThat(done).hasSize(20);
  }

  /**
   * A client of {@code fila.v1} cannot extend the leases of messages that wait in its connection.
   */
  @Test
  @Tag("clients")
  void shouldProcessEachMessageOnceInASlowWorkerOfFila() throws InterruptedException {
    createQueue(20);
    send(FILA_JOBS);
    ManagedChannel channel =
        ManagedChannelBuilder.forAddress(broker.address().host(), broker.port())
            .usePlaintext()
            .build();
    try {
      var fila = FilaServiceGrpc.newBlockingStub(channel);
      Iterator<ConsumeResponse> messages =
          fila.consume(ConsumeRequest.newBuilder().setQueue(queue).build());
      Set<String> processed = new HashSet<>();
      while (processed.size() < FILA_JOBS) {
        String id = messages.next().getMessage().getId();
        assertThat(processed.add(id)).as("%s is new", id).isTrue();
        Elapse.of(FILA_JOB);
        var _ = fila.ack(AckRequest.newBuilder().setQueue(queue).setMessageId(id).build());
      }
      awaitDone();
    } finally {
      channel.shutdownNow().awaitTermination(5, TimeUnit.SECONDS);
    }
  }

  @Test
  @Tag("ci")
  void shouldAcceptALateAckOfAMessageThatNobodyElseHas() {
    createQueue(20);
    send(1);
    ByteString lease = receive().getFirst().getLeaseId();
    Conditions.await(() -> join(client.queueStats(queue)).getInFlight() == 0);

    SettleRequest ack = SettleRequest.newBuilder().setQueue(queue).addAcks(lease).build();
    var _ = join(client.call(VezServiceGrpc.getSettleMessagesMethod(), ack));

    awaitDone();
  }

  @Test
  @Tag("ci")
  void shouldDeadLetterAMessageThatIsNeverSettled() {
    createQueue(2);
    send(1);
    AtomicInteger runs = new AtomicInteger();
    Conditions.await(
        () -> {
          runs.addAndGet(receive().size());
          return depth(queue + ".dlq") == 1;
        });
    assertThat(runs).hasValue(2);
  }

  private List<Delivery> receive() {
    ReceiveRequest request = ReceiveRequest.newBuilder().setQueue(queue).setWaitMs(2_000).build();
    return join(client.call(VezServiceGrpc.getReceiveMethod(), request)).getDeliveriesList();
  }

  /** Returns a job that counts its starts, and ignores the stop signal until {@code finished}. */
  private static JobHandler jobUntil(CompletableFuture<Void> finished, AtomicInteger runs) {
    return _ -> {
      runs.incrementAndGet();
      finished.join();
    };
  }

  private void createQueue(int maxAttempts) {
    var _ = join(client.createQueue(NewQueue.named(queue).withVisibilityTimeout(LEASE)));
    join(client.override(queue, Settings.newBuilder().setMaxAttempts(maxAttempts)));
  }

  private void send(int messages) {
    for (int i = 0; i < messages; i++) {
      var _ = join(client.enqueue(queue, Map.of(), ByteString.copyFromUtf8("job")));
    }
  }

  /** Waits until a queue is empty, and expects no dead letters. */
  private void awaitDone() {
    Conditions.await(() -> depth(queue) == 0);
    assertThat(depth(queue + ".dlq")).isZero();
  }

  private long depth(String name) {
    return join(client.queueStats(name)).getDepth();
  }
}
