"""A task backend for Django 6, and the management command ``vez_worker``. See docs/guides/django.md."""

from ._backend import Backend
from ._results import TaskResult
from ._tasks import Task, TaskContext
from ._testing import TestBackend

__all__ = ["Backend", "Task", "TaskContext", "TaskResult", "TestBackend"]
