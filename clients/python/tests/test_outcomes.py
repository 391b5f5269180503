"""The shell around the state machine: hung handlers, liveness, contexts and outcomes."""

import asyncio
import contextvars
import decimal
import sys
import threading
from contextlib import suppress
from queue import SimpleQueue

import pytest
from harness import PATIENCE, messages_for, reserved_port, throw, wait_until

import vez
from vez import _consumer, _liveness, testing

user = contextvars.ContextVar("user", default="nobody")


@pytest.fixture
def skip(monkeypatch):
    """Advances the workers' monotonic clock by some seconds."""
    clock, skipped = _consumer._clock, []
    monkeypatch.setattr(_consumer, "_clock", lambda: clock()._replace(micros=clock().micros + sum(skipped)))
    monkeypatch.setattr(_liveness, "_checks", set())
    return lambda seconds: skipped.append(seconds * 1_000_000)


@pytest.fixture
def release():
    event = threading.Event()
    yield event
    event.set()


@pytest.fixture
def outcomes():
    return SimpleQueue()


@pytest.fixture
def worker(broker, outcomes):
    with vez.Client(broker.address, on_outcome=lambda job, outcome: outcomes.put(outcome)) as client:
        yield client


def test_hung_handler_does_not_keep_other_tenants_waiting(skip, broker, worker, outcomes, release, queue):
    def hang(job):
        if job.tenant == "acme":
            job.stop.wait()
            skip(5)
            release.wait()

    worker.declare_queue(queue, timeout=0.1, per_tenant=vez.Limits(concurrency=1))
    hung = worker.publish(queue, b"", tenant="acme", keep=60)
    worker.consume(queue, hang)
    outcome = outcomes.get(timeout=PATIENCE)
    assert (outcome.kind, outcome.is_error, type(outcome.error)) == ("retrying", True, TimeoutError)
    assert outcome.error.__traceback__.tb_next.tb_frame.f_code is hang.__code__
    assert "was abandoned" in worker.lookup(hung).error
    worker.publish(queue, b"", tenant="zenith")
    assert outcomes.get(timeout=PATIENCE) == vez.Outcome("succeeded")
    worker.health()


def test_program_ends_if_too_many_handlers_hang(skip, broker, client, queue, caplog):
    stopped = []

    async def hang(job):
        while True:
            with suppress(asyncio.CancelledError):
                await asyncio.Event().wait()
            stopped.append(job)
            if len(stopped) == 4:
                skip(5)

    async def main():
        worker.consume(queue, hang, concurrency=4)
        await worker.run()

    client.declare_queue(queue, timeout=0.1)
    client.publish_all(messages_for(queue, [b""] * 4))
    worker = vez.AsyncClient(broker.address)
    for call in (lambda: asyncio.run(main()), worker.health):
        with pytest.raises(vez.VezError, match="4 abandoned handlers") as error:
            call()
        assert error.value.reason == "HANDLERS_HUNG"


def test_async_job_is_abandoned_if_its_thread_hangs(skip, broker, client, queue, release):
    async def handle(job):
        try:
            await asyncio.to_thread(release.wait)
        finally:
            skip(5)

    async def main():
        async with vez.AsyncClient(broker.address) as worker:
            worker.consume(queue, handle)
            try:
                return await asyncio.to_thread(broker.failure, queue)
            finally:
                release.set()

    client.declare_queue(queue, timeout=1, max_attempts=1)
    client.publish(queue, b"")
    assert "was abandoned" in asyncio.run(main())


def test_job_that_blocks_the_loop_costs_its_neighbour_no_attempt(skip, broker, client, queue):
    async def handle(job):
        started.append(job)
        while len(started) < 2 or job.tenant == "zenith":
            await asyncio.sleep(0)
        skip(2)
        wait_until(lambda: broker.stat(queue, "inFlight") == 1)
        skip(5)
        wait_until(lambda: client.lookup(blocker).attempts)
        consumer.stop()

    async def main():
        nonlocal consumer
        async with vez.AsyncClient(broker.address) as worker:
            consumer = worker.consume(queue, handle, concurrency=2)
            await consumer.wait()

    started, consumer = [], None
    client.declare_queue(queue, timeout=2, max_attempts=2)
    blocker, neighbour = (client.publish(queue, b"", tenant=each, handle=True) for each in ("acme", "zenith"))
    asyncio.run(main())
    assert [client.lookup(each).attempts for each in (blocker, neighbour)] == [1, 0]


def test_heartbeat_needs_no_broker_but_a_ticking_worker(skip, monkeypatch, tmp_path):
    file = tmp_path / "missing" / "heartbeat"
    monkeypatch.setenv("VEZ_HEARTBEAT_FILE", str(file))
    with vez.Client(f"127.0.0.1:{reserved_port()}") as client:
        with pytest.raises(ValueError, match="VEZ_HEARTBEAT_FILE"):
            client.consume("q", print)
        file.parent.mkdir()
        consumer = client.consume("q", print)
        file.unlink()
        wait_until(file.exists)
        client.health()
        with consumer._shell._lock, pytest.raises(vez.VezError, match="blocked"):
            skip(30)
            client.health()


def test_job_starts_with_the_context_of_consume_and_the_hook_gets_its_own(broker, queue):
    seen = SimpleQueue()

    def handle(job):
        seen.put(("handler", user.get()))
        user.set(job.tenant)
        assert decimal.getcontext().prec > 2
        decimal.getcontext().prec = 2

    def start():
        user.set("worker")
        decimal.getcontext()
        client.consume(queue, handle)

    with vez.Client(broker.address, on_outcome=lambda *_: seen.put(("hook", user.get()))) as client:
        contextvars.copy_context().run(start)
        for tenant in ("acme", "zenith"):
            client.publish(queue, b"", tenant=tenant)
            assert [seen.get(timeout=PATIENCE) for _ in range(2)] == [("handler", "worker"), ("hook", tenant)]
    assert broker.depth(queue + ".dlq") == 0


@pytest.mark.parametrize(
    ("handler", "attempts", "kind", "levels", "text"),
    [
        (lambda job: throw(KeyError("x")), 2, "retrying", ["ERROR"], "'x'"),
        (lambda job: throw(KeyError("x")), 1, "dead", ["ERROR"], "'x'"),
        (lambda job: throw(vez.RetryAfter(600)), 2, "retrying", ["WARNING"], "600"),
        (lambda job: throw(vez.Pause(600)), 2, "retrying", [], "600"),
        (lambda job: throw(vez.Pause(600)), 1, "dead", ["ERROR"], "600"),
        (lambda job: throw(vez.Snooze(600)), 1, "postponed", [], "600"),
        (lambda job: job.json(), 1, "postponed", ["WARNING"], "cannot decode the payload"),
        (lambda job: job.chain(vez.Message("missing", "")), 2, "dead", ["ERROR"], "missing"),
    ],
)
def test_reports_the_decision_of_the_broker(broker, worker, outcomes, caplog, handler, attempts, kind, levels, text):
    published = worker.publish(broker.create_queue(max_attempts=attempts), b"{")
    consumer = worker.consume(published.queue, lambda job: consumer.stop() or handler(job))
    consumer.wait()
    outcome = outcomes.get_nowait()
    assert (outcome.kind, outcome.is_error, outcomes.empty()) == (kind, "ERROR" in levels, True)
    assert text in str(outcome.error)
    assert [each.levelname for each in caplog.records if getattr(each, "vez_id", "") == published.id] == levels


def test_slow_or_failing_hook_holds_no_slot(broker, queue, release, caplog):
    with vez.Client(broker.address, on_outcome=lambda *_: release.wait() and throw(OSError("disk"))) as client:
        client.publish_all(messages_for(queue, [b""] * 3))
        client.consume(queue, lambda job: None)
        wait_until(lambda: broker.depth(queue) == 0)
        release.set()
    assert caplog.text.count("on_outcome failed") == 3


def test_async_hook_runs_on_the_loop_in_the_context_of_the_job(broker, queue):
    async def handle(job):
        user.set("acme")

    async def main():
        reports = asyncio.Queue()

        async def hook(job, outcome):
            await reports.put((user.get(), outcome.kind))

        async with vez.AsyncClient(broker.address, on_outcome=hook) as client:
            client.consume(queue, handle)
            await client.publish(queue, b"")
            assert await asyncio.wait_for(reports.get(), PATIENCE) == ("acme", "succeeded")
        with pytest.raises(TypeError, match="AsyncClient"):
            vez.Client(on_outcome=hook)

    asyncio.run(main())


def test_error_includes_its_causes():
    def handle(job):
        try:
            raise ValueError("x" * 5_000) from ConnectionError("refused")
        except ValueError:
            raise vez.RetryAfter(1)  # noqa: B904

    text = testing.run(handle, vez.Message("q", ""))._text
    assert text.startswith("RetryAfter: 1; caused by ValueError: xxx")
    assert text.endswith("xxx; caused by ConnectionError: refused")
    if sys.version_info >= (3, 11):
        group = ExceptionGroup("tasks", [OSError("disk")])  # noqa: F821
        assert "OSError: disk" in testing.run(lambda job: throw(group), vez.Message("q", ""))._text


def test_nothing_of_one_job_reaches_the_sentry_event_of_the_next(python):
    program = """
        import logging, sentry_sdk

        events = []
        sentry_sdk.init("http://key@127.0.0.1:1/1", before_send=lambda event, _: events.append(event))

        def handle(job):
            if job.tenant == "acme":
                sentry_sdk.set_user({"id": "ann"})
            sentry_sdk.add_breadcrumb(message=job.tenant)
            raise vez.RetryAfter(600) if job.tenant == "busy" else KeyError

        with client:
            client.declare_queue(queue, max_attempts=2)
            client.consume(queue, handle)
            for tenant in ("acme", "busy", "zenith"):
                published = client.publish(queue, b"", tenant=tenant, type="report", handle=True)
                while not client.lookup(published).attempts:
                    pass
                client.cancel(published)

        events = {each["tags"]["vez_tenant"]: each for each in events}
        assert (events.keys(), events["acme"]["user"]) == ({"acme", "zenith"}, {"id": "ann"})
        assert not events["zenith"].get("user")
        assert [each["message"] for each in events["zenith"]["breadcrumbs"]["values"]] == ["zenith"]
        assert events["zenith"]["transaction"] == "report"
        """
    python(program).finish()
