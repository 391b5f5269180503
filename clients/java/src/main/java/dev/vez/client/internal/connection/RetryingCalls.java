package dev.vez.client.internal.connection;

import dev.vez.client.internal.Arguments;
import dev.vez.client.internal.Warnings;
import io.grpc.CallOptions;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Makes blocking calls, and retries transient failures until the timeout. */
public final class RetryingCalls {

  private final ManagedChannel channel;
  private final long timeoutNanos;
  private final Function<CallException, RuntimeException> translator;

  /**
   * @param translator converts a failure to the exception that the call throws
   */
  public RetryingCalls(
      ManagedChannel channel,
      Duration timeout,
      Function<CallException, RuntimeException> translator) {
    this.channel = channel;
    this.timeoutNanos = Arguments.nanos(timeout);
    this.translator = translator;
  }

  /** Returns calls with a longer timeout, for a broker that waits before it answers. */
  public RetryingCalls waiting(Duration wait) {
    return new RetryingCalls(channel, wait.plusNanos(timeoutNanos), translator);
  }

  /** Returns calls that end at a deadline, if there is one. */
  RetryingCalls until(@Nullable Deadline deadline) {
    return deadline == null
        ? this
        : new RetryingCalls(
            channel, Duration.ofNanos(deadline.timeRemaining(TimeUnit.NANOSECONDS)), translator);
  }

  /** Makes a call that may be executed twice. */
  public <Q, R> R idempotent(MethodDescriptor<Q, R> method, Q request) {
    return call(method, request, true, false);
  }

  /** Makes a call that is repeated only if it was certainly not executed. */
  public <Q, R> R atMostOnce(MethodDescriptor<Q, R> method, Q request) {
    return call(method, request, false, false);
  }

  /** Makes an idempotent call that waits for other purges, and may take any time itself. */
  public <Q, R> R purge(MethodDescriptor<Q, R> method, Q request) {
    return call(method, request, true, true);
  }

  private <Q, R> R call(
      MethodDescriptor<Q, R> method, Q request, boolean isIdempotent, boolean isPurge) {
    Backoff backoff = new Backoff();
    long deadline = System.nanoTime() + timeoutNanos;
    while (true) {
      CallOptions options =
          isPurge
              ? CallOptions.DEFAULT
              : CallOptions.DEFAULT.withDeadlineAfter(
                  deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
      try {
        // A failure to connect would look like a lost answer, so a single attempt waits for a node.
        return ClientCalls.blockingUnaryCall(
            channel, method, isIdempotent ? options : options.withWaitForReady(), request);
      } catch (StatusRuntimeException e) {
        CallException failure = Failures.of(e.getStatus(), e.getTrailers());
        long pause =
            Math.max(backoff.next(), failure.retryAfter().map(Arguments::nanos).orElse(0L));
        if (isPurge && failure.reason().equals("ALREADY_RUNNING")) {
          deadline = System.nanoTime() + pause + timeoutNanos;
        } else if (channel.isShutdown()
            || deadline - System.nanoTime() <= pause
            || !isTransient(failure, isIdempotent)) {
          throw translate(failure, isIdempotent);
        }
        if (backoff.hasJustReachedMax() && failure.code() == Status.Code.UNAVAILABLE) {
          Warnings.unavailable(failure);
        }
        try {
          TimeUnit.NANOSECONDS.sleep(pause);
        } catch (InterruptedException interrupted) {
          Thread.currentThread().interrupt();
          throw translate(failure, isIdempotent);
        }
      }
    }
  }

  private RuntimeException translate(CallException failure, boolean isIdempotent) {
    return translator.apply(
        failure.isUnreachable() && !isIdempotent
            ? Failures.unknown(String.valueOf(failure.getMessage()), failure)
            : failure);
  }

  private static boolean isTransient(CallException failure, boolean isIdempotent) {
    return failure.isRetryable() || (isIdempotent && failure.code() == Status.Code.UNAVAILABLE);
  }
}
