"""The calls of the service VezAdmin."""

from __future__ import annotations

import re
from functools import partial
from typing import Any, Callable, Generic, TypeVar

from google.protobuf.descriptor_pb2 import MethodOptions

from . import _errors
from ._errors import VezError
from ._proto import admin_pb2, settings_pb2

_Result = TypeVar("_Result")

# Makes a unary call. Takes the method, the request, the type of the response, and a test for errors to retry.
_Invoke = Callable[[str, Any, Any, Callable[[VezError], bool]], Any]

_TYPES = {**vars(settings_pb2), **vars(admin_pb2)}
_METHODS = {
    re.sub("(?<=.)(?=[A-Z])", "_", each.name).lower(): each
    for each in admin_pb2.DESCRIPTOR.services_by_name["VezAdmin"].methods
}

# Only gRPC's text shows that a request never left this process.
_NOT_SENT = re.compile("failed to connect to all addresses|DNS resolution failed|errors resolving")


class Admin(Generic[_Result]):
    """Has a method for each call of ``VezAdmin``, such as ``retry_messages``. See docs/guides/managing-jobs.md.

    A method takes the request's fields as keyword arguments, and returns the response from ``vez.admin_pb2``. A change
    is never executed twice: after a broken connection, it raises VezError with the reason ``OUTCOME_UNKNOWN``.
    """

    def __init__(self, invoke: _Invoke, run: Callable[[Callable[[], Any]], _Result]) -> None:
        self._invoke, self._run = invoke, run

    def __dir__(self) -> list[str]:
        return [*super().__dir__(), *_METHODS]

    def __getattr__(self, name: str) -> Callable[..., _Result]:
        if name not in _METHODS:
            raise AttributeError(f"VezAdmin has no call {name!r}; see docs/reference/api.md")

        def call(**fields: Any) -> _Result:
            method = _METHODS[name]
            for field, value in fields.items():
                _check_field(method.input_type, field, value)
            return self._run(partial(self._call, method, _TYPES[method.input_type.name](**fields)))

        call.__name__ = call.__qualname__ = name
        return call

    def _call(self, method: Any, request: Any) -> Any:
        is_read = method.GetOptions().idempotency_level == MethodOptions.NO_SIDE_EFFECTS
        should_repeat = _errors.is_transient if is_read else _was_not_executed
        response = _TYPES[method.output_type.name]
        try:
            return self._invoke(f"VezAdmin/{method.name}", request, response, should_repeat)
        except VezError as error:
            if error.is_retryable and not should_repeat(error):
                raise VezError(error.code, f"outcome unknown: {error}", _errors.OUTCOME_UNKNOWN) from None
            raise


def _check_field(request_type: Any, name: str, value: object) -> None:
    """Protobuf's own errors name neither the field nor the valid choices, and it treats None as an absent filter."""
    field = request_type.fields_by_name.get(name)
    if field is None:
        expected = ", ".join(each.name for each in request_type.fields) or "no arguments"
        raise TypeError(f"{name}: unknown field. This call takes {expected}")
    if value is None and name in ("tenant", "lane", "error"):
        raise TypeError(f"{name} must not be None. Omit it to select all messages")
    if value is not None and field.default_value == "" and not isinstance(value, str):
        raise TypeError(f"{name} must be str, not {type(value).__name__}")
    if field.enum_type and isinstance(value, str) and value not in field.enum_type.values_by_name:
        expected = ", ".join(each.name for each in field.enum_type.values)
        raise ValueError(f"{name} must be one of {expected}, but is {value!r}")


def _was_not_executed(error: VezError) -> bool:
    return _errors.is_temporary_rejection(error) or (error.is_retryable and bool(_NOT_SENT.search(str(error))))
