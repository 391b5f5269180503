package dev.vez.engine.cluster.routing;

import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.Clock;
import dev.vez.ports.runtime.Timers;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Holds calls while there is no ready leader, for as long as an election normally takes. Without
 * this, clients would either fail at every election, or retry all their calls against nodes that
 * are busy with the election. The transport limits the number of open calls, and therefore of held
 * calls.
 *
 * <p>All held calls are retried when this node learns of a leader, or when any call reaches one.
 * The first call is also retried periodically, in case this node missed the notification.
 */
public final class CallsAwaitingLeader {

  private static final long TRIAL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final Clock clock;
  private final Timers timers;
  private final Executor executor;
  private final long nanosMax;

  // All fields below are guarded by this object for writes.
  private final SequencedSet<Call<?>> held = new LinkedHashSet<>();
  private volatile boolean isAnyHeld;
  private boolean isWatched;
  private boolean isClosed;

  /**
   * @param executor runs calls that were held
   * @param millisMax maximum time that a call is held
   */
  public CallsAwaitingLeader(Clock clock, Timers timers, Executor executor, long millisMax) {
    this.clock = clock;
    this.timers = timers;
    this.executor = executor;
    this.nanosMax = TimeUnit.MILLISECONDS.toNanos(millisMax);
  }

  /**
   * Executes a call.
   *
   * @param isTooEarly whether a result means that nothing was executed and that a retry may succeed
   *     soon
   */
  <T> CompletionStage<Result<T>> execute(
      Predicate<Result<T>> isTooEarly, Supplier<CompletionStage<Result<T>>> attempt) {
    Call<T> call = new Call<>(clock.monotonicNanos() + nanosMax, isTooEarly, attempt);
    call.attempt();
    return call.answer;
  }

  /** Retries the held calls, because there is a leader. */
  public void release() {
    if (isAnyHeld) {
      List<Call<?>> released = takeAll();
      executor.execute(() -> released.forEach(Call::attempt));
    }
  }

  /** Rejects all held calls, and all calls that would have to be held later. */
  public void close() {
    synchronized (this) {
      isClosed = true;
    }
    refuse(takeAll());
  }

  private synchronized List<Call<?>> takeAll() {
    List<Call<?>> all = List.copyOf(held);
    held.clear();
    isAnyHeld = false;
    return all;
  }

  private void refuse(List<Call<?>> calls) {
    executor.execute(() -> calls.forEach(Call::refuse));
  }

  private void hold(Call<?> call) {
    synchronized (this) {
      if (!isClosed && !call.isOver()) {
        held.add(call);
        isAnyHeld = true;
        watch();
        return;
      }
    }
    refuse(List.of(call));
  }

  private void watch() {
    if (!isWatched) {
      isWatched = true;
      timers.schedule(TRIAL_NANOS, this::check);
    }
  }

  private void check() {
    List<Call<?>> over = new ArrayList<>();
    synchronized (this) {
      isWatched = false;
      held.removeIf(call -> call.isOver() && over.add(call));
      if (!held.isEmpty()) {
        Call<?> first = held.removeFirst();
        executor.execute(first::attempt);
      }
      isAnyHeld = !held.isEmpty();
      if (isAnyHeld) {
        watch();
      }
    }
    if (!over.isEmpty()) {
      refuse(over);
    }
  }

  /** A call that is being tried or held. */
  private final class Call<T> {

    private final long deadlineNanos;
    private final Predicate<Result<T>> isTooEarly;
    private final Supplier<CompletionStage<Result<T>>> attempt;
    private final CompletableFuture<Result<T>> answer = new CompletableFuture<>();
    private volatile Result<T> refusal = Result.rejected(new Rejection.LeaderUnknown());

    Call(
        long deadlineNanos,
        Predicate<Result<T>> isTooEarly,
        Supplier<CompletionStage<Result<T>>> attempt) {
      this.deadlineNanos = deadlineNanos;
      this.isTooEarly = isTooEarly;
      this.attempt = attempt;
    }

    /** Tries the call. Holds it if there is no ready leader, and completes it otherwise. */
    void attempt() {
      CompletionStage<Result<T>> result;
      try {
        result = attempt.get();
      } catch (RuntimeException e) {
        result = CompletableFuture.failedFuture(e);
      }
      CompletionStage<Result<T>> _ =
          result.whenComplete(
              (given, failure) -> {
                if (failure != null) {
                  answer.completeExceptionally(failure);
                } else if (isTooEarly.test(given)) {
                  refusal = given;
                  hold(this);
                } else {
                  answer.complete(given);
                  release();
                }
              });
    }

    void refuse() {
      answer.complete(refusal);
    }

    boolean isOver() {
      return clock.monotonicNanos() - deadlineNanos >= 0;
    }
  }
}
