"""Touches the file in VEZ_HEARTBEAT_FILE while all consumers of this process are healthy."""

from __future__ import annotations

import os
import time
from contextlib import suppress
from pathlib import Path
from typing import Callable

_INTERVAL_SECONDS = 1

# For each consumer that is running or has failed, a function that returns why it is unhealthy.
_checks: set[Callable[[], object]] = set()
_beat_at = 0.0


def watch(check: Callable[[], object]) -> None:
    """Raises ValueError if the file cannot be written, because a probe would then restart the worker for ever."""
    try:
        _touch()
    except OSError as error:
        raise ValueError(f"VEZ_HEARTBEAT_FILE must name a file that this process can write: {error}") from None
    _checks.add(check)


def forget(check: Callable[[], object]) -> None:
    _checks.discard(check)


def beat() -> None:
    global _beat_at
    if time.monotonic() >= _beat_at:
        _beat_at = time.monotonic() + _INTERVAL_SECONDS
        with suppress(OSError):  # The probe notices.
            _touch()


def _touch() -> None:
    if (path := os.environ.get("VEZ_HEARTBEAT_FILE")) and not any(check() for check in _checks.copy()):
        Path(path).touch()
