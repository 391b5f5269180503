package dev.vez.cli.settings;

import dev.vez.cli.support.BrokerCommand;
import dev.vez.cli.support.BrokerSession;
import dev.vez.cli.support.Columns;
import dev.vez.domain.config.Target.Kind;
import dev.vez.protos.vez.v1.ListSettingsRequest;
import dev.vez.protos.vez.v1.ListSettingsResponse;
import dev.vez.protos.vez.v1.SettingsView;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code vez tenant list}. */
@Command(
    name = "list",
    description = {
      "Lists the tenants of a queue that have their own settings, with the effective values.",
      "vez top and vez queue inspect show the tenants that have pending messages."
    },
    footer = {"", "Example:", "  vez tenant list reports"})
final class TenantListCommand extends BrokerCommand {

  @Parameters(paramLabel = "QUEUE", description = "Name of the queue.")
  private String queue = "";

  @Override
  protected void run(BrokerSession session) {

    ListSettingsResponse.Builder tenants = ListSettingsResponse.newBuilder();
    Columns table = new Columns("", SettingsLists.titles(Kind.TENANT));
    for (SettingsView view :
        SettingsLists.read(session, ListSettingsRequest.newBuilder().setQueue(queue))) {
      if (view.getTarget().hasTenant()) {
        tenants.addTargets(view);
        table.row(SettingsLists.row(Kind.TENANT, view.getTarget().getTenant(), view).toArray());
      }
    }
    print(tenants.build(), _ -> table.print(out(), "No tenant has its own settings."));
  }
}
