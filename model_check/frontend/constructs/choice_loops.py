"""Translate a node's loop in which one round may act for each key (``spec/lang/choice_loops``).

The loop becomes::

    rows = frozenset((key, value) for each round)
    for k in {row[0] for row in rows}:
        row = the(row for row in rows if row[0] == k)    # a tie is an error
        what that round does

Without a key, an ``if rows:`` takes the place of the loop.
"""

from __future__ import annotations

import ast

from ....spec.lang.choice_loops import (
    ChoiceLoop,
    key_of,
    match_choice_loop,
    row_of,
)
from ....spec.lang.syntax_trees import locate, names_in, rewrite, template
from ....spec.lang.ties import find_tied_loops
from ...ir import nodes as n
from ...ir import sorts as ir
from ..analysis.unordered_sources import is_unordered_in_node
from ..builders import fresh_variable
from ..coercion import has_unknown_element_sort
from ..context import MethodContext
from ..dispatch import translate_block, translate_expression
from ..python_sorts import is_hashable, mutable_part_sorts
from ..scope import Scope
from .best_loops import has_private_targets
from .collections import translate_generators
from .only_best import calls_only_pure_methods, only_value_of

__all__ = ["translate_choice_loop"]


def translate_choice_loop(m: MethodContext, node: ast.For, scope: Scope) -> list[n.Stmt] | None:
    """Return None if the loop is of another kind."""
    source = find_tied_loops(m.node).get(node) if m.refuses_ties else None
    if not is_unordered_in_node(m, source, scope) or (loop := match_choice_loop(node)) is None:
        return None
    if not calls_only_pure_methods(m, loop.list_rows()):
        return None
    if not m.unknown_names.isdisjoint(names_in(loop.list_rows())):
        return None
    at = m.span(node.iter)
    generators, inner = translate_generators(m, loop.clauses, scope)
    row = translate_expression(m, loop.list_rows().elt, inner)
    rows = n.Fold(n.FoldOp.SET, row, generators, ir.SetSort(row.sort), span=at)
    if not is_hashable(row.sort) or has_unknown_element_sort(row.sort):
        return None
    if mutable_part_sorts(row.sort) or not _has_plain_targets(m, node, loop, rows, scope):
        return None
    checks = _translate_without_effect(m, node, loop, scope)
    kept = fresh_variable(scope, "rows", rows.sort, at)
    instead = _rewrite(m, node, loop, kept)
    return [*checks, n.Let(kept.name, rows, span=at), *translate_block(m, [instead], scope)]


def _has_plain_targets(
    m: MethodContext, node: ast.For, loop: ChoiceLoop, rows: n.Expr, scope: Scope
) -> bool:
    """Return whether no round can read what another assigns, and no local outlives a round."""
    replaced = {x for s in loop.replaced for x in ast.walk(s)}
    names = (x for x in set(ast.walk(node)) - replaced if isinstance(x, ast.Name))
    rounds = {x.id for x in names if isinstance(x.ctx, ast.Store)}
    rounds -= names_in(*(x.target for x in ast.walk(node) if isinstance(x, ast.comprehension)))
    rounds -= names_in(*node.orelse)
    if rounds & (scope.locals.keys() - scope.maybe_unassigned):
        return False
    return has_private_targets(m, node, loop.targets, rows, scope)


def _translate_without_effect(
    m: MethodContext, node: ast.For, loop: ChoiceLoop, scope: Scope
) -> tuple[n.Stmt, ...]:
    """The locals of a round are still evaluated, for their errors."""
    nothing = locate(ast.Pass(), node)
    rest: ast.For = rewrite(
        node, lambda x: nothing if x in (*loop.replaced, *node.orelse) else None
    )
    rest.orelse = []
    has_locals = any(isinstance(x, ast.Assign) for x in ast.walk(rest))
    return translate_block(m, [rest], scope.fork()) if has_locals else ()


def _rewrite(m: MethodContext, node: ast.For, loop: ChoiceLoop, rows: n.Var) -> ast.stmt:
    every, key = m.wrap_ir_in_ast_node(rows, node.iter), key_of(node)

    def over_rows(text: str) -> ast.expr:
        made = template(text, node.iter, k=key)
        assert isinstance(made, ast.GeneratorExp | ast.SetComp)
        made.generators[0].iter = every
        return made

    own = over_rows(f"(row for row in rows{'' if loop.key is None else ' if row[0] == k'})")
    body = [ast.Assign([ast.Name(row_of(node).id, ast.Store())], only_value_of(own)), *loop.effect]
    if loop.key is None:
        return locate(ast.If(every, body, node.orelse), node.iter)
    keys = over_rows("{row[0] for row in rows}")
    return locate(ast.For(ast.Name(key.id, ast.Store()), keys, body, []), node)
