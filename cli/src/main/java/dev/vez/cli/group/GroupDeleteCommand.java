package dev.vez.cli.group;

import dev.vez.cli.support.BrokerCommand;
import dev.vez.cli.support.BrokerSession;
import dev.vez.cli.support.Confirmation;
import dev.vez.protos.vez.v1.DeleteGroupRequest;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code vez group delete}. */
@Command(
    name = "delete",
    description = "Deletes a group that has no queues.",
    footer = {"", "Example: vez group delete billing"})
final class GroupDeleteCommand extends BrokerCommand {

  @Parameters(paramLabel = "GROUP", description = "Name of the group.")
  private String name = "";

  @Option(
      names = "--force",
      description =
          "Delete a group with its queues, after most of its nodes were stopped and removed from the cluster.")
  private boolean isForced;

  @Mixin private Confirmation confirmation = new Confirmation();

  @Override
  protected void check() {
    if (isForced) {
      confirmation.require("Delete group \"" + name + "\" with all its queues and messages?");
    }
  }

  @Override
  protected void run(BrokerSession session) {
    print(
        session.call(
            VezAdminGrpc.getDeleteGroupMethod(),
            DeleteGroupRequest.newBuilder().setName(name).setForce(isForced).build()),
        "Deleted group \"" + name + "\"");
  }
}
