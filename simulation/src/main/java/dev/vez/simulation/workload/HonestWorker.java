package dev.vez.simulation.workload;

import dev.vez.domain.id.LeaseId;
import dev.vez.simulation.audit.AuditedAnswer;
import dev.vez.simulation.audit.Event;
import dev.vez.simulation.audit.Event.Verb;
import dev.vez.simulation.cluster.ClusterView;
import dev.vez.simulation.workload.Transport.Protocol;
import dev.vez.simulation.world.Connection;
import dev.vez.simulation.world.Endpoint;
import dev.vez.simulation.world.FaultKind;
import dev.vez.simulation.world.SeededRandom;
import dev.vez.simulation.world.World;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A worker that does what the documentation asks of it, as the Java client does: it reports which
 * jobs it starts, extends their leases while it works, continues over another connection if one
 * breaks, and settles each job until the broker has answered. It declines jobs that it cannot run,
 * and abandons those that hang. With {@code fila.v1} it can only settle jobs.
 */
final class HonestWorker {

  private static final long RECONNECT_MICROS_MIN = 20_000;
  private static final long RECONNECT_MICROS_MAX = 1_000_000;

  /** Longest time until the broker notices that a connection is broken. */
  private static final long NOTICE_MICROS_MAX = 3_000_000;

  /**
   * The report of a started job certainly arrives within this time. Without it, the broker would
   * take the message back if the connection breaks.
   */
  private static final long REPORT_MICROS_MAX = 50_000;

  private static final long LOOK_MICROS = 500_000;
  private static final long RETRY_MICROS_MAX = 200_000;
  private static final long RESTART_MICROS_MAX = 3_000_000;
  private static final long TAKE_MICROS_MAX = 1_000;
  private static final long SUSPEND_EVERY_MICROS_MAX = 60_000_000;
  private static final int PREFETCH_MAX = 4;

  /** {@code fila.v1} limits a consumer only by the configuration of the queue. */
  private static final int FILA_WINDOW = 1_000;

  /** One in this number of jobs always fails. */
  private static final int HOPELESS_ONE_IN = 16;

  /** A message that the worker has received. */
  private static final class Job {
    ConsumerMessage held;
    long expiryMicros;
    long extendAtMicros;

    /** How it ended, null while the worker is working on it. */
    @Nullable Verb ended;

    NackKind nack = NackKind.PLAIN;

    Job(ConsumerMessage held, long nowMicros) {
      this.held = held;
      leased(held, nowMicros);
    }

    void leased(ConsumerMessage newlyHeld, long nowMicros) {
      held = newlyHeld;
      extended(nowMicros);
    }

    void extended(long nowMicros) {
      expiryMicros = nowMicros + TimeUnit.MILLISECONDS.toMicros(held.leaseMillis());
      extendAtMicros =
          nowMicros
              + TimeUnit.MILLISECONDS.toMicros(
                  Math.min(held.leaseMillis() / 2, WorkerPlan.EXTEND_MILLIS_MAX));
    }
  }

  private final World world;
  private final ClusterView cluster;
  private final Gateway gateway;
  private final String queue;
  private final WorkerPlan plan;
  private final int window;

  /** Whether it runs an old release. */
  private final boolean isOld;

  /** Messages that wait for a handler. */
  private final ArrayDeque<Job> waiting = new ArrayDeque<>();

  /** Jobs by message number that were started and are not settled. */
  private final Map<Long, Job> begun = new LinkedHashMap<>();

  private @Nullable Connection connection;
  private @Nullable Transport transport;
  private int handling;

  /** The message that was started last. */
  private LeaseId started = LeaseId.NONE;

  private long startedMicros;

  /** Number of the current connection. */
  private int connections;

  /** Number of the current process. */
  private int lives;

  /** Virtual time until which the worker is suspended. */
  private long resumedAtMicros;

  HonestWorker(
      World world,
      ClusterView cluster,
      Gateway gateway,
      String queue,
      WorkerPlan plan,
      boolean isOld) {
    this.world = world;
    this.cluster = cluster;
    this.gateway = gateway;
    this.queue = queue;
    this.plan = plan;
    this.isOld = isOld;
    this.window =
        isFila() ? FILA_WINDOW : plan.handlers() + world.chance().between(1, PREFETCH_MAX);
  }

  /** Works until the end of the run. */
  void start() {
    reconnect();
    suspendLater();
  }

  // Time

  /** Runs a task of the worker as soon as the worker is not suspended. */
  private void awake(Runnable task) {
    long micros = resumedAtMicros - nowMicros();
    if (micros > 0) {
      world.afterMicros(micros, () -> awake(task));
    } else {
      task.run();
    }
  }

  /** Runs a task of the current process after a while. */
  private void after(long micros, Runnable task) {
    int life = lives;
    world.afterMicros(
        micros,
        () ->
            awake(
                () -> {
                  if (life == lives) {
                    task.run();
                  }
                }));
  }

  private void suspendLater() {
    if (plan.suspendedMillisMax() > 0) {
      world.afterMicros(
          chance().between(1, SUSPEND_EVERY_MICROS_MAX),
          () -> {
            if (!world.faults().areOver() && resumedAtMicros < nowMicros()) {
              world.faults().count(FaultKind.WORKER_SUSPENDED);
              resumedAtMicros =
                  nowMicros()
                      + TimeUnit.MILLISECONDS.toMicros(
                          chance().between(1, plan.suspendedMillisMax()));
              // Then it has time to extend its leases.
              world.afterMicros(
                  resumedAtMicros
                      - nowMicros()
                      + TimeUnit.MILLISECONDS.toMicros(WorkerPlan.EXTEND_MILLIS_MAX),
                  this::suspendLater);
            }
          });
    }
  }

  // Connections

  private void reconnect() {
    connections++;
    waiting.clear(); // The broker takes back what was not started.
    after(chance().between(RECONNECT_MICROS_MIN, RECONNECT_MICROS_MAX), this::connect);
  }

  private void connect() {
    Endpoint node = cluster.nodeToCall();
    if (node == null) {
      reconnect();
      return;
    }
    int number = connections;
    Connection opened = new Connection(world, node);
    Transport attached =
        new Transport(
            world,
            opened,
            queue,
            plan.protocol(),
            Math.max(0, window - begun.size()),
            window,
            TAKE_MICROS_MAX,
            held -> {
              long arrivedMicros = nowMicros();
              onConnection(number, () -> received(held, arrivedMicros));
            },
            () -> onConnection(number, this::reconnect));
    connection = opened;
    transport = attached;
    // First of all, so that the broker does not deliver these messages again.
    begun.values().forEach(this::settleOrExtend);
    gateway.subscribe(opened, attached);
    LeaseId last = started;
    if (!last.equals(LeaseId.NONE)) {
      report(last);
    }
    look(number, opened);
    if (plan.breakMicrosMax() > 0 && !world.faults().areOver()) {
      after(
          chance().between(1, plan.breakMicrosMax()),
          () -> onConnection(number, () -> breakOff(number, opened, attached)));
    }
  }

  /** Runs a task that concerns a connection, unless there is a later one. */
  private void onConnection(int number, Runnable task) {
    awake(
        () -> {
          if (number == connections) {
            task.run();
          }
        });
  }

  /** Notices after a while that the node has gone. */
  private void look(int number, Connection opened) {
    after(
        LOOK_MICROS,
        () ->
            onConnection(
                number,
                () -> {
                  if (opened.isOpen()) {
                    look(number, opened);
                  } else {
                    reconnect();
                  }
                }));
  }

  private void breakOff(int number, Connection opened, Transport attached) {
    if (nowMicros() - startedMicros < REPORT_MICROS_MAX) {
      after(
          REPORT_MICROS_MAX, () -> onConnection(number, () -> breakOff(number, opened, attached)));
    } else if (!world.faults().areOver()) {
      world.faults().count(FaultKind.CONNECTION_BROKEN);
      opened.breakOff();
      world.afterMicros(chance().skewed(0, NOTICE_MICROS_MAX), attached::close);
      reconnect();
    }
  }

  // Jobs

  private void received(ConsumerMessage held, long arrivedMicros) {
    Job before = begun.get(held.number());
    if (before == null || isFila()) {
      waiting.add(new Job(held, arrivedMicros));
      startNext();
    } else {
      before.leased(held, arrivedMicros);
      report(held.lease());
      grant();
      settleOrExtend(before);
    }
  }

  private void startNext() {
    while (handling < plan.handlers() && !waiting.isEmpty()) {
      Job next = waiting.remove();
      if (isFila() || nowMicros() < next.expiryMicros) {
        start(next);
      } else {
        world.happened(new Event.JobSkipped(next.held.number()));
        grant();
      }
    }
  }

  private void start(Job job) {
    handling++;
    begun.put(job.held.number(), job);
    started = job.held.lease();
    startedMicros = nowMicros();
    report(started);
    if (isOld && !isFila() && job.held.needsNewRelease()) {
      world.faults().count(FaultKind.JOB_DECLINED);
      handling--;
      job.ended = Verb.NACK;
      job.nack = job.held.decline();
      settleOrExtend(job);
      return;
    }
    extendWhenDue(job);
    long longest = isOutage() ? RETRY_MICROS_MAX : plan.jobMicrosMax();
    after(chance().skewed(0, longest), () -> finish(job));
  }

  private void finish(Job job) {
    if (job.held.isPoison() && !isFila()) {
      crash(job);
      return;
    }
    long number = job.held.number();
    boolean isHopeless = number % HOPELESS_ONE_IN == 0;
    boolean hasFailed = isHopeless || isOutage();
    world.happened(new Event.JobEnded(number, hasFailed, isHopeless));
    if (isHopeless && !isFila() && chance().percent(50)) {
      world.faults().count(FaultKind.JOB_ABANDONED);
      job.nack = NackKind.ABANDONED;
    }
    handling--;
    job.ended = hasFailed ? Verb.NACK : Verb.ACK;
    settleOrExtend(job);
    startNext();
  }

  /**
   * A job kills its worker, which restarts without its state. It waits until no settlement is
   * pending, because a job that is done but not acked would rightly run again.
   */
  private void crash(Job culprit) {
    if (begun.values().stream().anyMatch(job -> job.ended != null)) {
      after(RETRY_MICROS_MAX, () -> crash(culprit));
      return;
    }
    world.faults().count(FaultKind.WORKER_KILLED);
    begun
        .values()
        .forEach(job -> world.happened(new Event.JobLost(job.held.number(), job.held.isPoison())));
    lives++;
    handling = 0;
    begun.clear();
    started = LeaseId.NONE;
    Connection current = connection;
    Transport attached = transport;
    if (current != null && attached != null) {
      current.toNode(attached::close); // After everything that the worker has sent.
    }
    connections++;
    waiting.clear();
    after(chance().between(0, RESTART_MICROS_MAX), this::connect);
  }

  private boolean isOutage() {
    long micros = TimeUnit.MILLISECONDS.toMicros(plan.outageMillis());
    return micros > 0 && !world.faults().areOver() && nowMicros() / micros % 2 == 1;
  }

  private void extendWhenDue(Job job) {
    if (!isFila()) {
      after(
          Math.max(0, job.extendAtMicros - nowMicros()),
          () -> {
            if (job.ended == null) {
              if (nowMicros() >= job.extendAtMicros) {
                settleOrExtend(job);
              }
              extendWhenDue(job);
            }
          });
    }
  }

  /** Sends the ack or nack of a job that has ended, and extends the lease of any other. */
  private void settleOrExtend(Job job) {
    Connection current = connection;
    Verb verb = job.ended;
    if (current == null || !current.isOpen()) {
      job.extendAtMicros = nowMicros() + LOOK_MICROS; // The next connection extends it first.
      return;
    }
    if (verb == null) {
      if (!isFila()) {
        job.extended(nowMicros());
        gateway.settle(
            current, job.held, Verb.EXTEND, job.held.lease(), job.held.leaseMillis(), _ -> {});
      }
      return;
    }
    LeaseId lease = isFila() && verb == Verb.ACK ? LeaseId.NONE : job.held.lease();
    gateway.settle(
        current,
        job.held,
        verb,
        lease,
        0,
        job.nack,
        answer -> awake(() -> answered(job, lease, answer)));
  }

  private void answered(Job job, LeaseId lease, AuditedAnswer answer) {
    if (begun.get(job.held.number()) != job) {
      return;
    }
    if (answer == AuditedAnswer.REFUSED || answer == AuditedAnswer.UNKNOWN) {
      after(
          chance().between(1, RETRY_MICROS_MAX),
          () -> {
            if (begun.get(job.held.number()) == job) {
              settleOrExtend(job);
            }
          });
    } else if (isFila() || lease.equals(job.held.lease())) {
      begun.remove(job.held.number());
      grant();
    }
  }

  // The broker's part

  private void report(LeaseId lease) {
    Transport current = transport;
    if (current != null && !isFila()) {
      current.tell(subscription -> subscription.started(lease));
    }
  }

  private void grant() {
    Transport current = transport;
    if (current != null && !isFila()) {
      current.tell(subscription -> subscription.grant(1));
    }
  }

  private boolean isFila() {
    return plan.protocol() == Protocol.FILA;
  }

  private long nowMicros() {
    return world.nowNanos() / 1_000;
  }

  private SeededRandom chance() {
    return world.chance();
  }
}
