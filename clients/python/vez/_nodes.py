"""Chooses the node for each call, and fails over to another."""

from __future__ import annotations

import random
import threading
import time
from collections.abc import Iterator
from typing import Any, Callable

import grpc

from . import _errors, _process, _real_time
from ._backoff import Backoff
from ._endpoints import Endpoints, is_loopback
from ._errors import VezError
from ._proto import service_pb2
from ._stream import FATAL_CODES, Stream

_OPTIONS = [
    (
        "grpc.max_receive_message_length",
        -1,
    ),  # The broker enforces the size limit; gRPC's default of 4 MiB may be too low.
    # Without pings, consumers would never notice that the node hangs, or has lost its power or its network.
    ("grpc.keepalive_time_ms", 10_000),
    ("grpc.keepalive_timeout_ms", 10_000),
    ("grpc.keepalive_permit_without_calls", 1),
    ("grpc.http2.max_pings_without_data", 0),  # No limit.
    # By default, gRPC waits for up to two minutes before it connects to a restarted node.
    ("grpc.initial_reconnect_backoff_ms", 100),
    ("grpc.min_reconnect_backoff_ms", 1_000),
    ("grpc.max_reconnect_backoff_ms", 1_000),
]


class Nodes:
    """The nodes of a cluster. New calls go to the same node until it fails, then to the next one.

    Each node has its own channel, because its certificate must match its own name. The first call creates the
    channel, because a process that has one cannot be forked.
    """

    def __init__(self, endpoints: Endpoints) -> None:
        self._endpoints = endpoints
        self._metadata = [("authorization", "Bearer " + endpoints.api_key)] if endpoints.api_key else []
        self._lock = threading.Lock()
        self._channels: dict[int, grpc.Channel] = {}
        self._current = random.randrange(len(endpoints.nodes))  # So that clients with the same addresses use all nodes.
        self._is_closed = False

    def publish(self, requests: Iterator[service_pb2.PublishRequest]) -> Stream[service_pb2.PublishResponse]:
        """Opens a stream, and waits for the answer of the broker.

        Raises VezError if this fails. It is retryable unless the API key is invalid.
        """
        stream = self._open("Publish", requests, service_pb2.PublishRequest, service_pb2.PublishResponse)
        stream.message_bytes_max = stream.bytes_max()
        if stream.message_bytes_max:
            return stream
        self.fail_over(stream.node)
        error = stream.error()
        if error.code in FATAL_CODES or error.is_retryable:
            raise error
        raise VezError("UNAVAILABLE", str(error))

    def subscribe(self, requests: Iterator[service_pb2.SubscribeRequest]) -> Stream[service_pb2.SubscribeResponse]:
        """Opens a stream without waiting."""
        return self._open("Subscribe", requests, service_pb2.SubscribeRequest, service_pb2.SubscribeResponse)

    def call(
        self, method: str, request: Any, response: Any, timeout: float, should_repeat: Callable[[VezError], bool]
    ) -> Any:
        """Makes a unary call, and returns an instance of `response`. Raises VezError if no node has done it in time."""
        _process.prepare_grpc()
        deadline = time.monotonic() + timeout
        backoff = Backoff()
        while True:
            node, channel = self._connect()
            call = channel.unary_unary("/vez.v1." + method, type(request).SerializeToString, response.FromString)
            try:
                left = max(0, deadline - time.monotonic()) + _real_time.frozen_lag()
                options = {"timeout": left, "metadata": self._metadata}
                # With gevent, each blocking call would occupy one of the ten threads on which all calls depend.
                answer = call.future(request, **options).result() if _process.is_green() else call(request, **options)
                if answer is None:
                    raise _errors.invalid_response("no message")
                return answer
            except grpc.RpcError as failure:
                error = _errors.of_call(failure)
            delay = backoff.after(error)
            if error.code in ("UNAVAILABLE", "DEADLINE_EXCEEDED"):
                self.fail_over(node)
            if not should_repeat(error) or time.monotonic() + delay > deadline:
                raise error
            time.sleep(delay)

    def _open(self, method: str, requests: Iterator[Any], request: Any, response: Any) -> Stream[Any]:
        node, channel = self._connect()
        call = channel.stream_stream(
            "/vez.v1.VezService/" + method,
            request_serializer=request.SerializeToString,
            response_deserializer=response.FromString,
        )
        return Stream(node, call(requests, metadata=self._metadata))

    def _connect(self) -> tuple[int, grpc.Channel]:
        """Returns the current node and its channel."""
        with self._lock:
            if self._is_closed:
                raise RuntimeError("The client is closed")
            if self._current not in self._channels:
                host, port = self._endpoints.nodes[self._current]
                target = f"dns:///[{host}]:{port}" if ":" in host else f"dns:///{host}:{port}"
                options = [*_OPTIONS, ("grpc.enable_http_proxy", int(not is_loopback(host)))]
                if tls := self._endpoints.tls:
                    credentials = grpc.ssl_channel_credentials(tls.ca, tls.key, tls.cert)
                    self._channels[self._current] = grpc.secure_channel(target, credentials, options)
                else:
                    self._channels[self._current] = grpc.insecure_channel(target, options)
            return self._current, self._channels[self._current]

    def fail_over(self, node: int) -> None:
        """Lets new calls go to another node."""
        with self._lock:
            if self._current == node:
                self._current = (node + 1) % len(self._endpoints.nodes)

    def close(self) -> None:
        with self._lock:
            self._is_closed = True
            channels, self._channels = self._channels, {}
        for each in channels.values():
            each.close()
