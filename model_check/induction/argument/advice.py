"""Say why a goal is undecided, and what its author can do that the file does not do already."""

from __future__ import annotations

import ast
import json
from collections.abc import Sequence

from ....spec.lang.source import method_ast
from ...backends.fol import terms as t
from ...backends.fol.sums import COUNT
from ..obligations.proof_obligations import ObligationKind, ProofObligation, VerificationConditions
from ..solving.handler_answers import Advice, Obstacle
from ..solving.queries import QueryEncoder
from .counterexamples import Failure
from .division import needs_witness

__all__ = ["advise", "advise_on_gap"]

REASONS = {
    Obstacle.LITTLE_EFFORT: "it has had only a short try",
    Obstacle.NO_PROOF: "the solver has run out of consequences of the lemmas, but no small state "
    "is a counterexample",
    Obstacle.SPURIOUS: "the solver's small counterexamples are none in plain Python",
    Obstacle.NO_STATE: "no small instance has a state in which the lemmas hold and this case "
    "arises, so the goal could not be tested",
    Obstacle.TOO_LARGE: "the goal is too large: the solver has reached its limit, even in small "
    "instances",
    Obstacle.HARD: "it holds in small instances, but the solver has reached its limit before it "
    "found a proof",
}
GAPS = {
    Obstacle.LOOP: (
        "the prover knows a loop only by its invariants, which allow the following, although plain "
        "Python does something else",
        "say in a `@loop_invariant` what the loop keeps true, so that it excludes that",
    ),
    Obstacle.TRANSLATION: (
        "plain Python raises no error in the following state, but the prover's formulas have no "
        "value there, as for a tie: sets and dicts have no order in them",
        "exclude that state with a `@lemma`, or make the choice unique, as `min` or `max` does",
    ),
}
"""The reason and the remedy for a model that refutes the formulas, and not the code."""
MORE_RESOURCES = 50_000_000
AS_FACT = (
    "let the protocol test what the argument needs, such as a count of nodes, or state that fact "
    "about the constants as an `@assumption`"
)
AS_THRESHOLD = (
    "only compare the count with a threshold, as in `2 * len(acks) > len(Id)`; to take a part of a "
    "sorted list, give it an item for every node, as in `sorted(acks.get(n, 0) for n in Id)`"
)


def advise(encoder: QueryEncoder, cell: ProofObligation, failure: Failure) -> Advice:
    """Return the reason for an undecided subgoal, with the first remedy that is still untried."""
    conditions, obstacle = encoder.conditions, failure.obstacle
    if what := _find_approximation(encoder, failure):
        return Advice(
            Obstacle.ARITHMETIC,
            f"it depends on {what}, of which the prover knows only bounds",
            AS_THRESHOLD if what == COUNT else AS_FACT,
        )
    reason = REASONS[obstacle]
    is_implication = cell.part is ObligationKind.IMPLIED
    only = f"--obligation {cell.property_name if is_implication else _quote(cell.name)}"
    if obstacle is Obstacle.LITTLE_EFFORT:
        return Advice(obstacle, reason, "give it the full effort", options=only)
    name = "defined" if cell.part is ObligationKind.DEFINED else cell.property_name
    cited, why = conditions.list_premises(name), conditions.justifications.get(name)
    otherwise = ""
    if is_implication and not (why and why.induction):
        otherwise = (
            "if the argument goes from each ballot or round to an earlier one, state it as a lemma "
            "with `induction=`; otherwise "
        )
    if obstacle in (Obstacle.NO_PROOF, Obstacle.SPURIOUS):
        remedy = f"add the lemma that your argument for {name} uses and the file does not state"
        return Advice(obstacle, reason, otherwise + remedy)
    if needed := [x for x in failure.needed or () if x != name and x not in cited]:
        remedy = "cite exactly the lemmas that your argument uses; small instances need these"
        every = [x for x in conditions.invariant_order_indices if x in (*cited, *needed)]
        return Advice(
            obstacle, reason, otherwise + remedy, _format_citations(conditions, name, every)
        )
    remedies = []
    if obstacle is Obstacle.NO_STATE:
        remedies.append("add a `Model` with the least sizes and constants at which it arises")
    if not cited:
        remedies.append(f"cite what your argument uses, in `{_format_citations(conditions, name)}`")
    if why is not None and not why.witness and needs_witness(failure.subgoal.conclusion):
        remedies.append("name the `witness=` of its `any`")
    if why is not None and not why.cases:
        remedies.append("divide it with `cases=`")
    remedies.append("derive the hard part in a lemma of its own, with `follows_from`")
    remedy = f"{otherwise}{', or '.join(remedies)}; more effort seldom helps"
    return Advice(obstacle, reason, remedy, options=f"{only} --resources {MORE_RESOURCES}")


def advise_on_gap(gap: Obstacle, allowed: tuple[str, ...]) -> Advice:
    return Advice(gap, *GAPS[gap], allowed=allowed)


def _find_approximation(encoder: QueryEncoder, failure: Failure) -> str | None:
    """Name a function of the subgoal that is known only by bounds. Those of a median are usually
    all that a proof needs."""
    known, medians = encoder.signature.approximated, encoder.evaluator.extremum_encoder.meanings
    symbols = t.function_symbols_in(failure.subgoal.formula)
    is_doubted = failure.obstacle is Obstacle.SPURIOUS
    return next(
        (known[f] for f in symbols if f in known and (is_doubted or f not in medians)), None
    )


def _quote(word: str) -> str:
    return f'"{word}"' if " " in word else word


def _format_citations(
    conditions: VerificationConditions, name: str, cited: Sequence[str] = ()
) -> str:
    """Return the line that cites these lemmas: the lemma's decorator with its other arguments, if
    it is in the file of the proof's class."""
    listed = json.dumps(cited) if cited else "[...]"
    why, protocol = conditions.justifications.get(name), conditions.proof.protocol
    if why is None or name in conditions.citations or name not in vars(protocol):
        return f"citations_for_{name} = Citations({name}={listed})"
    calls = (x for x in method_ast(vars(protocol)[name]).decorator_list if isinstance(x, ast.Call))
    kept = (k for x in calls for k in x.keywords if k.arg not in ("uses", "follows_from"))
    first = f"{'follows_from' if why.is_derived else 'uses'}={listed}"
    return f"@lemma({', '.join((first, *map(ast.unparse, kept)))})"
