package dev.vez.client.internal.worker;

import com.google.protobuf.ByteString;
import dev.vez.protos.vez.v1.Done;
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
  private volatile long backoffMillis = -1;
  private volatile boolean isLastOfType;
  private volatile Done output = Done.getDefaultInstance();
  private volatile @Nullable HandlerFailure failure;

  public JobState(dev.vez.protos.vez.v1.Delivery delivery) {
    this.delivery = delivery;
    this.progress = delivery.getProgress();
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

  /** Returns how long the job's type lets the handler run; 0 for no limit. */
  long timeoutMillis() {
    return timeoutMillis;
  }

  public void setTimeoutMillis(long millis) {
    timeoutMillis = millis;
  }

  /** Returns the retry delay of the job's type; negative for none. */
  long backoffMillis() {
    return backoffMillis;
  }

  public void setBackoffMillis(long millis) {
    backoffMillis = millis;
  }

  /** Returns whether this is the last attempt that the queue or the job's type allows. */
  public boolean isLastAttempt() {
    return delivery.getLastAttempt() || isLastOfType;
  }

  public void setLastOfType(boolean isLast) {
    isLastOfType = isLast;
  }

  boolean isLastOfType() {
    return isLastOfType;
  }

  /** Returns whether a failure uses up the attempts of the job's type, and becomes permanent. */
  public boolean exhaustsAttempts(Nack nack) {
    return isLastOfType && !nack.hasPermanent() && Attempt.usesAttempt(nack);
  }

  // How the handler has ended

  /** Notes the result and the messages for the ack. */
  public void setOutput(Done done) {
    output = done;
  }

  public void setFailure(HandlerFailure thrown) {
    failure = thrown;
  }

  /** Returns null unless the handler has failed. */
  public @Nullable HandlerFailure failure() {
    return failure;
  }

  Done ack() {
    return used.isEmpty() ? output : output.toBuilder().putAllUsed(used).build();
  }

  /** Returns null unless the handler has failed. */
  @Nullable Nack nack() {
    HandlerFailure thrown = failure;
    return thrown == null ? null : thrown.nack().toBuilder().putAllUsed(used).build();
  }
}
