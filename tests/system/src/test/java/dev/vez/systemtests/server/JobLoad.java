package dev.vez.systemtests.server;

import static dev.vez.systemtests.server.Answers.join;

import dev.vez.client.ConsumeOptions;
import dev.vez.client.Consumer;
import dev.vez.client.Message;
import dev.vez.client.Producer;
import dev.vez.client.ProducerOptions;
import dev.vez.ports.runtime.Conditions;
import dev.vez.protos.vez.v1.Delivery;
import dev.vez.protos.vez.v1.ReceiveRequest;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import dev.vez.systemtests.harness.Elapse;
import dev.vez.systemtests.harness.TestClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/**
 * A producer and workers that use the queue {@code jobs} until they are closed, whatever happens to
 * the broker. Messages have consecutive numbers. Times are from {@link System#nanoTime}.
 */
final class JobLoad implements AutoCloseable {

  private static final int WORKERS = 4;

  /** Duration of a job. Without it, the load would take most of the CPU time of the brokers. */
  private static final Duration JOB = Duration.ofMillis(5);

  private static final Duration RETRY_DELAY = Duration.ofMillis(50);
  private static final String PADDING = " ".repeat(200);

  /** When each message was sent. */
  final Map<Integer, Long> sent = new ConcurrentHashMap<>();

  /** When the broker had confirmed that it has accepted a message. */
  final Map<Integer, Long> accepted = new ConcurrentHashMap<>();

  /** When the first ack of a message was sent. */
  final Map<Integer, Long> ackSent = new ConcurrentHashMap<>();

  /** When the broker had confirmed an ack of a message. */
  final Map<Integer, Long> acked = new ConcurrentHashMap<>();

  private final TestClient client;
  private final Semaphore room;
  private final Producer producer;
  private final List<CompletableFuture<Void>> workers = new ArrayList<>();
  private final Thread sender;
  private volatile boolean isClosed;

  /**
   * Starts the load.
   *
   * @param client closed with the load
   * @param backlog how many messages the producer keeps in the queue
   */
  JobLoad(TestClient client, int backlog) {
    this.client = client;
    room = new Semaphore(backlog);
    producer = client.producer(ProducerOptions.DEFAULT);
    for (int i = 0; i < WORKERS; i++) {
      workers.add(CompletableFuture.runAsync(this::work, Thread::startVirtualThread));
    }
    sender = Thread.ofVirtual().start(this::send);
  }

  private void send() {
    try {
      for (int next = 0; ; next++) {
        room.acquire();
        int number = next;
        sent.put(number, System.nanoTime());
        var _ =
            producer
                .send(Message.of("jobs", number + PADDING))
                .thenRun(() -> accepted.put(number, System.nanoTime()));
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  /** Uses unary calls, because a consumer does not tell when the broker has confirmed an ack. */
  private void work() {
    ReceiveRequest request = ReceiveRequest.newBuilder().setQueue("jobs").setWaitMs(500).build();
    while (!isClosed) {
      try {
        join(client.call(VezServiceGrpc.getReceiveMethod(), request))
            .getDeliveriesList()
            .forEach(this::process);
      } catch (CompletionException unavailable) {
        Elapse.of(RETRY_DELAY);
      }
    }
  }

  private void process(Delivery delivery) {
    Elapse.of(JOB);
    int number = numberOf(delivery.getMessage().getPayload().toStringUtf8());
    ackSent.putIfAbsent(number, System.nanoTime());
    join(client.ack("jobs", delivery.getMessage().getId()));
    acked.putIfAbsent(number, System.nanoTime());
    room.release();
  }

  /** Stops everything. Messages without an answer may have been accepted. */
  @Override
  public void close() {
    sender.interrupt();
    isClosed = true;
    workers.forEach(CompletableFuture::join);
    client.close();
  }

  private static int numberOf(String payload) {
    return Integer.parseInt(payload.strip());
  }

  /** Acks messages until the queue is empty. Returns their numbers. */
  static List<Integer> drain(TestClient client) {
    List<Integer> drained = Collections.synchronizedList(new ArrayList<>());
    try (Consumer _ =
        client.subscribe(
            "jobs",
            ConsumeOptions.DEFAULT.withConcurrency(64),
            job -> drained.add(numberOf(job.text())))) {
      Conditions.await(
          "the queue to be empty",
          Duration.ofMinutes(2),
          () -> join(client.queueStats("jobs")).getDepth() == 0);
    }
    return List.copyOf(drained);
  }
}
