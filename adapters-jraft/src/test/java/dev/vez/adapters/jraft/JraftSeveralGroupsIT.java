package dev.vez.adapters.jraft;

import dev.vez.ports.consensus.ReplicatedLogFactory;
import dev.vez.ports.consensus.SeveralGroupsContract;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Runs the contract tests for several groups in one process. */
@Isolated
class JraftSeveralGroupsIT extends SeveralGroupsContract {

  private final TestNodes nodes;

  JraftSeveralGroupsIT(@TempDir Path folder) {
    nodes = new TestNodes(folder);
    nodes.allowGroups(8);
  }

  @Override
  protected ReplicatedLogFactory open(long nodeId) {
    return nodes.open(
        nodes.settings(nodeId).withElectionTimeout(Duration.ofMillis(ELECTION_MILLIS)));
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
