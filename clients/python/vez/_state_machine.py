"""The logic of a subscription, without I/O, threads or clock.

Every client has the same state machine, and passes the scenarios in clients/conformance/worker. Change them together.
Times without a unit are microseconds of the monotonic clock.
"""

from __future__ import annotations

from collections import deque
from dataclasses import dataclass
from enum import Enum, auto

from ._actions import Failure, Notice, Shell
from ._attempt import MILLISECOND, NEVER, SECOND, Attempt, Now, State, StopReason, uses_attempt
from ._outbound import REQUEST_BYTES, Outbound
from ._prefetch import PrefetchWindow
from ._proto import service_pb2 as pb
from ._settlements import REFUSED, Settlements

TICK = 200 * MILLISECOND

_GRACE = 5 * SECOND  # How long a handler has to stop before its job is settled without it.
_LAST_ANSWERS = 5 * SECOND  # How long a worker without running jobs waits for answers before it ends.
_LAST_STATUS = SECOND  # How long it then waits for the broker to end the stream.
_STALL_MIN = 5 * SECOND  # A stream is replaced if the broker confirms nothing within the timeout, but never sooner.
_TICK_COUNTED_MAX = SECOND  # So that a frozen process does not blame the broker.
_LIVENESS = 30 * SECOND
_REMINDER = 60 * SECOND  # How often a warning about a lasting condition is repeated.
_SHORT_JOB = 5 * MILLISECOND
_BACKOFF_MIN = 20 * MILLISECOND
_BACKOFF_MAX = SECOND
_BACKOFF_RESET = 10 * SECOND

_ABANDONED_MIN = 4  # A worker ends once it has as many abandoned handlers as slots, but at least this many.
_DECLINED_TYPES_MAX = 100
_LINGERING_MAX = 64  # The shell stops lingering once this many settlements and extensions are queued.
_SECONDS_MAX = 253_370_764_800  # The start of the year 9999. Date libraries end soon after it.

_NOT_FOUND = 5

# INVALID_ARGUMENT, PERMISSION_DENIED, FAILED_PRECONDITION, UNIMPLEMENTED and UNAUTHENTICATED.
_FINAL_CODES = {3, 7, 9, 12, 16}

_STATUSES = set(pb.SettleStatus.values()) - {pb.SETTLE_STATUS_UNSPECIFIED}


@dataclass(frozen=True)
class Options:
    concurrency: int
    timeout: int  # The client's.
    shutdown_timeout: int
    prefetch: int | None = None  # How many messages may wait for a slot; None to adapt it to the jobs.
    reported_starts: int = 256  # How many jobs of a stream start only with a report. See `_may_skip_report`.


class _Link(Enum):
    CONNECTING = auto()
    OPEN = auto()
    CLOSING = auto()
    CLOSED = auto()


class WorkerStateMachine:
    """Its public methods are the events. At first, the shell opens a stream. Not thread-safe.

    After each event, the shell calls `writable` as soon as it can send, until that returns None.
    """

    def __init__(self, shell: Shell, options: Options, now: Now) -> None:
        self._shell = shell
        self._options = options
        self._outbound = Outbound()
        self._settlements = Settlements(shell, self._outbound)
        self._window = PrefetchWindow()
        self._attempts: dict[str, Attempt] = {}  # By message ID, until they are settled.
        self._prefetched: deque[Attempt] = deque()
        self._slots: dict[Attempt, None] = {}  # In the order in which they were taken.
        self._abandoned = 0  # Handlers that still run although their jobs are settled.
        self._ticks = self._started_tick = 0
        self._ticked_at = self._reminded_at = self._failed_at = now.micros
        self._declined_types: set[str] = set()  # Those that were logged since `_reminded_at`.
        self._is_queue_missing = False  # Whether that was logged since then.
        self._backoff = _BACKOFF_MIN
        self._is_blocked = False  # Whether the shell does not get to call handlers.
        self._stop_at = self._end_at = NEVER  # When handlers get the stop signal, and when answers are given up.
        self._failure: Failure | None = None
        self.is_draining = self.has_ended = False
        # The stream
        self._link = _Link.CONNECTING
        self._bytes_max = REQUEST_BYTES
        self._credit = self._starts = self._stalled = self._reported_abandoned = 0
        self._unreported: Attempt | None = None  # The job that has started last, until the broker knows.
        self._must_report_next = False

    def is_healthy(self, now: Now) -> bool:
        """Whether restarting the process would be pointless. It does not depend on the broker being reachable."""
        is_alive = self.has_ended or (now.micros - self._ticked_at < _LIVENESS and not self._is_blocked)
        return is_alive and self._failure is None

    @property
    def may_linger(self) -> bool:
        """A hint that the shell may put off `writable`, because short jobs are about to add to the request."""
        if not self._slots or not self._has_short_jobs or len(self._outbound.queued) >= _LINGERING_MAX:
            return False
        return self._free_slots == 0 if self._prefetched else next(reversed(self._slots)).state is State.STARTING

    # The stream

    def opened(self, bytes_max: int) -> None:
        """The broker has accepted the stream, and has stated its limit for a request."""
        if self._link is _Link.CONNECTING:
            self._link, self._bytes_max = _Link.OPEN, bytes_max
            for attempt in self._slots:  # The leases of the previous stream may soon end.
                self._outbound.extend(attempt)
                self._unreported = attempt

    def closed(self, code: int, error: str, now: Now) -> None:
        """The stream has ended, or could not be opened. The code is a gRPC status code."""
        if self.has_ended:
            return
        self._leave_stream(_Link.CLOSED)
        if code in _FINAL_CODES:
            self._failure = "rejected"
            self._shell.log("rejected", detail=error)
            self.shutdown(self._options.shutdown_timeout, now)
        self._end_if_drained(now)
        if self.has_ended or self._failure == "rejected":
            return
        delay = _BACKOFF_MIN if now.micros - self._failed_at > _BACKOFF_RESET else self._backoff
        self._backoff, self._failed_at = min(2 * delay, _BACKOFF_MAX), now.micros
        if code == _NOT_FOUND and not self._is_queue_missing:
            self._is_queue_missing = True
            self._shell.log("queue_missing")
        elif code != _NOT_FOUND and delay < self._backoff == _BACKOFF_MAX:  # Once per outage, after about a second.
            self._shell.log("unreachable", detail=error)
        self._link = _Link.CONNECTING
        self._shell.connect(delay)

    def _disconnect(self, notice: Notice, detail: str = "") -> None:
        self._shell.log(notice, detail=detail)
        self._leave_stream(_Link.CLOSING)
        self._shell.disconnect()

    def _leave_stream(self, link: _Link) -> None:
        self._link = link
        self._credit = self._starts = self._stalled = self._reported_abandoned = 0
        self._unreported = None
        self._outbound.requeue()
        self._release_prefetched()  # After a leader change, they would stay leased.

    def writable(self, now: Now) -> pb.SubscribeRequest | None:
        """Returns a request with all that the broker must know now, or None if there is nothing."""
        if self._link is not _Link.OPEN:
            return None
        while self._prefetched and self._free_slots > 0:
            self._start_next(now)
        request = pb.SubscribeRequest()
        self._outbound.fill(request.settle, now)
        if self._unreported:
            # If the process now crashes, only the jobs that were started count a loss.
            request.started, self._unreported = self._unreported.lease_id, None
        if self._reported_abandoned != self._abandoned:
            request.abandoned_handlers = self._reported_abandoned = self._abandoned
        # Credit comes last, or the broker could deliver messages that later requests settle.
        if not self._outbound.queued:
            request.credit = self._wanted_credit(now)
            self._credit += request.credit
        if not request.ListFields():
            return None
        request.client_time_ms = now.wall_ms
        return request

    def _wanted_credit(self, now: Now) -> int:
        if self.is_draining or self._settlements.is_backlogged(self._options.concurrency):
            return 0
        ahead = self._window.size(now.micros) if self._options.prefetch is None else self._options.prefetch
        return max(0, self._free_slots + ahead - len(self._prefetched) - self._credit)

    def response(self, response: pb.SubscribeResponse, now: Now) -> None:
        if self._link is not _Link.OPEN:
            return
        if violation := self._violation(response):
            return self._disconnect("invalid_response", violation)
        failed_before = len(self._outbound.failed)
        for answer in response.settled:
            self._answered(answer, now)
        if response.settled and len(self._outbound.failed) == failed_before:
            self._stalled = 0
        for delivery in response.deliveries:
            self._delivered(delivery, now)
        if stopped := set(response.stopped):
            self._release_prefetched(stopped)
            for attempt in [each for each in self._slots if each.lease_id in stopped]:
                self._stop(attempt, "cancelled", now)
        self._continue(now)

    def _violation(self, response: pb.SubscribeResponse) -> str:
        unanswered = self._outbound.unanswered
        if len(response.settled) > len(unanswered) or not all(
            each.HasField("failure") or (len(each.results) >= len(sent.items) and _STATUSES.issuperset(each.results))
            for each, sent in zip(response.settled, unanswered)
        ):
            return "results that do not match the settlements"
        if len(response.deliveries) > self._credit:
            return "more deliveries than requested"
        for each in response.deliveries:
            at = each.message.timestamps.published_at
            if not (each.lease_id and each.message.id and 0 <= at.seconds < _SECONDS_MAX and 0 <= at.nanos < 10**9):
                return "an incomplete delivery"
        return ""

    # Starting jobs

    def _delivered(self, delivery: pb.Delivery, now: Now) -> None:
        self._credit -= 1
        before = self._attempts.get(delivery.message.id)
        if before and before.has_slot:  # The job continues under the new lease.
            self._settlements.lose(before)
            before.lease(delivery, now)
            self._release_prefetched()  # The report would count them as started.
            self._unreported = before
            self._resume(before, now)
        elif not self._settlements.ack_again(delivery, now):
            if before:
                self._prefetched.remove(before)
            attempt = self._attempts[delivery.message.id] = Attempt(delivery, now)
            attempt.arrival_tick = self._ticks
            attempt.is_single = delivery.max_attempts == 1 or self._shell.allows_one_attempt(delivery.message.type)
            # A report of the start could be lost with the worker or the leader, but an extension is durable.
            attempt.needs_claim = attempt.is_single or delivery.losses > 0
            self._prefetched.append(attempt)

    @property
    def _free_slots(self) -> int:
        return self._options.concurrency - len(self._slots)

    def _continue(self, now: Now) -> None:
        """Starts the jobs that need not wait for the next request, or else proceeds with the shutdown."""
        if self.is_draining:
            self._release_prefetched()
            self._end_if_drained(now)
        while self._prefetched and self._free_slots > 0 and self._may_skip_report(self._prefetched[0]):
            self._start_next(now)

    def _may_skip_report(self, attempt: Attempt) -> bool:
        """Whether a job may start before a request has reported that, which would take longer than a short job.

        If the worker is lost meanwhile, the broker blames the oldest unsettled job. That can be wrong only a few times
        for the same job, because a new stream reports its first starts, and because a job with a loss is reported.
        """
        return self._has_short_jobs and not (attempt.must_report_start or self._must_report_next)

    @property
    def _has_short_jobs(self) -> bool:
        return self._starts >= self._options.reported_starts and 0 < self._window.job_time < _SHORT_JOB

    def _start_next(self, now: Now) -> None:
        attempt = self._unreported = self._prefetched.popleft()
        self._slots[attempt] = None
        self._starts += 1
        self._started_tick = self._ticks
        self._must_report_next = attempt.must_report_start  # So that its ack is sent before another job can crash.
        if attempt.needs_claim:
            self._confirm(attempt, now)
        else:
            self._start(attempt, now)

    def _confirm(self, attempt: Attempt, now: Now) -> None:
        attempt.state = State.CONFIRMING
        attempt.confirmed(now.micros)  # The broker gets one visibility timeout to answer.
        self._outbound.extend(attempt)

    def _start(self, attempt: Attempt, now: Now) -> None:
        attempt.state, attempt.started_at = State.STARTING, now.micros
        self._shell.start(attempt)

    def _resume(self, attempt: Attempt, now: Now) -> None:
        if attempt.state is State.CONFIRMING and not attempt.needs_claim and attempt.may_start(now):
            self._start(attempt, now)

    def begin(self, attempt: Attempt, now: Now) -> bool:
        """The shell is about to call a handler. Returns whether it may. If not, `start` may be repeated later."""
        if attempt.state is not State.STARTING:
            return False
        if not attempt.may_start(now):
            self._confirm(attempt, now)
            self._release_prefetched()  # Each would need a round trip too, while newer ones grow as old.
            return False
        attempt.state, attempt.started_at, attempt.has_begun = State.RUNNING, now.micros, True
        attempt.limit_time(attempt.delivery.timeout_ms)
        return True

    def _release_prefetched(self, only: set[bytes] | None = None) -> None:
        for _ in range(len(self._prefetched)):
            attempt = self._prefetched.popleft()
            if only is None or attempt.lease_id in only:
                self._release(attempt)
            else:
                self._prefetched.append(attempt)

    # Running jobs

    def limit(self, attempt: Attempt, timeout_ms: int, is_last_attempt: bool, backoff_ms: int | None) -> None:
        """The job's type has a timeout, 0 for none, allows no further attempt, or has a retry delay."""
        if attempt.has_slot:
            attempt.limit_time(timeout_ms)
            attempt.is_last_of_type |= is_last_attempt
            if backoff_ms is not None:
                attempt.backoff_ms = backoff_ms

    def progress(self, attempt: Attempt, value: bytes) -> None:
        if attempt.has_slot:
            attempt.progress = value

    def returned(self, attempt: Attempt, result: pb.Done | pb.Nack, size: int, now: Now) -> None:
        """A handler has ended. The result has no lease ID and no worker time; `size` is at least its encoded size."""
        if attempt.is_abandoned:
            self._abandoned -= 1
            return
        if isinstance(result, pb.Nack):
            self._fail(attempt, result, size, now)
        else:
            self._window.succeeded(now.micros - attempt.started_at, now.micros)
            # For a cancelled job with messages, the broker's answer decides what is logged.
            if attempt.stop_reason and not (attempt.stop_reason == "cancelled" and result.publish):
                self._shell.log("returned_after_stop", attempt)
            self._vacate(attempt, result, now)
            self._settlements.ack(attempt, result, size, self._bytes_max)
        self._continue(now)

    def _fail(self, attempt: Attempt, nack: pb.Nack, size: int, now: Now) -> None:
        if attempt.has_new_progress:  # The next attempt needs it.
            self._outbound.extend(attempt)
        # The failure is not the job's fault, but a job with a single attempt must not start again.
        if attempt.stop_reason in ("shutdown", "lease_lost") and not attempt.is_single:
            return self._release(attempt)
        job_type = attempt.delivery.message.type[:128]
        if attempt.is_last_of_type and uses_attempt(nack):
            nack.permanent.SetInParent()
        if attempt.backoff_ms is not None:  # With any verdict, because an invalid one becomes an ordinary failure.
            nack.backoff_ms = attempt.backoff_ms
        if nack.abandoned or nack.HasField("decline"):
            nack.job_type = job_type
        is_new = job_type not in self._declined_types and len(self._declined_types) < _DECLINED_TYPES_MAX
        if nack.HasField("decline") and is_new:
            self._declined_types.add(job_type)
            self._shell.log("declined", attempt, nack.error)
        self._vacate(attempt, nack, now)
        self._settlements.nack(attempt, nack, size)
        if nack.HasField("pause"):
            self._release_prefetched()  # The pause may apply to them.

    def _vacate(self, attempt: Attempt, result: pb.Done | pb.Nack, now: Now) -> None:
        del self._slots[attempt], self._attempts[attempt.id]
        if attempt.delivery.timed:
            result.worked_ms = (now.micros - attempt.started_at) // MILLISECOND + 1

    def _release(self, attempt: Attempt) -> None:
        self._slots.pop(attempt, None)
        del self._attempts[attempt.id]
        self._settlements.release(attempt)

    # Answers

    def _answered(self, answer: pb.SettleResponse, now: Now) -> None:
        items, sent_at = self._outbound.unanswered.popleft()
        self._window.answered(now.micros - sent_at.micros)
        failures = {each.index: each.failure for each in answer.failures}
        nack_results = iter(answer.nack_results)
        for index, item in enumerate(items):
            attempt = item.attempt
            status = pb.SETTLE_STATUS_FAILED if answer.HasField("failure") else answer.results[index]
            if item.is_extension:
                if attempt.has_slot and item.lease_id == attempt.lease_id:
                    self._extension_answered(attempt, status, sent_at, now)
                continue
            nack_result = next(nack_results, 0) if isinstance(attempt.settlement, pb.Nack) else 0
            self._settlements.answered(item, status, nack_result, failures.get(index, answer.failure), now)
            is_pause = isinstance(attempt.settlement, pb.Nack) and attempt.settlement.HasField("pause")
            if is_pause and len(self._prefetched) > self._free_slots:
                self._release_prefetched()  # They were on their way when the pause began.

    def _extension_answered(self, attempt: Attempt, status: int, sent_at: Now, now: Now) -> None:
        if status in REFUSED:
            self._settlements.lose(attempt)
            self._stop(attempt, "lease_lost", now)
        elif status != pb.SETTLE_STATUS_FAILED:
            attempt.confirmed(now.micros)
            if status == pb.SETTLE_STATUS_CANCELLED:
                self._stop(attempt, "cancelled", now)
            else:
                attempt.start_by_ms = sent_at.wall_ms + attempt.visibility_ms  # The answer may have waited unread.
                attempt.needs_claim = False
                self._resume(attempt, now)

    # Time

    def tick(self, now: Now) -> None:
        """Call it every `TICK`."""
        if self.has_ended:
            return
        elapsed, self._ticked_at = min(now.micros - self._ticked_at, _TICK_COUNTED_MAX), now.micros
        self._ticks += 1
        if now.micros - self._reminded_at >= _REMINDER:
            self._reminded_at, self._is_queue_missing = now.micros, False
            self._declined_types.clear()
        is_waiting = self._link is _Link.OPEN and (self._outbound.unanswered or self._outbound.failed)
        self._stalled = self._stalled + elapsed if is_waiting else 0
        if self._stalled >= max(self._options.timeout, _STALL_MIN):
            self._disconnect("stalled", f"{self._stalled // SECOND} s")
        self._outbound.retry_failed()
        if self._is_prefetch_stale(now):
            self._release_prefetched()
        self._is_blocked = False
        for attempt in list(self._slots):
            self._watch(attempt, now)
        if self._abandoned >= max(self._options.concurrency, _ABANDONED_MIN) and not self.is_draining:
            self._failure = "too_many_abandoned"
            self._shell.log("too_many_abandoned", detail=str(self._abandoned))
            self.shutdown(self._options.shutdown_timeout, now)
        self._continue(now)

    def _is_prefetch_stale(self, now: Now) -> bool:
        """Whether another worker would get to the prefetched messages sooner."""
        # Deliveries that are on their way would overtake the released messages.
        if len(self._prefetched) <= self._free_slots or (self._credit and self._outbound.unanswered):
            return False
        oldest = self._prefetched[0]
        if self._options.prefetch is not None:
            return not oldest.may_start(now)
        # Counted in ticks, so that a short pause of the process releases nothing.
        return self._ticks - min(oldest.arrival_tick, self._started_tick) >= 2

    def _watch(self, attempt: Attempt, now: Now) -> None:
        if attempt.timeout_at <= now.micros:
            self._stop(attempt, "timeout", now)
        elif self._stop_at <= now.micros:
            self._stop(attempt, "shutdown", now)
        elif attempt.expires_at <= now.micros:
            self._stop(attempt, "lease_lost", now)
        if attempt.grace_ends_at <= now.micros:
            attempt.grace_ends_at = NEVER
            self._shell.log("abandoned" if attempt.stop_reason in ("timeout", "cancelled") else "ignores_stop", attempt)
            if attempt.stop_reason != "lease_lost":  # The broker accepts a late ack if nobody else has the job.
                attempt.is_abandoned = True
                self._abandoned += 1
                stack = self._shell.abandon(attempt)
                error = f"stopped ({attempt.stop_reason}): the handler ignored the stop signal, and was abandoned"
                self._fail(attempt, pb.Nack(error=error, stack_trace=stack, abandoned=True), len(stack.encode()), now)
        self._is_blocked |= attempt.state is State.STARTING and now.micros - attempt.started_at >= _LIVENESS
        is_due = attempt.extend_at <= now.micros or (attempt.progress_at <= now.micros and attempt.has_new_progress)
        if attempt.has_slot and is_due and not attempt.is_lost:
            self._outbound.extend(attempt)

    def _stop(self, attempt: Attempt, reason: StopReason, now: Now) -> None:
        if not attempt.has_begun:
            if reason == "lease_lost":
                self._shell.log("skipped", attempt)
            self._release(attempt)
        elif attempt.stop_reason in (None, "lease_lost") and attempt.stop_reason != reason:
            attempt.state, attempt.stop_reason, attempt.grace_ends_at = State.STOPPING, reason, now.micros + _GRACE
            self._shell.signal(attempt, reason)

    # Shutdown

    def shutdown(self, timeout: int, now: Now) -> None:
        """Starts no more jobs. Running ones get the stop signal after the timeout, which later calls can shorten."""
        self.is_draining = True
        self._stop_at = min(self._stop_at, now.micros + timeout)
        for attempt in list(self._slots):
            if not attempt.has_begun or self._stop_at <= now.micros:
                self._stop(attempt, "shutdown", now)
        self._continue(now)

    def _end_if_drained(self, now: Now) -> None:
        if not self.is_draining or self._slots or self.has_ended:
            return
        self._end_at = min(self._end_at, now.micros + _LAST_ANSWERS)
        if self._end_at <= now.micros or self._failure == "rejected":
            self._end()
        elif self._link is _Link.OPEN:
            if not self._settlements.unconfirmed:  # The broker then returns the messages that are on their way.
                self._link, self._end_at = _Link.CLOSING, min(self._end_at, now.micros + _LAST_STATUS)
                self._shell.half_close()
        elif self._link is not _Link.CLOSING and not self._settlements.awaiting_outcome():
            self._end()

    def _end(self) -> None:
        self._leave_stream(_Link.CLOSED)
        self.has_ended = True
        self._settlements.give_up()
        self._shell.end(self._failure)
