package dev.vez.client.internal.worker;

import com.google.protobuf.ByteString;
import dev.vez.client.internal.Arguments;
import dev.vez.protos.vez.v1.Done;
import dev.vez.protos.vez.v1.Extend;
import dev.vez.protos.vez.v1.Nack;
import dev.vez.protos.vez.v1.SettleRequest;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A job with its lease and its stop signal. Guarded by the lock of the {@link Subscriber}, except
 * for the methods of the handler's thread. Times come from {@link System#nanoTime}.
 */
public final class Delivery {

  /** How long a handler may ignore the stop signal. */
  static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(5);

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

  private final JobState job;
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

  /** The result and the messages of the ack. Set by the handler's thread, like the stack trace. */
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

  public Delivery(dev.vez.protos.vez.v1.Delivery delivery, long now) {
    this.job = new JobState(delivery);
    this.progress = delivery.getProgress();
    this.progressNanos = now;
    this.isTimed = delivery.getTimed();
    this.startedNanos = now;
    lease(delivery, now);
  }

  public JobState job() {
    return job;
  }

  public String id() {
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
    return job.keepsResult() && !job.progress().equals(progress);
  }

  /** Adds the progress, even if it is unchanged, because an earlier extension can get lost. */
  Extend.Builder withProgress(Extend.Builder extension) {
    progress = job.progress();
    if (!job.keepsResult() || progress.isEmpty()) {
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

  /** Starts the job's timeout. Called by the handler's thread. */
  public void handlerCalled() {
    calledNanos = System.nanoTime();
  }

  /**
   * Notes that the handler has succeeded. Called by its thread.
   *
   * @param output the result and the messages for the ack; null if there are none
   */
  public void handlerReturned(@Nullable Done output) {
    done = Objects.requireNonNullElse(output, done);
  }

  /** Notes that the handler has failed. Called by its thread. */
  public void handlerFailed(HandlerFailure failure) {
    stackTrace = failure.stackTrace();
  }

  /** Returns the reason to stop that time alone gives; null if there is none. */
  @Nullable StopCause overdue(long now) {
    long timeoutNanos = TimeUnit.MILLISECONDS.toNanos(job.timeoutMillis());
    Long called = calledNanos;
    if (called != null && timeoutNanos > 0 && now - called >= timeoutNanos) {
      return StopCause.TIMEOUT;
    }
    return isExpired(now) && TimeUnit.NANOSECONDS.toMillis(now - confirmedNanos) >= KEPT_MILLIS_MIN
        ? StopCause.LEASE_LOST
        : null;
  }

  /**
   * Sets the stop signal, and returns whether it has changed. The first reason stays, except for a
   * lost lease: that job may get a new lease, and must still obey the other reasons.
   */
  boolean stop(StopCause reason, long now) {
    StopCause before = stopReason();
    if (before == reason || (before != null && before != StopCause.LEASE_LOST)) {
      return false;
    }
    job.stop(reason);
    stoppedNanos = now;
    isIgnoring = false;
    return true;
  }

  @Nullable StopCause stopReason() {
    return job.stopReason();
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
  public Settling settle(@Nullable HandlerFailure failure) {
    // Rounded up: no message is free.
    long worked = isTimed ? TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startedNanos) + 1 : 0;
    Map<String, Long> used = job.used();
    StopCause reason = stopReason();
    Settling settling;
    if (failure == null) {
      Settling.Kind kind =
          isTimed || !used.isEmpty() || hasEffects() ? Settling.Kind.DONE : Settling.Kind.ACK;
      settling = new Settling(this, kind, worked, "", null, used);
    } else if (reason == StopCause.SHUTDOWN || reason == StopCause.LEASE_LOST) {
      // The job is not at fault, and the broker has already counted a lease that has expired.
      settling = new Settling(this, Settling.Kind.RELEASE, 0);
    } else {
      // An InterruptedException would not tell anybody why the attempt has failed.
      String error =
          reason == null || failure.obeysStop()
              ? failure.text()
              : reason.text() + " (" + failure.text() + ")";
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
        withType(Arguments.sanitized(error, HandlerFailure.ERROR_CODE_POINTS_MAX)),
        HandlerFailure.PERMANENT,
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
      case EXTEND -> job.keepsResult() ? JobState.PROGRESS_BYTES_MAX : 0;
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

  /**
   * A settlement to send to the broker.
   *
   * @param millis duration of an extension, or working time, in milliseconds
   * @param error error text of a nack
   * @param verdict a nack that has only the verdict; null for none
   * @param used reported amounts by shared limit
   */
  public record Settling(
      Delivery delivery,
      Kind kind,
      long millis,
      String error,
      @Nullable Nack verdict,
      Map<String, Long> used) {

    /** In the order in which the broker answers the settlements of a request. */
    public enum Kind {
      ACK,
      NACK,
      EXTEND,
      /** An ack with a report of the work. */
      DONE,
      RELEASE
    }

    Settling(Delivery delivery, Kind kind, long millis) {
      this(delivery, kind, millis, "", null, Map.of());
    }

    Settling withoutVerdict() {
      return new Settling(delivery, kind, millis, error, null, used);
    }

    boolean isAck() {
      return kind == Kind.ACK || kind == Kind.DONE;
    }

    /** Returns an upper bound of the size on the wire. */
    int bytes() {
      int bytes = 64 + 3 * error.length() + delivery.extraBytes(kind);
      if (verdict != null && verdict.hasPause()) {
        bytes += 16 + 3 * verdict.getPause().getLimit().length();
      }
      for (String limit : used.keySet()) {
        bytes += 16 + 3 * limit.length();
      }
      return bytes;
    }

    public void addTo(SettleRequest.Builder request) {
      var lease = delivery.lease();
      switch (kind) {
        case ACK -> request.addAcks(lease);
        case RELEASE -> request.addReleases(lease);
        case EXTEND ->
            request.addExtends(
                delivery.withProgress(Extend.newBuilder().setLeaseId(lease).setDurationMs(millis)));
        case NACK -> {
          Nack.Builder nack =
              Nack.newBuilder()
                  .setLeaseId(lease)
                  .setError(error)
                  .setStackTrace(delivery.stackTrace())
                  .putAllUsed(used);
          if (verdict != null) {
            nack.mergeFrom(verdict);
          }
          request.addNacks(millis > 0 ? nack.setWorkedMs(millis) : nack);
        }
        case DONE -> {
          Done.Builder done = delivery.done().toBuilder().setLeaseId(lease).putAllUsed(used);
          request.addDone(millis > 0 ? done.setWorkedMs(millis) : done);
        }
      }
    }
  }
}
