package dev.vez.adapters.ratis;

import dev.vez.ports.consensus.ReplicatedLogFactory;
import dev.vez.ports.consensus.SeveralGroupsContract;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Runs the contract tests for several groups in one process. */
@Isolated
class RatisSeveralGroupsIT extends SeveralGroupsContract {

  private final RatisNodes nodes;

  RatisSeveralGroupsIT(@TempDir Path folder) {
    nodes = new RatisNodes(folder, ELECTION_MILLIS);
    nodes.allowGroups(8);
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
  protected Path folder(long nodeId) {
    return nodes.folder(nodeId);
  }
}
