import asyncio

import pytest

import vez


@pytest.mark.parametrize("mistake", [{"tenant": None}, {"tennant": "acme"}, {"tenant": 7}])
def test_wrong_filter_does_not_select_all_messages(client, queue, mistake):
    client.publish(queue, "x", tenant="zenith")
    with pytest.raises((TypeError, ValueError)):
        client.admin.purge_messages(queue=queue, **mistake)
    assert client.admin.explain(queue=queue).pending == 1


@pytest.mark.parametrize(
    ("mistake", "error"),
    [
        ({"tenant": 7}, "tenant must be str, not int"),
        ({"name": "hooks"}, "name: unknown field. This call takes queue, "),
        ({"state": "failed"}, "state must be one of .*MESSAGE_STATE_RETRYING.*, but is 'failed'"),
    ],
)
def test_error_names_the_field_and_what_it_takes(client, mistake, error):
    with pytest.raises((TypeError, ValueError), match=error):
        client.admin.peek_messages(queue="hooks", **mistake)


def test_rejected_change_has_the_reason_of_the_broker(client, queue):
    with pytest.raises(vez.VezError) as raised:
        client.admin.stop_job(queue=queue, message_id=client.publish(queue, "x").id)
    assert raised.value.reason == "LEASE_NOT_FOUND"


def test_change_fails_over_from_a_node_that_is_down(broker, queue):
    async def purge():
        async with vez.AsyncClient(f"{broker.address},127.0.0.1:1") as client:
            return (await client.admin.purge_messages(queue=queue)).purged

    for _ in range(10):  # The first node is random.
        assert asyncio.run(purge()) == 0
