package dev.vez.client;

import io.grpc.Status;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A call that failed, or whose outcome is unknown. */
public final class VezException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private final Status.Code code;
  private final String reason;
  private final @Nullable Duration retryAfter;

  VezException(
      Status.Code code,
      String text,
      String reason,
      Optional<Duration> retryAfter,
      @Nullable Throwable cause) {
    super(text, cause);
    this.code = code;
    this.reason = reason;
    this.retryAfter = retryAfter.orElse(null);
  }

  /** The gRPC status code, such as {@code NOT_FOUND}. */
  public Status.Code code() {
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
    return code == Status.Code.UNAVAILABLE && reason.isEmpty();
  }
}
