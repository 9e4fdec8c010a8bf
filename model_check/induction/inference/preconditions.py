"""Take predicates from the comparisons in guards and properties, and their weakest preconditions.

Only those with arithmetic or slices, or between two nodes, are new: :mod:`.comparisons` has the
plain ones.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator
from dataclasses import replace

from ...ir import nodes as n
from ...ir import walk
from .expansion import expanded_expressions
from .generalisation import GeneralisedProtocol
from .ir_to_terms import to_predicate
from .predicates import Predicate, Stage
from .terms import Term
from .whole_values import lexicographic_operands

__all__ = ["precondition_predicates"]

MAX_PREDICATES, MAX_ARITY = 16, 2


def precondition_predicates(
    protocol: GeneralisedProtocol, lemmas: Collection[str]
) -> list[Predicate]:
    """Return the smallest such predicates, and all comparisons in the author's ``lemmas``."""
    spec = protocol.source
    bodies = [*(a.body for a in spec.actions), *(p.body for p in spec.properties)]
    roots = [x for body in bodies for x in expanded_expressions(body)]
    atoms = dict.fromkeys(e for _, root in roots for e in _comparisons(root))
    writes = dict.fromkeys((x.field, e) for x, e in roots if isinstance(x, n.Assign))
    stated = (x for p in spec.properties if p.name in lemmas for x in expanded_expressions(p.body))
    authors = {e for _, root in stated for e in _comparisons(root)}
    early: dict[Term, Predicate] = {}
    late: dict[Term, Predicate] = {}
    for atom in atoms:
        read = walk.fields_read(atom)
        for e in (atom, *(_before(atom, field, value) for field, value in writes if field in read)):
            if (p := _to_predicate(e, protocol)) is None:
                continue
            if e is atom and (atom in authors or _is_between_nodes(p)):
                early[p.formula] = replace(p, cost=3, stage=Stage.DERIVED)
            elif set(map(type, walk.subexpressions(e))) & {n.Add, n.Sub, n.Mod, n.Slice}:
                late[p.formula] = replace(p, cost=5, stage=Stage.ALL)
    return [*early.values(), *sorted(late.values(), key=lambda p: p.formula.size)[:MAX_PREDICATES]]


def _comparisons(e: n.Expr) -> Iterator[n.Expr]:
    is_whole = lexicographic_operands(e) is not None
    if is_whole or isinstance(e, n.Lt | n.Le | n.Eq):
        yield e
    for part in () if is_whole else walk.children(e):
        yield from _comparisons(part)


def _is_between_nodes(p: Predicate) -> bool:
    """Return whether a predicate orders a place of one node and a place of another."""
    sides = p.formula.parts if p.formula.label in ("<", "<=") else ()
    owners = [x.labels("argument") for x in sides if x.root.kind == "field"]
    return owners == [["0"], ["1"]]


def _before(e: n.Expr, field: str, value: n.Expr) -> n.Expr:
    """Substitute an assignment, for the case that it writes the entry which is read."""
    if isinstance(e, n.MapGet) and isinstance(value, n.MapPut):
        if isinstance(of := walk.children(e)[0], n.Field) and of.name == field:
            return walk.children(value)[-1]
    if isinstance(e, n.Field) and e.name == field:
        return value
    return walk.map_children(lambda x: _before(x, field, value), e)


def _to_predicate(e: n.Expr, protocol: GeneralisedProtocol) -> Predicate | None:
    kinds, fields = set(map(type, walk.subexpressions(e))), sorted(walk.fields_read(e))
    if not fields or kinds & {n.Fold, n.WholeSort}:
        return None
    p = to_predicate(e, f"{'_'.join(fields[:2])}_fit", protocol.wholes, keep_reads=True)
    return p if p is not None and len(p.sorts) <= MAX_ARITY else None
