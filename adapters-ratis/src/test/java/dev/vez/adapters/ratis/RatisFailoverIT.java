package dev.vez.adapters.ratis;

import dev.vez.ports.consensus.FailoverContract;
import dev.vez.ports.consensus.ReplicatedLogFactory;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The part of {@link RatisReplicatedGroupIT} that runs in every build. */
@Execution(ExecutionMode.CONCURRENT)
class RatisFailoverIT extends FailoverContract {

  private final RatisNodes nodes;

  RatisFailoverIT(@TempDir Path folder) {
    nodes = new RatisNodes(folder);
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
