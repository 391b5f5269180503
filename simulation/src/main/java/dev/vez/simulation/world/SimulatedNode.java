package dev.vez.simulation.world;

import dev.vez.domain.id.GroupId;
import dev.vez.domain.queue.QueueStateMachine;
import dev.vez.domain.record.MemberRecord;
import dev.vez.domain.statemachine.LogEntry;
import dev.vez.domain.statemachine.UnsupportedMachineVersionException;
import dev.vez.engine.EngineOptions;
import dev.vez.engine.EnginePorts;
import dev.vez.engine.GroupServices;
import dev.vez.engine.access.AccessOptions;
import dev.vez.engine.access.ClientAccess;
import dev.vez.engine.access.TokenHash;
import dev.vez.engine.codec.LogEntryCodec;
import dev.vez.engine.group.GroupStatus;
import dev.vez.engine.node.Node;
import dev.vez.engine.standalone.RestoredState;
import dev.vez.ports.api.CallRouter;
import dev.vez.ports.api.Messaging;
import dev.vez.ports.consensus.Incarnation;
import dev.vez.ports.consensus.ReplicatedLog;
import dev.vez.ports.consensus.ReplicatedLogFactory;
import dev.vez.ports.peers.PeerTransport;
import dev.vez.ports.runtime.FakeCronParser;
import dev.vez.ports.runtime.VirtualProcess;
import dev.vez.ports.storage.AppliedPosition;
import dev.vez.ports.storage.InMemoryNodeFiles;
import dev.vez.ports.storage.NodeFiles;
import dev.vez.ports.storage.RecordImage;
import dev.vez.ports.storage.StateStore;
import dev.vez.ports.storage.StoreException;
import dev.vez.ports.telemetry.Telemetry;
import dev.vez.simulation.audit.Event;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A node: the real {@link Node} with a disk and a clock that survive it. It fails and restarts as
 * the faults demand.
 */
public final class SimulatedNode {

  /** Time limit for scripts. */
  private static final long RUNAWAY_MICROS = 10_000;

  /** API key of a superadmin at every node. */
  public static final String BOOTSTRAP_TOKEN = "bootstrap";

  private static final TokenHash BOOTSTRAP_KEY = TokenHash.of(BOOTSTRAP_TOKEN);
  private static final int KEYS_MAX = 1_000_000;

  /** Steps of creating or deleting a replica are rare, so they fail much more often than writes. */
  private static final int POWER_LOSS_ONE_IN_STEPS = 20;

  private enum State {
    DOWN,
    STARTING,
    READY,
    STOPPING
  }

  /** State that exists only while the node is up. */
  private record Life(
      int incarnation,
      VirtualProcess process,
      FaultyStores stores,
      NodeThreads threads,
      Node broker,
      Map<GroupServices, Messaging> messaging,
      ClientAccess access) {}

  private final World world;
  private NodeSetup setup;
  private NodeFiles files = new InMemoryNodeFiles();
  private State state = State.DOWN;

  /** Whether an operator keeps the node down. */
  private boolean isHeld;

  private @Nullable Life life;

  /** Speed deviation of its clocks, in millionths. */
  private final int driftPpm;

  /** Such jumps count as downtime, and can hide a broker that also counts the other ones. */
  private final boolean clockJumpsWhileDown;

  private int lastIncarnation;
  private long wallOffsetMillis;

  /** Virtual time until which the process is suspended. */
  private long resumedAtNanos;

  /** Number of events after which the node fails again, 0 for never. */
  private int eventsLeft;

  /** Whether the power failed during a task, which still has to end. */
  private boolean dying;

  /**
   * @param setup the parts of the node
   */
  public SimulatedNode(World world, NodeSetup setup) {
    this.world = world;
    this.setup = setup;
    int max = world.faults().rates().clockDriftPpmMax();
    driftPpm = max == 0 ? 0 : world.chance().between(-max, max);
    clockJumpsWhileDown = world.chance().percent(30);
  }

  /** Returns the node ID, 1 or greater. */
  public int id() {
    return setup.id();
  }

  /** Returns the number of the current or last incarnation. */
  public int incarnation() {
    return lastIncarnation;
  }

  /** Whether the node is up and has not restarted since this incarnation began. */
  public boolean isAlive(int incarnation) {
    return life != null && !dying && lastIncarnation == incarnation;
  }

  /** Whether the node accepts calls and considers itself the leader of a group. */
  public boolean isServing(GroupId group) {
    return isReady() && isLeader(group);
  }

  /** Whether the node considers itself the leader, even if it does not accept calls yet. */
  public boolean isLeader(GroupId group) {
    return !dying && services(group).filter(GroupServices::isLeading).isPresent();
  }

  /** Whether the node accepts calls. */
  public boolean isReady() {
    return state == State.READY && !dying;
  }

  /** Finds the leader for the calls of this node's clients. */
  public CallRouter router() {
    return broker().router();
  }

  Node broker() {
    return current().broker();
  }

  /** Returns the services of a group; empty if the node is down or has no replica. */
  public Optional<GroupServices> services(GroupId group) {
    return life == null ? Optional.empty() : life.broker().services(group);
  }

  /** Whether the node's disk has a store of a group. */
  public boolean hasStore(int group) {
    return setup.disk().exists(group);
  }

  /** Returns this node as a member of its cluster. */
  public MemberRecord member() {
    return Objects.requireNonNull(setup.cluster()).self();
  }

  /** Returns the newest machine version that the node supports if it starts now. */
  public int newestMachineVersion() {
    return setup.newestMachineVersion().getAsInt();
  }

  Messaging messaging(GroupServices services) {
    return current()
        .messaging()
        .computeIfAbsent(services, _ -> setup.fittings().fit(services.messaging(), world.chance()));
  }

  @Nullable PeerTransport peers() {
    return setup.replication().peers(this);
  }

  /** Kills the node, and keeps it down until {@link #release}. */
  public void hold() {
    isHeld = true;
    if (life != null) {
      crash(FaultKind.PROCESS_KILL);
    }
  }

  /** Starts the node, even if it was held. */
  public void release() {
    isHeld = false;
    start();
  }

  /** Gives a held node another disk and identity. */
  public void rebuild(NodeSetup next) {
    setup = next;
    files = new InMemoryNodeFiles();
  }

  /** Returns the access for clients with API keys. The node must be up. */
  public ClientAccess access() {
    return current().access();
  }

  /** Starts the node with the contents of its disk, unless it is up or held. */
  public void start() {
    if (life != null || isHeld) {
      return;
    }
    int incarnation = world.nextIncarnation();
    EngineOptions options = setup.options().withNewestMachineVersion(newestMachineVersion());
    lastIncarnation = incarnation;
    resumedAtNanos = 0;

    VirtualProcess process = world.process();
    long epochMillis = process.wallMillis() - TimeUnit.NANOSECONDS.toMillis(world.nowNanos());
    process.jumpWallClock(wallOffsetMillis);
    drift(process);
    FaultyStores stores =
        new FaultyStores(world, this, setup.disk(), incarnation, setup.cluster() != null);
    NodeThreads threads = new NodeThreads(process, options, peers() != null);
    EnginePorts ports =
        new EnginePorts(
            process,
            new FaultyFiles(this, files),
            process,
            threads,
            world.chance(),
            stores,
            () -> Long.MAX_VALUE,
            consensus(threads),
            _ -> new TimedHooks(setup.hooks(), () -> onRunaway(incarnation)),
            new FakeCronParser(),
            (_, current) -> onStatus(incarnation, current),
            Telemetry.NONE);
    state = State.STARTING;
    world.happened(new Event.NodeStarted(id(), incarnation, epochMillis, wallOffsetMillis));
    EnginePorts fitted = setup.fittings().fit(ports, world.chance());
    Node broker = new Node(fitted, options, setup.cluster(), peers());
    life =
        new Life(
            incarnation,
            process,
            stores,
            threads,
            broker,
            new HashMap<>(),
            broker.access(new AccessOptions(BOOTSTRAP_KEY, world.chance(), KEYS_MAX)));
    broker
        .peerService()
        .ifPresent(
            service -> setup.replication().serve(this, world.calls().serving(this, service)));
    if (world.faults().strikesPercent(world.faults().rates().crashInRecoveryPercent())) {
      eventsLeft = world.chance().between(1, 60);
    }
    // If the start fails, the status of the group reports it.
    broker.start().thenRun(() -> onReady(incarnation));
  }

  /**
   * Gives faults a chance to strike. Call this between two events.
   *
   * @param isChosen whether a new fault may strike this node now
   */
  public void betweenEvents(boolean isChosen) {
    Life current = life;
    if (current == null) {
      return;
    }
    if (dying) {
      buried(current);
      return;
    }
    Faults faults = world.faults();
    FaultRates rates = faults.rates();
    if (eventsLeft > 0 && --eventsLeft == 0 && !faults.areOver()) {
      crash(FaultKind.CRASH_IN_RECOVERY);
    } else if (!isChosen) {
      return;
    } else if (faults.strikesOneIn(rates.crashOneInEvents())) {
      crash(
          world
              .chance()
              .any(
                  List.of(
                      FaultKind.POWER_LOSS, FaultKind.TORN_POWER_LOSS, FaultKind.PROCESS_KILL)));
    } else if (state == State.READY && faults.strikesOneIn(rates.shutdownOneInEvents())) {
      faults.count(FaultKind.SHUTDOWN);
      shutDown();
    } else {
      disturb(current);
    }
  }

  /** Starts the node immediately if it is down, unless it was never started. */
  public void heal() {
    if (life == null && lastIncarnation > 0) {
      start();
    }
  }

  /** Stops the process for a while, as {@code SIGSTOP} or the pause of a hypervisor does. */
  public void suspend(long micros) {
    Life current = life;
    if (current != null && suspendedMicros() == 0) {
      world.faults().count(FaultKind.NODE_SUSPENDED);
      resumedAtNanos = world.nowNanos() + TimeUnit.MICROSECONDS.toNanos(micros);
      current.process().suspend();
      world.afterMicros(micros, () -> current.process().proceed());
    }
  }

  /** Returns how long the process remains suspended, 0 if it is running. */
  long suspendedMicros() {
    return Math.max(0, Math.ceilDiv(resumedAtNanos - world.nowNanos(), 1_000L));
  }

  /** Verifies the node's stores if it is up. */
  public void recount() {
    Life current = life;
    if (current != null) {
      current.stores().recount();
    }
  }

  /**
   * Returns the log index up to which the node's store contains the state; 0 if the node is down.
   */
  public long appliedIndex(int group) {
    Life current = life;
    return current == null ? 0 : current.stores().appliedIndex(group);
  }

  /** Returns a copy of the node's store. The node must be up. */
  public RecordImage image(int group) {
    return current().stores().image(group);
  }

  /**
   * Restores a checkpoint of another broker, as {@code vez backup restore} does. The node must be
   * down and new.
   *
   * @param restored where to create a checkpoint of the result
   */
  public AppliedPosition restore(int group, Path checkpoint, Path restored) {
    FaultyStores stores =
        new FaultyStores(world, this, setup.disk(), lastIncarnation, /* isReplicated= */ false);
    stores.restore(group, checkpoint);
    try (StateStore store = stores.open(group)) {
      QueueStateMachine machine = QueueStateMachine.recover(store, Long.MAX_VALUE);
      LogEntry first =
          RestoredState.firstEntry(store, machine, machine.queries().settings().orElseThrow());
      world
          .of(group)
          .logWatch()
          .committed(first.index(), first.term(), LogEntryCodec.encode(first.proposal()));
      RestoredState.apply(first, machine, store, files.clockOffset(group));
      return store.checkpoint(restored);
    }
  }

  /** Loses power during a task. The rest of the task has no effect outside the node. */
  void losePower(IntUnaryOperator survivors) {
    dying = true;
    setup.disk().crash(survivors);
    setup.replication().crash(id());
  }

  /**
   * Precedes each step of creating or deleting a replica.
   *
   * @throws StoreException if the power fails, or has already failed during this task
   */
  void mayLosePower() {
    Faults faults = world.faults();
    if (life != null
        && !dying
        && faults.rates().powerLossInWriteOneIn() > 0
        && faults.strikesOneIn(POWER_LOSS_ONE_IN_STEPS)) {
      faults.count(FaultKind.POWER_LOSS_IN_REPLICA_CHANGE);
      losePower(_ -> 0);
    }
    if (dying) {
      throw new StoreException("Simulated power failure");
    }
  }

  private ReplicatedLogFactory consensus(NodeThreads threads) {
    ReplicatedLogFactory library =
        setup
            .replication()
            .node(
                id(),
                group ->
                    // One less than the limit, so that the simulated library never blocks.
                    threads.waitingIn(group) + 1 < setup.options().group().unappliedEntriesMax());
    return new ReplicatedLogFactory() {
      @Override
      public ReplicatedLog open(int group, AppliedPosition applied, Incarnation incarnation) {
        return new WatchedLog(
            library.open(group, applied, incarnation), world.of(group).logWatch());
      }

      @Override
      public void delete(int group) {
        mayLosePower();
        library.delete(group);
      }
    };
  }

  private void crash(FaultKind kind) {
    world.faults().count(kind);
    switch (kind) {
      case PROCESS_KILL -> losePower(IntUnaryOperator.identity());
      case POWER_LOSS -> losePower(_ -> 0);
      default -> losePower(unsynced -> world.chance().between(0, unsynced));
    }
    buried(current());
  }

  private void buried(Life gone) {
    gone.process().crash();
    world.happened(new Event.NodeLost(id(), gone.incarnation()));
    down();
  }

  private void down() {
    life = null;
    dying = false;
    eventsLeft = 0;
    state = State.DOWN;
    if (clockJumpsWhileDown) {
      jumpClock();
    }
    long downMicros =
        world
            .chance()
            .between(0, TimeUnit.MILLISECONDS.toMicros(world.faults().rates().downMillisMax()));
    world.afterMicros(downMicros, this::start);
  }

  private void shutDown() {
    Life stopping = current();
    state = State.STOPPING;
    world.listen(
        stopping
            .broker()
            .transferLeadership()
            .thenCompose(
                _ ->
                    isAlive(stopping.incarnation())
                        ? stopping.broker().stop()
                        : new CompletableFuture<>()),
        _ -> {
          if (isAlive(stopping.incarnation())) {
            world.happened(new Event.NodeStopped(id(), stopping.incarnation()));
            // In a task of its own, as the current one belongs to the node.
            world.afterMicros(0, () -> stopped(stopping));
          }
        });
    long limitMillis = 4 * setup.options().drainMillis() + 10_000;
    world.afterMicros(
        TimeUnit.MILLISECONDS.toMicros(limitMillis),
        () -> {
          if (isAlive(stopping.incarnation())) {
            world.happened(
                new Event.NotDrained("The node did not stop within " + limitMillis + " ms"));
          }
        });
  }

  private void stopped(Life stopped) {
    if (isAlive(stopped.incarnation())) {
      stopped.process().crash();
      world.happened(new Event.NodeLost(id(), stopped.incarnation()));
      setup.replication().crash(id());
      down();
    }
  }

  private void onReady(int incarnation) {
    if (isAlive(incarnation) && state == State.STARTING) {
      state = State.READY;
      world.happened(new Event.NodeReady(id(), incarnation));
    }
  }

  private void onStatus(int incarnation, GroupStatus current) {

    if (current instanceof GroupStatus.Failed(UnsupportedMachineVersionException tooEarly)) {
      world.thrown(tooEarly);
    }
    if (current instanceof GroupStatus.Failed && isAlive(incarnation)) {
      world.afterMicros(
          world.chance().skewed(0, 3_000_000),
          () -> {
            if (isAlive(incarnation) && state != State.STOPPING) {
              replace();
            }
          });
    }
  }

  /** Restarts the node after its replica has failed, as an operator or supervisor would. */
  private void replace() {
    if (world.chance().percent(50)) {
      shutDown();
    } else {
      crash(FaultKind.PROCESS_KILL);
    }
  }

  private void disturb(Life current) {
    Faults faults = world.faults();
    FaultRates rates = faults.rates();
    if (faults.strikesOneIn(rates.slowThreadOneInEvents())) {
      faults.count(FaultKind.SLOW_THREAD);
      pause(
          current,
          world.chance().any(current.threads().matching(_ -> true)),
          rates.slowThreadMicrosMax());
    }
    if (faults.strikesOneIn(rates.slowSyncOneInEvents())) {
      faults.count(FaultKind.SLOW_SYNC);
      List<String> syncs = current.threads().matching(name -> name.endsWith("-sync"));
      pause(current, world.chance().any(syncs), rates.slowSyncMicrosMax());
    }
    if (faults.strikesOneIn(rates.clockJumpOneInEvents())) {
      faults.count(FaultKind.CLOCK_JUMP);
      long before = wallOffsetMillis;
      jumpClock();
      current.process().jumpWallClock(wallOffsetMillis - before);
      world.happened(new Event.ClockJumped(id(), wallOffsetMillis));
    }
  }

  private void pause(Life current, String thread, long microsMax) {
    current.process().pause(thread);
    world.afterMicros(world.chance().skewed(1, microsMax), () -> current.process().resume(thread));
  }

  /** A script runs until its time limit and blocks one of the script threads. */
  private void onRunaway(int incarnation) {
    Life current = life;
    if (current != null && isAlive(incarnation)) {
      List<String> hooks = current.threads().matching(name -> name.startsWith("hooks-"));
      String thread = world.chance().any(hooks);
      current.process().pause(thread);
      world.afterMicros(RUNAWAY_MICROS, () -> current.process().resume(thread));
    }
  }

  private void jumpClock() {
    Faults faults = world.faults();
    if (!faults.areOver() && faults.rates().clockJumpOneInEvents() > 0) {
      long max = faults.rates().clockJumpMillisMax();
      wallOffsetMillis = world.chance().between(-max, max);
    }
  }

  private void drift(VirtualProcess process) {
    if (driftPpm != 0) {
      world.faults().count(FaultKind.CLOCK_DRIFT);
      process.drift(driftPpm);
    }
  }

  private Life current() {
    Life current = life;
    if (current == null) {
      throw new IllegalStateException("Node " + id() + " is not running");
    }
    return current;
  }
}
