"""Consumes a queue with concurrent handlers."""

from __future__ import annotations

import logging
import math
import os
import socket
import threading
import time
from bisect import bisect
from collections import deque
from collections.abc import Iterator
from concurrent.futures import Future
from datetime import timedelta
from functools import partial
from itertools import accumulate
from typing import Any

from . import _arguments, _errors, _process, _runners, _telemetry
from ._backoff import Backoff
from ._handler import Outcome, label, log_fields, truncate
from ._job import Job, Permanent, StopReason, StopSignal, job_of
from ._nodes import Nodes
from ._prefetch import Prefetch
from ._proto import service_pb2
from ._runners import Done, Runner
from ._stream import FATAL_CODES, Stream

_LOG = logging.getLogger("vez")

_CLIENT = "vez-python/1.0.0-rc.1"

# Codes with which a subscription ends if a retry cannot succeed.
_FINAL = FATAL_CODES | {"INVALID_ARGUMENT", "FAILED_PRECONDITION"}

# Codes with which the broker asks to repeat an ack that has messages or a result.
_TEMPORARY = {"UNAVAILABLE", "RESOURCE_EXHAUSTED"}

# Statuses with which the broker refuses a lease.
_REFUSED = (service_pb2.SETTLE_STATUS_LEASE_LOST, service_pb2.SETTLE_STATUS_NOT_FOUND)

# How often the consumer looks for leases to extend and handlers to stop.
_LOOK_SECONDS = 0.2

# Maximum time between extensions. When a connection breaks, the broker ends its leases after 10 seconds, but it may
# notice this long after the client has extended them over a new connection.
_EXTEND_SECONDS = 5

# The range of a queue's visibility timeout.
_VISIBILITY_MS_MIN = 1_000
_VISIBILITY_MS_MAX = 43_200_000

# Minimum time between reports of a job's progress.
_PROGRESS_SECONDS = 1

# How long a consumer that stops waits for the last answers of the broker.
_END_SECONDS = 5

# How long a handler has to stop before its message is settled without it.
_GRACE_SECONDS = 5

# How often the consumer repeats the warning that its queue does not exist.
_REMIND_SECONDS = 60

# Acks and nacks in one request, and also extensions. Any broker accepts both together. A larger ack is sent alone.
_SETTLE_BYTES = 24 * 1024

# A consumer takes no more jobs while this many more settlements than it has handlers are unconfirmed.
_UNCONFIRMED_MAX = 1_000

# A stream is replaced if the broker confirms nothing within the client's timeout, but never sooner than this.
_STALL_SECONDS_MIN = 5

# The start of the year 9999, in seconds since 1970. A datetime cannot be much later.
_TIME_MAX = 253_370_764_800

_STATUSES = set(service_pb2.SettleStatus.values()) - {service_pb2.SETTLE_STATUS_UNSPECIFIED}

# More messages than this are rarely late at the same time.
_ACKED_MAX = 1_000


def _wall_ms() -> int:
    """Returns the wall clock, which, unlike the monotonic clock, advances while the machine is suspended."""
    return int(time.time() * 1000)


class _Attempt:
    """What the consumer knows about a job. Guarded by its lock, and out of reach of the handler."""

    done: Done  # Identifies the job to the runner while the handler runs.

    def __init__(self, delivery: service_pb2.Delivery, job: Job) -> None:
        self.id: str = delivery.message.id
        self.label = label(job)
        self.log_fields = log_fields(job)
        self._is_first_or_last = job.attempts == 0 or job.is_last_attempt
        self._error_prefix = f"[{job.type}] " if job.type else ""
        self._limits = job._limits
        self.signal = job._signal
        self._effects = job._effects
        self._progress = delivery.progress  # What the broker has, or was last sent.
        self._progress_at = 0.0
        self.outcome = Outcome("ack")
        self.stop_reason: StopReason | None = None  # The first one, except that any other replaces lease_lost.
        self.grace_ends_at = math.inf
        self.is_given_up = False  # Whether the message was settled while the handler still ran.
        self.settlement = ""  # "ack", "nack" or "release"; empty while the handler runs.
        self.verdict: dict[str, Any] = {}  # The field of the nack.
        self.times_sent = 0  # of the settlement
        self._is_timed = delivery.timed
        self.started_at = time.monotonic()
        self.is_pending = False  # Whether the job is accepted, but its handler has not been called.
        self.waiting: Job | None = None  # The job, while it waits for an extension to confirm its lease.
        self._report: dict[str, Any] = {}
        self.lease(delivery)

    def lease(self, delivery: service_pb2.Delivery) -> None:
        """Continues under the lease of a later delivery."""
        self.lease_id = delivery.lease_id
        stated_ms = delivery.visibility_timeout_ms or delivery.lease_ms
        self.visibility_ms = min(max(stated_ms, _VISIBILITY_MS_MIN), _VISIBILITY_MS_MAX)
        self.is_lost = False
        now_ms = _wall_ms()
        left_ms = delivery.client_deadline_ms - now_ms
        left_ms = min(left_ms, delivery.lease_ms) if left_ms <= self.visibility_ms else 0
        # If the connection breaks, the broker takes an unstarted message back before its deadline.
        self.start_by_ms = now_ms + left_ms - max(self.visibility_ms // 2, self.visibility_ms - _EXTEND_SECONDS * 1000)
        age_ms = min(self.visibility_ms - left_ms, self.visibility_ms // 2)
        self.confirmed(age_ms)
        self.extended(age_ms)

    def confirmed(self, age_ms: int = 0) -> None:
        self.expires_at = time.monotonic() + (self.visibility_ms - age_ms) / 1000

    def extended(self, age_ms: int = 0) -> None:
        # The other half of the lease is for delays.
        self.extend_at = time.monotonic() + min(self.visibility_ms / 2000, _EXTEND_SECONDS) - age_ms / 1000

    @property
    def may_start(self) -> bool:
        """Whether the lease is known to be valid. The upper bound detects a clock that was set back."""
        return self.stop_reason is None and 0 < self.start_by_ms - _wall_ms() <= self.visibility_ms

    def begin(self) -> None:
        self.started_at = time.monotonic()
        self.is_pending = False

    @property
    def timeout_at(self) -> float:
        return self._limits.called_at + self._limits.timeout

    @property
    def is_timeout_an_error(self) -> bool:
        """Whether the job has timed out in an attempt whose failure is logged as an error."""
        return self.stop_reason == "timeout" and (self._is_first_or_last or self._limits.is_last_of_type)

    @property
    def publishes(self) -> bool:
        return self.outcome._done is not None and bool(self.outcome._done.publish)

    def drop_verdict(self) -> None:
        """Turns the nack into an ordinary failure."""
        is_final = self._limits.is_last_of_type and "permanent" not in self.verdict
        self.verdict = {"permanent": service_pb2.Permanent()} if is_final else {}

    @property
    def has_new_progress(self) -> bool:
        return self._effects.keeps_result and self._effects.progress != self._progress and not self.is_lost

    def is_extension_due(self, now: float) -> bool:
        if self.settlement:
            return self._owes_progress
        return not self.is_lost and (self.extend_at <= now or (self._progress_at <= now and self.has_new_progress))

    def extension(self) -> service_pb2.Extend:
        self.extended()
        self._owes_progress = False
        extension = service_pb2.Extend(lease_id=self.lease_id, duration_ms=self.visibility_ms)
        if self._effects.keeps_result and self._effects.progress:  # Also if unchanged: an extension can get lost.
            extension.progress = self._progress = self._effects.progress
            self._progress_at = time.monotonic() + _PROGRESS_SECONDS
        return extension

    def settle(self, outcome: Outcome) -> None:
        self.outcome = Outcome(outcome.verdict, used=outcome.used, _done=outcome._done)
        # The next attempt needs the last progress, so an extension goes before the nack.
        self._owes_progress = outcome.verdict != "ack" and self.has_new_progress
        self._report = {"used": outcome.used}
        if self._is_timed:
            self._report["worked_ms"] = int(1000 * (time.monotonic() - self.started_at)) + 1
        if outcome.verdict == "ack":
            self.settlement = "ack"
        elif self.is_pending or self.stop_reason in ("shutdown", "lease_lost"):  # The failure is not the job's fault.
            self.settlement = "release"
        else:
            self.settlement = "nack"
            text = outcome._text or f"stopped ({self.stop_reason or 'interrupted'})"
            self._report["error"] = truncate(self._error_prefix + text)
            self._report["stack_trace"] = outcome._stack
            millis = outcome.duration // timedelta(milliseconds=1)
            if outcome.verdict == "permanent" or (self._limits.is_last_of_type and outcome._uses_attempt):
                self.verdict = {"permanent": service_pb2.Permanent()}
            elif outcome.verdict == "retry_after":
                self.verdict = {"retry_after": {"delay_ms": millis, "minimum": outcome.is_minimum}}
            elif outcome.verdict == "snooze":
                self.verdict = {"snooze": {"delay_ms": millis}}
            elif outcome.verdict == "pause":
                self.verdict = {"pause": {"duration_ms": millis, "limit": outcome.limit, "minimum": outcome.is_minimum}}
        self.size = 64 + len(f"{self._report}{self.verdict}".encode())  # An upper bound for the settlement.
        if outcome._done is not None:
            self.size += outcome._done.ByteSize()

    def report(self) -> dict[str, Any]:
        """Returns the fields of the ack or nack."""
        return {"lease_id": self.lease_id, **self._report, **self.verdict}

    def ack(self) -> service_pb2.Done:
        done = service_pb2.Done(**self.report())
        if self.outcome._done is not None:
            done.MergeFrom(self.outcome._done)
        return done


class Consumer:
    """A running consumer of one queue, created by :meth:`vez.Client.consume`.

    The broker gets credit for the free handlers and, while jobs are short, for about 10 ms of further work.
    """

    def __init__(
        self,
        nodes: Nodes,
        queue: str,
        runner: Runner,
        concurrency: int,
        timeout: float,
        shutdown_timeout: float,
        name: str,
    ) -> None:
        name = name or f"{socket.gethostname()}:{os.getpid()}"
        self._worker = service_pb2.WorkerInfo(name=name, concurrency=concurrency, client=_CLIENT)
        self._nodes = nodes
        self._queue = queue
        self._runner = runner
        self._concurrency = concurrency
        self._timeout = timeout
        self._shutdown_timeout = shutdown_timeout
        self._ended: Future[None] = Future()
        self._ended.set_running_or_notify_cancel()  # Now a task that waits for it cannot cancel it.
        self._lock = threading.RLock()  # Reentrant, because a signal handler may call stop().
        self._news = threading.Condition(self._lock)  # for the next request
        # All fields below are guarded by the lock.
        self._stream: Stream[service_pb2.SubscribeResponse] | None = None
        self._stream_number = 0
        self._stalled_seconds = 0.0  # Counted in timer ticks, so that a frozen process does not count.
        self._credit = 0  # Messages that the broker may still send over the stream.
        self._prefetch = Prefetch()
        self._running: dict[str, _Attempt] = {}  # By message ID, until it is acked, or the broker confirms its return.
        self._started: _Attempt | None = None  # The last one, until the broker knows.
        self._acked: dict[str, Outcome] = {}  # By message ID, if the ack is not confirmed, or came too late.
        self._request_bytes_max = _SETTLE_BYTES  # Until the broker has stated its limit.
        self._settled: list[_Attempt] = []  # To settle with the next request.
        self._failed: list[_Attempt] = []  # To settle again soon.
        self._unwanted: list[bytes] = []  # Leases to release, of messages that will not start here.
        # For each request, its settlements in the order of their results: the attempt, and for an extension its lease
        # and when it was sent.
        self._unanswered: deque[list[tuple[_Attempt, tuple[bytes, int] | None]]] = deque()
        self._sent: deque[tuple[float, list[bytes]]] = deque()  # When each was sent, and its unwanted leases.
        self._unreleased: list[bytes] = []  # Unwanted leases to release again soon.
        self._stop_at = math.inf  # When running handlers get the stop signal.
        self._end_at = math.inf  # When settlements that are not answered are given up.
        self._ignoring = 0  # Handlers that still run although their messages are settled. They keep their slots.

    def _start(self) -> None:
        _process.stop_consumers.add(self._stop_at_exit)
        _process.await_consumers.add(self._join)
        try:
            self._runner.open(f"vez-{self._queue}", self._concurrency)
            for each in (self._look, self._consume):
                threading.Thread(target=each, name=f"vez-{self._queue}{each.__name__}", daemon=True).start()
        except RuntimeError as error:  # The system has no more threads.
            self._end(error)
            raise

    def stop(self, timeout: float | timedelta | None = None) -> None:
        """Starts no further jobs, and returns at once. A handler may call it.

        Running jobs have `timeout` seconds to finish, by default the client's ``shutdown_timeout``. After that, they
        get the stop signal, and the messages of those that give up return to the queue. Another call can only shorten
        the time.
        """
        seconds = self._shutdown_timeout if timeout is None else _arguments.seconds("timeout", timeout)
        if not _process.is_forked():
            with self._lock:
                self._stop_at = min(self._stop_at, time.monotonic() + seconds)
                self._news.notify_all()

    def wait(self) -> None:
        """Waits until the consumer has ended.

        Raises VezError if the broker has rejected the subscription, for example because the API key was revoked.
        """
        self._before_waiting()
        self._ended.result()

    def _before_waiting(self) -> None:
        _process.reject_fork()
        if self._is_in_handler:
            raise RuntimeError("A handler cannot wait for its own consumer, which waits for the handler. Use stop().")

    @property
    def _is_in_handler(self) -> bool:
        return _runners.current.get() is self._runner

    @property
    def _is_stopping(self) -> bool:
        return self._stop_at < math.inf

    def _join(self) -> None:
        self._ended.exception()

    def _stop_at_exit(self) -> None:
        if not self._is_stopping:
            _LOG.warning(
                "Queue %s: the worker is stopping because the program is exiting. Call run() to keep it running.",
                self._queue,
            )
            self.stop()

    # Handlers

    def _run(self, attempt: _Attempt, job: Job) -> None:
        self._runner.start(job, partial(self._admit, attempt, job), attempt.done)

    def _admit(self, attempt: _Attempt, job: Job) -> bool:
        """Returns whether the runner may call the handler now. If not, the job waits for an extension."""
        if attempt.may_start:  # Without the lock: a stop signal that races with this reaches the handler.
            attempt.begin()
            return True
        with self._lock:
            if attempt.is_given_up:
                self._ignoring -= 1
            else:
                attempt.waiting = job
                attempt.extend_at = 0
                attempt.confirmed()  # The broker gets one visibility timeout to answer.
                self._resume(attempt)
            self._news.notify_all()
        return False

    def _resume(self, attempt: _Attempt) -> None:
        """Starts a waiting job once its lease is confirmed, or releases its message if it cannot start."""
        if (job := attempt.waiting) is None:
            return
        if attempt.stop_reason or self._is_stopping:
            attempt.waiting = None
            self._settle(attempt, Outcome("retry"))
        elif attempt.may_start:
            attempt.waiting = None
            self._run(attempt, job)

    def _finish(self, attempt: _Attempt, outcome: Outcome) -> None:
        with self._lock:
            if attempt.is_given_up:
                self._ignoring -= 1
                self._news.notify_all()
                return
            self._settle(attempt, outcome)
            if outcome.verdict == "ack" and self._runner.prefetches:
                now = time.monotonic()
                self._prefetch.succeeded(now - attempt.started_at, now)
        if attempt.stop_reason == "cancelled" and attempt.publishes:
            return  # The broker's answer is logged.
        if outcome.verdict == "ack" and attempt.stop_reason:
            _LOG.warning(
                "Queue %s: the handler of message %s returned after the stop signal (%s), so the job counts as "
                "done. To abort a job, raise an exception.",
                self._queue,
                attempt.label,
                attempt.stop_reason,
            )

    def _signal(self, attempt: _Attempt, reason: StopReason) -> None:
        """Signals a handler to stop."""
        if not attempt.settlement and attempt.stop_reason in (None, "lease_lost") and attempt.stop_reason != reason:
            attempt.stop_reason = attempt.signal.reason = reason
            attempt.grace_ends_at = time.monotonic() + _GRACE_SECONDS
            attempt.signal.set()
            self._runner.interrupt(attempt.done)

    def _watch(self, attempt: _Attempt, now: float) -> None:
        """Stops a handler whose time is up, and settles the message of one that ignores its stop signal."""
        if attempt.timeout_at <= now:
            self._signal(attempt, "timeout")
        elif self._stop_at <= now:
            self._signal(attempt, "shutdown")
        elif attempt.expires_at <= now:
            self._signal(attempt, "lease_lost")
        self._resume(attempt)
        if attempt.grace_ends_at <= now and not attempt.settlement:
            attempt.grace_ends_at = math.inf
            error = TimeoutError("the job has timed out") if attempt.is_timeout_an_error else None
            if error:
                _telemetry.report_error(error, attempt.log_fields)
            _LOG.log(
                logging.ERROR if error else logging.WARNING,
                "Queue %s: the handler of message %s ignores the stop signal (%s) and may overlap with the next "
                "delivery. Call job.check_stop() regularly.",
                self._queue,
                attempt.label,
                attempt.stop_reason,
                exc_info=error,
                extra=attempt.log_fields,
            )
            if attempt.stop_reason != "lease_lost":  # The broker accepts a late ack if nobody else has the job.
                attempt.is_given_up = True
                self._ignoring += 1
                text = f"stopped ({attempt.stop_reason}): the handler ignored the stop signal"
                self._settle(attempt, Outcome("retry", _text=text))

    def _settle(self, attempt: _Attempt, outcome: Outcome) -> None:
        attempt.settle(outcome)
        if attempt.is_pending and attempt.stop_reason == "lease_lost":
            _LOG.warning(
                "Queue %s: skipped message %s because its lease could not be confirmed before the job started.",
                self._queue,
                attempt.label,
            )
        if outcome._done is not None and attempt.size > self._request_bytes_max:  # The broker would end the stream.
            limit = f"{self._request_bytes_max} bytes (server.max_message_bytes)"
            return self._reject(attempt, f"the total size must be at most {limit}, but is {attempt.size}")
        if attempt.settlement == "ack":
            self._running.pop(attempt.id, None)
            self._acked[attempt.id] = attempt.outcome
            if len(self._acked) > _ACKED_MAX + self._concurrency:
                del self._acked[next(iter(self._acked))]
        self._settled.append(attempt)
        self._news.notify_all()

    def _reject(self, attempt: _Attempt, why: object) -> None:
        """Dead-letters a job whose ack cannot be applied, because a retry would repeat its work."""
        text = f"cannot publish the job's messages or store its result: {why}"
        error, fields = Permanent(text), attempt.log_fields
        _telemetry.report_error(error, fields)
        _LOG.error("Queue %s: message %s failed: %s", self._queue, attempt.label, text, exc_info=error, extra=fields)
        self._acked.pop(attempt.id, None)
        self._running.setdefault(attempt.id, attempt)
        attempt.times_sent = 0
        attempt.stop_reason = None  # The handler has finished, so even a shutdown must not release the message.
        self._settle(attempt, Outcome("permanent", used=attempt.outcome.used, _text=text))

    @property
    def _free_slots(self) -> int:
        return self._concurrency - len(self._running) - self._ignoring

    def _busy(self) -> list[_Attempt]:
        """Returns the attempts whose handler is running."""
        return [each for each in self._running.values() if not each.settlement]

    # Requests

    def _requests(self, stream_number: int) -> Iterator[service_pb2.SubscribeRequest]:
        """Yields the requests of a stream. Its end half-closes the stream: messages that were not settled return.

        gRPC asks for the next request when the last one is sent. So what happens meanwhile goes out together.
        """
        yield service_pb2.SubscribeRequest(open=service_pb2.SubscribeOpen(queue=self._queue, worker=self._worker))
        while True:
            with self._lock:
                while self._stream_number == stream_number and not (request := self._next_request()).ByteSize():
                    if self._is_stopping and not self._running:
                        return
                    self._news.wait()
                if self._stream_number != stream_number:
                    return
            request.client_time_ms = _wall_ms()
            yield request

    def _use_prefetched(self) -> None:
        """Gives prefetched messages to the free handlers, and releases the others if they would wait for long.

        Only a request does this, so that it reports their start, and settles the jobs before them.
        """
        while self._prefetch and self._free_slots > 0 and not self._is_stopping:
            self._deliver(self._prefetch.take())
        # Deliveries that are on their way would overtake the released messages.
        is_quiet = not self._credit or not self._unanswered
        if self._is_stopping or (is_quiet and self._prefetch.is_stale):
            self._unwanted += self._prefetch.remove()

    def _next_request(self) -> service_pb2.SubscribeRequest:
        """Returns a request with all that the broker must know now. It is empty if there is nothing."""
        self._use_prefetched()
        now = time.monotonic()
        count = max(1, bisect(list(accumulate(each.size for each in self._settled)), _SETTLE_BYTES))
        settled, due, extensions, size = [], [], [], 0
        is_alone = self._settled and self._settled[0].size > _SETTLE_BYTES
        for each in self._settled[:count] + ([] if is_alone else self._busy()):
            if not each.is_extension_due(now):
                settled += [each] if each.settlement else []
            elif size < _SETTLE_BYTES:
                due.append(each)
                extensions.append(each.extension())
                size += extensions[-1].ByteSize()
        sent = set(settled)
        self._settled = [each for each in self._settled if each not in sent]
        nacked, acked, released = (
            [each for each in settled if each.settlement == kind] for kind in ("nack", "ack", "release")
        )
        request = service_pb2.SubscribeRequest()
        if settled or due or self._unwanted:
            # The broker answers in this order.
            request.settle.nacks.extend(service_pb2.Nack(**each.report()) for each in nacked)
            request.settle.extends.extend(extensions)
            request.settle.done.extend(each.ack() for each in acked)
            request.settle.releases.extend([each.lease_id for each in released] + self._unwanted)
            sent_ms = _wall_ms()
            self._sent.append((now, self._unwanted))
            self._unanswered.append(
                [(each, None if each in sent else (each.lease_id, sent_ms)) for each in nacked + due + acked + released]
            )
            self._unwanted = []
            for each in settled:
                each.times_sent += 1
        if self._started:
            # If the process now crashes, only the messages that were started count as failed attempts.
            request.started = self._started.lease_id
            self._started = None
        unconfirmed = sum(map(len, self._unanswered)) + len(self._failed) + len(self._settled)
        if not self._is_stopping and unconfirmed < _UNCONFIRMED_MAX + 2 * self._concurrency:
            request.credit = max(0, self._free_slots + self._prefetch.wanted(now) - len(self._prefetch) - self._credit)
            self._credit += request.credit
        return request

    # Responses

    def _violation(self, response: service_pb2.SubscribeResponse) -> str | None:
        """Returns how a response breaks the protocol."""
        if len(response.settled) > len(self._unanswered) or not all(
            each.HasField("failure") or (len(each.results) >= len(sent) and _STATUSES.issuperset(each.results))
            for each, sent in zip(response.settled, self._unanswered)
        ):
            return "results that do not match the settlements"
        if len(response.deliveries) > self._credit:
            return "more deliveries than requested"
        for each in response.deliveries:
            at = each.message.timestamps.published_at
            if not (each.lease_id and each.message.id and 0 <= at.seconds < _TIME_MAX and 0 <= at.nanos < 1e9):
                return "an incomplete delivery"
        return None

    def _receive(self, response: service_pb2.SubscribeResponse) -> None:
        failed_before, has_paused = len(self._failed), False
        is_ahead = len(self._prefetch) > self._free_slots
        for settled in response.settled:
            sent_at, unwanted = self._sent.popleft()
            self._prefetch.answered(time.monotonic() - sent_at)
            failures = [settled.failure, *(each.failure for each in settled.failures)] if unwanted else []
            if any(_errors.is_transient(_errors.of_failure(each)) for each in failures):
                self._unreleased += unwanted  # A retry is harmless, because it names the lease.
            for index, (attempt, extended) in enumerate(self._unanswered.popleft()):
                status = service_pb2.SETTLE_STATUS_FAILED if settled.HasField("failure") else settled.results[index]
                if extended is None:
                    has_paused |= "pause" in attempt.verdict
                    failure = next((each.failure for each in settled.failures if each.index == index), settled.failure)
                    self._answered(attempt, status, failure)
                elif extended[0] == attempt.lease_id and not attempt.settlement:
                    self._extension_answered(attempt, status, sent_ms=extended[1])
        if response.settled and len(self._failed) == failed_before:
            self._stalled_seconds = 0
        if has_paused and is_ahead:
            self._unwanted += self._prefetch.remove()  # The pause may apply to them.
        for delivery in response.deliveries:
            self._credit -= 1
            before = self._running.get(delivery.message.id)
            if (before and not before.settlement) or delivery.message.id in self._acked:
                self._deliver(delivery)  # It needs no handler.
            else:
                self._prefetch.add(delivery)
        if stopped := set(response.stopped):
            self._unwanted += self._prefetch.remove(stopped)
            for attempt in self._busy():
                if attempt.lease_id in stopped:
                    self._signal(attempt, "cancelled")
                    self._resume(attempt)
        self._news.notify_all()

    def _deliver(self, delivery: service_pb2.Delivery) -> None:
        job = job_of(delivery, StopSignal())
        attempt = _Attempt(delivery, job)
        before = self._running.get(attempt.id)
        if attempt.id in self._acked:
            done = Outcome("ack", _done=self._acked[attempt.id]._done)
            self._settle(attempt, done)  # The work was done, but took longer than its lease.
        elif before and not before.settlement:
            self._lost(before)
            before.lease(delivery)  # The handler continues under the new lease.
            self._started = before
        else:
            self._running[attempt.id] = attempt
            self._started = attempt
            attempt.done = partial(self._finish, attempt)
            attempt.is_pending = True
            self._run(attempt, job)

    def _extension_answered(self, attempt: _Attempt, status: int, sent_ms: int) -> None:
        if status in _REFUSED:
            self._lost(attempt)
            self._signal(attempt, "lease_lost")
        elif status != service_pb2.SETTLE_STATUS_FAILED:
            attempt.confirmed()
            if status == service_pb2.SETTLE_STATUS_CANCELLED:
                self._signal(attempt, "cancelled")
            elif status == service_pb2.SETTLE_STATUS_SETTLED:
                attempt.start_by_ms = sent_ms + attempt.visibility_ms  # The answer may have waited unread, too.
        self._resume(attempt)

    def _answered(self, attempt: _Attempt, status: int, failure: service_pb2.Failure) -> None:
        """Handles the result of an ack, a nack or a release."""
        if status == service_pb2.SETTLE_STATUS_FAILED:
            error = _errors.of_failure(failure)
            if _errors.is_transient(error) or (attempt.outcome._done is not None and error.code in _TEMPORARY):
                self._failed.append(attempt)  # A retry is harmless, because it names the lease.
                return
            if attempt.outcome._done is not None:
                return self._reject(attempt, error)
            if attempt.verdict:
                _LOG.warning(
                    "Queue %s: the verdict for message %s is invalid, so this is an ordinary failure: %s",
                    self._queue,
                    attempt.label,
                    error,
                )
                attempt.drop_verdict()
                self._settled.append(attempt)
                return
            _LOG.warning(
                "Queue %s: cannot settle message %s, so it may run again: %s", self._queue, attempt.label, error
            )
        elif status == service_pb2.SETTLE_STATUS_CANCELLED and attempt.publishes:
            _LOG.warning(
                "Queue %s: job %s was cancelled, so its messages were not published.", self._queue, attempt.label
            )
        elif status in _REFUSED and (attempt.times_sent == 1 or attempt.expires_at <= time.monotonic()):
            self._lost(attempt)
        elif status == service_pb2.SETTLE_STATUS_LEASE_LOST and attempt.settlement == "ack":
            self._lost(attempt)  # Other repetitions are also refused if the first one was applied.
        if attempt.settlement == "ack":
            if status != service_pb2.SETTLE_STATUS_LEASE_LOST:
                self._acked.pop(attempt.id, None)
        elif self._running.get(attempt.id) is attempt:
            # Only now, so that a consumer whose handler fails does not get messages faster than the on_failure script
            # of the queue runs.
            del self._running[attempt.id]

    def _lost(self, attempt: _Attempt) -> None:
        if attempt.is_pending:
            self._signal(attempt, "lease_lost")
        elif not attempt.is_lost:
            attempt.is_lost = True
            _LOG.warning(
                "Queue %s: lost the lease of message %s, so the job may run twice. If this process was paused, cut off "
                "from the broker, or in a call that holds the GIL, raise the queue's visibility timeout.",
                self._queue,
                attempt.label,
            )

    # Streams

    def _look(self) -> None:
        """Looks regularly for leases to extend, handlers to stop, and settlements to repeat or to give up."""
        while not self._ended.done():
            time.sleep(_LOOK_SECONDS)
            with self._lock:
                self._stalled_seconds = self._stalled_seconds + _LOOK_SECONDS if self._unanswered or self._failed else 0
                if self._stalled_seconds >= max(self._timeout, _STALL_SECONDS_MIN):
                    self._reconnect(
                        f"the broker has not responded to acks or lease extensions for {self._stalled_seconds:.0f} s"
                    )
                self._prefetch.tick()
                self._settled += self._failed
                self._unwanted += self._unreleased
                self._failed, self._unreleased = [], []
                if self._runner.has_ended:
                    if not self._is_stopping:
                        _LOG.warning("Queue %s: the worker stopped because its event loop is closed.", self._queue)
                    self.stop(0)
                now = time.monotonic()
                for each in self._busy():
                    self._watch(each, now)
                if self._is_stopping and not self._busy():
                    self._end_at = min(self._end_at, now + _END_SECONDS)
                if self._stream and self._end_at <= now:
                    self._stream.cancel()
                self._news.notify_all()

    def _reconnect(self, why: object) -> None:
        _LOG.warning("Queue %s: reconnecting because %s", self._queue, why)
        self._stalled_seconds = 0
        if self._stream:
            self._stream.cancel()

    def _unconfirmed(self) -> list[_Attempt]:
        """Returns the attempts whose settlement the broker has not confirmed."""
        sent = [attempt for request in self._unanswered for attempt, extended in request if extended is None]
        return sent + self._failed + self._settled

    def _is_over(self) -> bool:
        with self._lock:
            return self._is_stopping and not self._busy() and (not self._settled or self._end_at <= time.monotonic())

    def _consume(self) -> None:
        failure = None
        try:
            self._subscribe_until_over()
        except Exception as error:
            failure = error
            _LOG.error("Queue %s: the worker stopped and will take no more jobs: %s", self._queue, error)
            self.stop()
        with self._lock:
            self._leave_stream()
            self._news.wait_for(lambda: not self._busy())
            if unconfirmed := self._unconfirmed():
                _LOG.warning(
                    "Queue %s: the broker did not confirm the outcome of these jobs, so they may run again: %s",
                    self._queue,
                    ", ".join(each.id for each in unconfirmed),
                )
        self._end(failure)

    def _subscribe_until_over(self) -> None:
        """Opens one stream after the other. Raises VezError if the broker rejects the subscription for good."""
        backoff = Backoff()
        remind_at = 0.0
        while not self._is_over():
            with self._lock:
                stream = self._stream = self._nodes.subscribe(self._requests(self._stream_number))
            self._request_bytes_max = stream.bytes_max() or self._request_bytes_max
            while response := stream.receive():
                remind_at = 0
                with self._lock:
                    if violation := self._violation(response):
                        self._reconnect(_errors.invalid_response(violation))
                        break
                    self._receive(response)
            error = stream.error()
            with self._lock:
                self._leave_stream()
            if self._is_over():
                return
            if error.code in _FINAL:
                raise error
            delay = backoff.next()
            if error.code != "NOT_FOUND":
                self._nodes.fail_over(stream.node)
                if backoff.just_reached_max:
                    _LOG.warning("Queue %s: cannot receive messages, retrying: %s", self._queue, error)
            elif remind_at <= time.monotonic():
                remind_at = time.monotonic() + _REMIND_SECONDS
                _LOG.warning("Queue %s does not exist. The worker will start once the queue is declared.", self._queue)
            time.sleep(delay)

    def _leave_stream(self) -> None:
        """Lets the next stream begin with what the broker must know to keep the messages of this consumer."""
        if self._stream:
            self._stream.cancel()
        self._stream = None
        self._stream_number += 1
        self._news.notify_all()
        self._credit = 0
        self._settled = self._unconfirmed()
        self._failed = []
        self._unanswered.clear()
        # After a leader change, these would stay leased. This stream may not have reached the new leader.
        self._unwanted += [lease_id for _, unwanted in self._sent for lease_id in unwanted] + self._prefetch.remove()
        self._sent.clear()
        for each in self._busy():
            each.extend_at = 0
            self._started = each

    def _end(self, failure: Exception | None) -> None:
        self._runner.close()
        _process.stop_consumers.discard(self._stop_at_exit)
        _process.await_consumers.discard(self._join)
        if failure:
            self._ended.set_exception(failure)
        else:
            self._ended.set_result(None)
