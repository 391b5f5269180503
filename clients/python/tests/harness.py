"""A real broker, a proxy that injects faults, and programs that use the client."""

import base64
import json
import os
import signal
import socket
import struct
import subprocess
import sys
import threading
import time
import urllib.request
import uuid
from contextlib import suppress

import vez

PATIENCE = 30

_reservations = []


def wait_until(condition):
    """Returns the first true result."""
    deadline = time.monotonic() + PATIENCE
    while not (result := condition()):
        assert time.monotonic() < deadline, "the condition was not met in time"
        time.sleep(0.02)
    return result


def messages_for(queue, payloads, **options):
    return (vez.Message(queue, each, **options) for each in payloads)


def throw(error):
    raise error


def assert_response_time(started, seconds):
    """Only applies with RESPONSE_TIMES=1, because a busy machine can exceed any bound."""
    if os.environ.get("RESPONSE_TIMES"):
        assert time.monotonic() - started < seconds


def reserved_port():
    """Returns a port that refuses connections until a server with SO_REUSEADDR binds it.

    On Linux, a socket that is bound but never listens keeps the kernel from giving its port to anyone else.
    """
    reservation = socket.socket()
    _reservations.append(reservation)
    reservation.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    reservation.bind(("127.0.0.1", 0))
    port = reservation.getsockname()[1]
    if sys.platform != "linux":
        reservation.close()
    return port


def http(url, body=None):
    request = urllib.request.Request(url, body, {"Content-Type": "application/json"})
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=PATIENCE) as response:
        return response.read()


class Broker:
    """A broker process. Tests inspect it through its JSON API, independently of the client."""

    def __init__(self, temporary):
        self.temporary = temporary
        self.address = temporary.address
        self.port = int(self.address.rpartition(":")[2])

    def call(self, method, **request):
        return json.loads(http(f"{self.temporary.console}/api/{method}", json.dumps(request).encode()))

    def create_queue(self, name=None, lease_ms=30_000, max_attempts=1):
        name = name or uuid.uuid4().hex
        settings = {"visibilityTimeoutMs": lease_ms, "maxAttempts": max_attempts}
        self.call("vez.v1.VezAdmin/Declare", target={"queue": name}, settings=settings)
        return name

    def stat(self, queue, name):
        return int(self.call("fila.v1.FilaAdmin/GetStats", queue=queue).get(name, 0))

    def depth(self, queue):
        return self.stat(queue, "depth")

    def take(self, queue):
        """Waits for a message and removes it. Returns its payload and headers."""
        response = self.call("vez.v1.VezService/Receive", queue=queue, waitMs=20_000)
        (delivery,) = response["deliveries"]
        self.call("vez.v1.VezService/SettleMessages", queue=queue, acks=[delivery["leaseId"]])
        return base64.b64decode(delivery["message"].get("payload", "")), delivery["message"].get("headers", {})

    def attempts(self, queue):
        """Waits for a message and leases it. Returns its payload and its number of failed attempts."""
        (delivery,) = self.call("vez.v1.VezService/Receive", queue=queue, waitMs=20_000)["deliveries"]
        message = delivery["message"]
        return base64.b64decode(message.get("payload", "")), message["metadata"].get("attempts", 0)

    def failure(self, queue):
        """Waits for a dead letter and removes it. Returns the error that the worker has reported."""
        return self.take(queue + ".dlq")[1]["vez-failure"]


class Proxy:
    """Forwards connections to a port, and can reset them or discard what they carry."""

    def __init__(self, port):
        self.is_silent = False
        self.drops_answers = False
        self._sockets = []
        self._server = socket.create_server(("127.0.0.1", 0))
        self.address = f"http://127.0.0.1:{self._server.getsockname()[1]}"
        threading.Thread(target=self._accept, args=[port], daemon=True).start()

    def _accept(self, port):
        with suppress(OSError):
            while True:
                pair = [self._server.accept()[0], socket.create_connection(("127.0.0.1", port))]
                self._sockets += pair
                for each in ([*pair, False], [*pair[::-1], True]):
                    threading.Thread(target=self._forward, args=each, daemon=True).start()

    def _forward(self, source, target, is_answer):
        with suppress(OSError):
            while data := source.recv(65536):
                if not (self.is_silent or (is_answer and self.drops_answers)):
                    target.sendall(data)

    def reset(self):
        sockets, self._sockets = self._sockets, []
        for each in sockets:
            with suppress(OSError), each:
                each.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
                each.shutdown(socket.SHUT_RD)  # Wakes the thread that reads it.

    def close(self):
        self._server.shutdown(socket.SHUT_RDWR)
        self._server.close()
        self.reset()


class Program:
    """A process whose standard output and error go to a file."""

    def __init__(self, command, folder, environment):
        # Background jobs ignore SIGINT, which children would inherit. A preexec_fn would fork while gRPC is running.
        signal.signal(signal.SIGINT, signal.default_int_handler)
        self._log = folder / f"{uuid.uuid4().hex}.log"
        with self._log.open("w") as log:
            self.process = subprocess.Popen(
                command,
                cwd=folder,
                env=environment,
                stdout=log,
                stderr=log,
                start_new_session=True,
            )

    @property
    def output(self):
        return self._log.read_text()

    def await_output(self, text):
        wait_until(lambda: self.process.poll() is not None or text in self.output)
        assert text in self.output

    def finish(self, status=0):
        """Waits for the end of the program, and returns its output."""
        assert self.process.wait(PATIENCE) == status, self.output
        return self.output
