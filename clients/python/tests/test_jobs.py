"""Chains, batches, results and progress: the mistakes that the conformance suite cannot make."""

import asyncio
import pickle
import re
import threading
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime

import pytest
from harness import messages_for, wait_until

import vez
from vez import _publisher, testing


@pytest.mark.parametrize(
    ("options", "field"),
    [
        ({"keep": 3_600_000}, "keep"),
        ({"catch_up": 60}, "catch_up"),
        ({"every": 0.5, "unique_key": "n"}, "every"),
        ({"every": 60}, "unique_key"),
        ({"every": 60, "cron": "* * * * *", "unique_key": "n"}, "every, cron and zone"),
        ({"zone": "UTC", "unique_key": "n"}, "every, cron and zone"),
        ({"jitter": 60}, "jitter"),
        ({"every": 60, "jitter": 61, "unique_key": "n"}, "jitter"),
        ({"cron": "0 9 * * *", "jitter": 86_401, "unique_key": "n"}, "jitter"),
        ({"on_conflict": "skip"}, "unique_key"),
        ({"max_delay": 5, "unique_key": "n"}, "max_delay"),
        ({"every": 60, "unique_key": "n", "on_conflict": "skip"}, "on_conflict"),
        ({"lane": "x" * 129}, "lane"),
    ],
)
def test_invalid_option_names_its_field(options, field):
    with pytest.raises(ValueError, match=f"^{field} (must|is|conflict)"):
        testing.job(vez.Message("q", "x", **options))


@pytest.mark.parametrize(
    ("handler", "text"),
    [
        (lambda job: job.chain(vez.Message("q", "x", tenant="other")), "tenant must be 'acme'"),
        (lambda job: job.chain(vez.Message("q", "x", idempotency_key="k")), "idempotency_key"),
        (lambda job: job.chain("q"), "message must be"),
        (lambda job: job.chain(vez.Message("q", "x"), outside_batch="yes"), "outside_batch must be"),
        (lambda job: [job.chain(vez.Message("q", "x")) for _ in range(1_025)], "at most 1024 messages"),
        (lambda job: publish_batch(job, [vez.Message("q", "x")] * 1_024), "the job for the next page"),
        (lambda job: publish_batch(job, [vez.Message("q", "x", tenant="other")]), "tenant must be 'acme'"),
        (lambda job: publish_batch(job, ["row"]), "message must be"),
        (lambda job: job.batch(vez.Message("q", "x"), timeout=0), "timeout must be"),
    ],
)
def test_invalid_next_step_fails_its_job_permanently(handler, text):
    outcome = testing.run(handler, vez.Message("q", "x", tenant="acme"))
    assert (outcome.verdict, outcome.published) == ("permanent", [])
    assert text in str(outcome.error)


def publish_batch(job, members):
    with job.batch(vez.Message("q", "follow-up")) as batch:
        for each in members:
            batch.publish(each)


@pytest.mark.parametrize(
    ("handler", "text"),
    [
        (lambda job: publish_batch(job, (vez.Message("q", int(row)) for row in "x")), "invalid literal"),
        (lambda job: pickle.loads(pickle.dumps(job)).chain(vez.Message("q", "x")), "another process"),
        (lambda job: job.batch(vez.Message("q", "x")), "needs a 'with' block"),
        (lambda job: job.batch(vez.Message("q", "x")).publish(vez.Message("q", "x")), "inside its 'with' block"),
        (lambda job: job.set_progress("x" * 1_024), "progress must be at most 1024 bytes"),
    ],
)
def test_mistake_of_a_handler_fails_its_job(handler, text):
    outcome = testing.run(handler, vez.Message("q", "x", tenant="acme"))
    assert (outcome.verdict, outcome.published) == ("retry", [])
    assert text in str(outcome.error)


def test_result_is_only_checked_if_it_is_kept():
    assert testing.run(lambda job: datetime.now(), vez.Message("q", "x")).verdict == "ack"
    outcome = testing.run(lambda job: {"at": datetime.now()}, vez.Message("q", "x", keep=60))
    assert outcome.verdict == "permanent"
    assert "result['at']" in str(outcome.error)


def test_result_of_a_pool_is_the_result_of_the_job():
    with ThreadPoolExecutor() as pool:
        assert testing.run(
            lambda job: [pool.submit(abs, each) for each in (-1, -2)], vez.Message("q", "x", keep=60)
        ).result == [1, 2]


def test_handler_continues_at_its_checkpoint_and_reads_counts():
    job = testing.job(vez.Message("q", "x"), progress={"page": 2}, counts=vez.Counts(failed=1))
    outcome = testing.run(lambda job: job.set_progress(job.progress["page"] + job.counts.failed), job)
    assert outcome.progress == 3


def test_job_does_not_publish_a_batch_whose_block_has_failed():
    def handler(job):
        job.chain(vez.Message("before", "x"))
        with pytest.raises(KeyError), job.batch(vez.Message("mails", "x")) as batch:
            batch.publish(vez.Message("rows", "x"))
            raise KeyError

    assert [each.queue for each in testing.run(handler, vez.Message("q", "x")).published] == ["before"]


def test_chain_fails_after_the_handler_has_ended(broker, client, queue):
    jobs = []
    client.publish(queue, "x")
    client.consume(queue, jobs.append)
    wait_until(lambda: broker.depth(queue) == 0)
    with pytest.raises(RuntimeError, match="handler has ended"):
        jobs[0].chain(vez.Message(queue, "late"))


def test_batch_is_only_open_during_its_block(broker, client, queue):
    batch = client.batch(vez.Message(queue, "follow-up", unique_key="import"))
    with pytest.raises(RuntimeError, match="'with' block"):
        batch.publish(vez.Message(queue, "early"))
    assert client.lookup(queue, "import").state == "UNKNOWN"
    with batch:
        assert client.lookup(batch).state == "WAITING_FOR_BATCH"
    with pytest.raises(RuntimeError, match="'with' block"):
        batch.publish(vez.Message(queue, "late"))
    assert broker.depth(queue) == 1


def test_batch_without_a_block_is_logged(python):
    output = python("""
        client.batch(vez.Message("forgotten", "x"))
        kept = vez.AsyncClient().batch(vez.Message("kept", "x"))
        with client.batch(vez.Message(queue, "x")): pass
        """).finish()
    assert re.findall(r"Queue (\w+): batch\(\) was called without a 'with' block", output) == ["forgotten", "kept"]


def test_cancelled_lookup_leaves_no_thread_that_delays_the_exit(python):
    python("""
        import asyncio
        async def main():
            waiting = asyncio.ensure_future(vez.AsyncClient().lookup(queue, "n", wait=600))
            await asyncio.sleep(0)
            waiting.cancel()
        client.publish(queue, "x", unique_key="n")
        asyncio.run(main())
        assert [each for each in threading.enumerate() if not each.daemon] == [threading.main_thread()]
        """).finish()


def test_failed_batch_does_not_cancel_a_newer_one_with_its_key(client, queue):
    old, new = (client.batch(vez.Message(queue, "follow-up", unique_key="import")) for _ in range(2))
    with pytest.raises(vez.VezError) as raised, old:
        client.cancel(old)
        new.__enter__()
        old.publish(vez.Message(queue, "member"))
    assert raised.value.reason == "BATCH_CLOSED"
    assert client.lookup(queue, "import").state == "WAITING_FOR_BATCH"


def test_member_whose_answer_was_lost_is_no_duplicate(broker, client, proxy, queue):
    with vez.Client(proxy.address) as producer, producer.batch(vez.Message(queue, "follow-up")) as batch:
        proxy.drops_answers = True
        batch.publish(vez.Message(queue, "member"))
        wait_until(lambda: broker.depth(queue) == 1)
        proxy.reset()
        proxy.drops_answers = False
    status = client.lookup(batch)
    assert (status.is_closed, status.counts) == (True, vez.Counts(unfinished=1))


def test_async_batch_needs_no_await_for_its_members(broker, queue):
    async def main():
        async with vez.AsyncClient(broker.address) as client:
            async with client.batch(vez.Message(queue, "follow-up", tenant="acme")) as batch:
                for _ in range(3_000):
                    batch.publish(vez.Message(queue, "member"))
                await batch.publish(vez.Message(queue, "last"))
            return await client.lookup(batch, wait=0.05)

    status = asyncio.run(main())
    assert (status.is_closed, status.counts) == (True, vez.Counts(unfinished=3_001))


def test_task_that_is_cancelled_while_it_opens_a_batch_frees_the_key(client, proxy, queue):
    async def fill(producer):
        async with producer.batch(vez.Message(queue, "follow-up", unique_key="k")):
            pytest.fail("The block must not begin")

    async def main():
        async with vez.AsyncClient(proxy.address) as producer:
            await producer.publish(queue, "opens the stream")
            proxy.drops_answers = True
            task = asyncio.create_task(fill(producer))
            await asyncio.to_thread(wait_until, lambda: client.lookup(queue, "k").counts is not None)
            task.cancel()
            with pytest.raises(asyncio.CancelledError):
                await task
            proxy.reset()
            proxy.drops_answers = False
            wait_until(lambda: client.lookup(queue, "k").counts is None)

    asyncio.run(main())


def test_progress_of_many_jobs_fits_into_requests(client, queue):
    handles = client.publish_all(messages_for(queue, ["x"] * 100, keep=60))
    finish = threading.Event()
    client.consume(queue, lambda job: (job.set_progress("x" * 1_000), finish.wait()), concurrency=100)
    try:
        wait_until(lambda: all(client.lookup(each).progress for each in handles))
    finally:
        finish.set()
    assert {client.lookup(each, wait=30).state for each in handles} == {"SUCCEEDED"}


def test_stop_job_is_not_repeated_after_a_broken_connection(client, proxy, queue):
    reasons = []

    def handler(job):
        reasons.append(None)
        job.stop.wait()
        reasons[-1] = job.stop_reason
        job.check_stop()

    client.declare_queue(queue, visibility_timeout=1, retry_delays=[0])
    published = client.publish(queue, "x")
    consumer = client.consume(queue, handler)
    wait_until(lambda: reasons)
    with vez.Client(proxy.address) as operator, ThreadPoolExecutor() as pool:
        operator.cancel(queue, "connects")
        proxy.drops_answers = True
        stopping = pool.submit(operator.admin.stop_job, queue=queue, message_id=published.id)
        wait_until(lambda: len(reasons) == 2)
        proxy.reset()
        proxy.drops_answers = False
        assert stopping.exception().reason == "OUTCOME_UNKNOWN"
    consumer.stop(0)
    consumer.wait()
    assert reasons == ["cancelled", "shutdown"]


def test_run_without_consume_warns(python):
    python("client.run()").await_output("run() was called before consume()")


def test_messages_of_a_job_inherit_its_lane():
    def handler(job):
        for lane in (None, "", "other"):
            job.chain(vez.Message("q", "x", lane=lane))

    published = testing.run(handler, vez.Message("q", "x", lane="own")).published
    assert [each.lane for each in published] == ["own", "", "other"]


@pytest.mark.parametrize("step", [vez.Message("missing", "x"), vez.Message("too-large", bytes(70_000))])
def test_job_whose_messages_are_rejected_is_not_repeated(broker, client, step):
    published = client.publish(broker.create_queue(max_attempts=20), "x", type="charge", keep=60)
    client.consume(published.queue, lambda job: job.chain(step))
    status = client.lookup(published, wait=30)
    assert (status.state, status.attempts) == ("DEAD", 1)
    assert status.error.startswith("[charge] cannot publish")


def test_cancellation_needs_no_extension_and_is_logged_once(broker, client, caplog, monkeypatch):
    def handler(job):
        job.chain(vez.Message(job.queue, "next"))
        client.cancel(published)
        job.stop.wait()

    monkeypatch.setattr("vez._attempt._EXTEND_MS", 600_000)
    published = client.publish(broker.create_queue(lease_ms=600_000), "x", handle=True)
    client.consume(published.queue, handler)
    wait_until(lambda: "not published" in caplog.text)
    logged = [each for each in caplog.messages if published.id in each or f"Queue {published.queue}:" in each]
    assert (len(logged), broker.depth(published.queue)) == (1, 0)


def test_skipped_batch_leaves_the_existing_one_alone(client, queue):
    follow_up = vez.Message(queue, "x", unique_key="import", on_conflict="skip")
    with client.batch(follow_up) as first:
        with client.batch(follow_up) as second:
            second.publish(vez.Message(queue, "x"))
        with pytest.raises(ValueError, match="idempotency_key"), client.batch(follow_up) as third:
            third.publish(vez.Message(queue, "x", idempotency_key="k"))
        status = client.lookup(first)
    assert (second.published.status, status.is_closed, status.counts) == ("skipped", False, vez.Counts())


def test_cancelled_batch_fails_its_block(client, queue):
    with pytest.raises(vez.VezError) as raised, client.batch(vez.Message(queue, "x")) as batch:
        client.cancel(batch)
    assert raised.value.reason == "BATCH_CLOSED"


def test_members_wait_for_a_full_backlog_in_order(broker, client, queue):
    seen = []
    client.declare_queue(queue, per_tenant=vez.Limits(backlog=20))
    client.consume(queue, lambda job: seen.append(job.json()[0]))
    with client.batch(vez.Message(broker.create_queue(), "x", tenant="acme")) as batch:
        for number in range(200):  # So large that a chunk needs several requests, and that the producer must wait.
            batch.publish(vez.Message(queue, [number, "x" * 30_000]))
        assert seen
    wait_until(lambda: client.lookup(batch).counts.all_succeeded)
    assert seen == list(range(200))


def test_member_keeps_its_retry_key_at_a_full_backlog(broker, client, queue, monkeypatch):
    client.declare_queue(queue, per_tenant=vez.Limits(backlog=1))
    blocker = client.publish(queue, "x", tenant="acme", handle=True)
    retries, retry_key = [], _publisher._QueueSender._retry_key
    with client.batch(vez.Message(broker.create_queue(), "x", tenant="acme")) as batch:
        monkeypatch.setattr(
            _publisher._QueueSender, "_retry_key", lambda *args: retries.append(retry_key(*args)) or retries[-1]
        )
        batch.publish(vez.Message(queue, "x"))
        wait_until(lambda: len(retries) >= 3)
        client.cancel(blocker)
    assert [(each.key, each.positions) for each in retries[1:3]] == [(retries[0].key, [0])] * 2


def test_member_times_out_without_holding_up_other_tenants(broker, client, queue):
    client.declare_queue(queue, per_tenant=vez.Limits(backlog=1))
    with vez.Client(broker.address, timeout=2) as producer:
        batch = producer.batch(vez.Message(broker.create_queue(), "x", tenant="acme"))
        with pytest.raises(vez.VezError) as raised, batch:
            for member in messages_for(queue, range(1_000)):
                batch.publish(member)
            producer.publish(queue, "x", tenant="zenith")
    assert (raised.value.reason, client.lookup(batch).state) == ("TENANT_BACKLOG_FULL", "UNKNOWN")
    assert broker.temporary.drain(queue, lambda job: None) == 1


def test_published_and_declared_schedules_have_jitter(client, queue):
    client.publish(queue, "x", unique_key="published", cron="0 9 L * *", jitter=1_800)
    client.declare_schedules(queue, [vez.Message(queue, "x", unique_key="declared", every=1_800, jitter=1_800)])
    for key in ("published", "declared"):
        assert client.lookup(queue, key).jitter.total_seconds() == 1_800


def test_concurrent_batches_wait_for_a_full_backlog(client, queue):
    client.declare_queue(queue, per_tenant=vez.Limits(backlog=50, rate=300, burst=10))
    seen = []
    client.consume(queue, lambda job: seen.append(job.payload), concurrency=4)
    together = threading.Barrier(4)

    def run_import(name):
        with client.batch(vez.Message(queue, name, tenant="acme")) as batch:
            together.wait()
            for row in range(150):
                batch.publish(vez.Message(queue, f"{name} {row}"))

    with ThreadPoolExecutor(4) as pool:
        list(pool.map(run_import, "abcd"))
    wait_until(lambda: len(seen) >= 604)
    assert len(set(seen)) == len(seen) == 604
