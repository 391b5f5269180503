package dev.vez.simulation.world;

import dev.vez.domain.catalogue.GroupOwnership;
import dev.vez.domain.config.Target;
import dev.vez.domain.id.GroupId;
import dev.vez.domain.record.CatalogueRecord;
import dev.vez.domain.record.DirectoryRecord;
import dev.vez.domain.record.FenceRecord;
import dev.vez.domain.record.LeaseRecord;
import dev.vez.domain.record.MemberRecord;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.Placement;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.SettingsRecord;
import dev.vez.domain.record.StateRecord;
import dev.vez.ports.storage.RecordImage;
import dev.vez.simulation.audit.Event;
import dev.vez.simulation.audit.Invariant;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The directory, the members, and each Raft group's names and fence, after the latest entry of each
 * log. Checks that every name is in the group that owns it.
 */
public final class GroupLedger {

  private static final Set<RecordKey.Type> TYPES =
      EnumSet.of(
          RecordKey.Type.CATALOGUE,
          RecordKey.Type.SETTINGS,
          RecordKey.Type.MEMBER,
          RecordKey.Type.DIRECTORY,
          RecordKey.Type.FENCE);

  private final History history;
  private final Map<Integer, Map<RecordKey, StateRecord>> records = new TreeMap<>();

  GroupLedger(History history) {
    this.history = history;
  }

  /** Returns the directory, which no node may know yet. */
  public DirectoryRecord directory() {
    return (DirectoryRecord)
        recordsOf(GroupId.DEFAULT.number())
            .getOrDefault(DirectoryRecord.NONE.key(), DirectoryRecord.NONE);
  }

  /** Returns the fence of a named group. */
  public FenceRecord fence(int group) {
    return (FenceRecord) recordsOf(group).getOrDefault(FenceRecord.NONE.key(), FenceRecord.NONE);
  }

  /** Returns the group that owns a queue. */
  public GroupId ownerOf(String queue) {
    return owners().ofQueue(queue);
  }

  /** Whether a node belongs to the cluster, with this data folder. */
  public boolean isMember(MemberRecord node) {
    return node.equals(recordsOf(GroupId.DEFAULT.number()).get(node.key()));
  }

  /** Whether a replica is on a node of the cluster. */
  public boolean isOnMember(Placement.Replica replica) {
    return recordsOf(GroupId.DEFAULT.number()).get(new RecordKey.OfMember(replica.nodeId()))
            instanceof MemberRecord node
        && !node.isAway()
        && node.folderId().equals(replica.folderId());
  }

  /** Whether a named group has neither queues nor settings. */
  public boolean isUnused(int group) {
    return recordsOf(group).values().stream().allMatch(FenceRecord.class::isInstance);
  }

  /** A standalone node opened a store. Later entries are lost. */
  void reopened(int group, RecordImage image) {
    Map<RecordKey, StateRecord> own = recordsOf(group);
    own.clear();
    TYPES.forEach(type -> image.all(type).forEach(each -> own.put(each.key(), each)));
  }

  /** Follows the next entry of a group. */
  void follow(int group, List<Mutation> mutations) {
    boolean isChanged = false;
    for (Mutation mutation : mutations) {
      if (mutation instanceof Mutation.Put(LeaseRecord lease, _)) {
        Amounts.of(lease.message())
            .forEach(each -> check(group, Target.ofLimit(each.sharedLimit())));
      } else if (mutation instanceof Mutation.Put(var record, _)
          && TYPES.contains(record.key().type())) {
        recordsOf(group).put(record.key(), record);
        isChanged = true;
      } else if (mutation instanceof Mutation.Remove(var key) && TYPES.contains(key.type())) {
        recordsOf(group).remove(key);
      }
    }
    if (isChanged && directory().index() > 0) {
      records.keySet().forEach(this::checkNames);
    }
  }

  private void checkNames(int group) {
    boolean isDeleted = group != GroupId.DEFAULT.number() && directory().find(group) == null;
    for (StateRecord record : recordsOf(group).values()) {
      switch (record) {
        case CatalogueRecord queue when isDeleted ->
            history.add(
                group,
                new Event.Breached(
                    Invariant.DELETED_GROUP_EMPTY,
                    "The group is deleted, but has the queue " + queue.name()));
        case CatalogueRecord queue -> check(group, Target.ofQueue(queue.name()));
        case SettingsRecord settings when !isDeleted -> check(group, settings.target());
        default -> {}
      }
    }
  }

  private void check(int group, Target name) {
    GroupId owner = owners().of(name);
    if (owner.number() != group) {
      history.add(
          group,
          new Event.Breached(
              Invariant.NAME_IN_ONE_GROUP,
              "The group uses " + name.name() + ", which belongs to group " + owner.name()));
    }
  }

  private GroupOwnership owners() {
    return new GroupOwnership(directory().groups());
  }

  private Map<RecordKey, StateRecord> recordsOf(int group) {
    return records.computeIfAbsent(group, _ -> new LinkedHashMap<>());
  }
}
