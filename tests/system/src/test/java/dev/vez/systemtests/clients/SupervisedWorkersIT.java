package dev.vez.systemtests.clients;

import static dev.vez.systemtests.server.Answers.join;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Struct;
import dev.vez.client.JobStatus;
import dev.vez.client.Message;
import dev.vez.client.Published;
import dev.vez.client.Settings;
import dev.vez.client.VezClient;
import dev.vez.protos.vez.v1.RetryMessagesRequest;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Elapse;
import dev.vez.systemtests.harness.TestClient;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * In a {@link SupervisedWorker}, the jobs of acme hang, leak memory and kill their process, in
 * turn. Two other tenants keep publishing, and none of their jobs may fail an attempt.
 */
@Tag("clients")
@Timeout(900)
@Execution(ExecutionMode.CONCURRENT)
final class SupervisedWorkersIT {

  private static final Duration PHASE_LIMIT = Duration.ofMinutes(5);
  private static final Duration STEP = Duration.ofMillis(100);
  private static final int LEAK_MIB = 16;
  private static final String INNOCENT = "innocent ";

  @RegisterExtension static final Brokers brokers = new Brokers();

  private static TestClient client;
  private static Broker broker;
  private static VezClient vez;

  private final String queue = Brokers.newQueue();
  private final List<String> innocent = new ArrayList<>();

  @BeforeAll
  static void connect() {
    broker = brokers.shared();
    client = broker.client();
    vez = client.vez();
  }

  @BeforeEach
  void declareQueue() {
    vez.declareQueue(
        queue,
        Settings.of()
            .maxAttempts(3)
            .timeout(Duration.ofSeconds(10))
            .visibilityTimeout(Duration.ofSeconds(10)));
  }

  @ParameterizedTest
  @EnumSource
  void shouldServeOtherTenantsWhileTheJobsOfOneHangLeakAndCrash(Language language)
      throws Exception {
    vez.declareTenant(queue, "acme", Settings.of().concurrency(2));
    try (SupervisedWorker worker = new SupervisedWorker(language, broker.url(), queue)) {
      serveUntil("a first job", worker, () -> !worker.about(INNOCENT, "finished").isEmpty());

      hang(worker);
      leak(worker);
      crash(worker);

      superviseUntil(
          "the last jobs",
          worker,
          () -> finished(worker, INNOCENT).containsAll(innocent) && depth(queue) == 0);
      List<Struct> starts = worker.about(INNOCENT, "started");
      assertThat(starts).as("the starts, some after a crash").hasSizeGreaterThan(innocent.size());
      assertThat(starts)
          .map(each -> each.getFieldsOrThrow("attempts").getNumberValue())
          .containsOnly(0.0);
      assertThat(depth(queue + ".dlq")).as("dead letters").isOne();
      if (language == Language.PYTHON) {
        assertThat(worker.memoryKills()).as("processes at the memory limit").isZero();
        assertThat(worker.restarts()).as("restarts of the supervisor").isZero();
      }
    }
  }

  /** The GIL lets each process use one core. */
  @Test
  void shouldComputeInTwoPythonProcessesAtOnce() throws Exception {
    try (SupervisedWorker worker = new SupervisedWorker(Language.PYTHON, broker.url(), queue)) {
      for (int i = 0; i < 1_000; i++) {
        var _ = vez.send(Message.of(queue, "job " + i).header("computes_ms", "500"));
      }

      superviseUntil(
          "jobs in two processes",
          worker,
          () -> hasOverlap(worker.about("job ", "started", "finished")));
    }
  }

  private static boolean hasOverlap(List<Struct> events) {
    Map<String, String> processes = new HashMap<>(); // Of the running jobs.
    for (Struct event : events) {
      if (event.containsFields("started")) {
        processes.put(ClientDriver.text(event, "started"), ClientDriver.text(event, "pid"));
      } else {
        processes.remove(ClientDriver.text(event, "finished"));
      }
      if (Set.copyOf(processes.values()).size() > 1) {
        return true;
      }
    }
    return false;
  }

  private void hang(SupervisedWorker worker) throws Exception {
    List<ProcessHandle> before = worker.processes();
    for (int i = 0; i < SupervisedWorker.CONCURRENCY; i++) {
      var _ = vez.publish(Message.of(queue, "hangs").tenant("acme").header("blocks_ms", "3600000"));
    }
    serveUntil(
        "a process with hung handlers to end",
        worker,
        () -> !before.stream().allMatch(ProcessHandle::isAlive));
    var _ = vez.cancelAll(queue, "acme");
  }

  /** Leaks more than a process may have. */
  private void leak(SupervisedWorker worker) throws Exception {
    int jobs = 2 * SupervisedWorker.MEMORY_MIB_MAX / LEAK_MIB;
    for (int i = 0; i < jobs; i++) {
      Map<String, String> headers = Map.of("leaks_mb", "" + LEAK_MIB, "takes_ms", "500");
      var _ = vez.publish(Message.of(queue, "leaks " + i).tenant("acme").headers(headers));
    }
    serveUntil("the jobs that leak", worker, () -> finished(worker, "leaks").size() == jobs);
  }

  /** Skips the delays between the crashes, which grow to minutes. */
  private void crash(SupervisedWorker worker) throws Exception {
    // The culprit needs a neighbour, but with two processes it would usually get the idle one.
    for (int i = 1; i < 2 * SupervisedWorker.CONCURRENCY; i++) {
      publishInnocent(500 + 100 * i);
    }
    Published culprit =
        vez.publish(
            Message.of(queue, "kills")
                .tenant("acme")
                .header("kills", "true")
                .keep(Duration.ofHours(1)));
    RetryMessagesRequest now =
        RetryMessagesRequest.newBuilder().setQueue(queue).setTenant("acme").build();
    serveUntil(
        "a dead letter",
        worker,
        () -> {
          var _ = vez.admin().retryMessages(now);
          return vez.lookup(culprit).state() == JobStatus.State.DEAD;
        });
    assertThat(vez.lookup(culprit).error())
        .matches("its worker was lost 10 times while this job was running \\(last worker: .+\\)");
  }

  /** Meanwhile, the other tenants keep some slots busy. */
  private void serveUntil(String what, SupervisedWorker worker, BooleanSupplier condition)
      throws Exception {
    superviseUntil(
        what,
        worker,
        () -> {
          publishInnocent(150);
          return condition.getAsBoolean();
        });
  }

  private void publishInnocent(int millis) {
    String payload = INNOCENT + innocent.size();
    String tenant = innocent.size() % 2 == 0 ? "zenith" : "initech";
    innocent.add(payload);
    var _ = vez.publish(Message.of(queue, payload).tenant(tenant).header("takes_ms", "" + millis));
  }

  private static void superviseUntil(
      String what, SupervisedWorker worker, BooleanSupplier condition) throws Exception {
    Instant deadline = Instant.now().plus(PHASE_LIMIT);
    do {
      assertThat(Instant.now()).as("the time, waiting for " + what).isBefore(deadline);
      worker.supervise();
      Elapse.of(STEP);
    } while (!condition.getAsBoolean());
  }

  private static Set<String> finished(SupervisedWorker worker, String prefix) {
    return Set.copyOf(ClientDriver.texts(worker.about(prefix, "finished"), "finished"));
  }

  private static long depth(String queue) {
    return join(client.queueStats(queue)).getDepth();
  }
}
