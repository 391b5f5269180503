package dev.vez.client.internal.worker;

import com.google.protobuf.ByteString;
import dev.vez.client.internal.Arguments;
import dev.vez.client.internal.Threads;
import dev.vez.client.internal.Warnings;
import dev.vez.client.internal.connection.Backoff;
import dev.vez.client.internal.connection.CallException;
import dev.vez.client.internal.connection.Failures;
import dev.vez.client.internal.worker.Delivery.Settling;
import dev.vez.protos.vez.v1.Done;
import dev.vez.protos.vez.v1.SubscribeOpen;
import dev.vez.protos.vez.v1.WorkerInfo;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A subscription, which opens a new stream whenever the current one breaks. Handlers run on their
 * own threads. Settlements are collected and sent together, within a few milliseconds.
 *
 * <p>With a fixed prefetch, a message counts from its delivery until it is settled. With adaptive
 * prefetch, {@link PrefetchWindow} decides how many messages may wait for handlers. A request that
 * settles messages also grants credit for as many new ones, so the broker can settle and deliver in
 * one log entry.
 *
 * <p>A message stays leased as long as a handler works on it. When a stream ends, the subscriber
 * drops the messages that no handler has started, because the broker takes them back. The next
 * stream begins with extensions for the running jobs. If the broker delivers such a message again,
 * because its lease expired anyway, the handler continues under the new lease. Leases of messages
 * that wait for a handler are not extended, because another worker may get to them sooner. A job
 * starts only if its lease is known to be valid, which may take an extension.
 *
 * <p>The stop signal interrupts a handler. If the handler ignores it, the subscriber settles the
 * message after a grace period, and ignores the handler's result. The handler keeps its thread.
 */
public final class Subscriber implements SubscribeStream.Listener {

  /** Codes with which a stream ends if a retry cannot succeed. */
  private static final Set<Status.Code> FINAL =
      Set.of(
          Status.Code.INVALID_ARGUMENT,
          Status.Code.UNAUTHENTICATED,
          Status.Code.PERMISSION_DENIED,
          Status.Code.UNIMPLEMENTED,
          Status.Code.FAILED_PRECONDITION);

  private static final int BATCH_MAX = 256;

  /** More messages than this are rarely late at the same time. */
  private static final int LATE_MAX = 1_000;

  /**
   * Any broker accepts a request of this size. It holds fewer than the 4,096 settlements allowed.
   */
  private static final int REQUEST_BYTES = 60 << 10;

  /** After this many failed streams in a row, which take about a second, a warning is logged. */
  private static final int FAILURES_TO_WARN = 7;

  /** Failures that are further apart than this are not in a row. */
  private static final long CALM_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** The consumer takes no more jobs while this many acks beyond its prefetch are unconfirmed. */
  private static final int UNCONFIRMED_MAX = 1_000;

  /** A stream is replaced if the broker confirms nothing within the timeout, but never sooner. */
  private static final long STALL_MILLIS_MIN = 5_000;

  private static final long GATHER_MILLIS = 2;
  private static final long LOOK_MILLIS = 200;
  private static final long END_SECONDS = 5;

  /** The first messages of a stream whose start is reported, however fast the handlers are. */
  private static final int REPORTED_STARTS = 256;

  /** The starts of faster handlers are not reported. */
  private static final long REPORTED_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /** Maximum time for which a handler waits until the report of its start is sent. */
  private static final long REPORT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(20);

  private final ManagedChannel channel;
  private final String queue;
  private final WorkerInfo worker;
  private final SubscriberOptions options;
  private final JobRunner runner;
  private final ExecutorService handlers;
  private final long stallMillisMax;
  private final PrefetchWindow prefetch;
  private final ScheduledExecutorService timer;
  private final ScheduledFuture<?> looking;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition arrival = lock.newCondition();
  private final Condition idle = lock.newCondition();
  private final Condition written = lock.newCondition();
  private final Condition extended = lock.newCondition();

  // All fields below are guarded by the lock.

  /** Messages by ID that no handler has started, in the order of delivery. */
  private final Map<String, Delivery> waiting = new LinkedHashMap<>();

  /** Messages by ID that handlers have started, until the broker has confirmed their settlement. */
  private final Map<String, Delivery> begun = new HashMap<>();

  /** The messages in {@link #begun} that are acked. */
  private final Set<Delivery> acked = new HashSet<>();

  /**
   * Acks that came too late, by message ID. The broker may already be delivering their messages
   * again, to this consumer.
   */
  private final Map<String, Done> late =
      new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Done> eldest) {
          return size() > LATE_MAX;
        }
      };

  /** The threads of running handlers. */
  private final Map<Delivery, Thread> handling = new HashMap<>();

  private final List<Settling> settlings = new ArrayList<>();

  /** Settlements that have failed, and are sent again soon. */
  private final List<Settling> retries = new ArrayList<>();

  /** Tasks for when the lock is released, because they call the code of the program. */
  private final List<Runnable> completions = new ArrayList<>();

  private final Backoff backoff = new Backoff();
  private @Nullable SubscribeStream stream;

  /** Number of messages that handlers have started since the current stream was opened. */
  private long starts;

  /** The message that a handler has started last. */
  private @Nullable Delivery latest;

  /** The message whose start the next request reports. */
  private @Nullable Delivery toReport;

  /** The message whose start was reported last. */
  private @Nullable Delivery reported;

  /** Number of messages that are settled or given up. */
  private long done;

  /** The broker's limit for a request. */
  private int requestBytesMax = REQUEST_BYTES;

  /** Counted in timer ticks, so that a frozen process does not count. */
  private long stalledMillis;

  private int failuresInARow;
  private long failedNanos = System.nanoTime();
  private boolean isQueueMissing;
  private boolean isGathering;
  private boolean closing;

  /** Whether nothing can be settled any more. */
  private boolean isOver;

  /**
   * Creates a subscription that has not started.
   *
   * @param handlers runs the handlers
   */
  Subscriber(
      ManagedChannel channel,
      String queue,
      WorkerInfo worker,
      SubscriberOptions options,
      JobRunner runner,
      ExecutorService handlers,
      ScheduledExecutorService timer) {
    this.channel = channel;
    this.queue = queue;
    this.worker = worker;
    this.options = options;
    this.runner = runner;
    this.handlers = handlers;
    this.stallMillisMax = Math.max(Arguments.millis(options.timeout()), STALL_MILLIS_MIN);
    this.prefetch = new PrefetchWindow(options.concurrency(), options.prefetch());
    this.timer = timer;
    this.looking =
        timer.scheduleWithFixedDelay(
            () -> locked(this::tick), LOOK_MILLIS, LOOK_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Starts the handler threads and opens the first stream. */
  void start() {
    for (int i = 0; i < options.concurrency(); i++) {
      handlers.execute(this::work);
    }
    locked(this::connect);
  }

  /** Runs a task with the lock, and then the {@link #completions}. */
  @Override
  public void locked(Runnable task) {
    List<Runnable> tasks = List.of();
    lock.lock();
    try {
      task.run();
      if (lock.getHoldCount() == 1) {
        tasks = List.copyOf(completions);
        completions.clear();
      }
    } finally {
      lock.unlock();
    }
    tasks.forEach(Runnable::run);
  }

  /** Completes when the subscription has ended. Fails if the broker has rejected it. */
  public CompletableFuture<Void> ended() {
    return ended.copy();
  }

  /** Starts no more jobs, and waits for the running ones, except in a handler. Idempotent. */
  public void close() {
    locked(
        () -> {
          closing = true;
          arrival.signalAll();
          extended.signalAll();
        });
    if (isInHandler()) {
      Threads.daemon(this::close, "vez-close").start(); // This handler must return first.
      return;
    }
    awaitJobs(System.nanoTime() + Arguments.nanos(options.shutdownTimeout()));
    locked(() -> running().forEach(each -> stop(each, StopCause.SHUTDOWN)));
    awaitJobs(System.nanoTime() + Delivery.GRACE_NANOS);
    locked(
        () -> {
          running().forEach(this::giveUp);
          finish();
        });
    ended
        .handle((result, failure) -> null)
        .completeOnTimeout(null, isAwaitingAnswers() ? END_SECONDS : 1, TimeUnit.SECONDS)
        .join();
    locked(
        () -> {
          SubscribeStream last = stream;
          if (last != null) {
            requeueUnanswered(last);
            last.cancel();
          }
          end(null);
        });
  }

  /** Whether the current thread runs a handler of this consumer. */
  boolean isInHandler() {
    lock.lock();
    try {
      return handling.containsValue(Thread.currentThread());
    } finally {
      lock.unlock();
    }
  }

  /** Waits until all jobs are settled, a deadline has passed, or the thread is interrupted. */
  private void awaitJobs(long deadlineNanos) {
    lock.lock();
    try {
      for (long nanos = deadlineNanos - System.nanoTime(); nanos > 0 && !running().isEmpty(); ) {
        nanos = idle.awaitNanos(nanos);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      lock.unlock();
    }
  }

  /** Returns the jobs whose handlers are running, and whose results still count. */
  private List<Delivery> running() {
    return isOver
        ? List.of()
        : handling.keySet().stream().filter(each -> !each.isSettled()).toList();
  }

  /** Logs a warning as soon as the lock is released. */
  private void warn(String text) {
    completions.add(() -> Warnings.log("Queue " + queue + ": " + text));
  }

  /** Whether settlements are unanswered, so that it is worth waiting for a node that is slow. */
  private boolean isAwaitingAnswers() {
    lock.lock();
    try {
      return !settlings.isEmpty()
          || !retries.isEmpty()
          || (stream != null && !stream.unanswered().isEmpty());
    } finally {
      lock.unlock();
    }
  }

  /** Sends the last settlements, over the next stream if there is none now, and ends. */
  private void finish() {
    waiting.clear();
    takeRetries();
    flush();
    if (stream == null) {
      if (settlings.isEmpty() || channel.isShutdown()) {
        end(null);
      }
    } else {
      stream.halfClose();
    }
  }

  private void end(@Nullable Throwable failure) {
    if (isOver) {
      return;
    }
    running().forEach(each -> stop(each, StopCause.LEASE_LOST)); // Nobody extends their leases.
    List<String> unconfirmed =
        settlings.stream().filter(Settling::isAck).map(ack -> ack.delivery().id()).toList();
    if (!unconfirmed.isEmpty()) {
      warn("the broker did not confirm the acks of " + unconfirmed + ", so they may run again");
    }
    looking.cancel(false);
    closing = true;
    isOver = true;
    arrival.signalAll();
    idle.signalAll();
    settlings.clear();
    completions.add(
        () -> {
          boolean unused =
              failure == null ? ended.complete(null) : ended.completeExceptionally(failure);
        });
  }

  // Handlers

  private void work() {
    lock.lock();
    try {
      while (!closing) {
        Delivery next = pollWaiting();
        long now = System.nanoTime();
        if (next == null) {
          // There is nothing else to do, so settlements need not wait for more.
          grantMore();
          flush();
          arrival.awaitUninterruptibly();
        } else if (!next.hasWaitedTooLong(now)) {
          run(next, now);
        }
      }
    } finally {
      lock.unlock();
    }
  }

  /** Runs a job, and releases the lock meanwhile. */
  private void run(Delivery delivery, long now) {
    begun.put(delivery.id(), delivery);
    handling.put(delivery, Thread.currentThread());
    reportStart(delivery);
    boolean mayStart = delivery.mayStart() || confirmLease(delivery);
    if (delivery.isStale(now) && System.nanoTime() - now > prefetch.handlingNanos()) {
      // The messages behind this one would each need a round trip too, and meanwhile new ones would
      // grow as old. The consumer would never regain its speed.
      releaseWaiting();
      flush();
    }
    if (!mayStart) {
      skip(delivery);
      return;
    }
    long begunNanos = System.nanoTime();
    delivery.start(begunNanos);
    HandlerFailure failure;
    long nanos;
    lock.unlock();
    try {
      failure = runner.run(delivery);
      nanos = System.nanoTime() - begunNanos;

    } finally {
      lock.lock();
    }
    prefetch.handled(nanos);
    handling.remove(delivery);
    boolean unused = Thread.interrupted(); // The flag would make the next job fail.
    idle.signalAll();
    if (!delivery.isSettled()) {
      // If a cancelled job has messages, the broker's answer decides what is logged.
      boolean isLoggedLater =
          delivery.stopReason() == StopCause.CANCELLED && delivery.done().getPublishCount() > 0;
      if (failure == null && delivery.stopReason() != null && !isLoggedLater) {
        warn(
            ("the handler of message %s returned after the stop signal (%s), so the job counts"
                    + " as done. To abort a job, throw an exception")
                .formatted(delivery.label(), delivery.stopReason()));
      }
      if (failure != null && delivery.hasNewProgress()) {
        extend(delivery, now); // The next attempt needs the last progress, so it goes first.
        flush();
      }
      settle(delivery.settle(failure));
    }
    grantMore();
  }

  /**
   * Waits for an extension to confirm a lease that may have expired, for one visibility timeout at
   * most. Returns whether the job may start.
   */
  private boolean confirmLease(Delivery delivery) {
    if (delivery.stopReason() != null) {
      return false;
    }
    long now = System.nanoTime();
    delivery.confirmed(now); // Otherwise, the timer could declare the lease lost meanwhile.
    extend(delivery, now);
    flush();
    try {
      for (long nanos = delivery.visibilityNanos(); nanos > 0 && !closing; ) {
        nanos = extended.awaitNanos(nanos);
        if (delivery.mayStart()) {
          return !closing;
        }
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
    return false;
  }

  /** Releases a message without running its job. */
  private void skip(Delivery delivery) {
    handling.remove(delivery);
    boolean unused = Thread.interrupted(); // The flag would make the next job fail.
    idle.signalAll();
    if (!closing && delivery.stopReason() != StopCause.CANCELLED) {
      warn(
          "skipped message %s because its lease could not be confirmed before the job started"
              .formatted(delivery.label()));
    }
    if (!delivery.isSettled()) {
      settle(delivery.skip());
    }
  }

  private @Nullable Delivery pollWaiting() {
    return waiting.isEmpty() ? null : waiting.remove(waiting.keySet().iterator().next());
  }

  /**
   * Tells the broker which message a handler starts, and settles earlier ones. If the process now
   * crashes, only the messages that were being handled count as failed attempts.
   *
   * <p>A report costs some microseconds, and some more to wait until it is sent. This is worthwhile
   * for the first messages, for slow handlers, and for messages that have failed before. Otherwise
   * the broker assumes that the handlers worked on the oldest unsettled message. That may be wrong
   * once per message, because it is then handled with a report.
   */
  private void reportStart(Delivery next) {
    Delivery before = latest;
    latest = next;
    starts++;
    SubscribeStream current = stream;
    boolean isReported =
        starts <= REPORTED_STARTS
            || prefetch.handlingNanos() >= REPORTED_NANOS
            || next.job().attempts() > 0
            || (before != null && before.job().attempts() > 0);
    if (current == null || !isReported) {
      return;
    }
    toReport = next;
    flush();
    long nanos = REPORT_NANOS_MAX;
    try {
      while (stream == current && !current.isWritten() && nanos > 0) {
        nanos = written.awaitNanos(nanos);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  // Stopping

  /** Gives a job the stop signal, if its handler is running. */
  private void stop(Delivery delivery, StopCause reason) {
    Thread thread = handling.get(delivery);
    if (thread != null && !delivery.isSettled() && delivery.stop(reason, System.nanoTime())) {
      if (reason == StopCause.LEASE_LOST) {
        warnOfLostLease(delivery);
      }
      thread.interrupt();
    }
  }

  private void stopOverdueJobs(long now) {
    for (Delivery each : running()) {
      StopCause reason = each.overdue(now);
      if (reason != null) {
        stop(each, reason);
      }
      if (!each.endsGrace(now)) {
        continue;
      }
      if (each.stopReason() == StopCause.LEASE_LOST) {
        // The broker accepts its ack if nobody else has the message.
        warnOfIgnoredStop(each);
      } else {
        giveUp(each);
      }
    }
  }

  /** Settles a job as if its handler had obeyed the stop signal. */
  private void giveUp(Delivery delivery) {
    warnOfIgnoredStop(delivery);
    StopCause reason = Objects.requireNonNullElse(delivery.stopReason(), StopCause.SHUTDOWN);
    settle(delivery.settle(runner.stopped(reason)));
    idle.signalAll();
  }

  private void warnOfIgnoredStop(Delivery delivery) {
    String text =
        ("the handler of message %s ignores the stop signal (%s) and may overlap with the next"
                + " delivery. Handle interrupts, or call job.checkStop()")
            .formatted(delivery.label(), delivery.stopReason());
    completions.add(
        () -> JobLog.failed(delivery.job(), JobLog.isError(delivery.job(), null), text));
  }

  // Settling

  private void settle(Settling settling) {
    if (isOver) {
      return;
    }
    Delivery delivery = settling.delivery();
    if (settling.isAck() && delivery.hasEffects() && settling.bytes() > requestBytesMax) {
      // The broker would end the stream.
      reject(
          settling,
          "the total size must be at most %d bytes (server.max_message_bytes), but is %d"
              .formatted(requestBytesMax, settling.bytes()));
      return;
    }
    settlings.add(settling);
    // A nack may wait for a script of the queue. If it returned credit at once, a consumer whose
    // handlers fail would get messages faster than the scripts run.
    if (settling.isAck() && begun.get(delivery.id()) == delivery) {
      acked.add(delivery);
    }
    if (settlings.size() >= BATCH_MAX || waiting.isEmpty()) {
      flush();
    } else if (!isGathering) {
      isGathering = true;
      var unused = timer.schedule(this::flushGathered, GATHER_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  /** Fails a job whose ack cannot be applied. */
  private void reject(Settling ack, @Nullable String why) {
    String error = "cannot publish the job's messages or store its result: " + why;
    String text = "message " + ack.delivery().label() + " failed: " + error;
    completions.add(() -> JobLog.failed(ack.delivery().job(), true, text));
    acked.remove(ack.delivery());
    settle(ack.delivery().reject(ack, error));
  }

  private void flushGathered() {
    lock.lock();
    try {
      isGathering = false;
      flush();
    } finally {
      lock.unlock();
    }
  }

  /** Sends what is waiting to be sent. */
  private void flush() {
    if (toReport != null || !settlings.isEmpty()) {
      send();
    }
  }

  /** Sends settlements, the last start of a handler, and credit, if possible in one request. */
  private void send() {
    SubscribeStream current = stream;
    if (current == null) {
      return;
    }
    do {
      List<Settling> batch = nextBatch();
      // Credit comes last, or the broker could deliver messages that later requests settle.
      boolean grants = !closing && batch.size() == settlings.size();
      current.send(batch, grants ? Math.max(0, wanted()) : 0, toReport);
      batch.clear();
      reported = toReport == null ? reported : toReport;
      toReport = null;
    } while (!settlings.isEmpty());
  }

  /** Returns a view of the settlements that fit into the next request. */
  private List<Settling> nextBatch() {
    int count = 0;
    for (int bytes = 0; count < settlings.size(); count++) {
      bytes += settlings.get(count).bytes();
      if (count > 0 && bytes > REQUEST_BYTES) {
        break;
      }
    }
    return settlings.subList(0, count);
  }

  /**
   * Grants credit in larger steps instead of one message at a time, but at once if no message is
   * waiting.
   */
  private void grantMore() {
    long wanted = wanted();
    if (!closing && wanted > 0 && (waiting.isEmpty() || wanted >= prefetch.step())) {
      send();
    }
  }

  /** How much more credit the consumer may grant now, given its prefetch and its limit. */
  private long wanted() {
    if (acked.size() >= UNCONFIRMED_MAX + 2 * Math.max(options.concurrency(), options.prefetch())) {
      return 0;
    }
    long ahead = waiting.size() + (stream == null ? 0 : stream.credit());
    long room = prefetch.room(ahead, begun.size() - acked.size(), handling.size());
    return options.maxJobs() == 0
        ? room
        : Math.min(room, options.maxJobs() - done - ahead - begun.size());
  }

  private void tick() {
    long now = System.nanoTime();
    stopOverdueJobs(now);
    replaceStalledStream();
    if (!handling.isEmpty() && latest != reported) {
      toReport = latest; // This handler may take longer than others before.
    }
    if (!isFinishing()) {
      takeRetries();
      if (closing) { // Other workers need not wait for the last jobs of this one.
        releaseWaiting();
      }
    }
    if (stream != null) {
      begun.values().stream()
          .filter(each -> each.isExtensionDue(now))
          .forEach(each -> extend(each, now));
      flush();
    }
  }

  private void releaseWaiting() {
    waiting.values().forEach(each -> settlings.add(new Settling(each, Settling.Kind.RELEASE, 0)));
    waiting.clear();
  }

  private void replaceStalledStream() {
    SubscribeStream current = stream;
    if (current == null || (!current.awaitsAnswer() && retries.isEmpty())) {
      stalledMillis = 0;
      return;
    }
    stalledMillis += LOOK_MILLIS;
    if (stalledMillis >= stallMillisMax) {
      warn(
          "reconnecting because the broker has not responded to acks or lease extensions for "
              + stalledMillis
              + " ms");
      stalledMillis = 0;
      current.cancel();
    }
  }

  private void takeRetries() {
    settlings.addAll(retries);
    retries.clear();
  }

  private void extend(Delivery delivery, long now) {
    Settling extension = delivery.extension(now);
    if (extension != null) {
      settlings.add(extension);
    }
  }

  /** Stops tracking a message, which makes room for another one. */
  private void untrack(Delivery delivery) {
    if (begun.remove(delivery.id(), delivery)) {
      acked.remove(delivery);
      done += delivery.isStarted() ? 1 : 0;
      grantMore();
      if (options.maxJobs() > 0 && done >= options.maxJobs() && !closing) {
        closing = true;
        arrival.signalAll();
        finish();
      }
    }
  }

  // Called by the stream

  @Override
  public void opened(int bytesMax) {
    requestBytesMax = bytesMax;
    stalledMillis = 0;
    isQueueMissing = false;
  }

  @Override
  public void written() {
    written.signalAll();
  }

  @Override
  public void receive(dev.vez.protos.vez.v1.Delivery delivery, long now) {
    String id = delivery.getMessage().getId();
    Delivery before = begun.get(id);
    if (before != null && !before.isReturned()) {
      before.lease(delivery, now); // The ack will name it.
      if (!before.isStarted()) {
        stop(before, StopCause.LEASE_LOST); // The job describes the earlier attempt.
      }
      toReport = before;
      grantMore();
      flush();
      return;
    }
    if (before != null) {
      untrack(before); // The broker has not yet confirmed the earlier nack or release.
    }
    Done earlier = late.remove(id);
    if (earlier != null) {
      settle(new Delivery(delivery, now).settleAs(earlier));
      return;
    }
    waiting.remove(id); // The lease of an earlier delivery has expired.
    waiting.put(id, new Delivery(delivery, now));
    arrival.signal();
  }

  @Override
  public void answered(long nanos) {
    prefetch.answered(nanos);
  }

  @Override
  public void settled(Settling settling, long sentMillis) {
    stalledMillis = 0;
    settling.delivery().confirmed(System.nanoTime());
    if (settling.verdict() != null && settling.verdict().hasPause()) {
      releaseWaiting(); // The pause may apply to them.
      flush();
    }
    if (settling.kind() != Settling.Kind.EXTEND) {
      untrack(settling.delivery());
    } else {
      settling.delivery().extendedAt(sentMillis); // The answer may have waited unread.
      extended.signalAll();
    }
  }

  @Override
  public void stopped(Set<ByteString> leases) {
    for (Delivery each : handling.keySet()) {
      if (leases.contains(each.lease())) {
        stop(each, StopCause.CANCELLED);
      }
    }
    for (Delivery each : List.copyOf(waiting.values())) {
      if (leases.contains(each.lease())) {
        waiting.remove(each.id());
        settle(each.skip());
      }
    }
  }

  @Override
  public void cancelled(Settling settling, long sentMillis) {
    if (settling.isAck()) {
      warn(
          "job "
              + settling.delivery().label()
              + " was cancelled, so its messages were not published");
    }
    settled(settling, sentMillis);
    stop(settling.delivery(), StopCause.CANCELLED);
  }

  @Override
  public void refused(Settling settling, boolean isRedelivered, long sentNanos) {
    Delivery delivery = settling.delivery();
    if (delivery.isLeasedSince(sentNanos)) {
      settle(settling); // Names the new lease this time.
    } else if (settling.kind() == Settling.Kind.EXTEND) {
      if (!delivery.isSettled()) { // Otherwise, its own settlement may have ended the lease.
        delivery.lose();
        stop(delivery, StopCause.LEASE_LOST);
      }
    } else {
      if (!delivery.wasSettledBefore(System.nanoTime())
          && !delivery.isLost()
          && delivery.stopReason() != StopCause.LEASE_LOST
          && begun.get(delivery.id()) == delivery) {
        warnOfLostLease(delivery);
      }
      if (isRedelivered && settling.isAck()) {
        late.put(delivery.id(), delivery.done());
      }
      untrack(delivery);
    }
  }

  private void warnOfLostLease(Delivery delivery) {
    if (!delivery.isStarted()) {
      return;
    }
    warn(
        "lost the lease of message "
            + delivery.label()
            + ", so the job may run twice. If this worker was paused or cut off from the broker,"
            + " raise the queue's visibility timeout");
  }

  @Override
  public void failed(Settling settling, CallException failure) {
    Delivery delivery = settling.delivery();
    boolean hasEffects = settling.isAck() && delivery.hasEffects();
    boolean isTransient =
        failure.code() == Status.Code.UNAVAILABLE
            || failure.code() == Status.Code.RESOURCE_EXHAUSTED;
    if ((hasEffects && isTransient)
        || Failures.isRetryable(failure.reason())
        || failure.reason().equals(Failures.OUTCOME_UNKNOWN)) {
      noteRepetition(settling);
      retries.add(settling);
    } else if (hasEffects) {
      reject(settling, failure.getMessage());
    } else if (settling.verdict() != null && failure.code() == Status.Code.INVALID_ARGUMENT) {
      warn(
          "the verdict for message %s is invalid, so this is an ordinary failure: %s"
              .formatted(delivery.label(), failure.getMessage()));
      settle(settling.withoutVerdict());
    } else if (settling.kind() != Settling.Kind.EXTEND) {
      warn(
          "cannot settle message %s, so it may run again: %s"
              .formatted(delivery.label(), failure.getMessage()));
      untrack(delivery);
    }
  }

  private static void noteRepetition(Settling settling) {
    if (settling.kind() != Settling.Kind.EXTEND) {
      settling.delivery().repeated();
    }
  }

  // Streams

  private void connect() {
    if (isOver) {
      return;
    }
    SubscribeStream next = new SubscribeStream(this, channel);
    stream = next;
    next.open(SubscribeOpen.newBuilder().setQueue(queue).setWorker(worker));
    if (stream != next) {
      return; // The call has already failed.
    }
    // Handlers may still be working on messages of the previous stream, whose leases may soon
    // end. Without the report, the broker would assume that they work on the first message of
    // this one.
    long now = System.nanoTime();
    begun.values().forEach(each -> extend(each, now));
    toReport = latest;
    starts = 0;
    // Credit only follows now. Otherwise, the broker could deliver messages again before it reads
    // that they are settled or extended.
    grantMore();
    flush();
    if (isFinishing()) {
      finish();
    }
  }

  /** Whether the consumer is closing, and no longer waits for handlers. */
  private boolean isFinishing() {
    return closing && running().isEmpty();
  }

  /** Takes back the settlements that a stream has not answered. */
  private void requeueUnanswered(SubscribeStream over) {
    stream = null;
    // The broker returns these messages to the queue.
    waiting.clear();
    List<Settling> left = new ArrayList<>(over.unanswered());
    // The next stream extends all leases anyway.
    left.removeIf(each -> each.kind() == Settling.Kind.EXTEND);
    left.forEach(Subscriber::noteRepetition);
    settlings.addAll(0, left);
    takeRetries();
  }

  @Override
  public void ended(SubscribeStream over, Status status, Metadata trailers) {
    if (stream != over) {
      return;
    }
    boolean isComplete = status.isOk() && over.isHalfClosed() && retries.isEmpty();
    requeueUnanswered(over);
    CallException failure = Failures.of(status, trailers);
    boolean isFinal = FINAL.contains(status.getCode());
    if (isComplete || isFinal || channel.isShutdown() || (isFinishing() && settlings.isEmpty())) {
      boolean isNormal = status.isOk() || (closing && !isFinal);
      if (!isNormal) {
        warn("the worker stopped and will take no more jobs: " + failure.getMessage());
      }
      end(isNormal ? null : failure);
    } else {
      warnOfRetry(failure);
      var unused =
          timer.schedule(() -> locked(this::connect), backoff.next(), TimeUnit.NANOSECONDS);
    }
  }

  /** Warns once per outage. */
  private void warnOfRetry(CallException failure) {
    long now = System.nanoTime();
    if (now - failedNanos > CALM_NANOS) {
      failuresInARow = 0;
      backoff.reset();
    }
    failuresInARow++;
    failedNanos = now;
    if (failure.code() == Status.Code.NOT_FOUND) {
      if (!isQueueMissing) {
        warn("the queue does not exist. The worker will start once the queue is declared");
      }
      isQueueMissing = true;
      failuresInARow = 0;
    } else if (failure.code() == Status.Code.INTERNAL) {
      warn("reconnecting because " + failure.getMessage());
    } else if (failuresInARow == FAILURES_TO_WARN) {
      warn("cannot receive messages, retrying: " + failure.getMessage());
    }
  }
}
