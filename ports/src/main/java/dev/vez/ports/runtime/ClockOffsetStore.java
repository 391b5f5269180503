package dev.vez.ports.runtime;

import java.util.OptionalLong;

/**
 * Keeps this node's clock offset across restarts: its wall clock minus log time, in milliseconds.
 * The offset describes one machine's clock, so it is not replicated. Used by one thread at a time.
 */
public interface ClockOffsetStore {

  /** Returns the last saved offset; empty if there is none, or it is unreadable. */
  OptionalLong load();

  /**
   * Saves the offset atomically, and blocks until it is durable.
   *
   * @throws java.io.UncheckedIOException if it cannot be written
   */
  void save(long millis);
}
