"""Find the conditions on the code that a proof relies on, and does not establish.

A verdict may assume something about the environment, such as a range of constants. But if it would
have to assume something about the code, that may be false, and the proof is open.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from typing import NamedTuple

from ...spec.lang.errors import Span
from ..frontend.analysis.shared_mutation import suggest_copy
from ..frontend.read import find_cross_step_aliases, refinement_targets
from ..ir import nodes as n
from ..ir import sorts as s
from ..ir import walk
from .obligations.proof_obligations import VerificationConditions, model_without_sort_sizes

__all__ = ["CodeCondition", "list_code_conditions", "list_specs"]

BOUNDS = (n.PropertyKind.CONSTRAINT, n.PropertyKind.REACHABLE, n.PropertyKind.TERMINAL)
"""The properties that only a search reads."""

Sources = dict[str, list[n.Expr]]
"""For each local, the expressions from which it gets its values."""


class CodeCondition(NamedTuple):
    """Why the formulas may differ from Python at ``place``, and how to rule that out."""

    problem: str
    place: Span
    advice: str


def list_specs(conditions: VerificationConditions) -> tuple[n.Spec, ...]:
    """Return the specifications of a proof: with ghost fields, without, and those it refines."""
    own = conditions.spec, conditions.original or conditions.spec
    return (*own, *(r.abstract for r in conditions.refinements))


def list_code_conditions(conditions: VerificationConditions) -> Iterator[CodeCondition]:
    """Yield each object that two fields may share, and each `/` that Python may round."""
    proof, refined = conditions.proof, refinement_targets(conditions.proof.protocol)
    abstract = [refined[r.name] for r in conditions.refinements]
    for x in find_cross_step_aliases(model_without_sort_sizes(proof, proof.of), abstract):
        problem = f"line {x.stored.line} may share a {x.shown} that line {x.changed.line} changes"
        yield CodeCondition(problem, x.stored, f"copy it here, as in `{suggest_copy(x.shown)}`")
    for at in dict.fromkeys(y for x in list_specs(conditions) for y in _list_stored_operands(x)):
        problem = f"`/` in line {at.line} may round a large number of the state"
        yield CodeCondition(problem, at, "compare products instead, as in `2 * a > b`, or use `//`")


def _list_stored_operands(spec: n.Spec) -> Iterator[Span]:
    """Yield the operands of ``/`` that the sizes and constants of an instance may not bound."""
    methods: tuple[n.Action | n.Property, ...] = (spec.init, *spec.actions, *spec.properties)
    seen: set[Span] = set()
    for method in methods if spec.float_operands else ():
        sources, is_proved = _find_sources(method.body), getattr(method, "kind", None) not in BOUNDS
        for e in (x for x in walk.subexpressions(method.body) if x.span in spec.float_operands):
            seen.add(e.span)
            if is_proved and _may_read_number(e, sources, frozenset()):
                yield e.span
    yield from (x for x in spec.float_operands if x not in seen)  # inlining has replaced it


def _find_sources(body: tuple[n.Stmt, ...]) -> Sources:
    sources: Sources = defaultdict(list)
    for x in walk.statements_in(body):
        if isinstance(x, n.Let | n.Loop | n.Choose):
            sources[x.name].append(x.value if isinstance(x, n.Let) else x.domain)
    for e in walk.subexpressions(body):
        if isinstance(e, n.LetIn):
            sources[e.name].append(e.value)
        for g in e.generators if isinstance(e, n.Fold) else ():
            sources[g.name].append(g.domain)
    return sources


def _may_read_number(e: n.Expr, sources: Sources, open_names: frozenset[str]) -> bool:
    """Return whether an integer of the state may flow into a value. A local that depends on itself
    counts as one, since the state may decide how often it grows."""
    if not _has_integers(e.sort) or (isinstance(e, n.Size) and not isinstance(e.of, n.Range)):
        return False
    if isinstance(e, n.Var):
        names, own = open_names | {e.name}, sources.get(e.name)
        return (
            e.name in open_names or not own or any(_may_read_number(x, sources, names) for x in own)
        )
    is_state = isinstance(e, n.Field | n.NextField | n.Call)
    return is_state or any(_may_read_number(x, sources, open_names) for x in walk.children(e))


def _has_integers(sort: s.Sort) -> bool:
    match sort:
        case s.BoolSort() | s.ElementSort() | s.EnumSort() | s.SubsetSort():
            return False
        case s.OptionSort() | s.SeqSort() | s.SetSort():
            return _has_integers(sort.of)
        case _:
            return True
