import pytest

from tests.impl.host.quick import quick_handshakes


@pytest.fixture(autouse=True)
def _quick(monkeypatch):
    quick_handshakes(monkeypatch.setattr)
