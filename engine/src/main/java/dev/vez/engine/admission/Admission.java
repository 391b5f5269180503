package dev.vez.engine.admission;

import dev.vez.ports.result.Rejection;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Whether this node accepts calls at all: not until it is ready, and not while it is stopping. */
public final class Admission {

  private static final Rejection NOT_READY = new Rejection.LeaderUnknown();

  private final AtomicReference<@Nullable Rejection> refusal = new AtomicReference<>(NOT_READY);

  /** Accepts calls from now on, unless already closed. */
  public void open() {
    refusal.compareAndSet(NOT_READY, null);
  }

  /** Rejects all further calls. Cannot be undone. */
  public void close(Rejection reason) {
    refusal.set(reason);
  }

  /** Why calls are rejected, null if they are accepted. */
  public @Nullable Rejection refusal() {
    return refusal.get();
  }
}
