package dev.vez.adapters.grpc.codec;

import dev.vez.domain.queue.stats.DeliveryStatus;
import dev.vez.domain.queue.stats.LanePage;
import dev.vez.ports.api.Explanation;
import dev.vez.ports.api.WorkerUse;
import dev.vez.protos.vez.v1.ExplainResponse;
import dev.vez.protos.vez.v1.LaneStatus;
import dev.vez.protos.vez.v1.LimitStatus;
import dev.vez.protos.vez.v1.ListLanesResponse;
import dev.vez.protos.vez.v1.QueueState;
import dev.vez.protos.vez.v1.TenantStatus;
import dev.vez.protos.vez.v1.TenantUse;
import dev.vez.protos.vez.v1.WaitReason;
import dev.vez.protos.vez.v1.WaitingTenants;
import java.util.List;

/** Converts the explanations of why messages are pending. */
public final class ExplainResponses {

  private ExplainResponses() {}

  /** Converts the status of a queue. */
  public static ExplainResponse of(Explanation explanation) {
    DeliveryStatus status = explanation.status();
    WorkerUse workers = explanation.workers();
    ExplainResponse.Builder response =
        ExplainResponse.newBuilder()
            .setState(
                switch (status.state()) {
                  case DELIVERING -> QueueState.QUEUE_STATE_DELIVERING;
                  case PAUSED -> QueueState.QUEUE_STATE_PAUSED;
                  case NO_CONSUMER -> QueueState.QUEUE_STATE_NO_WORKER;
                  case LEASE_LIMIT -> QueueState.QUEUE_STATE_RUNNING_LIMIT;
                  case NO_CREDIT -> QueueState.QUEUE_STATE_WORKERS_BUSY;
                })
            .setWorkers(status.consumers())
            .setPending(status.pending())
            .setRunning(status.leased())
            .setDeadLetters(status.deadLetters())
            .setWorkersWanted(explanation.load().workersWanted())
            .setOldestRunningMs(explanation.load().oldestRunningMillis())
            .addAllLastDeliveries(workers.lastDeliveries());
    workers
        .periods()
        .forEach(period -> response.addWorkerUse(use(workers.busiestTenants(), period)));
    for (DeliveryStatus.WaitingTenants waiting : status.waiting()) {
      WaitingTenants.Builder converted =
          WaitingTenants.newBuilder()
              .setReason(reason(waiting.reason()))
              .setSharedLimit(waiting.limit().sharedLimit())
              .setTenants(waiting.tenants());
      if (!waiting.limit().sharedLimit().isEmpty()) {
        converted.setLimit(limit(waiting.limit()));
      }
      response.addWaiting(converted);
    }
    for (DeliveryStatus.TenantStatus tenant : status.tenants()) {
      TenantStatus.Builder converted =
          TenantStatus.newBuilder()
              .setTenant(tenant.tenant())
              .setPending(tenant.pending())
              .setRunning(tenant.leased())
              .setScheduled(tenant.delayed() - tenant.retrying())
              .setRetrying(tenant.retrying())
              .setBatches(tenant.kinds().followUps())
              .setSchedules(tenant.kinds().schedules())
              .setReason(reason(tenant.reason()))
              .setSharedLimit(tenant.limit().sharedLimit())
              .setWeight(tenant.weight());
      if (tenant.sinceMillis() > 0) {
        // Clamped, because the clock may have jumped, or another node may have set the start time.
        converted.setWaitedMs(Math.max(0, explanation.atMillis() - tenant.sinceMillis()));
      }
      workers.share(tenant.tenant()).ifPresent(converted::setWorkerShare);
      if (tenant.waitMicros() > 0) {
        converted.setWaitMs(Math.ceilDiv(tenant.waitMicros(), 1_000));
      }
      if (!tenant.limit().sharedLimit().isEmpty()) {
        converted.setLimit(limit(tenant.limit()));
      }
      if (tenant.concurrencyMax() != Long.MAX_VALUE) {
        converted.setConcurrencyLimit(tenant.concurrencyMax());
      }
      response
          .addTenants(converted)
          .setLongestWaitMs(Math.max(response.getLongestWaitMs(), converted.getWaitedMs()));
    }
    MonitoringResponses.add(explanation.diagnosis(), response);
    return response.build();
  }

  /**
   * Converts the worker time in a period.
   *
   * @param millis worker time per tenant, followed by the total for all other tenants
   */
  private static dev.vez.protos.vez.v1.WorkerUse use(List<String> tenants, List<Long> millis) {
    dev.vez.protos.vez.v1.WorkerUse.Builder use =
        dev.vez.protos.vez.v1.WorkerUse.newBuilder().setOthersMs(millis.getLast());
    for (int i = 0; i < tenants.size(); i++) {
      use.addTenants(TenantUse.newBuilder().setTenant(tenants.get(i)).setWorkerMs(millis.get(i)));
    }
    return use.build();
  }

  private static LimitStatus limit(DeliveryStatus.LimitStatus limit) {
    LimitStatus.Builder converted =
        LimitStatus.newBuilder().setTokens(limit.tokens()).setRunning(limit.inFlight());
    if (limit.concurrencyMax() != Long.MAX_VALUE) {
      converted.setConcurrencyLimit(limit.concurrencyMax());
    }
    return converted.build();
  }

  /** Converts the status of lanes. */
  public static ListLanesResponse lanes(LanePage page) {
    ListLanesResponse.Builder response =
        ListLanesResponse.newBuilder().setNextPageToken(page.next()).setTotal(page.total());
    for (LanePage.Status lane : page.lanes()) {
      LaneStatus.Builder converted =
          LaneStatus.newBuilder()
              .setLane(lane.name())
              .setPending(lane.pending())
              .setRunning(lane.leased())
              .setReason(reason(lane.reason()))
              .setWaitedMs(lane.waitedMillis())
              .setBlocked(lane.isBlocked())
              .setAttempts(lane.attempts());
      if (lane.waitMicros() > 0) {
        converted.setWaitMs(Math.ceilDiv(lane.waitMicros(), 1_000));
      }
      response.addLanes(converted);
    }
    return response.build();
  }

  private static WaitReason reason(DeliveryStatus.WaitReason reason) {
    return switch (reason) {
      case NO_MESSAGES -> WaitReason.WAIT_REASON_NO_MESSAGES;
      case DELAY -> WaitReason.WAIT_REASON_SCHEDULED;
      case TURN -> WaitReason.WAIT_REASON_TURN;
      case WORKER_TIME -> WaitReason.WAIT_REASON_WORKER_TIME;
      case CONCURRENCY -> WaitReason.WAIT_REASON_TENANT_CONCURRENCY;
      case PAUSED -> WaitReason.WAIT_REASON_TENANT_PAUSED;
      case RATE_LIMIT -> WaitReason.WAIT_REASON_SHARED_LIMIT_RATE;
      case TENANT_RATE_LIMIT -> WaitReason.WAIT_REASON_TENANT_RATE;
      case SHARED_LIMIT_CONCURRENCY -> WaitReason.WAIT_REASON_SHARED_LIMIT_CONCURRENCY;
      case LANES -> WaitReason.WAIT_REASON_LANES;
      case LANE_CONCURRENCY -> WaitReason.WAIT_REASON_LANE_CONCURRENCY;
      case LANE_RATE -> WaitReason.WAIT_REASON_LANE_RATE;
      case LANE_PAUSED -> WaitReason.WAIT_REASON_LANE_PAUSED;
      case SHARED_LIMIT_PAUSED -> WaitReason.WAIT_REASON_SHARED_LIMIT_PAUSED;
    };
  }
}
