package dev.vez.cli.settings;

import dev.vez.cli.support.BrokerCommand;
import dev.vez.cli.support.BrokerSession;
import dev.vez.cli.support.DurationConverter;
import dev.vez.cli.support.TerminalText;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Target.Kind;
import dev.vez.protos.vez.v1.OverrideRequest;
import dev.vez.protos.vez.v1.PauseRequest;
import dev.vez.protos.vez.v1.SettingsView;
import dev.vez.protos.vez.v1.Target;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * Base class of the commands for the settings of one target. The same class can be a subcommand of
 * {@code vez queue}, {@code vez tenant} and {@code vez limit}; its parent decides the kind of the
 * target. In its help, {@code TARGET} stands for this kind, and {@code EXAMPLE} for the command
 * with a sample target.
 */
public abstract class TargetCommand extends BrokerCommand {

  private Kind kind = Kind.QUEUE;

  /** Adds the parameters and options that depend on the parent. Call it once, before parsing. */
  public final void complete(CommandSpec command) {
    kind = Kind.valueOf(command.parent().name().toUpperCase(Locale.ROOT));
    if (kind == Kind.LIMIT) {
      addParameter(command, "LIMIT", "Name of the shared limit, or a prefix such as customer:*.");
    } else {
      addParameter(command, "QUEUE", "Name of the queue.");
    }
    if (kind == Kind.TENANT) {
      addParameter(command, "TENANT", "Name of the tenant.");
    }
    addOptions(command);
    UsageMessageSpec help = command.usageMessage();
    help.description(fillIn(help.description(), command)).footer(fillIn(help.footer(), command));
  }

  private static void addParameter(CommandSpec command, String label, String description) {
    command.addPositional(
        PositionalParamSpec.builder()
            .index(String.valueOf(command.positionalParameters().size()))
            .arity("1")
            .required(true)
            .paramLabel(label)
            .description(description)
            .build());
  }

  private String[] fillIn(String[] lines, CommandSpec command) {
    String noun = kind == Kind.LIMIT ? "shared limit" : command.parent().name();
    String example =
        command.qualifiedName()
            + switch (kind) {
              case QUEUE -> " reports";
              case TENANT -> " reports acme";
              case LIMIT -> " llm:tokens";
            };
    return Arrays.stream(lines)
        .map(line -> line.replace("TARGET", noun).replace("EXAMPLE", example))
        .toArray(String[]::new);
  }

  /** Adds the options that derive from the table of settings; none by default. */
  protected void addOptions(CommandSpec command) {}

  /** Adds the option {@code --lane} if the target is a tenant. Returns whether it did. */
  final boolean addLaneOption(CommandSpec command, String description) {
    if (kind == Kind.TENANT) {
      command.addOption(
          OptionSpec.builder("--lane")
              .type(String.class)
              .paramLabel("LANE")
              .description(description)
              .build());
    }
    return kind == Kind.TENANT;
  }

  /** The value of {@code --lane}, or null. */
  final @Nullable String lane() {
    OptionSpec option = spec().findOption("--lane");
    return option == null ? null : option.getValue();
  }

  /** Pauses a lane of the tenant, or resumes it if the duration is zero. */
  final void pauseLane(BrokerSession session, String lane, Duration duration) {
    PauseRequest request =
        PauseRequest.newBuilder()
            .setQueue(parameter(0))
            .setTenant(parameter(1))
            .setLane(lane)
            .setDurationMs(duration.toMillis())
            .build();
    String what = "lane \"%s\" of %s".formatted(TerminalText.of(lane), targetText());
    print(
        session.call(VezAdminGrpc.getPauseMethod(), request),
        duration.isZero()
            ? "Resumed " + what
            : "Paused " + what + " for " + DurationConverter.text(duration));
  }

  /** The settings that the target has. */
  final List<Setting> settings() {
    return settingsOf(kind);
  }

  static List<Setting> settingsOf(Kind kind) {
    return Setting.all().stream().filter(setting -> setting.appliesTo(kind)).toList();
  }

  protected final Target target() {
    Target.Builder target = Target.newBuilder();
    return switch (kind) {
      case QUEUE -> target.setQueue(parameter(0)).build();
      case TENANT -> target.setQueue(parameter(0)).setTenant(parameter(1)).build();
      case LIMIT -> target.setLimit(parameter(0)).build();
    };
  }

  /** The target's display name, such as {@code queue "reports"}. */
  protected final String targetText() {
    return TerminalText.of(
        switch (kind) {
          case QUEUE -> "queue \"%s\"".formatted(parameter(0));
          case TENANT -> "tenant \"%s\" of queue \"%s\"".formatted(parameter(1), parameter(0));
          case LIMIT -> "shared limit \"%s\"".formatted(parameter(0));
        });
  }

  /** Prints a note if the target inherits a pause from its queue or prefix. */
  final void noteInheritedPause(SettingsView view) {
    boolean isOwn =
        (view.getOverridden().hasPaused() ? view.getOverridden() : view.getDeclared()).getPaused();
    if (view.getEffective().getPaused() && !isOwn) {
      String parent =
          kind == Kind.TENANT
              ? "queue \"%s\"".formatted(parameter(0))
              : "prefix \"%s\"".formatted(parameter(0).replaceFirst("(?s):.*", ":*"));
      note(
          "Note: deliveries will not resume while the %s is paused"
              .formatted(TerminalText.of(parent)));
    }
  }

  private String parameter(int index) {
    return spec().positionalParameters().get(index).getValue();
  }

  protected final SettingsView override(BrokerSession session, OverrideRequest.Builder request) {
    return session.call(VezAdminGrpc.getOverrideMethod(), request.setTarget(target()).build());
  }

  protected final SettingsView view(BrokerSession session) {
    return session.call(VezAdminGrpc.getGetSettingsMethod(), target());
  }
}
