"""The log lines of the worker state machine."""

from __future__ import annotations

import logging

from ._actions import Notice
from ._attempt import Attempt

_TEXTS: dict[Notice, str] = {
    "abandoned": "the handler of message {job} ignores the stop signal ({reason}), so it is abandoned and its slot is "
    "replaced. It may overlap with the next attempt. Give its blocking calls a timeout, or call job.check_stop()",
    "declined": "declined message {job}: {detail}. The broker offers such jobs again without counting an attempt. If "
    "no deployment is in progress, update the workers of this queue, or cancel the jobs",
    "ignores_stop": "the handler of message {job} ignores the stop signal ({reason}) and may overlap with the next "
    "delivery. Call job.check_stop() regularly",
    "invalid_response": "reconnecting because the broker sent an invalid response ({detail}). Check its version",
    "invalid_verdict": "the verdict for message {job} is invalid, so this is an ordinary failure: {detail}",
    "lease_lost": "lost the lease of message {job}, so the job may run twice. If this process was paused, cut off from "
    "the broker, or in a call that holds the GIL, raise the queue's visibility timeout",
    "not_published": "job {job} was cancelled, so its messages were not published",
    "queue_missing": "the queue does not exist. The worker will start once the queue is declared",
    "rejected": "the worker stopped and will take no more jobs: {detail}",
    "returned_after_stop": "the handler of message {job} returned after the stop signal ({reason}), so the job counts "
    "as done. To abort a job, raise an exception",
    "skipped": "skipped message {job} because its lease could not be confirmed before the job started",
    "stalled": "reconnecting because the broker has not responded to acks or lease extensions for {detail}",
    "too_many_abandoned": "{detail} abandoned handlers are still running, so the worker is shutting down. Run it under "
    "a supervisor that restarts it, and fix the handlers that hang",
    "unconfirmed": "the broker did not confirm the outcome of these jobs, so they may run again: {detail}",
    "unreachable": "cannot receive messages, retrying: {detail}",
    "unsettled": "cannot settle message {job}, so it may run again: {detail}",
}


def level(notice: Notice) -> int:
    return logging.ERROR if notice in ("rejected", "too_many_abandoned") else logging.WARNING


def text(notice: Notice, queue: str, attempt: Attempt | None, detail: str) -> str:
    job, reason = (label(attempt.id, attempt.delivery.message.type), attempt.stop_reason) if attempt else ("", "")
    return f"Queue {queue}: " + _TEXTS[notice].format(job=job, reason=reason, detail=detail)


def label(message_id: str, job_type: str) -> str:
    """Identifies a job in the log."""
    return f"{message_id} [{job_type}]" if job_type else message_id


def fields(attempt: Attempt | None) -> dict[str, object]:
    """Returns the attributes for a log record about a job."""
    return attempt.shell.observation.fields if attempt and attempt.has_begun and attempt.shell else {}
