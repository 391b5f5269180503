"""What producers pass in and get back."""

from __future__ import annotations

import math
from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import timedelta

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
        options = {
            "idempotency_key": _arguments.text("idempotency_key", self.idempotency_key, bytes_max=NAME_BYTES_MAX),
            "delay_ms": _millis("delay", self.delay, least=-math.inf),
            "ttl_ms": _millis("ttl", self.ttl),
            "name": _arguments.text("name", self.name, bytes_max=NAME_BYTES_MAX),
            "max_delay_ms": _millis("max_delay", self.max_delay),
        }
        vars(self).update(  # The class is frozen.
            payload=_payload(self.payload),
            headers=_headers(self.headers),
            _options={key: each for key, each in options.items() if each},  # As the protocol names them.
        )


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
    if isinstance(message, Message):
        # The headers are checked again, because the program can change them.
        payload, headers, options = message.payload, _headers(message.headers), vars(message)["_options"]
    else:
        payload, headers, options = message, {}, {}
    _tracing.inject(headers)
    return service_pb2.NewMessage(payload=_payload(payload), headers=headers, **options)


def _payload(value: object) -> bytes:
    if not isinstance(value, (bytes, bytearray, memoryview)):
        raise _arguments.wrong_type("payload", "bytes, such as text.encode() or json.dumps(x).encode()", value)
    return bytes(value)


def _headers(value: object) -> dict[str, str]:
    headers = _arguments.mapping("headers", value)
    for key, each in headers.items():
        _arguments.text(f"headers[{key!r}]", each)
    return headers


def _millis(name: str, value: object, least: float = 0) -> int:
    """Rounds up, so that a message is never early."""
    if type(value) is int and value == 0:  # The usual case, which is worth a shortcut.
        return 0
    return math.ceil(max(0, _arguments.seconds(name, value, least)) * 1_000)
