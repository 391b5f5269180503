package dev.vez.cli.group;

import dev.vez.cli.support.BrokerSession;
import dev.vez.protos.vez.v1.CreateGroupRequest;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code vez group create}. */
@Command(
    name = "create",
    description = {
      "Creates a Raft group for the queues and shared limits that match its patterns.",
      "Create the group first: existing queues cannot change their group."
    },
    footer = {"", "Example: vez group create billing --queues 'billing-*' --limits 'stripe:*'"})
final class GroupCreateCommand extends GroupPatternsCommand {

  @Option(
      names = "--nodes",
      paramLabel = "NODE",
      split = ",",
      description =
          "Three or five node IDs, the preferred leader first (default: the three nodes with the fewest replicas).")
  private List<Long> nodes = new ArrayList<>();

  @Override
  protected void run(BrokerSession session) {
    print(
        session.call(
            VezAdminGrpc.getCreateGroupMethod(),
            CreateGroupRequest.newBuilder()
                .setName(name)
                .addAllQueues(queues)
                .addAllLimits(limits)
                .addAllNodes(nodes)
                .build()),
        "Created group \"" + name + "\"");
  }
}
