package dev.vez.engine.node;

import dev.vez.engine.NodeResources;
import dev.vez.engine.admin.QueueMonitor;
import dev.vez.engine.delivery.QueueGroup;
import dev.vez.ports.consensus.ConsensusGroup;
import dev.vez.ports.consensus.SnapshotCopy;
import dev.vez.ports.monitoring.NodeMonitor;
import dev.vez.ports.monitoring.QueueReadings;
import dev.vez.ports.monitoring.ReplicaReading;
import dev.vez.ports.result.Result;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;

/** Reads the state of a node, for metrics. */
final class NodeReadings implements NodeMonitor {

  private final Node node;
  private final NodeResources resources;
  private final QueueGroup group;
  private final QueueMonitor queues;

  NodeReadings(Node node, NodeResources resources) {
    this.node = node;
    this.resources = resources;
    this.group = node.defaultEngine().group();
    this.queues = new QueueMonitor(group, resources.ports().clock());
  }

  @Override
  public boolean isServing() {
    return node.isServing();
  }

  @Override
  public Optional<ReplicaReading> replica() {
    ConsensusGroup member = group.replica().consensus();
    if (member == null
        || !(resources.isStandalone() || member.view().nodes().contains(resources.nodeId()))) {
      return Optional.empty();
    }
    return Optional.of(
        new ReplicaReading(
            node.defaultEngine().isLeading(),
            member.view().term(),
            group.replica().appliedIndex(),
            node.hasFoundDivergence(group.id())));
  }

  @Override
  public Optional<SnapshotCopy> snapshotCopy() {
    return group.replica().snapshotCopy();
  }

  @Override
  public CompletionStage<Result<QueueReadings>> queues() {
    return queues.read();
  }

  @Override
  public OptionalLong latestBackupSeconds() {
    return group.catalogue().config().latestBackupSeconds();
  }

  @Override
  public boolean hasQueue(String name) {
    return node.engines().stream()
        .anyMatch(each -> each.group().catalogue().queues().find(name) != null);
  }
}
