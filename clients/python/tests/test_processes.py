"""The ways in which Python programs are started, forked and ended."""

import signal
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from harness import http, messages_for, reserved_port, wait_until

SEND = "def send():\n    for _ in range(1000): client.send(vez.Message(queue, b''))\n"


@pytest.mark.parametrize(
    ("code", "status"),
    [
        ("send()", 0),
        ("send(); sys.exit(3)", 3),
        ("send(); 1 / 0", 1),
        ("send(); del client", 0),
        ("threading.Thread(target=lambda: threading.main_thread().join() or send()).start()", 0),
        ("import atexit; atexit.register(send)", 0),
    ],
)
def test_sends_messages_before_program_ends(python, broker, queue, code, status):
    python(SEND + code).finish(status)
    assert broker.depth(queue) == 1000


def test_logs_failure_of_future_that_is_kept_until_the_end(python):
    assert "does not exist" in python("future = client.send(vez.Message('missing', b''))").finish()


def test_daemon_thread_that_keeps_sending_does_not_prevent_the_end(python):
    python("""
        def send():
            while True: client.send(vez.Message(queue, b''))
        threading.Thread(target=send, daemon=True).start()
        client.publish(queue, b'')
        """).finish()


@pytest.mark.parametrize("method", ["fork", "spawn", "forkserver"])
def test_child_of_multiprocessing_sends_its_messages(python, broker, queue, method):
    start = f"import multiprocessing; multiprocessing.get_context({method!r}).Process(target=send).start()"
    python(f"{SEND}if __name__ == '__main__': {start}").finish()
    assert broker.depth(queue) == 1000


def test_parent_and_child_publish_after_early_fork(python, broker, queue):
    python("""
        child = os.fork()
        client.send(vez.Message(queue, b''))
        if child: assert os.wait()[1] == 0
        """).finish()
    assert broker.depth(queue) == 2


def test_child_of_late_fork_fails_at_once_and_leaves_its_parent_alone(python, broker, queue):
    output = python("""
        client.publish(queue, b'')
        client.consume(queue + '.dlq', print)
        client.send(vez.Message(queue, b''))
        if not os.fork():
            for each in (client, vez.Client()):
                def send(queue, payload): each.send(vez.Message(queue, payload))
                calls = [(each.publish, b''), (send, b''), (each.cancel, 'a'), (each.consume, print)]
                for method, argument in calls:
                    try: method(queue, argument)
                    except RuntimeError as error: print(error)
                each.close()
            sys.exit()
        assert os.wait()[1] == 0
        client.publish(queue, b'')
        """).finish()
    assert output.count("forked after its parent") == 8
    assert broker.depth(queue) == 3


def test_handler_may_use_a_forking_pool(python, broker, client, queue):
    client.publish(queue, b"")
    python("""
        import multiprocessing, signal
        def work(job):
            open(job.id, 'w').close()
            time.sleep(60)
        def handle(job):
            while signal.getsignal(signal.SIGTERM) == signal.SIG_DFL: time.sleep(0.01)  # Until run() has begun.
            with multiprocessing.get_context('fork').Pool(1) as pool:  # Ends its child with SIGTERM.
                pool.apply_async(work, [job])
                while not os.path.exists(job.id): time.sleep(0.01)
            client.close()
        client.consume(queue, handle)
        client.run()
        """).finish()
    assert (broker.depth(queue), broker.depth(queue + ".dlq")) == (0, 0)


@pytest.mark.parametrize(("variables", "expected"), [({}, "0"), ({"GRPC_ENABLE_FORK_SUPPORT": "1"}, "1")])
def test_disables_fork_handlers_of_grpc_unless_the_application_decides(python, monkeypatch, variables, expected):
    monkeypatch.delenv("GRPC_ENABLE_FORK_SUPPORT", raising=False)
    program = """
        import grpc, subprocess
        print("before", os.environ.get("GRPC_ENABLE_FORK_SUPPORT"))
        client.consume(queue, print)
        client.publish(queue + '.dlq', b'')
        print("after", os.environ["GRPC_ENABLE_FORK_SUPPORT"])
        if os.environ["GRPC_ENABLE_FORK_SUPPORT"] == "0":
            for _ in range(20): subprocess.run("true", preexec_fn=os.getpid, check=True)
        client.close()
        """
    output = python(program, GRPC_VERBOSITY="info", **variables).finish()
    assert f"before {variables.get('GRPC_ENABLE_FORK_SUPPORT')}" in output
    assert f"after {expected}" in output
    assert "fork() handlers" not in output  # gRPC mentions them whenever they find another thread in a call.


@pytest.mark.parametrize("options", [["--preload"], ["-k", "gevent"], ["--preload", "-k", "gevent"]], ids=" ".join)
def test_gunicorn(python, broker, queue, options, tmp_path):
    # A worker that is still booting would miss the signal to stop.
    (tmp_path / "gunicorn.conf.py").write_text("def post_worker_init(worker): print('Ready')")
    port = reserved_port()
    app = """
        def app(environment, respond):
            client.send(vez.Message(queue, b''))
            respond('200 OK', [])
            return [client.publish(queue, b'').id.encode()]
        """
    server = python(app, "-m", "gunicorn", *options, "--workers=2", f"--bind=127.0.0.1:{port}", "app:app")
    wait_until(lambda: server.output.count("Ready") == 2)
    with ThreadPoolExecutor(10) as pool:
        assert len(set(pool.map(http, [f"http://127.0.0.1:{port}/"] * 10))) == 10
    server.process.terminate()
    server.finish()
    assert broker.depth(queue) == 20


@pytest.mark.parametrize(
    "start",
    [
        "monkey.patch_all(); import vez; client = vez.Client()",
        "import vez; client = vez.Client(); monkey.patch_all()",
        "monkey.patch_all(thread=False); import vez; client = vez.Client()",
    ],
)
def test_gevent(python, broker, queue, start):
    program = python(
        f"""
        import gevent
        from gevent import monkey
        {start}
        client.declare_queue({queue!r})
        calls = [gevent.spawn(client.publish, {queue!r}, each, keep=60) for each in range(30)]
        handles = [each.get() for each in calls]
        def handle(job):
            job.stop.wait(0.01)
            return job.json()
        client.consume({queue!r}, handle, concurrency=5)
        calls = [gevent.spawn(client.lookup, each, wait=20) for each in handles]
        print("sum", sum(each.get().result for each in calls))
        client.run()
        """,
        prelude=False,
    )
    program.await_output("sum 435")
    program.process.terminate()
    assert "Traceback" not in program.finish()
    assert broker.depth(queue) == 0


def test_gevent_sends_the_last_messages_at_exit(python, broker, queue):
    python("from gevent import monkey; monkey.patch_all()\n" + SEND + "send()").finish()
    assert broker.depth(queue) == 1000


@pytest.mark.parametrize(
    ("code", "advice"),
    [
        ("import eventlet; eventlet.monkey_patch()", "does not support eventlet"),
        ("client.lookup(queue, 'n'); from gevent import monkey; monkey.patch_all()", "before the first call"),
    ],
)
def test_green_threads_that_cannot_work_fail_instead_of_hanging(python, code, advice):
    assert advice in python(code + "; client.publish(queue, b'')").finish(1)


WORKER = """
    client = vez.Client(shutdown_timeout={shutdown_timeout})
    def handle(job):
        print('started')
        while not os.path.exists('finish'): job.stop.wait(0.01) and job.check_stop()
    def report():
        while not consumer._shell.is_stopping: time.sleep(0.01)
        print('stopping')
    consumer = client.consume(queue, handle)
    threading.Thread(target=report, daemon=True).start()
    {end}
    """


@pytest.mark.parametrize(
    ("end", "number", "status"),
    [
        ("client.run()", signal.SIGTERM, 0),
        ("client.run()", signal.SIGINT, 0),
        ("consumer.wait()", signal.SIGINT, -signal.SIGINT),
    ],
)
def test_signal_lets_running_job_finish(python, broker, client, queue, tmp_path, end, number, status):
    client.publish_all(messages_for(queue, [b"first", b"second"]))
    worker = python(WORKER.format(shutdown_timeout=60, end=end))
    worker.await_output("started")
    worker.process.send_signal(number)
    worker.await_output("stopping")
    (tmp_path / "finish").touch()
    assert "stopped" not in worker.finish(status)
    assert (broker.depth(queue), broker.stat(queue, "inFlight")) == (1, 0)


@pytest.mark.parametrize(("shutdown_timeout", "number"), [(0.1, signal.SIGTERM), (600, signal.SIGINT)])
def test_stops_job_after_timeout_or_second_interrupt(python, client, queue, shutdown_timeout, number):
    published = client.publish(queue, b"")
    worker = python(WORKER.format(shutdown_timeout=shutdown_timeout, end="client.run()"))
    worker.await_output("started")
    worker.process.send_signal(number)
    worker.await_output("stopping")
    if number == signal.SIGINT:
        time.sleep(0.6)  # An earlier one would count as the same.
        worker.process.send_signal(number)
    assert f"{published.id}: the job failed: stopped (shutdown)" in worker.finish()


def test_finishes_job_if_a_parent_process_forwards_the_interrupt(python, broker, client, queue):
    client.publish(queue, b"")
    worker = python("""
        import signal
        client = vez.Client()
        def handle(job):
            while signal.getsignal(signal.SIGINT) is signal.default_int_handler: time.sleep(0.01)
            for _ in range(2): signal.getsignal(signal.SIGINT)(signal.SIGINT, None)
            job.stop.wait(1) and job.check_stop()
        client.consume(queue, handle)
        client.run()
        """)
    assert "stopped" not in worker.finish()
    assert broker.depth(queue) == 0


def test_warns_if_program_forgets_to_run(python):
    assert "Call run()" in python("client.consume(queue, print)").finish()
