package dev.vez.simulation.workload;

import dev.vez.domain.id.LeaseId;
import dev.vez.ports.delivery.Verdict;
import dev.vez.simulation.audit.AuditedAnswer;
import dev.vez.simulation.audit.Event.Verb;
import dev.vez.simulation.cluster.ClusterView;
import dev.vez.simulation.world.Connection;
import dev.vez.simulation.world.Endpoint;
import dev.vez.simulation.world.FaultKind;
import dev.vez.simulation.world.Faults;
import dev.vez.simulation.world.SeededRandom;
import dev.vez.simulation.world.World;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A consumer over several subscriptions: it subscribes, works, stops responding, fails, and comes
 * back as a new consumer, sometimes with leases of an earlier subscription.
 */
final class ConsumerClient {

  private static final long RETRY_MICROS_MAX = 500_000;
  private static final long EXTENSION_MILLIS_MAX = 30_000;
  private static final long VERDICT_MILLIS_MAX = 5_000;
  private static final int LONG_PAUSE_PERCENT = 10;
  private static final long LONG_PAUSE_MILLIS = 3_600_000;
  private static final int OLD_RELEASE_PERCENT = 70;
  private static final int HANG_PERCENT = 10;
  private static final long HALF_OPEN_MICROS_MAX = 20_000_000;

  /** Time after which the client considers a call lost. */
  private static final long PATIENCE_MICROS = 5_000_000;

  private final World world;
  private final ClusterView cluster;
  private final Gateway gateway;
  private final Scenario scenario;
  private final ConsumerBehaviour manners;
  private final Supplier<String> queues;
  private final Janitor janitor;
  private @Nullable Connection connection;
  private @Nullable Transport transport;
  private boolean stopped;

  /** Number of the current subscription. Messages for earlier ones are ignored. */
  private int life;

  /** Number of the current process. A job that kills it takes the work on all others with it. */
  private int process;

  /** Whether the current subscription is one of an old release. */
  private boolean isOld;

  /**
   * @param queues chooses the queue of each subscription
   */
  ConsumerClient(
      World world,
      ClusterView cluster,
      Gateway gateway,
      Scenario scenario,
      ConsumerBehaviour manners,
      Supplier<String> queues,
      Janitor janitor) {
    this.world = world;
    this.cluster = cluster;
    this.gateway = gateway;
    this.scenario = scenario;
    this.manners = manners;
    this.queues = queues;
    this.janitor = janitor;
  }

  /** Subscribes after a short time, and again whenever the subscription ends. */
  void start() {
    int next = ++life;
    world.afterMicros(chance().skewed(0, RETRY_MICROS_MAX), () -> subscribe(next));
  }

  /** Stops for good and closes the connection. */
  void stop() {
    stopped = true;
    life++;
    Transport current = transport;
    if (current != null) {
      current.close();
    }
  }

  private void subscribe(int thisLife) {
    if (stopped || thisLife != life) {
      return;
    }
    Endpoint node = cluster.nodeToCall();
    if (node == null) {
      start();
      return;
    }
    Connection opened = new Connection(world, node);
    connection = opened;
    String queue = queues.get();
    isOld = hasBadJobs() && chance().percent(OLD_RELEASE_PERCENT);
    int window = chance().between(1, manners.windowMax());
    Transport attached =
        new Transport(
            world,
            opened,
            queue,
            hasBadJobs() ? Transport.Protocol.RELEASING : Transport.Protocol.ANY,
            window,
            window,
            manners.takeMicrosMax(),
            held -> received(thisLife, held),
            () -> ended(thisLife));
    transport = attached;
    gateway.subscribe(opened, attached);
    watch(thisLife, opened);
    if (manners.lifeMillisMax() > 0) {
      long micros = TimeUnit.MILLISECONDS.toMicros(chance().between(1, manners.lifeMillisMax()));
      world.afterMicros(micros, () -> die(thisLife, attached));
    }
  }

  /** Periodically checks whether the node is still up. */
  private void watch(int thisLife, Connection opened) {
    world.afterMicros(
        PATIENCE_MICROS,
        () -> {
          if (thisLife == life && !stopped) {
            Transport current = transport;
            if (!opened.isOpen() || (current != null && current.awaitsAnswer())) {
              if (current != null) {
                current.close();
              }
              start();
            } else {
              watch(thisLife, opened);
            }
          }
        });
  }

  private void ended(int thisLife) {
    if (thisLife == life && !stopped) {
      start();
    }
  }

  private void die(int thisLife, Transport attached) {
    if (thisLife != life || stopped) {
      return;
    }
    Faults faults = world.faults();
    faults.count(FaultKind.CLIENT_DIED);
    attached.connection().breakOff();
    if (faults.strikesPercent(faults.rates().halfOpenPercent())) {
      faults.count(FaultKind.HALF_OPEN);
      attached.halfOpen(chance().skewed(0, 50));
      world.afterMicros(chance().between(0, HALF_OPEN_MICROS_MAX), attached::close);
    } else {
      attached.close();
    }
    start();
  }

  private void received(int thisLife, ConsumerMessage held) {
    if (thisLife != life || stopped) {
      return;
    }
    janitor.watch(held);
    if (chance().percent(manners.silentPercent())) {
      return;
    }
    long workMicros = chance().skewed(0, manners.workMicrosMax());
    if (hasBadJobs() && runBadJob(thisLife, held, workMicros)) {
      return;
    }
    if (chance().percent(manners.extendPercent())) {
      // Because the work takes longer than the lease, or the client assumes so.
      long durationMillis = chance().skewed(1, EXTENSION_MILLIS_MAX);
      settle(Verb.EXTEND, held, durationMillis);
      workMicros += chance().between(0, TimeUnit.MILLISECONDS.toMicros(durationMillis));
    }
    Verb verb = chance().percent(manners.nackPercent()) ? Verb.NACK : Verb.ACK;
    if (chance().percent(manners.zombiePercent())) {
      // The broker extends the lease once if the consumer settles other messages meanwhile.
      long late =
          TimeUnit.MILLISECONDS.toMicros(chance().between(1, 3) * held.leaseMillis())
              + chance().skewed(0, 10_000_000);
      world.afterMicros(late, () -> settleLate(verb, held));
      return;
    }
    // The next subscription still works on these messages, over another connection.
    long wholeMicros = workMicros;
    int thisProcess = process;
    world.afterMicros(
        wholeMicros,
        () -> {
          if (!stopped && thisProcess == process) {
            settle(verb, held, 0);
            if (chance().percent(manners.repeatPercent())) {
              settle(chance().percent(50) ? Verb.ACK : Verb.NACK, held, 0);
            }
          }
        });
  }

  private boolean hasBadJobs() {
    return scenario.has(Feature.BAD_JOBS) && !world.faults().areOver();
  }

  /** Declines a job, abandons it, or dies of it. Returns false for an ordinary job. */
  private boolean runBadJob(int thisLife, ConsumerMessage held, long workMicros) {
    if (isOld && held.needsNewRelease()) {
      world.faults().count(FaultKind.JOB_DECLINED);
      settle(Verb.NACK, held, 0, held.decline());
    } else if (held.isPoison()) {
      world.afterMicros(workMicros, () -> crash(thisLife));
    } else if (chance().percent(HANG_PERCENT)) {
      world.faults().count(FaultKind.JOB_ABANDONED);
      world.afterMicros(workMicros, () -> settle(Verb.NACK, held, 0, NackKind.ABANDONED));
    } else {
      return false;
    }
    return true;
  }

  private void crash(int thisLife) {
    if (thisLife == life && transport != null) {
      world.faults().count(FaultKind.WORKER_KILLED);
      process++;
      die(thisLife, transport);
    }
  }

  private void settleLate(Verb verb, ConsumerMessage held) {
    if (!world.faults().areOver()) {
      world.faults().count(FaultKind.ZOMBIE_SETTLES);
      if (chance().percent(30)) {
        settle(Verb.EXTEND, held, chance().skewed(1, EXTENSION_MILLIS_MAX));
      } else {
        settle(verb, held, 0);
      }
    }
  }

  private void settle(Verb verb, ConsumerMessage held, long durationMillis) {
    boolean hasVerdict = verb == Verb.NACK && chance().percent(manners.verdictPercent());
    settle(
        verb, held, durationMillis, hasVerdict ? NackKind.of(drawVerdict(held)) : NackKind.PLAIN);
  }

  private void settle(Verb verb, ConsumerMessage held, long durationMillis, NackKind kind) {
    Connection current = connection;
    if (current == null || !current.isOpen()) {
      Endpoint node = cluster.nodeToCall();
      if (node == null) {
        settleAgain(verb, held, durationMillis);
        return;
      }
      current = new Connection(world, node);
      connection = current;
    }
    LeaseId lease = chance().percent(manners.namelessPercent()) ? LeaseId.NONE : held.lease();
    gateway.settle(
        current,
        held,
        verb,
        lease,
        durationMillis,
        kind,
        answer -> {
          if (answer == AuditedAnswer.REFUSED || answer == AuditedAnswer.UNKNOWN) {
            settleAgain(verb, held, durationMillis);
          }
        });
  }

  /** Draws a verdict. Some are invalid. */
  private Verdict drawVerdict(ConsumerMessage held) {
    long millis = chance().percent(3) ? Long.MAX_VALUE : chance().skewed(0, VERDICT_MILLIS_MAX);
    return switch (chance().between(0, 9)) {
      case 0, 1 -> new Verdict.RetryAfter(millis);
      case 2, 3 -> new Verdict.Snooze(millis);
      case 4 -> new Verdict.Permanent();
      case 5 -> new Verdict.Pause(millis, "foreign");
      case 6, 7 -> new Verdict.Pause(millis, "");
      default ->
          held.amounts().isEmpty() ? new Verdict.Pause(millis, "") : pauseOfLimit(held, millis);
    };
  }

  private Verdict pauseOfLimit(ConsumerMessage held, long millis) {
    boolean isLong = scenario.has(Feature.UNUSUAL_REQUESTS) && chance().percent(LONG_PAUSE_PERCENT);
    return new Verdict.Pause(
        isLong ? LONG_PAUSE_MILLIS : millis, chance().any(held.amounts()).sharedLimit());
  }

  private void settleAgain(Verb verb, ConsumerMessage held, long durationMillis) {
    if (!manners.isPersistent()) {
      return;
    }
    connection = null; // Another node may accept the call.
    world.afterMicros(
        chance().skewed(0, RETRY_MICROS_MAX), () -> settle(verb, held, durationMillis));
  }

  private SeededRandom chance() {
    return world.chance();
  }
}
