"""Runs one attempt of a task, and sends Django's signals."""

from __future__ import annotations

import asyncio
import inspect
import logging
import os
import socket
from collections.abc import Coroutine
from traceback import format_exception
from typing import Any, Callable

from asgiref.sync import async_to_sync
from django.tasks import TaskResultStatus, signals
from django.utils import timezone
from django.utils.json import normalize_json

from .._handler import Handler
from .._job import Job, Permanent
from .._message import to_json
from .._outcomes import Outcome
from . import _results
from ._results import TaskResult, to_datetime
from ._tasks import Task, TaskContext

_LOG = logging.getLogger("vez")

_STOP_POLL_SECONDS = 0.2

# Leaves room for the envelope in a result of 64 KiB.
_VALUE_BYTES_MAX = 64_000


def start(sender: type, task: Task[..., Any], job: Job, payload: dict[str, Any]) -> TaskResult[Any]:
    """Returns the result of a running task, and sends task_started."""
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
        _job_id=job.id,
    )
    signals.task_started.send(sender, task_result=result)
    return result


def run(result: TaskResult[Any], job: Job, wrap: Callable[[Handler], Handler]) -> dict[str, Any]:
    """Returns the envelope with the task's return value, or raises the task's error.

    `wrap` adds the backend's middleware and limits to the call of the task.
    """
    task, envelope = result.task, job._effects.envelope or {}
    arguments: dict[str, Any] = {"task_result": result, "job": job}
    context = [TaskContext(**arguments)] if task.takes_context else []

    def call(job: Job) -> Any:
        if inspect.iscoroutinefunction(task.func):
            value = async_to_sync(_cancel_at_stop)(job, task.acall(*context, *result.args, **result.kwargs))
        else:
            value = task.call(*context, *result.args, **result.kwargs)
        return _storable(value, job._effects.keeps_result)

    value = wrap(call)(job)
    finished_at = timezone.now()
    result._update(finished_at=finished_at, _return_value=value)
    return {**envelope, "finished": finished_at.timestamp(), "progress": job.progress, "value": value}


async def _cancel_at_stop(job: Job, work: Coroutine[Any, Any, Any]) -> Any:
    running = asyncio.ensure_future(work)
    while not running.done() and not job.stop:
        await asyncio.wait([running], timeout=_STOP_POLL_SECONDS)
    running.cancel()
    await asyncio.wait([running])
    if running.cancelled():
        job.check_stop()
    return running.result()


def _open_envelope(job: Job) -> dict[str, Any]:
    """Stores this attempt's timestamps beside the task's progress, where the task cannot see them."""
    before, now = _results.envelope(job.progress), timezone.now().timestamp()
    worker = f"{socket.gethostname()[:100]}:{os.getpid()}"
    job._effects.envelope = {"started": before.get("started", now), "attempted": now, "worker": worker}
    job.set_progress(before.get("progress"))
    return job._effects.envelope


def finish(sender: type, result: TaskResult[Any], job: Job, outcome: Outcome) -> None:
    """Sends task_finished if the broker has ended the task."""
    if outcome.kind not in ("succeeded", "dead", "cancelled"):
        return
    status = TaskResultStatus.SUCCESSFUL if outcome.kind == "succeeded" else TaskResultStatus.FAILED
    result._update(status=status, finished_at=result.finished_at or timezone.now(), progress=job.progress)
    try:
        if error := outcome.error:
            result.errors.append(_results.task_error(type(error), "".join(format_exception(error))))
            raise error  # Django's own receiver logs the current exception.
    except BaseException:
        responses = signals.task_finished.send_robust(sender, task_result=result)
    else:
        responses = signals.task_finished.send_robust(sender, task_result=result)
    for _, response in responses:
        if isinstance(response, Exception):  # Django's default logging would drop it.
            _LOG.error("A receiver of task_finished failed for task %s", result.task.module_path, exc_info=response)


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
