"""The delays between retries."""

from __future__ import annotations

import logging
import random
import time

from ._errors import VezError

_LOG = logging.getLogger("vez")

# The client clamps the broker's retry delay to this range.
_RETRY_AFTER_SECONDS_MIN = 0.01
_RETRY_AFTER_SECONDS_MAX = 10


class Backoff:
    """Exponential backoff with jitter, so that clients do not all reconnect at once."""

    _INITIAL_SECONDS = 0.02
    _MAX_SECONDS = 1.0

    # The backoff is reset after this time without a failure.
    _RESET_SECONDS = 10.0

    def __init__(self) -> None:
        self._next = self._INITIAL_SECONDS
        self._failed_at = time.monotonic()
        self.just_reached_max = False  # Whether the delay has just reached its maximum, which callers log.

    def next(self) -> float:
        """Records a failure, and returns the delay before the next attempt in seconds."""
        now = time.monotonic()
        delay = self._INITIAL_SECONDS if now - self._failed_at > self._RESET_SECONDS else self._next
        self._next = min(self._MAX_SECONDS, 2 * delay)
        self.just_reached_max = delay < self._MAX_SECONDS == self._next
        self._failed_at = now
        return delay * random.uniform(0.5, 1)

    def after(self, error: VezError) -> float:
        """Returns the delay before a call is repeated. Warns once if no broker is available for about a second."""
        if error.retry_after:
            return min(max(error.retry_after, _RETRY_AFTER_SECONDS_MIN), _RETRY_AFTER_SECONDS_MAX)
        delay = self.next()
        if self.just_reached_max and error.code == "UNAVAILABLE":
            _LOG.warning("No broker is available, retrying: %s", error)
        return delay
