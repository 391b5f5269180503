"""Messages and publish results."""

from __future__ import annotations

import dataclasses
import json
import math
import uuid
from collections.abc import Mapping
from datetime import datetime, timedelta
from typing import Any, TypedDict

from . import _arguments, _tracing
from ._proto import service_pb2

# The broker's limits.
NAME_BYTES_MAX = 128
AMOUNT_MAX = 1_000_000_000
_HEADERS_MAX = 128
_LIMITS_MAX = 16
_KEEP_MAX = timedelta(days=7)

BATCH_TIMEOUT = timedelta(days=7)


class MessageOptions(TypedDict, total=False):
    """The keyword arguments of ``publish`` and ``send``. `Message` describes them."""

    tenant: str
    limits: Mapping[str, float] | None
    headers: Mapping[str, str] | None
    idempotency_key: str
    delay: float | timedelta | None
    at: datetime | None
    ttl: float | timedelta | None
    name: str
    max_delay: float | timedelta | None
    lane: str
    keep: float | timedelta | None
    every: float | timedelta | None
    cron: str | None
    zone: str | None


class Message:
    """A payload with its options, for ``publish_all``. It copies its arguments, so the caller may reuse them.

    Durations are seconds or a ``timedelta``, up to ten years. Raises TypeError or ValueError for an invalid argument.

    Args:
        payload: bytes and strings are sent unchanged. Anything else is sent as JSON, with the header ``content-type``.
            It may consist of dataclasses, dicts with string keys, lists, tuples, strings, finite numbers, booleans and
            None. Other values are errors, because the worker would not get them back.
        tenant: whose message it is, at most 128 bytes; empty for none. Tenants take turns, and can have limits.
        limits: how much the message takes from shared limits that its queue lists, by name: at most 16 amounts from 1
            to 1,000,000,000, which are rounded up.
        headers: strings that the worker gets with the payload.
        idempotency_key: at most 128 bytes; empty for none. If the tenant has published a message with the same key
            within the last 10 minutes, or it is still in the queue, the broker returns its ID and drops this one.
        delay: how long the message waits before it can be delivered; 0 or less for now. By default, the queue decides.
        at: instead of `delay`, when the message is due, with a time zone.
        ttl: how long it can be delivered after that; 0 for no expiry. By default, the queue decides.
        name: for replacing and cancelling it, at most 128 bytes. If a message of the tenant with this name waits in
            the queue, this one replaces it.
        max_delay: however often messages replace each other, the delay ends at the latest this long after the first of
            them was accepted. Unlimited by default.
        lane: at most 128 bytes. The lanes of a tenant take turns, and have the queue's ``per_lane`` limits.
        keep: how long ``lookup`` returns the outcome and the result after the job has ended, up to 7 days. Progress
            also requires it. Without a name and an idempotency key, the message gets a random name.
        every: makes the message a schedule with this interval, at least a second. A schedule needs a name.
        cron: makes it a schedule with a cron expression of five fields.
        zone: the time zone of `cron`, such as "Europe/Berlin"; UTC by default.
    """

    __slots__ = ("_at", "_fields", "_headers")

    def __init__(
        self,
        payload: object,
        *,
        tenant: str = "",
        limits: Mapping[str, float] | None = None,
        headers: Mapping[str, str] | None = None,
        idempotency_key: str = "",
        delay: float | timedelta | None = None,
        at: datetime | None = None,
        ttl: float | timedelta | None = None,
        name: str = "",
        max_delay: float | timedelta | None = None,
        lane: str = "",
        keep: float | timedelta | None = None,
        every: float | timedelta | None = None,
        cron: str | None = None,
        zone: str | None = None,
    ) -> None:
        self._headers = {} if headers is None else _arguments.mapping("headers", headers)
        for key, each in self._headers.items():
            _arguments.text(f"headers[{key!r}]", each)
        self._fields: dict[str, object] = {"payload": _payload(payload, self._headers)}
        for field, text in (("tenant", tenant), ("idempotency_key", idempotency_key), ("name", name), ("lane", lane)):
            if text != "":
                self._fields[field] = _arguments.text(field, text, bytes_max=NAME_BYTES_MAX)
        for field, duration, least in (("delay", delay, -math.inf), ("ttl", ttl, 0), ("max_delay", max_delay, 0)):
            if duration is not None:  # Even 0 overrides the queue's setting.
                self._fields[field + "_ms"] = _arguments.millis(field, duration, least)
        if limits is not None:
            self._fields["limits"] = {
                key: _arguments.amount(f"limits[{key!r}]", amount, 1, AMOUNT_MAX)
                for key, amount in _arguments.mapping("limits", limits).items()
            }
            _arguments.integer("number of limits", len(limits), 0, _LIMITS_MAX)
        if keep is not None:
            if _arguments.seconds("keep", keep) > _KEEP_MAX.total_seconds():
                raise ValueError(f"keep must be at most 7 days (604800 seconds), but is {keep!r}")
            self._fields["keep_ms"] = _arguments.millis("keep", keep)
        if (every, cron, zone) != (None, None, None):
            self._fields["repeat"] = _repeat(every, cron, zone)
        if at is not None:
            if delay is not None:
                raise ValueError("at and delay cannot be combined")
            _arguments.until("at", at)
        self._at = at


@dataclasses.dataclass(frozen=True)
class Published:
    """A message that the broker has accepted and made durable.

    Attributes:
        id: the ID of the message, a UUID.
        duplicate: whether the broker already had a message with this idempotency key. If so, `id` is the ID of that
            message, and nothing new was stored.
        name: the name of the message, for ``lookup``; empty for none.
    """

    id: str
    duplicate: bool
    name: str = ""


def encode(payload: object, options: MessageOptions, *, are_shared: bool = False) -> service_pb2.NewMessage:
    """If the options are shared by several messages, a `Message` may replace them."""
    known = MessageOptions.__annotations__
    if unknown := options.keys() - known.keys():
        raise TypeError(f"{min(unknown)}: unknown option. Expected one of: {', '.join(known)}")
    if not isinstance(payload, Message):
        layers = [Message(payload, **options)]
    elif options and not are_shared:
        raise TypeError(f"{min(options)} must be passed to vez.Message when the payload is a vez.Message")
    else:
        layers = [Message(b"", **options), payload] if options else [payload]
    headers: dict[str, str] = {}
    fields: dict[str, Any] = {}
    for each in layers:
        headers.update(each._headers)
        earlier_limits = fields.get("limits")
        fields.update(each._fields)
        if earlier_limits:
            fields["limits"] = {**earlier_limits, **fields["limits"]}
            _arguments.integer("number of limits", len(fields["limits"]), 0, _LIMITS_MAX)
        if each._at:
            fields["delay_ms"] = _arguments.millis("at", _arguments.until("at", each._at))
    _tracing.inject(headers)
    if len(headers) > _HEADERS_MAX:
        raise ValueError(f"headers must have at most {_HEADERS_MAX} entries, but has {len(headers)}")
    encoded = service_pb2.NewMessage(headers=headers, **fields)
    if encoded.keep_ms and not encoded.name and not encoded.idempotency_key:
        encoded.name = str(uuid.uuid4())
    if not encoded.name and (encoded.keep_ms or "repeat" in fields):
        raise ValueError("name is required for a schedule, and for a message with both keep and idempotency_key")
    return encoded


def is_identified(payload: object, options: MessageOptions) -> bool:
    """Whether the program has given a message a name or an idempotency key. `encode` may add a random name."""
    fields: Mapping[str, object] = payload._fields if isinstance(payload, Message) else options
    return bool(fields.get("name") or fields.get("idempotency_key"))


def follow_up(payload: object, timeout: float | timedelta, options: MessageOptions) -> service_pb2.NewMessage:
    """Returns the message that opens a batch."""
    message = encode(payload, options)
    if message.idempotency_key:
        raise ValueError(
            "idempotency_key is not allowed for a batch. Use name, so that a new batch replaces the old one"
        )
    message.name = message.name or str(uuid.uuid4())
    message.batch_timeout_ms = _arguments.millis("timeout", timeout, least=1)
    return message


def within(tenant: str, message: service_pb2.NewMessage, batch: service_pb2.BatchRef | None) -> service_pb2.NewMessage:
    """Gives a message the tenant of its job or batch, and makes it a member."""
    if message.tenant not in ("", tenant):
        raise ValueError(f"tenant must be {tenant!r}, the tenant of the job or batch, but is {message.tenant!r}")
    message.tenant = tenant
    if batch is not None:
        message.batch.CopyFrom(batch)
    return message


def to_json(field: str, value: object, bytes_max: float = math.inf) -> bytes:
    try:
        encoded = json.dumps(_plain(field, value), ensure_ascii=False, separators=(",", ":")).encode()
    except RecursionError:
        raise ValueError(f"{field} has a circular reference or is nested too deeply") from None
    if len(encoded) > bytes_max:
        raise ValueError(f"{field} must be at most {bytes_max} bytes of JSON, but is {len(encoded)}")
    return encoded


def from_json(encoded: bytes) -> Any:
    """Decodes a result or progress. A worker without this client may have sent other bytes, which are returned."""
    try:
        return json.loads(encoded)
    except (ValueError, RecursionError):
        return encoded or None


def _repeat(every: object, cron: object, zone: object) -> service_pb2.Repeat:
    if cron is None and zone is None:
        return service_pb2.Repeat(every_ms=_arguments.millis("every", every, least=1))
    if cron is None or every is not None:
        raise ValueError("every, cron and zone conflict: use either every, or cron with an optional zone")
    return service_pb2.Repeat(
        cron=_arguments.text("cron", cron, required=True), zone="" if zone is None else _arguments.text("zone", zone)
    )


def _payload(value: object, headers: dict[str, str]) -> bytes:
    if isinstance(value, (bytes, bytearray, memoryview)):
        return bytes(value)
    if isinstance(value, str):
        return _arguments.text("payload", value).encode()
    if not any(key.lower() == "content-type" for key in headers):
        headers["content-type"] = "application/json"
    return to_json("payload", value)


def _plain(path: str, value: object) -> object:
    """Converts dataclasses, and rejects what json.dumps would change silently: other keys than strings, and NaN."""
    if isinstance(value, str):
        return _arguments.text(path, value)
    if isinstance(value, float) and not math.isfinite(value):
        raise ValueError(f"{path} must be a finite number, but is {value}")
    if value is None or isinstance(value, (int, float)):
        return value
    if dataclasses.is_dataclass(value) and not isinstance(value, type):
        return {
            each.name: _plain(f"{path}.{each.name}", getattr(value, each.name)) for each in dataclasses.fields(value)
        }
    if isinstance(value, Mapping):
        return {key: _plain(f"{path}[{key!r}]", each) for key, each in _arguments.mapping(path, value).items()}
    if isinstance(value, (list, tuple)) and not hasattr(value, "_fields"):  # A named tuple would lose its names.
        return [_plain(f"{path}[{index}]", each) for index, each in enumerate(value)]
    raise _arguments.wrong_type(path, "JSON-serializable (dataclass, dict, list, str, int, float, bool or None)", value)
