"""A mistake raises an error that names it, before the client connects."""

import functools
import math
import pickle
import re
from collections import namedtuple
from datetime import datetime, timedelta, timezone
from decimal import Decimal

import pytest

import vez
from vez import _message, testing


async def coroutine(job, database=None):
    pass


def generator(job):
    yield


async def async_generator(job):
    yield


class AsyncCallable:
    async def __call__(self, job):
        pass


def cases(**values):
    return [pytest.param(name, value, id=f"{name}={value!r:.30}") for name in values for value in values[name]]


NOT_DURATIONS = [True, "5", math.nan, math.inf, -math.inf, 10**400, datetime(2030, 1, 1), timedelta.max]
NOT_TEXTS = [b"a", 1, "\ud83d"]
NOT_JSON = [math.nan, math.inf, {1: "a"}, {1}, "\ud83d", datetime(2030, 1, 1), namedtuple("Point", "x")(1), vez.Limits]
CYCLE = []
CYCLE.append(CYCLE)


@pytest.mark.parametrize(
    ("field", "value"),
    cases(
        payload=[*NOT_JSON, *({"a": [each]} for each in NOT_JSON), [b"a"], CYCLE],
        tenant=[*NOT_TEXTS, None, "é" * 65],
        limits=[["a"], {1: 1}, {"a": 0}, {"a": True}, {"a": float("nan")}, {"a": 2**32}],
        at=[5, "2030-01-01", datetime(2030, 1, 1), datetime(2999, 1, 1, tzinfo=timezone.utc)],
        headers=[[("a", "b")], "a", *({"a": each} for each in NOT_TEXTS), *({each: "a"} for each in NOT_TEXTS)],
        idempotency_key=[*NOT_TEXTS, None, "é" * 65],
        type=[*NOT_TEXTS, None, "é" * 65, "a b", "a\0", "[a]"],
        on_conflict=["ignore", None, True],
        handle=["false", 1],
        queue=[*NOT_TEXTS, ""],
        unique_key=[*NOT_TEXTS, None, "é" * 65],
        delay=[*NOT_DURATIONS, 1_800_000_000],
        ttl=[*NOT_DURATIONS, -1],
        max_delay=[*NOT_DURATIONS, -1],
        delay_ms=[5],
    ),
)
def test_rejects_invalid_message(field, value):
    with pytest.raises((TypeError, ValueError), match=field):
        vez.Message(**{"queue": "q", "payload": b"", field: value})


@pytest.mark.parametrize(
    ("field", "value"),
    cases(
        address=["", 5555, ["a"], "grpc://a", "a:0", "a:99999", "a:b", "http://a/b", "a,", "http://a,https://b"],
        api_key=[*NOT_TEXTS, "key\n", "schlüssel"],
        tls_ca=[True, "/missing.pem", __file__.replace("test_arguments", "conftest")],
        timeout=[*NOT_DURATIONS, None, 0, -1],
        shutdown_timeout=[*NOT_DURATIONS, None, -1],
        idempotent=["false", 1, None],
        retries=[3],
    ),
)
def test_rejects_invalid_client_option(field, value):
    with pytest.raises((TypeError, ValueError), match=field):
        vez.Client(**{"address": "https://localhost", field: value})


@pytest.mark.parametrize("address", ["a=https://a1:5555,a2:5555", "a1;b1"])
def test_rejects_address_with_cells(address):
    with pytest.raises(ValueError, match=r"^address: cells are no longer supported: list the nodes of one cluster"):
        vez.Client(address)


@pytest.mark.parametrize("options", [{"address": "http://a:s3cret@b"}, {"tls_key": "-----BEGIN s3cret"}])
def test_does_not_repeat_secrets(options):
    with pytest.raises(ValueError) as error:
        vez.Client(**options)
    assert "s3cret" not in str(error.value)


@pytest.mark.parametrize(
    ("field", "value"),
    cases(
        queue=[*NOT_TEXTS, None, "", "q" * 256],
        concurrency=[0, 1001, True, 2.5, "2"],
        handler=[None, lambda: None, lambda job, database: None],
    )
    + [
        ("handler", each)
        for handler in (coroutine, generator, async_generator, AsyncCallable())
        for each in (handler, functools.partial(handler))
    ],
)
def test_rejects_invalid_consumer(field, value):
    with vez.Client() as client, pytest.raises((TypeError, ValueError), match=field):
        client.consume(**{"queue": "q", "handler": print, field: value})


@pytest.mark.parametrize(
    ("method", "arguments", "field"),
    [
        *(("publish", [each, b""], "queue") for each in NOT_TEXTS),
        *((method, [{"a": 1}], "vez.Message(queue, payload)") for method in ("publish", "send", "batch")),
        ("publish", ["q", vez.Message("q", b"")], "pass it alone"),
        ("publish", [vez.Message("q", b""), None], "payload"),
        ("cancel", ["an ID"], "result of publish()"),
        ("cancel", [vez.Published("id", "created", "q", "", "key", True), "other"], "handle"),
        *(("publish_all", [each], "messages") for each in ("", "ab", b"", b"ab", {b"a": 1}, vez.Message("q", b""))),
        *(("cancel", ["q", each], "unique_key") for each in (*NOT_TEXTS, "", ["a"])),
        ("cancel", [None, "name"], "queue"),
        ("publish", ["q", {"a": [1, {2}]}], "payload['a'][1]"),
        ("cancel_all", ["q", ""], "tenant"),
        ("declare_schedules", ["q", [vez.Message("q", b"")]], "schedules[0]"),
        ("declare_tenant", ["q", None], "tenant"),
        ("declare_limit", [""], "name"),
    ],
)
def test_rejects_invalid_call(method, arguments, field):
    with vez.Client() as client, pytest.raises((TypeError, ValueError), match=re.escape(field)):
        getattr(client, method)(*arguments)


@pytest.mark.parametrize(
    ("field", "value"),
    cases(
        per_tenant=[{"concurrency": 1}, vez.Limits(concurrency=-1), vez.Limits(backlog=1.5), vez.Limits(rate="5/s")],
        shared_limits=["tokens", {"tokens": 1}, [1]],
        timeout=[*NOT_DURATIONS, -1],
        max_attempts=[True, 2**40],
        keep_order=["false"],
        on_enqueue=NOT_TEXTS,
        timeout_ms=[5],
        concurrency=[3, None],
    ),
)
def test_rejects_invalid_setting(field, value):
    with vez.Client() as client, pytest.raises((TypeError, ValueError), match=field):
        client.declare_queue("q", **{field: value})


def test_rejects_conflicting_options():
    with pytest.raises(ValueError, match="at and delay"):
        vez.Message("q", b"", at=datetime.now(timezone.utc), delay=0)
    with vez.Client() as client, pytest.raises(TypeError, match="tenant"):
        client.publish(vez.Message("q", b""), tenant="acme")


def test_rejects_calls_after_close():
    client = vez.Client()
    client.close()
    client.close()
    for method, argument in [(client.publish, b""), (client.cancel, "a"), (client.consume, print)]:
        with pytest.raises(RuntimeError, match="closed"):
            method("q", argument)
    with pytest.raises(RuntimeError, match="closed"):
        client.send(vez.Message("q", b""))


def test_explains_why_it_cannot_be_pickled():
    with pytest.raises(TypeError, match="Create one in each process"):
        pickle.dumps(vez.Client())


@pytest.mark.parametrize(
    ("address", "warnings"),
    [
        ("http://broker.example", 1),
        ("localhost,192.0.2.1,192.0.2.2", 1),
        ("https://broker.example", 0),
        ("http://LOCALHOST,127.0.0.2,[::1]", 0),
    ],
)
def test_warns_about_api_key_in_clear_text(address, warnings, caplog):
    vez.Client(address, api_key="s3cret")
    assert caplog.text.count("clear text") == warnings
    assert "s3cret" not in caplog.text


@pytest.mark.parametrize("address", ["HTTPS://localhost", "localhost"])
def test_uses_tls_variable_unless_address_says_http(address, monkeypatch):
    monkeypatch.setenv("VEZ_TLS_CA_CERT", "/missing.pem")
    vez.Client("http://localhost")
    with pytest.raises(ValueError, match="VEZ_TLS_CA_CERT"):
        vez.Client(address)


def test_tls_files_require_an_https_address(tmp_path):
    (file := tmp_path / "ca.pem").write_text("-----BEGIN CERTIFICATE-----")
    with pytest.raises(ValueError, match="begins with https://"):
        vez.Client("http://host", tls_ca=file)


def test_unknown_option_lists_the_known_ones():
    with vez.Client() as client, pytest.raises(TypeError, match=r"^countdown: unknown option.* delay, at, ttl"):
        client.publish("orders", b"", countdown=5)


def test_trusts_the_authorities_of_ssl_cert_file_unless_others_are_named(tmp_path, monkeypatch):
    monkeypatch.delenv("GRPC_DEFAULT_SSL_ROOTS_FILE_PATH", raising=False)
    for variable in ("SSL_CERT_FILE", "VEZ_TLS_CA_CERT"):
        (tmp_path / variable).write_text(f"-----BEGIN {variable}")
        monkeypatch.setenv(variable, str(tmp_path / variable))
        assert vez.Client("https://host")._endpoints.tls.ca.endswith(variable.encode())


def test_warns_if_ssl_cert_file_is_missing(tmp_path, monkeypatch, caplog):
    monkeypatch.delenv("GRPC_DEFAULT_SSL_ROOTS_FILE_PATH", raising=False)
    monkeypatch.setenv("SSL_CERT_FILE", str(tmp_path / "deleted"))
    vez.Client("https://host").close()
    assert "Ignoring SSL_CERT_FILE" in caplog.text


@pytest.mark.parametrize(("given", "sent"), [(12.0, 12), (12.1, 13), (Decimal("12"), 12)])
def test_amounts_may_be_any_number_and_are_rounded_up(given, sent):
    assert testing.run(lambda job: job.used.update(tokens=given), vez.Message("q", b"")).used == {"tokens": sent}
    assert _message.encode(vez.Message("q", b"", limits={"tokens": given}))[1].limits == {"tokens": sent}


def test_counts_may_be_whole_floats(client, queue):
    client.declare_queue(queue, max_attempts=3.0, per_tenant=vez.Limits(concurrency=2.0))
    client.consume(queue, print, concurrency=2.0)


@pytest.mark.parametrize("option", ["name", "task_id", "job_id"])
def test_option_of_another_job_queue_names_the_alternatives(option):
    with pytest.raises(TypeError, match=r"JobType.*unique_key"):
        vez.Client().publish("q", b"", **{option: "send-email"})
