package dev.vez.cli.script;

import dev.vez.adapters.luaj.ScriptTrial;
import dev.vez.cli.support.CommandFailure;
import dev.vez.cli.support.TerminalText;
import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.FailedAttempt;
import dev.vez.ports.delivery.PublishOptions;
import dev.vez.ports.hooks.EnqueueHook;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.ports.hooks.FailureHook;
import dev.vez.ports.hooks.HookResult;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code vez script run}. */
@Command(
    name = "run",
    description = "Runs a script for one message, and shows its decision and resource usage.",
    footer = {
      "",
      "Examples:",
      "  vez script run orders.lua --hook on_enqueue --tenant acme --header plan=gold",
      "  vez script run orders.lua --hook on_failure --attempts 3 --error 'HTTP 503'"
    })
final class ScriptRunCommand extends ScriptSubcommand {

  private static final String ON_ENQUEUE = "on_enqueue";
  private static final String ON_FAILURE = "on_failure";
  private static final MessageId SAMPLE_ID =
      new MessageId(0x019ab52c2e007000L, 0x8000000000000001L);

  @Option(
      names = "--hook",
      required = true,
      paramLabel = "HOOK",
      description = "Hook to call: on_enqueue or on_failure.")
  private String hook = "";

  @Option(
      names = "--header",
      paramLabel = "NAME=VALUE",
      description = "Header of the message; repeatable.")
  private Map<String, String> headers = new LinkedHashMap<>();

  @Option(names = "--tenant", paramLabel = "NAME", description = "Tenant of the message.")
  private String tenant = "";

  @Option(names = "--type", paramLabel = "TYPE", description = "Job type of the message.")
  private String type = "";

  @Option(
      names = "--lane",
      paramLabel = "NAME",
      description = "For on_enqueue: lane of the message.")
  private String lane = "";

  @Option(
      names = "--limit",
      paramLabel = "NAME=AMOUNT",
      description = "Amount that the message takes from a shared limit; repeatable.")
  private Map<String, Integer> limits = new LinkedHashMap<>();

  @Option(
      names = "--queue",
      paramLabel = "NAME",
      description = "Name of the queue (default: orders).")
  private String queue = "orders";

  @Option(
      names = "--payload-size",
      paramLabel = "N",
      description = "For on_enqueue: payload size in bytes (default: 0).")
  private int payloadSize;

  @Option(
      names = "--attempts",
      paramLabel = "N",
      description = "For on_failure: failed attempts, including this one (default: 1).")
  private int attempts = 1;

  @Option(
      names = "--error",
      paramLabel = "TEXT",
      description = "For on_failure: error reported by the worker.")
  private String error = "";

  @Option(
      names = "--config",
      paramLabel = "KEY=VALUE",
      description = "Runtime configuration entry for vez.get; repeatable.")
  private Map<String, String> config = new LinkedHashMap<>();

  @Override
  public Integer call() {
    if (payloadSize < 0) {
      throw usageError("--payload-size must not be negative");
    }
    if (attempts < 1) {
      throw usageError("--attempts must be at least 1");
    }
    ScriptTrial trial = trial(key -> Optional.ofNullable(config.get(key)));
    List<String> ofOtherHook =
        switch (hook) {
          case ON_ENQUEUE -> List.of("--attempts", "--error");
          case ON_FAILURE -> List.of("--lane", "--payload-size");
          default -> List.of();
        };
    for (String option : ofOtherHook) {
      if (spec().commandLine().getParseResult().hasMatchedOption(option)) {
        throw usageError(option + " does not apply to " + hook);
      }
    }
    return switch (hook) {
      case ON_ENQUEUE ->
          show(
              trial.onEnqueue(
                  source(),
                  new EnqueueHook.Input(
                      queue, headers, payloadSize, tenant, limits, lane, type, tenant)),
              ScriptRunCommand::members);
      case ON_FAILURE ->
          show(
              trial.onFailure(
                  source(),
                  new FailureHook.Input(
                      queue,
                      SAMPLE_ID,
                      headers,
                      attempts,
                      error,
                      FailedAttempt.Kind.NACKED,
                      tenant,
                      limits,
                      type)),
              ScriptRunCommand::members);
      default -> throw usageError("--hook must be on_enqueue or on_failure");
    };
  }

  private <V> int show(ScriptTrial.Report<V> report, Function<V, Map<String, Object>> members) {
    report.printed().forEach(line -> out().println("print: " + TerminalText.ofLine(line)));
    return switch (report.result()) {
      case HookResult.Decided<V>(var output) -> {
        members.apply(output).forEach(this::line);
        line("steps", report.steps() + " of " + report.stepsMax());
        line("memory", report.bytes() + " of " + report.bytesMax() + " bytes");
        yield report(report.warnings());
      }
      case HookResult.Failed<V>(_, var reason) -> {
        var _ = report(report.warnings());
        throw new CommandFailure(fileName() + ": " + reason);
      }
    };
  }

  private void line(String label, Object value) {
    String text =
        value instanceof List<?> list
            ? list.stream().map(String::valueOf).collect(Collectors.joining(", "))
            : value.toString();
    out().println("%-15s%s".formatted(label, text.isEmpty() ? "(none)" : TerminalText.of(text)));
  }

  private static Map<String, Object> members(EnqueueHookOutput output) {
    Map<String, Object> members = new LinkedHashMap<>();
    members.put("tenant", output.tenant());
    if (output.lane() != null) {
      members.put("lane", output.lane());
    }
    members.put("weight", output.weight());
    members.put("limits", output.sharedLimits());
    if (!output.amounts().isEmpty()) {
      members.put("amounts", output.amounts());
    }
    PublishOptions options = output.options();
    if (options.delayMillis() != PublishOptions.UNSET) {
      members.put("delay_ms", options.delayMillis());
    }
    if (options.ttlMillis() != PublishOptions.UNSET) {
      members.put("ttl_ms", options.ttlMillis());
    }
    if (!options.uniqueKey().isEmpty()) {
      members.put("name", options.uniqueKey());
    }
    if (options.maxDelayMillis() != 0) {
      members.put("max_delay_ms", options.maxDelayMillis());
    }
    return members;
  }

  private static Map<String, Object> members(NackVerdict verdict) {
    Map<String, Object> members = new LinkedHashMap<>();
    switch (verdict) {
      case NackVerdict.Retry(long delayMillis, _) -> {
        members.put("action", "retry");
        members.put("delay_ms", delayMillis);
      }
      case NackVerdict.Backoff() -> members.put("action", "retry");
      case NackVerdict.DeadLetter() -> members.put("action", "dlq");
      case NackVerdict.Snooze _, NackVerdict.Decline _ ->
          throw new IllegalStateException("Scripts cannot snooze or decline");
      case NackVerdict.Pause(var delayMillis, var sharedLimit, _, _) -> {
        members.put("action", "pause");
        members.put("delay_ms", delayMillis);
        if (sharedLimit != null) {
          members.put("limit", sharedLimit);
        }
      }
    }
    return members;
  }
}
