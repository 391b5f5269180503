"""Runs the application of each framework as a process, against a real broker. `check` starts these tests."""

import json
import os
import queue
import re
import secrets
import shutil
import socket
import subprocess
import sys
import threading
import time
from contextlib import ExitStack, suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from zipfile import ZipFile

import httpx
import pytest
from vez import testing

PACKAGES = Path(os.environ["PACKAGES"]).resolve()
FRAMEWORKS = ["spring-boot-3.5.16", "spring-boot", "django", "fastapi", "nestjs"]
QUICK_START = "-XX:TieredStopAtLevel=1"
SECONDS = 120
web = httpx.Client(timeout=SECONDS, trust_env=False)


def wait_until(condition):
    deadline = time.monotonic() + SECONDS
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.05)


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as server:
        return server.getsockname()[1]


@pytest.fixture(scope="module", params=FRAMEWORKS)
def project(request, tmp_path_factory):
    """A copy of an example, which is built and has passed its own test."""
    name, version = re.fullmatch(r"(.+?)(?:-(\d.*))?", request.param).groups()
    folder = tmp_path_factory.mktemp("project") / name
    shutil.copytree(Path(__file__).parent / name, folder, ignore=shutil.ignore_patterns("target", "node_modules"))

    def run(*command):
        subprocess.run(command, cwd=folder, check=True, env={**os.environ, "JAVA_TOOL_OPTIONS": QUICK_START})

    if name == "spring-boot":
        # A repository of its own, in which the bundle for Maven Central is the only source of Vez.
        repository = Path(os.environ.get("XDG_CACHE_HOME", Path.home() / ".cache"), "vez-ci", "maven")
        shutil.rmtree(repository / "dev" / "vez", ignore_errors=True)
        ZipFile(next(PACKAGES.glob("vez-*-maven-central.zip"))).extractall(repository)
        if version:
            pom = folder / "pom.xml"
            pom.write_text(re.sub("<version>[^<]*", f"<version>{version}", pom.read_text(), count=1))
        run("mvn", "--batch-mode", "--quiet", f"-Dmaven.repo.local={repository}", "package")
    elif name == "nestjs":
        run("npm", "install", "--no-audit", "--no-fund", next(PACKAGES.glob("vez-client-*.tgz")))
        run("npm", "test")
    else:
        run(sys.executable, *(["manage.py", "test"] if name == "django" else ["-m", "pytest"]))
    return folder


class Service(ThreadingHTTPServer):
    """The renderer or language model. Each request waits until the test gives it a status."""

    def __init__(self):
        self.requests = queue.Queue()
        super().__init__(("127.0.0.1", 0), Request)
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def server_close(self):
        self.shutdown()  # Otherwise, serve_forever would spin on the closed socket.
        super().server_close()

    def next(self):
        return self.requests.get(timeout=SECONDS)


class Request(BaseHTTPRequestHandler):
    def do_GET(self):
        self.serve(self.path[1:])

    def do_POST(self):
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self.serve(f"{body['user']}/{body['messages'][0]['content']}")

    def serve(self, job):
        self.job, status = job, queue.Queue()
        self.answer = status.put
        self.server.requests.put(self)
        body = json.dumps({"choices": [{"message": {"content": job}}], "usage": {"total_tokens": 1}}).encode()
        self.send_response(status.get())
        self.send_header("Content-Length", len(body))
        self.end_headers()
        self.wfile.write(body)


class Application:
    """The processes of a project. The last one runs the jobs."""

    def __init__(self, project, stack, address, gunicorn="--preload", **variables):
        self.name, self.service, port = project.name, stack.enter_context(Service()), free_port()
        self.url, self.log = f"http://127.0.0.1:{port}", project / "output.log"
        self.queue = "prompts" if self.name == "fastapi" else "reports"
        service = f"http://127.0.0.1:{self.service.server_port}"
        variables.update(VEZ_ADDR=address, RENDERER_URL=service, LLM_URL=service, PORT=str(port), PYTHONUNBUFFERED="1")
        python, java = [sys.executable, "-m"], ["java", QUICK_START, "-jar"]
        commands = {
            "spring-boot": [[*java, "target/reports-1.jar", f"--server.port={port}", "--server.address=127.0.0.1"]],
            "django": [
                [*python, "gunicorn", gunicorn, "--workers=2", f"--bind=127.0.0.1:{port}", "reports.wsgi"],
                [*python, "manage", "vez_worker"],
            ],
            "fastapi": [[*python, "uvicorn", f"--port={port}", "main:app"]],
            "nestjs": [["node", "dist/main.js"]],
        }
        log = stack.enter_context(self.log.open("w"))
        stack.callback(lambda: print(self.log.read_text()))
        for command in commands[self.name]:
            self.worker = subprocess.Popen(
                command, cwd=project, env={**os.environ, **variables}, stdout=log, stderr=log, start_new_session=True
            )
            stack.callback(self.kill, self.worker)
        wait_until(self.serves)

    @staticmethod
    def kill(process):
        with suppress(ProcessLookupError):
            os.killpg(process.pid, 9)
        process.wait()

    def serves(self):
        with suppress(httpx.TransportError):
            return web.get(self.url).status_code == 404

    def order(self, tenant, number):
        if self.name == "fastapi":
            return web.post(f"{self.url}/answers/{tenant}?wait=0", json={"prompt": str(number)})
        return web.post(f"{self.url}/reports/{tenant}/{number}")

    def health(self):
        return web.get(f"{self.url}/actuator/health").json()["status"]


@pytest.fixture
def stack():
    with ExitStack() as stack:
        yield stack


def explain(broker, queue):
    return web.post(f"{broker.console}/api/vez.v1.VezAdmin/Explain", json={"queue": queue}).json()


def test_takes_turns_retries_and_finishes_its_jobs(project, stack):
    broker = stack.enter_context(testing.broker())
    app = Application(project, stack, broker.address)
    for number in range(12):
        app.order("acme", number).raise_for_status()
    running = [app.service.next() for _ in range(3)]
    assert {each.job for each in running} == {"acme/0", "acme/1", "acme/2"}

    app.order("zenith", 0).raise_for_status()
    overtaking = app.service.next()
    assert overtaking.job == "zenith/0"

    overtaking.answer(500)
    retried = app.service.next()
    assert retried.job == "zenith/0"
    if app.name == "spring-boot":
        assert app.health() == "UP"
        failures = web.get(f"{app.url}/actuator/metrics/vez.job?tag=queue:reports&tag=error:InternalServerError")
        assert failures.json()["measurements"][0] == {"statistic": "COUNT", "value": 1}

    app.worker.terminate()
    with pytest.raises(subprocess.TimeoutExpired):
        app.worker.wait(3)
    for each in [*running, retried]:
        each.answer(200)
    app.worker.wait(SECONDS)
    left = []
    broker.drain(app.queue, left.append)
    assert [(job.tenant, job.attempts) for job in left] == [("acme", 0)] * 9
    assert not {"code", "retrying"} & explain(broker, app.queue).keys()  # JSON omits a count of zero.


@pytest.mark.parametrize("worker_class", ["sync", "gevent"])
def test_django_imports_a_file(worker_class, stack, tmp_path):
    project = shutil.copytree(Path(__file__).parent / "django", tmp_path / "django")
    subprocess.run([sys.executable, "manage.py", "migrate"], cwd=project, check=True)
    broker = stack.enter_context(testing.broker())
    app = Application(project, stack, broker.address, gunicorn=f"--worker-class={worker_class}")
    rows = "name,email\n" + "".join(f"User,user{number}@example.com\n" for number in range(250))

    response = web.post(f"{app.url}/imports/acme", data={"reply_to": "ann@example.com"}, files={"file": rows.encode()})

    page = app.url + response.headers["Location"]
    wait_until(lambda: '<progress value="250" max="250">' in web.get(page).raise_for_status().text)
    wait_until(lambda: "Imported 250 contacts for acme." in app.log.read_text())
    assert f"Using worker: {worker_class}" in app.log.read_text()


def test_starts_without_its_broker(project, stack):
    port = free_port()
    app = Application(project, stack, f"http://127.0.0.1:{port}")
    wait_until(lambda: f"127.0.0.1:{port}" in app.log.read_text())
    assert app.name != "spring-boot" or app.health() == "UP"  # A restart would not end the outage.

    broker = stack.enter_context(testing.broker(f"--set=server.listen_addr=127.0.0.1:{port}"))
    wait_until(lambda: "code" not in explain(broker, app.queue))
    app.order("acme", 1).raise_for_status()
    assert app.service.next().job == "acme/1"
    assert app.name != "spring-boot" or app.health() == "UP"
    assert not re.search(r"Traceback|\tat ", app.log.read_text())


def test_reports_a_wrong_api_key(project, stack, tmp_path):
    key = tmp_path / "key"
    key.touch(0o600)
    key.write_text(secrets.token_hex(32))
    broker = stack.enter_context(testing.broker(f"--set=auth.bootstrap_apikey_file={key}"))
    app = Application(project, stack, broker.address, VEZ_API_KEY="wrong")
    wait_until(lambda: "API key" in app.log.read_text())
    assert app.serves()
    assert app.name != "spring-boot" or app.health() == "DOWN"
    assert not re.search(r"Traceback|\tat ", app.log.read_text())
