package dev.vez.app.server;

import static dev.vez.app.server.Answers.join;

import dev.vez.app.harness.Elapse;
import dev.vez.app.harness.TestClient;
import dev.vez.client.ConsumeOptions;
import dev.vez.client.Consumer;
import dev.vez.client.Job;
import dev.vez.client.Message;
import dev.vez.client.Producer;
import dev.vez.client.ProducerOptions;
import dev.vez.ports.runtime.Conditions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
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
  private final Consumer workers;
  private final Thread sender;

  /**
   * Starts the load.
   *
   * @param client closed with the load
   * @param backlog how many messages the producer keeps in the queue
   */
  JobLoad(TestClient client, int backlog) {
    this.client = client;
    room = new Semaphore(backlog);
    producer = client.producer(ProducerOptions.DEFAULT.withIdempotency(true));
    workers = client.subscribe("jobs", ConsumeOptions.DEFAULT.withConcurrency(WORKERS), this::work);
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
                .send("jobs", Message.of(number + PADDING))
                .thenRun(() -> accepted.put(number, System.nanoTime()));
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  private void work(Job job) {
    Elapse.of(JOB);
    int number = numberOf(job);
    ackSent.putIfAbsent(number, System.nanoTime());
    join(client.ack("jobs", job.id())); // The client would not tell when its own ack is durable.
    acked.putIfAbsent(number, System.nanoTime());
    room.release();
  }

  /** Stops everything. Messages without an answer may have been accepted. */
  @Override
  public void close() {
    sender.interrupt();
    workers.close();
    client.close();
  }

  private static int numberOf(Job job) {
    return Integer.parseInt(job.text().strip());
  }

  /** Acks messages until the queue is empty. Returns their numbers. */
  static List<Integer> drain(TestClient client) {
    List<Integer> drained = Collections.synchronizedList(new ArrayList<>());
    try (Consumer _ =
        client.subscribe(
            "jobs",
            ConsumeOptions.DEFAULT.withConcurrency(64),
            job -> drained.add(numberOf(job)))) {
      Conditions.await(
          "the queue to be empty",
          Duration.ofMinutes(2),
          () -> join(client.queueStats("jobs")).getDepth() == 0);
    }
    return List.copyOf(drained);
  }
}
