package dev.vez.domain.queue.state;

import dev.vez.domain.catalogue.QueueNames;
import dev.vez.domain.config.Setting;
import dev.vez.domain.id.QueueId;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** Index of the queues that receive dead letters. It avoids a scan of all queues. */
public final class DeadLetterTargets {

  private final QueueNames names;

  /**
   * The source queues of each {@code NAME.dlq}, sorted by ID so that all replicas choose the same
   * one. The outer map is never iterated.
   */
  private final Map<QueueId, TreeMap<QueueId, MessageQueue>> owners = new HashMap<>();

  /** How many queues have each name as their {@code dead_letter_queue}. Never iterated. */
  private final Map<String, Integer> chosen = new HashMap<>();

  DeadLetterTargets(QueueNames names) {
    this.names = names;
  }

  /** Whether a queue is the {@link MessageQueue#deadLetterQueue} of any queue. */
  public boolean contains(QueueId id) {
    TreeMap<QueueId, MessageQueue> found = owners.get(id);
    return (found != null
            && found.values().stream()
                .anyMatch(owner -> !owner.settings().has(Setting.DEAD_LETTER_QUEUE)))
        || chosen.containsKey(names.nameOf(id));
  }

  /**
   * Returns the queue whose {@code NAME.dlq} has this ID, {@link QueueId#NONE} if there is none.
   */
  public QueueId ownerOf(QueueId id) {
    TreeMap<QueueId, MessageQueue> found = owners.get(id);
    return found == null ? QueueId.NONE : found.firstKey();
  }

  /** Notes the dead-letter queues of a new or changed queue. */
  void add(MessageQueue source) {
    if (!source.deadLetters.equals(QueueId.NONE)) {
      owners.computeIfAbsent(source.deadLetters, _ -> new TreeMap<>()).put(source.id, source);
    }
    count(source, 1);
  }

  /** Reverts {@link #add}, before the queue is changed or deleted. */
  void remove(MessageQueue source) {
    TreeMap<QueueId, MessageQueue> found = owners.get(source.deadLetters);
    if (found != null && found.remove(source.id, source) && found.isEmpty()) {
      owners.remove(source.deadLetters);
    }
    count(source, -1);
  }

  private void count(MessageQueue source, int change) {
    if (source.settings().has(Setting.DEAD_LETTER_QUEUE)) {
      chosen.merge(
          source.settings().text(Setting.DEAD_LETTER_QUEUE),
          change,
          (before, more) -> before + more == 0 ? null : before + more);
    }
  }
}
