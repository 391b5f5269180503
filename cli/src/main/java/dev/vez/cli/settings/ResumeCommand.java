package dev.vez.cli.settings;

import dev.vez.cli.support.BrokerSession;
import dev.vez.domain.config.Setting;
import dev.vez.protos.vez.v1.OverrideRequest;
import dev.vez.protos.vez.v1.Settings;
import dev.vez.protos.vez.v1.SettingsView;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;

/** {@code vez queue resume}, {@code vez tenant resume} and {@code vez limit resume}. */
@Command(
    name = "resume",
    description = "Resumes deliveries for a TARGET, no matter who paused it.",
    footer = {"", "Example:", "  EXAMPLE"})
public final class ResumeCommand extends TargetCommand {

  @Override
  protected void addOptions(CommandSpec command) {
    addLaneOption(command, "Resume only this lane of the tenant.");
  }

  @Override
  protected void run(BrokerSession session) {
    String lane = lane();
    if (lane != null) {
      pauseLane(session, lane, Duration.ZERO);
      return;
    }
    SettingsView view =
        override(session, OverrideRequest.newBuilder().addClear(Setting.PAUSED.path()));
    if (view.getDeclared().getPaused()) {
      Settings.Builder running = Settings.newBuilder().setPaused(false);
      view = override(session, OverrideRequest.newBuilder().setSettings(running));
    }
    print(view, "Resumed " + targetText());
    noteInheritedPause(view);
  }
}
