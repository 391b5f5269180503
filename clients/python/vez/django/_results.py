"""Task results and their IDs.

The broker does not return a message's payload with its state. So an ID contains all that a lookup needs: a hash of the
queue and task, the unique key, and the tenant. A key that does not look like a generated one has the prefix "-LENGTH-".
A job without a key has its ID in that place, because the broker also tries a key as an ID.
"""

from __future__ import annotations

import hashlib
import re
from collections.abc import Callable
from dataclasses import dataclass
from datetime import datetime
from functools import partial
from typing import TYPE_CHECKING, Any, Generic, TypeVar
from uuid import UUID

from asgiref.sync import sync_to_async
from django import tasks
from django.tasks import TaskResultStatus
from django.tasks.base import TASK_REFRESH_ATTRS, TaskError
from django.tasks.exceptions import TaskResultDoesNotExist
from django.utils import timezone

from .._client import CancelResult
from .._errors import VezError
from .._status import Counts, Status
from ._transactions import Key

_R = TypeVar("_R")

_HASH_LENGTH = 8
KEY_LENGTH = 16

_STATUS = {
    "RUNNING": TaskResultStatus.RUNNING,
    "SUCCEEDED": TaskResultStatus.SUCCESSFUL,
    "DEAD": TaskResultStatus.FAILED,
    "CANCELLED": TaskResultStatus.FAILED,
    "EXPIRED": TaskResultStatus.FAILED,
    "REPLACED": TaskResultStatus.FAILED,
}


@dataclass(frozen=True, kw_only=True)
class TaskResult(tasks.TaskResult, Generic[_R]):
    """Django's result, with progress and cancellation.

    Attributes:
        progress: the last value of ``context.job.set_progress``, or None.
        counts: for the follow-up of a batch, how its members have ended so far; otherwise None.
    """

    progress: Any = None
    counts: Counts | None = None
    _job_id: str = ""  # Once it is known, the result never means a newer task with the same key.

    if TYPE_CHECKING:
        task: Any  # A `vez.django.Task`, whose module imports this one.

        @property
        def return_value(self) -> _R: ...

    def refresh(self) -> None:
        self._copy(self.task.get_backend().get_result(self.id, self._job_id))

    async def arefresh(self) -> None:
        self._copy(await self.task.get_backend().aget_result(self.id, self._job_id))

    def cancel(self) -> CancelResult:
        """Cancels the task, schedule or batch, as `vez.Client.cancel` does. A cancelled task is ``FAILED``.

        With the outbox, it first waits for the relay, and raises VezError if the relay does not publish the task.
        Raises TransactionManagementError if the task still waits for the commit of the current transaction.
        """
        return self._prepare_cancel()()

    async def acancel(self) -> CancelResult:
        """See `cancel`."""
        cancel = await sync_to_async(self._prepare_cancel)()
        uses_database = self.task.get_backend().options["outbox"]
        result: CancelResult = await sync_to_async(cancel, thread_sensitive=uses_database)()
        return result

    def _prepare_cancel(self) -> Callable[[], CancelResult]:
        """Waits until the task is published. It must run in the thread that has the caller's transaction."""
        _, key, tenant = decode_id(self.id)
        backend, queue = self.task.get_backend(), self.task.queue_name
        if self._job_id:
            return partial(backend.client.cancel, queue, id=self._job_id, tenant=tenant)
        backend._await_publish(Key(queue, key, tenant))
        return partial(backend.client.cancel, queue, key, tenant=tenant)

    def _copy(self, other: TaskResult[Any]) -> None:
        self._update(**{name: getattr(other, name) for name in {*TASK_REFRESH_ATTRS, "progress", "counts", "_job_id"}})

    def _update(self, **fields: Any) -> None:
        for name, value in fields.items():
            object.__setattr__(self, name, value)


def create(task: tasks.Task, result_id: str, **fields: Any) -> TaskResult[Any]:
    """Returns the result of a task that is ready to run, with some fields replaced."""
    unknown = dict.fromkeys(["enqueued_at", "started_at", "last_attempted_at", "finished_at"])
    empty = {"status": TaskResultStatus.READY, "args": [], "kwargs": {}, "errors": [], "worker_ids": []}
    fields = {"task": task, "id": result_id, "backend": task.backend, **unknown, **empty, **fields}
    result: TaskResult[Any] = TaskResult(**fields)
    result._update(_return_value=None)
    return result


def of_status(task: tasks.Task, result_id: str, status: Status) -> TaskResult[Any]:
    """Converts the answer to a lookup."""
    run = envelope(status.result or status.progress)
    state = _STATUS.get(status.state, TaskResultStatus.READY)
    error = re.sub(r"^\[\S+\] ", "", status.error) or (status.state.lower() if state == TaskResultStatus.FAILED else "")
    message_id = UUID(status.id)
    result = create(
        task,
        result_id,
        status=state,
        enqueued_at=to_datetime((message_id.int >> 80) / 1000 if message_id.version == 7 else run.get("started")),
        started_at=to_datetime(run.get("started")),
        last_attempted_at=to_datetime(run.get("attempted")),
        finished_at=to_datetime(run.get("finished")),
        errors=[task_error(_class_of(error), error)] if error else [],
        worker_ids=[run.get("worker", "")] * (status.attempts + (status.state in ("RUNNING", "SUCCEEDED"))),
        progress=run.get("progress"),
        counts=status.counts,
        _job_id=status.id,
    )
    result._update(_return_value=run.get("value"))
    return result


def of_outbox_row(task: tasks.Task, result_id: str, rejection: str | None) -> TaskResult[Any]:
    """Returns the result of a task that is still in the outbox."""
    if rejection is None:
        return create(task, result_id)
    error = task_error(VezError, f"The broker rejected the task's row in vez_outbox: {rejection}")
    return create(task, result_id, status=TaskResultStatus.FAILED, errors=[error])


def envelope(stored: object) -> dict[str, Any]:
    """Returns what the worker has stored as a job's progress or result: timestamps, "progress" and "value"."""
    return stored if isinstance(stored, dict) and stored.keys() >= {"started", "attempted"} else {"progress": stored}


def encode_id(task: tasks.Task, queue: str, key: str, tenant: str) -> str:
    prefix = "" if len(key) == KEY_LENGTH and key.isalnum() else f"-{len(key)}-"
    return digest(task, queue) + prefix + key + tenant


def decode_id(result_id: str) -> tuple[str, str, str]:
    """Returns the hash, the unique key and the tenant."""
    rest, length = result_id[_HASH_LENGTH:], KEY_LENGTH
    if prefix := re.match("-([0-9]{1,3})-", rest):
        rest, length = rest[prefix.end() :], int(prefix[1])
    if len(rest) < length:
        raise TaskResultDoesNotExist(result_id)
    return result_id[:_HASH_LENGTH], rest[:length], rest[length:]


def digest(task: tasks.Task, queue: str) -> str:
    return hashlib.sha256(f"{queue} {task.module_path}".encode()).hexdigest()[:_HASH_LENGTH]


def task_error(kind: type, traceback: str) -> TaskError:
    return TaskError(exception_class_path=f"{kind.__module__}.{kind.__qualname__}", traceback=traceback)


def to_datetime(seconds: float | None) -> datetime | None:
    """Returns a time with a zone if the project uses zones."""
    return None if seconds is None else datetime.fromtimestamp(seconds, timezone.now().tzinfo)


def _class_of(error: str) -> type:
    """The broker only has the name of the class, at the beginning of the error. Built-in classes are preferred."""
    name, classes = error.partition(":")[0], [Exception]
    for each in classes:
        classes.extend(each.__subclasses__())
    matches = [each for each in classes if each.__name__ == name]
    return min(matches, key=lambda each: each.__module__ != "builtins", default=Exception)
