import uuid
from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta

import grpc
import pytest

import vez
from vez._proto import details_pb2, service_pb2, settings_pb2


def declared(broker, **target):
    return broker.call("vez.v1.VezAdmin/GetSettings", **target).get("declared", {})


def test_has_every_setting_of_the_protocol():
    names = {name for kind in (vez.QueueSettings, vez.TenantSettings) for name in kind.__annotations__}
    assert names == {name.removesuffix("_ms") for name in settings_pb2.Settings.DESCRIPTOR.fields_by_name}
    assert set(vez.Limits.__annotations__) == set(settings_pb2.Limits.DESCRIPTOR.fields_by_name)


def test_declares_queue_tenant_and_limit(broker, client):
    name = uuid.uuid4().hex
    client.declare_queue(
        name,
        per_tenant=vez.Limits(concurrency=0, rate=2),
        shared_limits=("a", "b:*"),
        timeout=timedelta(minutes=1),
        retry_delays=[0, 1.5],
        fair_by="time",
        keep_order=False,
        ttl=None,
        per_lane=vez.LaneLimits(rate=5),
        tags={"a": "b"},
    )
    client.declare_queue(name)  # Only creates.
    assert declared(broker, queue=name) == {
        "perTenant": {"concurrency": 0, "rate": 2},
        "requireTenant": True,
        "sharedLimits": ["a", "b:*"],
        "timeoutMs": "60000",
        "retryDelaysMs": ["0", "1500"],
        "fairBy": "time",
        "keepOrder": False,
        "perLane": {"rate": 5},
        "tags": {"a": "b"},
    }
    client.declare_tenant(name, "acme", weight=5, backlog=7)
    assert declared(broker, queue=name, tenant="acme") == {"weight": 5, "backlog": "7"}
    client.declare_limit(name, rate=0.5, burst=3)
    assert declared(broker, limit=name) == {"rate": 0.5, "burst": 3}
    client.declare_limit(name)
    assert declared(broker, limit=name) == {}


def test_limits_per_tenant_require_a_tenant_by_default(client, queue):
    client.declare_queue(queue, per_tenant=vez.Limits(concurrency=1))
    with pytest.raises(vez.VezError, match="tenant"):
        client.publish(queue, b"")
    client.declare_queue(queue, per_tenant=vez.Limits(concurrency=1), require_tenant=False)
    client.publish(queue, b"")


def test_warns_about_hidden_declaration(broker, client, queue, caplog):
    broker.call("vez.v1.VezAdmin/Override", target={"queue": queue}, settings={"perTenant": {"concurrency": 1}})
    client.declare_queue(queue, per_tenant=vez.Limits(concurrency=3))
    assert "overridden per_tenant.concurrency" in caplog.text


def test_reports_value_that_the_broker_rejects(client, queue):
    with pytest.raises(vez.VezError, match="fair_by") as error:
        client.declare_queue(queue, fair_by="luck")
    assert error.value.reason == "INVALID_ARGUMENT"


def test_cancel_all_repeats_while_another_purge_runs():
    refusals = [None, None]

    def cancel_all(request, context):
        if not refusals:
            return service_pb2.CancelAllResponse(cancelled=7).SerializeToString()
        refusals.pop()
        status = details_pb2.Status()
        reason = details_pb2.ErrorInfo(reason="ALREADY_RUNNING").SerializeToString()
        status.details.add(type_url="type.googleapis.com/google.rpc.ErrorInfo", value=reason)
        context.set_trailing_metadata([("grpc-status-details-bin", status.SerializeToString())])
        context.abort(grpc.StatusCode.FAILED_PRECONDITION, "a purge is running")

    methods = {"CancelAll": grpc.unary_unary_rpc_method_handler(cancel_all)}
    server = grpc.server(ThreadPoolExecutor(1), [grpc.method_handlers_generic_handler("vez.v1.VezService", methods)])
    port = server.add_insecure_port("127.0.0.1:0")
    server.start()
    with vez.Client(f"127.0.0.1:{port}") as client:
        assert client.cancel_all("q", "acme") == 7
    server.stop(None).wait()
