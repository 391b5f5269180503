"""Argument validation. A wrong type raises TypeError, and a wrong value raises ValueError."""

from __future__ import annotations

import math
import sys
from collections.abc import Mapping, Sequence
from datetime import datetime, timedelta, timezone
from decimal import Decimal
from numbers import Real
from typing import Any

# The broker's limits.
_SECONDS_MAX = 315_360_000
_QUEUE_BYTES_MAX = 255
_RETRY_DELAYS_MAX = 16
_RETRY_DELAY_MS_MAX = 604_800_000


def wrong_type(field: str, expected: str, value: object) -> TypeError:
    return TypeError(f"{field} must be {expected}, not {type(value).__name__}")


def text(field: str, value: object, *, bytes_max: int | None = None, required: bool = False) -> str:
    """Returns a string that can be encoded as UTF-8."""
    if not isinstance(value, str):
        raise wrong_type(field, "str", value)
    try:
        size = len(value.encode())
    except UnicodeEncodeError as error:
        raise ValueError(f"{field} must be valid Unicode, but has a surrogate at index {error.start}") from None
    if required and not size:
        raise ValueError(f"{field} must not be empty")
    if bytes_max is not None and size > bytes_max:
        raise ValueError(f"{field} must be at most {bytes_max} bytes, but is {size}")
    return value


def queue_name(value: object) -> str:
    return text("queue", value, bytes_max=_QUEUE_BYTES_MAX, required=True)


def mapping(field: str, value: object) -> dict[str, Any]:
    """Returns a copy of a mapping whose keys are strings."""
    if not isinstance(value, (dict, Mapping)):
        raise wrong_type(field, "a mapping such as dict", value)
    return {text(f"key in {field}", key): each for key, each in value.items()}


def boolean(field: str, value: object) -> bool:
    if not isinstance(value, bool):
        raise wrong_type(field, "bool", value)
    return value


def number(field: str, value: Any) -> float:
    if isinstance(value, bool) or not isinstance(value, (int, float, Real, Decimal)):
        raise wrong_type(field, "a number", value)
    if (isinstance(value, Decimal) and value.is_nan()) or not abs(value) <= sys.float_info.max:  # Also true for NaN.
        raise ValueError(f"{field} must be a finite number, but is {value!r}")
    return float(value)


def integer(field: str, value: Any, least: int, most: int) -> int:
    """Also accepts a whole number of another type, such as 12.0."""
    if type(value) is not int and not number(field, value).is_integer():
        raise ValueError(f"{field} must be a whole number, but is {value!r}")
    if not least <= int(value) <= most:
        raise ValueError(f"{field} must be from {least} to {most}, but is {value}")
    return int(value)


def amount(field: str, value: object, least: int, most: int) -> int:
    """Returns an amount of a shared limit. Rounds up, because estimates such as ``len(text) / 4`` have fractions."""
    if not least - 1 < (given := number(field, value)) <= most or given < 0:
        raise ValueError(f"{field} must be from {least} to {most}, but is {value}")
    return math.ceil(given)


def seconds(field: str, value: object, least: float = 0) -> float:
    """Returns a duration of at most ten years in seconds."""
    number: Any = value.total_seconds() if isinstance(value, timedelta) else value
    if isinstance(value, bool) or not isinstance(value, (int, float, Real, timedelta)):
        raise wrong_type(field, "a number of seconds or a timedelta", value)
    if not -sys.float_info.max <= number <= _SECONDS_MAX:  # Also true for NaN.
        raise ValueError(f"{field} must be finite and at most ten years, but is {value!r}")
    if float(number) < least:
        raise ValueError(f"{field} must be at least {least} s, but is {value!r}")
    return float(number)


def millis(field: str, value: object, least: float = 0) -> int:
    """Returns a duration in milliseconds, 0 for a negative one. Rounds up, so that a message is never early."""
    duration = seconds(field, value, least)
    return max(1, math.ceil(round(duration * 1_000, 3))) if duration > 0 else 0


def retry_delays(value: object) -> list[int]:
    """Returns the retry delays of a queue or a job type in milliseconds."""
    if not isinstance(value, Sequence) or isinstance(value, (str, bytes)):
        raise wrong_type("retry_delays", "a list of durations, such as [1, 10, 60]", value)
    delays = [millis(f"retry_delays[{index}]", each) for index, each in enumerate(value)]
    if not 1 <= len(delays) <= _RETRY_DELAYS_MAX or max(delays) > _RETRY_DELAY_MS_MAX:
        raise ValueError(
            f"retry_delays must have 1 to {_RETRY_DELAYS_MAX} delays of at most 7 days (604800 seconds), but is "
            f"{value!r:.200}. To retry at once, use [0]"
        )
    return delays


def until(field: str, value: object) -> float:
    """Returns the seconds until a time that is at most ten years ahead, 0 for a time in the past."""
    if not isinstance(value, datetime):
        raise wrong_type(field, "a datetime", value)
    if value.utcoffset() is None:
        raise ValueError(f"{field} must be a timezone-aware datetime, such as datetime.now(timezone.utc)")
    return max(0, seconds(field, value - datetime.now(timezone.utc), -math.inf))
