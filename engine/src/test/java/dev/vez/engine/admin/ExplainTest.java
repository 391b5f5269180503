package dev.vez.engine.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.queue.stats.DeliveryStatus.TenantStatus;
import dev.vez.domain.queue.stats.QueueLoad;
import dev.vez.engine.RecordingSink;
import dev.vez.engine.TestNode;
import dev.vez.ports.api.Explanation;
import dev.vez.ports.api.WorkerUse;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.ports.result.Rejection;
import java.util.List;
import java.util.OptionalDouble;
import org.junit.jupiter.api.Test;

/** What an operator learns about a queue whose messages wait, with the whole engine. */
class ExplainTest {

  private static final String QUEUE = "jobs";

  private final TestNode node = TestNode.started();

  ExplainTest() {
    node.hooks.deciding(
        "by header",
        input -> new EnqueueHookOutput(input.headers().getOrDefault("header", ""), 1, List.of()));
    node.createQueue(QUEUE, "by header");
  }

  @Test
  void shouldShowWhoOccupiesTheConsumers() {
    for (String key : List.of("slow", "fast", "fast", "waiting")) {
      node.published(QUEUE, key);
    }
    RecordingSink sink = node.consume(QUEUE, 2);
    node.scheduler.runReady();
    assertThat(explain().workers().lastDeliveries()).containsExactly("slow", "fast");

    node.scheduler.advanceMillis(10_000);
    node.accepted(node.ack(sink.deliveries().get(1)));
    node.scheduler.advanceMillis(15_000);

    WorkerUse workers = explain().workers();
    assertThat(workers.busiestTenants()).startsWith("slow", "fast");
    assertThat(workers.periods())
        .as("of the message that is still in flight, too")
        .element(3)
        .satisfies(period -> assertThat(period).startsWith(5_000L, 0L));
    assertThat(workers.share("slow").orElseThrow())
        .isGreaterThan(workers.share("fast").orElseThrow());
    assertThat(workers.share("unknown")).isEqualTo(OptionalDouble.of(0));
  }

  @Test
  void shouldShowTheCurrentLoad() {
    node.published(QUEUE, "a");
    assertThat(explain().load()).isEqualTo(new QueueLoad(1, 0));
    node.published(QUEUE, "b");
    node.consume(QUEUE, 1);

    node.scheduler.advanceMillis(2_000);

    assertThat(explain().load()).isEqualTo(new QueueLoad(2, 2_000));
  }

  @Test
  void shouldLookAtAllTenantsOnceASecond() {
    node.published(QUEUE, "first");
    node.scheduler.advanceMillis(2_000);
    Explanation before = longestWaits();
    node.published(QUEUE, "second");

    assertThat(longestWaits()).isSameAs(before);
    node.scheduler.advanceMillis(1_000);

    assertThat(longestWaits().status().tenants())
        .extracting(TenantStatus::tenant)
        .containsExactly("first", "second");
    node.accepted(node.services().admin().deleteQueue(QUEUE));
    assertThat(node.rejected(node.services().admin().explainLongestWaits(QUEUE)))
        .isEqualTo(new Rejection.QueueNotFound(QUEUE));
  }

  private Explanation explain() {
    return node.accepted(node.services().admin().explain(QUEUE, null));
  }

  private Explanation longestWaits() {
    return node.accepted(node.services().admin().explainLongestWaits(QUEUE));
  }
}
