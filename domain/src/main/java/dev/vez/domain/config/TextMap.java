package dev.vez.domain.config;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The value of a setting that maps keys to strings, such as the tags of a queue.
 *
 * @param entries ordered by key
 */
public record TextMap(SortedMap<String, String> entries) {

  /** Maximum number of entries. */
  public static final int ENTRIES_MAX = 128;

  /** Maximum of {@link #bytes}. */
  public static final int BYTES_MAX = 32 << 10;

  public TextMap {
    entries = Collections.unmodifiableSortedMap(new TreeMap<>(entries));
  }

  /** Creates a copy of entries in any order. */
  public TextMap(Map<String, String> entries) {
    this(new TreeMap<>(entries));
  }

  /** Returns the size of all keys and values in bytes of UTF-8. */
  public long bytes() {
    return entries.entrySet().stream()
        .mapToLong(
            each -> (each.getKey() + each.getValue()).getBytes(StandardCharsets.UTF_8).length)
        .sum();
  }

  /** Returns what is wrong with the entries, to follow the words "but got"; or null. */
  @Nullable String problem() {
    if (entries.containsKey("")) {
      return "an empty key";
    }
    return entries.size() > ENTRIES_MAX || bytes() > BYTES_MAX
        ? entries.size() + " pairs totalling " + bytes() + " bytes"
        : null;
  }

  @Override
  public String toString() {
    return entries.toString();
  }
}
