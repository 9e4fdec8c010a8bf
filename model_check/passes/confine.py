"""Insert checks of a model's bounds on lengths and ints into its actions."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from itertools import count

from ...spec.lang.model import Model
from ..ir import nodes as n
from ..ir import sorts as s
from ..ir import walk

__all__ = ["confine"]

TRUE = n.Literal(True, s.BOOL)
MAYBE = s.OptionSort(s.BOOL)


def confine(spec: n.Spec, model: Model) -> n.Spec:
    """Make a step that exceeds ``lengths`` or ``integers`` a run-time error of its action.

    **In** a specification after ``inline_effects``. **Out** each action ends by unwrapping None if
    a field that it wrote is out of bounds. **Keeps** the meaning under this model.
    """
    if model.lengths is None and model.integers is None:
        return spec
    numbers = count()

    def each(domain: n.Expr, sort: s.Sort) -> tuple[n.Generator, n.Var]:
        name = f"bounded!{next(numbers)}"
        return n.Generator(name, sort, domain, None), n.Var(name, sort)

    def kept(e: n.Expr) -> n.Expr:
        match sort := e.sort:
            case s.IntSort() if model.integers is not None:
                low, high = (n.Literal(x, s.INT) for x in model.integers)
                return n.And((n.Le(low, e), n.Le(e, high)))
            case s.SeqSort() | s.SetSort() | s.BagSort():
                g, x = each(e, sort.of)
                parts = [_for_all((g,), kept(x))]
                if isinstance(sort, s.SeqSort) and model.lengths is not None:
                    parts.append(n.Le(n.Size(e), n.Literal(model.lengths, s.INT)))
                return _all(parts)
            case s.MapSort():
                keys = sort.key.items if isinstance(sort.key, s.TupleSort) else (sort.key,)
                gs, xs = zip(*(each(n.All(k, s.SetSort(k)), k) for k in keys), strict=True)
                key = n.Tuple(xs, sort.key) if isinstance(sort.key, s.TupleSort) else xs[0]
                return _for_all(gs, kept(n.Get(e, key, sort.value)))
            case s.OptionSort():
                return _if(n.Not(n.IsNone(e)), kept(n.Unwrap(e, sort.of)))
            case s.TupleSort():
                return _all(kept(n.Item(e, i, of)) for i, of in enumerate(sort.items))
            case s.RecordSort():
                return _all(kept(n.Attr(e, name, of)) for name, of in sort.fields)
            case s.UnionSort():
                return _all(_if(n.IsRecord(e, r), kept(n.As(e, r))) for r in sort.records)
            case _:
                return TRUE

    def confined(a: n.Action) -> n.Action:
        written = walk.fields_written(a.body)
        test = _all(kept(n.Field(f.name, f.sort)) for f in spec.declared if f.name in written)
        if test is TRUE:
            return a
        answer = n.If(test, n.Some(TRUE, MAYBE), n.Literal(None, MAYBE), MAYBE)
        return replace(a, body=(*a.body, n.Let("bounded!", n.Unwrap(answer, s.BOOL), span=a.span)))

    return replace(spec, actions=tuple(map(confined, spec.actions)))


def _all(given: Iterable[n.Expr]) -> n.Expr:
    parts = tuple(x for x in given if x is not TRUE)
    return n.And(parts) if len(parts) > 1 else parts[0] if parts else TRUE


def _if(test: n.Expr, claim: n.Expr) -> n.Expr:
    return claim if claim is TRUE else n.Implies(test, claim)


def _for_all(generators: tuple[n.Generator, ...], claim: n.Expr) -> n.Expr:
    return claim if claim is TRUE else n.Fold(n.Op.ALL, claim, generators, s.BOOL)
