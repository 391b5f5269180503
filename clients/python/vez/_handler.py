"""Calling a handler, and deciding whether it has done its job."""

from __future__ import annotations

import asyncio
import builtins
import functools
import inspect
import logging
import math
import re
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

from . import _arguments, _message
from ._job import Decline, Job, Pause, Permanent, RetryAfter, Snooze, Stopped, UnknownType, Verdict
from ._message import AMOUNT_MAX
from ._notices import label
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

_CAUSES_MAX = 8

_GROUP = getattr(builtins, "BaseExceptionGroup", ())  # Python 3.11 and later

_SYNCHRONOUS = "A handler must do its work before it returns. Async handlers need vez.AsyncClient."

Handler = Callable[[Job], object]


@dataclass
class HandlerResult:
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
        published: the messages of ``job.chain`` and ``job.batch``, as their handlers get them; empty after a failure.
    """

    verdict: Literal["ack", "retry", "retry_after", "snooze", "permanent", "pause", "decline"]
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
        return self.verdict not in ("ack", "snooze", "decline") and not self.limit

    def _settlement(self) -> service_pb2.Done | service_pb2.Nack:
        if self.verdict == "ack":
            done = self._done or service_pb2.Done()
            done.used.update(self.used)
            return done
        millis = self.duration // timedelta(milliseconds=1)
        verdicts: dict[str, Any] = {
            "retry_after": {"delay_ms": millis, "minimum": self.is_minimum},
            "snooze": {"delay_ms": millis},
            "permanent": {},
            "pause": {"duration_ms": millis, "limit": self.limit, "minimum": self.is_minimum},
            "decline": {"unknown_type": isinstance(self.error, UnknownType)},
        }
        verdict = {self.verdict: verdicts[self.verdict]} if self.verdict in verdicts else {}
        return service_pb2.Nack(error=self._text, stack_trace=self._stack, used=self.used, **verdict)


def subject_of(job: Job) -> str:
    """Begins a log line about a job."""
    return f"Queue {job.queue}, message {label(job.id, job.type)}"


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


def run(handler: Handler, job: Job) -> HandlerResult:
    """Calls a handler. Never raises."""
    subject = subject_of(job)  # The handler can change the job.
    try:
        result = _succeeded(job, finish(handler(job), may_block=True))
    except BaseException as error:  # Also SystemExit: one message must not end a worker.
        result = _failed(subject, job, error)
    return _with_usage(subject, job, result)


async def run_async(handler: Handler, job: Job) -> HandlerResult:
    """Like `run`. Raises only KeyboardInterrupt, which on an event loop is meant for the program."""
    subject = subject_of(job)
    try:
        result = _succeeded(job, await finish_async(handler(job)))
    except KeyboardInterrupt:
        raise
    except BaseException as error:
        result = _failed(subject, job, error)
    return _with_usage(subject, job, result)


def _succeeded(job: Job, value: object) -> HandlerResult:
    """Raises Permanent for a result that cannot be stored, because a retry would only repeat the work."""
    effects = job._effects
    effects.has_ended = True
    if effects.open_batches:
        raise RuntimeError("job.batch() needs a 'with' block that publishes its members and ends before the handler")
    has_result = effects.keeps_result and value is not None
    if not has_result and not effects.messages:
        return HandlerResult("ack", result=value)
    try:
        encoded = effects.encode_result(value) if has_result else b""
        done = service_pb2.Done(result=_message.check_size("result", encoded, _RESULT_BYTES_MAX))
    except (TypeError, ValueError) as error:
        raise Permanent(f"cannot store the handler's result: {error}") from None
    for queue, group in groupby(effects.messages, lambda each: each[0]):
        done.publish.add(queue=queue, messages=[message for _, message in group])
    return HandlerResult("ack", result=value, _done=done)


def _failed(subject: str, job: Job, error: BaseException) -> HandlerResult:
    job._effects.has_ended = True
    try:
        result = _result_of(error)
    except BaseException as invalid:
        result = HandlerResult("retry", error=invalid)
    if result.duration > _VERDICT_TIME_MAX:
        _warn("%s: the verdict was shortened from %s to the maximum of 7 days", subject, result.duration)
        result.duration = _VERDICT_TIME_MAX
    text = _describe(result.error or error)
    if job.stop_reason:
        text = f"stopped ({job.stop_reason})" + ("" if isinstance(error, Stopped) else f": {text}")
    result._text = truncate(text)
    is_cancelled = job.stop_reason == "cancelled" and isinstance(error, (Stopped, asyncio.CancelledError))
    if result.verdict not in ("snooze", "pause", "decline") and not is_cancelled:
        result._stack = stack_of(error)
    return result


def _describe(error: BaseException) -> str:
    """Returns the text of an error, followed by its causes and the members of a group."""
    errors = [error]
    texts: list[str] = []
    for each in errors:
        name = type(each).__name__
        try:
            text = str(each)[:_ERROR_BYTES_MAX]
            if not any(each is argument for known in errors for argument in known.args):  # As in Permanent(error).
                texts.append(text if isinstance(each, Decline) else f"{name}: {text}")
            context = None if each.__suppress_context__ else each.__context__
            members = getattr(each, "exceptions", ()) if isinstance(each, _GROUP) else ()
            for cause in (*members[:_CAUSES_MAX], each.__cause__ or context):
                if cause is not None and not any(cause is known for known in errors) and len(errors) <= _CAUSES_MAX:
                    errors.append(cause)
        except BaseException:  # Printing an error runs code of the application.
            texts.append(name)
    texts = texts or [type(error).__name__]
    share = max(_ERROR_BYTES_MAX // len(texts), _ERROR_BYTES_MAX // 4)  # A long text must not hide its cause.
    return "; caused by ".join([*(each[:share] for each in texts[:-1]), texts[-1]])


def stack_of(error: BaseException) -> str:
    with suppress(BaseException):
        parts = traceback.format_exception(type(error), error, error.__traceback__)
        stack = "".join(each if len(each) < 1_000 else each[:1_000] + "\n" for each in parts)
        return stack.encode(errors="backslashreplace")[-_STACK_BYTES_MAX:].decode(errors="ignore")
    return ""


def _result_of(error: Any) -> HandlerResult:
    """Raises an error for an invalid verdict. Its constructor does not, because the handler might catch that."""
    inner = error
    # The tasks of an asyncio.TaskGroup may have raised verdicts, and nothing else.
    while issubclass(type(inner), _GROUP) and all(isinstance(each, Verdict) for each in inner.exceptions[1:]):
        inner = inner.exceptions[0]
    if isinstance(inner, RetryAfter):
        duration = _duration("RetryAfter", inner.delay)
        return HandlerResult("retry_after", duration, error=inner, is_minimum=isinstance(inner.delay, str))
    if isinstance(inner, Snooze):
        return HandlerResult("snooze", _duration("Snooze", inner.delay), error=inner)
    if isinstance(inner, Decline):
        return HandlerResult("decline", error=inner)
    if isinstance(inner, Pause):
        limit = _arguments.text("limit of Pause", inner.limit, bytes_max=_LIMIT_BYTES_MAX)
        duration = _duration("Pause", inner.duration)
        return HandlerResult("pause", duration, limit, inner, is_minimum=isinstance(inner.duration, str))
    return (
        HandlerResult("permanent", error=inner) if isinstance(inner, Permanent) else HandlerResult("retry", error=error)
    )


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


def _with_usage(subject: str, job: Job, result: HandlerResult) -> HandlerResult:
    try:
        result.used = _used(job)
    except BaseException as failure:  # The broker would reject it together with the acks of other jobs.
        _warn("%s: the usage was not reported: %.1000s", subject, failure)
    return result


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
