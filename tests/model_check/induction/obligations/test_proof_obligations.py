"""Proofs are found, and taken apart into conditions; their ghosts change nothing."""

from __future__ import annotations

from dataclasses import replace

import pytest

from ballotproof.model_check.discovery.discover import shipped_modules
from ballotproof.model_check.discovery.proofs import find_proofs, shipped_proofs
from ballotproof.model_check.induction.obligations.proof_obligations import (
    ObligationKind,
    generate_obligations,
)
from ballotproof.model_check.ir.walk import fields_read, fields_written
from ballotproof.spec.commit.two_phase import Outcome, Prepared, TwoPhase
from ballotproof.spec.consensus import Consensus
from ballotproof.spec.lang import Map, Proof, action, fill, invariant, require
from ballotproof.spec.lang.errors import SpecError, UsageError
from ballotproof.spec.raft.replication import Raft


class Counted(TwoPhase):
    """Two-phase commit with ghosts, set before, after and inside a branch."""

    told: Map[Outcome, bool]  # ghost

    def init(self) -> None:
        super().init()
        self.told = fill(Outcome, False)

    @action
    def hear(self, m: Prepared) -> None:
        require(m in self.sent)
        sender = m.manager
        if sender in self.heard:
            self.told[Outcome.COMMIT] = True
        super().hear(m)

    @action
    def decide_abort(self) -> None:
        super().decide_abort()
        self.told[Outcome.ABORT] = True

    @action
    def remember(self) -> None:
        require(not self.told[Outcome.COMMIT])
        self.told[Outcome.COMMIT] = True

    @invariant
    def lemma(self) -> bool:
        return True


def test_the_cells_of_a_proof_are_its_actions_by_its_claims() -> None:
    conditions = generate_obligations(Proof(name="x", protocol=Consensus, of=Consensus))
    assert [c.name for c in conditions.obligations] == [
        "init/agreement",
        "init/defined",
        "choose/agreement",
        "choose/stability",
        "choose/defined",
        "agreement/defined",
    ]
    assert conditions.goals == ("agreement", "stability")


def test_ghosts_may_be_set_anywhere_and_actions_of_their_own_added() -> None:
    conditions = generate_obligations(Proof(name="x", protocol=Counted, of=TwoPhase))
    assert "remember" in {a.name for a in conditions.spec.actions}
    assert "lemma" in conditions.invariants_by_name
    assert "lemma" not in conditions.goals


def test_restarts_are_not_counted() -> None:
    conditions = generate_obligations(Proof(name="x", protocol=Raft, of=Raft, restarts=True))
    restart = next(a for a in conditions.spec.actions if a.name == "restart")
    assert {f.name for f in conditions.spec.fields}.isdisjoint({"restarts"})
    assert fields_written(restart.body) == {"role", "commit", "votes", "next_index", "match_index"}
    assert "restarts" not in fields_read(restart.body) | fields_written(conditions.spec.init.body)
    without = generate_obligations(Proof(name="x", protocol=Raft, of=Raft))
    assert len(conditions.spec.actions) == len(without.spec.actions) + 1


def test_goals_are_what_the_protocol_claims() -> None:
    proof = Proof(name="x", protocol=Counted, of=TwoPhase, goals=("agreement",))
    conditions = generate_obligations(proof)
    assert conditions.goals == ("agreement",)
    assert not [c for c in conditions.obligations if c.part is ObligationKind.STEP]
    with pytest.raises(SpecError, match="BP809"):
        generate_obligations(replace(proof, goals=("lemma",)))


def test_every_shipped_proof_is_found_by_module_and_class() -> None:
    found = shipped_proofs()
    assert {f.module for f in found} <= set(shipped_modules("ballotproof.proofs"))
    for f in found:
        assert f in find_proofs(f.module)
        assert f in find_proofs(f.proof.of.__name__)
        assert f in find_proofs(f.identity)
    with pytest.raises(UsageError, match="did you mean Consensus"):
        find_proofs("consenus")


@pytest.mark.critical
def test_no_selection_is_every_obligation() -> None:
    conditions = generate_obligations(Proof(name="x", protocol=Consensus, of=Consensus))
    assert conditions.select_obligations([]) == conditions.obligations


@pytest.mark.critical
def test_a_proof_may_not_change_an_action() -> None:
    class Stricter(Consensus):
        choose = None

        @action
        def wait(self) -> None:
            pass

    with pytest.raises(SpecError, match="choose"):
        generate_obligations(Proof(name="x", protocol=Stricter, of=Consensus))


class StartsElsewhere(TwoPhase):
    def init(self) -> None:
        super().init()
        self.decision = Outcome.COMMIT


@pytest.mark.critical
def test_a_proof_may_not_change_the_first_state() -> None:
    with pytest.raises(SpecError, match=r"BP80\d.*init"):
        generate_obligations(Proof(name="x", protocol=StartsElsewhere, of=TwoPhase))
