"""``ballotproof prove --bounded``: check inductiveness on the finite instances of a proof."""

from __future__ import annotations

import sys
import time
from collections.abc import Sequence
from dataclasses import replace
from functools import partial

import click

from ...spec.lang.classes import dataclass
from ...spec.lang.diagnostics import Diagnostic
from ...spec.lang.errors import SpecError, Unsupported, UsageError
from ...spec.lang.model import Model
from ..answers.paint import paint_for
from ..answers.verdict import ExitCode, Violated, worst
from ..backends.z3.solver import Name, version
from ..check import Mistake, check, versions
from ..engine import Engine
from ..explore.search import Limits
from ..frontend.discover import FoundProof
from ..induction.answer import (
    BoundedAnswer,
    BoundedProofAnswer,
    FailedAnswer,
    InstanceAnswer,
    failed,
    instance,
)
from ..induction.bounded import BoundedProof, Effort, Outcome, bounded_proof
from ..induction.conditions import Conditions, conditions_of
from ..induction.processes import side_by_side
from ..induction.reach import Seen
from .attempts import named_proofs
from .common import complain, describe, note_slow, say_json
from .options import Options

__all__ = ["run_bounded"]

CROSS_CHECKED = 1_000
"""Translation validation takes its sample from this many reachable states."""

CODES = {
    Outcome.INDUCTIVE: ExitCode.HOLDS,
    Outcome.IN_PART: ExitCode.INCONCLUSIVE,
    Outcome.NOT_INDUCTIVE: ExitCode.INCONCLUSIVE,
    Outcome.UNKNOWN: ExitCode.INCONCLUSIVE,
    Outcome.FALSE_LAW: ExitCode.ASSUMPTION,
    Outcome.VACUOUS: ExitCode.VACUOUS,
    Outcome.REFUTED: ExitCode.SAFETY,
    Outcome.MISTAKEN: ExitCode.SPEC,
}


@dataclass(frozen=True, slots=True)
class _Looked:
    """The result for one instance: its report or error message, and the same for ``--json``."""

    proof: str
    code: ExitCode
    text: str
    answer: InstanceAnswer | FailedAnswer


def run_bounded(options: Options) -> int:
    """``ballotproof prove --bounded``."""
    proofs: list[tuple[FoundProof, Conditions]] = []
    errors: list[FailedAnswer] = []
    for found in named_proofs(options.targets, slow=options.every_model):
        try:
            proofs.append((found, _taken_apart(found, options)))
        except (SpecError, Unsupported) as error:
            errors.append(failed(found, error, complain(error)))
    tasks = [
        partial(_look, found, conditions, model, options)
        for found, conditions in proofs
        for model in _instances(found, options)
    ]
    looked: list[_Looked] = []
    for one in side_by_side(tasks, options.jobs):
        looked.append(one)
        if isinstance(one.answer, FailedAnswer):
            errors.append(one.answer)
        if not options.json:
            click.echo(one.text, err=isinstance(one.answer, FailedAnswer))
    code = worst([*(ExitCode(e.exit_code) for e in errors), *(one.code for one in looked)])
    if options.json:
        answers = [_answer(found, conditions, looked) for found, conditions in proofs]
        tools = {**versions(), options.solver: version(Name(options.solver))}
        say_json(BoundedAnswer(exit_code=int(code), proofs=answers, errors=errors, versions=tools))
    elif options.targets:
        note_slow(sum(len(found.proof.instances) for found, _ in proofs) - len(tasks), "instance")
    return int(code)


def _taken_apart(found: FoundProof, options: Options) -> Conditions:
    """Generate the proof obligations. **Errors** UsageError for an unknown obligation or candidate;
    SpecError."""
    proof = found.proof
    if options.candidates:
        proof = replace(proof, candidates=(*proof.candidates, *options.candidates))
    try:
        conditions = conditions_of(proof)
    except SpecError as error:
        if options.candidates and error.code == Diagnostic.PROOF_CANDIDATE.code:
            raise UsageError(f"--candidate: {error.message}; {error.advice}") from error
        raise
    conditions.selected(options.cells)
    return conditions


def _instances(found: FoundProof, options: Options) -> Sequence[Model]:
    """Select the instances to check. **Errors** UsageError if the proof has none."""
    every = found.proof.instances
    if not every:
        raise UsageError(
            f"the proof {found.identity} names no instances to look at; "
            "add `instances=[Model(...)]` to it"
        )
    return [m for m in every if options.every_model or not m.slow] or every


def _look(found: FoundProof, conditions: Conditions, model: Model, options: Options) -> _Looked:
    """Check one instance. **Errors** InternalError if engines disagree."""
    start_s = time.process_time()
    try:
        made = bounded_proof(
            conditions,
            model,
            solver=Name(options.solver),
            resources=options.resources,
            cells=tuple(conditions.selected(options.cells)) if options.cells else None,
            ctis=options.ctis,
            effort=_effort(options),
        )
        if made.outcome is Outcome.INDUCTIVE:
            _cross_check(conditions, made)
    except (SpecError, Unsupported) as error:
        said, code = describe(error)
        return _Looked(found.identity, code, said, failed(found, error, code, model))
    code = CODES[made.outcome]
    seconds = time.process_time() - start_s
    head = f"{found.identity}: {model.name} ({found.proof.protocol.__name__})"
    paint = paint_for(sys.stdout)
    text = "\n".join([paint("action", head), *made.text(paint), ""])
    if options.quiet:
        text = f"{made.outcome.value:<33} {head}: {made.matrix.summary()}{made.proviso}"
    return _Looked(found.identity, code, text, instance(found, made, code, seconds))


def _cross_check(conditions: Conditions, made: BoundedProof) -> None:
    """Validate the translation on the first reachable states of an instance. Induction starts from
    states within the limits on sequences, ints and bags; this search goes beyond them, and a
    violation or an error that it finds is the verdict.

    **Errors** InternalError when the translation disagrees with plain Python.
    """
    names = [p.name for p in (*conditions.invariants, *conditions.steps)]
    unbounded = replace(made.model, properties=names, lengths=None, integers=None, fairness=())
    try:
        verdict = check(unbounded, engine=Engine.INTERPRET, limits=Limits(states=CROSS_CHECKED))
    except Mistake as mistake:
        made.seen = Seen(0, 0, False, None, {}, mistake)
        return
    made.cross_checked = verdict.evidence.cross_checked
    if isinstance(verdict, Violated):
        found = verdict.violations[0].counterexample
        made.seen = Seen(verdict.evidence.states, max(found.steps - 1, 0), False, found, {})


def _answer(found: FoundProof, conditions: Conditions, looked: list[_Looked]) -> BoundedProofAnswer:
    own = [one for one in looked if one.proof == found.identity]
    return BoundedProofAnswer(
        module=found.module,
        proof=found.proof.name,
        protocol=found.proof.of.__name__,
        goals=list(conditions.goals),
        exit_code=int(worst(one.code for one in own)),
        instances=[one.answer for one in own if isinstance(one.answer, InstanceAnswer)],
    )


def _effort(options: Options) -> Effort:
    """The limits of the search for the states of counterexamples to induction."""
    made = Effort(solver=Name(options.solver), steps=options.steps)
    if options.max_states is not None:
        made = replace(made, states=min(made.states, options.max_states), more=options.max_states)
    return made if options.resources is None else replace(made, resources=options.resources)
