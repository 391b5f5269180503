package dev.vez.adapters.http.sqs;

import com.google.protobuf.Any;
import com.google.rpc.ErrorInfo;
import dev.vez.protos.vez.v1.ErrorReason;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;

/**
 * An SQS API error. The SDKs map its name to their own exception class, and retry on throttling or
 * a status of 500 or above.
 */
final class SqsError extends RuntimeException {

  private static final long serialVersionUID = 1;
  private static final String OLD_PREFIX = "AWS.SimpleQueueService.";

  private final int httpStatus;
  private final String name;
  private final String oldName;

  private SqsError(int httpStatus, String name, String oldName, String message) {
    super(message);
    this.httpStatus = httpStatus;
    this.name = name;
    this.oldName = oldName;
  }

  /**
   * An error in the request.
   *
   * @param name its name in the JSON protocol
   */
  static SqsError of(String name, String message) {
    return new SqsError(400, name, name, message);
  }

  /** As {@link #of}, but the query protocol has a prefix for the name. */
  static SqsError prefixed(String name, String message) {
    return new SqsError(400, name, OLD_PREFIX + name, message);
  }

  static SqsError invalid(String message) {
    return of("InvalidParameterValue", message);
  }

  static SqsError unsupported(String what) {
    return prefixed("UnsupportedOperation", "Vez does not support " + what);
  }

  static SqsError noQueue() {
    return new SqsError(
        400,
        "QueueDoesNotExist",
        OLD_PREFIX + "NonExistentQueue",
        "The specified queue does not exist.");
  }

  /** A queue with this name already exists, but with a different value for the attribute. */
  static SqsError queueExists(String attribute) {
    return new SqsError(
        400,
        "QueueNameExists",
        "QueueAlreadyExists",
        "A queue already exists with the same name and a different value for attribute "
            + attribute);
  }

  static SqsError purgeInProgress() {
    String name = "PurgeQueueInProgress";
    return new SqsError(
        403, name, OLD_PREFIX + name, "Another purge of this queue is running. Try again later.");
  }

  /** The queue whose ARN is this parameter does not exist. */
  static SqsError noResource(String parameter) {
    String name = "ResourceNotFoundException";
    return new SqsError(404, name, name, "The queue in " + parameter + " does not exist.");
  }

  /** Converts the failure of a call. */
  static SqsError of(StatusRuntimeException failure) {
    Status status = failure.getStatus();
    String message = String.valueOf(status.getDescription());
    return switch (status.getCode()) {
      case NOT_FOUND -> noQueue();
      case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE -> invalid(message);
      case UNAUTHENTICATED ->
          new SqsError(
              403,
              "InvalidClientTokenId",
              "InvalidClientTokenId",
              "The session token of the AWS credentials must be a valid API key.");
      case PERMISSION_DENIED -> new SqsError(403, "AccessDenied", "AccessDenied", message);
      case RESOURCE_EXHAUSTED ->
          isPermanent(failure) ? of("OverLimit", message) : of("RequestThrottled", message);
      case UNAVAILABLE, CANCELLED, DEADLINE_EXCEEDED ->
          new SqsError(503, "ServiceUnavailable", "ServiceUnavailable", message);
      default -> new SqsError(500, "InternalFailure", "InternalFailure", message);
    };
  }

  /** The SDKs would retry a throttled request, although only an operator can allow more groups. */
  private static boolean isPermanent(StatusRuntimeException failure) {
    ErrorInfo tooManyGroups =
        ErrorInfo.newBuilder()
            .setReason(ErrorReason.TOO_MANY_GROUPS.name())
            .setDomain("vez.dev")
            .build();
    return StatusProto.fromStatusAndTrailers(failure.getStatus(), failure.getTrailers())
        .getDetailsList()
        .contains(Any.pack(tooManyGroups));
  }

  int httpStatus() {
    return httpStatus;
  }

  /** Returns the name in the JSON protocol. */
  String name() {
    return name;
  }

  /** Returns the name in the query protocol, which newer SDKs expect as well. */
  String oldName() {
    return oldName;
  }

  /** Whether the client is at fault, so that a different request could succeed. */
  boolean isFaultOfClient() {
    return httpStatus < 500;
  }

  String text() {
    return String.valueOf(getMessage());
  }
}
