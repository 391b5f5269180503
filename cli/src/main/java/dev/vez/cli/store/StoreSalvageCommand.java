package dev.vez.cli.store;

import dev.vez.app.server.OfflineStores;
import dev.vez.app.server.RestoredFolder;
import dev.vez.cli.support.CommandFailure;
import dev.vez.cli.support.TerminalText;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code vez store salvage}. */
@Command(
    name = "salvage",
    description = {
      "Copies all readable data from a stopped node to the data folder of a new",
      "standalone broker, and lists what was lost. Does not modify the old data."
    },
    footer = {"", "Example: vez store salvage --data-dir data --to data.new"})
final class StoreSalvageCommand extends StoreSubcommand {

  @Option(
      names = "--to",
      paramLabel = "DIR",
      required = true,
      description = "New data folder. Must be empty or not exist yet.")
  private Path newFolder = Path.of("");

  @Option(
      names = "--cluster-is-lost",
      description =
          "Salvage a cluster node, even though it may be missing accepted messages. Use only"
              + " if a majority of the nodes have lost their data.")
  private boolean isClusterLost;

  @Option(
      names = "--group",
      paramLabel = "NUMBER",
      description = "Salvage only the store in the folder group-NUMBER, without API keys.")
  private int group;

  @Override
  public Integer call() {
    offline(this::salvage);
    return 0;
  }

  private void salvage(OfflineStores stores) {
    if (stores.isOfCluster() && !isClusterLost && !stores.groupsSetAside().contains(group)) {
      throw new CommandFailure(
          """
          the data folder belongs to a cluster node, and may be missing accepted messages
            * If a majority of the nodes still has its data, replace this node. Nothing is lost.
            * Otherwise, add --cluster-is-lost to make a standalone broker from this node's store.
          The steps are in docs/operations/recovery.md.""");
    }
    AtomicBoolean hasLosses = new AtomicBoolean();
    RestoredFolder.Contents contents =
        stores.salvage(
            group,
            newFolder,
            loss -> {
              hasLosses.set(true);
              out().println(TerminalText.of(loss));
            });
    String what =
        hasLosses.get()
            ? "the rest"
            : group != 0
                ? "group " + group
                : stores.isOfCluster() ? "this node's store" : "everything";
    out()
        .printf(
            "Salvaged %s to %s (queues: %d, messages: %d)%n",
            what, newFolder, contents.queues(), contents.messages());
    contents.advice().ifPresent(out()::println);
    if (hasLosses.get() || stores.isOfCluster()) {
      out()
          .printf(
              """
              %s complete up to %s.
              Messages accepted since then are missing. Messages acked since then will be delivered again.
              """,
              hasLosses.get() ? "Apart from these losses, it is" : "It is",
              contents.time().truncatedTo(ChronoUnit.MILLIS));
    }
  }
}
