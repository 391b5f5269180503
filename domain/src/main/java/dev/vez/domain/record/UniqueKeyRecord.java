package dev.vez.domain.record;

import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.QueueId;

/**
 * Leads from a unique key to a {@link JobRecord}. An older job with the key may still be running;
 * its lease says so.
 *
 * @param uniqueKey not empty
 * @param newest the job that took the key last, of those that still have a record
 */
public record UniqueKeyRecord(QueueId queue, String uniqueKey, MessageId newest)
    implements StateRecord {

  @Override
  public RecordKey key() {
    return new RecordKey.OfUniqueKey(queue, uniqueKey);
  }
}
