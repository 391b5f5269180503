package dev.vez.adapters.ratis;

import dev.vez.ports.storage.AppliedPosition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Creates the Raft log of a group from existing state, such as a standalone node's. The log
 * consists of a snapshot of this state and the files in which Ratis keeps the term and the members.
 */
final class FirstSnapshot {

  private FirstSnapshot() {}

  /**
   * Creates the log.
   *
   * @param folder folder of the group, which must not exist
   * @param self this node, the only member
   * @param checkpoint copies the state to a folder that does not exist, and returns its position
   */
  static void create(Path folder, RaftPeer self, Function<Path, AppliedPosition> checkpoint)
      throws IOException {
    Path current = Files.createDirectories(folder.resolve("current"));
    SnapshotFolders snapshots = new SnapshotFolders(Runnable::run);
    snapshots.init(folder);
    AppliedPosition position = checkpoint.apply(snapshots.newCheckpoint());
    snapshots.keep(TermIndex.valueOf(position.term(), position.index()));
    LogEntryProto members =
        LogEntryProto.newBuilder()
            .setTerm(position.term())
            .setIndex(position.index())
            .setConfigurationEntry(
                RaftConfigurationProto.newBuilder().addPeers(self.getRaftPeerProto()))
            .build();
    Files.write(current.resolve("raft-meta.conf"), members.toByteArray());
    Files.writeString(current.resolve("raft-meta"), "term=" + position.term() + "\nvotedFor=\n");
    SnapshotFiles.syncAll(current);
    SnapshotFiles.sync(folder);
  }
}
