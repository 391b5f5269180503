package dev.vez.cli.settings;

import dev.vez.adapters.grpc.codec.SettingsCodec;
import dev.vez.cli.support.BrokerSession;
import dev.vez.domain.config.Setting;
import dev.vez.protos.vez.v1.OverrideRequest;
import dev.vez.protos.vez.v1.SettingsView;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/** {@code vez queue reset}, {@code vez tenant reset} and {@code vez limit reset}. */
@Command(
    name = "reset",
    description = "Removes overrides of a TARGET, so that the declared values or defaults apply.",
    footer = {"", "Examples:", "  EXAMPLE --paused", "  EXAMPLE --all"})
public final class ResetCommand extends TargetCommand {

  @Option(names = "--all", description = "Remove all overrides, including a pause.")
  private boolean all;

  @Override
  protected void addOptions(CommandSpec command) {
    settings().forEach(setting -> command.addOption(SettingOptions.flag(setting)));
  }

  @Override
  protected void check() {
    if (all != selected().isEmpty()) {
      throw usageError("Specify either the settings to reset or --all");
    }
  }

  private List<Setting> selected() {
    ParseResult given = spec().commandLine().getParseResult();
    return settings().stream()
        .filter(setting -> given.hasMatchedOption(SettingOptions.option(setting)))
        .toList();
  }

  @Override
  protected void run(BrokerSession session) {
    // Names only existing overrides, because the admin of one queue may not reset every setting.
    SettingsView before = view(session);
    List<Setting> reset =
        all ? SettingsCodec.settings(before.getOverridden()).present() : selected();
    if (reset.isEmpty()) {
      print(before, "Nothing to reset for " + targetText());
      return;
    }
    OverrideRequest.Builder request = OverrideRequest.newBuilder();
    reset.forEach(setting -> request.addClear(setting.path()));
    String names = reset.stream().map(SettingOptions::name).collect(Collectors.joining(", "));
    print(override(session, request), "Reset " + names + " of " + targetText());
  }
}
