package dev.vez.cli.group;

import dev.vez.cli.support.BrokerCommand;
import dev.vez.cli.support.BrokerSession;
import dev.vez.cli.support.Columns;
import dev.vez.cli.support.TerminalText;
import dev.vez.protos.vez.v1.GroupInfo;
import dev.vez.protos.vez.v1.ListGroupsResponse;
import picocli.CommandLine.Command;

/** {@code vez group list}. */
@Command(
    name = "list",
    description =
        "Lists the groups other than \"default\", with their leaders, nodes and patterns.",
    footer = {"", "Example: vez group list"})
final class GroupListCommand extends BrokerCommand {

  @Override
  protected void run(BrokerSession session) {
    print(session.groups(), this::printForPeople);
  }

  private void printForPeople(ListGroupsResponse listing) {
    Columns table =
        Columns.ofTexts("GROUP", "NUMBER", "LEADER", "NODES", "LEAVING", "QUEUES", "LIMITS");
    for (GroupInfo group : listing.getGroupsList()) {
      table.row(
          TerminalText.of(group.getName()),
          group.getNumber(),
          leader(group),
          Columns.list(group.getNodesList()),
          Columns.list(group.getLeavingNodesList()),
          Columns.list(group.getQueuesList()),
          Columns.list(group.getLimitsList()));
    }
    table.print(
        out(),
        listing.getGroupsMax() == 0
            ? "Groups are not enabled; set groups.max on every node"
            : "No groups; create one with vez group create");
    for (GroupInfo group : listing.getGroupsList()) {
      if (!group.getProgress().isEmpty()) {
        out().println(TerminalText.of("Group " + group.getName() + ": " + group.getProgress()));
      }
    }
  }

  private static String leader(GroupInfo group) {
    if (!group.getHasLeader()) {
      return "none";
    }
    return group.hasRaft() ? Long.toString(group.getRaft().getLeaderNodeId()) : "local";
  }
}
