package dev.vez.app.telemetry;

import dev.vez.domain.id.GroupId;
import dev.vez.ports.monitoring.NodeMonitor;
import dev.vez.ports.monitoring.ReplicaReading;
import dev.vez.ports.storage.StoreException;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.metrics.Meter;
import io.opentelemetry.api.metrics.ObservableLongMeasurement;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gauges of this node: health, replica, disk and memory. */
final class NodeGauges {

  private static final Logger LOG = LoggerFactory.getLogger(NodeGauges.class);

  private static final AttributeKey<String> AREA = AttributeKey.stringKey("area");

  private final Meter meter;
  private final Attributes common;

  /**
   * Creates the gauges. Call the other methods to register them.
   *
   * @param common attributes of every metric
   */
  NodeGauges(Meter meter, Attributes common) {
    this.meter = meter;
    this.common = common;
  }

  /** Registers the gauges of health and of the replica. */
  void watch(NodeMonitor monitor) {
    observe(
        "vez.node.serving",
        "",
        "1 if this node accepts calls, else 0",
        () -> monitor.isServing() ? 1 : 0);
    var _ =
        meter
            .gaugeBuilder("vez.backup.latest_timestamp")
            .ofLongs()
            .setUnit("s")
            .setDescription(
                "Time when the latest backup was created, in seconds since the Unix epoch")
            .buildWithCallback(
                gauge ->
                    monitor
                        .latestBackupSeconds()
                        .ifPresent(created -> gauge.record(created, common)));
    ObservableLongMeasurement leader =
        gauge("vez.raft.leader", "", "1 if this node is the leader, else 0");
    ObservableLongMeasurement changes =
        meter
            .counterBuilder("vez.raft.leader_changes")
            .setUnit("{change}")
            .setDescription("Leader changes seen by this node")
            .buildObserver();
    ObservableLongMeasurement applied =
        gauge(
            "vez.raft.applied_index",
            "",
            "Index of the last log entry applied to this node's store");
    ObservableLongMeasurement diverged =
        gauge(
            "vez.raft.diverged",
            "",
            "1 if this node is the leader and replicas have diverged, else 0");
    ObservableLongMeasurement failed =
        gauge("vez.raft.failed", "", "1 if an error has stopped this node's replica, else 0");
    meter.batchCallback(
        () -> {
          for (GroupId group : monitor.groups()) {
            Attributes attributes = attributesOf(group);
            failed.record(monitor.hasFailed(group) ? 1 : 0, attributes);
            ReplicaReading replica = monitor.replica(group).orElse(null);
            if (replica != null) {
              leader.record(replica.isLeader() ? 1 : 0, attributes);
              changes.record(replica.leaderChanges(), attributes);
              applied.record(replica.appliedIndex(), attributes);
              diverged.record(replica.hasFoundDivergence() ? 1 : 0, attributes);
            } else if (!group.isDefault()) {
              // Lets an alert fire even if all nodes of the group are down.
              leader.record(0, attributes);
            }
          }
        },
        leader,
        changes,
        applied,
        diverged,
        failed);
    watchSnapshotCopy(monitor);
  }

  private void watchSnapshotCopy(NodeMonitor monitor) {
    var size = gauge("vez.snapshot_copy.size", "By", "Size of the snapshot that is being copied");
    var received = gauge("vez.snapshot_copy.received", "By", "Snapshot bytes received");
    var remaining =
        gauge(
            "vez.snapshot_copy.remaining", "s", "Estimated time until the snapshot copy completes");
    meter.batchCallback(
        () -> {
          for (GroupId group : monitor.groups()) {
            monitor
                .snapshotCopy(group)
                .ifPresent(
                    copy -> {
                      size.record(copy.totalBytes(), attributesOf(group));
                      received.record(copy.copiedBytes(), attributesOf(group));
                      remaining.record(copy.remainingSeconds(), attributesOf(group));
                    });
          }
        },
        size,
        received,
        remaining);
  }

  /** {@code default} has no label, so its series continue when groups are enabled. */
  private Attributes attributesOf(GroupId group) {
    return group.isDefault() ? common : common.toBuilder().put("group", group.name()).build();
  }

  /** Registers the gauges of the disk. */
  void watch(DiskReadings disk) {
    observe(
        "vez.disk.free",
        "By",
        "Free disk space for the data folder, within its size limit",
        disk::freeBytes);
    observe(
        "vez.disk.reserve",
        "By",
        "Free disk space below which new messages are rejected",
        disk::reserveBytes);
    observe("vez.store.size", "By", "Size of the data folder", disk::storeBytes);
  }

  /**
   * Registers the gauges of the memory.
   *
   * @param direct direct memory in use, in bytes
   * @param directMax limit of the direct memory, in bytes
   */
  void watchMemory(LongSupplier direct, long directMax) {
    ObservableLongMeasurement used = gauge("vez.memory.used", "By", "Memory in use");
    ObservableLongMeasurement limit = gauge("vez.memory.limit", "By", "Memory limit");
    Attributes ofHeap = common.toBuilder().put(AREA, "heap").build();
    Attributes ofDirect = common.toBuilder().put(AREA, "direct").build();
    meter.batchCallback(
        () -> {
          MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
          used.record(heap.getUsed(), ofHeap);
          limit.record(heap.getMax(), ofHeap);
          used.record(direct.getAsLong(), ofDirect);
          limit.record(directMax, ofDirect);
        },
        used,
        limit);
  }

  /** Registers a gauge whose value is missing if it cannot be determined. */
  private void observe(String name, String unit, String description, LongSupplier value) {
    var _ =
        meter
            .gaugeBuilder(name)
            .ofLongs()
            .setUnit(unit)
            .setDescription(description)
            .buildWithCallback(
                gauge -> {
                  try {
                    gauge.record(value.getAsLong(), common);
                  } catch (StoreException unknown) {
                    LOG.debug("Cannot collect metric {}", name, unknown);
                  }
                });
  }

  private ObservableLongMeasurement gauge(String name, String unit, String description) {
    return meter
        .gaugeBuilder(name)
        .ofLongs()
        .setUnit(unit)
        .setDescription(description)
        .buildObserver();
  }
}
