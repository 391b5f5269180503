package dev.vez.engine.node;

import dev.vez.domain.id.GroupId;
import dev.vez.engine.Engine;
import dev.vez.engine.NodeResources;
import dev.vez.engine.admin.QueueMonitor;
import dev.vez.ports.consensus.ConsensusGroup;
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
    return node.engine(group).flatMap(this::replica);
  }

  private Optional<ReplicaReading> replica(Engine engine) {
    ConsensusGroup member = engine.group().replica().consensus();
    if (member == null
        || !(resources.isStandalone() || member.view().nodes().contains(resources.nodeId()))) {
      return Optional.empty();
    }
    return Optional.of(
        new ReplicaReading(
            engine.isLeading(),
            member.view().term(),
            engine.group().replica().appliedIndex(),
            node.hasFoundDivergence(engine.id())));
  }

  @Override
  public boolean hasFailed(GroupId group) {
    return node.engine(group).filter(engine -> engine.group().replica().hasFailed()).isPresent();
  }

  @Override
  public Optional<SnapshotCopy> snapshotCopy(GroupId group) {
    return node.engine(group).flatMap(engine -> engine.group().replica().snapshotCopy());
  }

  @Override
  public CompletionStage<Result<QueueReadings>> queues(GroupId group) {
    return node.engine(group)
        .map(engine -> new QueueMonitor(engine.group(), resources.ports().clock()).read())
        .orElseGet(() -> Result.completed(new Rejection.LeaderUnknown()));
  }

  @Override
  public OptionalLong latestBackupSeconds() {
    return node.defaultEngine().group().catalogue().config().latestBackupSeconds();
  }

  @Override
  public boolean hasQueue(String name) {
    return node.engines().stream()
        .anyMatch(each -> each.group().catalogue().queues().find(name) != null);
  }
}
