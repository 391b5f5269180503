"""The entry point."""

from __future__ import annotations

import logging
import math
import os
import signal
import threading
import time
from collections.abc import Iterable, Iterator, Mapping, Sequence
from concurrent.futures import Future
from contextlib import contextmanager
from datetime import timedelta
from functools import partial
from typing import TYPE_CHECKING, Any, Callable, Literal, NoReturn, Union, cast, overload

from . import (
    _arguments,
    _errors,
    _handler,
    _job_router,
    _message,
    _middleware,
    _outcomes,
    _process,
    _settings,
    _telemetry,
)
from ._admin import Admin
from ._batch import AsyncBatch, Batch
from ._consumer import Consumer, Shell
from ._endpoints import Endpoints, File
from ._errors import VezError
from ._handler import Handler
from ._message import ABSENT, BATCH_TIMEOUT, NAME_BYTES_MAX, Headers, Message, MessageOptions, Published
from ._middleware import Middleware
from ._nodes import Nodes
from ._outcomes import OutcomeHook
from ._proto import admin_pb2, service_pb2, settings_pb2
from ._publisher import Publisher
from ._runners import Runner, Threads
from ._schedules import HeldSchedules
from ._settings import LimitSettings, QueueSettings, TenantSettings
from ._status import FINAL, Status, name_of, status_of

if TYPE_CHECKING:
    from typing_extensions import Unpack

CancelResult = Literal["CANCELLED", "RUNNING", "NOT_FOUND", "DEAD"]
Handle = Union[Published, Batch, AsyncBatch]

_LOG = logging.getLogger("vez")

_CONCURRENCY_MAX = 1_000

# The broker waits at most this long for a job to end.
WAIT_SECONDS_MAX = 20

# Keeps a lookup from spinning if the broker does not wait.
_LOOKUP_PAUSE_SECONDS = 0.02

# How often run() checks whether it should return.
RUN_SECONDS = 0.1


class Client:
    """A client of a broker or cluster. Thread-safe: create one client and share it.

    It connects lazily to one of the nodes, and fails over to another if that node goes down. A process may
    fork after it has created a client. If it forks after the first call, all calls in the child raise RuntimeError.

    All methods raise TypeError or ValueError for an invalid argument, and then have no effect. They raise VezError if
    the broker rejects a call or does not answer in time. Durations are seconds or a ``timedelta``.

    Args:
        address: such as ``http://localhost:5555``, or ``https://node1:5555,node2:5555`` for some or all nodes of a
            cluster; by default the environment variable ``VEZ_ADDR``, or ``http://localhost:5555``.
        api_key: by default the environment variable ``VEZ_API_KEY``.
        tls_ca: file with the CA certificates to trust, in PEM format; by default the environment variable
            ``VEZ_TLS_CA_CERT``, else ``SSL_CERT_FILE``, else gRPC's root certificates. An ``http://`` address
            ignores the variables.
        tls_cert: file with a client certificate, for brokers that require one.
        tls_key: file with its private key.
        timeout: how long a call may take, including connecting and retries.
        shutdown_timeout: how long running jobs may continue after their consumer was stopped, before they get the
            stop signal.
        idempotent: whether the client uses safe retries. It then sends a message again if the outcome is unknown, for
            at most an hour, and the broker accepts the message only once.
        worker_name: the name that operators see, at most 128 bytes; by default ``host:pid``.
        middleware: functions ``(job, next)`` that run around each handler, the first outermost. ``next()`` returns the
            handler's result or raises its error. A middleware must call it once, or raise an error such as a `Verdict`.
            It cannot change the result or suppress a failure.
        on_outcome: a function ``(job, outcome)`` that is called once for each attempt, when the broker has decided its
            `Outcome`. It runs in the job's context, but in another thread. Its errors are only logged.
        headers: a function that returns headers for all messages except schedules, such as a request ID. It runs in
            the caller's context. None values are omitted, and the message's own headers take precedence.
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
        middleware: Sequence[Middleware] = (),
        on_outcome: OutcomeHook | None = None,
        headers: Headers | None = None,
    ) -> None:
        if headers is not None and (not callable(headers) or _handler.is_coroutine_function(headers)):
            raise _arguments.wrong_type("headers", "a synchronous function that returns a dict", headers)
        self._headers = headers
        self._middleware = _middleware.validate(middleware, is_async=False)
        self._on_outcome = _outcomes.validate(on_outcome, may_be_async=False)
        self._worker_name = _arguments.text("worker_name", worker_name, bytes_max=NAME_BYTES_MAX)
        self._timeout = _arguments.seconds("timeout", timeout, least=0.001)
        self._shutdown_timeout = _arguments.seconds("shutdown_timeout", shutdown_timeout)
        self._is_idempotent = _arguments.boolean("idempotent", idempotent)
        self._endpoints = Endpoints(address, api_key, tls_ca, tls_cert, tls_key)
        self._own_publisher = self._new_publisher()
        self._lock = threading.RLock()  # Reentrant, because a signal handler may call close().
        self._is_green = _process.is_green()
        self._consumers: list[Shell] = []
        self._schedules = HeldSchedules(self._call)
        self._is_closing = False

    def _new_publisher(self) -> Publisher:
        return Publisher(Nodes(self._endpoints), self._timeout, self._is_idempotent)

    @property
    def _publisher(self) -> Publisher:
        """Is replaced once gevent has patched the process, because all locks must know greenlets."""
        if not self._is_green and _process.is_green():  # As with gunicorn --preload -k gevent.
            self._is_green, self._lock = True, threading.RLock()
            self._own_publisher = self._new_publisher()
        return self._own_publisher

    def declare_queue(self, queue: str, **settings: Unpack[QueueSettings]) -> None:
        """Creates a queue and its dead-letter queue if they are missing, and declares the queue's `QueueSettings`.

        Any number of processes may call it at each start. It requires admin permission for the queue.

        A declaration replaces the previous one, so a setting that it omits returns to its default. A call without
        settings only creates the queue: use it in services that do not own the queue. An operator's overrides take
        precedence, and are logged. If a value is out of range, nothing changes (reason ``INVALID_ARGUMENT``).

        To remove the last setting, declare it with its default value.
        """
        target = settings_pb2.Target(queue=_arguments.queue_name(queue))
        encoded = _settings.encode(QueueSettings, settings)
        self._declare(
            f"Queue {queue}", target, encoded if any(each is not None for each in settings.values()) else None
        )

    def declare_tenant(self, queue: str, tenant: str, **settings: Unpack[TenantSettings]) -> None:
        """Declares the `TenantSettings` of one tenant of a queue, as `declare_queue` does for the queue.

        Tenants need no declaration unless they differ from the others. A call without settings removes it.
        """
        target = settings_pb2.Target(queue=_arguments.queue_name(queue), tenant=_required("tenant", tenant))
        self._declare(f"Queue {queue}, tenant {tenant}", target, _settings.encode(TenantSettings, settings))

    def declare_limit(self, name: str, **settings: Unpack[LimitSettings]) -> None:
        """Declares the `LimitSettings` of a shared limit (``llm:tokens``), or of each with a prefix (``customer:*``).

        A call without settings removes the declaration. It requires admin permission for all queues.
        """
        target = settings_pb2.Target(limit=_required("name", name))
        self._declare(f"Shared limit {name}", target, _settings.encode(LimitSettings, settings))

    def declare_schedules(self, queue: str, schedules: Iterable[Message], *, force: bool = False) -> None:
        """Declares the schedules of an existing queue as a set: up to 1,000 messages with ``cron`` or ``every``.

        Schedules of the previous declaration end unless they are in this one. Those from `publish` are not affected,
        and neither `publish` nor `cancel` can change declared ones. It requires admin permission for the queue.

        The client holds the declaration until it is closed or declares the queue again. The newest declaration that a
        live process holds applies, so an old release that restarts only logs a warning. With `force`, which is for
        deployment scripts, the declaration applies in any case, and is not held.
        """
        queue = _arguments.queue_name(queue)
        request = admin_pb2.DeclareSchedulesRequest(queue=queue, force=_arguments.boolean("force", force))
        for index, (own_queue, message) in enumerate(encode_all(schedules)):
            if own_queue != queue or not message.HasField("repeat"):
                raise ValueError(f"schedules[{index}] must be a message for queue {queue} with cron or every")
            request.schedules.append(message)
        self._schedules.declare(request)

    @overload
    def publish(self, message: Message, /) -> Published: ...

    @overload
    def publish(self, queue: str, /, payload: object, **options: Unpack[MessageOptions]) -> Published: ...

    def publish(
        self, first: Message | str, /, payload: object = ABSENT, **options: Unpack[MessageOptions]
    ) -> Published:
        """Publishes a `Message`, and waits until it is durable.

        With ``handle=True``, ``keep`` or a unique key, the result is a handle for `lookup` and `cancel`.

        ``publish(queue, payload, **options)`` is short for ``publish(Message(queue, payload, **options))``.

        Raises VezError if the message was not accepted, or if its outcome is unknown (reason ``OUTCOME_UNKNOWN``). If
        its unique key is held, the error is a `UniqueKeyConflict`.
        """
        self._publisher.check_may_wait()
        return self._send([_message.encode_single(first, payload, options)])[0].result()

    def publish_all(self, messages: Iterable[Message]) -> list[Published]:
        """Publishes messages to any queues, and waits until all are durable, within one timeout.

        Reads all messages first. So nothing is published if one fails the client's checks, or if the iterable raises.

        Raises the VezError of the first message that was not accepted. The others may have been accepted. To learn the
        outcome of each, or to publish more messages than fit into memory, use `send`.
        """
        self._publisher.check_may_wait()
        # Blocking would start a new timeout for each queue.
        outcomes = self._send(encode_all(messages), may_block=False)
        for each in outcomes:
            each.exception()
        return [each.result() for each in outcomes]

    def send(self, message: Message) -> Future[Published]:
        """Publishes a message without waiting for the answer, for streams of messages.

        Messages go out in batches, and those of a queue in the order of the calls. Blocks while 32 MiB are unanswered.
        A program that ends normally waits for the answers first.

        The client sends a message again if it was certainly not accepted and a retry can help: while a cluster elects a
        leader, a broker restarts, or a limit is reached. It also does so if the outcome is unknown, for example because
        a connection breaks, and the broker accepts the message only once (see `idempotent`).

        Returns a future for the result, or for a VezError, which is logged if nobody retrieves it. Callbacks of the
        future run in a thread of the client, and must not block.
        """
        return self._send([_message.encode(message)])[0]

    def _send(
        self, messages: list[tuple[str, service_pb2.NewMessage]], *, may_block: bool = True
    ) -> Sequence[Future[Published]]:
        for _, message in messages:
            _message.add_headers(message, self._headers)
        return _telemetry.trace_send(messages, partial(self._publisher.send_all, messages, may_block=may_block))

    def outbox_row(self, message: Message) -> dict[str, Any]:
        """Like `Message.outbox_row`, but adds this client's `headers`. It does not connect."""
        queue, encoded = _message.encode(message)
        _message.add_headers(encoded, self._headers)
        return _message.outbox_row(queue, encoded)

    def batch(self, follow_up: Message, *, timeout: float | timedelta = BATCH_TIMEOUT) -> Batch:
        """Returns a batch of jobs for a ``with`` block.

        The block publishes the members, which start at once. Its end waits until all are durable, and closes the batch.
        The follow-up is delivered when all members have ended, and has their ``job.counts``. If the open batch gets no
        new member for `timeout` (at least a second), its members are cancelled, and the follow-up is a dead letter.

        If the block raises an exception, or a member is not accepted, the batch is cancelled, and the error is raised.
        Members that have not started are dropped. A member that meets a full backlog waits up to the client's timeout.
        If the batch times out, or is cancelled or purged, the block raises VezError (reason ``BATCH_CLOSED``).
        """
        return Batch(self._publisher, self._send, self._headers, follow_up, timeout)

    def lookup(
        self,
        target: Handle | str,
        /,
        unique_key: str = "",
        *,
        id: str = "",
        tenant: str = "",
        wait: float | timedelta = 0,
    ) -> Status:
        """Returns the state of a job. Takes a handle, or a queue and tenant with either an `id` or a `unique_key`.

        A handle or an ID means one job, and a key means the newest job that has it. Waits up to `wait` for the job to
        end, and then returns its state, whatever it is. The outcome and the result of a job are only known if its
        message has ``keep``. Raises ValueError for a `Published` that is not a handle.
        """
        queue, unique_key, id, tenant = _locate(target, unique_key, id, tenant)
        request = service_pb2.LookupRequest(queue=queue, unique_key=unique_key, message_id=id, tenant=tenant)
        left = _arguments.seconds("wait", wait)
        deadline = time.monotonic() + left
        while True:
            request.wait_ms = math.ceil(1000 * min(left, WAIT_SECONDS_MAX))
            response = self._call("VezService/Lookup", request, service_pb2.LookupResponse, wait=request.wait_ms / 1000)
            status, left = status_of(response), deadline - time.monotonic()
            if status.state in FINAL or left <= 0:
                return status
            time.sleep(_LOOKUP_PAUSE_SECONDS)
            left = max(0, deadline - time.monotonic())

    def cancel(self, target: Handle | str, /, unique_key: str = "", *, id: str = "", tenant: str = "") -> CancelResult:
        """Cancels a job, batch or schedule. The arguments are as for `lookup`, but a key covers all its jobs.

        Returns ``"CANCELLED"``, ``"NOT_FOUND"``, ``"DEAD"`` for a dead letter with ``keep``, or ``"RUNNING"`` if a
        worker has the message. Its handler then gets the stop signal at once, but may still finish. If an answer is
        lost, the client repeats the call, so ``"NOT_FOUND"`` does not prove that the job has run.
        """
        queue, unique_key, id, tenant = _locate(target, unique_key, id, tenant)
        request = service_pb2.CancelRequest(queue=queue, tenant=tenant)
        (request.message_ids if id else request.unique_keys).append(id or unique_key)
        results = self._call("VezService/Cancel", request, service_pb2.CancelResponse).results
        return cast(CancelResult, name_of(service_pb2.CancelResult, next(iter(results), 0), "CANCEL_RESULT_"))

    def cancel_all(self, queue: str, tenant: str) -> int:
        """Cancels all messages that a tenant has in a queue, and signals its running jobs to stop.

        Returns the number of removed messages, without running jobs. While the queue is being purged, it waits. It
        requires admin permission for the queue.

        If an answer is lost, the client repeats the call. The number is then too low, and messages that were published
        meanwhile are cancelled too. If the client's timeout expires, a cancellation that has begun continues.
        """
        request = service_pb2.CancelAllRequest(queue=_arguments.queue_name(queue), tenant=_required("tenant", tenant))
        response = self._call(
            "VezService/CancelAll",
            request,
            service_pb2.CancelAllResponse,
            lambda error: _errors.is_transient(error) or error.reason == "ALREADY_RUNNING",
        )
        return int(response.cancelled)

    @property
    def admin(self) -> Admin[Any]:
        """The calls that list, retry, redrive and stop jobs, with this client's API key, timeout and failover."""
        return Admin(self._call, lambda call: call())

    def flush(self) -> None:
        """Waits until every message that was sent before this call has succeeded or failed."""
        self._publisher.check_may_wait()
        self._publisher.flush()

    def consume(self, queue: str, handler: Handler, *, concurrency: int = 1) -> Consumer:
        """Calls a handler for each message of a queue, until the consumer is stopped. Returns at once.

        If the handler returns, the message is acked. If it raises an exception, this is a failed attempt: the broker
        delivers the message again later, and after 20 attempts moves it to the dead-letter queue ``QUEUE.dlq``. A
        `Verdict` changes this. A message stays leased as long as its handler runs.

        Each job starts with a copy of the caller's context variables. A handler that ignores its timeout or
        cancellation for 5 seconds is abandoned: its attempt fails, and a new thread takes its slot. It keeps running,
        and can overlap with the next attempt. Once `concurrency` handlers (at least four) hang, the consumer ends.

        Args:
            queue: name of the queue. If it does not exist, the consumer logs a warning and waits for it.
            handler: runs in a thread, and may block. If it returns futures of a thread pool, the job ends
                with them. If it returns an exception or unfinished work, such as a coroutine, a generator or a running
                thread, the attempt fails. If the message has ``keep``, any other value is stored as its result: at most
                64 KiB of JSON. A result that cannot be stored makes the message a dead letter. To handle several
                job types of this queue, pass a `route`.
            concurrency: number of handlers that run in parallel, 1 to 1,000. While jobs are short, the consumer also
                prefetches about 10 ms of work.
        """
        _handler.validate(handler, is_async=False)
        return self._consume(queue, handler, Threads, concurrency)

    def _consume(self, queue: str, handler: Handler, runner: Callable[[Handler], Runner], concurrency: int) -> Consumer:
        queue = _arguments.queue_name(queue)
        _job_router.check_queue(queue, handler)
        handler = _middleware.wrap(handler, self._middleware, self._headers)
        concurrency = _arguments.integer("concurrency", concurrency, 1, _CONCURRENCY_MAX)
        consumer = Shell(
            self._publisher.nodes,
            queue,
            runner(handler),
            self._on_outcome,
            concurrency,
            self._timeout,
            self._shutdown_timeout,
            self._worker_name,
        )
        _process.prepare_grpc()
        with self._lock:
            if self._is_closing:
                raise RuntimeError("The client is closed")
            self._consumers = [each for each in self._consumers if not each.ended.done() or _has_failed(each)]
            consumer.launch()
            self._consumers.append(consumer)
        return Consumer(consumer)

    def health(self) -> None:
        """A liveness check: raises VezError if this process should be restarted, but never because the broker is down.

        The reason is ``HANDLERS_HUNG`` if a consumer has too many abandoned handlers, ``WORKER_STALLED`` if it has been
        blocked for 30 seconds, or the broker's reason if that has rejected it. It returns at once. While all consumers
        of the process are healthy, they also touch the file in ``VEZ_HEARTBEAT_FILE`` every second.
        """
        for consumer in self._consumers:
            if error := consumer.health():
                raise error.with_traceback(None)

    def run(self) -> None:
        """Waits for SIGTERM or Ctrl-C, then finishes the running jobs and closes the client.

        Another Ctrl-C, more than half a second later, tells the running jobs to stop at once. Only the main thread
        receives signals: in another thread, end it with `close`. It also ends when all consumers have been stopped, and
        raises VezError if the broker rejects one of them, for example because the API key was revoked, or if too many
        of its handlers hang. The process should then exit, so that its supervisor restarts it.
        """
        with self._running():
            try:
                while self._should_run():
                    time.sleep(RUN_SECONDS)
            finally:
                self.close()

    def close(self) -> None:
        """Stops all consumers, waits for their running jobs and for what was sent, and closes the connections.

        Further calls are harmless. In a handler or in the callback of a future, it returns without waiting.
        """
        if _process.is_forked():
            return
        self._stop()
        self._schedules.close()
        if self._publisher.is_in_callback or self._is_in_handler:
            threading.Thread(target=self.close, name="vez-close", daemon=True).start()
            return
        try:
            for consumer in self._consumers:
                consumer.join()
                consumer.close()
        except KeyboardInterrupt:
            self._stop(timeout=0)
            raise
        self._publisher.close()
        self._publisher.flush()
        self._publisher.nodes.close()

    def __enter__(self) -> Client:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def __reduce__(self) -> NoReturn:
        raise TypeError(
            "A vez.Client cannot be pickled or copied. Create one in each process, such as at module level."
        )

    def _declare(self, subject: str, target: settings_pb2.Target, settings: settings_pb2.Settings | None) -> None:
        request = settings_pb2.DeclareRequest(target=target, settings=settings)
        hidden = ", ".join(self._call("VezAdmin/Declare", request, settings_pb2.SettingsView).hidden)
        if hidden and settings is not None:
            _LOG.warning("%s: an operator has overridden %s, so the declared value does not apply.", subject, hidden)

    def _call(
        self,
        method: str,
        request: Any,
        response: Any,
        should_repeat: Callable[[VezError], bool] = _errors.is_transient,
        wait: float = 0,
    ) -> Any:
        return self._publisher.nodes.call(method, request, response, self._timeout + wait, should_repeat)

    @property
    def _is_in_handler(self) -> bool:
        return any(each.is_in_handler for each in self._consumers)

    def _stop(self, timeout: float | None = None) -> None:
        with self._lock:
            self._is_closing = True
        for consumer in self._consumers:
            consumer.stop(timeout)

    def _should_run(self) -> bool:
        with self._lock:
            ended = [each for each in self._consumers if each.ended.done()]
            return not (self._is_closing or (ended and (ended == self._consumers or any(map(_has_failed, ended)))))

    @contextmanager
    def _running(self) -> Iterator[None]:
        """Lets signals stop the client during a block that closes it. Then raises the error of a failed consumer."""
        self._publisher.check_may_wait()
        if self._is_in_handler:
            raise RuntimeError("A handler cannot call run(), which waits for the handler")
        if not self._consumers and not self._is_closing:
            _LOG.warning("run() was called before consume(), so this worker has no queue to consume yet.")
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
                is_repeated = number == signal.SIGINT and time.monotonic() - first_at > _process.ECHO_SECONDS
                self._stop(timeout=0 if is_repeated else None)

        for number in before:
            signal.signal(number, on_signal)
        try:
            yield
        finally:
            for number, handler in before.items():
                signal.signal(number, handler)
        for consumer in self._consumers:
            consumer.ended.result()


def encode_all(messages: Iterable[Message]) -> list[tuple[str, service_pb2.NewMessage]]:
    if isinstance(messages, (str, bytes, bytearray, memoryview, Mapping)) or not isinstance(messages, Iterable):
        raise _arguments.wrong_type("messages", "an iterable of messages, such as a list", messages)
    return [_message.encode(each) for each in messages]


def _locate(target: Handle | str, unique_key: str, id: str, tenant: str) -> tuple[str, str, str, str]:
    """Returns the queue, the unique key, the ID and the tenant for a lookup or cancellation. Key or ID is empty."""
    if isinstance(target, (Batch, AsyncBatch)):
        target = target.published
    if isinstance(target, Published):
        if unique_key or id or tenant:
            raise TypeError("unique_key, id and tenant cannot be combined with a handle, which identifies its job")
        if not target.has_handle:
            raise ValueError(
                "This message has no handle, so it cannot be looked up or cancelled. Publish it with handle=True"
            )
        return target.queue, "" if target.id else target.unique_key, target.id, target.tenant
    if not isinstance(target, str):
        raise TypeError(
            f"queue must be a string or a handle, not {type(target).__name__}. For a stored handle, pass "
            "vez.Published(**fields), or its queue, id and tenant as separate arguments"
        )
    if unique_key == "" and id == "":
        raise ValueError("unique_key is missing. Pass the result of publish(), or a queue with a unique key or id=")
    if unique_key != "" and id != "":
        raise TypeError("unique_key and id cannot be combined. An ID means one job, and a key the jobs that have it")
    return (
        _arguments.queue_name(target),
        _arguments.text("unique_key", unique_key, bytes_max=NAME_BYTES_MAX),
        _arguments.text("id", id, bytes_max=NAME_BYTES_MAX),
        _arguments.text("tenant", tenant, bytes_max=NAME_BYTES_MAX),
    )


def _required(field: str, value: object) -> str:
    return _arguments.text(field, value, required=True)


def _has_failed(consumer: Shell) -> bool:
    return consumer.ended.exception() is not None
