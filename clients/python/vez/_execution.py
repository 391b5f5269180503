"""One call of a handler."""

from __future__ import annotations

import logging
import sys
import threading
from types import TracebackType
from typing import Protocol

from . import _handler
from ._attempt import Attempt
from ._handler import Handler, HandlerResult
from ._job import Job, Permanent, StopSignal, job_of
from ._telemetry import Observation

_LOG = logging.getLogger("vez")


class Events(Protocol):
    """The events of the state machine that a handler's thread reports."""

    def begin(self, attempt: Attempt) -> bool: ...

    def limit(self, attempt: Attempt, timeout_ms: int, is_last_attempt: bool, backoff_ms: int | None) -> None: ...

    def progress(self, attempt: Attempt, value: bytes) -> None: ...

    def returned(self, attempt: Attempt, result: HandlerResult) -> None: ...


class Execution:
    """Connects a job with its attempt in the state machine, which the handler cannot reach."""

    job: Job
    observation: Observation

    def __init__(self, attempt: Attempt, events: Events) -> None:
        self.id = attempt.id
        self.signal = StopSignal()
        self.result: HandlerResult | None = None  # Once the handler has ended, or has been abandoned.
        self.has_begun = self.is_abandoned = False
        self._attempt: Attempt | None = attempt  # Until the handler has ended, so that no cycle keeps the payload.
        self._events = events
        self._ending = threading.Lock()
        self._thread: int | None = None

    def run(self, handler: Handler) -> None:
        """Calls the handler if its lease is valid. The caller provides a fresh context."""
        self._thread = threading.get_ident()
        try:
            with self._observe():
                result = _handler.run(handler, self.job) if self._begin() else None
        except MemoryError as error:  # While the handler's own error was described. The slot must not be lost.
            if not self.has_begun:
                raise
            result = HandlerResult("retry", error=error, _text="MemoryError")
        self.end(result)

    async def run_async(self, handler: Handler) -> HandlerResult | None:
        """Like `run`, but the caller passes the result to `end`."""
        with self._observe():
            return await _handler.run_async(handler, self.job) if self._begin() else None

    def _observe(self) -> Observation:
        assert self._attempt
        self.job = job_of(self._attempt.delivery, self.signal)
        self.job._effects.worker = self
        if decimal := sys.modules.get("decimal"):  # Its context variable is mutable, so copies would share it.
            decimal.setcontext(decimal.getcontext().copy())
        self.observation = Observation(self.job)
        return self.observation

    def _begin(self) -> bool:
        self.has_begun = self._attempt is not None and self._events.begin(self._attempt)
        return self.has_begun

    def end(self, result: HandlerResult | None) -> None:
        """Takes None if the handler was not called."""
        if not self._ending.acquire(blocking=False):
            return
        attempt, self._attempt = self._attempt, None
        self.job._effects.worker = None
        if attempt and result:
            self.result = self.result or result
            self._events.returned(attempt, result)

    def snooze_after_starvation(self) -> None:
        """Snoozes a job that timed out while other code blocked its event loop, unless it has a single attempt."""
        attempt = self._attempt
        if attempt and attempt.stop_reason == "timeout" and not attempt.is_single:
            text = "other code has blocked the event loop until this job timed out"
            _LOG.warning("%s: %s. The attempt does not count.", self.observation.subject, text)
            self.end(HandlerResult("snooze", error=TimeoutError(text), _text=text))

    def limit(self, timeout_ms: int, is_last_attempt: bool, backoff_ms: int | None) -> None:
        if attempt := self._attempt:
            self._events.limit(attempt, timeout_ms, is_last_attempt, backoff_ms)

    def progress(self, value: bytes) -> None:
        if attempt := self._attempt:
            self._events.progress(attempt, value)

    def abandon(self) -> str:
        """Records an error that shows where the handler hangs, and returns its stack trace."""
        self.is_abandoned = True
        trace, frame = None, sys._current_frames().get(self._thread or 0)
        while frame and frame.f_code is not _handler.run.__code__:
            trace, frame = TracebackType(trace, frame, frame.f_lasti, frame.f_lineno or 0), frame.f_back
        error = TimeoutError(f"the handler ignored the stop signal ({self.signal.reason}), and was abandoned")
        self.result = HandlerResult("retry", error=error.with_traceback(trace if frame else None), _text=str(error))
        return _handler.stack_of(error)

    def error(self, rejection: str) -> BaseException | None:
        """Returns the error for the outcome."""
        if rejection:
            self.result = HandlerResult("permanent", error=Permanent(rejection), _text=rejection)
        return self.result.error if self.result else None
