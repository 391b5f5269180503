"""The settings that applications declare. The broker checks their ranges."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import timedelta
from typing import Any, Literal, TypedDict

from . import _arguments
from ._proto import settings_pb2


@dataclass(frozen=True)
class Limits:
    """The limits of each tenant of a queue. None is unlimited.

    Attributes:
        concurrency: the maximum number of running jobs, 0 to 1,000,000.
        rate: the maximum number of deliveries per second.
        burst: the token bucket's capacity, in deliveries; by default one second's worth.
        backlog: the maximum number of pending messages. Further ones are rejected (``TENANT_BACKLOG_FULL``).
    """

    concurrency: int | None = None
    rate: float | None = None
    burst: float | None = None
    backlog: int | None = None


@dataclass(frozen=True)
class LaneLimits:
    """The limits of each lane of a queue. None is unlimited.

    Attributes:
        concurrency: the maximum number of running jobs, 1 or more.
        rate: the maximum number of deliveries per second, at least one per hour.
    """

    concurrency: int | None = None
    rate: float | None = None


class QueueSettings(TypedDict, total=False):
    """The keyword arguments of ``declare_queue``. Durations are seconds or a ``timedelta``. None declares nothing.

    Attributes:
        per_tenant: the limits of each tenant that has none of its own. Unlimited by default.
        per_lane: the limits of each lane. Unlimited by default.
        require_tenant: whether messages without a tenant are rejected. By default, true if `per_tenant` has a limit.
        shared_limits: ``"llm:tokens"`` applies to every message, ``"customer:{tenant}"`` does so with the tenant
            inserted, and ``"endpoint:*"`` lets messages name limits with this prefix.
        timeout: how long a handler may run before it gets the stop signal. Unlimited by default.
        visibility_timeout: how long the jobs of a crashed worker stay leased: 1 second to 12 hours, by default 30 s.
        max_attempts: failed attempts after which a message becomes a dead letter; 0 for no limit, 20 by default.
        retry_delays: the delays before the first retry, the second, and so on; the last one repeats. 1 to 16 delays of
            up to 7 days, by default ``[1, 10, 60, 300, 600]``. The broker adds jitter.
        dead_letter_queue: the queue that gets the dead letters; ``QUEUE.dlq`` by default.
        delay: the delay of messages that have none of their own; 0 by default.
        ttl: the time to live of messages that have none of their own; no expiry by default.
        fair_by: what tenants share equally; "messages" by default.
        keep_order: whether a failed or snoozed message keeps its position, and pauses its lane or else its tenant.
        idempotency_scope: where idempotency keys are unique; "tenant" by default.
        idempotency_window: a fixed time for which idempotency keys are remembered.
        tags, attributes: strings that the broker only stores. Any permission for the queue can read the attributes.
        max_per_consumer: the maximum number of unsettled messages of a worker that uses ``fila.v1``.
        on_enqueue: a Lua script. By default, the queue keeps its script; an empty string removes it.
        on_failure: a Lua script, declared in the same way.
        paused: whether deliveries are stopped. The queue still accepts messages.
    """

    per_tenant: Limits | None
    per_lane: LaneLimits | None
    require_tenant: bool | None
    shared_limits: Sequence[str] | None
    timeout: float | timedelta | None
    visibility_timeout: float | timedelta | None
    max_attempts: int | None
    retry_delays: Sequence[float | timedelta] | None
    delay: float | timedelta | None
    ttl: float | timedelta | None
    fair_by: Literal["messages", "time"] | None
    keep_order: bool | None
    idempotency_scope: Literal["tenant", "queue"] | None
    idempotency_window: float | timedelta | None
    dead_letter_queue: str | None
    tags: Mapping[str, str] | None
    attributes: Mapping[str, str] | None
    max_per_consumer: int | None
    on_enqueue: str | None
    on_failure: str | None
    paused: bool | None


class LimitSettings(TypedDict, total=False):
    """The keyword arguments of ``declare_limit``. By default, a shared limit is unlimited.

    Attributes:
        concurrency: the maximum number of running jobs in all queues together, 0 to 1,000,000.
        rate: the amount that messages may take per second.
        burst: the token bucket's capacity; by default one second's worth.
        paused: whether the delivery of all messages with this limit is stopped.
    """

    concurrency: int | None
    rate: float | None
    burst: float | None
    paused: bool | None


class TenantSettings(TypedDict, total=False):
    """The keyword arguments of ``declare_tenant``.

    Attributes:
        concurrency, rate, burst, backlog: as in `Limits`. By default, the queue's ``per_tenant`` applies.
        weight: the tenant's share is proportional to its weight; 1 by default.
        paused: whether deliveries are stopped. The queue still accepts the tenant's messages.
    """

    concurrency: int | None
    rate: float | None
    burst: float | None
    backlog: int | None
    weight: int | None
    paused: bool | None


def encode(kind: type, settings: Mapping[str, Any]) -> settings_pb2.Settings:
    """Converts the keyword arguments that one of the classes above describes."""
    if unknown := settings.keys() - kind.__annotations__.keys():
        raise TypeError(f"{min(unknown)}: unknown setting. Expected one of: {', '.join(kind.__annotations__)}")
    encoded = settings_pb2.Settings(**_fields(settings_pb2.Settings, "", settings))
    if encoded.per_tenant.ListFields() and not encoded.HasField("require_tenant"):
        encoded.require_tenant = True  # A forgotten tenant would turn these limits into limits of the queue.
    return encoded


def _fields(message: Any, prefix: str, settings: Mapping[str, Any]) -> dict[str, Any]:
    """Checks each value against the type of its field in the protocol."""
    fields: dict[str, Any] = {}
    for name, value in settings.items():
        path, field = prefix + name, message.DESCRIPTOR.fields_by_name.get(name)
        if value is None:
            continue
        if name == "retry_delays":
            fields["retry_delays_ms"] = _arguments.retry_delays(value)
        elif field is None:
            fields[name + "_ms"] = _arguments.millis(path, value)
        elif name in ("per_tenant", "per_lane"):
            kind = Limits if name == "per_tenant" else LaneLimits
            if not isinstance(value, kind):
                raise _arguments.wrong_type(path, f"vez.{kind.__name__}", value)
            fields[name] = _fields(settings_pb2.Limits, path + ".", vars(value))
        elif name == "shared_limits":
            if not isinstance(value, Sequence) or isinstance(value, (str, bytes)):
                raise _arguments.wrong_type(path, "a list of names", value)
            fields[name] = [_arguments.text(path, each) for each in value]
        elif name in ("tags", "attributes"):
            fields[name] = {key: _arguments.text(path, each) for key, each in _arguments.mapping(path, value).items()}
        elif field.type == field.TYPE_BOOL:
            fields[name] = _arguments.boolean(path, value)
        elif field.type == field.TYPE_STRING:
            fields[name] = _arguments.text(path, value)
        elif field.type == field.TYPE_DOUBLE:
            fields[name] = _arguments.number(path, value)
        else:
            fields[name] = _arguments.integer(path, value, 0, 2 ** (31 if field.type == field.TYPE_UINT32 else 63) - 1)
    return fields
