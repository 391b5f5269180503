package dev.vez.domain.queue.state;

/**
 * Where a {@link Flow} waits. Only the flow changes its state, and it joins and leaves the matching
 * ring at the same time.
 *
 * <p>A flow with pending messages can be in the middle of its turn in any of the three states that
 * allow them: a turn that a limit interrupts is continued later.
 */
public enum FlowState {
  /** No pending message, no balance and no ring position. */
  INACTIVE,

  /** Has pending messages, and is in {@link MessageQueue#ring}. */
  ACTIVE,

  /**
   * No pending message, but stays in {@link MessageQueue#ring} until other flows have used as much
   * worker time.
   */
  IN_DEBT,

  /** Has pending messages, and is in {@link MessageQueue#parked} because of a limit of its own. */
  PARKED,

  /** Has pending messages, and is in a {@link WaitList} because of a shared limit. */
  THROTTLED
}
