package dev.vez.simulation;

import dev.vez.simulation.world.FaultKind;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** Totals of many runs. Updated after each run. */
public final class Summary {

  /** Number of failed runs to keep; further ones are only counted. */
  private static final int FAILURES_KEPT_MAX = 20;

  private final List<RunReport> failures = new ArrayList<>();
  private final Map<Long, Long> shortest = new HashMap<>();
  private final EnumMap<FaultKind, Long> faults = new EnumMap<>(FaultKind.class);
  private final long firstSeed;
  private long runs;
  private long runsWithGroups;
  private long failed;
  private long events;
  private long virtualNanos;
  private long realNanos;
  private long incarnations;
  private long accepted;
  private long delivered;
  private long settled;
  private long entries;

  public Summary(long firstSeed) {
    this.firstSeed = firstSeed;
  }

  /**
   * Adds a run.
   *
   * @param nanos real time since the first run started
   */
  void add(RunReport report, long nanos) {
    runs++;
    runsWithGroups += report.namedGroups() > 0 ? 1 : 0;
    realNanos = nanos;
    events += report.events();
    virtualNanos += report.virtualNanos();
    incarnations += report.incarnations();
    accepted += report.accepted();
    delivered += report.delivered();
    settled += report.settled();
    entries += report.entries();
    report.faults().forEach((kind, count) -> faults.merge(kind, count, Long::sum));
    if (report.violation().isPresent()) {
      failed++;
      if (failures.size() < FAILURES_KEPT_MAX) {
        failures.add(report);
      }
    }
  }

  /**
   * Records the result of shortening a failed run: it still fails if faults end after this number
   * of events.
   */
  void shortened(long seed, long events) {
    shortest.put(seed, events);
  }

  /**
   * Returns the number of events after which faults can end while the run still fails; empty if the
   * run was not shortened.
   */
  public OptionalLong shortest(long seed) {
    Long events = shortest.get(seed);
    return events == null ? OptionalLong.empty() : OptionalLong.of(events);
  }

  /** Returns the first seed. The others follow in steps of 1. */
  public long firstSeed() {
    return firstSeed;
  }

  public long runs() {
    return runs;
  }

  /** Returns the number of runs with several Raft groups. */
  public long runsWithGroups() {
    return runsWithGroups;
  }

  /** Returns the number of runs that violated an invariant. */
  public long failed() {
    return failed;
  }

  /** Returns the first of these runs. */
  public List<RunReport> failures() {
    return List.copyOf(failures);
  }

  /** Returns the number of executed tasks. */
  public long events() {
    return events;
  }

  public double virtualSeconds() {
    return virtualNanos / 1e9;
  }

  public double realSeconds() {
    return realNanos / 1e9;
  }

  public double eventsPerSecond() {
    return realNanos == 0 ? 0 : events / realSeconds();
  }

  /** Returns the ratio of virtual time to real time. */
  public double timesRealTime() {
    return realNanos == 0 ? 0 : virtualSeconds() / realSeconds();
  }

  /** Returns the number of node starts. */
  public long incarnations() {
    return incarnations;
  }

  /** Returns the number of accepted messages. */
  public long accepted() {
    return accepted;
  }

  public long delivered() {
    return delivered;
  }

  /** Returns the number of acked messages. */
  public long settled() {
    return settled;
  }

  /** Returns the number of log entries written. */
  public long entries() {
    return entries;
  }

  /** Returns the number of faults of each kind. */
  public Map<FaultKind, Long> faults() {
    return new EnumMap<>(faults);
  }
}
