package dev.vez.simulation.mutant;

import dev.vez.simulation.RunPlan;
import dev.vez.simulation.RunReport;
import dev.vez.simulation.Simulation;
import dev.vez.simulation.audit.Invariant;
import dev.vez.simulation.workload.Feature;
import dev.vez.simulation.workload.GroupPlan;
import dev.vez.simulation.workload.Scenario;
import dev.vez.simulation.world.NodeFactory;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * A broker with one deliberate defect, which shows that the check of one invariant can fail.
 *
 * @param invariant the invariant that must detect the defect; its runs check no other
 * @param name short and unique, such as {@code ack-without-fence}
 * @param what the defect in one sentence
 * @param fittings assembles nodes with the defect
 * @param features the optional parts of the workload that its runs use
 * @param suits whether the defect can have an effect in a run
 */
public record Mutant(
    Invariant invariant,
    String name,
    String what,
    NodeFactory fittings,
    Set<Feature> features,
    Predicate<RunPlan> suits)
    implements Broker {

  private static final long SEED_MAX = 100_000;

  public Mutant {
    features = Set.copyOf(features);
  }

  Mutant(Invariant invariant, String name, String what, NodeFactory fittings) {
    this(invariant, name, what, fittings, Set.of(), _ -> true);
  }

  /** Returns a copy whose runs use these features. */
  Mutant needing(Feature... needed) {
    return new Mutant(invariant, name, what, fittings, Set.of(needed), suits);
  }

  /** Returns a copy that only suits runs with such a scenario. */
  Mutant when(Predicate<Scenario> condition) {
    return whenPlan(plan -> condition.test(plan.scenario()));
  }

  /** Returns a copy that only suits runs with such Raft groups. */
  Mutant whenGroups(Predicate<GroupPlan> condition) {
    return needing(Feature.GROUPS).whenPlan(plan -> condition.test(plan.groups()));
  }

  private Mutant whenPlan(Predicate<RunPlan> condition) {
    return new Mutant(invariant, name, what, fittings, features, suits.and(condition));
  }

  /** Returns this many runs that suit the mutant. Those with few nodes are fast, and come first. */
  List<RunPlan> plans(int count) {
    return LongStream.rangeClosed(1, SEED_MAX)
        .mapToObj(seed -> RunPlan.of(seed).using(features))
        .filter(plan -> plan.scenario().features().containsAll(features))
        .filter(suits)
        .limit(count)
        .sorted(Comparator.comparingInt(plan -> plan.scenario().nodes()))
        .toList();
  }

  @Override
  public RunReport run(RunPlan plan, @Nullable Consumer<String> tracePrinter) {
    return Simulation.run(
        plan.with(fittings).using(features).heeding(Set.of(invariant)), tracePrinter);
  }
}
