package dev.vez.adapters.ratis;

import dev.vez.ports.consensus.ReplicatedGroupContract;
import dev.vez.ports.consensus.ReplicatedLogFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Runs the contract tests for replicated groups with Ratis, on real disks. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("ci")
class RatisReplicatedGroupIT extends ReplicatedGroupContract {

  @TempDir private Path folder;
  private RatisNodes nodes = new RatisNodes(Path.of("unset"));

  @BeforeEach
  @Override
  protected void startCluster() {
    nodes = new RatisNodes(folder);
    super.startCluster();
  }

  @Override
  protected ReplicatedLogFactory open(long nodeId) {
    return nodes.open(nodeId);
  }

  @Override
  protected String address(long nodeId) {
    return nodes.address(nodeId);
  }

  @Override
  protected void runAll(List<Runnable> tasks) {
    CompletableFuture.allOf(
            tasks.stream()
                .map(task -> CompletableFuture.runAsync(task, Thread::startVirtualThread))
                .toArray(CompletableFuture<?>[]::new))
        .join();
  }

  @Override
  protected int entryBytesMax() {
    return RatisNodes.ENTRY_BYTES_MAX;
  }

  @Override
  protected int snapshotThreshold() {
    return RatisNodes.SNAPSHOT_THRESHOLD;
  }

  @Test
  void shouldTakeASnapshotAfterSoManyBytes() {
    takesSnapshotsAfter(RatisNodes.SNAPSHOT_BYTES);
  }

  @Test
  void shouldDeleteTheLogWithoutAMemberThatIsGone() {
    deletesTheLogWithoutAMemberThatIsGone();
  }

  @Test
  void shouldKeepTheLogForASlowMember() {
    keepsTheLogForASlowMember(nodes::pause, nodes::heal);
  }
}
