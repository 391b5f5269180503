package dev.vez.domain.record;

import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Place;

/**
 * Where a {@linkplain dev.vez.domain.message.Tracking tracked} job waits, or where its outcome is
 * kept. For a leased job, this is its place before the lease.
 *
 * @param owner the tenant that its producer has requested; empty for none
 * @param tenant the flow to which it belongs
 * @param position its position in the place
 * @param details what else is known about it
 */
public record JobRecord(
    QueueId queue,
    MessageId id,
    String owner,
    String tenant,
    Place place,
    MessagePosition position,
    JobDetails details)
    implements StateRecord {

  public JobRecord with(JobDetails newDetails) {
    return new JobRecord(queue, id, owner, tenant, place, position, newDetails);
  }

  @Override
  public RecordKey key() {
    return new RecordKey.OfJob(queue, id);
  }
}
