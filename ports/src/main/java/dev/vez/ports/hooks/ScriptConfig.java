package dev.vez.ports.hooks;

import java.util.Optional;

/**
 * Gives scripts access to the runtime configuration. Called on any thread while a script runs, so
 * it must not block or read from disk.
 */
@FunctionalInterface
public interface ScriptConfig {

  /** A configuration without entries. */
  ScriptConfig EMPTY = key -> Optional.empty();

  /**
   * Returns the value of a key, if it has one.
   *
   * @param key at most {@value #KEY_BYTES_MAX} bytes of UTF-8
   */
  Optional<String> get(String key);

  /**
   * Returns the part of the configuration that the scripts of a queue may read if their author is
   * not an admin of all queues: the keys {@code shared.*}, and {@code queue.NAME.KEY} without
   * further dots, because those belong to queues such as {@code NAME.other}. Otherwise a script
   * could copy any value into a tenant, which consumers see.
   */
  default ScriptConfig restrictedTo(String queue) {
    String own = "queue." + queue + ".";
    return key ->
        key.startsWith("shared.") || (key.startsWith(own) && key.indexOf('.', own.length()) < 0)
            ? get(key)
            : Optional.empty();
  }

  /** Maximum length of a key in bytes of UTF-8. Longer keys have no value. */
  int KEY_BYTES_MAX = 256;
}
