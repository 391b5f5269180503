package dev.vez.cli.settings;

import dev.vez.cli.support.BrokerSession;
import dev.vez.cli.support.DurationConverter;
import dev.vez.protos.vez.v1.OverrideRequest;
import dev.vez.protos.vez.v1.Settings;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** {@code vez queue pause}, {@code vez tenant pause} and {@code vez limit pause}. */
@Command(
    name = "pause",
    description = "Pauses deliveries for a TARGET. Messages are still accepted.",
    footer = {"", "Example:", "  EXAMPLE"})
public final class PauseCommand extends TargetCommand {

  private static final Duration LANE_PAUSE_MAX = Duration.ofDays(7);

  @Override
  protected void addOptions(CommandSpec command) {
    if (addLaneOption(command, "Pause only this lane of the tenant.")) {
      command.addOption(
          OptionSpec.builder("--for")
              .type(Duration.class)
              .converters(new DurationConverter())
              .paramLabel("DURATION")
              .description("With --lane: how long, such as 10m (default and maximum: 7d).")
              .build());
    }
  }

  @Override
  protected void check() {
    Duration duration = duration();
    if (duration != null
        && (lane() == null || duration.isZero() || duration.compareTo(LANE_PAUSE_MAX) > 0)) {
      throw usageError("--for requires --lane, and must be between 1ms and 7d");
    }
  }

  private @Nullable Duration duration() {
    OptionSpec option = spec().findOption("--for");
    return option == null ? null : option.getValue();
  }

  @Override
  protected void run(BrokerSession session) {
    String lane = lane();
    if (lane != null) {
      pauseLane(session, lane, Objects.requireNonNullElse(duration(), LANE_PAUSE_MAX));
      return;
    }
    Settings.Builder paused = Settings.newBuilder().setPaused(true);
    print(
        override(session, OverrideRequest.newBuilder().setSettings(paused)),
        "Paused " + targetText());
  }
}
