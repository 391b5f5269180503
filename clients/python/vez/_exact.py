"""Finds what JSON or pydantic would change in silence. Errors name fields, but never contain values."""

from __future__ import annotations

import dataclasses
import json
import math
import re
from collections import deque
from collections.abc import Iterable, Mapping
from datetime import datetime
from decimal import Decimal
from typing import Any, Callable

_NUMBER = re.compile(r"\s*[+-]?(\d[\d_]*(\.\d*)?(e[+-]?\d+)?|\.\d+|nan|inf|infinity)\s*", re.IGNORECASE)
_DATE = re.compile(r"\d{4}-\d\d-\d\d(.\d\d:\d\d)?")
_BELOW_MICROSECONDS = re.compile(r":\d\d[.,]\d{6}0*[1-9]|^-?P.*\.\d{6}0*[1-9]")
_SURROGATE = re.compile("[\ud800-\udfff]")
_SEQUENCES = (list, tuple, deque)


class Inexact(ValueError):
    """A part of a value that would not arrive exactly."""

    def __init__(self, problem: str, *path: object) -> None:
        super().__init__()
        self.problem, self.path = problem, list(path)

    def describe(self, root: str, is_field: Callable[[object], bool] = lambda _: True) -> str:
        return f"{'.'.join([root, *(str(each)[:60] if is_field(each) else '*' for each in self.path)])} {self.problem}"


def _descend(check: Callable[..., None], parts: Iterable[tuple[Any, ...]]) -> None:
    """Calls `check` for each part, which is a key followed by the arguments."""
    for key, *arguments in parts:
        try:
            check(*arguments)
        except Inexact as error:
            error.path.insert(0, key)
            raise


def loads(encoded: bytes) -> Any:
    """Like json.loads, but rejects duplicate keys, NaN and numbers that would be rounded."""
    flaws = []

    def flaw(problem: str) -> Inexact:
        flaws.append(Inexact(problem))
        return flaws[-1]

    def to_float(text: str) -> float | Inexact:
        return float(text) if _fits_float(text) else flaw("would be rounded. Send it as a string")

    def to_dict(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
        if len(made := dict(pairs)) < len(pairs):
            made = {}
            for key, value in pairs:
                made[key] = flaw("occurs twice") if key in made else value
        return made

    value = json.loads(encoded, parse_float=to_float, parse_constant=lambda _: math.nan, object_pairs_hook=to_dict)
    if flaws or b"NaN" in encoded or b"Infinity" in encoded:
        check_portable(value)
    return value


def _fits_float(text: str) -> bool:
    """Returns whether the nearest float has all digits of a number."""
    if repr(value := float(text)) == text:
        return True
    digits = _digits(text)
    return math.isfinite(value) and digits in (_digits(repr(value)), _digits(f"{value:.{max(len(digits) - 1, 0)}e}"))


def _digits(number: str) -> str:
    return number.lower().partition("e")[0].replace(".", "").strip("-0")


def check_portable(value: object) -> None:
    """Rejects what pydantic would write as something else, or what other languages could not read."""
    if isinstance(value, str):
        if not value.isascii() and _SURROGATE.search(value):
            raise Inexact("must be valid Unicode, but has a surrogate")
    elif isinstance(value, dict):
        for key in value:
            check_portable(key)
        _descend(check_portable, value.items())
    elif isinstance(value, (*_SEQUENCES, set, frozenset)):
        _descend(check_portable, enumerate(value))
    elif isinstance(value, Inexact):
        raise value
    elif isinstance(value, datetime) and value.utcoffset() is None:
        raise Inexact("is a naive datetime. Add a time zone, as in datetime.now(timezone.utc)")
    elif isinstance(value, float) and not math.isfinite(value):
        raise Inexact("is not finite, which JSON cannot represent")
    elif hasattr(value, "get_secret_value"):
        raise Inexact(f"is a {type(value).__name__}, which would arrive as asterisks. Use a str")


def compare(given: Any, decoded: Any) -> None:
    """Rejects the first part of a payload that differs from what a handler would get."""
    kind, name = type(given), type(decoded).__name__
    if kind is type(decoded) and kind in (str, int, float, bool, type(None)) and given == decoded:
        return
    if (fields := _fields(decoded)) is not None:
        if isinstance(given, dict):
            raise Inexact(f"is a dict in place of {name}. Pass {name}(...)")
        own = _fields(given) or {}
        if _origin(given) is not _origin(decoded):
            lost = "".join(f", without {each}" for each in sorted(own.keys() - fields.keys())[:1])
            raise Inexact(f"has the type {kind.__name__}, but would arrive as {name}{lost}. Declare its type")
        compare(own, fields)
    elif isinstance(given, Mapping) and isinstance(decoded, Mapping):
        for key in given:
            if key not in decoded:
                raise Inexact("would be lost, because it is an unknown field or its key would change", key)
        _descend(compare, ((key, each, decoded[key]) for key, each in given.items()))
    elif isinstance(given, _SEQUENCES) and isinstance(decoded, _SEQUENCES) and len(given) == len(decoded):
        if hasattr(given, "_fields") and kind is not type(decoded):
            raise Inexact(f"has the type {kind.__name__}, but would arrive as {name}. Declare its type")
        _descend(compare, zip(range(len(given)), given, decoded))
    elif not _is_same(given, decoded):
        if kind is not type(decoded):
            raise Inexact(
                f"has the type {kind.__name__}, but would arrive as {name}. Pass a value of the declared type"
            )
        raise Inexact("would arrive with another value. Check its aliases, exclude, validators and serializers")


def _is_same(given: Any, decoded: Any) -> bool:
    if isinstance(given, datetime) and isinstance(decoded, datetime) and given.tzinfo and decoded.tzinfo:
        return not given - decoded  # In the hour that a time zone repeats, == is always false.
    has_equality = any("__eq__" in vars(each) for each in type(given).__mro__[:-1])
    if type(given) is type(decoded) and not has_equality and hasattr(given, "__dict__"):
        return given is decoded or vars(given) == vars(decoded)
    return bool(given == decoded) and isinstance(given, bool) == isinstance(decoded, bool)


def _origin(value: object) -> type:
    """Takes Page and Page[int] for the same class."""
    return getattr(value, "__pydantic_generic_metadata__", {}).get("origin") or type(value)


def _fields(value: Any) -> dict[str, Any] | None:
    """Returns the fields of a dataclass or model."""
    if dataclasses.is_dataclass(value):
        return {each.name: getattr(value, each.name, None) for each in dataclasses.fields(value)}
    if not hasattr(value, "model_fields_set"):
        return None
    fields = {name: vars(value).get(name) for name in type(value).model_fields}
    for name, each in (value.__pydantic_private__ or {}).items():  # Other values are helpers, such as locks.
        if isinstance(each, (str, int, float)) and not value.__private_attributes__[name].default_factory:
            fields[name] = each
    return {**fields, **(value.model_extra or {})}


def check_coercion(received: Any, echo: Any) -> None:
    """Rejects pydantic's lax conversions, given the JSON that it has read and the JSON of the result.

    Its strict mode would reject valid times after any "before" validator, and still round. Other changes are allowed,
    because they come from the application's validators.
    """
    if isinstance(received, dict) and isinstance(echo, dict):
        _descend(check_coercion, ((key, each, echo[key]) for key, each in received.items() if key in echo))
    elif isinstance(received, list) and isinstance(echo, list):
        if len(echo) < len(received) and len(set(map(repr, received))) < len(received):
            raise Inexact("has duplicates, which would be lost")
        _descend(check_coercion, zip(range(len(echo)), received, echo))
    elif (type(received) is not type(echo) or received != echo) and (problem := _coercion(received, echo)):
        raise Inexact(problem)


def _coercion(received: Any, echo: Any) -> str | None:
    is_number = type(received) in (int, float)
    if isinstance(echo, bool):
        return "must be a boolean" if is_number or isinstance(received, str) else None
    if isinstance(echo, str) and is_number:  # A decimal may be a number, but a time would be a guess at the unit.
        return None if _NUMBER.fullmatch(echo) and Decimal(echo) == Decimal(repr(received)) else "must be a string"
    if isinstance(echo, str) and isinstance(received, str):
        if (date := _DATE.match(echo)) and not received.startswith(date[0][:10]) and _NUMBER.fullmatch(received):
            return "must be an RFC 3339 time"
        if date and (given := _DATE.match(received)) and bool(given[1]) != bool(date[1]):
            return "must have a time of day" if date[1] else "must be a date without a time"
        if _BELOW_MICROSECONDS.search(received) and not _BELOW_MICROSECONDS.search(echo):
            return "is more precise than Python's microseconds. Truncate it in the producer, or declare it as str"
    elif isinstance(received, bool):
        return None if echo is None else "must not be a boolean"
    elif isinstance(received, str) and _NUMBER.fullmatch(received) and not isinstance(echo, (list, dict)):
        return "must be a number, not a string"
    elif type(received) is int and not isinstance(echo, (int, list, dict)) and not _fits_float(str(received)):
        return "would be rounded. Declare it as int"
    elif type(received) is float and type(echo) is int and abs(received) > 2**53:
        return "must be an integer"
    return None
