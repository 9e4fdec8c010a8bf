"""Estimate the bounds of intermediate values before the first program is generated.

By default such values share a few bounds, and each time the search exceeds one, the program is
compiled again. A specification that builds many collections would need dozens of programs, and its
largest collection would determine the capacity of all. So the interpreter runs an instrumented copy
on some states, and each sort gets bounds of its own. Bounds affect only time and memory.
"""

from __future__ import annotations

from collections.abc import Iterable
from contextlib import suppress
from dataclasses import replace
from functools import cache, partial
from typing import Any

from ....spec.lang.errors import SpecError
from ...backends.interpret import Interpreter
from ...explore.system import State
from ...ir import nodes as n
from ...ir import walk
from ...ir.read_write_sets import is_identity_mapping
from ...ir.sorts import (
    BagSort,
    IntSort,
    MapSort,
    OptionSort,
    RecordSort,
    SeqSort,
    SetSort,
    Sort,
    TupleSort,
    UnionSort,
)
from ...support.time_limit import poll_deadline
from ..lower.adaptive_bounds import Bounds, widen_bounds_to_fit

__all__ = ["estimate_intermediate_bounds"]


def has_bounded_intermediates(spec: n.Spec) -> bool:
    """Whether the specification builds an intermediate value that needs bounds."""
    bodies = [a.body for a in spec.actions] + [f.body for f in spec.functions]
    bodies += [p.body for p in spec.properties]
    found = (e for body in bodies for e in walk.subexpressions(body) if isinstance(e, n.Fold))
    built = {e.sort for e in found if e.op in (n.FoldOp.SET, n.FoldOp.SEQ, n.FoldOp.LOOP)}
    built.update(
        f.sort for r in spec.refinements for f in r.abstract.fields if not is_identity_mapping(r)
    )
    return any(map(_has_bounds, built))


def _has_bounds(sort: Sort) -> bool:
    match sort:
        case SetSort() | OptionSort():
            return _has_bounds(sort.of)
        case RecordSort():
            return any(_has_bounds(x) for _, x in sort.fields)
        case UnionSort():
            return any(map(_has_bounds, sort.records))
        case TupleSort():
            return any(map(_has_bounds, sort.items))
        case MapSort():
            return _has_bounds(sort.value)
        case _:
            return isinstance(sort, IntSort | SeqSort | BagSort)


def estimate_intermediate_bounds(
    system: Interpreter, bounds: Bounds, states: Iterable[State]
) -> None:
    """Widen the bounds for the values that actions and properties compute in these states."""
    if not has_bounded_intermediates(system.inlined_spec):
        return
    names: dict[tuple[str, Sort], str] = {}

    def wrap_in_probe(place: str, e: n.Expr, sort: Sort) -> n.Expr:
        return n.Call(
            names.setdefault((place, sort), f"noted.{len(names)}"), (e,), sort, span=e.span
        )

    def instrument(e: n.Expr) -> n.Expr:
        match e := walk.map_children(instrument, e):
            case n.Fold(op=n.FoldOp.LOOP):
                return replace(
                    e,
                    body=wrap_in_probe(
                        bounds.add_bound_for_intermediate_values("local", e.sort), e.body, e.sort
                    ),
                )
            case (
                n.Fold(op=n.FoldOp.SET | n.FoldOp.SEQ | n.FoldOp.MIN | n.FoldOp.MAX)
                | n.SetOf()
                | n.UnionOf()
            ):
                return wrap_in_probe(
                    bounds.add_bound_for_intermediate_values("temporary", e.sort), e, e.sort
                )
            case _:
                return e

    def instrument_refinement(r: n.Refinement) -> n.Refinement:
        fields = (
            (x, wrap_in_probe(f"{r.name}:{x}", e, r.abstract.field(x).sort)) for x, e in r.mapping
        )
        return replace(r, mapping=tuple(fields))

    def widen_for_probe(place: str, sort: Sort, value: Any) -> Any:
        widen_bounds_to_fit(sort, value, place, bounds, system.codec)
        return value

    spec = replace(
        walk.map_spec_expressions(instrument, system.inlined_spec), init=system.inlined_spec.init
    )
    spec = replace(
        spec,
        refinements=tuple(
            instrument_refinement(r) for r in spec.refinements if not is_identity_mapping(r)
        ),
    )
    helpers = tuple(
        n.Function(name, (("x", sort),), (n.Return(n.Var("x", sort)),), sort, (), ())
        for (_, sort), name in names.items()
    )
    twin = Interpreter(replace(spec, functions=(*spec.functions, *helpers)), system.model)
    for (place, sort), name in names.items():
        twin.replace_helper(name, cache(partial(widen_for_probe, place, sort)))
    with suppress(SpecError):  # the search itself will report the error
        for state in states:
            poll_deadline()
            twin.broken_invariants(state)
            for name in twin.refinements:
                twin.abstract_state(name, state)
            for step in twin.successors(state)[:1] if twin.is_within_constraints(state) else ():
                twin.broken_step_invariants(state, step.target)
