"""Where a growing set of messages stands for every network, and where it does not.

Random small protocols read their network in guards, updates and claims. Where the text is said to
gain from no absence, whatever holds on a set has to hold on every other network as well.
"""

from __future__ import annotations

import random
from dataclasses import replace
from pathlib import Path

import pytest
from click.testing import CliRunner

from ballotproof.model_check.checking.check import check
from ballotproof.model_check.cli import main
from ballotproof.model_check.explore.search import Limits
from ballotproof.model_check.frontend.read import read
from ballotproof.model_check.induction.obligations.proof_obligations import generate_obligations
from ballotproof.model_check.induction.proof_scope import compute_proof_scope
from ballotproof.model_check.ir.message_absence import find_tests_of_message_absence
from ballotproof.model_check.passes.inline import inline
from ballotproof.model_check.passes.inline_effects import inline_effects
from ballotproof.spec.lang import BagNetwork, FifoNetwork, Proof

from ...agree.two_engines import loaded

HEAD = '''\
"""A protocol that was drawn."""
from ballotproof.spec.lang import *


class Node(Sort):
    """Whoever sends."""


@record
class Ping:
    source: Node
    dest: Node


class Drawn(Protocol):
    """Nodes that read what is under way."""

    network: Network[Ping]
    asked: Set[Node]
    inside: Set[Node]

    def init(self) -> None:
        self.network = Network()
        self.asked = Set()
        self.inside = Set()

    @action
    def ask(self, n: Node, to: Node) -> None:
        require(n not in self.asked)
        {ask}
        self.asked.add(n)
        self.network.send(Ping(n, to))

    @action
    def hear(self, m: Ping) -> None:
        self.network.receive(m)
        {hear}

    @action
    def enter(self, n: Node) -> None:
        {enter}

    @invariant
    def first(self) -> bool:
        return {first}

    @invariant
    def second(self) -> bool:
        return {second}


MODELS = [Model(name="drawn", protocol=Drawn, sizes={{Node: 2}})]
'''
ABOUT = [  # of a node n
    "any(m.dest == n for m in self.network)",
    "all(m.dest != n for m in self.network)",
    "all(m.source == n for m in self.network)",
    "Ping(n, n) in self.network",
    "Ping(n, n) not in self.network",
    "n in self.asked",
    "n not in self.inside",
    "sum(1 for m in self.network) < 2",
    "sum(1 for m in self.network) >= 1",
]
EFFECTS = [
    "self.inside.add(n)",
    "self.inside = Set(m.dest for m in self.network)",
    "if Ping(n, n) in self.network:\n            self.inside.add(n)",
]
SENT = [  # what is true of every message, however many there are
    "all(m.source in self.asked for m in self.network)",
    "all(m.dest in self.inside or m.source in self.asked for m in self.network)",
]


def drawn(seed: int) -> str:
    chance = random.Random(seed)
    guards = [f"require({x})" for x in ABOUT]
    claims = [f"all({x} for n in Node)" for x in ABOUT]
    claims += [f"all({x} for n in self.inside)" for x in ABOUT]
    claims += SENT * 4
    return HEAD.format(
        ask=chance.choice([*guards, *["require(n == n)"] * len(guards)]),
        hear=chance.choice(["self.inside.add(m.dest)", "self.asked.discard(m.dest)"]),
        enter=f"{chance.choice(guards)}\n        {chance.choice([EFFECTS[0], *EFFECTS])}",
        first=chance.choice(claims),
        second=chance.choice(claims),
    )


OTHERS = [
    BagNetwork(capacity=2),
    BagNetwork(capacity=2, loses=True, duplicates=True),
    FifoNetwork(capacity=2, loses=True),
]


def test_what_holds_on_a_set_holds_on_every_network_unless_absence_helps() -> None:
    held = {False: 0, True: 0}  # by whether an absence helps
    apart = 0
    for seed in range(200):
        with loaded(drawn(seed)) as (model,):
            spec = inline(inline_effects(read(model.protocol, model)))
            for claim in ("first", "second"):
                helped = bool(find_tests_of_message_absence(spec, {claim}))
                one = with_claim(model, claim)
                if held[helped] >= 12 or not check(one, limits=Limits(states=5_000)):
                    continue
                held[helped] += 1
                elsewhere = all(bool(check(with_claim(model, claim, n))) for n in OTHERS)
                assert elsewhere or helped, f"seed {seed}, {claim}\n{drawn(seed)}"
                apart += not elsewhere
    assert held == {False: 12, True: 12}
    assert apart, "no protocol that another network breaks"


def with_claim(model, claim, network=None):
    network = network or model.network
    return replace(model, properties=(claim,), network=network, expect=None)


NOT_THERE = HEAD.format(
    ask="require(n == n)",
    hear="self.inside.add(m.dest)",
    enter="require(Ping(n, n) not in self.network)\n        self.inside.add(n)",
    first="all(n in self.asked or n not in self.inside or True for n in Node)",
    second="True",
)


def proved(text: str, tmp_path: Path) -> str:
    file = tmp_path / "own.py"
    file.write_text(text, encoding="utf-8")
    return CliRunner().invoke(main, ["prove", str(file), "--details"]).output


@pytest.mark.parametrize("network", ["None", "SetNetwork()"])
def test_a_proof_that_rests_on_a_message_that_stays_says_so(tmp_path: Path, network: str) -> None:
    proof = (
        'PROOFS = [Proof(name="p", protocol=Drawn, of=Drawn, goals=["first"], instances=MODELS, '
        f"network={network})]\n"
    )
    text = proved(NOT_THERE + proof, tmp_path)
    assert "proved for every size, on a network that keeps every message;" in text
    line = 1 + NOT_THERE.splitlines().index("        require(Ping(n, n) not in self.network)")
    assert f"own.py:{line}:" in text


def test_what_only_an_absence_reaches_may_be_a_mistake() -> None:
    """The division is asked for only while there is no message."""
    text = HEAD.format(
        ask="require(n == n)",
        hear="self.inside.add(m.dest)",
        enter="require(Ping(n, n) in self.network or 1 // len(self.asked) == 1)",
        first="True",
        second="True",
    )
    for old, new, helped in (
        ("", "", True),
        ("1 // len(self.asked) == 1", "n in self.asked", False),
    ):
        with loaded(text.replace(old, new)) as (model,):
            spec = inline(inline_effects(read(model.protocol, model)))
            assert bool(find_tests_of_message_absence(spec, {"second"})) is helped


CROWD = '''\
"""A room for two, if there are no more."""
from ballotproof.spec.lang import *


class Client(Sort):
    """Whoever may enter."""


class Room(Protocol):
    """Who is inside, as far as anybody remembers."""

    inside: {kept}[Set[Client]]

    {law}

    def init(self) -> None:
        self.inside = Set()

    @action
    def enter(self, c: Client) -> None:
        self.inside.add(c)

    @invariant
    def at_most_two(self) -> bool:
        inside = self.inside
        return all(a == b or b == c or a == c for a in inside for b in inside for c in inside)

    @reachable
    def somebody(self) -> bool:
        return any(c in self.inside for c in Client)


PROOFS = [
    Proof(
        name="p",
        protocol=Room,
        of=Room,
        instances=[Model(name="2", protocol=Room, sizes={{Client: 2}})],
    )
]
'''
FEW = '''@assumption
    def few(self) -> bool:
        """At most two clients."""
        return all(a == b or b == c or a == c for a in Client for b in Client for c in Client)
'''


def test_limits_crashes_and_claims_left_out_stand_in_the_headline(tmp_path: Path) -> None:
    headline, second, *_ = proved(CROWD.format(kept="Durable", law=FEW), tmp_path).splitlines()
    assert "proved for at most 2 of Client if few, without crashes;" in headline
    assert second == "  not proved: somebody (reachable)"


@pytest.mark.parametrize(
    ("law", "limits"),
    [
        ("all(c == self.host or c == self.guest for c in Client)", {"Client": 2}),
        ("self.host != self.guest", {}),
        ("all(any(all(x == c for x in q) for q in Group) for c in Client)", {"Client": 1}),
        ("all(any(x != c for x in q) for q in Group for c in Client)", {}),
    ],
)
def test_a_sort_is_bounded_by_way_of_constants_or_quorums(law: str, limits: dict[str, int]) -> None:
    said = "host = Const[Client]()\n    guest = Const[Client]()\n"
    said += f"    @assumption\n    def few(self) -> bool:\n        return {law}"
    text = CROWD.format(kept="Durable", law=said) + "MODELS = PROOFS[0].instances"
    text = text.replace("class Room", "class Group(QuorumOf[Client]): ...\nclass Room")
    with loaded(text) as (model,):
        proof = Proof(name="p", protocol=model.protocol, of=model.protocol)
        assert compute_proof_scope(generate_obligations(proof)).limits == limits


@pytest.mark.parametrize("name", ["raft.election", "paxos.single_decree"])
def test_shipped_proofs_cover_every_network(name: str) -> None:
    text = CliRunner().invoke(main, ["prove", name, "--quiet"]).output
    assert "proved for every size if quorums intersect;" in text


@pytest.mark.parametrize(
    "guard",
    [
        "max((1 for x in self.inside), default=sum(1 for m in self.network)) == 0",
        "Ping(n, n) in self.network or max(1 for x in self.inside) == 1",
    ],
)
def test_a_maximum_hides_no_absence(guard) -> None:
    parts = {"ask": f"require({guard})", "hear": "pass", "enter": EFFECTS[0]}
    with loaded(HEAD.format(**parts, first=SENT[0], second=SENT[0])) as (model,):
        assert (
            len(
                find_tests_of_message_absence(
                    inline(inline_effects(read(model.protocol, model))), ()
                )
            )
            == 1
        )
