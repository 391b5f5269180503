package dev.vez.ports.delivery;

import dev.vez.domain.config.Settings;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.MessageMetadata;
import org.jspecify.annotations.Nullable;

/**
 * A leased message that is delivered to a consumer.
 *
 * @param queue name of the queue
 * @param lease the lease
 * @param tenant its tenant
 * @param message metadata
 * @param content what its producer has sent
 * @param leasedAtMillis wall clock of the delivery in epoch milliseconds, only for display
 * @param leaseMillis remaining duration of the lease in milliseconds
 * @param isTimed whether the queue charges the worker time for the message, so that the consumer
 *     should report it
 * @param isLastAttempt whether one more failed attempt makes the message a dead letter
 * @param maxAttempts failed attempts after which a message is a dead letter; 0 for no limit
 * @param settings the settings of the queue, some of which the consumer enforces
 * @param firstLeaseMillis log time of the first delivery whose attempt has counted, or of this
 *     delivery, in epoch milliseconds. Only valid with {@link DeliverySink#needsFirstLease}
 * @param uniqueKey the unique key that its producer or the script has given it; empty for none
 * @param progress what an earlier attempt has last reported; empty for none
 * @param batch the batch of jobs of which it is a member; null for none, or if the queue of the
 *     follow-up was deleted
 * @param bytes its {@link MessageSize}, including its tenant and limit names
 */
public record Delivery(
    String queue,
    LeaseId lease,
    String tenant,
    MessageMetadata message,
    MessageContent content,
    long leasedAtMillis,
    long leaseMillis,
    boolean isTimed,
    boolean isLastAttempt,
    int maxAttempts,
    Settings settings,
    long firstLeaseMillis,
    String uniqueKey,
    Bytes progress,
    @Nullable BatchKey batch,
    int bytes) {

  /** Creates a delivery and computes its size. */
  public Delivery(
      String queue,
      LeaseId lease,
      String tenant,
      MessageMetadata message,
      MessageContent content,
      long leasedAtMillis,
      long leaseMillis,
      boolean isTimed,
      boolean isLastAttempt,
      int maxAttempts,
      Settings settings,
      long firstLeaseMillis,
      String uniqueKey,
      Bytes progress,
      @Nullable BatchKey batch) {
    this(
        queue,
        lease,
        tenant,
        message,
        content,
        leasedAtMillis,
        leaseMillis,
        isTimed,
        isLastAttempt,
        maxAttempts,
        settings,
        firstLeaseMillis,
        uniqueKey,
        progress,
        batch,
        MessageSize.of(content, tenant, message.sharedLimits())
            + uniqueKey.length()
            + progress.size()
            + sizeOf(batch));
  }

  private static int sizeOf(@Nullable BatchKey batch) {
    return batch == null
        ? 0
        : MessageSize.OBJECT_BYTES + batch.queue().length() + batch.uniqueKey().length();
  }
}
