"""A proof that covers only some networks must not hide a violation in a model that is listed."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

import ballotproof
from ballotproof.spec.lang import SetNetwork

from .mutants import load

SOURCE = """
from ballotproof.spec.lang import *

class Node(Sort): ...

@record
class Claim:
    source: Node
    dest: Node

class Lock(Protocol):
    network: Network[Claim]
    holders: Set[Node]

    def init(self) -> None:
        self.network = Network()
        self.holders = Set()

    @action
    def take(self, n: Node) -> None:
        require(all(Claim(x, x) not in self.network for x in Node))
        self.network.send(Claim(n, n))
        self.holders.add(n)

    @invariant
    def exclusive(self) -> bool:
        return all(a == b for a in self.holders for b in self.holders)

MODELS = [
    Model(name="first", protocol=Lock, sizes={{Node: 2}}, deadlock=False, network={first}),
    Model(name="second", protocol=Lock, sizes={{Node: 2}}, deadlock=False, network={second}),
]
"""


def lock(first: str, second: str, folder: Path):
    file = folder / "lock.py"
    file.write_text(SOURCE.format(first=first, second=second))
    return load(file).Lock


@pytest.mark.parametrize(
    ("first", "second", "exit_code"),
    [
        ("SetNetwork()", "BagNetwork(loses=True)", 12),
        ("SetNetwork()", "FifoNetwork(loses=True)", 12),
        ("SetNetwork()", "BagNetwork()", 0),
    ],
)
def test_models_on_other_networks_are_checked(first, second, exit_code, tmp_path):
    outcome = ballotproof.prove(lock(first, second, tmp_path))
    assert outcome.exit_code == exit_code
    assert ("lose(" in str(outcome)) == (exit_code == 12)
    assert bool(re.search(r"network: .*lossy", str(outcome))) == (exit_code == 12)


def test_a_chosen_network_is_the_only_one_that_counts(tmp_path):
    protocol = lock("SetNetwork()", "BagNetwork(loses=True)", tmp_path)
    assert ballotproof.prove(protocol, network=SetNetwork())
