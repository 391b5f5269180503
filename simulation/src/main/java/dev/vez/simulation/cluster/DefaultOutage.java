package dev.vez.simulation.cluster;

import dev.vez.domain.id.GroupId;
import dev.vez.domain.record.FenceRecord;
import dev.vez.engine.GroupServices;
import dev.vez.ports.api.Route;
import dev.vez.ports.consensus.ReplicatedLog;
import dev.vez.ports.result.Result;
import dev.vez.simulation.audit.Event;
import dev.vez.simulation.audit.Invariant;
import dev.vez.simulation.consensus.RaftNetwork;
import dev.vez.simulation.world.FaultKind;
import dev.vez.simulation.world.SimulatedNode;
import dev.vez.simulation.world.World;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Checks that named groups are independent. It stops all messages of {@code default} in whatever
 * state the faults have left, and sometimes those of one node. Each other group must then survive
 * an election and commit an entry.
 */
public final class DefaultOutage {

  /** By then, a leader without a majority has stepped down. */
  private static final long BEGIN_MICROS = 3_000_000;

  private static final long LOOK_MICROS = 500_000;
  private static final int LOOKS_MAX = 60;

  private final World world;
  private final SimulatedCluster cluster;
  private final List<SimulatedNode> connected;
  private final List<GroupId> waiting = new ArrayList<>();

  /** Starts the outage. Call this when faults have ended. */
  public DefaultOutage(World world, SimulatedCluster cluster) {
    this.world = world;
    this.cluster = cluster;
    connected = new ArrayList<>(cluster.nodes());
    world.groups().directory().groups().forEach(each -> waiting.add(each.id()));
    world.faults().count(FaultKind.DEFAULT_OUTAGE);
    connected.forEach(node -> network(GroupId.DEFAULT).setDetached(node.id(), true));
    if (world.chance().percent(50)) {
      connected.remove(world.chance().any(connected));
    }
    isolate();
    world.afterMicros(
        BEGIN_MICROS,
        () -> {
          waiting.forEach(each -> network(each).disturb(world.chance()));
          lookLater(LOOKS_MAX);
        });
  }

  /** Whether every group has committed an entry, or need not. */
  public boolean isOver() {
    return waiting.isEmpty();
  }

  private void lookLater(int looksLeft) {
    world.afterMicros(
        LOOK_MICROS,
        () -> {
          waiting.removeIf(group -> !mustProgress(group));
          if (isOver()) {
            return;
          }
          isolate();
          if (looksLeft == 0) {
            world.happened(
                new Event.Breached(
                    Invariant.GROUPS_INDEPENDENT,
                    "No progress without the group default in " + describe(waiting.getFirst())));
            waiting.clear();
          } else {
            List.copyOf(waiting).forEach(group -> connected.forEach(node -> commit(group, node)));
            lookLater(looksLeft - 1);
          }
        });
  }

  /** Must be repeated, because the end of an earlier partition restores all links. */
  private void isolate() {
    for (SimulatedNode lost : cluster.nodes()) {
      if (!connected.contains(lost)) {
        for (SimulatedNode other : connected) {
          network(GroupId.DEFAULT).cut(lost.id(), other.id());
          network(GroupId.DEFAULT).cut(other.id(), lost.id());
        }
      }
    }
  }

  private void commit(GroupId group, SimulatedNode node) {
    node.services(group)
        .ifPresent(
            services ->
                world.listen(
                    node.router()
                        .callHere(
                            new Route.ToGroup(group.name()),
                            _ -> services.group().catalogueIndex()),
                    result -> {
                      if (result instanceof Result.Accepted<Long>) {
                        waiting.remove(group);
                      }
                    }));
  }

  /** While members change, the condition must hold in the configuration of each replica. */
  private boolean mustProgress(GroupId group) {
    FenceRecord fence = world.groups().fence(group.number());
    Set<List<Long>> configurations = new HashSet<>(Set.of(network(group).voters()));
    Set<Long> running = new HashSet<>();
    Set<Long> atFence = new HashSet<>();
    for (SimulatedNode node : connected) {
      GroupServices services = node.services(group).orElse(null);
      ReplicatedLog member = services == null ? null : services.group().replica().consensus();
      if (services != null && member != null && !member.view().voters().isEmpty()) {
        configurations.add(member.view().voters());
        running.add((long) node.id());
        if (services.group().catalogue().directory().index() >= fence.index()) {
          atFence.add((long) node.id());
        }
      }
    }
    return !fence.isClosed()
        && configurations.stream()
            .allMatch(
                voters ->
                    voters.stream().filter(running::contains).count() > voters.size() / 2
                        && voters.stream().anyMatch(atFence::contains));
  }

  private String describe(GroupId group) {
    StringBuilder text =
        new StringBuilder(group.name() + " with " + world.groups().fence(group.number()));
    for (SimulatedNode node : connected) {
      node.services(group)
          .ifPresent(
              services ->
                  text.append(
                      "; node %d: %s, directory %d, %s"
                          .formatted(
                              node.id(),
                              services.status(),
                              services.group().catalogue().directory().index(),
                              Optional.ofNullable(services.group().replica().consensus())
                                  .map(ReplicatedLog::view)
                                  .orElse(null))));
    }
    return text.toString();
  }

  private RaftNetwork network(GroupId group) {
    return cluster.links().networkOf(group.number());
  }
}
