"""Clocks that keep running while a test of the application has frozen the time."""

import time
from functools import partial

# freezegun also replaces plain references to these functions, in all modules.
monotonic_ns = partial(time.monotonic_ns)
wall = partial(time.time)


def frozen_lag() -> float:
    """Returns by how many seconds ``time.time`` is behind. gRPC computes its deadlines from that function."""
    return max(0, wall() - time.time())
