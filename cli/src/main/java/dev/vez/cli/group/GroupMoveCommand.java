package dev.vez.cli.group;

import dev.vez.cli.support.BrokerCommand;
import dev.vez.cli.support.BrokerSession;
import dev.vez.protos.vez.v1.MoveGroupRequest;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code vez group move}. */
@Command(
    name = "move",
    description =
        "Moves a group to other nodes, or changes its preferred leader, without downtime.",
    footer = {"", "Example: vez group move billing --nodes 4,5,6"})
final class GroupMoveCommand extends BrokerCommand {

  @Parameters(paramLabel = "GROUP", description = "Name of the group.")
  private String name = "";

  @Option(
      names = "--nodes",
      paramLabel = "NODE",
      split = ",",
      required = true,
      description = "Three or five node IDs, the preferred leader first.")
  private List<Long> nodes = new ArrayList<>();

  @Override
  protected void run(BrokerSession session) {
    print(
        session.call(
            VezAdminGrpc.getMoveGroupMethod(),
            MoveGroupRequest.newBuilder().setName(name).addAllNodes(nodes).build()),
        "Moving group \"" + name + "\". To wait for it: vez cluster status --wait-in-sync 600");
  }
}
