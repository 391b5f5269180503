package dev.vez.systemtests.server;

import static dev.vez.systemtests.server.Answers.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.vez.client.ConsumeOptions;
import dev.vez.client.Consumer;
import dev.vez.client.Message;
import dev.vez.client.Producer;
import dev.vez.client.VezException;
import dev.vez.protos.vez.v1.ExplainRequest;
import dev.vez.protos.vez.v1.ExplainResponse;
import dev.vez.protos.vez.v1.TenantStatus;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import dev.vez.protos.vez.v1.WaitReason;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.TestClient;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Limits that an operator sets for tenants while their messages are already in the queue. */
@Timeout(120)
class TenantConcurrencyIT {

  /** Long enough for jobs to overlap. */
  private static final long JOB_NANOS = 5_000_000;

  private static final String SCRIPT =
      "function on_enqueue(msg) return { fairness_key = msg.headers.tenant } end";

  @RegisterExtension static final Brokers brokers = new Brokers();

  private static Broker broker;
  private static TestClient client;

  @BeforeAll
  static void start() {
    broker = brokers.start();
    client = broker.client();
  }

  /**
   * The jobs of the big tenant do not end until the small tenant has been served. Without a limit,
   * they would occupy all workers.
   */
  @Test
  void shouldKeepWorkersFreeForOtherTenants() throws Exception {
    createQueue("jobs");
    broker.vez("queue set jobs --tenant-concurrency 8");
    send("jobs", "big", 100);
    Semaphore bigStarted = new Semaphore(0);
    CountDownLatch smallServed = new CountDownLatch(1);
    try (Consumer _ =
        client.subscribe(
            "jobs",
            ConsumeOptions.DEFAULT.withConcurrency(10),
            job -> {
              if ("small".equals(job.headers().get("tenant"))) {
                smallServed.countDown();
              } else {
                bigStarted.release();
                smallServed.await();
              }
            })) {
      assertThat(bigStarted.tryAcquire(8, 60, TimeUnit.SECONDS)).isTrue();

      ExplainResponse explanation = explain("jobs", "big");
      assertThat(explanation.getWorkersWanted()).isEqualTo(8);
      assertThat(explanation.getTenantsList())
          .map(
              tenant ->
                  tenant.toBuilder()
                      .clearWaitedMs()
                      .clearWorkerShare()
                      .clearRates()
                      .clearLastStartIn()
                      .build())
          .containsExactly(
              TenantStatus.newBuilder()
                  .setTenant("big")
                  .setPending(92)
                  .setRunning(8)
                  .setConcurrencyLimit(8)
                  .setReason(WaitReason.WAIT_REASON_TENANT_CONCURRENCY)
                  .setWeight(1)
                  .build());

      send("jobs", "small", 1);
      assertThat(smallServed.await(60, TimeUnit.SECONDS)).isTrue();
    }
  }

  private ExplainResponse explain(String queue, String tenant) {
    return join(
        client.call(
            VezAdminGrpc.getExplainMethod(),
            ExplainRequest.newBuilder().setQueue(queue).setTenant(tenant).build()));
  }

  @Test
  void shouldPauseATenantAndContinueAfterwards() throws Exception {
    createQueue("paused");
    broker.vez("tenant pause paused a");
    send("paused", "a", 1);
    send("paused", "b", 1);
    Semaphore served = new Semaphore(0);
    try (Consumer _ = client.subscribe("paused", ConsumeOptions.DEFAULT, job -> served.release())) {
      assertThat(served.tryAcquire(60, TimeUnit.SECONDS)).isTrue();
      assertThat(explain("paused", "a").getTenantsList())
          .extracting(TenantStatus::getReason)
          .containsExactly(WaitReason.WAIT_REASON_TENANT_PAUSED);
      broker.vez("tenant resume paused a");
      assertThat(served.tryAcquire(60, TimeUnit.SECONDS)).isTrue();
    }
  }

  @Test
  void shouldRejectOnlyMessagesOfTheTenantWhoseBacklogIsFull() {
    createQueue("full");
    broker.vez("queue set full --tenant-backlog 2");
    try (Producer producer = client.producer()) {
      var first = producer.send(Message.of("full", "").headers(Map.of("tenant", "a")));
      var second = producer.send(Message.of("full", "").headers(Map.of("tenant", "a")));
      var third = producer.send(Message.of("full", "").headers(Map.of("tenant", "a")));
      var other = producer.send(Message.of("full", "").headers(Map.of("tenant", "b")));
      join(first);
      join(second);
      join(other);
      assertThatThrownBy(() -> join(third))
          .hasCauseInstanceOf(VezException.class)
          .hasMessageContaining("has reached its backlog limit of 2");
    }
  }

  /**
   * Two tenants share a provider that allows two calls at once. The provider counts. Without the
   * corrections, the estimates would use up a burst that never refills.
   */
  @Test
  void shouldShareTheLimitsOfAProviderBetweenTenants() throws Exception {
    String script =
        "function on_enqueue(msg) return { fairness_key = msg.headers.tenant,"
            + " throttle_keys = { 'llm', ['llm:tokens'] = 100 } } end";
    join(client.createQueue(new NewQueue("prompts", script, "", Duration.ofSeconds(60))));
    broker.vez("limit set llm --concurrency 2");
    broker.vez("limit set llm:tokens --rate 0/s --burst 300");
    send("prompts", "a", 10);
    send("prompts", "b", 10);
    AtomicInteger calls = new AtomicInteger();
    AtomicInteger most = new AtomicInteger();
    Semaphore served = new Semaphore(0);
    try (Consumer _ =
        client.subscribe(
            "prompts",
            ConsumeOptions.DEFAULT.withConcurrency(10),
            job -> {
              most.accumulateAndGet(calls.incrementAndGet(), Math::max);
              LockSupport.parkNanos(JOB_NANOS);
              calls.decrementAndGet();
              job.used("llm:tokens", 5);
              served.release();
            })) {
      assertThat(served.tryAcquire(20, 60, TimeUnit.SECONDS)).isTrue();
    }
    assertThat(most.get()).isBetween(1, 2);
  }

  private void createQueue(String name) {
    join(client.createQueue(new NewQueue(name, SCRIPT, "", Duration.ofSeconds(60))));
  }

  private void send(String queue, String tenant, int count) {
    try (Producer producer = client.producer()) {
      for (int i = 0; i < count; i++) {
        var _ = producer.send(Message.of(queue, "").headers(Map.of("tenant", tenant)));
      }
    }
  }
}
