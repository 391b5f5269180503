package dev.vez.ports.consensus;

/**
 * Recognizes Raft messages whose term cannot be genuine. A node adopts every higher term that it
 * receives, and terms never go back. So a single message with a term close to {@link
 * Long#MAX_VALUE} would leave the group without a term for the next election.
 */
public final class TermCheck {

  /**
   * How far a term may be above the receiver's own. Each election raises the term by one, so no
   * node can miss this many terms while it is down.
   */
  public static final long STEP_MAX = 1L << 32;

  private TermCheck() {}

  /** Whether a node in {@code currentTerm} may accept a message with this term. */
  public static boolean isPlausible(long term, long currentTerm) {
    return term >= 0 && term - STEP_MAX <= currentTerm;
  }
}
