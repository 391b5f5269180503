package dev.vez.ports.telemetry;

import dev.vez.domain.effect.MessagesDropped;
import dev.vez.ports.hooks.HookKind;

/**
 * Receives events for metrics. Called frequently and on any thread, so calls must be cheap and must
 * not block or throw. Only events that this node caused as a leader are reported, once each, after
 * they are durable.
 */
public interface Telemetry {

  /** Ignores all events. */
  Telemetry NONE =
      new Telemetry() {
        @Override
        public void happened(QueueEvent event, String queue, long messages) {}

        @Override
        public void dropped(String queue, MessagesDropped.Reason reason, long messages) {}

        @Override
        public void delivered(String queue, String tenant, int weight, long latencyMillis) {}

        @Override
        public void scheduled(String queue, long rounds, long visits) {}

        @Override
        public void throttled(String sharedLimit, boolean passed, long decisions) {}

        @Override
        public void committed(long durationNanos) {}

        @Override
        public void hookRan(HookKind hook, String queue, long durationNanos) {}

        @Override
        public void hookFailed(HookKind hook, String queue) {}
      };

  /**
   * An event has happened to messages of a queue.
   *
   * @param messages how many, 1 or greater
   */
  void happened(QueueEvent event, String queue, long messages);

  /**
   * Messages were removed without an ack.
   *
   * @param messages how many, 1 or greater
   */
  void dropped(String queue, MessagesDropped.Reason reason, long messages);

  /**
   * A message was passed to the transport of its consumer.
   *
   * @param tenant its tenant
   * @param weight the weight with which it was published, 1 or greater
   * @param latencyMillis time since it was published, by the wall clock, 0 or greater
   */
  void delivered(String queue, String tenant, int weight, long latencyMillis);

  /**
   * The scheduler has visited flows of a queue.
   *
   * @param rounds number of completed rotations of the queue's ring, 0 or greater
   * @param visits number of flow visits, 0 or greater
   */
  void scheduled(String queue, long rounds, long visits);

  /**
   * Tokens were requested from a token bucket.
   *
   * @param passed whether tokens were available
   * @param decisions number of requests, 1 or greater
   */
  void throttled(String sharedLimit, boolean passed, long decisions);

  /**
   * This node, as the leader, has made log entries durable: by a sync of its store, or in a cluster
   * by a majority of the replicas.
   *
   * @param durationNanos duration of the sync, or time since the entry was proposed
   */
  void committed(long durationNanos);

  /** A hook has run, successfully or not. */
  void hookRan(HookKind hook, String queue, long durationNanos);

  /** A hook has failed or reached a limit. */
  void hookFailed(HookKind hook, String queue);
}
