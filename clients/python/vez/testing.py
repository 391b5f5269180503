"""Test helpers: `run` calls a handler without a broker, and `broker` starts a real one."""

from __future__ import annotations

import asyncio
import importlib
import inspect
import json
import os
import subprocess
import threading
import time
import urllib.error
import urllib.request
import uuid
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, replace
from typing import Any, Callable

from . import _handler, _job_router, _message, _real_time
from ._async_client import AsyncClient
from ._attempt import StopReason
from ._client import Client
from ._handler import Handler, HandlerResult
from ._job import Decline, Job, Permanent, StopSignal, job_of
from ._job_type import single_attempt_types
from ._message import Message
from ._proto import service_pb2
from ._runners import CallingThread, DrainingTasks
from ._status import Counts

__all__ = ["Broker", "HandlerResult", "broker", "job", "run", "run_async"]

_START_SECONDS = 60
_DRAIN_SECONDS = 60
_POLL_SECONDS = 0.01


def job(
    message: Message,
    *,
    attempts: int = 0,
    is_last_attempt: bool = False,
    stop_reason: StopReason | None = None,
    counts: Counts | None = None,
    progress: object = None,
) -> Job:
    """Returns the job that a handler would get for a message.

    With a `stop_reason`, the job has already been told to stop. To tell it later, call ``job.stop.set()``. With
    `counts`, it is the follow-up of a batch. `progress` is what an earlier attempt has reported.
    """
    first = _delivered(*_message.encode(message), "default", "", StopSignal(stop_reason))
    if progress is not None:
        first.set_progress(progress)
    return replace(first, attempts=attempts, is_last_attempt=is_last_attempt, counts=counts)


def _delivered(queue: str, sent: service_pb2.NewMessage, tenant: str, lane: str, signal: StopSignal) -> Job:
    delivery = service_pb2.Delivery(keeps_result=sent.keep_ms > 0)
    message = delivery.message
    message.id, message.tenant, message.payload = str(uuid.uuid4()), sent.tenant, sent.payload
    message.metadata.tenant = tenant
    message.metadata.queue, message.metadata.lane = queue, sent.lane if sent.HasField("lane") else lane
    message.type, delivery.unique_key = sent.type, sent.unique_key
    message.headers.update(sent.headers)
    message.timestamps.published_at.GetCurrentTime()
    if sent.HasField("repeat"):
        delivery.run.schedule = sent.unique_key
        delivery.run.planned_ms = message.timestamps.published_at.ToMilliseconds()
    return job_of(delivery, signal)


def run(handler: Handler, message: Message | Job) -> HandlerResult:
    """Calls a handler as a worker does, without a broker. What the handler raises is in the result.

    Takes a message, or the result of `job`. An ``async def`` handler runs on a new event loop: in an async test, use
    `run_async`. Timeouts do not apply. Raises AssertionError if the handler declines the job, because it has no handler
    for its type or cannot decode its payload.
    """
    if _handler.is_coroutine_function(handler):
        return asyncio.run(run_async(handler, message))
    _handler.validate(handler, is_async=False)
    given = message if isinstance(message, Job) else job(message)
    return _completed(_handler.run(handler, given), given)


async def run_async(handler: Handler, message: Message | Job) -> HandlerResult:
    """Like `run`, for an ``async def`` handler on the running event loop."""
    _handler.validate(handler, is_async=True)
    given = message if isinstance(message, Job) else job(message)
    return _completed(await _handler.run_async(handler, given), given)


def _completed(result: HandlerResult, given: Job) -> HandlerResult:
    """Adds what only tests need, and lets the job run again."""
    effects = given._effects
    messages, effects.messages, effects.has_ended = effects.messages, [], False
    effects.open_batches = 0
    if isinstance(result.error, Decline):
        raise _declined(result.error)
    is_released = given.stop_reason in ("shutdown", "lease_lost") and given.type not in single_attempt_types
    if result.verdict == "ack" and (conflict := _find_conflict(messages)):
        result = HandlerResult("permanent", error=conflict, used=result.used)
    elif result.verdict == "ack":
        result.published = [_delivered(queue, each, given.tenant, given.lane, StopSignal()) for queue, each in messages]
    elif given._limits.is_last_of_type and result._uses_attempt and not is_released:
        result.verdict = "permanent"
    result.progress = given.progress
    return result


def _declined(error: Decline) -> AssertionError:
    failure = AssertionError(f"The handler declined the job: {error}")
    failure.__cause__ = error
    return failure


def _find_conflict(messages: list[tuple[str, service_pb2.NewMessage]]) -> Permanent | None:
    """Returns an error if the broker would reject an ack because its messages conflict with each other."""
    kinds: dict[tuple[str, str], str] = {}
    skipped: set[tuple[str, str]] = set()
    for queue, each in messages:
        if not each.unique_key or (each.batch.queue, each.batch.unique_key) in skipped:
            continue
        key = (queue, each.unique_key)
        kind = "schedule" if each.HasField("repeat") else f"{'batch' if each.batch_timeout_ms else 'job'} {each.type}"
        if key not in kinds:
            kinds[key] = kind
        elif kinds[key] != kind or (kind != "schedule" and each.on_conflict == service_pb2.ON_CONFLICT_FAIL):
            return Permanent(
                f"cannot publish the job's messages: two of them have the unique key {each.unique_key} in queue {queue}"
            )
        elif each.batch_timeout_ms:
            skipped.add(key)
    return None


def _packaged_command() -> str | None:
    try:
        return str(importlib.import_module("vez_server").command)
    except ImportError:
        return None


@contextmanager
def broker(*arguments: str) -> Iterator[Broker]:
    """Runs an empty broker on free ports during a ``with`` block. It starts within a few seconds.

    The command is the environment variable ``VEZ``, else that of the package ``vez-server``, else ``vez`` on the PATH.
    The arguments go to ``vez server --temporary``. Raises RuntimeError if the command is missing, or if the broker does
    not start within a minute.
    """
    command = os.environ.get("VEZ") or _packaged_command() or "vez"
    try:
        process = subprocess.Popen([command, "server", "--temporary", *arguments], stdout=subprocess.PIPE, text=True)
    except OSError as error:
        raise RuntimeError(
            f"Cannot start a broker: {error}. Install Vez with the package vez-server,"
            " or set VEZ to the path of the program vez."
        ) from None
    with process:
        timer = threading.Timer(_START_SECONDS, process.kill)
        try:
            timer.start()
            printed = {}
            for line in process.stdout or ():
                name, _, printed[name] = line.strip().partition(": ")
                if name == "console":
                    break
            else:
                raise RuntimeError(f"{command} did not start a broker; see its standard error.")
            timer.cancel()
            with Client(printed["address"], api_key="") as client:
                yield Broker(printed["address"], printed["console"], client)
        finally:
            timer.cancel()
            process.terminate()


class _Jobs:
    """Counts the jobs that run in its ``with`` blocks, and keeps a failed assertion, which the worker only logs."""

    _count = 0
    _assertion: AssertionError | None = None

    def __enter__(self) -> None:
        self._count += 1

    def __exit__(self, _: object, error: BaseException | None, __: object) -> None:
        if isinstance(error, AssertionError):
            self._assertion = self._assertion or error
        elif isinstance(error, Decline):
            self._assertion = self._assertion or _declined(error)

    def result(self) -> int:
        if self._assertion:
            raise self._assertion
        return self._count


@dataclass(frozen=True)
class Broker:
    """A temporary broker, from `broker` or from the pytest fixture ``vez_broker``.

    Attributes:
        address: the address for clients.
        console: the URL of the web console and the JSON API.
        client: a client of this broker.
    """

    address: str
    console: str
    client: Client

    def drain(self, queue: str, handler: Handler) -> int:
        """Processes the jobs of a queue one after the other until none can start now, and returns their number.

        It does not wait for delays, retries, rates or pauses. The handler runs on the calling thread, so it shares the
        test's database transaction. An ``async def`` handler runs on a new event loop: in an async test, use
        `drain_async`. Raises RuntimeError if the queue does not exist, or has work after a minute. Also raises an
        AssertionError at once if the handler raises one or declines a job. Any other error only fails its job.
        """
        if _handler.is_coroutine_function(handler):
            return asyncio.run(self.drain_async(queue, handler))
        _handler.validate(handler, is_async=False)
        _job_router.check_queue(queue, handler)
        jobs = _Jobs()

        def count(job: Job) -> object:
            with jobs:
                return handler(job)

        with Client(self.address, api_key="", shutdown_timeout=1) as client:
            runner = CallingThread(count)
            consumer = client._consume(queue, count, lambda _: runner, 1)
            try:
                self._await_idle(queue, jobs, runner.run_next)
            finally:
                consumer.stop()
                while not consumer._shell.ended.done():  # A last job may have arrived.
                    runner.run_next(_POLL_SECONDS)
        return jobs.result()

    async def drain_async(self, queue: str, handler: Handler) -> int:
        """Like `drain`, for an ``async def`` handler on the running event loop."""
        _handler.validate(handler, is_async=True)
        _job_router.check_queue(queue, handler)
        jobs = _Jobs()

        async def count(job: Job) -> object:
            with jobs:
                result = handler(job)
                return await result if inspect.isawaitable(result) else result

        async with AsyncClient(self.address, api_key="", shutdown_timeout=1) as client:
            client._client._consume(queue, count, DrainingTasks, 1)
            await asyncio.to_thread(self._await_idle, queue, jobs)
        return jobs.result()

    def _await_idle(self, queue: str, jobs: _Jobs, wait: Callable[[float], None] = time.sleep) -> None:
        deadline = _real_time.monotonic_ns() + _DRAIN_SECONDS * 10**9
        while int(self._explain(queue).get("workersWanted", 0)):
            if _real_time.monotonic_ns() > deadline:
                raise RuntimeError(f"Queue {queue} still has work after {_DRAIN_SECONDS} s")
            wait(_POLL_SECONDS)
            jobs.result()

    def _explain(self, queue: str) -> Any:
        body, headers = json.dumps({"queue": queue}).encode(), {"Content-Type": "application/json"}
        request = urllib.request.Request(self.console + "/api/vez.v1.VezAdmin/Explain", body, headers)
        try:
            with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=30) as response:
                return json.load(response)
        except urllib.error.HTTPError as error:
            raise RuntimeError(f"Cannot drain queue {queue}: {error.read().decode()}") from None
