package dev.vez.app.cli.queue;

import dev.vez.app.cli.support.BrokerSession;
import dev.vez.app.cli.support.Columns;
import dev.vez.app.cli.support.OutputFormat;
import dev.vez.app.cli.support.TerminalText;
import dev.vez.protos.fila.v1.FilaAdminGrpc;
import dev.vez.protos.fila.v1.GetStatsRequest;
import dev.vez.protos.fila.v1.GetStatsResponse;
import dev.vez.protos.fila.v1.ListConfigRequest;
import dev.vez.protos.fila.v1.ListConfigResponse;
import dev.vez.protos.fila.v1.PerFairnessKeyStats;
import dev.vez.protos.fila.v1.PerThrottleKeyStats;
import dev.vez.protos.vez.v1.ExplainRequest;
import dev.vez.protos.vez.v1.ExplainResponse;
import dev.vez.protos.vez.v1.GetQueueRequest;
import dev.vez.protos.vez.v1.GetQueueResponse;
import dev.vez.protos.vez.v1.QueueScript;
import dev.vez.protos.vez.v1.TenantStatus;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code vez queue inspect}. */
@Command(
    name = "inspect",
    description =
        "Shows the statistics, settings, scripts and fairness keys of a queue, and all token buckets.",
    footer = {"", "Example:", "  vez queue inspect orders"})
final class QueueInspectCommand extends QueueSubcommand {

  /** First words of the keys of the runtime configuration that can contain the name of a queue. */
  private static final List<String> SECTIONS =
      List.of("backlog", "concurrency", "paused", "queue", "throttle", "weight");

  @Parameters(paramLabel = "NAME", description = "Name of the queue.")
  private String name = "";

  @Override
  protected void run(BrokerSession session) {
    GetStatsResponse stats =
        session.call(
            FilaAdminGrpc.getGetStatsMethod(), GetStatsRequest.newBuilder().setQueue(name).build());
    GetQueueResponse queue =
        session.call(
            VezAdminGrpc.getGetQueueMethod(), GetQueueRequest.newBuilder().setQueue(name).build());
    ListConfigResponse settings = settings(session);
    ExplainResponse explanation =
        session.call(
            VezAdminGrpc.getExplainMethod(), ExplainRequest.newBuilder().setQueue(name).build());
    print(stats, this::print);
    print(queue, this::print);
    print(settings, this::print);
    print(explanation, _ -> print(stats, explanation));
    if (format() == OutputFormat.TABLE) {
      printScript("on_enqueue", queue.getOnEnqueueScript());
      printScript("on_failure", queue.getOnFailureScript());
    }
  }

  /** Returns the entries of the runtime configuration that apply to the queue or its keys. */
  private ListConfigResponse settings(BrokerSession session) {
    ListConfigResponse.Builder settings = ListConfigResponse.newBuilder();
    Pattern ofQueue =
        Pattern.compile(
            "paused\\.NAME|queue\\.NAME\\.[^.]+|\\w+\\.NAME/.+"
                .replace("NAME", Pattern.quote(name)));
    for (String section : SECTIONS) {
      session
          .call(
              FilaAdminGrpc.getListConfigMethod(),
              ListConfigRequest.newBuilder().setPrefix(section + "." + name).build())
          .getEntriesList()
          .stream()
          .filter(entry -> ofQueue.matcher(entry.getKey()).matches())
          .forEach(settings::addEntries);
    }
    return settings.setTotalCount(settings.getEntriesCount()).build();
  }

  private void print(GetStatsResponse stats) {
    out().println("Queue: " + name);
    line("Depth:", stats.getDepth());
    line("In-flight:", stats.getInFlight());
    line("Active fairness keys:", stats.getActiveFairnessKeys());
    line("Active consumers:", stats.getActiveConsumers());
    line("Quantum:", stats.getQuantum());
    if (stats.getReplicationCount() > 1) {
      line("Raft leader:", "node " + stats.getLeaderNodeId());
      line("Replicas:", stats.getReplicationCount());
    }
  }

  private void print(GetQueueResponse queue) {
    line("Visibility timeout:", queue.getVisibilityTimeoutMs() + " ms");
    for (QueueScript script : queue.getScriptsList()) {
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
  }

  private void print(ListConfigResponse settings) {
    Columns columns = new Columns("  ", List.of("SETTING", "VALUE"));
    settings
        .getEntriesList()
        .forEach(
            entry ->
                columns.row(TerminalText.of(entry.getKey()), TerminalText.of(entry.getValue())));
    print(columns);
  }

  private void printScript(String function, String source) {
    if (!source.isEmpty()) {
      out().println("\n  " + function + " script:");
      source.lines().forEach(line -> out().println("    " + TerminalText.ofLine(line)));
    }
  }

  private void print(GetStatsResponse stats, ExplainResponse explanation) {
    Map<String, TenantStatus> waiting = new HashMap<>();
    explanation.getTenantsList().forEach(key -> waiting.put(key.getTenant(), key));
    Columns keys =
        new Columns(
            "  ",
            List.of("KEY", "PENDING", "IN-FLIGHT", "DEFICIT", "WEIGHT", "WAITING FOR"),
            10,
            10,
            8,
            7);
    for (PerFairnessKeyStats key : stats.getPerKeyStatsList()) {
      TenantStatus status = waiting.get(key.getKey());
      keys.row(
          TerminalText.of(key.getKey()),
          key.getPendingCount(),
          status == null ? "?" : status.getRunning(),
          key.getCurrentDeficit(),
          key.getWeight(),
          status == null
              ? "?"
              : WaitTexts.of(status.getReason(), status.getSharedLimit(), status.getLimit()));
    }
    Columns throttles = new Columns("  ", List.of("KEY", "TOKENS", "RATE/S", "BURST"), 8, 8, 8);
    for (PerThrottleKeyStats throttle : stats.getPerThrottleStatsList()) {
      throttles.row(
          TerminalText.of(throttle.getKey()),
          tenths(throttle.getTokens()),
          tenths(throttle.getRatePerSecond()),
          tenths(throttle.getBurst()));
    }
    print(keys);
    print(throttles);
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

  private static String tenths(double number) {
    return String.format(Locale.ROOT, "%.1f", number);
  }
}
