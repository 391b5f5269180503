"""The worker."""

from __future__ import annotations

import sys
import time
from argparse import ArgumentParser
from functools import partial
from typing import Any

from django.core.exceptions import ImproperlyConfigured
from django.core.management.base import BaseCommand, CommandError
from django.tasks import DEFAULT_TASK_BACKEND_ALIAS, task_backends
from django.utils import autoreload
from django.utils.module_loading import autodiscover_modules

from vez import Client, Message, VezError, _child, _supervisor
from vez._process import in_thread
from vez.django import Backend, TestBackend

_RETRY_SECONDS = 2


class Command(BaseCommand):
    help = "Runs tasks until SIGTERM or Ctrl-C, and then finishes the running ones."

    _client: Client | None = None

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("queues", nargs="*", metavar="QUEUE", help="default: all QUEUES of the backend")
        parser.add_argument("--concurrency", type=int, default=10, help="threads per queue and process (default: 10)")
        _supervisor.add_arguments(parser)
        parser.add_argument("--backend", default=DEFAULT_TASK_BACKEND_ALIAS, help="an alias in the TASKS setting")
        parser.add_argument(
            "--shutdown-timeout",
            type=float,
            metavar="SECONDS",
            help="how long tasks may continue after SIGTERM before they get the stop signal (default: no limit)",
        )
        parser.add_argument("--reload", action="store_true", help="restart when the code changes; for development")

    def run_from_argv(self, argv: list[str]) -> None:
        run = partial(super().run_from_argv, argv)
        _child.run_if_child(lambda: run)
        run()

    def execute(self, *args: Any, **options: Any) -> None:
        if not _child.current:
            self._supervise_if_possible(**options)
        if not options["reload"]:
            super().execute(*args, **options)
            return
        try:
            autoreload.run_with_reloader(super().execute, *args, **options)
        finally:
            if self._client:
                self._client.close()

    def _supervise_if_possible(self, processes: int, max_jobs: int, max_memory: int, reload: bool, **_: Any) -> None:
        """Each child repeats the command line. Returns only if this process must run the tasks itself."""
        if self._called_from_command_line and _supervisor.IS_SUPPORTED and not reload:
            try:
                sys.exit(_supervisor.supervise([sys.executable, *sys.orig_argv[1:]], processes, max_jobs, max_memory))
            except ValueError as error:
                raise CommandError(f"Vez: {error}") from None
        if processes > 1 or max_jobs or max_memory:
            raise CommandError(
                "--processes, --max-jobs and --max-memory do not work with --reload, with call_command or on Windows"
            )

    def handle(
        self, queues: list[str], concurrency: int, backend: str, shutdown_timeout: float | None, **_: Any
    ) -> None:
        found = task_backends[backend] if backend in task_backends.settings else None
        if not isinstance(found, Backend) or isinstance(found, TestBackend):
            raise CommandError(f"TASKS[{backend!r}]['BACKEND'] must be 'vez.django.Backend'")
        queues = queues or sorted(found.queues)
        if not found.queues.issuperset(queues):
            raise CommandError(f"Cannot run the queues {queues}; the backend has {sorted(found.queues)}")
        if shutdown_timeout is not None:
            found.options["client"] = {**found.options["client"], "shutdown_timeout": shutdown_timeout}
        autodiscover_modules("tasks")
        try:
            found.check_worker()
            self._client = found.client
            schedules = found.schedules(queues)
            for queue in queues:
                self._declare(found, queue)
            for queue in queues:
                found.client.consume(queue, found.handle, concurrency=concurrency)
            self.stdout.write(f"Running the tasks of {', '.join(queues)}. Stop with Ctrl-C.")
            self._run_while_declaring(found.client, schedules)
        except (ImproperlyConfigured, VezError, TypeError, ValueError) as error:
            raise CommandError(f"Vez: {error}") from None

    def _run_while_declaring(self, client: Client, schedules: dict[str, list[Message]]) -> None:
        """Declares the schedules in the background, because only running tasks can end a full backlog or free a key.

        Once the broker has answered, the client holds the declaration for as long as this process runs tasks.
        """
        failures: list[Exception] = []

        def declare(queue: str) -> None:
            reported = ""
            while True:
                try:
                    return client.declare_schedules(queue, schedules[queue])
                except (VezError, TypeError, ValueError) as error:
                    if not isinstance(error, VezError) or error.code in ("INVALID_ARGUMENT", "PERMISSION_DENIED"):
                        failures.append(error)
                        return client.close()
                    if error.code != reported:
                        self.stderr.write(f"Cannot declare the schedules of queue {queue}, retrying: {error}")
                    reported = error.code
                time.sleep(_RETRY_SECONDS)

        for queue in schedules:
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
