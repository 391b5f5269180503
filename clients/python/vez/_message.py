"""What producers pass in and get back."""

from __future__ import annotations

import math
from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import timedelta
from typing import Any

from . import _arguments, _tracing
from ._proto import service_pb2

NAME_BYTES_MAX = 128


@dataclass(frozen=True)
class Message:
    """A message to publish. It copies its payload and headers, so the caller may reuse them.

    Durations are seconds or a ``timedelta``, up to ten years. Raises TypeError or ValueError for an invalid field.

    Attributes:
        payload: the content, which the broker never interprets.
        headers: for example the tenant, from which the ``on_enqueue`` script of the queue derives the fairness key.
        idempotency_key: at most 128 bytes; empty for none. If a message with the same key was accepted for the same
            queue within the last 10 minutes, or is still there, the broker returns its ID and does not store this one.
        delay: how long the message waits before it can be delivered. If it is 0 or negative, the message is due now.
        ttl: for how long it can be delivered after that; 0 for ever. An expired message is removed.
        name: for replacing and cancelling it, unique in the queue, at most 128 bytes. If a message with this name
            waits, this one replaces it.
        max_delay: however often messages replace each other, the delay ends at the latest this long after the first of
            them was accepted; 0 for no limit.
    """

    payload: bytes | bytearray | memoryview
    headers: Mapping[str, str] = field(default_factory=dict)
    idempotency_key: str = ""
    delay: float | timedelta = 0
    ttl: float | timedelta = 0
    name: str = ""
    max_delay: float | timedelta = 0

    def __post_init__(self) -> None:
        if not isinstance(self.payload, (bytes, bytearray, memoryview)):
            raise _arguments.wrong_type(
                "payload", "bytes, such as text.encode() or json.dumps(x).encode()", self.payload
            )
        object.__setattr__(self, "payload", bytes(self.payload))
        object.__setattr__(self, "headers", _arguments.mapping("headers", self.headers))
        self._fields()

    def _fields(self) -> dict[str, Any]:
        """Returns the validated fields, as the protocol names them."""
        return {
            "payload": self.payload,
            "headers": {key: _arguments.text(f"headers[{key!r}]", each) for key, each in self.headers.items()},
            "idempotency_key": _arguments.text("idempotency_key", self.idempotency_key, bytes_max=NAME_BYTES_MAX),
            "delay_ms": _millis(max(0, _arguments.seconds("delay", self.delay, least=-math.inf))),
            "ttl_ms": _millis(_arguments.seconds("ttl", self.ttl)),
            "name": _arguments.text("name", self.name, bytes_max=NAME_BYTES_MAX),
            "max_delay_ms": _millis(_arguments.seconds("max_delay", self.max_delay)),
        }


@dataclass(frozen=True)
class Published:
    """A message that the broker has accepted and made durable.

    Attributes:
        id: the ID of the message, a UUID.
        duplicate: whether the broker already had a message with this idempotency key. If so, `id` is the ID of that
            message, and nothing new was stored.
    """

    id: str
    duplicate: bool


def encode(message: Message | bytes | bytearray | memoryview) -> service_pb2.NewMessage:
    fields = (message if isinstance(message, Message) else Message(message))._fields()
    _tracing.inject(fields["headers"])
    return service_pb2.NewMessage(**fields)


def _millis(seconds: float) -> int:
    """Rounds up, so that a message is never early."""
    return math.ceil(seconds * 1_000)
