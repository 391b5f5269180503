"""Handles forks, process exit, and monkey-patching with greenlets."""

from __future__ import annotations

import atexit
import importlib
import multiprocessing.util
import os
import sys
import threading
from concurrent.futures import Future
from queue import SimpleQueue
from typing import Any, Callable, TypeVar

_T = TypeVar("_T")

# A signal to a process group arrives twice within this time if the parent process also forwards it.
ECHO_SECONDS = 0.5

# gRPC's fork handlers sometimes abort a child before it can execute its program, as with a preexec_fn. The client has
# no use for them. gRPC reads this variable when the process creates its first channel, not when it is imported.
GRPC_FORK_SUPPORT = "GRPC_ENABLE_FORK_SUPPORT"

# What must be finished before the process ends, in this order, because handlers may publish.
stop_consumers: set[Callable[[], None]] = set()
await_consumers: set[Callable[[], None]] = set()
flush_publishers: set[Callable[[], None]] = set()
report_failures: set[Callable[[], None]] = set()

# The process in which a client has first connected. Its children inherit the state of gRPC, but not its threads.
_owner: int | None = None

# Whether gevent had patched the threads at that time.
_was_green = False


def is_green() -> bool:
    """Whether gevent has replaced threads by greenlets."""
    monkey = sys.modules.get("gevent.monkey")
    return monkey is not None and bool(monkey.is_module_patched("threading"))


def new_queue() -> Any:
    """Returns a queue for threads or for greenlets. gevent patches SimpleQueue even if it leaves threads alone."""
    if is_green():
        return importlib.import_module("gevent.queue").Queue()
    monkey = sys.modules.get("gevent.monkey")
    return monkey.get_original("queue", "SimpleQueue")() if monkey else SimpleQueue()


def is_forked() -> bool:
    """Whether this process has inherited connections. It must leave them alone: they belong to its parent."""
    return _owner is not None and _owner != os.getpid()


def reject_fork() -> None:
    """Raises RuntimeError in a process that has inherited connections, where gRPC would hang or crash."""
    if is_forked():
        raise RuntimeError(
            f"This process was forked after its parent (PID {_owner}) had connected to Vez, and gRPC does not work "
            "after such a fork. Make the first call of a client after the fork (creating it earlier is fine), start "
            "gunicorn without --preload, or use the start method 'spawn' of multiprocessing."
        )


def prepare_grpc() -> None:
    """Must precede each use of gRPC."""
    global _owner, _was_green
    reject_fork()
    if _owner is None:
        if (patcher := sys.modules.get("eventlet.patcher")) and patcher.is_monkey_patched("thread"):
            raise RuntimeError(
                "gRPC does not support eventlet's green threads, so every call to Vez would hang. Use gevent or real "
                "threads, or call eventlet.monkey_patch(thread=False)."
            )
        # Only now, because a process that never connects may need the handlers for other libraries.
        os.environ.setdefault(GRPC_FORK_SUPPORT, "0")
        if is_green():
            from grpc.experimental.gevent import init_gevent

            init_gevent()
        _owner, _was_green = os.getpid(), is_green()
        if multiprocessing.parent_process():  # Children of multiprocessing skip the functions of atexit.
            multiprocessing.util.Finalize(None, finish, exitpriority=0)
    elif is_green() != _was_green:
        raise RuntimeError(
            "gevent has patched this process after it had connected to Vez, so calls would hang. "
            "Call monkey.patch_all() before the first call of a client."
        )


def in_thread(call: Callable[[], _T]) -> Future[_T]:
    """Runs a call in a daemon thread. In an executor, a call that waits long would block others and delay the exit."""
    outcome: Future[_T] = Future()
    outcome.set_running_or_notify_cancel()
    threading.Thread(target=complete, args=(outcome, call), name="vez-call", daemon=True).start()
    return outcome


def complete(future: Future[_T], call: Callable[[], _T]) -> None:
    try:
        future.set_result(call())
    except BaseException as error:
        future.set_exception(error)


@atexit.register
def finish() -> None:
    if not is_forked():
        for steps in (stop_consumers, await_consumers, flush_publishers, report_failures):
            for step in steps.copy():
                step()
