package dev.vez.client;

import io.grpc.CallOptions;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Makes blocking calls, and retries transient failures until the timeout. */
final class Calls {

  private final ManagedChannel channel;
  private final long timeoutNanos;

  Calls(ManagedChannel channel, Duration timeout) {
    this.channel = channel;
    this.timeoutNanos = Arguments.nanos(timeout);
  }

  /** Returns calls with a longer timeout, for a broker that waits before it answers. */
  Calls waiting(Duration wait) {
    return new Calls(channel, wait.plusNanos(timeoutNanos));
  }

  /** Returns calls that end at a deadline, if there is one. */
  Calls until(@Nullable Deadline deadline) {
    return deadline == null
        ? this
        : new Calls(channel, Duration.ofNanos(deadline.timeRemaining(TimeUnit.NANOSECONDS)));
  }

  /** Makes a call that may be executed twice. */
  <Q, R> R repeatable(MethodDescriptor<Q, R> method, Q request) {
    return call(method, request, true, false);
  }

  /** Makes a call that is repeated only if it was certainly not executed. */
  <Q, R> R once(MethodDescriptor<Q, R> method, Q request) {
    try {
      return call(method, request, false, false);
    } catch (VezException failure) {
      throw failure.isUnreachable()
          ? Failures.unknown(String.valueOf(failure.getMessage()), failure)
          : failure;
    }
  }

  /** Makes a repeatable call that waits for other purges, and may take any time itself. */
  <Q, R> R purge(MethodDescriptor<Q, R> method, Q request) {
    return call(method, request, true, true);
  }

  private <Q, R> R call(
      MethodDescriptor<Q, R> method, Q request, boolean isRepeatable, boolean isPurge) {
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
            channel, method, isRepeatable ? options : options.withWaitForReady(), request);
      } catch (StatusRuntimeException e) {
        VezException failure = VezException.of(e);
        long pause = backoff.next();
        if (isPurge && failure.reason().equals("ALREADY_RUNNING")) {
          deadline = System.nanoTime() + pause + timeoutNanos;
        } else if (channel.isShutdown()
            || deadline - System.nanoTime() <= pause
            || !isTemporary(failure, isRepeatable)) {
          throw failure;
        }
        if (backoff.hasPeaked() && failure.code() == VezException.Code.UNAVAILABLE) {
          Warnings.unavailable(failure);
        }
        try {
          TimeUnit.NANOSECONDS.sleep(pause);
        } catch (InterruptedException interrupted) {
          Thread.currentThread().interrupt();
          throw failure;
        }
      }
    }
  }

  private static boolean isTemporary(VezException failure, boolean isRepeatable) {
    return Failures.isAboutNode(failure.reason())
        || (isRepeatable && failure.code() == VezException.Code.UNAVAILABLE);
  }
}
