package dev.vez.engine.node;

import dev.vez.domain.id.GroupId;
import dev.vez.engine.GroupServices;
import dev.vez.engine.NodeResources;
import dev.vez.engine.admin.QueueMonitor;
import dev.vez.ports.consensus.ReplicatedLog;
import dev.vez.ports.consensus.SnapshotCopy;
import dev.vez.ports.monitoring.NodeMonitor;
import dev.vez.ports.monitoring.QueueReadings;
import dev.vez.ports.monitoring.ReplicaReading;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;

/** Reads the state of a node, for metrics. */
record NodeReadings(Node node, NodeResources resources) implements NodeMonitor {

  @Override
  public boolean isServing() {
    return node.isServing();
  }

  @Override
  public List<GroupId> groups() {
    return node.router().groups();
  }

  @Override
  public Optional<ReplicaReading> replica(GroupId group) {
    return node.services(group).flatMap(this::replica);
  }

  private Optional<ReplicaReading> replica(GroupServices services) {
    ReplicatedLog member = services.group().replica().consensus();
    if (member == null
        || !(resources.isStandalone() || member.view().nodes().contains(resources.nodeId()))) {
      return Optional.empty();
    }
    return Optional.of(
        new ReplicaReading(
            services.isLeading(),
            member.view().term(),
            services.group().replica().appliedIndex(),
            node.hasFoundDivergence(services.id())));
  }

  @Override
  public boolean hasFailed(GroupId group) {
    return node.services(group)
        .filter(services -> services.group().replica().hasFailed())
        .isPresent();
  }

  @Override
  public Optional<SnapshotCopy> snapshotCopy(GroupId group) {
    return node.services(group).flatMap(services -> services.group().replica().snapshotCopy());
  }

  @Override
  public CompletionStage<Result<QueueReadings>> queues(GroupId group) {
    return node.services(group)
        .map(services -> new QueueMonitor(services.group(), resources.ports().clock()).read())
        .orElseGet(() -> Result.completed(new Rejection.LeaderUnknown()));
  }

  @Override
  public OptionalLong latestBackupSeconds() {
    return node.defaultServices().group().catalogue().config().latestBackupSeconds();
  }

  @Override
  public boolean hasQueue(String name) {
    return node.groupServices().stream()
        .anyMatch(each -> each.group().catalogue().queues().find(name) != null);
  }
}
