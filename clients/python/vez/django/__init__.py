"""A task backend for Django 6, and the management command ``vez_worker``. See docs/guides/django.md."""

from ._backend import Backend, default_task_backend
from ._results import TaskResult
from ._tasks import Task, TaskContext, task
from ._testing import TestBackend

__all__ = ["Backend", "Task", "TaskContext", "TaskResult", "TestBackend", "default_task_backend", "task"]
