package dev.vez.ports.api;

import dev.vez.domain.catalogue.Catalogue;

/**
 * A queue in the list of queues.
 *
 * @param name name of the queue
 * @param depth number of messages in any state
 * @param leased number of messages with a lease
 * @param delayed number of scheduled and retrying messages
 * @param retrying how many of the delayed messages are retrying
 * @param consumers number of attached consumers
 * @param leaderNodeId the leader
 * @param deadLetterQueue the queue that receives its dead letters; empty for a {@code NAME.dlq}
 */
public record QueueSummary(
    String name,
    long depth,
    long leased,
    long delayed,
    long retrying,
    int consumers,
    long leaderNodeId,
    String deadLetterQueue) {

  /** Creates the summary of a queue without the setting {@code dead_letter_queue}. */
  public QueueSummary(
      String name,
      long depth,
      long inFlight,
      long delayed,
      long retrying,
      int consumers,
      long leaderNodeId) {
    this(
        name,
        depth,
        inFlight,
        delayed,
        retrying,
        consumers,
        leaderNodeId,
        Catalogue.isDeadLetterName(name) ? "" : Catalogue.partnerOf(name));
  }
}
