"""Workers fetch ahead for short jobs."""

import math
import threading
from unittest.mock import Mock, patch

import pytest
from harness import PATIENCE, messages_for, wait_until

import vez
from vez._consumer import Consumer
from vez._prefetch import Prefetch
from vez._proto import service_pb2

BACKLOG = 3_000
PREFETCHED_MIN = 5


class Worker:
    """Runs no-op jobs one at a time, and blocks in one of them as soon as it holds prefetched messages."""

    def __init__(self, broker, client, queue):
        self.before, self.after = [], []  # Message IDs. The blocked job is the last one before.
        self.is_blocked, self.may_continue = threading.Event(), threading.Event()
        self.error = None  # To raise from the blocked job on.
        self.leased = lambda: broker.stat(queue, "inFlight")
        client.publish_all(messages_for(queue, [b""] * BACKLOG, tenant="acme"))
        # On a busy machine, even no-op jobs would be too slow for prefetching.
        with patch.multiple("vez._prefetch", _HORIZON_SECONDS=PATIENCE, _SLOW_JOB_ROUND_TRIPS=math.inf):
            self.consumer = client.consume(queue, self._handle)
            assert self.is_blocked.wait(PATIENCE), "the worker has not prefetched"

    def _handle(self, job):
        if self.is_blocked.is_set():
            self.after.append(job.id)
        else:
            self.before.append(job.id)
            if len(self.before) % 50 == 0 and self.leased() > 1 + PREFETCHED_MIN:
                self.is_blocked.set()
                self.may_continue.wait(PATIENCE)
        if self.error:
            raise self.error


@pytest.fixture
def no_ticks(monkeypatch):
    """Prefetched messages are not released because of their age."""
    monkeypatch.setattr(Prefetch, "tick", lambda self: None)


def run_others(broker, queue):
    """Runs all jobs but the blocked one in another worker, and returns them."""
    jobs = []
    with vez.Client(broker.address) as other:
        other.consume(queue, jobs.append, concurrency=10)
        wait_until(lambda: broker.depth(queue) <= 1)
    return jobs


def test_prefetches_recent_work_only_if_jobs_are_short():
    def wanted(job_seconds, jobs, now=0.0):
        prefetch = Prefetch()
        prefetch.answered(0.001)
        for _ in range(jobs):
            prefetch.succeeded(job_seconds, 0)
        return prefetch.wanted(now)

    assert [wanted(0.009, jobs) for jobs in (0, 1, 20, 1_000)] == [0, 0, 19, 256]
    assert wanted(0.011, 20) == 0
    assert wanted(0.009, 20, now=0.011) == 0


def test_repeats_releases_until_the_broker_confirms_them():
    consumer = Consumer(Mock(), "q", Mock(has_ended=False), 1, 60, 0, "worker")
    consumer._prefetch.add(service_pb2.Delivery(lease_id=b"a"))

    def releases():
        with consumer._lock:
            return list(consumer._next_request().settle.releases)

    def answer(**fields):
        with consumer._lock:
            consumer._receive(service_pb2.SubscribeResponse(settled=[fields]))

    for _ in range(2):  # The first new stream reaches no leader.
        with consumer._lock:
            consumer._leave_stream()
        assert releases() == [b"a"]
    answer(failure={"code": 14, "reason": "OUTCOME_UNKNOWN"})
    threading.Thread(target=consumer._look, daemon=True).start()
    try:
        assert wait_until(releases) == [b"a"]
    finally:
        consumer._ended.set_result(None)
    answer(results=[service_pb2.SETTLE_STATUS_SETTLED])
    with consumer._lock:
        consumer._leave_stream()
    assert releases() == []


def test_releases_messages_behind_a_slow_job(broker, client):
    queue = broker.create_queue(lease_ms=3_600_000)
    worker = Worker(broker, client, queue)
    others = run_others(broker, queue)
    worker.may_continue.set()
    assert [job.attempts for job in others] == [0] * (BACKLOG - len(worker.before))


def test_shutdown_releases_messages_without_an_attempt(broker, client, no_ticks):
    queue = broker.create_queue(lease_ms=3_600_000)
    worker = Worker(broker, client, queue)
    worker.consumer.stop(PATIENCE)
    others = run_others(broker, queue)
    worker.may_continue.set()
    worker.consumer.wait()
    assert [job.attempts for job in others] == [0] * (BACKLOG - len(worker.before))
    assert worker.after == []


def test_starts_no_job_whose_lease_has_expired(broker, client, no_ticks):
    queue = broker.create_queue(lease_ms=2_000, max_attempts=20)
    worker = Worker(broker, client, queue)
    others = run_others(broker, queue)
    last = client.publish(queue, b"")
    worker.may_continue.set()
    wait_until(lambda: last.id in worker.after)
    assert not set(worker.after) & {job.id for job in others}


def test_releases_cancelled_messages(broker, client, queue, no_ticks):
    worker = Worker(broker, client, queue)
    client.cancel_all(queue, "acme")
    wait_until(lambda: worker.leased() == 1)
    last = client.publish(queue, b"")
    worker.may_continue.set()
    assert wait_until(lambda: worker.after) == [last.id]


def test_pause_releases_messages(broker, client, no_ticks):
    worker = Worker(broker, client, broker.create_queue(max_attempts=20))
    worker.error = vez.Pause(600)
    worker.may_continue.set()
    wait_until(lambda: worker.leased() == 0)
    assert len(worker.after) < PREFETCHED_MIN


def test_drain_does_not_prefetch(broker, client, queue):
    client.publish_all(messages_for(queue, range(1, 201)))
    leased = []
    broker.temporary.drain(queue, lambda job: job.json() % 50 or leased.append(broker.stat(queue, "inFlight")))
    assert leased == [1] * 4
