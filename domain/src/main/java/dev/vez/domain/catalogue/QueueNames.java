package dev.vez.domain.catalogue;

import dev.vez.domain.id.QueueId;
import dev.vez.domain.record.CatalogueRecord;
import java.util.TreeMap;

/** Maps queue names to IDs and back. Only the {@link Catalogue} changes the mapping. */
public final class QueueNames {

  final TreeMap<String, CatalogueRecord> byName = new TreeMap<>();
  private final TreeMap<QueueId, String> byId = new TreeMap<>();

  /** Returns the ID of a queue, {@link QueueId#NONE} if it does not exist. */
  public QueueId idOf(String name) {
    CatalogueRecord queue = byName.get(name);
    return queue == null ? QueueId.NONE : queue.id();
  }

  /** Returns the name of a queue, empty if it does not exist. */
  public String nameOf(QueueId id) {
    return byId.getOrDefault(id, "");
  }

  void put(CatalogueRecord queue) {
    byName.put(queue.name(), queue);
    byId.put(queue.id(), queue.name());
  }

  void remove(CatalogueRecord queue) {
    byName.remove(queue.name());
    byId.remove(queue.id());
  }
}
