"""Converts the payloads and results of job types to JSON and back. Errors name fields, but never contain values."""

from __future__ import annotations

import json
from contextlib import suppress
from functools import cached_property
from typing import Any

from . import _arguments, _exact, _message

_PROBLEMS_MAX = 5


def to_plain_json(field: str, value: object) -> bytes:
    """Encodes a value that has no declared type, so it must not need one to be restored. Tuples arrive as lists."""
    encoded = _message.to_json(field, value)
    try:
        if (decoded := json.loads(encoded)) != value:
            _exact.compare(value, decoded)
    except _exact.Inexact as error:
        raise TypeError(error.describe(field)) from None
    return encoded


class DictCodec:
    """For the payload type dict, which needs no library."""

    def encode(self, payload: object) -> bytes:
        return to_plain_json("payload", _arguments.mapping("payload", payload))

    def encode_result(self, result: object) -> bytes:
        return _message.to_json("result", result)

    def decode(self, encoded: bytes) -> Any:
        try:
            payload = _exact.loads(encoded)
        except _exact.Inexact as error:
            raise ValueError(f"invalid payload: {error.describe('payload')}") from None
        except (ValueError, RecursionError):
            payload = None
        if not isinstance(payload, dict):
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
        if "'type': 'generator'" in repr(self._payloads.core_schema):
            raise TypeError("A payload type must not contain an Iterable, which can only be read once. Use a list")

    def encode(self, payload: object) -> bytes:
        encoded = _dump("payload", self._payloads, payload)
        try:
            _exact.compare(payload, self.decode(encoded))
        except _exact.Inexact as error:
            raise ValueError(error.describe("payload")) from None
        return encoded

    def encode_result(self, result: object) -> bytes:
        return _dump("result", self._results, result)

    def decode(self, encoded: bytes) -> Any:
        try:
            payload = self._validate(encoded)
            try:
                echo = self._payloads.dump_json(payload, by_alias=True, round_trip=True, warnings=False)
            except Exception:  # A worker's type need not be serializable.
                return payload
            if echo != encoded:
                _exact.check_coercion(_exact.loads(encoded), json.loads(echo))
            return payload
        except _exact.Inexact as error:
            raise ValueError(f"invalid payload: {error.describe('payload', self._is_field)}") from None

    def _validate(self, encoded: bytes) -> Any:
        from pydantic import ValidationError

        try:
            return self._payloads.validate_json(encoded)
        except ValidationError as error:
            problems = error.errors()[:_PROBLEMS_MAX]
        if problems[0]["type"] == "json_invalid":  # Pydantic names no field for a surrogate.
            with suppress(json.JSONDecodeError, UnicodeError, RecursionError):
                _exact.check_portable(json.loads(encoded))
        texts = []
        for each in problems:  # Pydantic's messages can quote values.
            path = ".".join(str(part) if self._is_field(part) else "*" for part in each["loc"])
            texts.append(f"{path} ({each['type']})" if path else each["type"])
        raise ValueError(f"invalid payload: {', '.join(texts)}")

    def _is_field(self, part: object) -> bool:
        """Paths also contain the keys of dicts, which are data, and which the schema does not contain."""
        return isinstance(part, int) or repr(part) in self._schema

    @cached_property
    def _schema(self) -> str:
        return repr(self._payloads.core_schema)


def _dump(field: str, adapter: Any, value: object) -> bytes:
    try:
        _exact.check_portable(adapter.dump_python(value, round_trip=True, warnings=False))
    except _exact.Inexact as error:
        raise ValueError(error.describe(field)) from None
    encoded: bytes = adapter.dump_json(value, by_alias=True, round_trip=True, warnings=False)
    return encoded
