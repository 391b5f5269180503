import asyncio
import contextvars
import functools
import inspect
import signal
import sys
import threading
import time
from concurrent.futures import Future

import pytest
from harness import PATIENCE, assert_response_time, messages_for, reserved_port, throw, wait_until

import vez


@pytest.fixture
def run(broker):
    """Runs a coroutine function with a client."""

    def start(test, **options):
        async def main():
            async with vez.AsyncClient(**{"address": broker.address, **options}) as client:
                await asyncio.wait_for(test(client), PATIENCE)

        asyncio.run(main())

    return start


def test_has_the_methods_and_arguments_of_the_threaded_client():
    for name in {name for name in vars(vez.Client) if name[0] != "_"} - {"send", "flush"} | {"__init__"}:
        members = (getattr(each, name) for each in (vez.Client, vez.AsyncClient))
        threaded, async_ = (inspect.signature(getattr(each, "fget", each)).parameters for each in members)
        assert [(each.name, each.default) for each in threaded.values()] == [
            (each.name, each.default) for each in async_.values()
        ]


def test_runs_500_jobs_at_once_on_the_loop_of_the_caller(run, broker, queue):
    variable, seen = contextvars.ContextVar("variable"), []

    async def test(client):
        together, threads = asyncio.Event(), threading.active_count()

        async def handle(job):
            seen.append((threading.current_thread(), variable.get(), threading.active_count() - threads < 20))
            if len(seen) == 500:
                together.set()
            await together.wait()

        variable.set("inherited")
        await client.publish_all(messages_for(queue, range(500)))
        client.consume(queue, handle, concurrency=500)
        await together.wait()

    run(test)
    assert set(seen) == {(threading.current_thread(), "inherited", True)}
    assert (broker.depth(queue), broker.depth(queue + ".dlq")) == (0, 0)


def test_cancelling_a_job_cancels_its_task(run, broker):
    queue = broker.create_queue(lease_ms=3_000)

    async def test(client):
        events = asyncio.Queue()

        async def handle(job):
            try:
                events.put_nowait("started")
                await asyncio.Event().wait()
            except asyncio.CancelledError:
                events.put_nowait(job.stop_reason)
                raise

        client.consume(queue, handle)
        await client.publish(queue, b"", tenant="acme", unique_key="name")
        await events.get()
        assert await client.cancel(queue, "name", tenant="acme") == "RUNNING"
        assert await events.get() == "cancelled"

    run(test)
    assert (broker.depth(queue), broker.depth(queue + ".dlq")) == (0, 0)


async def fails_later():
    await asyncio.sleep(0)
    raise OSError("later")


@pytest.mark.parametrize(
    ("action", "error"),
    [
        (lambda client: sys.exit(3), "SystemExit: 3"),
        (lambda client: throw(asyncio.CancelledError()), "CancelledError"),
        (lambda client: asyncio.current_task().cancel(), "interrupted"),
        (lambda client: fails_later(), "later"),
        (lambda client: asyncio.ensure_future(fails_later()), "later"),
        (lambda client: [asyncio.ensure_future(asyncio.sleep(0))], "must await"),
        (lambda client: Future(), "must await"),
        (lambda client: client.run(), "waits for the handler"),
    ],
)
def test_fails_only_the_job(run, broker, queue, action, error):
    async def handle(client, job):
        return action(client) if job.payload == b"bad" else None

    async def test(client):
        client.consume(queue, functools.partial(handle, client))
        await client.publish_all(messages_for(queue, [b"bad", b"good"]))
        assert error in await asyncio.to_thread(broker.failure, queue)
        await asyncio.to_thread(wait_until, lambda: broker.depth(queue) == 0)

    run(test)
    assert broker.depth(queue + ".dlq") == 0


def test_rejects_handler_that_would_block_the_loop(run):
    async def test(client):
        with pytest.raises(TypeError, match="async def"):
            client.consume("q", lambda job: None)

    run(test)


def test_publishing_does_not_block_the_loop(run):
    async def test(client):
        publishing = asyncio.ensure_future(client.publish_all(messages_for("q", [bytes(20_000_000)] * 2)))
        started = time.monotonic()
        await asyncio.sleep(0.01)
        assert_response_time(started, 2)
        with pytest.raises(vez.VezError, match="not confirmed"):
            await publishing

    run(test, address=f"localhost:{reserved_port()}", timeout=3)


def test_handler_may_close_the_client(run, broker, queue):
    async def test(client):
        async def handle(job):
            await client.close()
            await client.publish(queue + ".dlq", b"still possible")

        consumer = client.consume(queue, handle)
        with pytest.raises(asyncio.TimeoutError):  # Giving up the wait does not affect the consumer.
            await asyncio.wait_for(consumer.wait(), 0.01)
        await client.publish(queue, b"")
        await client.run()
        await consumer.wait()

    run(test)
    assert (broker.depth(queue), broker.take(queue + ".dlq")[0]) == (0, b"still possible")


def test_worker_whose_loop_has_closed_keeps_no_messages(broker, client, queue, caplog):
    async def main():
        return vez.AsyncClient(broker.address).consume(queue, asyncio.sleep)

    consumer = asyncio.run(main())
    client.publish(queue, b"kept")
    consumer._consumer._shell.ended.result(PATIENCE)
    assert "event loop is closed" in caplog.text
    assert broker.take(queue)[0] == b"kept"


@pytest.mark.parametrize("number", [signal.SIGTERM, signal.SIGINT])
def test_signal_finishes_short_job_and_releases_long_one(python, broker, client, queue, number):
    client.declare_queue(queue, max_attempts=2)
    client.publish_all(messages_for(queue, [0, 600]))
    worker = python("""
        import asyncio
        async def main():
            client = vez.AsyncClient(shutdown_timeout=2)
            async def handle(job):
                print('started', job.json())
                while not consumer._consumer._shell.is_stopping: await asyncio.sleep(0.01)
                await asyncio.sleep(job.json())
            consumer = client.consume(queue, handle, concurrency=2)
            await client.run()
        asyncio.run(main())
        """)
    worker.await_output("started 600")
    worker.process.send_signal(number)
    assert "stopped (shutdown)" in worker.finish()
    assert (broker.depth(queue), broker.stat(queue, "inFlight"), broker.attempts(queue)) == (1, 0, (b"600", 0))


def test_skips_a_task_whose_lease_has_expired_before_its_first_step(broker, client, python):
    queue = broker.create_queue(lease_ms=1_000, max_attempts=5)
    client.publish_all(messages_for(queue, [b"freezing", b"waiting"]))
    worker = python(
        f"""
        import asyncio, os, signal, vez

        async def handle(job):
            print("started", job.payload)
            if job.payload == b"freezing":
                os.kill(os.getpid(), signal.SIGSTOP)

        async def main():
            async with vez.AsyncClient() as client:
                client.consume({queue!r}, handle, concurrency=2)
                await asyncio.Event().wait()

        asyncio.run(main())
        """,
        prelude=False,
    )
    worker.await_output("freezing")
    assert {broker.take(queue)[0] for _ in range(2)} == {b"freezing", b"waiting"}
    worker.process.send_signal(signal.SIGCONT)
    wait_until(lambda: "skipped message" in worker.output or "waiting" in worker.output)
    assert "waiting" not in worker.output
