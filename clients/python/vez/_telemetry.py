"""Reports to OpenTelemetry and Sentry, if the application uses them. See docs/guides/observability.md."""

from __future__ import annotations

import itertools
import sys
import time
from collections.abc import Sequence
from concurrent.futures import Future
from contextlib import ExitStack, suppress
from contextvars import Context, copy_context
from typing import Any, Callable

from . import _trace_headers
from ._handler import subject_of
from ._job import Job
from ._message import Published
from ._proto import service_pb2

try:
    from opentelemetry import context, metrics, propagate, trace
except ImportError:
    _IS_INSTALLED = False
else:
    _IS_INSTALLED = True
    # These are proxies until the application configures an SDK.
    _TRACER = trace.get_tracer("vez")
    _create = metrics.get_meter("vez").create_histogram
    _METRIC = ("messaging.process.duration", "s", "Duration of a job attempt")
    _BUCKETS = (0.005, 0.01, 0.025, 0.05, 0.075, 0.1, 0.25, 0.5, 0.75, 1, 2.5, 5, 7.5, 10)
    try:
        _DURATION = _create(*_METRIC, explicit_bucket_boundaries_advisory=_BUCKETS)
    except TypeError:  # Before version 1.30.
        _DURATION = _create(*_METRIC)

# Producers choose the types, and the SDK keeps a time series for each.
_METERED_TYPES_MAX = 1_000
_metered_types: set[str] = set()


def trace_send(
    messages: list[tuple[str, service_pb2.NewMessage]], send: Callable[[], Sequence[Future[Published]]]
) -> Sequence[Future[Published]]:
    """Calls `send` in a span that ends when all messages are answered."""
    if not messages or not _is_tracing():
        return send()
    columns = zip(*((queue, each.type, each.tenant) for queue, each in messages))
    queue, job_type, tenant = (values[0] if len(set(values)) == 1 else "" for values in columns)
    attributes = _attributes("send", queue, job_type, tenant)
    if len(messages) > 1:
        attributes["messaging.batch.message_count"] = len(messages)
    span = _TRACER.start_span(f"send {queue}".strip(), kind=trace.SpanKind.PRODUCER, attributes=attributes)
    answered = itertools.count(1)

    def on_answer(outcome: Future[Published]) -> None:
        if next(answered) == len(messages):
            # The subclass's method would count the error as retrieved by the application.
            error = next(filter(None, map(Future.exception, outcomes)), None)
            if error is None and len(messages) == 1:
                span.set_attribute("messaging.message.id", outcome.result().id)
            _end(span, error)

    try:
        for _, message in messages:
            _trace_headers.inject(message, trace.set_span_in_context(span))
        outcomes = send()
    except BaseException as error:
        _end(span, error)
        raise
    for each in outcomes:
        each.add_done_callback(on_answer)
    return outcomes


class Observation:
    """Opens a span and a Sentry scope for a handler, which runs in its ``with`` block. `end` adds the outcome.

    Attributes:
        subject, fields: the beginning and the attributes of the job's log records.
        context: the job's context variables, in which its outcome is reported.
    """

    context: Context
    is_recording = False
    _span: trace.Span | None = None
    _seconds: float | None = None  # How long the handler ran, unless it was abandoned.
    _ended_ns: int | None = None

    def __init__(self, job: Job) -> None:
        self._job = job
        self._exits = ExitStack()
        self.subject = subject_of(job)
        self.fields: dict[str, object] = {
            "vez_queue": job.queue,
            "vez_type": job.type,
            "vez_tenant": job.tenant,
            "vez_id": job.id,
            "vez_attempt": job.attempts + 1,
        }

    def __enter__(self) -> Observation:
        if sentry := sys.modules.get("sentry_sdk"):
            with suppress(Exception):
                self._isolate(sentry)
        if _IS_INSTALLED:
            with suppress(Exception):  # A faulty propagator or exporter must not end a worker.
                self._start(self._job)
        self.context = copy_context()  # For a handler that never returns.
        return self

    def _isolate(self, sentry: Any) -> None:
        scope = self._exits.enter_context(sentry.isolation_scope())
        scope.clear_breadcrumbs()
        scope.set_new_propagation_context()
        scope.set_transaction_name(self._job.type or self._job.queue, source="task")
        for name, value in self.fields.items():
            if value:
                scope.set_tag(name, str(value))

    def _start(self, job: Job) -> None:
        if len(_metered_types) < _METERED_TYPES_MAX:
            _metered_types.add(job.type)
        self._labels = _attributes("process", job.queue, job.type if job.type in _metered_types else "_OTHER", "")
        self._started = time.monotonic()
        current = propagate.extract(job.headers)
        if _is_tracing():
            attributes = _attributes("process", job.queue, job.type, job.tenant)
            attributes.update({"messaging.message.id": job.id, "messaging.vez.attempt": job.attempts + 1})
            self._span = _TRACER.start_span(f"process {job.queue}", current, trace.SpanKind.CONSUMER, attributes)
            current = trace.set_span_in_context(self._span, current)
        self._exits.callback(context.detach, context.attach(current))
        self.is_recording = True

    def __exit__(self, *_: object) -> None:
        if self.is_recording:
            self._seconds, self._ended_ns = time.monotonic() - self._started, time.time_ns()
        self.context = copy_context()
        with suppress(Exception):
            self._exits.close()

    def end(self, kind: str, error: BaseException | None, is_for_sentry: bool) -> None:
        """Call it in `context`, and before the error is logged, because Sentry keeps only the first report of it."""
        if is_for_sentry and (sentry := sys.modules.get("sentry_sdk")):  # Its SDK 3 ignores logs by default.
            with suppress(BaseException):  # Printing an error runs code of the application.
                sentry.capture_exception(error)
        if not self.is_recording:
            return
        self._labels["messaging.vez.outcome"] = kind
        if error is not None:
            self._labels["error.type"] = type(error).__qualname__
        with suppress(Exception):
            _DURATION.record(self._seconds or time.monotonic() - self._started, self._labels)
            if self._span:
                self._span.set_attribute("messaging.vez.outcome", kind)
                _end(self._span, error, self._ended_ns)


def _is_tracing() -> bool:
    return _IS_INSTALLED and not isinstance(trace.get_tracer_provider(), trace.ProxyTracerProvider)


def _attributes(operation: str, queue: str, job_type: str, tenant: str) -> dict[str, Any]:
    attributes = {
        "messaging.system": "vez",
        "messaging.operation.name": operation,
        "messaging.operation.type": operation,
        "messaging.destination.name": queue,
        "messaging.vez.job.type": job_type,
        "messaging.vez.tenant": tenant,
    }
    return {name: value for name, value in attributes.items() if value}


def _end(span: trace.Span, error: BaseException | None, ended_ns: int | None = None) -> None:
    if error is not None:
        span.set_attribute("error.type", type(error).__qualname__)
        span.set_status(trace.StatusCode.ERROR)
        with suppress(BaseException):  # Printing an error runs code of the application.
            span.record_exception(error, timestamp=ended_ns)
    span.end(ended_ns)
