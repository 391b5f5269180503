package dev.vez.engine.delivery;

import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Callers that wait until the state machine has completed an operation that takes many entries.
 *
 * @param <I> identifies the operation
 * @param <T> its result
 */
final class CompletionWaiters<I, T> {

  private final Map<I, CompletableFuture<Result<T>>> waiters = new ConcurrentHashMap<>();

  /** Why outcomes are currently unknown; null while this node is the leader. */
  private volatile @Nullable Rejection ceased;

  void resume() {
    ceased = null;
  }

  /** Completes with the result of an operation, or with the reason why it is unknown. */
  CompletableFuture<Result<T>> add(I id) {
    CompletableFuture<Result<T>> waiter =
        waiters.computeIfAbsent(id, _ -> new CompletableFuture<>());
    Rejection reason = ceased;
    if (reason != null) {
      report(id, Result.rejected(reason));
    }
    return waiter;
  }

  /** Notifies the callers that wait for an operation, if there are any. */
  void report(I id, Result<T> result) {
    CompletableFuture<Result<T>> waiter = waiters.remove(id);
    if (waiter != null) {
      waiter.complete(result);
    }
  }

  /**
   * Rejects all callers, and new ones until {@link #resume}. The operations themselves continue
   * under the next leader.
   */
  void stepDown(Rejection reason) {
    ceased = reason;
    waiters.keySet().forEach(id -> report(id, Result.rejected(reason)));
  }
}
