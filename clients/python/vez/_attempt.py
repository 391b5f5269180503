"""What the worker state machine knows about one job. Times without a unit are microseconds of the monotonic clock."""

from __future__ import annotations

from enum import Enum, auto
from typing import Any, Literal, NamedTuple, Union

from ._proto import service_pb2

StopReason = Literal["cancelled", "timeout", "lease_lost", "shutdown"]

# An ack, a nack, or None for a release.
Settlement = Union[service_pb2.Done, service_pb2.Nack, None]

MILLISECOND = 1_000
SECOND = 1_000_000
NEVER = 2**52

# Maximum time between extensions. When a connection breaks, the broker ends its leases after 10 seconds, but it may
# notice this long after the client has extended them over a new connection.
_EXTEND_MS = 5_000

# The range of a queue's visibility timeout.
_VISIBILITY_MS_MIN = 1_000
_VISIBILITY_MS_MAX = 43_200_000


class Now(NamedTuple):
    micros: int  # Monotonic.
    wall_ms: int  # Unlike the monotonic clock, it advances while the machine is suspended.


class State(Enum):
    PREFETCHED = auto()  # Waits for a slot.
    STARTING = auto()  # Has a slot, and waits for the shell to call its handler.
    CONFIRMING = auto()  # Has a slot, and waits for an extension to confirm its lease.
    RUNNING = auto()
    STOPPING = auto()  # Its handler has the stop signal.
    SETTLING = auto()  # Waits for the broker's answer.
    ENDED = auto()


class Attempt:
    """A message from its delivery until the broker has answered its settlement. Only the state machine changes it."""

    shell: Any = None  # The shell's own data about the job.

    state = State.PREFETCHED
    arrival_tick = 0
    is_single = False  # Whether its queue or its type allows only one attempt.
    needs_claim = False  # Whether it must not start before the broker has confirmed an extension.
    started_at = 0  # When it was handed to the shell, and then when its handler was called.
    has_begun = False  # Whether its handler has been called.
    timeout_at = NEVER
    is_last_of_type = False  # The broker does not know this, so a failure must be made permanent.
    backoff_ms: int | None = None  # The retry delay of its type.
    stop_reason: StopReason | None = None  # The first one, except that any other replaces lease_lost.
    grace_ends_at = NEVER
    is_abandoned = False  # Whether it was settled while its handler still ran.
    is_extension_queued = False
    progress_at = 0  # When the next report of its progress may be sent.
    settlement: Settlement = None
    size = 0  # An upper bound for the encoded settlement, in bytes.
    times_sent = 0  # Of the settlement.
    rejection = ""  # Why its ack was turned into a nack.
    has_outcome = False

    def __init__(self, delivery: service_pb2.Delivery, now: Now) -> None:
        self.id: str = delivery.message.id
        self.progress = self.sent_progress = delivery.progress
        self.lease(delivery, now)

    def lease(self, delivery: service_pb2.Delivery, now: Now) -> None:
        """Continues under the lease of a delivery. docs/reference/clients.md has the rule for late deliveries."""
        if not self.has_begun:
            self.delivery = delivery
            self.progress = self.sent_progress = delivery.progress
        self.lease_id: bytes = delivery.lease_id
        self.is_lost = False
        stated_ms = delivery.visibility_timeout_ms or delivery.lease_ms
        self.visibility_ms = visibility_ms = min(max(stated_ms, _VISIBILITY_MS_MIN), _VISIBILITY_MS_MAX)
        left_ms = delivery.client_deadline_ms - now.wall_ms
        left_ms = min(left_ms, delivery.lease_ms) if 0 <= left_ms <= visibility_ms else 0
        # If the connection breaks, the broker takes an unstarted message back before its deadline.
        self.start_by_ms = now.wall_ms + left_ms - (visibility_ms - self._extend_ms)
        leased_at = now.micros - min(visibility_ms - left_ms, visibility_ms // 2) * MILLISECOND
        self.confirmed(leased_at)
        self.extended(leased_at)

    @property
    def _extend_ms(self) -> int:
        return min(self.visibility_ms // 2, _EXTEND_MS)  # The other half of the lease is for delays.

    def confirmed(self, at: int) -> None:
        self.expires_at = at + self.visibility_ms * MILLISECOND

    def extended(self, at: int) -> None:
        self.extend_at = at + self._extend_ms * MILLISECOND

    def may_start(self, now: Now) -> bool:
        """Whether the lease is known to be valid. The upper bound detects a clock that was set back."""
        return 0 < self.start_by_ms - now.wall_ms <= self.visibility_ms

    def limit_time(self, timeout_ms: int) -> None:
        if 0 < timeout_ms < NEVER // MILLISECOND:
            self.timeout_at = min(self.timeout_at, self.started_at + timeout_ms * MILLISECOND)

    @property
    def has_slot(self) -> bool:
        return self.state not in (State.PREFETCHED, State.SETTLING, State.ENDED)

    @property
    def has_new_progress(self) -> bool:
        return self.delivery.keeps_result and self.progress != self.sent_progress and not self.is_lost

    @property
    def must_report_start(self) -> bool:
        """Whether it matters that the broker knows exactly if this job was running when its worker was lost."""
        delivery = self.delivery
        return bool(self.needs_claim or delivery.last_attempt or delivery.message.metadata.attempts)

    @property
    def is_acked(self) -> bool:
        return isinstance(self.settlement, service_pb2.Done)

    @property
    def has_effects(self) -> bool:
        """Whether its ack publishes messages or stores a result."""
        return isinstance(self.settlement, service_pb2.Done) and bool(self.settlement.publish or self.settlement.result)


def uses_attempt(nack: service_pb2.Nack) -> bool:
    return nack.WhichOneof("verdict") not in ("snooze", "decline") and not nack.pause.limit
