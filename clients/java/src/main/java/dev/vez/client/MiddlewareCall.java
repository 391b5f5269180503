package dev.vez.client;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * One call of a {@link Middleware}. Ensures that a job is only acked after its handler has
 * succeeded.
 */
final class MiddlewareCall implements Middleware.Next {

  private final Job job;
  private final JobHandler inner;
  private final AtomicBoolean isUsed = new AtomicBoolean();

  /** Completes with the failure of the inner handler, if any. */
  private final CompletableFuture<Optional<Throwable>> outcome = new CompletableFuture<>();

  private MiddlewareCall(Job job, JobHandler inner) {
    this.job = job;
    this.inner = inner;
  }

  /** Wraps a handler. The first middleware is the outermost. */
  static JobHandler chain(List<Middleware> all, JobHandler handler) {
    if (all.isEmpty()) {
      return handler;
    }
    JobHandler inner = chain(all.subList(1, all.size()), handler);
    return job -> new MiddlewareCall(job, inner).call(all.get(0));
  }

  private void call(Middleware middleware) throws Exception {
    Throwable failure;
    try {
      middleware.handle(job, this);
    } finally {
      failure =
          isUsed.getAndSet(true)
              ? outcome.join().orElse(null)
              : new IllegalStateException(
                  "middleware returned without calling next. To skip a job, throw a verdict");
    }
    if (failure instanceof Error error) {
      throw error;
    } else if (failure != null) {
      throw failure instanceof Exception exception ? exception : new ExecutionException(failure);
    }
  }

  @Override
  public void run() throws Exception {
    if (isUsed.getAndSet(true)) {
      throw new IllegalStateException("middleware must call next only once, and before it returns");
    }
    try {
      inner.handle(job);
      outcome.complete(Optional.empty());
    } catch (Throwable failure) {
      outcome.complete(Optional.of(failure));
      throw failure;
    }
  }
}
