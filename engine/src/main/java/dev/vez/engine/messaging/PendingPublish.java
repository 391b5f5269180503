package dev.vez.engine.messaging;

import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.hash.XxHash64;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.BatchRef;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.message.Publication;
import dev.vez.domain.message.RetryKey;
import dev.vez.domain.message.Tracking;
import dev.vez.domain.record.JobDetails;
import dev.vez.engine.admission.RequestLimits;
import dev.vez.engine.admission.ScopedKey;
import dev.vez.engine.admission.Utf8;
import dev.vez.engine.catalogue.QueueDescriptor;
import dev.vez.engine.group.CommandRequest;
import dev.vez.engine.group.PendingRequest;
import dev.vez.ports.api.PublishInput;
import dev.vez.ports.api.PublishSequence;
import dev.vez.ports.api.PublishedMessage;
import dev.vez.ports.delivery.BatchKey;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.ports.limit.Client;
import dev.vez.ports.limit.FairQuota;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A request to publish messages with one command. The messages are resolved or rejected one at a
 * time, never concurrently, and the resolved messages are then submitted.
 */
final class PendingPublish extends PendingRequest<List<Result<PublishedMessage>>> {

  /** Bytes reserved for what the log adds to payloads: IDs, times, tenants and shared limits. */
  private static final int LOG_ROOM_BYTES = 256 << 10;

  /** Approximate size of a shared limit without its text, but with its amount. */
  private static final int LIMIT_NAME_BYTES = 8;

  /**
   * Added to the window of a retry key: an attempt that the client sends just in time may wait for
   * a leader or a script, and the clock of a new leader may be ahead.
   */
  private static final long RETRY_MARGIN_MILLIS = 30_000;

  /** Backlogs shrink only as fast as consumers work. */
  private static final long BACKLOG_RETRY_AFTER_MILLIS = 1_000;

  static final Rejection TOO_DEEP =
      new Rejection.InvalidArgument(
          "batch",
          "batches can be nested at most %d deep. To work through pages, publish the job for the next page as a member of the same batch"
              .formatted(JobDetails.Batch.DEPTH_MAX));

  private final QueueDescriptor queue;
  private final PublishInput input;
  private final int bytesMax;
  private final long tenantBytesMax;
  private final FairQuota<Client> nameMemory;
  private final BatchResolver batches;

  /** The resolved messages. */
  private final List<NewMessage> messages;

  /**
   * Result of each message so far. The ID of a resolved message is valid once the command is
   * durable.
   */
  private final List<Result<PublishedMessage>> results;

  private int bytes = COMMAND_BYTES;

  /** Memory for the tenants that the script returned, and for shared limits. */
  private long nameBytes;

  PendingPublish(
      QueueDescriptor queue,
      PublishInput input,
      RequestLimits limits,
      FairQuota<Client> nameMemory,
      BatchResolver batches) {
    this.queue = queue;
    this.input = input;
    this.nameMemory = nameMemory;
    this.batches = batches;
    bytesMax = bytesMax(limits);
    tenantBytesMax = limits.tenantBytesMax();
    messages = new ArrayList<>(input.messages().size());
    results = new ArrayList<>(input.messages().size());
  }

  QueueDescriptor queue() {
    return queue;
  }

  /** The connections of a bound API key share one origin, so that more of them gain nothing. */
  long origin() {
    return boundTenant().isEmpty()
        ? input.origin()
        : XxHash64.of(Bytes.wrap(boundTenant().getBytes(StandardCharsets.UTF_8)));
  }

  /** Whether the request has only one message. */
  boolean isSingle() {
    return input.messages().size() == 1;
  }

  /** Whether there is a message that is neither resolved nor rejected. */
  boolean hasNext() {
    return results.size() < input.messages().size();
  }

  /** The first such message. */
  PublishInput.Message next() {
    return input.messages().get(results.size());
  }

  String boundTenant() {
    return input.boundTenant();
  }

  /**
   * Sets all values of the next message that are written to the log. Rejects the message if the
   * names that scripts and settings have added to this request, or to all waiting messages of the
   * client, need too much memory. The message itself is valid, so the client may send it again.
   *
   * @param output with all shared limits of the message
   */
  void resolveNext(
      MessageId id,
      EnqueueHookOutput output,
      Publication publication,
      PublishRules rules,
      long nowMillis) {
    int outputBytes = sizeOf(output);
    String tenant = next().content().requestedTenant();
    // The memory for the tenant is part of the request.
    if (!output.equals(EnqueueHookOutput.withoutScript(tenant))) {
      if (!nameMemory.take(queue.client().part(boundTenant()), outputBytes)) {
        rejectNext(nameMemory.exceeded());
        return;
      }
      nameBytes += outputBytes;
    }
    BatchKey joined = next().options().batch();
    if (joined != null) {
      switch (batches.resolve(tenant, joined)) {
        case Result.Accepted<BatchRef>(var ref) -> {
          if (ref.queue().equals(queue.id()) && ref.uniqueKey().equals(publication.uniqueKey())) {
            rejectNext(
                new Rejection.InvalidArgument(
                    "unique_key", "a member cannot have the same key as its follow-up"));
            return;
          }
          publication =
              switch (publication) {
                case Publication.Message member -> member.withBatch(ref);
                case Publication.FollowUp(var key, var timeout, var keep, _, var isSkippable) ->
                    new Publication.FollowUp(key, timeout, keep, ref, isSkippable);
                case Publication.Schedule _ ->
                    throw new IllegalStateException("A schedule cannot join a batch");
              };
        }
        case Result.Rejected<BatchRef>(var reason) -> {
          rejectNext(reason);
          return;
        }
      }
    }

    String lane = output.laneOr(next().content().lane());
    NewMessage message =
        new NewMessage(
                id,
                output.tenant(),
                output.weight(),
                output.sharedLimits(),
                output.amounts(),
                nowMillis,
                next().content().encoded(),
                rules.idempotencyKey(tenant, next().idempotencyKey()))
            .with(publication)
            .inLane(lane);
    boolean isTracked = next().options().isTracked() || !publication.uniqueKey().isEmpty();
    String type = isTracked ? next().content().type() : "";
    if (isTracked) {
      message = message.with(new Tracking(tenant, type));
    }
    int size =
        COMMAND_BYTES
            + message.payload().size()
            + (int) Utf8.sizeOf(message.idempotencyKey())
            + (int) Utf8.sizeOf(publication.uniqueKey())
            + (publication instanceof Publication.Schedule it ? it.rule().cron().length() : 0)
            + (int) Utf8.sizeOf(lane)
            + (isTracked ? (int) Utf8.sizeOf(tenant + type) : 0)
            + (joined == null ? 0 : COMMAND_BYTES + (int) Utf8.sizeOf(tenant + joined.uniqueKey()))
            + outputBytes;
    if (bytes + size > bytesMax && !messages.isEmpty()) {
      rejectNext(
          new Rejection.ResourceExhausted(
              "server.max_message_bytes",
              "with its tenants and shared limits, the request would exceed " + bytesMax + " bytes",
              1));
      return;
    }
    messages.add(message);
    results.add(
        Result.accepted(
            new PublishedMessage(
                id,
                PublishedMessage.Status.CREATED,
                ScopedKey.keyOf(publication.uniqueKey()),
                isTracked)));
    bytes += size;
  }

  /** Approximate size of a message's tenant and shared limits in a log entry. */
  static int sizeOf(EnqueueHookOutput output) {
    long size = Utf8.sizeOf(output.tenant());
    for (String limit : output.sharedLimits()) {
      size += LIMIT_NAME_BYTES + Utf8.sizeOf(limit);
    }
    return (int) size;
  }

  /** Rejects the next message. */
  void rejectNext(Rejection reason) {
    results.add(Result.rejected(reason));
  }

  /** Returns the result of the message that was last resolved or rejected. */
  Result<PublishedMessage> lastResult() {
    return results.getLast();
  }

  /** Returns the results of the messages that were resolved or rejected so far. */
  List<Result<PublishedMessage>> results() {
    return results;
  }

  /** Returns the maximum size of a command, which may be slightly larger than one message. */
  static int bytesMax(RequestLimits limits) {
    return limits.messageBytesMax() + LOG_ROOM_BYTES;
  }

  /** Submits the command. Must be called when no message is left. */
  void submit(Consumer<CommandRequest> group) {
    PublishSequence stream = input.stream();
    if (stream != null && stream.isBroken()) {
      refused(new Rejection.LeaderUnknown());
    } else if (messages.isEmpty()) {
      accept(results);
    } else {
      group.accept(this);
    }
  }

  @Override
  public PublishMessages command() {
    return new PublishMessages(
        queue.id(), messages, tenantBytesMax, retryKey(), !input.boundTenant().isEmpty());
  }

  /**
   * Returns the retry key for the log, with the positions of the resolved messages. A bound API key
   * has its own namespace of retry keys, so that it cannot suppress the messages of other tenants.
   */
  private @Nullable RetryKey retryKey() {
    RetryKey sent = input.retry();
    if (sent == null) {
      return null;
    }
    return new RetryKey(
        ScopedKey.of(input.boundTenant(), sent.key()),
        sent.windowMillis() + RETRY_MARGIN_MILLIS,
        messages.size() == results.size()
            ? sent.positions()
            : IntStream.range(0, results.size())
                .filter(index -> results.get(index) instanceof Result.Accepted)
                .mapToObj(sent::position)
                .toList());
  }

  @Override
  public Client client() {
    return queue.client();
  }

  @Override
  public String tenant() {
    return input.boundTenant();
  }

  @Override
  public int bytes() {
    return bytes;
  }

  @Override
  public int messages() {
    return messages.size();
  }

  @Override
  public void answered(CommandOutcome outcome) {
    switch ((PublishMessages.Outcome) outcome) {
      case PublishMessages.Published() -> {
        releaseKeys();
        accept(results);
      }
      case PublishMessages.PerMessage(var judgements) -> {
        Iterator<PublishMessages.MessageOutcome> next = judgements.iterator();
        results.replaceAll(
            each ->
                each instanceof Result.Accepted<PublishedMessage>(var resolved)
                    ? judged(resolved, next.next())
                    : each);
        releaseKeys();
        accept(results);
      }
      case CommandOutcome.QueueNotFound() -> refused(new Rejection.QueueNotFound(queue.name()));
    }
  }

  @Override
  public void refused(Rejection reason) {
    PublishSequence stream = input.stream();
    if (stream != null && reason instanceof Rejection.NotLeader) {
      stream.breakOff();
    }
    releaseKeys();
    super.refused(reason);
  }

  /** Releases the memory for tenant and shared limit names. Idempotent. */
  void releaseKeys() {
    if (nameBytes > 0) {
      nameMemory.release(queue.client().part(boundTenant()), nameBytes);
      nameBytes = 0;
    }
  }

  private Result<PublishedMessage> judged(
      PublishedMessage resolved, PublishMessages.MessageOutcome judgement) {
    return switch (judgement) {
      case PublishMessages.MessageOutcome.Accepted() -> Result.accepted(resolved);
      case PublishMessages.MessageOutcome.Replaced() ->
          Result.accepted(resolved.as(resolved.id(), PublishedMessage.Status.REPLACED));
      case PublishMessages.MessageOutcome.Updated(var schedule) ->
          Result.accepted(resolved.as(schedule, PublishedMessage.Status.REPLACED));
      case PublishMessages.MessageOutcome.Skipped(var holder) ->
          Result.accepted(resolved.as(holder, PublishedMessage.Status.SKIPPED));
      case PublishMessages.MessageOutcome.Conflict(var claim, var rejected) ->
          Result.rejected(new Rejection.UniqueKeyConflict(claim, rejected));
      case PublishMessages.MessageOutcome.DuplicateKey(var first, var isUntracked) ->
          Result.accepted(
              isUntracked
                  ? new PublishedMessage(first, PublishedMessage.Status.DUPLICATE, "")
                  : resolved.as(first, PublishedMessage.Status.DUPLICATE));
      case PublishMessages.MessageOutcome.RetriedRequest(var first) ->
          Result.accepted(resolved.as(first, PublishedMessage.Status.CREATED));
      case PublishMessages.MessageOutcome.BacklogFull(var max, var part) ->
          Result.rejected(new Rejection.TenantBacklogFull(max, part, BACKLOG_RETRY_AFTER_MILLIS));
      case PublishMessages.MessageOutcome.BatchClosed() ->
          Result.rejected(new Rejection.BatchClosed());
      case PublishMessages.MessageOutcome.TooDeep() -> Result.rejected(TOO_DEEP);
      case PublishMessages.MessageOutcome.TooManyTenants() -> Result.rejected(tooManyTenants());
    };
  }

  Rejection tooManyTenants() {
    return new Rejection.ResourceExhausted(
        "tenant_bytes",
        "queue \"%s\" and its dead-letter queue have too many different tenants to accept a new one: the tenants of all queues are limited to %d bytes of memory"
            .formatted(queue.name(), tenantBytesMax),
        BACKLOG_RETRY_AFTER_MILLIS);
  }
}
