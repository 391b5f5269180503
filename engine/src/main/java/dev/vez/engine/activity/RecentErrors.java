package dev.vez.engine.activity;

import dev.vez.domain.message.ErrorPattern;
import dev.vez.engine.admission.Utf8;
import dev.vez.ports.api.Diagnosis.ErrorGroup;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;

/** The latest errors of one queue, grouped by their pattern. Not thread-safe. */
final class RecentErrors {

  static final int GROUPS_MAX = 10;
  private static final int TENANTS_MAX = 5;
  private static final int EXAMPLE_BYTES_MAX = 300;

  /** A group is forgotten if its error has not occurred for this long. */
  private static final long KEPT_MILLIS = TimeUnit.HOURS.toMillis(1);

  /** Keyed by pattern, and ordered from the least to the most recent error. */
  private final SequencedMap<String, Group> groups = new LinkedHashMap<>();

  int size() {
    return groups.size();
  }

  /**
   * @param mayGrow whether a new group may be added without removing the oldest one
   */
  void add(String error, String tenant, boolean mayGrow, long nowMillis) {
    String pattern = ErrorPattern.of(error);
    Group group = groups.remove(pattern);
    if (group == null && (!mayGrow || groups.size() == GROUPS_MAX)) {
      groups.pollFirstEntry();
    }
    if (group == null || nowMillis - group.lastMillis > KEPT_MILLIS) {
      group = new Group(nowMillis);
    }
    group.count++;
    group.lastMillis = nowMillis;
    group.example = error;
    group.tenants.addFirst(tenant);
    if (group.tenants.size() > TENANTS_MAX) {
      group.tenants.removeLast();
    }
    groups.put(pattern, group);
  }

  /** Removes the groups that name a tenant. Their example may be that tenant's error. */
  void forget(String tenant) {
    groups.values().removeIf(group -> group.tenants.contains(tenant));
  }

  /** Returns the groups, the latest first. */
  List<ErrorGroup> read(long nowMillis) {
    return groups.reversed().entrySet().stream()
        .filter(each -> nowMillis - each.getValue().lastMillis <= KEPT_MILLIS)
        .map(each -> each.getValue().read(each.getKey(), nowMillis))
        .toList();
  }

  private static final class Group {
    final long firstMillis;
    final SequencedSet<String> tenants = new LinkedHashSet<>();
    long lastMillis;
    long count;
    String example = "";

    Group(long firstMillis) {
      this.firstMillis = firstMillis;
    }

    ErrorGroup read(String pattern, long nowMillis) {
      return new ErrorGroup(
          pattern,
          Utf8.cut(example, EXAMPLE_BYTES_MAX),
          count,
          nowMillis - firstMillis,
          nowMillis - lastMillis,
          List.copyOf(tenants));
    }
  }
}
