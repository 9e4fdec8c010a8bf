"""Insert checks of a model's bounds on lengths and ints into its actions."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from itertools import count

from ...spec.lang.model import Model
from ..ir import nodes as n
from ..ir import sorts as s
from ..ir import walk

__all__ = ["insert_bounds_checks"]

TRUE = n.Literal(True, s.BOOL)
MAYBE = s.OptionSort(s.BOOL)


def insert_bounds_checks(spec: n.Spec, model: Model) -> n.Spec:
    """Make a step that exceeds ``lengths`` or ``integers`` a run-time error of its action.

    **In** a specification after ``inline_effects``. **Out** each action ends by unwrapping None if
    a field that it wrote is out of bounds. **Keeps** the meaning under this model.
    """
    if model.lengths is None and model.integers is None:
        return spec
    numbers = count()

    def fresh_generator(domain: n.Expr, sort: s.Sort) -> tuple[n.Generator, n.Var]:
        name = f"bounded!{next(numbers)}"
        return n.Generator(name, sort, domain, None), n.Var(name, sort)

    def within_bounds(e: n.Expr) -> n.Expr:
        match sort := e.sort:
            case s.IntSort() if model.integers is not None:
                low, high = (n.Literal(x, s.INT) for x in model.integers)
                return n.And((n.Le(low, e), n.Le(e, high)))
            case s.SeqSort() | s.SetSort() | s.BagSort():
                g, x = fresh_generator(e, sort.of)
                parts = [_for_all((g,), within_bounds(x))]
                if isinstance(sort, s.SeqSort) and model.lengths is not None:
                    parts.append(n.Le(n.Size(e), n.Literal(model.lengths, s.INT)))
                return _conjunction(parts)
            case s.MapSort():
                keys = sort.key.items if isinstance(sort.key, s.TupleSort) else (sort.key,)
                gs, xs = zip(
                    *(fresh_generator(n.WholeSort(k, s.SetSort(k)), k) for k in keys), strict=True
                )
                key = n.Tuple(xs, sort.key) if isinstance(sort.key, s.TupleSort) else xs[0]
                return _for_all(gs, within_bounds(n.MapGet(e, key, sort.value)))
            case s.OptionSort():
                return _implication(n.Not(n.IsNone(e)), within_bounds(n.Unwrap(e, sort.of)))
            case s.TupleSort():
                return _conjunction(
                    within_bounds(n.TupleItem(e, i, of)) for i, of in enumerate(sort.items)
                )
            case s.RecordSort():
                return _conjunction(within_bounds(n.Attr(e, name, of)) for name, of in sort.fields)
            case s.UnionSort():
                return _conjunction(
                    _implication(n.IsRecord(e, r), within_bounds(n.Cast(e, r)))
                    for r in sort.records
                )
            case _:
                return TRUE

    def append_check(a: n.Action) -> n.Action:
        written = walk.fields_written(a.body)
        test = _conjunction(
            within_bounds(n.Field(f.name, f.sort))
            for f in spec.declared_fields
            if f.name in written
        )
        if test is TRUE:
            return a
        answer = n.If(test, n.Some(TRUE, MAYBE), n.Literal(None, MAYBE), MAYBE)
        return replace(a, body=(*a.body, n.Let("bounded!", n.Unwrap(answer, s.BOOL), span=a.span)))

    return replace(spec, actions=tuple(map(append_check, spec.actions)))


def _conjunction(given: Iterable[n.Expr]) -> n.Expr:
    parts = tuple(x for x in given if x is not TRUE)
    return n.And(parts) if len(parts) > 1 else parts[0] if parts else TRUE


def _implication(test: n.Expr, claim: n.Expr) -> n.Expr:
    return claim if claim is TRUE else n.Implies(test, claim)


def _for_all(generators: tuple[n.Generator, ...], claim: n.Expr) -> n.Expr:
    return claim if claim is TRUE else n.Fold(n.FoldOp.ALL, claim, generators, s.BOOL)
