package dev.vez.engine.admin;

import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.command.PauseDeliveries;
import dev.vez.domain.message.LaneRef;
import dev.vez.domain.queue.stats.LanePage;
import dev.vez.engine.admission.RequestLimits;
import dev.vez.engine.admission.RequestValidator;
import dev.vez.engine.admission.Utf8;
import dev.vez.engine.catalogue.QueueDescriptor;
import dev.vez.engine.delivery.QueueRuntime;
import dev.vez.engine.group.PendingRequest;
import dev.vez.ports.limit.Client;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.Clock;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Lists the lanes of a tenant, and pauses tenants and lanes. */
final class LaneService {
  private static final int PAGE_MAX = 100;
  private static final long RETRY_AFTER_MILLIS = 1_000;

  private final QueueCalls calls;
  private final QueueRuntime group;
  private final RequestLimits limits;
  private final RequestValidator checks;
  private final Clock clock;

  LaneService(QueueCalls calls, QueueRuntime group, RequestLimits limits, Clock clock) {
    this.calls = calls;
    this.group = group;
    this.limits = limits;
    this.checks = new RequestValidator(limits);
    this.clock = clock;
  }

  CompletionStage<Result<LanePage>> list(String name, String tenant, String onlyLane, String from) {
    Rejection problem = check(name, tenant, onlyLane);
    return calls.admit(
        problem == null
            ? RequestValidator.size("page_token", from, LaneRef.NAME_BYTES_MAX)
            : problem,
        name,
        queue ->
            group
                .<Optional<LanePage>>ask(
                    queries ->
                        queries.lanes(
                            queue.id(),
                            tenant,
                            onlyLane,
                            from,
                            PAGE_MAX,
                            group.logTimeMicros(),
                            clock.wallMillis()))
                .thenApply(result -> QueueStatsReader.found(result, name)));
  }

  CompletionStage<Result<Done>> pause(String name, String tenant, String lane, long millis) {
    Rejection problem = check(name, tenant, lane);

    if (problem == null && (millis < 0 || millis > NackVerdict.Retry.DELAY_MILLIS_MAX)) {
      problem =
          new Rejection.InvalidArgument(
              "duration_ms",
              "must be 0 to %d milliseconds (7 days), but is %d"
                  .formatted(NackVerdict.Retry.DELAY_MILLIS_MAX, millis));
    }
    return calls.admit(
        problem,
        name,
        queue -> {
          PauseRequest request =
              new PauseRequest(
                  queue,
                  new PauseDeliveries(queue.id(), tenant, lane, millis, limits.tenantBytesMax()));
          group.submit(request);
          return request;
        });
  }

  private @Nullable Rejection check(String queue, String tenant, String lane) {
    Rejection problem = RequestValidator.existingQueue("queue", queue);
    if (problem == null) {
      problem = checks.effectiveTenant(tenant);
    }
    return problem == null ? RequestValidator.lane(lane) : problem;
  }

  private static final class PauseRequest extends PendingRequest<Done> {
    private final QueueDescriptor queue;
    private final PauseDeliveries command;

    PauseRequest(QueueDescriptor queue, PauseDeliveries command) {
      this.queue = queue;
      this.command = command;
    }

    @Override
    public Client client() {
      return queue.client();
    }

    @Override
    public PauseDeliveries command() {
      return command;
    }

    @Override
    public int bytes() {
      return COMMAND_BYTES + (int) (Utf8.sizeOf(command.tenant()) + Utf8.sizeOf(command.lane()));
    }

    @Override
    public void answered(CommandOutcome outcome) {
      switch ((PauseDeliveries.Outcome) outcome) {
        case PauseDeliveries.Changed() -> accept(Done.INSTANCE);
        case PauseDeliveries.TooManyTenants() ->
            refused(
                new Rejection.ResourceExhausted(
                    "tenant_bytes",
                    "queue \"%s\" has too many different tenants to accept a new one"
                        .formatted(queue.name()),
                    RETRY_AFTER_MILLIS));
        case CommandOutcome.QueueNotFound() -> refused(new Rejection.QueueNotFound(queue.name()));
      }
    }
  }
}
