package dev.vez.simulation.cluster;

import dev.vez.ports.api.Route;
import dev.vez.simulation.world.Endpoint;
import dev.vez.simulation.world.SimulatedNode;
import dev.vez.simulation.world.World;
import org.jspecify.annotations.Nullable;

/**
 * The cluster as the clients of one Raft group see it.
 *
 * @param world the view of that group
 * @param queue any queue of the group; empty for {@code default}
 */
public record ClusterView(World world, SimulatedCluster whole, String queue) {

  /** See {@link SimulatedCluster#nodeToCall}. */
  public @Nullable Endpoint nodeToCall() {
    SimulatedNode node = whole.nodeToCall(world.groups().ownerOf(queue));
    return node == null
        ? null
        : new Endpoint(world, node, queue.isEmpty() ? Route.DEFAULT : Route.ofQueue(queue));
  }

  /** Whether the group's nodes are up and have applied its log up to this index, and no further. */
  public boolean hasApplied(long index) {
    return whole.hasApplied(world.group(), index);
  }
}
