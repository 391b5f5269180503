package dev.vez.client.internal.worker;

import static dev.vez.client.internal.worker.Now.MILLISECOND;
import static dev.vez.client.internal.worker.Now.NEVER;

import com.google.protobuf.ByteString;
import dev.vez.protos.vez.v1.Delivery;
import dev.vez.protos.vez.v1.Done;
import dev.vez.protos.vez.v1.Nack;
import org.jspecify.annotations.Nullable;

/**
 * A message from its delivery until the broker has answered its settlement. Only the state machine
 * changes it. Times without a unit are microseconds of the monotonic clock.
 */
final class Attempt {

  enum State {
    /** Waits for a slot. */
    PREFETCHED,
    /** Has a slot, and waits for the shell to call its handler. */
    STARTING,
    /** Has a slot, and waits for an extension to confirm its lease. */
    CONFIRMING,
    RUNNING,
    /** Its handler has the stop signal. */
    STOPPING,
    /** Waits for the broker's answer. */
    SETTLING,
    ENDED
  }

  /**
   * Maximum time between extensions. When a connection breaks, the broker ends its leases after 10
   * seconds, but it may notice this long after the client has extended them over a new connection.
   */
  private static final long EXTEND_MILLIS = 5_000;

  // The range of a queue's visibility timeout.
  private static final long VISIBILITY_MILLIS_MIN = 1_000;
  private static final long VISIBILITY_MILLIS_MAX = 43_200_000;

  final String id;
  Delivery delivery = Delivery.getDefaultInstance();
  State state = State.PREFETCHED;
  long arrivalTick;

  /** The shell's own data about the job. */
  @Nullable Object shell;

  // The lease
  ByteString leaseId = ByteString.EMPTY;
  long visibilityMillis;
  long startByMillis;
  long expiresAt;
  long extendAt;
  boolean isLost;

  /** Whether it must not start before the broker has confirmed an extension. */
  boolean needsClaim;

  /** Whether its queue or its type allows only one attempt. */
  boolean isSingle;

  boolean isExtensionQueued;

  // The handler
  long startedAt; // When it was handed to the shell, and then when its handler was called.
  boolean hasBegun; // Whether its handler has been called.
  long timeoutAt = NEVER;
  boolean isLastOfType; // The broker does not know this, so a failure must be made permanent.
  long backoffMillis = -1; // The retry delay of its type; negative for none.
  @Nullable StopCause stopReason; // The first one, except that any other replaces LEASE_LOST.
  long graceEndsAt = NEVER;
  boolean isAbandoned; // Whether it was settled while its handler still ran.
  ByteString progress = ByteString.EMPTY;
  ByteString sentProgress = ByteString.EMPTY;
  long progressAt; // When the next report of its progress may be sent.

  // The settlement, which is a release if it is neither an ack nor a nack
  @Nullable Done ack;
  @Nullable Nack nack;
  int size; // An upper bound for its encoding, in bytes.
  int timesSent;
  String rejection = ""; // Why its ack was turned into a nack.
  boolean hasOutcome;

  Attempt(Delivery delivery, Now now) {
    this.id = delivery.getMessage().getId();
    lease(delivery, now);
  }

  /**
   * Continues under the lease of a delivery. docs/reference/clients.md has the rule for late ones.
   */
  void lease(Delivery next, Now now) {
    if (!hasBegun) {
      delivery = next;
      progress = next.getProgress();
      sentProgress = progress;
    }
    leaseId = next.getLeaseId();
    isLost = false;
    long leaseMillis = unsigned(next.getLeaseMs());
    long stated = unsigned(next.getVisibilityTimeoutMs());
    visibilityMillis =
        Math.min(
            Math.max(stated == 0 ? leaseMillis : stated, VISIBILITY_MILLIS_MIN),
            VISIBILITY_MILLIS_MAX);
    long left = unsigned(next.getClientDeadlineMs()) - now.wallMillis();
    left = left >= 0 && left <= visibilityMillis ? Math.min(left, leaseMillis) : 0;
    // If the connection breaks, the broker takes an unstarted message back before its deadline.
    startByMillis = now.wallMillis() + left - (visibilityMillis - extendMillis());
    long leasedAt =
        now.micros() - Math.min(visibilityMillis - left, visibilityMillis / 2) * MILLISECOND;
    confirmed(leasedAt);
    extended(leasedAt);
  }

  private static long unsigned(long field) {
    return field < 0 || field > NEVER ? NEVER : field;
  }

  private long extendMillis() {
    return Math.min(visibilityMillis / 2, EXTEND_MILLIS); // The other half is for delays.
  }

  void confirmed(long at) {
    expiresAt = at + visibilityMillis * MILLISECOND;
  }

  void extended(long at) {
    extendAt = at + extendMillis() * MILLISECOND;
  }

  /** Whether the lease is known to be valid. The upper bound detects a clock that was set back. */
  boolean mayStart(Now now) {
    long left = startByMillis - now.wallMillis();
    return left > 0 && left <= visibilityMillis;
  }

  void limitTime(long timeoutMillis) {
    if (timeoutMillis > 0 && timeoutMillis < NEVER / MILLISECOND) {
      timeoutAt = Math.min(timeoutAt, startedAt + timeoutMillis * MILLISECOND);
    }
  }

  boolean hasSlot() {
    return state != State.PREFETCHED && state != State.SETTLING && state != State.ENDED;
  }

  boolean hasNewProgress() {
    return delivery.getKeepsResult() && !progress.equals(sentProgress) && !isLost;
  }

  boolean hasFailedBefore() {
    return delivery.getMessage().getMetadata().getAttempts() != 0;
  }

  /** Whether the broker must know exactly if this job was running when its worker was lost. */
  boolean mustReportStart() {
    return needsClaim || delivery.getLastAttempt() || hasFailedBefore();
  }

  /** Whether an ack publishes messages or stores a result. */
  static boolean hasEffects(Done ack) {
    return ack.getPublishCount() > 0 || !ack.getResult().isEmpty();
  }

  static boolean usesAttempt(Nack nack) {
    return !nack.hasSnooze() && !nack.hasDecline() && nack.getPause().getLimit().isEmpty();
  }
}
