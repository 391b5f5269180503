package dev.vez.client;

import dev.vez.client.internal.connection.CallException;
import dev.vez.client.internal.connection.Failures;
import io.grpc.Status;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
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

  VezException(CallException failure) {
    super(
        failure.getMessage(),
        failure.getCause() instanceof CallException cause ? from(cause) : failure.getCause());
    this.code = Code.valueOf(failure.code().name());
    this.reason = failure.reason();
    this.retryAfter = failure.retryAfter().orElse(null);
  }

  /** Converts the failure of a call that was made over {@link VezClient#unwrap}. */
  public static VezException of(Throwable failure) {
    Status status = Status.fromThrowable(failure);
    return status.getCause() instanceof VezException known
        ? known
        : from(Failures.of(status, Status.trailersFromThrowable(failure)));
  }

  static VezException from(CallException failure) {
    return failure.reason().equals("UNIQUE_KEY_CONFLICT")
        ? new UniqueKeyConflictException(failure)
        : new VezException(failure);
  }

  static VezException invalid(String problem) {
    return from(Failures.invalid(problem));
  }

  static VezException invalidResponse(String what) {
    return from(Failures.invalidResponse(what));
  }

  /** Returns a stage that fails with a {@code VezException} in place of the internal exception. */
  static <T> CompletableFuture<T> translate(CompletableFuture<T> stage) {
    return stage.exceptionallyCompose(
        failure -> {
          Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
          return CompletableFuture.failedFuture(
              cause instanceof CallException call ? from(call) : failure);
        });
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
