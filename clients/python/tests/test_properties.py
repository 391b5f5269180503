"""Whatever a program passes in arrives unchanged or is rejected, and the worker keeps working."""

from datetime import timedelta
from queue import SimpleQueue

from harness import PATIENCE, messages_for, wait_until
from hypothesis import Phase, given, settings
from hypothesis import strategies as st

import vez

VALID_TEXT = st.text(max_size=20)
TEXT = VALID_TEXT | st.text(st.characters() | st.sampled_from("\0\n\ud83d\udc00"), max_size=200)
ANYTHING = st.recursive(
    st.one_of(st.none(), st.booleans(), st.integers(), st.floats(), TEXT, st.binary(), st.timedeltas(), st.datetimes()),
    lambda inner: st.lists(inner, max_size=3) | st.dictionaries(TEXT | st.integers(), inner, max_size=3),
    max_leaves=4,
)
PLAUSIBLE = {
    "payload": st.binary() | st.binary().map(bytearray) | st.integers(60_000, 70_000).map(bytes),
    "headers": st.dictionaries(VALID_TEXT, VALID_TEXT, max_size=4) | st.dictionaries(TEXT, TEXT, max_size=2),
    "idempotency_key": TEXT,
    "unique_key": TEXT,
    "tenant": TEXT,
    "delay": st.floats(max_value=0.01) | st.timedeltas(max_value=timedelta(0)),
    "ttl": st.integers(60, 10**8),
}
# No shrinking, because a failure may leave the worker or its queue in any state.
SETTINGS = settings(max_examples=150, deadline=None, database=None, phases=[Phase.generate], report_multiple_bugs=False)


def seconds(duration):
    return duration.total_seconds() if isinstance(duration, timedelta) else duration or 0


def test_message_arrives_unchanged_or_is_rejected(broker, client, queue):
    jobs, arrived = SimpleQueue(), set()
    client.consume(queue, jobs.put)

    @SETTINGS
    @given(
        st.fixed_dictionaries({}, optional=PLAUSIBLE),
        st.just({}) | st.dictionaries(st.sampled_from([*PLAUSIBLE, "max_delay", "unknown"]), ANYTHING, max_size=1),
    )
    def check(plausible, arbitrary):
        fields = {"payload": b"", **plausible, **arbitrary}
        try:
            vez.Message(queue, **fields)
        except (TypeError, ValueError) as error:
            assert any(each in str(error) for each in fields)
            return
        arrives_in_time = seconds(fields.get("delay")) <= 0.01 and not 0 < seconds(fields.get("ttl")) < 60
        target = queue if arrives_in_time else queue + ".later"
        try:
            published = client.publish(target, **fields)
        except vez.VezError as error:
            assert error.reason == "INVALID_ARGUMENT" or (
                isinstance(error, vez.UniqueKeyConflict) and fields["unique_key"]
            )
            return
        assert (published.status == "duplicate") == (published.id in arrived) or not arrives_in_time
        if arrives_in_time and published.status == "created":
            job = jobs.get(timeout=PATIENCE)
            payload, headers = fields["payload"], fields.get("headers") or {}
            if isinstance(payload, (bytes, bytearray, str)):
                assert job.payload == (payload.encode() if isinstance(payload, str) else payload)
            else:
                assert (job.json(), job.headers.pop("content-type")) == (payload, "application/json")
            assert (job.id, job.tenant, job.headers) == (published.id, fields.get("tenant") or "default", headers)
            arrived.add(job.id)

    broker.create_queue(queue + ".later")
    check()
    assert len(arrived) > 10
    wait_until(lambda: broker.depth(queue) == 0)
    assert broker.depth(queue + ".dlq") == 0


def test_worker_survives_whatever_a_handler_raises_returns_or_reports(broker, client, queue):
    plans, done = SimpleQueue(), SimpleQueue()

    def handle(job):
        if job.payload == b"probe":
            return done.put(job.id)
        kind, value, job.used = plans.get()
        if kind:
            raise kind(value)
        return value

    @SETTINGS
    @given(
        st.sampled_from([None, ValueError, KeyError, SystemExit, GeneratorExit, StopIteration, BaseException]),
        VALID_TEXT | ANYTHING,
        st.dictionaries(VALID_TEXT, st.integers(0, 10**9), max_size=3) | ANYTHING,
    )
    def check(kind, value, used):
        plans.put((kind, value, used))
        probe = client.publish_all(messages_for(queue, [b"job", b"probe"]))[1]
        assert done.get(timeout=PATIENCE) == probe.id
        wait_until(lambda: broker.depth(queue) == 0)
        if kind:
            failure = broker.failure(queue)
            assert kind.__name__ in failure
            if kind is ValueError and isinstance(value, str) and value.isprintable():
                assert value in failure

    client.consume(queue, handle)
    check()
    assert broker.depth(queue + ".dlq") == 0
