package dev.vez.app.cli.settings;

import dev.vez.app.cli.support.BrokerSession;
import dev.vez.protos.vez.v1.OverrideRequest;
import dev.vez.protos.vez.v1.Settings;
import picocli.CommandLine.Command;

/** {@code vez queue pause}, {@code vez tenant pause} and {@code vez limit pause}. */
@Command(
    name = "pause",
    description = "Stops the deliveries of a TARGET. Messages are still accepted.",
    footer = {"", "Example:", "  EXAMPLE"})
public final class PauseCommand extends TargetCommand {

  @Override
  protected void run(BrokerSession session) {
    Settings.Builder paused = Settings.newBuilder().setPaused(true);
    print(
        override(session, OverrideRequest.newBuilder().setSettings(paused)),
        "Paused " + targetText());
  }
}
