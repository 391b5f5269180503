package dev.vez.adapters.grpc.codec;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import dev.vez.adapters.grpc.codec.ParsedRequest.Understood;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.OnConflict;
import dev.vez.domain.message.Recurrence;
import dev.vez.domain.message.RetryKey;
import dev.vez.ports.api.PublishInput;
import dev.vez.ports.api.PublishSequence;
import dev.vez.ports.api.PublishedMessage;
import dev.vez.ports.delivery.MessageContent;
import dev.vez.ports.delivery.PublishOptions;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.protos.vez.v1.DeclareSchedulesRequest;
import dev.vez.protos.vez.v1.Failure;
import dev.vez.protos.vez.v1.NewMessage;
import dev.vez.protos.vez.v1.PublishRequest;
import dev.vez.protos.vez.v1.PublishResponse;
import dev.vez.protos.vez.v1.PublishResult;
import dev.vez.protos.vez.v1.PublishStatus;
import dev.vez.protos.vez.v1.Repeat;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts publish requests and responses between protobuf and the API port's types. */
public final class PublishCodec {

  private PublishCodec() {}

  /**
   * Converts a request.
   *
   * @param origin number of the connection
   * @param stream the stream that carried the request, null for a unary call
   */
  public static PublishInput input(
      Understood<PublishRequest> arrived, long origin, @Nullable PublishSequence stream) {
    PublishRequest request = arrived.request();
    List<PublishInput.Message> messages = new ArrayList<>(request.getMessagesCount());
    Iterator<Bytes> encoded =
        fields(arrived.encoded(), PublishRequest.MESSAGES_FIELD_NUMBER).iterator();
    for (NewMessage message : request.getMessagesList()) {
      Bytes bytes = encoded.next();
      String unknown = arrived.hasUnknownOption() ? RequestElements.unknownOptionIn(bytes) : null;
      messages.add(
          new PublishInput.Message(
              content(message, bytes), message.getIdempotencyKey(), options(message, unknown)));
    }
    PublishInput input = new PublishInput(request.getQueue(), messages, origin, stream);
    var retry = request.getRetry();
    return request.hasRetry()
        ? input.with(
            new RetryKey(
                retry.getKey(), WireTypes.count(retry.getWindowMs()), retry.getPositionsList()))
        : input;
  }

  /**
   * Converts a declaration. Equal schedules get equal bytes, in whichever order a client has
   * encoded their headers.
   */
  public static PublishInput declaration(Understood<DeclareSchedulesRequest> arrived, long origin) {
    DeclareSchedulesRequest request = arrived.request();
    Iterator<Bytes> encoded =
        fields(arrived.encoded(), DeclareSchedulesRequest.SCHEDULES_FIELD_NUMBER).iterator();
    List<PublishInput.Message> messages = new ArrayList<>();
    for (NewMessage message : request.getSchedulesList()) {
      messages.add(
          new PublishInput.Message(
              canonicalContent(encoded.next()),
              message.getIdempotencyKey(),
              options(message, /* unsupported= */ null)));
    }
    return new PublishInput(request.getQueue(), messages, origin, /* stream= */ null);
  }

  /** Returns the content of a message. Only a schedule is encoded again. */
  static MessageContent content(NewMessage message, Bytes encoded) {
    return message.hasRepeat() ? canonicalContent(encoded) : MessageContent.ofRequest(encoded);
  }

  /** Sorts fields, headers and limits, because a schedule with other bytes counts as changed. */
  private static MessageContent canonicalContent(Bytes sent) {
    try {
      // Parsed again, because the request was parsed without the fields that only clients know.
      NewMessage message = NewMessage.parser().parseFrom(sent.array(), sent.offset(), sent.size());
      byte[] encoded = new byte[message.getSerializedSize()];
      CodedOutputStream out = CodedOutputStream.newInstance(encoded);
      out.useDeterministicSerialization();
      message.writeTo(out);
      return MessageContent.ofRequest(Bytes.wrap(encoded));
    } catch (IOException impossible) {
      throw new UncheckedIOException(
          impossible); // The message is valid, and the array has its size.
    }
  }

  static PublishOptions options(NewMessage message, @Nullable String unsupported) {
    PublishOptions options =
        new PublishOptions(
            message.hasDelayMs() ? WireTypes.count(message.getDelayMs()) : PublishOptions.UNSET,
            message.hasTtlMs() ? WireTypes.count(message.getTtlMs()) : PublishOptions.UNSET,
            message.getUniqueKey(),
            WireTypes.count(message.getMaxDelayMs()),
            WireTypes.count(message.getKeepMs()),
            message.hasRepeat() ? recurrence(message.getRepeat()) : null,
            message.hasBatch() ? BatchCodec.key(message.getBatch()) : null,
            WireTypes.count(message.getBatchTimeoutMs()),
            switch (message.getOnConflict()) {
              case ON_CONFLICT_FAIL -> OnConflict.FAIL;
              case ON_CONFLICT_SKIP -> OnConflict.SKIP;
              case ON_CONFLICT_REPLACE -> OnConflict.REPLACE;
              case UNRECOGNIZED -> null;
            },
            message.getHandle(),
            unsupported);
    return options.equals(PublishOptions.NONE) ? PublishOptions.NONE : options;
  }

  private static Recurrence recurrence(Repeat repeat) {
    return new Recurrence(WireTypes.count(repeat.getEveryMs()), repeat.getCron(), repeat.getZone())
        .withJitter(WireTypes.count(repeat.getJitterMs()))
        .withCatchUp(WireTypes.count(repeat.getCatchUpMs()));
  }

  /**
   * Finds the nested messages of a parsed request, without copying them.
   *
   * @param path the number of a field, the number of a field within it, and so on
   */
  static List<Bytes> fields(Bytes request, int... path) {
    List<Bytes> found = new ArrayList<>();
    try {
      collect(request, path, 0, found);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible); // The request was already parsed.
    }
    return found;
  }

  private static void collect(Bytes message, int[] path, int depth, List<Bytes> found)
      throws IOException {
    if (depth == path.length) {
      found.add(message);
      return;
    }
    CodedInputStream in =
        CodedInputStream.newInstance(message.array(), message.offset(), message.size());
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      if (tag == (path[depth] << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED)) {
        int length = in.readRawVarint32();
        int start = message.offset() + in.getTotalBytesRead();
        in.skipRawBytes(length);
        collect(Bytes.wrap(message.array(), start, length), path, depth + 1, found);
      } else {
        in.skipField(tag);
      }
    }
  }

  public static PublishResponse response(
      long sequence, Result<List<Result<PublishedMessage>>> result) {
    PublishResponse.Builder response = PublishResponse.newBuilder().setSequence(sequence);
    switch (result) {
      case Result.Rejected<List<Result<PublishedMessage>>>(var reason) ->
          response.setFailure(failure(reason));
      case Result.Accepted<List<Result<PublishedMessage>>>(var results) -> {
        for (Result<PublishedMessage> each : results) {
          response.addResults(result(each));
        }
      }
    }
    return response.build();
  }

  private static PublishResult result(Result<PublishedMessage> result) {
    return switch (result) {
      case Result.Accepted<PublishedMessage>(var message) ->
          PublishResult.newBuilder()
              .setMessageId(message.id().toString())
              .setStatus(
                  switch (message.status()) {
                    case CREATED -> PublishStatus.PUBLISH_STATUS_CREATED;
                    case DUPLICATE -> PublishStatus.PUBLISH_STATUS_DUPLICATE;
                    case SKIPPED -> PublishStatus.PUBLISH_STATUS_SKIPPED;
                    case REPLACED -> PublishStatus.PUBLISH_STATUS_REPLACED;
                  })
              .setUniqueKey(message.uniqueKey())
              .setHasHandle(message.hasHandle())
              .build();
      case Result.Rejected<PublishedMessage>(var reason) ->
          PublishResult.newBuilder().setFailure(failure(reason)).build();
    };
  }

  static Failure failure(Rejection reason) {
    RejectionDetails details = RejectionDetails.of(reason);
    return Failure.newBuilder()
        .setCode(details.code().value())
        .setReason(details.reason().name())
        .setMessage(details.text())
        .setRetryAfterMs(details.retryAfterMillis())
        .setLeaderAddress(details.leaderAddress())
        .setRetryable(details.isRetryable())
        .build();
  }
}
