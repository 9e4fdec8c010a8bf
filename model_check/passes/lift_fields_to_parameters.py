"""Lambda lifting: pass the fields that a helper reads to it as parameters."""

from __future__ import annotations

from dataclasses import replace
from functools import cache

from ..ir import nodes as n
from ..ir import walk

__all__ = ["lift_fields_to_parameters"]


def lift_fields_to_parameters(spec: n.Spec) -> n.Spec:
    """Make each helper a function of its arguments alone.

    **In** a specification after :func:`~.inline.inline`, which may have left some helpers. **Out**
    no Field or NextField in a helper: each is an extra parameter. **Keeps** the meaning; spans.
    """
    refinements = tuple(
        replace(r, abstract=lift_fields_to_parameters(r.abstract)) for r in spec.refinements
    )
    spec = replace(spec, refinements=refinements)
    if not spec.functions:
        return spec

    @cache
    def fields_read_by(name: str) -> dict[str, n.Expr]:
        found: dict[str, n.Expr] = {}
        for e in walk.subexpressions(spec.function(name).body):
            if isinstance(e, n.Call):
                found |= fields_read_by(e.function)
            elif isinstance(e, n.Field | n.NextField):
                found[_parameter_name(e)] = e
        return found

    def add_field_arguments(e: n.Expr) -> n.Expr:
        if isinstance(e := walk.map_children(add_field_arguments, e), n.Call):
            return replace(e, args=(*e.args, *fields_read_by(e.function).values()))
        return e

    def add_field_parameters(f: n.Function) -> n.Function:
        more = ((x, e.sort) for x, e in fields_read_by(f.name).items())
        body = tuple(
            walk.map_statement_expressions(_replace_fields_by_parameters, s) for s in f.body
        )
        return replace(f, parameters=(*f.parameters, *more), body=body, reads=())

    result = walk.map_spec_expressions(add_field_arguments, spec)
    return replace(result, functions=tuple(map(add_field_parameters, result.functions)))


def _parameter_name(e: n.Field | n.NextField) -> str:
    return f"{'self' if isinstance(e, n.Field) else 'after'}.{e.name}"


def _replace_fields_by_parameters(e: n.Expr) -> n.Expr:
    if isinstance(e, n.Field | n.NextField):
        return n.Var(_parameter_name(e), e.sort, span=e.span)
    return walk.map_children(_replace_fields_by_parameters, e)
