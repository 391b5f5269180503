package dev.vez.simulation.world;

import dev.vez.domain.id.GroupId;
import dev.vez.ports.api.SharedCalls;
import dev.vez.ports.runtime.VirtualProcess;
import dev.vez.ports.runtime.VirtualScheduler;
import dev.vez.simulation.audit.Event;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * State that all parts of a run share: time, randomness, faults and the history. Each Raft group
 * has {@linkplain #of a view} with its own log.
 */
public final class World {

  private final SeededRandom chance;
  private final VirtualScheduler scheduler;
  private final VirtualProcess outside;
  private final Faults faults;
  private final History history;
  private final LogWatch logWatch = new LogWatch();
  private final SharedCalls<SimulatedNode> calls;
  private final GroupLedger groups;
  private final Map<Integer, World> views;
  private final World root;
  private final int group;
  private long lastNumber;
  private int lastIncarnation;

  /**
   * Starts at virtual time 0.
   *
   * @param history records all events
   */
  public World(SeededRandom chance, VirtualScheduler scheduler, Faults faults, History history) {
    this.chance = chance;
    this.scheduler = scheduler;
    this.outside = scheduler.process();
    this.faults = faults;
    this.history = history;
    calls = new SharedCalls<>(SimulatedNode::router);
    groups = new GroupLedger(history);
    views = new HashMap<>();
    root = this;
    group = GroupId.DEFAULT.number();
  }

  private World(World root, int group) {
    this.root = root;
    this.group = group;
    chance = root.chance;
    scheduler = root.scheduler;
    outside = root.outside;
    faults = root.faults;
    history = root.history;
    calls = root.calls;
    groups = root.groups;
    views = root.views;
  }

  /** Returns the view whose events and log belong to the Raft group with this number. */
  public World of(int number) {
    return number == root.group
        ? root
        : views.computeIfAbsent(number, _ -> new World(root, number));
  }

  /** Returns the number of this view's Raft group. */
  public int group() {
    return group;
  }

  /** Returns what the logs say about groups and members. */
  public GroupLedger groups() {
    return groups;
  }

  /**
   * Creates the world in which a lost broker is restored: without its nodes and clients, but with
   * the same randomness and faults. Numbers continue.
   */
  public World next(VirtualScheduler nextScheduler, History nextHistory) {
    World next = new World(chance, nextScheduler, faults, nextHistory);
    next.lastNumber = lastNumber;
    next.lastIncarnation = lastIncarnation;
    return next;
  }

  public SeededRandom chance() {
    return chance;
  }

  public Faults faults() {
    return faults;
  }

  public void happened(Event event) {
    history.add(group, event);
  }

  /** Returns the virtual time in nanoseconds. */
  public long nowNanos() {
    return scheduler.nowNanos();
  }

  /** Returns the object that reads the log before the nodes do. */
  LogWatch logWatch() {
    return logWatch;
  }

  /** Returns the answers and notices that the log justifies. */
  public ExpectedAnswers expected() {
    return logWatch.ledger().answers();
  }

  /** Whether the log has left any follow-up waiting. */
  public boolean hasBatches() {
    return logWatch.ledger().hasBatches();
  }

  /** Whether the log has left any schedule or kept outcome. */
  public boolean hasSchedulesOrOutcomes() {
    return logWatch.schedules().hasSchedules() || logWatch.ledger().hasOutcomes();
  }

  /** Returns the calls that nodes relay to each other. */
  SharedCalls<SimulatedNode> calls() {
    return calls;
  }

  /** Returns a number that is unique in this run. */
  public long nextNumber() {
    return ++root.lastNumber;
  }

  /** Returns the number for a new incarnation of a node. It is greater than all earlier ones. */
  int nextIncarnation() {
    return ++lastIncarnation;
  }

  /** Returns the number of incarnations so far. */
  public int incarnations() {
    return lastIncarnation;
  }

  /** Runs a task outside all nodes, for example for a client or the network. */
  public void afterMicros(long micros, Runnable task) {
    outside.schedule(TimeUnit.MICROSECONDS.toNanos(micros), () -> guarded(task));
  }

  /**
   * Passes the result of a node's call to a listener. An exception in either violates an invariant.
   */
  public <T> void listen(CompletionStage<T> stage, Consumer<? super T> listener) {
    CompletionStage<T> _ =
        stage.whenComplete(
            (value, failure) -> {
              if (failure == null) {
                guarded(() -> listener.accept(value));
              } else {
                thrown(failure);
              }
            });
  }

  /** Creates a process for a node. */
  VirtualProcess process() {
    return scheduler.process();
  }

  /** Runs a task. An exception violates an invariant. */
  public void guarded(Runnable task) {
    try {
      task.run();
    } catch (Throwable failure) {
      thrown(failure);
    }
  }

  void thrown(Throwable failure) {
    StackTraceElement[] trace = failure.getStackTrace();
    happened(new Event.Thrown(failure + (trace.length == 0 ? "" : " at " + trace[0])));
  }
}
