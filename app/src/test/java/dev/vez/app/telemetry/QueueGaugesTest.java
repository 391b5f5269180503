package dev.vez.app.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.id.GroupId;
import dev.vez.domain.message.DelayedCounts;
import dev.vez.domain.queue.stats.QueueLoad;
import dev.vez.ports.api.QueueStats.SharedLimitStats;
import dev.vez.ports.api.QueueStats.TenantStats;
import dev.vez.ports.hooks.HookKind;
import dev.vez.ports.monitoring.QueueReading;
import dev.vez.ports.monitoring.QueueReadings;
import dev.vez.ports.monitoring.TenantWait;
import dev.vez.ports.telemetry.QueueEvent;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.metrics.Meter;
import io.opentelemetry.sdk.metrics.SdkMeterProvider;
import io.opentelemetry.sdk.metrics.data.DoublePointData;
import io.opentelemetry.sdk.metrics.data.LongPointData;
import io.opentelemetry.sdk.metrics.data.MetricData;
import io.opentelemetry.sdk.metrics.data.PointData;
import io.opentelemetry.sdk.testing.exporter.InMemoryMetricReader;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(30)
class QueueGaugesTest {

  private final InMemoryMetricReader reader = InMemoryMetricReader.create();
  private final FixedReadings node = new FixedReadings();

  @AfterEach
  void close() throws IOException {
    reader.close();
  }

  @Test
  void shouldShowTheStateOfEveryQueue() {
    register(true);
    node.has(
        new QueueReading(
            "orders",
            3,
            10,
            2,
            4,
            1,
            OptionalLong.of(90_500),
            List.of(new TenantStats("acme", 3, 2, 4)),
            new QueueLoad(5, 7_500),
            new DelayedCounts(4, 7, 8, 9),
            false,
            List.of()),
        empty("orders.dlq"));

    assertThat(check())
        .containsEntry("vez.queue.depth{orders}", 15.0)
        .containsEntry("vez.queue.scheduled{orders}", 6.0)
        .containsEntry("vez.queue.retrying{orders}", 4.0)
        .containsEntry("vez.queue.batches{orders}", 7.0)
        .containsEntry("vez.queue.schedules{orders}", 8.0)
        .containsEntry("vez.queue.results{orders}", 9.0)
        .containsEntry("vez.queue.running{orders}", 2.0)
        .containsEntry("vez.queue.workers{orders}", 4.0)
        .containsEntry("vez.queue.oldest_pending_age{orders}", 90.5)
        .containsEntry("vez.queue.oldest_running_age{orders}", 7.5)
        .containsEntry("vez.queue.workers_wanted{orders}", 5.0)
        .containsEntry("vez.scheduler.active_tenants{orders}", 1.0)
        .containsEntry("vez.scheduler.deficit{orders, acme}", 2.0)
        .containsEntry("vez.scheduler.weight{orders, acme}", 4.0)
        .containsEntry("vez.queue.depth{orders.dlq}", 0.0)
        .containsEntry("vez.queue.oldest_pending_age{orders.dlq}", 0.0)
        .containsEntry("vez.scheduler.active_tenants{orders.dlq}", 0.0);
  }

  /** An age of 0 would keep the alerts on old messages silent. */
  @Test
  void shouldOmitAnUnknownAge() {
    register(true);
    node.has(
        new QueueReading(
            "orders",
            3,
            0,
            0,
            0,
            1,
            OptionalLong.empty(),
            List.of(),
            QueueLoad.NONE,
            DelayedCounts.NONE,
            false,
            List.of()));

    assertThat(check())
        .containsEntry("vez.queue.depth{orders}", 3.0)
        .doesNotContainKey("vez.queue.oldest_pending_age{orders}");
  }

  /** Prometheus shows the description of a metric as HELP. */
  @Test
  void shouldDescribeEveryMetric() {
    BrokerMeter counters = register(true);
    for (QueueEvent event : QueueEvent.values()) {
      counters.happened(event, "orders", 1);
    }
    counters.delivered("orders", "acme", 1, 5);
    counters.scheduled("orders", 1, 1);
    counters.throttled("api", true, 1);
    counters.committed(1);
    counters.hookRan(HookKind.ON_ENQUEUE, "orders", 1);
    counters.hookFailed(HookKind.ON_ENQUEUE, "orders");
    node.has(
        new QueueReading(
            "orders",
            3,
            1,
            2,
            4,
            1,
            OptionalLong.of(9),
            List.of(new TenantStats("acme", 3, 2, 4)),
            QueueLoad.NONE,
            DelayedCounts.NONE,
            false,
            List.of()));

    assertThat(reader.collectAllMetrics())
        .hasSizeGreaterThanOrEqualTo(QueueEvent.values().length + 17)
        .allSatisfy(each -> assertThat(each.getDescription()).as(each.getName()).isNotBlank());
  }

  @ParameterizedTest
  @CsvSource({
    "RELEASED, vez.batches.released, {batch}",
    "TIMED_OUT, vez.batches.timed_out, {batch}",
    "RUN_STARTED, vez.schedule.runs, {run}",
    "RUN_SKIPPED, vez.schedule.skipped_runs, {run}",
    "ACKED, vez.messages.acked, {message}"
  })
  void shouldNameWhatACounterCounts(QueueEvent event, String name, String unit) {
    register(true).happened(event, "orders", 1);
    node.has(empty("orders"));

    assertThat(reader.collectAllMetrics())
        .filteredOn(each -> each.getName().equals(name))
        .extracting(MetricData::getUnit)
        .containsExactly(unit);
  }

  @Test
  void shouldShowTheTwentyLongestWaits() {
    register(true);
    node.has(
        new QueueReadings(
            List.of(),
            IntStream.rangeClosed(1, 62)
                .mapToObj(seconds -> new TenantWait("orders", "key-" + seconds, seconds * 1_000L))
                .toList(),
            List.of()));

    assertThat(named("vez.tenant.longest_wait"))
        .containsExactlyInAnyOrderElementsOf(
            IntStream.rangeClosed(43, 62)
                .mapToObj(seconds -> "vez.tenant.longest_wait{orders, key-" + seconds + "}")
                .toList());
  }

  @Test
  void shouldNameNoKeysIfTheyAreSensitive() {
    BrokerMeter counters = register(false);
    counters.delivered("orders", "secret", 1, 5);
    counters.throttled("secret", true, 1);
    node.has(readings("secret", "secret"));

    assertThat(check())
        .containsEntry("vez.tenant.deliveries{orders, other}", 1.0)
        .containsEntry("vez.queue.depth{orders}", 1.0)
        .allSatisfy((name, _) -> assertThat(name).doesNotContain("secret"));
  }

  /** The tokens of a bucket without waiting messages must be visible while they grow. */
  @Test
  void shouldShowTokensWhereNoMessageWaits() {
    BrokerMeter counters = register(true);
    counters.throttled("api", true, 1);
    node.has(
        new QueueReadings(
            List.of(empty("orders")),
            List.of(),
            List.of(
                new SharedLimitStats("api", 2_500_000, 1, 1),
                new SharedLimitStats("never-asked-for", 7, 1, 1))));

    assertThat(check())
        .containsEntry("vez.shared_limit.tokens{api}", 2.5)
        .doesNotContainKey("vez.shared_limit.tokens{never-asked-for}");
  }

  /** A collector gives up after some seconds, and would then get no metrics at all. */
  @Test
  void shouldShowTheCountersIfTheLeaderDoesNotAnswer() {
    BrokerMeter counters = register(true);
    counters.delivered("orders", "acme", 1, 5);

    assertThat(check())
        .doesNotContainKey("vez.queue.depth{orders}")
        .containsKey("vez.tenant.deliveries{orders, acme}");
  }

  @Test
  void shouldShowTheQueuesOfOtherGroupsIfOneDoesNotAnswer() {
    register(true);
    node.named.put(new GroupId(1, "shop"), readings("acme", "api"));
    node.named.put(
        new GroupId(2, "mail"), new QueueReadings(List.of(empty("mail")), List.of(), List.of()));

    assertThat(check())
        .containsEntry("vez.queue.depth{orders}", 1.0)
        .containsEntry("vez.queue.depth{mail}", 0.0);
  }

  /** Clients can create and delete any number of queues. */
  @Test
  void shouldForgetDeletedQueues() {
    BrokerMeter counters = register(true);
    counters.delivered("temporary", "acme", 1, 5);
    assertThat(check()).containsKey("vez.tenant.fair_share_ratio{temporary, acme}");

    node.deleted.add("temporary");

    assertThat(check()).doesNotContainKey("vez.tenant.fair_share_ratio{temporary, acme}");
    assertThat(counters.queues().all()).isEmpty();
  }

  @Test
  void shouldShortenLongKeys() {
    BrokerMeter counters = register(true);
    String tenant = "f".repeat(1_000);
    String sharedLimit = "t".repeat(1_000);
    counters.delivered("orders", tenant, 1, 5);
    counters.throttled(sharedLimit, true, 1);
    node.has(readings(tenant, sharedLimit));

    assertThat(check().keySet())
        .allSatisfy(name -> assertThat(name).hasSizeLessThan(200))
        .anyMatch(name -> name.startsWith("vez.shared_limit.tokens{ttt"))
        .anyMatch(name -> name.startsWith("vez.scheduler.weight{orders, fff"));
  }

  private BrokerMeter register(boolean showsKeys) {
    MeteredQueues queues = new MeteredQueues(Attributes.empty(), showsKeys);
    Meter meter = SdkMeterProvider.builder().registerMetricReader(reader).build().get("test");
    BrokerMeter counters = new BrokerMeter(meter, queues);
    var _ = new QueueGauges(meter, node, counters, Attributes.empty());
    return counters;
  }

  private static QueueReading empty(String queue) {
    return new QueueReading(
        queue,
        0,
        0,
        0,
        0,
        0,
        OptionalLong.of(0),
        List.of(),
        QueueLoad.NONE,
        DelayedCounts.NONE,
        false,
        List.of());
  }

  private List<String> named(String metric) {
    return check().keySet().stream().filter(name -> name.startsWith(metric)).toList();
  }

  /** Returns the current metrics by name and attribute values. */
  private Map<String, Double> check() {
    Map<String, Double> shown = new TreeMap<>();
    for (MetricData metric : reader.collectAllMetrics()) {
      metric
          .getData()
          .getPoints()
          .forEach(
              point -> {
                Collection<Object> attributes = point.getAttributes().asMap().values();
                shown.put(
                    metric.getName()
                        + "{"
                        + String.join(", ", attributes.stream().map(String::valueOf).toList())
                        + "}",
                    value(point));
              });
    }
    return shown;
  }

  private static double value(PointData point) {
    return switch (point) {
      case LongPointData it -> it.getValue();
      case DoublePointData it -> it.getValue();
      default -> 0;
    };
  }

  /** Readings of the queue "orders" with one tenant and one shared limit. */
  private static QueueReadings readings(String tenant, String sharedLimit) {
    return new QueueReadings(
        List.of(
            new QueueReading(
                "orders",
                1,
                0,
                0,
                0,
                1,
                OptionalLong.of(5),
                List.of(new TenantStats(tenant, 1, 0, 1)),
                QueueLoad.NONE,
                DelayedCounts.NONE,
                false,
                List.of())),
        List.of(new TenantWait("orders", tenant, 5)),
        List.of(new SharedLimitStats(sharedLimit, 1, 1, 1)));
  }
}
