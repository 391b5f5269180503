"""The helpers for the tests of applications, and the examples of the README."""

import re
import socket
from pathlib import Path

import pytest
from harness import messages_for, wait_until

import vez
from vez import testing


def handle(job):
    job.check_stop()
    job.used["tokens"] = 5
    if job.json()["fails"] and not job.is_last_attempt:
        raise vez.RetryAfter(3_600)


async def handle_async(job):
    handle(job)


@pytest.mark.parametrize("handler", [handle, handle_async])
def test_runs_handler_without_broker(handler):
    assert testing.run(handler, vez.Message("q", {"fails": False})) == testing.HandlerResult("ack", used={"tokens": 5})
    assert testing.run(handler, vez.Message("q", {"fails": True})).verdict == "retry_after"
    assert testing.run(handler, testing.job(vez.Message("q", {"fails": True}), is_last_attempt=True)).verdict == "ack"
    assert isinstance(testing.run(handler, vez.Message("q", {})).error, KeyError)
    assert isinstance(testing.run(handler, testing.job(vez.Message("q", {}), stop_reason="timeout")).error, vez.Stopped)


@pytest.mark.parametrize("handler", [handle, handle_async])
def test_drains_what_can_start_now(broker, client, queue, handler):
    client.declare_queue(queue, max_attempts=2)
    client.publish_all(messages_for(queue, [{"fails": True}, *[{"fails": False}] * 20]))
    client.publish(queue, {"fails": False}, delay=3_600)
    assert [broker.temporary.drain(queue, handler) for _ in range(2)] == [21, 0]
    with pytest.raises(RuntimeError, match="Cannot drain queue missing"):
        broker.temporary.drain("missing", handler)


def check(job):
    assert job.json()["is_right"], "in the handler"


async def check_async(job):
    check(job)


@pytest.mark.parametrize("handler", [check, check_async])
def test_drain_raises_only_a_failed_assertion(broker, client, queue, handler):
    client.publish_all(messages_for(queue, [{}, {"is_right": False}, {"is_right": True}]))
    with pytest.raises(AssertionError, match="in the handler"):
        broker.temporary.drain(queue, handler)


def test_drain_fails_if_a_job_is_declined(broker, client, queue):
    client.publish(queue, {}, type="new")
    with pytest.raises(AssertionError, match="unknown job type new"):
        broker.temporary.drain(queue, vez.JobType("old", dict, queue=queue).handler(lambda job, payload: None))


def test_drain_does_not_prefetch(broker, client, queue):
    client.publish_all(messages_for(queue, range(1, 201)))
    leased = []
    broker.temporary.drain(queue, lambda job: job.json() % 50 or leased.append(broker.stat(queue, "inFlight")))
    assert leased == [1] * 4


def test_stops_broker_after_a_failure():
    with pytest.raises(ZeroDivisionError), testing.broker() as broker:
        broker.client.declare_queue("q")
        raise ZeroDivisionError
    with pytest.raises(ConnectionRefusedError):
        socket.create_connection(("127.0.0.1", broker.address.rpartition(":")[2]))


def test_drains_with_frozen_time_and_a_proxy(python, broker):
    code = f"""
        from freezegun import freeze_time
        from vez import testing
        broker = testing.Broker({broker.address!r}, {broker.temporary.console!r}, client)
        with freeze_time("2020-01-01"):
            client.declare_queue(queue)
            client.publish(queue, "x")
            assert broker.drain(queue, lambda job: print("frozen at", time.time())) == 1
        """
    assert "frozen at 1577836800" in python(code, http_proxy="http://127.0.0.1:1", no_proxy="").finish()


@pytest.mark.parametrize(("command", "error"), [("/missing/vez", "Install Vez"), ("false", "did not start")])
def test_explains_why_no_broker_starts(monkeypatch, command, error):
    monkeypatch.setenv("VEZ", command)
    with pytest.raises(RuntimeError, match=error), testing.broker():
        pass


def test_examples_of_the_readme_run_and_have_correct_types(python, broker, tmp_path):
    readme = (Path(__file__).parent.parent / "README.md").read_text()
    examples = re.findall("```python\n(.*?)```", readme, re.DOTALL)
    files = ["reports.py", "test_reports.py", "producer.py", "webhooks.py", "supervised.py"]
    assert len(examples) == len(files)
    for file, example in zip(files, examples):
        (tmp_path / file).write_text(example)

    for queue, word, jobs in [("reports", "acme", 100), ("webhooks", "delivered", 500)]:
        worker = python("", f"{queue}.py")
        wait_until(lambda worker=worker, word=word, jobs=jobs: worker.output.count(word) == jobs)
        worker.process.terminate()
        assert "zenith" in worker.finish()[:500] or queue == "webhooks"
        assert (broker.depth(queue), broker.depth(queue + ".dlq")) == (0, 0)
    assert "CANCELLED 2" in python("", "producer.py").finish()
    assert "2 passed" in python("", "-m", "pytest", "test_reports.py").finish()
    python("", "-m", "mypy", "--strict", *files).finish()
