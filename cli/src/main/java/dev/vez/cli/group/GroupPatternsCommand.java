package dev.vez.cli.group;

import dev.vez.cli.support.BrokerCommand;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Base class of the commands that assign names to a group. */
abstract class GroupPatternsCommand extends BrokerCommand {

  @Parameters(paramLabel = "GROUP", description = "Name of the group.")
  String name = "";

  @Option(
      names = "--queues",
      paramLabel = "PATTERN",
      split = ",",
      description = "Queues of the group: names, or prefixes followed by *.")
  List<String> queues = new ArrayList<>();

  @Option(
      names = "--limits",
      paramLabel = "PATTERN",
      split = ",",
      description = "Shared limits of the group: names, or prefixes followed by *.")
  List<String> limits = new ArrayList<>();

  @Override
  protected void check() {
    if (queues.isEmpty() && limits.isEmpty()) {
      throw usageError("Specify --queues or --limits, for example --queues 'billing-*'");
    }
  }
}
