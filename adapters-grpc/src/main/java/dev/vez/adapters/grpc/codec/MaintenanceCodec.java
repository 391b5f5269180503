package dev.vez.adapters.grpc.codec;

import dev.vez.domain.message.DelayedKind;
import dev.vez.domain.message.ErrorPattern;
import dev.vez.domain.message.FailedAttempt;
import dev.vez.domain.message.MessageTraits;
import dev.vez.domain.message.RowKind;
import dev.vez.domain.queue.stats.MessageView;
import dev.vez.domain.record.JobDetails;
import dev.vez.ports.api.EraseTenantUseCase;
import dev.vez.ports.api.Peek;
import dev.vez.ports.api.PeekedMessages;
import dev.vez.ports.api.PeekedMessages.PeekedMessage;
import dev.vez.ports.api.ScriptPreview;
import dev.vez.ports.api.UnfinishedMembers;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.protos.vez.v1.EraseTenantResponse;
import dev.vez.protos.vez.v1.ListBatchMembersResponse;
import dev.vez.protos.vez.v1.MessageMetadata;
import dev.vez.protos.vez.v1.MessageState;
import dev.vez.protos.vez.v1.MessageTimestamps;
import dev.vez.protos.vez.v1.PeekMessagesRequest;
import dev.vez.protos.vez.v1.PeekMessagesResponse;
import dev.vez.protos.vez.v1.PreviewScriptResponse;
import dev.vez.protos.vez.v1.Scheduling;
import java.util.Collections;
import org.jspecify.annotations.Nullable;

/** Converts requests that repair live queues, and their responses. */
public final class MaintenanceCodec {

  private MaintenanceCodec() {}

  public static Peek peek(PeekMessagesRequest request) {
    return new Peek(
        request.getQueue(),
        state(request.getState()),
        request.hasTenant() ? request.getTenant() : null,
        request.getUniqueKey(),
        request.getPageToken(),
        Integer.toUnsignedLong(request.getLimit()),
        request.getPayloads(),
        request.getPlace(),
        request.getLane(),
        switch (request.getState()) {
          case MESSAGE_STATE_SCHEDULED -> DelayedKind.SCHEDULED;
          case MESSAGE_STATE_RETRYING -> DelayedKind.RETRYING;
          case MESSAGE_STATE_WAITING_FOR_BATCH -> DelayedKind.FOLLOW_UP;
          case MESSAGE_STATE_RECURRING -> DelayedKind.SCHEDULE;
          default -> null;
        });
  }

  private static dev.vez.domain.message.@Nullable MessageState state(MessageState state) {
    return switch (state) {
      case MESSAGE_STATE_PENDING -> dev.vez.domain.message.MessageState.PENDING;
      case MESSAGE_STATE_RUNNING -> dev.vez.domain.message.MessageState.LEASED;
      case MESSAGE_STATE_SCHEDULED,
          MESSAGE_STATE_RETRYING,
          MESSAGE_STATE_WAITING_FOR_BATCH,
          MESSAGE_STATE_RECURRING ->
          dev.vez.domain.message.MessageState.DELAYED;
      case MESSAGE_STATE_UNSPECIFIED, UNRECOGNIZED -> null;
    };
  }

  /** Converts a page. The engine may also return messages in other states, which this omits. */
  public static PeekMessagesResponse peeked(PeekedMessages page, MessageState wanted) {
    PeekMessagesResponse.Builder response =
        PeekMessagesResponse.newBuilder().setNextPageToken(page.nextPageToken());
    page.messages().stream()
        .map(MaintenanceCodec::peeked)
        .filter(each -> state(wanted) == null || each.getState() == wanted)
        .forEach(response::addMessages);
    return response.build();
  }

  private static dev.vez.protos.vez.v1.PeekedMessage peeked(PeekedMessage peeked) {
    dev.vez.domain.message.MessageMetadata message = peeked.message();
    dev.vez.protos.vez.v1.PeekedMessage.Builder encoded =
        dev.vez.protos.vez.v1.PeekedMessage.newBuilder()
            .setMessage(
                WireTypes.message(peeked.content())
                    .setId(message.id().toString())
                    .setMetadata(
                        MessageMetadata.newBuilder()
                            .setTenant(peeked.tenant())
                            .setLane(message.lane().name())
                            .setWeight(message.weight())
                            .addAllSharedLimits(message.sharedLimits())
                            .setAttempts(message.attempts()))
                    .setTimestamps(
                        MessageTimestamps.newBuilder()
                            .setPublishedAt(WireTypes.timestamp(message.publishedAtMillis()))))
            .setPayloadBytes(peeked.payloadBytes())
            .setDeclines(message.setbacks().declines())
            .setLosses(message.setbacks().losses());
    encoded.setState(stateOf(peeked.state(), message.isRetry()));
    boolean isClosedBatch = peeked.details() instanceof JobDetails.Batch batch && batch.isClosed();
    if (peeked.state() != dev.vez.domain.message.MessageState.PENDING
        && !peeked.links().isBlocked()
        && !isClosedBatch) {
      encoded.setRemainingMs(peeked.remainingMillis());
    }
    addDetails(peeked.details(), encoded);
    addLinks(peeked, encoded.setIdleMs(peeked.idleMillis()));
    encoded.setUniqueKey(message.traits().uniqueKey()).setPlace(peeked.place());
    FailedAttempt failure = peeked.failure();
    if (failure != null) {
      encoded
          .setError(failure.description())
          .setErrorPattern(ErrorPattern.of(failure.description()))
          .setStackTrace(failure.stackTrace());
    }
    if (peeked.expiresInMillis() >= 0) {
      encoded.setExpiresInMs(peeked.expiresInMillis());
    }
    PeekedMessages.Holder holder = peeked.holder();
    if (holder != null) {
      encoded.setWorker(
          MonitoringResponses.worker(holder.consumer()).setRunningMs(holder.leasedForMillis()));
    }
    return encoded.build();
  }

  private static MessageState stateOf(dev.vez.domain.message.MessageState state, boolean isRetry) {
    return switch (state) {
      case PENDING -> MessageState.MESSAGE_STATE_PENDING;
      case LEASED -> MessageState.MESSAGE_STATE_RUNNING;
      case DELAYED ->
          isRetry ? MessageState.MESSAGE_STATE_RETRYING : MessageState.MESSAGE_STATE_SCHEDULED;
    };
  }

  private static void addLinks(
      PeekedMessage peeked, dev.vez.protos.vez.v1.PeekedMessage.Builder encoded) {
    PeekedMessages.Links links = peeked.links();
    encoded.setKeyTenant(links.keyTenant()).setRunPlace(links.runPlace());
    encoded.setBlocked(links.isBlocked()).setDeclared(peeked.message().traits().isDeclared());
    if (links.batch() != null) {
      encoded.setBatch(BatchCodec.ref(links.batch()));
    }
    MessageTraits.Run run = peeked.message().traits().run();
    if (run != null) {
      encoded.setRun(LookupCodec.run(run));
    }
  }

  private static void addDetails(
      JobDetails details, dev.vez.protos.vez.v1.PeekedMessage.Builder encoded) {
    switch (details) {
      case JobDetails.Progress(var progress) -> encoded.setProgress(WireTypes.shared(progress));
      case JobDetails.Batch batch ->
          encoded
              .setState(MessageState.MESSAGE_STATE_WAITING_FOR_BATCH)
              .setCounts(BatchCodec.counts(batch.reportedCounts()))
              .setClosed(batch.isClosed());
      case JobDetails.Schedule schedule ->
          encoded
              .setState(MessageState.MESSAGE_STATE_RECURRING)
              .setRepeat(LookupCodec.repeat(schedule.rule()))
              .setNextRunMs(schedule.nextRunMillis())
              .setLastRunMs(schedule.runs().lastMillis())
              .setSkippedRuns(schedule.runs().skipped())
              .setSkippedInRow(schedule.runs().skippedInRow())
              .setPaused(schedule.isPaused());
      case JobDetails.None _, JobDetails.Outcome _ -> {}
    }
  }

  public static ListBatchMembersResponse members(UnfinishedMembers found) {
    ListBatchMembersResponse.Builder response =
        ListBatchMembersResponse.newBuilder()
            .setUnfinished(found.total())
            .setTruncated(found.isTruncated());
    for (UnfinishedMembers.Member member : found.members()) {
      MessageView view = member.view();
      response
          .addMembersBuilder()
          .setQueue(member.queue())
          .setMessageId(view.message().id().toString())
          .setState(
              view.kind() == RowKind.FOLLOW_UP
                  ? MessageState.MESSAGE_STATE_WAITING_FOR_BATCH
                  : stateOf(view.state(), view.message().isRetry()))
          .setTenant(view.tenant())
          .setAttempts(view.message().attempts())
          .setPlace(member.place());
    }
    return response.build();
  }

  public static EraseTenantResponse erased(EraseTenantUseCase.Erased erased) {
    return EraseTenantResponse.newBuilder()
        .setMessages(erased.messages())
        .setApiKeys(erased.apiKeys())
        .setStillActive(!erased.isComplete())
        .build();
  }

  public static PreviewScriptResponse previews(ScriptPreview.Sample sample) {
    PreviewScriptResponse.Builder response =
        PreviewScriptResponse.newBuilder().setDepth(sample.depth());
    for (ScriptPreview preview : sample.previews()) {
      dev.vez.protos.vez.v1.ScriptPreview.Builder encoded =
          dev.vez.protos.vez.v1.ScriptPreview.newBuilder()
              .setMessageId(preview.message().toString())
              .setPresent(scheduling(preview.present()))
              .setError(StatusText.of(preview.error()));
      if (preview.next() != null) {
        encoded.setNext(scheduling(preview.next()));
      }
      response.addPreviews(encoded);
    }
    return response.build();
  }

  private static Scheduling scheduling(EnqueueHookOutput output) {
    return Scheduling.newBuilder()
        .setTenant(output.tenant())
        .setWeight(output.weight())
        .addAllSharedLimits(output.sharedLimits())
        .addAllAmounts(
            output.amounts().isEmpty()
                ? Collections.nCopies(output.sharedLimits().size(), 1)
                : output.amounts())
        .build();
  }
}
