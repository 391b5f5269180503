"""The exceptions that the client raises."""

from __future__ import annotations

from contextlib import suppress

import grpc
from google.protobuf.message import DecodeError

from ._proto import details_pb2, service_pb2

OUTCOME_UNKNOWN = "OUTCOME_UNKNOWN"
BACKLOG_FULL = "TENANT_BACKLOG_FULL"

_CODES = {code.value[0]: code.name for code in grpc.StatusCode}


class VezError(Exception):
    """A call that failed, or whose outcome is unknown.

    Attributes:
        code: the name of the gRPC status code, such as ``"NOT_FOUND"``.
        reason: the broker's reason, such as ``"QUEUE_NOT_FOUND"`` or ``"OUTCOME_UNKNOWN"`` (``vez.v1.ErrorReason``).
            Empty if the broker gave none, for example because it could not be reached.
        retry_after: how many seconds to wait before repeating the call; ``None`` if the broker gives no such advice.
    """

    _is_temporary = False  # Whether the broker has said that it has not executed the request, and may do so later.

    def __init__(self, code: str, message: str, reason: str = "", retry_after: float | None = None) -> None:
        super().__init__(message)
        self.code = code
        self.reason = reason
        self.retry_after = retry_after

    def __reduce__(self) -> tuple[object, ...]:
        """Lets the error be pickled, so that it can leave a process pool."""
        return type(self), (self.code, str(self), self.reason, self.retry_after), {"_is_temporary": self._is_temporary}

    @property
    def is_retryable(self) -> bool:
        """Whether the request was certainly not executed, and a retry may succeed."""
        return self._is_temporary or (self.code == "UNAVAILABLE" and not self.reason)


class UniqueKeyConflict(VezError):
    """Nothing was published, because an unfinished message holds the unique key. See the option ``on_conflict``."""


def is_transient(error: VezError) -> bool:
    """Whether to repeat a request that does no harm if it is executed twice."""
    return error.is_retryable or error.reason == OUTCOME_UNKNOWN


def is_temporary_rejection(error: VezError) -> bool:
    """Whether to repeat a request that must not be executed twice. Without a reason, the connection may have broken."""
    return error._is_temporary


def code_number(error: VezError) -> int:
    return int(grpc.StatusCode[error.code].value[0])


def invalid_response(what: object) -> VezError:
    """Returns the error for a response that breaks the protocol."""
    return VezError("INTERNAL", f"the broker sent an invalid response ({what}). Check its version")


def of_failure(failure: service_pb2.Failure) -> VezError:
    """Converts the failure of one message."""
    kind = UniqueKeyConflict if failure.reason == "UNIQUE_KEY_CONFLICT" else VezError
    error = kind(
        _CODES.get(failure.code, "UNKNOWN"),
        failure.message,
        failure.reason,
        failure.retry_after_ms / 1000 if failure.retry_after_ms else None,
    )
    error._is_temporary = failure.retryable
    return error


def of_call(call: grpc.Call) -> VezError:
    """Converts the status with which a call has ended."""
    info = details_pb2.ErrorInfo()
    retry_after = None
    with suppress(DecodeError):  # The code and the text are still usable.
        encoded = dict(call.trailing_metadata() or ()).get("grpc-status-details-bin", b"")
        for detail in details_pb2.Status.FromString(encoded).details:
            if detail.type_url.endswith("/google.rpc.ErrorInfo"):
                info = details_pb2.ErrorInfo.FromString(detail.value)
            elif detail.type_url.endswith("/google.rpc.RetryInfo"):
                delay = details_pb2.RetryInfo.FromString(detail.value).retry_delay
                retry_after = max(0, delay.seconds + delay.nanos / 1e9) or None
    code = call.code().name
    if code == "CANCELLED":  # By this client, because the node did not answer.
        return VezError("UNAVAILABLE", "the node is not responding")
    if code == "OK":
        return VezError("UNAVAILABLE", "the node closed the stream")
    error = VezError(code, call.details() or code, info.reason, retry_after)
    error._is_temporary = info.metadata.get("retryable") == "true"
    return error
