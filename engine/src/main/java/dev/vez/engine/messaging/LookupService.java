package dev.vez.engine.messaging;

import dev.vez.domain.command.Command;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.Tick;
import dev.vez.domain.message.JobRef;
import dev.vez.domain.queue.QueueQueries;
import dev.vez.domain.queue.stats.JobStatus;
import dev.vez.engine.admission.ScopedKey;
import dev.vez.engine.catalogue.QueueDescriptor;
import dev.vez.engine.delivery.QueueRuntime;
import dev.vez.engine.group.PendingRequest;
import dev.vez.ports.api.Lookup;
import dev.vez.ports.limit.Client;
import dev.vez.ports.limit.FairQuota;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.Clock;
import dev.vez.ports.runtime.Timers;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Looks up the status, progress and result of a tracked job, and waits for its end.
 *
 * <p>Lookups are linearizable. After the read, each commits an empty command. That proves that this
 * node was still the leader, and that what it has read is durable.
 */
final class LookupService {

  /** Maximum number of open calls. A waiting call needs about 2 KiB. */
  private static final int CALLS_MAX = 20_000;

  /** Each client is guaranteed 1/N of the calls. */
  private static final int SHARES = 1_000;

  /**
   * A call with a bound API key counts as this many. The group thread reads for all waiters of a
   * message at once, so a tenant must not have many.
   */
  private static final int BOUND_UNITS = 10;

  private final QueueRuntime group;
  private final Clock clock;
  private final Timers timers;
  private final FairQuota<Client> calls =
      new FairQuota<>("lookups", "concurrent lookups", CALLS_MAX, SHARES);

  LookupService(QueueRuntime group, Clock clock, Timers timers) {
    this.group = group;
    this.clock = clock;
    this.timers = timers;
  }

  CompletionStage<Result<JobStatus>> lookup(QueueDescriptor queue, Lookup request) {
    Client holder = queue.client().part(request.isBound() ? request.tenant() : "");
    int units = request.isBound() ? BOUND_UNITS : 1;
    if (!calls.take(holder, units)) {
      return Result.completed(calls.exceeded());
    }
    Call call =
        new Call(
            queue,
            request.messageId().isEmpty()
                ? ScopedKey.jobByKey(request.tenant(), request.uniqueKey())
                : ScopedKey.jobById(request.tenant(), request.messageId()),
            clock.monotonicNanos() + TimeUnit.MILLISECONDS.toNanos(request.waitMillis()),
            request.cancelled().toCompletableFuture());
    call.read();
    return call.whenComplete((_, _) -> calls.release(holder, units));
  }

  private final class Call extends PendingRequest<JobStatus> {

    private final QueueDescriptor queue;
    private final JobRef job;
    private final long deadlineNanos;
    private final CompletableFuture<Void> cancelled;

    /** Empty if the queue has been deleted. */
    private Optional<JobStatus> status = Optional.empty();

    Call(QueueDescriptor queue, JobRef job, long deadlineNanos, CompletableFuture<Void> cancelled) {
      this.queue = queue;
      this.job = job;
      this.deadlineNanos = deadlineNanos;
      this.cancelled = cancelled;
    }

    void read() {
      CompletableFuture<Boolean> ended = new CompletableFuture<>();
      var _ =
          group
              .<Optional<JobStatus>>ask(queries -> read(queries, ended))
              .thenAccept(result -> onRead(result, ended));
    }

    /** Registers the waiter before the next entry is applied, so that it cannot miss the end. */
    private Optional<JobStatus> read(QueueQueries queries, CompletableFuture<Boolean> ended) {
      Optional<JobStatus> found = queries.status(queue.id(), job, group.logTimeMicros());
      found
          .map(JobStatus::message)
          .ifPresent(message -> group.lookupWaiters().add(queue.id(), message.id(), ended));
      return found;
    }

    private void onRead(Result<Optional<JobStatus>> result, CompletableFuture<Boolean> ended) {
      long leftNanos = cancelled.isDone() ? 0 : deadlineNanos - clock.monotonicNanos();
      switch (result) {
        case Result.Accepted(var found)
            when leftNanos > 0 && !found.map(JobStatus::isFinal).orElse(true) -> {
          Timers.Cancellation timeout = timers.schedule(leftNanos, () -> ended.complete(false));
          var _ = cancelled.thenRun(() -> ended.complete(false));
          var _ =
              ended.thenRun(
                  () -> {
                    timeout.cancel();
                    read();
                  });
        }
        case Result.Accepted(var found) -> {
          ended.complete(false);
          status = found;
          group.submit(this);
        }
        case Result.Rejected(var reason) -> {
          ended.complete(false);
          refused(reason);
        }
      }
    }

    @Override
    public Command command() {
      return new Tick();
    }

    @Override
    public Client client() {
      return queue.client();
    }

    @Override
    public String tenant() {
      return job.owner();
    }

    @Override
    public int bytes() {
      return COMMAND_BYTES + status.map(found -> found.result().size()).orElse(0);
    }

    @Override
    public void answered(CommandOutcome outcome) {
      Rejection problem =
          status.isEmpty()
              ? new Rejection.QueueNotFound(queue.name())
              : status.get().message() == null ? PublishRules.missingTenant(queue, job) : null;
      if (problem == null) {
        accept(status.orElseThrow());
      } else {
        refused(problem);
      }
    }

    /** A lookup changes nothing, so the next leader can repeat it. */
    @Override
    public void refused(Rejection reason) {
      super.refused(
          reason instanceof Rejection.OutcomeUnknown ? new Rejection.LeaderUnknown() : reason);
    }
  }
}
