"""Several cells. The shared broker is the cell ``a``."""

import asyncio
import json
import threading
import uuid
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import grpc
import pytest
from harness import PATIENCE, wait_until

import vez
from vez import _publisher, testing

VECTORS = json.loads((Path(__file__).parents[2] / "conformance/cells.json").read_text("utf-8"))
PINS = "pin:in-a=a;pin:in-b=b"


@pytest.fixture(scope="module")
def second():
    with testing.broker() as temporary:
        yield temporary


@pytest.fixture
def other():
    return uuid.uuid4().hex


@pytest.fixture
def address(broker, second, queue, other):
    """`queue` belongs to the cell a, and `other` to the cell b."""
    return f"a={broker.address};b={second.address};{PINS};pin:{queue}=a;pin:{other}=b"


@pytest.fixture
def client(address, queue, other):
    with vez.Client(address, shutdown_timeout=0) as client:
        for each in (queue, other):
            client.declare_queue(each, max_attempts=1)
        yield client


def test_vectors(monkeypatch):
    for route in VECTORS["routes"]:
        monkeypatch.setenv("VEZ_ADDR", route["address"])
        cells = vez.Client()._cells
        assert [cells.of(route["queue"], route["tenant"]).name for _ in range(2)] == [route["cell"]] * 2, route
    for address in VECTORS["invalid"]:
        with pytest.raises(ValueError, match=r"^address: expected"):
            vez.Client(address)


def test_one_api_key_or_one_for_each_cell():
    def keys(api_key):
        return [each.nodes._endpoints.api_key for each in vez.Client("a=localhost;b=[::1]", api_key=api_key)._cells.all]

    assert keys("s3cret==") == ["s3cret==", "s3cret=="]
    assert keys("c=3; b = 2= ;a=1") == ["1", "2="]
    with pytest.raises(ValueError, match=r"^api_key must have exactly one b=KEY entry .*, but has 0$"):
        keys("a=s3cret")


def test_tls_files_apply_to_the_cells_that_use_tls(tmp_path):
    (file := tmp_path / "ca.pem").write_text("-----BEGIN CERTIFICATE-----")
    cells = vez.Client("a=http://host;b=https://host", tls_ca=file)._cells.all
    assert [bool(each.nodes._endpoints.tls) for each in cells] == [False, True]
    with pytest.raises(ValueError, match="begins with https://"):
        vez.Client("a=http://host;b=http://host", tls_ca=file)


def test_concurrency_is_divided_among_the_cells_for_workers():
    client = vez.Client("a=host;b=host;c=host;consume:c,a")
    cells, parts = zip(*client._cells.divide(5))
    assert ([each.name for each in cells], sorted(parts)) == (["a", "c"], [2, 3])
    with pytest.raises(ValueError, match="at least 2, one per cell"):
        client.consume("q", print, concurrency=1)


def test_calls_for_a_tenant_go_to_its_cell(client, second, queue):
    tenants = ["in-b", "in-a", ""]
    ids = [
        each.id for each in client.publish_all(vez.Message(queue, "x", tenant=each, unique_key="n") for each in tenants)
    ]
    assert [client.lookup(queue, "n", tenant=each).id for each in tenants] == ids
    assert [second.client.lookup(queue, "n", tenant=each).id for each in tenants] == [ids[0], "", ""]
    with pytest.raises(vez.UniqueKeyConflict, match="Cell b"):
        client.publish(queue, "x", tenant="in-b", unique_key="n")
    client.publish(queue, "x", tenant="in-b")
    assert (client.cancel(queue, "n", tenant="in-b"), client.cancel_all(queue, "in-b")) == ("CANCELLED", 1)
    second.client.publish(queue, "x")
    assert client.cancel_all(queue, "default") == 2


def test_messages_of_a_batch_or_job_stay_in_its_cell_unless_they_could_not_be_found(client, second, queue, other):
    misplaced = "belongs to cell a, but this message stays in cell b"
    with client.batch(vez.Message(other, "follow-up", keep=60)) as batch:
        with pytest.raises(ValueError, match=misplaced):
            batch.publish(vez.Message(queue, "x", unique_key="k"))
        batch.publish(vez.Message(queue, "member", keep=60))
    assert second.drain(queue, lambda job: None) == 1
    published = client.publish(other, "x", tenant="in-b", keep=60)

    client.consume(other, lambda job: job.then(vez.Message(queue, "x", unique_key="n")))

    assert misplaced in client.lookup(batch, wait=PATIENCE).error
    assert client.lookup(published, wait=PATIENCE).state == "SUCCEEDED"


def test_worker_runs_jobs_from_all_cells_and_any_job_can_be_stopped(client, queue):
    ids = [client.publish(queue, "x", tenant=each).id for each in ("in-a", "in-a", "in-b")]
    started, finish = [], threading.Event()
    consumer = client.consume(queue, lambda job: (started.append(job.id), finish.wait()))
    try:
        wait_until(lambda: len(started) >= 2)
        assert set(started) == {ids[0], ids[2]}
        with pytest.raises(ValueError, match="in_cell"):
            client.admin.stop_job(queue=queue, message_id=ids[2])
        client.admin.in_cell_of("in-b").stop_job(queue=queue, message_id=ids[2], drop=True)
        with pytest.raises(vez.VezError) as raised:
            client.admin.in_cell("a").stop_job(queue=queue, message_id=ids[1])
        assert raised.value.reason == "LEASE_NOT_FOUND"
    finally:
        finish.set()
    consumer.stop()
    consumer.wait()


def test_async_client(client, address, queue):
    async def main():
        jobs = asyncio.Queue()

        async def handle(job):
            jobs.put_nowait(job.tenant)

        async with vez.AsyncClient(address) as own:
            await own.publish_all([vez.Message(queue, "x", tenant=each) for each in ("in-a", "in-b")])
            consumer = own.consume(queue, handle)
            assert {await jobs.get(), await jobs.get()} == {"in-a", "in-b"}
            consumer.stop()
            await consumer.wait()

    asyncio.run(asyncio.wait_for(main(), PATIENCE))


def test_silent_cell_does_not_hold_up_other_tenants(broker, proxy, queue, monkeypatch):
    monkeypatch.setattr(_publisher, "_UNANSWERED_BYTES", 10_000)
    monkeypatch.setattr(_publisher, "_SILENCE_SECONDS", 0.05)
    proxy.is_silent = True
    with vez.Client(f"b={proxy.address};a={broker.address};{PINS}") as client:
        waiting = client.send(vez.Message(queue, bytes(20_000), tenant="in-b"))
        error = client.send(vez.Message(queue, "x", tenant="in-b")).exception(0)
        assert (error.is_retryable, "its buffer is full" in str(error)) == (True, True)
        assert str(error).startswith("Cell b: ")
        client.consume(queue, lambda job: "done")
        published = client.publish(queue, "x", tenant="in-a", keep=60)
        assert client.lookup(published, wait=PATIENCE).result == "done"
        proxy.is_silent = False
        proxy.reset()
        waiting.exception()


def test_cells_that_reject_a_declaration_are_named_and_stop_the_worker(broker, other, caplog):
    server = grpc.server(ThreadPoolExecutor(1))  # Without any service.
    port = server.add_insecure_port("127.0.0.1:0")
    server.start()
    try:
        with vez.Client(f"a={broker.address};b=127.0.0.1:{port};c=127.0.0.1:{port};{PINS}") as client:
            with pytest.raises(vez.VezError, match=r"^Not declared in cells b, c "):
                client.declare_queue(other)
            client.publish(other, "x", tenant="in-a")
            with pytest.raises(vez.VezError) as raised:
                client.consume(other, lambda job: None).wait()
    finally:
        server.stop(0)
    assert raised.value.code == "UNIMPLEMENTED"
    assert f"Queue {other} in cell " in caplog.text


def test_errors_name_the_cell(second, other):
    with vez.Client(f"a=127.0.0.1:1;b={second.address};{PINS}") as client:
        with pytest.raises(vez.VezError, match=r"^Cell b: queue "):
            client.publish(other, b"x", tenant="in-b")
        with pytest.raises(vez.VezError, match=r"^Cell b: queue "):
            client.cancel(other, "name", tenant="in-b")
