"""The settlements and extensions of a subscription, from when they are due until the broker has answered them."""

from __future__ import annotations

from collections import deque
from typing import NamedTuple

from ._attempt import SECOND, Attempt, Now
from ._proto import service_pb2

# Any broker accepts a request of this size. A larger ack is sent alone.
REQUEST_BYTES = 48 * 1024

# An upper bound for a lease ID with its framing and numbers.
ITEM_BYTES = 64

# Minimum time between reports of a job's progress.
_PROGRESS_INTERVAL = SECOND


class Item(NamedTuple):
    attempt: Attempt
    is_extension: bool
    lease_id: bytes = b""  # Once it is sent.


class Sent(NamedTuple):
    items: list[Item]  # In the order of their results.
    at: Now


class Outbound:
    def __init__(self) -> None:
        self.queued: deque[Item] = deque()
        self.unanswered: deque[Sent] = deque()
        self.failed: list[Item] = []  # To send again after the next tick.

    def settle(self, attempt: Attempt) -> None:
        self.queued.append(Item(attempt, False))

    def extend(self, attempt: Attempt) -> None:
        if not attempt.is_extension_queued:
            attempt.is_extension_queued = True
            self.queued.append(Item(attempt, True))

    def retry_failed(self) -> None:
        self.queued += self.failed
        self.failed = []

    def requeue(self) -> None:
        """Takes back the settlements that a stream has not answered. A repeat is harmless: it names the lease."""
        items = [item for sent in self.unanswered for item in sent.items if not item.is_extension]
        self.queued = deque([*items, *self.failed, *self.queued])
        self.unanswered.clear()
        self.failed = []

    def fill(self, request: service_pb2.SettleRequest, now: Now) -> None:
        """Moves as many queued items into a request as fit."""
        kinds: tuple[list[Item], ...] = ([], [], [], [], [])
        acks, nacks, extends, done, releases = kinds  # The broker answers in this order.
        extended: set[Attempt] = set()
        size = 0
        while self.queued:
            attempt, is_extension, _ = self.queued[0]
            if is_extension and not _needs_extension(attempt):
                attempt.is_extension_queued = False
                self.queued.popleft()
                continue
            item_size = ITEM_BYTES + len(attempt.progress) if is_extension else attempt.size
            # The broker applies a nack before an extension of the same request, which would lose the last progress.
            if (size and size + item_size > REQUEST_BYTES) or attempt in extended:
                break
            size += item_size
            self.queued.popleft()
            item, settlement = Item(attempt, is_extension, attempt.lease_id), attempt.settlement
            if is_extension:
                extended.add(attempt)
                extends.append(item)
                request.extends.append(_extension(attempt, now))
                continue
            attempt.times_sent += 1
            if settlement is None:
                releases.append(item)
                request.releases.append(attempt.lease_id)
            elif isinstance(settlement, service_pb2.Nack):
                nacks.append(item)
                settlement.lease_id = attempt.lease_id
                request.nacks.append(settlement)
            elif attempt.has_effects or settlement.used or settlement.worked_ms:
                done.append(item)
                settlement.lease_id = attempt.lease_id
                request.done.append(settlement)
            else:
                acks.append(item)
                request.acks.append(attempt.lease_id)
        if size:
            self.unanswered.append(Sent([item for kind in kinds for item in kind], now))


def _needs_extension(attempt: Attempt) -> bool:
    """A job that has ended without an ack needs one only to leave its last progress for the next attempt."""
    return not attempt.is_lost if attempt.has_slot else attempt.has_new_progress and not attempt.is_acked


def _extension(attempt: Attempt, now: Now) -> service_pb2.Extend:
    attempt.is_extension_queued = False
    attempt.extended(now.micros)
    extension = service_pb2.Extend(lease_id=attempt.lease_id, duration_ms=attempt.visibility_ms)
    if attempt.delivery.keeps_result and attempt.progress:  # Also if unchanged: an extension can get lost.
        extension.progress = attempt.progress
        attempt.progress_at = now.micros + _PROGRESS_INTERVAL
    attempt.sent_progress = attempt.progress
    return extension
