package dev.vez.client;

import dev.vez.protos.vez.v1.Nack;
import org.jspecify.annotations.Nullable;

/**
 * Returns a job that this release cannot run, so that a newer one can. The attempt does not count.
 * The broker offers the job again with growing delays, and makes it a dead letter after 200
 * declines, which take at least an hour. The client itself declines a payload that it cannot
 * decode, and a job of an unknown type, which never becomes a dead letter.
 */
public final class Decline extends Verdict {

  private static final long serialVersionUID = 1L;

  private final boolean isUnknownType;

  /** Creates the verdict. Operators see the first 1,000 characters of the reason. */
  public Decline(String reason) {
    this(reason, null);
  }

  /** Creates the verdict, with the exception that has caused it. */
  public Decline(String reason, @Nullable Throwable cause) {
    this(reason, cause, false);
  }

  private Decline(String reason, @Nullable Throwable cause, boolean isUnknownType) {
    super(reason, cause);
    this.isUnknownType = isUnknownType;
  }

  static Decline unknownType(String type) {
    return new Decline("unknown job type " + type, null, true);
  }

  @Override
  void addTo(Nack.Builder nack) {
    nack.getDeclineBuilder().setUnknownType(isUnknownType);
  }
}
