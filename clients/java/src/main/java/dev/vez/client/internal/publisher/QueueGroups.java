package dev.vez.client.internal.publisher;

import dev.vez.client.internal.connection.Backoff;
import dev.vez.client.internal.connection.CallException;
import dev.vez.protos.vez.v1.NewMessage;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The Raft groups of a producer's queues. Each group has its own stream and its own limit on
 * unanswered messages, so that a group without a leader delays no others. Until the broker says
 * that it has groups, all queues are in {@code default}. Guarded by the producer's lock.
 */
final class QueueGroups {

  /** Idle queues are forgotten beyond this number of queues. */
  private static final int QUEUES_MAX = 10_000;

  /** A broker has no more groups than this, so further ones were deleted. */
  private static final int GROUPS_MAX = 33;

  /** Maximum number of queues in one call of FindGroups. */
  private static final int LOOKUP_MAX = 100;

  /** Counts unanswered messages. */
  static final class Load {
    int unanswered;

    /**
     * Those that count towards the limits. Each batch limits its own members, which would block
     * other messages while they wait for a full backlog.
     */
    int buffered;

    long bufferedBytes;

    private void add(NewMessage message, int sign) {
      unanswered += sign;
      if (!message.hasBatch()) {
        buffered += sign;
        bufferedBytes += (long) sign * message.getSerializedSize();
      }
    }

    private void add(Load other, int sign) {
      unanswered += sign * other.unanswered;
      buffered += sign * other.buffered;
      bufferedBytes += sign * other.bufferedBytes;
    }
  }

  /** The producer's state for one group. */
  static final class Group {
    final Load load = new Load();
    final Backoff backoff = new Backoff();
    @Nullable CallException lastFailure;

    /** When the next stream may be opened. */
    long connectNanos = System.nanoTime();

    /** When the broker last answered a message for good, or when the group was last idle. */
    long progressNanos;

    private final String name;
    private int queues;

    private Group(String name) {
      this.name = name;
    }

    private void restartProgressIfIdle() {
      if (load.unanswered == 0) {
        progressNanos = System.nanoTime();
      }
    }
  }

  private record QueueState(Group group, Load load) {}

  private final Map<String, QueueState> queues = new HashMap<>();

  /** The group whose turn is next comes first. */
  private final ArrayDeque<Group> groups = new ArrayDeque<>();

  /** Holds new queues until their group is known. It never has a stream. */
  private final Group unknown = new Group("");

  /** Queues whose messages wait for a lookup. */
  private final Set<String> unresolved = new LinkedHashSet<>();

  private boolean isEnabled;
  private int queuesMax = QUEUES_MAX;

  /** Returns the group whose limits apply to a queue. */
  Group of(String queue) {
    return entry(queue).group;
  }

  private QueueState entry(String queue) {
    QueueState entry = queues.get(queue);
    if (entry == null) {
      if (queues.size() >= queuesMax || groups.size() > GROUPS_MAX) {
        forgetIdle(any -> true);
        queuesMax = queues.size() + QUEUES_MAX;
      }
      entry = new QueueState(isEnabled ? unknown : named(""), new Load());
      entry.group.queues++;
      queues.put(queue, entry);
      if (isEnabled) {
        unresolved.add(queue);
      }
    }
    return entry;
  }

  private Group named(String name) {
    for (Group group : groups) {
      if (group.name.equals(name)) {
        return group;
      }
    }
    groups.add(new Group(name));
    return groups.getLast();
  }

  private void forgetIdle(Predicate<Group> isAffected) {
    queues
        .values()
        .removeIf(
            entry -> {
              boolean isIdle = entry.load.unanswered == 0 && isAffected.test(entry.group);
              entry.group.queues -= isIdle ? 1 : 0;
              return isIdle;
            });
    unresolved.retainAll(queues.keySet());
  }

  /** Counts a message that is new (1) or answered (-1). */
  void count(String queue, NewMessage message, int sign) {
    QueueState entry = entry(queue);
    entry.group.restartProgressIfIdle();
    entry.load.add(message, sign);
    entry.group.load.add(message, sign);
  }

  /** Whether a queue's messages may be sent on a group's stream. */
  boolean belongs(String queue, Group group) {
    return !isEnabled || (of(queue) == group && !unresolved.contains(queue));
  }

  /** Whether the producer also has queues in other groups. */
  boolean hasOthers(Group group) {
    return group.queues < queues.size();
  }

  int size() {
    return groups.size();
  }

  /** Returns each group in turn. */
  Group next() {
    groups.add(groups.remove());
    return groups.getLast();
  }

  List<Group> all() {
    return List.copyOf(groups);
  }

  /** Removes a group if it has no queues, and returns whether it has done so. */
  boolean removeIfUnused(Group group) {
    return isEnabled && group.queues == 0 && groups.remove(group);
  }

  /** Notes that the broker has groups. */
  void enable() {
    if (!isEnabled) {
      isEnabled = true;
      unresolved.addAll(queues.keySet());
    }
  }

  /** Looks up a group's queues again. Its stream has ended, so no message can be overtaken. */
  void invalidate(Group group) {
    if (isEnabled) {
      forgetIdle(each -> each == group);
      queues.keySet().stream().filter(queue -> of(queue) == group).forEach(unresolved::add);
    }
  }

  /** Returns the queues for the next lookup. */
  List<String> unresolved() {
    return unresolved.isEmpty() ? List.of() : unresolved.stream().limit(LOOKUP_MAX).toList();
  }

  /**
   * Applies the result of a lookup.
   *
   * @param names the group of each queue. If the lookup has failed, it is empty, and the queues try
   *     their earlier group or {@code default}, whose stream reports the failure.
   */
  void resolve(List<String> asked, List<String> names) {
    for (int i = 0; i < asked.size(); i++) {
      if (unresolved.remove(asked.get(i))) {
        QueueState entry = entry(asked.get(i));
        Group owner = named(i < names.size() ? names.get(i) : entry.group.name);
        owner.restartProgressIfIdle();
        owner.queues++;
        owner.load.add(entry.load, 1);
        entry.group.queues--;
        entry.group.load.add(entry.load, -1);
        queues.put(asked.get(i), new QueueState(owner, entry.load));
      }
    }
  }
}
