package dev.vez.cli.settings;

import dev.vez.cli.support.BrokerCommand;
import dev.vez.cli.support.BrokerSession;
import dev.vez.cli.support.Columns;
import dev.vez.domain.config.Target.Kind;
import dev.vez.protos.vez.v1.ListSettingsRequest;
import dev.vez.protos.vez.v1.ListSettingsResponse;
import dev.vez.protos.vez.v1.ListSharedLimitsRequest;
import dev.vez.protos.vez.v1.ListSharedLimitsResponse;
import dev.vez.protos.vez.v1.SettingsView;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;

/** {@code vez limit list}. */
@Command(
    name = "list",
    description = "Lists the shared limits, with their effective settings and available tokens.",
    footer = {"", "Example:", "  vez limit list"})
final class LimitListCommand extends BrokerCommand {

  @Override
  protected void run(BrokerSession session) {
    List<SettingsView> limits =
        SettingsLists.read(session, ListSettingsRequest.newBuilder().setOnlyLimits(true));
    ListSharedLimitsResponse levels =
        session.call(
            VezAdminGrpc.getListSharedLimitsMethod(), ListSharedLimitsRequest.getDefaultInstance());
    print(ListSettingsResponse.newBuilder().addAllTargets(limits).build(), _ -> {});
    print(levels, _ -> printForPeople(limits, levels));
  }

  private void printForPeople(List<SettingsView> limits, ListSharedLimitsResponse levels) {
    Map<String, String> tokens = new HashMap<>();
    levels
        .getLimitsList()
        .forEach(
            level ->
                tokens.put(level.getName(), String.format(Locale.ROOT, "%.1f", level.getTokens())));
    List<String> titles = SettingsLists.titles(Kind.LIMIT);
    titles.add("TOKENS");
    Columns table = new Columns("", titles);
    for (SettingsView view : limits) {
      String name = view.getTarget().getLimit();
      List<String> row = SettingsLists.row(Kind.LIMIT, name, view);
      row.add(tokens.getOrDefault(name, "-"));
      table.row(row.toArray());
    }
    table.print(out(), "No shared limits found.");
  }
}
