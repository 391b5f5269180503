package dev.vez.simulation.audit;

import dev.vez.domain.hash.Digest;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The log, reconstructed from what its nodes have written. */
final class GroupLog {

  private record Stamp(long index, long term) {}

  /** What is known about an entry. The digest is null for the beginning of the log. */
  private record Entry(long term, long micros, @Nullable Digest digest) {}

  private static final Entry BEGINNING = new Entry(0, 0, null);

  private final boolean isReplicated;
  private final Findings findings;

  /** Entries by log index. There are gaps, and a very large one after a restore. */
  private final TreeMap<Long, Entry> entries = new TreeMap<>(Map.of(0L, BEGINNING));

  /** Index of the last entry that each node has written. */
  private final Map<Integer, Long> lastOfNode = new HashMap<>();

  /** Index of the first entry of each term. */
  private final Map<Long, Long> firstOfTerm = new HashMap<>();

  /** Entries that were appended in another term than they were proposed for. */
  private final Set<Stamp> stale = new HashSet<>();

  GroupLog(boolean isReplicated, Findings findings) {
    this.isReplicated = isReplicated;
    this.findings = findings;
  }

  long lastIndex() {
    return entries.lastKey();
  }

  /** Returns the log time after the last entry, in microseconds. */
  long lastMicros() {
    return entries.lastEntry().getValue().micros();
  }

  long lastTerm() {
    return entries.lastEntry().getValue().term();
  }

  /** Returns the log time after an entry, or 0 if unknown. */
  long micros(long index) {
    return index > lastIndex() ? 0 : entries.floorEntry(index).getValue().micros();
  }

  /** Returns the term of an entry, or 0 if unknown. */
  long term(long index) {
    return index > lastIndex() ? 0 : entries.floorEntry(index).getValue().term();
  }

  /** Returns the index of the first entry of a term, or 0 if there is none. */
  long firstIndexOf(long term) {
    return firstOfTerm.getOrDefault(term, 0L);
  }

  /** A node opened its store, which contains the state up to {@code index}. */
  void open(int node, long index, Digest digest) {
    if (!isReplicated) {
      // Later entries were never acknowledged, and their indices are reused.
      entries.tailMap(index, false).clear();
      firstOfTerm.values().removeIf(first -> first > index);
    }
    lastOfNode.put(node, index);
    checkDigest(node, index, digest, Invariant.REPLICAS_AGREE);
  }

  /** A node replaced its state by another node's snapshot. */
  void restore(int node, long index, Digest digest) {
    lastOfNode.put(node, index);
    checkDigest(node, index, digest, Invariant.SNAPSHOT_EQUALS_REPLAY);
  }

  /** An entry was appended in another term than it was proposed for. */
  void stale(long index, long term) {
    stale.add(new Stamp(index, term));
  }

  void write(Event.EntryWritten event) {
    long index = event.index();
    Long before = lastOfNode.put(event.node(), index);
    if (before != null && before >= index) {
      findings.breach(
          Invariant.LOG_TIME_MONOTONIC,
          "Node " + event.node() + " wrote entry " + index + " after " + before);
    }
    if (index <= lastIndex()) {
      checkRepeated(event);
      return;
    }
    if (event.logTimeMicros() < lastMicros()) {
      findings.breach(
          Invariant.LOG_TIME_MONOTONIC,
          "After entry "
              + lastIndex()
              + " at "
              + lastMicros()
              + " us came entry "
              + index
              + " at "
              + event.logTimeMicros()
              + " us");
    }
    checkStale(event);
    append(event);
  }

  private void append(Event.EntryWritten event) {
    entries.put(event.index(), new Entry(event.term(), event.logTimeMicros(), event.digest()));
    firstOfTerm.putIfAbsent(event.term(), event.index());
  }

  private void checkRepeated(Event.EntryWritten event) {
    long index = event.index();
    Entry known = entries.get(index);
    if (known == null || known.term() != event.term() || known.micros() != event.logTimeMicros()) {
      findings.breach(
          Invariant.REPLICAS_AGREE,
          "Node "
              + event.node()
              + " wrote a different entry "
              + index
              + " than the nodes before it");
    }
    checkDigest(event.node(), index, event.digest(), Invariant.REPLICAS_AGREE);
  }

  private void checkDigest(int node, long index, Digest digest, Invariant invariant) {
    Entry known = entries.get(index);
    if (known != null && known.digest() != null && !known.digest().equals(digest)) {
      findings.breach(
          invariant,
          "At entry "
              + index
              + " the digest of node "
              + node
              + " differs from that of other nodes");
    }
  }

  private void checkStale(Event.EntryWritten event) {
    Digest before = entries.lastEntry().getValue().digest();
    if (stale.contains(new Stamp(event.index(), event.term()))
        && before != null
        && !before.equals(event.digest())) {
      findings.breach(
          Invariant.STALE_TERM_HAS_NO_EFFECT,
          "Entry "
              + event.index()
              + " was proposed for another term than "
              + event.term()
              + ", but changed the state");
    }
  }
}
