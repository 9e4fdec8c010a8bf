"""Translate a lemma together with the ``cases`` and the ``witness`` of its decorator.

``all(P for m in ...)`` is read as ``all(implies(HINTS[CASE, ..., W], P) for m in ...)``, where
``HINTS`` is an unknown set. ``W`` is ``P`` in which each ``any`` that binds a variable of the
witness takes only that value; without a witness it is False.
"""

from __future__ import annotations

import ast
from collections.abc import Callable, Iterator
from copy import deepcopy
from typing import Any

from ..ir import nodes as n
from ..ir import sorts as ir
from .context import MethodContext, ProtocolContext
from .dispatch import register_expression, translate_condition
from .induction_keys import (
    find_lambda,
    find_outer_all,
    lemma_error,
    list_variables,
    translate_with_claim,
)
from .scope import Scope

__all__ = ["translate_lemma_with_hints"]

HINTS = "hints of a lemma"
CASES = "cases=lambda m: [m.ballot == 0, m.ballot > 0]"
WITNESS = 'witness=lambda m: {"b": m.ballot}'


class _ClaimWithHints(ast.expr):
    """An expression that the source does not have: ``implies(HINTS[hints], claim)``."""

    _fields = ("hints", "claim")
    hints: list[ast.expr]
    claim: ast.expr

    def __init__(self, hints: list[ast.expr], claim: ast.expr) -> None:
        self.hints, self.claim = hints, claim


def translate_lemma_with_hints(d: ProtocolContext, method: Callable[..., Any]) -> n.Function:
    """Return the lemma with its hints, as a helper. **Errors** SpecError."""
    m, why = MethodContext(d, method, pure="invariant", result=ir.BOOL), vars(method)["__lemma__"]
    call, each = find_outer_all(m, "has `cases` or a `witness`")
    hints = _read_cases(m, find_lambda(m, each, "cases", CASES)) if why.cases else []
    if why.witness:
        hints.append(_fill_in(m, each.elt, find_lambda(m, each, "witness", WITNESS)))
    else:
        hints.append(ast.copy_location(ast.Constant(False), each.elt))
    return translate_with_claim(m, method, call, each, _ClaimWithHints(hints, each.elt))


def _read_cases(m: MethodContext, body: ast.expr) -> list[ast.expr]:
    if not isinstance(body, ast.List | ast.Tuple):
        raise lemma_error(m, body, "has `cases` that are no list of conditions", f"write `{CASES}`")
    return [*body.elts]


def _fill_in(m: MethodContext, claim: ast.expr, witness: ast.expr) -> ast.expr:
    """Return a claim in which each variable of the witness must equal its value."""
    if not isinstance(witness, ast.Dict) or not witness.keys:
        raise lemma_error(m, witness, "has a `witness` that is no dict", f"write `{WITNESS}`")
    claim = deepcopy(claim)
    loops = [*_list_loops_of_any(claim)]
    for key, value in zip(witness.keys, witness.values, strict=True):
        name = key.value if isinstance(key, ast.Constant) else None
        if not (own := [x for x in loops if name in list_variables([x])]):
            fix = "write the `any` in the lemma itself, and not in a helper"
            if known := ", ".join(f'"{x}"' for x in dict.fromkeys(list_variables(loops))):
                fix = f"use as its keys some of: {known}"
            problem = f"has no `any` with the variable {ast.unparse(key or value)} of its `witness`"
            raise lemma_error(m, key or value, problem, fix)
        variable = ast.copy_location(ast.Name(str(name), ast.Load()), value)
        for loop in own:
            loop.ifs.append(ast.copy_location(ast.Compare(variable, [ast.Eq()], [value]), value))
    return claim


def _list_loops_of_any(e: ast.expr) -> Iterator[ast.comprehension]:
    for x in ast.walk(e):
        match x:
            case ast.Call(ast.Name("any"), [ast.GeneratorExp() | ast.ListComp() as each]):
                yield from each.generators
            case _:
                pass


@register_expression(_ClaimWithHints)
def _translate_claim_with_hints(
    m: MethodContext, node: _ClaimWithHints, scope: Scope, _want: ir.Sort | None
) -> n.Expr:
    parts, at = tuple(translate_condition(m, x, scope) for x in node.hints), m.span(node)
    key = n.Tuple(parts, ir.TupleSort((ir.BOOL,) * len(parts)), span=at)
    hint = n.MapGet(
        n.Constant(HINTS, ir.MapSort(key.sort, ir.BOOL), span=at), key, ir.BOOL, span=at
    )
    return n.Implies(hint, translate_condition(m, node.claim, scope), span=at)
