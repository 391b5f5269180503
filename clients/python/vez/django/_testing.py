"""Runs tasks, chains and batches without a broker."""

from __future__ import annotations

from collections import deque
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from contextvars import copy_context
from datetime import timedelta
from types import SimpleNamespace
from typing import Any, NoReturn

from django.tasks import signals

from .. import _handler, _message, _outcomes, testing
from .._client import CancelResult, Handle, _locate
from .._handler import HandlerResult
from .._job import Decline, Job, StopSignal
from .._message import BATCH_TIMEOUT, Message, Published
from .._outcomes import Outcome
from .._proto import service_pb2
from .._status import FINAL, Status, counts_of, status_of
from .._telemetry import Observation
from . import _results
from ._backend import Backend
from ._results import TaskResult
from ._tasks import Task

# By queue, unique key or ID, and tenant. The backends of all threads share it.
_states: dict[tuple[str, str, str], service_pb2.LookupResponse] = {}


class TestBackend(Backend):
    """Runs each task once, immediately and on the calling thread, followed by the tasks that it publishes.

    It takes the options of `Backend`. Delayed tasks and schedules do not run, and transactions, retries, limits and key
    conflicts do not apply. A declined task or a task's AssertionError fails the test; any other error makes the
    task ``FAILED``.
    """

    __test__ = False  # For pytest.

    def __init__(self, alias: str, params: dict[str, Any]) -> None:
        super().__init__(alias, params)
        self.options["outbox"] = False

    @property
    def client(self) -> Any:
        """A stand-in with ``publish``, ``publish_all``, ``batch``, ``lookup`` and ``cancel``."""
        return _InlineClient(self)

    def _begin(self, task: Task[..., Any], args: Any, kwargs: Any) -> tuple[TaskResult[Any], None]:
        result, message = self._encode(task, args, kwargs)
        run = _Run(self)
        published = run.add(task.queue_name, message)
        signals.task_enqueued.send(type(self), task_result=result)
        run.finish()
        result._copy(_results.of_status(task, result.id, self.client.lookup(published)))
        return result, None


class _InlineClient:
    def __init__(self, backend: TestBackend) -> None:
        self._backend = backend

    def publish(self, message: Message) -> Published:
        return self.publish_all([message])[0]

    def publish_all(self, messages: Iterable[Message]) -> list[Published]:
        run = _Run(self._backend)
        published = [run.add(*_message.encode(each)) for each in messages]
        run.finish()
        return published

    @contextmanager
    def batch(self, follow_up: Message, *, timeout: float | timedelta = BATCH_TIMEOUT) -> Iterator[SimpleNamespace]:
        run = _Run(self._backend)
        queue, encoded = _message.encode(follow_up)
        _message.make_follow_up(encoded, follow_up, timeout)
        reference = service_pb2.BatchRef(queue=queue, unique_key=encoded.unique_key)

        def publish(member: Message) -> None:
            run.add(member.queue, _message.within(encoded.tenant, _message.encode(member)[1], reference))

        yield SimpleNamespace(published=run.add(queue, encoded), publish=publish)
        run.finish()

    def lookup(
        self, target: Handle | str, unique_key: str = "", *, id: str = "", tenant: str = "", wait: object = 0
    ) -> Status:
        return status_of(_state_of(target, unique_key, id, tenant))

    def cancel(self, target: Handle | str, unique_key: str = "", *, id: str = "", tenant: str = "") -> CancelResult:
        state = _state_of(target, unique_key, id, tenant)
        if state.state == service_pb2.JOB_STATE_DEAD:
            return "DEAD"
        if status_of(state).state in FINAL - {"RECURRING"}:
            return "NOT_FOUND"
        state.state = service_pb2.JOB_STATE_CANCELLED
        return "CANCELLED"

    def __getattr__(self, name: str) -> NoReturn:
        raise AttributeError(f"The client of TestBackend has no {name}. Test this with vez.testing.broker()")


def _state_of(target: Any, unique_key: str, id: str, tenant: str) -> service_pb2.LookupResponse:
    unknown = service_pb2.LookupResponse(state=service_pb2.JOB_STATE_UNKNOWN)
    queue, unique_key, id, tenant = _locate(getattr(target, "published", target), unique_key, id, tenant)
    return _states.get((queue, id or unique_key, tenant), unknown)


class _Run:
    """The jobs that follow from one call."""

    def __init__(self, backend: TestBackend) -> None:
        self._backend = backend
        self._ready: deque[tuple[Job, service_pb2.LookupResponse]] = deque()
        self._follow_ups: dict[tuple[str, str], tuple[Job, service_pb2.LookupResponse]] = {}

    def add(self, queue: str, message: service_pb2.NewMessage, lane: str = "") -> Published:
        _message.add_headers(message, self._backend._headers)
        job = testing._delivered(queue, message, "default", lane, StopSignal())
        job.is_last_attempt = True
        state = service_pb2.LookupResponse(state=service_pb2.JOB_STATE_PENDING, message_id=job.id)
        if has_handle := bool(message.handle or message.keep_ms or message.unique_key):
            _states[queue, job.id, ""] = _states[queue, job.id, message.tenant] = state
            _states[queue, job.unique_key or job.id, message.tenant] = state
        if message.HasField("batch"):
            job._effects.batch = message.batch
            self._counts(message.batch).unfinished += 1
        if message.batch_timeout_ms:
            state.counts.all_succeeded = True
            self._follow_ups[queue, job.unique_key] = job, state
        elif message.HasField("repeat"):
            state.state = service_pb2.JOB_STATE_RECURRING
        elif message.delay_ms:
            state.state = service_pb2.JOB_STATE_SCHEDULED
        else:
            self._ready.append((job, state))
        return Published(job.id, "created", queue, message.tenant, job.unique_key, has_handle)

    def finish(self) -> None:
        while True:
            complete = [key for key, (_, state) in self._follow_ups.items() if not state.counts.unfinished]
            self._ready.extend(map(self._follow_ups.pop, complete))
            if not self._ready:
                return
            job, state = self._ready.popleft()
            if job.queue in self._backend.queues:  # Other queues belong to other applications.
                self._attempt(job, state)

    def _attempt(self, job: Job, state: service_pb2.LookupResponse) -> None:
        job.counts = counts_of(state)
        result = copy_context().run(self._execute, job)
        state.progress = job._effects.progress
        if has_succeeded := result.verdict == "ack":
            state.state, state.result = service_pb2.JOB_STATE_SUCCEEDED, _message.to_json("result", result.result)
            for queue, message in job._effects.messages:
                message.tenant = job._requested_tenant
                self.add(queue, message, job.lane)
        elif result._uses_attempt:
            state.state, state.attempts, state.error = service_pb2.JOB_STATE_DEAD, 1, result._text
        else:
            return
        if job._effects.batch is not None:
            counts = self._counts(job._effects.batch)
            counts.unfinished -= 1
            counts.succeeded += has_succeeded
            counts.failed += not has_succeeded
            counts.all_succeeded &= has_succeeded and (job.counts is None or job.counts.all_succeeded)

    def _execute(self, job: Job) -> HandlerResult:
        with Observation(job) as observation:
            result = _handler.run(self._backend._run, job)
            if isinstance(result.error, (AssertionError, KeyboardInterrupt)):
                raise result.error
            if isinstance(result.error, Decline):
                raise testing._declined(result.error)
            if result.verdict == "ack":
                outcome = Outcome("succeeded")
            else:
                outcome = Outcome("dead" if result._uses_attempt else "postponed", result.error, result._uses_attempt)
            _outcomes.record(observation, result, outcome)
            if hook := job._effects.on_outcome:
                hook(job, outcome)
        return result

    def _counts(self, batch: service_pb2.BatchRef) -> Any:
        return self._follow_ups[batch.queue, batch.unique_key][1].counts
