"""One round of the group "peers" for Python. See Peers.java. Usage: python3 peers.py vez|celery PORT"""

import base64
import multiprocessing
import os
import sys
import time

QUEUE = "jobs"
CONCURRENCY = 10
JOBS = 4_000

library, port = sys.argv[1:]

# In shared memory, because Celery runs jobs in child processes.
processes = multiprocessing.get_context("fork")
count = processes.Value("i")
started = processes.RawArray("d", JOBS)
finished = processes.Event()


def work(data):
    with count.get_lock():
        started[count.value] = time.monotonic()
        count.value += 1
        if count.value == JOBS:
            finished.set()


def print_rates(times):
    """Prints the events per second: of all times, and then without the first half, which is the warm-up."""
    for measured in (times, times[len(times) // 2 :]):
        print((len(measured) - 1) / (measured[-1] - measured[0]), flush=True)


def publish_singly(publish):
    published = []
    for data in [{"text": base64.b64encode(os.urandom(768)).decode()} for _ in range(JOBS)]:
        publish(data)
        published.append(time.monotonic())
    print_rates(published)


def run_vez():
    import vez

    with vez.Client(f"http://127.0.0.1:{port}") as client:
        publish_singly(lambda data: client.publish(QUEUE, data))
        client.consume(QUEUE, lambda job: work(job.json()), concurrency=CONCURRENCY)
        finished.wait()


def run_celery():
    import celery

    app = celery.Celery(broker=f"redis://127.0.0.1:{port}")
    # Without acks_late, a worker that crashes loses its running jobs.
    publish_singly(app.task(work, name="work", acks_late=True, ignore_result=True).delay)
    arguments = f"--quiet worker --concurrency={CONCURRENCY} --without-mingle --without-gossip --without-heartbeat"

    def run_worker():
        os.dup2(sys.stderr.fileno(), sys.stdout.fileno())  # Celery prints a note when it shuts down.
        app.worker_main(arguments.split())

    worker = processes.Process(target=run_worker)
    worker.start()
    finished.wait()
    worker.terminate()
    worker.join()


{"vez": run_vez, "celery": run_celery}[library]()
print_rates(started)
