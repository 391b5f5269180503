"""Messages and publish results."""

from __future__ import annotations

import dataclasses
import json
import math
import re
import uuid
from collections.abc import Collection, Mapping
from datetime import datetime, timedelta
from typing import Any, Callable, Literal, NoReturn, Optional, TypedDict

from . import _arguments, _trace_headers
from ._proto import service_pb2

# The broker's limits.
NAME_BYTES_MAX = 128
AMOUNT_MAX = 1_000_000_000
_HEADERS_MAX = 128
_LIMITS_MAX = 16
_JITTER_MS_MAX = 86_400_000
_KEEP_MAX = timedelta(days=7)

BATCH_TIMEOUT = timedelta(days=7)

# The default of an argument for which None is a value.
ABSENT: Any = object()

# Options that other job queues have.
_HABITS = {"name", "key", "id", "job_id", "jobId", "task_id"}

Headers = Callable[[], Mapping[str, Optional[str]]]
OnConflict = Literal["fail", "skip", "replace"]
PublishStatus = Literal["created", "duplicate", "skipped", "replaced"]


class MessageOptions(TypedDict, total=False):
    """The keyword arguments of `Message`, which describes them."""

    tenant: str
    limits: Mapping[str, float] | None
    headers: Mapping[str, str] | None
    idempotency_key: str
    delay: float | timedelta | None
    at: datetime | None
    ttl: float | timedelta | None
    type: str
    unique_key: str
    on_conflict: OnConflict
    handle: bool
    max_delay: float | timedelta | None
    lane: str | None
    keep: float | timedelta | None
    every: float | timedelta | None
    cron: str | None
    zone: str | None
    jitter: float | timedelta | None
    catch_up: float | timedelta | None


class Message:
    """A payload with its queue and options. It copies its arguments, and can be published any number of times.

    Durations are seconds or a ``timedelta``, up to ten years. Raises TypeError or ValueError for an invalid argument.

    Args:
        queue: the name of the queue.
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
        type: the name of its `JobType`, by which a `route` chooses the handler; empty for none.
        unique_key: identifies unfinished work within the queue and tenant, at most 128 bytes; empty for none.
        on_conflict: what happens if an unfinished message holds the unique key. "fail" raises `UniqueKeyConflict`,
            "skip" keeps the existing message, and "replace" replaces it. A message of another type always conflicts.
        handle: whether ``lookup`` and ``cancel`` can find the message by its ID, which costs throughput. A unique key
            implies it.
        max_delay: with "replace": however often messages replace each other, the delay ends at the latest this long
            after the first of them was accepted. Unlimited by default.
        lane: at most 128 bytes; empty for none. The lanes of a tenant take turns, and have the queue's ``per_lane``
            limits. By default, a message that a job publishes inherits the job's lane.
        keep: how long ``lookup`` returns the outcome and the result after the job has ended, up to 7 days. Progress
            also requires it. It implies `handle`.
        every: makes the message a schedule with this interval, at least a second. A schedule needs a unique key.
        cron: makes it a schedule with a cron expression of five fields.
        zone: the time zone of `cron`, such as "Europe/Berlin"; UTC by default.
        jitter: delays each run of a schedule by a fixed offset below this duration, so that many schedules are not
            due at once. At most a day, and at most the interval between runs.
        catch_up: a schedule makes up for the runs that it has missed within this time, in order and one at a time. By
            default, an outage leaves one run.
    """

    __slots__ = ("_at", "_fields", "_headers", "_inherited", "_queue")

    def __init__(
        self,
        queue: str,
        payload: object,
        *,
        tenant: str = "",
        limits: Mapping[str, float] | None = None,
        headers: Mapping[str, str] | None = None,
        idempotency_key: str = "",
        delay: float | timedelta | None = None,
        at: datetime | None = None,
        ttl: float | timedelta | None = None,
        type: str = "",
        unique_key: str = "",
        on_conflict: OnConflict = "fail",
        handle: bool = False,
        max_delay: float | timedelta | None = None,
        lane: str | None = None,
        keep: float | timedelta | None = None,
        every: float | timedelta | None = None,
        cron: str | None = None,
        zone: str | None = None,
        jitter: float | timedelta | None = None,
        catch_up: float | timedelta | None = None,
        **unknown: NoReturn,
    ) -> None:
        if habits := unknown.keys() & _HABITS:
            raise TypeError(
                f"{min(habits)}: unknown option. For the kind of job, use a job type (vez.JobType). "
                "To identify one job, use unique_key"
            )
        if unknown:
            raise TypeError(
                f"{min(unknown)}: unknown option. Expected one of: {', '.join(MessageOptions.__annotations__)}"
            )
        self._queue = _arguments.queue_name(queue)
        self._headers = {} if headers is None else _arguments.mapping("headers", headers)
        for key, each in self._headers.items():
            _arguments.text(f"headers[{key!r}]", each)
        self._fields: dict[str, Any] = {"payload": _payload(payload, self._headers)}
        for field, text in (("tenant", tenant), ("idempotency_key", idempotency_key), ("unique_key", unique_key)):
            if text != "":
                self._fields[field] = _arguments.text(field, text, bytes_max=NAME_BYTES_MAX)
        if _arguments.boolean("handle", handle):
            self._fields["handle"] = True
        if lane is not None:
            self._fields["lane"] = _arguments.text("lane", lane, bytes_max=NAME_BYTES_MAX)
        if type != "":
            self._fields["type"] = type_name("type", type)
        if on_conflict not in ("fail", "skip", "replace"):
            raise ValueError(f"on_conflict must be 'fail', 'skip' or 'replace', but is {on_conflict!r}")
        self._fields["on_conflict"] = f"ON_CONFLICT_{on_conflict.upper()}"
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
        if jitter is not None:
            _set_jitter(self._fields.get("repeat"), jitter)
        if catch_up is not None and (catch_up_ms := _arguments.millis("catch_up", catch_up)):
            if "repeat" not in self._fields:
                raise ValueError("catch_up is only for a schedule. Add cron or every")
            self._fields["repeat"].catch_up_ms = catch_up_ms
        if at is not None:
            if delay is not None:
                raise ValueError("at and delay cannot be combined")
            _arguments.until("at", at)
        self._at = at
        self._inherited: Collection[str] = ()  # The options that come from the defaults of a job type.
        self._check_keys(on_conflict)

    @property
    def queue(self) -> str:
        """The name of the queue."""
        return self._queue

    def outbox_row(self) -> dict[str, Any]:
        """Returns the values to insert into the table ``vez_outbox``, by column. See docs/guides/outbox.md.

        They are the strings ``queue``, ``tenant`` and ``type``, and the bytes ``payload`` and ``options``. The options
        include the current trace. Insert the row at once, because a delay counts from the insert.
        """
        return outbox_row(*encode(self))

    def _check_keys(self, on_conflict: OnConflict) -> None:
        """The broker checks this too, but for ``job.chain`` only after the work is done, and never in a unit test."""
        fields = self._fields
        if fields.get("max_delay_ms") and on_conflict != "replace":
            raise ValueError("max_delay is only allowed with on_conflict='replace'")
        if "repeat" in fields and on_conflict == "skip":
            raise ValueError("on_conflict must not be 'skip' for a schedule, which always updates the existing one")
        if "unique_key" not in fields and ("repeat" in fields or on_conflict != "fail"):
            raise ValueError("unique_key is required for a schedule, and for on_conflict")


@dataclasses.dataclass(frozen=True)
class Published:
    """The result of a publish, and a handle for ``lookup`` and ``cancel``.

    Attributes:
        id: the ID of the message, a UUID. If nothing was stored, the ID of the existing message.
        status: "created", or "replaced" if the message has replaced another. Nothing was stored if it is "skipped" (the
            unique key is held) or "duplicate" (the idempotency key is known).
        queue, tenant: as they were published.
        unique_key: empty if the message has none.
        has_handle: whether the job can be looked up and cancelled (see the option ``handle``). A handle means this one
            job, and never a newer job with the same key.
    """

    id: str
    status: PublishStatus
    queue: str
    tenant: str
    unique_key: str
    has_handle: bool


def type_name(field: str, value: object) -> str:
    name = _arguments.text(field, value, bytes_max=NAME_BYTES_MAX, required=True)
    if re.search(r"[\s\x00-\x1f\x7f-\x9f\[\]]", name):
        raise ValueError(f"{field} must not contain whitespace, control characters or square brackets, but is {name!r}")
    return name


def encode(message: Message) -> tuple[str, service_pb2.NewMessage]:
    """Returns the queue, and a new copy of the message with the current trace."""
    if not isinstance(message, Message):
        raise _arguments.wrong_type("message", "a vez.Message(queue, payload) or come from JobType.message()", message)
    encoded = service_pb2.NewMessage(headers=message._headers, **message._fields)
    _trace_headers.inject(encoded)
    _check_header_count(encoded)
    if message._at:
        encoded.delay_ms = _arguments.millis("at", _arguments.until("at", message._at))
    return message.queue, encoded


def encode_single(first: Message | str, payload: object, options: MessageOptions) -> tuple[str, service_pb2.NewMessage]:
    """Encodes the arguments of ``publish``: a message, or a queue with a payload and options."""
    if isinstance(first, Message):
        if options or payload is not ABSENT:
            raise TypeError(f"{min(options, default='payload')} must be passed where the message is created")
        message = first
    elif callable(getattr(first, "message", None)):  # A JobType, whose module imports this one.
        raise TypeError("A job type is not a message or a queue. Pass job_type.message(payload)")
    elif payload is ABSENT:
        raise _arguments.wrong_type("message", "a vez.Message(queue, payload)", first)
    else:
        message = Message(first, payload, **options)
    return encode(message)


def add_headers(message: service_pb2.NewMessage, headers: Headers | None) -> None:
    """Applies the client's option ``headers``, except to a schedule. The message's own headers take precedence."""
    if headers is not None and not message.HasField("repeat"):
        for key, value in _arguments.mapping("result of headers()", headers()).items():
            if value is not None and key not in message.headers:
                message.headers[key] = _arguments.text(f"headers()[{key!r}]", value)
        _check_header_count(message)


def _check_header_count(message: service_pb2.NewMessage) -> None:
    if len(message.headers) > _HEADERS_MAX:
        raise ValueError(f"headers must have at most {_HEADERS_MAX} entries, but has {len(message.headers)}")


def outbox_row(queue: str, message: service_pb2.NewMessage) -> dict[str, Any]:
    """Moves the fields that have their own columns out of an encoded message."""
    row = {"queue": queue, "tenant": message.tenant, "type": message.type, "payload": message.payload}
    message.tenant, message.type, message.payload = "", "", b""
    return {**row, "options": message.SerializeToString()}


def make_follow_up(message: service_pb2.NewMessage, source: Message, timeout: float | timedelta) -> None:
    """Lets an encoded message open a batch, without the defaults of its job type that cannot apply."""
    for field in ("delay_ms", "max_delay_ms", "ttl_ms"):
        if field.removesuffix("_ms") in source._inherited:
            message.ClearField(field)
    if "on_conflict" in source._inherited and message.on_conflict == service_pb2.ON_CONFLICT_REPLACE:
        message.ClearField("on_conflict")
    if message.idempotency_key:
        raise ValueError("idempotency_key is not allowed for a batch. Use unique_key with on_conflict='skip'")
    if message.on_conflict == service_pb2.ON_CONFLICT_REPLACE:
        raise ValueError("on_conflict must not be 'replace' for a batch. Cancel the old batch first")
    message.unique_key = message.unique_key or str(uuid.uuid4())
    message.batch_timeout_ms = _arguments.millis("timeout", timeout, least=1)


def within(tenant: str, message: service_pb2.NewMessage, batch: service_pb2.BatchRef | None) -> service_pb2.NewMessage:
    """Gives a message the tenant of its job or batch, and makes it a member."""
    if message.idempotency_key:
        raise ValueError("idempotency_key is not allowed in a job or batch, which publishes each message only once")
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
    return check_size(field, encoded, bytes_max)


def check_size(field: str, encoded: bytes, bytes_max: float) -> bytes:
    if len(encoded) > bytes_max:
        raise ValueError(f"{field} must be at most {bytes_max} bytes of JSON, but is {len(encoded)}")
    return encoded


def from_json(encoded: bytes) -> Any:
    """Decodes a result or progress. A worker without this client may have sent other bytes, which are returned."""
    try:
        return json.loads(encoded)
    except (ValueError, RecursionError):
        return encoded or None


def _set_jitter(repeat: service_pb2.Repeat | None, jitter: object) -> None:
    millis = _arguments.millis("jitter", jitter)
    if not millis:
        return
    if repeat is None:
        raise ValueError("jitter is only for a schedule. Add cron or every")
    if millis > _JITTER_MS_MAX or 0 < repeat.every_ms < millis:
        raise ValueError(f"jitter must be at most a day (86400 seconds) and at most the interval, but is {jitter!r}")
    repeat.jitter_ms = millis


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
    if isinstance(value, Message):
        raise TypeError("payload must not be a vez.Message. A message contains its queue, so pass it alone")
    mark_as_json(headers)
    return to_json("payload", value)


def mark_as_json(headers: dict[str, str]) -> None:
    if not any(key.lower() == "content-type" for key in headers):
        headers["content-type"] = "application/json"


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
