"""Translate a lemma that is proved by induction, together with the key of that induction.

``all(P for m in ...)`` with ``induction=lambda m: KEY`` is read as
``all(implies(SELECTED[KEY], P) for m in ...)``, where ``SELECTED`` is an unknown set of keys. The
key is thus typed in the scope of ``P``, with all that the conditions have narrowed.
"""

from __future__ import annotations

import ast
from collections.abc import Callable
from copy import copy
from typing import Any

from ...spec.lang.diagnostics import Diagnostic
from ...spec.lang.errors import SpecError
from ...spec.lang.source import span_of
from ..ir import nodes as n
from ..ir import sorts as ir
from .constructs.ordering import list_comparable_parts
from .context import MethodContext, ProtocolContext
from .dispatch import (
    register_expression,
    translate_block,
    translate_condition,
    translate_expression,
)
from .scope import NameAllocator, Scope

__all__ = ["FORM_ADVICE", "SELECTED", "translate_lemma_with_key"]

SELECTED = "selected keys"
FORM_ADVICE = "write its body as `return all(... for m in ...)`, and move the rest into helpers"


class _ClaimWithKey(ast.expr):
    """An expression that the source does not have: ``implies(SELECTED[key], claim)``."""

    _fields = ("key", "claim")
    key: ast.expr
    claim: ast.expr

    def __init__(self, key: ast.expr, claim: ast.expr) -> None:
        self.key, self.claim = key, claim


def translate_lemma_with_key(d: ProtocolContext, method: Callable[..., Any]) -> n.Function:
    """Return the lemma for the selected keys, as a helper. **Errors** SpecError."""
    m = MethodContext(d, method, pure="invariant", result=ir.BOOL)
    match m.node.body[ast.get_docstring(m.node) is not None :]:
        case [ast.Return(ast.Call(ast.Name("all"), [ast.GeneratorExp() as each], []) as call)]:
            each, call = copy(each), copy(call)
        case _:
            raise _error(m, m.node.body[-1], "is by induction, but is not one `all`", FORM_ADVICE)
    each.elt = ast.copy_location(_ClaimWithKey(_find_key(m, each), each.elt), each.elt)
    call.args = [each]
    returned = ast.copy_location(ast.Return(call), call)
    body = translate_block(m, [returned], Scope({}, NameAllocator()))
    m.errors.raise_if_any()
    return n.Function(SELECTED, (), body, ir.BOOL, tuple(m.reads), (), span=span_of(method))


def _find_key(m: MethodContext, each: ast.GeneratorExp) -> ast.expr:
    """Return the body of the lambda in the lemma's decorator."""
    keywords = (k for x in m.node.decorator_list if isinstance(x, ast.Call) for k in x.keywords)
    key = next((k.value for k in keywords if k.arg == "induction"), m.node.body[-1])
    if not isinstance(key, ast.Lambda):
        fix = "write `@lemma(induction=lambda m: m.ballot)` above it"
        raise _error(m, key, "has the lambda of its induction outside its decorator", fix)
    targets = (x for g in each.generators for x in ast.walk(g.target))
    bound = [x.id for x in targets if isinstance(x, ast.Name) and x.id != "_"]
    for parameter in key.args.args:
        if parameter.arg not in (*bound, m.self_name):
            problem = f"has no variable {parameter.arg} in its outermost `all`"
            raise _error(m, parameter, problem, f"let the lambda take some of: {', '.join(bound)}")
    return key.body


@register_expression(_ClaimWithKey)
def _translate_claim_with_key(
    m: MethodContext, node: _ClaimWithKey, scope: Scope, _want: ir.Sort | None
) -> n.Expr:
    key, at = translate_expression(m, node.key, scope), m.span(node)
    parts = list_comparable_parts(m, key)
    if not parts:
        raise _error(
            m,
            node.key,
            f"is by induction on a value of type {m.show_type(key)}, which has no total order",
            "use an int, an element of a TotalOrder, or a tuple or ordered record of those",
        )
    flat = n.Tuple(tuple(parts), ir.TupleSort(tuple(x.sort for x in parts)), span=at)
    selected = n.Constant(SELECTED, ir.MapSort(flat.sort, ir.BOOL), span=at)
    is_selected = n.MapGet(selected, flat, ir.BOOL, span=at)
    return n.Implies(is_selected, translate_condition(m, node.claim, scope), span=at)


def _error(m: MethodContext, node: ast.AST, problem: str, fix: str) -> SpecError:
    return Diagnostic.LEMMA.error(m.span(node), problem=f"{m.name} {problem}", fix=fix)
