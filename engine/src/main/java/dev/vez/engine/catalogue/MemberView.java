package dev.vez.engine.catalogue;

import dev.vez.domain.record.MemberRecord;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.RecordKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** The nodes of the cluster according to the log, readable by any thread. */
public final class MemberView {

  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

  /**
   * Addresses of nodes that were members at some time since this node started. A removed node must
   * stay reachable until it has transferred its leadership.
   */
  private final Map<Long, String> former = new ConcurrentHashMap<>();

  /** Includes nodes that are away. Replaced on each change, never modified. */
  private volatile NavigableMap<Long, MemberRecord> members = new TreeMap<>();

  public MemberView() {}

  /** A node, null if it is not a member. */
  public @Nullable MemberRecord find(long nodeId) {
    MemberRecord member = members.get(nodeId);
    return member == null || member.isAway() ? null : member;
  }

  /** All nodes, ordered by node id. Empty for a standalone node. */
  public List<MemberRecord> all() {
    return members.values().stream().filter(each -> !each.isAway()).toList();
  }

  /**
   * All nodes, including those that have lost their data and will join again, ordered by node id.
   */
  public List<MemberRecord> withAway() {
    return List.copyOf(members.values());
  }

  /** Peer address of a node as {@code host:port}, empty if unknown. */
  public String addressOf(long nodeId) {
    MemberRecord member = members.get(nodeId);
    return member == null ? former.getOrDefault(nodeId, "") : member.address();
  }

  /** Calls {@code listener} after every change, on the group thread. */
  public void onChange(Runnable listener) {
    listeners.add(listener);
  }

  /** Keeps the address of a node that may have been removed, but still has a replica. */
  void remember(long nodeId, String address) {
    former.put(nodeId, address);
  }

  /** Replaces the whole content. Must not be called concurrently. */
  void replace(Collection<MemberRecord> records) {
    NavigableMap<Long, MemberRecord> next = new TreeMap<>();
    records.forEach(record -> next.put(record.nodeId(), record));
    show(next);
  }

  /** Applies the changes of a log entry. Must be called in log order, and not concurrently. */
  void publish(List<Mutation> mutations) {
    List<Mutation> ofMembers = new ArrayList<>();
    for (Mutation mutation : mutations) {
      if (mutation instanceof Mutation.Put(MemberRecord _, _)
          || mutation instanceof Mutation.Remove(RecordKey.OfMember _)) {
        ofMembers.add(mutation);
      }
    }
    if (ofMembers.isEmpty()) {
      return;
    }
    NavigableMap<Long, MemberRecord> next = new TreeMap<>(members);
    for (Mutation mutation : ofMembers) {
      if (mutation instanceof Mutation.Put(MemberRecord record, _)) {
        next.put(record.nodeId(), record);
      } else if (mutation instanceof Mutation.Remove(RecordKey.OfMember(var nodeId))) {
        next.remove(nodeId);
      }
    }
    show(next);
  }

  private void show(NavigableMap<Long, MemberRecord> next) {
    if (!next.equals(members)) {
      members.values().forEach(each -> former.put(each.nodeId(), each.address()));
      members = next;
      listeners.forEach(Runnable::run);
    }
  }
}
