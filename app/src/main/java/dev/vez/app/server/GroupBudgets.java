package dev.vez.app.server;

import dev.vez.app.config.Config;
import dev.vez.app.config.ConfigKeys;
import java.util.ArrayList;
import java.util.List;

/** Checks at startup that every Raft group gets enough of the budgets that the groups divide. */
final class GroupBudgets {

  private static final long MIB = 1 << 20;

  /** However small its share is, a replica's log can hold this many of the largest entries. */
  private static final int ENTRIES_IN_HEAP = 3;

  private GroupBudgets() {}

  /**
   * Checks the configuration.
   *
   * @throws StartFailure with everything that must be raised
   */
  static void check(Config config, long heapBytes) {
    long groups = config.get(ConfigKeys.GROUPS_MAX);
    if (groups == 0) {
      return;
    }
    // The groups divide half of each budget.
    long budget = 2 * groups * config.get(ConfigKeys.MAX_MESSAGE_BYTES);
    List<String> raises = new ArrayList<>();
    // Two fifths of the store's memory are write buffers.
    long store = budget * 5 / 2;
    if (config.get(ConfigKeys.STORE_BYTES) < store) {
      raises.add("`memory.store_bytes` to " + store);
    }
    long heap = 2 * groups * ENTRIES_IN_HEAP * ConsensusLibraries.entryBytes(config);
    if (config.isInCluster() && heapBytes < heap) {
      raises.add(
          "the heap to more than " + Math.ceilDiv(heap, MIB) + " MiB (VEZ_JAVA_OPTS=-Xmx...)");
    }
    if (!raises.isEmpty()) {
      throw new StartFailure(
          "with `groups.max` = "
              + groups
              + ", a group's share of the memory is too small for the largest message. Raise "
              + String.join(" and ", raises)
              + ", or lower `groups.max` or `server.max_message_bytes`");
    }
  }
}
