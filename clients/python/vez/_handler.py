"""Calling a handler, and deciding whether it has done its job."""

from __future__ import annotations

import asyncio
import builtins
import functools
import inspect
import logging
import math
import re
import time
import traceback
from collections.abc import AsyncGenerator, Awaitable, Coroutine, Generator
from concurrent.futures import Future
from contextlib import suppress
from dataclasses import dataclass, field
from datetime import datetime, timedelta, timezone
from email.utils import parsedate_to_datetime
from itertools import groupby
from multiprocessing.pool import AsyncResult, IMapIterator
from multiprocessing.process import BaseProcess
from subprocess import Popen
from threading import Thread
from typing import Any, Callable, Literal

from . import _arguments, _message, _telemetry
from ._job import Job, Pause, Permanent, RetryAfter, Snooze, Stopped, Verdict
from ._message import AMOUNT_MAX
from ._proto import service_pb2

_LOG = logging.getLogger("vez")

# The broker's limits.
_ERROR_BYTES_MAX = 1_024
_STACK_BYTES_MAX = 4_096
_RESULT_BYTES_MAX = 65_536
_USED_KEYS_MAX = 100
_VERDICT_TIME_MAX = timedelta(days=7)

# So that the settlement fits into a request.
_USED_BYTES_MAX = 16 * 1024
_LIMIT_BYTES_MAX = 1_024

# An error with a longer text is logged without its traceback, which would repeat all of the text.
_LOGGED_CHARS_MAX = 100_000

_GROUP = getattr(builtins, "BaseExceptionGroup", ())  # Python 3.11 and later

_SYNCHRONOUS = "A handler must do its work before it returns. Async handlers need vez.AsyncClient."

Handler = Callable[[Job], object]


@dataclass
class Outcome:
    """How a handler ended.

    Attributes:
        verdict: "ack" if it has returned, "retry" after an ordinary error, and otherwise the verdict that it raised.
        duration: the delay or pause of the verdict.
        limit: the shared limit to pause; empty for the tenant.
        is_minimum: whether the duration comes from a header, so that the backoff applies if it is longer.
        error: what the handler has raised, or why its verdict is invalid.
        used: what the handler has reported in ``job.used``.
        result: what the handler has returned.
        progress: the last value of ``job.set_progress``.
        published: the messages of ``job.then`` and ``job.batch``, as the jobs of their handlers; empty after a failure.
    """

    verdict: Literal["ack", "retry", "retry_after", "snooze", "permanent", "pause"]
    duration: timedelta = timedelta(0)
    limit: str = ""
    error: BaseException | None = None
    used: dict[str, int] = field(default_factory=dict)
    result: Any = None
    progress: Any = None
    published: list[Job] = field(default_factory=list)
    is_minimum: bool = False
    # The error, and the fields of the ack, as the broker gets them.
    _text: str = field(default="", repr=False, compare=False)
    _stack: str = field(default="", repr=False, compare=False)
    _done: service_pb2.Done | None = field(default=None, repr=False, compare=False)

    @property
    def _uses_attempt(self) -> bool:
        return self.verdict not in ("ack", "snooze") and not self.limit


def label(job: Job) -> str:
    """Identifies a job in the log."""
    return f"{job.id} [{job.type}]" if job.type else job.id


def log_fields(job: Job) -> dict[str, object]:
    """Returns the attributes for a job's log records."""
    return {
        "vez_queue": job.queue,
        "vez_type": job.type,
        "vez_tenant": job.tenant,
        "vez_id": job.id,
        "vez_attempt": job.attempts + 1,
    }


def truncate(error: str) -> str:
    return error[:_ERROR_BYTES_MAX].encode(errors="backslashreplace")[:_ERROR_BYTES_MAX].decode(errors="ignore")


def _functions(handler: Any) -> tuple[Any, Any]:
    """Returns the functions of which one runs when the handler is called."""
    while isinstance(handler, functools.partial):
        handler = handler.func
    return handler, type(handler).__call__


def is_coroutine_function(handler: object) -> bool:
    return any(map(inspect.iscoroutinefunction, _functions(handler)))


def validate(handler: Callable[..., object], *, is_async: bool, is_typed: bool = False) -> None:
    """Raises TypeError for a handler that could not finish any job, as far as this shows without calling it."""
    if not callable(handler):
        raise _arguments.wrong_type("handler", "a function", handler)
    if any(inspect.isasyncgenfunction(each) or inspect.isgeneratorfunction(each) for each in _functions(handler)):
        raise TypeError("handler must not be a generator function")
    if not is_async and is_coroutine_function(handler):
        raise TypeError(f"handler must not be an 'async def' function. {_SYNCHRONOUS}")
    if is_async and not (is_coroutine_function(handler) or is_coroutine_function(inspect.unwrap(handler))):
        raise TypeError(
            "handler must be an 'async def' function, or it would block the event loop. "
            "To add arguments, use functools.partial."
        )
    try:
        inspect.signature(handler, follow_wrapped=False).bind(*[None] * (2 if is_typed else 1))
    except ValueError:  # Some built-in functions have no signature.
        pass
    except TypeError as error:
        expected = "two arguments, the job and its payload" if is_typed else "one argument, the job"
        raise TypeError(f"handler must take {expected}: {error}") from None


def run(handler: Handler, job: Job) -> Outcome:
    """Calls a handler, and logs its failure. Never raises."""
    subject = f"Queue {job.queue}, message {label(job)}"  # The handler can change the job.
    fields = log_fields(job)
    with _telemetry.ProcessSpan(job) as span:
        job._limits.called_at = time.monotonic()
        try:
            outcome = _succeeded(job, finish(handler(job), may_block=True))
        except BaseException as error:  # Also SystemExit: one message must not end a worker.
            outcome = _failed(subject, job, error)
            _report(subject, fields, span, job, outcome)
    return _with_usage(subject, job, outcome)


async def run_async(handler: Handler, job: Job) -> Outcome:
    """Like `run`. Raises only KeyboardInterrupt, which on an event loop is meant for the program."""
    subject = f"Queue {job.queue}, message {label(job)}"
    fields = log_fields(job)
    with _telemetry.ProcessSpan(job) as span:
        job._limits.called_at = time.monotonic()
        try:
            outcome = _succeeded(job, await finish_async(handler(job)))
        except KeyboardInterrupt:
            raise
        except BaseException as error:
            outcome = _failed(subject, job, error)
            _report(subject, fields, span, job, outcome)
    return _with_usage(subject, job, outcome)


def _succeeded(job: Job, result: object) -> Outcome:
    """Raises Permanent for a result that cannot be stored, because a retry would only repeat the work."""
    effects = job._effects
    effects.has_ended = True
    if effects.open_batches:
        raise RuntimeError("job.batch() needs a 'with' block that publishes its members and ends before the handler")
    has_result = effects.keeps_result and result is not None
    if not has_result and not effects.messages:
        return Outcome("ack", result=result)
    try:
        encoded = effects.encode_result(result) if has_result else b""
        done = service_pb2.Done(result=_message.check_size("result", encoded, _RESULT_BYTES_MAX))
    except (TypeError, ValueError) as error:
        raise Permanent(f"cannot store the handler's result: {error}") from None
    for queue, group in groupby(effects.messages, lambda each: each[0]):
        done.publish.add(queue=queue, messages=[message for _, message in group])
    return Outcome("ack", result=result, _done=done)


def _failed(subject: str, job: Job, error: BaseException) -> Outcome:
    job._effects.has_ended = True
    try:
        outcome = _outcome_of(error)
    except BaseException as invalid:
        outcome = Outcome("retry", error=invalid)
    if outcome.duration > _VERDICT_TIME_MAX:
        _warn("%s: the verdict was shortened from %s to the maximum of 7 days", subject, outcome.duration)
        outcome.duration = _VERDICT_TIME_MAX
    text = type(outcome.error).__name__
    with suppress(BaseException):
        text += f": {outcome.error}"
    if job.stop_reason:
        text = f"stopped ({job.stop_reason})" + ("" if isinstance(error, Stopped) else f": {text}")
    outcome._text = truncate(text)
    if outcome.verdict not in ("snooze", "pause") and not _is_cancelled(job, error):
        with suppress(BaseException):
            parts = traceback.format_exception(type(error), error, error.__traceback__)
            stack = "".join(each if len(each) < 1_000 else each[:1_000] + "\n" for each in parts)
            outcome._stack = stack.encode(errors="backslashreplace")[-_STACK_BYTES_MAX:].decode(errors="ignore")
    return outcome


def _is_cancelled(job: Job, error: BaseException | None) -> bool:
    return job.stop_reason == "cancelled" and isinstance(error, (Stopped, asyncio.CancelledError))


def _report(subject: str, fields: dict[str, object], span: _telemetry.ProcessSpan, job: Job, outcome: Outcome) -> None:
    """Logs a failed attempt, and marks its span. Only the first and the last are errors, so retries raise no alerts."""
    is_counted = outcome._uses_attempt and job.stop_reason in (None, "timeout")
    is_dead = is_counted and (outcome.verdict == "permanent" or job.is_last_attempt)
    if not is_dead and (outcome.verdict in ("snooze", "pause") or _is_cancelled(job, outcome.error)):
        return
    span.error = outcome.error
    is_error = is_dead or (is_counted and job.attempts == 0)
    if is_error:
        _telemetry.report_error(outcome.error, fields)
    has_traceback = is_error or outcome.verdict != "retry_after"
    with suppress(BaseException):  # Printing an error runs code of the application.
        has_traceback &= len(str(outcome.error)) <= _LOGGED_CHARS_MAX
    with suppress(BaseException):
        _LOG.log(
            logging.ERROR if is_error else logging.WARNING,
            "%s: the handler failed: %s" + (" (the job becomes a dead letter)" if is_dead else ""),
            subject,
            outcome._text,
            exc_info=outcome.error if has_traceback else None,
            extra=fields,
        )


def _outcome_of(error: Any) -> Outcome:
    """Raises an error for an invalid verdict. Its constructor does not, because the handler might catch that."""
    inner = error
    # The tasks of an asyncio.TaskGroup may have raised verdicts, and nothing else.
    while issubclass(type(inner), _GROUP) and all(isinstance(each, Verdict) for each in inner.exceptions[1:]):
        inner = inner.exceptions[0]
    if isinstance(inner, RetryAfter):
        duration = _duration("RetryAfter", inner.delay)
        return Outcome("retry_after", duration, error=inner, is_minimum=isinstance(inner.delay, str))
    if isinstance(inner, Snooze):
        return Outcome("snooze", _duration("Snooze", inner.delay), error=inner)
    if isinstance(inner, Pause):
        limit = _arguments.text("limit of Pause", inner.limit, bytes_max=_LIMIT_BYTES_MAX)
        duration = _duration("Pause", inner.duration)
        return Outcome("pause", duration, limit, inner, is_minimum=isinstance(inner.duration, str))
    return Outcome("permanent", error=inner) if isinstance(inner, Permanent) else Outcome("retry", error=error)


def _duration(name: str, value: object) -> timedelta:
    if isinstance(value, str):
        value = _parse_retry_after(name, value)
    if isinstance(value, datetime):
        value = _arguments.until(name, value)
    return timedelta(milliseconds=_arguments.millis(name, value, -math.inf))


def _parse_retry_after(name: str, header: str) -> float | datetime:
    if re.fullmatch(r"[0-9]{1,8}(\.[0-9]+)?", header.strip()):  # A longer number is a Unix timestamp.
        return float(header)
    with suppress(TypeError, ValueError, OverflowError):
        date = parsedate_to_datetime(header)
        return date if date.tzinfo else date.replace(tzinfo=timezone.utc)
    raise ValueError(f"{name}: the Retry-After header must be a number of seconds or an HTTP date, not {header!r:.100}")


def _with_usage(subject: str, job: Job, outcome: Outcome) -> Outcome:
    try:
        outcome.used = _used(job)
    except BaseException as failure:  # The broker would reject it together with the acks of other jobs.
        _warn("%s: the usage was not reported: %.1000s", subject, failure)
    return outcome


def _warn(text: str, *values: object) -> None:
    with suppress(BaseException):  # Printing an error runs code of the application.
        _LOG.warning(text, *values)


def finish(result: object, *, may_block: bool) -> object:
    """Returns the result of a handler, or of the work that it has passed to a pool. Raises an error for undone work."""
    if isinstance(result, (Future, AsyncResult)):
        if not may_block:
            raise TypeError("The async handler returned the future of a pool. It must await its work.")
        return finish(result.result() if isinstance(result, Future) else result.get(), may_block=True)
    if isinstance(result, (list, tuple, set)):  # As from [pool.submit(...) for ...]. The job ends with the last one.
        failures, values = [], []
        for each in result:
            try:
                if isinstance(each, (Future, AsyncResult, Awaitable, Thread, BaseProcess, Popen, BaseException)):
                    values.append(finish(each, may_block=may_block))
            except BaseException as failure:
                failures.append(failure)
        if failures:
            raise failures[0]
        if values and len(values) == len(result):
            return values
    elif isinstance(result, BaseException) or (isinstance(result, type) and issubclass(result, BaseException)):
        raise result
    elif (isinstance(result, (Thread, BaseProcess)) and result.is_alive()) or (
        isinstance(result, Popen) and result.returncode is None
    ):
        raise TypeError(f"The handler returned a running {type(result).__name__}. It must wait for its work to end.")
    elif (
        inspect.isawaitable(result)
        or inspect.isfunction(result)
        or inspect.ismethod(result)
        or isinstance(result, (Generator, AsyncGenerator, functools.partial, map, IMapIterator))
    ):
        if isinstance(result, Coroutine):
            result.close()  # Otherwise, Python adds a warning of its own.
        advice = _SYNCHRONOUS if may_block else "It must await its work."
        raise TypeError(f"The handler returned a {type(result).__name__} object, which has not run. {advice}")
    return result


async def finish_async(result: object) -> object:
    """Like `finish`, on an event loop."""
    while inspect.isawaitable(result):
        result = await result
    return finish(result, may_block=False)


def _used(job: Job) -> dict[str, int]:
    used = _arguments.mapping("job.used", job.used)
    _arguments.integer("number of keys in job.used", len(used), 0, _USED_KEYS_MAX)
    _arguments.text("all keys in job.used", "".join(used), bytes_max=_USED_BYTES_MAX)
    for key, amount in used.items():
        _arguments.text("key in job.used", key, required=True)
        used[key] = _arguments.amount(f"job.used[{key!r}]", amount, 0, AMOUNT_MAX)
    return used
