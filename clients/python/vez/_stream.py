"""Streaming calls to one node."""

from __future__ import annotations

import re
import threading
from contextlib import suppress
from typing import Any, Generic, TypeVar

import grpc

from . import _errors
from ._errors import VezError

# Codes with which any stream ends if a retry cannot succeed.
FATAL_CODES = {"UNAUTHENTICATED", "PERMISSION_DENIED", "UNIMPLEMENTED"}

# A node that has not opened a stream after this time is replaced by another.
_OPEN_SECONDS = 5

_DEFAULT_MESSAGE_BYTES = 4 * 1024 * 1024

Response = TypeVar("Response")


class Stream(Generic[Response]):
    """A bidirectional streaming call."""

    def __init__(self, node: int, call: Any) -> None:
        self.node = node
        self.message_bytes_max = 0  # Only known for publishing.
        self._call = call

    @property
    def has_ended(self) -> bool:
        return bool(self._call.done())

    def cancel(self) -> None:
        self._call.cancel()

    def bytes_max(self) -> int:
        """Waits for the broker's size limit, which it sends as soon as the stream is open.

        Returns its default if the header is invalid, and 0 if the stream has ended. Ends the stream if the node
        does not answer in time.
        """
        timer = threading.Timer(_OPEN_SECONDS, self._call.cancel)
        timer.daemon = True
        timer.start()
        try:
            stated = dict(self._call.initial_metadata() or ()).get("vez-max-message-bytes")
        finally:
            timer.cancel()
        if stated is None:  # A rejected call has no headers either, and its status follows at once.
            with suppress(grpc.FutureTimeoutError):
                with suppress(grpc.FutureCancelledError):
                    self._call.exception(timeout=1)
                return 0
        return int(stated) if stated and re.fullmatch("[1-9][0-9]{3,8}", stated) else _DEFAULT_MESSAGE_BYTES

    def receive(self) -> Response | None:
        """Waits for the next response. Returns None if the stream has ended, see `error`."""
        try:
            return next(self._call, None)
        except grpc.RpcError:
            return None

    def error(self) -> VezError:
        """Returns why the stream has ended."""
        return _errors.of_call(self._call)
