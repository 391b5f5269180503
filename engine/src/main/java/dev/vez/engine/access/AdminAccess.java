package dev.vez.engine.access;

import dev.vez.domain.access.Permissions;
import dev.vez.engine.admission.KeyedOperationLimit;
import dev.vez.ports.api.Caller;
import dev.vez.ports.api.RequiredRole;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.Clock;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs authorized admin calls so that no client can delay the others for long: each client runs
 * only a few calls at once, and the rest wait. Callers without an API key are indistinguishable, so
 * they never wait here.
 */
final class AdminAccess {

  /**
   * Concurrent calls per client. A single call may read megabytes of messages or compile scripts.
   */
  private static final int CALLS_MAX = 4;

  /**
   * A call that has waited for longer never starts. Its caller may have given up and sent a newer
   * one to another node, which the old one must not overwrite.
   */
  private static final long WAIT_MAX_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final Rejection TOO_LATE =
      new Rejection.ResourceExhausted(
          "admin_calls", "timed out waiting for this client's earlier admin calls", 1_000);

  private final AccessControl access;
  private final Supplier<CompletionStage<Result<Done>>> barrier;
  private final Clock clock;
  private final KeyedOperationLimit<String> calls = new KeyedOperationLimit<>(CALLS_MAX);

  /**
   * @param barrier see {@link AccessControl#confirmed}
   */
  AdminAccess(AccessControl access, Supplier<CompletionStage<Result<Done>>> barrier, Clock clock) {
    this.barrier = barrier;
    this.access = access;
    this.clock = clock;
  }

  /**
   * Returns a check of a call that may contain a script, which not every admin may write.
   *
   * @param check returns the missing permission for the rest of the call, or null
   */
  Function<Permissions, @Nullable Rejection> withScript(
      boolean hasScript, Function<Permissions, @Nullable Rejection> check) {
    return permissions -> {
      Rejection refusal = check.apply(permissions);
      return refusal == null && hasScript ? checkAuthor(permissions) : refusal;
    };
  }

  private @Nullable Rejection checkAuthor(Permissions permissions) {
    RequiredRole authors = access.scriptAuthors();
    return authors.check(permissions) == null
        ? null
        : new Rejection.PermissionDenied(
            "only %s may write scripts (auth.scripts)"
                .formatted(
                    authors == RequiredRole.SUPERADMIN ? "superadmins" : "admins of all queues"));
  }

  /**
   * Runs a call, now or later.
   *
   * @param check as in {@link AccessControl#ifPermitted}
   */
  <T> CompletionStage<Result<T>> run(
      Caller caller,
      Function<Permissions, @Nullable Rejection> check,
      Supplier<CompletionStage<Result<T>>> call) {
    String client = caller.shareId();
    if (client.isEmpty()) {
      return lasting(caller, check, call);
    }
    long sinceNanos = clock.monotonicNanos();
    return calls.run(
        client,
        () ->
            clock.monotonicNanos() - sinceNanos > WAIT_MAX_NANOS
                ? Result.completed(TOO_LATE)
                : lasting(caller, check, call));
  }

  /**
   * Runs a call that may take hours but does little work at a time. Such a call is never queued.
   */
  <T> CompletionStage<Result<T>> lasting(
      Caller caller,
      Function<Permissions, @Nullable Rejection> check,
      Supplier<CompletionStage<Result<T>>> call) {
    return access.confirmed(caller, () -> AccessControl.ifPermitted(caller, check, call), barrier);
  }
}
