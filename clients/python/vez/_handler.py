"""Calling a handler, and deciding whether it has done its job."""

from __future__ import annotations

import functools
import inspect
import logging
from collections.abc import AsyncGenerator, Coroutine, Generator, Mapping
from concurrent.futures import Future
from contextlib import suppress
from dataclasses import dataclass
from datetime import datetime
from multiprocessing.pool import AsyncResult, IMapIterator
from multiprocessing.process import BaseProcess
from subprocess import Popen
from threading import Thread
from typing import Callable

from . import _arguments, _tracing

_LOG = logging.getLogger("vez")

# The broker's limits.
_ERROR_BYTES_MAX = 1_024
_USED_KEYS_MAX = 100
_USED_MAX = 1_000_000_000

# For all keys together, so that the settlement fits into a request.
_USED_BYTES_MAX = 16 * 1024

# An error with a longer text is logged without its traceback, which would repeat all of the text.
_LOGGED_CHARS_MAX = 100_000

_SYNCHRONOUS = "A handler must do its work before it returns. For async code, use lambda job: asyncio.run(work(job))."


@dataclass
class Job:
    """A message that was delivered to a handler.

    Attributes:
        id: the ID of the message, a UUID.
        queue: the name of the queue.
        payload: the content.
        headers: the headers that the producer has set.
        attempts: the number of failed attempts, 0 on first delivery.
        fairness_key: the key under which the message was scheduled.
        enqueued_at: when the broker accepted the message.
        used: amounts that the work has used, by throttle key, such as the tokens of a language model: at most 100
            integers from 0 to 1,000,000,000. Set them before the handler ends. The broker then corrects its limits by
            the difference to the estimated amounts. An invalid report is logged and not sent.
    """

    __slots__ = ("attempts", "enqueued_at", "fairness_key", "headers", "id", "payload", "queue", "used")

    id: str
    queue: str
    payload: bytes
    headers: Mapping[str, str]
    attempts: int
    fairness_key: str
    enqueued_at: datetime
    used: dict[str, int]


Handler = Callable[[Job], object]


def validate(handler: Handler) -> None:
    """Raises TypeError for a handler that could not finish any job, as far as this shows without calling it."""
    if not callable(handler):
        raise _arguments.wrong_type("handler", "a function", handler)
    function = handler
    while isinstance(function, functools.partial):
        function = function.func
    for each in (function, type(function).__call__):
        if inspect.iscoroutinefunction(each) or inspect.isasyncgenfunction(each) or inspect.isgeneratorfunction(each):
            raise TypeError(f"handler: expected a function without 'async def' and 'yield'. {_SYNCHRONOUS}")
    try:
        inspect.signature(handler, follow_wrapped=False).bind(None)
    except ValueError:  # Some built-in functions have no signature.
        pass
    except TypeError as error:
        raise TypeError(f"handler: expected a function that takes one argument, the job: {error}") from None


def run(handler: Handler, job: Job) -> tuple[str | None, dict[str, int]]:
    """Returns the error if the attempt has failed, and the amounts that it has used. Never raises."""
    queue, message_id = job.queue, job.id
    error = None
    try:
        with _tracing.extracted(job.headers):
            _await(handler(job))
    except BaseException as failure:  # Also SystemExit: one message must not end a worker.
        text = type(failure).__name__
        with suppress(BaseException):
            text += f": {failure}"
        error = text[:_ERROR_BYTES_MAX].encode(errors="backslashreplace")[:_ERROR_BYTES_MAX].decode(errors="ignore")
        with suppress(BaseException):
            _LOG.warning(
                "Queue %s: the handler failed for message %s, which counts as a failed attempt: %s",
                queue,
                message_id,
                error,
                exc_info=len(text) <= _LOGGED_CHARS_MAX,
            )
    try:
        return error, _used(job)
    except BaseException as failure:  # The broker would reject it together with the acks of other jobs.
        with suppress(BaseException):
            _LOG.warning("Queue %s: the usage of message %s is not reported: %.1000s", queue, message_id, failure)
        return error, {}


def _await(result: object) -> None:
    """Waits for work that a handler has passed to a pool. Raises an error if it has returned work that is not done."""
    if isinstance(result, Future):
        _await(result.result())
    elif isinstance(result, AsyncResult):
        _await(result.get())
    elif isinstance(result, (list, tuple, set)):  # As from [pool.submit(...) for ...]. The job ends with the last one.
        failures = []
        for each in result:
            try:
                if isinstance(each, (Future, AsyncResult, Coroutine, Thread, BaseProcess, Popen)):
                    _await(each)
            except BaseException as failure:
                failures.append(failure)
        if failures:
            raise failures[0]
    elif isinstance(result, BaseException):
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
        raise TypeError(f"The handler returned a {type(result).__name__} object, which has not run. {_SYNCHRONOUS}")


def _used(job: Job) -> dict[str, int]:
    used = _arguments.mapping("job.used", job.used)
    _arguments.integer("number of keys in job.used", len(used), 0, _USED_KEYS_MAX)
    _arguments.text("all keys in job.used", "".join(used), bytes_max=_USED_BYTES_MAX)
    for key, amount in used.items():
        _arguments.text("key in job.used", key, required=True)
        used[key] = _arguments.integer(f"job.used[{key!r}]", amount, 0, _USED_MAX)
    return used
