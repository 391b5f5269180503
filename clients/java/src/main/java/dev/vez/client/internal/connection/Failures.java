package dev.vez.client.internal.connection;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import dev.vez.protos.vez.v1.Failure;
import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Creates the client's failures, and interprets the broker's error reasons. */
public final class Failures {

  public static final String NOT_LEADER = "NOT_LEADER";
  public static final String WRONG_GROUP = "WRONG_GROUP";
  public static final String BACKLOG_FULL = "TENANT_BACKLOG_FULL";
  public static final String OUTCOME_UNKNOWN = "OUTCOME_UNKNOWN";

  private static final Metadata.Key<com.google.rpc.Status> DETAILS =
      Metadata.Key.of(
          "grpc-status-details-bin",
          ProtoUtils.metadataMarshaller(com.google.rpc.Status.getDefaultInstance()));

  private Failures() {}

  /** Whether another node may accept a call that ended with these trailers. */
  static boolean requiresFailover(Metadata trailers) {
    return requiresFailover(of(Status.UNKNOWN, trailers).reason());
  }

  static boolean requiresFailover(String reason) {
    return reason.equals(NOT_LEADER) || reason.equals("DRAINING");
  }

  /** Converts the failure of one message or request of a stream. */
  public static CallException of(Failure failure) {
    return new CallException(
        Status.fromCodeValue(failure.getCode()).getCode(),
        failure.getMessage(),
        failure.getReason(),
        failure.getRetryable(),
        failure.getRetryAfterMs() > 0
            ? Optional.of(Duration.ofMillis(failure.getRetryAfterMs()))
            : Optional.empty(),
        null);
  }

  /** Converts the status with which a call has ended. */
  public static CallException of(Status status, @Nullable Metadata trailers) {
    if (status.getCause() instanceof CallException thrownByListener) {
      return thrownByListener;
    }
    ErrorInfo info = ErrorInfo.getDefaultInstance();
    Optional<Duration> retryAfter = Optional.empty();
    try {
      com.google.rpc.Status details = trailers == null ? null : trailers.get(DETAILS);
      for (Any detail : details == null ? List.<Any>of() : details.getDetailsList()) {
        if (detail.is(ErrorInfo.class)) {
          info = detail.unpack(ErrorInfo.class);
        } else if (detail.is(RetryInfo.class)) {
          var delay = detail.unpack(RetryInfo.class).getRetryDelay();
          retryAfter =
              Optional.of(Duration.ofSeconds(delay.getSeconds(), delay.getNanos()))
                  .filter(advice -> advice.compareTo(Duration.ZERO) > 0);
        }
      }
    } catch (InvalidProtocolBufferException
        | IllegalArgumentException
        | ArithmeticException malformed) {
      // The status code and text are still usable.
    }
    Status.Code code =
        status.isOk() || isBroken(status) ? Status.Code.UNAVAILABLE : status.getCode();
    String description = status.isOk() ? "the node closed the stream" : status.getDescription();
    if (description != null
        && status.getCause() instanceof IOException cause
        && cause.getMessage() != null) {
      description += ": " + cause.getMessage(); // Otherwise, it says only "io exception".
    }
    return new CallException(
        code,
        description == null ? status.getCode().name() : description,
        info.getReason(),
        info.getMetadataOrDefault("retryable", "").equals("true"),
        retryAfter,
        status.asRuntimeException(trailers));
  }

  /**
   * Whether the transport has ended the call. Depending on the moment, a broker or proxy that stops
   * causes UNKNOWN, CANCELLED or INTERNAL, and gRPC marks a reset only in the description.
   */
  private static boolean isBroken(Status status) {
    return (status.getCode() == Status.Code.UNKNOWN
            && status.getCause() instanceof ClosedChannelException)
        || String.valueOf(status.getDescription()).startsWith("RST_STREAM");
  }

  static CallException unreachable(Channel channel, Throwable cause) {
    return of(
        Status.Code.UNAVAILABLE, "no broker is responding at " + channel.authority(), "", cause);
  }

  /**
   * Returns a failure with the reason OUTCOME_UNKNOWN: the request may or may not have been
   * executed.
   */
  public static CallException unknown(String why, @Nullable Throwable cause) {
    return of(
        Status.Code.UNAVAILABLE,
        "outcome unknown; the request may have been executed: " + why,
        OUTCOME_UNKNOWN,
        cause);
  }

  /** Returns the failure of a message that was certainly not accepted before its timeout. */
  public static CallException timedOut(Duration timeout, @Nullable Throwable last) {
    return of(
        Status.Code.DEADLINE_EXCEEDED,
        "not accepted within "
            + timeout.toMillis()
            + " ms"
            + (last == null ? "" : ": " + last.getMessage()),
        "",
        last);
  }

  /** Returns the failure of a message that does not fit into the buffer of a stalled group. */
  public static CallException groupStalled(@Nullable CallException last) {
    return of(
        Status.Code.UNAVAILABLE,
        "not sent: the queue's group accepts no messages and its buffer is full"
            + (last == null ? "" : ": " + last.getMessage()),
        "",
        last);
  }

  /**
   * Returns the failure for a response that breaks the protocol. If the listener of a stream throws
   * it, gRPC cancels the stream, and {@link #of(Status, Metadata)} returns it.
   */
  public static CallException invalidResponse(String what) {
    String text = "the broker sent an invalid response (" + what + "). Check its version";
    return of(Status.Code.INTERNAL, text, "", null);
  }

  /** Returns the failure of a worker that should be restarted. */
  public static CallException aborted(String text, String reason) {
    return of(Status.Code.ABORTED, text, reason, null);
  }

  /** Returns the failure of a message that the broker cannot accept. */
  public static CallException invalid(String problem) {
    return of(Status.Code.INVALID_ARGUMENT, problem, "INVALID_ARGUMENT", null);
  }

  private static CallException of(
      Status.Code code, String text, String reason, @Nullable Throwable cause) {
    return new CallException(code, text, reason, false, Optional.empty(), cause);
  }
}
