"""Propagates the OpenTelemetry context in message headers, if the package opentelemetry-api is installed."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from contextlib import contextmanager

try:
    from opentelemetry import context, propagate
except ImportError:
    context = propagate = None  # type: ignore[assignment]


def inject(headers: dict[str, str]) -> None:
    """Adds the headers of the current trace, such as ``traceparent``."""
    if propagate is not None:
        propagate.inject(headers)


@contextmanager
def extracted(headers: Mapping[str, str]) -> Iterator[None]:
    """Makes the trace in the headers the current one."""
    if propagate is None:
        yield
        return
    token = context.attach(propagate.extract(headers))
    try:
        yield
    finally:
        context.detach(token)
