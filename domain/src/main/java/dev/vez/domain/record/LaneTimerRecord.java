package dev.vez.domain.record;

import dev.vez.domain.id.QueueId;

/**
 * The time at which a lane can deliver again, or can be removed.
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
