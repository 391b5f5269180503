"""Consuming with handlers that run in parallel."""

from __future__ import annotations

import logging
import math
import threading
import time
from bisect import bisect
from collections import deque
from collections.abc import Iterator
from concurrent.futures import Future
from datetime import timedelta, timezone
from itertools import accumulate
from queue import SimpleQueue
from typing import Any

import grpc

from . import _arguments, _errors, _handler, _process
from ._connection import REJECTED, Backoff, Nodes, Stream
from ._errors import OUTCOME_UNKNOWN
from ._handler import Handler, Job
from ._proto import service_pb2

_LOG = logging.getLogger("vez")

# Codes with which a subscription ends if a retry cannot succeed.
_FINAL = REJECTED | {grpc.StatusCode.INVALID_ARGUMENT, grpc.StatusCode.FAILED_PRECONDITION}

# Statuses with which the broker refuses a lease.
_REFUSED = (service_pb2.SETTLE_STATUS_LEASE_LOST, service_pb2.SETTLE_STATUS_NOT_FOUND)

# How often the consumer looks for leases to extend.
_LOOK_SECONDS = 0.2

# Maximum time between extensions. When a connection breaks, the broker ends its leases after 10 seconds, but it may
# notice this long after the client has extended them over a new connection.
_EXTEND_SECONDS = 5

# How long a consumer that stops waits for the last answers of the broker.
_END_SECONDS = 5

# How often the consumer repeats the warning that its queue does not exist.
_REMIND_SECONDS = 60

# Acks and nacks in one request. Any broker accepts this size, together with an extension for each handler.
_SETTLE_BYTES = 24 * 1024

# More messages than this are rarely late at the same time.
_ACKED_MAX = 1_000


class _Attempt:
    """What the consumer knows about a job. Guarded by its lock, and out of reach of the handler."""

    def __init__(self, delivery: service_pb2.Delivery) -> None:
        self.id: str = delivery.message.id
        self.is_settled = False
        self.error: str | None = None  # of a failed attempt
        self.times_sent = 0  # of the ack or nack
        self._is_timed = delivery.timed
        self._started = time.monotonic()
        self._report: dict[str, Any] = {}
        self.lease(delivery)

    def lease(self, delivery: service_pb2.Delivery) -> None:
        """Continues under the lease of a later delivery."""
        self.lease_id = delivery.lease_id
        self.lease_ms = delivery.lease_ms
        self.is_lost = False
        self.extended()

    def extended(self) -> None:
        # The other half of the lease is for delays.
        self.extend_at = time.monotonic() + min(self.lease_ms / 2000, _EXTEND_SECONDS)

    def settle(self, error: str | None, used: dict[str, int]) -> None:
        self.is_settled = True
        self.error = error
        self.size = 64 + len(f"{error}{used}".encode())  # An upper bound for the ack or nack.
        self._report["used"] = used
        if self._is_timed:
            self._report["worked_ms"] = int(1000 * (time.monotonic() - self._started)) + 1

    def report(self) -> dict[str, Any]:
        """Returns the common fields of an ack and a nack."""
        self.times_sent += 1
        return {"lease_id": self.lease_id, **self._report}


class Consumer:
    """A running consumer of one queue, created by :meth:`vez.Client.consume`.

    The broker gets credit for exactly as many messages as there are free handlers. So no message waits in the client
    while another worker has nothing to do.
    """

    def __init__(self, nodes: Nodes, queue: str, handler: Handler, concurrency: int, shutdown_timeout: float) -> None:
        self._nodes = nodes
        self._queue = queue
        self._handler = handler
        self._concurrency = concurrency
        self._shutdown_timeout = shutdown_timeout
        self._jobs: SimpleQueue[tuple[_Attempt, Job] | None] = SimpleQueue()
        self._ended: Future[None] = Future()
        self._lock = threading.RLock()  # Reentrant, because a signal handler may call stop().
        self._news = threading.Condition(self._lock)  # for the next request
        # All fields below are guarded by the lock.
        self._stream: Stream[service_pb2.SubscribeResponse] | None = None
        self._stream_number = 0
        self._credit = 0  # Messages that the broker may still send over the stream.
        self._running: dict[str, _Attempt] = {}  # By message ID, until it is acked, or the broker confirms its nack.
        self._started: _Attempt | None = None  # The last one, until the broker knows.
        self._acked: dict[str, None] = {}  # IDs whose ack is not confirmed, or came too late.
        self._settled: list[_Attempt] = []  # To ack or nack with the next request.
        self._failed: list[_Attempt] = []  # To ack or nack again soon.
        self._unwanted: list[bytes] = []  # Leases to release, of messages that arrived after stop().
        # For each request, its settlements in the order of their results: the attempt, and the lease if it is extended.
        self._unanswered: deque[list[tuple[_Attempt, bytes | None]]] = deque()
        self._stop_at = math.inf  # When running handlers are abandoned.
        self._end_at = math.inf  # When settlements that are not answered are given up.
        self._has_abandoned = False
        self._threads = [
            threading.Thread(target=each, name=f"vez-{queue}-{number}", daemon=True)
            for number, each in enumerate([*concurrency * [self._work], self._look, self._consume])
        ]

    def _start(self) -> None:
        _process.stop_consumers.add(self._stop_at_exit)
        _process.await_consumers.add(self._join)
        try:
            for each in self._threads:
                each.start()
        except RuntimeError as error:  # The system has no more threads.
            self._end(error)
            raise

    def stop(self, timeout: float | timedelta | None = None) -> None:
        """Starts no further jobs, and returns at once. A handler may call it.

        Running jobs have `timeout` seconds to finish, by default the client's ``shutdown_timeout``. After that, they
        are abandoned: they are logged and never acked, and the broker delivers them again as after a crash. Another
        call can only shorten the time.
        """
        seconds = self._shutdown_timeout if timeout is None else _arguments.seconds("timeout", timeout)
        if not _process.is_forked():
            with self._lock:
                self._stop_at = min(self._stop_at, time.monotonic() + seconds)
                self._news.notify_all()

    def wait(self) -> None:
        """Waits until the consumer has ended.

        Raises VezError if the broker has rejected the subscription, for example because the API key was revoked.
        """
        _process.reject_fork()
        if self._is_in_handler:
            raise RuntimeError("A handler cannot wait for its own consumer, which waits for the handler. Use stop().")
        self._ended.result()

    @property
    def _is_in_handler(self) -> bool:
        return threading.current_thread() in self._threads

    @property
    def _is_stopping(self) -> bool:
        return self._stop_at < math.inf

    def _join(self) -> None:
        self._ended.exception()

    def _stop_at_exit(self) -> None:
        if not self._is_stopping:
            _LOG.warning("Queue %s: the worker stops because the program ends. Call run() to keep it.", self._queue)
            self.stop()

    # Handlers

    def _work(self) -> None:
        while work := self._jobs.get():
            attempt, job = work
            error, used = _handler.run(self._handler, job)
            with self._lock:
                if not self._has_abandoned:
                    self._settle(attempt, error, used)
            del work, job  # An idle thread would keep the payload.

    def _settle(self, attempt: _Attempt, error: str | None, used: dict[str, int]) -> None:
        attempt.settle(error, used)
        if error is None:
            self._running.pop(attempt.id, None)
            self._acked[attempt.id] = None
            if len(self._acked) > _ACKED_MAX + self._concurrency:
                del self._acked[next(iter(self._acked))]
        self._settled.append(attempt)
        self._news.notify_all()

    def _busy(self) -> list[_Attempt]:
        """Returns the attempts whose handler is running."""
        return [each for each in self._running.values() if not each.is_settled]

    # Requests

    def _requests(self, stream_number: int) -> Iterator[service_pb2.SubscribeRequest]:
        """Yields the requests of a stream. Its end half-closes the stream: messages that were not settled return.

        gRPC asks for the next request when the last one is sent. So what happens meanwhile goes out together.
        """
        yield service_pb2.SubscribeRequest(open=service_pb2.SubscribeOpen(queue=self._queue))
        while True:
            with self._lock:
                while self._stream_number == stream_number and not (request := self._next_request()).ByteSize():
                    if self._is_stopping and not self._running and not self._has_abandoned:
                        return
                    self._news.wait()
                if self._stream_number != stream_number:
                    return
            yield request

    def _next_request(self) -> service_pb2.SubscribeRequest:
        """Returns a request with all that the broker must know now. It is empty if there is nothing."""
        now = time.monotonic()
        count = max(1, bisect(list(accumulate(each.size for each in self._settled)), _SETTLE_BYTES))
        settled, self._settled = self._settled[:count], self._settled[count:]
        nacked = [each for each in settled if each.error is not None]
        acked = [each for each in settled if each.error is None]
        due = [each for each in self._busy() if each.extend_at <= now]
        request = service_pb2.SubscribeRequest()
        if nacked or acked or due or self._unwanted:
            # The broker answers in this order.
            request.settle.nacks.extend(service_pb2.Nack(error=each.error, **each.report()) for each in nacked)
            request.settle.extends.extend(
                service_pb2.Extend(lease_id=each.lease_id, duration_ms=each.lease_ms) for each in due
            )
            request.settle.done.extend(service_pb2.Done(**each.report()) for each in acked)
            request.settle.releases.extend(self._unwanted)
            self._unanswered.append(
                [(each, None if each.is_settled else each.lease_id) for each in nacked + due + acked]
            )
            self._unwanted = []
            for each in due:
                each.extended()
        if self._started:
            # If the process now crashes, only the messages that were started count as failed attempts.
            request.started = self._started.lease_id
            self._started = None
        if not self._is_stopping:
            request.credit = max(0, self._concurrency - len(self._running) - self._credit)
            self._credit += request.credit
        return request

    # Responses

    def _receive(self, response: service_pb2.SubscribeResponse) -> None:
        for settled in response.settled:
            for index, (attempt, extended) in enumerate(self._unanswered.popleft()):
                status = service_pb2.SETTLE_STATUS_FAILED if settled.HasField("failure") else settled.results[index]
                if extended is None:
                    failure = next((each.failure for each in settled.failures if each.index == index), settled.failure)
                    self._answered(attempt, status, failure)
                elif status in _REFUSED and extended == attempt.lease_id and not attempt.is_settled:
                    self._lost(attempt)  # The job still finishes: the broker accepts its ack if nobody else has it.
        for delivery in response.deliveries:
            self._credit -= 1
            self._deliver(delivery)
        self._news.notify_all()

    def _deliver(self, delivery: service_pb2.Delivery) -> None:
        attempt = _Attempt(delivery)
        before = self._running.get(attempt.id)
        if attempt.id in self._acked:
            self._settle(attempt, None, {})  # The work was done, but took longer than its lease.
        elif before and not before.is_settled:
            self._lost(before)
            before.lease(delivery)  # The handler continues under the new lease.
            self._started = before
        elif not self._is_stopping:
            self._running[attempt.id] = attempt
            self._started = attempt
            self._jobs.put((attempt, _job(delivery)))
        elif not self._has_abandoned:
            self._unwanted.append(delivery.lease_id)

    def _answered(self, attempt: _Attempt, status: int, failure: service_pb2.Failure) -> None:
        """Handles the result of an ack or a nack."""
        if status == service_pb2.SETTLE_STATUS_FAILED:
            error = _errors.of_failure(failure)
            if error.is_retryable or error.reason == OUTCOME_UNKNOWN:
                self._failed.append(attempt)  # A retry is harmless, because it names the lease.
                return
            _LOG.warning(
                "Queue %s: message %s cannot be settled, and may run again: %s", self._queue, attempt.id, error
            )
        elif status in _REFUSED and attempt.times_sent == 1:
            self._lost(attempt)
        elif status == service_pb2.SETTLE_STATUS_LEASE_LOST and attempt.error is None:
            self._lost(attempt)  # Other repetitions are also refused if the first one was applied.
        if attempt.error is None:
            if status != service_pb2.SETTLE_STATUS_LEASE_LOST:
                self._acked.pop(attempt.id, None)
        elif self._running.get(attempt.id) is attempt:
            # Only now, so that a consumer whose handler fails does not get messages faster than the on_failure script
            # of the queue runs.
            del self._running[attempt.id]

    def _lost(self, attempt: _Attempt) -> None:
        if not attempt.is_lost:
            attempt.is_lost = True
            _LOG.warning(
                "Queue %s: lost the lease of message %s, so the job may run twice. If this process was paused, cut off "
                "from the broker, or in a call that holds the GIL, raise the visibility timeout of the queue.",
                self._queue,
                attempt.id,
            )

    # Streams

    def _look(self) -> None:
        """Looks regularly for leases to extend, settlements to repeat, and the next step of a shutdown."""
        while not self._ended.done():
            time.sleep(_LOOK_SECONDS)
            with self._lock:
                self._settled += self._failed
                self._failed = []
                if self._is_stopping:
                    self._shut_down()
                self._news.notify_all()

    def _shut_down(self) -> None:
        now = time.monotonic()
        if self._stop_at <= now and (busy := self._busy()):
            _LOG.warning(
                "Queue %s: abandoned the jobs that are still running, which the broker will deliver again: %s. "
                "To let jobs finish, raise shutdown_timeout.",
                self._queue,
                ", ".join(each.id for each in busy),
            )
            self._has_abandoned = True
            for each in busy:
                del self._running[each.id]
        if not self._busy():
            self._end_at = min(self._end_at, now + _END_SECONDS)
        # A half-close would release abandoned jobs, and another worker would start them while they still run here.
        if self._stream and (self._end_at <= now or (self._has_abandoned and not self._unconfirmed())):
            self._stream.cancel()

    def _unconfirmed(self) -> list[_Attempt]:
        """Returns the attempts whose ack or nack the broker has not confirmed."""
        sent = [attempt for request in self._unanswered for attempt, extended in request if extended is None]
        return sent + self._failed + self._settled

    def _is_over(self) -> bool:
        with self._lock:
            return self._is_stopping and not self._busy() and (not self._settled or self._end_at <= time.monotonic())

    def _consume(self) -> None:
        failure = None
        try:
            self._subscribe_until_over()
        except Exception as error:
            failure = error
            _LOG.error("Queue %s: the worker stops, and receives no more messages: %s", self._queue, error)
            self.stop()
        with self._lock:
            self._leave_stream()
            self._news.wait_for(lambda: not self._busy())
            if unconfirmed := self._unconfirmed():
                _LOG.warning(
                    "Queue %s: the broker has not confirmed the results of these jobs, so they may run again: %s",
                    self._queue,
                    ", ".join(each.id for each in unconfirmed),
                )
        self._end(failure)

    def _subscribe_until_over(self) -> None:
        """Opens one stream after the other. Raises VezError if the broker rejects the subscription for good."""
        backoff = Backoff()
        remind_at = 0.0
        while not self._is_over():
            with self._lock:
                stream = self._stream = self._nodes.subscribe(self._requests(self._stream_number))
            stream.headers()
            while response := stream.receive():
                remind_at = 0
                with self._lock:
                    self._receive(response)
            error = stream.error()
            with self._lock:
                self._leave_stream()
            if self._is_over():
                return
            if error.code in _FINAL:
                raise error
            delay = backoff.next()
            if error.code != grpc.StatusCode.NOT_FOUND:
                self._nodes.leave(stream.node)
                if backoff.has_peaked:
                    _LOG.warning("Queue %s: cannot receive messages, trying again: %s", self._queue, error)
            elif remind_at <= time.monotonic():
                remind_at = time.monotonic() + _REMIND_SECONDS
                _LOG.warning(
                    "Queue %s does not exist. The worker starts when it appears: vez queue create %s",
                    self._queue,
                    self._queue,
                )
            time.sleep(delay)

    def _leave_stream(self) -> None:
        """Lets the next stream begin with what the broker must know to keep the messages of this consumer."""
        if self._stream:
            self._stream.cancel()
        self._stream = None
        self._stream_number += 1
        self._news.notify_all()
        self._credit = 0
        self._settled = self._unconfirmed()
        self._failed = []
        self._unanswered.clear()
        for each in self._busy():
            each.extend_at = 0
            self._started = each

    def _end(self, failure: Exception | None) -> None:
        for _ in range(self._concurrency):
            self._jobs.put(None)
        _process.stop_consumers.discard(self._stop_at_exit)
        _process.await_consumers.discard(self._join)
        if failure:
            self._ended.set_exception(failure)
        else:
            self._ended.set_result(None)


def _job(delivery: service_pb2.Delivery) -> Job:
    message = delivery.message
    return Job(
        id=message.id,
        queue=message.metadata.queue_id,
        payload=message.payload,
        headers=dict(message.headers),
        attempts=message.metadata.attempt_count,
        fairness_key=message.metadata.fairness_key,
        enqueued_at=message.timestamps.enqueued_at.ToDatetime(timezone.utc),
        used={},
    )
