package dev.vez.simulation.cluster;

import dev.vez.domain.id.GroupId;
import dev.vez.engine.cluster.membership.JoinClient;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Result;
import dev.vez.simulation.world.Endpoint;
import dev.vez.simulation.world.SimulatedNode;
import dev.vez.simulation.world.World;
import java.util.List;

/**
 * Replaces one node of a cluster repeatedly. Either an operator removes the running node, or the
 * node asks to be rebuilt, as it does with a damaged store.
 */
public final class NodeReplacement {

  private static final long LOOK_MICROS_MAX = 1_000_000;
  private static final int ONE_IN_LOOKS = 5;

  private final World world;
  private final SimulatedCluster cluster;
  private final SimulatedNode node;

  /** The last incarnation before the node got its current disk. */
  private int rebuiltAfter;

  /** Chooses the node. The cluster must have at least three. */
  public NodeReplacement(World world, SimulatedCluster cluster) {
    this.world = world;
    this.cluster = cluster;
    node = world.chance().any(cluster.nodes());
  }

  /** Starts replacements until faults end, and completes the last one. */
  public void start() {
    world.afterMicros(world.chance().between(1, LOOK_MICROS_MAX), this::look);
  }

  private void look() {
    List<Long> voters = cluster.links().networkOf(GroupId.DEFAULT.number()).voters();
    if (!world.groups().isMember(node.member())) {
      if (node.incarnation() > rebuiltAfter
          && !voters.isEmpty()
          && !voters.contains((long) node.id())
          && world.groups().directory().groupsOn(node.id()).isEmpty()) {
        rebuild();
      }
    } else if (node.incarnation() > rebuiltAfter
        && voters.size() >= 3
        && world.faults().strikesOneIn(ONE_IN_LOOKS)) {
      if (world.chance().percent(50)) {
        leave();
        return;
      }
      remove();
    }
    start();
  }

  private void remove() {
    Endpoint called = new ClusterView(world, cluster, "").nodeToCall();
    if (called != null) {
      world.listen(called.members().removeNode(node.id()), _ -> {});
    }
  }

  /** If the cluster cannot spare the node, the operator repairs its disk. */
  private void leave() {
    SimulatedNode asked =
        cluster.nodes().stream()
            .filter(each -> each != node && each.isLeader(GroupId.DEFAULT))
            .findFirst()
            .orElse(node);
    node.hold();
    world.listen(
        JoinClient.leave(
            cluster.links().outside(node),
            asked.member().address(),
            SimulatedCluster.CLUSTER_ID,
            node.id()),
        result -> {
          if (result instanceof Result.Accepted<Done>) {
            rebuild();
          } else {
            node.release();
          }
          start();
        });
  }

  private void rebuild() {
    rebuiltAfter = node.incarnation();
    cluster.rebuild(node);
  }
}
