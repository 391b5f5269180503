package dev.vez.adapters.jraft;

import com.alipay.sofa.jraft.entity.LocalStorageOutter.StablePBMeta;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.io.ProtoBufFile;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage;
import dev.vez.ports.storage.AppliedPosition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Function;

/**
 * Creates the Raft log of a group from existing state, such as a standalone node's. The log
 * consists of a snapshot of this state, as after a regular snapshot.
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
  static void create(Path folder, PeerId self, Function<Path, AppliedPosition> checkpoint)
      throws IOException {
    Files.createDirectories(folder.resolve(GroupStorage.META));
    LocalSnapshotStorage snapshots =
        new LocalSnapshotStorage(
            folder.resolve(GroupStorage.SNAPSHOTS).toString(), "", new RaftOptions());
    if (!snapshots.init(null)) {
      throw new IOException("JRaft could not create a snapshot in " + folder);
    }
    AppliedPosition position;
    try (SnapshotWriter writer = snapshots.create()) {
      position = checkpoint.apply(SnapshotFolder.store(writer.getPath()));
      SnapshotFolder.finish(writer, position, null);
      SnapshotMeta meta =
          SnapshotMeta.newBuilder()
              .setLastIncludedIndex(position.index())
              .setLastIncludedTerm(position.term())
              .addPeers(self.toString())
              .build();
      if (!writer.saveMeta(meta)) {
        throw new IOException("JRaft could not save a snapshot in " + folder);
      }
    }
    snapshots.shutdown();
    StablePBMeta votes =
        StablePBMeta.newBuilder()
            .setTerm(position.term())
            .setVotedfor(PeerId.emptyPeer().toString())
            .build();
    String file = folder.resolve(GroupStorage.META).resolve(GroupStorage.META_FILE).toString();
    if (!new ProtoBufFile(file).save(votes, /* sync= */ true)) {
      throw new IOException("JRaft could not write " + file);
    }
  }
}
