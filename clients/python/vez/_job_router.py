"""Chooses a handler by the type of a job."""

from __future__ import annotations

import inspect
import logging
from typing import Any, Callable, TypeVar

from . import _handler
from ._handler import Handler
from ._job import Decline, Job, UnknownType

_LOG = logging.getLogger("vez")

_Result = TypeVar("_Result")

# The key of the fallback. No type has this name.
_FALLBACK = ""


def route(*handlers: Callable[[Job], _Result]) -> Callable[[Job], _Result]:
    """Combines handlers from `JobType.handler` into one. One ordinary handler may be the fallback for all other jobs.

    Without a fallback, the worker declines other jobs (see `Decline`). A job of an unknown type is offered again until
    a worker has a handler for it, and never becomes a dead letter.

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

    def as_function(self, like: Callable[..., object]) -> Callable[[Job], Any]:
        """Returns a handler that is async if `like` is. Decorators that use functools.wraps keep its route."""

        def handle(job: Job) -> Any:
            return self.handlers.get(job.type, self.handlers.get(_FALLBACK, _decline))(job)

        async def handle_async(job: Job) -> Any:
            result = handle(job)
            return await result if inspect.isawaitable(result) else result

        function = handle_async if _handler.is_coroutine_function(like) else handle
        vars(function).update(_vez_route=self, __wrapped__=like)
        return function


def _decline(job: Job) -> None:
    if job.type:
        raise UnknownType(f"unknown job type {job.type}")
    raise Decline("the message has no job type. Publish it with one, or add a fallback to the route")
