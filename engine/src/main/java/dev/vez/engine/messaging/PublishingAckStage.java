package dev.vez.engine.messaging;

import dev.vez.domain.command.AckAndPublish;
import dev.vez.domain.command.AckReturnedMessage;
import dev.vez.domain.command.Command;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.BatchRef;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.message.Publication;
import dev.vez.domain.queue.QueueQueries;
import dev.vez.domain.record.LeaseRecord;
import dev.vez.engine.admission.RequestLimits;
import dev.vez.engine.catalogue.QueueDescriptor;
import dev.vez.engine.delivery.QueueRuntime;
import dev.vez.engine.group.PendingRequest;
import dev.vez.engine.hooks.HookTask;
import dev.vez.engine.hooks.HookThreadPool;
import dev.vez.ports.api.PublishInput;
import dev.vez.ports.api.PublishedMessage;
import dev.vez.ports.delivery.BatchKey;
import dev.vez.ports.delivery.MessageContent;
import dev.vez.ports.delivery.Settled;
import dev.vez.ports.delivery.Settlement;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.ports.limit.Client;
import dev.vez.ports.limit.FairQuota;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Prepares acks that publish messages. It reads the job's tenant, runs the scripts of the new
 * messages on a hook thread, and proposes one command. The command is valid only for the lease that
 * was read or, if the ack is late, for the place to which the message has returned.
 */
final class PublishingAckStage {
  /** Number of messages after which other tasks can use the hook thread. */
  private static final int MESSAGES_AT_ONCE = 8;

  private final QueueRuntime group;
  private final HookThreadPool threads;
  private final EnqueueHookStage enqueueHooks;
  private final RequestLimits limits;
  private final FairQuota<Client> nameMemory;

  PublishingAckStage(
      QueueRuntime group,
      HookThreadPool threads,
      EnqueueHookStage enqueueHooks,
      RequestLimits limits,
      FairQuota<Client> nameMemory) {
    this.group = group;
    this.threads = threads;
    this.enqueueHooks = enqueueHooks;
    this.limits = limits;
    this.nameMemory = nameMemory;
  }

  /**
   * Acks a job and publishes its messages, which must be valid.
   *
   * @param targets the queue of each message
   */
  CompletionStage<Result<Settled>> settle(
      QueueDescriptor queue, Settlement.AckAndPublish ack, List<QueueDescriptor> targets) {
    // If the lease expires or the message moves while the scripts run, the second call finds it.
    return new Call(queue, ack, targets)
        .start()
        .thenCompose(
            result ->
                result instanceof Result.Rejected(Rejection.LeaseNotFound _)
                    ? new Call(queue, ack, targets).start()
                    : CompletableFuture.completedFuture(result));
  }

  /**
   * The job that an ack ends.
   *
   * @param tenant whose turns it takes
   * @param returned where it waits if the ack is late; otherwise null
   */
  private record Job(
      String tenant, MessageMetadata message, @Nullable AckReturnedMessage returned) {}

  /** Prefixes the name of an invalid field with {@code publish.}, its path in the ack. */
  static Rejection inAck(Rejection reason) {
    return reason instanceof Rejection.InvalidArgument(var field, var problem)
        ? new Rejection.InvalidArgument("publish." + field, problem)
        : reason;
  }

  /** One ack. Only one thread at a time works on it. */
  private final class Call extends PendingRequest<Settled> implements HookTask {
    private final QueueDescriptor queue;
    private final Settlement.AckAndPublish ack;
    private final List<QueueDescriptor> targets;

    /** One for each message whose script has run. */
    private final List<PendingPublish> resolved = new ArrayList<>();

    /** The batches that these messages open, by queue and unique key. */
    private final Map<BatchKey, BatchRef> opened = new HashMap<>();

    /** Null if the job has ended, or was delivered again. */
    private @Nullable Job job;

    /** The job's tenant as its producer sent it; null until it is read. */
    private @Nullable String tenant;

    private int bytes = COMMAND_BYTES;
    private boolean isUnfinished;

    Call(QueueDescriptor queue, Settlement.AckAndPublish ack, List<QueueDescriptor> targets) {
      this.queue = queue;
      this.ack = ack;
      this.targets = targets;
    }

    Call start() {
      var _ = group.<Optional<Job>>ask(this::findJob).thenAccept(this::onJob);
      return this;
    }

    private Optional<Job> findJob(QueueQueries queries) {
      Optional<LeaseRecord> lease = queries.lease(queue.id(), ack.message().id());
      AckReturnedMessage returned =
          lease.isPresent() ? null : group.findReturned(queue.id(), ack.message());
      return returned == null
          ? lease
              .filter(it -> it.id().equals(ack.message().lease()))
              .map(it -> new Job(it.tenant(), it.message(), null))
          : queries.returned(returned).map(it -> new Job(returned.tenant(), it, returned));
    }

    private void onJob(Result<Optional<Job>> result) {
      switch (result) {
        case Result.Rejected<Optional<Job>>(var reason) -> refused(reason);
        case Result.Accepted<Optional<Job>>(var found) -> {
          job = found.orElse(null);
          if (job == null) {
            // Let the state machine reject the ack: a deposed leader may have read stale state.
            group.submit(this);
          } else {
            threads.enter(this);
          }
        }
      }
    }

    @Override
    public void run() {
      isUnfinished = false;
      if (tenant == null) {
        tenant =
            group
                .readPayload(
                    queue.id(), Objects.requireNonNull(job).message(), ack.message().lease())
                .map(payload -> new MessageContent(payload).requestedTenant())
                .orElse(null);
      }
      String ofJob = tenant;
      if (ofJob == null) {
        job = null;
        group.submit(this);
        return;
      }
      for (int i = 0; i < MESSAGES_AT_ONCE && resolved.size() < targets.size(); i++) {
        Rejection problem = resolveNext(ofJob);
        if (problem != null) {
          refused(inAck(problem));
          return;
        }
      }
      isUnfinished = resolved.size() < targets.size();
      if (!isUnfinished) {
        group.submit(this);
      }
    }

    /** Resolves the next message and returns null, or returns why the message is not accepted. */
    private @Nullable Rejection resolveNext(String ofJob) {
      Settlement.AckAndPublish.Next next = ack.publish().get(resolved.size());
      QueueDescriptor target = targets.get(resolved.size());
      MessageContent content = next.content();
      if (!content.requestedTenant().equals(ofJob)) {
        if (!content.requestedTenant().isEmpty()) {
          return new Rejection.InvalidArgument("tenant", "must be empty or match the job's tenant");
        }
        content = content.withRequestedTenant(ofJob);
      }
      PublishInput.Message message = new PublishInput.Message(inherit(content), "", next.options());
      if (message.content().encoded().size() > limits.messageBytesMax()) {
        return new Rejection.InvalidArgument(
            "payload",
            "with the job's tenant and lane, the message exceeds server.max_message_bytes");
      }
      PendingPublish call =
          new PendingPublish(
              target,
              PublishInput.of(target.name(), message, origin()),
              limits,
              nameMemory,
              this::resolveBatch);
      resolved.add(call);
      // The script and the settings may have changed while the ack was waiting.
      enqueueHooks.processNext(
          call, Objects.requireNonNullElse(group.catalogue().queues().find(target.id()), target));
      if (call.lastResult() instanceof Result.Rejected<PublishedMessage>(var reason)) {
        return reason;
      }
      NewMessage accepted = call.command().messages().getFirst();
      if (accepted.publication() instanceof Publication.FollowUp followUp) {
        opened.put(
            new BatchKey(target.name(), next.options().uniqueKey(), ""),
            new BatchRef(target.id(), followUp.uniqueKey(), accepted.id()));
      }
      bytes += call.bytes();
      return bytes <= PendingPublish.bytesMax(limits)
          ? null
          : new Rejection.InvalidArgument(
              "messages",
              "must be at most %d bytes in total, including tenants and shared limits"
                  .formatted(PendingPublish.bytesMax(limits)));
    }

    /** Adds the job's lane, and the tenant that the job's script has chosen. */
    private MessageContent inherit(MessageContent content) {
      Job parent = Objects.requireNonNull(job);
      String lane = parent.message().lane().name();
      MessageContent inLane =
          lane.isEmpty() || content.hasLane() ? content : content.withLane(lane);
      return parent.tenant().equals(EnqueueHookOutput.tenantOrDefault(content.requestedTenant()))
          ? inLane
          : inLane.withInheritedTenant(parent.tenant());
    }

    private Result<BatchRef> resolveBatch(String ofJob, BatchKey batch) {
      BatchRef own = Objects.requireNonNull(job).message().traits().batch();
      boolean isOwn =
          own != null && MessageId.parse(batch.messageId()).equals(Optional.of(own.id()));
      BatchRef found = isOwn ? own : opened.get(batch);
      return found == null
          ? Result.rejected(
              new Rejection.InvalidArgument(
                  "batch",
                  "must be the job's batch, or a batch opened by an earlier message in this ack"))
          : Result.accepted(found);
    }

    @Override
    public boolean isUnfinished() {
      return isUnfinished;
    }

    @Override
    public Client.OfQueue queue() {
      return queue.qualifiedId();
    }

    /** The job determines the origin, because acks of different jobs need no order. */
    @Override
    public long origin() {
      return ack.message().id().low();
    }

    @Override
    public Client client() {
      return queue.client();
    }

    @Override
    public Command command() {
      return new AckAndPublish(
          queue.id(),
          job == null
              ? new LeasedMessage(ack.message().id(), FailureHookStage.UNMATCHABLE)
              : ack.message(),
          ack.report(),
          resolved.stream().map(PendingPublish::command).toList(),
          job == null ? null : job.returned());
    }

    @Override
    public int bytes() {
      return bytes + PendingSettlement.sizeOf(ack.report());
    }

    @Override
    public int messages() {
      return 1 + resolved.size();
    }

    @Override
    public void answered(CommandOutcome outcome) {
      String id = ack.message().id().toString();
      switch ((AckAndPublish.Outcome) outcome) {
        case AckAndPublish.Published _ -> finish(Settled.APPLIED);
        case AckAndPublish.Suppressed() -> finish(Settled.CANCELLED);
        case AckAndPublish.TooDeep() -> refused(inAck(PendingPublish.TOO_DEEP));
        case AckAndPublish.Conflict(var claim, var rejected) ->
            refused(new Rejection.UniqueKeyConflict(claim, rejected));
        case AckAndPublish.Refused(var index, var isQueueMissing) ->
            refused(
                isQueueMissing
                    ? new Rejection.QueueNotFound(targets.get(index).name())
                    : resolved.get(index).tooManyTenants());
        case CommandOutcome.LeaseNotFound _ ->
            refused(new Rejection.LeaseNotFound(queue.name(), id));
        case CommandOutcome.LeaseLost _ -> refused(new Rejection.LeaseLost(queue.name(), id));
        case CommandOutcome.QueueNotFound() -> refused(new Rejection.QueueNotFound(queue.name()));
      }
    }

    private void finish(Settled result) {
      resolved.forEach(PendingPublish::releaseKeys);
      accept(result);
    }

    @Override
    public void refused(Rejection reason) {
      resolved.forEach(PendingPublish::releaseKeys);
      super.refused(reason);
    }
  }
}
