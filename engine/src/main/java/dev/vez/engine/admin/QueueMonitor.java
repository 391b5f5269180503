package dev.vez.engine.admin;

import dev.vez.domain.catalogue.Catalogue;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.queue.QueueQueries;
import dev.vez.domain.queue.stats.FlowWait;
import dev.vez.domain.queue.stats.LongestWaits;
import dev.vez.domain.queue.stats.QueueCounts;
import dev.vez.domain.queue.stats.QueueLoad;
import dev.vez.engine.activity.QueueAssessment;
import dev.vez.engine.catalogue.QueueView;
import dev.vez.engine.delivery.QueueRuntime;
import dev.vez.ports.api.QueueStats.TenantStats;
import dev.vez.ports.monitoring.QueueReading;
import dev.vez.ports.monitoring.QueueReadings;
import dev.vez.ports.monitoring.TenantWait;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Reads the state of all queues that this node leads, for metrics. */
public final class QueueMonitor {

  /** Maximum number of tenants per queue. */
  private static final int TENANTS_PER_QUEUE_MAX = 10;

  /** Maximum number of queues whose tenants are reported. */
  private static final int QUEUES_WITH_TENANTS_MAX = 100;

  private final QueueView catalogue;
  private final QueueRuntime group;
  private final Clock clock;

  public QueueMonitor(QueueRuntime group, Clock clock) {
    this.catalogue = group.catalogue().queues();
    this.group = group;
    this.clock = clock;
  }

  /** Reads all queues. Rejected if this node is not the leader. */
  public CompletionStage<Result<QueueReadings>> read() {
    return group.ask(queries -> readings(queries, group.logTimeMicros()));
  }

  private QueueReadings readings(QueueQueries queries, long nowMicros) {
    long nowMillis = clock.wallMillis();
    LongestWaits waits = queries.longestWaits();
    Map<QueueId, Long> oldest = new HashMap<>();
    waits.perQueue().forEach(wait -> oldest.put(wait.queue(), ageMillis(wait, nowMillis)));
    Map<QueueId, QueueLoad> loads = queries.loads(nowMicros);
    List<QueueReading> queues = new ArrayList<>();
    int withKeys = 0;
    for (QueueAssessment queue : group.assessAll(queries, waits)) {
      QueueCounts counts = queue.condition().counts();
      String name = catalogue.nameOf(counts.queue());
      if (name != null) {
        boolean hasTenants = counts.pending() > 0 && withKeys++ < QUEUES_WITH_TENANTS_MAX;
        queues.add(
            new QueueReading(
                name,
                counts.pending(),
                counts.delayed(),
                counts.leased(),
                counts.consumers(),
                counts.activeFlows(),
                oldest(counts, oldest.get(counts.queue())),
                hasTenants ? nextTenants(queries, counts.queue()) : List.of(),
                loads.getOrDefault(counts.queue(), QueueLoad.NONE),
                counts.kinds(),
                queue.condition().isDeadLetterQueue() || Catalogue.isDeadLetterName(name),
                queue.problems(List.of(), nowMillis)));
      }
    }
    return new QueueReadings(
        queues,
        longest(waits.overall(), nowMillis),
        QueueStatsReader.throttles(queries, nowMicros));
  }

  private static OptionalLong oldest(QueueCounts counts, @Nullable Long ageMillis) {
    if (counts.pending() == 0) {
      return OptionalLong.of(0);
    }
    return ageMillis == null ? OptionalLong.empty() : OptionalLong.of(ageMillis);
  }

  private static List<TenantStats> nextTenants(QueueQueries queries, QueueId queue) {
    return queries.flows(queue, TENANTS_PER_QUEUE_MAX).stream()
        .map(QueueStatsReader::tenantStats)
        .toList();
  }

  private List<TenantWait> longest(List<FlowWait> waits, long nowMillis) {
    List<TenantWait> named = new ArrayList<>();
    for (FlowWait wait : waits) {
      String queue = catalogue.nameOf(wait.queue());
      if (queue != null) {
        named.add(new TenantWait(queue, wait.tenant(), ageMillis(wait, nowMillis)));
      }
    }
    return named;
  }

  /** At least 0: the clock may have jumped, or another node may have set the start time. */
  private static long ageMillis(FlowWait wait, long nowMillis) {
    return Math.max(0, nowMillis - wait.sinceMillis());
  }
}
