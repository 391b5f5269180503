"""Typed payloads, routes, and the attempts and timeout of a job type."""

import functools
import math
import re
import sys
from collections.abc import Iterable
from dataclasses import dataclass, replace
from datetime import datetime, timezone
from decimal import Decimal
from pathlib import Path
from typing import Annotated, Any, Optional
from uuid import UUID
from zoneinfo import ZoneInfo

import pydantic
import pytest
from harness import PATIENCE, throw
from typing_extensions import TypedDict

import vez
from vez import _handler, _message, testing


@dataclass
class Invoice:
    at: datetime
    id: UUID
    amounts: dict[str, Decimal]


@dataclass
class Point:
    x: int


class Mail(TypedDict):
    to: str


class Model(pydantic.BaseModel):
    any_value: Any = pydantic.Field(alias="anyValue")


class Lossy(pydantic.BaseModel):
    user_id: int = pydantic.Field(0, serialization_alias="userId")
    dry_run: bool = pydantic.Field(False, exclude=True)
    cents: Annotated[int, pydantic.AfterValidator(lambda euros: euros * 100)] = 0
    _token: Optional[str] = None

    def with_token(self):
        self._token = "a"
        return self


class Special(Lossy):
    reason: str


class Lenient(pydantic.BaseModel):
    at: datetime
    name: Annotated[str, pydantic.AfterValidator(lambda name: name.strip())]
    ids: set[int]
    serial: Annotated[int, pydantic.PlainSerializer(lambda serial: f"{serial}", when_used="json")]

    @pydantic.model_validator(mode="before")
    @classmethod
    def upgrade(cls, fields):
        return {"name": "", **fields}


INVOICE = Invoice(datetime(2026, 1, 2, tzinfo=timezone.utc), UUID(int=1), {"net": Decimal("19.90")})
INVOICE_JSON = {"at": "2026-01-02T00:00:00Z", "id": str(INVOICE.id), "amounts": {"net": "19.90"}}

bill = vez.JobType("bill", Invoice, queue="q")
ping = vez.JobType("ping", dict, queue="q", max_attempts=2)


def echo(job, payload):
    return payload


async def echo_async(job, payload):
    return payload


@pytest.mark.parametrize("function", [echo, echo_async])
@pytest.mark.parametrize(("kind", "payload"), [(Invoice, INVOICE), (Mail, {"to": "a"}), (Model, Model(anyValue=1))])
def test_payload_arrives_with_its_types(function, kind, payload):
    job_type = vez.JobType("t", kind, queue="q", keep=60)
    handler = vez.route(ping.handler(function), job_type.handler(function))
    assert testing.run(handler, job_type.message(payload)).result == payload


def test_payload_and_result_are_portable_json(client, queue):
    assert testing.job(bill.message(INVOICE)).json() == INVOICE_JSON
    foreign = {**INVOICE_JSON, "amounts": {"net": 19.99}, "unknown": 1}
    published = client.publish(queue, foreign, type="bill", keep=60)
    client.consume(queue, bill.handler(echo))
    assert client.lookup(published, wait=PATIENCE).result == {**INVOICE_JSON, "amounts": {"net": "19.99"}}


@pytest.mark.parametrize(
    ("kind", "payload", "text"),
    [
        (Mail, {}, "to (missing)"),
        (Mail, {"to": 5}, "to (string_type)"),
        (Mail, {"to": "a", "ccc": "b"}, "payload.ccc would be lost"),
        (Model, {"anyValue": 1, "ccc": "b"}, "Pass Model(...)"),
        (list[Invoice], [{**INVOICE_JSON, "ccc": "b"}], "Pass Invoice(...)"),
        (Invoice, "text", "invalid payload"),
        (Invoice, replace(INVOICE, at=datetime(2026, 1, 2)), "naive datetime"),
        (Model, Model(anyValue=[math.nan]), "not finite"),
        (pydantic.SecretStr, pydantic.SecretStr("a"), "asterisks"),
        (Lossy, Lossy(user_id=7), "payload.user_id would arrive with another value"),
        (Lossy, Lossy(dry_run=True), "payload.dry_run would arrive with another value"),
        (Lossy, Lossy(cents=5), "payload.cents would arrive with another value"),
        (Lossy, Lossy().with_token(), "payload._token would be lost"),
        (
            list[Lossy],
            [Special(reason="a")],
            "payload.0 has the type Special, but would arrive as Lossy, without reason",
        ),
        (
            Model,
            Model(anyValue={"a": INVOICE.at}),
            "payload.any_value.a has the type datetime, but would arrive as str",
        ),
        (Model, Model(anyValue={1}), "payload.any_value has the type set"),
        (Model, Model(anyValue={1: 1}), "payload.any_value.1 would be lost"),
        (Mail, {"to": "\ud83d"}, "payload.to must be valid Unicode"),
        (list[float], [2**53 + 1], "payload.0 has the type int"),
        (Iterable[int], [1], "Use a list"),
        (dict, {"a": [INVOICE_JSON, Point(1)]}, "payload.a.1 has the type Point, but would arrive as dict"),
        (dict, [], "payload must be a mapping"),
        (dict, {"at": INVOICE.at}, "payload['at']"),
    ],
)
def test_producer_rejects_what_would_not_arrive(kind, payload, text):
    with pytest.raises((TypeError, ValueError), match=re.escape(text)):
        vez.JobType("t", kind, queue="q").message(payload)


@pytest.mark.parametrize(
    ("name", "payload"), [("bill", "s3cret"), ("bill", {"amounts": {"s3cret": "s3cret"}}), ("ping", ["s3cret"])]
)
def test_invalid_payload_is_declined_without_its_values(name, payload):
    job = testing.job(vez.Message("q", payload, type=name))
    nack = _handler.run(vez.route(bill.handler(echo), ping.handler(echo)), job)._settlement()
    assert nack.HasField("decline") and not nack.decline.unknown_type
    assert nack.error.startswith("invalid payload") and "s3cret" not in str(nack)


def test_validators_sets_and_time_zones_are_not_taken_for_changes():
    job_type = vez.JobType("t", Lenient, queue="q")
    repeated_hour = datetime(2026, 10, 25, 2, 30, fold=1, tzinfo=ZoneInfo("Europe/Berlin"))
    own = job_type.message(Lenient(at=repeated_hour, ids={1, 9}, serial=2**64))
    fields = {"at": "2026-10-25T01:30:00.000Z", "name": " ", "ids": [9, 1], "serial": str(2**64)}
    for message in (own, vez.Message("q", fields, type="t")):
        got = testing.run(job_type.handler(echo), message).result
        assert (got.at.timestamp(), got.name, got.ids, got.serial) == (repeated_hour.timestamp(), "", {1, 9}, 2**64)


# The rules that all languages share are in clients/conformance/payloads.txt.
@pytest.mark.parametrize(
    ("kind", "encoded", "text"),
    [
        (dict, '{"a": [NaN]}', "payload.a.0 is not finite"),
        (dict, '{"a": 0.12345678901234567891}', "payload.a would be rounded"),
        (dict, '{"a": 1, "a": 2}', "payload.a occurs twice"),
        (set[int], "[1, 1]", "payload has duplicates"),
        (dict[str, int], '{"s3cret": true}', "payload.* must not be a boolean"),
    ],
)
def test_worker_declines_what_would_be_converted(kind, encoded, text):
    with pytest.raises(AssertionError, match=re.escape(text)):
        testing.run(vez.JobType("t", kind, queue="q").handler(echo), vez.Message("q", encoded, type="t"))


def test_error_of_a_validator_declines_the_job():
    from pydantic import AfterValidator

    job_type = vez.JobType("t", Annotated[str, AfterValidator(lambda name: {"old": "old"}[name])], queue="q")
    with pytest.raises(AssertionError, match=r"a validator raised KeyError$"):
        testing.run(job_type.handler(echo), vez.Message("q", b'"new"', type="t"))


def test_only_dict_works_without_pydantic(monkeypatch):
    monkeypatch.setitem(sys.modules, "pydantic", None)
    plain = vez.JobType("t", dict, queue="q", keep=60)
    assert testing.run(plain.handler(echo), plain.message({"a": 1})).result == {"a": 1}
    with pytest.raises(ImportError, match="pip install pydantic"):
        vez.JobType("t", Mail, queue="q")


def test_schedule_and_follow_up_omit_defaults_but_not_options(client, queue):
    job_type = vez.JobType("t", dict, queue=queue, keep=1, delay=1, ttl=1, max_delay=1, on_conflict="replace")
    assert client.publish(job_type.message({}, unique_key="s", every=60)).status == "created"
    with client.batch(job_type.message({}, unique_key="b")) as batch:
        assert batch.published.status == "created"
    with pytest.raises(vez.VezError, match="keep"):
        client.publish(job_type.message({}, unique_key="s", every=60, keep=1))
    with pytest.raises(vez.VezError, match="ttl"), client.batch(job_type.message({}, unique_key="c", ttl=1)):
        pass


@pytest.mark.parametrize(
    ("first", "second", "verdict"),
    [
        ({}, {}, "permanent"),
        ({"every": 1}, {"on_conflict": "skip"}, "permanent"),
        ({}, {"on_conflict": "skip"}, "ack"),
        ({"every": 1}, {"every": 1}, "ack"),
    ],
)
def test_run_dead_letters_a_job_whose_messages_conflict(first, second, verdict):
    def handler(job):
        for queue, options in (("q", first), ("other", {}), ("q", second)):
            job.chain(vez.Message(queue, "", unique_key="k", **options))

    assert testing.run(handler, ping.message({})).verdict == verdict


def test_run_dead_letters_a_job_whose_message_would_skip_another_type():
    def handler(job):
        for name in ("ship", "bill"):
            job.chain(vez.Message("q", "", type=name, unique_key="k", on_conflict="skip"))

    assert testing.run(handler, ping.message({})).verdict == "permanent"


def test_options_replace_or_extend_the_defaults():
    job_type = vez.JobType("t", dict, queue="q", ttl=1, keep=1, delay=1, limits={"a": 1, "b": 1})
    _, sent = _message.encode(job_type.message({}, keep=2, at=INVOICE.at.replace(year=2000), limits={"b": 2}))
    assert (sent.ttl_ms, sent.keep_ms, sent.delay_ms, sent.limits) == (1_000, 2_000, 0, {"a": 1, "b": 2})


@pytest.mark.parametrize(
    ("mistake", "text"),
    [
        (lambda: vez.JobType("a b", dict, queue="q"), "whitespace"),
        (lambda: vez.JobType("t", dict, queue="q", unique_key="k"), "one message"),
        (lambda: vez.JobType("t", dict, queue="q", max_attempts=0), "max_attempts"),
        (lambda: vez.JobType("t", dict, queue="q", retries=3), "unknown option. Expected one of: max_attempts"),
        (lambda: vez.JobType("t", dict, queue="q", retry_delays=[]), "1 to 16 delays"),
        (lambda: vez.JobType("t", dict, queue="q", retry_delays=[3_600_000]), "at most 7 days"),
        (lambda: vez.JobType("t", dict, queue="q", retry_delays=10), "a list of durations"),
        (lambda: vez.Client().cancel("q", "k", id="1"), "cannot be combined"),
        (lambda: vez.Client().lookup({"queue": "q", "unique_key": "k"}), "pass vez.Published"),
        (lambda: vez.Client().publish(ping, {}), r"job_type\.message\(payload\)"),
        (lambda: ping.message({}, type="other"), "type cannot be set"),
        (lambda: ping.handler(lambda job: None), "two arguments"),
        (lambda: vez.route(), "at least one"),
        (lambda: vez.route(ping), "must be a function"),
        (lambda: vez.route(print, repr), "one handler without"),
        (lambda: vez.route(ping.handler(echo), vez.route(ping.handler(echo))), "one handler for job type ping"),
        (lambda: vez.route(ping.handler(echo), bill.handler(echo_async)), "async def"),
        (lambda: vez.Client().consume("q", ping.handler(echo_async)), "AsyncClient"),
    ],
)
def test_mistake_is_an_error_at_the_call(mistake, text):
    with pytest.raises((TypeError, ValueError), match=text):
        mistake()


def test_handler_of_another_queue_is_logged(client, caplog):
    for queue in ("q", "q.dlq", "typo"):
        client.consume(queue, vez.route(ping.handler(echo)))
    assert re.findall(r"Queue (\S+): job type ping belongs to queue q", caplog.text) == ["typo"]


def test_fallback_gets_all_other_jobs():
    typed = ping.handler(echo)
    handler = vez.route(lambda job: "fallback", functools.wraps(typed)(lambda job: [typed(job)]))
    results = [testing.run(handler, vez.Message("q", {}, type=each)).result for each in ("ping", "new", "")]
    assert results == [[{}], "fallback", "fallback"]


@pytest.mark.parametrize(("name", "is_unknown"), [("new", True), ("", False)])
def test_job_without_a_handler_is_declined(name, is_unknown):
    nack = _handler.run(ping.handler(echo), testing.job(vez.Message("q", {}, type=name)))._settlement()
    assert nack.HasField("decline") and nack.decline.unknown_type == is_unknown


@pytest.mark.parametrize(("max_attempts", "verdict"), [(1, "permanent"), (2, "ack")])
def test_job_with_one_attempt_does_not_start_again_after_its_worker_was_lost(max_attempts, verdict):
    job_type = vez.JobType("t", dict, queue="q", max_attempts=max_attempts)
    job = testing.job(job_type.message({}))
    job._limits.losses = 1
    assert testing.run(job_type.handler(echo), job).verdict == verdict


@pytest.mark.parametrize(
    ("error", "first", "last"),
    [
        (KeyError(), "retry", "permanent"),
        (vez.RetryAfter(1), "retry_after", "permanent"),
        (vez.Pause(1), "pause", "permanent"),
        (vez.Pause(1, "limit"), "pause", "pause"),
        (vez.Snooze(1), "snooze", "snooze"),
    ],
)
def test_counted_failure_of_the_last_attempt_is_permanent(error, first, last):
    handler = ping.handler(lambda job, _: throw(error))
    jobs = [testing.job(ping.message({}), attempts=each) for each in range(3)]
    assert [testing.run(handler, each).verdict for each in jobs] == [first, last, "permanent"]
    assert [each.is_last_attempt for each in jobs] == [False, True, True]


@pytest.mark.parametrize(
    ("function", "error"),
    [
        (lambda job, _: job.stop.wait() and job.check_stop(), r"stopped \(timeout\)"),
        (lambda job, _: throw(vez.Pause(1, "missing")), ".*Pause"),
    ],
)
def test_worker_applies_the_limits_of_a_type(broker, client, queue, function, error):
    job_type = vez.JobType("t", dict, queue=queue, max_attempts=2, timeout=0.05, keep=60)
    client.declare_queue(queue, retry_delays=[0])
    client.consume(queue, job_type.handler(function))
    status = client.lookup(client.publish(job_type.message({})), wait=PATIENCE)
    assert (status.state, status.attempts) == ("DEAD", 2)
    assert re.match(rf"\[t\] {error}", status.error)
    dead = []
    broker.temporary.drain(queue + ".dlq", job_type.handler(lambda job, payload: dead.append(payload)))
    assert dead == [{}]


@pytest.mark.parametrize("setting", ["max_attempts", "timeout"])
def test_higher_limit_is_logged_once(broker, client, queue, caplog, setting):
    job_type = vez.JobType("t", dict, queue=queue, **{setting: 60})
    client.declare_queue(queue, **{setting: 30})
    client.publish_all([job_type.message({})] * 2)
    assert broker.temporary.drain(queue, job_type.handler(echo)) == 2
    assert caplog.text.count(f"t cannot raise the queue's {setting}") == 1


MISTAKES = """\
import vez
from mail import Welcome, client, handle_welcome, send_receipt, send_welcome
async def greet(job: vez.Job, welcome: Welcome) -> int: return 1
async def fallback(job: vez.Job) -> None: pass
vez.AsyncClient().consume("mail", vez.route(send_welcome.handler(greet), fallback))
client.consume("mail", vez.route(handle_welcome, lambda job: 1))
vez.JobType("plain", dict, queue="mail").message({"a": 1})
send_receipt.message(Welcome("ann"))  # wrong
send_welcome.message({"to": "ann"})  # wrong
send_receipt.handler(greet)  # wrong
client.publish(Welcome("ann"))  # wrong
vez.Message("mail", "x", name="send-mail")  # wrong
"""


def test_mypy_accepts_the_documented_examples_and_rejects_wrong_payloads(python, tmp_path):
    guides = Path(__file__).parents[3] / "docs/guides"
    pages = "".join((guides / f"{name}.md").read_text() for name in ("job-types", "cancellation", "unique-jobs"))
    examples = {each.split()[1]: each for each in re.findall("```python\n(.*?)```", pages, re.DOTALL)}
    assert len(examples) == 3
    for file, example in examples.items():
        (tmp_path / file).write_text(example)
    output = python(MISTAKES, "-m", "mypy", "--strict", "app.py", *examples, prelude=False).finish(1)
    wrong = [f"app.py:{number}" for number, line in enumerate(MISTAKES.splitlines(), 1) if line.endswith("# wrong")]
    assert re.findall(r"(\S+): error", output) == wrong, output


@pytest.mark.parametrize("rule", [{"every": 60}, {"cron": "0 2 * * *"}])
def test_schedule_ignores_only_the_default_keep(client, queue, rule):
    kept = vez.JobType("kept", dict, queue=queue, keep=60)
    assert client.publish(kept.message({}, unique_key="k", **rule)).status == "created"
    with pytest.raises(vez.VezError, match="keep"):
        client.publish(kept.message({}, unique_key="k", keep=1, **rule))
