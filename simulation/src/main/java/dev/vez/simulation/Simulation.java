package dev.vez.simulation;

import dev.vez.ports.runtime.VirtualScheduler;
import dev.vez.ports.storage.RecordImage;
import dev.vez.simulation.audit.Auditor;
import dev.vez.simulation.audit.Event;
import dev.vez.simulation.cluster.SimulatedCluster;
import dev.vez.simulation.workload.Scenario;
import dev.vez.simulation.workload.Scripts;
import dev.vez.simulation.workload.Workload;
import dev.vez.simulation.world.Faults;
import dev.vez.simulation.world.SeededRandom;
import dev.vez.simulation.world.World;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One run of one seed. In the first phase faults occur, and no invariant may be violated. Then
 * faults end, and all queues must drain within a time limit. In some runs, this is repeated with a
 * new broker that has the state of an earlier moment, as after the restore of a backup.
 */
public final class Simulation {

  /** A run with more events than this is considered an endless loop. */
  private static final long EVENTS_MAX = 3_000_000;

  private final RunPlan plan;
  private final SeededRandom chance;
  private final VirtualScheduler scheduler;
  private final Scenario scenario;
  private final Faults faults;
  private final Auditor auditor;
  private final Trace trace;
  private final World world;
  private final SimulatedCluster cluster;
  private final Workload workload;
  private long events;

  /** Number of events until faults ended. */
  private long faultyEvents;

  private int failuresSeen;

  /** Whether the state is still to be copied for another broker. */
  private boolean awaitsCopy;

  private @Nullable RecordImage copy;

  /** Has seen only what happened before the copy was taken. */
  private final Auditor auditorOfCopy;

  private Simulation(RunPlan plan, @Nullable Consumer<String> tracePrinter) {
    this.plan = plan;
    chance = new SeededRandom(Long.reverse(plan.seed()));
    scheduler = new VirtualScheduler(chance);
    scenario = plan.scenario();
    faults = new Faults(scenario.faults(), chance);
    auditor = new Auditor(scenario.facts(), plan.heeded());
    auditorOfCopy = new Auditor(scenario.facts(), plan.heeded());
    awaitsCopy = scenario.copyAfterMillis() > 0;
    trace = new Trace(tracePrinter);
    world = new World(chance, scheduler, faults, this::happened);
    cluster = newCluster();
    workload = new Workload(world, cluster, scenario);
  }

  /** Continues with a new broker after all nodes and clients of another run are lost. */
  private Simulation(Simulation lost, RecordImage restored) {
    plan = lost.plan;
    chance = lost.chance;
    scheduler = new VirtualScheduler(chance);
    scheduler.advance(lost.scheduler.nowNanos());
    scenario = lost.scenario;
    faults = lost.faults;
    auditor = lost.auditorOfCopy;
    auditorOfCopy = auditor;
    trace = lost.trace;
    world = lost.world.next(scheduler, this::happened);
    events = lost.events;
    cluster = newCluster();
    cluster.restore(restored);
    workload = new Workload(world, cluster, scenario);
    workload.startLost(restored);
    faults.begin();
  }

  private SimulatedCluster newCluster() {
    return new SimulatedCluster(
        world,
        scenario.nodes(),
        scenario.isRouted(),
        scenario.isUpgraded(),
        scenario.cluster(),
        scenario.options(),
        new Scripts(),
        plan.fittings());
  }

  /** Runs a seed. */
  public static RunReport run(long seed) {
    return run(RunPlan.of(seed));
  }

  /** Runs a plan. */
  public static RunReport run(RunPlan plan) {
    return new Simulation(plan, null).run();
  }

  /** Runs a plan and passes each line of the trace to the printer, if there is one. */
  public static RunReport run(RunPlan plan, @Nullable Consumer<String> tracePrinter) {
    return new Simulation(plan, tracePrinter).run();
  }

  private RunReport run() {
    trace.add(0, scenario);
    runPhases(scenario.millis());
    RecordImage restored = copy;
    if (restored == null || auditor.violation().isPresent()) {
      return report();
    }
    Simulation next = new Simulation(this, restored);
    next.runPhases(scenario.millis() / 4);
    return next.report();
  }

  private void runPhases(long faultyMillis) {
    cluster.start();
    workload.start();
    untilAfter(faultyMillis, () -> events >= plan.faultyEventsMax());
    faultyEvents = events;
    if (auditor.violation().isEmpty()) {
      drain();
    }
  }

  private void drain() {
    faults.end();
    world.happened(new Event.FaultsEnded());
    cluster.heal();
    workload.drain(() -> auditor.openCalls() == 0);
    untilAfter(scenario.drainMillisMax(), workload::isDrained);
    if (auditor.violation().isEmpty()) {
      if (workload.isDrained()) {
        cluster.recount();
      } else {
        world.happened(new Event.NotDrained(workload.remaining()));
      }
    }
  }

  /**
   * Continues until the condition holds, an invariant is violated, or the given virtual time has
   * passed.
   */
  private void untilAfter(long millis, BooleanSupplier isOver) {
    long endNanos = scheduler.nowNanos() + TimeUnit.MILLISECONDS.toNanos(millis);
    scheduler.runUntil(
        () -> {
          events++;
          cluster.betweenEvents();
          tellFailures();
          copySometimes();
          if (events >= EVENTS_MAX) {
            world.happened(
                new Event.NotDrained("the run did not finish within " + events + " events"));
          }
          return isOver.getAsBoolean()
              || scheduler.nowNanos() >= endNanos
              || auditor.violation().isPresent();
        });
  }

  private void copySometimes() {
    if (awaitsCopy
        && scheduler.nowNanos() >= TimeUnit.MILLISECONDS.toNanos(scenario.copyAfterMillis())) {
      copy = cluster.copyAt(auditor.lastIndex());
      awaitsCopy = copy == null;
    }
  }

  private void tellFailures() {
    var failures = scheduler.failures();
    while (failuresSeen < failures.size()) {
      world.happened(new Event.Thrown(failures.get(failuresSeen++).toString()));
    }
  }

  private void happened(Event event) {
    trace.add(scheduler.nowNanos(), event);
    auditor.see(scheduler.nowNanos(), event);
    if (awaitsCopy) {
      auditorOfCopy.see(scheduler.nowNanos(), event);
    }
  }

  private RunReport report() {
    Auditor.Totals totals = auditor.totals();
    return new RunReport(
        plan.seed(),
        auditor.violation(),
        trace.finish(chance.fingerprint()),
        events,
        faultyEvents,
        scheduler.nowNanos(),
        world.incarnations(),
        totals.accepted(),
        totals.delivered(),
        totals.settled(),
        totals.entries(),
        faults.counts());
  }
}
