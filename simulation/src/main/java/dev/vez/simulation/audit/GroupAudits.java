package dev.vez.simulation.audit;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/**
 * An {@link Auditor} for each Raft group. Each sees the events of its group, and those of the
 * nodes.
 */
public final class GroupAudits {

  private record Timed(long nanos, Event event) {}

  private final RunFacts facts;
  private final Set<Invariant> heeded;
  private final Map<Integer, Auditor> auditors = new TreeMap<>();
  private final Set<Integer> paused = new HashSet<>();

  /** For the auditors of groups that are created later. */
  private final List<Timed> nodeEvents = new ArrayList<>();

  private Optional<Violation> violation = Optional.empty();

  /**
   * @param heeded the invariants to check
   */
  public GroupAudits(RunFacts facts, Set<Invariant> heeded) {
    this.facts = facts;
    this.heeded = heeded;
  }

  /** Returns the auditor of the group with this number. */
  public Auditor of(int group) {
    return auditors.computeIfAbsent(
        group,
        _ -> {
          Auditor auditor = new Auditor(facts, heeded);
          nodeEvents.forEach(each -> auditor.see(each.nanos(), each.event()));
          return auditor;
        });
  }

  /** Processes an event at the given virtual time. */
  public void see(long nanos, int group, Event event) {
    switch (event) {
      case Event.NodeStarted _,
          Event.NodeStopped _,
          Event.NodeLost _,
          Event.ClockJumped _,
          Event.Restored _ -> {
        auditors.keySet().forEach(each -> show(nanos, each, event));
        nodeEvents.add(new Timed(nanos, event));
      }
      default -> show(nanos, group, event);
    }
  }

  private void show(long nanos, int group, Event event) {
    if (violation.isEmpty() && !paused.contains(group)) {
      Auditor auditor = of(group);
      auditor.see(nanos, event);
      violation =
          auditor
              .violation()
              .map(
                  it ->
                      group == 0
                          ? it
                          : new Violation(
                              it.invariant(), "Group " + group + ": " + it.what(), it.nanos()));
    }
  }

  /** Hides further events from a group's auditor, because a backup has copied the group. */
  public void pause(int group) {
    paused.add(group);
  }

  /** Continues with the paused groups, and forgets all others, as a restore does. */
  public void resume() {
    auditors.keySet().retainAll(paused);
    paused.clear();
  }

  /** Returns the first violation, if any. */
  public Optional<Violation> violation() {
    return violation;
  }

  /** Returns the sum of a count over all groups. */
  public long total(ToLongFunction<Auditor.Totals> count) {
    return auditors.values().stream().map(Auditor::totals).mapToLong(count).sum();
  }
}
