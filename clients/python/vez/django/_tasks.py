"""Django's tasks and their decorator, extended with the options of job types and messages."""

from __future__ import annotations

from collections.abc import Callable, Coroutine, Sequence
from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta
from typing import TYPE_CHECKING, Any, Concatenate, Generic, Literal, ParamSpec, Protocol, TypeVar, Unpack, overload

from django import tasks

from .._job import Job
from .._message import Message, MessageOptions, Published
from . import _results
from ._results import TaskResult

if TYPE_CHECKING:
    from django.tasks.backends.base import BaseTaskBackend

    from ._transactions import ImmediateClient

    class _Backend(BaseTaskBackend):
        """What `vez.django.Backend`, whose module imports this one, adds to Django's backend."""

        @property
        def client(self) -> ImmediateClient: ...
        def message(self, task: Task[..., Any], args: Any, kwargs: Any) -> Message: ...


_P = ParamSpec("_P")
_R = TypeVar("_R")


class _CommonOptions(MessageOptions, total=False):
    priority: int
    queue_name: str
    backend: str
    on_commit: bool


class CallOptions(_CommonOptions, total=False):
    """The keyword arguments of `Task.using`."""

    run_after: datetime | None


class TaskOptions(_CommonOptions, total=False):
    """The keyword arguments of `task`. Those that are declared here go to `vez.JobType`, which describes them."""

    max_attempts: int | None
    timeout: float | timedelta | None
    retry_delays: Sequence[float | timedelta] | None


_DJANGO_OPTIONS = {"priority", "queue_name", "run_after", "backend"}
_CALL_OPTIONS = CallOptions.__annotations__.keys() - {"type", "at"}
_TASK_OPTIONS = TaskOptions.__annotations__.keys() - {"type", "at", "unique_key", "idempotency_key", "cron", "every"}


@dataclass(frozen=True, kw_only=True)
class Task(tasks.Task, Generic[_P, _R]):
    """What `task` returns, and Django's ``@task`` with this backend.

    Attributes:
        defaults: the options of its job type, from the decorator.
        options: the options of its messages, from `using`.
    """

    defaults: dict[str, Any] = field(default_factory=dict, hash=False)
    options: dict[str, Any] = field(default_factory=dict, hash=False)

    def __new__(cls, **fields: Any) -> Task[_P, _R]:
        if unknown := fields.keys() - cls.__dataclass_fields__.keys():  # Django 6.1 passes them on.
            raise TypeError(f"{min(unknown)}: not an option of django.tasks.task. Import task from vez.django instead")
        return object.__new__(cls)

    def using(self, **options: Unpack[CallOptions]) -> Task[_P, _R]:
        """Returns a copy with other options: Django's, those of `vez.Message`, and ``on_commit``.

        Raises TypeError for an unknown option.
        """
        _check_names(options, _CALL_OPTIONS, "using()", _TASK_OPTIONS, "the decorator vez.django.task")
        given: dict[str, Any] = dict(options)
        task: Task[_P, _R] = super().using(**{name: given.pop(name) for name in given.keys() & _DJANGO_OPTIONS})
        return replace(task, options={**self.options, **given}) if given else task

    def message(self, /, *args: _P.args, **kwargs: _P.kwargs) -> Message:
        """Returns the message for a call of this task, for a batch, ``job.chain`` or ``publish_all``."""
        return self.get_backend().message(self, args, kwargs)

    def result_id(self, published: Published) -> str:
        """Returns the ID for ``get_result`` of a published `message`, such as a batch's follow-up."""
        return _results.encode_id(self, published.queue, published.unique_key or published.id, published.tenant)

    if TYPE_CHECKING:  # Django's methods, with the types that they have with this backend.

        def enqueue(self, *args: _P.args, **kwargs: _P.kwargs) -> TaskResult[_R]: ...
        async def aenqueue(self, *args: _P.args, **kwargs: _P.kwargs) -> TaskResult[_R]: ...
        def get_result(self, result_id: str) -> TaskResult[_R]: ...
        async def aget_result(self, result_id: str) -> TaskResult[_R]: ...
        def call(self, *args: Any, **kwargs: Any) -> _R: ...
        async def acall(self, *args: Any, **kwargs: Any) -> _R: ...
        def get_backend(self) -> _Backend: ...


@dataclass(frozen=True)
class TaskContext(tasks.TaskContext):
    """What a task with ``takes_context=True`` gets. Its `job` has progress, chains, batches and the stop signal."""

    job: Job

    if TYPE_CHECKING:
        task_result: TaskResult[Any]


class _Decorator(Protocol):
    @overload
    def __call__(self, function: Callable[_P, Coroutine[Any, Any, _R]], /) -> Task[_P, _R]: ...
    @overload
    def __call__(self, function: Callable[_P, _R], /) -> Task[_P, _R]: ...


class _ContextDecorator(Protocol):
    @overload
    def __call__(
        self, function: Callable[Concatenate[TaskContext, _P], Coroutine[Any, Any, _R]], /
    ) -> Task[_P, _R]: ...
    @overload
    def __call__(self, function: Callable[Concatenate[TaskContext, _P], _R], /) -> Task[_P, _R]: ...


@overload
def task(function: Callable[_P, Coroutine[Any, Any, _R]], /, **options: Unpack[TaskOptions]) -> Task[_P, _R]: ...
@overload
def task(function: Callable[_P, _R], /, **options: Unpack[TaskOptions]) -> Task[_P, _R]: ...
@overload
def task(*, takes_context: Literal[True], **options: Unpack[TaskOptions]) -> _ContextDecorator: ...
@overload
def task(*, takes_context: Literal[False] = False, **options: Unpack[TaskOptions]) -> _Decorator: ...
def task(function: Any = None, /, *, takes_context: bool = False, **options: Any) -> Any:
    """Like Django's ``@task``, but with types, ``on_commit`` and the options of a `vez.JobType`.

    Raises TypeError or ValueError for an invalid option.
    """
    _check_names(options, _TASK_OPTIONS, "@task", _CALL_OPTIONS, "using()")
    fields = {
        "priority": 0,
        "queue_name": tasks.DEFAULT_TASK_QUEUE_NAME,
        "backend": tasks.DEFAULT_TASK_BACKEND_ALIAS,
        "run_after": None,
        "takes_context": takes_context,
        **{name: options.pop(name) for name in options.keys() & _DJANGO_OPTIONS},
        "options": {name: options.pop(name) for name in options.keys() & {"on_commit"}},
        "defaults": options,
    }

    def decorate(function: Any) -> Task[..., Any]:
        return Task(**{"func": function, **fields})

    return decorate if function is None else decorate(function)


def _check_names(options: Any, valid: set[str], place: str, valid_elsewhere: set[str], other_place: str) -> None:
    if unknown := options.keys() - valid:
        name = min(unknown)
        if name in valid_elsewhere:
            raise TypeError(f"{name}: not an option of {place}. Pass it to {other_place}")
        raise TypeError(f"{name}: unknown option. Use one of: {', '.join(sorted(valid))}")
