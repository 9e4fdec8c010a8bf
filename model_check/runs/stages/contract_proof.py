"""The stage of ``prove`` that adds order and validity to a finished proof, or refutes them."""

from __future__ import annotations

from contextlib import suppress
from dataclasses import replace
from typing import Any

from ....spec.lang.contract.binding import contract_of
from ....spec.lang.contract.monitoring import INVARIANTS, find_doubt, monitored
from ....spec.lang.errors import SpecError
from ....spec.lang.proof import Proof
from ....spec.lang.protocol import methods_of
from ...answers.stages import Detail
from ...answers.verdict import ExitCode
from ...checking.clause_plan import describe_comparison, plan_clauses
from ...explore.system import Gap
from ...induction.obligations.proof_obligations import model_without_sort_sizes
from ...induction.solving.prover import ProverSettings
from ...induction.vacuity_witnesses import InvariantViolation
from ..inventory.ledger import key_of_clause
from ..plans.stage import PROOF_GRACE_S, NotApplicable, Outcome, Passed, Refuted, Turn
from ..proving.clause_proofs import prove_clause
from ..proving.proof_answer import Proving
from ..proving.prove import ProofResult
from ..proving.refutation import refute_written_proof


def run(subject: Proving, turn: Turn) -> Outcome:
    answer, options = subject.answer, subject.run.options
    if answer is None or answer.code is not ExitCode.HOLDS:
        return NotApplicable("the protocol is not proved")
    proof = answer.result.conditions.proof
    if (contract := contract_of(proof.of)) is None:
        return NotApplicable("the protocol declares no contract")
    if options.selected_properties:
        return NotApplicable("--property is given")
    plan = plan_clauses(model_without_sort_sizes(proof, proof.of))
    proved, settings = plan.evident, subject.run.settings
    with subject.run.progress.during("proving the contract"), turn.deadline.enforce(PROOF_GRACE_S):
        for clause in (x for x in INVARIANTS if x in (*plan.monitored, *plan.left_out)):
            if _is_proved(answer.result, clause, settings):
                proved = tuple(x for x in INVARIANTS if x in (*proved, clause))
        result = replace(answer.result, proved_clauses=proved)
        subject.answer = replace(answer, result=result)
        broken = _refute(proof, tuple(x for x in plan.monitored if x not in proved), turn)
    if broken is None:
        turn.tick(key_of_clause(answer.found.proof, x, contract) for x in proved)
        _explain(proof.of, [x for x in (*plan.monitored, *plan.left_out) if x not in proved], turn)
        if contract.promises("progress"):
            turn.covered.append(Detail("left to `check`: progress (contract)", is_of_liveness=True))
        return Passed()
    result = replace(result, results={}, witnesses=replace(result.witnesses, broken=broken))
    subject.answer = replace(answer, result=result, code=ExitCode.SAFETY, inference=None)
    return Refuted(ExitCode.SAFETY, subject.answer)


def _is_proved(result: ProofResult, clause: str, settings: ProverSettings) -> bool:
    """A local proof has tried each clause beside its goals."""
    if result.is_local:
        return clause in result.proved_clauses
    return prove_clause(result, clause, settings)


def _explain(cluster: type, unproved: list[str], turn: Turn) -> None:
    """Say what was compared, and why a clause is not proved if the declaration may be the cause."""
    turn.covered += describe_comparison(cluster)
    for clause in unproved:
        if doubt := find_doubt(cluster, clause):
            message = f"{clause} was not proved: {doubt.reason}"
            entry = f"{cluster.__name__}.{clause}"
            turn.warnings.append(Gap(message, advice=doubt.advice, entry=entry))


def _refute(proof: Proof, clauses: tuple[str, ...], turn: Turn) -> InvariantViolation | None:
    """Look for a run that breaks a clause, unless the proof assumes more than the code."""
    cluster: Any = proof.of
    if clauses and methods_of(cluster, "assumption") == methods_of(proof.protocol, "assumption"):
        with suppress(SpecError):  # the monitors do not fit, and the verdict names their clauses
            watched = monitored(cluster, clauses)
            goals = [INVARIANTS[x] for x in clauses]
            stated = replace(proof, protocol=watched, of=watched)
            return refute_written_proof(stated, goals, 1, turn.deadline)
    return None
