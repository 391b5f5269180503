import asyncio
import functools
import subprocess
import sys
import threading
import uuid
from concurrent.futures import Future, ThreadPoolExecutor
from multiprocessing.pool import ThreadPool
from queue import SimpleQueue

import grpc
import pytest
from harness import PATIENCE, messages_for, throw, wait_until

import vez
from vez import _consumer, _runners
from vez._proto import service_pb2


async def coroutine(job):
    pass


async def async_generator(job):
    yield


class Awaitable:
    def __await__(self):
        yield


class Unprintable(Exception):
    def __str__(self):
        sys.exit()


def started(thread):
    thread.daemon = True
    thread.start()
    return thread


def completed(result):
    future = Future()
    future.set_result(result)
    return future


FAILING = {
    "coroutine": (lambda job: coroutine(job), "coroutine"),
    "awaitable": (lambda job: Awaitable(), "Awaitable"),
    "generator": (lambda job: (each for each in job.payload), "generator"),
    "async generator": (lambda job: async_generator(job), "async_generator"),
    "function": (lambda job: throw, "function"),
    "partial": (lambda job: functools.partial(throw, job), "partial"),
    "future of a coroutine": (lambda job: completed(coroutine(job)), "coroutine"),
    "list of coroutines": (lambda job: [coroutine(job), coroutine(job)], "coroutine"),
    "list of futures": (lambda job: [completed(1), ThreadPoolExecutor().submit(throw, OSError("disk"))], "disk"),
    "lazy map": (lambda job: map(print, job.payload), "map"),
    "thread": (lambda job: started(threading.Timer(PATIENCE, print)), "running Timer"),
    "process": (lambda job: subprocess.Popen([sys.executable, "-c", ""]), "running Popen"),
    "returned exception": (lambda job: OSError("disk"), "disk"),
    "surrogate": (lambda job: throw(ValueError("Ann \ud83d")), "Ann \\ud83d"),
    "huge text": (lambda job: throw(ValueError("€" * 4_000_000)), "€€€"),
    "no text": (lambda job: throw(Unprintable()), "Unprintable"),
    "exit": (lambda job: sys.exit(3), "SystemExit: 3"),
    "interrupt": (lambda job: throw(KeyboardInterrupt()), "KeyboardInterrupt"),
    "cancelled": (lambda job: throw(asyncio.CancelledError()), "CancelledError"),
    "used and error": (lambda job: job.used.update(tokens="x") or throw(OSError("disk")), "disk"),
    "misspelled attribute": (lambda job: setattr(job, "uses", {}), "uses"),
    "changed id": (lambda job: setattr(job, "id", []) or throw(OSError("disk")), "disk"),
}


@pytest.mark.parametrize(("handler", "error"), FAILING.values(), ids=list(FAILING))
def test_fails_only_the_job(broker, client, queue, handler, error):
    client.consume(queue, lambda job: handler(job) if job.payload == b"bad" else None)
    client.publish_all(messages_for(queue, [b"bad", b"good"]))
    assert error in broker.failure(queue)
    wait_until(lambda: broker.depth(queue) == 0)
    assert broker.depth(queue + ".dlq") == 0


@pytest.mark.parametrize(
    "used",
    [None, {"a": "1"}, {"a": -1}, {"\ud83d": 1}, {"": 1}, {"k" * 5_000_000: 1}, {str(each): 1 for each in range(101)}],
)
def test_acks_a_finished_job_and_logs_its_invalid_report(broker, client, queue, caplog, used):
    client.publish(queue, b"")
    client.consume(queue, lambda job: setattr(job, "used", used))
    wait_until(lambda: broker.depth(queue) == 0)
    assert broker.depth(queue + ".dlq") == 0
    assert "was not reported" in caplog.text
    assert "job.used" in caplog.text


@pytest.mark.parametrize(("pool", "submit"), [(ThreadPoolExecutor, "submit"), (ThreadPool, "apply_async")])
def test_job_ends_with_the_future_that_its_handler_returns(broker, client, queue, pool, submit):
    with pool(1) as threads:
        client.consume(queue, lambda job: getattr(threads, submit)(lambda: throw(OSError("in the pool"))))
        client.publish(queue, b"")
        assert "in the pool" in broker.failure(queue)


def test_settles_more_at_once_than_fits_into_a_request(broker, client, queue):
    together = threading.Barrier(200)

    def handle(job):
        job.used["k" * 10_000] = 1
        together.wait(PATIENCE)

    client.publish_all(messages_for(queue, [b""] * 200))
    client.consume(queue, handle, concurrency=200)
    wait_until(lambda: broker.depth(queue) == 0)
    assert broker.depth(queue + ".dlq") == 0


def test_starts_a_job_only_after_its_report_is_sent():
    started = []
    runner = _runners.Runner(print)
    runner.start = started.append
    shell = _consumer.Shell(None, "q", runner, None, concurrency=1, timeout=1, shutdown_timeout=1, name="")
    requests = shell._requests(0)  # gRPC asks for a request when it has sent the last one.
    assert next(requests).HasField("open")
    shell._machine.opened(1 << 20)
    assert next(requests).credit
    delivery = {"lease_id": b"a", "message": {"id": "a"}, "lease_ms": 3_600_000}
    shell._machine.response(service_pb2.SubscribeResponse(deliveries=[delivery]), _consumer._clock())

    assert (next(requests).started, started) == (b"a", [])
    with shell._lock:
        shell.disconnect()
    assert (list(requests), len(started)) == ([], 1)


def test_waits_for_its_queue_to_be_created_and_recreated(broker, client, caplog):
    queue, jobs = uuid.uuid4().hex, SimpleQueue()
    client.consume(queue, jobs.put)
    wait_until(lambda: "does not exist" in caplog.text)
    for _ in range(2):
        broker.create_queue(queue)
        assert client.publish(queue, b"").id == jobs.get(timeout=PATIENCE).id
        wait_until(lambda: broker.depth(queue) == 0)
        broker.call("fila.v1.FilaAdmin/DeleteQueue", queue=queue)


def test_logs_and_raises_rejection(caplog):
    server = grpc.server(ThreadPoolExecutor(1))  # It has no services.
    port = server.add_insecure_port("127.0.0.1:0")
    server.start()
    client = vez.Client(f"127.0.0.1:{port}")
    client.consume("q", print)
    with pytest.raises(vez.VezError) as error:
        client.run()
    server.stop(None).wait()
    assert error.value.code == "UNIMPLEMENTED"
    assert "the worker stopped" in caplog.text


def test_finishes_job_if_connection_breaks_during_shutdown(broker, proxy, queue):
    jobs, release = SimpleQueue(), threading.Event()
    with vez.Client(proxy.address) as client:
        consumer = client.consume(queue, lambda job: jobs.put(job) or release.wait(PATIENCE))
        client.publish(queue, b"")
        jobs.get(timeout=PATIENCE)
        consumer.stop()
        proxy.reset()
        wait_until(lambda: consumer._shell._stream_number > 0)
        release.set()
    assert (broker.depth(queue), broker.depth(queue + ".dlq")) == (0, 0)


@pytest.mark.parametrize("method", ["stop", "close"])
def test_handler_may_end_run_in_another_thread(broker, client, queue, method):
    def handle(job):
        for _ in range(2):
            consumer.stop() if method == "stop" else client.close()
        client.publish(queue + ".dlq", b"still possible")

    consumer = client.consume(queue, handle)
    client.publish_all(messages_for(queue, [b"first", b"second"]))
    with ThreadPoolExecutor(1) as thread:
        thread.submit(client.run).result(PATIENCE)
    assert broker.depth(queue) == 1
    assert broker.take(queue + ".dlq")[0] == b"still possible"


@pytest.mark.parametrize("method", ["wait", "run"])
def test_handler_cannot_wait_for_itself(broker, client, queue, method):
    consumer = client.consume(queue, lambda job: consumer.wait() if method == "wait" else client.run())
    client.publish(queue, b"")
    assert "waits for the handler" in broker.failure(queue)
