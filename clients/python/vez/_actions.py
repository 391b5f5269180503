"""The actions of the worker state machine."""

from __future__ import annotations

from typing import Literal, Protocol

from ._attempt import Attempt, StopReason

OutcomeKind = Literal["succeeded", "retrying", "postponed", "dead", "cancelled", "released", "lost", "unknown"]

Notice = Literal[
    "abandoned",
    "declined",
    "ignores_stop",
    "invalid_response",
    "invalid_verdict",
    "lease_lost",
    "not_published",
    "queue_missing",
    "rejected",
    "returned_after_stop",
    "skipped",
    "stalled",
    "too_many_abandoned",
    "unconfirmed",
    "unreachable",
    "unsettled",
]

# Why a subscription has ended by itself.
Failure = Literal["rejected", "too_many_abandoned"]


class Shell(Protocol):
    """Executes the state machine's actions. Methods must not block, re-enter it, or call application code."""

    def allows_one_attempt(self, job_type: str) -> bool:
        """Whether the application has limited a job type to one attempt."""

    def connect(self, delay: int) -> None:
        """Opens a stream after half to all of the delay, chosen at random. Answer with `opened` or `closed`."""

    def disconnect(self) -> None:
        """Cancels the stream. Answer with `closed`."""

    def half_close(self) -> None:
        """Tells the broker that no more requests follow. Answer with `closed` once it has ended the stream."""

    def start(self, attempt: Attempt) -> None:
        """Arranges for `begin`, and if that returns True, for the handler and `returned`."""

    def signal(self, attempt: Attempt, reason: StopReason) -> None:
        """Gives a handler the stop signal."""

    def abandon(self, attempt: Attempt) -> str:
        """Replaces the thread of a handler that has not returned. Returns its stack trace, up to 4,096 bytes."""

    def outcome(self, attempt: Attempt, kind: OutcomeKind, is_error: bool) -> None:
        """Reports how an attempt has ended, once for each handler call. Error trackers should see only errors."""

    def log(self, notice: Notice, attempt: Attempt | None = None, detail: str = "") -> None:
        """Logs a warning."""

    def end(self, failure: Failure | None) -> None:
        """Cancels the stream, or the wait for the next one, and ends the subscription."""
