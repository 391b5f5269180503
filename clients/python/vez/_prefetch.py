"""Fetching ahead for short jobs. See docs/reference/lifecycle.md."""

from __future__ import annotations

from collections import deque
from collections.abc import Container

from ._proto import service_pb2

_AHEAD_MAX = 256
_HORIZON_SECONDS = 0.01

# A longer round trip means that the broker is busy, and more credit does not help.
_ROUND_TRIP_SECONDS_MAX = 0.25

# With jobs of this many round trips, prefetching would gain at most a tenth in throughput.
_SLOW_JOB_ROUND_TRIPS = 10


class Prefetch:
    """The deliveries that wait for a free handler, and how many of them a consumer should ask for. Not thread-safe."""

    def __init__(self) -> None:
        self._waiting: deque[tuple[service_pb2.Delivery, int]] = deque()  # Each with the tick of its arrival.
        self._tick = 0  # Waits are counted in timer ticks, so that a short pause of the process releases nothing.
        self._taken_tick = 0
        self._succeeded_at: deque[float] = deque(maxlen=_AHEAD_MAX + 1)
        self._job_seconds = 0.0  # A moving average.
        self._round_trip_seconds = 0.0  # Close to the recent minimum.

    def __len__(self) -> int:
        return len(self._waiting)

    @property
    def is_stale(self) -> bool:
        """Whether a message has waited for a whole tick, or no handler has become free for that long."""
        return bool(self._waiting) and self._tick - min(self._waiting[0][1], self._taken_tick) >= 2

    def tick(self) -> None:
        self._tick += 1

    def add(self, delivery: service_pb2.Delivery) -> None:
        self._waiting.append((delivery, self._tick))

    def take(self) -> service_pb2.Delivery:
        self._taken_tick = self._tick
        return self._waiting.popleft()[0]

    def remove(self, only: Container[bytes] | None = None) -> list[bytes]:
        """Removes the deliveries with these lease IDs, by default all. Returns their lease IDs."""
        removed = [each.lease_id for each, _ in self._waiting if only is None or each.lease_id in only]
        self._waiting = deque(each for each in self._waiting if only is not None and each[0].lease_id not in only)
        return removed

    def succeeded(self, seconds: float, now: float) -> None:
        known = self._job_seconds or seconds
        self._job_seconds = known + (seconds - known) / 8
        self._succeeded_at.append(now)

    def answered(self, seconds: float) -> None:
        known = self._round_trip_seconds or seconds
        self._round_trip_seconds = min(seconds, known + (seconds - known) / 32)

    def wanted(self, now: float) -> int:
        """Returns how many messages may wait: as many as the handlers have just finished, unless the jobs are slow."""
        round_trip = min(self._round_trip_seconds, _ROUND_TRIP_SECONDS_MAX)
        since = now - max(_HORIZON_SECONDS, 2 * round_trip)
        while self._succeeded_at and self._succeeded_at[0] < since:
            self._succeeded_at.popleft()
        is_short = self._job_seconds < _SLOW_JOB_ROUND_TRIPS * round_trip
        return max(0, len(self._succeeded_at) - 1) if is_short else 0  # A single job is no sign of a backlog.
