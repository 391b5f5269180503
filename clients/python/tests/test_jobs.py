"""Chains, batches, results and progress: the mistakes that the conformance suite cannot make."""

import asyncio
import pickle
import re
import threading
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime

import pytest
from harness import wait_until

import vez
from vez import testing


@pytest.mark.parametrize(
    ("options", "field"),
    [
        ({"keep": 3_600_000}, "keep"),
        ({"keep": 60, "idempotency_key": "k"}, "name"),
        ({"every": 0.5, "name": "n"}, "every"),
        ({"every": 60}, "name"),
        ({"every": 60, "cron": "* * * * *", "name": "n"}, "every, cron and zone"),
        ({"zone": "UTC", "name": "n"}, "every, cron and zone"),
        ({"lane": "x" * 129}, "lane"),
    ],
)
def test_invalid_option_names_its_field(options, field):
    with pytest.raises(ValueError, match=f"^{field} (must|is|conflict)"):
        testing.job("x", **options)


@pytest.mark.parametrize(
    ("handler", "text"),
    [
        (lambda job: job.then("q", "x", tenant="other"), "tenant must be 'acme'"),
        (lambda job: job.then("q", "x", idempotency_key="k"), "idempotency_key"),
        (lambda job: [job.then("q", "x") for _ in range(1_025)], "at most 1024 messages"),
        (lambda job: pickle.loads(pickle.dumps(job)).then("q", "x"), "another process"),
        (lambda job: job.batch("q", "x"), "needs a 'with' block"),
        (lambda job: job.batch("q", "x").publish("q", "x"), "inside its 'with' block"),
        (lambda job: job.set_progress("x" * 1_024), "progress must be at most 1024 bytes"),
    ],
)
def test_mistake_of_a_handler_fails_its_job(handler, text):
    outcome = testing.run(handler, "x", tenant="acme")
    assert (outcome.verdict, outcome.published) == ("retry", [])
    assert text in str(outcome.error)


def test_result_is_only_checked_if_it_is_kept():
    assert testing.run(lambda job: datetime.now(), "x").verdict == "ack"
    outcome = testing.run(lambda job: {"at": datetime.now()}, "x", keep=60)
    assert outcome.verdict == "permanent"
    assert "result['at']" in str(outcome.error)


def test_result_of_a_pool_is_the_result_of_the_job():
    with ThreadPoolExecutor() as pool:
        assert testing.run(lambda job: [pool.submit(abs, each) for each in (-1, -2)], "x", keep=60).result == [1, 2]


def test_handler_continues_at_its_checkpoint_and_reads_counts():
    job = testing.job("x", progress={"page": 2}, counts=vez.Counts(failed=1))
    outcome = testing.run(lambda job: job.set_progress(job.progress["page"] + job.counts.failed), job)
    assert outcome.progress == 3


def test_job_does_not_publish_a_batch_whose_block_has_failed():
    def handler(job):
        job.then("before", "x")
        with pytest.raises(KeyError), job.batch("mails", "x") as batch:
            batch.publish("rows", "x")
            raise KeyError

    assert [each.queue for each in testing.run(handler, "x").published] == ["before"]


def test_then_fails_after_the_handler_has_ended(broker, client, queue):
    jobs = []
    client.publish(queue, "x")
    client.consume(queue, jobs.append)
    wait_until(lambda: broker.depth(queue) == 0)
    with pytest.raises(RuntimeError, match="handler has ended"):
        jobs[0].then(queue, "late")


def test_batch_is_only_open_during_its_block(broker, client, queue):
    batch = client.batch(queue, "follow-up")
    with pytest.raises(RuntimeError, match="'with' block"):
        batch.publish(queue, "early")
    assert client.lookup(queue, batch.name).state == "UNKNOWN"
    with batch:
        assert client.lookup(queue, batch.name).state == "WAITING_FOR_BATCH"
    with pytest.raises(RuntimeError, match="'with' block"):
        batch.publish(queue, "late")
    assert broker.depth(queue) == 1


def test_batch_without_a_block_is_logged(python):
    output = python("""
        client.batch("forgotten", "x")
        kept = vez.AsyncClient().batch("kept", "x")
        with client.batch(queue, "x"): pass
        """).finish()
    assert re.findall(r"Queue (\w+): batch\(\) was called without a 'with' block", output) == ["forgotten", "kept"]


def test_cancelled_lookup_leaves_no_thread_that_delays_the_exit(python):
    python("""
        import asyncio
        async def main():
            waiting = asyncio.ensure_future(vez.AsyncClient().lookup(queue, "n", wait=600))
            await asyncio.sleep(0)
            waiting.cancel()
        client.publish(queue, "x", name="n")
        asyncio.run(main())
        assert [each for each in threading.enumerate() if not each.daemon] == [threading.main_thread()]
        """).finish()


def test_failed_batch_does_not_cancel_a_newer_one_with_its_name(client, queue):
    old, new = (client.batch(queue, "follow-up", name="import") for _ in range(2))
    with pytest.raises(vez.VezError) as raised, old:
        new.__enter__()
        old.publish(queue, "member")
    assert raised.value.reason == "BATCH_CLOSED"
    assert client.lookup(queue, "import").state == "WAITING_FOR_BATCH"


def test_member_whose_answer_was_lost_is_no_duplicate(broker, client, proxy, queue):
    with vez.Client(proxy.address) as producer, producer.batch(queue, "follow-up") as batch:
        proxy.drops_answers = True
        batch.publish(queue, "member", idempotency_key="row 1")
        wait_until(lambda: broker.depth(queue) == 1)
        proxy.reset()
        proxy.drops_answers = False
    status = client.lookup(queue, batch.name)
    assert (status.is_closed, status.counts) == (True, vez.Counts(unfinished=1))


def test_async_batch_needs_no_await_for_its_members(broker, queue):
    async def main():
        async with vez.AsyncClient(broker.address) as client:
            async with client.batch(queue, "follow-up", tenant="acme") as batch:
                for _ in range(3_000):
                    batch.publish(queue, "member")
                await batch.publish(queue, "last")
            return await client.lookup(queue, batch.name, tenant="acme", wait=0.05)

    status = asyncio.run(main())
    assert (status.is_closed, status.counts) == (True, vez.Counts(unfinished=3_001))


def test_progress_of_many_jobs_fits_into_requests(client, queue):
    names = [each.name for each in client.publish_all(queue, ["x"] * 100, keep=60)]
    finish = threading.Event()
    client.consume(queue, lambda job: (job.set_progress("x" * 1_000), finish.wait()), concurrency=100)
    try:
        wait_until(lambda: all(client.lookup(queue, each).progress for each in names))
    finally:
        finish.set()
    assert {client.lookup(queue, each, wait=30).state for each in names} == {"SUCCEEDED"}


def test_stop_job_is_not_repeated_after_a_broken_connection(client, proxy, queue):
    reasons = []

    def handler(job):
        reasons.append(None)
        job.stop.wait()
        reasons[-1] = job.stop_reason
        job.check_stop()

    client.declare_queue(queue, visibility_timeout=1, max_retry_delay=0)
    published = client.publish(queue, "x")
    consumer = client.consume(queue, handler)
    wait_until(lambda: reasons)
    with vez.Client(proxy.address) as operator, ThreadPoolExecutor() as pool:
        operator.cancel(queue, "connects")
        proxy.drops_answers = True
        stopping = pool.submit(operator.stop_job, queue, published.id)
        wait_until(lambda: len(reasons) == 2)
        proxy.reset()
        proxy.drops_answers = False
        assert stopping.exception().reason == "OUTCOME_UNKNOWN"
    consumer.stop(0)
    consumer.wait()
    assert reasons == ["cancelled", "shutdown"]


def test_run_without_consume_warns(python):
    python("client.run()").await_output("run() was called before consume()")


def test_only_different_tenants_share_a_name_or_an_idempotency_key(client, queue):
    client.declare_queue(queue)
    for field in ("name", "idempotency_key"):
        with pytest.raises(ValueError, match=f"^{field} must be unique within a tenant"):
            client.publish_all(queue, [1, 2], **{field: "row"})
    assert client.lookup(queue, "row").state == "UNKNOWN"
    client.publish_all(queue, [vez.Message(1, tenant="acme"), 2], name="row")
    assert [client.lookup(queue, "row", tenant=each).state for each in ("acme", "")] == ["PENDING", "PENDING"]
