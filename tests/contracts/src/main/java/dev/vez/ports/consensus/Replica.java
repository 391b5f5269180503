package dev.vez.ports.consensus;

import dev.vez.ports.consensus.ProposalResult.NotLeader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One node of a test cluster: its disk, and its group while it is running. */
final class Replica {

  /** The time from start to stop. */
  private record Run(ReplicatedLogFactory groups, ReplicatedLog group, ReplicaListener listener) {}

  private final long nodeId;
  private final long incarnation;
  private final ReplicaDisk disk = new ReplicaDisk();
  private final List<ReplicaListener> earlier = new ArrayList<>();
  private final Set<String> refused = ConcurrentHashMap.newKeySet();
  private volatile @Nullable Run run;

  Replica(long nodeId, long incarnation) {
    this.nodeId = nodeId;
    this.incarnation = incarnation;
  }

  long nodeId() {
    return nodeId;
  }

  long incarnation() {
    return incarnation;
  }

  ReplicaDisk disk() {
    return disk;
  }

  boolean isRunning() {
    return run != null;
  }

  ReplicatedLog group() {
    return running().group();
  }

  ReplicaListener listener() {
    return running().listener();
  }

  /** Returns the term in which it is the leader, 0 if it is not. */
  long leaderTerm() {
    Run current = run;
    return current == null ? 0 : current.listener().leaderTerm();
  }

  void start(ReplicatedLogFactory groups, int number, List<GroupMember> initialMembers) {
    if (run != null) {
      throw new IllegalStateException("Expected node " + nodeId + " to be stopped");
    }
    ReplicaListener listener = new ReplicaListener(disk);
    ReplicatedLog group =
        groups.open(number, disk.applied(), new Incarnation(incarnation, initialMembers));
    run = new Run(groups, group, listener);
    group.start(disk.applied().index(), listener);
  }

  /** Stops normally; the store keeps everything. */
  void stop() {
    end();
    disk.sync();
  }

  /** Crashes; the store loses everything that was not synced. */
  void crash() {
    end();
    disk.loseUnsynced();
  }

  CompletableFuture<ProposalResult> propose(long term, String text) {
    return propose(term, text.getBytes(StandardCharsets.UTF_8));
  }

  CompletableFuture<ProposalResult> propose(long term, byte[] entry) {
    return group()
        .propose(term, entry)
        .whenComplete(
            (answer, _) -> {
              if (answer instanceof NotLeader) {
                refused.add(ReplicaListener.textOf(entry));
              }
            })
        .toCompletableFuture();
  }

  /** Returns the entries that it reported as not appended. No node may ever have them. */
  Set<String> refused() {
    return refused;
  }

  /** Returns the violations of the contract in all of its runs. */
  List<String> violations() {
    return listeners().flatMap(it -> it.violations().stream()).toList();
  }

  /** Returns the terms in which it has been the leader. */
  Stream<Long> termsLed() {
    return listeners().flatMap(it -> it.termsLed().stream()).distinct();
  }

  private Stream<ReplicaListener> listeners() {
    return Stream.concat(earlier.stream(), Stream.ofNullable(run).map(Run::listener));
  }

  private void end() {
    Run ended = running();
    ended.group().stop("the test stops node " + nodeId);
    ended.listener().expectSilence();
    ended.groups().close();
    earlier.add(ended.listener());
    run = null;
  }

  private Run running() {
    Run current = run;
    if (current == null) {
      throw new IllegalStateException("Expected node " + nodeId + " to run");
    }
    return current;
  }
}
