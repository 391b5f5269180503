"""Holding a declaration of schedules."""

import threading
from queue import SimpleQueue

import pytest
from harness import PATIENCE, wait_until

import vez
from vez import _schedules, admin_pb2


@pytest.fixture(autouse=True)
def short_interval(monkeypatch):
    monkeypatch.setattr(_schedules, "_RENEW_SECONDS", 0.01)


def hourly(queue, key):
    return [vez.Message(queue, "x", unique_key=key, every=3_600, catch_up=7_200)]


def renewers():
    return sum(each.name == "vez-schedules" for each in threading.enumerate())


def test_holds_only_the_last_declaration_until_the_client_closes(broker, client, queue, caplog):
    with vez.Client(broker.address) as old:
        old.declare_schedules(queue, hourly(queue, "older"))
        old.declare_schedules(queue, hourly(queue, "old"))
        wait_until(lambda: renewers() == 1)
        caplog.clear()
        client.declare_schedules(queue, hourly(queue, "new"), force=True)
        wait_until(lambda: "newer declaration" in caplog.text)
        assert client.lookup(queue, "new").catch_up.total_seconds() == 7_200
    wait_until(lambda: renewers() == 0)


def test_survives_errors_and_logs_each_streak_once(caplog):
    down, answers = vez.VezError("UNAVAILABLE", "down"), SimpleQueue()
    for each in (True, True, down, down, True, False, down, True, False):
        answers.put(each)

    def call(*_):
        if isinstance(answer := answers.get(timeout=PATIENCE), Exception):
            raise answer
        return admin_pb2.DeclareSchedulesResponse(superseded=answer)

    held = _schedules.HeldSchedules(call)
    held.declare(admin_pb2.DeclareSchedulesRequest(queue="q"))
    wait_until(answers.empty)
    held.close()
    answers.put(down)
    wait_until(lambda: renewers() == 0)
    assert ["cannot renew" in each for each in caplog.messages] == [False, True, True, False]


def test_does_not_keep_the_process_alive(python):
    program = python("client.declare_schedules(queue, [])")
    assert program.process.wait(PATIENCE) == 0
