"""Runs one attempt of a task, and sends Django's signals."""

from __future__ import annotations

import inspect
import os
import socket
from traceback import format_exc
from typing import Any, Callable

from django.tasks import TaskResultStatus, signals
from django.utils import timezone
from django.utils.json import normalize_json

from .. import _handler, _telemetry
from .._handler import Handler
from .._job import Job, Pause, Permanent, Snooze, Stopped
from .._message import to_json
from . import _results
from ._results import TaskResult, to_datetime
from ._tasks import Task, TaskContext

# Leaves room for the envelope in a result of 64 KiB.
_VALUE_BYTES_MAX = 64_000


def run(
    sender: type, task: Task, job: Job, payload: dict[str, Any], wrap: Callable[[Handler], Handler]
) -> dict[str, Any]:
    """Returns the envelope with the task's return value, or raises the task's error.

    `sender` is the sender of the signals. `wrap` adds the backend's middleware and limits to the call of the task.
    """
    envelope = _open_envelope(job)
    result = _results.create(
        task,
        _results.encode_id(task, job.queue, job.unique_key or job.id, job._requested_tenant),
        status=TaskResultStatus.RUNNING,
        args=payload["args"],
        kwargs=payload["kwargs"],
        enqueued_at=to_datetime(job.published_at.timestamp()),
        started_at=to_datetime(envelope["started"]),
        last_attempted_at=to_datetime(envelope["attempted"]),
        worker_ids=[envelope["worker"]] * (job.attempts + 1),
        progress=job.progress,
        counts=job.counts,
    )
    signals.task_started.send(sender, task_result=result)
    arguments: dict[str, Any] = {"task_result": result, "job": job}
    context = [TaskContext(**arguments)] if task.takes_context else []

    def call(job: Job) -> Any:
        return _storable(task.call(*context, *result.args, **result.kwargs), job._effects.keeps_result)

    try:
        value = wrap(call)(job)
    except (Exception, Stopped) as error:
        if _is_final(job, error):
            if job.stop_reason != "cancelled":  # Django logs the error before the client does, without these fields.
                _telemetry.report_error(error, _handler.log_fields(job))
            result.errors.append(_results.task_error(type(error), format_exc()))
            _finish(sender, job, result, TaskResultStatus.FAILED, None)
        raise
    _finish(sender, job, result, TaskResultStatus.SUCCESSFUL, value)
    return {**envelope, "finished": result.finished_at.timestamp(), "progress": job.progress, "value": value}


def _open_envelope(job: Job) -> dict[str, Any]:
    """Stores this attempt's timestamps beside the task's progress, where the task cannot see them."""
    before, now = _results.envelope(job.progress), timezone.now().timestamp()
    worker = f"{socket.gethostname()[:100]}:{os.getpid()}"
    job._effects.envelope = {"started": before.get("started", now), "attempted": now, "worker": worker}
    job.set_progress(before.get("progress"))
    return job._effects.envelope


def _finish(sender: type, job: Job, result: TaskResult, status: TaskResultStatus, value: Any) -> None:
    result._update(status=status, finished_at=timezone.now(), progress=job.progress, _return_value=value)
    # A receiver that fails must not repeat the task.
    signals.task_finished.send_robust(sender, task_result=result)


def _is_final(job: Job, error: BaseException) -> bool:
    """Whether the broker does not deliver the task again after this error."""
    if job.stop_reason in ("shutdown", "lease_lost"):
        return False
    is_counted = not isinstance(error, Snooze) and not (isinstance(error, Pause) and error.limit)
    return isinstance(error, Permanent) or (job.is_last_attempt and is_counted)


def _storable(value: Any, is_kept: bool) -> Any:
    if isinstance(value, BaseException):
        raise value
    if inspect.isgenerator(value) or inspect.isawaitable(value):
        raise Permanent(f"a task must finish its work before it returns, but this one returned {value!r}")
    if not is_kept:
        return None
    try:
        value = normalize_json(value)
        to_json("return value", value, _VALUE_BYTES_MAX)
    except (TypeError, ValueError) as error:  # A retry would only repeat the work.
        raise Permanent(f"the task ran, but its return value cannot be stored: {error}") from None
    return value
