package dev.vez.client;

import com.google.protobuf.ByteString;
import dev.vez.protos.vez.v1.Done;
import dev.vez.protos.vez.v1.Extend;
import java.util.Arrays;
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

  /** These limits keep a stack trace near the 4,096 bytes that the broker stores. */
  private static final int STACK_CAUSES_MAX = 4;

  private static final int STACK_FRAMES_MAX = 10;
  private static final int STACK_LINE_MAX = 200;

  /** Minimum interval between reports of a job's progress. */
  private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * Maximum interval between lease extensions, whose responses report cancellations. It is below 5
   * seconds to allow for the period of the subscriber's timer.
   */
  private static final long EXTEND_MILLIS_MAX = 4_700;

  /** The range of a queue's visibility timeout. */
  private static final long VISIBILITY_MILLIS_MIN = 1_000;

  private static final long VISIBILITY_MILLIS_MAX = 43_200_000;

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

    /** Whether the handler only asks to run later. */
    boolean isPostponement() {
      return verdict instanceof Snooze || verdict instanceof Pause;
    }

    /** Returns the innermost frames of the exception and of its causes. */
    String stackTrace() {
      StringBuilder trace = new StringBuilder();
      try {
        Throwable next = verdict == null || verdict instanceof Permanent ? cause : null;
        for (int i = 0; next != null && i < STACK_CAUSES_MAX; i++, next = next.getCause()) {
          trace
              .append(Arguments.sanitized((i > 0 ? "Caused by: " : "") + next, STACK_LINE_MAX))
              .append('\n');
          Arrays.stream(next.getStackTrace())
              .limit(STACK_FRAMES_MAX)
              .forEach(
                  frame ->
                      trace
                          .append(Arguments.sanitized("\tat " + frame, STACK_LINE_MAX))
                          .append('\n'));
        }
      } catch (Throwable unprintable) {
        // The part so far is still useful.
      }
      return trace.toString();
    }
  }

  private final Job job;
  private final boolean isTimed;

  private ByteString lease;
  private long visibilityMillis;
  private long receivedNanos;

  /**
   * Until when the job may start, by the wall clock. Unlike {@link System#nanoTime}, that clock
   * advances while the machine is suspended.
   */
  private long startByMillis;

  /** When the lease is due for its next extension. */
  private long extendNanos;

  /** When the broker last granted or extended the lease. */
  private long confirmedNanos;

  /** The progress that the broker has or was last sent, and when more may be sent. */
  private ByteString progress;

  private long progressNanos;

  /** The result and the messages of the ack. Set by {@link #run}, like the stack trace. */
  private volatile Done done = Done.getDefaultInstance();

  private volatile String stackTrace = "";

  private boolean isStarted;
  private long startedNanos;

  /**
   * When the handler was called, which starts the job's timeout; null before. This can be long
   * after {@link #start}, because a process's first job initializes logging and tracing. The
   * handler's thread writes it without the lock.
   */
  private volatile @Nullable Long calledNanos;

  private long stoppedNanos;
  private boolean isLost;

  /** Whether the handler has ignored the stop signal for too long. */
  private boolean isIgnoring;

  /** How the message is settled; null until then. */
  private volatile Settling.@Nullable Kind settled;

  /** Whether the settlement was sent more than once. */
  private boolean isRepeated;

  Delivery(dev.vez.protos.vez.v1.Delivery delivery, JsonCodec codec, long now) {
    this.job = new Job(delivery, codec);
    this.progress = delivery.getProgress();
    this.progressNanos = now;
    this.isTimed = delivery.getTimed();
    this.startedNanos = now;
    lease(delivery, now);
  }

  Job job() {
    return job;
  }

  String id() {
    return job.id();
  }

  /** Returns the ID and the job type, for logs. */
  String label() {
    return job.type().isEmpty() ? id() : id() + " [" + job.type() + "]";
  }

  /** The prefix separates job types in the broker's error groups. */
  private String withType(String error) {
    return job.type().isEmpty() ? error : "[" + job.type() + "] " + error;
  }

  // The lease

  ByteString lease() {
    return lease;
  }

  /** Replaces the lease by the lease of a later delivery of the message. */
  void lease(dev.vez.protos.vez.v1.Delivery delivery, long now) {
    lease = delivery.getLeaseId();
    long statedMillis = delivery.getVisibilityTimeoutMs();
    visibilityMillis =
        Math.min(
            Math.max(
                statedMillis == 0 ? delivery.getLeaseMs() : statedMillis, VISIBILITY_MILLIS_MIN),
            VISIBILITY_MILLIS_MAX);
    long wallMillis = System.currentTimeMillis();
    long untilDeadline = delivery.getClientDeadlineMs() - wallMillis;
    boolean isPlausible = untilDeadline >= 0 && untilDeadline <= visibilityMillis;
    long leftMillis = isPlausible ? Math.min(Math.max(0, delivery.getLeaseMs()), untilDeadline) : 0;
    // If the connection breaks, the broker takes an unstarted message back before its deadline.
    startByMillis =
        wallMillis
            + leftMillis
            - visibilityMillis
            + TimeUnit.NANOSECONDS.toMillis(extensionIntervalNanos());
    long ageMillis = Math.min(visibilityMillis - leftMillis, visibilityMillis / 2);
    receivedNanos = now;
    confirmedNanos = now - TimeUnit.MILLISECONDS.toNanos(ageMillis);
    isLost = false;
    scheduleExtension(confirmedNanos);
  }

  /** Whether the lease is known to be valid. The upper bound detects a clock that was set back. */
  boolean mayStart() {
    long leftMillis = startByMillis - System.currentTimeMillis();
    return leftMillis > 0 && leftMillis <= visibilityMillis && stopReason() == null;
  }

  /** Notes that the broker has applied an extension that was sent at this wall-clock time. */
  void extendedAt(long sentMillis) {
    startByMillis = sentMillis + visibilityMillis;
  }

  long visibilityNanos() {
    return TimeUnit.MILLISECONDS.toNanos(visibilityMillis);
  }

  /** Whether the message has waited in this client for a whole visibility timeout. */
  boolean hasWaitedTooLong(long now) {
    return now - receivedNanos >= visibilityNanos();
  }

  /** Whether the message has waited in this client for so long that it needs an extension. */
  boolean isStale(long now) {
    return now - receivedNanos >= extensionIntervalNanos();
  }

  private void scheduleExtension(long now) {
    extendNanos = now + extensionIntervalNanos();
  }

  private long extensionIntervalNanos() {
    // The other half is for delays.
    return TimeUnit.MILLISECONDS.toNanos(Math.min(visibilityMillis / 2, EXTEND_MILLIS_MAX));
  }

  boolean isExtensionDue(long now) {
    return now - extendNanos >= 0 || (hasNewProgress() && now - progressNanos >= 0);
  }

  boolean hasNewProgress() {
    return job.effects().keepsResult() && !job.effects().progress().equals(progress);
  }

  /** Adds the progress, even if it is unchanged, because an earlier extension can get lost. */
  Extend.Builder withProgress(Extend.Builder extension) {
    progress = job.effects().progress();
    if (!job.effects().keepsResult() || progress.isEmpty()) {
      return extension;
    }
    progressNanos = System.nanoTime() + PROGRESS_NANOS;
    return extension.setProgress(progress);
  }

  /** Returns the next extension; null if the lease is lost or the message is settled. */
  @Nullable Settling extension(long now) {
    scheduleExtension(now);
    return isLost || isSettled()
        ? null
        : new Settling(this, Settling.Kind.EXTEND, visibilityMillis);
  }

  /** Notes that the broker has extended the lease. */
  void confirmed(long now) {
    confirmedNanos = now;
  }

  /** Whether the lease has expired by this clock. The broker may still keep it. */
  boolean isExpired(long now) {
    return TimeUnit.NANOSECONDS.toMillis(now - confirmedNanos) >= visibilityMillis;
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

  boolean isStarted() {
    return isStarted;
  }

  void start(long now) {
    isStarted = true;
    startedNanos = now;
  }

  /** Runs the handler, unless the job is already stopped. Returns null if it succeeds. */
  @Nullable Failure run(JobHandler handler) {
    try {
      job.checkStop();
      calledNanos = System.nanoTime();
      handler.handle(job);
      done = Objects.requireNonNullElse(job.effects().done(), done);
      return null;
    } catch (Throwable failure) {
      // Also errors: if the thread died, the consumer would hold messages without processing them.
      job.effects().end();
      Failure failed = Failure.of(failure);
      stackTrace = failed.stackTrace();
      return failed;
    }
  }

  /** Returns the reason to stop that time alone gives; null if there is none. */
  @Nullable StopReason overdue(long now) {
    long timeoutNanos = TimeUnit.MILLISECONDS.toNanos(job.timeoutMillis());
    Long called = calledNanos;
    if (called != null && timeoutNanos > 0 && now - called >= timeoutNanos) {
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
      Settling.Kind kind =
          isTimed || !used.isEmpty() || hasEffects() ? Settling.Kind.DONE : Settling.Kind.ACK;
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
      settling =
          new Settling(
              this, Settling.Kind.NACK, worked, withType(error), job.verdictFor(failure), used);
    }
    settled = settling.kind();
    return settling;
  }

  /** Releases a message whose job has not started. */
  Settling skip() {
    settled = Settling.Kind.RELEASE;
    return new Settling(this, settled, 0);
  }

  /** Acks a redelivered message with the result and messages of the attempt that succeeded. */
  Settling settleAs(Done earlier) {
    done = earlier;
    return settle(null);
  }

  /** Replaces an ack that cannot be applied. A retry would only repeat the work. */
  Settling reject(Settling ack, String error) {
    done = Done.getDefaultInstance();
    settled = Settling.Kind.NACK;
    return new Settling(
        this,
        settled,
        ack.millis(),
        withType(Arguments.sanitized(error, ERROR_CODE_POINTS_MAX)),
        new Permanent(error),
        ack.used());
  }

  Done done() {
    return done;
  }

  boolean hasEffects() {
    return done.getSerializedSize() > 0;
  }

  String stackTrace() {
    return stackTrace;
  }

  /** Returns an upper bound of what this delivery adds to a settlement on the wire. */
  int extraBytes(Settling.Kind kind) {
    return switch (kind) {
      case ACK, RELEASE -> 0;
      case NACK -> 3 * stackTrace.length();
      case EXTEND -> job.effects().keepsResult() ? Effects.PROGRESS_BYTES_MAX : 0;
      case DONE -> done.getSerializedSize();
    };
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
