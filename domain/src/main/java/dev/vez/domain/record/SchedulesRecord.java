package dev.vez.domain.record;

import dev.vez.domain.id.QueueId;
import java.util.List;

/**
 * What a queue remembers about its schedules, apart from the schedules themselves.
 *
 * @param uniqueKeys the keys of the current declaration
 * @param declarations the hashes of the last {@link #DECLARATIONS_MAX} declarations, in the order
 *     of their first appearance
 * @param current the hash of the declaration that applies; 0 if there was none
 * @param renewedMicros log time at which a process last held the current declaration
 * @param pausedKeys the keys of the last {@link #PAUSED_KEYS_MAX} schedules that have ended while
 *     they were paused, and have not returned
 */
public record SchedulesRecord(
    QueueId queue,
    List<String> uniqueKeys,
    List<Long> declarations,
    long current,
    long renewedMicros,
    List<String> pausedKeys)
    implements StateRecord {

  /** Number of declarations that a queue recognizes. */
  public static final int DECLARATIONS_MAX = 16;

  /** Number of pauses that can outlive their schedules in a queue. */
  public static final int PAUSED_KEYS_MAX = 1_000;

  public SchedulesRecord {
    uniqueKeys = List.copyOf(uniqueKeys);
    declarations = List.copyOf(declarations);
    pausedKeys = List.copyOf(pausedKeys);
  }

  /** Returns the state of a queue that has no record. */
  public static SchedulesRecord empty(QueueId queue) {
    return new SchedulesRecord(queue, List.of(), List.of(), 0, 0, List.of());
  }

  /** Returns a copy whose current declaration is held at this log time. */
  public SchedulesRecord renewedAt(long micros) {
    return new SchedulesRecord(queue, uniqueKeys, declarations, current, micros, pausedKeys);
  }

  /** Returns a copy with other keys. */
  public SchedulesRecord withKeys(List<String> declared, List<String> paused) {
    return new SchedulesRecord(queue, declared, declarations, current, renewedMicros, paused);
  }

  @Override
  public RecordKey key() {
    return new RecordKey.OfSchedules(queue);
  }
}
