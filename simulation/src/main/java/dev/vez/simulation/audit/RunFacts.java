package dev.vez.simulation.audit;

/**
 * Settings of a run that the auditor's checks depend on.
 *
 * @param quantum of deficit round robin
 * @param rotation most messages that the tenants of a queue deliver if each has one turn
 * @param isReplicated whether several nodes share each log
 * @param isRouted whether nodes forward calls to each other
 * @param driftPpmMax maximum speed deviation of clocks, in millionths
 * @param refusesFailures whether a message is rejected if its script fails
 * @param idempotencyWindowMillis initial duration for which idempotency keys are kept
 * @param hasHonestWorkers whether honest workers are the only consumers
 * @param sharesDeadLetters whether queues may name {@link #SHARED_DEAD_LETTERS}
 */
public record RunFacts(
    int quantum,
    int rotation,
    boolean isReplicated,
    boolean isRouted,
    int driftPpmMax,
    boolean refusesFailures,
    long idempotencyWindowMillis,
    boolean hasHonestWorkers,
    boolean sharesDeadLetters) {

  /** Name of the dead-letter queue that the queues of some runs share. */
  public static final String SHARED_DEAD_LETTERS = "shared-letters";

  /** Begins the names of the queues whose Raft groups are created and deleted repeatedly. */
  public static final String TEMPORARY = "temp-";

  /** Begins the names of the queues from which tenants are erased. */
  public static final String ERASURE_QUEUES = "erasure-";

  /** Begins the names of the tenants that are erased. */
  public static final String LEAVING = "leaving-";

  /**
   * Suffix of a short-lived queue that belongs to the same Raft group as the queue without it, but
   * is not linked to that queue or its dead-letter queue.
   */
  public static final String ANCHOR = ".dlq.dlq.dlq";

  /** Whether a queue exists only to exercise Raft groups. */
  public static boolean isTemporary(String queue) {
    return queue.startsWith(TEMPORARY) || queue.endsWith(ANCHOR);
  }
}
