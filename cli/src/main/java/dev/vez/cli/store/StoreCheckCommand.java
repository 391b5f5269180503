package dev.vez.cli.store;

import dev.vez.app.server.OfflineStores;
import picocli.CommandLine.Command;

/** {@code vez store check}. */
@Command(
    name = "check",
    description = {
      "Checks the store of a stopped node for damage; does not read the Raft log. A node"
          + " with a damaged",
      "store refuses to start; in a cluster, the node is rebuilt from its peers."
    },
    footer = {"", "Example: vez store check --data-dir data"})
final class StoreCheckCommand extends StoreSubcommand {

  @Override
  public Integer call() {
    offline(this::check);
    return 0;
  }

  private void check(OfflineStores stores) {
    int count = stores.check();
    out().println(count == 1 ? "The store is intact" : "All " + count + " stores are intact");
    for (int group : stores.groupsSetAside()) {
      out()
          .println(
              "Not checked: the store of a group that was deleted by force; see vez store salvage --group "
                  + group);
      stores.foldersSetAside(group).forEach(folder -> out().println("  It occupies " + folder));
    }
  }
}
