package dev.vez.cli.queue;

import dev.vez.cli.support.BaseCommand;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that select the messages of a bulk action. */
final class MessageFilter {

  @Option(names = "--tenant", paramLabel = "TENANT", description = "Only this tenant's messages.")
  private @Nullable String tenant;

  @Option(
      names = "--lane",
      paramLabel = "LANE",
      description = "Only messages in this lane of --tenant.")
  private @Nullable String lane;

  @Option(
      names = "--error",
      paramLabel = "TEXT",
      description =
          "Only messages whose last error is exactly this text, or has this pattern in vez explain.")
  private @Nullable String error;

  void check(BaseCommand command) {
    if (lane != null && (lane.isEmpty() || tenant == null)) {
      throw command.usageError("--lane requires a lane name and --tenant");
    }
  }

  /** Passes the given options to the setters of a request. */
  void apply(Consumer<String> setTenant, Consumer<String> setLane, Consumer<String> setError) {
    Optional.ofNullable(tenant).ifPresent(setTenant);
    Optional.ofNullable(lane).ifPresent(setLane);
    Optional.ofNullable(error).ifPresent(setError);
  }

  /** Returns the text that follows the queue's name in a question. */
  String describe() {
    return (tenant == null ? "" : " and tenant \"" + tenant + "\"")
        + (lane == null ? "" : " in lane \"" + lane + "\"")
        + (error == null ? "" : " with the error \"" + error + "\"");
  }
}
