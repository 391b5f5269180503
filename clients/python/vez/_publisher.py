"""Publishes messages, several per request."""

from __future__ import annotations

import logging
import math
import threading
import time
import uuid
from collections import OrderedDict
from collections.abc import Sequence
from concurrent.futures import Future
from itertools import islice
from queue import SimpleQueue
from typing import Callable, NamedTuple
from weakref import WeakValueDictionary

from . import _errors, _process
from ._backoff import Backoff
from ._errors import BACKLOG_FULL, OUTCOME_UNKNOWN, VezError
from ._message import Published, PublishStatus
from ._nodes import Nodes
from ._proto import service_pb2
from ._stream import FATAL_CODES, Stream

_LOG = logging.getLogger("vez")

# Small enough that the broker can process a batch while the next one is collected.
_BATCH_MESSAGES = 512
_BATCH_BYTES = 256 * 1024

# Memory for unanswered messages. Each counts with 2 KiB more than its size.
_UNANSWERED_BYTES = 32 * 1024 * 1024
_MESSAGE_BYTES = 2 * 1024

# After this time without messages for a queue, its stream and its thread end.
_IDLE_SECONDS = 10

# How often the publisher looks for messages whose timeout has expired.
_EXPIRE_SECONDS = 0.05

# The broker remembers a retry key for at most this time.
_RETRY_WINDOW_SECONDS_MAX = 3_600

# If the broker keeps rejecting a message for this time, the client logs why, and again after the interval.
_STALL_SECONDS = 1
_STALL_INTERVAL_SECONDS = 10

_STATUSES: dict[int, PublishStatus] = {
    service_pb2.PUBLISH_STATUS_CREATED: "created",
    service_pb2.PUBLISH_STATUS_DUPLICATE: "duplicate",
    service_pb2.PUBLISH_STATUS_SKIPPED: "skipped",
    service_pb2.PUBLISH_STATUS_REPLACED: "replaced",
}


class PublishFuture(Future[Published]):
    """The future of a message. It logs a failure that nobody has retrieved when it is discarded or the process ends."""

    _failed: WeakValueDictionary[int, PublishFuture] = WeakValueDictionary()

    def __init__(self, queue: str) -> None:
        self._queue = queue
        self._unretrieved: BaseException | None = None
        self._sent_in: tuple[_FirstAttempt, int] | None = None  # For a failed message: its retry key and position.
        super().__init__()

    def cancel(self) -> bool:
        return False  # The message may be on its way.

    def set_exception(self, exception: BaseException | None) -> None:
        self._unretrieved = exception
        self._failed[id(self)] = self
        super().set_exception(exception)

    def result(self, timeout: float | None = None) -> Published:
        self.exception(timeout)
        return super().result()

    def exception(self, timeout: float | None = None) -> BaseException | None:
        error = super().exception(timeout)
        self._unretrieved = None
        return error

    def _report(self) -> None:
        error, self._unretrieved = self._unretrieved, None
        if error:
            _LOG.warning(
                "Queue %s: send() failed, so a message may be lost: %s. Check the future that send() returns.",
                self._queue,
                error,
            )

    __del__ = _report

    @classmethod
    def report_all(cls) -> None:
        for reference in cls._failed.valuerefs():
            if outcome := reference():
                outcome._report()


_process.report_failures.add(PublishFuture.report_all)


class _FirstAttempt(NamedTuple):
    """The request in which a message was first sent."""

    key: str
    ends_at: float  # When its retry key expires, by the wall clock, which also advances while the machine is suspended.


class _Outgoing:
    """A message awaiting confirmation."""

    __slots__ = ("deadline", "first", "is_in_flight", "is_unknown", "message", "outcome", "position", "size")

    def __init__(self, queue: str, message: service_pb2.NewMessage, deadline: float) -> None:
        self.message = message
        self.size: int = message.ByteSize()
        self.deadline = deadline
        self.outcome = PublishFuture(queue)
        self.is_in_flight = False  # Whether it was written to a stream, and waits for the response.
        self.is_unknown = False  # Whether an earlier attempt may have been accepted.
        self.first: _FirstAttempt | None = None
        self.position = 0  # Its index in the first attempt.

    def resume(self, earlier: PublishFuture | None, needed_until: float) -> None:
        """Keeps the retry key of an earlier call, whose unanswered attempt may still reach the broker."""
        if earlier and earlier._sent_in and earlier._sent_in[0].ends_at > needed_until:
            self.first, self.position = earlier._sent_in

    def may_follow(self, previous: _Outgoing) -> bool:
        """A request has one retry key and ascending positions. Batches that shared a key can resume in any order."""
        return self.first is previous.first and (self.first is None or self.position > previous.position)

    def published(self, queue: str, result: service_pb2.PublishResult) -> Published:
        status, tenant = _STATUSES[result.status], self.message.tenant
        return Published(result.message_id, status, queue, tenant, result.unique_key, result.has_handle)


class Publisher:
    """Sends messages to any number of queues."""

    def __init__(self, nodes: Nodes, timeout: float, is_idempotent: bool) -> None:
        self.nodes = nodes
        self.timeout = timeout
        self.is_idempotent = is_idempotent
        self._thread = threading.local()
        self.lock = threading.RLock()  # Reentrant, because a signal handler may call the client.
        self._progress = threading.Condition(self.lock)
        # All fields below are guarded by the lock.
        self.senders: dict[str, _QueueSender] = {}
        self.is_closed = False
        self._is_expiring = False
        self._next_stall_warning = time.monotonic()
        self._unanswered: set[_Outgoing] = set()
        self._unanswered_bytes = 0

    @property
    def is_in_callback(self) -> bool:
        """Whether a future's callback is calling. It must not wait for answers, because its thread delivers them."""
        return hasattr(self._thread, "is_own")

    def check_may_wait(self) -> None:
        """Raises RuntimeError if waiting for an answer would hang."""
        _process.reject_fork()
        if self.is_in_callback:
            raise RuntimeError("A future's callback cannot wait for messages, because it would deadlock. Use send().")

    def send(
        self,
        queue: str,
        messages: list[service_pb2.NewMessage],
        *,
        may_block: bool = True,
        earlier: Sequence[PublishFuture | None] = (),
    ) -> list[PublishFuture]:
        """Hands messages to the sender of their queue, and then waits while too many are unanswered.

        If messages are sent again, `earlier` has the last outcome of each.
        """
        _process.prepare_grpc()
        with self.lock:
            if self.is_closed:
                raise RuntimeError("The client is closed")
            if not self._is_expiring:
                self._start("vez-timeouts", self._expire)
                self._is_expiring = True
                _process.flush_publishers.add(self.flush)
            sender = self.senders.get(queue)
            if sender is None:
                sender = _QueueSender(self, queue)
                self._start(f"vez-publish-{queue}", sender.run)
                self.senders[queue] = sender
            deadline = time.monotonic() + self.timeout
            added = [_Outgoing(queue, each, deadline) for each in messages]
            for each, outcome in zip(added, earlier):
                each.resume(outcome, time.time() + min(self.timeout, _RETRY_WINDOW_SECONDS_MAX) / 2)
            sender.arrival.notify()
            for each in added:
                sender.messages[each] = None
                self._unanswered.add(each)
                self._unanswered_bytes += each.size + _MESSAGE_BYTES
            if may_block and added and self._unanswered_bytes > _UNANSWERED_BYTES and not self.is_in_callback:
                self._progress.wait_for(
                    lambda: self._unanswered_bytes <= _UNANSWERED_BYTES or added[-1] not in self._unanswered
                )
        return [each.outcome for each in added]

    def send_all(self, messages: list[tuple[str, service_pb2.NewMessage]], *, may_block: bool) -> list[PublishFuture]:
        """Like `send`, for messages to any queues. Returns the outcomes in the order of the messages."""
        by_queue: dict[str, list[service_pb2.NewMessage]] = {}
        for queue, message in messages:
            by_queue.setdefault(queue, []).append(message)
        outcomes = {queue: iter(self.send(queue, own, may_block=may_block)) for queue, own in by_queue.items()}
        return [next(outcomes[queue]) for queue, _ in messages]

    def answer(self, answers: list[tuple[_Outgoing, Published | VezError]]) -> None:
        """Completes the futures of messages that have left their sender. Runs their callbacks, so hold no lock."""
        for outgoing, result in answers:
            if outgoing.first and isinstance(result, VezError):
                outgoing.outcome._sent_in = outgoing.first, outgoing.position
            try:
                if isinstance(result, Published):
                    outgoing.outcome.set_result(result)
                elif outgoing.is_unknown and result.reason != OUTCOME_UNKNOWN:
                    outgoing.outcome.set_exception(_unknown(str(result)))
                else:
                    outgoing.outcome.set_exception(result)
            except BaseException:  # A future catches only Exception, and SystemExit would end this thread.
                _LOG.exception("A callback on a future returned by send() raised an exception")
        with self.lock:
            for outgoing, _ in answers:
                self._unanswered.discard(outgoing)
                self._unanswered_bytes -= outgoing.size + _MESSAGE_BYTES
            self._progress.notify_all()

    def warn_of_stall(self, queue: str, error: VezError) -> None:
        with self.lock:
            if time.monotonic() < self._next_stall_warning:
                return
            self._next_stall_warning = time.monotonic() + _STALL_INTERVAL_SECONDS
        _LOG.warning("Queue %s: publishing is stalled, retrying: %s", queue, error)

    def flush(self) -> None:
        """Waits for the messages that were sent so far, but not for those that other threads send meanwhile."""
        with self.lock:
            for each in list(self._unanswered):
                while each in self._unanswered:
                    self._progress.wait()

    def close(self) -> None:
        """Rejects further messages. `flush` waits for the others."""
        with self.lock:
            self.is_closed = True
            for each in self.senders.values():
                each.arrival.notify()

    def _start(self, name: str, work: Callable[[], None]) -> None:
        def run() -> None:
            self._thread.is_own = True
            work()

        threading.Thread(target=run, name=name, daemon=True).start()

    def _expire(self) -> None:
        """Fails messages when their timeout expires, whatever their sender is waiting for."""
        while True:
            time.sleep(_EXPIRE_SECONDS)
            with self.lock:
                if not self._unanswered:
                    self._is_expiring = False
                    _process.flush_publishers.discard(self.flush)
                    return
                overdue = [each for sender in self.senders.values() for each in sender.take_overdue()]
            self.answer(overdue)


class _QueueSender:
    """Sends the messages of one queue, with a dedicated stream and thread.

    Only one batch is in flight at a time. So the messages keep their order, even if some must be sent again. Those that
    arrive meanwhile go out together.
    """

    def __init__(self, publisher: Publisher, queue: str) -> None:
        # Guarded by the lock of the publisher. Whoever removes a message must answer it.
        self.messages: OrderedDict[_Outgoing, None] = OrderedDict()
        self.arrival = threading.Condition(publisher.lock)
        self._publisher = publisher
        self._queue = queue
        self._requests: SimpleQueue[service_pb2.PublishRequest | None] = _process.new_queue()
        self._stream: Stream[service_pb2.PublishResponse] | None = None
        self._last_error: VezError | None = None  # Why the last attempt must be repeated.
        self._backoff = Backoff()

    def run(self) -> None:
        while self._await_messages():
            try:
                self._attempt()
            except VezError as error:
                self._fail_all(error)
            except Exception as error:  # For example, gRPC cannot start a thread.
                self._fail_all(VezError("INTERNAL", f"the client failed: {error!r}"))
            if self._last_error:
                self._pause(self._last_error)
        self._close_stream()

    def _pause(self, error: VezError) -> None:
        delay = min(self._backoff.after(error), self._publisher.timeout)
        with self._publisher.lock:
            oldest = next(iter(self.messages), None)
        if oldest and error.reason:
            waited = time.monotonic() - (oldest.deadline - self._publisher.timeout)
            if waited + delay >= _STALL_SECONDS:
                self._publisher.warn_of_stall(self._queue, error)
        time.sleep(delay)

    def take_overdue(self) -> list[tuple[_Outgoing, Published | VezError]]:
        """Removes the messages whose timeout has expired. Requires the lock."""
        overdue: list[tuple[_Outgoing, Published | VezError]] = []
        now = time.monotonic()
        while (first := next(iter(self.messages), None)) and first.deadline <= now:
            del self.messages[first]
            first.is_unknown |= first.is_in_flight
            why = self._last_error or "the broker is not responding"
            text = f"not confirmed within {self._publisher.timeout:g} s: {why}"
            overdue.append((first, VezError("DEADLINE_EXCEEDED", text)))
        if self._stream and overdue and overdue[0][0].is_in_flight and not (first and first.is_in_flight):
            self._stream.cancel()  # Nobody waits for its response, and later messages need a node that answers.
        return overdue

    def _await_messages(self) -> bool:
        """Returns False if there are no messages for a while. The sender is then over."""
        with self._publisher.lock:
            self.arrival.wait_for(lambda: self.messages or self._publisher.is_closed, _IDLE_SECONDS)
            if not self.messages:
                del self._publisher.senders[self._queue]
            return bool(self.messages)

    def _attempt(self) -> None:
        """Sends one batch. Raises VezError if no stream can be opened."""
        nodes = self._publisher.nodes
        if self._stream is None or self._stream.has_ended:  # An idle connection may have been reset.
            self._close_stream()
            self._stream = nodes.publish(iter(self._requests.get, None))
        stream = self._stream
        batch = self._next_batch(min(_BATCH_BYTES, stream.message_bytes_max))
        if batch:
            self._finish(batch, self._exchange(stream, batch))
        if self._last_error and self._last_error.reason in ("NOT_LEADER", "DRAINING", "WRONG_GROUP"):
            nodes.fail_over(stream.node)
            self._close_stream()

    def _next_batch(self, bytes_max: int) -> list[_Outgoing]:
        """Returns the oldest messages. One that exceeds the size is in a batch of its own."""
        batch: list[_Outgoing] = []
        size = 0
        with self._publisher.lock:
            for each in islice(self.messages, _BATCH_MESSAGES):
                size += each.size
                if batch and (size > bytes_max or not each.may_follow(batch[-1])):
                    break
                each.is_in_flight = True
                batch.append(each)
        return batch

    def _exchange(
        self, stream: Stream[service_pb2.PublishResponse], batch: list[_Outgoing]
    ) -> list[Published | VezError]:
        """Returns the result of each message."""
        if batch[0].size > stream.message_bytes_max:  # The broker could not read it, and would end the stream.
            return [_too_large(batch[0].size, stream.message_bytes_max)]
        if batch[0].first and time.time() > batch[0].first.ends_at and any(each.is_unknown for each in batch):
            # The broker may have forgotten the key.
            return [VezError("DEADLINE_EXCEEDED", "too late for a safe retry")] * len(batch)
        retry = self._retry_key(batch) if self._publisher.is_idempotent else None
        messages = [each.message for each in batch]
        self._requests.put(service_pb2.PublishRequest(queue=self._queue, messages=messages, retry=retry))
        response = stream.receive()
        if response is None:
            error = stream.error()
            self._publisher.nodes.fail_over(stream.node)
            is_certain = error.code in FATAL_CODES or (error.reason and error.is_retryable)
            return [error if is_certain else _unknown(str(error))] * len(batch)
        if response.HasField("failure"):
            return [_errors.of_failure(response.failure)] * len(batch)
        results = response.results
        if len(results) != len(batch) or not all(
            (each.message_id and each.status in _STATUSES) or each.HasField("failure") for each in results
        ):
            stream.cancel()
            self._publisher.nodes.fail_over(stream.node)
            return [_unknown(str(_errors.invalid_response("missing or unknown results")))] * len(batch)
        return [
            _errors.of_failure(each.failure) if each.HasField("failure") else outgoing.published(self._queue, each)
            for outgoing, each in zip(batch, results)
        ]

    def _retry_key(self, batch: list[_Outgoing]) -> service_pb2.RetryKey:
        """Returns the retry key of a batch. Gives new messages their first attempt."""
        window = min(self._publisher.timeout, _RETRY_WINDOW_SECONDS_MAX)
        first = batch[0].first
        positions = [each.position for each in batch] if first else []
        if first is None:
            first = _FirstAttempt(str(uuid.uuid4()), time.time() + window)
            for position, each in enumerate(batch):
                each.first, each.position = first, position
        return service_pb2.RetryKey(key=first.key, window_ms=math.ceil(window * 1_000), positions=positions)

    def _fail_all(self, error: VezError) -> None:
        with self._publisher.lock:
            waiting = list(self.messages)
        self._finish(waiting, [error] * len(waiting))

    def _finish(self, batch: list[_Outgoing], results: list[Published | VezError]) -> None:
        """Answers the messages that need not be sent again."""
        answers = []
        with self._publisher.lock:
            self._last_error = None
            for each, result in zip(batch, results):
                each.is_in_flight = False
                if each not in self.messages:  # Its timeout has expired.
                    continue
                if isinstance(result, VezError) and _may_repeat(each, result):
                    self._last_error = result
                else:
                    del self.messages[each]
                    answers.append((each, result))
            answers += self._take_held_back(answers)
        self._publisher.answer(answers)

    def _take_held_back(
        self, answers: list[tuple[_Outgoing, Published | VezError]]
    ) -> list[tuple[_Outgoing, Published | VezError]]:
        """Removes the members that would overtake one that has met a full backlog. Their batch sends all again."""
        full = {}
        for each, result in answers:
            if isinstance(result, VezError) and result.reason == BACKLOG_FULL and each.message.HasField("batch"):
                each.is_unknown = False  # The broker would have recognized the retry key of an accepted member.
                full[each.message.batch.message_id] = result
        later = [each for each in self.messages if each.message.batch.message_id in full] if full else []
        for each in later:
            del self.messages[each]
        return [(each, full[each.message.batch.message_id]) for each in later]

    def _close_stream(self) -> None:
        self._requests.put(None)  # Also ends the thread in which gRPC waits for requests.
        self._requests = _process.new_queue()
        self._stream = None


def _may_repeat(outgoing: _Outgoing, error: VezError) -> bool:
    """Whether sending a message again may help, and creates no duplicate."""
    if error.reason == OUTCOME_UNKNOWN:
        outgoing.is_unknown = True
        return bool(outgoing.first or outgoing.message.idempotency_key)
    return error.is_retryable


def _too_large(size: int, size_max: int) -> VezError:
    return VezError(
        "INVALID_ARGUMENT",
        f"The message must be at most {size_max} bytes including headers, but is {size} (server.max_message_bytes)",
        "INVALID_ARGUMENT",
    )


def _unknown(why: str) -> VezError:
    return VezError(
        "UNAVAILABLE",
        f"outcome unknown; the request may have been executed: {why}",
        OUTCOME_UNKNOWN,
    )
