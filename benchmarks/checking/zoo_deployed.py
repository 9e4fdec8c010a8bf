"""Put each known bug of Raft into ``raft.deployed``, and show that its model and its proof fail.

``python -m benchmarks.zoo_deployed [--steps] [WORD ...]`` takes the bugs with one of the words in
their names. For each, the model checker finds a counterexample in its model of
``spec/broken/deployed``. That behaviour is run again with the proof's ghost fields, up to the first
step that breaks a lemma. All lemmas hold before that step, so it is a counterexample to induction:
its proof obligation is false, and not merely unknown. The prover then gets that obligation, and
must not prove it. The exit code is 1 if any of this does not happen.
"""

from __future__ import annotations

import sys
import time
from collections.abc import Sequence
from dataclasses import replace

from ballotproof.model_check.answers.counterexample import Behaviour
from ballotproof.model_check.answers.expectation import outcome_of
from ballotproof.model_check.answers.verdict import Violated
from ballotproof.model_check.checking.check import check
from ballotproof.model_check.induction.bounded.finite_instance import adapt_model_to_proof
from ballotproof.model_check.induction.obligations.proof_obligations import (
    VerificationConditions,
    generate_obligations,
)
from ballotproof.model_check.induction.proof_reuse import combine_proof_with_variant
from ballotproof.model_check.induction.solving.prover import ProofStatus, Prover, ProverSettings
from ballotproof.proofs.raft.deployed import PROOFS
from ballotproof.spec.broken.deployed import MODELS, NOT_APPLICABLE
from ballotproof.spec.lang import Model
from ballotproof.spec.lang.execute import Execution
from ballotproof.spec.lang.protocol import Protocol, methods_of

__all__ = ["conditions_with_bug", "first_false_obligation", "main", "prove_obligation"]

LINE = "{:<34} {:<21} {:>5}  {:<50} {:>4}  {:<11} {:>5}"


def conditions_with_bug(variant: type[Protocol]) -> VerificationConditions:
    """Return the obligations of the shipped proof of ``raft.deployed`` for a variant of it.

    Invariants that the variant adds are left out: the bug must break the proof's own lemmas.
    """
    proof = PROOFS[0]
    added = methods_of(variant, "invariant").keys() - methods_of(proof.protocol, "invariant").keys()
    proof = replace(proof, candidates=[*proof.candidates, *sorted(added)])
    protocol = combine_proof_with_variant(proof.protocol, proof.of, variant)
    return generate_obligations(replace(proof, protocol=protocol, of=variant, instances=()))


def first_false_obligation(
    conditions: VerificationConditions, model: Model, behaviour: Behaviour
) -> tuple[str, int] | None:
    """Run a behaviour in plain Python, with the proof's ghosts and network. Return the first
    obligation that it refutes, and the number of that step; None if it refutes none."""
    instance = adapt_model_to_proof(conditions.proof, model)
    if not all(conditions.proof.evaluate_assumptions(instance).values()):
        return None
    execution = Execution(instance)
    (state,) = execution.initial()
    for name in conditions.invariant_order_indices:
        if not execution.holds(name, state):
            return f"init/{name}", 0
    for number, step in enumerate(behaviour.steps, start=1):
        after = execution.take(state, step.action, tuple(step.arguments.values()))
        if after is None:
            return None
        for name in (
            conditions.invariant_order_indices
        ):  # an obligation may assume the earlier ones afterwards
            if not execution.holds(name, after):
                return f"{step.action}/{name}", number
        for p in conditions.steps:
            if not execution.holds(p.name, state, after):
                return f"{step.action}/{p.name}", number
        state = after
    return None


def prove_obligation(conditions: VerificationConditions, name: str) -> ProofStatus:
    """Try one obligation with the strategies that prove nearly all of the shipped proof."""
    (obligation,) = conditions.select_obligations([name])
    return Prover(conditions, ProverSettings(thorough=False)).prove_obligation(obligation).status


def report_bug(model: Model, *, steps: bool) -> bool:
    """Print the line of one bug. Return whether its model and the proof both fail."""
    start_s = time.process_time()
    verdict = check(model)
    if not isinstance(verdict, Violated):
        print(f"{model.name}: NO COUNTEREXAMPLE: {verdict}", flush=True)
        return False
    behaviour = verdict.violations[0].counterexample.behaviour
    assert behaviour is not None
    conditions = conditions_with_bug(model.protocol)
    broken = first_false_obligation(conditions, model, behaviour)
    if broken is None:
        print(f"{model.name}: THE COUNTEREXAMPLE REFUTES NO PROOF OBLIGATION", flush=True)
        return False
    status = prove_obligation(conditions, broken[0])
    said = {ProofStatus.UNKNOWN: "not proved", ProofStatus.UNSUPPORTED: "refused"}
    cpu = f"{time.process_time() - start_s:.1f}"
    found = (model.name, verdict.property, verdict.steps, *broken)
    print(LINE.format(*found, said.get(status, "PROVED"), cpu), flush=True)
    for number, step in enumerate(behaviour.steps if steps else (), start=1):
        print(f"  {number:>3}  {step.call()}")
    differences = outcome_of(verdict, model.expect).differences
    if differences:
        print(f"{model.name}: NOT AS STATED: see `ballotproof check broken.deployed --all`")
    return not (status.holds or differences)


def main(arguments: Sequence[str]) -> int:
    words = [x for x in arguments if x != "--steps"]
    wanted = [m for m in MODELS if not words or any(w in m.name for w in words)]
    if not wanted:
        print(f"no bug has {' or '.join(words)} in its name", file=sys.stderr)
        return 64
    print(LINE.format("bug", "violates", "steps", "false obligation", "step", "prover", "CPU s"))
    caught = sum(report_bug(model, steps="--steps" in arguments) for model in wanted)
    print(f"\n{caught} of {len(wanted)} bugs break the proof and have a counterexample")
    for reason, names in () if words else NOT_APPLICABLE.items():
        print(f"not applicable, because {reason}: {', '.join(names)}")
    return int(caught < len(wanted))


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
