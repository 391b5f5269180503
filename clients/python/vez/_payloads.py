"""Converts the payloads and results of job types to JSON and back. Errors name fields, but never contain values."""

from __future__ import annotations

import dataclasses
import math
from collections import deque
from datetime import datetime
from typing import Any

from . import _arguments, _message

_PROBLEMS_MAX = 5


class DictCodec:
    """For the payload type dict, which needs no library."""

    def encode(self, payload: object) -> bytes:
        return _message.to_json("payload", _arguments.mapping("payload", payload))

    def encode_result(self, result: object) -> bytes:
        return _message.to_json("result", result)

    def decode(self, encoded: bytes) -> Any:
        if not isinstance(payload := _message.from_json(encoded), dict):
            raise ValueError("invalid payload: not a JSON object")
        return payload


class PydanticCodec:
    """For all other payload types."""

    def __init__(self, kind: Any) -> None:
        try:
            from pydantic import TypeAdapter
        except ImportError:
            raise ImportError("A payload type other than dict requires pydantic 2: pip install pydantic") from None
        self._payloads: TypeAdapter[Any] = TypeAdapter(kind)
        self._results: TypeAdapter[Any] = TypeAdapter(Any)

    def encode(self, payload: object) -> bytes:
        encoded = _dump("payload", self._payloads, payload)
        decoded = self.decode(encoded)  # Otherwise, a missing key would only fail in the worker.
        _check_fields(payload, decoded)
        return encoded

    def encode_result(self, result: object) -> bytes:
        return _dump("result", self._results, result)

    def decode(self, encoded: bytes) -> Any:
        from pydantic import ValidationError

        try:
            return self._payloads.validate_json(encoded)
        except ValidationError as error:
            problems = error.errors()[:_PROBLEMS_MAX]
        # Pydantic's messages can quote values, and its paths contain the keys of dicts, which the schema does not.
        schema, texts = repr(self._payloads.core_schema), []
        for each in problems:
            path = ".".join(str(part) if isinstance(part, int) or repr(part) in schema else "*" for part in each["loc"])
            texts.append(f"{path} ({each['type']})" if path else each["type"])
        raise ValueError(f"invalid payload: {', '.join(texts)}")


def _dump(field: str, adapter: Any, value: object) -> bytes:
    encoded: bytes = adapter.dump_json(value, by_alias=True, round_trip=True, warnings=False)
    _check_portable(field, adapter.dump_python(value, round_trip=True, warnings=False))
    return encoded


def _check_fields(given: Any, decoded: Any) -> None:
    """Decoding ignores unknown keys, so a misspelt optional field in a dict would be lost."""
    is_model = hasattr(decoded, "model_fields_set")
    if is_model or dataclasses.is_dataclass(decoded):
        if isinstance(given, dict):
            name = type(decoded).__name__
            raise TypeError(f"payload has a dict in place of {name}. Pass {name}(...)")
        for field in vars(decoded) if is_model else [each.name for each in dataclasses.fields(decoded)]:
            _check_fields(getattr(given, field, None), getattr(decoded, field, None))
    elif isinstance(given, dict) and isinstance(decoded, dict):
        if len(given) > len(decoded):
            raise ValueError(f"payload has the unknown field {min(map(str, given.keys() - decoded.keys()))}")
        for key, each in given.items():
            _check_fields(each, decoded.get(key))
    elif isinstance(given, (list, tuple)) and isinstance(decoded, (list, tuple)):
        for pair in zip(given, decoded):
            _check_fields(*pair)


def _check_portable(field: str, value: object) -> None:
    """Rejects what pydantic would change silently, or what other languages could not read."""
    if isinstance(value, (dict, list, tuple, set, frozenset, deque)):
        for each in value.values() if isinstance(value, dict) else value:
            _check_portable(field, each)
    elif isinstance(value, datetime) and value.utcoffset() is None:
        raise ValueError(f"{field} has a naive datetime. Add a time zone, as in datetime.now(timezone.utc)")
    elif isinstance(value, float) and not math.isfinite(value):
        raise ValueError(f"{field} has a number that is not finite, which JSON cannot represent")
    elif hasattr(value, "get_secret_value"):
        raise ValueError(f"{field} has a {type(value).__name__}, which would arrive as asterisks. Use a str")
