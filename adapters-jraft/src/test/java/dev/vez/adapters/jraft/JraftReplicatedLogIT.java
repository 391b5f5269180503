package dev.vez.adapters.jraft;

import dev.vez.ports.consensus.GroupMember;
import dev.vez.ports.consensus.ReplicatedLogContract;
import dev.vez.ports.consensus.ReplicatedLogFactory;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Runs the contract tests for a standalone node with JRaft. */
@Tag("ci")
class JraftReplicatedLogIT extends ReplicatedLogContract {

  @TempDir private Path folder;
  private TestNodes nodes;
  private JraftReplicatedLogFactory groups;

  @BeforeEach
  void open() {
    nodes = new TestNodes(folder);
    groups = nodes.open(1);
  }

  @AfterEach
  void close() {
    groups.close();
  }

  @Override
  protected ReplicatedLogFactory groups() {
    return groups;
  }

  @Override
  protected List<GroupMember> initialMembers() {
    return List.of(nodes.voter(1));
  }
}
