package dev.vez.engine.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.record.SweepTask;
import dev.vez.engine.EngineOptions;
import dev.vez.engine.RecordingSink;
import dev.vez.engine.TestNode;
import dev.vez.ports.api.Peek;
import dev.vez.ports.api.Purge;
import dev.vez.ports.api.QueueAdmin;
import dev.vez.ports.api.QueueMaintenance;
import dev.vez.ports.api.Redrive;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.VirtualScheduler;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Removes messages of a queue, with the whole engine. */
class PurgeTest {

  private static final String QUEUE = "orders";
  private static final String GROUP_THREAD = "group-loop";

  /** Each entry removes at most four messages. */
  private final TestNode node = new TestNode(new VirtualScheduler(), options());

  @BeforeEach
  void start() {
    node.start();
    node.createQueue(QUEUE);
  }

  @Test
  void shouldRemoveMessagesAndReportTheirNumber() {
    publish(30);
    RecordingSink sink = node.consume(QUEUE, 2);
    node.scheduler.runReady();

    assertThat(node.accepted(purge(null, 0))).isEqualTo(28);

    assertThat(node.summary(QUEUE).depth()).as("leased messages remain").isEqualTo(2);
    node.scheduler.runReady();
    assertThat(sink.deliveries()).hasSize(2);
  }

  @Test
  void shouldSuggestARedriveInsteadOfARetryUnlessDeadLettersHaveWorkers() {
    QueueMaintenance maintenance = node.services().maintenance();
    var all = new SweepTask.Retry(null, "", null);

    assertThat(node.accepted(maintenance.retry(QUEUE, all))).isZero();
    assertThat(node.rejected(maintenance.retry("orders.dlq", all))).asString().contains("Redrive");

    node.consume("orders.dlq", 1);
    node.scheduler.runReady();
    assertThat(node.accepted(maintenance.retry("orders.dlq", all))).isZero();
  }

  @Test
  void shouldRemoveRunningJobsInAReset() {
    publish(30);
    RecordingSink sink = node.consume(QUEUE, 2);
    node.scheduler.runReady();
    QueueMaintenance maintenance = node.services().maintenance();

    assertThat(node.rejected(maintenance.purge(new Purge(QUEUE, "acme", 0, "", true, null))))
        .isInstanceOf(Rejection.InvalidArgument.class);
    assertThat(node.accepted(maintenance.purge(new Purge(QUEUE, null, 0, "", true, null))))
        .isEqualTo(30);

    assertThat(node.summary(QUEUE).depth()).isZero();
    assertThat(sink.deliveries()).hasSize(2);
  }

  @Test
  void shouldIncludeMessagesThatWaitForTheLog() {
    node.process().pause(GROUP_THREAD);
    var batch = node.publishAll(QUEUE, 1, Collections.nCopies(300, "m").toArray(String[]::new));
    CompletableFuture<Result<Long>> purge = purge(null, 0);
    node.process().resume(GROUP_THREAD);

    node.accepted(batch);

    assertThat(node.accepted(purge)).isEqualTo(300);
  }

  @Test
  void shouldSelectMessagesByTenantAndAge() {
    publish(3);
    node.scheduler.advanceMillis(TimeUnit.HOURS.toMillis(2));
    publish(4);

    assertThat(node.accepted(purge("other", 0))).isZero();
    assertThat(node.accepted(purge(null, TimeUnit.HOURS.toMillis(3)))).isZero();
    assertThat(node.accepted(purge("default", TimeUnit.HOURS.toMillis(1)))).isEqualTo(3);
    assertThat(node.summary(QUEUE).depth()).isEqualTo(4);
  }

  @Test
  void shouldRejectAPurgeWhileAnotherOneIsRunning() {
    publish(50);
    CompletableFuture<Result<Long>> first = purge("none", 0);

    assertThat(node.rejected(purge(null, 0)))
        .isEqualTo(new Rejection.AlreadyRunning("purge", QUEUE));

    assertThat(node.accepted(first)).isZero();
    assertThat(node.accepted(purge(null, 0))).isEqualTo(50);
  }

  @Test
  void shouldSayThatThePurgeContinuesIfThisNodeStopsLeading() {
    publish(200);
    CompletableFuture<Result<Long>> running = purge(null, 0);
    node.scheduler.runUntil(() -> node.store().image().all().toString().contains("changed=4"));

    node.stop();

    assertThat(node.rejected(running).toString()).contains("no need to repeat it");
  }

  @Test
  void shouldContinueAfterACrash() {
    publish(60);
    CompletableFuture<Result<Long>> call = purge(null, 0);
    node.scheduler.runUntil(() -> node.store().image().all().toString().contains("changed=4"));
    node.crashAndRestart();

    node.scheduler.runUntil(() -> node.summary(QUEUE).depth() == 0);

    assertThat(call.isDone() && call.join() instanceof Result.Accepted).isFalse();
  }

  @Test
  void shouldRejectInvalidRequests() {
    assertThat(node.rejected(purge(null, -1))).isInstanceOf(Rejection.InvalidArgument.class);
    assertThat(node.rejected(node.services().maintenance().purge(new Purge("missing", null, 0))))
        .isEqualTo(new Rejection.QueueNotFound("missing"));
  }

  /** They would stay in the log and in the records of queues. */
  @Test
  void shouldRejectTenantsThatNoMessageCanHave() {
    String key = "k".repeat(TestNode.OPTIONS.limits().nameBytesMax() + 1);
    QueueAdmin queues = node.services().admin();
    QueueMaintenance maintenance = node.services().maintenance();

    assertThat(
            List.of(
                node.rejected(purge(key, 0)),
                node.rejected(queues.redrive(new Redrive(QUEUE + ".dlq", 0, key, null, 0, false))),
                node.rejected(queues.explain(QUEUE, key)),
                node.rejected(maintenance.peek(new Peek(QUEUE, null, key, "", "", 1, false)))))
        .containsOnly(
            new Rejection.InvalidArgument(
                "tenant", "at most 1024 bytes are allowed, but got 1025"));
    assertThat(
            node.rejected(
                maintenance.peek(
                    new Peek(QUEUE, null, null, "", "PENDING.0.1.1." + key, 1, false))))
        .isInstanceOf(Rejection.InvalidArgument.class);
  }

  private void publish(int count) {
    for (int i = 0; i < count; i++) {
      node.published(QUEUE, "m" + i);
    }
  }

  private CompletableFuture<Result<Long>> purge(@Nullable String key, long olderThanMillis) {
    return purge(QUEUE, key, olderThanMillis);
  }

  private CompletableFuture<Result<Long>> purge(
      String queue, @Nullable String key, long olderThanMillis) {
    return node.services()
        .maintenance()
        .purge(new Purge(queue, key, olderThanMillis))
        .toCompletableFuture();
  }

  private static EngineOptions options() {
    EngineOptions usual = TestNode.OPTIONS;
    return new EngineOptions(
        usual.group(),
        usual.payloadCacheBytesMax(),
        usual.limits(),
        usual.hooks(),
        AdminOptions.DEFAULT,
        new GroupSettings(1, 1_000, 1_000, 100, 100, 4, 1),
        usual.messageCacheBytesMax(),
        usual.diskReserveBytes(),
        usual.drainMillis(),
        usual.newestMachineVersion());
  }
}
