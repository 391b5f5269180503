"""Runs the client for the conformance suite (see README.md)."""

import json
import os
import signal
import sys
import threading
import time
import traceback
from dataclasses import dataclass
from datetime import datetime, timezone
from decimal import Decimal
from functools import cache
from typing import Literal, Optional
from uuid import UUID

import vez

try:
    from opentelemetry import context, propagate
except ImportError:
    context = propagate = None

started = 0
last_handle = None
leaked = []
lock = threading.Lock()


@dataclass
class Invoice:
    text: str
    at: datetime
    id: UUID
    amount: Decimal
    currency: Literal["EUR"]


@cache
def invoice_type():
    """Lazy, because importing pydantic would slow down every scenario."""
    return vez.JobType("invoice-v2", Invoice, queue="typed", max_attempts=2, timeout=2)


@dataclass
class Address:
    zip: int


@dataclass
class Sample:
    title: str
    count: int
    serial: int
    weight: float
    urgent: bool
    amount: Decimal
    due: datetime
    tags: list[str]
    scores: dict[str, int]
    address: Address
    remark: Optional[str] = None


def relay(payloads):
    from vez import testing

    sample = vez.JobType("sample", Sample, queue="typed")
    for payload in payloads:
        received = []
        try:
            handler = sample.handler(lambda job, value, into=received: into.append(value))
            testing.run(handler, vez.Message("typed", payload, type="sample"))
            yield testing.job(sample.message(received[0])).payload.decode()
        except (AssertionError, ValueError) as error:
            yield f"rejected: {error}"


payment_type = vez.JobType("payment", dict, queue="typed", max_attempts=1)
reminder_type = vez.JobType("reminder", dict, queue="typed", retry_delays=[0, 3_600])


class NoText(Exception):
    def __str__(self):
        raise ValueError("no text")


FAILURES = {
    "invalid_text": lambda: RuntimeError("half an emoji: \ud83d"),
    "huge_text": lambda: RuntimeError("€" * 3_400_000),
    "stack_trace": lambda: RuntimeError("a defect"),
    "no_text": NoText,
    "fatal": lambda: SystemExit(3),
}


def say(**event):
    with lock:
        sys.stdout.write(json.dumps(event) + "\n")  # In one piece, because supervised processes share the output.
        sys.stdout.flush()


def report(job, outcome):
    say(outcome=job.id, kind=outcome.kind, error=str(outcome.error or "")[:200], is_error=outcome.is_error)


VERDICTS = {
    "retry_after": lambda duration, limit: vez.RetryAfter(duration),
    "snooze": lambda duration, limit: vez.Snooze(duration),
    "pause": vez.Pause,
    "permanent": lambda duration, limit: vez.Permanent("bad request"),
}


def text_of(counts):
    if not counts:
        return ""
    return f"{counts.unfinished} {counts.succeeded} {counts.failed} {counts.dropped} {json.dumps(counts.all_succeeded)}"


def add_effects(job, name):
    if "progress" in job.headers:
        job.set_progress(job.headers["progress"])
    if "then" in job.headers:
        padding = " " * int(job.headers.get("then_bytes", 0))
        lane = job.headers.get("then_lane")
        options = {"unique_key": job.headers.get("then_key", ""), "lane": "" if lane == "none" else lane}
        options["on_conflict"] = job.headers.get("then_on_conflict", "fail")
        job.chain(vez.Message(job.headers["then"], name + " next" + padding, headers={"takes_ms": "300"}, **options))
    if "fan_out" in job.headers:
        with job.batch(vez.Message(job.queue, name + " done")) as batch:
            for _ in range(int(job.headers["fan_out"])):
                batch.publish(vez.Message(job.queue, name + " member"))


def misbehave(headers):
    if "leaks_mb" in headers:
        leaked.append(b"x" * (int(headers["leaks_mb"]) << 20))
    if "kills" in headers:
        os.kill(os.getpid(), signal.SIGKILL)
    until = time.monotonic() + int(headers.get("computes_ms", 0)) / 1000
    while time.monotonic() < until:
        pass


def handle(job):
    return work(job, job.json()["text"] if "json" in job.headers else job.payload.decode())


def handle_invoice(job, invoice):
    return work(
        job, invoice.text, invoice=f"{invoice.at.timestamp():.0f} {UUID(int=invoice.id.int)} {invoice.amount:f}"
    )


def typed_route():
    plain = [each.handler(lambda job, _: work(job, job.type)) for each in (payment_type, reminder_type)]
    return vez.route(invoice_type().handler(handle_invoice), *plain)


def work(job, name, **details):
    global started
    with lock:
        started += 1
    event = {"started": name, "attempts": job.attempts, "last_attempt": job.is_last_attempt, "tenant": job.tenant}
    event.update(details, type=job.type, unique_key=job.unique_key, pid=str(os.getpid()))
    event.update(run=f"{job.schedule} {int(job.planned_at.timestamp())}" if job.planned_at else "")
    event.update(lane=job.lane, progress=job.progress or "", counts=text_of(job.counts))
    if propagate:
        trace = {}
        propagate.inject(trace)
        event["trace"] = trace.get("traceparent", "")
    say(**event)
    add_effects(job, name)
    misbehave(job.headers)
    while started < int(job.headers.get("together", 0)):
        time.sleep(0.01)
    if "takes_ms" in job.headers and job.stop.wait(int(job.headers["takes_ms"]) / 1000):
        job.check_stop()
    time.sleep(int(job.headers.get("blocks_ms", 0)) / 1000)
    if "awaits_stop" in job.headers:
        job.stop.wait()
        say(stopped=name, reason=job.stop_reason)
        if job.headers["awaits_stop"] != "return":
            job.check_stop()
    cause = ConnectionError(job.headers["cause"]) if "cause" in job.headers else None
    if "verdict" in job.headers:
        duration = job.headers.get("retry_after", int(job.headers.get("verdict_ms", 0)) / 1000)
        raise VERDICTS[job.headers["verdict"]](duration, job.headers.get("limit", "")) from cause
    if "fails_with" in job.headers:
        raise FAILURES[job.headers["fails_with"]]()
    if "fails" in job.headers:
        raise RuntimeError(job.headers["fails"]) from cause
    say(finished=name)
    if "returns" in job.headers:
        return {"invalid": {1}, "huge": "x" * 70_000}.get(job.headers["returns"], job.headers["returns"])


def seconds(headers, name):
    return int(headers[name]) / 1000 if name in headers else None


def options_of(headers):
    return {
        "headers": headers,
        "tenant": headers.get("tenant", ""),
        "limits": {headers["limit"]: 1} if "limit" in headers else None,
        "delay": seconds(headers, "delay_ms"),
        "unique_key": headers.get("unique_key", ""),
        "on_conflict": headers.get("on_conflict", "fail"),
        "type": headers.get("type", ""),
        "idempotency_key": headers.get("key", ""),
        "lane": headers.get("lane"),
        "handle": headers.get("handle") == "true",
        "keep": seconds(headers, "keep_ms"),
        "every": seconds(headers, "every_ms"),
        "cron": headers.get("cron"),
        "zone": headers.get("zone"),
    }


def message_of(fields):
    return vez.Message(fields["queue"], fields["payload"], **options_of(fields["headers"]))


def run_batch(queue, command):
    headers = command["headers"]
    options = {"timeout": seconds(headers, "batch_timeout_ms")} if "batch_timeout_ms" in headers else {}
    with client.batch(message_of(command), **options) as batch:
        for member in command["members"]:
            batch.publish(message_of(member))
        if command.get("cancels"):
            client.cancel(queue, headers["unique_key"], tenant=headers.get("tenant", ""))
        if command.get("fails"):
            raise ValueError("the import has failed")
    say(batch=batch.published.unique_key, status=batch.published.status)
    return batch


def publish(queue, how, headers, payloads):
    if propagate:
        context.attach(propagate.extract({"traceparent": headers.get("trace", "")}))
    options = options_of(headers)
    if how == "one_invalid":
        return client.publish_all(vez.Message(queue, each, unique_key=each) for each in payloads)
    if how == "typed":
        del options["type"]
        at, id = datetime(2026, 1, 2, 3, 4, 5, tzinfo=timezone.utc), UUID("123e4567-e89b-12d3-a456-426614174000")
        invoices = [Invoice(each, at, id, Decimal("19.99"), "EUR") for each in payloads]
        return [client.publish(invoice_type().message(each, **options)) for each in invoices]
    if how == "reuse":
        buffer = bytearray()
        futures = []
        for index, payload in enumerate(payloads):
            buffer[:] = payload.encode()
            headers["index"] = str(index)
            futures.append(client.send(vez.Message(queue, buffer, **options)))
            buffer[:] = bytes(len(buffer))
            headers["index"] = "overwritten"
        return [each.result() for each in futures]
    if how == "json":
        return [client.publish(queue, {"text": each}, **options) for each in payloads]
    if how == "single":
        return [client.publish(queue, each, **options) for each in payloads]
    if how == "batch":
        return client.publish_all(vez.Message(queue, each, **options) for each in payloads)
    return [each.result() for each in [client.send(vez.Message(queue, each, **options)) for each in payloads]]


def settings_of(command):
    settings = {}
    for name, value in command.get("settings", {}).items():
        if name == "retry_delays_ms":
            settings["retry_delays"] = [each / 1000 for each in value]
        elif name.endswith("_ms"):
            settings[name.removesuffix("_ms")] = value / 1000
        else:
            kind = {"per_tenant": vez.Limits, "per_lane": vez.LaneLimits}.get(name)
            settings[name] = kind(**value) if kind else value
    return settings


def execute(command):
    global last_handle
    action, queue = command["do"], command.get("queue")
    target = [last_handle] if command.get("handle") else [queue, command.get("unique_key", "")]
    where = {"id": command.get("id", ""), "tenant": command.get("tenant", "")}
    if action == "declare_queue":
        client.declare_queue(queue, **settings_of(command))
        say(declared=queue)
    elif action == "declare_tenant":
        client.declare_tenant(queue, command["tenant"], **settings_of(command))
        say(declared=command["tenant"])
    elif action == "declare_limit":
        client.declare_limit(command["limit"], **settings_of(command))
        say(declared=command["limit"])
    elif action == "consume":
        handler = typed_route() if command.get("typed") else handle
        client.consume(queue, handler, concurrency=int(command["concurrency"]))
    elif action == "relay":
        say(relayed=list(relay(command["payloads"])))
    elif action == "health":
        client.health()
        say(health="OK")
    elif action == "batch":
        last_handle = run_batch(queue, command)
    elif action == "lookup":
        status = client.lookup(*target, **where, wait=command["wait_ms"] / 1000)
        known = {"result": status.result or "", "progress": status.progress or "", "counts": text_of(status.counts)}
        say(state=status.state, error=status.error, cron=status.cron, **known)
    elif action == "cancel":
        say(cancelled=client.cancel(*target, **where))
    elif action == "cancel_all":
        say(cancelled_all=client.cancel_all(queue, command["tenant"]))
    elif action == "declare_schedules":
        client.declare_schedules(queue, map(message_of, command["members"]), force=command.get("force", False))
        say(declared=queue)
    elif action == "retry":
        say(retried=client.admin.retry_messages(queue=queue, tenant=command["tenant"]).retried)
    elif action == "list_schedules":
        page = client.admin.peek_messages(queue=queue, tenant=command["tenant"], state="MESSAGE_STATE_RECURRING")
        say(schedules=[each.unique_key for each in page.messages])
    elif action == "stop_job":
        client.admin.stop_job(queue=queue, message_id=command["id"], drop=command["drop"])
        say(stopping=command["id"])
    else:
        results = publish(queue, command["how"], command["headers"], command["payloads"])
        last_handle = results[-1] if results else last_handle
        keys = [each.unique_key for each in results]
        say(published=[each.id for each in results], statuses=[each.status for each in results], unique_keys=keys)


def obey():
    for line in sys.stdin:
        try:
            execute(json.loads(line))
        except vez.VezError as error:
            say(rejected=error.reason or error.code)
        except (TypeError, ValueError):
            traceback.print_exc()
            say(rejected="INVALID_ARGUMENT")
    os._exit(1)  # The test has ended.


def supervised():
    """The entry point for `python -m vez.worker`, whose processes take no commands."""
    client.consume(os.environ["DRIVER_QUEUE"], handle, concurrency=int(os.environ["DRIVER_CONCURRENCY"]))
    client.run()


client = vez.Client(
    idempotent=os.environ.get("DRIVER_IDEMPOTENT") != "false",
    timeout=int(os.environ.get("DRIVER_TIMEOUT_MS", 30_000)) / 1000,
    shutdown_timeout=int(os.environ.get("DRIVER_SHUTDOWN_MS", 20_000)) / 1000,
    on_outcome=report,
)

if __name__ == "__main__":
    threading.Thread(target=obey, daemon=True).start()
    try:
        client.run()
    except vez.VezError as error:
        say(ended=error.reason or error.code)
        raise
