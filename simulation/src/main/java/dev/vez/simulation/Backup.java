package dev.vez.simulation;

import dev.vez.domain.config.NamePatterns;
import dev.vez.domain.id.GroupId;
import dev.vez.domain.record.NamedGroup;
import dev.vez.ports.storage.RecordImage;
import dev.vez.simulation.audit.Event;
import dev.vez.simulation.audit.GroupAudits;
import dev.vez.simulation.cluster.SimulatedCluster;
import dev.vez.simulation.world.World;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * A backup that is taken during a run. Like a real one, it copies one Raft group after the other,
 * {@code default} first, and is invalid if groups or patterns change meanwhile.
 */
final class Backup {

  private static final long GAP_NANOS_MAX = 500_000_000;

  private final GroupAudits audits;
  private final Map<Integer, RecordImage> copies = new TreeMap<>();
  private final ArrayDeque<GroupId> missing = new ArrayDeque<>(List.of(GroupId.DEFAULT));
  private Map<GroupId, NamePatterns> patterns = Map.of();
  private long nextNanos;
  private boolean isValid;

  /**
   * @param afterMillis virtual time at which the backup starts
   * @param audits new auditors, which see only what happens before their group is copied
   */
  Backup(long afterMillis, GroupAudits audits) {
    this.audits = audits;
    nextNanos = TimeUnit.MILLISECONDS.toNanos(afterMillis);
  }

  void see(long nanos, int group, Event event) {
    if (!missing.isEmpty()) {
      audits.see(nanos, group, event);
    }
  }

  /** Copies the next group if that is due and possible. Call this between two events. */
  void proceed(World world, SimulatedCluster cluster) {
    GroupId group = missing.peek();
    if (group == null || world.nowNanos() < nextNanos) {
      return;
    }
    RecordImage copy = cluster.copyAt(group, audits.of(group.number()).lastIndex());
    if (copy == null) {
      return;
    }
    copies.put(missing.remove().number(), copy);
    audits.pause(group.number());
    List<NamedGroup> named = world.groups().directory().groups();
    Map<GroupId, NamePatterns> current =
        named.stream().collect(Collectors.toMap(NamedGroup::id, NamedGroup::patterns));
    if (group.isDefault()) {
      patterns = current;
      named.forEach(each -> missing.add(each.id()));
    }
    if (missing.isEmpty()) {
      isValid = patterns.equals(current);
    } else {
      nextNanos = world.nowNanos() + world.chance().between(0, GAP_NANOS_MAX);
    }
  }

  /** Whether the backup is complete, and can be restored. */
  boolean isValid() {
    return isValid;
  }

  /** Returns the state of each group, by number. */
  Map<Integer, RecordImage> copies() {
    return copies;
  }

  /** Returns the auditors for the restored broker. */
  GroupAudits resumeAudits() {
    audits.resume();
    return audits;
  }
}
