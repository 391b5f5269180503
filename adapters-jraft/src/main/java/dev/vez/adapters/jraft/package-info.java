/**
 * Implements the consensus port with SOFAJRaft: a Raft node with its log in its own RocksDB.
 * Requests between nodes use Vez's own transport instead of JRaft's. {@code
 * docs/internals/consensus.md} lists the defects that this module works around, and describes how
 * to upgrade JRaft.
 */
@NullMarked
package dev.vez.adapters.jraft;

import org.jspecify.annotations.NullMarked;
