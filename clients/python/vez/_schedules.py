"""Holds declarations of schedules, so that the broker knows which ones a live process still wants."""

from __future__ import annotations

import logging
import threading
from contextlib import suppress
from queue import Empty
from typing import Any, Callable

from . import _errors, _process
from ._errors import VezError
from ._proto import admin_pb2

_LOG = logging.getLogger("vez")

_RENEW_SECONDS = 30

_SUPERSEDED = (
    "another process holds a newer declaration of its schedules. This one applies two minutes after that process "
    "has gone. If no deployment is in progress, let only one service declare the queue's schedules"
)


class HeldSchedules:
    """Renews each declaration in a thread of its own, so that an unavailable queue cannot delay the others."""

    def __init__(self, call: Callable[[str, Any, Any, Callable[[VezError], bool]], Any]) -> None:
        self._call = call
        self._held: dict[str, Any] = {}  # By queue name: a wake-up queue, which even a signal handler may fill.
        self._is_closed = False

    def declare(self, request: admin_pb2.DeclareSchedulesRequest) -> None:
        """If the call fails, the previous declaration is still held."""
        if is_superseded := self._send(request, _errors.is_transient):
            _LOG.warning("Queue %s: %s.", request.queue, _SUPERSEDED)
        previous, wake = self._held.get(request.queue), _process.new_queue()
        self._held[request.queue] = wake
        if previous is not None:
            previous.put(None)
        if not request.force and not self._is_closed:
            arguments = (request, wake, is_superseded)
            threading.Thread(target=self._renew, args=arguments, name="vez-schedules", daemon=True).start()

    def close(self) -> None:
        self._is_closed = True
        for wake in list(self._held.values()):
            wake.put(None)

    def _send(self, request: admin_pb2.DeclareSchedulesRequest, should_repeat: Callable[[VezError], bool]) -> bool:
        response = self._call("VezAdmin/DeclareSchedules", request, admin_pb2.DeclareSchedulesResponse, should_repeat)
        return bool(response.superseded)

    def _is_held(self, queue: str, wake: Any) -> bool:
        return (
            self._held[queue] is wake and not self._is_closed and not _process.is_forked()
        )  # Greenlets survive forks.

    def _renew(self, request: admin_pb2.DeclareSchedulesRequest, wake: Any, was_superseded: bool) -> None:
        has_failed = False
        while True:
            with suppress(Empty):
                wake.get(timeout=_RENEW_SECONDS)
            if not self._is_held(request.queue, wake):
                return
            try:
                is_superseded = self._send(request, lambda _: False)
            except Exception as error:  # Closing the client causes other errors than VezError.
                if not has_failed and self._is_held(request.queue, wake):
                    _LOG.warning("Queue %s: cannot renew the declared schedules, retrying: %s", request.queue, error)
                has_failed = True
            else:
                if is_superseded and not was_superseded and self._is_held(request.queue, wake):
                    _LOG.warning("Queue %s: %s.", request.queue, _SUPERSEDED)
                was_superseded, has_failed = is_superseded, False
