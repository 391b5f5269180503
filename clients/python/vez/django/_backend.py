"""Turns tasks into messages, and jobs into calls of tasks."""

from __future__ import annotations

import hashlib
import inspect
import logging
import os
import threading
from concurrent.futures import Future
from datetime import timedelta
from functools import cached_property, partial
from typing import Any, cast
from uuid import UUID

from asgiref.sync import sync_to_async
from django import db, tasks
from django.core.cache import caches
from django.core.exceptions import ImproperlyConfigured
from django.tasks import signals, task_backends
from django.tasks.backends.base import BaseTaskBackend
from django.tasks.exceptions import TaskResultDoesNotExist
from django.utils import timezone
from django.utils.crypto import get_random_string
from django.utils.json import normalize_json
from django.utils.module_loading import autodiscover_modules, import_string

from .. import _arguments, _message, _middleware, _outcomes, _settings
from .._errors import VezError
from .._handler import Handler
from .._job import Decline, Job, UnknownType
from .._job_type import JobType
from .._message import NAME_BYTES_MAX, Message
from .._middleware import Middleware
from .._outcomes import Outcome, OutcomeHook
from .._payloads import to_plain_json
from .._proto import service_pb2
from .._status import Status
from . import _attempts, _results, _transactions
from ._results import KEY_LENGTH, TaskResult
from ._tasks import Task
from ._transactions import ImmediateClient, Key, Wait

_LOG = logging.getLogger("vez")

_PAYLOAD = {"task": str, "args": list, "kwargs": dict}
_KEYS = {"BACKEND", "QUEUES", "OPTIONS"}
_OPTIONS = {
    "client": {},
    "queues": {},
    "tasks": {},
    "schedules": {},
    "tenant_argument": "tenant",
    "keep": 24 * 3600,
    "on_commit": True,
    "outbox": False,
    "database": db.DEFAULT_DB_ALIAS,
    "middleware": [],
    "on_outcome": None,
    "headers": None,
}

# Few tasks check the stop signal, so a worker waits for them until its process manager kills it.
_CLIENT_DEFAULTS = {"timeout": 10, "shutdown_timeout": timedelta(days=365)}

# Django creates a backend for each thread. They share these.
_tasks: dict[str, Task[..., Any]] = {}
_clients: dict[str, ImmediateClient] = {}
_lock = threading.Lock()

_thread = threading.local()


class Backend(BaseTaskBackend):
    """Runs Django's tasks through Vez. It connects lazily, so a server may fork after loading Django.

    docs/guides/django.md describes its ``OPTIONS``. Raises ImproperlyConfigured for an invalid one.
    """

    task_class = Task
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
            ("OPTIONS['schedules']", self.options["schedules"].keys() - self.queues, self.queues),
        ]:
            if unknown:
                raise ImproperlyConfigured(
                    f"TASKS[{alias!r}]: {kind} has unknown keys {sorted(unknown)}; valid keys are {sorted(expected)}"
                )
        if not self.queues:
            raise ImproperlyConfigured(f"TASKS[{alias!r}]: QUEUES is empty; it must list every queue")
        self.supports_get_result = bool(self.options["keep"])
        self._job_types: dict[tuple[str, str], JobType[Any]] = {}
        try:
            self._check_options()
        except (TypeError, ValueError) as error:
            raise ImproperlyConfigured(f"TASKS[{alias!r}]['OPTIONS']: {error}") from None

    def _check_options(self) -> None:
        on_commit, outbox = (_arguments.boolean(name, self.options[name]) for name in ("on_commit", "outbox"))
        if outbox and not on_commit:
            raise ValueError("outbox cannot be combined with on_commit=False")
        if misplaced := self.options["client"].keys() & {"middleware", "on_outcome", "headers"}:
            raise ValueError(f"move {min(misplaced)} from OPTIONS['client'] to OPTIONS")
        for path in self.options["tasks"]:
            self._new_job_type(path, min(self.queues), {})

    # These are imported lazily, because their modules may define tasks.

    @cached_property
    def _middleware(self) -> tuple[Middleware, ...]:
        return _middleware.validate([_resolve(each) for each in self.options["middleware"]], is_async=False)

    @cached_property
    def _on_outcome(self) -> OutcomeHook | None:
        return _outcomes.validate(_resolve(self.options["on_outcome"]), may_be_async=False)

    @cached_property
    def _headers(self) -> Any:
        return _resolve(self.options["headers"])

    @property
    def _connection(self) -> Any:
        return db.connections[self.options["database"]]

    @property
    def client(self) -> ImmediateClient:
        """The `vez.Client` of this process, for calls such as ``batch``. It never waits for a commit."""
        arguments = {**_CLIENT_DEFAULTS, **self.options["client"], "headers": self._headers}
        outbox = self.options["database"] if self.options["outbox"] else None
        key = repr((arguments, outbox, os.environ.get("VEZ_ADDR")))  # Tests may change them.
        with _lock:
            if key not in _clients:
                _clients[key] = ImmediateClient(outbox, **arguments)
            return _clients[key]

    def declare(self, queue: str) -> None:
        """Creates a queue if it is missing, and declares its settings."""
        self.client.declare_queue(queue, **self.options["queues"].get(queue, {}))

    def schedules(self, queues: list[str]) -> dict[str, list[Message]]:
        """Returns the schedules of those queues that have a list. Raises ImproperlyConfigured for a wrong path."""
        try:
            return {queue: _resolve(path) for queue, path in self.options["schedules"].items() if queue in queues}
        except ImportError as error:
            raise ImproperlyConfigured(f"TASKS[{self.alias!r}]['OPTIONS']['schedules']: {error}") from None

    def check_worker(self) -> None:
        """Raises ImproperlyConfigured if the options do not match the project's tasks and middleware."""
        try:
            _ = self._middleware, self._on_outcome, self._headers
            for path in self.options["tasks"]:
                _import_task(path)
        except (ImportError, Decline, TypeError) as error:
            raise ImproperlyConfigured(f"TASKS[{self.alias!r}]['OPTIONS']: {error}") from None
        self._check_tenant_argument()

    def _check_tenant_argument(self) -> None:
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

    def validate_task(self, task: Task[..., Any]) -> None:
        super().validate_task(task)
        self._job_type(task)  # Checks the decorator's options.
        _tasks.setdefault(task.module_path, task)

    def message(self, task: Task[..., Any], args: Any, kwargs: Any) -> Message:
        """See `Task.message`."""
        payload, options = self._bind(task, args, kwargs)
        return self._job_type(task).message(payload, **options)

    def enqueue(self, task: Task[..., Any], args: Any, kwargs: Any) -> TaskResult[Any]:
        """Waits until the task is durable. In a transaction, returns at once, and the commit waits instead.

        The call that waits raises VezError if the broker rejects the task or cannot be reached.
        """
        result, wait = self._begin(task, args, kwargs)
        if wait:
            wait()
            signals.task_enqueued.send(type(self), task_result=result)
        return result

    async def aenqueue(self, task: Task[..., Any], args: Any, kwargs: Any) -> TaskResult[Any]:
        result: TaskResult[Any]
        result, wait = await sync_to_async(self._begin)(task, args, kwargs)
        if wait:
            # Not in the one thread that runs all synchronous code, which an outage of the broker would block.
            await sync_to_async(wait, thread_sensitive=False)()
            await signals.task_enqueued.asend(type(self), task_result=result)
        return result

    def _begin(self, task: Task[..., Any], args: Any, kwargs: Any) -> tuple[TaskResult[Any], Wait | None]:
        """Ties a task to the current transaction, or else sends it and returns a function that awaits the answer."""
        result, message = self._encode(task, args, kwargs)
        announce = partial(signals.task_enqueued.send, type(self), task_result=result)
        on_commit = getattr(task, "options", {}).get("on_commit", self.options["on_commit"])
        key = Key(task.queue_name, message.unique_key, message.tenant)
        if _arguments.boolean("on_commit", on_commit) and self.options["outbox"]:
            _transactions.insert_into_outbox(self._connection, key, message)
            announce()
        elif on_commit and _transactions.open_transactions():
            _transactions.after_commit(key, partial(self._send, result, message), announce)
        else:
            return result, self._send(result, message)
        return result, None

    def _encode(self, task: Task[..., Any], args: Any, kwargs: Any) -> tuple[TaskResult[Any], service_pb2.NewMessage]:
        payload, options = self._bind(task, args, kwargs)
        job_type = self._job_type(task)
        key = options.get("unique_key") or get_random_string(KEY_LENGTH)
        queue, message = _message.encode(job_type.message(payload, **options))
        if not message.tenant and self._requires_tenant(queue):  # The broker's rejection could come after the commit.
            raise ValueError(
                f"{task.module_path} has no tenant, but queue {queue!r} requires one. Pass the argument "
                f"{self.options['tenant_argument']!r}, call using(tenant=...), or set require_tenant to False in "
                f"OPTIONS['queues'][{queue!r}]"
            )
        _message.add_headers(message, self._headers)
        message.unique_key = key  # The result needs its ID before the broker answers.
        result_id = _results.encode_id(task, queue, key, message.tenant)
        fields = {"args": payload["args"], "kwargs": payload["kwargs"], "enqueued_at": timezone.now()}
        return _results.create(task, result_id, **fields), message

    def _requires_tenant(self, queue: str) -> bool:
        settings = _settings.encode(_settings.QueueSettings, self.options["queues"].get(queue, {}))
        return settings.require_tenant and not settings.on_enqueue  # A script may set the tenant.

    def _bind(self, task: Task[..., Any], args: Any, kwargs: Any) -> tuple[dict[str, Any], dict[str, Any]]:
        """Returns the payload and the message options for a call."""
        self.validate_task(task)
        options = {name: value for name, value in getattr(task, "options", {}).items() if name != "on_commit"}
        argument = self._tenant(task, args, kwargs)
        if isinstance(argument, UUID):
            args = [str(each) if each is argument else each for each in args]
            kwargs = {name: str(each) if each is argument else each for name, each in kwargs.items()}
        tenant = options.pop("tenant", argument)
        if isinstance(tenant, bool) or not isinstance(tenant, (str, int, UUID, type(None))):
            name = self.options["tenant_argument"]
            raise TypeError(f"{name} must be a string, an integer or a UUID that names the tenant, but is {tenant!r}")
        if tenant is not None:
            options["tenant"] = str(tenant)
        if task.run_after:
            options["at"] = task.run_after.astimezone()
        if request := options.get("idempotency_key"):  # A repeated request gets the same result ID.
            options.setdefault("unique_key", hashlib.sha256(str(request).encode()).hexdigest()[: 2 * KEY_LENGTH])
        for name, value in _bind_arguments(task, args, kwargs).arguments.items():
            to_plain_json(name, value)  # normalize_json would turn bytes into a string, for example.
        return {"task": task.module_path, "args": normalize_json(args), "kwargs": normalize_json(kwargs)}, options

    def _tenant(self, task: Task[..., Any], args: Any, kwargs: Any) -> object:
        """Also raises TypeError for arguments that the task does not take, which would fail in every attempt."""
        bound = _bind_arguments(task, args, kwargs)
        bound.apply_defaults()
        name = self.options["tenant_argument"]
        tenant = bound.arguments.get(name, kwargs.get(name))
        if tenant is None:
            try:
                self._check_tenant_argument()
            except ImproperlyConfigured as error:  # This process may not have imported all tasks.
                _LOG.warning("%s.", error)
        return tenant

    def _job_type(self, task: Task[..., Any]) -> JobType[Any]:
        path, queue = task.module_path, task.queue_name
        if (path, queue) not in self._job_types:
            self._job_types[path, queue] = self._new_job_type(path, queue, getattr(task, "defaults", {}))
        return self._job_types[path, queue]

    def _new_job_type(self, path: str, queue: str, defaults: dict[str, Any]) -> JobType[Any]:
        name = path.encode()[-NAME_BYTES_MAX:].decode(errors="ignore")  # The payload has the full path.
        options = {"keep": self.options["keep"], **defaults, **self.options["tasks"].get(path, {})}
        return JobType(name, dict, queue=queue, **options)

    def _await_publish(self, key: Key) -> None:
        """Returns once the broker has the task of a result. Raises an error if it does not get it."""
        _transactions.check_committed(key)
        if self.options["outbox"]:
            self.client._await_relay(key)
            _transactions.check_not_rejected(self._connection, key)

    def _send(self, result: TaskResult[Any], message: service_pb2.NewMessage) -> Wait:
        queue = result.task.queue_name
        try:
            answer = self.client._send_task(queue, message)
        except Exception as error:  # In a commit hook, it would make Django skip the transaction's other tasks.
            answer = Future()
            answer.set_exception(error)

        def wait() -> None:
            try:
                published = answer.result()
            except VezError as error:
                if error.reason != "QUEUE_NOT_FOUND":
                    raise
                self.declare(queue)  # No worker has started yet.
                published = self.client._send_task(queue, message).result()
            result._update(_job_id=published.id if published.has_handle else "")

        return wait

    def get_result(self, result_id: str, job_id: str = "") -> TaskResult[Any]:
        """Returns the state of a task, without its arguments and with only its last error.

        Tasks with the same unique key share a result ID, which means the newest of them unless `job_id` names another.
        """
        if not self.supports_get_result:
            raise NotImplementedError(f"TASKS[{self.alias!r}] keeps no results, because its option keep is 0")
        digest, key, tenant = _results.decode_id(result_id)
        task = self._find(digest)
        if task is None:
            autodiscover_modules("tasks")
            task = self._find(digest)
        if task is None:
            raise TaskResultDoesNotExist(result_id)
        status = self._lookup(task.queue_name, key, job_id, tenant)
        if status is None and self.options["outbox"]:
            row = _transactions.find_in_outbox(self._connection, Key(task.queue_name, key, tenant))
            if row is None or row.rejection:  # The relay may just have published a row with this key.
                status = self._lookup(task.queue_name, key, job_id, tenant)
            if row and status is None:
                return _results.of_outbox_row(task, result_id, row.rejection)
        if status is None:
            raise TaskResultDoesNotExist(result_id)
        return _results.of_status(task, result_id, status)

    async def aget_result(self, result_id: str, job_id: str = "") -> TaskResult[Any]:
        get_result = sync_to_async(self.get_result, thread_sensitive=self.options["outbox"])
        result: TaskResult[Any] = await get_result(result_id, job_id)
        return result

    def _lookup(self, queue: str, key: str, job_id: str, tenant: str) -> Status | None:
        client = self.client
        try:
            status = client.lookup(queue, "" if job_id else key, id=job_id, tenant=tenant)
        except ValueError:  # Such as an overlong ID from a URL.
            return None
        except VezError as failure:
            if failure.reason in ("QUEUE_NOT_FOUND", "INVALID_ARGUMENT"):
                return None
            raise
        return None if status.state == "UNKNOWN" else status

    def _find(self, digest: str) -> Task[..., Any] | None:
        for task in list(_tasks.values()):
            for queue in self.queues:
                if _results.digest(task, queue) == digest:
                    return task.using(queue_name=queue, backend=self.alias)
        return None

    def handle(self, job: Job) -> dict[str, Any]:
        """Makes one attempt to run a task. Like a request, it neither gets nor leaves a stale database connection."""
        self._enter_thread()
        try:
            return self._run(job)
        finally:
            _transactions.close_old_connections()

    def _enter_thread(self) -> None:
        """Django keeps backends in the context, which is new for each job. Cache connections belong to the thread."""
        task_backends[self.alias] = self
        if getattr(_thread, "settings", None) is not caches.settings:  # Tests may change them.
            _thread.settings = caches.settings
            _thread.caches = {alias: caches.create_connection(alias) for alias in caches}
        for alias, cache in _thread.caches.items():
            caches[alias] = cache
        _transactions.close_old_connections()

    def _run(self, job: Job) -> dict[str, Any]:
        job._effects.on_outcome = partial(self._report, None)
        payload = job.json()
        if not isinstance(payload, dict) or not all(map(isinstance, map(payload.get, _PAYLOAD), _PAYLOAD.values())):
            raise Decline("the message is not a Django task")
        task = _import_task(payload["task"]).using(queue_name=job.queue, backend=self.alias)
        try:
            _bind_arguments(task, payload["args"], payload["kwargs"])
        except TypeError as error:  # Another release has changed the task's parameters.
            raise Decline(f"invalid arguments: {error}") from None
        result = _attempts.start(type(self), task, job, payload)
        job._effects.on_outcome = partial(self._report, result)
        return _attempts.run(result, job, partial(self._wrap, task))

    def _report(self, result: TaskResult[Any] | None, job: Job, outcome: Outcome) -> None:
        self._enter_thread()
        try:
            if result:
                _attempts.finish(type(self), result, job, outcome)
            if self._on_outcome:
                self._on_outcome(job, outcome)
        finally:
            _transactions.close_old_connections()

    def _wrap(self, task: Task[..., Any], call: Handler) -> Handler:
        """Adds the middleware, and the limits of the task's job type."""

        def limited(job: Job) -> object:
            self._job_type(task)._apply_limits(job)
            return call(job)

        return _middleware.wrap(limited, self._middleware, self._headers)


default_task_backend = cast(Backend, tasks.default_task_backend)
"""Django's ``default_task_backend``, with the type `Backend`."""


def _bind_arguments(task: Task[..., Any], args: Any, kwargs: Any) -> inspect.BoundArguments:
    return inspect.signature(task.func).bind(*[None] * task.takes_context, *args, **kwargs)


def _import_task(path: str) -> Task[..., Any]:
    """Declines the job if this release does not have its task."""
    if path not in _tasks:
        try:
            path = getattr(import_string(path), "module_path", path)  # It may be the old name of a renamed task.
        except Exception as error:
            raise UnknownType(f"unknown job type {path}: {type(error).__name__}: {error}") from None
    if path not in _tasks:
        raise UnknownType(f"unknown job type {path}: it is not a task of this backend")
    return _tasks[path]


def _resolve(function_or_path: Any) -> Any:
    return import_string(function_or_path) if isinstance(function_or_path, str) else function_or_path
