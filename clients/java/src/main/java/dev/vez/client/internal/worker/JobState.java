package dev.vez.client.internal.worker;

import com.google.protobuf.ByteString;
import dev.vez.protos.vez.v1.Nack;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The state of a job that the worker shares with the handler's {@code Job}. Thread-safe. */
public final class JobState {

  public static final int PROGRESS_BYTES_MAX = 1_024;

  private final dev.vez.protos.vez.v1.Delivery delivery;

  /** Replaced by a copy for each change, because most jobs report nothing. */
  private volatile Map<String, Long> used = Map.of();

  private volatile ByteString progress;
  private volatile @Nullable StopCause stopReason;
  private volatile boolean hasKnownType;
  private volatile long timeoutMillis;
  private volatile boolean isLastOfType;

  public JobState(dev.vez.protos.vez.v1.Delivery delivery) {
    this.delivery = delivery;
    this.progress = delivery.getProgress();
    this.timeoutMillis = delivery.getTimeoutMs();
  }

  public dev.vez.protos.vez.v1.Delivery delivery() {
    return delivery;
  }

  public String id() {
    return delivery.getMessage().getId();
  }

  public String queue() {
    return delivery.getMessage().getMetadata().getQueue();
  }

  /** Returns the requested tenant, else the one that the broker has assigned. */
  public String tenant() {
    var message = delivery.getMessage();
    return message.getTenant().isEmpty() ? message.getMetadata().getTenant() : message.getTenant();
  }

  public String type() {
    return delivery.getMessage().getType();
  }

  public Map<String, String> headers() {
    return delivery.getMessage().getHeadersMap();
  }

  /** Returns the number of failed attempts. */
  public int attempts() {
    return delivery.getMessage().getMetadata().getAttempts();
  }

  boolean keepsResult() {
    return delivery.getKeepsResult();
  }

  // What the handler reports

  /** Returns the reported amounts by shared limit. */
  public Map<String, Long> used() {
    return used;
  }

  public void setUsed(Map<String, Long> amounts) {
    used = amounts;
  }

  /** Returns the progress as JSON; empty for none. */
  public ByteString progress() {
    return progress;
  }

  public void setProgress(ByteString json) {
    progress = json;
  }

  // The stop signal

  public @Nullable StopCause stopReason() {
    return stopReason;
  }

  public void stop(StopCause reason) {
    stopReason = reason;
  }

  // The limits of the job's type

  /** Returns whether the job has reached a handler of its type. */
  public boolean hasKnownType() {
    return hasKnownType;
  }

  public void markTypeKnown() {
    hasKnownType = true;
  }

  /** Returns how long the handler may run; 0 for no limit. */
  long timeoutMillis() {
    return timeoutMillis;
  }

  public void setTimeoutMillis(long millis) {
    timeoutMillis = millis;
  }

  /** Returns whether this is the last attempt that the queue or the job's type allows. */
  public boolean isLastAttempt() {
    return delivery.getLastAttempt() || isLastOfType;
  }

  public void setLastOfType(boolean isLast) {
    isLastOfType = isLast;
  }

  /**
   * Returns whether a failure uses up the attempts of the job's type, and must become permanent.
   */
  public boolean exhaustsAttempts(HandlerFailure failure) {
    Nack verdict = failure.verdict();
    boolean stays =
        verdict != null
            && (verdict.hasPermanent()
                || verdict.hasSnooze()
                || !verdict.getPause().getLimit().isEmpty());
    return isLastOfType && !stays;
  }

  /** Returns the verdict for the broker, which does not know the attempts of the job's type. */
  @Nullable Nack verdictFor(HandlerFailure failure) {
    return exhaustsAttempts(failure) ? HandlerFailure.PERMANENT : failure.verdict();
  }
}
