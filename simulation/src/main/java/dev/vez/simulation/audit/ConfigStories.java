package dev.vez.simulation.audit;

import dev.vez.simulation.audit.Event.Called;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Derives from the results of calls which values a configuration key or an override may have.
 *
 * @param <K> identifies the key or the override
 */
final class ConfigStories<K> {

  /** Event number that is later than all others. */
  private static final long NEVER = Long.MAX_VALUE;

  /** A call that has set a value, may have set it, or may still do so. */
  private static final class Change {
    final String value;
    final int incarnation;
    final long calledAt;
    long overAt = NEVER;

    Change(String value, int incarnation, long calledAt) {
      this.value = value;
      this.incarnation = incarnation;
      this.calledAt = calledAt;
    }
  }

  private final boolean isReplicated;
  private final Map<K, List<Change>> stories = new LinkedHashMap<>();
  private final Map<Long, Change> open = new HashMap<>();

  /**
   * @param isReplicated whether a call can take effect long after the node that received it has
   *     failed
   */
  ConfigStories(boolean isReplicated) {
    this.isReplicated = isReplicated;
  }

  void called(Called call, K key, String value, long at) {
    Change change = new Change(value, call.incarnation(), at);
    story(key).add(change);
    open.put(call.call(), change);
  }

  /** A call was answered, or its node has failed. */
  void over(Called call, K key, AuditedAnswer answer, long at) {
    Change change = open.remove(call.call());
    if (change == null) {
      return;
    }
    List<Change> story = story(key);
    if (answer.isFailure()) {
      story.remove(change);
    } else if (answer == AuditedAnswer.ACCEPTED) {
      change.overAt = at;
      story.removeIf(each -> isSuperseded(each, change));
    }
  }

  /** Returns the values that a key may have now; the empty string stands for no entry. */
  Set<String> values(K key) {
    Set<String> values = new TreeSet<>();
    story(key).forEach(change -> values.add(change.value));
    return values;
  }

  /** Returns all keys that were set or may have been set. */
  Iterable<K> keys() {
    return List.copyOf(stories.keySet());
  }

  private boolean isSuperseded(Change earlier, Change accepted) {
    return earlier.overAt < accepted.calledAt
        // The log of a standalone node contains a call without an answer before all later ones, or
        // not at all.
        || (!isReplicated && earlier.incarnation < accepted.incarnation);
  }

  private List<Change> story(K key) {
    return stories.computeIfAbsent(
        key,
        _ -> {
          Change absent = new Change("", 0, 0);
          absent.overAt = 0;
          List<Change> story = new ArrayList<>();
          story.add(absent);
          return story;
        });
  }
}
