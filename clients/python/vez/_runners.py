"""Where handlers run: in threads, or as tasks of an event loop."""

from __future__ import annotations

import asyncio
import contextvars
import threading
from contextlib import suppress
from queue import Empty, SimpleQueue
from typing import Callable

from . import _handler, _process
from ._handler import Handler, Outcome
from ._job import Job

Admit = Callable[[], bool]
Done = Callable[[Outcome], None]

# The runner whose handler is the caller.
current: contextvars.ContextVar[Runner | None] = contextvars.ContextVar("vez_runner", default=None)


class Runner:
    """Runs the jobs of one consumer. No method blocks, and any thread may call them."""

    prefetches = True  # False in tests, where the order of jobs must not depend on timing.

    def open(self, name: str, concurrency: int) -> None:
        """Prepares for jobs. Raises RuntimeError if the system has no more threads."""

    def start(self, job: Job, admit: Admit, done: Done) -> None:
        """Calls `admit` immediately before the handler. If it returns True, calls the handler, and then `done`."""
        raise NotImplementedError

    def interrupt(self, done: Done) -> None:
        """Interrupts the job that was started with this callback, if the runner can."""

    def close(self) -> None:
        """Frees what `open` has taken, as soon as the handlers have ended."""

    @property
    def has_ended(self) -> bool:
        """Whether handlers cannot run any more."""
        return False


class Threads(Runner):
    def __init__(self, handler: Handler) -> None:
        self._handler = handler
        self._jobs: SimpleQueue[tuple[Job, Admit, Done] | None] = _process.new_queue()
        self._count = 0

    def open(self, name: str, concurrency: int) -> None:
        self._count = concurrency
        for number in range(concurrency):
            threading.Thread(target=self._work, name=f"{name}-{number}", daemon=True).start()

    def start(self, job: Job, admit: Admit, done: Done) -> None:
        self._jobs.put((job, admit, done))

    def close(self) -> None:
        for _ in range(self._count):
            self._jobs.put(None)

    def _work(self) -> None:
        current.set(self)
        while work := self._jobs.get():
            job, admit, done = work
            if admit():
                done(_handler.run(self._handler, job))
            del work, job, admit  # An idle thread would keep the payload.


class CallingThread(Runner):
    """For tests, whose database transaction belongs to their thread."""

    prefetches = False

    def __init__(self, handler: Handler) -> None:
        self._handler = handler
        self._jobs: SimpleQueue[tuple[Job, Admit, Done]] = _process.new_queue()

    def start(self, job: Job, admit: Admit, done: Done) -> None:
        self._jobs.put((job, admit, done))

    def run_next(self, seconds: float) -> None:
        """Runs a job if one arrives in time."""
        try:
            job, admit, done = self._jobs.get(timeout=seconds)
        except Empty:
            return
        if admit():
            outcome = _handler.run(self._handler, job)
            done(outcome)
            if isinstance(outcome.error, KeyboardInterrupt):
                raise outcome.error


class Tasks(Runner):
    def __init__(self, handler: Handler) -> None:
        self._handler = handler
        self._loop = asyncio.get_running_loop()
        self._context = contextvars.copy_context()  # Each task gets a copy.
        self._context.run(current.set, self)
        self._tasks: dict[Done, asyncio.Task[Outcome | None]] = {}  # Only used on the loop.

    def start(self, job: Job, admit: Admit, done: Done) -> None:
        async def run() -> Outcome | None:
            return await _handler.run_async(self._handler, job) if admit() else None

        def begin() -> None:
            self._tasks[done] = self._loop.create_task(run(), name=f"vez-{job.id}")
            self._tasks[done].add_done_callback(end)

        def end(task: asyncio.Task[Outcome | None]) -> None:
            if self._tasks.get(done) is task:  # A job that was not admitted may have been started again.
                del self._tasks[done]
            try:
                outcome = task.result()
            except BaseException as error:  # The task was cancelled before its first step, or by Ctrl-C.
                outcome = Outcome("retry", error=error)
            if outcome is not None:
                done(outcome)

        self._on_loop(begin)

    def interrupt(self, done: Done) -> None:
        self._on_loop(lambda: done in self._tasks and self._tasks[done].cancel())

    @property
    def has_ended(self) -> bool:
        return self._loop.is_closed()

    def _on_loop(self, action: Callable[[], object]) -> None:
        with suppress(RuntimeError):  # The loop is closed, which has_ended reports.
            self._loop.call_soon_threadsafe(action, context=self._context)


class DrainingTasks(Tasks):
    prefetches = False
