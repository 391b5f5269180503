package dev.vez.engine.cluster.membership;

import dev.vez.engine.cluster.peer.NodeState;
import dev.vez.engine.delivery.QueueRuntime;
import dev.vez.ports.runtime.Timers;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when the machine version of {@code default} is raised: once all nodes support a newer
 * one, unless the operator holds the upgrade. Until then, a cluster that is upgraded node by node
 * keeps the old rules. Named groups follow {@code default} with their next fence.
 */
public final class MachineVersionUpgrader {

  private static final Logger LOG = LoggerFactory.getLogger(MachineVersionUpgrader.class);

  private static final long HOLD_CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final QueueRuntime group;
  private final BooleanSupplier isLeading;
  private final Timers timers;

  public MachineVersionUpgrader(QueueRuntime group, BooleanSupplier isLeading, Timers timers) {
    this.group = group;
    this.isLeading = isLeading;
    this.timers = timers;
  }

  /**
   * Checks once, on the leader of a cluster. Does nothing unless every node has answered, because
   * an unreachable node may run an older release.
   *
   * @param nodes the IDs of all nodes
   * @param states the states of the nodes that have answered, by node ID
   */
  public void upgradeCluster(Set<Long> nodes, Map<Long, NodeState> states) {
    if (!isHeld()) {
      group
          .replica()
          .raiseMachineVersion(
              states.keySet().containsAll(nodes)
                  ? states.values().stream()
                      .mapToInt(NodeState::newestMachineVersion)
                      .min()
                      .orElse(0)
                  : 0);
    }
  }

  /**
   * Upgrades a standalone broker, now or when the hold ends. Logs a warning if the upgrade is held,
   * because a standalone broker has no cluster status to report it.
   *
   * @param newest the newest machine version that this node supports
   */
  public void upgradeStandalone(int newest) {
    int used = group.catalogue().machineVersion();
    if (used < newest && isHeld()) {
      LOG.warn(
          "The upgrade from machine version {} to {} is held: a rollback is possible, and new features are disabled. To finalize it, run: vez config set upgrade.hold false",
          used,
          newest);
    }
    raiseOnceReleased(newest);
  }

  private void raiseOnceReleased(int newest) {
    if (!isHeld()) {
      group.replica().raiseMachineVersion(newest);
    } else if (isLeading.getAsBoolean() && group.catalogue().machineVersion() < newest) {
      timers.schedule(HOLD_CHECK_NANOS, () -> raiseOnceReleased(newest));
    }
  }

  private boolean isHeld() {
    return group.catalogue().config().isUpgradeHeld();
  }
}
