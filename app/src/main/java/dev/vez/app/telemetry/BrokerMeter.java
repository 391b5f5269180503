package dev.vez.app.telemetry;

import dev.vez.domain.effect.MessagesDropped;
import dev.vez.engine.BuildVersion;
import dev.vez.ports.hooks.HookKind;
import dev.vez.ports.telemetry.QueueEvent;
import dev.vez.ports.telemetry.Telemetry;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.metrics.DoubleHistogram;
import io.opentelemetry.api.metrics.LongCounter;
import io.opentelemetry.api.metrics.Meter;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/** Records the events of the engine as OpenTelemetry metrics. */
final class BrokerMeter implements Telemetry {

  private static final int LIMIT_LABELS_MAX = 64;

  private static final AttributeKey<String> SHARED_LIMIT = AttributeKey.stringKey("shared_limit");
  private static final AttributeKey<String> VERSION = AttributeKey.stringKey("version");
  private static final AttributeKey<String> RESULT = AttributeKey.stringKey("result");
  private static final AttributeKey<String> REASON = AttributeKey.stringKey("reason");

  /** Bucket boundaries from 100 µs to 10 s, in seconds. */
  private static final List<Double> COMMIT_BOUNDS =
      List.of(
          0.0001, 0.0002, 0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1.0, 10.0);

  /** Bucket boundaries from 1 ms to 10 minutes, in seconds. */
  private static final List<Double> LATENCY_BOUNDS =
      List.of(
          0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1.0, 2.0, 5.0, 10.0, 30.0, 60.0,
          600.0);

  /** Bucket boundaries from 1 µs to 50 ms, in seconds. */
  private static final List<Double> HOOK_BOUNDS =
      List.of(1e-6, 2e-6, 5e-6, 1e-5, 2e-5, 5e-5, 1e-4, 2e-4, 5e-4, 0.001, 0.005, 0.01, 0.05);

  private final Meter meter;
  private final MeteredQueues queues;
  private final BusiestTenants limitLabels;

  private final Map<QueueEvent, LongCounter> events = new EnumMap<>(QueueEvent.class);
  private final LongCounter dropped;
  private final DoubleHistogram latency;
  private final LongCounter throughput;
  private final LongCounter rounds;
  private final LongCounter visits;
  private final LongCounter decisions;
  private final DoubleHistogram commits;
  private final DoubleHistogram hookDuration;
  private final LongCounter hookErrors;

  BrokerMeter(Meter meter, MeteredQueues queues) {
    this.meter = meter;
    this.queues = queues;
    this.limitLabels = new BusiestTenants(queues.showsTenants ? LIMIT_LABELS_MAX : 0);
    meter
        .gaugeBuilder("vez.build.info")
        .ofLongs()
        .setDescription("Version of this node; the value is always 1")
        .buildWithCallback(
            build ->
                build.record(
                    1, queues.common.toBuilder().put(VERSION, BuildVersion.number()).build()));
    for (QueueEvent event : QueueEvent.values()) {
      String name =
          switch (event) {
            case LEASED -> "vez.messages.delivered";
            case EXPIRED -> "vez.messages.lease_expired";
            case RELEASED -> "vez.batches.released";
            case TIMED_OUT -> "vez.batches.timed_out";
            case RUN_STARTED -> "vez.schedule.runs";
            case RUN_SKIPPED -> "vez.schedule.skipped_runs";
            default -> "vez.messages." + event.name().toLowerCase(Locale.ROOT);
          };
      String unit =
          switch (event) {
            case RELEASED, TIMED_OUT -> "{batch}";
            case RUN_STARTED, RUN_SKIPPED -> "{run}";
            default -> "{message}";
          };
      events.put(event, counter(name, unit, describe(event)));
    }
    dropped =
        counter(
            "vez.messages.dropped",
            "{message}",
            "Messages removed without an ack: expired, replaced or cancelled");
    latency =
        histogram("vez.delivery.latency", "s", "Time from publish to delivery", LATENCY_BOUNDS);
    throughput = counter("vez.tenant.deliveries", "{message}", "Messages delivered, by tenant");
    rounds =
        counter(
            "vez.scheduler.rounds",
            "{round}",
            "Completed scheduling rounds, in which every active tenant had its turn");
    visits = counter("vez.scheduler.turns", "{tenant}", "Tenant turns in scheduling rounds");
    decisions =
        counter(
            "vez.shared_limit.decisions",
            "{decision}",
            "Rate limit decisions: tokens taken (pass) and messages that had to wait (hit)");
    commits =
        histogram(
            "vez.commit.latency",
            "s",
            "Time to make log entries durable: an fsync, on a majority of the nodes in a cluster",
            COMMIT_BOUNDS);
    hookDuration = histogram("vez.lua.execution_duration", "s", "Script run time", HOOK_BOUNDS);
    hookErrors = counter("vez.lua.errors", "{error}", "Script calls that failed");
  }

  private LongCounter counter(String name, String unit, String description) {
    return meter.counterBuilder(name).setUnit(unit).setDescription(description).build();
  }

  private DoubleHistogram histogram(
      String name, String unit, String description, List<Double> bounds) {
    return meter
        .histogramBuilder(name)
        .setUnit(unit)
        .setDescription(description)
        .setExplicitBucketBoundariesAdvice(bounds)
        .build();
  }

  private static String describe(QueueEvent event) {
    return switch (event) {
      case PUBLISHED -> "Messages published";
      case LEASED -> "Messages delivered to a worker under a lease";
      case ACKED -> "Messages acked";
      case NACKED -> "Messages nacked";
      case EXPIRED -> "Messages whose lease expired while they were running";
      case DISCONNECTED -> "Messages whose worker lost its connection while they were running";
      case SNOOZED -> "Messages snoozed by a worker";
      case DECLINED -> "Jobs declined by a worker that could not run them";
      case ABANDONED -> "Jobs whose handler ignored its stop signal";
      case STOPPED -> "Running jobs stopped by an operator";
      case RUN_STARTED -> "Runs published by recurring schedules";
      case RUN_SKIPPED -> "Runs skipped because the previous run had not finished";
      case RELEASED -> "Follow-ups that were released because their batch was complete";
      case TIMED_OUT -> "Follow-ups dead-lettered because their batch timed out";
      case DEAD_LETTERED -> "Messages moved to a dead-letter queue";
      case REDRIVEN -> "Messages moved from a dead-letter queue back to their queue";
    };
  }

  @Override
  public void happened(QueueEvent event, String queue, long messages) {
    Objects.requireNonNull(events.get(event)).add(messages, queues.get(queue).attributes);
  }

  @Override
  public void dropped(String queue, MessagesDropped.Reason reason, long messages) {
    dropped.add(
        messages,
        queues.get(queue).attributes.toBuilder()
            .put(REASON, reason.name().toLowerCase(Locale.ROOT))
            .build());
  }

  @Override
  public void delivered(String queue, String tenant, int weight, long latencyMillis) {
    MeteredQueue metered = queues.get(queue);
    latency.record(latencyMillis / 1_000.0, metered.attributes);
    String label = metered.tenants.labelOf(tenant, 1);
    metered.shares.delivered(label, weight);
    throughput.add(1, metered.withTenant(label));
  }

  @Override
  public void scheduled(String queue, long completedRounds, long tenantVisits) {
    Attributes attributes = queues.get(queue).attributes;
    rounds.add(completedRounds, attributes);
    visits.add(tenantVisits, attributes);
  }

  @Override
  public void throttled(String sharedLimit, boolean passed, long count) {
    decisions.add(
        count,
        ofSharedLimit(limitLabels.labelOf(sharedLimit, count)).toBuilder()
            .put(RESULT, passed ? "pass" : "hit")
            .build());
  }

  @Override
  public void committed(long durationNanos) {
    commits.record(durationNanos / 1e9, queues.common);
  }

  /** Whether a shared limit is busy enough to have its own label. */
  boolean isShown(String sharedLimit) {
    return limitLabels.hasLabel(sharedLimit);
  }

  /** Attributes of the metrics of a shared limit. */
  Attributes ofSharedLimit(String label) {
    return queues.common.toBuilder().put(SHARED_LIMIT, label).build();
  }

  @Override
  public void hookRan(HookKind hook, String queue, long durationNanos) {
    hookDuration.record(durationNanos / 1e9, queues.get(queue).withHook(hook));
  }

  @Override
  public void hookFailed(HookKind hook, String queue) {
    hookErrors.add(1, queues.get(queue).withHook(hook));
  }

  /** The queues with events. */
  MeteredQueues queues() {
    return queues;
  }
}
