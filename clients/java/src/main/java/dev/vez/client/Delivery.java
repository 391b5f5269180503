package dev.vez.client;

import com.google.protobuf.ByteString;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A job with its lease and its stop signal. Guarded by the lock of the {@link Subscriber}, except
 * for {@link #run}. Times come from {@link System#nanoTime}.
 */
final class Delivery {

  /** How long a handler may ignore the stop signal. */
  static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final int ERROR_CODE_POINTS_MAX = 1_000;

  /**
   * Maximum interval between lease extensions, whose responses report cancellations. It is below 5
   * seconds to allow for the period of the subscriber's timer.
   */
  private static final long EXTEND_MILLIS_MAX = 4_700;

  /** The broker keeps a lease for at least this long after a connection has broken. */
  private static final long KEPT_MILLIS_MIN = 10_000;

  /**
   * How a handler has failed.
   *
   * @param text valid Unicode of limited length
   */
  record Failure(Throwable cause, String text, @Nullable Verdict verdict) {

    static Failure of(Throwable cause) {
      boolean isWrapper =
          cause instanceof CompletionException || cause instanceof ExecutionException;
      Verdict verdict = (isWrapper ? cause.getCause() : cause) instanceof Verdict is ? is : null;
      String text = cause.getClass().getName();
      try {
        text =
            Objects.requireNonNullElse(
                verdict == null ? cause.toString() : verdict.getMessage(), text);
      } catch (Throwable unprintable) {
        // The exception is the program's code too, and its getMessage may throw.
      }
      return new Failure(cause, Arguments.sanitized(text, ERROR_CODE_POINTS_MAX), verdict);
    }
  }

  private final Job job;
  private final boolean isTimed;
  private final long timeoutNanos;

  private ByteString lease;
  private long leaseMillis;
  private long receivedNanos;

  /** When the lease is due for its next extension. */
  private long extendNanos;

  /** When the broker last granted or extended the lease. */
  private long confirmedNanos;

  private long startedNanos;
  private long stoppedNanos;
  private boolean isLost;

  /** Whether the handler has ignored the stop signal for too long. */
  private boolean isIgnoring;

  /** How the message is settled; null until then. */
  private Settling.@Nullable Kind settled;

  /** Whether the settlement was sent more than once. */
  private boolean isRepeated;

  Delivery(dev.vez.protos.vez.v1.Delivery delivery, JsonCodec codec, long now) {
    this.job = new Job(delivery.getMessage(), delivery.getLastAttempt(), codec);
    this.isTimed = delivery.getTimed();
    this.timeoutNanos = TimeUnit.MILLISECONDS.toNanos(delivery.getTimeoutMs());
    this.startedNanos = now;
    lease(delivery, now);
  }

  Job job() {
    return job;
  }

  String id() {
    return job.id();
  }

  // The lease

  ByteString lease() {
    return lease;
  }

  /** Replaces the lease by the lease of a later delivery of the message. */
  void lease(dev.vez.protos.vez.v1.Delivery delivery, long now) {
    lease = delivery.getLeaseId();
    leaseMillis = delivery.getLeaseMs();
    receivedNanos = now;
    confirmedNanos = now;
    isLost = false;
    scheduleExtension(now);
  }

  private void scheduleExtension(long now) {
    // The other half is for delays.
    extendNanos = now + TimeUnit.MILLISECONDS.toNanos(Math.min(leaseMillis / 2, EXTEND_MILLIS_MAX));
  }

  boolean isExtensionDue(long now) {
    return now - extendNanos >= 0;
  }

  /** Returns the next extension; null if the lease is lost or the message is settled. */
  @Nullable Settling extension(long now) {
    scheduleExtension(now);
    return isLost || isSettled() ? null : new Settling(this, Settling.Kind.EXTEND, leaseMillis);
  }

  /** Notes that the broker has extended the lease. */
  void confirmed(long now) {
    confirmedNanos = now;
  }

  boolean isConfirmedSince(long nanos) {
    return confirmedNanos - nanos > 0;
  }

  /** Whether the lease has expired by this clock. The broker may still keep it. */
  boolean isExpired(long now) {
    return TimeUnit.NANOSECONDS.toMillis(now - confirmedNanos) >= leaseMillis;
  }

  /** Whether the message was delivered again after this time. */
  boolean isLeasedSince(long nanos) {
    return receivedNanos - nanos > 0;
  }

  /** Notes that the broker has refused the lease. */
  void lose() {
    isLost = true;
  }

  boolean isLost() {
    return isLost;
  }

  // The handler

  void start(long now) {
    startedNanos = now;
  }

  /** Runs the handler, unless the job is already stopped. Returns null if it succeeds. */
  @Nullable Failure run(JobHandler handler) {
    try {
      job.checkStop();
      Tracing.handle(job, handler);
      return null;
    } catch (Throwable failure) {
      // Also errors: if the thread died, the consumer would hold messages without processing them.
      return Failure.of(failure);
    }
  }

  /** Returns the reason to stop that time alone gives; null if there is none. */
  @Nullable StopReason overdue(long now) {
    if (timeoutNanos > 0 && now - startedNanos >= timeoutNanos) {
      return StopReason.TIMEOUT;
    }
    return isExpired(now) && TimeUnit.NANOSECONDS.toMillis(now - confirmedNanos) >= KEPT_MILLIS_MIN
        ? StopReason.LEASE_LOST
        : null;
  }

  /**
   * Sets the stop signal, and returns whether it has changed. The first reason stays, except for a
   * lost lease: that job may get a new lease, and must still obey the other reasons.
   */
  boolean stop(StopReason reason, long now) {
    StopReason before = stopReason();
    if (before == reason || (before != null && before != StopReason.LEASE_LOST)) {
      return false;
    }
    job.stop(reason);
    stoppedNanos = now;
    isIgnoring = false;
    return true;
  }

  @Nullable StopReason stopReason() {
    return job.stopReason().orElse(null);
  }

  /** Returns true once, when the grace period after the stop signal has ended. */
  boolean endsGrace(long now) {
    if (isIgnoring || stopReason() == null || now - stoppedNanos < GRACE_NANOS) {
      return false;
    }
    isIgnoring = true;
    return true;
  }

  // The settlement

  /** Settles the message after its handler has returned (null) or failed. */
  Settling settle(@Nullable Failure failure) {
    // Rounded up: no message is free.
    long worked = isTimed ? TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startedNanos) + 1 : 0;
    Map<String, Long> used = job.used();
    StopReason reason = stopReason();
    Settling settling;
    if (failure == null) {
      Settling.Kind kind = isTimed || !used.isEmpty() ? Settling.Kind.DONE : Settling.Kind.ACK;
      settling = new Settling(this, kind, worked, "", null, used);
    } else if (reason == StopReason.SHUTDOWN || reason == StopReason.LEASE_LOST) {
      // The job is not at fault, and the broker has already counted a lease that has expired.
      settling = new Settling(this, Settling.Kind.RELEASE, 0);
    } else {
      // An InterruptedException would not tell anybody why the attempt has failed.
      String error =
          reason == null || failure.cause() instanceof JobStoppedException
              ? failure.text()
              : JobStoppedException.textOf(reason) + " (" + failure.text() + ")";
      settling = new Settling(this, Settling.Kind.NACK, worked, error, failure.verdict(), used);
    }
    settled = settling.kind();
    return settling;
  }

  boolean isSettled() {
    return settled != null;
  }

  /** Whether the message is nacked or released, so that its next delivery is another attempt. */
  boolean isReturned() {
    return settled == Settling.Kind.NACK || settled == Settling.Kind.RELEASE;
  }

  /** Notes that the settlement is sent again, because the first one was not answered. */
  void repeated() {
    isRepeated = true;
  }

  /**
   * Whether a refused settlement only means that an earlier attempt has succeeded: it is a
   * repetition, and the lease cannot have expired yet.
   */
  boolean wasSettledBefore(long now) {
    return isRepeated && !isExpired(now);
  }
}
