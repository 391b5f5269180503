package dev.vez.adapters.ratis;

import dev.vez.ports.consensus.GroupMember;
import dev.vez.ports.consensus.ReplicatedLogContract;
import dev.vez.ports.consensus.ReplicatedLogFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Runs the contract tests for a standalone node with Ratis. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("ci")
class RatisReplicatedLogIT extends ReplicatedLogContract {

  @TempDir private Path folder;
  private final List<ReplicatedLogFactory> opened = new ArrayList<>();
  private RatisNodes nodes = new RatisNodes(Path.of("unset"));

  @Override
  protected ReplicatedLogFactory groups() {
    if (opened.isEmpty()) {
      nodes = new RatisNodes(folder);
    } else {
      opened.getLast().close();
    }
    opened.add(nodes.open(1));
    return opened.getLast();
  }

  @Override
  protected List<GroupMember> initialMembers() {
    return List.of(new GroupMember(1, 1, nodes.address(1), GroupMember.Role.VOTER));
  }

  @AfterEach
  @Override
  protected void stopMembers() {
    super.stopMembers();
    opened.getLast().close();
  }
}
