"""Batches of jobs that a producer opens."""

from __future__ import annotations

import asyncio
import contextvars
import logging
import threading
from collections.abc import Awaitable, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from datetime import timedelta
from typing import Callable

from . import _errors, _message, _process
from ._batch_members import MemberBuffer
from ._errors import VezError
from ._message import Headers, Message, Published
from ._proto import service_pb2
from ._publisher import Publisher

_LOG = logging.getLogger("vez")

# Publishes messages with the client's headers, in a span.
_Send = Callable[[list[tuple[str, service_pb2.NewMessage]]], Sequence[Future[Published]]]


class Batch:
    """A batch of jobs, from :meth:`vez.Client.batch`. It is open during its ``with`` block. Thread-safe.

    Once the block has begun, the batch is also a handle for ``lookup`` and ``cancel``.
    """

    _is_unused = False  # Also if the constructor fails.

    def __init__(
        self, publisher: Publisher, send: _Send, headers: Headers | None, follow_up: Message, timeout: float | timedelta
    ) -> None:
        self._queue, self._follow_up = _message.encode(follow_up)
        _message.make_follow_up(self._follow_up, follow_up, timeout)
        self._publisher, self._send, self._headers = publisher, send, headers
        self._members = MemberBuffer(publisher)
        self._published: Published | None = None
        self._lock = threading.Lock()
        self._is_open = False  # Guarded by the lock.
        self._is_unused = True

    def __del__(self) -> None:
        if self._is_unused:
            _LOG.warning(
                "Queue %s: batch() was called without a 'with' block, so its follow-up was not published.", self._queue
            )

    @property
    def published(self) -> Published:
        """The follow-up. If it was "skipped", so are all members. Raises RuntimeError before the ``with`` block."""
        if self._published is None:
            raise RuntimeError("The batch is not published until its 'with' block begins")
        return self._published

    def publish(self, message: Message) -> None:
        """Adds a member, which gets the batch's tenant and takes no idempotency key. Blocks while 4 MiB are unanswered.

        If a member is not accepted, a later call or the end of the block raises its VezError.
        """
        if (room := self._add(message)) and not self._publisher.is_in_callback:
            room.result()

    def __enter__(self) -> Batch:
        self._is_unused = False
        self._publisher.check_may_wait()
        if self._published:
            raise RuntimeError("This batch has already been used. Call batch() again.")
        opened = self._published = self._send([(self._queue, self._follow_up)])[0].result()
        self._reference = service_pb2.BatchRef(queue=self._queue, unique_key=opened.unique_key, message_id=opened.id)
        self._is_open = True
        return self

    def __exit__(self, _: object, error: BaseException | None, __: object) -> None:
        with self._lock:
            self._is_open = False
        if self.published.status == "skipped":
            return
        if error is not None:
            return self._cancel(error)
        try:
            self._members.flush()
        except BaseException as failure:
            self._cancel(failure)
            raise
        self._close(cancel=False)

    def _add(self, message: Message) -> Future[None] | None:
        _process.reject_fork()
        queue, member = _message.encode(message)
        _message.add_headers(member, self._headers)
        with self._lock:
            if not self._is_open:
                raise RuntimeError("The batch is not open. Publish its members inside its 'with' block.")
            _message.within(self._follow_up.tenant, member, self._reference)
            return None if self.published.status == "skipped" else self._members.add(queue, member)

    def _cancel(self, cause: BaseException) -> None:
        self._members.abort(cause)
        try:
            self._close(cancel=True)
        except (VezError, RuntimeError) as failure:
            key = self.published.unique_key
            _LOG.warning("Queue %s: cannot cancel batch %s, so it will time out: %s", self._queue, key, failure)

    def _close(self, *, cancel: bool) -> None:
        request = service_pb2.CloseBatchRequest(batch=self._reference, tenant=self._follow_up.tenant, cancel=cancel)
        self._publisher.nodes.call(
            "VezService/CloseBatch",
            request,
            service_pb2.CloseBatchResponse,
            self._publisher.timeout,
            _errors.is_transient,
        )


class AsyncBatch:
    """Like `Batch`, for ``async with``."""

    def __init__(self, batch: Batch) -> None:
        self._batch = batch

    @property
    def published(self) -> Published:
        """The follow-up. See `Batch.published`."""
        return self._batch.published

    def publish(self, message: Message) -> Awaitable[object]:
        """Adds a member at once. Awaiting the call only keeps a fast producer from filling the memory."""
        room = self._batch._add(message)
        return asyncio.gather(*([asyncio.wrap_future(room)] if room else []))

    async def __aenter__(self) -> AsyncBatch:
        thread = ThreadPoolExecutor(1)
        opening = thread.submit(contextvars.copy_context().run, self._batch.__enter__)
        try:
            await asyncio.wrap_future(opening)
        except asyncio.CancelledError as error:
            thread.submit(self._abandon, opening, error)
            raise
        finally:
            thread.shutdown(wait=False)
        return self

    def _abandon(self, opening: Future[Batch], error: BaseException) -> None:
        """Cancels a batch whose block never began. Otherwise, it would hold its key until its timeout."""
        self._batch._is_unused = False
        if not opening.cancelled() and opening.exception() is None:
            self._batch.__exit__(None, error, None)

    async def __aexit__(self, kind: object, error: BaseException | None, traceback: object) -> None:
        thread = ThreadPoolExecutor(1)  # The members may wait for handlers that need the loop's executor.
        ended = thread.submit(self._batch.__exit__, kind, error, traceback)
        thread.shutdown(wait=False)
        await asyncio.shield(asyncio.wrap_future(ended))
