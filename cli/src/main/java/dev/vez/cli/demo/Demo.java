package dev.vez.cli.demo;

import dev.vez.app.config.Config;
import dev.vez.app.server.VezServer;
import dev.vez.client.BrokerAddress;
import dev.vez.client.ConsumeOptions;
import dev.vez.client.Consumer;
import dev.vez.client.Job;
import dev.vez.client.Message;
import dev.vez.client.Published;
import dev.vez.client.Settings;
import dev.vez.client.VezClient;
import dev.vez.protos.vez.v1.ListQueuesRequest;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import io.grpc.Channel;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs {@code vez demo}: starts a broker, sends the same messages to a queue that is fair between
 * tenants and to one that is not, and runs the same workers on both. Then {@link WorkerTimeDemo}
 * shows how tenants share worker time. With a cluster instead of a broker, the leader is killed
 * halfway. Producers and workers are ordinary gRPC clients.
 */
public final class Demo {

  /** Header that names the tenant for the statistics, also in the queue that has no tenants. */
  private static final String TENANT = "customer";

  private static final String TURNS = "turns";
  private static final String ARRIVAL = "arrival";

  private static final int WORKERS = 4;

  /** Processing time of a message. */
  private static final Duration WORK = Duration.ofMillis(5);

  /** Time after which no more noisy messages are published. */
  private static final Duration PUBLISH_LIMIT = Duration.ofSeconds(8);

  /** Maximum duration of the work on all messages; twice as long in a cluster. */
  private static final Duration LIMIT = Duration.ofSeconds(20);

  /** Maximum number of concurrent publish calls. */
  private static final int PIPELINE = 512;

  private static final long FRAME_MILLIS = 150;

  /**
   * Prefetches only one message beyond the current one. More would lock in the order of delivery
   * too early.
   */
  private static final ConsumeOptions WORKER = ConsumeOptions.DEFAULT.withPrefetch(2);

  /** Short, so that messages leased before a leader change are delivered again during the demo. */
  private static final Duration VISIBILITY = Duration.ofSeconds(2);

  private final int noisyMessages;
  private final PrintWriter out;
  private final boolean terminal;
  private final CompletableFuture<Void> finished = new CompletableFuture<>();
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

  /**
   * @param noisyMessages messages of the noisy tenant, which are published first
   * @param terminal whether {@code out} supports ANSI escape sequences
   */
  public Demo(int noisyMessages, PrintWriter out, boolean terminal) {
    this.noisyMessages = noisyMessages;
    this.out = out;
    this.terminal = terminal;
  }

  /**
   * Runs the demo on one node.
   *
   * @param config configuration of the broker, with an empty data folder and a loopback address
   * @param sharing duration of each measurement of {@link WorkerTimeDemo}, zero to omit this part
   * @throws CompletionException if a call to the broker fails
   */
  public void run(Config config, Duration sharing) throws InterruptedException {
    explain();
    try (VezServer server = VezServer.start(config);
        VezClient client = VezClient.of(new BrokerAddress("127.0.0.1", server.port()))) {
      showConsole(server.httpPort());
      long _ = work(client, send(client), LIMIT, () -> "");
      if (!sharing.isZero()) {
        new WorkerTimeDemo(client, out, sharing).run();
      }
    }
  }

  /**
   * Runs the demo on three nodes, and kills the leader when half of the messages are processed.
   *
   * @param folder empty folder for the data and logs of the nodes
   * @return the number of accepted messages that were lost
   * @throws CompletionException if a call to the cluster fails
   * @throws IllegalStateException if the cluster does not start, or does not recover
   */
  public long runInCluster(Path folder) throws InterruptedException {
    explain();
    try (DemoCluster cluster = new DemoCluster(folder, /* groupsMax= */ 0);
        VezClient client = cluster.start()) {
      showConsole(cluster.httpPort());
      long lost =
          work(client, send(client), LIMIT.multipliedBy(2), () -> cluster.killLeader(client));
      out.println();
      out.println("Accepted messages that were lost: " + lost);
      out.flush();
      return lost;
    }
  }

  private void explain() {
    out.println(
        "A noisy tenant publishes %s messages. Then %d quiet tenants publish %d each."
            .formatted(
                DemoTable.number(noisyMessages),
                QueueStatistics.QUIET_TENANTS,
                QueueStatistics.QUIET_MESSAGES));
    out.println(
        "Two queues get the same messages. Each queue has %d workers, which take %d ms per"
                .formatted(WORKERS, WORK.toMillis())
            + " message.");
    out.println("The only difference is that the messages of the first queue name their tenant:");
    out.println();
    out.println("  client.publish(queue, payload, tenant=\"noisy\")");
    out.println();
    out.flush();
  }

  private void showConsole(int port) {
    if (port > 0) {
      out.println("Watch it in a browser: http://localhost:" + port);
      out.println();
      out.flush();
    }
  }

  /** Creates the queues and sends all messages. Returns the number of noisy ones. */
  private int send(VezClient client) throws InterruptedException {
    Settings settings = Settings.of().visibilityTimeout(VISIBILITY);
    client.declareQueue(TURNS, settings);
    client.declareQueue(ARRIVAL, settings);
    long start = System.nanoTime();
    int noisy = publishAll(client, start);
    out.println(
        "Published 2 x %s messages in %s, each durable before it was acknowledged."
            .formatted(
                DemoTable.number(
                    noisy + QueueStatistics.QUIET_TENANTS * QueueStatistics.QUIET_MESSAGES),
                DemoTable.seconds(System.nanoTime() - start)));
    out.println();
    out.flush();
    return noisy;
  }

  /**
   * Publishes the noisy tenant's messages, then the quiet tenants' messages in round-robin order.
   *
   * @return the number of noisy messages, which is lower than planned if the time limit was reached
   */
  private int publishAll(VezClient client, long start) throws InterruptedException {
    Semaphore room = new Semaphore(PIPELINE);
    int noisy = 0;
    while (noisy < noisyMessages
        && (noisy < QueueStatistics.FIRST_DELIVERIES
            || System.nanoTime() - start < PUBLISH_LIMIT.toNanos())) {
      publish(client, room, QueueStatistics.NOISY, noisy);
      noisy++;
    }
    for (int i = 0; i < QueueStatistics.QUIET_MESSAGES; i++) {
      for (int tenant = 1; tenant <= QueueStatistics.QUIET_TENANTS; tenant++) {
        publish(client, room, QueueStatistics.QUIET + tenant, i);
      }
    }
    room.acquire(PIPELINE);
    failIfAnyFailed();
    return noisy;
  }

  private void publish(VezClient client, Semaphore room, String tenant, int number)
      throws InterruptedException {
    for (String queue : List.of(TURNS, ARRIVAL)) {
      Message message = Message.of(queue, tenant + " " + number).header(TENANT, tenant);
      room.acquire();
      failIfAnyFailed();
      CompletionStage<Published> sent =
          client.send(queue.equals(TURNS) ? message.tenant(tenant) : message);
      sent.whenComplete(
          (id, problem) -> {
            failure.compareAndSet(null, problem);
            room.release();
          });
    }
  }

  /**
   * Processes all messages.
   *
   * @param noisy number of messages of the noisy tenant
   * @param limit maximum duration
   * @param halfway called when half of the messages are processed; returns a text to show
   * @return the number of messages that are neither processed nor in a queue
   */
  private long work(VezClient client, int noisy, Duration limit, Supplier<String> halfway)
      throws InterruptedException {
    QueueStatistics turns = new QueueStatistics(TURNS, noisy);
    QueueStatistics arrival = new QueueStatistics(ARRIVAL, noisy);
    int half = turns.left();
    DemoScreen screen = new DemoScreen(out, terminal, new DemoTable(turns, arrival));
    long began = System.nanoTime();
    List<Consumer> workers = new ArrayList<>();
    for (int i = 0; i < WORKERS; i++) {
      for (QueueStatistics lane : List.of(turns, arrival)) {
        Consumer worker =
            client.consume(
                lane.queue(),
                WORKER,
                job -> {
                  work(lane, job, began);
                  if (turns.left() + arrival.left() == 0) {
                    finished.complete(null);
                  }
                });
        worker.ended().whenComplete((end, problem) -> stopOn(problem));
        workers.add(worker);
      }
    }
    boolean isHalfway = false;
    while (!isFinished(FRAME_MILLIS) && System.nanoTime() - began < limit.toNanos()) {
      if (!isHalfway && turns.left() + arrival.left() <= half) {
        isHalfway = true;
        screen.note(halfway.get());
      }
      screen.update(System.nanoTime() - began);
    }
    workers.forEach(Consumer::close);
    failIfAnyFailed();
    screen.finish(System.nanoTime() - began);
    return lost(client, turns) + lost(client, arrival);
  }

  private void work(QueueStatistics lane, Job job, long began) {
    String tenant = job.headers().getOrDefault(TENANT, "");
    String id = job.id();
    lane.delivered(tenant, id, System.nanoTime() - began);
    LockSupport.parkNanos(WORK.toNanos());
    lane.done(tenant, id, System.nanoTime() - began);
  }

  private static long lost(VezClient client, QueueStatistics lane) {
    long depth =
        VezAdminGrpc.newBlockingStub(client.unwrap(Channel.class))
            .withDeadlineAfter(Duration.ofSeconds(30))
            .listQueues(ListQueuesRequest.getDefaultInstance())
            .getQueuesList()
            .stream()
            .filter(queue -> queue.getName().equals(lane.queue()))
            .mapToLong(
                queue ->
                    queue.getPending()
                        + queue.getRunning()
                        + queue.getScheduled()
                        + queue.getRetrying())
            .sum();
    return Math.max(0, lane.left() - depth);
  }

  private void stopOn(@Nullable Throwable problem) {
    if (problem != null) {
      failure.compareAndSet(null, problem);
      finished.complete(null);
    }
  }

  private boolean isFinished(long millis) throws InterruptedException {
    try {
      finished.get(millis, TimeUnit.MILLISECONDS);
      return true;
    } catch (TimeoutException notYet) {
      return false;
    } catch (ExecutionException e) {
      throw new CompletionException(e.getCause());
    }
  }

  private void failIfAnyFailed() {
    Throwable problem = failure.get();
    if (problem != null) {
      throw new CompletionException(problem);
    }
  }
}
