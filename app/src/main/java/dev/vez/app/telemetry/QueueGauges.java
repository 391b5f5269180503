package dev.vez.app.telemetry;

import dev.vez.ports.api.Problem;
import dev.vez.ports.api.QueueStats.SharedLimitStats;
import dev.vez.ports.api.QueueStats.TenantStats;
import dev.vez.ports.monitoring.NodeMonitor;
import dev.vez.ports.monitoring.QueueReading;
import dev.vez.ports.monitoring.QueueReadings;
import dev.vez.ports.monitoring.TenantWait;
import dev.vez.ports.result.Result;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.metrics.Meter;
import io.opentelemetry.api.metrics.ObservableDoubleMeasurement;
import io.opentelemetry.api.metrics.ObservableLongMeasurement;
import io.opentelemetry.api.metrics.ObservableMeasurement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gauges of the queues that this node leads. Their values are requested from the engine when
 * metrics are collected, so they cost nothing in between. A collection omits values that the engine
 * does not return in time.
 */
final class QueueGauges {

  private static final Logger LOG = LoggerFactory.getLogger(QueueGauges.class);

  /** Time limit for all requests of a collection together. */
  private static final long COLLECTION_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

  /** Maximum number of tenants in {@link #longestWait}. */
  private static final int LONGEST_WAITS_MAX = 20;

  private final NodeMonitor monitor;
  private final BrokerMeter counters;
  private final Attributes common;
  private final List<ObservableMeasurement> all = new ArrayList<>();
  private final ObservableLongMeasurement depth;
  private final ObservableLongMeasurement leases;
  private final ObservableLongMeasurement scheduled;
  private final ObservableLongMeasurement retrying;
  private final ObservableLongMeasurement batches;
  private final ObservableLongMeasurement schedules;
  private final ObservableLongMeasurement results;
  private final ObservableLongMeasurement deadLetters;
  private final ObservableDoubleMeasurement problemAge;
  private final ObservableLongMeasurement consumers;
  private final ObservableDoubleMeasurement oldest;
  private final ObservableDoubleMeasurement oldestRunning;
  private final ObservableLongMeasurement workersWanted;
  private final ObservableLongMeasurement activeTenants;
  private final ObservableLongMeasurement deficit;
  private final ObservableLongMeasurement weight;
  private final ObservableDoubleMeasurement longestWait;
  private final ObservableDoubleMeasurement tokens;
  private final ObservableDoubleMeasurement ratio;

  /**
   * @param counters provides the fair share ratios and the labels of shared limits
   * @param common attributes of every metric
   */
  QueueGauges(Meter meter, NodeMonitor monitor, BrokerMeter counters, Attributes common) {
    this.monitor = monitor;
    this.counters = counters;
    this.common = common;
    depth =
        count(
            meter,
            "vez.queue.depth",
            "{message}",
            "Messages in a queue: scheduled, pending, running and retrying");
    leases = count(meter, "vez.queue.running", "{job}", "Running jobs");
    scheduled =
        count(meter, "vez.queue.scheduled", "{message}", "Messages scheduled for later delivery");
    retrying = count(meter, "vez.queue.retrying", "{message}", "Messages waiting for a retry");
    batches =
        count(
            meter, "vez.queue.batches", "{batch}", "Batches whose follow-up has not been released");
    schedules = count(meter, "vez.queue.schedules", "{schedule}", "Recurring schedules");
    results = count(meter, "vez.queue.results", "{result}", "Retained message outcomes");
    deadLetters =
        count(meter, "vez.queue.dead_letters", "{message}", "Messages in a dead-letter queue");
    problemAge =
        value(
            meter,
            "vez.queue.problem_age",
            "s",
            "Age of a current problem of a queue, 0 if unknown");
    consumers = count(meter, "vez.queue.workers", "{worker}", "Connected workers");
    oldest =
        value(
            meter,
            "vez.queue.oldest_pending_age",
            "s",
            "Time since the oldest pending message of a queue was published, 0 if none is pending");
    oldestRunning =
        value(
            meter,
            "vez.queue.oldest_running_age",
            "s",
            "Time since the oldest running job of a queue was delivered, 0 if none is running");
    workersWanted =
        count(
            meter,
            "vez.queue.workers_wanted",
            "{job}",
            "Jobs that would be running with unlimited workers, given all limits and pauses");
    activeTenants =
        count(
            meter,
            "vez.scheduler.active_tenants",
            "{tenant}",
            "Tenants with pending messages that are not paused or waiting for a limit");
    deficit =
        count(
            meter,
            "vez.scheduler.deficit",
            "{message}",
            "Deficit of a tenant: messages it may still have delivered in its turn");
    weight = count(meter, "vez.scheduler.weight", "", "Weight of a tenant");
    longestWait =
        value(
            meter,
            "vez.tenant.longest_wait",
            "s",
            "Time since the first pending message of a tenant was published, for the tenants"
                + " that have waited longest");
    tokens =
        value(meter, "vez.shared_limit.tokens", "{token}", "Available tokens of a shared limit");
    ratio =
        value(
            meter,
            "vez.tenant.fair_share_ratio",
            "1",
            "A tenant's share of deliveries, divided by its share of the weights");
    meter.batchCallback(
        this::record,
        all.getFirst(),
        all.subList(1, all.size()).toArray(ObservableMeasurement[]::new));
  }

  private ObservableLongMeasurement count(
      Meter meter, String name, String unit, String description) {
    ObservableLongMeasurement gauge =
        meter
            .gaugeBuilder(name)
            .ofLongs()
            .setUnit(unit)
            .setDescription(description)
            .buildObserver();
    all.add(gauge);
    return gauge;
  }

  private ObservableDoubleMeasurement value(
      Meter meter, String name, String unit, String description) {
    ObservableDoubleMeasurement gauge =
        meter.gaugeBuilder(name).setUnit(unit).setDescription(description).buildObserver();
    all.add(gauge);
    return gauge;
  }

  private void record() {
    counters.queues().retainIf(monitor::hasQueue);
    record(readAll());
    for (MeteredQueue queue : counters.queues().all()) {
      queue.shares.check().forEach((label, share) -> ratio.record(share, queue.withTenant(label)));
    }
  }

  private void record(QueueReadings readings) {
    readings.queues().stream().limit(MeteredQueues.QUEUES_MAX).forEach(this::record);
    if (counters.queues().showsTenants) {
      readings.longestWaits().stream()
          .sorted(Comparator.comparingLong(TenantWait::waitMillis).reversed())
          .limit(LONGEST_WAITS_MAX)
          .forEach(
              wait ->
                  longestWait.record(
                      wait.waitMillis() / 1e3, attributesOf(wait.queue(), wait.tenant())));
    }
    // Names that are truncated to the same label report the lowest of their values.
    Map<String, Long> tokensMicros = new TreeMap<>();
    for (SharedLimitStats bucket : readings.sharedLimits()) {
      if (counters.isShown(bucket.sharedLimit())) {
        tokensMicros.merge(
            BusiestTenants.shortened(bucket.sharedLimit()), bucket.tokensMicros(), Math::min);
      }
    }
    tokensMicros.forEach(
        (tenant, micros) -> tokens.record(micros / 1e6, counters.ofSharedLimit(tenant)));
  }

  private void record(QueueReading queue) {
    Attributes attributes = common.toBuilder().put(MeteredQueue.QUEUE, queue.name()).build();
    long messages = queue.pending() + queue.delayed() + queue.leased();
    depth.record(messages, attributes);
    if (queue.isDeadLetterQueue()) {
      deadLetters.record(messages, attributes);
    }
    for (Problem problem : queue.problems()) {
      String kind = problem.kind().name().toLowerCase(Locale.ROOT);
      problemAge.record(
          problem.durationMillis() / 1e3,
          attributes.toBuilder().put("kind", kind).put("critical", problem.isCritical()).build());
    }
    leases.record(queue.leased(), attributes);
    scheduled.record(queue.delayed() - queue.kinds().retrying(), attributes);
    retrying.record(queue.kinds().retrying(), attributes);
    batches.record(queue.kinds().followUps(), attributes);
    schedules.record(queue.kinds().schedules(), attributes);
    results.record(queue.kinds().results(), attributes);
    consumers.record(queue.consumers(), attributes);
    queue.oldestMillis().ifPresent(millis -> oldest.record(millis / 1e3, attributes));
    oldestRunning.record(queue.load().oldestRunningMillis() / 1e3, attributes);
    workersWanted.record(queue.load().workersWanted(), attributes);
    activeTenants.record(queue.activeTenants(), attributes);
    if (counters.queues().showsTenants) {
      for (TenantStats tenant : queue.nextTenants()) {
        Attributes withTenant = attributesOf(queue.name(), tenant.tenant());
        deficit.record(tenant.deficit(), withTenant);
        weight.record(tenant.weight(), withTenant);
      }
    }
  }

  private Attributes attributesOf(String queue, String tenant) {
    return common.toBuilder()
        .put(MeteredQueue.QUEUE, queue)
        .put(MeteredQueue.KEY, BusiestTenants.shortened(tenant))
        .build();
  }

  /** Asks all groups at once, so that a slow one does not hide the others. */
  private QueueReadings readAll() {
    long endNanos = System.nanoTime() + COLLECTION_NANOS_MAX;
    var answers = monitor.groups().stream().map(monitor::queues).toList();
    List<QueueReadings> groups =
        answers.stream().flatMap(answer -> read(answer, endNanos).stream()).toList();
    return new QueueReadings(
        groups.stream().flatMap(each -> each.queues().stream()).toList(),
        groups.stream().flatMap(each -> each.longestWaits().stream()).toList(),
        groups.stream().flatMap(each -> each.sharedLimits().stream()).toList());
  }

  /** Returns the readings if this node is the leader and answers within the time limit. */
  private static Optional<QueueReadings> read(
      CompletionStage<Result<QueueReadings>> answer, long endNanos) {
    try {
      return answer.toCompletableFuture().get(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS)
              instanceof Result.Accepted<QueueReadings>(var readings)
          ? Optional.of(readings)
          : Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException e) {
      LOG.debug("Some metrics could not be collected", e);
    }
    return Optional.empty();
  }
}
