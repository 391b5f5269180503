package dev.vez.systemtests.server;

import static dev.vez.systemtests.server.BackupSteps.createBackup;
import static dev.vez.systemtests.server.BackupSteps.outputOf;
import static dev.vez.systemtests.server.BackupSteps.restore;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.vez.ports.runtime.Conditions;
import dev.vez.protos.vez.v1.BatchCounts;
import dev.vez.protos.vez.v1.BatchRef;
import dev.vez.protos.vez.v1.CloseBatchRequest;
import dev.vez.protos.vez.v1.DeclareRequest;
import dev.vez.protos.vez.v1.Delivery;
import dev.vez.protos.vez.v1.Done;
import dev.vez.protos.vez.v1.NewMessage;
import dev.vez.protos.vez.v1.PublishRequest;
import dev.vez.protos.vez.v1.PublishResponse;
import dev.vez.protos.vez.v1.PublishResult;
import dev.vez.protos.vez.v1.ReceiveResponse;
import dev.vez.protos.vez.v1.RetryKey;
import dev.vez.protos.vez.v1.SettleRequest;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Cluster;
import dev.vez.systemtests.harness.TestClient;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * A batch and a chain in a cluster whose leaders and worker processes are killed, and again after a
 * restore. The system property {@code vez.batch.members} lowers the size, to 1,000 or more; the
 * chain has a step for every hundred members.
 */
@Tag("clusters")
final class BatchesAndChainsIT {
  private static final int MEMBERS = Integer.getInteger("vez.batch.members", 100_000);
  private static final int STEPS = MEMBERS / 100;
  private static final int FAILING_EVERY = 100;
  private static final int PROCESSES = 2;
  private static final int KILLS_PER_QUEUE = 4;
  private static final Duration LIMIT = Duration.ofMinutes(10);

  @RegisterExtension final Brokers brokers = new Brokers();

  @TempDir private Path backups;

  @Test
  void shouldReleaseOneFollowUpAndRunEachStepOnce() throws Exception {
    Cluster cluster = brokers.cluster(3).asProcesses("-Xmx512m").start();
    try (TestClient client = cluster.connect();
        Workers workers = new Workers(cluster.nodes())) {
      List.of("rows", "mail", "chain").forEach(queue -> declare(client, queue));
      workers.start();
      publish(client, "chain", List.of(numbered(0).setIdempotencyKey("first").build()));
      BatchRef batch = open(client);
      addMembers(client, batch, 0, MEMBERS / 4);
      killLeader(cluster);
      addMembers(client, batch, MEMBERS / 4, MEMBERS / 2);
      CompletableFuture<Void> rest =
          CompletableFuture.runAsync(() -> addMembers(client, batch, MEMBERS / 2, MEMBERS));
      killLeader(cluster);
      rest.get();
      repeated(
          client,
          VezServiceGrpc.getCloseBatchMethod(),
          CloseBatchRequest.newBuilder().setBatch(batch).build());
      Conditions.await(
          "half of the work",
          LIMIT,
          () -> workers.members.size() >= MEMBERS / 2 && workers.steps.size() >= STEPS / 2);

      // On a busy machine, the leader can change at any time.
      Conditions.await(
          "a backup", LIMIT, () -> createBackup(cluster.awaitLeader(), backups).err().isEmpty());
      assertThat(workers.followUps).as("the last member has not ended").isEmpty();
      workers.mayFinish = true;
      killLeader(cluster);

      workers.awaitEnd(client);
      assertThat(workers.members).hasSize(MEMBERS);
      assertThat(workers.steps).hasSize(STEPS);
      assertThat(workers.kills).hasValueGreaterThan(KILLS_PER_QUEUE);
    }
    cluster.nodes().forEach(Broker::kill);

    Broker restored = brokers.create().asProcess("-Xmx512m");
    outputOf(restore(backups, restored.dataFolder()));
    TestClient client = restored.start().client();
    try (Workers workers = new Workers(List.of(restored))) {
      workers.mayFinish = true;
      workers.start();
      workers.awaitEnd(client);
      assertThat(Collections.min(workers.steps.keySet())).isBetween(STEPS / 2 - 1, STEPS - 1);
    }
  }

  private static void killLeader(Cluster cluster) {
    cluster.awaitWhole();
    Broker leader = cluster.awaitLeader();
    leader.kill();
    leader.start();
  }

  private static void declare(TestClient client, String queue) {
    DeclareRequest.Builder request = DeclareRequest.newBuilder();
    request.getTargetBuilder().setQueue(queue);
    request
        .getSettingsBuilder()
        .setVisibilityTimeoutMs(2_000)
        .setMaxAttempts(0)
        .addRetryDelaysMs(0);
    repeated(client, VezAdminGrpc.getDeclareMethod(), request.build());
  }

  private static BatchRef open(TestClient client) {
    NewMessage followUp = numbered(0).setUniqueKey("import").setBatchTimeoutMs(3_600_000).build();

    String id = publish(client, "mail", List.of(followUp)).getResults(0).getMessageId();
    return BatchRef.newBuilder().setQueue("mail").setUniqueKey("import").setMessageId(id).build();
  }

  private static void addMembers(TestClient client, BatchRef batch, int from, int to) {
    for (int first = from; first < to; first += 500) {
      publish(
          client,
          "rows",
          IntStream.range(first, Math.min(to, first + 500))
              .mapToObj(i -> numbered(i).setBatch(batch).build())
              .toList());
    }
  }

  private static PublishResponse publish(
      TestClient client, String queue, List<NewMessage> messages) {
    PublishRequest request =
        PublishRequest.newBuilder()
            .setQueue(queue)
            .addAllMessages(messages)
            .setRetry(
                RetryKey.newBuilder()
                    .setKey(UUID.randomUUID().toString())
                    .setWindowMs(LIMIT.toMillis()))
            .build();
    PublishResponse response = repeated(client, VezServiceGrpc.getPublishMessagesMethod(), request);
    assertThat(response.getResultsList()).noneMatch(PublishResult::hasFailure);
    return response;
  }

  private static NewMessage.Builder numbered(int number) {
    return NewMessage.newBuilder().setPayload(ByteString.copyFromUtf8(Integer.toString(number)));
  }

  private static boolean isDrained(TestClient client) {
    return Answers.repeated(client::listQueues).getQueuesList().stream()
        .allMatch(each -> each.getDepth() == 0 || each.getName().equals("rows.dlq"));
  }

  private static <Q, R> R repeated(TestClient client, MethodDescriptor<Q, R> method, Q request) {
    return Answers.repeated(() -> client.call(method, request));
  }

  /** Worker processes that are killed now and then with their jobs, and replaced. */
  private static final class Workers implements AutoCloseable {
    final Set<Integer> members = ConcurrentHashMap.newKeySet();

    /** The IDs under which each step of the chain was delivered. A fork has two. */
    final Map<Integer, Set<String>> steps = new ConcurrentHashMap<>();

    /** The counts of all deliveries of follow-ups, with their IDs. */
    final Set<Map.Entry<String, BatchCounts>> followUps = ConcurrentHashMap.newKeySet();

    /** While this is false, the last member and the last step are snoozed. */
    volatile boolean mayFinish;

    /** Number of processes that were killed while they held jobs. */
    final AtomicInteger kills = new AtomicInteger();

    private final List<String> addresses;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Future<?>> running = new ArrayList<>();

    /** All processes so far. Guarded by this object, like {@link #isClosed}. */
    private final List<RelayWorker> processes = new ArrayList<>();

    private boolean isClosed;

    Workers(List<Broker> nodes) {
      addresses = nodes.stream().map(Broker::url).toList();
    }

    void start() {
      for (int i = 0; i < PROCESSES; i++) {
        running.add(
            threads.submit(
                () -> {
                  for (RelayWorker worker = next(); worker != null; worker = next()) {
                    worker.serve(this::handle);
                  }
                  return null;
                }));
      }
    }

    private synchronized @Nullable RelayWorker next() throws IOException {
      if (isClosed) {
        return null;
      }
      processes.add(RelayWorker.start(addresses, List.of("rows", "rows", "mail", "chain")));
      return processes.getLast();
    }

    private synchronized void stop() {
      isClosed = true;
      processes.forEach(RelayWorker::kill);
    }

    /** The other threads of a process that is killed may be in the middle of any call. */
    private boolean handle(ReceiveResponse jobs, SettleRequest.Builder settle) {
      boolean isFatal = false;
      for (Delivery job : jobs.getDeliveriesList()) {
        isFatal |= note(settle.getQueue(), job);
        work(settle.getQueue(), job, settle);
      }
      if (isFatal) {
        kills.incrementAndGet();
      }
      return !isFatal;
    }

    /** Returns whether the job kills its worker. Some jobs do when they are first delivered. */
    private boolean note(String queue, Delivery job) {
      int number = numberOf(job);
      String id = job.getMessage().getId();
      return switch (queue) {
        case "rows" -> members.add(number) && number % (MEMBERS / KILLS_PER_QUEUE) == 1;
        case "chain" ->
            steps.computeIfAbsent(number, _ -> ConcurrentHashMap.newKeySet()).add(id)
                && number % (STEPS / KILLS_PER_QUEUE) == 1;
        default -> followUps.add(Map.entry(id, job.getCounts()));
      };
    }

    private static int numberOf(Delivery job) {
      return Integer.parseInt(job.getMessage().getPayload().toStringUtf8());
    }

    private void work(String queue, Delivery job, SettleRequest.Builder settle) {
      int number = numberOf(job);
      boolean isLast = number == (queue.equals("chain") ? STEPS : MEMBERS) - 1;
      if (isLast && !mayFinish) {
        settle.addNacksBuilder().setLeaseId(job.getLeaseId()).getSnoozeBuilder().setDelayMs(1_000);
      } else if (queue.equals("rows") && number % FAILING_EVERY == 0) {
        settle.addNacksBuilder().setLeaseId(job.getLeaseId()).getPermanentBuilder();
      } else {
        Done.Builder done = settle.addDoneBuilder().setLeaseId(job.getLeaseId());
        if (queue.equals("chain") && !isLast) {
          done.addPublishBuilder().setQueue(queue).addMessages(numbered(number + 1));
        }
      }
    }

    /** Waits until only dead letters remain, and checks the follow-up and the chain. */
    void awaitEnd(TestClient client) throws Exception {
      Conditions.await(
          "the follow-up and the last step",
          LIMIT,
          () -> !followUps.isEmpty() && steps.containsKey(STEPS - 1));
      Conditions.await("empty queues", LIMIT, () -> isDrained(client));
      int failed = Math.ceilDiv(MEMBERS, FAILING_EVERY);
      assertThat(followUps)
          .extracting(Map.Entry::getValue)
          .containsExactly(
              BatchCounts.newBuilder().setSucceeded(MEMBERS - failed).setFailed(failed).build());
      assertThat(steps).as("no gap").hasSize(STEPS - Collections.min(steps.keySet()));
      assertThat(steps.values()).as("no fork").allMatch(ids -> ids.size() == 1);
      stop();
      for (Future<?> worker : running) {
        worker.get();
      }
    }

    @Override
    public void close() {
      stop();
      threads.close();
    }
  }
}
