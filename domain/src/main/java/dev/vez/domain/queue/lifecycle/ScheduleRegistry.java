package dev.vez.domain.queue.lifecycle;

import dev.vez.domain.id.QueueId;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.record.SchedulesRecord;
import dev.vez.domain.statemachine.EntryTable;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Reads and writes the {@link SchedulesRecord} of each queue, and keeps orphaned pauses in it. */
public final class ScheduleRegistry {

  private final EntryTable<QueueId, SchedulesRecord> records;

  public ScheduleRegistry(GroupState group) {
    records =
        group.entry.table(queue -> group.reader.readSchedules(queue).orElse(null), group::write);
  }

  public SchedulesRecord get(QueueId queue) {
    SchedulesRecord record = records.get(queue);
    return record == null ? SchedulesRecord.empty(queue) : record;
  }

  public void put(SchedulesRecord next) {
    QueueId queue = next.queue();
    if (!next.equals(get(queue))) {
      records.replace(
          queue, records.get(queue), next.equals(SchedulesRecord.empty(queue)) ? null : next);
    }
  }

  /** Remembers the pause of a schedule that ends. */
  void keepPause(QueueId queue, String uniqueKey) {
    SchedulesRecord record = get(queue);
    List<String> paused = new ArrayList<>(record.pausedKeys());
    paused.add(uniqueKey);
    if (paused.size() > SchedulesRecord.PAUSED_KEYS_MAX) {
      paused.removeFirst();
    }
    put(record.withKeys(record.uniqueKeys(), paused));
  }

  /** Forgets the pause of a schedule that has ended, and returns whether there was one. */
  boolean takePause(QueueId queue, String uniqueKey) {
    SchedulesRecord record = get(queue);
    boolean isPaused = record.pausedKeys().contains(uniqueKey);
    if (isPaused) {
      put(record.withKeys(record.uniqueKeys(), without(record.pausedKeys(), uniqueKey::equals)));
    }
    return isPaused;
  }

  /**
   * Removes keys, without ending their schedules. The current declaration stays current, so that
   * its renewals do not bring the schedules of an erased tenant back.
   */
  public void forget(QueueId queue, Predicate<String> isForgotten) {
    SchedulesRecord record = get(queue);
    put(
        record.withKeys(
            without(record.uniqueKeys(), isForgotten), without(record.pausedKeys(), isForgotten)));
  }

  private static List<String> without(List<String> keys, Predicate<String> isRemoved) {
    return keys.stream().filter(isRemoved.negate()).toList();
  }
}
