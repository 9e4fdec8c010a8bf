"""Show validity from the text alone: code that cannot make a command applies only submitted ones.

The elements of a sort have no literals and no arithmetic. So an operation of the IR yields one only
by taking it from an operand, and it suffices to inspect the expressions without operands. If each
of these reads a variable, holds no element, or is only compared, then by induction on the steps,
every element in the state has come from a request. That holds for every size.

**Source** P. Wolper, "Expressing Interesting Properties of Programs in Propositional Temporal
Logic" (1986), which calls such programs data-independent.
"""

from __future__ import annotations

from collections.abc import Sequence
from functools import cache
from typing import assert_never

from ...spec.lang.nodes.description import is_in_cluster_model
from ..ir import nodes as n
from ..ir import sorts as ir
from ..ir import walk

__all__ = ["takes_only_from_requests"]


def takes_only_from_requests(spec: n.Spec, sort_name: str) -> bool:
    """Return whether the steps of a cluster get the elements of a sort from requests alone."""

    @cache
    def holds_element(sort: ir.Sort) -> bool:
        is_it = isinstance(sort, ir.ElementSort) and sort.name == sort_name
        return is_it or any(map(holds_element, _list_parts(sort)))

    def may_make_element(e: n.Expr) -> bool:
        if isinstance(e.sort, ir.MapSort) and holds_element(e.sort.key):
            return True  # a total map has every key
        if not holds_element(e.sort) or walk.children(e):
            return False
        is_none = isinstance(e, n.Literal) and e.value is None
        return not (is_none or isinstance(e, n.Var | n.Field | n.Call | n.Seq | n.SetOf))

    steps = (spec.init, *spec.actions)
    if any(holds_element(x.sort) and not x.drawn for step in steps for x in step.parameters):
        return False
    bodies, called = [x.body for x in steps], set[str]()
    for body in bodies:  # the list grows during iteration
        statements = [x for x in walk.statements_in(body) if not _draws_request(x)]
        expressions = [e for x in statements for e in walk.direct_expressions(x)]
        for e in expressions:  # also grows; a comparison passes on no element
            expressions += () if isinstance(e, n.Eq) else walk.children(e)
        if any(map(may_make_element, expressions)):
            return False
        for x in (*statements, *expressions):
            if isinstance(x, n.Call | n.EffectCall) and x.function not in called:
                called.add(x.function)
                bodies.append(spec.function(x.function).body)
    return True


def _draws_request(s: n.Stmt) -> bool:
    return isinstance(s, n.Choose) and s.name == "request" and is_in_cluster_model(s.span)


def _list_parts(sort: ir.Sort) -> Sequence[ir.Sort]:
    match sort:
        case ir.BoolSort() | ir.IntSort() | ir.ElementSort() | ir.EnumSort():
            return ()
        case ir.SubsetSort() | ir.OptionSort() | ir.SeqSort() | ir.SetSort() | ir.BagSort():
            return (sort.of,)
        case ir.RecordSort():
            return [x for _, x in sort.fields]
        case ir.UnionSort():
            return sort.records
        case ir.TupleSort():
            return sort.items
        case ir.MapSort():
            return sort.key, sort.value
        case _:
            assert_never(sort)
