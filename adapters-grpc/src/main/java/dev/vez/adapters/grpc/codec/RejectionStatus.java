package dev.vez.adapters.grpc.codec;

import com.google.protobuf.Any;
import com.google.protobuf.Duration;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.BadRequest;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import dev.vez.ports.result.Rejection;
import io.grpc.Metadata;
import io.grpc.protobuf.ProtoUtils;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Converts rejections to gRPC errors: a status, its details, and a trailer with the leader's
 * address.
 */
public final class RejectionStatus {

  /** Domain of all reasons in {@code ErrorInfo} details. */
  static final String DOMAIN = "vez.dev";

  /** Trailer with the leader's address for clients, as {@code host:port}. */
  static final Metadata.Key<String> LEADER_ADDRESS =
      Metadata.Key.of("x-fila-leader-addr", Metadata.ASCII_STRING_MARSHALLER);

  private static final Metadata.Key<com.google.rpc.Status> DETAILS =
      Metadata.Key.of(
          "grpc-status-details-bin",
          ProtoUtils.metadataMarshaller(com.google.rpc.Status.getDefaultInstance()));

  private RejectionStatus() {}

  public static CallFailure of(Rejection rejection) {
    RejectionDetails described = RejectionDetails.of(rejection);
    com.google.rpc.Status.Builder details =
        com.google.rpc.Status.newBuilder()
            .setCode(described.code().value())
            .setMessage(described.text())
            .addDetails(
                Any.pack(
                    ErrorInfo.newBuilder()
                        .setReason(described.reason().name())
                        .setDomain(DOMAIN)
                        .putAllMetadata(
                            described.isRetryable() ? Map.of("retryable", "true") : Map.of())
                        .build()));
    if (rejection instanceof Rejection.InvalidArgument(var field, var problem)) {
      details.addDetails(badRequest(field, problem));
    }
    if (described.retryAfterMillis() > 0) {
      details.addDetails(retryAfter(described.retryAfterMillis()));
    }
    Metadata trailers = new Metadata();
    trailers.put(DETAILS, details.build());
    if (!described.leaderAddress().isEmpty()) {
      trailers.put(LEADER_ADDRESS, described.leaderAddress());
    }
    return new CallFailure(described.code().toStatus().withDescription(described.text()), trailers);
  }

  /** Returns the reason of a failed call, empty if its trailers contain none. */
  public static String reasonOf(Metadata trailers) {
    com.google.rpc.Status details = trailers.get(DETAILS);
    if (details != null) {
      for (Any detail : details.getDetailsList()) {
        if (detail.is(ErrorInfo.class)) {
          try {
            return detail.unpack(ErrorInfo.class).getReason();
          } catch (InvalidProtocolBufferException unreadable) {
            return "";
          }
        }
      }
    }
    return "";
  }

  /** Returns the address of the leader in the trailers of a rejected call, empty if unknown. */
  public static String leaderOf(Metadata trailers) {
    @Nullable String address = trailers.get(LEADER_ADDRESS);
    return address == null ? "" : address;
  }

  private static Any retryAfter(long millis) {
    Duration delay =
        Duration.newBuilder()
            .setSeconds(millis / 1_000)
            .setNanos(Math.toIntExact(millis % 1_000 * 1_000_000))
            .build();
    return Any.pack(RetryInfo.newBuilder().setRetryDelay(delay).build());
  }

  private static Any badRequest(String field, String problem) {
    return Any.pack(
        BadRequest.newBuilder()
            .addFieldViolations(
                BadRequest.FieldViolation.newBuilder()
                    .setField(StatusText.of(field))
                    .setDescription(StatusText.of(problem)))
            .build());
  }
}
