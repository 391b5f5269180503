package dev.vez.ports.consensus;

import java.io.IOException;
import java.nio.file.Path;

/** Read-only access to a group's Raft log on a node that is not running. */
public interface StoredLog {

  /** Receives the entries of a log. */
  @FunctionalInterface
  interface Visitor {

    /**
     * Receives one entry.
     *
     * @param entry as proposed; empty for the library's own entries
     */
    void visit(long index, long term, byte[] entry);
  }

  /** The folder with the log and the snapshots. */
  Path folder();

  /**
   * Visits the entries from an index on, in order. The log may begin later, and its last entries
   * may be uncommitted.
   *
   * @throws IOException if the log is missing or damaged; earlier entries may have been visited
   */
  void read(long fromIndex, Visitor visitor) throws IOException;
}
