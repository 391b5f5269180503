package dev.vez.domain.record;

import dev.vez.domain.id.QueueId;
import java.util.List;

/**
 * The last declaration of a queue's schedules. Only the next declaration reads it.
 *
 * @param uniqueKeys the keys of the declared schedules, at least one. A schedule may have been
 *     cancelled since
 */
public record DeclaredSchedulesRecord(QueueId queue, List<String> uniqueKeys)
    implements StateRecord {

  public DeclaredSchedulesRecord {
    uniqueKeys = List.copyOf(uniqueKeys);
  }

  @Override
  public RecordKey key() {
    return new RecordKey.OfDeclaredSchedules(queue);
  }
}
