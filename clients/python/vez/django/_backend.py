"""Turns tasks into messages, and jobs into calls of tasks."""

from __future__ import annotations

import hashlib
import inspect
import logging
import os
import socket
import threading
from contextlib import suppress
from dataclasses import dataclass
from datetime import datetime
from traceback import format_exception
from typing import Any
from uuid import UUID

from asgiref.sync import sync_to_async
from django import db, tasks
from django.core.exceptions import ImproperlyConfigured
from django.tasks import Task, TaskResult, TaskResultStatus, signals
from django.tasks.backends.base import BaseTaskBackend
from django.tasks.base import TaskError
from django.tasks.exceptions import TaskResultDoesNotExist
from django.utils import timezone
from django.utils.crypto import get_random_string
from django.utils.json import normalize_json
from django.utils.module_loading import autodiscover_modules, import_string

from .._client import Client
from .._errors import VezError
from .._job import Job, Pause, Permanent, Snooze, Stopped
from .._message import to_json, type_name

_LOG = logging.getLogger("vez")

_KEYS = {"BACKEND", "QUEUES", "OPTIONS"}
_OPTIONS = {"client": {}, "queues": {}, "tenant_argument": "tenant", "keep": 24 * 3600}

# The broker does not return the payload of a message with its state. So the ID of a result has all that is needed to
# look it up: a hash of its queue and task, the unique key of its message, and its tenant.
_HASH_LENGTH = 8
_KEY_LENGTH = 16

# Leaves room for the times and the name of the worker in a result of 64 KiB.
_VALUE_BYTES_MAX = 65_000

_STATUS = {
    "RUNNING": TaskResultStatus.RUNNING,
    "SUCCEEDED": TaskResultStatus.SUCCESSFUL,
    "DEAD": TaskResultStatus.FAILED,
    "CANCELLED": TaskResultStatus.FAILED,
    "EXPIRED": TaskResultStatus.FAILED,
}

# Django creates a backend for each thread. They share these.
_tasks: dict[str, Task] = {}
_clients: dict[str, Client] = {}
_lock = threading.Lock()


@dataclass(frozen=True)
class TaskContext(tasks.TaskContext):
    """What a task with ``takes_context=True`` gets. Its `job` has the tenant and the stop signal."""

    job: Job


class Backend(BaseTaskBackend):
    """Runs Django's tasks through Vez. It connects lazily, so a server may fork after loading Django.

    Its ``OPTIONS`` are:
        client: the arguments of `vez.Client`. Here, the default ``timeout`` is 10 seconds.
        queues: the arguments of `vez.Client.declare_queue`, by the name of the queue.
        tenant_argument: the parameter of a task that names its tenant; by default "tenant".
        keep: how long results are kept, up to 7 days; by default a day. With 0, there are no results.
    """

    supports_defer = True
    supports_async_task = True

    def __init__(self, alias: str, params: dict[str, Any]) -> None:
        super().__init__(alias, params)
        self._should_check_tenant = "tenant_argument" in self.options
        self.options: dict[str, Any] = {**_OPTIONS, **self.options}
        for kind, unknown, expected in [
            ("the backend", params.keys() - _KEYS, _KEYS),
            ("OPTIONS", self.options.keys() - _OPTIONS.keys(), _OPTIONS),
            ("OPTIONS['queues']", self.options["queues"].keys() - self.queues, self.queues),
        ]:
            if unknown:
                raise ImproperlyConfigured(
                    f"TASKS[{alias!r}]: {kind} has unknown keys {sorted(unknown)}; valid keys are {sorted(expected)}"
                )
        if not self.queues:
            raise ImproperlyConfigured(f"TASKS[{alias!r}]: QUEUES is empty; it must list every queue")
        self.supports_get_result = bool(self.options["keep"])

    @property
    def client(self) -> Client:
        """The client of this process, for calls that Django's tasks lack."""
        key = repr((self.options["client"], os.environ.get("VEZ_ADDR")))  # Tests may change both.
        with _lock:
            if key not in _clients:
                _clients[key] = Client(**{"timeout": 10, **self.options["client"]})
            return _clients[key]

    def declare(self, queue: str) -> None:
        """Creates a queue if it is missing, and declares its settings."""
        self.client.declare_queue(queue, **self.options["queues"].get(queue, {}))

    def check_tenant_argument(self) -> None:
        """Raises ImproperlyConfigured, at most once, if the option is set but no imported task has this parameter."""
        should_check, self._should_check_tenant = self._should_check_tenant, False
        if not should_check or not _tasks:
            return
        name = self.options["tenant_argument"]
        parameters = [
            each for task in list(_tasks.values()) for each in inspect.signature(task.func).parameters.values()
        ]
        if not any(each.name == name or each.kind == each.VAR_KEYWORD for each in parameters):
            raise ImproperlyConfigured(
                f"TASKS[{self.alias!r}]: tenant_argument must name a task parameter, but no imported task "
                f"has {name!r}. Without it, tasks have no tenant"
            )

    def validate_task(self, task: Task) -> None:
        super().validate_task(task)
        _tasks.setdefault(task.module_path, task)

    def enqueue(self, task: Task, args: Any, kwargs: Any) -> TaskResult:
        """Waits until the task is durable. Raises VezError if the broker rejects it or cannot be reached."""
        result = self._publish(task, args, kwargs)
        signals.task_enqueued.send(type(self), task_result=result)
        return result

    async def aenqueue(self, task: Task, args: Any, kwargs: Any) -> TaskResult:
        # Not in the one thread that runs all synchronous code, which an outage of the broker would block.
        result = await sync_to_async(self._publish, thread_sensitive=False)(task, args, kwargs)
        await signals.task_enqueued.asend(type(self), task_result=result)
        return result

    def _publish(self, task: Task, args: Any, kwargs: Any) -> TaskResult:
        self.validate_task(task)
        tenant, key = self._tenant(task, args, kwargs), get_random_string(_KEY_LENGTH)
        result_id = _hash(task.queue_name, task) + key + tenant
        result = self._result(task, result_id, args=args, kwargs=kwargs, enqueued_at=timezone.now())
        payload = {"task": task.module_path, "id": result_id, "args": result.args, "kwargs": result.kwargs}
        options: Any = {"tenant": tenant, "at": task.run_after and task.run_after.astimezone()}
        with suppress(ValueError):  # The type is only for operators, so a path that is too long is omitted.
            options["type"] = type_name("type", task.module_path)
        if self.supports_get_result:
            options.update(unique_key=key, keep=self.options["keep"])
        try:
            self.client.publish(task.queue_name, payload, **options)
        except VezError as error:
            if error.reason != "QUEUE_NOT_FOUND":
                raise
            self._declare_missing(task.queue_name)  # No worker has started yet.
            self.client.publish(task.queue_name, payload, **options)
        return result

    def _declare_missing(self, queue: str) -> None:
        try:
            self.declare(queue)
        except VezError as error:
            if len(self.client._cells.all) == 1:
                raise
            _LOG.warning("Queue %s: %s", queue, error)  # The cell of this task may have the queue now.

    def _tenant(self, task: Task, args: Any, kwargs: Any) -> str:
        """Also raises TypeError for arguments that the task does not take, which would fail in every attempt."""
        bound = inspect.signature(task.func).bind(*[None] * task.takes_context, *args, **kwargs)
        bound.apply_defaults()
        name = self.options["tenant_argument"]
        tenant = bound.arguments.get(name, kwargs.get(name))
        if isinstance(tenant, bool) or not isinstance(tenant, (str, int, type(None))):
            raise TypeError(f"{name} must be a string or an integer that names the tenant, but is {tenant!r}")
        if tenant is None:
            try:
                self.check_tenant_argument()
            except ImproperlyConfigured as error:  # This process may not have imported all tasks.
                _LOG.warning("%s.", error)
        return "" if tenant is None else str(tenant)

    def get_result(self, result_id: str) -> TaskResult:
        """Returns the state of a task, without its arguments and with only its last error."""
        if not self.supports_get_result:
            return super().get_result(result_id)
        digest, rest = result_id[:_HASH_LENGTH], result_id[_HASH_LENGTH:]
        task = self._find(digest)
        if task is None:
            autodiscover_modules("tasks")
            task = self._find(digest)
        if task is None or len(rest) < _KEY_LENGTH:
            raise TaskResultDoesNotExist(result_id)
        try:
            status = self.client.lookup(task.queue_name, rest[:_KEY_LENGTH], tenant=rest[_KEY_LENGTH:])
        except ValueError:  # Such as an overlong ID from a URL.
            raise TaskResultDoesNotExist(result_id) from None
        except VezError as failure:
            if failure.reason in ("QUEUE_NOT_FOUND", "INVALID_ARGUMENT"):
                raise TaskResultDoesNotExist(result_id) from None
            raise
        if status.state == "UNKNOWN":
            raise TaskResultDoesNotExist(result_id)
        run = status.result or status.progress or {}
        state = _STATUS.get(status.state, TaskResultStatus.READY)
        error = status.error.removeprefix(f"[{task.module_path}] ")
        error = error or (status.state.lower() if state == TaskResultStatus.FAILED else "")
        result = self._result(
            task,
            result_id,
            status=state,
            enqueued_at=_time((UUID(status.id).int >> 80) / 1000),  # The ID is a UUID of version 7.
            started_at=_time(run.get("started")),
            last_attempted_at=_time(run.get("attempted")),
            finished_at=_time(run.get("finished")),
            errors=[TaskError(exception_class_path=_path(_class_of(error)), traceback=error)] if error else [],
            worker_ids=[run.get("worker", "")] * (status.attempts + (status.state in ("RUNNING", "SUCCEEDED"))),
        )
        object.__setattr__(result, "_return_value", run.get("value"))
        return result

    async def aget_result(self, result_id: str) -> TaskResult:
        return await sync_to_async(self.get_result, thread_sensitive=False)(result_id)

    def _find(self, digest: str) -> Task | None:
        for task in list(_tasks.values()):
            for queue in self.queues:
                if _hash(queue, task) == digest:
                    return task.using(queue_name=queue, backend=self.alias)
        return None

    def handle(self, job: Job) -> dict[str, Any]:
        """Makes one attempt to run a task. Like a request, it neither gets nor leaves a stale database connection."""
        db.reset_queries()
        db.close_old_connections()
        try:
            return self._run(job)
        finally:
            db.close_old_connections()

    def _run(self, job: Job) -> dict[str, Any]:
        payload = job.json()
        if not isinstance(payload, dict) or not payload.keys() >= {"task", "id", "args", "kwargs"}:
            raise Permanent("the message is not a Django task")
        if payload["task"] not in _tasks:
            import_string(payload["task"])  # After an ImportError, a newer worker may get the next attempt.
        if payload["task"] not in _tasks:
            raise Permanent(f"{payload['task']} is not a task of this backend")
        task = _tasks[payload["task"]].using(queue_name=job.queue, backend=self.alias)
        now = timezone.now().timestamp()
        run = {
            "started": (job.progress or {}).get("started", now),
            "attempted": now,
            "worker": f"{socket.gethostname()}:{os.getpid()}",
        }
        job.set_progress(run)
        result = self._result(
            task,
            payload["id"],
            status=TaskResultStatus.RUNNING,
            args=payload["args"],
            kwargs=payload["kwargs"],
            enqueued_at=_time(job.published_at.timestamp()),
            started_at=_time(run["started"]),
            last_attempted_at=_time(now),
            worker_ids=[run["worker"]] * (job.attempts + 1),
        )
        signals.task_started.send(type(self), task_result=result)
        context = [TaskContext(task_result=result, job=job)] if task.takes_context else []
        try:
            value = _storable(task.call(*context, *result.args, **result.kwargs), self.supports_get_result)
        except (Exception, Stopped) as error:
            if _is_final(job, error):
                traceback = "".join(format_exception(type(error), error, error.__traceback__))
                result.errors.append(TaskError(exception_class_path=_path(type(error)), traceback=traceback))
                self._finish(result, TaskResultStatus.FAILED, None)
            raise
        self._finish(result, TaskResultStatus.SUCCESSFUL, value)
        return {**run, "finished": result.finished_at.timestamp(), "value": value}

    def _finish(self, result: TaskResult, status: TaskResultStatus, value: Any) -> None:
        for field, each in [("status", status), ("finished_at", timezone.now()), ("_return_value", value)]:
            object.__setattr__(result, field, each)
        # A receiver that fails must not repeat the task.
        signals.task_finished.send_robust(type(self), task_result=result)

    def _result(self, task: Task, result_id: str, **fields: Any) -> TaskResult:
        unknown = dict.fromkeys(["started_at", "last_attempted_at", "finished_at"])
        empty = {"status": TaskResultStatus.READY, "args": [], "kwargs": {}, "errors": [], "worker_ids": []}
        return TaskResult(task=task, id=result_id, backend=self.alias, **{**unknown, **empty, **fields})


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


def _class_of(error: str) -> type:
    """The broker only has the name of the class, at the beginning of the error. Built-in classes are preferred."""
    name, classes = error.partition(":")[0], [Exception]
    for each in classes:
        classes.extend(each.__subclasses__())
    matches = [each for each in classes if each.__name__ == name]
    return min(matches, key=lambda each: each.__module__ != "builtins", default=Exception)


def _path(error_class: type) -> str:
    return f"{error_class.__module__}.{error_class.__qualname__}"


def _hash(queue: str, task: Task) -> str:
    return hashlib.sha256(f"{queue} {task.module_path}".encode()).hexdigest()[:_HASH_LENGTH]


def _time(seconds: float | None) -> datetime | None:
    """Returns a time with a zone if the project uses zones."""
    return None if seconds is None else datetime.fromtimestamp(seconds, timezone.now().tzinfo)
