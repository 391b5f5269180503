"""What a handler gets, and what it may raise."""

from __future__ import annotations

import asyncio
import json
import threading
from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import Any, Literal

StopReason = Literal["cancelled", "timeout", "lease_lost", "shutdown"]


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
class Job:
    """A message that was delivered to a handler. For tests, create one with ``vez.testing.job``.

    Attributes:
        id: the ID of the message, a UUID. It is the same in every attempt.
        queue: the name of the queue.
        tenant: the tenant that the producer has named, else the one that the queue's script has chosen, else "default".
        payload: the content. See also `json`.
        headers: the headers that the producer has set.
        attempts: the number of failed attempts, 0 on first delivery.
        is_last_attempt: whether the message becomes a dead letter if this attempt fails.
        published_at: when the broker accepted the message.
        used: amounts that the work has used, by shared limit, such as the tokens of a language model: at most 100
            integers from 0 to 1,000,000,000. Set them before the handler ends. The broker then corrects its limits by
            the difference to the estimated amounts. An invalid report is logged and not sent.
    """

    __slots__ = (
        "_signal",
        "attempts",
        "headers",
        "id",
        "is_last_attempt",
        "payload",
        "published_at",
        "queue",
        "tenant",
        "used",
    )

    id: str
    queue: str
    tenant: str
    payload: bytes
    headers: Mapping[str, str]
    attempts: int
    is_last_attempt: bool
    published_at: datetime
    used: dict[str, int]
    _signal: StopSignal

    def json(self) -> Any:
        """Decodes the payload. Raises `Permanent` if it is not JSON, because a retry cannot help."""
        try:
            return json.loads(self.payload)
        except (ValueError, RecursionError) as error:
            raise Permanent(f"cannot decode the payload as JSON: {error}") from None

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


class Stopped(BaseException):
    """Raised by `Job.check_stop`, with the stop reason as its argument.

    Like ``asyncio.CancelledError``, it passes ``except Exception``, so that unfinished work is not acked by accident.
    """


class Verdict(Exception):
    """An error that says what a failure means. A handler raises one of the subclasses. No on_failure script runs then.

    A duration is a number of seconds, a ``timedelta``, a ``datetime`` with a time zone, or the text of the HTTP header
    ``Retry-After``. A negative one counts as 0. One of more than 7 days is logged, and counts as 7 days. A verdict with
    an invalid argument, such as None or a Unix timestamp, is logged and counts as an ordinary failure.
    """


class RetryAfter(Verdict):
    """Retries the message after a delay. The attempt counts, so the last one makes the message a dead letter."""

    def __init__(self, delay: float | timedelta | datetime | str) -> None:
        super().__init__(delay)
        self.delay = delay


class Snooze(Verdict):
    """Delivers the message again after a delay of at least a second. The attempt does not count."""

    def __init__(self, delay: float | timedelta | datetime | str) -> None:
        super().__init__(delay)
        self.delay = delay


class Permanent(Verdict):
    """Makes the message a dead letter at once, with the text of the error."""

    def __init__(self, error: str | BaseException = "permanent failure") -> None:
        super().__init__(error)


class Pause(Verdict):
    """Returns the message to its position, and pauses one of its shared limits for a second to ten minutes.

    The attempt does not count. Without a limit, the tenant pauses instead, and the attempt counts.
    """

    def __init__(self, duration: float | timedelta | datetime | str, limit: str = "") -> None:
        super().__init__(duration)
        self.duration = duration
        self.limit = limit
