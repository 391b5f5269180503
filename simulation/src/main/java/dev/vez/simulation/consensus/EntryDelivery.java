package dev.vez.simulation.consensus;

import dev.vez.ports.consensus.ChangeResult;
import dev.vez.ports.storage.AppliedPosition;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Delivers committed entries to the listener, in order and exactly once, and also installs and
 * takes snapshots.
 */
final class EntryDelivery {

  private static final long NO_ROOM_MICROS = 500;

  private final RaftMember member;
  private final RaftNetwork network;
  private final RaftDisk disk;
  private final ProposalQueue proposals;
  private final BooleanSupplier hasRoom;
  private final List<CompletableFuture<ChangeResult>> waitForSnapshot = new ArrayList<>();
  private long sent;
  private long readyTerm;

  /**
   * Whether deliveries are suspended: before the start, and while a snapshot is being installed.
   */
  private boolean blocked = true;

  private boolean snapshotting;
  private boolean waitsForRoom;

  /**
   * @param hasRoom whether the listener can accept another entry without blocking
   */
  EntryDelivery(
      RaftMember member,
      RaftNetwork network,
      RaftDisk disk,
      ProposalQueue proposals,
      long appliedIndex,
      BooleanSupplier hasRoom) {
    this.member = member;
    this.network = network;
    this.disk = disk;
    this.proposals = proposals;
    this.sent = appliedIndex;
    this.hasRoom = hasRoom;
  }

  /** Installs the local snapshot if it is ahead of the store, then starts to deliver entries. */
  void begin() {
    Snapshot kept = disk.snapshot();
    if (!member.isAlive()) {
      return;
    }
    if (kept != null && kept.position().index() > sent) {
      load(kept, () -> {});
    } else {
      blocked = false;
      pump();
    }
  }

  /** Installs a snapshot from the leader. */
  void install(Snapshot received, Runnable then) {
    if (received.position().index() <= member.commitIndex()) {
      then.run();
    } else if (!blocked) {
      disk.install(received);
      load(received, then);
    }
  }

  /** Delivers all committed entries. */
  void pump() {
    while (member.isAlive() && !blocked && sent < member.commitIndex()) {
      long index = sent + 1;
      switch (disk.entry(index)) {
        case RaftLogEntry.Proposed(var term, var bytes) -> {
          if (!hasRoom.getAsBoolean()) {
            waitForRoom();
            return;
          }
          sent = index;
          handOver(index, term, bytes);
        }
        case RaftLogEntry.Opening _ -> sent = index;
        case RaftLogEntry.Members(_, var members) -> {
          sent = index;
          network.committed(index, members);
        }
      }
      SimulatedLeader leading = member.leading();
      if (leading != null) {
        leading.committed(index);
      }
    }
    sayReady();
    snapshotSometimes();
  }

  CompletionStage<ChangeResult> takeSnapshot() {
    CompletableFuture<ChangeResult> result = new CompletableFuture<>();
    if (!member.isAlive()) {
      result.complete(new ChangeResult.Failed("the member was stopped"));
      return result;
    }
    waitForSnapshot.add(result);
    if (!snapshotting && !blocked) {
      snapshot();
    }
    return result;
  }

  private void handOver(long index, long term, byte[] bytes) {
    boolean answersFirst = network.world().chance().percent(50);
    if (answersFirst) {
      proposals.decided(index, term);
    }
    member.listener().onCommitted(index, term, bytes);
    if (!answersFirst) {
      proposals.decided(index, term);
    }
  }

  private void waitForRoom() {
    if (!waitsForRoom) {
      waitsForRoom = true;
      network
          .world()
          .afterMicros(
              NO_ROOM_MICROS,
              () -> {
                waitsForRoom = false;
                pump();
              });
    }
  }

  private void sayReady() {
    SimulatedLeader leading = member.leading();
    if (leading != null
        && member.isAlive()
        && !blocked
        && readyTerm < member.term()
        && sent >= leading.openingIndex()) {
      readyTerm = member.term();
      member.listener().onLeaderReady(readyTerm);
    }
  }

  private void load(Snapshot snapshot, Runnable then) {
    blocked = true;
    CompletionStage<AppliedPosition> _ =
        member
            .listener()
            .onSnapshotInstalled(snapshot.folder())
            .whenComplete(
                (position, failure) ->
                    network
                        .world()
                        .afterMicros(
                            0,
                            () -> {
                              if (member.isAlive() && failure == null) {
                                loaded(snapshot, position, then);
                              }
                            }));
  }

  private void loaded(Snapshot snapshot, AppliedPosition position, Runnable then) {
    if (!position.equals(snapshot.position())) {
      throw new IllegalStateException(
          "Expected the snapshot at " + snapshot.position() + ", but got one at " + position);
    }
    sent = position.index();
    blocked = false;
    then.run();
    pump();
  }

  private void snapshotSometimes() {
    if (member.isAlive()
        && !snapshotting
        && !blocked
        && sent - disk.snapshotIndex() >= network.rates().snapshotEntries()) {
      snapshot();
    }
  }

  private void snapshot() {
    snapshotting = true;
    long barrier = sent;
    List<CompletableFuture<ChangeResult>> waiting = List.copyOf(waitForSnapshot);
    waitForSnapshot.clear();
    Path folder = network.nextSnapshot(member.nodeId());
    CompletionStage<AppliedPosition> _ =
        member
            .listener()
            .onSnapshotRequested(folder)
            .whenComplete(
                (position, failure) ->
                    network
                        .world()
                        .afterMicros(
                            0,
                            () -> {
                              if (member.isAlive()) {
                                taken(folder, failure == null ? position : null, barrier, waiting);
                              }
                            }));
  }

  private void taken(
      Path folder,
      @Nullable AppliedPosition position,
      long barrier,
      List<CompletableFuture<ChangeResult>> waiting) {
    snapshotting = false;
    if (position == null) {
      waiting.forEach(it -> it.complete(new ChangeResult.Failed("the checkpoint failed")));
    } else {
      keep(folder, position, barrier);
      waiting.forEach(it -> it.complete(new ChangeResult.Done()));
    }
    if (!waitForSnapshot.isEmpty()) {
      snapshot();
    }
  }

  private void keep(Path folder, AppliedPosition position, long barrier) {
    if (position.index() > barrier) {
      throw new IllegalStateException(
          "Expected a snapshot up to entry " + barrier + ", but got " + position);
    }
    if (position.index() >= disk.purgedUpTo() && position.index() > disk.snapshotIndex()) {
      int kept = network.rates().keptEntriesMax();
      disk.keep(
          new Snapshot(folder, position, disk.membersAt(position.index())),
          kept == 0 ? 0 : network.world().chance().between(0, kept));
    }
  }
}
