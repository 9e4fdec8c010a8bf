"""A command does not pay for a large state, and a difference in that state is still noticed."""

from dataclasses import dataclass
from hashlib import blake2b

import pytest

from ballotproof.impl.embedded import service, state_digest
from ballotproof.impl.embedded.replicated_class import ReplicatedClass
from ballotproof.impl.embedded.size_estimate import estimate_size_bytes
from ballotproof.raft import Diverged, Simulation, command

from .upgrade_histories import MixedCluster

SHAPES = {
    "many values": lambda: [bytes(3000) for _ in range(100)],
    "one value": lambda: ["x" * 300_000],
    "nested values": lambda: [{n: [bytes(3000)] for n in range(100)}],
}


class Store:
    def __init__(self) -> None:
        self.values: list = []
        self.count = 0

    @command
    def fill(self, shape: str) -> None:
        self.values = SHAPES[shape]()

    @command
    def add(self) -> None:
        self.count += 1


@pytest.mark.parametrize("shape", SHAPES)
def test_a_command_hashes_only_a_sample(shape, monkeypatch):
    sizes = []

    def count(data, **options):
        sizes.append(len(data))
        return blake2b(data, **options)

    monkeypatch.setattr(state_digest, "blake2b", count)
    with Simulation(Store, seed=1) as cluster:
        cluster.call("s1", Store.fill, shape)
        for _ in range(5):
            cluster.call("s1", Store.add)
    assert 0 < max(sizes) < 20_000


def test_an_audit_finds_a_difference_outside_the_sample():
    cluster = MixedCluster(ReplicatedClass(Store))
    assert cluster.invoke(0, "fill", "many values") is None
    cluster.wait_for_snapshots()
    cluster.services[2].machine.instance.values[50] = b"other"
    assert cluster.invoke(0, "add") is None
    cluster.run(5000)
    assert {n: type(x) for n, x in cluster.failures.items()} == {2: Diverged}


@pytest.mark.parametrize(("bytes_per_command", "commands"), [(10_000, 30), (20_000, 15)])
def test_commands_pay_for_the_audit_of_a_grown_state(bytes_per_command, commands, monkeypatch):
    """Without that rule it starts after one second, whatever the size."""
    monkeypatch.setattr(service, "AUDIT_BYTES_PER_COMMAND", bytes_per_command)
    monkeypatch.setattr(service, "AUDIT_BYTES_PER_MS", 1)
    with Simulation(Store, seed=1) as cluster:
        cluster.call("s1", Store.fill, "many values")
        while not (audited := cluster._cluster.services[0].machine.confirmed.commands):
            cluster.call("s1", Store.add)
            cluster.run(0.1)
    assert commands <= audited < 1.3 * commands


@dataclass(slots=True)
class Page:
    text: str


@pytest.mark.parametrize("shape", SHAPES)
def test_the_size_of_a_uniform_state_is_estimated(shape):
    assert estimate_size_bytes([SHAPES[shape]()]) == 300_000


def test_an_estimate_enters_objects_and_ends_on_a_cycle():
    cycle = [Page("x" * 1000)]
    assert estimate_size_bytes([cycle * 20]) == 20_000
    cycle.append(cycle)
    assert estimate_size_bytes([cycle]) < 10_000
