"""Reports how attempts have ended: to the log, to telemetry, and to the application's hook."""

from __future__ import annotations

import asyncio
import inspect
import logging
import threading
import time
from contextlib import suppress
from contextvars import copy_context
from dataclasses import dataclass
from functools import partial
from typing import Any, Callable

from . import _arguments, _handler, _process
from ._actions import OutcomeKind
from ._execution import Execution
from ._handler import HandlerResult
from ._job import Job, Stopped
from ._runners import Runner
from ._telemetry import Observation

_LOG = logging.getLogger("vez")

# A worker starts no jobs while more reports than this are waiting, because a hook is slow.
_BACKLOG_MAX = 1_000
_THREADS_MAX = 10

# An error with a longer text is logged without its traceback, which would repeat all of the text.
_LOGGED_CHARS_MAX = 100_000


@dataclass(frozen=True)
class Outcome:
    """How an attempt has ended, as the broker has decided.

    Attributes:
        kind: "succeeded"; "retrying" (the attempt has counted); "postponed" (it has not, as after `Snooze` or
            `Decline`); "dead"; "cancelled" (also if the job was replaced or has expired); "released" (returned to the
            queue, as during a shutdown); "lost" (the lease had ended); or "unknown" (the broker's answer is missing).
        error: what the handler has raised; a `Permanent` if the broker has rejected the job's messages or result; a
            TimeoutError if the handler was abandoned; otherwise None.
        is_error: whether an error tracker should report it: a job's first unexpected failure, and its dead letter.
    """

    kind: OutcomeKind
    error: BaseException | None = None
    is_error: bool = False


OutcomeHook = Callable[[Job, Outcome], object]


def validate(hook: OutcomeHook | None, *, may_be_async: bool) -> OutcomeHook | None:
    """Raises TypeError for a hook that would fail for every job."""
    if hook is None:
        return None
    if not callable(hook):
        raise _arguments.wrong_type("on_outcome", "a function", hook)
    if _handler.is_coroutine_function(hook) and not may_be_async:
        raise TypeError("on_outcome can be an 'async def' function only with vez.AsyncClient")
    try:
        with suppress(ValueError):  # Some built-in functions have no signature.
            inspect.signature(hook, follow_wrapped=False).bind(None, None)
    except TypeError as error:
        raise TypeError(f"on_outcome must take two arguments, the job and its outcome: {error}") from None
    return hook


def record(observation: Observation, result: HandlerResult, outcome: Outcome) -> None:
    """Ends the attempt's span, and logs its failure. Call it in the job's context."""
    is_stop = outcome.kind == "cancelled" and isinstance(outcome.error, (Stopped, asyncio.CancelledError))
    is_deliberate = result.verdict in ("retry_after", "snooze", "pause", "decline") or is_stop
    has_failed = outcome.is_error or not is_deliberate
    observation.end(outcome.kind, outcome.error if has_failed else None, outcome.is_error)
    if outcome.error is None or not (has_failed or result.verdict == "retry_after"):
        return
    has_traceback = has_failed
    with suppress(BaseException):  # Printing an error runs code of the application.
        has_traceback &= len(str(outcome.error)) <= _LOGGED_CHARS_MAX
    with suppress(BaseException):
        _LOG.log(
            logging.ERROR if outcome.is_error else logging.WARNING,
            "%s: the job failed: %s" + (" (it is now a dead letter)" if outcome.kind == "dead" else ""),
            observation.subject,
            result._text,
            exc_info=outcome.error if has_traceback else None,
            extra=observation.fields,
        )


class Reporter:
    """Reports in threads of its own, so that neither a slot nor the state machine waits for the application."""

    def __init__(self, runner: Runner, hook: OutcomeHook | None) -> None:
        self._runner = runner
        self._hook = hook
        self._records = _process.new_queue()  # Separate, so that a hook that hangs cannot silence the log.
        self._hooks = _process.new_queue()
        self._threads: list[tuple[threading.Thread, Any]] = []

    def open(self, name: str, concurrency: int) -> None:
        for calls in [self._records] + [self._hooks] * min(concurrency, _THREADS_MAX):
            thread = threading.Thread(target=_work, args=[calls], name=name, daemon=True)
            thread.start()
            self._threads.append((thread, calls))

    @property
    def is_backlogged(self) -> bool:
        return bool(self._records.qsize() + self._hooks.qsize() > _BACKLOG_MAX)

    def log(self, level: int, text: str, fields: dict[str, object]) -> None:
        self._records.put(partial(_LOG.log, level, "%s.", text, extra=fields))

    def outcome(self, execution: Execution, outcome: Outcome) -> None:
        if outcome.error or self._hook or execution.job._effects.on_outcome or execution.observation.is_recording:
            self._records.put(partial(execution.observation.context.copy().run, self._record, execution, outcome))

    def _record(self, execution: Execution, outcome: Outcome) -> None:
        assert execution.result
        record(execution.observation, execution.result, outcome)
        if self._hook or execution.job._effects.on_outcome:
            self._hooks.put(partial(copy_context().run, self._call_hooks, execution, outcome))

    def _call_hooks(self, execution: Execution, outcome: Outcome) -> None:
        job, observation = execution.job, execution.observation
        for hook in filter(None, (job._effects.on_outcome, self._hook)):
            try:
                self._runner.call_hook(partial(hook, job, outcome))
            except BaseException:
                _LOG.exception("%s: on_outcome failed", observation.subject, extra=observation.fields)

    def close(self, seconds: float) -> None:
        """Waits for the remaining reports."""
        deadline = time.monotonic() + seconds
        for group in (self._threads[:1], self._threads[1:]):  # Records first, because they lead to hooks.
            for _, calls in group:
                calls.put(None)
            for thread, _ in group:
                thread.join(max(0, deadline - time.monotonic()))
        if any(each.is_alive() for each, _ in self._threads):
            _LOG.warning("The worker has ended without waiting for on_outcome, which has not returned in time.")


def _work(calls: Any) -> None:
    while call := calls.get():
        with suppress(BaseException):  # Logging runs code of the application.
            call()
        del call  # An idle thread would keep the payload.
