"""How many messages to fetch ahead for short jobs. See docs/reference/lifecycle.md. Times are in microseconds."""

from __future__ import annotations

from collections import deque

from ._attempt import MILLISECOND

_AHEAD_MAX = 256
_HORIZON = 10 * MILLISECOND

# A longer round trip means that the broker is busy, and more credit does not help.
_ROUND_TRIP_MAX = 250 * MILLISECOND

# With jobs of this many round trips, prefetching would gain at most a tenth in throughput.
_SLOW_JOB_ROUND_TRIPS = 10


class PrefetchWindow:
    def __init__(self) -> None:
        self._succeeded_at: deque[int] = deque(maxlen=_AHEAD_MAX + 1)
        self.job_time = 0  # A moving average; 0 until a job has succeeded.
        self._round_trip = 0  # Close to the recent minimum.

    def succeeded(self, duration: int, at: int) -> None:
        self.job_time = max(1, (7 * (self.job_time or duration) + duration) // 8)
        self._succeeded_at.append(at)

    def answered(self, round_trip: int) -> None:
        self._round_trip = min(round_trip, (31 * (self._round_trip or round_trip) + round_trip) // 32)

    def size(self, at: int) -> int:
        """Returns how many messages may wait: as many as the handlers have just finished, unless the jobs are slow."""
        round_trip = min(self._round_trip, _ROUND_TRIP_MAX)
        since = at - max(_HORIZON, 2 * round_trip)
        while self._succeeded_at and self._succeeded_at[0] < since:
            self._succeeded_at.popleft()
        is_short = self.job_time < _SLOW_JOB_ROUND_TRIPS * round_trip
        return max(0, len(self._succeeded_at) - 1) if is_short else 0  # A single job is no sign of a backlog.
