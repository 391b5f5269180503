package dev.vez.cli;

import dev.vez.app.server.StartFailure;
import dev.vez.cli.demo.Demo;
import dev.vez.cli.demo.DemoCluster;
import dev.vez.cli.demo.DemoConfig;
import dev.vez.cli.demo.DemoFolder;
import dev.vez.cli.demo.GroupsDemo;
import dev.vez.cli.support.BaseCommand;
import dev.vez.cli.support.CommandFailure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code vez demo}. */
@Command(
    name = "demo",
    description = "Shows how tenants share workers fairly. Takes less than a minute.",
    footer = {
      "",
      "Starts a temporary broker on a free loopback port, and deletes its data afterwards.",
      "With --nodes 3, starts a cluster and kills the leader halfway through. Exits with 1"
          + " if an accepted message is lost.",
      "",
      "Examples:",
      "  vez demo --messages 500",
      "  vez demo --nodes 3"
    })
public final class DemoCommand extends BaseCommand {

  /** Duration of each measurement of worker time. */
  private static final Duration SHARING = Duration.ofSeconds(6);

  @Option(
      names = "--messages",
      paramLabel = "N",
      description = "Number of messages the noisy tenant publishes (default: ${DEFAULT-VALUE}).",
      defaultValue = "10000")
  private int messages;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "Number of nodes, 1 or 3 (default: ${DEFAULT-VALUE}).",
      defaultValue = "1")
  private int nodes;

  @Option(
      names = "--groups",
      description = "Show instead how queues with their own leaders fail over, on three nodes.")
  private boolean hasGroups;

  @Override
  public Integer call() throws InterruptedException, IOException {
    if (messages < 1) {
      throw usageError("--messages must be at least 1");
    }
    if (nodes != 1 && nodes != DemoCluster.NODES) {
      throw usageError("--nodes must be 1 or " + DemoCluster.NODES);
    }
    if (hasGroups
        && Stream.of("--nodes", "--messages")
            .anyMatch(spec().commandLine().getParseResult()::hasMatchedOption)) {
      throw usageError("--groups cannot be combined with --nodes or --messages");
    }
    Demo demo = new Demo(messages, out(), isTerminal());
    try (DemoFolder folder = DemoFolder.create()) {
      long lost = 0;
      if (hasGroups) {
        lost = new GroupsDemo(out()).run(folder.path());
      } else if (nodes == 1) {
        demo.run(DemoConfig.of(folder.path(), "http.listen_addr=127.0.0.1:0"), SHARING);
      } else {
        lost = demo.runInCluster(folder.path());
      }
      if (lost > 0) {
        throw new CommandFailure("accepted messages were lost");
      }
      return 0;
    } catch (StartFailure | IllegalStateException | UncheckedIOException failure) {
      throw new CommandFailure(String.valueOf(failure.getMessage()), failure);
    } catch (CompletionException failure) {
      throw new CommandFailure("a call to the broker failed: " + failure.getMessage(), failure);
    }
  }
}
