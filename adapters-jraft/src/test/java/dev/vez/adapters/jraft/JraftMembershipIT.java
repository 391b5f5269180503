package dev.vez.adapters.jraft;

import dev.vez.ports.consensus.MembershipContract;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Injects faults into the membership changes of JRaft. */
@Execution(ExecutionMode.CONCURRENT)
class JraftMembershipIT extends MembershipContract {

  @Override
  protected Nodes nodes(Path directory) {
    TestNodes nodes = new TestNodes(directory);
    return new Nodes(
        node ->
            nodes.open(
                nodes
                    .settings(node)
                    .withElectionTimeout(Duration.ofMillis(500))
                    .withSnapshotAfter(Integer.MAX_VALUE, 1L << 30)),
        nodes::address,
        nodes.network());
  }
}
