"""The backend for Django's tasks. `examples/test_frameworks.py` tests its worker as a process."""

import asyncio
import getpass
import glob
import importlib
import os
import re
import shutil
import signal
import subprocess
import tempfile
import threading
import uuid
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from datetime import timedelta
from pathlib import Path

import django
import pytest
from asgiref.sync import async_to_sync
from django.conf import settings
from django.core.cache import caches
from django.core.exceptions import ImproperlyConfigured
from django.core.management import CommandError, call_command
from django.db import connection, transaction
from django.tasks import TaskResultStatus, default_task_backend, signals, task
from django.tasks.exceptions import TaskResultDoesNotExist
from django.test import override_settings
from django.utils import timezone
from harness import reserved_port, wait_until

import vez
import vez.django

BACKEND = {"BACKEND": "vez.django.Backend"}
settings.configure(
    INSTALLED_APPS=["vez.django"],
    TASKS={"default": BACKEND},
    DATABASES={each: {"ENGINE": "django.db.backends.sqlite3", "NAME": "/dev/null"} for each in ("default", "other")},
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


@task(takes_context=True)
def continue_in_a_missing_queue(context):
    context.job.chain(vez.Message("missing", ""))


used_connections = []


@task
def use_the_database():
    connection.ensure_connection()
    used_connections.append(connection.connection)


class Tasks:
    """A backend with a queue of its own, which does not exist yet."""

    def __init__(self, broker, backend="vez.django.Backend", **options):
        self.broker, self.queue = broker, uuid.uuid4().hex
        queues = {self.queue: {"max_attempts": 2, "retry_delays": [0]}}
        options = {"client": {"address": broker.address}, "queues": queues, **options}
        self.settings = override_settings(
            TASKS={"default": {"BACKEND": backend, "QUEUES": [self.queue], "OPTIONS": options}}
        )

    def __enter__(self):
        self.settings.enable()
        return self

    def __exit__(self, *_):
        for client in vez.django._backend._clients.values():
            client.close()
        vez.django._backend._clients.clear()
        self.settings.disable()

    def __call__(self, task, **changes):
        return task.using(queue_name=self.queue, **changes)

    def drain(self):
        return self.broker.temporary.drain(self.queue, default_task_backend.handle)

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
        (continue_in_a_missing_queue, [], 1, Exception, "cannot publish"),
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


def test_logs_a_failing_receiver(tasks, caplog):
    def on_finished(**_):
        raise OSError("in the receiver")

    signals.task_finished.connect(on_finished)
    try:
        assert tasks.finish(tasks(add).enqueue(1, 2)).return_value == 3
        wait_until(lambda: "A receiver of task_finished failed" in caplog.text)
    finally:
        signals.task_finished.disconnect(on_finished)


def test_invalid_arguments_are_not_enqueued(tasks):
    for arguments, text in [
        ([1], "missing a required"),
        ([1, 2, 0.5], "names the tenant"),
        ([1, {2}], "^b must be JSON-serializable"),
        ([1, [b"2"]], r"^b\[0\] must be JSON-serializable"),
        ([1, {2: 2}], "^key in b must be str"),
        ([range(2), 1], "^a must be JSON-serializable"),
    ]:
        with pytest.raises(TypeError, match=text):
            tasks(add).enqueue(*arguments)


def test_unknown_ids(tasks):
    known = tasks(add).enqueue(1, 2).id
    for each in ["", "x" * 30, known[:8], known + "other", known + "x" * 200, known + "*"]:
        with pytest.raises(TaskResultDoesNotExist):
            default_task_backend.get_result(each)


@pytest.mark.parametrize(
    ("path", "arguments", "text"),
    [
        ("os.system", ["false"], "unknown job type os.system: it is not a task"),
        ("new_app.tasks.report", [], "unknown job type new_app.tasks.report: ModuleNotFoundError"),
        (f"{__name__}.report", [], "unknown job type .*report: ImportError"),
        (f"{__name__}.add", [1, 2, "acme", "new"], "invalid arguments"),
        (f"{__name__}.add", None, "not a Django task"),
    ],
)
def test_worker_declines_what_its_release_cannot_run(tasks, path, arguments, text):
    message = vez.Message(tasks.queue, {"task": path, "args": arguments, "kwargs": {}})
    with pytest.raises(AssertionError, match=f"declined the job: .*{text}"):
        vez.testing.run(default_task_backend.handle, message)


def test_new_task_waits_for_a_new_worker(broker, monkeypatch):
    kinds = []
    with Tasks(broker, on_outcome=lambda job, outcome: kinds.append(outcome.kind)) as tasks:
        result = tasks(add).enqueue(1, 2)
        with monkeypatch.context() as old, vez.Client(broker.address) as client:
            old.setattr(vez.django._backend, "_tasks", {})
            client.consume(tasks.queue, default_task_backend.handle)
            wait_until(lambda: len(kinds) >= 2)
        assert (tasks.finish(result).return_value, result.attempts) == (3, 1)
    assert (set(kinds[:-1]), kinds[-1]) == ({"postponed"}, "succeeded")


def test_closes_database_connections_between_jobs(tasks):
    for _ in range(2):
        tasks.finish(tasks(use_the_database).enqueue())
    with pytest.raises(connection.Database.ProgrammingError, match="closed"):
        used_connections[-1].cursor()


used_caches = []


@task
def use_the_cache():
    used_caches.append(caches["default"])


def test_each_thread_keeps_its_own_cache_connection(tasks):
    inherited = caches["default"]
    tasks(use_the_cache).enqueue()
    tasks.finish(tasks(use_the_cache).enqueue())
    assert used_caches[0] is used_caches[1] is not inherited


old_name = add


def test_renamed_task_runs_under_its_old_name(tasks):
    message = vez.Message(tasks.queue, {"task": f"{__name__}.old_name", "args": [1, 2], "kwargs": {}}, keep=1)
    assert vez.testing.run(default_task_backend.handle, message).result["value"] == 3


@task
async def wait_for_ever():
    await asyncio.Event().wait()


def test_stop_signal_cancels_an_async_task(tasks):
    job = vez.testing.job(tasks(wait_for_ever).message(), stop_reason="timeout")
    assert isinstance(vez.testing.run(default_task_backend.handle, job).error, vez.Stopped)


def test_wrong_configuration(broker):
    with pytest.raises(ImproperlyConfigured, match="kep"), Tasks(broker, kep=1).settings:
        add.get_backend()
    with Tasks(broker), pytest.raises(CommandError, match="mails"):
        call_command("vez_worker", "mails")


def test_limits_of_processes_require_the_command_line():
    with pytest.raises(CommandError, match="call_command"):
        call_command("vez_worker", "--processes=2")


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


SCHEDULES = []


def test_worker_declares_schedules_while_it_frees_their_key(tasks):
    default_task_backend.options["schedules"] = {tasks.queue: f"{__name__}.SCHEDULES"}
    SCHEDULES[:] = [tasks(add, unique_key="nightly", cron="0 2 * * *", catch_up=60).message(1, 2)]
    tasks(add, unique_key="nightly", delay=0.5).enqueue(1, 2)
    client = default_task_backend.client

    def close_once_declared():
        with client:
            wait_until(lambda: client.lookup(tasks.queue, "nightly").catch_up)

    with ThreadPoolExecutor() as pool:
        declared = pool.submit(close_once_declared)
        call_command("vez_worker")
        declared.result()


def test_worker_ends_if_its_schedules_are_invalid(tasks):
    default_task_backend.options["schedules"] = {tasks.queue: [tasks(add, unique_key="n", cron="at 2").message(1, 2)]}
    with pytest.raises(CommandError, match="cron"):
        call_command("vez_worker")


def test_worker_ends_if_its_settings_are_invalid(tasks):
    default_task_backend.options["queues"][tasks.queue]["max_atempts"] = 1
    with pytest.raises(CommandError, match="max_atempts"):
        call_command("vez_worker")


def test_publishes_only_what_is_committed(tasks):
    with transaction.atomic():
        kept = tasks(add).enqueue(1, 1)
        with pytest.raises(TaskResultDoesNotExist):
            kept.refresh()
        with suppress(KeyError), transaction.atomic():
            tasks(add).enqueue(2, 2)
            raise KeyError
    kept.refresh()
    with suppress(KeyError), transaction.atomic():
        tasks(add).enqueue(3, 3)
        async_to_sync(tasks(add).aenqueue)(4, 4)
        tasks(add, on_commit=False).enqueue(5, 5).refresh()
        raise KeyError
    assert tasks.drain() == 2


@pytest.mark.parametrize("aliases", [["other"], ["default", "other"], ["other", "default"]])
def test_waits_for_the_transactions_of_all_databases(tasks, aliases):
    def enqueue(remaining, rolled_back):
        if not remaining:
            return tasks(add).enqueue(1, 1)
        with transaction.atomic(using=remaining[0]):
            result = enqueue(remaining[1:], rolled_back)
            with pytest.raises(TaskResultDoesNotExist):
                result.refresh()
            transaction.set_rollback(remaining[0] == rolled_back, using=remaining[0])
        return result

    for each in aliases:
        enqueue(aliases, rolled_back=each)
    enqueue(aliases, rolled_back=None).refresh()
    assert tasks.drain() == 1


def test_cannot_wait_for_a_manual_transaction(tasks):
    transaction.set_autocommit(False, using="other")
    try:
        with pytest.raises(transaction.TransactionManagementError, match="'other', because its autocommit is off"):
            tasks(add).enqueue(1, 1)
    finally:
        transaction.set_autocommit(True, using="other")


def test_cannot_cancel_or_await_a_task_before_its_commit(tasks):
    client, earlier = default_task_backend.client, tasks(add).enqueue(1, 1)
    with transaction.atomic():
        result = tasks(add, unique_key="k").enqueue(1, 1)
        for call in (
            result.cancel,
            async_to_sync(result.acancel),
            lambda: client.cancel(tasks.queue, "k"),
            lambda: client.lookup(tasks.queue, "k", wait=1),
        ):
            with pytest.raises(transaction.TransactionManagementError, match="after the commit"):
                call()
        assert earlier.cancel() == "CANCELLED"
    assert asyncio.run(result.acancel()) == "CANCELLED"


def test_failure_after_the_commit_spares_the_other_tasks(tasks):
    tasks(add, unique_key="held").enqueue(1, 1)
    with pytest.raises(vez.UniqueKeyConflict, match="committed, but 1 of its 2"), transaction.atomic():
        tasks(add, unique_key="held").enqueue(2, 2)
        later = tasks(add).enqueue(3, 3)
    assert tasks.finish(later).return_value == 6


def test_failing_headers_after_the_commit_spare_the_other_tasks(broker):
    errors = []

    def headers():
        if errors:
            raise errors.pop()
        return {}

    with Tasks(broker, headers=headers) as tasks:
        with pytest.raises(LookupError, match="committed, but 1 of its 2"), transaction.atomic():
            tasks(add).enqueue(2, 2)
            later = tasks(add).enqueue(3, 3)
            errors.append(LookupError("no request"))
        assert tasks.finish(later).return_value == 6


def test_client_warns_once_within_a_transaction(tasks, caplog):
    with transaction.atomic():
        tasks(add, on_commit=False).enqueue(1, 1)
        assert "within a transaction" not in caplog.text
        for _ in range(2):
            default_task_backend.client.publish(tasks(add).message(1, 1))
    assert caplog.text.count("within a transaction") == 1


@task(takes_context=True)
def resume(context, tenant):
    if context.job.progress is None:
        context.job.set_progress({"row": 100})
        raise KeyError
    assert context.job.progress == resume.get_result(context.task_result.id).progress == {"row": 100}
    context.job.set_progress(50)
    return [tenant, context.job.tenant, context.job.lane]


def test_progress_lane_and_uuid_tenant(tasks):
    tenant = uuid.uuid4()
    result = tasks.finish(tasks(resume, lane="import").enqueue(tenant))
    assert (result.return_value, result.progress) == ([str(tenant), str(tenant), "import"], 50)
    assert result.started_at < result.last_attempted_at


def test_keys_schedules_and_cancellation(tasks):
    first, second = (tasks(add, idempotency_key="request").enqueue(1, 1) for _ in range(2))
    schedule = tasks(add, unique_key="-7-nightly", cron="0 2 29 2 *", jitter=60).enqueue(1, 1, tenant="acme")
    assert default_task_backend.client.lookup(tasks.queue, "-7-nightly", tenant="acme").jitter.total_seconds() == 60
    assert [second.cancel(), add.get_result(schedule.id).cancel()] == ["CANCELLED"] * 2
    assert (add.get_result(first.id).status, tasks.drain()) == (TaskResultStatus.FAILED, 0)
    with pytest.raises(TypeError, match="lain"):
        tasks(add, lain="x")


def test_result_of_a_replaced_task_does_not_reach_the_newer_one(tasks):
    older, newer = (tasks(add, unique_key="k", on_conflict="replace").enqueue(1, each) for each in range(2))
    assert (older.cancel(), tasks.drain()) == ("NOT_FOUND", 1)
    older.refresh()
    newer.refresh()
    assert (older.status, older.errors[0].traceback, newer.return_value) == (TaskResultStatus.FAILED, "replaced", 2)


def test_message_without_a_key_has_a_result(tasks):
    default_task_backend.declare(tasks.queue)
    result_id = count.result_id(default_task_backend.client.publish(tasks(count, tenant="acme").message()))
    tasks.drain()
    assert count.get_result(result_id).return_value == result_id


@vez.django.task(retry_delays=[3_600])
def fail_patiently():
    raise OSError("down")


def test_task_has_its_own_retry_delays(tasks):
    tasks(fail_patiently, unique_key="k").enqueue()
    assert tasks.drain() == 1
    assert default_task_backend.client.lookup(tasks.queue, "k").due_in.total_seconds() > 1_000


@task(takes_context=True)
def count(context):
    return context.task_result.id


@task(takes_context=True)
def fan_out(context):
    job = context.job
    job.chain(add.using(queue_name=job.queue).message(1, 1))
    with job.batch(count.using(queue_name=job.queue).message()) as batch:
        batch.publish(fail.using(queue_name=job.queue).message(True))


@pytest.mark.parametrize("backend", ["Backend", "TestBackend"])
def test_nested_batch_with_a_chain(broker, backend):
    counts = []

    def record(job, next):
        counts.append(job.counts)
        next()

    with Tasks(broker, f"vez.django.{backend}", middleware=[record]) as tasks:
        broker.create_queue(tasks.queue)
        with default_task_backend.client.batch(tasks(count).message()) as batch:
            batch.publish(tasks(fan_out).message())
        assert tasks.drain() == (5 if backend == "Backend" else 0)
        result = count.get_result(count.result_id(batch.published))
    assert result.return_value == result.id
    assert counts == [None] * 3 + [vez.Counts(failed=1), vez.Counts(succeeded=3, all_succeeded=False)]


def test_options_by_task(broker):
    with Tasks(broker, tasks={fail.module_path: {"max_attempts": 1}}) as tasks:
        assert tasks.finish(tasks(fail).enqueue()).attempts == 1
    with Tasks(broker, tasks={"os.missing": {}}), pytest.raises(CommandError, match="missing"):
        call_command("vez_worker")


@vez.django.task(takes_context=True, max_attempts=1, lane="slow", on_commit=False)
def fail_once(context):
    raise KeyError(context.job.lane)


def test_options_of_the_decorator(broker):
    with Tasks(broker) as tasks:
        with transaction.atomic():
            default, changed = tasks(fail_once).enqueue(), tasks(fail_once, lane="fast").enqueue()
            default.refresh()
        assert (tasks.finish(default).attempts, default.errors[0].traceback) == (1, "KeyError: 'slow'")
        assert tasks.finish(changed).errors[0].traceback == "KeyError: 'fast'"
    with Tasks(broker, tasks={fail_once.module_path: {"max_attempts": 2}}) as tasks:
        result = tasks.finish(tasks(fail_once).enqueue())
        assert (result.attempts, result.errors[0].traceback) == (2, "KeyError: 'slow'")


def undecorated():
    pass


def test_wrong_options_fail_where_they_are_written():
    for options, error, text in [
        ({"max_atempts": 3}, TypeError, "max_atempts: unknown option.* max_attempts"),
        ({"max_attempts": 0}, ValueError, "max_attempts"),
        ({"cron": "0 2 * * *"}, TypeError, r"cron: .* Pass it to using\(\)"),
    ]:
        with pytest.raises(error, match=text):
            vez.django.task(**options)(undecorated)
    with pytest.raises(TypeError, match="Pass it to the decorator"):
        add.using(max_attempts=3)
    with pytest.raises(TypeError, match="Import task from vez.django" if django.VERSION >= (6, 1) else "max_attempts"):
        task(max_attempts=3)(undecorated)


TYPED = """\
from typing import assert_type

import django.tasks
import vez
from vez.django import TaskContext, TaskResult, default_task_backend, task


@task
def notify(tenant: str) -> None: ...


@task(queue_name="reports", max_attempts=3, timeout=60, lane="slow")
async def render(tenant: str, number: int) -> str:
    return tenant


@task(takes_context=True)
def count(context: TaskContext, tenant: str) -> int:
    context.job.chain(render.message(tenant, 1))
    assert_type(context.task_result.counts, vez.Counts | None)
    return context.attempt


async def use() -> None:
    result: TaskResult[str] = render.using(lane="import", queue_name="other").enqueue("acme", 1)
    print(result.progress, result.cancel(), await result.acancel(), result.task.message("acme", 1))
    assert_type(result.status, django.tasks.TaskResultStatus)
    assert_type(render.get_result(result.id).return_value, str)
    assert_type((await count.aenqueue("acme")).return_value, int)
    assert_type(default_task_backend.client.publish(notify.message("acme")), vez.Published)
    assert_type(notify.get_backend().client.cancel_all("reports", "acme"), int)

    render.enqueue("acme", "1")  # wrong
    count.message()  # wrong
    render.using(lain="import")  # wrong
    render.using(max_attempts=3)  # wrong
    task(max_attempts="3")  # wrong


original: django.tasks.Task[[str], None] = notify
"""


def test_mypy_with_django_stubs_finds_only_the_mistakes(python):
    output = python(TYPED, "-m", "mypy", "--strict", "app.py", prelude=False).finish(1)
    wrong = [f"app.py:{number}" for number, line in enumerate(TYPED.splitlines(), 1) if line.endswith("# wrong")]
    assert re.findall(r"(\S+): error", output) == wrong, output


def test_batch_of_the_guide_has_more_members_than_one_task_can_publish(python):
    guide = (Path(__file__).parents[3] / "docs/guides/django.md").read_text()
    (example,) = (each for each in re.findall("```python\n(.*?)```", guide, re.DOTALL) if "def render_page" in each)
    program = """
        import django
        from django.conf import settings
        from django.db import connection, models
        from vez.django import task

        settings.configure(
            TASKS={"default": {"BACKEND": "vez.django.TestBackend"}},
            DATABASES={"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": ":memory:"}},
        )
        django.setup()

        class Report(models.Model):
            tenant = models.TextField()

            class Meta:
                app_label = "reports"

        with connection.schema_editor() as editor:
            editor.create_model(Report)
        Report.objects.bulk_create(Report(tenant="acme") for _ in range(1_100))
        rendered = []

        @task
        def render(tenant, number):
            rendered.append(number)

        @task(takes_context=True)
        def notify(context, tenant):
            print("rendered", len(rendered), len(set(rendered)), context.job.counts.all_succeeded)

        exec(os.environ["EXAMPLE"])
        render_all.enqueue("acme")
        """
    assert "rendered 1100 1100 True" in python(program, EXAMPLE=example).finish()


def test_sentry_gets_one_event_for_a_failed_task(python):
    program = """
        import django, sentry_sdk
        from django.conf import settings
        from django.tasks import task
        from sentry_sdk.integrations.logging import LoggingIntegration

        settings.configure(TASKS={"default": {"BACKEND": "vez.django.TestBackend"}})
        django.setup()
        events, logs = [], LoggingIntegration(event_level=40)
        sentry_sdk.init("http://key@127.0.0.1:1/1", integrations=[logs], before_send=lambda e, _: events.append(e))

        @task
        def fail(tenant):
            raise KeyError

        assert fail.enqueue("acme").status == "FAILED"
        assert [each["tags"]["vez_tenant"] for each in events] == ["acme"]
        """
    python(program).finish()


def test_worker_replaces_its_process(python, broker, queue):
    program = """
        import django
        from django.conf import settings
        from django.core.management import execute_from_command_line
        from django.tasks import task

        backend = {"BACKEND": "vez.django.Backend", "QUEUES": [queue]}
        settings.configure(INSTALLED_APPS=["vez.django"], TASKS={"default": backend})
        django.setup()

        @task(queue_name=queue)
        def report():
            print("ran in", os.getpid())

        if "VEZ_SUPERVISOR" in os.environ:
            report.enqueue()
        execute_from_command_line()
        """
    worker = python(program, "app.py", "vez_worker", "--concurrency=1", "--max-jobs=1")
    wait_until(lambda: len({each for each in worker.output.splitlines() if each.startswith("ran in")}) >= 2)
    worker.process.terminate()
    assert "Traceback" not in worker.finish()


def test_worker_reloads_and_stops_its_tasks_after_the_shutdown_timeout(python, queue, tmp_path):
    program = """
        import django
        from django.conf import settings
        from django.core.management import execute_from_command_line
        from django.tasks import task

        backend = {"BACKEND": "vez.django.Backend", "QUEUES": [queue]}
        settings.configure(INSTALLED_APPS=["vez.django"], TASKS={"default": backend})
        django.setup()

        @task(queue_name=queue, takes_context=True)
        def wait(context):
            print("started")
            context.job.stop.wait()
            print("stopped:", context.job.stop_reason)

        if "RUN_MAIN" in os.environ:
            wait.enqueue()
        execute_from_command_line()
        """
    worker = python(program, "app.py", "vez_worker", "--reload", "--shutdown-timeout=0.1")
    worker.await_output("started")
    wait_until(lambda: (tmp_path / "app.py").touch() or "stopped: shutdown" in worker.output)
    wait_until(lambda: worker.output.count("Running the tasks") >= 2)


@pytest.fixture
def postgres():
    """The port of a temporary PostgreSQL, which refuses to run as root."""
    initdb = max(glob.glob("/usr/lib/postgresql/*/bin/initdb"), default=shutil.which("initdb"))
    programs, port = os.path.dirname(initdb), reserved_port()
    user = "nobody" if os.getuid() == 0 else getpass.getuser()
    prefix = ["setpriv", "--reuid=nobody"] if os.getuid() == 0 else []
    with tempfile.TemporaryDirectory() as folder:
        shutil.chown(folder, user)
        subprocess.run([*prefix, initdb, "-N", "-U", "vez", "-E", "UTF8", folder], cwd=folder, check=True)
        address = ["-h", "127.0.0.1", "-p", str(port)]
        with subprocess.Popen(
            [*prefix, f"{programs}/postgres", "-D", folder, "-k", "", *address], cwd=folder
        ) as server:
            try:
                wait_until(lambda: subprocess.call([f"{programs}/pg_isready", *address]) == 0)
                yield port
            finally:
                server.send_signal(signal.SIGINT)


@pytest.mark.parametrize("backend", ["vez.django.Backend", "vez.django.TestBackend"])
def test_missing_tenant_fails_before_the_commit(broker, backend):
    with Tasks(broker, backend) as tasks:
        declared = default_task_backend.options["queues"][tasks.queue]
        declared["per_tenant"] = vez.Limits(concurrency=3)
        with transaction.atomic(), pytest.raises(ValueError, match="add has no tenant"):
            tasks(add).enqueue(1, 2)

        declared["on_enqueue"] = "function on_enqueue(msg) return { tenant = 'acme' } end"
        tasks(add).enqueue(1, 2)


def test_outbox(python, postgres):
    program = """
        import subprocess
        import django
        from django.conf import settings
        from django.core.management import call_command
        from django.db import transaction
        from django.tasks import task
        from pytest import raises

        options = {"outbox": True, "headers": lambda: {"request": "7"}, "client": {"timeout": 60}}
        hasty = {"outbox": True, "client": {"timeout": 0.05}}
        database = {"ENGINE": "django.db.backends.postgresql", "NAME": "postgres", "USER": "vez", "HOST": "127.0.0.1"}
        settings.configure(
            INSTALLED_APPS=["vez.django", "vez.django.outbox"],
            TASKS={
                alias: {"BACKEND": "vez.django.Backend", "QUEUES": [queue], "OPTIONS": each}
                for alias, each in [("default", options), ("hasty", hasty)]
            },
            DATABASES={"default": database, "other": {**database}},
        )
        django.setup()
        call_command("migrate")

        @task(queue_name=queue, takes_context=True)
        def echo(context, tenant):
            return [context.job.tenant, context.job.headers["request"]]

        with transaction.atomic():
            rolled_back = echo.enqueue("acme")
            transaction.set_rollback(True)
        with transaction.atomic():
            rejected = echo.using(limits={"undeclared": 1}).enqueue("acme")
            result = echo.enqueue("acme")
            with raises(transaction.TransactionManagementError, match="after the commit"):
                result.cancel()
            with transaction.atomic(using="other"), raises(transaction.TransactionManagementError, match="'other'"):
                echo.enqueue("acme")
        with transaction.atomic(using="other"), raises(transaction.TransactionManagementError, match="'other'"):
            echo.enqueue("acme")
        assert echo.get_result(result.id).status == "READY"

        outbox_client = echo.get_backend().client
        cancelled = echo.using(delay=3600).enqueue("acme")
        echo.using(unique_key="awaited").enqueue("acme")
        with raises(vez.VezError, match="Check that vez relay is running"):
            echo.using(backend="hasty").enqueue("acme").cancel()
        with raises(vez.VezError, match="not published within 0.05 s"):
            outbox_client.lookup(queue, "awaited", tenant="acme", wait=0.05)

        url = f"postgresql://vez@127.0.0.1:{os.environ['PGPORT']}/postgres"
        subprocess.Popen([os.environ["VEZ"], "relay", "--postgres", url])
        client.consume(queue, echo.get_backend().handle)
        assert cancelled.cancel() == "CANCELLED"
        assert outbox_client.lookup(queue, "awaited", tenant="acme", wait=60).state == "SUCCEEDED"
        with raises(vez.VezError, match="rejected row .* limits"):
            rejected.cancel()
        for each in (result, rejected):
            while not each.is_finished:
                time.sleep(0.02)
                each.refresh()
        print(result.return_value, rejected.status, rejected.errors[0].traceback)
        rolled_back.refresh()
        """
    output = python(program, PGPORT=str(postgres)).finish(status=1)
    assert "['acme', '7']" in output
    assert "FAILED The broker rejected the task's row in vez_outbox: INVALID_ARGUMENT: limits" in output
    assert "TaskResultDoesNotExist" in output


def test_migration_has_the_schema_of_the_relay():
    printed = subprocess.check_output([os.environ["VEZ"], "relay", "--print-schema"], text=True)
    assert importlib.import_module("vez.django.outbox.migrations.0001_initial").SCHEMA.strip() == printed.strip()
