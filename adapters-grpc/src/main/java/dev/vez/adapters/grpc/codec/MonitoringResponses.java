package dev.vez.adapters.grpc.codec;

import dev.vez.domain.id.GroupId;
import dev.vez.domain.queue.stats.QueueCounts;
import dev.vez.ports.api.Diagnosis;
import dev.vez.ports.api.Monitoring;
import dev.vez.ports.api.Problem;
import dev.vez.ports.api.ProblemCause;
import dev.vez.ports.api.Rates;
import dev.vez.ports.delivery.ConsumerIdentity;
import dev.vez.protos.vez.v1.Estimate;
import dev.vez.protos.vez.v1.ExplainResponse;
import dev.vez.protos.vez.v1.GetHealthResponse;
import dev.vez.protos.vez.v1.GetOverviewResponse;
import dev.vez.protos.vez.v1.ProblemKind;
import dev.vez.protos.vez.v1.QueueOverview;
import dev.vez.protos.vez.v1.RateHistory;
import dev.vez.protos.vez.v1.TenantStatus;
import dev.vez.protos.vez.v1.Worker;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Converts problems, rates and workers. */
public final class MonitoringResponses {

  /** The order of {@link Monitoring#overview}. */
  public static final Comparator<QueueOverview> WORST_FIRST =
      Comparator.comparing((QueueOverview row) -> !row.getProblem().getCritical())
          .thenComparingInt(row -> rank(row.getProblem().getKind()))
          .thenComparing(row -> row.getQueue().getName());

  private static final List<ProblemKind> KINDS_WORST_FIRST =
      Stream.of(Problem.Kind.values()).map(MonitoringResponses::kind).toList();

  private MonitoringResponses() {}

  /** No problem, or one that only a newer node knows, comes last. */
  private static int rank(ProblemKind kind) {
    int index = KINDS_WORST_FIRST.indexOf(kind);
    return index < 0 ? Integer.MAX_VALUE : index;
  }

  private static ProblemKind kind(Problem.Kind kind) {
    return ProblemKind.valueOf("PROBLEM_KIND_" + kind.name());
  }

  public static GetOverviewResponse overview(Monitoring.Overview overview, GroupId group) {
    GetOverviewResponse.Builder response =
        GetOverviewResponse.newBuilder()
            .setTotalQueues(overview.total())
            .setQueuesWithProblems(overview.withProblems());
    for (Monitoring.Row row : overview.rows()) {
      QueueCounts counts = row.condition().counts();
      QueueOverview.Builder queue =
          response
              .addQueuesBuilder()
              .setLongestWaitMs(row.longestWaitMillis())
              .setRates(rates(row.rates(), /* hasHistory= */ true));
      queue
          .getQueueBuilder()
          .setName(row.name())
          .setGroup(WireTypes.groupName(group))
          .setPending(counts.pending())
          .setRunning(counts.leased())
          .setScheduled(counts.delayed() - counts.kinds().retrying())
          .setRetrying(counts.kinds().retrying())
          .setDeadLetters(row.condition().deadLetters())
          .setWorkers(counts.consumers());
      if (row.problem() != null) {
        queue.setProblem(problem(row.problem()));
      }
    }
    return response.build();
  }

  public static GetHealthResponse health(Monitoring.Health health) {
    return GetHealthResponse.newBuilder()
        .addAllProblems(health.problems().stream().map(MonitoringResponses::problem).toList())
        .setClustered(health.isClustered())
        .build();
  }

  /** Adds a diagnosis to a response that already contains the tenants. */
  static void add(Diagnosis diagnosis, ExplainResponse.Builder response) {
    response
        .setScheduled(diagnosis.scheduled())
        .setRetrying(diagnosis.kinds().retrying())
        .setBatches(diagnosis.kinds().followUps())
        .setSchedules(diagnosis.kinds().schedules())
        .setRates(rates(diagnosis.rates(), /* hasHistory= */ true));
    diagnosis.problems().forEach(each -> response.addProblems(problem(each)));
    diagnosis.workers().forEach(each -> response.addConnectedWorkers(worker(each)));
    for (ProblemCause cause : diagnosis.causes()) {
      response
          .addCausesBuilder()
          .setKind(kind(cause.kind()))
          .setJobType(cause.jobType())
          .setUnknownType(cause.isUnknownType())
          .addAllTenants(cause.tenants())
          .setMessageId(cause.message().toString())
          .setCount(cause.count())
          .setError(cause.error())
          .setDead(cause.isDead())
          .setFirstAgoMs(cause.firstAgoMillis())
          .setLastAgoMs(cause.lastAgoMillis());
    }
    for (Diagnosis.ErrorGroup group : diagnosis.errors()) {
      response
          .addErrorsBuilder()
          .setPattern(group.pattern())
          .setExample(group.example())
          .setCount(group.count())
          .setFirstAgoMs(group.firstAgoMillis())
          .setLastAgoMs(group.lastAgoMillis())
          .addAllTenants(group.tenants());
    }
    for (TenantStatus.Builder tenant : response.getTenantsBuilderList()) {
      Rates rates = diagnosis.tenantRates().get(tenant.getTenant());
      if (rates != null) {
        tenant.setRates(rates(rates, response.getTenantsCount() == 1));
      }
      Rates.Estimate lastStart = diagnosis.lastStarts().get(tenant.getTenant());
      if (lastStart != null) {
        tenant.setLastStartIn(estimate(lastStart));
      }
    }
  }

  static Worker.Builder worker(ConsumerIdentity worker) {
    return Worker.newBuilder()
        .setAddress(worker.address())
        .setApiKey(worker.apiKey())
        .setClient(worker.software())
        .setName(worker.name())
        .setConcurrency(worker.concurrency())
        .setAbandonedHandlers(worker.abandonedHandlers());
  }

  private static dev.vez.protos.vez.v1.Problem problem(Problem problem) {
    return dev.vez.protos.vez.v1.Problem.newBuilder()
        .setKind(kind(problem.kind()))
        .setCritical(problem.isCritical())
        .setSummary(problem.summary())
        .setTenant(problem.tenant())
        .setSharedLimit(problem.sharedLimit())
        .setLane(problem.lane())
        .setUniqueKey(problem.uniqueKey())
        .setDurationMs(problem.durationMillis())
        .build();
  }

  private static dev.vez.protos.vez.v1.Rates rates(Rates rates, boolean hasHistory) {
    dev.vez.protos.vez.v1.Rates.Builder converted =
        dev.vez.protos.vez.v1.Rates.newBuilder()
            .setPublishedPerSecond(rates.published())
            .setSucceededPerSecond(rates.succeeded())
            .setFailedPerSecond(rates.failed())
            .setBacklogChangePerSecond(rates.backlogChange());
    if (rates.emptyIn() != null) {
      converted.setEmptyIn(estimate(rates.emptyIn()));
    }
    if (hasHistory) {
      RateHistory.Builder history = converted.getHistoryBuilder();
      for (Rates.Period period : rates.history()) {
        history
            .addPublished(period.published())
            .addSucceeded(period.succeeded())
            .addFailed(period.failed());
      }
    }
    return converted.build();
  }

  private static Estimate estimate(Rates.Estimate estimate) {
    return Estimate.newBuilder()
        .setEarliestMs(estimate.earliestMillis())
        .setLatestMs(estimate.latestMillis())
        .build();
  }
}
