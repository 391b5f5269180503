package dev.vez.domain.record;

import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import org.jspecify.annotations.Nullable;

/**
 * A lane of a tenant. It exists while it has a pending message, a lease, a pause, or a token bucket
 * that is not full. Times are log times in microseconds.
 *
 * @param waiting number of its {@link LaneMessageRecord}s, which do not include the front
 * @param leased number of its messages with a lease
 * @param first none of these records has an earlier position; {@link MessagePosition#NONE} if there
 *     are none
 * @param front its message in the flow, or null
 * @param pausedUntilMicros end of the pause, 0 if it is not paused
 * @param tokens its token bucket after the last delivery, null if it had no rate
 * @param timerMicros time of its {@link LaneTimerRecord}, 0 if it has none
 * @param requestedUntilMicros end of the part of the pause that a caller, worker or script has
 *     requested. The rest is a retry delay with {@code keep_order}
 * @param pausedBy the message for which the rest of the pause waits; null if there is no rest
 */
public record LaneRecord(
    QueueId queue,
    String tenant,
    String lane,
    long waiting,
    long leased,
    MessagePosition first,
    @Nullable Front front,
    long pausedUntilMicros,
    @Nullable Tokens tokens,
    long timerMicros,
    long requestedUntilMicros,
    @Nullable MessageId pausedBy)
    implements StateRecord {

  /** The positions of the message that a lane has in the flow of its tenant. */
  public record Front(MessagePosition inLane, MessagePosition inFlow) {}

  /** The contents of a token bucket, as in {@link SharedLimitRecord}. */
  public record Tokens(long micros, int remainder, long refilledAtMicros) {}

  /** Returns the state of a lane that has no record. */
  public static LaneRecord empty(QueueId queue, String tenant, String lane) {
    return new LaneRecord(
        queue, tenant, lane, 0, 0, MessagePosition.NONE, null, 0, null, 0, 0, null);
  }

  @Override
  public RecordKey key() {
    return new RecordKey.OfLane(queue, tenant, lane);
  }
}
