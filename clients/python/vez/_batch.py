"""Batches of jobs that a producer opens."""

from __future__ import annotations

import asyncio
import logging
import threading
import uuid
from collections.abc import Awaitable
from concurrent.futures import Future
from typing import TYPE_CHECKING

from . import _arguments, _message
from ._errors import VezError
from ._message import MessageOptions, Published
from ._proto import service_pb2

if TYPE_CHECKING:
    from typing_extensions import Unpack

    from ._client import Client

_LOG = logging.getLogger("vez")

# Awaiting AsyncBatch.publish blocks while more than this number of members are unconfirmed.
_UNANSWERED_MAX = 2_048


class Batch:
    """A batch of jobs, from :meth:`vez.Client.batch`. It is open during its ``with`` block. Thread-safe.

    Attributes:
        name: the name of the follow-up, for ``lookup`` and ``cancel``.
    """

    _is_unused = False  # Also if the constructor fails.

    def __init__(self, client: Client, queue: str, follow_up: service_pb2.NewMessage) -> None:
        self.name: str = follow_up.name
        follow_up.idempotency_key = str(uuid.uuid4())
        self._client = client
        self._cell = client._cells.of(queue, follow_up.tenant)
        self._follow_up = follow_up
        self._reference = service_pb2.BatchRef(queue=_arguments.queue_name(queue), name=self.name)
        self._changed = threading.Condition()
        # All fields below are guarded by the condition.
        self._is_open = False
        self._unanswered = 0
        self._keys: set[tuple[str, str]] = set()
        self._failure: BaseException | None = None
        self._is_unused = True

    def __del__(self) -> None:
        if self._is_unused:
            _LOG.warning(
                "Queue %s: batch() was called without a 'with' block, so its follow-up was not published.",
                self._reference.queue,
            )

    def publish(self, queue: str, payload: object, **options: Unpack[MessageOptions]) -> None:
        """Adds a member, which gets the batch's tenant. Like ``send``, it does not wait for the answer.

        If a member is not accepted, a later call or the end of the block raises its VezError.
        """
        self._send(queue, payload, options, may_block=True)

    def __enter__(self) -> Batch:
        self._is_unused = False
        self._client._before_waiting()
        if self._reference.message_id:
            raise RuntimeError("This batch has already been used. Call batch() again.")
        (outcome,) = self._cell.publisher.send(self._reference.queue, [self._follow_up])
        self._reference.message_id = outcome.result().id
        self._is_open = True
        return self

    def __exit__(self, _: object, error: BaseException | None, __: object) -> None:
        with self._changed:
            self._is_open = False
            self._changed.wait_for(lambda: not self._unanswered)
        queue, tenant = self._reference.queue, self._follow_up.tenant
        if error is None and self._failure is None:
            request = service_pb2.CloseBatchRequest(batch=self._reference, tenant=tenant)
            self._client._call(self._cell, "VezService/CloseBatch", request, service_pb2.CloseBatchResponse)
            return
        try:  # A newer batch may have taken the name.
            if self._client.lookup(queue, self.name, tenant=tenant).id == self._reference.message_id:
                self._client.cancel(queue, self.name, tenant=tenant)
        except (VezError, RuntimeError) as failure:
            _LOG.warning("Queue %s: cannot cancel batch %s, so it will time out: %s", queue, self.name, failure)
        if error is None and self._failure is not None:
            raise self._failure

    def _send(self, queue: str, payload: object, options: MessageOptions, *, may_block: bool) -> Future[Published]:
        member = _message.within(self._follow_up.tenant, _message.encode(payload, options), self._reference)
        key = (_arguments.queue_name(queue), member.idempotency_key)
        if not member.tenant and _message.is_identified(payload, options):
            self._cell.check_stays(queue)
        with self._changed:
            if not self._is_open:
                raise RuntimeError("The batch is not open. Publish its members inside its 'with' block.")
            if self._failure is not None:
                raise self._failure
            is_repeated = key in self._keys
            if member.idempotency_key:
                self._keys.add(key)
            self._unanswered += 1

        def answered(outcome: Future[Published]) -> None:
            failure = outcome.exception()
            if failure is None and outcome.result().duplicate and not is_repeated:
                text = (
                    f"The member with the idempotency key {key[1]!r} was published before this batch, so the "
                    "follow-up would not wait for it. Use keys that are unique to the batch."
                )
                failure = VezError("ALREADY_EXISTS", text)
            self._answered(failure)

        try:
            (outcome,) = self._cell.publisher.send(queue, [member], may_block=may_block)
        except BaseException as failure:
            self._answered(failure)
            raise
        outcome.add_done_callback(answered)
        return outcome

    def _answered(self, failure: BaseException | None) -> None:
        with self._changed:
            self._failure = self._failure or failure
            self._unanswered -= 1
            self._changed.notify_all()


class AsyncBatch:
    """Like `Batch`, for ``async with``."""

    def __init__(self, batch: Batch) -> None:
        self.name = batch.name
        self._batch = batch

    def publish(self, queue: str, payload: object, **options: Unpack[MessageOptions]) -> Awaitable[object]:
        """Adds a member at once. Awaiting the call only keeps a fast producer from filling the memory."""
        outcome = self._batch._send(queue, payload, options, may_block=False)
        awaited = [asyncio.wrap_future(outcome)] if self._batch._unanswered > _UNANSWERED_MAX else []
        return asyncio.gather(*awaited, return_exceptions=True)

    async def __aenter__(self) -> AsyncBatch:
        await asyncio.to_thread(self._batch.__enter__)
        return self

    async def __aexit__(self, kind: object, error: BaseException | None, traceback: object) -> None:
        await asyncio.to_thread(self._batch.__exit__, kind, error, traceback)
