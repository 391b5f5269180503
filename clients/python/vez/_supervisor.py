"""Starts worker processes, and replaces those that retire, hang or die.

Each child is an ordinary worker with its own connection, so jobs, stop signals and results never cross a pipe. The
supervisor neither connects nor forks. The README describes its rules.
"""

from __future__ import annotations

import logging
import math
import os
import re
import signal
import socket
import subprocess
import time
from argparse import ArgumentParser, ArgumentTypeError
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Callable

from . import _child, _liveness, _process
from ._child import Fact

_LOG = logging.getLogger("vez")

IS_SUPPORTED = os.name == "posix"

_STEP_SECONDS = 0.05
_STEP_COUNTED_MAX = 1  # So that no child is blamed for the time in which the machine was suspended.
_SILENCE_SECONDS = 30  # A child that consumes is killed after this time without a heartbeat.
_STARTUP_SECONDS = 10  # A child has started successfully once it has consumed for this long.
_SLOW_START_SECONDS = 60  # A child that does not consume after this time is logged.
_BACKOFF_SECONDS_MAX = 30
_FAILURES_MAX = 5  # The supervisor gives up once every slot has had this many failed starts in a row.
_SURPLUS_SECONDS = 10  # How long more children may be retiring than there are slots.
_STOP_SECONDS = 30  # A child is killed this long after its jobs were told to stop.
_CHILDREN_PER_SLOT_MAX = 3


class Process:
    """A child in its own process group, so that Ctrl-C reaches only the supervisor, and `kill` all subprocesses."""

    def __init__(self, command: list[str], max_jobs: int, max_memory: int) -> None:
        self._link, other = socket.socketpair()
        self._link.setblocking(False)
        variables = {_process.GRPC_FORK_SUPPORT: "0", **os.environ}
        variables[_child.VARIABLE] = f"{other.fileno()} {max_jobs} {max_memory}"
        variables.pop("VEZ_HEARTBEAT_FILE", None)
        with other:
            self._popen = subprocess.Popen(command, env=variables, pass_fds=[other.fileno()], start_new_session=True)
        self.pid = self._popen.pid

    def poll(self) -> tuple[int | None, bytes]:
        """Returns the exit status, if any, and the new heartbeats."""
        status, heard = self._popen.poll(), b""
        with suppress(OSError):
            heard = self._link.recv(65_536)
        if status is not None:
            self.kill()
            self._link.close()
        return status, heard

    def terminate(self) -> None:
        self._popen.terminate()

    def stop_jobs(self) -> None:
        with suppress(OSError):
            self._link.send(b"!")

    def kill(self) -> None:
        with suppress(OSError):
            os.killpg(self.pid, signal.SIGKILL)


@dataclass
class _Child:
    process: Process
    slot: _Slot | None  # Until it retires.
    warn_at: float  # If it does not consume by then.
    facts: set[int] = field(default_factory=set)
    started_at: float = math.inf  # When its start counts as successful.
    heard_at: float = math.inf
    retired_at: float = math.inf
    kill_at: float = math.inf
    is_killed: bool = False


@dataclass
class _Slot:
    """The place of one active child."""

    max_jobs: int  # For its next child.
    start_at: float = 0  # Infinite while it has a child.
    failures: int = 0


class Supervisor:
    """The decisions, without I/O or clock. Times are seconds."""

    def __init__(self, spawn: Callable[[int], Process], processes: int, max_jobs: int) -> None:
        self._spawn = spawn
        self._max_jobs = max_jobs
        # The first children get different limits, so that children do not all retire at the same time.
        self._slots = [_Slot(math.ceil(max_jobs * (each + 1) / processes)) for each in range(processes)]
        self._children: list[_Child] = []
        self._now = 0.0
        self._has_started = self._is_stopping = False
        self.status = 0

    @property
    def has_ended(self) -> bool:
        return self._is_stopping and not self._children

    @property
    def pids(self) -> list[int]:
        return [each.process.pid for each in self._children]

    def stop(self) -> None:
        """Lets the children finish their jobs, and starts no others."""
        if not self._is_stopping:
            self._is_stopping = True
            for each in self._children:
                each.process.terminate()

    def stop_jobs(self) -> None:
        for each in self._children:
            self._stop_jobs(each)

    def step(self, elapsed: float) -> None:
        self._now += min(elapsed, _STEP_COUNTED_MAX)
        for child in self._children.copy():
            self._watch(child)
        if self._is_stopping:
            return
        retiring = sorted((each for each in self._children if not each.slot), key=lambda each: each.retired_at)
        for oldest, surplus in zip(retiring, retiring[len(self._slots) :]):
            if self._now - surplus.retired_at >= _SURPLUS_SECONDS and oldest.kill_at == math.inf:
                _LOG.warning(
                    "Stopping the jobs of worker process %d, because too many are retiring.", oldest.process.pid
                )
                self._stop_jobs(oldest)
        for slot in self._slots:
            if slot.start_at <= self._now and len(self._children) < _CHILDREN_PER_SLOT_MAX * len(self._slots):
                self._start(slot)

    def _start(self, slot: _Slot) -> None:
        try:
            self._children.append(_Child(self._spawn(slot.max_jobs), slot, self._now + _SLOW_START_SECONDS))
        except OSError as error:
            self._start_failed(slot, f"Cannot start a worker process: {error}", is_fatal=not self._has_started)
        else:
            slot.start_at, slot.max_jobs = math.inf, self._max_jobs

    def _watch(self, child: _Child) -> None:
        status, heard = child.process.poll()
        child.facts.update(heard)
        if heard and Fact.CONSUMED in child.facts:
            child.heard_at, child.started_at = self._now, min(child.started_at, self._now + _STARTUP_SECONDS)
        if child.warn_at <= self._now and Fact.CONSUMED not in child.facts:
            child.warn_at = self._now + _SLOW_START_SECONDS  # It is not killed, because it may wait for the broker.
            _LOG.warning("Worker process %d has not called consume() yet, so it runs no jobs.", child.process.pid)
        if child.slot and Fact.RETIRED in child.facts:
            self._start_succeeded(child.slot)
            child.slot.start_at, child.slot, child.retired_at = self._now, None, self._now
        elif child.slot and child.started_at <= self._now:
            self._start_succeeded(child.slot)
        if status is not None:
            self._ended(child, status)
        elif Fact.OVERSIZED in child.facts:
            self._kill(child, "it uses more than twice --max-memory")
        elif self._now - child.heard_at >= _SILENCE_SECONDS:
            self._kill(child, f"it has been blocked for {_SILENCE_SECONDS} seconds, as by a call that holds the GIL")
        elif child.kill_at <= self._now:
            self._kill(child, "it did not stop")

    def _ended(self, child: _Child, status: int) -> None:
        self._children.remove(child)
        how = f"was killed by signal {-status}" if status < 0 else f"exited with status {status}"
        text = f"Worker process {child.process.pid} {how}"
        if self._is_stopping or not child.slot:
            if status not in (0, -signal.SIGTERM):
                _LOG.warning("%s.", text)
        elif child.started_at <= self._now or (Fact.BEGAN_JOB in child.facts and Fact.FAILED not in child.facts):
            # A job may be the cause, and a delay would let its tenant hold up all others.
            _LOG.log(logging.ERROR if status else logging.WARNING, "%s. Starting another one.", text)
            self._start_succeeded(child.slot)
            child.slot.start_at = self._now
        else:
            was_killed = status < 0 and Fact.CONSUMED in child.facts
            self._start_failed(child.slot, f"{text} at startup", is_fatal=not (self._has_started or was_killed))

    def _start_succeeded(self, slot: _Slot) -> None:
        self._has_started, slot.failures = True, 0

    def _start_failed(self, slot: _Slot, text: str, *, is_fatal: bool) -> None:
        delay = min(2**slot.failures, _BACKOFF_SECONDS_MAX)
        slot.start_at, slot.failures = self._now + delay, min(slot.failures + 1, _FAILURES_MAX)
        if is_fatal or all(each.failures == _FAILURES_MAX for each in self._slots):
            _LOG.error("%s. The worker cannot start, so it is shutting down.", text)
            self.status = 1
            self.stop()
        else:
            _LOG.error("%s. Trying again in %d s.", text, delay)

    def _stop_jobs(self, child: _Child) -> None:
        if child.kill_at == math.inf:
            child.kill_at = self._now + _STOP_SECONDS
            child.process.stop_jobs()

    def _kill(self, child: _Child, reason: str) -> None:
        if not child.is_killed:
            child.is_killed = True
            child.process.kill()
            _LOG.error("Killed worker process %d because %s.", child.process.pid, reason)


def supervise(command: list[str], processes: int, max_jobs: int, max_memory: int) -> int:
    """Runs the children until SIGTERM or Ctrl-C, and returns the exit status. The command must call `run_if_child`.

    Raises ValueError if VEZ_HEARTBEAT_FILE cannot be written.
    """
    _liveness.watch(lambda: None)  # The supervisor itself replaces unhealthy children.
    supervisor = Supervisor(lambda jobs: Process(command, jobs, max_memory), processes, max_jobs)
    signals: list[tuple[int, float]] = []
    for each in (signal.SIGTERM, signal.SIGINT):
        signal.signal(each, lambda number, _: signals.append((number, time.monotonic())))
    first_at, stepped_at = math.inf, time.monotonic()
    while not supervisor.has_ended:
        while signals:
            number, at = signals.pop(0)
            first_at = min(first_at, at)
            supervisor.stop()
            if number == signal.SIGINT and at - first_at > _process.ECHO_SECONDS:
                supervisor.stop_jobs()
        before, stepped_at = stepped_at, time.monotonic()
        supervisor.step(stepped_at - before)
        _reap_orphans(supervisor.pids)
        time.sleep(_STEP_SECONDS)
    for each in (signal.SIGTERM, signal.SIGINT):
        signal.signal(each, signal.SIG_IGN)  # Python removes its handlers before it exits.
    return supervisor.status


def _reap_orphans(children: list[int]) -> None:
    """The first process of a container inherits the subprocesses of its dead children."""
    with suppress(ChildProcessError):
        while os.getpid() == 1 and (ended := os.waitid(os.P_ALL, 0, os.WEXITED | os.WNOHANG | os.WNOWAIT)):
            if ended.si_pid in children:
                return
            os.waitpid(ended.si_pid, 0)


def add_arguments(parser: ArgumentParser) -> None:
    add = parser.add_argument
    add("--processes", type=_count, default=1, metavar="N", help="number of worker processes (default: 1)")
    add("--max-jobs", type=_count, default=0, metavar="N", help="replace a process after this many jobs")
    add("--max-memory", type=_size, default=0, metavar="SIZE", help="replace a process above this size, such as 512M")


def _count(text: str) -> int:
    if not re.fullmatch("[1-9][0-9]*", text):
        raise ArgumentTypeError(f"must be a positive integer, not {text!r}")
    return int(text)


def _size(text: str) -> int:
    if not (match := re.fullmatch("([1-9][0-9]*)([KMG])I?B?", text.upper())):
        raise ArgumentTypeError(f"must be an integer with the unit K, M or G, such as 512M, not {text!r}")
    return int(match[1]) << {"K": 10, "M": 20, "G": 30}[match[2]]
