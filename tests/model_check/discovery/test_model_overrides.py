"""Another instance from the command line."""

from __future__ import annotations

import re
from enum import Enum
from typing import Any

import pytest

from ballotproof.model_check.discovery.model_overrides import (
    Overrides,
    apply_overrides,
    format_network,
    parse_constant,
    parse_network,
    parse_quorum,
    refuse_faults_without_effect,
)
from ballotproof.spec.lang import BagNetwork, FifoNetwork, Map, Model, SetNetwork
from ballotproof.spec.lang.errors import UsageError
from ballotproof.spec.paxos.single_decree import MODELS, SingleDecree
from ballotproof.spec.voting import Acceptor, Quorum
from tests.agree.two_engines import loaded

from ..answers.test_itf import MODEL, Node, Term
from ..lock import Client, Lock


class Colour(Enum):
    RED = 1
    GREEN = 2


def test_a_model_with_another_instance_expects_nothing() -> None:
    made = apply_overrides(
        MODELS[0], Overrides(sizes=["Acceptor=5"], quorums=["Quorum=at_least:3"])
    )
    assert made.sizes[Acceptor] == 5
    assert len(made.universe().elements[Quorum]) == 10
    assert made.expect is None
    assert made.name == f"{MODELS[0].name} with Acceptor=5, Quorum=at_least:3"
    assert MODELS[0].expect is not None


def test_nothing_said_changes_nothing() -> None:
    assert apply_overrides(MODELS[0], Overrides()) is MODELS[0]


def test_a_model_without_sizes_gets_them() -> None:
    made = apply_overrides(Model(name="as given", protocol=Lock), Overrides(sizes=["Client=3"]))
    assert made.sizes == {Client: 3}


def test_networks_restarts_and_constants() -> None:
    made = apply_overrides(
        MODEL,
        Overrides(
            constants=["limit=7", "chief=none", "terms=0"], network="bag:2:lossy", restarts=1
        ),
    )
    assert made.constants == {"limit": 7, "chief": None, "terms": frozenset({0})}
    assert made.network == BagNetwork(capacity=2, loses=True)
    assert made.restarts == 1
    assert made.universe().constants["terms"] == frozenset({Term.element(0)})


@pytest.mark.parametrize(
    ("overrides", "message"),
    [
        (Overrides(sizes=["Aceptor=3"]), "SingleDecree has no sort Aceptor; did you mean Acceptor"),
        (Overrides(sizes=["Quorum=3"]), "has no sort Quorum; it has Acceptor, "),
        (Overrides(sizes=["Acceptor"]), "'Acceptor' has no value; write it as in `--size"),
        (Overrides(sizes=["Acceptor=0"]), "'0' is not a positive integer"),
        (Overrides(sizes=["Acceptor=-1"]), "'-1' is not a positive integer"),
        (Overrides(sizes=["Acceptor=²"]), "is not a positive integer"),
        (Overrides(quorums=["Quorums=majority"]), "did you mean Quorum?"),
        (Overrides(quorums=["Quorum=some"]), "'some' is not a quorum system; choose from "),
        (Overrides(constants=["n=1"]), "SingleDecree has no constant n; it has none"),
        (Overrides(network="tcp"), "'tcp' is not a network model; choose from set, bag,"),
    ],
)
def test_what_is_not_there_is_named(overrides: Overrides, message: str) -> None:
    with pytest.raises(UsageError) as caught:
        apply_overrides(Model(name="m", protocol=SingleDecree, sizes={Acceptor: 3}), overrides)
    assert message in str(caught.value)


@pytest.mark.parametrize(
    ("text", "nodes", "sets"),
    [
        ("majority", 3, [[0, 1], [0, 2], [1, 2]]),
        ("at_least:2", 2, [[0, 1]]),
        ("explicit:1,2/3", 3, [[0, 1], [2]]),
        ("weighted:2,1,1", 3, [[0, 1], [0, 2]]),
        ("weighted:2,1,1/2", 3, [[0], [1, 2]]),
        ("rows:2x2", 4, [[0, 1], [2, 3]]),
        ("columns:2x2", 4, [[0, 2], [1, 3]]),
        ("grid:1x2", 2, [[0, 1]]),
    ],
)
def test_quorum_systems(text: str, nodes: int, sets: list[list[int]]) -> None:
    assert [sorted(q) for q in parse_quorum(text)(nodes)] == sets


@pytest.mark.parametrize("text", ["", "majority:2", "at_least", "at_least:x", "rows:2", "grid:1x"])
def test_what_is_no_quorum_system(text: str) -> None:
    with pytest.raises(UsageError):
        parse_quorum(text)


@pytest.mark.parametrize(
    ("text", "network"),
    [
        ("set", SetNetwork()),
        ("bag", BagNetwork()),
        ("bag:2", BagNetwork(2)),
        ("bag:2:lossy:duplicating", BagNetwork(2, True, True)),
        ("fifo", FifoNetwork()),
        ("fifo:1:lossy", FifoNetwork(1, True)),
    ],
)
def test_networks_are_read_and_written(text: str, network: Any) -> None:
    assert parse_network(text) == network
    assert format_network(network) == text


@pytest.mark.parametrize("text", ["", "set:2", "bag:x", "fifo:duplicating", "fifo:1:loss"])
def test_what_is_no_network(text: str) -> None:
    with pytest.raises(UsageError):
        parse_network(text)


@pytest.mark.parametrize(
    ("text", "annotation", "value"),
    [
        ("3", int, 3),
        ("-3", int, -3),
        ("true", bool, True),
        ("false", bool, False),
        ("GREEN", Colour, Colour.GREEN),
        ("2", Node, 2),
        ("n2", Node, 2),
        ("none", Node | None, None),
        ("1", Node | None, 1),
        ("1,2", tuple[int, ...], (1, 2)),
        ("1,2", frozenset[int], frozenset({1, 2})),
    ],
)
def test_constants(text: str, annotation: Any, value: object) -> None:
    found = parse_constant(text, annotation, "c=" + text)
    assert found == value
    assert type(found) is type(value)


@pytest.mark.parametrize(
    ("text", "annotation"), [("x", int), ("yes", bool), ("BLUE", Colour), ("n", Node)]
)
def test_what_is_no_constant_of_its_type(text: str, annotation: Any) -> None:
    with pytest.raises(UsageError, match=f"'{text}' is not a "):
        parse_constant(text, annotation, "c=" + text)


FAULTS = """
from ballotproof import *
from ballotproof import Cluster, Node
class Id(Sort): ...
class Idle(Node[Id, int]): pass
class Idles(Cluster[Idle]): pass
class Plain(Protocol): pass
class Sorted(Protocol):
    up: Set[Id]
class Heir(Sorted): pass
class Crashes(Protocol):
    max_crashes = Const[int]()
    @action
    def crash(self) -> None: pass
MODELS = {x.__name__: x for x in (Idles, Plain, Crashes)}
"""


@pytest.mark.parametrize(
    ("name", "faults", "said"),
    [
        ("Idles", {"restarts": 1}, "is node code"),
        ("Idles", {"network": "bag"}, "is node code"),
        ("Plain", {"network": "bag"}, "without a Network field"),
        ("Crashes", {"restarts": 1}, "its own action crash; bound it with --const max_crashes=N"),
    ],
)
def test_a_fault_without_an_effect_is_refused(name, faults, said) -> None:
    with loaded(FAULTS) as protocols:
        refuse_faults_without_effect(protocols[name], Overrides())
        with pytest.raises(UsageError, match=said):
            refuse_faults_without_effect(protocols[name], Overrides(**faults))


def test_the_protocol_that_has_a_sort_is_named() -> None:
    with loaded(FAULTS) as protocols, pytest.raises(UsageError) as raised:
        apply_overrides(Model(name="m", protocol=protocols["Plain"]), Overrides(sizes=["Id=2"]))
    assert re.findall(r"::(\w+)", str(raised.value)) == ["Idles", "Sorted"]


def test_a_tuple_has_each_of_its_items_and_a_map_each_key_once() -> None:
    assert parse_constant("1:true", tuple[int, bool], "c") == (1, True)
    for text, annotation in (("1", tuple[int, bool]), ("1:2,1:3", Map[int, int])):
        with pytest.raises(UsageError, match="--const c"):
            parse_constant(text, annotation, "c")


def test_a_new_size_leaves_the_cluster_of_a_model_alone() -> None:
    with loaded(FAULTS) as protocols:
        model = Model(name="m", protocol=protocols["Idles"], network=BagNetwork(1))
        assert apply_overrides(model, Overrides(sizes=["Id=2"])).protocol is model.protocol
