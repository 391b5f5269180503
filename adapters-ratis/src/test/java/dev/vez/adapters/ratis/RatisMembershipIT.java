package dev.vez.adapters.ratis;

import dev.vez.ports.consensus.MembershipContract;
import java.nio.file.Path;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Injects faults into the membership changes of Ratis. */
@Execution(ExecutionMode.CONCURRENT)
class RatisMembershipIT extends MembershipContract {

  @Override
  protected Nodes nodes(Path directory) {
    RatisNodes nodes = new RatisNodes(directory, 500);
    return new Nodes(nodes::openWithoutSnapshots, nodes::address, nodes.network());
  }
}
