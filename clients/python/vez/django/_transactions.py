"""Publishing after a commit, and through the outbox."""

from __future__ import annotations

import logging
import time
from collections.abc import Sequence
from concurrent.futures import Future
from contextvars import copy_context
from dataclasses import dataclass
from datetime import timedelta
from functools import partial
from typing import Any, Callable, NamedTuple

from django import db
from django.core.exceptions import ImproperlyConfigured
from django.db.transaction import TransactionManagementError

from .. import _arguments
from .._client import CancelResult, Client, Handle
from .._errors import VezError
from .._message import Published, outbox_row
from .._proto import service_pb2
from .._status import Status

_LOG = logging.getLogger("vez")

# Waits for the broker's answer, and raises its error.
Wait = Callable[[], None]

_INSERT = """
    INSERT INTO vez_outbox (queue, tenant, type, payload, options)
    VALUES (%(queue)s, %(tenant)s, %(type)s, %(payload)s, %(options)s)
"""

# No index has the unique key, so the limits bound the cost of an unknown ID. Each branch matches a partial index.
_FIND = """
    SELECT rejection FROM (
        (SELECT queue, tenant, options, NULL AS rejection FROM vez_outbox
         WHERE queue = %(queue)s AND tenant = %(tenant)s AND (error IS NULL OR retry_at IS NOT NULL)
         ORDER BY id DESC LIMIT 10000)
        UNION ALL
        (SELECT queue, tenant, options, error FROM vez_outbox
         WHERE error IS NOT NULL AND retry_at IS NULL ORDER BY id DESC LIMIT 10000)
    ) AS newest
    WHERE queue = %(queue)s AND tenant = %(tenant)s AND position(%(key)s IN options) > 0
    ORDER BY rejection NULLS FIRST LIMIT 1
"""


# Without a limit, because a row that a cancellation misses would run. Each matches a partial index.
_WITH_KEY = """
    SELECT id, error FROM vez_outbox
    WHERE queue = %(queue)s AND tenant = %(tenant)s AND position(%(key)s IN options) > 0 AND {} ORDER BY id DESC LIMIT 1
"""
_WAITING = _WITH_KEY.format("(error IS NULL OR retry_at IS NOT NULL) AND id <= %(newest)s")
_REJECTED = _WITH_KEY.format("error IS NOT NULL AND retry_at IS NULL")

_POLL_SECONDS_MIN = 0.01
_POLL_SECONDS_MAX = 0.2


class Key(NamedTuple):
    """Identifies a task before the broker has given it an ID."""

    queue: str
    unique_key: str
    tenant: str


def open_transactions() -> list[Any]:
    """Returns this thread's connections that are in a transaction, for all databases."""
    return [each for each in db.connections.all(initialized_only=True) if _is_in_transaction(each)]


def _is_in_transaction(connection: Any) -> bool:
    """Ignores the transaction of a TestCase, which does not exist in production."""
    if connection.in_atomic_block:
        return not all(block._from_testcase for block in connection.atomic_blocks)
    return connection.connection is not None and not connection.autocommit


def close_old_connections() -> None:
    """Does what Django does around a request, except to the connections of a TestCase."""
    for connection in db.connections.all(initialized_only=True):
        if not any(block._from_testcase for block in connection.atomic_blocks):
            connection.queries_log.clear()
            connection.close_if_unusable_or_obsolete()


def after_commit(key: Key, send: Callable[[], Wait], on_success: Callable[[], object]) -> None:
    """Sends a message once all open transactions have committed.

    All messages of a transaction go out before the first answer is awaited.
    """
    connections = open_transactions()
    if manual := [each.alias for each in connections if not each.in_atomic_block]:
        raise TransactionManagementError(
            f"Cannot wait for the commit of database {manual[0]!r}, because its autocommit is off. Enqueue after the "
            "commit, with using(on_commit=False)"
        )
    uncommitted = {each.alias for each in connections}
    context = copy_context()  # Keeps the current span.

    def committed(alias: str, answers: _AwaitAnswers) -> None:
        uncommitted.discard(alias)
        if not uncommitted:
            answers.sent.append((context.run(send), on_success))

    for connection in connections:
        hooks = (hook for _, hook, _ in reversed(connection.run_on_commit) if isinstance(hook, _AwaitAnswers))
        previous = next(hooks, _AwaitAnswers([]))
        connection.on_commit(_Uncommitted(key, partial(committed, connection.alias, previous)))
        previous.is_last = False
        # Without savepoint IDs, the hook survives the rollback of an inner block.
        connection.run_on_commit.append((set(), _AwaitAnswers(previous.sent), False))


@dataclass
class _Uncommitted:
    """A commit hook that marks a task as waiting for the commit. A TestCase keeps the hooks that it has run."""

    key: Key | None
    action: Callable[[], object] = lambda: None

    def __call__(self) -> None:
        self.key = None
        self.action()


def check_committed(key: Key) -> None:
    """Raises an error if the task waits for a transaction of this thread, so that the broker cannot know it yet."""
    for connection in open_transactions():
        if any(isinstance(hook, _Uncommitted) and hook.key == key for _, hook, _ in connection.run_on_commit):
            raise TransactionManagementError(
                "Cannot cancel or wait for a task in the transaction that has enqueued it, because it is only "
                "published after the commit"
            )


@dataclass
class _AwaitAnswers:
    """A commit hook. Only a transaction's last one acts, because Django skips all hooks after an exception."""

    sent: list[tuple[Wait, Callable[[], object]]]
    is_last: bool = True

    def __call__(self) -> None:
        if not self.is_last:
            return
        sent, errors = self.sent.copy(), []
        self.sent.clear()
        for wait, on_success in sent:
            try:
                wait()
                on_success()
            except Exception as error:
                errors.append(error)
        if errors:
            errors[0].add_note(f"The transaction is committed, but {len(errors)} of its {len(sent)} enqueues failed.")
            raise errors[0]


def insert_into_outbox(connection: Any, key: Key, message: service_pb2.NewMessage) -> None:
    if connection.vendor != "postgresql":
        raise ImproperlyConfigured(
            f"The option outbox requires PostgreSQL, but database {connection.alias!r} is {connection.display_name}"
        )
    if others := [each.alias for each in open_transactions() if each.alias != connection.alias]:
        raise TransactionManagementError(
            f"The outbox is in database {connection.alias!r}, so it cannot join the open transaction of database "
            f"{others[0]!r}. Enqueue outside that transaction, or with a backend whose option database is {others[0]!r}"
        )
    with connection.cursor() as cursor:
        cursor.execute(_INSERT, outbox_row(key.queue, message))
    if connection.in_atomic_block:
        connection.on_commit(_Uncommitted(key))


@dataclass(frozen=True)
class OutboxRow:
    """An unpublished message. `rejection` is the broker's error if the row needs repair, or None if it is waiting."""

    rejection: str | None


def find_in_outbox(connection: Any, key: Key) -> OutboxRow | None:
    """Finds a recent row with this unique key, preferably one that awaits the relay."""
    row = _select(connection, _FIND, key)
    return OutboxRow(*row) if row else None


def check_not_rejected(connection: Any, key: Key) -> None:
    if row := _select(connection, _REJECTED, key):
        raise VezError(
            "FAILED_PRECONDITION", f"The broker rejected row {row[0]} of vez_outbox. Repair or delete it: {row[1]}"
        )


def _select(connection: Any, query: str, key: Key, **values: object) -> Any:
    if "\0" in key.tenant:  # PostgreSQL rejects such text.
        return None
    encoded_key = service_pb2.NewMessage(unique_key=key.unique_key).SerializeToString()
    with connection.cursor() as cursor:
        cursor.execute(query, {"queue": key.queue, "tenant": key.tenant, "key": encoded_key, **values})
        return cursor.fetchone()


class ImmediateClient(Client):
    """Warns once if the application publishes within a transaction.

    With a unique key, `cancel` and a waiting `lookup` first wait until the relay has published the key's outbox rows.
    """

    _has_warned = False

    def __init__(self, outbox: str | None, **arguments: Any) -> None:
        super().__init__(**arguments)
        self._outbox = outbox
        self._relay_seconds = _arguments.seconds("timeout", arguments["timeout"])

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
        if (seconds := _arguments.seconds("wait", wait)) and (key := _committed_key(target, unique_key, tenant)):
            wait = self._await_relay(key, seconds)
        return super().lookup(target, unique_key, id=id, tenant=tenant, wait=wait)

    def cancel(self, target: Handle | str, /, unique_key: str = "", *, id: str = "", tenant: str = "") -> CancelResult:
        if key := _committed_key(target, unique_key, tenant):
            self._await_relay(key)
        return super().cancel(target, unique_key, id=id, tenant=tenant)

    def _await_relay(self, key: Key, seconds: float | None = None) -> float:
        """Waits for the rows that have this key now, by default up to the client's timeout. Returns the time left."""
        seconds = seconds or self._relay_seconds
        deadline, pause, newest = time.monotonic() + seconds, _POLL_SECONDS_MIN, 2**63 - 1
        while self._outbox and (row := _select(db.connections[self._outbox], _WAITING, key, newest=newest)):
            newest, error = row
            if (left := deadline - time.monotonic()) <= 0:
                cause = f"Its last attempt failed: {error}" if error else "Check that vez relay is running"
                raise VezError(
                    "DEADLINE_EXCEEDED", f"Row {newest} of vez_outbox was not published within {seconds:g} s. {cause}"
                )
            time.sleep(min(pause, left))
            pause = min(2 * pause, _POLL_SECONDS_MAX)
        return max(0, deadline - time.monotonic())

    def _send(
        self, messages: list[tuple[str, service_pb2.NewMessage]], *, may_block: bool = True
    ) -> Sequence[Future[Published]]:
        if not self._has_warned and open_transactions():
            self._has_warned = True
            _LOG.warning(
                "The client has published within a transaction, so jobs may run before the commit or despite a "
                "rollback. Use task.enqueue(), or publish in transaction.on_commit()."
            )
        return super()._send(messages, may_block=may_block)

    def _send_task(self, queue: str, message: service_pb2.NewMessage) -> Future[Published]:
        """Neither warns nor blocks."""
        return super()._send([(queue, message)], may_block=False)[0]


def _committed_key(target: Handle | str, unique_key: str, tenant: str) -> Key | None:
    """Returns None for a handle or an ID, whose message is already published."""
    if not isinstance(target, str):
        return None
    key = Key(
        _arguments.queue_name(target), _arguments.text("unique_key", unique_key), _arguments.text("tenant", tenant)
    )
    check_committed(key)
    return key if unique_key else None
