package dev.vez.client;

import dev.vez.client.internal.Threads;
import dev.vez.client.internal.Warnings;
import dev.vez.client.internal.connection.RetryingCalls;
import dev.vez.protos.vez.v1.DeclareSchedulesRequest;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Holds declarations of schedules, so that the broker knows which ones a live process still wants.
 * Each has a thread of its own, so that an unavailable queue cannot delay the others. Thread-safe.
 */
final class HeldSchedules {

  private static final long RENEW_MILLIS = 30_000;

  /** Tests shorten it. */
  volatile long intervalMillis = RENEW_MILLIS;

  private final Channel channel;
  private final RetryingCalls calls;

  // Guarded by this object.
  private final Map<String, CountDownLatch> releases = new HashMap<>();
  private boolean isClosed;

  HeldSchedules(Channel channel, RetryingCalls calls) {
    this.channel = channel;
    this.calls = calls;
  }

  /** If the call fails, the previous declaration is still held. */
  void declare(DeclareSchedulesRequest request) {
    boolean isSuperseded =
        calls.idempotent(VezAdminGrpc.getDeclareSchedulesMethod(), request).getSuperseded();
    if (isSuperseded) {
      warnOfNewerDeclaration(request.getQueue());
    }
    hold(request, isSuperseded);
  }

  private synchronized void hold(DeclareSchedulesRequest request, boolean isSuperseded) {
    CountDownLatch previous = releases.remove(request.getQueue());
    if (previous != null) {
      previous.countDown();
    }
    if (!request.getForce() && !isClosed) {
      CountDownLatch release = new CountDownLatch(1);
      releases.put(request.getQueue(), release);
      Threads.isolated(() -> renew(request, isSuperseded, release), "vez-schedules").start();
    }
  }

  private void renew(
      DeclareSchedulesRequest request, boolean isSupersededAtFirst, CountDownLatch release) {
    boolean wasSuperseded = isSupersededAtFirst;
    boolean hasFailed = false;
    try {
      while (!release.await(intervalMillis, TimeUnit.MILLISECONDS)) {
        try {
          boolean isSuperseded =
              VezAdminGrpc.newBlockingStub(channel)
                  .withDeadlineAfter(RENEW_MILLIS, TimeUnit.MILLISECONDS)
                  .declareSchedules(request)
                  .getSuperseded();
          if (isSuperseded && !wasSuperseded && release.getCount() > 0) {
            warnOfNewerDeclaration(request.getQueue());
          }
          wasSuperseded = isSuperseded;
          hasFailed = false;
        } catch (StatusRuntimeException e) {
          if (!hasFailed && release.getCount() > 0) {
            Warnings.log(
                "Queue %s: cannot renew the declared schedules, retrying: %s"
                    .formatted(request.getQueue(), e.getMessage()));
          }
          hasFailed = true;
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static void warnOfNewerDeclaration(String queue) {
    Warnings.log(
        "Queue "
            + queue
            + ": another process holds a newer declaration of its schedules. This one applies two"
            + " minutes after that process has gone. If no deployment is in progress, let only one"
            + " service declare the queue's schedules");
  }

  synchronized void close() {
    isClosed = true;
    releases.values().forEach(CountDownLatch::countDown);
  }
}
