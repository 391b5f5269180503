"""The job that a handler receives, and the verdicts it can raise."""

from __future__ import annotations

import asyncio
import json
import threading
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import datetime, timedelta, timezone
from functools import partial
from typing import Any, Callable, Protocol

from . import _arguments, _message
from ._attempt import StopReason
from ._message import BATCH_TIMEOUT, Message
from ._proto import service_pb2
from ._status import Counts, counts_of, time_of

# The broker's limits.
_MESSAGES_MAX = 1_024
_PROGRESS_BYTES_MAX = 1_024

# The start of the year 9999. A datetime cannot be much later.
_TIME_MS_MAX = 253_370_764_800_000

# Leaves room for the fields of `Effects.envelope`.
_ENVELOPED_BYTES_MAX = 800


class StopSignal(threading.Event):
    """An event with a reason."""

    def __init__(self, reason: StopReason | None = None) -> None:
        super().__init__()
        self.reason = reason
        if reason:
            self.set()

    def __bool__(self) -> bool:
        """Otherwise, ``while not job.stop`` would skip the work, and the job would be acked."""
        return self.is_set()

    def wait(self, timeout: float | None = None) -> bool:
        try:
            asyncio.get_running_loop()
        except RuntimeError:
            pass
        else:  # All other jobs would stall, and keep their leases.
            raise RuntimeError("job.stop.wait() would block the event loop. The stop signal cancels an async handler.")
        return super().wait(timeout)

    def __reduce__(self) -> tuple[object, ...]:
        """Lets a job be pickled for a process pool. Later signals do not reach the copy."""
        return StopSignal, (self.reason,)


@dataclass
class AttemptLimits:
    """The queue's limits for a job, 0 for none, and how often a worker was lost while running it."""

    max_attempts: int
    timeout_ms: int
    losses: int
    is_last_of_type: bool = False


class Worker(Protocol):
    """Learns at once what a running handler reports."""

    def limit(self, timeout_ms: int, is_last_attempt: bool, backoff_ms: int | None) -> None: ...

    def progress(self, value: bytes) -> None: ...


@contextmanager
def _mistakes_are_permanent() -> Iterator[None]:
    """For the arguments of `Job.chain` and `Job.batch`. A retry would only repeat the work, and then the mistake."""
    try:
        yield
    except (TypeError, ValueError) as error:
        raise Permanent(error) from error


class Effects:
    """What a handler reports to the broker: its progress, and the messages to publish with its ack."""

    def __init__(self, progress: bytes, keeps_result: bool, batch: service_pb2.BatchRef | None) -> None:
        self.progress = progress
        self.envelope: dict[str, Any] | None = None  # What a framework stores beside the handler's progress.
        self.headers: _message.Headers | None = None
        self.keeps_result = keeps_result
        self.encode_result: Callable[[object], bytes] = partial(_message.to_json, "result")
        self.batch = batch  # The batch that the job belongs to.
        self.messages: list[tuple[str, service_pb2.NewMessage]] = []
        self.open_batches = 0  # Results of Job.batch whose with block has not ended.
        self.has_ended = False
        self.worker: Worker | None = None
        self.on_outcome: Callable[[Job, Any], object] | None = None  # A framework's hook for this attempt.

    def encode(self, message: Message) -> tuple[str, service_pb2.NewMessage]:
        with _mistakes_are_permanent():
            queue, encoded = _message.encode(message)
        _message.add_headers(encoded, self.headers)
        return queue, encoded

    def add(self, queue: str, tenant: str, message: service_pb2.NewMessage, batch: service_pb2.BatchRef | None) -> None:
        if len(self.messages) >= _MESSAGES_MAX:
            raise Permanent(
                f"A job can publish at most {_MESSAGES_MAX} messages. Split the work into pages: let each job publish "
                "one page, and chain the job for the next page."
            )
        with _mistakes_are_permanent():
            _message.within(tenant, message, batch).tenant = ""  # The broker copies the tenant from the job.
        self.messages.append((queue, message))
        if self.has_ended:  # Checked last, because the handler may end in another thread.
            raise RuntimeError("The message was not published because the handler has ended or is in another process")

    def __reduce__(self) -> tuple[object, ...]:
        """Lets a job be pickled for a process pool. What the copy adds would be lost, so it counts as ended."""
        return Effects, (self.progress, False, None), {"has_ended": True, "envelope": self.envelope}


@dataclass
class Job:
    """A message that was delivered to a handler. For tests, create one with ``vez.testing.job``.

    Attributes:
        id: the ID of the message, a UUID. It is the same in every attempt.
        queue: the name of the queue.
        tenant: the tenant that the producer has named, else the one that the queue's script has chosen, else "default".
        type, unique_key, lane: empty if the message has none.
        counts: for the follow-up of a batch, how its members have ended; otherwise None.
        payload: the content. See also `json`.
        headers: the headers that the producer has set.
        attempts: the number of failed attempts, 0 on first delivery.
        is_last_attempt: whether the message becomes a dead letter if this attempt fails.
        published_at: when the broker accepted the message.
        schedule, planned_at: for a run of a schedule, its unique key and the planned time; otherwise "" and None.
        used: amounts that the work has used, by shared limit, such as the tokens of a language model: at most 100
            numbers from 0 to 1,000,000,000, which are rounded up. Set them before the handler ends. The broker then
            corrects its limits by the difference to the estimated amounts. An invalid report is logged and not sent.
    """

    __slots__ = (
        "_effects",
        "_limits",
        "_requested_tenant",
        "_signal",
        "attempts",
        "counts",
        "headers",
        "id",
        "is_last_attempt",
        "lane",
        "payload",
        "planned_at",
        "published_at",
        "queue",
        "schedule",
        "tenant",
        "type",
        "unique_key",
        "used",
    )

    id: str
    queue: str
    tenant: str
    type: str
    unique_key: str
    lane: str
    counts: Counts | None
    payload: bytes
    headers: Mapping[str, str]
    attempts: int
    is_last_attempt: bool
    published_at: datetime
    schedule: str
    planned_at: datetime | None
    used: dict[str, float]
    _requested_tenant: str
    _signal: StopSignal
    _effects: Effects
    _limits: AttemptLimits

    def json(self) -> Any:
        """Decodes the payload. Raises `Decline` if it is not JSON, because a newer worker may understand it."""
        try:
            return json.loads(self.payload)
        except (ValueError, RecursionError) as error:
            raise Decline(f"cannot decode the payload as JSON: {error}") from None

    def chain(self, message: Message, *, outside_batch: bool = False) -> None:
        """Publishes a message with the ack: exactly once if the job succeeds, and otherwise not at all.

        The message gets the job's tenant and by default its lane, and takes no idempotency key. If the job is a member
        of a batch, the message joins that batch, unless it is a schedule or `outside_batch` is set. A job can publish
        1,024 messages. One more, or an invalid one, raises `Permanent`. If the broker rejects one of them, the job also
        becomes a dead letter with that error. Returns at once, also in an async handler.
        """
        queue, encoded = self._effects.encode(message)
        with _mistakes_are_permanent():
            is_outside = _arguments.boolean("outside_batch", outside_batch) or encoded.HasField("repeat")
        self._effects.add(queue, self.tenant, encoded, None if is_outside else self._effects.batch)

    def batch(self, follow_up: Message, *, timeout: float | timedelta = BATCH_TIMEOUT) -> JobBatch:
        """Like ``Client.batch``, but the ack publishes the follow-up and its members, as it does for `chain`."""
        queue, encoded = self._effects.encode(follow_up)
        with _mistakes_are_permanent():
            _message.make_follow_up(encoded, follow_up, timeout)
        self._effects.add(queue, self.tenant, encoded, self._effects.batch)
        self._effects.open_batches += 1
        return JobBatch(self, queue, encoded)

    @property
    def progress(self) -> Any:
        """The last value of `set_progress`, at first from an earlier attempt. None if there is none."""
        stored = _message.from_json(self._effects.progress)
        return stored["progress"] if self._effects.envelope else stored

    def set_progress(self, value: object) -> None:
        """Reports progress for ``lookup`` and for the next attempt: at most 1,024 bytes of JSON. Returns at once.

        The client sends the latest value once a second, and when the attempt fails. The broker only stores it if the
        message has ``keep``.
        """
        if envelope := self._effects.envelope:
            _message.to_json("progress", value, _ENVELOPED_BYTES_MAX)
            value = {**envelope, "progress": value}
        self._effects.progress = _message.to_json("progress", value, _PROGRESS_BYTES_MAX)
        if worker := self._effects.worker:
            worker.progress(self._effects.progress)

    @property
    def stop(self) -> threading.Event:
        """Is set when the handler should stop. Use ``job.stop.wait(seconds)`` instead of ``time.sleep``.

        On an event loop, ``wait`` raises RuntimeError. Use ``asyncio.sleep``, which the stop signal cancels.
        """
        return self._signal

    @property
    def stop_reason(self) -> StopReason | None:
        """Why the handler should stop: "cancelled", "timeout", "lease_lost" or "shutdown". None until then."""
        return (self._signal.reason or "cancelled") if self._signal.is_set() else None

    def check_stop(self) -> None:
        """Raises `Stopped` if the handler should stop. A handler that gives up must raise: returning means success."""
        if reason := self.stop_reason:
            raise Stopped(reason)


class JobBatch:
    """A batch from `Job.batch`. If an exception leaves its ``with`` block, the job does not publish the batch."""

    def __init__(self, job: Job, queue: str, follow_up: service_pb2.NewMessage) -> None:
        self.unique_key: str = follow_up.unique_key
        self._job = job
        self._reference = service_pb2.BatchRef(queue=queue, unique_key=self.unique_key)
        self._messages = [follow_up]
        self._is_open = self._is_used = False

    def publish(self, message: Message) -> None:
        """Adds a member."""
        if not self._is_open:
            raise RuntimeError("The batch is not open. Publish its members inside its 'with' block.")
        queue, member = self._job._effects.encode(message)
        self._job._effects.add(queue, self._job.tenant, member, self._reference)
        self._messages.append(member)

    def __enter__(self) -> JobBatch:
        if self._is_used:
            raise RuntimeError("This batch has already been used. Call batch() again.")
        self._is_open = self._is_used = True
        return self

    def __exit__(self, _: object, error: BaseException | None, __: object) -> None:
        self._is_open = False
        self._job._effects.open_batches -= 1
        if error is not None:
            messages, own = self._job._effects.messages, set(map(id, self._messages))
            messages[:] = [(queue, each) for queue, each in messages if id(each) not in own]


def job_of(delivery: service_pb2.Delivery, signal: StopSignal) -> Job:
    message = delivery.message
    batch = delivery.batch if delivery.HasField("batch") else None
    return Job(
        id=message.id,
        queue=message.metadata.queue,
        tenant=message.tenant or message.metadata.tenant,
        type=message.type,
        unique_key=delivery.unique_key,
        lane=message.metadata.lane,
        counts=counts_of(delivery),
        payload=message.payload,
        headers=dict(message.headers),
        attempts=message.metadata.attempts,
        is_last_attempt=delivery.last_attempt,
        published_at=message.timestamps.published_at.ToDatetime(timezone.utc),
        schedule=delivery.run.schedule,
        planned_at=time_of(min(delivery.run.planned_ms, _TIME_MS_MAX)),
        used={},
        _requested_tenant=message.tenant,
        _signal=signal,
        _effects=Effects(delivery.progress, delivery.keeps_result, batch),
        _limits=AttemptLimits(delivery.max_attempts, delivery.timeout_ms, delivery.losses),
    )


class Stopped(BaseException):
    """Raised by `Job.check_stop`, with the stop reason as its argument.

    Like ``asyncio.CancelledError``, it passes ``except Exception``, so that unfinished work is not acked by accident.
    """


class Verdict(Exception):
    """An error that says what a failure means. A handler raises one of the subclasses. No on_failure script runs then.

    A duration is a number of seconds, a ``timedelta``, a ``datetime`` with a time zone, or the text of the HTTP header
    ``Retry-After``. A negative one counts as 0. One of more than 7 days is logged, and counts as 7 days. A verdict with
    an invalid argument, such as None or a Unix timestamp, is logged and counts as an ordinary failure.

    If the attempt counts, a header's delay is a minimum: the backoff applies if it is longer.
    """


class RetryAfter(Verdict):
    """Retries the message after a delay. The attempt counts, so the last attempt dead-letters the message."""

    def __init__(self, delay: float | timedelta | datetime | str) -> None:
        super().__init__(delay)
        self.delay = delay


class Snooze(Verdict):
    """Delivers the message again after a delay of at least a second. The attempt does not count."""

    def __init__(self, delay: float | timedelta | datetime | str) -> None:
        super().__init__(delay)
        self.delay = delay


class Permanent(Verdict):
    """Dead-letters the message immediately, with the text of the error."""

    def __init__(self, error: str | BaseException = "permanent failure") -> None:
        super().__init__(error)


class Decline(Verdict):
    """Returns a job that this worker cannot understand, so that a newer release can run it. No attempt counts.

    The broker offers the job again. After 200 declines, which take at least an hour, it becomes a dead letter with the
    text of the error. `Job.json` and the handlers of job types raise it for a payload that they cannot decode.
    """

    def __init__(self, error: str | BaseException = "this worker cannot run the job") -> None:
        super().__init__(error)


class UnknownType(Decline):
    """Declines a job whose type has no handler. It never becomes a dead letter."""


class Pause(Verdict):
    """Returns the message to its position, and pauses one of its shared limits for a second to ten minutes.

    The attempt does not count. Without a limit, its lane or else its tenant pauses, and the attempt counts.
    """

    def __init__(self, duration: float | timedelta | datetime | str, limit: str = "") -> None:
        super().__init__(duration)
        self.duration = duration
        self.limit = limit
