"""Claims that a search breaks, and that were once proved, or proved without saying for what."""

import itertools
from dataclasses import replace

import pytest

from ballotproof.model_check.backends.fol import terms
from ballotproof.model_check.check import check
from ballotproof.model_check.induction.absence import absences
from ballotproof.model_check.induction.bounded import bounded_proof
from ballotproof.model_check.induction.conditions import conditions_of
from ballotproof.model_check.induction.prover import Settings
from ballotproof.model_check.prove import prove
from ballotproof.spec.lang import (
    Bag,
    BagNetwork,
    FifoNetwork,
    Model,
    Network,
    Proof,
    Protocol,
    Set,
    Sort,
    action,
    invariant,
    record,
    require,
    step_invariant,
)
from ballotproof.spec.lang.errors import SpecError


class Node(Sort): ...


@record
class Ping:
    source: Node
    dest: Node


def proof(protocol, **more):
    return Proof(name="p", protocol=protocol, **{"of": protocol, **more})


def proved(protocol, **more):
    return prove(proof(protocol, **more), Settings(resources=20_000), cache=False)


class Logs(Protocol):
    a: tuple[int, ...]
    b: tuple[int, ...]

    def init(self) -> None:
        self.a = (0, 0)
        self.b = (0, 1)

    @action
    def keep(self) -> None:
        self.a = self.a

    @invariant
    def same_ends(self) -> bool:
        return all(self.a[k:] == self.b[k:] for k in range(len(self.a)))


def test_equality_of_sequences_captures_no_variable(monkeypatch):
    monkeypatch.setattr(terms, "_numbers", itertools.count())  # as in a new process
    assert [r.name for r in proved(Logs).open] == ["init/same_ends"]


class Rows(Protocol):
    rows: Set[tuple[int, ...]]

    def init(self) -> None:
        self.rows = Set()

    @action
    def add(self, zero: bool) -> None:
        if zero:
            self.rows.add((0,))
        else:
            self.rows.add((1,))

    @invariant
    def no_one(self) -> bool:
        return (1,) not in self.rows


def test_branches_add_different_sequences_of_one_length():
    """The last strategies also had a pattern with a variable that nothing bound."""
    assert [r.name for r in proved(Rows).open] == ["add/no_one"]


class Named(Rows):
    @invariant
    def defined(self) -> bool:
        return not self.rows


def test_no_claim_shares_its_name_with_definedness():
    with pytest.raises(SpecError, match="BP815"):
        proved(Named)


class Sender(Protocol):
    network: Network[Ping]
    sent: Set[Node]
    on: bool

    def init(self) -> None:
        self.network = Network()
        self.sent = Set()
        self.on = False

    @action
    def send(self, n: Node) -> None:
        self.network.send(Ping(n, n))
        self.sent.add(n)


class Missing(Sender):
    @action
    def miss(self, n: Node, patient: bool) -> None:
        gone = Ping(n, n) not in self.network
        if patient:
            gone = False
        require(gone and n in self.sent)
        self.on = True

    @invariant
    def kept(self) -> bool:
        return all(Ping(n, n) in self.network for n in self.sent)

    @invariant
    def claim(self) -> bool:
        return not self.on


class Blinking(Sender):
    @action
    def send(self, n: Node) -> None:
        super().send(n)
        self.on = not self.on

    @step_invariant
    def claim(self, after: "Blinking") -> bool:
        return self.on != after.on

    @step_invariant
    def grows(self, after: "Blinking") -> bool:
        return all(n in after.sent for n in self.sent)


@pytest.mark.parametrize("protocol", [Missing, Blinking])
def test_what_a_loss_breaks_is_not_proved_of_every_network(protocol):
    lossy = BagNetwork(capacity=1, loses=True)
    model = Model(name="m", protocol=protocol, sizes={Node: 1}, network=lossy)
    assert not check(replace(model, properties=("claim",)))
    assert "keeps every message" in str(proved(protocol, goals=["claim"]).scope)


def test_a_step_invariant_that_allows_standing_still_is_proved_of_every_network():
    assert str(proved(Blinking, goals=["grows"]).scope) == "every size"


def test_the_headline_names_the_network_that_was_chosen():
    scope = proved(Blinking, network=FifoNetwork(capacity=1)).scope
    assert str(scope).endswith("on the network FIFO per channel (at most 1 per channel)")


class Dividing(Sender):
    @invariant
    def claim(self) -> bool:
        return any(
            True for n in Node if Ping(n, n) not in self.network for _ in range(1 // len(self.sent))
        )


def test_a_generator_that_only_an_absence_reaches_may_be_a_mistake():
    assert absences(conditions_of(proof(Dividing)).spec, {"claim"})


class Picking(Sender):
    @action
    def pick(self, k: int) -> None:
        most = 2
        require(k in range(most))
        most = 1
        self.on = k == most


class Guarded(Picking):
    @action
    def pick(self, k: int) -> None:
        most = 2
        require(k in range(most))
        most = 1
        require(k in range(most))
        self.on = k == most


def test_a_guard_over_a_changed_local_is_no_repetition():
    with pytest.raises(SpecError, match="BP805"):
        conditions_of(proof(Guarded, of=Picking))


class Pile(Protocol):
    pile: Bag[bool]

    def init(self) -> None:
        self.pile = Bag()

    @action
    def add(self) -> None:
        self.pile.add(True)

    @invariant
    def low(self) -> bool:
        return self.pile.count(True) < 4


def test_induction_on_an_instance_names_the_limits_that_the_model_has_not():
    model = Model(name="m", protocol=Pile)
    assert not check(model)
    said = bounded_proof(conditions_of(proof(Pile)), model).text()
    assert said[-2].endswith("from states with at most 2 copies of an element in a bag")
