"""The supervisor's decisions, in virtual time."""

import pytest

from vez._child import Fact
from vez._supervisor import Supervisor

WORKING = (Fact.CONSUMED, Fact.BEGAN_JOB)


class FakeProcess:
    def __init__(self, pid, max_jobs):
        self.pid, self.max_jobs = pid, max_jobs
        self.status, self.heartbeat, self.orders = None, b"", []

    def report(self, *facts, status=None):
        self.heartbeat, self.status = bytes(facts), status

    def poll(self):
        return self.status, self.heartbeat

    def terminate(self):
        self.orders.append("terminate")

    def stop_jobs(self):
        self.orders.append("stop_jobs")

    def kill(self):
        self.orders.append("kill")
        self.status = -9


class Fleet(list):
    """All processes that a supervisor has started."""

    def __init__(self, processes=1, max_jobs=0):
        self.can_spawn = True
        self.supervisor = Supervisor(self._spawn, processes, max_jobs)
        self.run(0)

    def _spawn(self, max_jobs):
        if not self.can_spawn:
            raise BlockingIOError
        self.append(FakeProcess(len(self), max_jobs))
        return self[-1]

    def run(self, seconds):
        self.supervisor.step(0)
        for _ in range(seconds):
            self.supervisor.step(1)

    def retire_newest(self):
        self[-1].report(*WORKING, Fact.RETIRED)
        self.run(0)

    def seconds_until_next_start(self):
        count, seconds = len(self), 0
        self.run(0)
        while len(self) == count and not self.supervisor.has_ended:
            self.run(1)
            seconds += 1
        return seconds


@pytest.mark.parametrize("status", [-9, -11, 0, 1])
def test_jobs_that_end_every_child_cause_no_backoff(status):
    fleet = Fleet()
    for _ in range(20):
        fleet[-1].report(*WORKING, status=status)
        assert fleet.seconds_until_next_start() == 0
    assert len(fleet) == 21


def test_retiring_child_is_replaced_once_and_may_take_its_time():
    fleet = Fleet()
    fleet.retire_newest()
    assert len(fleet) == 2
    fleet.run(3600)
    fleet[0].status = 0
    fleet.run(60)
    assert (len(fleet), fleet[0].orders) == (2, [])


def test_oldest_child_is_stopped_if_too_many_keep_retiring():
    fleet = Fleet()
    fleet.retire_newest()
    fleet.retire_newest()
    fleet.run(9)
    fleet[1].status = 0
    fleet.run(60)
    assert fleet[0].orders == []

    fleet.retire_newest()
    fleet.run(10)
    assert fleet[0].orders == ["stop_jobs"]
    fleet.run(60)
    assert (fleet[0].orders, fleet[2].orders) == (["stop_jobs", "kill"], [])


def test_number_of_children_is_limited():
    fleet = Fleet()
    for _ in range(10):
        fleet.retire_newest()
    assert len(fleet) == 3
    fleet[1].status = 0
    assert fleet.seconds_until_next_start() == 0


def test_children_reach_their_job_limit_at_different_times():
    fleet = Fleet(processes=4, max_jobs=100)
    fleet[0].report(*WORKING, Fact.RETIRED)
    fleet.run(0)
    assert [each.max_jobs for each in fleet] == [25, 50, 75, 100, 100]
    assert [each.max_jobs for each in Fleet(processes=2, max_jobs=1)] == [1, 1]


def test_silent_child_is_killed_only_once_it_consumes():
    fleet = Fleet()
    fleet.run(3600)
    fleet[0].report(Fact.CONSUMED)
    fleet.run(1)
    fleet[0].report()
    fleet.run(29)
    assert fleet[0].orders == []
    fleet.run(2)
    assert (fleet[0].orders, len(fleet)) == (["kill"], 2)


def test_warns_every_minute_until_a_child_consumes(caplog):
    fleet = Fleet()
    fleet.run(125)
    assert caplog.text.count("has not called consume()") == 2
    fleet[0].report(Fact.CONSUMED)
    fleet.run(125)
    assert caplog.text.count("has not called consume()") == 2


def test_suspended_machine_kills_nobody():
    fleet = Fleet()
    fleet[0].report(*WORKING)
    fleet.run(1)
    fleet[0].report()
    fleet.supervisor.step(3600)
    assert fleet[0].orders == []


def test_oversized_child_is_killed():
    fleet = Fleet()
    fleet[0].report(*WORKING, Fact.RETIRED, Fact.OVERSIZED)
    fleet.run(5)
    assert (fleet[0].orders, len(fleet)) == (["kill"], 2)


@pytest.mark.parametrize(
    ("facts", "status"), [((), 1), ((), -11), ((Fact.CONSUMED, Fact.FAILED), 1), ((*WORKING, Fact.FAILED), 1)]
)
def test_failure_of_the_first_start_ends_the_supervisor(facts, status):
    fleet = Fleet(processes=2)
    fleet[0].report(*facts, status=status)
    fleet.run(60)
    assert (len(fleet), fleet[1].orders, fleet.supervisor.status) == (2, ["terminate"], 1)


def test_idle_child_that_is_killed_is_replaced():
    fleet = Fleet()
    fleet[0].report(Fact.CONSUMED, status=-9)
    assert (fleet.seconds_until_next_start(), len(fleet)) == (1, 2)


@pytest.mark.parametrize(("processes", "expected"), [(1, [1, 2, 4, 8, 0]), (2, [1, 2, 4, 8, 16, 30, 30])])
def test_later_failures_back_off_and_end_the_supervisor_if_no_child_works(processes, expected):
    fleet = Fleet(processes)
    fleet.retire_newest()
    fleet[processes - 1].status = 0
    delays = []
    for _ in expected:
        fleet[-1].report(Fact.FAILED, status=1)
        delays.append(fleet.seconds_until_next_start())
    assert (delays, fleet.supervisor.has_ended) == (expected, processes == 1)


def test_successful_start_resets_the_backoff():
    fleet = Fleet()
    for _ in range(10):
        fleet[-1].report(Fact.CONSUMED)
        fleet.run(10)
        fleet[-1].status = 1
        assert fleet.seconds_until_next_start() == 0
        fleet[-1].status = 1
        assert fleet.seconds_until_next_start() == 1


def test_system_without_room_for_a_process_is_tried_again():
    fleet = Fleet()
    fleet.can_spawn = False
    fleet.retire_newest()
    fleet.can_spawn = True
    assert (fleet.seconds_until_next_start(), len(fleet)) == (1, 2)


def test_stop_reaches_all_children_and_waits_for_them():
    fleet = Fleet()
    fleet.retire_newest()
    fleet.supervisor.stop()
    fleet.retire_newest()
    fleet.run(3600)
    assert [each.orders for each in fleet] == [["terminate"]] * 2
    assert not fleet.supervisor.has_ended
    fleet[0].status = fleet[1].status = 0
    fleet.run(0)
    assert (fleet.supervisor.has_ended, fleet.supervisor.status) == (True, 0)
