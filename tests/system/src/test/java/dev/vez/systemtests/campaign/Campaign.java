package dev.vez.systemtests.campaign;

import dev.vez.protos.vez.v1.AddGroupPatternsRequest;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import dev.vez.systemtests.harness.Attempts;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Clients;
import dev.vez.systemtests.harness.Cluster;
import dev.vez.systemtests.harness.Directory;
import dev.vez.systemtests.harness.Drain;
import dev.vez.systemtests.harness.Elapse;
import dev.vez.systemtests.harness.Endpoint;
import dev.vez.systemtests.harness.Event;
import dev.vez.systemtests.harness.Habits;
import dev.vez.systemtests.harness.History;
import dev.vez.systemtests.harness.JobWorkload;
import dev.vez.systemtests.harness.Payloads;
import dev.vez.systemtests.harness.ProducerSpec;
import dev.vez.systemtests.harness.ProducerSpec.Sizes;
import dev.vez.systemtests.harness.Queues;
import dev.vez.systemtests.harness.RaftGroups;
import dev.vez.systemtests.harness.Recorder;
import dev.vez.systemtests.harness.Verdict;
import dev.vez.systemtests.harness.Workload;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Runs load and faults against a cluster, in rounds. Each round creates two queues, injects faults
 * for a while, drains the queues and checks the history. The nodes and their data are kept between
 * rounds.
 *
 * <p>The Java client runs the {@link JobWorkload}. With {@code fila.v1}, one queue has consumers of
 * all kinds all the time, as in the crash test of a standalone broker. The other has none until the
 * end of the round, so that the order of its messages can be checked.
 *
 * <p>With Raft groups, there are four nodes, and each of the two queues is in a named group.
 */
final class Campaign {

  private static final Duration DRAIN_LIMIT = Duration.ofMinutes(2);
  private static final Duration PROGRESS_LIMIT = Duration.ofMinutes(2);
  private static final Duration CALL_LIMIT = Duration.ofSeconds(5);
  private static final Duration CALM = Duration.ofMillis(500);
  private static final int KEYS = 8;
  private static final int TICKS_PER_SECOND = 10;

  /** With more messages, most of the time would be spent on draining. */
  private static final int MESSAGES_PER_ROUND_MAX = 80_000;

  private final Path folder;
  private final SplittableRandom random;
  private final CampaignFigures figures = new CampaignFigures();
  private final List<Fault> left = new ArrayList<>();
  private final Pace pace;
  private final Cluster cluster;
  private final RaftGroups groups;
  private final boolean hasGroups;
  private int round;

  /**
   * @param first faults to inject before all others
   */
  Campaign(
      Brokers brokers,
      String consensus,
      boolean hasGroups,
      Pace pace,
      long seed,
      List<Fault> first) {
    this.hasGroups = hasGroups;
    this.left.addAll(first);
    this.folder = brokers.folder();
    this.pace = pace;
    this.random = new SplittableRandom(seed);
    this.cluster =
        brokers
            .cluster(hasGroups ? 4 : Cluster.VOTERS)
            .asProcesses("-Xmx320m", "-XX:+UseSerialGC")
            .withFaultyNetwork()
            .with(
                "cluster.consensus=" + consensus,
                "cluster.snapshot_log_bytes=1048576",
                "groups.max=" + (hasGroups ? 3 : 0),
                "memory.store_bytes=" + (hasGroups ? 67108864 : 33554432),
                "memory.message_cache_bytes=8388608",
                "memory.request_bytes=16777216");
    this.groups = new RaftGroups(cluster);
  }

  /** Statistics so far. */
  CampaignFigures figures() {
    return figures;
  }

  /**
   * Turns each fault that kills all nodes into a power failure, which also discards their unsynced
   * writes. Call this before {@link #begin}.
   */
  void enablePowerFailures() {
    cluster.nodes().forEach(Broker::mountDisk);
  }

  /** Starts the nodes and forms the cluster. */
  void begin() {
    cluster.start();
    groups.awaitWhole();
  }

  /** Runs one round with this number of faults. All faults are used once before any is repeated. */
  void run(Clients clients, int faults) {
    round++;
    if (hasGroups) {
      assignQueues();
    }
    switch (clients) {
      case JAVA -> runJava(faults);
      case FILA -> runFila(faults);
    }
  }

  private void assignQueues() {
    if (round == 1) {
      groups.create("busy", "competing-*");
      groups.create("ordered", "ordered-*");
      groups.awaitWhole();
    }
    assign("busy", "round-" + round + "-jobs");
    assign("ordered", "round-" + round + "-lanes");
  }

  private void assign(String group, String queue) {
    var _ =
        groups.call(
            VezAdminGrpc.getAddGroupPatternsMethod(),
            AddGroupPatternsRequest.newBuilder().setName(group).addQueues(queue).build());
  }

  private void runJava(int faults) {
    Recorder recorder = new Recorder(new History(), new Payloads(0));
    try (JobWorkload workload =
        new JobWorkload(
            recorder.history(), cluster.network().stableAddresses(), "round-" + round)) {
      Verdict verdict =
          workload.check(historyFile(), () -> strikeAndDrain(recorder, workload, faults));
      figures.judged(recorder.history(), verdict);
    }
  }

  private void strikeAndDrain(Recorder recorder, JobWorkload workload, int faults) {
    SplittableRandom choices = random.split();
    Nemesis nemesis = new Nemesis(cluster, pace, Directory.ofCluster(), recorder, choices.split());
    workload.start();
    workload.awaitProgress();
    for (int i = 0; i < faults; i++) {
      strikeOnce(nemesis, choices);
      workload.awaitProgress();
      workload.hold(true);
      awaitAgreement();
      workload.hold(false);
    }
    workload.drain(anyNode().address());
    restartAll(recorder);
    workload.drainAgain(anyNode().address());
    awaitAgreement();
  }

  private void runFila(int faults) {
    String competing = "competing-" + round;
    String ordered = "ordered-" + round;
    Recorder recorder = new Recorder(new History(), new Payloads(random.nextLong()), CALL_LIMIT);
    recorder.history().add(Event.Replicated::new);
    for (String queue : List.of(competing, ordered)) {
      Queues.create(cluster.node(1), queue, pace.visibility());
      Queues.note(recorder, queue, pace.visibility());
    }
    Directory directory = Directory.ofCluster();
    try {
      strike(recorder, directory, competing, ordered, faults);
      drain(recorder, List.of(competing, ordered));
    } catch (AssertionError | RuntimeException failure) {
      recorder.history().writeTo(historyFile());
      throw failure;
    }
    Verdict verdict = Verdict.on(recorder.history());
    figures.judged(recorder.history(), verdict);
    verdict.assertNothingFound(historyFile());
  }

  private Path historyFile() {
    return folder.resolve("history-" + round + ".txt");
  }

  private void strike(
      Recorder recorder, Directory directory, String competing, String ordered, int faults) {
    SplittableRandom choices = random.split();
    Nemesis nemesis = new Nemesis(cluster, pace, directory, recorder, choices.split());
    for (Broker member : cluster.nodes()) {
      directory.publish(member.process().endpoint());
    }
    try (Workload workload = new Workload(recorder, directory, choices.nextLong())) {
      workload.produce(new ProducerSpec(competing, KEYS, 1, Sizes.MIXED));
      workload.produce(new ProducerSpec(competing, KEYS, 1, Sizes.MIXED));
      workload.produce(new ProducerSpec(competing, KEYS, 16, Sizes.MIXED));
      workload.produce(new ProducerSpec(ordered, KEYS, 1, Sizes.MIXED));
      workload.produce(new ProducerSpec(ordered, KEYS, 4, Sizes.SMALL));
      workload.consume(competing, Habits.MIXED);
      workload.consume(competing, Habits.RESTLESS);
      workload.consume(competing, Habits.RESTLESS);
      workload.consume(competing, Habits.SLOW);
      workload.allowEach(
          Duration.ofSeconds(1).dividedBy(TICKS_PER_SECOND),
          pace.messagesPerSecond() / TICKS_PER_SECOND,
          MESSAGES_PER_ROUND_MAX);
      for (int i = 0; i < faults; i++) {
        strikeOnce(nemesis, choices);
        awaitProgress(recorder, competing, ordered);
        workload.hold();
        awaitAgreement();
        workload.goOn();
      }
    }
  }

  private void strikeOnce(Nemesis nemesis, SplittableRandom choices) {
    Elapse.of(CALM);
    Fault fault = nextFault(choices);
    long begun = System.nanoTime();
    nemesis.strike(fault);
    figures.struck(fault, Duration.ofNanos(System.nanoTime() - begun));
  }

  private Fault nextFault(SplittableRandom choices) {
    if (left.isEmpty()) {
      left.addAll(Fault.all(hasGroups));
    }
    return left.remove(choices.nextInt(left.size()));
  }

  /** Waits until both queues accept messages through all nodes. */
  private void awaitProgress(Recorder recorder, String... queues) {
    for (Broker member : cluster.nodes()) {
      for (String queue : queues) {
        Attempts.until(
            "node " + member.node() + " to take a message for " + queue,
            PROGRESS_LIMIT,
            () -> Queues.sendOne(recorder, member.process().endpoint(), queue));
      }
    }
  }

  /** Drains the queues, restarts all nodes, and checks that the queues are still empty. */
  private void drain(Recorder recorder, List<String> queues) {
    Endpoint endpoint = anyNode().process().endpoint();
    Drain.emptyOfCluster(recorder, endpoint, queues, DRAIN_LIMIT);
    restartAll(recorder);
    endpoint = anyNode().process().endpoint();
    for (String queue : queues) {
      Queues.sendOneOfEach(recorder, endpoint, queue, KEYS);
    }
    Drain.emptyOfCluster(recorder, endpoint, queues, DRAIN_LIMIT);
    awaitAgreement();
    recorder.history().add(Event.Drained::new);
  }

  private void restartAll(Recorder recorder) {
    awaitAgreement();
    recorder.fault("kill -9 of all nodes after the drain");
    cluster.nodes().forEach(Broker::kill);
    begin();
  }

  private void awaitAgreement() {
    cluster.awaitAgreement();
    groups.awaitAgreement();
  }

  private Broker anyNode() {
    return cluster.node(random.nextInt(cluster.nodes().size()) + 1);
  }
}
