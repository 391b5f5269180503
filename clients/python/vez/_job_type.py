"""Job types, which build messages and handlers."""

from __future__ import annotations

import logging
from collections.abc import Sequence
from datetime import timedelta
from typing import TYPE_CHECKING, Any, Callable, Generic, TypeVar

from . import _arguments, _handler, _message
from ._job import Decline, Job, Permanent
from ._job_router import Route
from ._message import Message, MessageOptions
from ._payloads import DictCodec, PydanticCodec

if TYPE_CHECKING:
    from typing_extensions import Unpack

_LOG = logging.getLogger("vez")

# The names of all types with max_attempts=1. A worker must know them in advance, however their handlers are wrapped.
single_attempt_types: set[str] = set()

_Payload = TypeVar("_Payload")
_Result = TypeVar("_Result")


class JobType(Generic[_Payload]):
    """A kind of job with a checked payload. Define it in a module that producers and workers share.

    Raises TypeError or ValueError for an invalid argument, and ImportError if pydantic is needed but missing.

    Args:
        name: 1 to 128 bytes, without whitespace, control characters or square brackets.
        payload: the type of the payload. Any type except ``dict``, such as a dataclass, a TypedDict or a pydantic
            model, requires pydantic, and may contain UUID, Decimal and timezone-aware datetime values.
        queue: the queue of its messages.
        max_attempts: at least 1. It can only lower the queue's setting.
        timeout: for each attempt, in seconds or as a ``timedelta``. It can only lower the queue's setting.
        retry_delays: the delays before the first retry, the second, and so on, in place of the queue's.
        defaults: options for each `Message`, except for ``unique_key`` and ``idempotency_key``. A schedule or a
            follow-up omits those that it cannot have.
    """

    def __init__(
        self,
        name: str,
        payload: type[_Payload],
        *,
        queue: str,
        max_attempts: int | None = None,
        timeout: float | timedelta | None = None,
        retry_delays: Sequence[float | timedelta] | None = None,
        **defaults: Unpack[MessageOptions],
    ) -> None:
        self.name = _message.type_name("name", name)
        self.queue = _arguments.queue_name(queue)
        self._max_attempts = (
            0 if max_attempts is None else _arguments.integer("max_attempts", max_attempts, 1, 2**31 - 1)
        )
        self._timeout_ms = 0 if timeout is None else _arguments.millis("timeout", timeout, least=0.001)
        self._retry_delays_ms = [] if retry_delays is None else _arguments.retry_delays(retry_delays)
        if keys := defaults.keys() & {"unique_key", "idempotency_key"}:
            raise TypeError(f"{min(keys)} identifies one message, not a job type. Pass it to message()")
        if unknown := defaults.keys() - MessageOptions.__annotations__.keys():
            known = sorted(MessageOptions.__annotations__.keys() - {"unique_key", "idempotency_key", "type"})
            expected = ", ".join(["max_attempts", "timeout", "retry_delays", *known])
            raise TypeError(f"{min(unknown)}: unknown option. Expected one of: {expected}")
        self._defaults = defaults
        self._build(b"", {"unique_key": "any"})  # Validates the defaults, some of which require a key.
        self._codec = DictCodec() if payload is dict else PydanticCodec(payload)
        self._has_warned = False
        if self._max_attempts == 1:
            single_attempt_types.add(self.name)

    def message(self, payload: _Payload, **options: Unpack[MessageOptions]) -> Message:
        """Returns a message of this type. Its options replace the defaults, except that headers and limits are merged.

        Raises TypeError or ValueError for an invalid option, or a payload that would not arrive exactly.
        """
        return self._build(self._codec.encode(payload), options)

    def handler(self, function: Callable[[Job, _Payload], _Result]) -> Callable[[Job], _Result]:
        """Turns a function of a job and its payload into a handler for ``consume`` or `route`. Use it as a decorator.

        A job with an invalid payload is declined (see `Decline`). A result is encoded like a payload.
        """
        _handler.validate(function, is_async=_handler.is_coroutine_function(function), is_typed=True)

        def handle(job: Job) -> _Result:
            try:
                payload = self._codec.decode(job.payload)
            except ValueError as error:
                raise Decline(str(error)) from None
            except Exception as error:  # A validator's own error, whose text may quote the payload.
                raise Decline(f"invalid payload: a validator raised {type(error).__name__}") from None
            self._apply_limits(job)
            job._effects.encode_result = self._codec.encode_result
            return function(job, payload)

        return Route({self.name: handle}, {self.name: self.queue}).as_function(like=function)

    def _build(self, payload: bytes, options: MessageOptions) -> Message:
        merged: dict[str, Any] = {**self._defaults, **options}
        if "type" in merged:
            raise TypeError("type cannot be set, because it is the name of the job type")
        inherited = MessageOptions.__annotations__.keys() - options.keys()
        if options.get("cron") or options.get("every"):
            for field in inherited & {"at", "delay", "max_delay", "keep", "on_conflict"}:
                merged.pop(field, None)
        if "at" in options or "delay" in options:
            inherited.discard("delay")
            merged.update(at=options.get("at"), delay=options.get("delay"))
        for field in ("headers", "limits"):
            layers = [_arguments.mapping(field, each.get(field) or {}) for each in (self._defaults, options)]
            merged[field] = {**layers[0], **layers[1]}
        _message.mark_as_json(merged["headers"])
        message = Message(self.queue, payload, type=self.name, **merged)
        message._inherited = inherited
        return message

    def _apply_limits(self, job: Job) -> None:
        limits = job._limits
        is_dead_letter = "vez-attempts" in job.headers  # It keeps its attempts.
        has_more_attempts = not is_dead_letter and 0 < limits.max_attempts < self._max_attempts
        has_more_time = not is_dead_letter and 0 < limits.timeout_ms < self._timeout_ms
        if (has_more_attempts or has_more_time) and not self._has_warned:
            self._has_warned = True
            _LOG.warning(
                "Queue %s: job type %s cannot raise the queue's %s, so the lower value applies. Change the queue.",
                job.queue,
                self.name,
                "max_attempts" if has_more_attempts else "timeout",
            )
        is_last = 0 < self._max_attempts <= job.attempts + 1 and not (has_more_attempts or is_dead_letter)
        delays = self._retry_delays_ms
        if (worker := job._effects.worker) and (is_last or self._timeout_ms or delays):
            worker.limit(self._timeout_ms, is_last, delays[min(job.attempts, len(delays) - 1)] if delays else None)
        if is_last:
            job.is_last_attempt = limits.is_last_of_type = True
            if job.attempts >= self._max_attempts:
                raise Permanent(f"all {self._max_attempts} attempts of its type have already failed")
            if self._max_attempts == 1 and limits.losses:
                raise Permanent("its worker was lost while this job was running, and its type allows only one attempt")
