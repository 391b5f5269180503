"""The publisher against a broker that fills backlogs and loses answers at random."""

import random
import threading
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager

import grpc
import pytest
from harness import PATIENCE

import vez
from vez._proto import service_pb2 as pb

FULL, UNKNOWN, INVALID = "TENANT_BACKLOG_FULL", "OUTCOME_UNKNOWN", "INVALID_ARGUMENT"


class FaultyBroker:
    """Validates retry keys and recognizes retries as the real broker does. The ID of a message is its payload."""

    def __init__(self, seed):
        self.accepted = []
        self.violations = []
        self.is_cancelled = {}  # By the ID of a closed batch.
        self.is_looking_up = threading.Event()
        self._random = random.Random(seed)
        self._lock = threading.Lock()
        self._faults_left = 5
        self._room = Counter()  # By tenant.
        self._seen = {}  # IDs by retry key and position.
        self._stored = set()  # Retry keys and positions.
        self._delayed = []  # Requests that are executed after their stream has ended.

    def publish(self, requests, context):
        context.send_initial_metadata([("vez-max-message-bytes", "65536")])
        for request in requests:
            time.sleep(self._random.random() / 50)  # Meanwhile, the messages of several callers gather.
            with self._lock:
                response = self._answer(request)
            if response is None:
                context.abort(grpc.StatusCode.UNAVAILABLE, "the connection broke")
            yield response

    def _answer(self, request):
        positions = list(request.retry.positions or range(len(request.messages)))
        is_valid = request.retry.key and 1 <= request.retry.window_ms <= 3_600_000
        is_valid = is_valid and len(positions) == len(request.messages) and positions == sorted(set(positions))
        slots = [((request.retry.key, at), each) for at, each in zip(positions, request.messages)]
        if not is_valid or any(at[1] >= 1_024 or self._seen.setdefault(at, m.payload) != m.payload for at, m in slots):
            self.violations.append(request.retry)
            return pb.PublishResponse(failure=pb.Failure(code=3, reason=INVALID, message="retry"))
        for tenant in "acme", "zenith":  # A worker makes room.
            self._room[tenant] = min(8, self._room[tenant] + self._random.randrange(8))
        if self._delayed and self._random.random() < 0.3:
            self._execute(self._delayed.pop())
        if not self._faults_left or self._random.random() > 0.25:
            return self._execute(slots)
        self._faults_left -= 1
        self._random.choice([self._execute, self._delayed.append, lambda _: None])(slots)
        return self._random.choice([None, pb.PublishResponse(failure=pb.Failure(code=14, reason=UNKNOWN))])

    def _execute(self, slots):
        return pb.PublishResponse(results=[self._store(*each) for each in slots])

    def _store(self, slot, message):
        name = message.payload.decode()
        if slot not in self._stored:
            if name.endswith("invalid"):
                return pb.PublishResult(failure=pb.Failure(code=3, reason=INVALID))
            if not message.batch_timeout_ms:
                if not self._room[message.tenant]:
                    return pb.PublishResult(failure=pb.Failure(code=8, reason=FULL, retry_after_ms=100))
                self._room[message.tenant] -= 1
            self._stored.add(slot)
            self.accepted.append(name)
        return pb.PublishResult(message_id=name, status=pb.PUBLISH_STATUS_CREATED, unique_key=message.unique_key)

    def close_batch(self, request, _):
        self.is_cancelled[request.batch.message_id] = request.cancel
        return pb.CloseBatchResponse()

    def lookup(self, _, context):
        """Never answers."""
        ended = threading.Event()
        context.add_callback(ended.set)
        self.is_looking_up.set()
        ended.wait()
        return pb.LookupResponse()

    @contextmanager
    def client(self):
        def method(kind, function, request):
            return kind(function, request.FromString, lambda response: response.SerializeToString())

        methods = {
            "Publish": method(grpc.stream_stream_rpc_method_handler, self.publish, pb.PublishRequest),
            "CloseBatch": method(grpc.unary_unary_rpc_method_handler, self.close_batch, pb.CloseBatchRequest),
            "Lookup": method(grpc.unary_unary_rpc_method_handler, self.lookup, pb.LookupRequest),
        }
        with ThreadPoolExecutor(8) as threads:
            server = grpc.server(threads, [grpc.method_handlers_generic_handler("vez.v1.VezService", methods)])
            port = server.add_insecure_port("127.0.0.1:0")
            server.start()
            try:
                with vez.Client(f"http://127.0.0.1:{port}") as client:
                    yield client
            finally:
                server.stop(0).wait()


def test_each_message_is_accepted_once_or_its_caller_gets_the_error():
    with ThreadPoolExecutor(16) as threads:  # The runs mostly wait.
        runs = {seed: threads.submit(publish_with_faults, seed) for seed in range(16)}
    for seed, run in runs.items():
        print("seed", seed)
        run.result()


def publish_with_faults(seed):
    broker, draw = FaultyBroker(seed), random.Random(seed)
    batches = {name: [f"{name}/{row}" for row in range(draw.randrange(5, 25))] for name in "abcd"}
    batches["d"].insert(draw.randrange(5), "d/invalid")

    def run_batch(name, tenant):
        with client.batch(vez.Message("q", name, tenant=tenant)) as batch:
            for member in batches[name]:
                batch.publish(vez.Message("q", member))

    with broker.client() as client, ThreadPoolExecutor(len(batches)) as threads:
        ended = {name: threads.submit(run_batch, name, draw.choice(["acme", "zenith"])) for name in batches}
        sent = {}
        for name in map(str, range(20)):
            sent[name] = client.send(vez.Message("q", name, tenant=draw.choice(["acme", "zenith"])))
            if draw.random() < 0.3:
                sent[name].exception()
    errors = {name: each.exception() for name, each in sent.items()}

    assert broker.violations == []
    assert len(broker.accepted) == len(set(broker.accepted))
    for name in "abc":
        ended[name].result()
        assert [each for each in broker.accepted if each.startswith(name)] == [name, *batches[name]]
    assert ended["d"].exception().reason in (INVALID, UNKNOWN)
    assert broker.is_cancelled == {"a": False, "b": False, "c": False, "d": True}
    for name, error in errors.items():
        if error is None:
            assert sent[name].result().id == name and name in broker.accepted
        elif error.reason != UNKNOWN:
            assert error.reason == FULL and name not in broker.accepted


def test_close_ends_a_waiting_lookup():
    broker = FaultyBroker(0)
    with ThreadPoolExecutor(2) as threads, broker.client() as client:
        waiting = threads.submit(client.lookup, "q", "k", wait=600)
        assert broker.is_looking_up.wait(PATIENCE)
        threads.submit(client.close).result(PATIENCE)
        with pytest.raises(RuntimeError, match="closed"):
            waiting.result(PATIENCE)
