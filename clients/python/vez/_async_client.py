"""The client for asyncio. The threaded client does its network I/O."""

from __future__ import annotations

import asyncio
import time
from collections.abc import Awaitable, Iterable, Sequence
from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta
from functools import partial
from typing import TYPE_CHECKING, Any, Callable, TypeVar, overload

from . import _arguments, _handler, _message, _middleware, _outcomes, _process
from ._admin import Admin
from ._batch import AsyncBatch
from ._client import RUN_SECONDS, WAIT_SECONDS_MAX, CancelResult, Client, Handle, encode_all
from ._consumer import Consumer
from ._endpoints import File
from ._job import Job
from ._message import ABSENT, BATCH_TIMEOUT, Headers, Message, MessageOptions, Published
from ._middleware import AsyncMiddleware
from ._outcomes import OutcomeHook
from ._proto import service_pb2
from ._runners import Tasks
from ._settings import LimitSettings, QueueSettings, TenantSettings
from ._status import FINAL, Status

if TYPE_CHECKING:
    from typing_extensions import Unpack

_T = TypeVar("_T")


async def _in_daemon_thread(call: Callable[[], _T]) -> _T:
    return await asyncio.wrap_future(_process.in_thread(call))


class AsyncClient:
    """A client for asyncio, with the arguments, behaviour and errors of :class:`vez.Client`. It never blocks the loop.

    Close it with ``async with`` or `close` before the event loop ends. Cancelling a call does not undo it: a message
    may still be published. A middleware is an ``async def`` function that awaits ``next()``.
    ``on_outcome`` runs on the event loop, and may be an ``async def`` function too.
    """

    def __init__(
        self,
        address: str | None = None,
        *,
        api_key: str | None = None,
        tls_ca: File | None = None,
        tls_cert: File | None = None,
        tls_key: File | None = None,
        timeout: float | timedelta = 30,
        shutdown_timeout: float | timedelta = 20,
        idempotent: bool = True,
        worker_name: str = "",
        middleware: Sequence[AsyncMiddleware] = (),
        on_outcome: OutcomeHook | None = None,
        headers: Headers | None = None,
    ) -> None:
        self._client = Client(
            address,
            api_key=api_key,
            tls_ca=tls_ca,
            tls_cert=tls_cert,
            tls_key=tls_key,
            timeout=timeout,
            shutdown_timeout=shutdown_timeout,
            idempotent=idempotent,
            worker_name=worker_name,
            headers=headers,
        )
        self._client._middleware = _middleware.validate(middleware, is_async=True)
        self._client._on_outcome = _outcomes.validate(on_outcome, may_be_async=True)

    async def declare_queue(self, queue: str, **settings: Unpack[QueueSettings]) -> None:
        """Creates a queue if it is missing, and declares its settings. See `Client.declare_queue`."""
        await _in_daemon_thread(partial(self._client.declare_queue, queue, **settings))

    async def declare_tenant(self, queue: str, tenant: str, **settings: Unpack[TenantSettings]) -> None:
        """Declares the settings of one tenant. See `Client.declare_tenant`."""
        await _in_daemon_thread(partial(self._client.declare_tenant, queue, tenant, **settings))

    async def declare_limit(self, name: str, **settings: Unpack[LimitSettings]) -> None:
        """Declares a shared limit. See `Client.declare_limit`."""
        await _in_daemon_thread(partial(self._client.declare_limit, name, **settings))

    async def declare_schedules(self, queue: str, schedules: Iterable[Message], *, force: bool = False) -> None:
        """Declares the schedules of a queue as a set. See `Client.declare_schedules`."""
        await _in_daemon_thread(partial(self._client.declare_schedules, queue, schedules, force=force))

    @overload
    async def publish(self, message: Message, /) -> Published: ...

    @overload
    async def publish(self, queue: str, /, payload: object, **options: Unpack[MessageOptions]) -> Published: ...

    async def publish(
        self, first: Message | str, /, payload: object = ABSENT, **options: Unpack[MessageOptions]
    ) -> Published:
        """Publishes a message, and waits until it is durable. Concurrent calls share batches. See `Client.publish`."""
        return (await self._publish([_message.encode_single(first, payload, options)]))[0]

    async def publish_all(self, messages: Iterable[Message]) -> list[Published]:
        """Publishes messages in batches, and waits until all are durable. See `Client.publish_all`."""
        return await self._publish(encode_all(messages))

    def outbox_row(self, message: Message) -> dict[str, Any]:
        """Returns the values for the outbox table. See `Client.outbox_row`."""
        return self._client.outbox_row(message)

    def batch(self, follow_up: Message, *, timeout: float | timedelta = BATCH_TIMEOUT) -> AsyncBatch:
        """Returns a batch of jobs for an ``async with`` block. See `Client.batch`."""
        return AsyncBatch(self._client.batch(follow_up, timeout=timeout))

    async def lookup(
        self,
        target: Handle | str,
        /,
        unique_key: str = "",
        *,
        id: str = "",
        tenant: str = "",
        wait: float | timedelta = 0,
    ) -> Status:
        """Returns the state of a message, and can wait for it to end. See `Client.lookup`."""
        left = _arguments.seconds("wait", wait)
        deadline = time.monotonic() + left
        while True:  # In steps, so that the thread of a cancelled call ends soon.
            step = partial(
                self._client.lookup, target, unique_key, id=id, tenant=tenant, wait=min(left, WAIT_SECONDS_MAX)
            )
            status, left = await _in_daemon_thread(step), deadline - time.monotonic()
            if status.state in FINAL or left <= 0:
                return status

    async def cancel(
        self, target: Handle | str, /, unique_key: str = "", *, id: str = "", tenant: str = ""
    ) -> CancelResult:
        """Cancels a message or batch. See `Client.cancel`."""
        return await asyncio.to_thread(self._client.cancel, target, unique_key, id=id, tenant=tenant)

    async def cancel_all(self, queue: str, tenant: str) -> int:
        """Cancels all messages of a tenant. See `Client.cancel_all`."""
        return await asyncio.to_thread(self._client.cancel_all, queue, tenant)

    @property
    def admin(self) -> Admin[Awaitable[Any]]:
        """The calls that manage jobs. Await each of them. See `Client.admin`."""
        return Admin(self._client._call, _in_daemon_thread)

    def consume(
        self, queue: str, handler: Callable[[Job], Awaitable[object]], *, concurrency: int = 1
    ) -> AsyncConsumer:
        """Runs an ``async def`` handler for each message, as a task on the running loop. See `Client.consume`.

        The stop signal cancels the task. Returns at once. Raises RuntimeError if no event loop is running.
        """
        _handler.validate(handler, is_async=True)
        return AsyncConsumer(self._client._consume(queue, handler, Tasks, concurrency))

    def health(self) -> None:
        """Raises VezError if this process should be restarted. See `Client.health`."""
        self._client.health()

    async def run(self) -> None:
        """Waits for SIGTERM or Ctrl-C, then finishes the running jobs and closes the client. See `Client.run`.

        Cancelling it has the same effect as a signal. If a web server handles the signals, use only `close`.
        """
        with self._client._running():
            try:
                while self._client._should_run():
                    await asyncio.sleep(RUN_SECONDS)
            finally:
                await self.close()

    async def close(self) -> None:
        """Stops all consumers, waits for their running jobs, and closes the connections. See `Client.close`.

        Cancelling it tells the running jobs to stop at once.
        """
        if self._client._is_in_handler:
            return self._client.close()  # Does not wait.
        thread = ThreadPoolExecutor(1)  # Handlers may occupy all threads of the loop's executor.
        try:
            await asyncio.shield(asyncio.wrap_future(thread.submit(self._client.close)))
        except asyncio.CancelledError:
            self._client._stop(timeout=0)
            raise
        finally:
            thread.shutdown(wait=False)

    async def __aenter__(self) -> AsyncClient:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    async def _publish(self, messages: list[tuple[str, service_pb2.NewMessage]]) -> list[Published]:
        # The caller waits for its messages, which limits their number.
        outcomes = self._client._send(messages, may_block=False)
        await asyncio.gather(*map(asyncio.wrap_future, outcomes), return_exceptions=True)
        return [each.result() for each in outcomes]


class AsyncConsumer:
    """A running consumer of one queue, created by :meth:`vez.AsyncClient.consume`."""

    def __init__(self, consumer: Consumer) -> None:
        self._consumer = consumer

    def stop(self, timeout: float | timedelta | None = None) -> None:
        """Starts no further jobs, and returns at once. See `Consumer.stop`."""
        self._consumer.stop(timeout)

    async def wait(self) -> None:
        """Waits until the consumer has ended. See `Consumer.wait`."""
        self._consumer._shell.check_may_wait()
        await asyncio.wrap_future(self._consumer._shell.ended)
