package dev.vez.ports.consensus;

import dev.vez.ports.storage.AppliedPosition;
import dev.vez.ports.storage.StateStore;
import dev.vez.ports.storage.StoreWrite;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Records the events of a log, and writes the position of each entry to a store, as a group does.
 * Thread-safe. Violations are recorded instead of thrown into a thread of the consensus library.
 */
public final class RecordingListener implements ConsensusListener {

  /** A received entry, with its bytes decoded as UTF-8. */
  public record Heard(long index, long term, String text) {}

  private final StateStore store;
  private final List<Heard> entries = new ArrayList<>();
  private final List<String> violations = new ArrayList<>();
  private long leaderTerm;
  private int entriesAtLeaderReady;
  private @Nullable Throwable failure;
  private boolean deaf;

  /**
   * Starts at the position of a store.
   *
   * @param store receives the position of each entry, without a sync
   */
  public RecordingListener(StateStore store) {
    this.store = store;
  }

  @Override
  public synchronized void onCommitted(long index, long term, byte[] entry) {
    hear("onCommitted");
    long last = store.applied().index();
    if (index <= last) {
      violations.add("entry " + index + " came after " + last);
      return;
    }
    entries.add(new Heard(index, term, new String(entry, StandardCharsets.UTF_8)));
    store.write(new StoreWrite(new AppliedPosition(index, term), List.of()));
  }

  @Override
  public synchronized void onLeaderReady(long term) {
    hear("onLeaderReady");
    if (term < leaderTerm || term < 1) {
      violations.add("leader of term " + term + " after " + leaderTerm);
    }
    if (term > leaderTerm) {
      entriesAtLeaderReady = entries.size();
    }
    leaderTerm = term;
  }

  @Override
  public synchronized void onLeadershipLost(long term) {
    hear("onLeadershipLost");
    leaderTerm = 0;
  }

  @Override
  public synchronized void onLeaderKnown(long nodeId) {
    hear("onLeaderKnown");
  }

  @Override
  public synchronized CompletionStage<AppliedPosition> onSnapshotRequested(Path folder) {
    hear("onSnapshotRequested");
    return CompletableFuture.completedFuture(store.checkpoint(folder));
  }

  @Override
  public synchronized CompletionStage<AppliedPosition> onSnapshotInstalled(Path folder) {
    hear("onSnapshotInstalled");
    violations.add("a snapshot came to the only member");
    return CompletableFuture.failedFuture(new IllegalStateException("Expected no snapshot"));
  }

  @Override
  public synchronized void onFailed(Throwable cause) {
    hear("onFailed");
    failure = cause;
  }

  /** All events from now on are violations. */
  synchronized void expectSilence() {
    deaf = true;
  }

  /** Returns the term in which this node is the leader, 0 if it is not. */
  public synchronized long leaderTerm() {
    return leaderTerm;
  }

  /** Returns the number of entries received before this node became the leader. */
  synchronized int entriesAtLeaderReady() {
    return entriesAtLeaderReady;
  }

  /** Returns all entries so far, in order. */
  public synchronized List<Heard> entries() {
    return List.copyOf(entries);
  }

  /** Returns the violations of the contract. */
  public synchronized List<String> violations() {
    List<String> all = new ArrayList<>(violations);
    if (failure != null) {
      all.add("failed: " + failure);
    }
    return all;
  }

  private void hear(String what) {
    if (deaf) {
      violations.add(what + " after stop");
    }
  }
}
