"""Wrong arguments of a model, and mistakes whose advice differs from that of their code."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest

from ballotproof import check, verify
from ballotproof.spec.lang import BagNetwork, FifoNetwork, Holds, Model, Violated
from ballotproof.spec.lang.errors import SpecError

from ..soundness.mutants import load

TEXT = """
from ballotproof.spec.lang import *

class Methods:
    def double(self) -> int:
        return 2

@record
class Base(Methods):
    k: int

@record
class Derived(Base):
    j: int

class P(Protocol):
    x: Base

    def init(self) -> None:
        self.x = Base(0)

    @action
    def step(self) -> None:
        {statement}

    @invariant
    def safe(self) -> bool:
        return self.x.k < 2
{more}
"""


def protocol(folder: Path, statement: str = "self.x = Base(1)", more: str = "") -> Any:
    file = folder / "case.py"
    file.write_text(TEXT.format(statement=statement, more=more))
    return load(file).P


@pytest.mark.parametrize(
    ("statement", "more", "advice"),
    [
        ("self.__e()", "    def __e(self) -> None: pass", "its calls to `_e`"),
        ("require(self.x.triple() > 0)", "", "an ordinary method of the record"),
        ("require(Derived(1, 2).j > 0)", "", "repeat the fields, or nest"),
    ],
)
def test_the_advice_fits(statement: str, more: str, advice: str, tmp_path: Path) -> None:
    with pytest.raises(SpecError) as raised:
        check(protocol(tmp_path, statement, more))
    assert advice in str(raised.value)


@pytest.mark.parametrize(
    ("given", "advice"),
    [
        ({"restarts": -1}, "restarts=1"),
        ({"restarts": True}, "restarts=1"),
        ({"restarts": None}, "restarts=1"),
        ({"lengths": -1}, "lengths=3"),
        ({"lengths": "3"}, "lengths=3"),
        ({"integers": 7}, "integers=(0, 7)"),
        ({"integers": (5, 0)}, "integers=(0, 7)"),
        ({"integers": (0, "7")}, "integers=(0, 7)"),
        ({"network": FifoNetwork}, "network=FifoNetwork()"),
        ({"network": BagNetwork}, "network=BagNetwork()"),  # Python would drop every message
        ({"network": "bag"}, "network=BagNetwork()"),
        ({"network": BagNetwork(capacity=-1)}, "capacity=2"),
        ({"network": FifoNetwork(capacity=True)}, "capacity=2"),
        ({"properties": "safe"}, 'properties=["safe"]'),
        ({"sizes": 3}, "sizes={Server: 3}"),
        ({"constants": None}, 'constants={"limit": 2}'),
        ({"name": 3}, 'name="3 servers"'),
    ],
)
def test_a_wrong_argument_is_refused(given: dict[str, Any], advice: str, tmp_path: Path) -> None:
    arguments: dict[str, Any] = {"name": "m", "protocol": protocol(tmp_path), **given}
    with pytest.raises(SpecError) as raised:
        Model(**arguments)
    assert (raised.value.code, raised.value.advice) == ("BP623", f"write `{advice}`")


@pytest.mark.parametrize("argument", ["constants", "quorums", "properties", "restarts", "network"])
def test_check_refuses_it_too(argument: str, tmp_path: Path) -> None:
    given: dict[str, Any] = {argument: -1}
    with pytest.raises(SpecError, match="BP623"):
        check(protocol(tmp_path), **given)


@pytest.mark.parametrize("expect", [Violated("safe"), Holds(states=3)])
def test_verify_warns_of_an_unmet_expectation(expect: Holds | Violated, tmp_path: Path) -> None:
    with pytest.warns(UserWarning, match="`expect` is not met"):
        verify(Model(name="m", protocol=protocol(tmp_path), expect=expect))
