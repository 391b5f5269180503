package dev.vez.engine.group;

import dev.vez.domain.command.BecomeLeader;
import dev.vez.domain.command.Command;
import dev.vez.domain.command.DeleteQueue;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.id.GroupId;
import dev.vez.domain.statemachine.ApplyResult;
import dev.vez.domain.statemachine.LogEntry;
import dev.vez.domain.statemachine.Proposal;
import dev.vez.engine.RecordingTelemetry;
import dev.vez.ports.consensus.Incarnation;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.runtime.Clock;
import dev.vez.ports.runtime.InMemoryClockOffsetStore;
import dev.vez.ports.runtime.VirtualProcess;
import dev.vez.ports.runtime.VirtualScheduler;
import dev.vez.ports.storage.ForwardingStores;
import dev.vez.ports.storage.InMemoryStateStore;
import dev.vez.ports.storage.InMemoryStateStores;
import dev.vez.ports.storage.StateStore;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A group loop with fake dependencies, and the notifications that it sent. */
final class TestGroup implements GroupListener<ScriptedMachine> {

  static final String LOOP = "group-loop";
  static final String SYNC = "group-sync";

  /** The default options, but with all syncs on a thread that tests can pause. */
  private static final GroupOptions SYNCING_APART =
      new GroupOptions(512, 1 << 20, 2, 64, 8 << 20, 100, 0, false);

  final VirtualScheduler scheduler = new VirtualScheduler();
  final VirtualProcess process = scheduler.process();
  final InMemoryClockOffsetStore clockOffset = new InMemoryClockOffsetStore();
  final ScriptedMachine machine = new ScriptedMachine();
  final RecordingTelemetry telemetry = new RecordingTelemetry();
  final ManualReplicatedLog consensus;
  final List<GroupStatus> statuses = new ArrayList<>();
  final List<String> events = new ArrayList<>();

  /** Number of unsynced writes at each answer. */
  final List<Integer> unsyncedAtAnswers = new ArrayList<>();

  final ReplicatedStateMachine<ScriptedMachine> replica;
  private final InMemoryStateStores stores = new InMemoryStateStores();
  private @Nullable InMemoryStateStore store;
  private @Nullable LogClock logClock;

  TestGroup(GroupOptions options, boolean durableOnCommit) {
    consensus = new ManualReplicatedLog(durableOnCommit);
    replica =
        new ReplicatedStateMachine<>(
            new GroupDefinition<>(
                GroupId.DEFAULT,
                Incarnation.STANDALONE,
                new BecomeLeader(GroupSettings.DEFAULT, 1),
                reader -> machine),
            new GroupPorts(
                new BusyClock(),
                clockOffset,
                _ -> {},
                process,
                process,
                new OpenedStores(),
                (g, a, m) -> consensus,
                telemetry),
            options,
            this,
            statuses::add);
  }

  /** Starts a group that leads in term 5 and does not commit proposals automatically. */
  static TestGroup serving(GroupOptions options) {
    TestGroup group = new TestGroup(options, false);
    group.startServing();
    return group;
  }

  static TestGroup serving() {
    return serving(SYNCING_APART);
  }

  void startServing() {
    replica.start();
    scheduler.runReady();
    consensus.lead(5);
    scheduler.runReady();
    consensus.commit();
    scheduler.runReady();
  }

  InMemoryStateStore store() {
    InMemoryStateStore current = store;
    if (current == null) {
      throw new IllegalStateException("Expected a started group");
    }
    return current;
  }

  LogClock logClock() {
    LogClock current = logClock;
    if (current == null) {
      throw new IllegalStateException("Expected a group that has served");
    }
    return current;
  }

  /** Submits a request for several messages. */
  TestRequest submitBatch(String name, int bytes, int messages) {
    TestRequest request = new TestRequest(name, bytes, () -> {}, messages);
    replica.submit(request);
    return request;
  }

  TestRequest submit(String name) {
    return submit(name, 10);
  }

  TestRequest submit(String name, int bytes) {
    TestRequest request =
        new TestRequest(
            name,
            bytes,
            () -> {
              events.add("answered " + name);
              unsyncedAtAnswers.add(store().unsyncedWrites());
            });
    replica.submit(request);
    return request;
  }

  /** Commits all proposals and runs all tasks. */
  void commitAll() {
    consensus.commitAll();
    scheduler.runReady();
  }

  List<TestRequest> submitMany(int count) {
    List<TestRequest> requests = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      requests.add(submit("r" + i));
    }
    return requests;
  }

  GroupStatus status() {
    return statuses.getLast();
  }

  /** The names of the requests in a proposal. */
  static List<String> namesIn(Proposal proposal) {
    return proposal.commands().stream().map(TestGroup::nameOf).toList();
  }

  private static String nameOf(Command command) {
    return command instanceof DeleteQueue(var name) ? name : command.getClass().getSimpleName();
  }

  @Override
  public void onRecovered(ScriptedMachine recovered, StateStore opened) {
    events.add("recovered");
  }

  @Override
  public void onServing(long term, LogClock newLogClock) {
    events.add("serving in " + term);
    logClock = newLogClock;
  }

  @Override
  public void onStepDown(Rejection reason) {
    events.add("ceased: " + reason.getClass().getSimpleName());
  }

  @Override
  public @Nullable Runnable beforeAnswers(LogEntry entry, ApplyResult applied) {
    return null;
  }

  @Override
  public Runnable onApplied(LogEntry entry, ApplyResult applied, boolean ownTerm) {
    String text = (ownTerm ? "own " : "other ") + namesIn(entry.proposal());
    return () -> events.add("durable " + text);
  }

  /** The clock of the process, which also advances while the machine applies entries. */
  private final class BusyClock implements Clock {

    @Override
    public long wallMillis() {
      return process.wallMillis() + machine.busyNanos() / 1_000_000;
    }

    @Override
    public long monotonicNanos() {
      return process.monotonicNanos() + machine.busyNanos();
    }
  }

  /** Creates in-memory stores and remembers the latest. */
  private final class OpenedStores extends ForwardingStores {

    OpenedStores() {
      super(stores);
    }

    @Override
    public StateStore open(int group) {
      InMemoryStateStore opened = stores.open(group);
      store = opened;
      return opened;
    }
  }
}
