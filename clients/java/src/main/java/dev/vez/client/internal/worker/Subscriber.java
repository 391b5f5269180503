package dev.vez.client.internal.worker;

import static java.util.concurrent.TimeUnit.MICROSECONDS;

import dev.vez.client.internal.Threads;
import dev.vez.client.internal.Warnings;
import dev.vez.client.internal.connection.CallException;
import dev.vez.client.internal.connection.Failures;
import dev.vez.client.internal.worker.Attempt.State;
import dev.vez.protos.vez.v1.Nack;
import dev.vez.protos.vez.v1.SubscribeOpen;
import dev.vez.protos.vez.v1.SubscribeRequest;
import dev.vez.protos.vez.v1.SubscribeResponse;
import io.grpc.ManagedChannel;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A subscription: the shell of a {@link WorkerStateMachine}, with its stream, timer and threads.
 *
 * <p>Each event takes the lock. Code of the application never runs under it: handlers have their
 * own threads, and hooks and loggers share a few others. A thread that finishes a job runs the
 * next. A new thread starts only if a job finds none that is idle, which also replaces abandoned
 * ones.
 */
public final class Subscriber {

  /** The linger time: how long to buffer settlements of short jobs, in microseconds. */
  private static final long GATHER = 2 * Now.MILLISECOND;

  /** A job whose report is not written after this time starts with the next tick. */
  private static final long REPORT_WAIT = 20 * Now.MILLISECOND;

  /** No handler is called while this many outcomes and warnings wait, because a hook is slow. */
  private static final int BACKLOG_MAX = 1_000;

  private static final int REPORTERS_MAX = 10;

  private static final Nack INTERNAL_FAILURE =
      Nack.newBuilder()
          .setError("the worker could not report how the job ended; it may be out of memory")
          .build();

  /** The subscription whose handler or hook the current thread runs. */
  private static final ThreadLocal<Subscriber> CURRENT = new ThreadLocal<>();

  private final ManagedChannel channel;
  private final SubscribeOpen open;
  private final SubscriberOptions options;
  private final JobRunner runner;
  private final ScheduledExecutorService timer;
  private final Supplier<Now> clock;
  private final ThreadFactory threads;
  private final Map<String, String> logContext = JobLog.context();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final LinkedBlockingQueue<Runnable> backlog = new LinkedBlockingQueue<>();
  private final ThreadPoolExecutor reporter;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition arrival = lock.newCondition();

  // All fields below are guarded by the lock.

  private final WorkerStateMachine machine;

  /** Started jobs that wait until their report is written, because they could end the process. */
  private final ArrayDeque<Attempt> reporting = new ArrayDeque<>();

  /** Started jobs that wait for a thread. */
  private final ArrayDeque<Attempt> starting = new ArrayDeque<>();

  private @Nullable SubscribeStream stream;
  private @Nullable ScheduledFuture<?> ticking;
  private @Nullable CallException lastClose;
  private volatile @Nullable CallException failure;
  private int idleThreads;
  private int wakingThreads;
  private boolean isWriting;
  private boolean isRequestDue; // Whether a timer has ended the gathering.
  private boolean isGatherTimerSet;
  private boolean hasEnded;

  /** Creates a subscription that has not started. */
  Subscriber(
      ManagedChannel channel,
      SubscribeOpen open,
      SubscriberOptions options,
      JobRunner runner,
      ScheduledExecutorService timer,
      Supplier<Now> clock) {
    this.channel = channel;
    this.open = open;
    this.options = options;
    this.runner = runner;
    this.timer = timer;
    this.clock = clock;
    this.threads = Threads.forHandlers(options.concurrency());
    this.reporter = newReporter(Math.min(options.concurrency(), REPORTERS_MAX));
    this.machine = new WorkerStateMachine(new Actions(), options, clock.get());
  }

  private ThreadPoolExecutor newReporter(int size) {
    ThreadFactory factory = task -> Threads.isolated(task, "vez-outcomes");
    var pool =
        new ThreadPoolExecutor(size, size, 1, TimeUnit.MINUTES, backlog, factory) {
          @Override
          protected void terminated() {
            // The state machine has ended, and may still hold the lock on this thread.
            Threads.isolated(Subscriber.this::complete, "vez-close").start();
          }
        };
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  void start() {
    long period = WorkerStateMachine.TICK;
    Runnable tick =
        () -> {
          try {
            event(this::tick);
          } catch (OutOfMemoryError e) {
            // A job has used up the heap or the threads. The timer must go on, and tries again.
          }
        };
    event(now -> ticking = timer.scheduleWithFixedDelay(tick, period, period, MICROSECONDS));
    later(0, now -> openStream());
  }

  /** Completes after the last outcome. Fails if the subscription has ended by itself. */
  public CompletableFuture<Void> ended() {
    return ended.copy();
  }

  /** Returns why the process should be restarted; null if it is healthy. */
  @Nullable CallException problem() {
    lock.lock();
    try {
      String text = ": the worker has been blocked for 30 seconds. Restart this process";
      return failure != null || machine.isHealthy(clock.get())
          ? failure
          : Failures.aborted("Queue " + open.getQueue() + text, "WORKER_STALLED");
    } finally {
      lock.unlock();
    }
  }

  /** Starts no more jobs, and returns at once. Idempotent. */
  void shutdown() {
    event(now -> machine.shutdown(options.shutdownTimeout(), now));
  }

  /**
   * Shuts down, and waits for the end, except in a handler or hook. An interrupt stops the jobs.
   */
  public void close() {
    shutdown();
    if (isInHandler()) {
      return;
    }
    try {
      ended.exceptionally(failed -> null).get();
    } catch (InterruptedException | ExecutionException interrupted) {
      event(now -> machine.shutdown(0, now));
      join();
      Thread.currentThread().interrupt();
    }
  }

  /** Waits for the end, whatever it is. */
  void join() {
    ended.exceptionally(failed -> null).join();
  }

  /** Whether the current thread runs a handler or a hook of this subscription. */
  boolean isInHandler() {
    return equals(CURRENT.get());
  }

  // Events

  private void event(Consumer<Now> event) {
    lock.lock();
    try {
      Now now = clock.get();
      event.accept(now);
      write(now);
      wakeThreads(now);
    } finally {
      lock.unlock();
    }
  }

  private void later(long delayMicros, Consumer<Now> event) {
    var unused = timer.schedule(() -> event(event), delayMicros, MICROSECONDS);
  }

  private void tick(Now now) {
    machine.inSlots().stream()
        .filter(each -> each.hasBegun)
        .forEach(each -> Execution.of(each).update(machine));
    machine.tick(now);
    while (!reporting.isEmpty() && now.micros() - reporting.element().startedAt >= REPORT_WAIT) {
      starting.add(reporting.remove());
    }
    starting.removeIf(each -> each.state != State.STARTING);
    isRequestDue = true;
  }

  private void openStream() {
    if (hasEnded) {
      return;
    }
    SubscribeStream next = new SubscribeStream(new StreamEvents(), channel);
    stream = next;
    next.open(open);
    later(
        Math.max(options.timeout(), WorkerStateMachine.STALL_MIN),
        now -> {
          if (next.equals(stream) && !next.isOpen()) {
            next.cancel();
          }
        });
  }

  private final class StreamEvents implements SubscribeStream.Listener {

    @Override
    public void opened(int bytesMax) {
      event(now -> machine.opened(bytesMax));
    }

    @Override
    public void written() {
      event(now -> {});
    }

    @Override
    public void received(SubscribeResponse response) {
      event(now -> machine.response(response, now));
    }

    @Override
    public void closed(CallException reason) {
      event(
          now -> {
            stream = null;
            lastClose = reason;
            machine.closed(reason.code(), String.valueOf(reason.getMessage()), now);
          });
    }
  }

  /** Sends requests while the stream can take them, unless more settlements are about to follow. */
  private void write(Now now) {
    if (reporting.isEmpty() && !isRequestDue && machine.mayGather(!starting.isEmpty(), now)) {
      if (machine.hasSettlementsToSend()) {
        setGatherTimer();
      }
      return;
    }
    for (var current = stream; current != null && current.isWritten(); current = stream) {
      while (!reporting.isEmpty()) {
        starting.add(reporting.remove());
      }
      isWriting = true;
      SubscribeRequest request = machine.writable(now);
      isWriting = false;
      if (request == null) {
        isRequestDue = false;
        return;
      }
      current.send(request);
      isRequestDue = machine.hasSettlementsToSend();
    }
  }

  private void setGatherTimer() {
    if (!isGatherTimerSet) {
      isGatherTimerSet = true;
      later(GATHER, any -> endGathering());
    }
  }

  private void endGathering() {
    isGatherTimerSet = false;
    isRequestDue = machine.hasSettlementsToSend();
  }

  // Handlers

  /** Short jobs get one more thread at a time, because one thread may soon have run them all. */
  private void wakeThreads(Now now) {
    Attempt next = starting.peek();
    boolean isOneEnough =
        next != null && machine.hasShortJobs() && now.micros() - next.startedAt < GATHER;
    int wanted = isOneEnough ? 1 : starting.size();
    for (; wakingThreads < wanted && !isBacklogged(); wakingThreads++) {
      if (idleThreads > 0) {
        idleThreads--;
        arrival.signal();
      } else {
        threads.newThread(this::work).start();
      }
    }
  }

  private void work() {
    CURRENT.set(this);
    lock.lock();
    try {
      wakingThreads--;
      while (!hasEnded) {
        if (!runNextJob() && !hasEnded) {
          idleThreads++;
          arrival.awaitUninterruptibly();
          wakingThreads--;
        }
      }
    } finally {
      lock.unlock();
    }
  }

  /** Runs the next job, and releases the lock meanwhile. Returns false if there is none. */
  private boolean runNextJob() {
    Attempt attempt = isBacklogged() ? null : starting.poll();
    if (attempt == null) {
      return false;
    }
    Now now = clock.get();
    if (machine.begin(attempt, now)) {
      JobState job = new JobState(attempt.delivery);
      Execution execution = new Execution(attempt, job, runner.prepare(job));
      boolean unused = Thread.interrupted(); // The flag of an earlier job would make this one fail.
      try {
        if (!starting.isEmpty() && machine.hasTinyJobs()) {
          setGatherTimer(); // If this job takes longer, the timer wakes threads for the rest.
        } else {
          wakeThreads(now);
        }
      } catch (OutOfMemoryError e) {
        // The next tick tries again. This job has a thread.
      }
      lock.unlock();
      try {
        execution.call.run();
      } catch (Throwable thrown) { // Such as a full heap while the handler's failure was described.
        job.setFailure(new HandlerFailure(thrown, INTERNAL_FAILURE));
      } finally {
        lock.lock();
      }
      now = clock.get();
      execution.returned(machine, now);
    }
    write(now);
    return true;
  }

  // Hooks and loggers

  private boolean isBacklogged() {
    return backlog.size() >= BACKLOG_MAX;
  }

  private void report(Runnable task) {
    reporter.execute(
        () -> {
          CURRENT.set(this);
          try {
            task.run();
          } finally {
            if (backlog.size() == BACKLOG_MAX / 2) {
              event(now -> {}); // Handlers may have been waiting.
            }
          }
        });
  }

  /** Returns whether this call has ended the subscription. */
  private boolean complete() {
    CallException reason = failure;
    return reason == null ? ended.complete(null) : ended.completeExceptionally(reason);
  }

  private final class Actions implements Shell {

    @Override
    public boolean allowsOneAttempt(String jobType) {
      return SingleAttemptTypes.contains(jobType);
    }

    @Override
    public void connect(long delayMicros) {
      long jitter = ThreadLocalRandom.current().nextLong(delayMicros / 2 + 1);
      later(delayMicros - jitter, now -> openStream());
    }

    @Override
    public void disconnect() {
      SubscribeStream current = stream;
      if (current != null) {
        later(0, now -> current.cancel()); // It may call the state machine.
      }
    }

    @Override
    public void halfClose() {
      if (stream != null) {
        stream.halfClose();
      }
    }

    @Override
    public void start(Attempt attempt) {
      // Behind a report that is not written yet, a job keeps its turn.
      (isWriting || !reporting.isEmpty() ? reporting : starting).add(attempt);
    }

    @Override
    public void signal(Attempt attempt, StopCause reason) {
      Execution.of(attempt).signal(reason);
    }

    @Override
    public String abandon(Attempt attempt) {
      return Execution.of(attempt).abandon();
    }

    @Override
    public void outcome(Attempt attempt, OutcomeKind kind, boolean isError) {
      Execution execution = Execution.of(attempt);
      if (kind != OutcomeKind.SUCCEEDED || execution.call.isObserved()) {
        report(execution.report(kind, isError));
      }
    }

    @Override
    public void log(Notice notice, @Nullable Attempt attempt, String detail) {
      String text = notice.text(open.getQueue(), attempt, detail);
      boolean isFatal = notice == Notice.REJECTED || notice == Notice.TOO_MANY_ABANDONED;
      if (isFatal && failure == null) {
        failure = notice == Notice.REJECTED ? lastClose : Failures.aborted(text, "HANDLERS_HUNG");
      }
      JobState job = attempt == null ? null : new JobState(attempt.delivery);
      if (isFatal || backlog.size() < 2 * BACKLOG_MAX) {
        report(
            () -> {
              JobLog.enter(logContext, job);
              Warnings.log(isFatal, text, null);
            });
      }
    }

    @Override
    public void end(@Nullable Failure any) {
      hasEnded = true;
      disconnect();
      if (ticking != null) {
        ticking.cancel(false);
      }
      arrival.signalAll();
      Runnable giveUp =
          () -> {
            if (complete()) {
              Warnings.log("The worker has ended without waiting for its slow outcome hook");
            }
          };
      ScheduledFuture<?> deadline =
          timer.schedule(
              () -> Threads.isolated(giveUp, "vez-close").start(), options.timeout(), MICROSECONDS);
      var unused = ended.whenComplete((result, reason) -> deadline.cancel(false));
      reporter.shutdown();
    }
  }
}
