package dev.vez.app.config;

import java.util.Locale;

/** The library that implements Raft in a cluster. */
public enum ConsensusLibrary {
  /** Apache Ratis. */
  RATIS,
  /** SOFAJRaft. */
  JRAFT;

  /** The name in the configuration. */
  public String configName() {
    return name().toLowerCase(Locale.ROOT);
  }

  /**
   * Returns the library with this name in the configuration.
   *
   * @throws IllegalArgumentException if the name is unknown
   */
  public static ConsensusLibrary named(String configName) {
    return valueOf(configName.toUpperCase(Locale.ROOT));
  }
}
