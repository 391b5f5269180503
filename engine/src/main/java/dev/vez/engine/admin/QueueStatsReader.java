package dev.vez.engine.admin;

import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.queue.QueueQueries;
import dev.vez.domain.queue.stats.DeliveryStatus;
import dev.vez.domain.queue.stats.DeliveryStatus.TenantStatus;
import dev.vez.domain.queue.stats.FlowCounts;
import dev.vez.domain.queue.stats.QueueCondition;
import dev.vez.domain.queue.stats.QueueCounts;
import dev.vez.domain.queue.stats.QueueLoad;
import dev.vez.domain.queue.stats.TokenBucketLevel;
import dev.vez.engine.activity.Activity;
import dev.vez.engine.activity.QueueAssessment;
import dev.vez.engine.catalogue.QueueDescriptor;
import dev.vez.engine.catalogue.QueueView;
import dev.vez.engine.delivery.QueueRuntime;
import dev.vez.ports.api.Diagnosis;
import dev.vez.ports.api.Explanation;
import dev.vez.ports.api.QueueStats;
import dev.vez.ports.api.QueueStats.SharedLimitStats;
import dev.vez.ports.api.QueueStats.TenantStats;
import dev.vez.ports.api.QueueSummary;
import dev.vez.ports.api.Rates;
import dev.vez.ports.api.WorkerUse;
import dev.vez.ports.delivery.ConsumerIdentity;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.Clock;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Combines data of the catalogue and of the state machine into queue statistics. */
final class QueueStatsReader {

  /** Maximum number of tenants in an answer to {@link #explainLongestWaits}. */
  private static final int LONGEST_WAITS_MAX = 100;

  /** How long such an answer is cached. */
  private static final long REUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final QueueView catalogue;
  private final QueueRuntime group;
  private final AdminOptions options;
  private final IntSupplier replicas;
  private final Clock clock;
  private final Executor executor;

  /** The last answers to {@link #explainLongestWaits}, by queue. */
  private final Map<QueueId, CachedResponse<Explanation>> longestWaits = new ConcurrentHashMap<>();

  /**
   * @param replicas number of nodes that vote
   * @param executor assembles the statistics, so that the group threads are not delayed
   */
  QueueStatsReader(
      QueueRuntime group,
      AdminOptions options,
      IntSupplier replicas,
      Clock clock,
      Executor executor) {
    this.catalogue = group.catalogue().queues();
    this.group = group;
    this.options = options;
    this.replicas = replicas;
    this.clock = clock;
    this.executor = executor;
  }

  /** Lists all queues, ordered by name. */
  void list(CompletableFuture<Result<List<QueueSummary>>> answer) {
    CompletableFuture<Void> _ =
        group
            .<List<QueueCounts>>ask(QueueQueries::counts)
            .thenAcceptAsync(result -> answer.complete(result.map(this::summaries)), executor);
  }

  void sharedLimits(CompletableFuture<Result<List<SharedLimitStats>>> answer) {
    CompletableFuture<Void> _ =
        group
            .<List<SharedLimitStats>>ask(queries -> throttles(queries, group.logTimeMicros()))
            .thenAccept(answer::complete);
  }

  void read(String queue, CompletableFuture<Result<QueueStats>> answer) {
    QueueDescriptor entry = catalogue.find(queue);
    if (entry == null) {
      answer.complete(Result.rejected(new Rejection.QueueNotFound(queue)));
      return;
    }
    CompletableFuture<Void> _ =
        group
            .<Optional<QueueStats>>ask(queries -> stats(queries, entry, group.logTimeMicros()))
            .thenAccept(result -> answer.complete(found(result, queue)));
  }

  void explain(
      String queue, @Nullable String tenant, CompletableFuture<Result<Explanation>> answer) {
    QueueDescriptor entry = catalogue.find(queue);
    if (entry == null) {
      answer.complete(Result.rejected(new Rejection.QueueNotFound(queue)));
      return;
    }
    CompletableFuture<Void> _ =
        explain(
                entry,
                tenant,
                /* hasWaits= */ tenant != null,
                queries -> queries.deliveryStatus(entry.id(), tenant, QueueStats.TENANTS_MAX))
            .thenAccept(answer::complete);
  }

  /** Scans all tenants of a queue, at most once per second. */
  void explainLongestWaits(String queue, CompletableFuture<Result<Explanation>> answer) {
    QueueDescriptor entry = catalogue.find(queue);
    if (entry == null) {
      answer.complete(Result.rejected(new Rejection.QueueNotFound(queue)));
      return;
    }
    long nowNanos = clock.monotonicNanos();
    longestWaits.values().removeIf(each -> !each.isReusable(nowNanos));
    CompletableFuture<Void> _ =
        longestWaits
            .computeIfAbsent(
                entry.id(),
                id ->
                    new CachedResponse<>(
                        nowNanos + REUSE_NANOS,
                        explain(
                            entry,
                            null,
                            /* hasWaits= */ true,
                            queries -> queries.longestWaiting(id, LONGEST_WAITS_MAX))))
            .answer()
            .thenAccept(answer::complete);
  }

  /**
   * Copies the state on the group thread, and evaluates it on the executor.
   *
   * @param tenant the only tenant to describe, or null
   * @param hasWaits whether the status says how long its tenants have waited
   */
  private CompletableFuture<Result<Explanation>> explain(
      QueueDescriptor queue,
      @Nullable String tenant,
      boolean hasWaits,
      Function<QueueQueries, Optional<DeliveryStatus>> status) {
    long nowMillis = clock.wallMillis();
    return group
        .<Optional<Supplier<Explanation>>>ask(
            queries ->
                status
                    .apply(queries)
                    .map(
                        found -> {
                          Supplier<WorkerUse> workers = group.workerUse(queue.id());
                          QueueLoad load = queries.load(queue.id(), group.logTimeMicros());
                          Supplier<Diagnosis> diagnosis =
                              diagnose(
                                  queries,
                                  queue.id(),
                                  tenant,
                                  hasWaits ? found.tenants() : List.of(),
                                  nowMillis);
                          return () ->
                              new Explanation(
                                  found, nowMillis, workers.get(), load, diagnosis.get());
                        }))
        .thenApplyAsync(result -> found(result, queue.name()).map(Supplier::get), executor);
  }

  /**
   * @param statuses the tenants that get rates and estimates
   */
  private Supplier<Diagnosis> diagnose(
      QueueQueries queries,
      QueueId queue,
      @Nullable String tenant,
      List<TenantStatus> statuses,
      long wallMillis) {
    long nowMicros = group.logTimeMicros();
    Activity activity = group.activity();
    if (tenant != null && statuses.getFirst().pending() > 0) {
      activity.watch(queue, tenant, nowMicros / 1_000);
    }
    QueueCondition condition = queries.condition(queue, tenant, nowMicros).orElseThrow();
    group.continueStallScan(queries);
    QueueAssessment assessment =
        activity.assess(
            queries,
            condition,
            Stream.concat(condition.tenants().stream(), statuses.stream())
                .map(TenantStatus::tenant)
                .toList(),
            group.abandonedHandlers(),
            nowMicros / 1_000);
    List<FlowCounts> flows =
        statuses.isEmpty() ? List.of() : queries.flows(queue, QueueStats.TENANTS_MAX);
    List<Diagnosis.ErrorGroup> errors = activity.errors(queue, nowMicros / 1_000);
    List<ConsumerIdentity> workers = group.consumers(queue, Diagnosis.WORKERS_MAX);
    return () -> {
      Map<String, Rates> rates = new HashMap<>();
      Map<String, Rates.Estimate> lastStarts = new HashMap<>();
      for (TenantStatus status : statuses) {
        rates.computeIfAbsent(status.tenant(), _ -> assessment.rates(status));
        lastStarts.computeIfAbsent(
            status.tenant(), _ -> assessment.lastStart(status, flows, wallMillis));
      }
      QueueCounts counts = condition.counts();
      return new Diagnosis(
          counts.delayed() - counts.kinds().retrying(),
          counts.kinds(),
          tenant == null
              ? assessment.problems(statuses, wallMillis)
              : assessment.problemsOf(statuses.getFirst(), wallMillis),
          assessment.causes(tenant),
          assessment.rates(statuses, wallMillis),
          rates,
          lastStarts,
          errors.stream()
              .filter(each -> tenant == null || each.tenants().contains(tenant))
              .toList(),
          workers);
    };
  }

  private List<QueueSummary> summaries(List<QueueCounts> counts) {
    return counts.stream()
        .flatMap(
            each ->
                Optional.ofNullable(catalogue.nameOf(each.queue())).stream()
                    .map(name -> summary(name, each)))
        .sorted(Comparator.comparing(QueueSummary::name))
        .toList();
  }

  private Optional<QueueStats> stats(QueueQueries queries, QueueDescriptor entry, long nowMicros) {
    int quantum = queries.settings().map(GroupSettings::quantum).orElse(0);
    return queries
        .counts(entry.id())
        .map(
            figures ->
                new QueueStats(
                    summary(entry.name(), figures),
                    figures.activeFlows(),
                    quantum,
                    replicas.getAsInt(),
                    queries.flows(entry.id(), QueueStats.TENANTS_MAX).stream()
                        .map(QueueStatsReader::tenantStats)
                        .toList(),
                    throttles(queries, nowMicros)));
  }

  static TenantStats tenantStats(FlowCounts flow) {
    return new TenantStats(flow.tenant(), flow.pending(), flow.deficit(), flow.weight());
  }

  static List<SharedLimitStats> throttles(QueueQueries queries, long nowMicros) {
    return queries.sharedLimits(QueueStats.SHARED_LIMITS_MAX).stream()
        .map(bucket -> statsOf(bucket, nowMicros - queries.logTimeMicros()))
        .toList();
  }

  /**
   * State of a shared limit, including the tokens added since the last entry. On an idle node that
   * entry may be old.
   */
  private static SharedLimitStats statsOf(TokenBucketLevel bucket, long sinceMicros) {
    double gained = bucket.rateMicros() * (Math.max(0, sinceMicros) / 1e6);
    double tokens = Math.min((double) bucket.burstMicros(), bucket.tokensMicros() + gained);
    return new SharedLimitStats(
        bucket.sharedLimit(), (long) tokens, bucket.rateMicros(), bucket.burstMicros());
  }

  private QueueSummary summary(String name, QueueCounts figures) {
    QueueDescriptor queue = catalogue.find(name);
    return new QueueSummary(
        name,
        figures.pending() + figures.delayed() + figures.leased(),
        figures.leased(),
        figures.delayed(),
        figures.kinds().retrying(),
        figures.consumers(),
        options.nodeId(),
        queue == null ? "" : queue.deadLetterQueue());
  }

  /** Unwraps the result of a query, which is empty if the queue does not exist. */
  static <T> Result<T> found(Result<Optional<T>> result, String queue) {
    return switch (result) {
      case Result.Accepted<Optional<T>>(var found) ->
          found
              .<Result<T>>map(Result::accepted)
              .orElseGet(() -> Result.rejected(new Rejection.QueueNotFound(queue)));
      case Result.Rejected<Optional<T>>(var reason) -> Result.rejected(reason);
    };
  }
}
