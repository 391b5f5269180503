package dev.vez.adapters.jraft;

import dev.vez.ports.consensus.ReplicatedGroupContract;
import dev.vez.ports.consensus.ReplicatedLogFactory;
import dev.vez.ports.runtime.Conditions;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Runs the contract tests for replicated groups with JRaft, on real disks. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("ci")
class JraftReplicatedGroupIT extends ReplicatedGroupContract {

  private static final int ENTRY_BYTES_MAX = 1 << 20;
  private static final int SNAPSHOT_ENTRIES = 1000;
  private static final int SNAPSHOT_BYTES = 2 << 20;

  @TempDir private Path folder;
  private @Nullable TestNodes nodes;

  @Override
  protected ReplicatedLogFactory open(long nodeId) {
    return nodes()
        .open(
            nodes()
                .settings(nodeId)
                .withSnapshotAfter(SNAPSHOT_ENTRIES, SNAPSHOT_BYTES)
                .withEntryBytesMax(ENTRY_BYTES_MAX));
  }

  @Override
  protected String address(long nodeId) {
    return nodes().address(nodeId);
  }

  @Override
  protected int entryBytesMax() {
    return ENTRY_BYTES_MAX;
  }

  @Override
  protected int snapshotThreshold() {
    return SNAPSHOT_ENTRIES;
  }

  @Test
  void shouldTakeASnapshotAfterSoManyBytes() {
    takesSnapshotsAfter(SNAPSHOT_BYTES);
  }

  @Test
  void shouldDeleteTheLogWithoutAMemberThatIsGone() {
    deletesTheLogWithoutAMemberThatIsGone();
  }

  /** JRaft itself would never delete the snapshot that was installed. */
  @Test
  void shouldKeepTheLogButNoOldSnapshotForAMemberThatInstallsASnapshot() {
    long member = keepsTheLogForAMemberThatInstallsASnapshot();

    Conditions.await(() -> snapshotsOf(member) == 1);
  }

  private int snapshotsOf(long member) {
    String[] found =
        nodes()
            .settings(member)
            .groupFolder(1)
            .resolve("snapshots")
            .toFile()
            .list((_, name) -> name.startsWith("snapshot_"));
    return found == null ? 0 : found.length;
  }

  private TestNodes nodes() {
    TestNodes current = nodes;
    if (current == null) {
      current = new TestNodes(folder);
      nodes = current;
    }
    return current;
  }
}
