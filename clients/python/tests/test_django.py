"""The backend for Django's tasks. `examples/test_frameworks.py` tests its worker as a process."""

import asyncio
import threading
import uuid
from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta

import django
import pytest
from django.conf import settings
from django.core.exceptions import ImproperlyConfigured
from django.core.management import CommandError, call_command
from django.db import connection
from django.tasks import TaskResultStatus, default_task_backend, signals, task
from django.tasks.exceptions import TaskResultDoesNotExist
from django.test import override_settings
from django.utils import timezone
from harness import wait_until

import vez

BACKEND = {"BACKEND": "vez.django.Backend"}
settings.configure(
    INSTALLED_APPS=["vez.django"],
    TASKS={"default": BACKEND},
    DATABASES={"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": "/dev/null"}},
)
django.setup()


@task
def add(a, b, tenant=None):
    return a + b


@task(takes_context=True)
async def describe(context, organization):
    return [context.job.tenant, context.attempt]


@task
def fail(permanently=False):
    raise vez.Permanent("never") if permanently else KeyError("missing")


@task
def return_unstorable(is_large):
    return "x" * 70_000 if is_large else {1}


used_connections = []


@task
def use_the_database():
    connection.ensure_connection()
    used_connections.append(connection.connection)


class Tasks:
    """A backend with a queue of its own, which does not exist yet."""

    def __init__(self, broker, **options):
        self.broker, self.queue = broker, uuid.uuid4().hex
        queues = {self.queue: {"max_attempts": 2, "max_retry_delay": 0}}
        options = {"client": {"address": broker.address}, "queues": queues, **options}
        self.settings = override_settings(TASKS={"default": {**BACKEND, "QUEUES": [self.queue], "OPTIONS": options}})

    def __enter__(self):
        self.settings.enable()
        return self

    def __exit__(self, *_):
        default_task_backend.client.close()
        vez.django._backend._clients.clear()
        self.settings.disable()

    def __call__(self, task, **changes):
        return task.using(queue_name=self.queue, **changes)

    def finish(self, result):
        with vez.Client(self.broker.address) as client:
            client.consume(self.queue, default_task_backend.handle)
            while not result.is_finished:
                threading.Event().wait(0.02)
                result.refresh()
        return result


@pytest.fixture
def tasks(broker):
    with Tasks(broker) as tasks:
        yield tasks


def test_result(tasks):
    before = timezone.now() - timedelta(seconds=5)
    result = tasks(add).enqueue(1, b=2, tenant=str(uuid.uuid4()))
    assert len(result.id) < 64
    assert add.get_result(result.id).status == TaskResultStatus.READY

    assert (tasks.finish(result).return_value, result.attempts, result.errors) == (3, 1, [])
    assert before < result.enqueued_at < result.started_at + timedelta(seconds=5)
    assert result.started_at <= result.last_attempted_at <= result.finished_at


def test_async_task_with_another_tenant_argument(broker):
    with Tasks(broker, tenant_argument="organization") as tasks:
        result = tasks.finish(asyncio.run(tasks(describe).aenqueue(42)))
        assert asyncio.run(describe.aget_result(result.id)).return_value == ["42", 1]


def test_run_after(tasks):
    later = tasks(add, run_after=timezone.now() + timedelta(hours=1)).enqueue(1, 1)
    tasks.finish(tasks(add).enqueue(2, 2))
    assert add.get_result(later.id).status == TaskResultStatus.READY


@pytest.mark.parametrize(
    ("failing", "arguments", "attempts", "error", "text"),
    [
        (fail, [], 2, KeyError, "missing"),
        (fail, [True], 1, vez.Permanent, "never"),
        (return_unstorable, [False], 1, vez.Permanent, "its return value cannot be stored"),
        (return_unstorable, [True], 1, vez.Permanent, "its return value cannot be stored"),
    ],
)
def test_failure(tasks, failing, arguments, attempts, error, text):
    finished = []

    def on_finished(task_result, **_):
        finished.append(task_result.status)

    signals.task_finished.connect(on_finished)
    result = tasks.finish(tasks(failing).enqueue(*arguments))
    assert (result.status, result.attempts, finished) == (TaskResultStatus.FAILED, attempts, [TaskResultStatus.FAILED])
    assert result.errors[0].exception_class is error
    assert text in result.errors[0].traceback


def test_invalid_arguments_are_not_enqueued(tasks):
    for arguments, text in [([1], "missing a required"), ([1, 2, 0.5], "names the tenant"), ([1, {2}], "Unsupported")]:
        with pytest.raises(TypeError, match=text):
            tasks(add).enqueue(*arguments)


def test_unknown_ids(tasks):
    known = tasks(add).enqueue(1, 2).id
    for each in ["", "x" * 30, known[:8], known + "other", known + "x" * 200, known + "*"]:
        with pytest.raises(TaskResultDoesNotExist):
            default_task_backend.get_result(each)


def test_worker_only_calls_tasks(tasks):
    for payload in [[], {"task": "os.system", "id": "", "args": ["false"], "kwargs": {}}]:
        assert vez.testing.run(default_task_backend.handle, vez.Message("default", payload)).verdict == "permanent"


def test_closes_database_connections_between_jobs(tasks):
    for _ in range(2):
        tasks.finish(tasks(use_the_database).enqueue())
    with pytest.raises(connection.Database.ProgrammingError, match="closed"):
        used_connections[-1].cursor()


def test_wrong_configuration(broker):
    with pytest.raises(ImproperlyConfigured, match="kep"), Tasks(broker, kep=1).settings:
        add.get_backend()
    with Tasks(broker), pytest.raises(CommandError, match="mails"):
        call_command("vez_worker", "mails")


def test_option_outside_of_options_is_rejected():
    with pytest.raises(ImproperlyConfigured, match="TENANT_ARGUMENT"):
        vez.django.Backend("default", {**BACKEND, "TENANT_ARGUMENT": "organization"})


def test_misspelt_tenant_argument(broker, caplog):
    with Tasks(broker, tenant_argument="organisation"), pytest.raises(CommandError, match="'organisation'"):
        call_command("vez_worker")
    for name, warnings in [("organization", 0), ("organisation", 1)]:
        with Tasks(broker, tenant_argument=name) as tasks:
            tasks(add).enqueue(1, 2)
            tasks(add).enqueue(3, 4)
        assert caplog.text.count("tenant_argument must name a task parameter") == warnings


def test_worker_runs_tasks_while_a_cell_is_down(broker):
    address = f"b=127.0.0.1:1;a={broker.address};pin:acme=a"
    with Tasks(broker, client={"address": address}) as tasks, ThreadPoolExecutor() as pool:
        worker = pool.submit(call_command, "vez_worker")
        try:
            wait_until(lambda: tasks.queue in str(broker.call("fila.v1.FilaAdmin/ListQueues")))
            result = tasks(add).enqueue(1, 2, tenant="acme")
            wait_until(lambda: add.get_result(result.id).is_finished)
        finally:
            default_task_backend.client.close()
        worker.result()


def test_worker_with_cells_ends_if_its_settings_are_invalid(broker):
    with Tasks(broker, client={"address": f"a={broker.address};b={broker.address}"}) as tasks:
        default_task_backend.options["queues"][tasks.queue]["max_atempts"] = 1
        with pytest.raises(CommandError, match="max_atempts"):
            call_command("vez_worker")
