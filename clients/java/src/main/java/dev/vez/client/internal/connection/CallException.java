package dev.vez.client.internal.connection;

import io.grpc.Status;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A call that failed, or whose outcome is unknown. Users get it as a {@code VezException}. */
public final class CallException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private final Status.Code code;
  private final String reason;
  private final boolean isRetryable;
  private final @Nullable Duration retryAfter;

  CallException(
      Status.Code code,
      String text,
      String reason,
      boolean isRetryable,
      Optional<Duration> retryAfter,
      @Nullable Throwable cause) {
    super(text, cause);
    this.code = code == Status.Code.OK ? Status.Code.UNKNOWN : code;
    this.reason = reason;
    this.isRetryable = isRetryable;
    this.retryAfter = retryAfter.orElse(null);
  }

  /** The status code, which is never OK. */
  public Status.Code code() {
    return code;
  }

  /** The broker's reason; empty if it gave none. */
  public String reason() {
    return reason;
  }

  /** Whether the broker says that it has not executed the request, and that a retry may succeed. */
  public boolean isRetryable() {
    return isRetryable;
  }

  /** The broker's advice on when to retry. */
  public Optional<Duration> retryAfter() {
    return Optional.ofNullable(retryAfter);
  }

  /** Whether the broker could not be reached. */
  boolean isUnreachable() {
    return code == Status.Code.UNAVAILABLE && reason.isEmpty();
  }
}
