"""Middleware, headers, logs and traces. The SDKs have global state, so their tests run in processes of their own."""

import asyncio
import threading
import time
from contextlib import suppress

import pytest
from harness import PATIENCE

import vez
from vez._proto import service_pb2


def skip(job, next):
    pass


def swallow(job, next):
    with suppress(ZeroDivisionError):
        next()
    return "ignored"


def translate(job, next):
    try:
        next()
    except ZeroDivisionError:
        raise vez.Permanent("translated") from None


started = threading.Event()


def detach(job, next):
    started.clear()
    threading.Thread(target=next).start()
    started.wait()


@pytest.mark.parametrize(
    ("middleware", "divisor", "result", "error"),
    [
        (skip, 2, None, "without running next()"),
        (swallow, 2, 3, ""),
        (swallow, 0, None, "ZeroDivisionError"),
        (translate, 0, None, "Permanent: translated"),
        (lambda job, next: [next(), next()], 2, None, "only once"),
        (detach, 2, 3, ""),
    ],
)
def test_middleware(broker, queue, middleware, divisor, result, error):
    def divide(job):
        started.set()
        time.sleep(0.02)
        return 6 / job.json()

    with vez.Client(broker.address, middleware=[middleware]) as client:
        client.consume(queue, divide)
        status = client.lookup(client.publish(queue, divisor, keep=60), wait=PATIENCE)
    assert (status.state, status.result) == ("DEAD" if error else "SUCCEEDED", result)
    assert error in status.error


def test_async_middleware_runs_in_order_and_cannot_abandon_the_handler(broker, queue):
    tasks = []

    async def outer(job, next):
        job.set_progress("outer")
        with suppress(ZeroDivisionError):
            await next()

    async def inner(job, next):
        job.set_progress(job.progress + " inner")
        if job.json() is not None:
            tasks.append(asyncio.ensure_future(next()))
            await asyncio.sleep(0)

    async def divide(job):
        await asyncio.sleep(0.02)
        return [job.progress, 6 / job.json()]

    async def main():
        async with vez.AsyncClient(broker.address, middleware=[outer, inner]) as client:
            client.consume(queue, divide)
            published = await client.publish_all([vez.Message(queue, each, keep=60) for each in (2, 0, None)])
            statuses = [await client.lookup(each, wait=PATIENCE) for each in published]
        await asyncio.gather(*tasks, return_exceptions=True)
        return statuses

    succeeded, failed, skipped = asyncio.run(main())
    assert succeeded.result == ["outer inner", 3]
    assert "ZeroDivisionError" in failed.error
    assert "without running next()" in skipped.error


def test_invalid_options():
    for options in (
        {"middleware": skip},
        {"middleware": [lambda job: 1]},
        {"headers": {"a": "b"}},
        {"on_outcome": len},
    ):
        with pytest.raises(TypeError, match=min(options)):
            vez.Client(**options)
    with pytest.raises(TypeError, match="async def"):
        vez.AsyncClient(middleware=[skip])


def test_schedule_gets_no_context_headers():
    with vez.Client(headers=lambda: {"a": "added"}) as client:
        row = client.outbox_row(vez.Message("q", "x", headers={"b": "own"}, unique_key="k", every=60))
    assert service_pb2.NewMessage.FromString(row["options"]).headers == {"b": "own"}


def test_headers_reach_every_kind_of_message(broker, queue):
    message, first = vez.Message(queue, "x", headers={"b": "own"}), broker.create_queue()
    expected = {"a": "added", "b": "own"}
    with vez.Client(broker.address, headers=lambda: {"a": "added", "b": "added", "c": None}) as client:
        client.publish(message)
        client.publish_all([message])
        client.send(message)
        with client.batch(message) as batch:
            batch.publish(message)
        client.publish(first, "")
        client.consume(first, lambda job: job.chain(message))
        assert [broker.take(queue)[1] for _ in range(6)] == [expected] * 6
        row = client.outbox_row(message)
    assert service_pb2.NewMessage.FromString(row.pop("options")) == service_pb2.NewMessage(headers=expected)
    assert row == {"queue": queue, "tenant": "", "type": "", "payload": b"x"}


@pytest.mark.parametrize("integrations", ["", "LoggingIntegration(event_level=40)"])
def test_sentry_gets_the_first_failure_and_the_dead_letter(python, integrations):
    program = """
        import sentry_sdk
        from sentry_sdk.integrations.logging import LoggingIntegration

        events = []

        class Local(sentry_sdk.Transport):
            def capture_envelope(self, envelope):
                events.extend(filter(None, [envelope.get_event()]))

        sentry_sdk.init("http://key@127.0.0.1:1/1", transport=Local, integrations=[INTEGRATIONS])
        mail = vez.JobType("mail", dict, queue=queue, max_attempts=4, keep=60)
        with client:
            client.declare_queue(queue, retry_delays=[0])
            client.consume(queue, mail.handler(lambda job, payload: payload["to"]))
            published = client.publish(mail.message({}, tenant="acme"))
            assert client.lookup(published, wait=20).state == "DEAD"

        assert [each["tags"]["vez_attempt"] for each in events] == ["1", "4"]
        fields = {"vez_queue": queue, "vez_type": "mail", "vez_tenant": "acme", "vez_id": published.id}
        for each in events:
            assert each["exception"]["values"][-1]["type"] == "KeyError"
            assert each["tags"].items() >= fields.items()
        """
    python(program.replace("INTEGRATIONS", integrations)).finish()


def test_one_trace_leads_from_a_request_through_a_chain(python):
    program = """
        import asyncio
        from opentelemetry import metrics, trace
        from opentelemetry.sdk.metrics import MeterProvider
        from opentelemetry.sdk.metrics.export import InMemoryMetricReader
        from opentelemetry.sdk.trace import TracerProvider
        from opentelemetry.sdk.trace.export import SimpleSpanProcessor
        from opentelemetry.sdk.trace.export.in_memory_span_exporter import InMemorySpanExporter

        exporter, reader = InMemorySpanExporter(), InMemoryMetricReader()
        trace.set_tracer_provider(TracerProvider())
        trace.get_tracer_provider().add_span_processor(SimpleSpanProcessor(exporter))
        metrics.set_meter_provider(MeterProvider([reader]))

        async def fail(job):
            raise KeyError

        async def main():
            async with vez.AsyncClient() as other:
                await other.declare_queue(queue + "2")
                other.consume(queue + "2", fail)
                client.consume(queue, lambda job: job.chain(vez.Message(queue + "2", "", type="second")))
                while len(exporter.get_finished_spans()) < 4:
                    await asyncio.sleep(0.02)

        with trace.get_tracer("web").start_as_current_span("request"):
            published = client.publish(queue, "", type="first", tenant="acme")
            assert b"traceparent" in vez.Message(queue, "").outbox_row()["options"]
            assert b"traceparent" not in vez.Message(queue, "", every=9, unique_key="k").outbox_row()["options"]
        asyncio.run(main())

        request, send, first, second = sorted(exporter.get_finished_spans(), key=lambda each: each.start_time)[:4]
        for parent, child in [(request, send), (send, first), (first, second)]:
            assert (child.context.trace_id, child.parent.span_id) == (request.context.trace_id, parent.context.span_id)
        assert (send.name, send.kind.name) == (f"send {queue}", "PRODUCER")
        assert (first.name, first.kind.name) == (f"process {queue}", "CONSUMER")
        for each in (send, first):
            values = [each.attributes["messaging." + name] for name in ("message.id", "vez.job.type", "vez.tenant")]
            assert values == [published.id, "first", "acme"]
        assert first.attributes["messaging.vez.attempt"] == 1
        assert [each.attributes["messaging.vez.outcome"] for each in (first, second)] == ["succeeded", "retrying"]
        assert first.status.is_ok and not second.status.is_ok

        scopes = reader.get_metrics_data().resource_metrics[0].scope_metrics
        (metric,) = next(each.metrics for each in scopes if each.scope.name == "vez")
        assert (metric.name, metric.unit) == ("messaging.process.duration", "s")
        labels = [each.attributes for each in metric.data.data_points]
        errors = {each["messaging.vez.job.type"]: each.get("error.type") for each in labels}
        assert errors == {"first": None, "second": "KeyError"}

        client.send(vez.Message("missing", ""))
        while not any(each.attributes.get("error.type") == "VezError" for each in exporter.get_finished_spans()):
            time.sleep(0.02)
        client.close()
        """
    assert "send() failed" in python(program).finish()


def test_timeout_starts_after_the_span(python):
    program = python("""
        from opentelemetry import trace
        from opentelemetry.sdk.trace import SpanProcessor, TracerProvider

        class Slow(SpanProcessor):
            def on_start(self, span, parent_context=None):
                time.sleep(0.5)
                self.ready_at = time.monotonic()

        def handle(job):
            job.stop.wait()
            print(job.stop_reason, time.monotonic() - slow.ready_at >= 0.5)
            consumer.stop()

        client.declare_queue(queue, timeout=0.5)
        client.publish(queue, b"")
        provider, slow = TracerProvider(), Slow()
        provider.add_span_processor(slow)
        trace.set_tracer_provider(provider)
        consumer = client.consume(queue, handle)
        consumer.wait()
    """)
    program.await_output("timeout True")
    program.finish()
