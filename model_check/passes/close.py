"""Lambda lifting: pass the fields that a helper reads to it as parameters."""

from __future__ import annotations

from dataclasses import replace
from functools import cache

from ..ir import nodes as n
from ..ir import walk

__all__ = ["close"]


def close(spec: n.Spec) -> n.Spec:
    """Make each helper a function of its arguments alone.

    **In** a specification after :func:`~.inline.inline`, which may have left some helpers. **Out**
    no Field or After in a helper: each is an extra parameter. **Keeps** the meaning; spans.
    """
    refinements = tuple(replace(r, abstract=close(r.abstract)) for r in spec.refinements)
    spec = replace(spec, refinements=refinements)
    if not spec.functions:
        return spec

    @cache
    def reads(name: str) -> dict[str, n.Expr]:
        found: dict[str, n.Expr] = {}
        for e in walk.everything_in(spec.function(name).body):
            if isinstance(e, n.Call):
                found |= reads(e.function)
            elif isinstance(e, n.Field | n.After):
                found[_parameter(e)] = e
        return found

    def passing(e: n.Expr) -> n.Expr:
        if isinstance(e := walk.map_children(passing, e), n.Call):
            return replace(e, args=(*e.args, *reads(e.function).values()))
        return e

    def closed(f: n.Function) -> n.Function:
        more = ((x, e.sort) for x, e in reads(f.name).items())
        body = tuple(walk.map_statement(_given, s) for s in f.body)
        return replace(f, parameters=(*f.parameters, *more), body=body, reads=())

    made = walk.map_spec(passing, spec)
    return replace(made, functions=tuple(map(closed, made.functions)))


def _parameter(e: n.Field | n.After) -> str:
    return f"{'self' if isinstance(e, n.Field) else 'after'}.{e.name}"


def _given(e: n.Expr) -> n.Expr:
    if isinstance(e, n.Field | n.After):
        return n.Var(_parameter(e), e.sort, span=e.span)
    return walk.map_children(_given, e)
