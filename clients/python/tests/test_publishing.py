import pickle
import socket
import sys
import time
from concurrent.futures import Future
from dataclasses import dataclass
from datetime import datetime, timedelta, timezone
from queue import SimpleQueue

import pytest
from harness import PATIENCE, assert_response_time, messages_for, reserved_port, wait_until

import vez


def test_reports_duplicates(client, queue):
    first, second = (client.publish(queue, b"", idempotency_key="key") for _ in range(2))
    assert (first.status, second) == ("created", vez.Published(first.id, "duplicate", queue, "", "", False))


@pytest.mark.parametrize("delay", [-0.001, -1e12, timedelta(seconds=-5)])
def test_negative_delay_means_now(broker, client, queue, delay):
    client.publish(queue, b"late", delay=delay)
    assert broker.take(queue)[0] == b"late"


def test_delay_of_zero_overrides_the_queue_and_time_is_kept(broker, client, queue):
    client.declare_queue(queue, delay=3_600)
    due = datetime.now(timezone(timedelta(hours=-7))) + timedelta(seconds=1)
    client.publish_all(
        [vez.Message(queue, "default"), vez.Message(queue, "now", delay=0), vez.Message(queue, "at", at=due)]
    )
    assert [broker.take(queue)[0] for _ in range(2)] == [b"now", b"at"]
    assert datetime.now(timezone.utc) >= due


@dataclass
class Order:
    items: tuple
    parent: object = None


@pytest.mark.parametrize(
    ("payload", "headers", "expected"),
    [
        ("é", {}, ("é".encode(), {})),
        (None, {}, (b"null", {"content-type": "application/json"})),
        ([1.5], {"Content-Type": "own"}, (b"[1.5]", {"Content-Type": "own"})),
        (
            Order(("é",), Order(())),
            {},
            ('{"items":["é"],"parent":{"items":[],"parent":null}}'.encode(), {"content-type": "application/json"}),
        ),
    ],
)
def test_encodes_payload(broker, client, queue, payload, headers, expected):
    client.publish(queue, payload, headers=headers)
    assert broker.take(queue) == expected


def test_sends_tenant_and_limits(client, queue):
    client.declare_queue(queue, shared_limits=["tokens"])
    with pytest.raises(vez.VezError, match="typo"):
        client.publish(queue, b"", limits={"typo": 1})
    jobs = SimpleQueue()
    client.consume(queue, jobs.put)
    for options, tenant in [({"tenant": "acme", "limits": {"tokens": 9}}, "acme"), ({}, "default")]:
        client.publish(queue, b"", **options)
        assert jobs.get(timeout=PATIENCE).tenant == tenant


def test_caller_may_reuse_buffer_and_headers(broker, client, queue):
    buffer, headers, messages = bytearray(1), {}, []
    for index in range(3):
        buffer[0], headers["index"] = index, str(index)
        messages.append(vez.Message(queue, memoryview(buffer), headers=headers))
    client.publish_all(messages)
    assert [broker.take(queue) for _ in range(3)] == [(bytes([each]), {"index": str(each)}) for each in range(3)]


def test_publishes_nothing_of_a_batch_that_cannot_be_read(broker, client, queue):
    with pytest.raises(ZeroDivisionError):
        client.publish_all(messages_for(queue, (bytes(1 // each) for each in (1, 0))))
    with pytest.raises(TypeError):
        client.publish_all(messages_for(queue, [b"valid", {"invalid"}]))
    assert client.publish_all(messages_for(queue, [])) == []
    client.flush()
    assert broker.depth(queue) == 0


def test_oversized_message_fails_alone(broker, client, queue):
    futures = [client.send(vez.Message(queue, each)) for each in (b"a", bytes(5_000_000), b"b")]
    assert [each.exception() and each.exception().reason for each in futures] == [None, "INVALID_ARGUMENT", None]


def test_logs_only_failures_that_nobody_retrieves(client, caplog):
    client.send(vez.Message("retrieved", b"")).exception()
    with pytest.raises(vez.VezError):
        client.publish_all(messages_for("raised", [b"", b""]))
    client.send(vez.Message("ignored", b""))
    wait_until(lambda: "Queue ignored: send() failed" in caplog.text)
    assert [caplog.text.count(f"Queue {each}:") for each in ("retrieved", "raised", "ignored")] == [0, 0, 1]


def test_errors_can_leave_a_process_pool(client):
    error = client.send(vez.Message("missing", b"")).exception()
    copy = pickle.loads(pickle.dumps(error))
    assert (copy.code, copy.reason, str(copy)) == ("NOT_FOUND", "QUEUE_NOT_FOUND", str(error))


def test_callbacks_cannot_block_or_end_the_publisher(queue, caplog):
    port = reserved_port()
    with vez.Client(f"localhost:{port}", timeout=0.3) as client:
        called = Future()
        future = client.send(vez.Message(queue, b""))
        future.add_done_callback(lambda _: client.flush())
        future.add_done_callback(lambda _: called.set_result(None) or sys.exit())
        called.result(PATIENCE)
        assert client.send(vez.Message(queue, b"")).exception(PATIENCE).code == "DEADLINE_EXCEEDED"
    assert "cannot wait for messages" in caplog.text


def test_uses_new_connection_after_idle_one_was_reset(broker, proxy, queue):
    with vez.Client(proxy.address) as client:
        client.publish(queue, b"before")
        proxy.reset()
        wait_until(lambda: client._publisher.senders[queue]._stream.has_ended)
        client.publish(queue, b"after")
    assert broker.depth(queue) == 2


@pytest.mark.parametrize(
    "call",
    [
        lambda client: client.publish("q", b""),
        lambda client: client.publish_all(
            messages_for("q", [b""] * 20_000)
        ),  # More than send() accepts without blocking.
        lambda client: client.cancel("q", "name"),
    ],
    ids=["publish", "publish_all", "cancel"],
)
def test_timeout_bounds_call_to_broker_that_never_answers(call):
    with socket.create_server(("127.0.0.1", 0)) as silent:
        started = time.monotonic()
        client = vez.Client(f"127.0.0.1:{silent.getsockname()[1]}", timeout=3)
        with client, pytest.raises(vez.VezError) as error:
            call(client)
        assert_response_time(started, 12)
        assert error.value.reason != "OUTCOME_UNKNOWN"


def test_message_whose_answer_was_lost_is_stored_once(broker, proxy, queue):
    with vez.Client(proxy.address) as client:
        client.publish(queue, b"connects")
        proxy.drops_answers = True
        lost = client.send(vez.Message(queue, b"lost"))
        wait_until(lambda: broker.depth(queue) == 2)
        later = client.send(vez.Message(queue, b"later"))
        proxy.reset()
        proxy.drops_answers = False
        assert lost.result().status == "created"
        assert later.result().id != lost.result().id
    assert broker.depth(queue) == 3


def test_message_is_not_sent_again_after_its_retry_key_may_have_expired(broker, proxy, queue, monkeypatch):
    with vez.Client(proxy.address) as client:
        client.publish(queue, b"connects")
        proxy.drops_answers = True
        lost = client.send(vez.Message(queue, b"lost"))
        wait_until(lambda: broker.depth(queue) == 2)
        wall_clock = time.time
        monkeypatch.setattr(time, "time", lambda: wall_clock() + 60)  # The machine was suspended.
        proxy.reset()
        proxy.drops_answers = False
        assert lost.exception().reason == "OUTCOME_UNKNOWN"
        assert "too late" in str(lost.exception())


def test_timeout_bounds_call_to_broker_that_stops_answering(broker, proxy, queue):
    with vez.Client(proxy.address, timeout=2) as client:
        wait_until(lambda: not client.send(vez.Message(queue, b"answered")).exception())
        proxy.is_silent = True
        started = time.monotonic()
        written = client.send(vez.Message(queue, b"written"))
        assert written.exception().reason == "OUTCOME_UNKNOWN"
        assert time.monotonic() - started >= 2
        assert_response_time(started, 5)
        proxy.is_silent = False
        proxy.reset()
        wait_until(lambda: not client.send(vez.Message(queue, b"answered again")).exception())


def test_send_blocks_while_too_much_is_unanswered():
    with vez.Client(f"localhost:{reserved_port()}", timeout=0.5) as client:
        futures = [client.send(vez.Message("q", bytes(20_000_000))) for _ in range(2)]
        assert futures[0].done()
        assert all(each.exception() for each in futures)


@pytest.mark.parametrize("host", ["localhost", "127.0.0.1"])
def test_loopback_bypasses_proxy(python, broker, host):
    dead = f"http://127.0.0.1:{reserved_port()}"
    variables = {"http_proxy": dead, "https_proxy": dead, "no_proxy": "", "VEZ_ADDR": f"http://{host}:{broker.port}"}
    python("vez.Client(timeout=10).publish(queue, b'')", **variables).finish()


@pytest.mark.parametrize("call", [lambda client: client.declare_queue("a"), lambda client: client.publish("a", b"")])
def test_says_why_a_call_waits(call, caplog):
    address = f"127.0.0.1:{reserved_port()}"
    with vez.Client(address, timeout=4) as client, pytest.raises(vez.VezError):
        call(client)
    assert len([each for each in caplog.messages if "No broker is available" in each and address in each]) == 1


def test_held_key_only_skips_or_replaces_on_request(broker, client, queue):
    first = client.publish(queue, "first", unique_key="k")
    with pytest.raises(vez.UniqueKeyConflict):
        client.publish(queue, "fails", unique_key="k")
    skipped, replaced = (client.publish(queue, each, unique_key="k", on_conflict=each) for each in ("skip", "replace"))
    assert (skipped.status, skipped.id, replaced.status) == ("skipped", first.id, "replaced")
    assert broker.take(queue)[0] == b"replace"


def test_each_publish_of_a_message_has_its_own_handle(client, queue):
    message = vez.JobType("t", dict, queue=queue, handle=True).message({}, tenant="acme")
    first, second = client.publish(message), client.publish(message)
    assert (client.cancel(first), client.lookup(second).state) == ("CANCELLED", "PENDING")
    assert client.cancel(queue, second.id, tenant="acme") == "CANCELLED"


def test_messages_only_get_a_handle_on_request(broker, client, queue):
    other = broker.create_queue()
    plain, *found = client.publish_all(
        [vez.Message(queue, "x"), vez.Message(other, "x", handle=True), vez.Message(queue, "x", keep=60)]
    )
    assert [(each.queue, client.cancel(each)) for each in found] == [(other, "CANCELLED"), (queue, "CANCELLED")]
    for each in (plain, client.publish(queue, "x")):
        with pytest.raises(ValueError, match="handle=True"):
            client.lookup(each)
