"""Runs middleware around a handler. Middleware can turn a success into a failure, but never the reverse."""

from __future__ import annotations

import asyncio
import inspect
import threading
from collections.abc import Awaitable, Sequence
from concurrent.futures import Future
from functools import partial
from typing import Any, Callable

from . import _arguments, _handler
from ._handler import Handler
from ._job import Job
from ._message import Headers

Middleware = Callable[[Job, Callable[[], Any]], object]
AsyncMiddleware = Callable[[Job, Callable[[], Awaitable[Any]]], Awaitable[object]]

_SKIPPED = "A middleware returned without running next(). To postpone or reject a job, raise a verdict"
_REPEATED = "A middleware can run next() only once, and only before it returns"


def validate(middleware: Sequence[Middleware], *, is_async: bool) -> tuple[Middleware, ...]:
    """Returns a copy of the list. Raises TypeError for a middleware that would fail every job."""
    if not isinstance(middleware, (list, tuple)) or not all(map(callable, middleware)):
        raise _arguments.wrong_type("middleware", "a list of functions", middleware)
    for each in middleware:
        if _handler.is_coroutine_function(each) != is_async:
            raise TypeError("middleware must be 'async def' for vez.AsyncClient, and an ordinary function elsewhere")
        try:
            inspect.signature(each, follow_wrapped=False).bind(None, None)
        except TypeError as error:
            raise TypeError(f"middleware must take two arguments, the job and next: {error}") from None
    return tuple(middleware)


def wrap(handler: Handler, middleware: Sequence[Middleware], headers: Headers | None) -> Handler:
    """Returns a handler that runs within the middleware, the first outermost, and publishes with the headers."""
    for each in reversed(middleware):
        handler = partial(_call_async if _handler.is_coroutine_function(each) else _call, each, handler)

    def handle(job: Job) -> object:
        job._effects.headers = headers
        return handler(job)

    return handle


def _call(middleware: Middleware, handler: Handler, job: Job) -> object:
    once = threading.Lock()
    outcome: Future[object] = Future()

    def call_next() -> object:
        if not once.acquire(blocking=False):
            raise RuntimeError(_REPEATED)
        try:
            outcome.set_result(_handler.finish(handler(job), may_block=True))
        except BaseException as error:
            outcome.set_exception(error)
            raise
        return outcome.result()

    try:
        _handler.finish(middleware(job, call_next), may_block=True)
    finally:
        if once.acquire(blocking=False):
            outcome.set_exception(RuntimeError(_SKIPPED))
        failure = outcome.exception()  # Waits for a handler in another thread.
    if failure is not None:
        raise failure
    return outcome.result()


async def _call_async(middleware: Middleware, handler: Handler, job: Job) -> object:
    ended = asyncio.Event()
    task: asyncio.Task[object] | None = None
    result: object = None
    failure: BaseException | None = RuntimeError(_SKIPPED)

    async def call_next() -> object:
        nonlocal task, result, failure
        if task or ended.is_set():
            raise RuntimeError(_REPEATED)
        task = asyncio.current_task()
        try:
            result, failure = await _handler.finish_async(handler(job)), None
        except BaseException as error:
            failure = error
            raise
        finally:
            ended.set()
        return result

    try:
        await _handler.finish_async(middleware(job, call_next))
    finally:
        while task and not ended.is_set():  # The handler runs in another task.
            try:
                await ended.wait()
            except asyncio.CancelledError:
                task.cancel()  # Forwards the stop signal.
        ended.set()
    if failure is not None:
        raise failure
    return result
