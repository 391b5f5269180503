package dev.vez.domain.record;

import dev.vez.domain.id.QueueId;

/**
 * Says when a lane can deliver again, or can be forgotten.
 *
 * @param micros log time in microseconds
 */
public record LaneTimerRecord(QueueId queue, String tenant, long micros, String lane)
    implements StateRecord {

  @Override
  public RecordKey key() {
    return new RecordKey.OfLaneTimer(queue, tenant, micros, lane);
  }
}
