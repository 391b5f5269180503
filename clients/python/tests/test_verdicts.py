"""Verdicts and the stop signal. The conformance suite has the rules that all clients share."""

import pickle
import sys
import time
from datetime import datetime, timedelta, timezone
from email.utils import format_datetime
from queue import SimpleQueue

import pytest
from harness import PATIENCE, messages_for, throw, wait_until

import vez
from vez import testing


def outcome_of(error):
    return testing.run(lambda job: throw(error), vez.Message("q", b""))


class Forgetful(vez.RetryAfter):
    def __init__(self):
        pass


@pytest.mark.parametrize(
    ("error", "verdict", "seconds"),
    [
        (vez.RetryAfter(1.1), "retry_after", 1.1),
        (vez.RetryAfter(timedelta(minutes=1)), "retry_after", 60),
        (vez.RetryAfter(" 120 "), "retry_after", 120),
        (vez.RetryAfter("Sun Nov  6 08:49:37 1994"), "retry_after", 0),
        (vez.RetryAfter(-5), "retry_after", 0),
        (vez.Snooze(timedelta(days=8)), "snooze", 7 * 86_400),
        (vez.Pause(2, "api"), "pause", 2),
        (vez.Permanent(OSError("disk")), "permanent", 0),
        (vez.Permanent, "permanent", 0),
    ],
)
def test_converts_verdict(error, verdict, seconds):
    for outcome in (
        outcome_of(error),
        testing.run(lambda job: error, vez.Message("q", b"")),
        outcome_of(pickle.loads(pickle.dumps(error))),
    ):
        assert (outcome.verdict, outcome.duration) == (verdict, timedelta(seconds=seconds))
        assert outcome.limit == getattr(error, "limit", "")


@pytest.mark.parametrize("convert", [lambda time: time, lambda time: format_datetime(time, usegmt=True)])
def test_verdict_may_name_a_time(convert):
    outcome = outcome_of(vez.RetryAfter(convert(datetime.now(timezone.utc) + timedelta(hours=1))))
    assert timedelta(minutes=59) < outcome.duration <= timedelta(hours=1)


@pytest.mark.parametrize(
    "verdict",
    [
        *map(vez.RetryAfter, [None, "", "soon", "nan", b"5", True, float("inf"), 1_800_000_000, datetime(2030, 1, 1)]),
        vez.Snooze(None),
        vez.Pause(1, None),
        vez.Pause(1, "\ud83d"),
        vez.Pause(1, "x" * 100_000),
        Forgetful(),
    ],
)
def test_invalid_verdict_is_an_ordinary_failure(verdict):
    outcome = outcome_of(verdict)
    assert outcome.verdict == "retry"
    assert type(verdict).__name__ in str(outcome.error)
    assert str(outcome.error) in outcome._text


@pytest.mark.skipif(sys.version_info < (3, 11), reason="has no exception groups")
def test_finds_verdict_of_a_task_group():
    group = ExceptionGroup  # noqa: F821
    assert outcome_of(group("", [group("", [vez.Snooze(1), vez.Snooze(1)])])).verdict == "snooze"
    assert outcome_of(group("", [vez.Permanent(), OSError()])).verdict == "retry"


@pytest.mark.parametrize(
    ("verdict", "attempts"),
    [(vez.RetryAfter("1"), 1), (vez.Snooze(1), 0), (vez.Pause(1), 1), (vez.Pause(1, "api"), 0)],
)
def test_broker_applies_verdict(client, queue, verdict, attempts):
    client.declare_queue(queue, max_attempts=2, retry_delays=[0], shared_limits=["api"])
    jobs = SimpleQueue()
    client.consume(queue, lambda job: jobs.put((time.monotonic(), job)) or throw(verdict))
    client.publish(queue, b"")
    (first_at, first), (second_at, second) = (jobs.get(timeout=PATIENCE) for _ in range(2))
    client.cancel_all(queue, "default")
    assert second_at - first_at > 0.9
    assert (first.is_last_attempt, second.attempts, second.is_last_attempt) == (False, attempts, attempts == 1)


@pytest.mark.parametrize("payload", [b"{", b"\xff", b"", b"[" * 30_000])
def test_undecodable_payload_is_declined(payload):
    with pytest.raises(AssertionError, match="declined the job: cannot decode the payload"):
        testing.run(vez.Job.json, vez.Message("q", payload))


def test_nacks_again_without_a_verdict_that_the_broker_refuses(broker, client, queue, caplog):
    client.consume(queue, lambda job: throw(vez.Pause(1, "unknown")))
    client.publish(queue, b"")
    assert "Pause" in broker.failure(queue)
    assert "is invalid, so this is an ordinary failure" in caplog.text


def await_stop(events):
    def handle(job):
        events.put(job.id)
        job.stop.wait(PATIENCE)
        events.put(job.stop_reason)
        try:
            job.check_stop()
        except Exception:
            return

    return handle


@pytest.mark.parametrize(
    ("stop", "dead_letters"),
    [
        (lambda client, queue, id: client.cancel(queue, "name", tenant="acme"), 0),
        (lambda client, queue, id: client.cancel_all(queue, "acme"), 0),
        (lambda client, queue, id: client.admin.stop_job(queue=queue, message_id=id, drop=True), 0),
        (lambda client, queue, id: client.admin.stop_job(queue=queue, message_id=id), 1),
    ],
)
def test_stops_cancelled_job(broker, client, stop, dead_letters):
    queue, events = broker.create_queue(lease_ms=3_000), SimpleQueue()
    client.consume(queue, await_stop(events))
    client.publish(queue, b"", tenant="acme", unique_key="name")
    stop(client, queue, events.get(timeout=PATIENCE))
    assert events.get(timeout=PATIENCE) == "cancelled"
    wait_until(lambda: broker.depth(queue) == 0)
    assert broker.depth(queue + ".dlq") == dead_letters


def test_timeout_is_a_failed_attempt_unless_the_handler_returns(broker, client, queue, caplog):
    client.declare_queue(queue, timeout=0.1, max_attempts=1)
    client.consume(queue, lambda job: job.stop.wait(PATIENCE) and job.payload == b"gives up" and job.check_stop())
    client.publish_all(messages_for(queue, ["returns", "gives up"]))
    payload, headers = broker.take(queue + ".dlq")
    assert (payload, broker.depth(queue)) == (b"gives up", 0)
    assert "stopped (timeout)" in headers["vez-failure"]
    assert caplog.text.count("returned after the stop signal (timeout)") == 1


def test_stop_signal_is_true_only_when_it_is_set():
    assert not testing.job(vez.Message("q", b"")).stop
    assert testing.job(vez.Message("q", b""), stop_reason="timeout").stop


def test_stop_signal_does_not_block_an_event_loop():
    async def handle(job):
        await job.stop.wait(0)

    assert "would block the event loop" in str(testing.run(handle, vez.Message("q", b"")).error)


@pytest.mark.parametrize(("max_attempts", "counts"), [(2, (1, 0, 0)), (1, (0, 0, 1))])
def test_shutdown_releases_the_message_whatever_the_verdict_unless_it_has_one_attempt(broker, max_attempts, counts):
    jobs, queue = SimpleQueue(), broker.create_queue(max_attempts=max_attempts)
    with vez.Client(broker.address, shutdown_timeout=0) as client:
        client.consume(queue, lambda job: jobs.put(job) or (job.stop.wait(PATIENCE) and throw(vez.Permanent())))
        client.publish(queue, b"")
        job = jobs.get(timeout=PATIENCE)
    assert job.stop_reason == "shutdown"
    assert (broker.depth(queue), broker.stat(queue, "inFlight"), broker.depth(queue + ".dlq")) == counts
