"""Runs the client for the conformance suite (see README.md)."""

import json
import os
import sys
import threading
import time
import traceback

import vez

try:
    from opentelemetry import context, propagate
except ImportError:
    context = propagate = None

started = 0
lock = threading.Lock()


class NoText(Exception):
    def __str__(self):
        raise ValueError("no text")


FAILURES = {
    "invalid_text": lambda: RuntimeError("half an emoji: \ud83d"),
    "huge_text": lambda: RuntimeError("€" * 3_400_000),
    "no_text": NoText,
    "fatal": lambda: SystemExit(3),
}


def say(**event):
    with lock:
        print(json.dumps(event), flush=True)


VERDICTS = {
    "retry_after": lambda duration, limit: vez.RetryAfter(duration),
    "snooze": lambda duration, limit: vez.Snooze(duration),
    "pause": vez.Pause,
    "permanent": lambda duration, limit: vez.Permanent("bad request"),
}


def handle(job):
    global started
    name = job.json()["text"] if "json" in job.headers else job.payload.decode()
    with lock:
        started += 1
    event = {"started": name, "attempts": job.attempts, "last_attempt": job.is_last_attempt, "tenant": job.tenant}
    if propagate:
        trace = {}
        propagate.inject(trace)
        event["trace"] = trace.get("traceparent", "")
    say(**event)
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
    if "verdict" in job.headers:
        duration = int(job.headers.get("verdict_ms", 0)) / 1000
        raise VERDICTS[job.headers["verdict"]](duration, job.headers.get("limit", ""))
    if "fails_with" in job.headers:
        raise FAILURES[job.headers["fails_with"]]()
    if "fails" in job.headers:
        raise RuntimeError(job.headers["fails"])
    say(finished=name)


def publish(queue, how, headers, payloads):
    if propagate:
        context.attach(propagate.extract({"traceparent": headers.get("trace", "")}))
    options = {
        "headers": headers,
        "tenant": headers.get("tenant", ""),
        "limits": {headers["limit"]: 1} if "limit" in headers else None,
        "delay": int(headers["delay_ms"]) / 1000 if "delay_ms" in headers else None,
        "name": headers.get("name", ""),
        "idempotency_key": headers.get("key", ""),
    }
    if how == "reuse":
        buffer = bytearray()
        futures = []
        for index, payload in enumerate(payloads):
            buffer[:] = payload.encode()
            headers["index"] = str(index)
            futures.append(client.send(queue, buffer, **options))
            buffer[:] = bytes(len(buffer))
            headers["index"] = "overwritten"
        return [each.result() for each in futures]
    if how == "json":
        return [client.publish(queue, {"text": each}, **options) for each in payloads]
    if how == "single":
        return [client.publish(queue, each, **options) for each in payloads]
    if how == "batch":
        return client.publish_all(queue, [vez.Message(each, **options) for each in payloads])
    return [each.result() for each in [client.send(queue, each, **options) for each in payloads]]


def settings_of(command):
    settings = {}
    for name, value in command.get("settings", {}).items():
        if name.endswith("_ms"):
            settings[name.removesuffix("_ms")] = value / 1000
        else:
            settings[name] = vez.Limits(**value) if name == "per_tenant" else value
    return settings


def execute(command):
    action, queue = command["do"], command.get("queue")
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
        client.consume(queue, handle, concurrency=int(command["concurrency"]))
    elif action == "cancel":
        say(cancelled=client.cancel(queue, command["name"], tenant=command.get("tenant", "")))
    elif action == "cancel_all":
        say(cancelled_all=client.cancel_all(queue, command["tenant"]))
    elif action == "stop_job":
        client.stop_job(queue, command["id"], drop=command["drop"])
        say(stopping=command["id"])
    else:
        results = publish(queue, command["how"], command["headers"], command["payloads"])
        say(published=[each.id for each in results], duplicates=[each.duplicate for each in results])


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


client = vez.Client(
    idempotent=os.environ.get("DRIVER_IDEMPOTENT") != "false",
    timeout=int(os.environ.get("DRIVER_TIMEOUT_MS", 30_000)) / 1000,
    shutdown_timeout=int(os.environ.get("DRIVER_SHUTDOWN_MS", 20_000)) / 1000,
)
threading.Thread(target=obey, daemon=True).start()
try:
    client.run()
except vez.VezError as error:
    say(ended=error.reason or error.code)
