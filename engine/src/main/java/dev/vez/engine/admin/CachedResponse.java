package dev.vez.engine.admin;

import dev.vez.ports.result.Result;
import java.util.concurrent.CompletableFuture;

/**
 * A briefly cached answer that callers share, so that it is computed only once. The answer may not
 * be complete yet.
 *
 * @param untilNanos monotonic time at which the answer expires
 */
record CachedResponse<T>(long untilNanos, CompletableFuture<Result<T>> answer) {

  boolean isReusable(long nowNanos) {
    return nowNanos - untilNanos < 0
        && !answer.isCompletedExceptionally()
        && !(answer.getNow(null) instanceof Result.Rejected<T>);
  }
}
