package dev.vez.adapters.jraft;

import dev.vez.ports.consensus.FailoverContract;
import dev.vez.ports.consensus.ReplicatedLogFactory;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The part of {@link JraftReplicatedGroupIT} that runs in every build. */
@Execution(ExecutionMode.CONCURRENT)
class JraftFailoverIT extends FailoverContract {

  private final TestNodes nodes;

  JraftFailoverIT(@TempDir Path folder) {
    nodes = new TestNodes(folder);
  }

  @Override
  protected ReplicatedLogFactory open(long nodeId) {
    return nodes.open(nodeId);
  }

  @Override
  protected String address(long nodeId) {
    return nodes.address(nodeId);
  }
}
