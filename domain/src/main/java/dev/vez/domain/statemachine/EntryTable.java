package dev.vez.domain.statemachine;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Point lookups that see the writes of the current entry (read-your-writes). The store receives an
 * entry's mutations only after the entry, so a table overlays them. An entry reads each key from
 * the store at most once, and writes it at most once, at commit. Between entries, a table is empty
 * and reads through to the store.
 *
 * @param <K> the key, with value equality
 * @param <V> the value; null means absent
 */
public final class EntryTable<K, V> {

  /** Turns the net change of a key into mutations. */
  @FunctionalInterface
  public interface Writer<K, V> {
    void write(K key, @Nullable V stored, @Nullable V current);
  }

  private final class Row {
    final K key;
    final @Nullable V stored;
    @Nullable V current;
    boolean isChanged;

    Row(K key, @Nullable V stored) {
      this.key = key;
      this.stored = stored;
      current = stored;
    }
  }

  private final EntryContext entry;
  private final Function<K, @Nullable V> reader;
  private final Writer<K, V> writer;

  /** Never iterated, because the order is undefined. */
  private final Map<K, Row> rows = new HashMap<>();

  /** In the order of their first change. */
  private final List<Row> changed = new ArrayList<>();

  EntryTable(EntryContext entry, Function<K, @Nullable V> reader, Writer<K, V> writer) {
    this.entry = entry;
    this.reader = reader;
    this.writer = writer;
  }

  /** Returns the current value of a key, or null if it is absent. */
  public @Nullable V get(K key) {
    return entry.isOpen()
        ? rows.computeIfAbsent(key, _ -> new Row(key, reader.apply(key))).current
        : reader.apply(key);
  }

  /**
   * Changes the value of a key, without reading the store.
   *
   * @param earlier the current value, or null if the key is absent
   * @param next the new value, or null to remove the key
   * @return whether this is the entry's first change of the key
   */
  public boolean replace(K key, @Nullable V earlier, @Nullable V next) {
    Row row = rows.computeIfAbsent(key, _ -> new Row(key, earlier));
    row.current = next;
    if (row.isChanged) {
      return false;
    }
    row.isChanged = true;
    return changed.add(row);
  }

  /** Returns the values that the entry has changed, in the order of their first change. */
  public List<V> changedValues() {
    List<V> values = new ArrayList<>(changed.size());
    for (Row row : changed) {
      if (row.current != null) {
        values.add(row.current);
      }
    }
    return values;
  }

  void flush() {
    changed.forEach(row -> writer.write(row.key, row.stored, row.current));
    changed.clear();
    rows.clear();
  }
}
