import os
import signal
import sys
import textwrap
from contextlib import closing, suppress

import pytest
from harness import Broker, Program, Proxy

import vez
from vez import testing


@pytest.fixture(scope="session")
def broker():
    for name in ("VEZ_ADDR", "VEZ_API_KEY", "VEZ_TLS_CA_CERT"):
        os.environ.pop(name, None)
    with testing.broker("--set=server.max_message_bytes=65536") as temporary:
        yield Broker(temporary)


@pytest.fixture
def queue(broker):
    """A new queue, in which the first failed attempt makes a dead letter."""
    return broker.create_queue()


@pytest.fixture
def client(broker):
    with vez.Client(broker.address) as client:
        yield client


@pytest.fixture
def proxy(broker):
    with closing(Proxy(broker.port)) as proxy:
        yield proxy


@pytest.fixture
def python(broker, queue, tmp_path):
    """Starts Python with a program in app.py, in which `client` and `queue` are defined."""
    programs = []

    def start(code, *arguments, prelude=True, **variables):
        head = f"import os, sys, threading, time, vez\nclient = vez.Client()\nqueue = {queue!r}\n" if prelude else ""
        (tmp_path / "app.py").write_text(head + textwrap.dedent(code))
        environment = {**os.environ, "VEZ_ADDR": broker.address, "PYTHONUNBUFFERED": "1", **variables}
        environment.setdefault("MYPY_CACHE_DIR", str(tmp_path.parent / "mypy"))  # Shared, because a cold run is slow.
        programs.append(Program([sys.executable, *(arguments or ["app.py"])], tmp_path, environment))
        return programs[-1]

    yield start
    for each in programs:
        with suppress(ProcessLookupError):
            os.killpg(each.process.pid, signal.SIGKILL)
        each.process.wait()
