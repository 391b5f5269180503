package dev.vez.adapters.grpc.codec;

import com.google.protobuf.ByteString;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.LimitAmount;
import dev.vez.domain.message.WorkReport;
import dev.vez.ports.delivery.SettleInput;
import dev.vez.ports.delivery.Settled;
import dev.vez.ports.delivery.Settlement;
import dev.vez.ports.delivery.Verdict;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Rejection.InvalidArgument;
import dev.vez.ports.result.Result;
import dev.vez.protos.vez.v1.Extend;
import dev.vez.protos.vez.v1.Nack;
import dev.vez.protos.vez.v1.NackResult;
import dev.vez.protos.vez.v1.NewMessage;
import dev.vez.protos.vez.v1.PublishRequest;
import dev.vez.protos.vez.v1.SettleFailure;
import dev.vez.protos.vez.v1.SettleRequest;
import dev.vez.protos.vez.v1.SettleResponse;
import dev.vez.protos.vez.v1.SettleStatus;
import dev.vez.protos.vez.v1.SubscribeRequest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Converts settle requests and responses between protobuf and the API port's types. */
public final class SettleCodec {

  /**
   * What a response needs to know about its request.
   *
   * @param firstNack index of the first nack among the settlements
   * @param nacks number of nacks
   */
  public record Outline(long sequence, int firstNack, int nacks) {

    public static Outline of(SettleRequest request) {
      return new Outline(request.getSequence(), request.getAcksCount(), request.getNacksCount());
    }
  }

  private SettleCodec() {}

  /**
   * Converts a request, or returns why it is invalid.
   *
   * @param encoded the received bytes; on a stream, the enclosing {@code SubscribeRequest}
   * @param isFromStream whether the request arrived on a stream
   */
  public static Result<SettleInput> input(
      String queue, SettleRequest request, Bytes encoded, boolean isFromStream) {
    List<Settlement> settlements = new ArrayList<>();
    for (ByteString token : request.getAcksList()) {
      LeasedMessage message = LeaseToken.parse(token);
      if (message == null) {
        return notALease("acks");
      }
      settlements.add(new Settlement.Ack(message));
    }
    for (Nack nack : request.getNacksList()) {
      LeasedMessage message = LeaseToken.parse(nack.getLeaseId());
      if (message == null) {
        return notALease("nacks.lease_id");
      }
      if (!isValid(nack.getUsedMap())) {
        return invalidAmounts("nacks.used");
      }
      settlements.add(
          new Settlement.Nack(
              message,
              nack.getError(),
              report(nack.hasWorkedMs(), nack.getWorkedMs(), nack.getUsedMap(), ByteString.EMPTY),
              verdict(nack),
              nack.getStackTrace(),
              nack.getAbandoned(),
              nack.getJobType(),
              nack.hasBackoffMs() ? WireTypes.count(nack.getBackoffMs()) : -1));
    }
    for (Extend extend : request.getExtendsList()) {
      LeasedMessage message = LeaseToken.parse(extend.getLeaseId());
      if (message == null) {
        return notALease("extends.lease_id");
      }
      settlements.add(
          new Settlement.Extend(
              message,
              WireTypes.count(extend.getDurationMs()),
              extend.getExact(),
              extend.hasProgress() ? Bytes.wrap(extend.getProgress().toByteArray()) : null));
    }
    Iterator<Bytes> published = published(request, encoded, isFromStream).iterator();
    for (dev.vez.protos.vez.v1.Done done : request.getDoneList()) {
      LeasedMessage message = LeaseToken.parse(done.getLeaseId());
      if (message == null) {
        return notALease("done.lease_id");
      }
      if (!isValid(done.getUsedMap())) {
        return invalidAmounts("done.used");
      }
      WorkReport report =
          report(done.hasWorkedMs(), done.getWorkedMs(), done.getUsedMap(), done.getResult());
      List<Settlement.AckAndPublish.Next> publish = new ArrayList<>();
      for (PublishRequest each : done.getPublishList()) {
        if (each.hasRetry()) {
          return Result.rejected(
              new InvalidArgument(
                  "done.publish.retry",
                  "must not be set, because an ack publishes its messages only once"));
        }
        for (NewMessage next : each.getMessagesList()) {
          Bytes bytes = published.next();
          publish.add(
              new Settlement.AckAndPublish.Next(
                  each.getQueue(),
                  PublishCodec.content(next, bytes),
                  next.getIdempotencyKey(),
                  PublishCodec.options(next, RequestElements.unknownOptionIn(bytes))));
        }
      }
      settlements.add(
          publish.isEmpty()
              ? new Settlement.Ack(message, report)
              : new Settlement.AckAndPublish(message, report, publish, /* denial= */ null));
    }
    for (ByteString token : request.getReleasesList()) {
      LeasedMessage message = LeaseToken.parse(token);
      if (message == null) {
        return notALease("releases");
      }
      settlements.add(new Settlement.Release(message));
    }
    return Result.accepted(new SettleInput(queue, settlements, isFromStream));
  }

  /** Returns the encoded messages that the acks publish, including unknown fields. */
  private static List<Bytes> published(SettleRequest request, Bytes encoded, boolean isFromStream) {
    if (request.getDoneList().stream().allMatch(done -> done.getPublishCount() == 0)) {
      return List.of();
    }
    int[] path = {
      SubscribeRequest.SETTLE_FIELD_NUMBER,
      SettleRequest.DONE_FIELD_NUMBER,
      dev.vez.protos.vez.v1.Done.PUBLISH_FIELD_NUMBER,
      PublishRequest.MESSAGES_FIELD_NUMBER
    };
    return PublishCodec.fields(
        encoded, Arrays.copyOfRange(path, isFromStream ? 0 : 1, path.length));
  }

  private static @Nullable Verdict verdict(Nack nack) {
    return switch (nack.getVerdictCase()) {
      case VERDICT_NOT_SET -> null;
      case RETRY_AFTER ->
          new Verdict.RetryAfter(
              WireTypes.count(nack.getRetryAfter().getDelayMs()),
              nack.getRetryAfter().getMinimum());
      case SNOOZE -> new Verdict.Snooze(WireTypes.count(nack.getSnooze().getDelayMs()));
      case DECLINE -> new Verdict.Decline(nack.getDecline().getUnknownType());
      case PERMANENT -> new Verdict.Permanent();
      case PAUSE ->
          new Verdict.Pause(
              WireTypes.count(nack.getPause().getDurationMs()),
              nack.getPause().getLimit(),
              nack.getPause().getMinimum());
    };
  }

  private static boolean isValid(Map<String, Long> used) {
    return used.size() <= WorkReport.USED_MAX
        && used.entrySet().stream()
            .allMatch(
                each ->
                    !each.getKey().isEmpty()
                        && each.getValue() >= 0
                        && each.getValue() <= LimitAmount.MAX);
  }

  private static Result<SettleInput> invalidAmounts(String field) {
    return Result.rejected(
        new InvalidArgument(
            field,
            "must have at most %d shared limits, with amounts from 0 to %d"
                .formatted(WorkReport.USED_MAX, LimitAmount.MAX)));
  }

  private static WorkReport report(
      boolean hasWorked, long workedMillis, Map<String, Long> used, ByteString result) {
    return !hasWorked && used.isEmpty() && result.isEmpty()
        ? WorkReport.NONE
        : new WorkReport(
            hasWorked ? WireTypes.count(workedMillis) : WorkReport.UNKNOWN,
            used.entrySet().stream()
                .map(each -> new LimitAmount(each.getKey(), each.getValue()))
                .toList(),
            Bytes.wrap(result.toByteArray()));
  }

  public static SettleResponse response(Outline request, Result<List<Result<Settled>>> result) {
    SettleResponse.Builder response = SettleResponse.newBuilder().setSequence(request.sequence());
    switch (result) {
      case Result.Rejected<List<Result<Settled>>>(var reason) ->
          response.setFailure(PublishCodec.failure(reason));
      case Result.Accepted<List<Result<Settled>>>(var results) -> {
        for (int i = 0; i < results.size(); i++) {
          add(results.get(i), i, response);
        }
        for (int i = 0; i < request.nacks(); i++) {
          response.addNackResults(
              results.get(request.firstNack() + i) instanceof Result.Accepted(var settled)
                  ? nackResult(settled)
                  : NackResult.NACK_RESULT_UNSPECIFIED);
        }
      }
    }
    return response.build();
  }

  private static NackResult nackResult(Settled settled) {
    return switch (settled) {
      case RETRYING -> NackResult.NACK_RESULT_RETRYING;
      case POSTPONED -> NackResult.NACK_RESULT_POSTPONED;
      case DEAD -> NackResult.NACK_RESULT_DEAD;
      case DROPPED -> NackResult.NACK_RESULT_DROPPED;
      case APPLIED, CANCELLED -> NackResult.NACK_RESULT_UNSPECIFIED;
    };
  }

  private static void add(Result<Settled> result, int at, SettleResponse.Builder response) {
    switch (result) {
      case Result.Accepted<Settled>(var settled) ->
          response.addResults(
              switch (settled) {
                case APPLIED, RETRYING, POSTPONED, DEAD, DROPPED ->
                    SettleStatus.SETTLE_STATUS_SETTLED;
                case CANCELLED -> SettleStatus.SETTLE_STATUS_CANCELLED;
              });
      case Result.Rejected<Settled>(Rejection.LeaseLost _) ->
          response.addResults(SettleStatus.SETTLE_STATUS_LEASE_LOST);
      case Result.Rejected<Settled>(Rejection.LeaseNotFound _) ->
          response.addResults(SettleStatus.SETTLE_STATUS_NOT_FOUND);
      case Result.Rejected<Settled>(var reason) ->
          response
              .addResults(SettleStatus.SETTLE_STATUS_FAILED)
              .addFailures(
                  SettleFailure.newBuilder().setIndex(at).setFailure(PublishCodec.failure(reason)));
    }
  }

  private static Result<SettleInput> notALease(String field) {
    return Result.rejected(
        new InvalidArgument(field, "is not a valid lease ID; use the ID from the delivery"));
  }
}
