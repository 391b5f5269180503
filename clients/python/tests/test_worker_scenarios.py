"""Runs the scenarios that all clients share. clients/conformance/worker/README.md describes their language."""

import os
import re
from collections import deque
from pathlib import Path

import pytest

from vez._attempt import Now
from vez._proto import service_pb2 as pb
from vez._state_machine import Options, WorkerStateMachine

FOLDER = Path(os.environ.get("VEZ_SCENARIOS") or Path(__file__).parents[2] / "conformance" / "worker")

FAILURES = {"invalid": {"code": 3}, "unavailable": {"code": 14}, "retryable": {"code": 9, "retryable": True}}
FAILURES["internal"] = {"code": 13}


def micros(duration):
    number, unit = re.fullmatch(r"(-?\d+)(us|ms|s)", duration).groups()
    return int(number) * {"us": 1, "ms": 1_000, "s": 1_000_000}[unit]


def parse(text):
    """Returns the first two words, and all but the first as options."""
    words = [*text.split(), ""]
    return words[0], words[1], dict(each.partition("=")[::2] for each in words[1:-1])


class Scenario:
    """A shell that records the actions as text."""

    def __init__(self, header):
        options = parse(header)[2]
        self.now, self.wall_ms, self.is_manual = Now(0, 0), 10**12, False
        self.actions, self.attempts, self.starting, self.unanswered = [], {}, deque(), deque()
        prefetch = int(options["prefetch"]) if "prefetch" in options else None
        settings = int(options["concurrency"]), 5_000_000, 20_000_000, prefetch, int(options.get("reported", 256))
        self.machine = WorkerStateMachine(self, Options(*settings), self.now)

    def step(self, time, events):
        self.actions = []
        self.now = Now(micros(time), self.wall_ms + micros(time) // 1000)
        response = pb.SubscribeResponse()
        for event in events.split(" + "):
            self.apply(*parse(event), response)
        if response.ListFields():
            self.machine.response(response, self.now)
        while not self.is_manual and (self.starting or self.write()):
            while self.starting:
                self.begin(self.starting[0], quietly=True)
        return "; ".join(self.actions)

    def apply(self, event, first, options, response):
        machine, now, attempt = self.machine, self.now, self.attempts.get(first)
        size = int(options.get("bytes", 0))
        if event == "opened":
            self.unanswered.clear()
            machine.opened(size or 65_536)
        elif event == "closed":
            machine.closed(int(first), "error", now)
        elif event == "deliver":
            self.deliver(response.deliveries.add(lease_id=first.encode()), first, options)
        elif event == "answer":
            self.answer(response.settled.add(), options)
        elif event == "stop":
            response.stopped.append(first.encode())
        elif event == "begin":
            self.begin(attempt, quietly=False)
        elif event == "limit":
            backoff_ms = micros(options["backoff"]) // 1000 if "backoff" in options else None
            machine.limit(attempt, micros(options.get("timeout", "0s")) // 1000, "last" in options, backoff_ms)
        elif event == "progress":
            machine.progress(attempt, options["value"].encode())
        elif event == "return":
            machine.returned(attempt, pb.Done(publish=[{"queue": "q"}] if "publish" in options else []), size, now)
        elif event == "fail":
            verdict = options.get("verdict", "")
            fields = {"pause": {"limit": "api"}} if verdict == "pause_limit" else {verdict: {}} if verdict else {}
            machine.returned(attempt, pb.Nack(error="error", **fields), size, now)
        elif event == "shutdown":
            machine.shutdown(micros(first), now)
        elif event == "step":
            self.wall_ms += micros(first) // 1000
        elif event == "health":
            self.actions.append("healthy" if machine.is_healthy(now) else "unhealthy")
        elif event in ("manual", "auto"):
            self.is_manual = event == "manual"
        else:
            {"tick": lambda: machine.tick(now), "writable": self.write}[event]()

    def deliver(self, delivery, lease, options):
        delivery.message.id, delivery.message.type = lease.partition("#")[0], options.get("type", "")
        delivery.message.metadata.attempts = int(options.get("attempts", 0))
        delivery.losses, delivery.max_attempts = int(options.get("losses", 0)), int(options.get("max_attempts", 0))
        delivery.lease_ms = delivery.visibility_timeout_ms = micros(options.get("visibility", "30s")) // 1000
        delivery.client_deadline_ms = self.now.wall_ms + delivery.lease_ms - micros(options.get("age", "0s")) // 1000
        delivery.timeout_ms = micros(options.get("timeout", "0s")) // 1000
        delivery.last_attempt, delivery.timed, delivery.keeps_result = (x in options for x in ("last", "timed", "keep"))

    def answer(self, answer, options):
        items = self.unanswered.popleft() if self.unanswered else []
        if "all" in options:
            if options["all"] != "missing":
                answer.failure.MergeFrom(pb.Failure(**FAILURES[options["all"]]))
            return
        for index, (kind, lease) in enumerate(items):
            result, decision = options.get(lease, "retrying" if kind == "nack" else "settled"), "unspecified"
            if result in FAILURES:
                answer.failures.add(index=index, failure=FAILURES[result])
                result = "failed"
            elif result in ("retrying", "postponed", "dead", "dropped"):
                result, decision = "settled", result
            answer.results.append(f"SETTLE_STATUS_{result.upper()}")
            if kind == "nack":
                answer.nack_results.append(f"NACK_RESULT_{decision.upper()}")

    def begin(self, attempt, quietly):
        self.starting.remove(attempt)
        if not self.machine.begin(attempt, self.now):
            self.act("hold", attempt)
        elif not quietly:
            self.act("call", attempt)

    def write(self):
        position = len(self.actions)
        if (request := self.machine.writable(self.now)) is None:
            return False
        settle = request.settle
        items = [("ack", each, []) for each in settle.acks]
        for each in settle.nacks:
            notes = [each.WhichOneof("verdict"), each.abandoned and "abandoned", each.job_type]
            notes += [each.HasField("backoff_ms") and f"after{each.backoff_ms}ms"]
            items.append(("nack", each.lease_id, [*notes, each.worked_ms and f"{each.worked_ms}ms"]))
        items += [("extend", each.lease_id, [each.progress.decode()]) for each in settle.extends]
        items += [("done", each.lease_id, [each.worked_ms and f"{each.worked_ms}ms"]) for each in settle.done]
        items += [("release", each, []) for each in settle.releases]
        if items:
            self.unanswered.append([(kind, lease.decode()) for kind, lease, _ in items])
        words = [":".join([f"{kind}={lease.decode()}", *filter(None, notes)]) for kind, lease, notes in items]
        words += [f"started={request.started.decode()}"] if request.started else []
        words += [f"abandoned={request.abandoned_handlers}"] if request.HasField("abandoned_handlers") else []
        words += [f"credit={request.credit}"] if request.credit else []
        self.actions.insert(position, " ".join(["send", *words]))
        return True

    def act(self, action, attempt=None, *words):
        name = attempt and next((name for name, each in self.attempts.items() if each is attempt), None)
        if attempt and not name:
            name = attempt.lease_id.decode()
            self.attempts[name] = attempt
        self.actions.append(" ".join(filter(None, [action, name, *words])))

    # The actions

    def allows_one_attempt(self, job_type):
        return job_type == "once"

    def connect(self, delay):
        self.act("connect", None, f"{delay // 1000}ms")

    def disconnect(self):
        self.act("disconnect")

    def half_close(self):
        self.act("half_close")

    def start(self, attempt):
        self.starting.append(attempt)
        self.act("start", attempt)

    def signal(self, attempt, reason):
        self.act("signal", attempt, reason)

    def abandon(self, attempt):
        self.act("abandon", attempt)
        return ""

    def outcome(self, attempt, kind, is_error):
        self.act("outcome", attempt, kind, "error" if is_error else "")

    def log(self, notice, attempt=None, detail=""):
        self.act(f"log {notice}", attempt)

    def end(self, failure):
        self.act("end", None, failure)


def scenarios():
    for file in sorted(FOLDER.glob("*.txt")):
        for text in file.read_text().strip().split("\n\n"):
            lines = text.splitlines()
            yield pytest.param([x for x in lines if not x.startswith("#")], id=f"{file.stem}: {lines[0][2:]}")


def test_should_find_the_scenarios():
    assert list(scenarios())


@pytest.mark.parametrize("lines", list(scenarios()))
def test_should_act_as_the_scenario_says(lines):
    scenario = Scenario(lines[0])
    for line in lines[1:]:
        event, _, expected = line.partition("->")
        assert scenario.step(*event.split(None, 1)) == expected.strip(), line
