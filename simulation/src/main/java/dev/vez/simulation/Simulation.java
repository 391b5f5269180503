package dev.vez.simulation;

import dev.vez.ports.runtime.VirtualScheduler;
import dev.vez.simulation.audit.Auditor;
import dev.vez.simulation.audit.Event;
import dev.vez.simulation.audit.GroupAudits;
import dev.vez.simulation.audit.Invariant;
import dev.vez.simulation.audit.RunFacts;
import dev.vez.simulation.cluster.DefaultOutage;
import dev.vez.simulation.cluster.SimulatedCluster;
import dev.vez.simulation.workload.Feature;
import dev.vez.simulation.workload.GroupPlan;
import dev.vez.simulation.workload.GroupWorkloads;
import dev.vez.simulation.workload.Scenario;
import dev.vez.simulation.workload.Scripts;
import dev.vez.simulation.world.Faults;
import dev.vez.simulation.world.SeededRandom;
import dev.vez.simulation.world.World;
import java.util.Map;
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

  /**
   * Time for changes of groups once faults have ended. An unused group of one queue lasts for 30
   * seconds.
   */
  private static final long CHANGES_MILLIS_MAX = 180_000;

  private static final long LOOK_MILLIS = 250;

  private final RunPlan plan;
  private final SeededRandom chance;
  private final VirtualScheduler scheduler;
  private final Scenario scenario;
  private final Faults faults;
  private final GroupPlan groups;
  private final GroupAudits audits;
  private final Trace trace;
  private final World world;
  private final SimulatedCluster cluster;
  private final GroupWorkloads workload;
  private long events;

  /** Number of events until faults ended. */
  private long faultyEvents;

  private int failuresSeen;

  /** For another broker; null in most runs. */
  private final @Nullable Backup backup;

  private Simulation(RunPlan plan, @Nullable Consumer<String> tracePrinter) {
    this.plan = plan;
    chance = new SeededRandom(Long.reverse(plan.seed()));
    scheduler = new VirtualScheduler(chance);
    scenario = plan.scenario();
    faults = new Faults(scenario.faults(), chance);
    groups = plan.groups();
    RunFacts facts = groups.facts(scenario);
    audits = new GroupAudits(facts, plan.heeded());
    backup =
        scenario.copyAfterMillis() == 0
            ? null
            : new Backup(scenario.copyAfterMillis(), new GroupAudits(facts, plan.heeded()));
    trace = new Trace(tracePrinter);
    world = new World(chance, scheduler, faults, this::happened);
    cluster = newCluster();
    workload = new GroupWorkloads(world, cluster, groups, Map.of());
  }

  /** Continues with a new broker after all nodes and clients of another run are lost. */
  private Simulation(Simulation lost, Backup restored) {
    plan = lost.plan;
    chance = lost.chance;
    scheduler = new VirtualScheduler(chance);
    scheduler.advance(lost.scheduler.nowNanos());
    scenario = lost.scenario;
    faults = lost.faults;
    groups = lost.groups;
    audits = restored.resumeAudits();
    backup = null;
    trace = lost.trace;
    world = lost.world.next(scheduler, this::happened);
    events = lost.events;
    cluster = newCluster();
    cluster.restore(restored.copies());
    workload = new GroupWorkloads(world, cluster, groups, restored.copies());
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
    if (scenario.has(Feature.GROUPS)) {
      trace.add(0, groups);
    }
    runPhases(scenario.millis());
    if (backup == null || !backup.isValid() || audits.violation().isPresent()) {
      return report();
    }
    Simulation next = new Simulation(this, backup);
    next.runPhases(scenario.millis() / 4);
    return next.report();
  }

  private void runPhases(long faultyMillis) {
    cluster.start();
    workload.start();
    untilAfter(faultyMillis, () -> events >= plan.faultyEventsMax());
    faultyEvents = events;
    if (audits.violation().isEmpty()) {
      drain();
    }
  }

  private void drain() {
    faults.end();
    world.happened(new Event.FaultsEnded());
    cluster.heal();
    if (groups.endsWithOutage()) {
      untilAfter(CHANGES_MILLIS_MAX, new DefaultOutage(world, cluster)::isOver);
      cluster.heal();
    }
    if (scenario.has(Feature.GROUPS)) {
      awaitGroupChanges();
    }
    workload.drain(group -> audits.of(group).openCalls() == 0);
    untilAfter(scenario.drainMillisMax(), workload::isDrained);
    if (audits.violation().isEmpty()) {
      if (workload.isDrained()) {
        cluster.recount();
      } else {
        workload.reportRemaining();
      }
    }
  }

  private void awaitGroupChanges() {
    for (long waited = 0;
        waited < CHANGES_MILLIS_MAX
            && audits.violation().isEmpty()
            && workload.unfinishedChange().isPresent();
        waited += LOOK_MILLIS) {
      untilAfter(LOOK_MILLIS, () -> false);
    }
    workload
        .unfinishedChange()
        .ifPresent(
            what ->
                world.happened(
                    new Event.Breached(
                        Invariant.GROUP_CHANGES_COMPLETE, what + cluster.describe())));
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
          if (backup != null) {
            backup.proceed(world, cluster);
          }
          if (events >= EVENTS_MAX) {
            world.happened(
                new Event.NotDrained("the run did not finish within " + events + " events"));
          }
          return isOver.getAsBoolean()
              || scheduler.nowNanos() >= endNanos
              || audits.violation().isPresent();
        });
  }

  private void tellFailures() {
    var failures = scheduler.failures();
    while (failuresSeen < failures.size()) {
      world.happened(new Event.Thrown(failures.get(failuresSeen++).toString()));
    }
  }

  private void happened(int group, Event event) {
    trace.add(scheduler.nowNanos(), group == 0 ? event : "group " + group + ": " + event);
    audits.see(scheduler.nowNanos(), group, event);
    if (backup != null) {
      backup.see(scheduler.nowNanos(), group, event);
    }
  }

  private RunReport report() {

    return new RunReport(
        plan.seed(),
        audits.violation(),
        trace.finish(chance.fingerprint()),
        events,
        faultyEvents,
        scheduler.nowNanos(),
        world.incarnations(),
        audits.total(Auditor.Totals::accepted),
        audits.total(Auditor.Totals::delivered),
        audits.total(Auditor.Totals::settled),
        audits.total(Auditor.Totals::entries),
        faults.counts(),
        world.groups().directory().lastNumber());
  }
}
