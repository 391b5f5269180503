package dev.vez.client;

import io.grpc.Status;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A call that failed, or whose outcome is unknown. */
public sealed class VezException extends RuntimeException permits UniqueKeyConflictException {

  /** The kind of a failure. These are the status codes of gRPC. */
  public enum Code {
    /** The call was cancelled, for example by an interrupt. */
    CANCELLED,
    /** The broker has reported no other code. */
    UNKNOWN,
    /** An argument is invalid; the message names it. */
    INVALID_ARGUMENT,
    /** The timeout has ended. */
    DEADLINE_EXCEEDED,
    /** The queue or the job does not exist. */
    NOT_FOUND,
    /** What was to be created exists. */
    ALREADY_EXISTS,
    /** The API key lacks a permission. */
    PERMISSION_DENIED,
    /** A limit is reached. */
    RESOURCE_EXHAUSTED,
    /** The state of the queue does not allow the call. */
    FAILED_PRECONDITION,
    /** Another operation has interfered. */
    ABORTED,
    /** A position is out of range. */
    OUT_OF_RANGE,
    /** The broker does not know the call. */
    UNIMPLEMENTED,
    /** The broker has a defect. */
    INTERNAL,
    /** The broker cannot be reached, or the cluster has no leader. */
    UNAVAILABLE,
    /** Stored data is damaged. */
    DATA_LOSS,
    /** The API key is missing or invalid. */
    UNAUTHENTICATED
  }

  private static final long serialVersionUID = 1L;

  private final Code code;
  private final String reason;
  private final @Nullable Duration retryAfter;

  VezException(
      Status.Code code,
      String text,
      String reason,
      Optional<Duration> retryAfter,
      @Nullable Throwable cause) {
    super(text, cause);
    this.code = code == Status.Code.OK ? Code.UNKNOWN : Code.valueOf(code.name());
    this.reason = reason;
    this.retryAfter = retryAfter.orElse(null);
  }

  /** Converts the failure of a call that was made over {@link VezClient#unwrap}. */
  public static VezException of(Throwable failure) {
    return Failures.of(Status.fromThrowable(failure), Status.trailersFromThrowable(failure));
  }

  /** The kind of the failure. */
  public Code code() {
    return code;
  }

  /**
   * The broker's reason for the failure, such as {@code QUEUE_NOT_FOUND} or {@code
   * OUTCOME_UNKNOWN}. Empty if the broker gave none, for example because it could not be reached.
   */
  public String reason() {
    return reason;
  }

  /** How long to wait before repeating the call; empty if the broker gives no such advice. */
  public Optional<Duration> retryAfter() {
    return Optional.ofNullable(retryAfter);
  }

  /** Whether the broker could not be reached. */
  public boolean isUnreachable() {
    return code == Code.UNAVAILABLE && reason.isEmpty();
  }
}
