package dev.vez.systemtests.harness;

import dev.vez.systemtests.harness.Event.Settle;
import dev.vez.systemtests.harness.Event.Settled;
import org.jspecify.annotations.Nullable;

/** An ack or nack and its response. */
public final class SettleCall {

  private final Settle begun;
  private @Nullable Settled ended;

  SettleCall(Settle begun) {
    this.begun = begun;
  }

  void ended(Settled event) {
    ended = event;
  }

  /** Whether this is a settlement of this kind. */
  public boolean is(Event.Settling how) {
    return begun.how() == how;
  }

  /** The broker process that was called. */
  public int incarnation() {
    return begun.incarnation();
  }

  /** Time before which the call certainly had no effect. */
  public long begunAt() {
    return begun.at();
  }

  /**
   * Time after which the call certainly had no effect. {@link Long#MAX_VALUE} if the outcome is
   * unknown, since the broker may process a call that its caller has given up.
   */
  public long endedAt() {
    Settled answer = ended;
    return answer == null || answer.answer() == Answer.UNKNOWN ? Long.MAX_VALUE : answer.at();
  }

  /** Outcome of the call; {@link Answer#UNKNOWN} without a response. */
  public Answer outcome() {
    Settled answer = ended;
    return answer == null ? Answer.UNKNOWN : answer.answer();
  }

  /** Error text of the broker, or empty. */
  public String detail() {
    Settled answer = ended;
    return answer == null ? "" : answer.detail();
  }

  @Override
  public String toString() {
    return begun.how() + " " + outcome();
  }
}
