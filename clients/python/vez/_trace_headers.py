"""Propagates the current trace in a message's headers, if OpenTelemetry is installed."""

from __future__ import annotations

from ._proto import service_pb2

try:
    from opentelemetry import context, propagate
except ImportError:
    _IS_INSTALLED = False
else:
    _IS_INSTALLED = True


def inject(message: service_pb2.NewMessage, parent: context.Context | None = None) -> None:
    """Adds the trace headers, such as ``traceparent``. A schedule gets none: its runs would form one endless trace."""
    if _IS_INSTALLED and not message.HasField("repeat"):
        propagate.inject(message.headers, parent)
