"""A command does not pay for a large state, and a difference in that state is still noticed."""

import itertools
from dataclasses import dataclass
from hashlib import blake2b
from operator import attrgetter

import pytest
from msgspec import Struct, msgpack

from ballotproof.impl.embedded import service, state_digest
from ballotproof.impl.embedded.attribute_digests import AttributeCosts
from ballotproof.impl.embedded.codec import Codec
from ballotproof.impl.embedded.receipts import Receipt
from ballotproof.impl.embedded.replicated_class import ReplicatedClass
from ballotproof.impl.embedded.service import validate_and_encode_call
from ballotproof.impl.embedded.size_estimate import least_size_bytes
from ballotproof.impl.host.embedded.receipt_file import ReceiptFile
from ballotproof.raft import Diverged, IncompatibleClass, Simulation, command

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


@pytest.mark.parametrize(
    ("value", "least"),
    [
        *((make(), 300_000) for make in SHAPES.values()),
        ([Page("x" * 1000) for _ in range(20)], 20_000),
        ([Page("x" * 1000)] * 20, 1000),
        ({n: bytes(100_000 if n in (0, 5001) else 20) for n in range(5002)}, 300_000),
        ([bytes(100_000), *range(50_000), bytes(100_000)], 150_000),
    ],
    ids=itertools.count(),
)
def test_the_measured_size_is_a_lower_bound(value, least):
    assert least <= least_size_bytes([value]) <= len(Codec([Page]).encode(value))


def test_a_measurement_ends_on_a_cycle():
    cycle = [Page("x" * 1000)]
    cycle.append(cycle)
    assert least_size_bytes([cycle]) == 1003


class Bank:
    def __init__(self) -> None:
        self.files: dict[int, bytes] = {}
        self.balances = dict.fromkeys(range(1000), 100)
        self.names = [str(n) for n in range(20_000)]
        self.ticks = 0

    @command
    def fill(self, sizes: list[int]) -> None:
        self.files = {n: bytes(size) for n, size in enumerate(sizes)}

    @command
    def tick(self) -> None:
        self.ticks += 1


def test_uneven_items_do_not_postpone_the_audit():
    """The first and the last file suggest 500 MB."""
    cluster = MixedCluster(ReplicatedClass(Bank))
    assert cluster.invoke(0, "fill", [100_000, *[20] * 5000, 100_000]) is None
    cluster.services[2].machine.instance.files[50] = b"other"
    began = cluster.now
    while not cluster.failures and cluster.now < began + 10_000:
        cluster.invoke(0, "tick")
        cluster.run(200)
    assert {n: type(x) for n, x in cluster.failures.items()} == {2: Diverged}
    assert cluster.now < began + 5000  # 10 s for each of 0.45 MB


@pytest.mark.critical
@pytest.mark.parametrize("is_audited", [False, True])
@pytest.mark.parametrize("attribute", ["balances", "names"])
def test_a_small_attribute_is_compared_beside_a_large_one(attribute, is_audited):
    cluster = MixedCluster(ReplicatedClass(Bank))
    assert cluster.invoke(0, "fill", [10_000] * 100) is None
    if is_audited:
        cluster.wait_for_snapshots()
    getattr(cluster.services[2].machine.instance, attribute)[500] = 7
    call, errors = validate_and_encode_call(cluster.classes[2], Bank.tick, (), {}), []
    cluster.call_service_and_wake_server(
        2, lambda x: x.submit(call, lambda _, error: errors.append(error), cluster.now + 10_000)
    )
    cluster.run(500)
    assert {n: type(x) for n, x in cluster.failures.items()} == {2: Diverged}
    assert None not in errors


def test_a_busy_replica_compares_a_small_attribute():
    cluster = MixedCluster(ReplicatedClass(Bank))
    assert cluster.invoke(0, "fill", [10_000] * 100) is None
    cluster.wait_for_snapshots()
    while not all(x.machine.receipts.is_busy for x in cluster.services.values()):
        cluster.invoke(0, "tick")
    cluster.services[2].machine.instance.balances[500] = 7
    cluster.invoke(0, "tick")
    cluster.run(500)
    assert {n: type(x) for n, x in cluster.failures.items()} == {2: Diverged}


def test_a_replay_compares_the_attributes_of_its_receipts(monkeypatch):
    cluster = MixedCluster(ReplicatedClass(Bank))
    assert cluster.invoke(0, "fill", [10_000] * 100) is None
    cluster.wait_for_snapshots()
    assert cluster.invoke(2, "tick") is None
    cluster.restart(2, cluster.classes[2])
    assert (cluster.invoke(2, "tick"), cluster.failures) == (None, {})

    def tick(self):
        self.ticks += 1
        self.balances[500] = 7

    monkeypatch.setattr(cluster.classes[2].methods["tick"], "function", tick)
    cluster.restart(2, cluster.classes[2])
    cluster.run(500)
    assert {n: type(x) for n, x in cluster.failures.items()} == {2: IncompatibleClass}


def test_an_attribute_that_has_shrunk_is_compared_again():
    cluster = MixedCluster(ReplicatedClass(Bank))
    assert cluster.invoke(0, "fill", [10_000] * 400) is None
    cluster.wait_for_snapshots()
    assert cluster.invoke(0, "fill", [10] * 100) is None
    cluster.services[2].machine.instance.files[50] = b"other"
    cluster.invoke(0, "tick")
    cluster.run(500)
    assert {n: type(x) for n, x in cluster.failures.items()} == {2: Diverged}


@dataclass
class Shelf:
    files: dict[int, bytes]


class Archive:
    def __init__(self) -> None:
        self.large = [bytes(10_000)] * 40
        self.shelf = Shelf({})
        self.pages: list[bytes] = []

    @command
    def fill(self, size: int) -> None:
        self.shelf.files = dict.fromkeys(range(100), bytes(size))
        self.pages = [bytes(size)] * 100

    @command
    def tick(self) -> None:
        pass


@pytest.mark.parametrize("place", ["shelf.files", "pages"])
def test_an_attribute_whose_items_have_shrunk_is_compared_again(place):
    cluster = MixedCluster(ReplicatedClass(Archive))
    assert cluster.invoke(0, "fill", 10_000) is None
    cluster.wait_for_snapshots()
    assert cluster.invoke(0, "fill", 5) is None
    attrgetter(place)(cluster.services[2].machine.instance)[50] = b"other"
    cluster.invoke(0, "tick")
    cluster.run(500)
    assert {n: type(x) for n, x in cluster.failures.items()} == {2: Diverged}


def test_a_value_that_comes_and_goes_does_not_have_its_attribute_tried_each_time():
    costs, tried = AttributeCosts(), []
    for n in range(20):
        attributes = {"a": ["x" * (100_000 * (n % 2)), *range(1000)]}
        costs.forget_shrunk(attributes)
        costs.digest_affordable(lambda name, *_: tried.append(name), attributes, 0)
    assert tried == ["a"]


class EarlierReceipt(Struct, array_like=True):
    """As releases up to 0.6.0 define it."""

    index: int
    entry: int
    results: int
    sample: bytes
    state: bytes


@pytest.mark.parametrize("count", [0, 12, 13, 100])
def test_a_receipt_is_stored_with_any_number_of_attributes(count, tmp_path):
    most = (1 << 32) - 1
    attributes = {most - n: bytes(8) for n in range(count)}
    receipts = [Receipt(n << 40, most, most, bytes(8), b"", attributes) for n in (1, 2)]
    file = ReceiptFile(tmp_path, 7)
    file.replace(receipts)
    file.close()
    (file := ReceiptFile(tmp_path, 7)).close()
    assert file.stored == receipts
    assert msgpack.decode(msgpack.encode(receipts[0]), type=EarlierReceipt).index == 1 << 40
