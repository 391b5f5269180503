package dev.vez.client.internal.worker;

import static dev.vez.client.internal.worker.Now.MILLISECOND;
import static dev.vez.client.internal.worker.Now.NEVER;
import static dev.vez.client.internal.worker.Now.SECOND;

import com.google.protobuf.ByteString;
import dev.vez.client.internal.worker.Attempt.State;
import dev.vez.client.internal.worker.Outbound.Item;
import dev.vez.client.internal.worker.Outbound.Sent;
import dev.vez.protos.vez.v1.Delivery;
import dev.vez.protos.vez.v1.Done;
import dev.vez.protos.vez.v1.Failure;
import dev.vez.protos.vez.v1.Nack;
import dev.vez.protos.vez.v1.NackResult;
import dev.vez.protos.vez.v1.Permanent;
import dev.vez.protos.vez.v1.SettleResponse;
import dev.vez.protos.vez.v1.SettleStatus;
import dev.vez.protos.vez.v1.SubscribeRequest;
import dev.vez.protos.vez.v1.SubscribeResponse;
import io.grpc.Status.Code;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The logic of a subscription, without I/O, threads or clock. Every client has the same state
 * machine, and passes the scenarios in clients/conformance/worker. Change them together.
 *
 * <p>At first, the shell opens a stream. After each event, it calls {@link #writable} as soon as it
 * can send, until that returns null. Times without a unit are microseconds of the monotonic clock.
 * Not thread-safe.
 */
final class WorkerStateMachine {

  static final long TICK = 200 * MILLISECOND;

  /** A stream is replaced if the broker confirms nothing within the timeout, but never sooner. */
  static final long STALL_MIN = 5 * SECOND;

  private static final long GRACE = 5 * SECOND; // How long a handler has to stop.
  private static final long LAST_ANSWERS = 5 * SECOND; // How long a drained worker awaits answers.
  private static final long LAST_STATUS = SECOND; // How long it then awaits the end of the stream.
  private static final long TICK_COUNTED_MAX =
      SECOND; // A frozen process must not blame the broker.
  private static final long LIVENESS = 30 * SECOND;
  private static final long REMINDER = 60 * SECOND; // How often a lasting condition is logged.
  private static final long SHORT_JOB = 5 * MILLISECOND;
  private static final long TINY_JOB = 20;
  private static final long BACKOFF_MIN = 20 * MILLISECOND;
  private static final long BACKOFF_MAX = SECOND;
  private static final long BACKOFF_RESET = 10 * SECOND;

  /** A worker ends once it has as many abandoned handlers as slots, but at least this many. */
  private static final int ABANDONED_MIN = 4;

  private static final int DECLINED_TYPES_MAX = 100;
  private static final int GATHERED_MAX = 256;

  private static final Set<Code> FINAL_CODES =
      Set.of(
          Code.INVALID_ARGUMENT,
          Code.PERMISSION_DENIED,
          Code.FAILED_PRECONDITION,
          Code.UNIMPLEMENTED,
          Code.UNAUTHENTICATED);

  private enum Link {
    CONNECTING,
    OPEN,
    CLOSING,
    CLOSED
  }

  private final Shell shell;
  private final SubscriberOptions options;
  private final Outbound outbound = new Outbound();
  private final Settlements settlements;
  private final PrefetchWindow window = new PrefetchWindow();

  // The jobs that are not settled
  private final Map<String, Attempt> attempts = new HashMap<>(); // By message ID.
  private final ArrayDeque<Attempt> prefetched = new ArrayDeque<>();
  private final Map<String, Attempt> slots = new LinkedHashMap<>(); // In the order of their starts.

  private long jobsLeft; // How many more jobs may take a slot. Only this client has such a limit.
  private int abandoned; // Handlers that still run although their jobs are settled.
  private long ticks;
  private long startedTick;
  private long tickedAt;
  private long remindedAt;
  private long failedAt;
  private final Set<String> declinedTypes = new HashSet<>(); // Those logged since remindedAt.
  private boolean isQueueMissing; // Whether that was logged since then.
  private long backoff = BACKOFF_MIN;
  private boolean isBlocked; // Whether the shell does not get to call handlers.
  private long stopAt = NEVER; // When handlers get the stop signal.
  private long endAt = NEVER; // When answers are given up.
  private Shell.@Nullable Failure failure;
  private boolean isDraining;
  private boolean hasEnded;

  // The stream
  private Link link = Link.CONNECTING;
  private int bytesMax = Outbound.REQUEST_BYTES;
  private long credit;
  private long starts;
  private long stalled;
  private int reportedAbandoned;
  private @Nullable Attempt unreported; // The job that has started last, until the broker knows.
  private boolean mustReportNext;

  WorkerStateMachine(Shell shell, SubscriberOptions options, Now now) {
    this.shell = shell;
    this.options = options;
    this.settlements = new Settlements(shell, outbound);
    this.jobsLeft = options.maxJobs();
    this.tickedAt = now.micros();
    this.remindedAt = now.micros();
    this.failedAt = now.micros();
  }

  /** Whether a restart would be pointless. It does not depend on the broker being reachable. */
  boolean isHealthy(Now now) {
    return failure == null && (hasEnded || (now.micros() - tickedAt < LIVENESS && !isBlocked));
  }

  // Hints for the shell

  /** Whether jobs are so short, and the stream so old, that they start before their reports. */
  boolean hasShortJobs() {
    return starts >= options.reportedStarts() && window.jobTime > 0 && window.jobTime < SHORT_JOB;
  }

  /** Whether short jobs take less time than waking another thread for them would. */
  boolean hasTinyJobs() {
    return hasShortJobs() && window.jobTime < TINY_JOB;
  }

  boolean hasSettlementsToSend() {
    return !outbound.queued.isEmpty();
  }

  /**
   * Whether the shell may put off {@link #writable}, because short jobs are about to add to the
   * request, and the broker does not need its credit yet.
   *
   * @param hasStarting whether the shell has jobs whose handlers it is about to call
   */
  boolean mayGather(boolean hasStarting, Now now) {
    return hasShortJobs()
        && (prefetched.isEmpty() ? hasStarting : freeSlots() == 0)
        && outbound.queued.size() < GATHERED_MAX
        && wantedCredit(now) < creditStep(now);
  }

  /**
   * With half of the window, the broker delivers one half while the handlers work on the other. If
   * they finish all of it long before the broker can respond, halves only double the requests.
   */
  private long creditStep(Now now) {
    long size = (long) options.concurrency() + ahead(now);
    boolean isFinishedSoon =
        options.prefetch() != SubscriberOptions.ADAPTIVE
            && size * (window.jobTime - 1) / options.concurrency() < window.roundTrip / 4;
    return isFinishedSoon ? size : Math.max(1, size / 2);
  }

  // The stream

  /** The broker has accepted the stream, and has stated its limit for a request. */
  void opened(int requestBytesMax) {
    if (link == Link.CONNECTING) {
      link = Link.OPEN;
      bytesMax = requestBytesMax;
      for (Attempt attempt : slots.values()) { // The leases of the previous stream may soon end.
        outbound.extend(attempt);
        unreported = attempt;
      }
    }
  }

  /** The stream has ended, or could not be opened. */
  void closed(Code code, String error, Now now) {
    if (hasEnded) {
      return;
    }
    leaveStream(Link.CLOSED);
    if (FINAL_CODES.contains(code)) {
      failure = Shell.Failure.REJECTED;
      shell.log(Notice.REJECTED, null, error);
      shutdown(options.shutdownTimeout(), now);
    }
    endIfDrained(now);
    if (hasEnded || failure == Shell.Failure.REJECTED) {
      return;
    }
    long delay = now.micros() - failedAt > BACKOFF_RESET ? BACKOFF_MIN : backoff;
    backoff = Math.min(2 * delay, BACKOFF_MAX);
    failedAt = now.micros();
    if (code == Code.NOT_FOUND && !isQueueMissing) {
      isQueueMissing = true;
      shell.log(Notice.QUEUE_MISSING, null, "");
    } else if (code != Code.NOT_FOUND && delay < backoff && backoff == BACKOFF_MAX) {
      shell.log(Notice.UNREACHABLE, null, error); // Once per outage, after about a second.
    }
    link = Link.CONNECTING;
    shell.connect(delay);
  }

  private void disconnect(Notice notice, String detail) {
    shell.log(notice, null, detail);
    leaveStream(Link.CLOSING);
    shell.disconnect();
  }

  private void leaveStream(Link next) {
    link = next;
    credit = 0;
    starts = 0;
    stalled = 0;
    reportedAbandoned = 0;
    unreported = null;
    outbound.requeue();
    releasePrefetched(); // After a leader change, they would stay leased.
  }

  /** Returns a request with all that the broker must know now, or null if there is nothing. */
  @Nullable SubscribeRequest writable(Now now) {
    if (link != Link.OPEN) {
      return null;
    }
    while (!prefetched.isEmpty() && freeSlots() > 0) {
      startNext(now);
    }
    SubscribeRequest.Builder request = SubscribeRequest.newBuilder();
    outbound.fill(request, now);
    boolean hasNews = request.hasSettle() || unreported != null || reportedAbandoned != abandoned;
    if (unreported != null) {
      // If the process now crashes, only the jobs that were started count a loss.
      request.setStarted(unreported.leaseId);
      unreported = null;
    }
    if (reportedAbandoned != abandoned) {
      request.setAbandonedHandlers(abandoned);
      reportedAbandoned = abandoned;
    }
    // Credit comes last, or the broker could deliver messages that later requests settle.
    long more = outbound.queued.isEmpty() ? wantedCredit(now) : 0;
    credit += more;
    return hasNews || more > 0
        ? request.setCredit(more).setClientTimeMs(now.wallMillis()).build()
        : null;
  }

  private long wantedCredit(Now now) {
    int fixedPrefetch = Math.max(0, options.prefetch());
    if (isDraining || settlements.isBacklogged(options.concurrency(), fixedPrefetch)) {
      return 0;
    }
    long room = Math.min((long) freeSlots() + ahead(now), jobsLeft);
    return Math.max(0, room - prefetched.size() - credit);
  }

  private int ahead(Now now) {
    return options.prefetch() == SubscriberOptions.ADAPTIVE
        ? window.size(now.micros())
        : options.prefetch();
  }

  void response(SubscribeResponse response, Now now) {
    if (link != Link.OPEN) {
      return;
    }
    String violation = Responses.violation(response, outbound.unanswered.iterator(), credit);
    if (!violation.isEmpty()) {
      disconnect(Notice.INVALID_RESPONSE, violation);
      return;
    }
    int failedBefore = outbound.failed.size();
    response.getSettledList().forEach(answer -> answered(answer, now));
    if (response.getSettledCount() > 0 && outbound.failed.size() == failedBefore) {
      stalled = 0;
    }
    response.getDeliveriesList().forEach(delivery -> delivered(delivery, now));
    if (response.getStoppedCount() > 0) {
      Set<ByteString> stopped = new HashSet<>(response.getStoppedList());
      releasePrefetched(each -> stopped.contains(each.leaseId));
      for (Attempt attempt : inSlots()) {
        if (stopped.contains(attempt.leaseId)) {
          stop(attempt, StopCause.CANCELLED, now);
        }
      }
    }
    proceed(now);
  }

  // Starting jobs

  private void delivered(Delivery delivery, Now now) {
    credit--;
    Attempt before = attempts.get(delivery.getMessage().getId());
    if (before != null && before.hasSlot()) { // The job continues under the new lease.
      settlements.lose(before);
      before.lease(delivery, now);
      releasePrefetched(); // The report would count them as started.
      unreported = before;
      resume(before, now);
    } else if (!settlements.ackAgain(delivery, now)) {
      if (before != null) {
        prefetched.remove(before);
      }
      Attempt attempt = new Attempt(delivery, now);
      attempt.arrivalTick = ticks;
      attempt.isSingle =
          delivery.getMaxAttempts() == 1 || shell.allowsOneAttempt(delivery.getMessage().getType());
      // A report of the start could be lost with the worker or the leader, but an extension is
      // durable.
      attempt.needsClaim = attempt.isSingle || delivery.getLosses() != 0;
      attempts.put(attempt.id, attempt);
      prefetched.add(attempt);
    }
  }

  private int freeSlots() {
    return options.concurrency() - slots.size();
  }

  /** Returns a copy of the jobs that have a slot. */
  List<Attempt> inSlots() {
    return List.copyOf(slots.values());
  }

  /** Starts the jobs that need not wait for the next request, or proceeds with the shutdown. */
  private void proceed(Now now) {
    isDraining |= jobsLeft == 0 && slots.isEmpty() && settlements.areConfirmed();
    if (isDraining) {
      releasePrefetched();
      endIfDrained(now);
    }
    while (!prefetched.isEmpty() && freeSlots() > 0 && maySkipReport(prefetched.element())) {
      startNext(now);
    }
  }

  /**
   * Whether a job may start before a request has reported that, which would take longer than a
   * short job. If the worker is lost meanwhile, the broker blames the oldest unsettled job. That
   * can be wrong only a few times for the same job, because a new stream reports its first starts,
   * and because a job with a loss is reported.
   */
  private boolean maySkipReport(Attempt attempt) {
    return hasShortJobs() && !(attempt.mustReportStart() || mustReportNext);
  }

  private void startNext(Now now) {
    Attempt attempt = prefetched.remove();
    unreported = attempt;
    slots.put(attempt.id, attempt);
    starts++;
    jobsLeft--;
    startedTick = ticks;
    mustReportNext = attempt.mustReportStart(); // So its ack is sent before another job can crash.
    if (attempt.needsClaim) {
      confirm(attempt, now);
    } else {
      start(attempt, now);
    }
  }

  private void confirm(Attempt attempt, Now now) {
    attempt.state = State.CONFIRMING;
    attempt.confirmed(now.micros()); // The broker gets one visibility timeout to answer.
    outbound.extend(attempt);
  }

  private void start(Attempt attempt, Now now) {
    attempt.state = State.STARTING;
    attempt.startedAt = now.micros();
    shell.start(attempt);
  }

  private void resume(Attempt attempt, Now now) {
    if (attempt.state == State.CONFIRMING && !attempt.needsClaim && attempt.mayStart(now)) {
      start(attempt, now);
    }
  }

  /** Returns whether the shell may call a handler now. If not, {@code start} may be repeated. */
  boolean begin(Attempt attempt, Now now) {
    if (attempt.state != State.STARTING) {
      return false;
    }
    if (!attempt.mayStart(now)) {
      confirm(attempt, now);
      releasePrefetched(); // Each would need a round trip too, while newer ones grow as old.
      return false;
    }
    attempt.state = State.RUNNING;
    attempt.startedAt = now.micros();
    attempt.hasBegun = true;
    attempt.limitTime(attempt.delivery.getTimeoutMs());
    return true;
  }

  private void releasePrefetched() {
    releasePrefetched(any -> true);
  }

  private void releasePrefetched(Predicate<Attempt> which) {
    for (int i = prefetched.size(); i > 0; i--) {
      Attempt attempt = prefetched.remove();
      if (which.test(attempt)) {
        release(attempt);
      } else {
        prefetched.add(attempt);
      }
    }
  }

  // Running jobs

  /**
   * The job's type has a timeout, 0 for none, allows no further attempt, or has a retry delay,
   * negative for none.
   */
  void limit(Attempt attempt, long timeoutMillis, boolean isLastAttempt, long backoffMillis) {
    if (attempt.hasSlot()) {
      attempt.limitTime(timeoutMillis);
      attempt.isLastOfType |= isLastAttempt;
      if (backoffMillis >= 0) {
        attempt.backoffMillis = backoffMillis;
      }
    }
  }

  void progress(Attempt attempt, ByteString value) {
    if (attempt.hasSlot()) {
      attempt.progress = value;
    }
  }

  /** A handler has succeeded. The ack has no lease ID or worker time, and at most this size. */
  void returned(Attempt attempt, Done ack, int size, Now now) {
    if (attempt.isAbandoned) {
      abandoned--;
      return;
    }
    window.succeeded(now.micros() - attempt.startedAt, now.micros());
    // For a cancelled job with messages, the broker's answer decides what is logged.
    if (attempt.stopReason != null
        && !(attempt.stopReason == StopCause.CANCELLED && ack.getPublishCount() > 0)) {
      shell.log(Notice.RETURNED_AFTER_STOP, attempt, "");
    }
    long worked = vacate(attempt, now);
    Done timed = worked == 0 ? ack : ack.toBuilder().setWorkedMs(worked).build();
    settlements.ack(attempt, timed, size, bytesMax);
    proceed(now);
  }

  /** A handler has failed. The nack has no lease ID or worker time, and at most this size. */
  void returned(Attempt attempt, Nack nack, int size, Now now) {
    if (attempt.isAbandoned) {
      abandoned--;
      return;
    }
    fail(attempt, nack, size, now);
    proceed(now);
  }

  private void fail(Attempt attempt, Nack result, int size, Now now) {
    if (attempt.hasNewProgress()) { // The next attempt needs it.
      outbound.extend(attempt);
    }
    // The failure is not the job's fault, but a job with a single attempt must not start again.
    if ((attempt.stopReason == StopCause.SHUTDOWN || attempt.stopReason == StopCause.LEASE_LOST)
        && !attempt.isSingle) {
      release(attempt);
      return;
    }
    Nack.Builder nack = result.toBuilder();
    String type = Settlements.jobType(attempt);
    if (attempt.isLastOfType && Attempt.usesAttempt(result)) {
      nack.setPermanent(Permanent.getDefaultInstance());
    }
    // With any verdict, because an invalid one becomes an ordinary failure.
    if (attempt.backoffMillis >= 0) {
      nack.setBackoffMs(attempt.backoffMillis);
    }
    if (nack.getAbandoned() || nack.hasDecline()) {
      nack.setJobType(type);
    }
    if (nack.hasDecline() && declinedTypes.size() < DECLINED_TYPES_MAX && declinedTypes.add(type)) {
      shell.log(Notice.DECLINED, attempt, nack.getError());
    }
    long worked = vacate(attempt, now);
    settlements.nack(attempt, worked == 0 ? nack : nack.setWorkedMs(worked), size);
    if (nack.hasPause()) {
      releasePrefetched(); // The pause may apply to them.
    }
  }

  /** Frees a job's slot. Returns the worker time to report in milliseconds; 0 for none. */
  private long vacate(Attempt attempt, Now now) {
    slots.remove(attempt.id);
    attempts.remove(attempt.id);
    return attempt.delivery.getTimed() ? (now.micros() - attempt.startedAt) / MILLISECOND + 1 : 0;
  }

  private void release(Attempt attempt) {
    if (slots.remove(attempt.id, attempt) && !attempt.hasBegun) {
      jobsLeft++;
    }
    attempts.remove(attempt.id);
    settlements.release(attempt);
  }

  // Answers

  private void answered(SettleResponse answer, Now now) {
    Sent sent = outbound.unanswered.remove();
    window.answered(now.micros() - sent.at().micros());
    Map<Integer, Failure> failures = new HashMap<>();
    answer.getFailuresList().forEach(each -> failures.put(each.getIndex(), each.getFailure()));
    Iterator<NackResult> nackResults = answer.getNackResultsList().iterator();
    for (int i = 0; i < sent.items().size(); i++) {
      Item item = sent.items().get(i);
      Attempt attempt = item.attempt;
      var status = answer.hasFailure() ? SettleStatus.SETTLE_STATUS_FAILED : answer.getResults(i);
      if (item.isExtension) {
        if (attempt.hasSlot() && item.leaseId.equals(attempt.leaseId)) {
          extensionAnswered(attempt, status, sent.at(), now);
        }
        continue;
      }
      boolean hasResult = attempt.nack != null && nackResults.hasNext();
      NackResult result = hasResult ? nackResults.next() : NackResult.NACK_RESULT_UNSPECIFIED;
      Failure why = failures.isEmpty() ? null : failures.get(i);
      settlements.answered(item, status, result, why == null ? answer.getFailure() : why, now);
      if (attempt.nack != null && attempt.nack.hasPause() && prefetched.size() > freeSlots()) {
        releasePrefetched(); // They were on their way when the pause began.
      }
    }
  }

  private void extensionAnswered(Attempt attempt, SettleStatus status, Now sentAt, Now now) {
    if (Settlements.isRefusal(status)) {
      settlements.lose(attempt);
      stop(attempt, StopCause.LEASE_LOST, now);
    } else if (status != SettleStatus.SETTLE_STATUS_FAILED) {
      attempt.confirmed(now.micros());
      if (status == SettleStatus.SETTLE_STATUS_CANCELLED) {
        stop(attempt, StopCause.CANCELLED, now);
      } else { // The answer may have waited unread.
        attempt.startByMillis = sentAt.wallMillis() + attempt.visibilityMillis;
        attempt.needsClaim = false;
        resume(attempt, now);
      }
    }
  }

  // Time

  /** Call it every {@link #TICK}. */
  void tick(Now now) {
    if (hasEnded) {
      return;
    }
    long elapsed = Math.min(now.micros() - tickedAt, TICK_COUNTED_MAX);
    tickedAt = now.micros();
    ticks++;
    if (now.micros() - remindedAt >= REMINDER) {
      remindedAt = now.micros();
      isQueueMissing = false;
      declinedTypes.clear();
    }
    boolean isWaiting = !outbound.unanswered.isEmpty() || !outbound.failed.isEmpty();
    stalled = link == Link.OPEN && isWaiting ? stalled + elapsed : 0;
    if (stalled >= Math.max(options.timeout(), STALL_MIN)) {
      disconnect(Notice.STALLED, stalled / SECOND + " s");
    }
    outbound.retryFailed();
    if (isPrefetchStale(now)) {
      releasePrefetched();
    }
    isBlocked = false;
    inSlots().forEach(attempt -> watch(attempt, now));
    if (abandoned >= Math.max(options.concurrency(), ABANDONED_MIN) && !isDraining) {
      failure = Shell.Failure.TOO_MANY_ABANDONED;
      shell.log(Notice.TOO_MANY_ABANDONED, null, Integer.toString(abandoned));
      shutdown(options.shutdownTimeout(), now);
    }
    proceed(now);
  }

  /** Whether another worker would get to the prefetched messages sooner. */
  private boolean isPrefetchStale(Now now) {
    // Deliveries that are on their way would overtake the released messages.
    if (prefetched.size() <= freeSlots() || (credit > 0 && !outbound.unanswered.isEmpty())) {
      return false;
    }
    Attempt oldest = prefetched.element();
    if (options.prefetch() != SubscriberOptions.ADAPTIVE) {
      return !oldest.mayStart(now);
    }
    // Counted in ticks, so that a short pause of the process releases nothing.
    return ticks - Math.min(oldest.arrivalTick, startedTick) >= 2;
  }

  private void watch(Attempt attempt, Now now) {
    long at = now.micros();
    if (attempt.timeoutAt <= at) {
      stop(attempt, StopCause.TIMEOUT, now);
    } else if (stopAt <= at) {
      stop(attempt, StopCause.SHUTDOWN, now);
    } else if (attempt.expiresAt <= at) {
      stop(attempt, StopCause.LEASE_LOST, now);
    }
    if (attempt.graceEndsAt <= at) {
      endGrace(attempt, now);
    }
    isBlocked |= attempt.state == State.STARTING && at - attempt.startedAt >= LIVENESS;
    boolean isDue =
        attempt.extendAt <= at || (attempt.progressAt <= at && attempt.hasNewProgress());
    if (attempt.hasSlot() && isDue && !attempt.isLost) {
      outbound.extend(attempt);
    }
  }

  private void endGrace(Attempt attempt, Now now) {
    attempt.graceEndsAt = NEVER;
    StopCause reason = attempt.stopReason;
    boolean isOwnFault = reason == StopCause.TIMEOUT || reason == StopCause.CANCELLED;
    shell.log(isOwnFault ? Notice.ABANDONED : Notice.IGNORES_STOP, attempt, "");
    if (reason != StopCause.LEASE_LOST) { // The broker accepts a late ack if nobody has the job.
      attempt.isAbandoned = true;
      abandoned++;
      String error =
          "stopped (" + reason + "): the handler ignored the stop signal, and was abandoned";
      Nack.Builder nack = Nack.newBuilder().setError(error).setAbandoned(true);
      nack.setStackTrace(shell.abandon(attempt));
      fail(attempt, nack.build(), nack.getStackTraceBytes().size(), now);
    }
  }

  private void stop(Attempt attempt, StopCause reason, Now now) {
    StopCause before = attempt.stopReason;
    if (!attempt.hasBegun) {
      if (reason == StopCause.LEASE_LOST) {
        shell.log(Notice.SKIPPED, attempt, "");
      }
      release(attempt);
    } else if ((before == null || before == StopCause.LEASE_LOST) && before != reason) {
      attempt.state = State.STOPPING;
      attempt.stopReason = reason;
      attempt.graceEndsAt = now.micros() + GRACE;
      shell.signal(attempt, reason);
    }
  }

  // Shutdown

  /** Starts no more jobs, and stops running ones after the timeout. Later calls can shorten it. */
  void shutdown(long timeout, Now now) {
    isDraining = true;
    stopAt = Math.min(stopAt, now.micros() + timeout);
    for (Attempt attempt : inSlots()) {
      if (!attempt.hasBegun || stopAt <= now.micros()) {
        stop(attempt, StopCause.SHUTDOWN, now);
      }
    }
    proceed(now);
  }

  private void endIfDrained(Now now) {
    if (!isDraining || !slots.isEmpty() || hasEnded) {
      return;
    }
    endAt = Math.min(endAt, now.micros() + LAST_ANSWERS);
    if (endAt <= now.micros() || failure == Shell.Failure.REJECTED) {
      end();
    } else if (link == Link.OPEN) {
      if (settlements.areConfirmed()) { // The broker then returns the messages that are on the way.
        link = Link.CLOSING;
        endAt = Math.min(endAt, now.micros() + LAST_STATUS);
        shell.halfClose();
      }
    } else if (link != Link.CLOSING && settlements.awaitingOutcome().isEmpty()) {
      end();
    }
  }

  private void end() {
    leaveStream(Link.CLOSED);
    hasEnded = true;
    settlements.giveUp();
    shell.end(failure);
  }
}
