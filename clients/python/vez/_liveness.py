"""Touches the file in VEZ_HEARTBEAT_FILE while all consumers of this process are healthy."""

from __future__ import annotations

import os
import threading
import time
from contextlib import suppress
from pathlib import Path
from typing import Callable

_VARIABLE = "VEZ_HEARTBEAT_FILE"
_INTERVAL_SECONDS = 1

# For each consumer that is running or has failed, a function that returns why it is unhealthy.
_checks: set[Callable[[], object]] = set()
_lock = threading.Lock()
_is_beating = False


def watch(check: Callable[[], object]) -> None:
    """Raises ValueError if the file cannot be written, because a probe would then restart the worker for ever."""
    try:
        _touch()
    except OSError as error:
        raise ValueError(f"VEZ_HEARTBEAT_FILE must name a file that this process can write: {error}") from None
    global _is_beating
    with _lock:
        _checks.add(check)
        if not _is_beating and os.environ.get(_VARIABLE):  # In its own thread, because a file system may block.
            threading.Thread(target=_beat, name="vez-heartbeat", daemon=True).start()
            _is_beating = True


def forget(check: Callable[[], object]) -> None:
    _checks.discard(check)


def _beat() -> None:
    while True:
        time.sleep(_INTERVAL_SECONDS)
        with suppress(OSError):  # The probe notices.
            if _checks:
                _touch()


def _touch() -> None:
    if (path := os.environ.get(_VARIABLE)) and not any(check() for check in _checks.copy()):
        Path(path).touch()
