"""A task backend for Django 6, and the management command ``vez_worker``. See docs/django.md."""

from ._backend import Backend, TaskContext

__all__ = ["Backend", "TaskContext"]
