"""Follows each settlement until the broker has answered it, and derives the attempt's outcome from the answer."""

from __future__ import annotations

from ._actions import OutcomeKind, Shell
from ._attempt import Attempt, Now, Settlement, State, uses_attempt
from ._outbound import ITEM_BYTES, REQUEST_BYTES, Item, Outbound
from ._proto import service_pb2 as pb

REFUSED = (pb.SETTLE_STATUS_LEASE_LOST, pb.SETTLE_STATUS_NOT_FOUND)

# A worker takes no more jobs while this many settlements are unconfirmed, plus two for each slot.
_UNCONFIRMED_MAX = 1_000

# The same for nacks, plus one for each slot, so that a worker cannot outrun the queue's on_failure script.
_UNCONFIRMED_NACKS_MAX = 32

# More messages than this are rarely late at the same time.
_LATE_ACKS_MAX = 1_000

# For the job's type and the state machine's own errors.
_NACK_BYTES = 1_536
_REJECTION_BYTES = 4_200

_INVALID_ARGUMENT = 3
_TEMPORARY_CODES = {8, 14}  # RESOURCE_EXHAUSTED and UNAVAILABLE.

_NACK_OUTCOMES: dict[int, OutcomeKind] = {
    pb.NACK_RESULT_RETRYING: "retrying",
    pb.NACK_RESULT_POSTPONED: "postponed",
    pb.NACK_RESULT_DEAD: "dead",
    pb.NACK_RESULT_DROPPED: "cancelled",
}


class Settlements:
    def __init__(self, shell: Shell, outbound: Outbound) -> None:
        self._shell = shell
        self._outbound = outbound
        self.unconfirmed = self._unconfirmed_nacks = 0
        self._acks: dict[str, Attempt] = {}  # The unconfirmed ones, by message ID.
        self._late_acks: dict[str, Attempt] = {}  # The broker may be delivering their messages to this worker again.

    def is_backlogged(self, concurrency: int) -> bool:
        return (
            self.unconfirmed >= _UNCONFIRMED_MAX + 2 * concurrency
            or self._unconfirmed_nacks >= _UNCONFIRMED_NACKS_MAX + concurrency
        )

    def ack(self, attempt: Attempt, ack: pb.Done, size: int, bytes_max: int) -> None:
        size += ITEM_BYTES
        if (ack.publish or ack.result) and size > bytes_max:  # The broker would end the stream.
            limit = f"{bytes_max} bytes (server.max_message_bytes)"
            self._reject(attempt, ack, f"the total size must be at most {limit}, but is {size}")
        else:
            self._queue(attempt, ack, size)

    def ack_again(self, delivery: pb.Delivery, now: Now) -> bool:
        """Acks a delivery if its job has succeeded here, but took longer than its lease. Returns whether it has."""
        attempt = self._acks.get(delivery.message.id) or self._late_acks.pop(delivery.message.id, None)
        if attempt:
            attempt.lease(delivery, now)
            attempt.times_sent = 0
            if attempt.state is State.ENDED:
                self._queue(attempt, attempt.settlement, attempt.size)
        return attempt is not None

    def nack(self, attempt: Attempt, nack: pb.Nack, size: int) -> None:
        if job_type := attempt.delivery.message.type[:128]:
            nack.error = f"[{job_type}] {nack.error}"
        self._queue(attempt, nack, ITEM_BYTES + _NACK_BYTES + size)

    def release(self, attempt: Attempt) -> None:
        self._queue(attempt, None, ITEM_BYTES)

    def _reject(self, attempt: Attempt, ack: pb.Done, why: str) -> None:
        """Dead-letters a job whose ack cannot be applied, because a retry would repeat its work."""
        attempt.rejection = f"cannot publish the job's messages or store its result: {why[:1024]}"
        nack = pb.Nack(error=attempt.rejection, permanent=pb.Permanent(), used=ack.used)
        if ack.worked_ms:
            nack.worked_ms = ack.worked_ms
        # With a report of usage, it is sent alone, so that its size need not be known.
        self.nack(attempt, nack, REQUEST_BYTES if ack.used else _REJECTION_BYTES)

    def _queue(self, attempt: Attempt, settlement: Settlement, size: int) -> None:
        if attempt.state is State.SETTLING:  # It replaces one that has failed.
            self._forget(attempt)
        attempt.state, attempt.settlement, attempt.size, attempt.times_sent = State.SETTLING, settlement, size, 0
        self.unconfirmed += 1
        self._unconfirmed_nacks += isinstance(settlement, pb.Nack)
        if attempt.is_acked:
            self._acks[attempt.id] = attempt
        self._outbound.settle(attempt)

    def _forget(self, attempt: Attempt) -> None:
        self.unconfirmed -= 1
        self._unconfirmed_nacks -= isinstance(attempt.settlement, pb.Nack)
        if attempt.is_acked:
            del self._acks[attempt.id]

    def answered(self, item: Item, status: int, nack_result: int, failure: pb.Failure, now: Now) -> None:
        attempt = item.attempt
        if status == pb.SETTLE_STATUS_FAILED:
            self._failed(item, failure)
        elif status in REFUSED:
            self._refused(item, status, now)
        elif attempt.settlement is None:
            self._conclude(attempt, "released")
        elif not attempt.is_acked:
            self._conclude(attempt, _NACK_OUTCOMES.get(nack_result, "unknown"))
        else:
            if status == pb.SETTLE_STATUS_CANCELLED:
                self._shell.log("not_published", attempt)
            self._conclude(attempt, "succeeded")

    def _refused(self, item: Item, status: int, now: Now) -> None:
        attempt = item.attempt
        is_late_ack = attempt.is_acked and status == pb.SETTLE_STATUS_LEASE_LOST
        if item.lease_id != attempt.lease_id:
            self._outbound.settle(attempt)  # The message has been delivered to this worker again.
        elif attempt.times_sent <= 1 or is_late_ack:
            self.lose(attempt)
            self._conclude(attempt, "lost")
            if is_late_ack:
                self._remember_late_ack(attempt)
        elif attempt.expires_at <= now.micros:
            self.lose(attempt)
            self._conclude(attempt, "unknown")
        elif attempt.settlement is None:  # Under a valid lease, a repeat is refused because the first one was applied.
            self._conclude(attempt, "released")
        else:
            self._conclude(attempt, "succeeded" if attempt.is_acked else "unknown")

    def _remember_late_ack(self, attempt: Attempt) -> None:
        attempt.delivery, attempt.shell = pb.Delivery(message={"id": attempt.id}), None  # Frees the payload.
        self._late_acks[attempt.id] = attempt
        if len(self._late_acks) > _LATE_ACKS_MAX:
            del self._late_acks[next(iter(self._late_acks))]

    def _failed(self, item: Item, failure: pb.Failure) -> None:
        attempt, settlement = item.attempt, item.attempt.settlement
        if failure.retryable or failure.code in _TEMPORARY_CODES:
            self._outbound.failed.append(item)
        elif isinstance(settlement, pb.Done) and attempt.has_effects:
            self._reject(attempt, settlement, failure.message)
        elif isinstance(settlement, pb.Nack) and settlement.HasField("verdict") and failure.code == _INVALID_ARGUMENT:
            self._shell.log("invalid_verdict", attempt, failure.message)
            if attempt.is_last_of_type and not settlement.HasField("permanent"):
                settlement.permanent.SetInParent()
            else:
                settlement.ClearField("verdict")
            self._queue(attempt, settlement, attempt.size)
        else:
            if attempt.has_begun:
                self._shell.log("unsettled", attempt, failure.message)
            self._conclude(attempt, "unknown")

    def lose(self, attempt: Attempt) -> None:
        """Notes that the broker no longer knows a job's lease."""
        if attempt.has_begun and not attempt.is_lost:
            attempt.is_lost = True
            self._shell.log("lease_lost", attempt)

    def awaiting_outcome(self) -> list[Attempt]:
        """Returns the started jobs with an unconfirmed settlement. Call it only while there is no stream."""
        return [each for each, is_extension, _ in self._outbound.queued if each.has_begun and not is_extension]

    def give_up(self) -> None:
        if unconfirmed := self.awaiting_outcome():
            self._shell.log("unconfirmed", detail=", ".join(each.id for each in unconfirmed))
        for attempt in unconfirmed:
            self._conclude(attempt, "unknown")

    def _conclude(self, attempt: Attempt, kind: OutcomeKind) -> None:
        self._forget(attempt)
        attempt.state = State.ENDED
        if attempt.has_begun and not attempt.has_outcome:
            attempt.has_outcome = True
            self._shell.outcome(attempt, kind, _is_error(attempt, kind))


def _is_error(attempt: Attempt, kind: OutcomeKind) -> bool:
    """Only a job's first failure and its dead letter are errors, so that retries and verdicts raise no alerts."""
    nack = attempt.settlement
    if kind == "dead" or attempt.rejection:
        return True
    if kind not in ("retrying", "unknown") or not isinstance(nack, pb.Nack) or not uses_attempt(nack):
        return False
    if kind == "unknown" and (attempt.delivery.last_attempt or nack.HasField("permanent")):
        return True
    is_deliberate = nack.HasField("retry_after") or nack.HasField("pause") or attempt.stop_reason == "cancelled"
    return not is_deliberate and not attempt.delivery.message.metadata.attempts
