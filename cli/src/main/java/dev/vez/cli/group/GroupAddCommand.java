package dev.vez.cli.group;

import dev.vez.cli.support.BrokerSession;
import dev.vez.protos.vez.v1.AddGroupPatternsRequest;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import picocli.CommandLine.Command;

/** {@code vez group add}. */
@Command(
    name = "add",
    description = "Adds patterns to a group. Patterns cannot be removed.",
    footer = {"", "Example: vez group add billing --queues invoices"})
final class GroupAddCommand extends GroupPatternsCommand {

  @Override
  protected void run(BrokerSession session) {
    print(
        session.call(
            VezAdminGrpc.getAddGroupPatternsMethod(),
            AddGroupPatternsRequest.newBuilder()
                .setName(name)
                .addAllQueues(queues)
                .addAllLimits(limits)
                .build()),
        "Added the patterns to group \"" + name + "\"");
  }
}
