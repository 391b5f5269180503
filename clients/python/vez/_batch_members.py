"""Sends the members of a batch, and waits while their tenant's backlog is full."""

from __future__ import annotations

import threading
import time
from collections import deque
from concurrent.futures import Future
from typing import NamedTuple

from ._errors import BACKLOG_FULL, VezError
from ._proto import service_pb2
from ._publisher import Publisher, PublishFuture

# The producer waits while the unconfirmed members exceed this size. Each counts with 2 KiB more than its own.
_BUFFER_BYTES = 4 * 1024 * 1024
_MEMBER_BYTES = 2 * 1024

# How many members are sent at a time: fewer while the broker rejects most of them.
_CHUNK_MIN = 16
_CHUNK_MAX = 512

_FIRST_DELAY_SECONDS = 0.05


class _Member(NamedTuple):
    message: service_pb2.NewMessage
    rejected: PublishFuture | None = None  # Its last attempt.


class MemberBuffer:
    """The unconfirmed members of one batch. They wait here, because in the publisher they would hold up other tenants.

    A thread for each queue sends one chunk at a time, which keeps the members in order.
    """

    def __init__(self, publisher: Publisher) -> None:
        self._publisher = publisher
        self._changed = threading.Condition()
        # All fields below are guarded by the condition.
        self._queues: dict[str, deque[_Member]] = {}
        self._bytes = 0
        self._room: Future[None] | None = None
        self._failure: BaseException | None = None

    def add(self, queue: str, member: service_pb2.NewMessage) -> Future[None] | None:
        """Returns a future to wait for if the buffer is full. Raises the error of an earlier member."""
        with self._changed:
            if self._failure is not None:
                raise self._failure
            if queue not in self._queues:
                threading.Thread(target=self._run, args=[queue], name=f"vez-batch-{queue}", daemon=True).start()
            self._queues.setdefault(queue, deque()).append(_Member(member))
            self._bytes += member.ByteSize() + _MEMBER_BYTES
            if self._bytes > _BUFFER_BYTES and self._room is None:
                self._room = Future()
                self._room.set_running_or_notify_cancel()  # Now a task that waits for it cannot cancel it.
            return self._room

    def flush(self) -> None:
        """Waits until all members are durable. Raises the error of the first one that was not accepted."""
        with self._changed:
            self._changed.wait_for(lambda: not self._queues or self._failure is not None)
            if self._failure is not None:
                raise self._failure

    def abort(self, failure: BaseException) -> None:
        """Sends no further members."""
        with self._changed:
            self._failure = self._failure or failure
            self._notify()

    def _run(self, queue: str) -> None:
        size, delay, progress_at = _CHUNK_MAX, _FIRST_DELAY_SECONDS, time.monotonic()
        try:
            while chunk := self._next_chunk(queue, size):
                accepted, rejection = self._send(queue, chunk)
                if accepted:
                    delay, progress_at = _FIRST_DELAY_SECONDS, time.monotonic()
                size = min(_CHUNK_MAX, max(_CHUNK_MIN, 2 * (accepted if rejection else size)))
                if rejection:
                    if (left := progress_at + self._publisher.timeout - time.monotonic()) <= 0:
                        raise rejection
                    time.sleep(min(delay, left))
                    delay = max(_FIRST_DELAY_SECONDS, min(2 * delay, rejection.retry_after or 1))
        except BaseException as failure:
            self.abort(failure)

    def _next_chunk(self, queue: str, size: int) -> list[_Member]:
        with self._changed:
            waiting = self._queues[queue]
            chunk = [waiting.popleft() for _ in range(min(size, len(waiting)))] if self._failure is None else []
            if not chunk:
                del self._queues[queue]
            self._notify()
            return chunk

    def _send(self, queue: str, chunk: list[_Member]) -> tuple[int, VezError | None]:
        """Returns the number of accepted members, and why the others must wait. Raises any other error."""
        members = [each.message for each in chunk]
        outcomes = self._publisher.send(queue, members, may_block=False, earlier=[each.rejected for each in chunk])
        errors = [each.exception() for each in outcomes]
        rejected, rejection = [], None
        with self._changed:
            for member, outcome, error in zip(members, outcomes, errors):
                if error is None:
                    self._bytes -= member.ByteSize() + _MEMBER_BYTES
                elif isinstance(error, VezError) and error.reason == BACKLOG_FULL:
                    rejected.append(_Member(member, outcome))
                    rejection = error
                else:
                    raise error
            self._queues[queue].extendleft(reversed(rejected))
        return len(chunk) - len(rejected), rejection

    def _notify(self) -> None:
        if self._room and (self._bytes <= _BUFFER_BYTES or self._failure is not None):
            self._room.set_result(None)
            self._room = None
        self._changed.notify_all()
