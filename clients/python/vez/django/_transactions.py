"""Publishing after a commit, and through the outbox."""

from __future__ import annotations

import logging
from collections.abc import Sequence
from concurrent.futures import Future
from contextvars import copy_context
from dataclasses import dataclass
from typing import Any, Callable

from django import db
from django.core.exceptions import ImproperlyConfigured

from .._client import Client
from .._message import Published, outbox_row
from .._proto import service_pb2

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


def is_in_transaction(connection: Any) -> bool:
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


def after_commit(connection: Any, send: Callable[[], Wait], on_success: Callable[[], object]) -> None:
    """Sends a message after the commit. All messages of a transaction go out before the first answer is awaited."""
    hooks = (hook for _, hook, _ in reversed(connection.run_on_commit) if isinstance(hook, _AwaitAnswers))
    previous = next(hooks, _AwaitAnswers([]))
    context = copy_context()  # Keeps the current span.
    connection.on_commit(lambda: previous.sent.append((context.run(send), on_success)))
    previous.is_last = False
    # Without savepoint IDs, the hook survives the rollback of an inner block.
    connection.run_on_commit.append((set(), _AwaitAnswers(previous.sent), False))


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


def insert_into_outbox(connection: Any, queue: str, message: service_pb2.NewMessage) -> None:
    if connection.vendor != "postgresql":
        raise ImproperlyConfigured(
            f"The option outbox requires PostgreSQL, but database {connection.alias!r} is {connection.display_name}"
        )
    with connection.cursor() as cursor:
        cursor.execute(_INSERT, outbox_row(queue, message))


@dataclass(frozen=True)
class OutboxRow:
    """An unpublished message. `rejection` is the broker's error if the row needs repair, or None if it is waiting."""

    rejection: str | None


def find_in_outbox(connection: Any, queue: str, key: str, tenant: str) -> OutboxRow | None:
    """Finds a recent row with this unique key, preferably one that awaits the relay."""
    if "\0" in tenant:  # PostgreSQL rejects such text.
        return None
    encoded_key = service_pb2.NewMessage(unique_key=key).SerializeToString()
    with connection.cursor() as cursor:
        cursor.execute(_FIND, {"queue": queue, "tenant": tenant, "key": encoded_key})
        row = cursor.fetchone()
    return OutboxRow(*row) if row else None


class ImmediateClient(Client):
    """Warns once if the application publishes within a transaction."""

    _has_warned = False

    def _send(
        self, messages: list[tuple[str, service_pb2.NewMessage]], *, may_block: bool = True
    ) -> Sequence[Future[Published]]:
        if not self._has_warned and any(map(is_in_transaction, db.connections.all(initialized_only=True))):
            self._has_warned = True
            _LOG.warning(
                "The client has published within a transaction, so jobs may run before the commit or despite a "
                "rollback. Use task.enqueue(), or publish in transaction.on_commit()."
            )
        return super()._send(messages, may_block=may_block)

    def _send_task(self, queue: str, message: service_pb2.NewMessage) -> Future[Published]:
        """Neither warns nor blocks."""
        return super()._send([(queue, message)], may_block=False)[0]
