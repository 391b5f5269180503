package dev.vez.engine.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.codec.RecordCodec;
import dev.vez.domain.effect.TenantErased;
import dev.vez.domain.message.Bytes;
import dev.vez.ports.api.PublishInput;
import dev.vez.ports.delivery.MessageContent;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ErasureTest {

  private final TestCluster cluster = TestCluster.of(3);

  @Test
  void shouldEraseTheTenantOnAllNodesAlthoughTheLeaderChanges() {
    cluster.createQueue(1, "jobs");
    for (int request = 0; request < 200; request++) {
      publish("customer", request);
      publish("other", request);
    }
    long others = count(1, "other");
    long before = count(1, "customer");
    long entries = cluster.logs.entries();

    var first = cluster.services(1).maintenance().eraseTenant("customer").toCompletableFuture();
    cluster.scheduler.runUntil(() -> cluster.logs.entries() >= entries + 2);
    cluster.scheduler.runUntil(() -> count(1, "customer") < before - 100);
    assertThat(count(1, "customer")).isGreaterThan(before / 2);
    cluster.lead(2);
    cluster.scheduler.advanceMillis(10_000);

    assertThat(first.getNow(null))
        .isInstanceOfSatisfying(
            Result.Rejected.class,
            it -> assertThat(it.reason()).isInstanceOf(Rejection.OutcomeUnknown.class));
    for (long node = 1; node <= 3; node++) {
      assertThat(count(node, "customer")).isZero();
      assertThat(count(node, "other")).isEqualTo(others);
    }
    TenantErased again =
        cluster.accepted(cluster.services(2).maintenance().eraseTenant("customer"));
    assertThat(again.isComplete()).isTrue();
    assertThat(again.messages()).isZero();
  }

  private void publish(String tenant, int request) {
    var content = MessageContent.of(Map.of(), Bytes.EMPTY).withRequestedTenant(tenant);
    List<PublishInput.Message> messages =
        IntStream.range(0, 5)
            .mapToObj(i -> new PublishInput.Message(content, request + "/" + i))
            .toList();
    cluster.accepted(cluster.messaging(1).publish(new PublishInput("jobs", messages, 7, null)));
  }

  /** Scans a node's whole store. */
  private long count(long node, String tenant) {
    RecordCodec codec = new RecordCodec();
    return cluster.disk(node).imageOf(0).all().stream()
        .map(it -> it.key() + new String(codec.encode(it).toByteArray(), ISO_8859_1))
        .filter(it -> it.contains(tenant))
        .count();
  }
}
