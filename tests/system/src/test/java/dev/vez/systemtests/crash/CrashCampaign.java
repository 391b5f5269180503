package dev.vez.systemtests.crash;

import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Clients;
import dev.vez.systemtests.harness.Directory;
import dev.vez.systemtests.harness.Drain;
import dev.vez.systemtests.harness.Elapse;
import dev.vez.systemtests.harness.Endpoint;
import dev.vez.systemtests.harness.Event;
import dev.vez.systemtests.harness.FaultyNetwork;
import dev.vez.systemtests.harness.Habits;
import dev.vez.systemtests.harness.History;
import dev.vez.systemtests.harness.JobWorkload;
import dev.vez.systemtests.harness.Payloads;
import dev.vez.systemtests.harness.ProducerSpec;
import dev.vez.systemtests.harness.ProducerSpec.Sizes;
import dev.vez.systemtests.harness.Queues;
import dev.vez.systemtests.harness.Recorder;
import dev.vez.systemtests.harness.Verdict;
import dev.vez.systemtests.harness.Workload;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Kills a broker under load repeatedly, on the same data, then drains its queues and checks the
 * history of the clients.
 *
 * <p>The Java client runs the {@link JobWorkload}. For {@code fila.v1}, there are two queues.
 * {@code competing} always has consumers of all kinds, to test leases, retries, returned messages,
 * and late acks through the next process. {@code ordered} has one consumer, in every third round
 * only. Messages that are pending during a restart have then certainly not been leased, so their
 * order can be checked.
 *
 * <p>The operating system keeps written data when a process is killed. So this does not test fsync,
 * but everything between a response and the recovery.
 */
final class CrashCampaign {

  private static final String COMPETING = "competing";
  private static final String ORDERED = "ordered";
  private static final Duration VISIBILITY = Duration.ofSeconds(3);
  private static final Duration DRAIN_LIMIT = Duration.ofSeconds(90);
  private static final int MESSAGES_PER_ROUND = 2_000;
  private static final int KEYS = 8;

  /** A message causes five or six events. */
  private static final int EVENTS_PER_ROUND_MAX = 5_000;

  private static final Duration ROUND_LIMIT = Duration.ofSeconds(3);

  private static final int JAVA_ROUND_MILLIS_MAX = 2_000;

  private final Path folder;
  private final Brokers brokers;
  private final SplittableRandom random;
  private final CrashFigures figures = new CrashFigures();
  private int javaRuns;
  private long startNanos = Duration.ofSeconds(1).toNanos();

  CrashCampaign(Brokers brokers, long seed) {
    this.brokers = brokers;
    this.folder = brokers.folder();
    this.random = new SplittableRandom(seed);
  }

  /** Each process gets a new port, so that the address of a connection identifies it. */
  private Broker prepare() {
    return brokers
        .at(folder.resolve("data"))
        .asProcess("-XX:+UseSerialGC")
        .with(
            "memory.store_bytes=33554432",
            "memory.message_cache_bytes=8388608",
            "memory.request_bytes=16777216");
  }

  /** Statistics so far. */
  CrashFigures figures() {
    return figures;
  }

  /** Creates the queues in an empty data folder. */
  void begin() {
    try (Broker broker = prepare().start()) {
      Queues.createForHeartbeat(broker);
      Queues.create(broker, COMPETING, VISIBILITY);
      Queues.create(broker, ORDERED, VISIBILITY);
      broker.stop();
    }
  }

  /**
   * Runs some rounds, drains the queues, and checks the history. The data is kept for the next
   * call.
   */
  void run(Clients clients, int rounds) {
    switch (clients) {
      case JAVA -> runJava(rounds);
      case FILA -> runFila(rounds);
    }
  }

  private void runJava(int rounds) {
    javaRuns++;
    Recorder recorder = new Recorder(new History(), new Payloads(0));
    try (FaultyNetwork network = new FaultyNetwork(1);
        JobWorkload workload =
            new JobWorkload(recorder.history(), network.stableAddresses(), "run-" + javaRuns)) {
      figures.judged(
          workload.check(
              folder.resolve("history.txt"),
              () -> killAndDrain(recorder, network, workload, rounds)));
    }
  }

  private void killAndDrain(
      Recorder recorder, FaultyNetwork network, JobWorkload workload, int rounds) {
    for (int round = 1; round <= rounds; round++) {
      while (random.nextInt(4) == 0) {
        killWhileStarting(recorder);
      }
      try (Broker broker = start(recorder, network)) {
        if (round == 1) {
          workload.start();
        }
        workload.awaitProgress();
        Elapse.of(Duration.ofMillis(random.nextInt(JAVA_ROUND_MILLIS_MAX)));
        kill(recorder, broker);
      }
      network.detach(1);
    }
    try (Broker broker = start(recorder, network)) {
      workload.drain(broker.address());
    }
    network.detach(1);
    try (Broker broker = start(recorder, network)) {
      workload.drainAgain(broker.address());
    }
  }

  private void runFila(int rounds) {
    Recorder recorder = new Recorder(new History(), new Payloads(random.nextLong()));
    Queues.note(recorder, COMPETING, VISIBILITY);
    Queues.note(recorder, ORDERED, VISIBILITY);
    Directory directory = new Directory();
    try (Workload workload = new Workload(recorder, directory, random.nextLong())) {
      workload.produce(new ProducerSpec(COMPETING, KEYS, 1, Sizes.MIXED));
      workload.produce(new ProducerSpec(COMPETING, KEYS, 1, Sizes.MIXED));
      workload.produce(new ProducerSpec(COMPETING, KEYS, 16, Sizes.MIXED));
      workload.produce(new ProducerSpec(ORDERED, KEYS, 1, Sizes.MIXED));
      workload.produce(new ProducerSpec(ORDERED, KEYS, 16, Sizes.SMALL));
      workload.consume(COMPETING, Habits.MIXED);
      workload.consume(COMPETING, Habits.MIXED);
      workload.consume(COMPETING, Habits.RESTLESS);
      workload.consume(COMPETING, Habits.SLOW);
      workload.beat();
      for (int round = 1; round <= rounds; round++) {
        workload.allow(MESSAGES_PER_ROUND);
        round(recorder, directory, round % 3 == 0);
      }
    }
    drain(recorder);
    Verdict verdict = Verdict.on(recorder.history());
    figures.judged(verdict);
    verdict.assertNothingFound(folder.resolve("history.txt"));
  }

  private void round(Recorder recorder, Directory directory, boolean consumesOrdered) {
    while (random.nextInt(4) == 0) {
      killWhileStarting(recorder);
    }
    try (Broker broker = start(recorder);
        Workload ordered = new Workload(recorder, directory, random.nextLong())) {
      directory.publish(broker.process().endpoint());
      if (consumesOrdered) {
        ordered.consume(ORDERED, Habits.DILIGENT);
      }
      awaitLoad(recorder.history());
      kill(recorder, broker);
      directory.withdraw();
    }
  }

  private void kill(Recorder recorder, Broker broker) {
    if (random.nextInt(5) == 0) {
      broker.process().pause(Duration.ofMillis(random.nextInt(50, 400)));
    }
    broker.kill();
    recorder.history().add(at -> new Event.ServerEnded(at, broker.process().number(), "killed"));
    figures.killed();
  }

  /** Waits for a number of messages instead of a time, so that slow machines do not test less. */
  private void awaitLoad(History history) {
    long end = (long) history.size() + random.nextInt(EVENTS_PER_ROUND_MAX);
    Elapse.until(ROUND_LIMIT, () -> history.size() >= end);
  }

  /**
   * Picks a time between the first instruction of the process and a while after the port has
   * opened.
   */
  private void killWhileStarting(Recorder recorder) {
    try (Broker broker = prepare().launch()) {
      Elapse.of(Duration.ofNanos(random.nextLong(startNanos * 5 / 4)));
      broker.kill();
      recorder
          .history()
          .add(at -> new Event.ServerEnded(at, broker.process().number(), "killed early"));
      figures.killedEarly();
    }
  }

  private Broker start(Recorder recorder) {
    long begun = System.nanoTime();
    Broker broker = prepare().start();
    startNanos = System.nanoTime() - begun;
    recorder.history().add(at -> new Event.ServerServing(at, broker.process().number()));
    figures.started(Duration.ofNanos(startNanos));
    return broker;
  }

  /** Starts a process behind the address that the Java client knows. */
  private Broker start(Recorder recorder, FaultyNetwork network) {
    Broker broker = start(recorder);
    network.attach(1, broker.port(), broker.port());
    return broker;
  }

  /** Drains the queues, restarts the broker, and checks that they are still empty and in order. */
  private void drain(Recorder recorder) {
    List<String> queues = List.of(COMPETING, ORDERED);
    try (Broker broker = start(recorder)) {
      Endpoint endpoint = broker.process().endpoint();
      Drain.empty(recorder, endpoint, queues, DRAIN_LIMIT);
      broker.kill();
    }
    try (Broker broker = start(recorder)) {
      Endpoint endpoint = broker.process().endpoint();
      // Returned messages are ahead of these.
      for (String queue : queues) {
        Queues.sendOneOfEach(recorder, endpoint, queue, KEYS);
      }
      Drain.empty(recorder, endpoint, queues, DRAIN_LIMIT);
      recorder.history().add(Event.Drained::new);
    }
  }
}
