package dev.vez.engine.admin;

import dev.vez.engine.catalogue.CatalogueView;
import dev.vez.engine.catalogue.QueueDescriptor;
import dev.vez.engine.hooks.QueueScript;
import dev.vez.ports.api.NewQueue;
import dev.vez.ports.api.QueueUpdate;
import dev.vez.ports.limit.Client;
import dev.vez.ports.result.Rejection;
import org.jspecify.annotations.Nullable;

/**
 * Limits the memory for queues and their scripts, which every node keeps in its heap. Without a
 * limit, whoever may create queues could prevent all nodes from starting. The queues of a client
 * that administers only some queues can use at most as much as is left for others. It can enlarge
 * the scripts of queues without a client only while half of the memory is left. Changes in progress
 * do not count yet. Their number is limited too.
 */
final class QueueMemoryLimit {

  private static final long RETRY_AFTER_MILLIS = 1_000;

  private final CatalogueView queues;
  private final long bytesMax;

  QueueMemoryLimit(CatalogueView queues, long bytesMax) {
    this.queues = queues;
    this.bytesMax = bytesMax;
  }

  /** Returns the rejection of a new queue, null if there is room or the queue exists. */
  @Nullable Rejection check(NewQueue queue) {
    return queues.find(queue.name()) == null
        ? check(
            CatalogueView.bytesOf(queue.onEnqueueScript(), queue.onFailureScript()),
            queue.isRestricted(),
            queue.clientId())
        : null;
  }

  /** Returns the rejection of an update, null if there is room or the queue does not grow. */
  @Nullable Rejection check(QueueUpdate update) {
    QueueDescriptor queue = queues.find(update.queue());
    return queue == null
        ? null
        : check(
            growth(queue.onEnqueue(), update.onEnqueueScript())
                + growth(queue.onFailure(), update.onFailureScript()),
            update.isRestricted(),
            queue.config().clientId());
  }

  private static long growth(@Nullable QueueScript<?> before, @Nullable String after) {
    return after == null
        ? 0
        : CatalogueView.bytesOf(after)
            - (before == null ? 0 : CatalogueView.bytesOf(before.source()));
  }

  private @Nullable Rejection check(long growth, boolean isRestricted, String clientId) {
    long used = queues.bytes();
    long left = bytesMax - used - growth;
    long ofClient =
        (clientId.isEmpty() ? used : queues.bytesOfClient(new Client.Named(clientId))) + growth;
    if (growth <= 0 || left >= (isRestricted ? ofClient : 0)) {
      return null;
    }
    return new Rejection.ResourceExhausted(
        "queue_bytes",
        "all queues and scripts use %d bytes, and this needs %d more, but %s; %s"
            .formatted(
                used,
                growth,
                reason(isRestricted, clientId),
                isRestricted
                    ? "delete some, or ask an admin of all queues to do it"
                    : "delete some, or raise the limit on all nodes"),
        RETRY_AFTER_MILLIS);
  }

  private String reason(boolean isRestricted, String clientId) {
    if (!isRestricted) {
      return "the limit is " + bytesMax;
    }
    return clientId.isEmpty()
        ? "admins of some queues may enlarge this one only up to half of " + bytesMax
        : "those of this client may use at most as many as they leave of " + bytesMax;
  }
}
