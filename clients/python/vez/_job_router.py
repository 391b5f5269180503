"""Chooses a handler by the type of a job."""

from __future__ import annotations

import inspect
import logging
import threading
from time import monotonic
from typing import Any, Callable, TypeVar

from . import _handler
from ._handler import Handler
from ._job import Job, Snooze

_LOG = logging.getLogger("vez")

_Result = TypeVar("_Result")

# The key of the fallback. No type has this name.
_FALLBACK = ""

# During a rolling deployment, jobs of a new type wait for a worker that knows it.
_SNOOZE_SECONDS = 10
_GRACE_SECONDS = 15 * 60
_REMIND_SECONDS = 60
_UNKNOWN_TYPES_MAX = 1_000


def route(*handlers: Callable[[Job], _Result]) -> Callable[[Job], _Result]:
    """Combines handlers from `JobType.handler` into one. One ordinary handler may be the fallback for all other jobs.

    Without a fallback, a job without a type fails. A job of an unknown type is snoozed for 10 seconds, and fails once
    the route has seen its type for 15 minutes.

    Raises ValueError for an empty route, two handlers of a type or two fallbacks, and TypeError if only some of the
    handlers are ``async def`` functions.
    """
    if not handlers:
        raise ValueError("route() needs at least one handler")
    combined = Route({}, {})
    like = max(handlers, key=_handler.is_coroutine_function)
    for handler in handlers:
        _handler.validate(handler, is_async=_handler.is_coroutine_function(like))
        part = _route_of(handler)
        for name in part.handlers:
            if name in combined.handlers:
                role = f"for job type {name}" if name else "without a job type"
                raise ValueError(f"route() takes only one handler {role}")
            combined.handlers[name] = handler
        combined.queues.update(part.queues)
    return combined.as_function(like)


def check_queue(queue: str, handler: Handler) -> None:
    """Only warns, because the queue of a type may send its dead letters to any other queue."""
    for name, own in _route_of(handler).queues.items():
        if queue not in (own, f"{own}.dlq"):
            _LOG.warning(
                "Queue %s: job type %s belongs to queue %s. Consume that queue to get its jobs.", queue, name, own
            )


def _route_of(handler: Handler) -> Route:
    found = getattr(handler, "_vez_route", None)
    return found if isinstance(found, Route) else Route({_FALLBACK: handler}, {})


class Route:
    """The handler and the queue of each job type."""

    def __init__(self, handlers: dict[str, Handler], queues: dict[str, str]) -> None:
        self.handlers = handlers
        self.queues = queues
        self._lock = threading.Lock()
        self._unknown: dict[str, tuple[float, float]] = {}  # When a type was first seen, and when to log it next.

    def as_function(self, like: Callable[..., object]) -> Callable[[Job], Any]:
        """Returns a handler that is async if `like` is. Decorators that use functools.wraps keep its route."""

        def handle(job: Job) -> Any:
            return self.handlers.get(job.type, self.handlers.get(_FALLBACK, self._reject))(job)

        async def handle_async(job: Job) -> Any:
            result = handle(job)
            return await result if inspect.isawaitable(result) else result

        function = handle_async if _handler.is_coroutine_function(like) else handle
        vars(function).update(_vez_route=self, __wrapped__=like)
        return function

    def _reject(self, job: Job) -> None:
        if not job.type:
            raise LookupError("the message has no job type. Publish it with one, or add a fallback to the route")
        now = monotonic()
        with self._lock:
            is_full = len(self._unknown) >= _UNKNOWN_TYPES_MAX  # A flood of types must not flood the log.
            seen_at, log_at = self._unknown.pop(job.type, (now, now + _REMIND_SECONDS if is_full else now))
            self._unknown[job.type] = seen_at, (now + _REMIND_SECONDS if log_at <= now else log_at)
            if len(self._unknown) > _UNKNOWN_TYPES_MAX:  # Forgetting a type can only extend its grace period.
                del self._unknown[next(iter(self._unknown))]
        if now - seen_at >= _GRACE_SECONDS:
            raise LookupError(f"unknown job type {job.type}. Add its handler to every worker of the queue")
        if log_at <= now:
            _LOG.warning(
                "Queue %s: unknown job type %s. Its jobs are snoozed for up to 15 minutes, and then fail. "
                "Add its handler to every worker of the queue.",
                job.queue,
                job.type,
            )
        raise Snooze(_SNOOZE_SECONDS)
