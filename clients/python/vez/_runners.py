"""Where handlers run: in threads, or as tasks of an event loop."""

from __future__ import annotations

import asyncio
import contextvars
import inspect
import threading
import time
from concurrent.futures import Future
from contextlib import suppress
from functools import partial
from queue import Empty, SimpleQueue
from typing import Any, Callable

from . import _process
from ._execution import Execution
from ._handler import Handler, HandlerResult

_STARVED_SECONDS = 1

# The runner whose handler or outcome hook is the caller.
current: contextvars.ContextVar[Runner | None] = contextvars.ContextVar("vez_runner", default=None)

# The calls of the current async job that are running in the loop's default executor.
_thread_calls: contextvars.ContextVar[set[Future[None]] | None] = contextvars.ContextVar("vez_calls", default=None)


class Runner:
    """Runs the jobs of one consumer, each in a copy of its creator's context. Any thread may call its methods."""

    prefetch: int | None = None  # 0 in tests, where the order of jobs must not depend on timing.

    def __init__(self, handler: Handler) -> None:
        self._handler = handler
        self._context = contextvars.copy_context()
        self._context.run(current.set, self)

    def open(self, name: str, concurrency: int) -> None:
        """Prepares for jobs. Raises RuntimeError if the system has no more threads."""

    def start(self, execution: Execution) -> None:
        raise NotImplementedError

    def interrupt(self, execution: Execution) -> None:
        """Interrupts a handler, if the runner can."""

    def starved(self) -> list[Execution]:
        """Returns, once, the jobs that cannot be interrupted because other code blocks their event loop."""
        return []

    def replace(self) -> None:
        """Replaces an abandoned handler's thread. Raises RuntimeError if the system has no more threads."""

    def call_hook(self, hook: Callable[[], object]) -> None:
        """Calls an outcome hook in the caller's context, and waits for it."""
        hook()

    def close(self) -> None:
        """Frees what `open` has taken, as soon as the handlers have ended."""

    @property
    def has_ended(self) -> bool:
        """Whether handlers cannot run any more."""
        return False


class Threads(Runner):
    def __init__(self, handler: Handler) -> None:
        super().__init__(handler)
        self._executions: SimpleQueue[Execution | None] = _process.new_queue()
        self._name = ""
        self._count = 0

    def open(self, name: str, concurrency: int) -> None:
        self._name = name
        for _ in range(concurrency):
            self.replace()

    def replace(self) -> None:
        self._count += 1
        threading.Thread(target=self._work, name=f"{self._name}-{self._count}", daemon=True).start()

    def start(self, execution: Execution) -> None:
        self._executions.put(execution)

    def close(self) -> None:
        for _ in range(self._count):
            self._executions.put(None)

    def _work(self) -> None:
        while execution := self._executions.get():
            self._context.copy().run(execution.run, self._handler)
            if execution.is_abandoned:
                return  # Another thread has taken its place.
            del execution  # An idle thread would keep the payload.


class CallingThread(Runner):
    """For tests, whose database transaction belongs to their thread."""

    prefetch = 0

    def __init__(self, handler: Handler) -> None:
        super().__init__(handler)
        self._calls: SimpleQueue[Callable[[], object]] = _process.new_queue()

    def start(self, execution: Execution) -> None:
        self._calls.put(partial(self._run, execution))

    def _run(self, execution: Execution) -> None:
        self._context.copy().run(execution.run, self._handler)
        if execution.result and isinstance(execution.result.error, KeyboardInterrupt):
            raise execution.result.error

    def call_hook(self, hook: Callable[[], object]) -> None:
        context = contextvars.copy_context()
        done: Future[object] = Future()
        self._calls.put(partial(_process.complete, done, partial(context.run, hook)))
        done.result()

    def run_next(self, seconds: float) -> None:
        """Runs a job or a hook if one arrives in time."""
        try:
            call = self._calls.get(timeout=seconds)
        except Empty:
            return
        call()


class Tasks(Runner):
    def __init__(self, handler: Handler) -> None:
        super().__init__(handler)
        self._loop = asyncio.get_running_loop()
        self._tasks: dict[Execution, asyncio.Task[HandlerResult | None]] = {}  # Only changed on the loop.
        self._interrupted_at: dict[Execution, float] = {}  # Until the loop has cancelled the task.
        _track_thread_calls(self._loop)

    def start(self, execution: Execution) -> None:
        calls: set[Future[None]] = set()

        def begin() -> None:
            _thread_calls.set(calls)
            task = self._loop.create_task(execution.run_async(self._handler), name=f"vez-{execution.id}")
            self._tasks[execution] = task
            task.add_done_callback(end)

        def end(task: asyncio.Task[HandlerResult | None]) -> None:
            del self._tasks[execution]
            try:
                result = task.result()
            except BaseException as error:  # The application has cancelled the task, or Ctrl-C has hit it.
                if not execution.has_begun:
                    return self.start(execution)
                result = HandlerResult("retry", error=error, _text="stopped (interrupted)")
            finish(result)

        def finish(result: HandlerResult | None, *_: object) -> None:
            """A cancellation does not stop ``asyncio.to_thread``. So the job keeps its slot until that returns."""
            running = [each for each in calls.copy() if not each.done()] if execution.signal else []
            if running:
                running[0].add_done_callback(partial(finish, result))
            else:
                execution.end(result)

        self._on_loop(begin)

    def interrupt(self, execution: Execution) -> None:
        def cancel() -> None:
            self._interrupted_at.pop(execution, None)
            if execution in self._tasks:
                self._tasks[execution].cancel()

        self._interrupted_at[execution] = time.monotonic()
        self._on_loop(cancel)

    def starved(self) -> list[Execution]:
        since = time.monotonic() - _STARVED_SECONDS
        late = [each for each, at in self._interrupted_at.copy().items() if at <= since]
        for each in late:
            self._interrupted_at.pop(each, None)
        return [each for each in late if self._tasks.get(each) is not asyncio.current_task(self._loop)]

    def call_hook(self, hook: Callable[[], object]) -> None:
        async def call() -> None:
            if inspect.isawaitable(result := hook()):
                await result

        asyncio.run_coroutine_threadsafe(call(), self._loop).result()

    def close(self) -> None:
        self._on_loop(self._kill_abandoned)

    def _kill_abandoned(self) -> None:
        """Otherwise, ``asyncio.run`` would wait for ever for a handler that ignores its cancellation."""
        for execution, task in self._tasks.items():
            if execution.is_abandoned and inspect.iscoroutine(coroutine := task.get_coro()):
                with suppress(Exception):
                    coroutine.close()
                task.cancel()

    @property
    def has_ended(self) -> bool:
        return self._loop.is_closed()

    def _on_loop(self, action: Callable[[], object]) -> None:
        with suppress(RuntimeError):  # The loop is closed, which has_ended reports.
            self._loop.call_soon_threadsafe(action, context=self._context.copy())


def _track_thread_calls(loop: Any) -> None:
    """Wraps the loop's run_in_executor, which is the only place where a job's thread can be told from others."""
    run_in_executor = loop.run_in_executor

    def track(calls: set[Future[None]], function: Callable[..., object], *arguments: object) -> object:
        call: Future[None] = Future()
        calls.add(call)
        try:
            return function(*arguments)
        finally:
            calls.discard(call)
            call.set_result(None)

    def run_tracked(executor: object, function: Callable[..., object], *arguments: object) -> Any:
        if executor is None and (calls := _thread_calls.get()) is not None:
            function = partial(track, calls, function)
        return run_in_executor(executor, function, *arguments)

    with suppress(AttributeError, TypeError):  # Not every kind of loop allows it.
        if "run_in_executor" not in vars(loop):
            loop.run_in_executor = run_tracked


class DrainingTasks(Tasks):
    prefetch = 0
