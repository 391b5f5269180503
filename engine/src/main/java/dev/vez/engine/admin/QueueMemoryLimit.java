package dev.vez.engine.admin;

import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.record.SettingsRecord;
import dev.vez.engine.catalogue.QueueDescriptor;
import dev.vez.engine.catalogue.QueueView;
import dev.vez.ports.limit.Client;
import dev.vez.ports.result.Rejection;
import org.jspecify.annotations.Nullable;

/**
 * Limits the heap that every node uses for queues and their scripts. Without a limit, anyone who
 * may create queues could keep all nodes from starting. A client that administers only some queues
 * cannot use more memory than remains free, and can grow the scripts of unowned queues only while
 * half of the memory is free. Changes in progress are not counted, but their number is bounded.
 */
final class QueueMemoryLimit {

  private static final long RETRY_AFTER_MILLIS = 1_000;

  private final QueueView queues;
  private final long bytesMax;

  QueueMemoryLimit(QueueView queues, long bytesMax) {
    this.queues = queues;
    this.bytesMax = bytesMax;
  }

  /**
   * Returns why a queue change is rejected; null if there is room or the queue does not grow.
   *
   * @param next the settings after the change
   */
  @Nullable Rejection check(SettingsChange change, SettingsRecord next) {
    QueueDescriptor queue = queues.find(change.target().queue());
    long bytes = QueueView.bytesOf(next);
    if (queue == null) {
      long withDeadLetters = bytes + QueueView.QUEUE_BYTES;
      return change.createsQueue()
          ? check(withDeadLetters, change.isRestricted(), change.clientId())
          : null;
    }
    return change.mode() == SettingsChange.Mode.CREATE
        ? null
        : check(bytes - QueueView.bytesOf(queue.layers()), change.isRestricted(), queue.clientId());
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
        "all queues and scripts use %d bytes, and this change needs %d more, but %s; %s"
            .formatted(
                used,
                growth,
                reason(isRestricted, clientId),
                isRestricted
                    ? "delete some, or ask an admin of all queues to make the change"
                    : "delete some, or raise the limit on all nodes"),
        RETRY_AFTER_MILLIS);
  }

  private String reason(boolean isRestricted, String clientId) {
    if (!isRestricted) {
      return "the limit is " + bytesMax;
    }
    return clientId.isEmpty()
        ? "a queue admin can grow this queue only while usage is within half of " + bytesMax
        : "this client's queues cannot use more than would remain free of " + bytesMax;
  }
}
