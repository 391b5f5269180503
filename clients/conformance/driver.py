"""Runs the client for the conformance suite (see README.md)."""

import json
import os
import sys
import threading
import time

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


def handle(job):
    global started
    with lock:
        started += 1
    name = job.payload.decode()
    event = {"started": name, "attempts": job.attempts, "tenant": job.headers.get("tenant", "")}
    if propagate:
        trace = {}
        propagate.inject(trace)
        event["trace"] = trace.get("traceparent", "")
    say(**event)
    while started < int(job.headers.get("together", 0)):
        time.sleep(0.01)
    time.sleep(int(job.headers.get("takes_ms", job.headers.get("blocks_ms", 0))) / 1000)
    if "fails_with" in job.headers:
        raise FAILURES[job.headers["fails_with"]]()
    if "fails" in job.headers:
        raise RuntimeError(job.headers["fails"])
    say(finished=name)


def publish(queue, how, headers, payloads):
    if propagate:
        context.attach(propagate.extract({"traceparent": headers.get("trace", "")}))
    options = {
        "delay": int(headers.get("delay_ms", 0)) / 1000,
        "name": headers.get("name", ""),
        "idempotency_key": headers.get("key", ""),
    }
    if how == "reuse":
        buffer = bytearray()
        futures = []
        for index, payload in enumerate(payloads):
            buffer[:] = payload.encode()
            headers["index"] = str(index)
            futures.append(client.send(queue, vez.Message(buffer, headers=headers, **options)))
            buffer[:] = bytes(len(buffer))
            headers["index"] = "overwritten"
        return [each.result() for each in futures]
    messages = [vez.Message(each.encode(), headers=headers, **options) for each in payloads]
    if how == "single":
        return [client.publish(queue, each) for each in messages]
    if how == "batch":
        return client.publish_all(queue, messages)
    return [each.result() for each in [client.send(queue, each) for each in messages]]


def obey():
    for line in sys.stdin:
        command = json.loads(line)
        if command["do"] == "consume":
            client.consume(command["queue"], handle, concurrency=int(command["concurrency"]))
            continue
        if command["do"] == "cancel":
            say(cancelled=client.cancel(command["queue"], command["name"]))
            continue
        try:
            results = publish(command["queue"], command["how"], command["headers"], command["payloads"])
            say(published=[each.id for each in results], duplicates=[each.duplicate for each in results])
        except vez.VezError as error:
            say(rejected=error.reason or error.code.name)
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
    say(ended=error.reason or error.code.name)
