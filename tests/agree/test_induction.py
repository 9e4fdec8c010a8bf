"""Induction by formulas and by exhaustion give the same matrix, cell by cell.

Goal: no state that breaks a cell is missed, and none is invented. Method: for small instances plain
Python is asked in every state that the types allow (:mod:`tests.agree.exhaustive`). For random
specifications that is done wherever there are few enough such states; what the population contains
is counted, so that agreement means something.
"""

from __future__ import annotations

from dataclasses import replace
from math import prod

import pytest

from ballotproof.model_check.backends.circuit.solver import SatAnswer, SolverName
from ballotproof.model_check.induction.bounded.cti import replay_cti, shrink_counterexample
from ballotproof.model_check.induction.bounded.finite_instance import (
    FiniteInstance,
    ObligationStatus,
)
from ballotproof.model_check.induction.obligations.proof_obligations import (
    ObligationKind,
    generate_obligations,
)
from ballotproof.proofs.commit.two_phase import PROOFS as TWO_PHASE
from ballotproof.proofs.paxos.single_decree import PROOFS as SINGLE_DECREE
from ballotproof.spec.commit.transaction_commit import ResourceManager
from ballotproof.spec.consensus import Value
from ballotproof.spec.lang import Model, Proof
from ballotproof.spec.lang.errors import SpecError
from ballotproof.spec.paxos.single_decree import SingleDecree
from ballotproof.spec.voting import Acceptor, Ballot

from ..model_check.induction.small import CARELESS, LOCK, LOOSE_STACK, STACK
from .exhaustive import Exhaustive
from .random_specs import from_seed
from .two_engines import loaded

SEEDS = range(100)
FEW = 700  # states that the types allow; random specifications with more are left out


def failing(finite: FiniteInstance) -> set[str]:
    return {
        c.name
        for c in finite.conditions.obligations
        if finite.check_obligation(c) is ObligationStatus.FAILS
    }


@pytest.mark.parametrize("proof", [LOCK, CARELESS, STACK, LOOSE_STACK], ids=lambda p: p.name)
@pytest.mark.parametrize("solver", SolverName)
def test_the_matrix_is_what_exhaustion_finds(proof: Proof, solver: SolverName) -> None:
    conditions = generate_obligations(proof)
    (model,) = proof.instances
    assert (
        failing(FiniteInstance(conditions, model, solver=solver))
        == Exhaustive(conditions, model).broken()
    )


def test_asking_about_one_of_each_orbit_changes_nothing() -> None:
    for proof in (LOCK, CARELESS):
        conditions = generate_obligations(proof)
        (model,) = proof.instances
        all_choices = FiniteInstance(conditions, model, orbits=False)
        assert failing(all_choices) == failing(FiniteInstance(conditions, model))
        give = next(a for a in conditions.spec.actions if a.name == "give")
        assert len(all_choices.encoded_action(give).choices) == 4
        assert len(FiniteInstance(conditions, model).encoded_action(give).choices) == 2


@pytest.mark.critical
def test_two_phase_commit_with_each_lemma_left_out() -> None:
    """Without one of its lemmas an invariant is inductive in some cells and not in others."""
    (proof,) = TWO_PHASE
    conditions = generate_obligations(proof)
    model = replace(proof.instances[0], sizes={ResourceManager: 1})
    finite = FiniteInstance(conditions, model)
    exhaustive = Exhaustive(conditions, model)
    assert failing(finite) == exhaustive.broken() == set()
    for left_out in conditions.invariants_by_name:
        kept = tuple(p for p in conditions.invariants if p.name != left_out)
        fewer = replace(conditions, invariants=kept)
        assert failing(FiniteInstance(fewer, model)) == Exhaustive(fewer, model).broken()


def test_random_specifications(sample: bool) -> None:
    specs = cells = broken = 0
    for seed in SEEDS[:25] if sample else SEEDS:
        with loaded(from_seed(seed).text) as (drawn,):
            model = replace(drawn, lengths=1, integers=(0, 1), restarts=0)
            proof = Proof(
                name="x", protocol=model.protocol, of=model.protocol, network=model.network
            )
            try:
                conditions = generate_obligations(proof)
            except SpecError:
                continue
            exhaustive = Exhaustive(conditions, model)
            if exhaustive.count() > FEW:
                continue
            finite = FiniteInstance(conditions, model)
            expected = exhaustive.broken()
            assert failing(finite) == expected, f"BALLOTPROOF_SEED={seed}"
            for cell in conditions.obligations:
                if cell.name in expected:
                    assert finite.check_obligation(cell) is ObligationStatus.FAILS
                    replay_cti(
                        finite, shrink_counterexample(finite, cell)
                    )  # which runs it in plain Python
            specs += 1
            cells += len(conditions.obligations)
            broken += len(expected)
    print(f"specifications: {specs}, cells: {cells}, broken: {broken}")
    assert specs >= (2 if sample else 15)
    assert 0.05 * cells <= broken <= 0.7 * cells


def test_every_state_is_one_assignment() -> None:
    """Each state that the types allow is taken by the solver, and read back as it was."""
    conditions = generate_obligations(STACK)
    finite = FiniteInstance(conditions, STACK.instances[0])
    exhaustive = Exhaustive(conditions, STACK.instances[0])
    seen = set()
    for snapshot in exhaustive.states():
        state = finite.codec.encode_state(snapshot)
        values = finite.evaluator.values
        literals = [
            values.equality_literal(finite.before[f.name], values.constant(f.sort, v), f.sort)
            for f, v in zip(finite.spec.fields, state, strict=True)
        ]
        assert finite.solver.solve(*literals) is SatAnswer.SATISFIABLE
        assert finite.free.decode_state(finite.before, finite.solver.is_true) == state
        seen.add(state)
    typed = prod(finite.free.typable.count_values(f.sort) for f in finite.spec.fields)
    assert len(seen) == typed == exhaustive.count() == 7 * 5


def test_paxos_without_its_lemmas() -> None:
    """What is claimed of Paxos is not inductive by itself: promises are forgotten."""
    proof = Proof(name="as shipped", protocol=SingleDecree, of=SingleDecree)
    model = Model(name="x", protocol=SingleDecree, sizes={Acceptor: 3, Ballot: 2, Value: 2})
    finite = FiniteInstance(generate_obligations(proof), model)
    assert failing(finite) == {
        "propose/proposals_safe",
        "promise/promises_truthful",
        "accept/promises_truthful",
    }
    (complete,) = SINGLE_DECREE
    assert failing(FiniteInstance(generate_obligations(complete), model)) == set()


def test_a_core_is_enough() -> None:
    (proof,) = SINGLE_DECREE
    model = replace(proof.instances[0], sizes={Acceptor: 3, Ballot: 2, Value: 2})
    finite = FiniteInstance(generate_obligations(proof), model)
    for cell in finite.conditions.obligations:
        if cell.part is ObligationKind.CONSECUTION:
            assert finite.check_obligation(cell) is ObligationStatus.HOLDS
            core = finite.unsat_core(cell)
            assert finite.check_obligation(cell, core) is ObligationStatus.HOLDS
