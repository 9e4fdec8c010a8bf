"""Cores: the lemmas that suffice for a cell on an instance, few of them, the same on every run."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

import pytest

from ballotproof.model_check.induction.bounded.cores import OnDemand, cores, cores_on
from ballotproof.model_check.induction.bounded.finite_instance import (
    FiniteInstance,
    ObligationStatus,
)
from ballotproof.model_check.induction.lemma_graph import LemmaGraph
from ballotproof.model_check.induction.obligations.proof_obligations import (
    ObligationKind,
    VerificationConditions,
    generate_obligations,
)
from ballotproof.proofs.paxos.single_decree import PROOFS
from ballotproof.spec.consensus import Value
from ballotproof.spec.lang.errors import Unsupported
from ballotproof.spec.paxos.single_decree import SingleDecree
from ballotproof.spec.voting import Acceptor, Ballot


def two_ballots(*, shipped: bool = False) -> VerificationConditions:
    (proof,) = PROOFS
    protocol = SingleDecree if shipped else proof.protocol
    sizes = {Acceptor: 3, Ballot: 2, Value: 2}
    model = replace(proof.instances[0], protocol=protocol, sizes=sizes)
    lemmas = {} if shipped else proof.lemmas
    return generate_obligations(replace(proof, protocol=protocol, instances=[model], lemmas=lemmas))


def test_a_core_suffices_and_nothing_in_it_is_too_much() -> None:
    conditions = two_ballots()
    finite = FiniteInstance(conditions, conditions.proof.instances[0])
    found = cores_on(finite)
    for cell in conditions.obligations:
        lemmas = found.get(cell.name, ())
        assert lemmas is not None
        if cell.part is ObligationKind.CONSECUTION:
            assert finite.check_obligation(cell, lemmas) is ObligationStatus.HOLDS
            for name in lemmas:
                fewer = [x for x in lemmas if x != name]
                assert finite.check_obligation(cell, fewer) is not ObligationStatus.HOLDS, (
                    cell.name,
                    name,
                )


def test_a_cell_that_fails_has_none() -> None:
    found = cores(two_ballots(shipped=True), cache=False)
    assert {x for x, lemmas in found.items() if lemmas is None} == {
        "propose/proposals_safe",
        "promise/promises_truthful",
        "accept/promises_truthful",
    }


def test_an_instance_that_is_too_large_gives_no_core(monkeypatch: pytest.MonkeyPatch) -> None:
    conditions = two_ballots()
    (cell,) = (c for c in conditions.obligations if c.name == "propose/proposals_safe")
    assert OnDemand(conditions, cache=False).core(cell)
    attempts = []

    def refuse(*_):
        attempts.append(cell)
        raise Unsupported("too many cases")

    monkeypatch.setattr(FiniteInstance, "check_obligation", refuse)
    finder = OnDemand(conditions, cache=False)
    assert (finder.core(cell), finder.core(cell), len(attempts)) == (None, None, 1)


@pytest.mark.critical
def test_they_are_kept_by_content(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("BALLOTPROOF_CACHE", str(tmp_path))
    conditions = two_ballots()
    found = cores(conditions)
    (kept,) = (tmp_path / "cores").iterdir()
    assert cores(conditions) == found == cores(conditions, cache=False)
    larger = replace(conditions.proof.instances[0], sizes={Acceptor: 3, Ballot: 1, Value: 2})
    cores(replace(conditions, proof=replace(conditions.proof, instances=[larger])))
    assert len(list((tmp_path / "cores").iterdir())) == 2
    kept.write_bytes(b"damaged")
    assert cores(conditions) == found


def test_lemmas_support_claims() -> None:
    conditions = two_ballots()
    graph = LemmaGraph.from_lemmas_used_by_obligations(
        "paxos", conditions, cores(conditions, cache=False)
    )
    assert graph.edges["promises_kept", "promises_truthful"] == ("accept",)
    lemmas = set(conditions.invariants_by_name) - set(conditions.goals)
    assert {lemma for lemma, _ in graph.edges} >= lemmas
