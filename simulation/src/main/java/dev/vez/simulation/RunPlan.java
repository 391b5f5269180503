package dev.vez.simulation;

import dev.vez.simulation.audit.Invariant;
import dev.vez.simulation.workload.Feature;
import dev.vez.simulation.workload.GroupPlan;
import dev.vez.simulation.workload.Scenario;
import dev.vez.simulation.world.NodeFactory;
import dev.vez.simulation.world.SeededRandom;
import java.util.EnumSet;
import java.util.Set;

/**
 * Everything that determines a run. Two runs of the same plan are identical.
 *
 * @param seed seed of all random decisions
 * @param features the optional parts of the workload
 * @param fittings how nodes are assembled
 * @param heeded the invariants to check
 * @param faultyEventsMax number of events after which faults end at the latest; 0 or greater
 */
public record RunPlan(
    long seed,
    Set<Feature> features,
    NodeFactory fittings,
    Set<Invariant> heeded,
    long faultyEventsMax) {

  /** Makes the random numbers for the Raft groups differ from those for the scenario. */
  private static final long GROUPS_OFFSET = 1_000_000_000_000L;

  public RunPlan {
    features = Set.copyOf(features);
    heeded = Set.copyOf(heeded);
    if (faultyEventsMax < 0) {
      throw new IllegalArgumentException(
          "Expected 0 or more events with faults, but got " + faultyEventsMax);
    }
  }

  /** Plans a complete run without deliberate defects. */
  public static RunPlan of(long seed) {
    return new RunPlan(
        seed, Feature.of(seed), NodeFactory.SOUND, EnumSet.allOf(Invariant.class), Long.MAX_VALUE);
  }

  /** Returns the nodes, workload and fault rates of the run. */
  public Scenario scenario() {
    return Scenario.draw(new SeededRandom(seed), features);
  }

  /** Returns the Raft groups of the run. */
  public GroupPlan groups() {
    return GroupPlan.draw(new SeededRandom(seed + GROUPS_OFFSET), scenario());
  }

  /** Returns a copy with nodes that are assembled differently. */
  public RunPlan with(NodeFactory otherFittings) {
    return new RunPlan(seed, features, otherFittings, heeded, faultyEventsMax);
  }

  /** Returns a copy whose workload has exactly these features. */
  public RunPlan using(Set<Feature> onlyThese) {
    return new RunPlan(seed, onlyThese, fittings, heeded, faultyEventsMax);
  }

  /** Returns a copy that checks only these invariants. */
  public RunPlan heeding(Set<Invariant> onlyThese) {
    return new RunPlan(seed, features, fittings, onlyThese, faultyEventsMax);
  }

  /** Returns a copy whose faults end after this number of events. */
  public RunPlan endingFaultsAfter(long events) {
    return new RunPlan(seed, features, fittings, heeded, events);
  }
}
