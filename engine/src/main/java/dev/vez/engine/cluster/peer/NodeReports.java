package dev.vez.engine.cluster.peer;

import dev.vez.engine.cluster.peer.proto.NodeReport;
import dev.vez.engine.cluster.peer.proto.ReplicaReport;
import dev.vez.ports.runtime.Clock;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;

/**
 * The latest report of each node, including this one. Reports tell nodes without a replica who
 * leads a named group, and how far its fence has advanced. Thread-safe.
 */
public final class NodeReports {

  /** Nodes report once a second, so an older report comes from a node that is down or cut off. */
  private static final long AGE_NANOS_MAX = TimeUnit.SECONDS.toNanos(4);

  private record Received(NodeReport report, long nanos) {}

  private final Clock clock;
  private final Map<Long, Received> latest = new ConcurrentSkipListMap<>();

  public NodeReports(Clock clock) {
    this.clock = clock;
  }

  /** Stores a report, and returns whether it differs from the node's previous one. */
  public boolean put(long nodeId, NodeReport report) {
    Received before = latest.put(nodeId, new Received(report, clock.monotonicNanos()));
    return before == null || !before.report.equals(report);
  }

  /** Discards the report of a node. */
  public void forget(long nodeId) {
    latest.remove(nodeId);
  }

  /** Discards the reports of nodes that have fallen silent. */
  public void expire() {
    long nowNanos = clock.monotonicNanos();
    latest.values().removeIf(each -> nowNanos - each.nanos > AGE_NANOS_MAX);
  }

  /** Returns the report of a node; all values are 0 if there is none. */
  public NodeReport of(long nodeId) {
    Received received = latest.get(nodeId);
    return received == null ? NodeReport.getDefaultInstance() : received.report;
  }

  /** Returns a node's report on its replica; all values are 0 if there is none. */
  public ReplicaReport of(long nodeId, int group) {
    for (ReplicaReport each : of(nodeId).getReplicasList()) {
      if (each.getGroup() == group) {
        return each;
      }
    }
    return ReplicaReport.getDefaultInstance();
  }

  /** Returns the node that claims to lead a group in the highest term; 0 if none does. */
  public long leaderOf(int group) {
    return latest.keySet().stream()
        .filter(node -> of(node, group).getLeaderTerm() > 0)
        .max(Comparator.comparingLong(node -> of(node, group).getLeaderTerm()))
        .orElse(0L);
  }

  /** Returns the highest fence that a replica has applied, and that is therefore committed. */
  public long fenceOf(int group) {
    return latest.keySet().stream().mapToLong(node -> of(node, group).getFence()).max().orElse(0);
  }
}
