package dev.vez.app.telemetry;

import dev.vez.domain.id.GroupId;
import dev.vez.ports.consensus.SnapshotCopy;
import dev.vez.ports.monitoring.NodeMonitor;
import dev.vez.ports.monitoring.QueueReading;
import dev.vez.ports.monitoring.QueueReadings;
import dev.vez.ports.monitoring.ReplicaReading;
import dev.vez.ports.result.Result;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Returns fixed readings. */
final class FixedReadings implements NodeMonitor {

  final Map<GroupId, QueueReadings> named = new HashMap<>();
  final Set<String> deleted = new HashSet<>();
  CompletableFuture<Result<QueueReadings>> queues = new CompletableFuture<>();

  void has(QueueReading... readings) {
    has(new QueueReadings(List.of(readings), List.of(), List.of()));
  }

  void has(QueueReadings readings) {
    queues = CompletableFuture.completedFuture(Result.accepted(readings));
  }

  @Override
  public CompletionStage<Result<QueueReadings>> queues(GroupId group) {
    QueueReadings readings = named.get(group);
    return readings == null ? queues : CompletableFuture.completedFuture(Result.accepted(readings));
  }

  @Override
  public List<GroupId> groups() {
    return Stream.concat(Stream.of(GroupId.DEFAULT), named.keySet().stream()).toList();
  }

  @Override
  public boolean hasQueue(String name) {
    return !deleted.contains(name);
  }

  @Override
  public boolean isServing() {
    return true;
  }

  @Override
  public Optional<ReplicaReading> replica(GroupId group) {
    return Optional.of(new ReplicaReading(true, 1, 5, false));
  }

  @Override
  public boolean hasFailed(GroupId group) {
    return false;
  }

  @Override
  public Optional<SnapshotCopy> snapshotCopy(GroupId group) {
    return Optional.of(new SnapshotCopy(100, 900, 50));
  }

  @Override
  public OptionalLong latestBackupSeconds() {
    return OptionalLong.of(1);
  }
}
