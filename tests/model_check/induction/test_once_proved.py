"""Claims that a search breaks, and that were once proved, or proved without saying for what."""

import itertools
from dataclasses import replace

import pytest

from ballotproof.model_check.answers.ansi_colours import PLAIN
from ballotproof.model_check.answers.verdict import Violated
from ballotproof.model_check.backends.fol import terms
from ballotproof.model_check.checking.check import RuntimeErrorWithTrace, check
from ballotproof.model_check.induction.bounded.check_on_instance import check_proof_on_instance
from ballotproof.model_check.induction.obligations.proof_obligations import generate_obligations
from ballotproof.model_check.induction.solving.prover import ProofStatus, ProverSettings
from ballotproof.model_check.ir.message_absence import find_tests_of_message_absence
from ballotproof.model_check.runs.proving.proof_details import format_obligation_matrix
from ballotproof.model_check.runs.proving.prove import prove
from ballotproof.spec.lang import (
    Bag,
    BagNetwork,
    FifoNetwork,
    Map,
    Model,
    Network,
    Proof,
    Protocol,
    Set,
    Sort,
    Volatile,
    action,
    fill,
    invariant,
    record,
    require,
    step_invariant,
)
from ballotproof.spec.lang.errors import SpecError
from tests.agree.failing_runs import fails_in_a_run


class Node(Sort): ...


@record
class Ping:
    source: Node
    dest: Node


def proof(protocol, **more):
    return Proof(name="p", protocol=protocol, **{"of": protocol, **more})


def fails(protocol, obligation):
    return fails_in_a_run(Model(name="m", protocol=protocol), obligation)


def proved(protocol, **more):
    return prove(proof(protocol, **more), ProverSettings(resources=20_000), cache=False)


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
    assert fails(Logs, "init/same_ends")
    assert [r.name for r in proved(Logs).unproved] == ["init/same_ends"]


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
    assert fails(Rows, "add/no_one")
    assert [r.name for r in proved(Rows).unproved] == ["add/no_one"]


class Named(Protocol):
    log: tuple[int, ...]
    on: Volatile[Map[Node, bool]]

    def init(self) -> None:
        self.log = (0,)
        self.on = fill(Node, False)

    @action
    def grow(self) -> None:
        self.log = (*self.log, 0)

    @invariant
    def defined(self) -> bool:
        return len(self.log) < 2

    @invariant
    def restart(self) -> bool:
        return self.log[5] == self.log[5]


def test_claims_may_be_named_like_other_conditions():
    with pytest.raises(RuntimeErrorWithTrace):
        check(Model(name="m", protocol=Named, sizes={Node: 1}, properties=["restart"]))
    short = Model(name="m", protocol=Named, sizes={Node: 1}, properties=["defined"])
    assert isinstance(check(short), Violated)
    made = proved(Named, restarts=True)
    assert [r.name for r in made.unproved] == ["grow/defined", "claim restart/defined_"]
    rows = [line.split()[0] for line in format_obligation_matrix(made, PLAIN)]
    assert rows[1:4] == ["defined", "restart", "defined_"]


class Beyond(Protocol):
    log: tuple[int, ...]

    def init(self) -> None:
        both: tuple[int, ...] = (5, 6)
        self.log = both[:1]

    @action
    def keep(self) -> None:
        self.log = self.log

    @invariant
    def claim(self) -> bool:
        return (0, *self.log)[2] != self.log[1]


class Before(Protocol):
    log: tuple[int, ...]
    k: int

    def init(self) -> None:
        one: tuple[int, ...] = (5,)
        self.log = one[:0]
        self.k = -1

    @action
    def keep(self) -> None:
        self.log = self.log

    @invariant
    def claim(self) -> bool:
        return self.k < 0 and (*self.log, 0)[self.k] != self.log[self.k]


@record
class Lease:
    start: int | None
    end: int | None


class Leases(Protocol):
    leases: Set[Lease]

    def init(self) -> None:
        self.leases = Set()

    @action
    def grant(self, timed: bool) -> None:
        self.leases.add(Lease(1 if timed else None, 2 if timed else None))

    @invariant
    def claim(self) -> bool:
        return all((x.start is None) == (x.end is None) and x.start < x.end for x in self.leases)


@pytest.mark.parametrize("protocol", [Beyond, Before, Leases])
def test_a_mistake_in_a_claim_has_one_value_before_and_after_a_step(protocol):
    """Else the claim is true as a goal and false as a hypothesis, from which anything follows."""
    with pytest.raises(RuntimeErrorWithTrace):
        check(Model(name="m", protocol=protocol))
    assert {r.status for r in proved(protocol).unproved} == {ProofStatus.UNKNOWN}


class Summing(Protocol):
    log: tuple[int, ...]
    pairs: Set[tuple[int, int]]  # a sum over these has no first-order form
    total: int

    def init(self) -> None:
        self.log = ()
        self.pairs = Set()
        self.total = 0

    @action
    def add(self) -> None:
        require(len(self.log) > 0)
        self.total = sum(x for x, _ in self.pairs)

    @action
    def head(self) -> None:
        self.total = self.log[0]


class SummingLazily(Summing):
    @action
    def add(self) -> None:
        self.total = 1 if len(self.log) > 0 and sum(x for x, _ in self.pairs) > 7 else 0


@pytest.mark.parametrize("protocol", [Summing, SummingLazily])
def test_an_action_without_a_formula_leaves_no_guard_to_the_next(protocol):
    """The cache kept such an answer for the day when the first action was mended."""
    assert {r.name for r in proved(protocol).unproved} == {"add/defined", "head/defined"}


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


@record
class Note:
    source: Node
    dest: Node
    number: int


class Queued(Protocol):
    network: Network[Note]
    ready: bool

    def init(self, n: Node) -> None:
        self.network = Network()
        self.network.send(Note(n, n, 1))
        self.network.send(Note(n, n, 2))
        self.ready = Note(n, n, 2) in self.network

    @action
    def keep(self) -> None:
        self.ready = self.ready

    @invariant
    def claim(self) -> bool:
        return self.ready


def test_init_may_miss_a_message_too():
    assert not check(Model(name="m", protocol=Queued, sizes={Node: 1}, network=FifoNetwork()))
    assert "keeps every message" in str(proved(Queued).scope)


class Dividing(Sender):
    @invariant
    def claim(self) -> bool:
        return any(
            True for n in Node if Ping(n, n) not in self.network for _ in range(1 // len(self.sent))
        )


def test_a_generator_that_only_an_absence_reaches_may_be_a_mistake():
    assert find_tests_of_message_absence(generate_obligations(proof(Dividing)).spec, {"claim"})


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
        generate_obligations(proof(Guarded, of=Picking))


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
    said = check_proof_on_instance(generate_obligations(proof(Pile)), model).report_lines()
    assert said[0].endswith("from states with at most 2 copies of an element in a bag")
