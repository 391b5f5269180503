"""``python -m vez.worker`` with real processes."""

import os
import re
import signal
import subprocess
import textwrap

import pytest
from harness import messages_for, reserved_port, wait_until

APP = """
import atexit, subprocess
from concurrent.futures import ProcessPoolExecutor, ThreadPoolExecutor
from multiprocessing import get_context

leaked = []

def handle(job):
    action = job.payload.decode()
    print(f"{action} in {os.getpid()}\\n", end="")
    if action == "hang":
        print(f"subprocess in {subprocess.Popen(['sleep', '600']).pid}\\n", end="")
        atexit.register(print, "flushed")
        ThreadPoolExecutor().submit(threading.Event().wait).result()
    elif action == "crash":
        os.kill(os.getpid(), 9)
    elif action == "leak":
        leaked.append(b"x" * 200_000_000)
    elif action == "break":
        return ProcessPoolExecutor(1, get_context("spawn")).submit(os._exit, 1)
    elif action == "wait":
        while not os.path.exists("finish"): job.stop.wait(0.01) and job.check_stop()

def main():
    client.consume(queue, handle)
    client.run()
"""


@pytest.fixture
def worker(python):
    def start(*options, code="", **variables):
        return python(APP + textwrap.dedent(code), "-m", "vez.worker", "app:main", *options, **variables)

    return start


def pids(program, action, count=1):
    """Waits until this many jobs have begun, and returns their processes."""
    pattern = re.compile(rf"{action} in (\d+)\n")
    wait_until(lambda: len(pattern.findall(program.output)) >= count)
    return [int(each) for each in pattern.findall(program.output)]


def has_ended(pid):
    state = subprocess.run(["ps", "-o", "stat=", "-p", str(pid)], capture_output=True, text=True).stdout
    return state.strip()[:1] in ("", "Z")


def test_hung_job_ends_with_its_process(worker, broker, client, queue):
    client.declare_queue(queue, timeout=0.1, max_attempts=1)
    client.publish_all(messages_for(queue, ["hang", "next"]))
    program = worker()
    assert pids(program, "next") != pids(program, "hang")
    assert "abandoned" in broker.failure(queue)
    wait_until(lambda: all(map(has_ended, pids(program, "hang") + pids(program, "subprocess"))))
    program.process.terminate()
    assert "retiring because a handler hangs" in program.finish()
    assert "flushed" in program.output


def test_replaces_process_after_crash_leak_and_broken_pool(worker, client, queue):
    client.publish_all(messages_for(queue, ["crash", "leak", "break", "next"]))
    program = worker("--max-memory=200M")
    assert len({pids(program, each)[0] for each in ("crash", "leak", "break", "next")}) == 4
    program.process.terminate()
    assert "at startup" not in program.finish()


def test_async_main_runs_no_more_than_its_jobs(worker, broker, client, queue):
    client.publish_all(messages_for(queue, ["job"] * 3))
    code = """
        async def main():
            async def call(job): handle(job)
            async with vez.AsyncClient() as client:
                client.consume(queue, call)
                client.consume(queue + ".dlq", call)
                await client.run()
        """
    program = worker("--max-jobs=2", code=code)
    first, second, third = pids(program, "job", 3)
    assert first == second != third
    wait_until(lambda: has_ended(first))
    program.process.terminate()
    program.finish()
    assert broker.depth(queue) == 0


@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGKILL])
def test_children_finish_their_jobs_when_the_supervisor_ends(worker, broker, client, queue, tmp_path, number):
    client.publish_all(messages_for(queue, ["wait"] * 3))
    code = """
        def main():
            shell = client.consume(queue, handle)._shell
            def report():
                while not shell.is_stopping: time.sleep(0.01)
                print(f"stopping in {os.getpid()}\\n", end="")
            threading.Thread(target=report).start()
            client.run()
        """
    program = worker("--processes=2", code=code)
    children = pids(program, "wait", 2)
    os.killpg(program.process.pid, number)
    pids(program, "stopping", 2)
    (tmp_path / "finish").touch()
    program.finish(0 if number == signal.SIGINT else -number)
    wait_until(lambda: all(map(has_ended, children)))
    assert (broker.depth(queue), broker.depth(queue + ".dlq")) == (1, 0)


def test_repeated_interrupt_stops_the_jobs(worker, broker, client, queue):
    client.declare_queue(queue, max_attempts=2)
    client.publish(queue, "wait")
    program = worker(code="client = vez.Client(shutdown_timeout=600)")
    pids(program, "wait")
    wait_until(lambda: program.process.send_signal(signal.SIGINT) or program.process.poll() is not None)
    program.finish()
    assert (broker.depth(queue), broker.stat(queue, "inFlight"), broker.attempts(queue)) == (1, 0, (b"wait", 0))


def test_heartbeat_needs_neither_a_broker_nor_a_consumer(worker, tmp_path):
    file = tmp_path / "heartbeat"
    code = "def main(): print('starting'); client.declare_queue(queue)"
    program = worker(code=code, VEZ_HEARTBEAT_FILE=str(file), VEZ_ADDR=f"http://127.0.0.1:{reserved_port()}")
    program.await_output("starting")
    file.unlink()
    wait_until(file.exists)
    program.process.terminate()
    program.finish()


@pytest.mark.parametrize(
    ("option", "code", "status", "text"),
    [
        ("--max-memory=512", "", 2, "such as 512M"),
        ("--max-memory=1M", "", 1, "--max-memory is too low"),
        ("--processes=1", "import missing", 1, "No module named 'missing'"),
        ("--processes=1", "def main(): client.consume(queue, print)", 1, "and then run()"),
    ],
)
def test_error_at_first_start_ends_the_supervisor(worker, option, code, status, text):
    assert text in worker(option, code=code).finish(status)
