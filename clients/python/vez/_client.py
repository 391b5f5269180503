"""The entry point."""

from __future__ import annotations

import math
import os
import signal
import threading
import time
from collections.abc import Iterable, Iterator, Mapping
from concurrent.futures import Future
from contextlib import contextmanager
from datetime import timedelta
from typing import NoReturn

from . import _arguments, _handler, _message, _process
from ._connection import Nodes
from ._consumer import Consumer
from ._endpoints import Endpoints, File
from ._handler import Handler
from ._message import Message, Published
from ._publisher import Publisher

# Each handler has a thread, and the settlements of all handlers must fit into one request.
_CONCURRENCY_MAX = 1_000

# How often run() checks whether it should return.
_RUN_SECONDS = 0.1

# A signal to a process group arrives twice within this time if the parent process also forwards it.
_ECHO_SECONDS = 0.5


class Client:
    """A client of a broker or cluster. Thread-safe: create one client and share it.

    It connects with the first call, to one of the nodes, and continues at another one if that node fails. A process may
    fork after it has created a client. If it forks after the first call, all calls in the child raise RuntimeError.

    All methods raise TypeError or ValueError for an invalid argument, and then have no effect. Durations are seconds or
    a ``timedelta``.

    Args:
        address: such as ``http://localhost:5555``, or ``https://node1:5555,node2:5555`` for some or all nodes of a
            cluster; by default the environment variable ``VEZ_ADDR``, or ``http://localhost:5555``.
        api_key: by default the environment variable ``VEZ_API_KEY``.
        tls_ca: file with the CA certificates to trust, in PEM format; by default the environment variable
            ``VEZ_TLS_CA_CERT``, or the authorities that gRPC trusts. An ``http://`` address ignores the variable.
        tls_cert: file with a client certificate, for brokers that require one.
        tls_key: file with its private key.
        timeout: how long a call that publishes or cancels may take, including connecting and retries.
        shutdown_timeout: how long running jobs may take to finish after their consumer was stopped.
        idempotent: whether the client gives every message an idempotency key. It can then send a message again if the
            outcome is unknown, and the broker accepts it only once. By default, the broker has room for the keys of
            1,666 messages per second.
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
        idempotent: bool = False,
    ) -> None:
        if not isinstance(idempotent, bool):
            raise _arguments.wrong_type("idempotent", "bool", idempotent)
        self._timeout = _arguments.seconds("timeout", timeout, least=0.001)
        self._shutdown_timeout = _arguments.seconds("shutdown_timeout", shutdown_timeout)
        self._nodes = Nodes(Endpoints(address, api_key, tls_ca, tls_cert, tls_key))
        self._publisher = Publisher(self._nodes, self._timeout, idempotent)
        self._lock = threading.RLock()  # Reentrant, because a signal handler may call close().
        self._consumers: list[Consumer] = []
        self._is_closing = False

    def publish(self, queue: str, message: Message | bytes | bytearray | memoryview) -> Published:
        """Publishes a message, and waits until it is durable.

        Raises VezError if the message was not accepted, or if its outcome is unknown (reason ``OUTCOME_UNKNOWN``).
        """
        return self.publish_all(queue, [message])[0]

    def publish_all(self, queue: str, messages: Iterable[Message | bytes | bytearray | memoryview]) -> list[Published]:
        """Publishes messages in batches, and waits until all are durable. The timeout applies to the whole call.

        Reads all messages first. So nothing is published if one of them is invalid, or if the iterable raises an error.

        Raises the VezError of the first message that was not accepted. The others may have been accepted. To learn the
        outcome of each, or to publish more messages than fit into memory, use `send`.
        """
        if isinstance(messages, (str, bytes, bytearray, memoryview, Mapping)) or not isinstance(messages, Iterable):
            raise _arguments.wrong_type("messages", "an iterable of messages, such as a list", messages)
        self._before_waiting()
        outcomes = self._publisher.send(_arguments.queue_name(queue), [_message.encode(each) for each in messages])
        for each in outcomes:
            each.exception()
        return [each.result() for each in outcomes]

    def send(self, queue: str, message: Message | bytes | bytearray | memoryview) -> Future[Published]:
        """Publishes a message without waiting for the answer, for streams of messages.

        Messages go out in batches, and those of a queue in the order of the calls. Blocks while 32 MiB are unanswered.
        A program that ends normally waits for the answers first.

        The client sends a message again if it was certainly not accepted and a retry can help: while a cluster elects a
        leader, a broker restarts, or a limit is reached. If the outcome is unknown, for example because a connection
        breaks, it does so only if the message has an idempotency key. Otherwise, the broker might store it twice.

        Returns a future for the result, or for a VezError, which is logged if nobody retrieves it. Callbacks of the
        future run in a thread of the client, and must not block.
        """
        return self._publisher.send(_arguments.queue_name(queue), [_message.encode(message)])[0]

    def cancel(self, queue: str, name: str) -> str:
        """Cancels the message with a name. It is never delivered again, also after a leader change.

        Returns ``"CANCELLED"``, ``"IN_FLIGHT"`` if a worker has the message and may finish it, or ``"NOT_FOUND"``.
        Raises VezError if this fails.
        """
        name = _arguments.text("name", name, bytes_max=_message.NAME_BYTES_MAX, required=True)
        _process.claim()
        return self._nodes.cancel(_arguments.queue_name(queue), name, self._timeout)

    def flush(self) -> None:
        """Waits until every message that was sent before this call has succeeded or failed."""
        self._before_waiting()
        self._publisher.flush()

    def consume(self, queue: str, handler: Handler, *, concurrency: int = 1) -> Consumer:
        """Calls a handler for each message of a queue, until the consumer is stopped. Returns at once.

        If the handler returns, the message is acked. If it raises an exception, this is a failed attempt: the broker
        delivers the message again later, and after 20 attempts moves it to the dead-letter queue ``QUEUE.dlq``. A
        message stays leased as long as its handler runs.

        Args:
            queue: name of the queue. If it does not exist, the consumer logs a warning and waits for it.
            handler: runs in a thread, and may block. If it returns futures of a thread or process pool, the job ends
                with them. If it returns an exception or unfinished work, such as a coroutine, a generator or a running
                thread, the attempt fails. Other results are ignored.
            concurrency: number of handlers that run in parallel, 1 to 1,000. If they take only a few milliseconds, use
                10 or more, because each fetches its next message after it has finished the last one.
        """
        queue = _arguments.queue_name(queue)
        _handler.validate(handler)
        concurrency = _arguments.integer("concurrency", concurrency, 1, _CONCURRENCY_MAX)
        _process.claim()
        consumer = Consumer(self._nodes, queue, handler, concurrency, self._shutdown_timeout)
        with self._lock:
            if self._is_closing:
                raise RuntimeError("The client is closed")
            consumer._start()
            self._consumers = [each for each in self._consumers if not each._ended.done() or _has_failed(each)]
            self._consumers.append(consumer)
        return consumer

    def run(self) -> None:
        """Waits for SIGTERM or Ctrl-C, then finishes the running jobs and closes the client.

        Another Ctrl-C, more than half a second later, abandons the running jobs at once. Only the main thread receives
        signals: in another thread, end it with `close`. It also ends when all consumers have been stopped, and raises
        VezError if the broker rejects one of them, for example because the API key was revoked.
        """
        self._before_waiting()
        if any(each._is_in_handler for each in self._consumers):
            raise RuntimeError("A handler cannot call run(), which waits for the handler")
        with self._stopping_on_signals():
            try:
                while not self._is_closing and not self._have_consumers_ended():
                    time.sleep(_RUN_SECONDS)
            finally:
                self.close()
        for consumer in self._consumers:
            consumer.wait()

    def close(self) -> None:
        """Stops all consumers, waits for their running jobs and for what was sent, and closes the connections.

        Further calls are harmless. In a handler or in the callback of a future, it returns without waiting.
        """
        if _process.is_forked():
            return
        self._stop()
        if self._publisher.is_in_callback or any(each._is_in_handler for each in self._consumers):
            threading.Thread(target=self.close, name="vez-close", daemon=True).start()
            return
        try:
            for consumer in self._consumers:
                consumer._join()
        except KeyboardInterrupt:
            self._stop(timeout=0)
            raise
        self._publisher.close()
        self._nodes.close()

    def __enter__(self) -> Client:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def __reduce__(self) -> NoReturn:
        raise TypeError(
            "A vez.Client cannot be pickled or copied. Create one in each process, such as at module level."
        )

    def _before_waiting(self) -> None:
        _process.reject_fork()
        if self._publisher.is_in_callback:
            raise RuntimeError("The callback of a future cannot wait for messages, because it blocks them. Use send().")

    def _stop(self, timeout: float | None = None) -> None:
        with self._lock:
            self._is_closing = True
        for consumer in self._consumers:
            consumer.stop(timeout)

    def _have_consumers_ended(self) -> bool:
        with self._lock:
            ended = [each for each in self._consumers if each._ended.done()]
            return bool(ended) and (ended == self._consumers or any(map(_has_failed, ended)))

    @contextmanager
    def _stopping_on_signals(self) -> Iterator[None]:
        is_main = threading.current_thread() is threading.main_thread()
        numbers = (signal.SIGTERM, signal.SIGINT) if is_main else ()
        before = {int(each): signal.getsignal(each) or signal.SIG_DFL for each in numbers}

        first_at = math.inf

        def on_signal(number: int, _: object) -> None:
            nonlocal first_at
            first_at = min(first_at, time.monotonic())
            if _process.is_forked():  # A child of a handler, for example in a process pool, reacts as usual.
                signal.signal(number, before[number])
                os.kill(os.getpid(), number)
            else:
                is_repeated = number == signal.SIGINT and time.monotonic() - first_at > _ECHO_SECONDS
                self._stop(timeout=0 if is_repeated else None)

        for number in before:
            signal.signal(number, on_signal)
        try:
            yield
        finally:
            for number, handler in before.items():
                signal.signal(number, handler)


def _has_failed(consumer: Consumer) -> bool:
    return consumer._ended.exception() is not None
