"""Trying every tie must not hide a deadlock, or promise a step that Python does not take."""

from dataclasses import replace

import pytest

from ballotproof import check
from ballotproof.model_check.induction.solving.prover import ProverSettings
from ballotproof.model_check.runs.proving.prove import prove
from ballotproof.spec.lang import (
    Model,
    Proof,
    Protocol,
    Ranking,
    Sort,
    action,
    eventually,
    invariant,
    require,
    weakly_fair,
)
from ballotproof.spec.lang.errors import SpecError


class Node(Sort): ...


class Unguarded(Protocol):
    load: dict[Node, int]
    down: Node | None

    def init(self) -> None:
        self.load = dict.fromkeys(Node, 0)
        self.down = None

    @action
    def crash(self, n: Node) -> None:
        require(self.down is None)
        self.down = n

    @action
    def assign(self) -> None:
        best = min(Node, key=lambda n: self.load[n])
        self.load[best] = 1

    @invariant
    def light(self) -> bool:
        return all(self.load[n] < 2 for n in Node)


class Guarded(Unguarded):
    """Python takes n1, and so is stuck once n1 is down."""

    @action
    def assign(self) -> None:
        best = min(Node, key=lambda n: self.load[n])
        require(best != self.down)
        self.load[best] = 1


class Live(Guarded):
    @eventually
    def assigned(self) -> bool:
        return any(self.load[n] > 0 for n in Node)

    def idle(self) -> bool:
        return not self.assigned()


MODEL = Model(name="m", protocol=Guarded, sizes={Node: 3})
FAIRNESS = [weakly_fair(Live.assign)]


def test_invariants_are_checked_with_every_tie():
    assert check(MODEL).ok


def test_deadlock_is_checked_unless_a_guard_follows_the_tie():
    assert check(replace(MODEL, protocol=Unguarded, deadlock=True)).ok
    with pytest.raises(SpecError, match="ties that could hide a deadlock"):
        check(replace(MODEL, deadlock=True))


def test_a_fair_action_has_no_tie():
    with pytest.raises(SpecError, match="ties in a fair action"):
        check(replace(MODEL, protocol=Live, fairness=FAIRNESS))
    ranking = Ranking(of=Live.assigned, rank=Live.idle, helpful={Live.assign: Live.idle})
    proof = Proof(name="p", protocol=Live, of=Live, fairness=FAIRNESS, rankings=[ranking])
    with pytest.raises(SpecError, match="ties in a fair action"):
        prove(proof, ProverSettings(), cache=False)
