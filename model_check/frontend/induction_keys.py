"""Translate a lemma that is proved by induction, together with the key of that induction.

``all(P for m in ...)`` with ``induction=lambda m: KEY`` is read as
``all(implies(SELECTED[KEY], P) for m in ...)``, where ``SELECTED`` is an unknown set of keys. The
key is thus typed in the scope of ``P``, with all that the conditions have narrowed.
"""

from __future__ import annotations

import ast
from collections.abc import Callable, Iterable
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

__all__ = [
    "FORM_ADVICE",
    "SELECTED",
    "find_lambda",
    "find_outer_all",
    "lemma_error",
    "list_variables",
    "translate_lemma_with_key",
    "translate_with_claim",
]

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
    call, each = find_outer_all(m, "is by induction")
    key = find_lambda(m, each, "induction", "induction=lambda m: m.ballot")
    return translate_with_claim(m, method, call, each, _ClaimWithKey(key, each.elt))


def find_outer_all(m: MethodContext, why: str) -> tuple[ast.Call, ast.GeneratorExp]:
    """Return the call of ``all`` that is a lemma's body, and its argument."""
    match m.node.body[ast.get_docstring(m.node) is not None :]:
        case [ast.Return(ast.Call(ast.Name("all"), [ast.GeneratorExp() as each], []) as call)]:
            return call, each
        case _:
            raise lemma_error(m, m.node.body[-1], f"{why}, but is not one `all`", FORM_ADVICE)


def translate_with_claim(
    m: MethodContext,
    method: Callable[..., Any],
    call: ast.Call,
    each: ast.GeneratorExp,
    claim: ast.expr,
) -> n.Function:
    """Translate a lemma with another claim inside its ``all``, as a helper."""
    each, call = copy(each), copy(call)
    each.elt, call.args = ast.copy_location(claim, each.elt), [each]
    returned = ast.copy_location(ast.Return(call), call)
    body = translate_block(m, [returned], Scope({}, NameAllocator()))
    m.errors.raise_if_any()
    return n.Function(SELECTED, (), body, ir.BOOL, tuple(m.reads), (), span=span_of(method))


def find_lambda(m: MethodContext, each: ast.GeneratorExp, keyword: str, example: str) -> ast.expr:
    """Return the body of a lambda in the lemma's decorator."""
    keywords = (k for x in m.node.decorator_list if isinstance(x, ast.Call) for k in x.keywords)
    given = next((k.value for k in keywords if k.arg == keyword), m.node.body[-1])
    if not isinstance(given, ast.Lambda):
        fix = f"write `@lemma({example})` above it"
        raise lemma_error(m, given, f"has the lambda of its {keyword} outside its decorator", fix)
    bound = list_variables(each.generators)
    for parameter in given.args.args:
        if parameter.arg not in (*bound, m.self_name):
            problem = f"has no variable {parameter.arg} in its outermost `all`"
            fix = f"let the lambda take some of: {', '.join(bound)}"
            raise lemma_error(m, parameter, problem, fix)
    return given.body


def list_variables(loops: Iterable[ast.comprehension]) -> list[str]:
    targets = (x for g in loops for x in ast.walk(g.target))
    return [x.id for x in targets if isinstance(x, ast.Name) and x.id != "_"]


@register_expression(_ClaimWithKey)
def _translate_claim_with_key(
    m: MethodContext, node: _ClaimWithKey, scope: Scope, _want: ir.Sort | None
) -> n.Expr:
    key, at = translate_expression(m, node.key, scope), m.span(node)
    parts = list_comparable_parts(m, key)
    if not parts:
        raise lemma_error(
            m,
            node.key,
            f"is by induction on a value of type {m.show_type(key)}, which has no total order",
            "use an int, an element of a TotalOrder, or a tuple or ordered record of those",
        )
    flat = n.Tuple(tuple(parts), ir.TupleSort(tuple(x.sort for x in parts)), span=at)
    selected = n.Constant(SELECTED, ir.MapSort(flat.sort, ir.BOOL), span=at)
    is_selected = n.MapGet(selected, flat, ir.BOOL, span=at)
    return n.Implies(is_selected, translate_condition(m, node.claim, scope), span=at)


def lemma_error(m: MethodContext, node: ast.AST, problem: str, fix: str) -> SpecError:
    return Diagnostic.LEMMA.error(m.span(node), problem=f"{m.name} {problem}", fix=fix)
