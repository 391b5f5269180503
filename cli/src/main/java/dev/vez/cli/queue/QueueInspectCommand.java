package dev.vez.cli.queue;

import dev.vez.cli.settings.SettingsPrinter;
import dev.vez.cli.support.BrokerCommand;
import dev.vez.cli.support.BrokerSession;
import dev.vez.cli.support.Columns;
import dev.vez.cli.support.OutputFormat;
import dev.vez.cli.support.TerminalText;
import dev.vez.protos.vez.v1.ExplainRequest;
import dev.vez.protos.vez.v1.ExplainResponse;
import dev.vez.protos.vez.v1.ListQueuesRequest;
import dev.vez.protos.vez.v1.QueueInfo;
import dev.vez.protos.vez.v1.QueueScript;
import dev.vez.protos.vez.v1.SettingsView;
import dev.vez.protos.vez.v1.Target;
import dev.vez.protos.vez.v1.TenantStatus;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code vez queue inspect}. */
@Command(
    name = "inspect",
    description = "Shows the statistics, settings, tenants and scripts of a queue.",
    footer = {"", "Example:", "  vez queue inspect orders"})
final class QueueInspectCommand extends BrokerCommand {

  @Parameters(paramLabel = "QUEUE", description = "Name of the queue.")
  private String name = "";

  @Override
  protected void run(BrokerSession session) {
    SettingsView settings =
        session.call(
            VezAdminGrpc.getGetSettingsMethod(), Target.newBuilder().setQueue(name).build());
    List<QueueInfo> queues =
        session
            .call(VezAdminGrpc.getListQueuesMethod(), ListQueuesRequest.getDefaultInstance())
            .getQueuesList();
    ExplainResponse explanation =
        session.call(
            VezAdminGrpc.getExplainMethod(), ExplainRequest.newBuilder().setQueue(name).build());
    queues.stream()
        .filter(queue -> queue.getName().equals(name))
        .forEach(queue -> print(queue, this::printStatistics));
    print(settings, this::printSettings);
    print(explanation, this::printTenants);
    if (format() == OutputFormat.TABLE) {
      printScript("on_enqueue", settings.getEffective().getOnEnqueue());
      printScript("on_failure", settings.getEffective().getOnFailure());
    }
  }

  private void printStatistics(QueueInfo queue) {
    out().println("Queue: " + name);
    line("Pending:", queue.getPending());
    line("Running:", queue.getRunning());
    line("Retrying:", queue.getRetrying());
    line("Scheduled:", queue.getScheduled());
    line("Dead letters:", queue.getDeadLetters());
    line("Workers:", queue.getWorkers());
  }

  private void printSettings(SettingsView settings) {
    for (QueueScript script : settings.getScriptsList()) {
      String state =
          switch (script.getState()) {
            case SCRIPT_STATE_ACTIVE -> "active";
            case SCRIPT_STATE_BROKEN -> "broken";
            case SCRIPT_STATE_OFF -> "off";
            case SCRIPT_STATE_UNSPECIFIED, UNRECOGNIZED -> "unknown";
          };
      line(
          script.getFunction() + " script:",
          script.getReason().isEmpty()
              ? state
              : state + ": " + TerminalText.of(script.getReason()));
    }
    print(SettingsPrinter.ofChanged(settings, "  "));
  }

  private void printTenants(ExplainResponse explanation) {
    Columns tenants =
        new Columns("  ", List.of("TENANT", "PENDING", "RUNNING", "WEIGHT", "WAITING FOR"));
    for (TenantStatus tenant : explanation.getTenantsList()) {
      tenants.row(
          TerminalText.of(tenant.getTenant()),
          tenant.getPending(),
          tenant.getRunning(),
          tenant.getWeight(),
          WaitTexts.of(tenant.getReason(), tenant.getSharedLimit(), tenant.getLimit()));
    }
    print(tenants);
  }

  private void printScript(String function, String source) {
    if (!source.isEmpty()) {
      out().println("\n  " + function + " script:");
      source.lines().forEach(line -> out().println("    " + TerminalText.ofLine(line)));
    }
  }

  private void print(Columns table) {
    if (!table.isEmpty()) {
      out().println();
      table.print(out());
    }
  }

  private void line(String label, Object value) {
    out().println("  %-22s%s".formatted(label, value));
  }
}
