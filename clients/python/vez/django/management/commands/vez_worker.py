"""The worker."""

from __future__ import annotations

from argparse import ArgumentParser
from functools import partial
from typing import Any

from django.core.exceptions import ImproperlyConfigured
from django.core.management.base import BaseCommand, CommandError
from django.tasks import DEFAULT_TASK_BACKEND_ALIAS, task_backends
from django.utils.module_loading import autodiscover_modules

from vez import VezError
from vez._process import in_thread
from vez.django import Backend


class Command(BaseCommand):
    help = "Runs tasks until SIGTERM or Ctrl-C, and then finishes the running ones."

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("queues", nargs="*", metavar="QUEUE", help="default: all QUEUES of the backend")
        parser.add_argument("--concurrency", type=int, default=10, help="threads per queue (default: 10)")
        parser.add_argument("--backend", default=DEFAULT_TASK_BACKEND_ALIAS, help="an alias in the TASKS setting")

    def handle(self, queues: list[str], concurrency: int, backend: str, **_: Any) -> None:
        found = task_backends[backend] if backend in task_backends.settings else None
        if not isinstance(found, Backend):
            raise CommandError(f"TASKS[{backend!r}]['BACKEND'] must be 'vez.django.Backend'")
        queues = queues or sorted(found.queues)
        if not found.queues.issuperset(queues):
            raise CommandError(f"Cannot run the queues {queues}; the backend has {sorted(found.queues)}")
        autodiscover_modules("tasks")
        try:
            found.check_tenant_argument()
            has_cells = len(found.client._cells.all) > 1
            for queue in [] if has_cells else queues:
                self._declare(found, queue)
            for queue in queues:
                found.client.consume(queue, found.handle, concurrency=concurrency)
            self.stdout.write(f"Running the tasks of {', '.join(queues)}. Stop with Ctrl-C.")
            if has_cells:
                self._run_while_declaring(found, queues)
            else:
                found.client.run()
        except (ImproperlyConfigured, VezError, TypeError, ValueError) as error:
            raise CommandError(f"Vez: {error}") from None

    def _run_while_declaring(self, backend: Backend, queues: list[str]) -> None:
        """A cell that is down must not keep the worker from running the tasks of the other cells."""
        client, failures = backend.client, []

        def declare(queue: str) -> None:
            try:
                self._declare(backend, queue)
            except (VezError, TypeError, ValueError) as error:
                failures.append(error)
                client.close()

        for queue in queues:
            in_thread(partial(declare, queue))
        client.run()
        if failures:
            raise failures[0]

    def _declare(self, backend: Backend, queue: str) -> None:
        """Waits for the broker. The client logs why it cannot be reached."""
        while True:
            try:
                return backend.declare(queue)
            except VezError as error:
                if error.code == "PERMISSION_DENIED":  # The key of a worker need not declare queues.
                    if queue in backend.options["queues"]:
                        self.stderr.write(f"Cannot declare the settings of queue {queue}: {error}")
                    return
                if error.code not in ("UNAVAILABLE", "DEADLINE_EXCEEDED"):
                    raise
