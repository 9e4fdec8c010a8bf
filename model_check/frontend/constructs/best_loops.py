"""Translate a node's loop that keeps the best values of a set or dict (``spec/lang/best_loops``).

Only the round with the best rank has a lasting effect. So the loop becomes::

    rows = frozenset((key, rank, value) for each round)
    for k in {row[0] for row in rows}:
        top = max(row[1] for row in rows if row[0] == k)
        best = the(row for row in rows if row[0] == k and row[1] == top)    # a tie is an error
        the loop's own `if`, for the round `best`

Those rounds are independent, so every backend and the prover can take them in any order.
"""

from __future__ import annotations

import ast
from collections.abc import Mapping

from ....spec.lang.best_loops import BestLoop, match_best_loop
from ....spec.lang.syntax_trees import locate, names_in, rewrite, template
from ....spec.lang.ties import source_of_values
from ...ir import nodes as n
from ...ir import sorts as ir
from ...ir.walk import map_children, subexpressions
from ..analysis.unordered_sources import is_unordered_in_node
from ..builders import fresh_variable, make_generator, tuple_items
from ..coercion import element_sort_of, has_unknown_element_sort, unwrap_with_none_check
from ..context import MethodContext
from ..dispatch import translate_block, translate_expression
from ..normal_form.variables import blocks_in
from ..python_sorts import DictSort, is_hashable, mutable_part_sorts
from ..scope import Scope
from .collections import translate_generators
from .only_best import make_only_value
from .ordering import list_comparable_parts

__all__ = ["has_private_targets", "translate_best_loop"]


def translate_best_loop(m: MethodContext, node: ast.For, scope: Scope) -> list[n.Stmt] | None:
    """Return None if the loop is of another kind."""
    loop = match_best_loop(node)
    if loop is None or not m.unknown_names.isdisjoint(names_in(node)):
        return None  # as an ordinary loop, it gives a type to `best = None` for the next attempt
    if not is_unordered_in_node(m, source_of_values(m.node, node.iter), scope):
        return None
    outer = (x for x in ast.walk(m.node) if isinstance(x, ast.For) and x is not node)
    if any(
        node in ast.walk(x) and match_best_loop(x) and source_of_values(m.node, x.iter)
        for x in outer
    ):
        return None  # plain Python checks only the outermost such loop
    for target in loop.targets:
        scope.forget_narrowing(ast.unparse(target))
        scope.forget_attribute(getattr(target, "attr", ""))
    return _translate_rounds(m, node, loop, scope)


def _translate_rounds(
    m: MethodContext, node: ast.For, loop: BestLoop, scope: Scope
) -> list[n.Stmt] | None:
    at = m.span(node.iter)
    generators, inner = translate_generators(m, loop.clauses, scope)
    row = translate_expression(m, loop.list_rows().elt, inner)
    rows = n.Fold(n.FoldOp.SET, row, generators, ir.SetSort(row.sort), span=at)
    if not is_hashable(row.sort) or has_unknown_element_sort(row.sort):
        return None
    if not (
        _compares_own_rank(m, loop, inner)
        and _list_locals_of_round(node, loop).isdisjoint(
            scope.locals.keys() - scope.maybe_unassigned
        )
        and has_private_targets(m, node, loop.targets, rows, scope)
    ):
        return None
    kept = fresh_variable(scope, "rows", rows.sort, at)
    x = fresh_variable(scope, "row", row.sort, at)
    key = fresh_variable(scope, "key", _item(x, 0).sort, at)
    if (best := _select_best_row(m, loop, kept, key, scope)) is None:
        return None
    if (update := _rewrite_update(m, node, loop, key, n.Var(best[-1].name, row.sort))) is None:
        return None
    checks = translate_block(m, [_without_update(node, loop)], scope.fork())
    body, each = (*best, *translate_block(m, [update], scope.fork())), (make_generator(x, kept),)
    last: n.Stmt
    if loop.key is None:
        some = n.Fold(n.FoldOp.ANY, n.Literal(True, ir.BOOL, span=at), each, ir.BOOL, span=at)
        last = n.Branch(some, body, (), span=at)
    else:
        keys = n.Fold(n.FoldOp.SET, _item(x, 0), each, ir.SetSort(key.sort), span=at)
        last = n.Loop(key.name, key.sort, keys, body, span=at)
    return [*checks, n.Let(kept.name, rows, span=at), last]


def _item(row: n.Expr, index: int) -> n.Expr:
    return (tuple_items(row) or ())[index]


def _select_best_row(
    m: MethodContext, loop: BestLoop, rows: n.Var, key: n.Var, scope: Scope
) -> list[n.Let] | None:
    """Narrow the rows by each part of the rank in turn. The last local is the row that is left."""
    at, op = rows.span, n.FoldOp.MAX if loop.is_greatest else n.FoldOp.MIN
    x = fresh_variable(scope, "row", element_sort_of(rows), at)
    if (parts := list_comparable_parts(m, unwrap_with_none_check(_item(x, 1)))) is None:
        return None
    tests: list[n.Expr] = [] if loop.key is None else [n.Eq(_item(x, 0), key, span=at)]

    def each() -> tuple[n.Generator]:
        where = n.And(tuple(tests), span=at) if tests[1:] else next(iter(tests), None)
        return (make_generator(x, rows, where),)

    result = []
    for part in parts:
        top = fresh_variable(scope, "top", part.sort, at)
        result.append(n.Let(top.name, n.Fold(op, part, each(), part.sort, span=at), span=at))
        tests.append(n.Eq(part, top, span=at))
    tied = n.Fold(n.FoldOp.SET, x, each(), rows.sort, span=at)
    only = make_only_value(m, tied, loop.comparison, scope)
    return [*result, n.Let(scope.names.fresh("best"), only, span=at)]


def _replace_texts(node: ast.expr, new: Mapping[str, ast.expr]) -> ast.expr:
    result: ast.expr = rewrite(node, lambda x: new.get(ast.unparse(x)))
    return result


def _rewrite_update(
    m: MethodContext, node: ast.For, loop: BestLoop, key: n.Expr, best: n.Expr
) -> ast.stmt | None:
    """Return the loop's ``if`` for the best row; None if it reads more of a round than that."""
    row = m.wrap_ir_in_ast_node(best, loop.rank)
    indices = map(ast.Constant, range(1, len(loop.values) + 2))
    rank, *values = (locate(ast.Subscript(row, i, ast.Load()), row) for i in indices)
    new = {} if loop.key is None else {ast.unparse(loop.key): m.wrap_ir_in_ast_node(key, loop.key)}
    old, sign = _replace_texts(loop.old_rank, new), loop.comparison.ops
    left, right = (rank, old) if loop.comparison.left is loop.rank else (old, rank)
    tests = [*(_replace_texts(x, new) for x in loop.unset_tests), ast.Compare(left, sign, [right])]
    pairs = zip(loop.targets, values, strict=True)
    body: list[ast.stmt] = [locate(ast.Assign([_replace_texts(x, new)], y), x) for x, y in pairs]
    test = locate(ast.BoolOp(ast.Or(), tests) if tests[1:] else tests[0], loop.update.test)
    update = locate(ast.If(test, body, []), loop.update)
    return None if names_in(update) & _list_locals_of_round(node, loop) else update


def _without_update(node: ast.For, loop: BestLoop) -> ast.stmt:
    """The locals of a round are still evaluated, for their errors."""
    nothing = locate(ast.Pass(), loop.update)
    rest: ast.stmt = rewrite(node, lambda x: nothing if x is loop.update else None)
    return rest if any(isinstance(x, ast.Assign) for x in ast.walk(rest)) else nothing


def _list_locals_of_round(node: ast.For, loop: BestLoop) -> set[str]:
    parts = set(ast.walk(node)).difference(ast.walk(loop.update))
    return {x.id for x in parts if isinstance(x, ast.Name) and isinstance(x.ctx, ast.Store)}


def _compares_own_rank(m: MethodContext, loop: BestLoop, scope: Scope) -> bool:
    """Return whether, once a round has assigned the targets, the test is a comparison with the
    rank of that round."""
    stored = dict(zip(map(ast.unparse, loop.targets), loop.values, strict=True))

    def read_stored(x: ast.AST) -> ast.expr | None:
        match x:
            case ast.Call(ast.Attribute(of, "get"), [key, *_], []):
                return stored.get(ast.unparse(template("d[k]", x, d=of, k=key)))
            case _:
                return stored.get(ast.unparse(x))

    def value_of(x: ast.expr) -> n.Expr:
        return _simplify(translate_expression(m, x, scope))

    def is_false_afterwards(test: ast.expr) -> bool:
        match test:
            case ast.Compare(key, [ast.NotIn()], [of]):
                return read_stored(template("d[k]", test, d=of, k=key)) is not None
            case ast.Compare(left, [ast.Is()], [ast.Constant(None)]) if new := read_stored(left):
                e, owner = value_of(new), value_of(loop.rank)
                while owner != e and isinstance(owner, n.Attr | n.TupleItem):
                    owner = owner.of  # the rank of None would be an error
                sort = translate_expression(m, new, scope).sort
                return owner == e or not isinstance(sort, ir.OptionSort)
            case _:
                return False

    is_same = value_of(rewrite(loop.old_rank, read_stored)) == value_of(loop.rank)
    return is_same and all(map(is_false_afterwards, loop.unset_tests))


def _simplify(e: n.Expr) -> n.Expr:
    """Cancel projections against constructors, to compare two expressions. It cannot be run."""
    match e := map_children(_simplify, e):
        case n.Unwrap(of) | n.Some(of):
            return of
        case n.TupleItem(n.Tuple(items), i):
            return items[i]
        case n.Attr(n.Record(sort, given), name):
            return given[[x for x, _ in sort.fields].index(name)]
        case _:
            return e


def has_private_targets(
    m: MethodContext, node: ast.For, targets: list[ast.expr], rows: n.Expr, scope: Scope
) -> bool:
    """Return whether no round can read a target under another name."""
    assigned = scope.locals.keys() - scope.maybe_unassigned
    if mutable_part_sorts(rows.sort):
        return False
    parts = list(subexpressions(rows))
    for target in targets:
        root = target.value if isinstance(target, ast.Subscript) else target
        if root is not target and type(translate_expression(m, root, scope).sort) is not DictSort:
            return False
        match root:
            case ast.Name(name):
                is_private = name in assigned and (root is target or _is_new_dict(m, name, node))
            case ast.Attribute(ast.Name(owner), name) if (
                m.is_node_method and owner == m.node.args.args[0].arg
            ):
                calls = (x for x in parts if isinstance(x, n.Call))
                is_private = all(
                    x.name != name
                    for x in parts
                    if isinstance(x, n.Attr) and x.of.sort == m.callee.receiver
                )
                is_private &= all(y.sort != m.callee.receiver for x in calls for y in x.args)
            case _:
                is_private = False
        if not is_private:
            return False
    return True


def _is_new_dict(m: MethodContext, name: str, loop: ast.For) -> bool:
    """Return whether the last mention of a local before the loop, in its block, makes a dict."""
    block = next((x for x in blocks_in(m.node) if loop in x), [loop])
    match [x for x in block[: block.index(loop)] if name in names_in(x)]:
        case [*_, ast.Assign([ast.Name(own)], value) | ast.AnnAssign(ast.Name(own), _, value)]:
            is_copy = isinstance(value, ast.Call) and ast.unparse(value.func) == "dict"
            return own == name and (is_copy or isinstance(value, ast.Dict | ast.DictComp))
        case _:
            return False
