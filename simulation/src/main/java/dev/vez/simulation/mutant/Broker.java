package dev.vez.simulation.mutant;

import dev.vez.simulation.RunPlan;
import dev.vez.simulation.RunReport;
import dev.vez.simulation.Simulation;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The subject of a simulation: the real broker or a mutant. */
@FunctionalInterface
public interface Broker {

  /** The real broker. */
  Broker SOUND = Simulation::run;

  /**
   * Runs a plan. May be called from several threads.
   *
   * @param tracePrinter receives each line of the trace, or null
   */
  RunReport run(RunPlan plan, @Nullable Consumer<String> tracePrinter);

  /** Runs a plan. */
  default RunReport run(RunPlan plan) {
    return run(plan, null);
  }
}
