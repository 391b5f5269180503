"""The fixture ``vez_broker``. pytest finds it if the client is installed; otherwise, pass ``-p vez.pytest_plugin``."""

from collections.abc import Iterator

import pytest

from . import testing


@pytest.fixture
def vez_broker(monkeypatch: pytest.MonkeyPatch) -> Iterator[testing.Broker]:
    """An empty broker for one test (vez.testing.Broker). Clients that the test creates connect to it by default."""
    with testing.broker() as broker:
        monkeypatch.setenv("VEZ_ADDR", broker.address)
        yield broker
