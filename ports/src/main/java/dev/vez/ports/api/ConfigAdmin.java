package dev.vez.ports.api;

import dev.vez.ports.result.Done;
import dev.vez.ports.result.Result;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The runtime configuration: keys with values, which scripts can read. A {@link
 * dev.vez.domain.config.ThrottleKey} overrides the rate of a shared limit. Lengths are measured in
 * bytes of UTF-8. The threading rules of {@link Messaging} apply.
 */
public interface ConfigAdmin {

  /** Maximum length of a value in bytes. */
  int VALUE_BYTES_MAX = 1_024;

  /** Maximum number of entries in one list. */
  int ENTRIES_MAX = 10_000;

  /**
   * Maximum size of all keys and values in one list, in bytes. By default, clients accept responses
   * of up to 4 MiB.
   */
  int LIST_BYTES_MAX = 3 << 20;

  /**
   * Sets an entry. Completes once all nodes show the new value and the broker uses it.
   *
   * @param key 1 to {@value dev.vez.ports.hooks.ScriptConfig#KEY_BYTES_MAX} bytes
   * @param value at most {@link #VALUE_BYTES_MAX} bytes; empty to remove the entry
   */
  CompletionStage<Result<Done>> setConfig(String key, String value);

  /** Returns the value of a key, or an empty string if it has none. */
  CompletionStage<Result<String>> getConfig(String key);

  /**
   * Returns the entries whose keys start with {@code prefix}, ordered by key. The list ends at
   * {@link #ENTRIES_MAX} entries or {@link #LIST_BYTES_MAX} bytes.
   *
   * @param startAfter lists only greater keys; empty to start with the first key
   */
  CompletionStage<Result<List<ConfigEntry>>> listConfig(String prefix, String startAfter);

  /** Returns the first part of that list. */
  default CompletionStage<Result<List<ConfigEntry>>> listConfig(String prefix) {
    return listConfig(prefix, "");
  }
}
