"""What the broker knows about a job with a handle."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime, timedelta, timezone
from typing import Any

from ._errors import invalid_response
from ._message import from_json
from ._proto import service_pb2

# Waiting cannot change these states.
FINAL = {"SUCCEEDED", "DEAD", "CANCELLED", "EXPIRED", "REPLACED", "UNKNOWN", "RECURRING"}


@dataclass(frozen=True)
class Counts:
    """The members of a batch: `failed` became dead letters; `dropped` were cancelled, replaced, expired or purged.

    `all_succeeded` is true only if the batch was closed and every member has succeeded, including in nested batches.
    """

    unfinished: int = 0
    succeeded: int = 0
    failed: int = 0
    dropped: int = 0
    all_succeeded: bool = False


@dataclass(frozen=True)
class Status:
    """The result of ``lookup``.

    Attributes:
        state: "SCHEDULED", "PENDING", "RUNNING", "RETRYING", "WAITING_FOR_BATCH" or "RECURRING". A message with
            ``keep`` ends as "SUCCEEDED", "DEAD", "CANCELLED", "EXPIRED" or "REPLACED". Any other becomes "UNKNOWN".
        id: the ID of the message; empty if it is unknown.
        attempts: the number of failed attempts.
        due_in: the time until the message is due, its open batch times out, or the schedule runs.
        progress: the last value of ``job.set_progress``, or None.
        result: what the handler has returned; None unless the state is "SUCCEEDED".
        error: the error of the last failed attempt; empty for none.
        counts, is_closed: for the follow-up of a batch.
        every, cron, zone, jitter, catch_up, next_run, last_run, skipped_runs, is_paused: for a schedule.
    """

    state: str
    id: str
    attempts: int
    due_in: timedelta
    progress: Any
    result: Any
    error: str
    counts: Counts | None
    is_closed: bool
    every: timedelta | None
    cron: str
    zone: str
    next_run: datetime | None
    last_run: datetime | None
    skipped_runs: int
    is_paused: bool
    jitter: timedelta | None = None
    catch_up: timedelta | None = None


def counts_of(source: service_pb2.Delivery | service_pb2.LookupResponse) -> Counts | None:
    counts = source.counts
    if not source.HasField("counts"):
        return None
    return Counts(counts.unfinished, counts.succeeded, counts.failed, counts.dropped, counts.all_succeeded)


def name_of(enum: Any, value: int, prefix: str) -> str:
    """Returns the name of an enum's value without its prefix. Raises VezError if it is unknown or unspecified."""
    if not value or value not in enum.values():
        raise invalid_response(f"unknown result {value}")
    return str(enum.Name(value)).removeprefix(prefix)


def status_of(response: service_pb2.LookupResponse) -> Status:
    try:
        return _convert(response)
    except (OverflowError, ValueError, OSError) as error:  # A time is out of range.
        raise invalid_response(error) from None


def _convert(response: service_pb2.LookupResponse) -> Status:
    return Status(
        state=name_of(service_pb2.JobState, response.state, "JOB_STATE_"),
        id=response.message_id,
        attempts=response.attempts,
        due_in=timedelta(milliseconds=response.due_in_ms),
        progress=from_json(response.progress),
        result=from_json(response.result),
        error=response.error,
        counts=counts_of(response),
        is_closed=response.closed,
        every=timedelta(milliseconds=response.repeat.every_ms) or None,
        cron=response.repeat.cron,
        zone=response.repeat.zone,
        next_run=time_of(response.next_run_ms),
        last_run=time_of(response.last_run_ms),
        skipped_runs=response.skipped_runs,
        is_paused=response.paused,
        jitter=timedelta(milliseconds=response.repeat.jitter_ms) or None,
        catch_up=timedelta(milliseconds=response.repeat.catch_up_ms) or None,
    )


def time_of(millis: int) -> datetime | None:
    return datetime.fromtimestamp(millis / 1000, timezone.utc) if millis else None
