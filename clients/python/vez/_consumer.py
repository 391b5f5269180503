"""The shell around the worker state machine: its stream, its timer and its threads."""

from __future__ import annotations

import logging
import os
import random
import socket
import threading
from collections.abc import Iterator
from concurrent.futures import Future
from contextlib import suppress
from datetime import timedelta

from . import _arguments, _child, _errors, _liveness, _notices, _process, _real_time, _runners
from ._actions import Failure, Notice, OutcomeKind
from ._attempt import NEVER, SECOND, Attempt, Now, State, StopReason
from ._errors import VezError
from ._execution import Execution
from ._handler import HandlerResult
from ._job_type import single_attempt_types
from ._nodes import Nodes
from ._outcomes import Outcome, OutcomeHook, Reporter
from ._proto import service_pb2
from ._runners import Runner
from ._state_machine import TICK, Options, WorkerStateMachine
from ._stream import Stream

_LOG = logging.getLogger("vez")

_CLIENT = "vez-python/1.0.0-rc.1"

# What a request needs beside a large ack, such as the report of a start.
_REQUEST_OVERHEAD_BYTES = 64

# How long a request may wait for the acks of further short jobs.
_LINGER_SECONDS = 0.002


def _clock() -> Now:
    return Now(_real_time.monotonic_ns() // 1_000, int(_real_time.wall() * 1_000))


def _micros(seconds: float) -> int:
    return int(min(seconds * SECOND, NEVER))


class Consumer:
    """A running consumer of one queue, created by :meth:`vez.Client.consume`.

    The broker gets credit for the free handlers and, while jobs are short, for about 10 ms of further work.
    """

    def __init__(self, shell: Shell) -> None:
        self._shell = shell

    def stop(self, timeout: float | timedelta | None = None) -> None:
        """Starts no further jobs, and returns at once. A handler may call it.

        Running jobs have `timeout` seconds to finish, by default the client's ``shutdown_timeout``. After that, they
        get the stop signal, and the messages of those that give up return to the queue. Another call can only shorten
        the time.
        """
        self._shell.stop(None if timeout is None else _arguments.seconds("timeout", timeout))

    def wait(self) -> None:
        """Waits until the consumer has ended.

        Raises VezError if the broker has rejected the subscription, for example because the API key was revoked, or if
        too many handlers hang (reason ``HANDLERS_HUNG``).
        """
        self._shell.check_may_wait()
        self._shell.ended.result()


class Shell:
    """Passes events to the state machine, and executes its actions."""

    def __init__(
        self,
        nodes: Nodes,
        queue: str,
        runner: Runner,
        hook: OutcomeHook | None,
        concurrency: int,
        timeout: float,
        shutdown_timeout: float,
        name: str,
    ) -> None:
        name = name or f"{socket.gethostname()}:{os.getpid()}"
        worker = service_pb2.WorkerInfo(name=name, concurrency=concurrency, client=_CLIENT)
        self._open = service_pb2.SubscribeRequest(open=service_pb2.SubscribeOpen(queue=queue, worker=worker))
        self._nodes = nodes
        self._queue = queue
        self._runner = runner
        self._reporter = Reporter(runner, hook)
        self._options = Options(concurrency, _micros(timeout), _micros(shutdown_timeout), runner.prefetch)
        self.ended: Future[None] = Future()
        self.ended.set_running_or_notify_cancel()  # Now a task that waits for it cannot cancel it.
        self._has_ended = threading.Event()
        self._lock = threading.RLock()  # Reentrant, because a signal handler may call stop().
        self._news = threading.Condition(self._lock)  # For the next request.
        # All fields below are guarded by the lock.
        self._machine = WorkerStateMachine(self, self._options, _clock())
        self._stop_timeout: int | None = None  # Until the state machine knows.
        self.is_stopping = False
        self._stream: Stream[service_pb2.SubscribeResponse] | None = None
        self._stream_number = 0  # Raising it ends the requests of a stream.
        self._connect_delay: float | None = 0
        self._is_half_closed = False
        self._last_error = VezError("UNAVAILABLE", "the consumer has ended")
        self._delayed_starts: list[Attempt] = []  # They wait for their report to be sent, or for a slow hook.
        self._is_writing = self._is_lingering = False
        self._failure: Exception | None = None

    def launch(self) -> None:
        _liveness.watch(self.health)
        if _child.current:
            _child.current.add(self)
        _process.stop_consumers.add(self._stop_at_exit)
        _process.await_consumers.add(self.join)
        try:
            name = f"vez-{self._queue}"
            self._runner.open(name, self._options.concurrency)
            self._reporter.open(f"{name}-outcomes", self._options.concurrency)
            for each in (self._keep_connected, self._keep_ticking):
                threading.Thread(target=each, name=f"{name}{each.__name__}", daemon=True).start()
        except RuntimeError:  # The system has no more threads.
            with self._lock:
                self._machine.shutdown(0, _clock())
            self._finish()
            raise

    def stop(self, seconds: float | None = None) -> None:
        """Only leaves a note for the next event, because a signal handler may call it in the middle of another."""
        timeout = self._options.shutdown_timeout if seconds is None else _micros(seconds)
        if not _process.is_forked():
            with self._lock:
                self.is_stopping = True
                self._stop_timeout = timeout if self._stop_timeout is None else min(self._stop_timeout, timeout)
                self._news.notify_all()

    def health(self) -> Exception | None:
        """Returns why the consumer is unhealthy. Takes no lock, which a stuck thread might hold."""
        if self._failure or self._machine.is_healthy(_clock()):
            return self._failure
        text = f"Queue {self._queue}: the worker has been blocked for 30 seconds. Restart this process"
        return VezError("ABORTED", text, "WORKER_STALLED")

    def close(self) -> None:
        """A rejection no longer stops the heartbeat once its client is closed. Hung handlers still do."""
        if getattr(self._failure, "reason", "") != "HANDLERS_HUNG":
            _liveness.forget(self.health)

    def check_may_wait(self) -> None:
        _process.reject_fork()
        if self.is_in_handler:
            raise RuntimeError("A handler cannot wait for its own consumer, which waits for the handler. Use stop().")

    @property
    def is_in_handler(self) -> bool:
        return _runners.current.get() is self._runner

    def join(self) -> None:
        self.ended.exception()

    def _stop_at_exit(self) -> None:
        if not self.is_stopping:
            _LOG.warning(
                "Queue %s: the worker is stopping because the program is exiting. Call run() to keep it running.",
                self._queue,
            )
            self.stop()

    # Events

    def _now(self) -> Now:
        """Begins an event. The caller holds the lock."""
        now = _clock()
        if self._stop_timeout is not None:
            timeout, self._stop_timeout = self._stop_timeout, None
            self._machine.shutdown(timeout, now)
        if _child.current and _child.current.is_retiring and not self._machine.is_draining:
            self.is_stopping = True
            self._machine.shutdown(NEVER, now)
        return now

    def begin(self, attempt: Attempt) -> bool:
        with self._lock:
            if not (may_begin := self._machine.begin(attempt, self._now())):
                self._news.notify_all()
            elif _child.current:
                _child.current.job_begins()
            return may_begin

    def limit(self, attempt: Attempt, timeout_ms: int, is_last_attempt: bool, backoff_ms: int | None) -> None:
        with self._lock:
            self._machine.limit(attempt, timeout_ms, is_last_attempt, backoff_ms)

    def progress(self, attempt: Attempt, value: bytes) -> None:
        with self._lock:
            self._machine.progress(attempt, value)

    def returned(self, attempt: Attempt, result: HandlerResult) -> None:
        settlement = result._settlement()
        size = settlement.ByteSize() + (_REQUEST_OVERHEAD_BYTES if result._done else 0)
        if _child.current:
            _child.current.job_ended(result.error)
        with self._lock:
            self._machine.returned(attempt, settlement, size, self._now())
            self._notify()

    def _notify(self) -> None:
        """Wakes the thread that sends requests, unless it is lingering and may continue to."""
        if not (self._is_lingering and self._machine.may_linger):
            self._news.notify_all()

    def _keep_ticking(self) -> None:
        while not self._machine.has_ended:
            self._has_ended.wait(TICK / SECOND)
            if self._runner.has_ended:
                if not self.is_stopping:
                    _LOG.warning("Queue %s: the worker stopped because its event loop is closed.", self._queue)
                self.stop(0)
            for execution in self._runner.starved():
                execution.snooze_after_starvation()
            with self._lock:
                self._machine.tick(self._now())
                self._resume_starts()
                self._news.notify_all()
        self._finish()

    def _finish(self) -> None:
        self._reporter.close(self._options.timeout / SECOND)
        self._runner.close()
        _process.stop_consumers.discard(self._stop_at_exit)
        _process.await_consumers.discard(self.join)
        if self._failure:
            self.ended.set_exception(self._failure)
        else:
            _liveness.forget(self.health)
            self.ended.set_result(None)

    def _keep_connected(self) -> None:
        while self._connect_delay is not None and not self._has_ended.wait(self._connect_delay):
            self._connect_delay = None
            try:
                error = self._receive()
            except Exception as failure:  # A bug. Rather than hang, the worker ends as if it had been rejected.
                error = VezError("FAILED_PRECONDITION", f"the client failed: {failure!r}")
                error.__cause__ = failure
            with self._lock:
                self.disconnect()
                self._stream, self._last_error = None, error
                self._machine.closed(_errors.code_number(error), str(error), self._now())

    def _receive(self) -> VezError:
        """Opens a stream, and returns why it has ended."""
        with self._lock:
            if self._machine.has_ended:
                return self._last_error
            stream = self._stream = self._nodes.subscribe(self._requests(self._stream_number))
        if bytes_max := stream.bytes_max():
            with self._lock:
                self._machine.opened(bytes_max)
                self._news.notify_all()
        while response := stream.receive():
            with self._lock:
                self._machine.response(response, self._now())
                self._notify()
        error = stream.error()
        if error.code != "NOT_FOUND" and not self._is_half_closed:
            self._nodes.fail_over(stream.node)
        return error

    def _requests(self, stream_number: int) -> Iterator[service_pb2.SubscribeRequest]:
        """Yields the requests of a stream, and half-closes it by ending.

        gRPC asks for the next request when the last one is sent. So what happens meanwhile goes out together.
        """
        request: service_pb2.SubscribeRequest | None = self._open
        while request is not None:
            yield request
            request = None
            with self._lock:
                self._resume_starts()
                self._linger()
                while self._stream_number == stream_number and (request := self._next_request()) is None:
                    if self._stream_number == stream_number:
                        self._news.wait()
                        self._linger()

    def _linger(self) -> None:
        """Collects the acks of short jobs, because a request costs more than several such jobs."""
        if self._machine.may_linger:
            self._is_lingering = True
            self._news.wait(_LINGER_SECONDS)
            self._is_lingering = False

    def _next_request(self) -> service_pb2.SubscribeRequest | None:
        """The jobs that it reports start once it is sent, because they might kill the process."""
        self._is_writing = True
        try:
            return self._machine.writable(self._now())
        finally:
            self._is_writing = False

    def _resume_starts(self) -> None:
        delayed, self._delayed_starts = self._delayed_starts, []
        for attempt in delayed:
            if attempt.state is State.STARTING:
                self.start(attempt)

    # Actions, which the state machine calls under the lock

    def allows_one_attempt(self, job_type: str) -> bool:
        return job_type in single_attempt_types

    def connect(self, delay: int) -> None:
        self._connect_delay = random.uniform(0.5, 1) * delay / SECOND

    def disconnect(self) -> None:
        if self._stream:
            self._stream.cancel()
        self._end_requests()

    def half_close(self) -> None:
        self._is_half_closed = True
        self._end_requests()

    def _end_requests(self) -> None:
        self._stream_number += 1
        self._news.notify_all()

    def start(self, attempt: Attempt) -> None:
        if self._is_writing or self._delayed_starts or self._reporter.is_backlogged:
            self._delayed_starts.append(attempt)
        else:
            attempt.shell = Execution(attempt, self)
            self._runner.start(attempt.shell)

    def signal(self, attempt: Attempt, reason: StopReason) -> None:
        attempt.shell.signal.reason = reason
        attempt.shell.signal.set()
        self._runner.interrupt(attempt.shell)

    def abandon(self, attempt: Attempt) -> str:
        if _child.current:
            _child.current.job_abandoned()
        with suppress(RuntimeError):  # Without another thread, jobs cannot start, and the worker becomes unhealthy.
            self._runner.replace()
        execution: Execution = attempt.shell
        return execution.abandon()

    def outcome(self, attempt: Attempt, kind: OutcomeKind, is_error: bool) -> None:
        execution: Execution = attempt.shell
        self._reporter.outcome(execution, Outcome(kind, execution.error(attempt.rejection), is_error))

    def log(self, notice: Notice, attempt: Attempt | None = None, detail: str = "") -> None:
        text = _notices.text(notice, self._queue, attempt, detail)
        if notice == "rejected":
            self._failure = self._last_error
        elif notice == "too_many_abandoned":
            self._failure, self.is_stopping = VezError("ABORTED", text, "HANDLERS_HUNG"), True
        self._reporter.log(_notices.level(notice), text, _notices.fields(attempt))

    def end(self, failure: Failure | None) -> None:
        self.disconnect()
        self._has_ended.set()
