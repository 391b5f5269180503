package dev.vez.engine.admission;

import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Admits admin calls only while the node accepts calls, and counts the calls in progress. */
public final class AdminCalls {

  private final Admission admission;

  /** The number of open calls, plus one until {@link #close}. */
  private final AtomicInteger open = new AtomicInteger(1);

  private final CompletableFuture<Void> closed = new CompletableFuture<>();

  public AdminCalls(Admission admission) {
    this.admission = admission;
  }

  /** The work of an admitted call. It completes the answer, now or later. */
  @FunctionalInterface
  public interface Body<T> {
    void run(CompletableFuture<Result<T>> answer);
  }

  /** Runs a call, or rejects it if the node accepts no calls or the request has a problem. */
  public <T> CompletionStage<Result<T>> admit(@Nullable Rejection problem, Body<T> body) {
    // Counted before the check, so that close() cannot complete between the check and the body.
    open.incrementAndGet();
    Rejection refusal = admission.refusal();
    Rejection reason = refusal == null ? problem : refusal;
    if (reason != null) {
      leave();
      return Result.completed(reason);
    }
    CompletableFuture<Result<T>> answer = new CompletableFuture<>();
    CompletableFuture<Result<T>> reply = new CompletableFuture<>();
    try {
      body.run(answer);
    } catch (RuntimeException e) {
      leave();
      throw e;
    }
    var _ =
        answer.whenComplete(
            (result, failure) -> {
              // The caller gets its reply before the node may stop.
              if (failure == null) {
                reply.complete(result);
              } else {
                reply.completeExceptionally(failure);
              }
              leave();
            });
    return reply;
  }

  /**
   * Completes once all open calls are answered. Called after the node has stopped admitting calls.
   */
  public CompletionStage<Void> close() {
    leave();
    return closed;
  }

  private void leave() {
    if (open.decrementAndGet() == 0) {
      closed.complete(null);
    }
  }
}
