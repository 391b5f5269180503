"""A worker process under the supervisor: it reports its state, retires when it is worn out, and then exits."""

from __future__ import annotations

import asyncio
import atexit
import faulthandler
import inspect
import itertools
import logging
import mmap
import multiprocessing
import os
import signal
import sys
import threading
import time
from concurrent.futures import BrokenExecutor, Future
from contextlib import suppress
from enum import IntEnum, auto
from typing import Callable, NoReturn, Protocol

from . import _process

_LOG = logging.getLogger("vez")

# Marks a child. It holds the descriptor of the supervisor's socket, and the limits for jobs and bytes (0 for none).
VARIABLE = "VEZ_SUPERVISOR"

_WATCH_SECONDS = 0.2
_OVERSIZED_SECONDS = 10  # How long a process may use twice its memory limit.
_CLEANUP_SECONDS = 20  # How long the main function may continue after the last consumer has ended.
_CLEANUP_SECONDS_IF_HUNG = 2  # The abandoned handler may be what blocks it.
_EXIT_SECONDS = 25  # How long the functions of atexit may take.


class Fact(IntEnum):
    """What has happened in a child. Each heartbeat repeats all facts, one in each byte, so any of them may be lost."""

    CONSUMED = auto()
    BEGAN_JOB = auto()
    RETIRED = auto()
    OVERSIZED = auto()
    FAILED = auto()  # The main function has failed, which is not a job's fault.


class Consumer(Protocol):
    ended: Future[None]

    def stop(self, seconds: float | None = None) -> None: ...

    def health(self) -> Exception | None: ...


class Child:
    """Consumers call it from any thread, also under their locks, so these calls neither wait nor log."""

    def __init__(self, link: int, max_jobs: int, max_memory: int) -> None:
        self._link, self._max_jobs, self._max_memory = link, max_jobs, max_memory
        self._pid = os.getpid()
        self._facts: set[Fact] = set()
        self._consumers: list[Consumer] = []
        self._jobs = itertools.count(1)
        self._watcher: threading.Thread | None = None
        self._exiting = threading.Lock()
        self._status = 0
        self._is_terminated = self._is_orphan = self._has_hung = False
        self._retirement: tuple[int, str] | None = None  # The level and the reason, for the log.
        self.is_retiring = False  # Each consumer checks it before its next event.

    def add(self, consumer: Consumer) -> None:
        """Raises ValueError if the process is above its memory limit before its first job."""
        if not self._consumers and self._max_memory and (memory := _memory()) > self._max_memory:
            raise ValueError(f"--max-memory is too low: the worker uses {memory >> 20}M before its first job")
        self._consumers = [*(each for each in self._consumers if not each.ended.done()), consumer]
        if self._is_terminated:
            consumer.stop()
        self._report(Fact.CONSUMED)
        self._start_watching()

    def job_begins(self) -> None:
        self._report(Fact.BEGAN_JOB)

    def job_ended(self, error: BaseException | None) -> None:
        if isinstance(error, BrokenExecutor):  # The pool would fail every further job.
            self._retire(logging.WARNING, "one of its pools is broken")
        if next(self._jobs) == self._max_jobs:
            self._retire(logging.INFO, f"it has reached --max-jobs {self._max_jobs}")
        self._check_memory()

    def job_abandoned(self) -> None:
        self._has_hung = True
        self._retire(logging.WARNING, "a handler hangs")

    def _check_memory(self) -> int:
        memory = _memory() if self._max_memory and Fact.BEGAN_JOB in self._facts else 0
        if memory > self._max_memory:
            self._retire(logging.WARNING, f"it uses {memory >> 20}M of memory")
        return memory

    def _retire(self, level: int, reason: str) -> None:
        if not self.is_retiring:
            self.is_retiring, self._retirement = True, (level, reason)
            self._report(Fact.RETIRED)

    def _log_retirement(self) -> None:
        retirement, self._retirement = self._retirement, None
        if retirement:
            _LOG.log(retirement[0], "Worker process %d is retiring because %s.", self._pid, retirement[1])

    def _report(self, fact: Fact) -> None:
        if fact not in self._facts:
            self._beat(fact)
            self._facts.add(fact)  # Only now, or another thread's job could end the process before the report.

    def _beat(self, *news: Fact) -> None:
        with suppress(OSError):
            os.write(self._link, bytes([*self._facts.copy(), *news]))

    def _start_watching(self) -> None:
        if not self._watcher:
            self._watcher = threading.Thread(target=self._watch, name="vez-child", daemon=True)
            self._watcher.start()

    def _watch(self) -> None:
        oversized = idle = 0.0
        while idle < (_CLEANUP_SECONDS_IF_HUNG if self._has_hung else _CLEANUP_SECONDS):
            time.sleep(_WATCH_SECONDS)
            self._obey()
            oversized = oversized + _WATCH_SECONDS if self._check_memory() > 2 * self._max_memory else 0
            if oversized >= _OVERSIZED_SECONDS:
                self._report(Fact.OVERSIZED)
            if not any(getattr(each.health(), "reason", "") == "WORKER_STALLED" for each in self._consumers):
                self._beat()
            self._log_retirement()
            is_idle = self._consumers and all(each.ended.done() for each in self._consumers)
            idle = idle + _WATCH_SECONDS if is_idle else 0
        self._exit()

    def _obey(self) -> None:
        """A byte from the supervisor stops the running jobs. Its death has the effect of SIGTERM."""
        try:
            order = os.read(self._link, 1)
        except BlockingIOError:
            return
        except OSError:
            order = b""
        if order:
            for each in self._consumers:
                each.stop(0)
        elif not self._is_orphan:
            self._is_orphan = True
            os.kill(self._pid, signal.SIGTERM)

    def _on_sigterm(self, number: int, _: object) -> None:
        """Applies outside of `Client.run`. Without jobs to finish, as in a fork, the process ends at once."""
        if not self._consumers or os.getpid() != self._pid:
            signal.signal(number, signal.SIG_DFL)
            os.kill(os.getpid(), number)
        self._is_terminated = True
        for each in self._consumers:
            each.stop()

    def run(self, load: Callable[[], Callable[[], object]]) -> NoReturn:
        signal.signal(signal.SIGTERM, self._on_sigterm)
        try:
            main = load()
            self._start_watching()  # Not earlier, because the application may let gevent patch the threads.
            if inspect.iscoroutine(result := main()):
                asyncio.run(result)
            has_ended = self._consumers and any(each.ended.done() for each in self._consumers)
            if not (has_ended or self.is_retiring or self._is_terminated):
                sys.exit("The worker's main function returned too early. It must call consume(), and then run().")
        except SystemExit as error:
            if isinstance(error.code, str):
                print(error.code, file=sys.stderr)
            self._status = error.code if isinstance(error.code, int) else int(error.code is not None)
        except KeyboardInterrupt:
            pass
        except BaseException as error:
            self._status = 1
            sys.excepthook(type(error), error, error.__traceback__)
        if self._status:
            self._report(Fact.FAILED)
        _process.finish()
        self._exit()

    def _exit(self) -> NoReturn:
        """Exits as the interpreter would, but waits for neither threads nor processes, which may hang."""
        self._exiting.acquire()
        try:
            faulthandler.dump_traceback_later(_EXIT_SECONDS, exit=True, file=2)
            self._log_retirement()
            for each in multiprocessing.active_children():
                each.kill()
            atexit._run_exitfuncs()  # Flushes messages, logs, Sentry and OpenTelemetry.
            sys.stdout.flush()
            sys.stderr.flush()
        finally:
            os._exit(self._status)


# Set while this process runs under the supervisor.
current: Child | None = None


def run_if_child(load: Callable[[], Callable[[], object]]) -> None:
    """In a child of the supervisor, runs the main function that `load` returns, and exits. Elsewhere, does nothing."""
    global current
    if settings := os.environ.pop(VARIABLE, ""):
        link, max_jobs, max_memory = map(int, settings.split())
        os.set_inheritable(link, False)
        os.set_blocking(link, False)
        current = Child(link, max_jobs, max_memory)
        current.run(load)


def _memory() -> int:
    """Returns the resident memory in bytes. Without /proc, it is the peak."""
    try:
        with open("/proc/self/statm", "rb", buffering=0) as file:
            return int(file.read().split()[1]) * mmap.PAGESIZE
    except OSError:
        import resource  # Windows lacks it.

        return resource.getrusage(resource.RUSAGE_SELF).ru_maxrss * (1 if sys.platform == "darwin" else 1024)
