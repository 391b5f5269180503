"""Django's tasks, extended with the options of messages."""

from __future__ import annotations

from dataclasses import dataclass, field, replace
from typing import Any, cast

from django import tasks

from .._job import Job
from .._message import Message, MessageOptions, Published
from . import _results

_DJANGO_OPTIONS = {"priority", "queue_name", "run_after", "backend"}
_OPTIONS = (MessageOptions.__annotations__.keys() - {"type", "at"}) | {"on_commit"}


@dataclass(frozen=True, kw_only=True)
class Task(tasks.Task):
    """What Django's ``@task`` returns with this backend."""

    options: dict[str, Any] = field(default_factory=dict, hash=False)

    def using(self, **options: Any) -> Task:
        """Returns a copy with other options: Django's, those of `vez.Message`, and ``on_commit``.

        Raises TypeError for an unknown option.
        """
        task: Task = super().using(**{name: options.pop(name) for name in options.keys() & _DJANGO_OPTIONS})
        if unknown := options.keys() - _OPTIONS:
            raise TypeError(
                f"{min(unknown)}: unknown option. Use one of: {', '.join(sorted(_OPTIONS | _DJANGO_OPTIONS))}. "
                "Attempts and timeouts belong in OPTIONS['tasks']"
            )
        return replace(task, options={**self.options, **options}) if options else task

    def message(self, /, *args: Any, **kwargs: Any) -> Message:
        """Returns the message for a call of this task, for a batch, ``job.chain`` or ``publish_all``."""
        return cast(Message, self.get_backend().message(self, args, kwargs))

    def result_id(self, published: Published) -> str:
        """Returns the ID for ``get_result`` of a published `message`, such as a batch's follow-up."""
        return _results.encode_id(self, published.queue, published.unique_key, published.tenant)


@dataclass(frozen=True)
class TaskContext(tasks.TaskContext):
    """What a task with ``takes_context=True`` gets. Its `job` has progress, chains, batches and the stop signal."""

    job: Job
