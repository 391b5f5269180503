package dev.vez.engine.messaging;

import dev.vez.domain.command.CancelMessages;
import dev.vez.domain.command.CloseBatch;
import dev.vez.domain.command.DeclareSchedules;
import dev.vez.domain.command.ExtendLease;
import dev.vez.domain.command.NackMessage;
import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.command.ReleaseLeases;
import dev.vez.domain.config.Target;
import dev.vez.domain.effect.ScheduleDue;
import dev.vez.domain.effect.VerdictNeeded;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.BatchRef;
import dev.vez.domain.message.FailedAttempt;
import dev.vez.domain.message.WorkReport;
import dev.vez.domain.queue.stats.JobStatus;
import dev.vez.engine.admission.Admission;
import dev.vez.engine.admission.GroupDisk;
import dev.vez.engine.admission.RequestLimits;
import dev.vez.engine.admission.RequestValidator;
import dev.vez.engine.admission.ScopedKey;
import dev.vez.engine.admission.Utf8;
import dev.vez.engine.catalogue.QueueDescriptor;
import dev.vez.engine.catalogue.QueueView;
import dev.vez.engine.delivery.HookEffectHandler;
import dev.vez.engine.delivery.QueueRuntime;
import dev.vez.engine.hooks.HookOptions;
import dev.vez.engine.hooks.HookThreadPool;
import dev.vez.engine.hooks.QueueScript;
import dev.vez.engine.hooks.ScriptRunner;
import dev.vez.ports.api.CancelRequest;
import dev.vez.ports.api.Lookup;
import dev.vez.ports.api.Messaging;
import dev.vez.ports.api.PublishInput;
import dev.vez.ports.api.PublishSequence;
import dev.vez.ports.api.PublishedMessage;
import dev.vez.ports.delivery.BatchKey;
import dev.vez.ports.delivery.DeliverySink;
import dev.vez.ports.delivery.SettleInput;
import dev.vez.ports.delivery.Settled;
import dev.vez.ports.delivery.Settlement;
import dev.vez.ports.delivery.SubscribeRequest;
import dev.vez.ports.delivery.Subscription;
import dev.vez.ports.delivery.Verdict;
import dev.vez.ports.hooks.FailureHook;
import dev.vez.ports.limit.Client;
import dev.vez.ports.limit.FairQuota;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.Clock;
import dev.vez.ports.runtime.CronParser;
import dev.vez.ports.runtime.RandomSource;
import dev.vez.ports.runtime.Timers;
import dev.vez.ports.telemetry.Telemetry;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Service for producers and consumers. */
public final class MessagingService implements Messaging, HookEffectHandler {

  /** Each client is guaranteed 1/N of the memory for names returned by scripts. */
  private static final int NAME_SHARES = 1_000;

  private final Admission admission;
  private final GroupDisk disk;
  private final QueueView catalogue;
  private final QueueRuntime group;
  private final RequestLimits limits;
  private final RequestValidator checks;
  private final FairQuota<Client> nameMemory;
  private final Clock clock;
  private final ScriptRunner scripts;

  private final EnqueueHookStage enqueueHooks;
  private final ScheduleRunner schedules;
  private final LookupService lookups;
  private final FailureHookStage failureHooks;
  private final PublishingAckStage publishingAcks;
  private final BatchResolver batches;

  /** Failed attempts that wait for their scripts. The group keeps asking for their verdicts. */
  private final Set<VerdictNeeded> judging = ConcurrentHashMap.newKeySet();

  /**
   * @param disk rejects new messages if the disk is nearly full
   * @param group the group that hosts them
   */
  public MessagingService(
      Admission admission,
      GroupDisk disk,
      QueueRuntime group,
      RequestLimits limits,
      HookOptions hookOptions,
      CronParser cron,
      Clock clock,
      Timers timers,
      RandomSource random,
      HookThreadPool hookThreads,
      Telemetry telemetry) {
    this.admission = admission;
    this.disk = disk;
    this.catalogue = group.catalogue().queues();
    this.group = group;
    this.limits = limits;
    this.checks = new RequestValidator(limits);
    this.nameMemory =
        new FairQuota<>(
            "script_key_bytes",
            "bytes of tenant and shared limit names returned by scripts",
            hookOptions.nameBytesMax(),
            NAME_SHARES);
    this.clock = clock;
    this.scripts = new ScriptRunner(hookOptions, clock, telemetry);

    MessageIdGenerator ids = new MessageIdGenerator(clock, random);
    ScheduleTimes times = new ScheduleTimes(cron, group.catalogue()::machineVersion);
    this.enqueueHooks =
        new EnqueueHookStage(hookThreads, scripts, checks, group, ids, times, clock);
    this.schedules =
        new ScheduleRunner(
            group, hookThreads, enqueueHooks, disk, times, ids, clock, limits.tenantBytesMax());
    this.lookups = new LookupService(group, clock, timers);
    this.failureHooks = new FailureHookStage(hookThreads, scripts);
    this.publishingAcks =
        new PublishingAckStage(group, hookThreads, enqueueHooks, limits, nameMemory);
    this.batches = BatchResolver.ofProducers(group.catalogue());
  }

  /** Runs the Lua scripts and counts their failures. */
  public ScriptRunner scripts() {
    return scripts;
  }

  @Override
  public CompletionStage<Result<List<Result<PublishedMessage>>>> publish(PublishInput input) {
    Rejection refusal = refusal(RequestValidator.queueName("queue", input.queue()));
    if (refusal == null) {
      refusal = RequestValidator.batch("messages", input.messages().size());
    }
    if (refusal == null) {
      refusal = RequestValidator.retry(input.retry(), input.messages().size());
    }
    if (refusal == null && input.messages().size() == 1) {
      refusal = checks.message(input.messages().getFirst());
    }
    if (refusal != null) {
      return rejected(refusal);
    }
    QueueDescriptor queue = catalogue.find(input.queue());
    if (queue == null) {
      return notFound(input.queue(), input.stream());
    }
    Rejection full = disk.refusal(queue.client());
    if (full != null) {
      return rejected(full);
    }
    PendingPublish call = new PendingPublish(queue, input, limits, nameMemory, batches);
    enqueueHooks.enter(call);
    return call;
  }

  @Override
  public CompletionStage<Result<List<CancelMessages.Result>>> cancel(CancelRequest request) {
    Rejection refusal = refusal(RequestValidator.cancel(request));
    if (refusal != null) {
      return rejected(refusal);
    }
    QueueDescriptor queue = catalogue.find(request.queue());
    return queue == null
        ? notFound(request.queue(), null)
        : submitted(
            new PendingSettlement.Cancellation(
                queue,
                Stream.concat(
                        request.uniqueKeys().stream()
                            .map(key -> ScopedKey.jobByKey(request.tenant(), key)),
                        request.messageIds().stream()
                            .map(id -> ScopedKey.jobById(request.tenant(), id)))
                    .toList(),
                request.isBound() ? request.tenant() : ""));
  }

  @Override
  public CompletionStage<Result<DeclareSchedules.Declared>> declareSchedules(
      PublishInput input, boolean isForced) {
    Rejection refusal = refusal(PendingDeclaration.check(input, checks));
    if (refusal != null) {
      return rejected(refusal);
    }
    QueueDescriptor queue = catalogue.find(input.queue());
    if (queue == null) {
      return notFound(input.queue(), null);
    }
    long hash = PendingDeclaration.hashOf(input);
    if (isForced) {
      return declare(queue, input, hash, DeclareSchedules.Mode.FORCE);
    }
    // Each worker repeats its declaration, so the schedules only enter the log if they apply.
    return Result.then(
        submitted(new PendingSettlement.Renewal(queue, hash)),
        renewed ->
            renewed
                .<CompletionStage<Result<DeclareSchedules.Declared>>>map(
                    it -> CompletableFuture.completedFuture(Result.accepted(it)))
                .orElseGet(() -> declare(queue, input, hash, DeclareSchedules.Mode.DECLARE)));
  }

  private CompletionStage<Result<DeclareSchedules.Declared>> declare(
      QueueDescriptor queue, PublishInput input, long hash, DeclareSchedules.Mode mode) {
    Rejection full = PendingDeclaration.isSmall(input) ? null : disk.refusal(queue.client());
    if (full != null) {
      return rejected(full);
    }
    PendingPublish publish = new PendingPublish(queue, input, limits, nameMemory, batches);
    PendingDeclaration call = PendingDeclaration.of(publish, hash, mode);
    enqueueHooks.enter(publish, () -> call.submit(group));
    return call;
  }

  @Override
  public CompletionStage<Result<JobStatus>> lookup(Lookup request) {
    Rejection refusal = refusal(RequestValidator.lookup(request));
    if (refusal != null) {
      return rejected(refusal);
    }
    QueueDescriptor queue = catalogue.find(request.queue());
    return queue == null ? notFound(request.queue(), null) : lookups.lookup(queue, request);
  }

  @Override
  public CompletionStage<Result<Done>> closeBatch(
      String tenant, BatchKey batch, boolean isCancelled) {
    Rejection refusal = refusal(RequestValidator.tenant(tenant));
    if (refusal != null) {
      return rejected(refusal);
    }
    QueueDescriptor queue = catalogue.find(batch.queue());
    return switch (batches.resolve(tenant, batch)) {
      case Result.Rejected<BatchRef>(var reason) -> rejected(reason);
      case Result.Accepted<BatchRef>(var ref) ->
          queue == null
              ? notFound(batch.queue(), null)
              : submitted(
                  new PendingSettlement.BatchClosure(queue, new CloseBatch(ref, isCancelled)));
    };
  }

  @Override
  public CompletionStage<Result<Subscription>> subscribe(
      SubscribeRequest request, DeliverySink sink) {
    Rejection refusal = refusal(RequestValidator.existingQueue("queue", request.queue()));
    if (refusal != null) {
      return rejected(refusal);
    }
    QueueDescriptor found = catalogue.find(request.queue());
    return found == null
        ? notFound(request.queue(), null)
        : group.subscribe(found.id(), request, sink, this::settle);
  }

  @Override
  public CompletionStage<Result<List<Result<Settled>>>> settle(SettleInput input) {
    Rejection refusal = refusal(RequestValidator.existingQueue("queue", input.queue()));
    if (refusal == null) {
      refusal = RequestValidator.settlements("settlements", input.settlements().size());
    }
    if (refusal != null) {
      return rejected(refusal);
    }
    QueueDescriptor queue = catalogue.find(input.queue());
    if (queue == null) {
      return notFound(input.queue(), null);
    }
    return SettleOperation.settle(
        input.settlements(),
        acks -> new PendingSettlement.Acks(queue, acks, input.isFromStream(), group).submit(),
        settlement -> settle(queue, settlement));
  }

  private CompletionStage<Result<Settled>> settle(QueueDescriptor queue, Settlement settlement) {
    MessageId message = settlement.message().id();
    LeaseId lease = settlement.message().lease();
    return switch (settlement) {
      // Valid acks are settled together.
      case Settlement.Ack ack ->
          rejected(Objects.requireNonNull(RequestValidator.result(ack.report())));
      case Settlement.AckAndPublish ack -> ackAndPublish(queue, ack);
      case Settlement.Nack nack -> nack(queue, nack);
      case Settlement.Release(var leased) ->
          submitted(
              new PendingSettlement.Release(
                  queue, new ReleaseLeases(queue.id(), List.of(leased)), message));
      case Settlement.Extend(_, var durationMillis, var isExact, var progress) -> {
        Rejection problem = RequestValidator.extension("duration_ms", durationMillis);
        if (problem == null && progress != null) {
          problem = RequestValidator.progress(progress);
        }
        yield problem != null
            ? rejected(problem)
            : submitted(
                new PendingSettlement.Extension(
                    queue,
                    new ExtendLease(
                        queue.id(), message, lease, durationMillis, isExact, progress)));
      }
    };
  }

  private CompletionStage<Result<Settled>> ackAndPublish(
      QueueDescriptor queue, Settlement.AckAndPublish ack) {
    Rejection refusal =
        ack.denial() == null
            ? RequestValidator.batch("publish", ack.publish().size())
            : ack.denial();
    if (refusal == null) {
      refusal = RequestValidator.result(ack.report());
    }
    if (refusal != null) {
      return rejected(refusal);
    }
    List<QueueDescriptor> targets = new ArrayList<>();
    for (Settlement.AckAndPublish.Next next : ack.publish()) {
      Rejection problem = check(next);
      if (problem != null) {
        return rejected(PublishingAckStage.inAck(problem));
      }
      QueueDescriptor target = catalogue.find(next.queue());
      if (target == null) {
        Rejection foreign = group.catalogue().foreign(Target.ofQueue(next.queue()));
        return foreign == null ? notFound(next.queue(), null) : rejected(foreign);
      }
      Rejection full = disk.refusal(target.client());
      if (full != null) {
        return rejected(full);
      }
      targets.add(target);
    }
    return publishingAcks.settle(queue, ack, targets);
  }

  private @Nullable Rejection check(Settlement.AckAndPublish.Next next) {
    if (!next.idempotencyKey().isEmpty()) {
      return new Rejection.InvalidArgument(
          "idempotency_key",
          "must be empty, because an ack already publishes its messages only once");
    }
    Rejection problem = RequestValidator.queueName("queue", next.queue());
    return problem == null
        ? checks.message(new PublishInput.Message(next.content(), "", next.options()))
        : problem;
  }

  /** Reports the nack of a worker. Its verdict takes the place of the script. */
  private CompletionStage<Result<Settled>> nack(QueueDescriptor queue, Settlement.Nack nack) {
    Verdict verdict = nack.verdict();
    Rejection problem = verdict == null ? null : Verdicts.check(verdict, limits);
    if (problem == null && nack.backoffMillis() >= 0) {
      problem = Verdicts.duration("backoff_ms", nack.backoffMillis());
    }
    if (problem != null) {
      return rejected(problem);
    }
    NackMessage command =
        new NackMessage(
            queue.id(),
            nack.message().id(),
            nack.message().lease(),
            verdict == null ? new NackVerdict.Backoff() : Verdicts.ofWorker(verdict, queue),
            Utf8.cut(nack.error(), NackMessage.ERROR_BYTES_MAX),
            clock.wallMillis(),
            FailedAttempt.Kind.NACKED,
            nack.report(),
            Utf8.cut(nack.stackTrace(), NackMessage.STACK_TRACE_BYTES_MAX),
            nack.isAbandoned(),
            Utf8.cut(nack.jobType(), RequestValidator.TYPE_BYTES_MAX),
            nack.backoffMillis());
    return verdict == null
        ? nackWithScript(queue, command)
        : submitted(new PendingSettlement.Nack(queue, command));
  }

  /**
   * Reports a failed attempt, with the verdict of the queue's script if it has one.
   *
   * @param unjudged has the verdict that applies without a script
   */
  private CompletionStage<Result<Settled>> nackWithScript(
      QueueDescriptor queue, NackMessage unjudged) {
    QueueScript<FailureHook> script = failureScript(queue);
    return script == null
        ? submitted(new PendingSettlement.Nack(queue, unjudged))
        : failureHooks.nack(queue, script, group, unjudged);
  }

  /**
   * The script that decides about failed messages; null if there is none or scripts are disabled.
   */
  private @Nullable QueueScript<FailureHook> failureScript(QueueDescriptor queue) {
    return scripts.isEnabled() ? queue.onFailure() : null;
  }

  @Override
  public boolean hasScript(QueueId id) {
    QueueDescriptor queue = catalogue.find(id);
    return queue != null && failureScript(queue) != null;
  }

  /** If the verdict does not reach the log, the group asks again. */
  @Override
  public void judge(VerdictNeeded failure) {
    QueueDescriptor queue = catalogue.find(failure.queue());
    if (queue == null || !judging.add(failure)) {
      return;
    }
    CompletionStage<Result<Settled>> _ =
        nackWithScript(
                queue,
                new NackMessage(
                    queue.id(),
                    failure.message().id(),
                    failure.message().lease(),
                    new NackVerdict.Backoff(),
                    /* error= */ "",
                    clock.wallMillis(),
                    failure.kind(),
                    WorkReport.NONE))
            .whenComplete((_, _) -> judging.remove(failure));
  }

  @Override
  public void runSchedules(List<ScheduleDue> due) {
    schedules.run(due);
  }

  private <T> CompletionStage<Result<T>> submitted(PendingSettlement<T> call) {
    group.submit(call);
    return call;
  }

  /**
   * Rejects a call for an unknown queue once it is certain that this node still leads the group: a
   * deposed leader does not know new queues. If the queue exists after all, or may exist in another
   * group, the caller has to repeat the call. Repeating it here could overtake messages that the
   * caller has sent since.
   */
  private <T> CompletionStage<Result<T>> notFound(String queue, @Nullable PublishSequence stream) {
    return group
        .catalogueIndex()
        .thenApply(
            index -> {
              if (index instanceof Result.Accepted<Long>
                  && catalogue.find(queue) == null
                  && !group.catalogue().fence().isClosed()
                  && group.catalogue().foreign(Target.ofQueue(queue)) == null) {
                return Result.rejected(new Rejection.QueueNotFound(queue));
              }
              if (stream != null) {
                stream.breakOff();
              }
              return Result.rejected(new Rejection.LeaderUnknown());
            });
  }

  private @Nullable Rejection refusal(@Nullable Rejection problem) {
    Rejection closed = admission.refusal();
    return closed == null ? problem : closed;
  }

  private static <T> CompletionStage<Result<T>> rejected(Rejection reason) {
    return Result.completed(reason);
  }
}
