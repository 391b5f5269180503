package dev.vez.domain.queue.stats;

import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.QueueId;

/** Observes message events while an entry is applied. Cannot affect the state. */
@FunctionalInterface
public interface ActivityListener {

  /** What has happened to a message. */
  enum Event {
    PUBLISHED,
    STARTED,
    SUCCEEDED,
    /** An attempt has failed and counts. */
    FAILED
  }

  /**
   * Called once for each event.
   *
   * @param queueBacklog number of pending and retrying messages in the queue
   * @param tenantBacklog how many of them belong to the tenant
   * @param error the error of a failed attempt; empty for other events
   */
  void on(
      Event event,
      QueueId queue,
      String tenant,
      long queueBacklog,
      long tenantBacklog,
      String error);

  /** Called once for each incident. Declines and losses are never reported as failed attempts. */
  default void onIncident(QueueId queue, String tenant, WorkerIncident incident) {}

  /** Called when a message has ended or has used an attempt, which ends its declines and losses. */
  default void onResolved(QueueId queue, MessageId message, boolean hasSucceeded) {}
}
