"""Translate ``max`` and ``min`` by a key over a node's set or dict, where a tie is an error."""

from __future__ import annotations

import ast

from ....spec.lang.ties import is_keyed_call, source_of_values
from ....spec.lang.values import Sort, TotalOrder
from ...ir import nodes as n
from ...ir import sorts as ir
from ..builders import make_let_expression
from ..coercion import strip_optional
from ..context import MethodContext
from ..dispatch import BUILTINS, translate_expression
from ..python_sorts import DictSort
from ..scope import Scope
from .collections import translate_to_generators_and_element
from .ordering import split_key_function
from .set_functions import translate_unique_element

__all__ = ["is_over_collection_of_node", "translate_only_best"]


def is_over_collection_of_node(m: MethodContext, node: ast.Call, scope: Scope) -> bool:
    """Return whether plain Python refuses a tie in this call; see ``only_best`` in
    ``spec/lang/ties``."""
    source = source_of_values(m.node, node.args[0]) if is_keyed_call(node) else None
    if source is None or not m.is_node_method:
        return False
    if isinstance(source, ast.Call | ast.SetComp):
        return True
    if (cls := m.resolve_class(source, scope)) is not None:
        return issubclass(cls, Sort) and not issubclass(cls, TotalOrder)
    return isinstance(
        strip_optional(translate_expression(m, source, scope).sort), ir.SetSort | DictSort
    )


def translate_only_best(m: MethodContext, name: str, node: ast.Call, scope: Scope) -> n.Expr:
    """Translate ``max(values, key=f)`` as ``the(x for x in values if f(x) == top)``, where ``top``
    is the best key."""
    given = {k.arg: k.value for k in node.keywords}
    variable, key = split_key_function(m, given["key"])
    at = m.span(node)

    def over_values(function: ast.expr, element: ast.expr, *tests: ast.expr) -> ast.Call:
        each = ast.comprehension(ast.Name(variable, ast.Store()), node.args[0], [*tests], 0)
        call = ast.Call(function, [ast.GeneratorExp(element, [each])], [])
        return ast.fix_missing_locations(ast.copy_location(call, node))

    def with_key(top: n.Expr) -> n.Expr:
        is_best = ast.Compare(key, [ast.Eq()], [m.wrap_ir_in_ast_node(top, node)])
        return translate_unique_element(
            m, over_values(node.func, ast.Name(variable, ast.Load()), is_best), scope
        )

    best = make_let_expression(
        scope, BUILTINS[name](m, over_values(node.func, key), scope, None), with_key
    )
    if "default" not in given:
        return best
    rounds = translate_to_generators_and_element(m, node.args[0], scope)[0]
    some = n.Fold(n.FoldOp.ANY, n.Literal(True, ir.BOOL, span=at), rounds, ir.BOOL, span=at)
    sort = ir.OptionSort(strip_optional(best.sort))
    return n.If(some, m.coerce(best, sort, node), n.Literal(None, sort, span=at), sort, span=at)
