"""Rewrite the loops that merge the entries of replies, so that they plainly need no order.

=============================================  =================================================
a round does                                   the loop becomes one that
=============================================  =================================================
``d[k] = max(d.get(k, 0), v)``                 sets each entry once, to the greatest for its key
``d[k] = max(d.get(k, v), v, key=rank)``       tests the rank, and keeps the best value
``d.update({k: v for k, v in ... if ...})``    has an inner loop with that test
``groups[k].append(v)``                        collects sets, if only ``max`` and ``min`` read them
=============================================  =================================================

The last three make a tie an error, which it is not in the method as it is written.

**Keeps the meaning** if the round reads only its own entry of the dict, and its operands are names
and attributes, which may be repeated.
"""

from __future__ import annotations

import ast
import copy
from collections.abc import Callable, Iterator

from ....spec.lang.syntax_trees import locate, rewrite, substitute, template
from ....spec.lang.ties import describe_ties
from .list_building import can_be_expression, list_appended
from .variables import Function, Versions, blocks_in, note_stricter, rename_bound_variables

__all__ = ["keeps_ties", "rewrite_merges"]

IsRefused = Callable[[ast.AST], bool]


def rewrite_merges(tree: Function, is_unordered: IsRefused, versions: Versions) -> None:
    """Rewrite a method whose webs have been split. ``is_unordered`` tells the iterables that were
    refused as the source of a list."""
    has_ties = False
    for block in blocks_in(tree):
        for i, loop in enumerate(block):
            if not isinstance(loop, ast.For):
                continue
            if any(map(is_unordered, ast.walk(loop))):
                has_ties |= _group_in_sets(tree, loop)
            if not _has_view(loop):
                continue
            if (merged := _merge_by_key(tree, loop, versions)) is not None:
                block[i] = merged
            elif (inner := _innermost_block(loop)) and (new := _keep_best(inner[-1])):
                inner[-1], has_ties = locate(new, inner[-1]), True
    if has_ties:
        note_stricter(tree)
        vars(tree)["adds_ties"] = True


def keeps_ties(tree: Function, written: Function) -> bool:
    """Return whether a normal form refuses the ties of its method, and others only in a merge."""
    new, old = describe_ties(tree), describe_ties(written)
    return new >= old if "adds_ties" in vars(tree) else new == old


def _has_view(loop: ast.For) -> bool:
    """A loop over anything but a view or a field most likely has an order, and needs no change."""
    match loop.iter:
        case ast.Call(ast.Attribute(_, "values" | "items"), [], []) | ast.Attribute():
            return True
        case _:
            return False


def _innermost_block(s: ast.For | ast.If) -> list[ast.stmt]:
    last = s.body[-1]
    return _innermost_block(last) if isinstance(last, ast.For | ast.If) else s.body


def _is_same(a: ast.AST, b: ast.AST) -> bool:
    return ast.unparse(a) == ast.unparse(b)


def _is_plain(*nodes: ast.AST) -> bool:
    """Return whether expressions only read names and attributes, so that they may be repeated."""
    kinds = (ast.Name, ast.Attribute, ast.Tuple, ast.Constant, ast.expr_context)
    return all(isinstance(x, kinds) for node in nodes for x in ast.walk(node))


def _reads(node: ast.AST, entries: ast.expr) -> list[ast.AST]:
    parts = (x for x in ast.walk(node) if isinstance(x, ast.Name | ast.Attribute))
    return [x for x in parts if _is_same(x, entries)]


def _match_extremum(s: ast.AST) -> tuple[ast.Subscript, ast.Call, ast.expr, ast.expr] | None:
    """Match ``d[k] = max(d.get(k, default), value)``, with its operands in either order. Return
    the target, the call, the default and the value."""
    match s:
        case ast.Assign(
            [ast.Subscript(entries, key) as target],
            ast.Call(ast.Name("max" | "min"), [a, b]) as call,
        ):
            for old, value in ((a, b), (b, a)):
                match old:
                    case ast.Call(ast.Attribute(of, "get"), [own, default], []) if (
                        _is_same(of, entries)
                        and _is_same(own, key)
                        and _is_plain(entries, key, default, value)
                        and len(_reads(s, entries)) == 2
                    ):
                        return target, call, default, value
                    case _:
                        pass
        case _:
            pass
    return None


def _merge_by_key(tree: Function, loop: ast.For, versions: Versions) -> ast.For | None:
    last, name = _innermost_block(loop)[-1], "merged rows"
    if (found := _match_extremum(last)) is None or not can_be_expression(tree, loop, ""):
        return None
    target, call, default, value = found
    if call.keywords or not (isinstance(default, ast.Constant) or _is_same(default, value)):
        return None
    parts = {"rows": ast.Name(name, ast.Load()), "k": target.slice, "x": value}
    append = locate(ast.Expr(template("rows.append((k, x))", last, **parts)), last)
    rows = list_appended([rewrite(loop, lambda x: append if x is last else None)], name)
    if not isinstance(rows, ast.ListComp) or not isinstance(rows.elt, ast.Tuple):
        return None
    calls = (x.func for x in ast.walk(rows) if isinstance(x, ast.Call))  # one may read the dict
    if _reads(rows, target.value) or not all(
        isinstance(x, ast.Attribute) and x.attr in ("items", "keys", "values") for x in calls
    ):
        return None
    (key, value), own = rows.elt.elts, ast.Name(versions.fresh("key"), ast.Load())
    each = copy.deepcopy(rows.generators)
    each[-1].ifs.append(template("a == b", key, a=key, b=own))
    best = ast.Call(call.func, [ast.GeneratorExp(value, each)], [])
    first = default if isinstance(default, ast.Constant) else best
    new = template("f(d.get(k, a), b)", call, f=call.func, d=target.value, k=own, a=first, b=best)
    keys = ast.SetComp(copy.deepcopy(key), rows.generators)
    put = ast.Assign([ast.Subscript(target.value, own, ast.Store())], new)
    merged = locate(ast.For(ast.Name(own.id, ast.Store()), keys, [locate(put, last)], []), loop)
    rename_bound_variables(merged, versions)
    return merged


def _keep_best(s: ast.stmt) -> ast.stmt | None:
    if (found := _match_extremum(s)) is None:
        return _update_entry_by_entry(s)
    target, call, default, value = found
    match call.keywords:
        case [ast.keyword("key", ast.Lambda(ast.arguments([], [item]), rank))] if _is_plain(
            rank
        ) and _is_same(default, value):
            entry = template("d[k]", s, d=target.value, k=target.slice)
            new, old = (substitute(rank, {item.arg: x}) for x in (value, entry))
        case _:
            return None
    sign = (">" if ast.unparse(call.func) == "max" else "<") + "=" * (call.args[0] is value)
    text = f"k not in d or new {sign} old"
    test = template(text, s, k=target.slice, d=target.value, new=new, old=old)
    return ast.If(test, [locate(ast.Assign([target], value), s)], [])


def _update_entry_by_entry(s: ast.stmt) -> ast.stmt | None:
    """The test of an entry may read only that entry of the dict, which no earlier one has set."""
    match s:
        case ast.Expr(
            ast.Call(
                ast.Attribute(entries, "update"),
                [ast.DictComp(ast.Name() as key, value, [each])],
                [],
            )
        ) if _is_plain(entries, value) and not _reads(ast.Tuple([value, each.iter]), entries):
            pass
        case _:
            return None
    match each:
        case ast.comprehension(
            ast.Tuple([ast.Name(key.id), _]), ast.Call(ast.Attribute(source, "items"), [], [])
        ) if _is_plain(source):
            parts = [x for test in each.ifs for x in ast.walk(test)]
        case _:
            return None
    own = {of for of, k in map(_match_lookup, parts) if k and _is_same(k, key)}
    if any(isinstance(x, ast.Call) and not _match_lookup(x)[0] for x in parts):
        return None
    if any(x not in own for test in each.ifs for x in _reads(test, entries)):
        return None
    body: ast.stmt = ast.Assign([ast.Subscript(entries, key, ast.Store())], value)
    for test in reversed(each.ifs):
        body = ast.If(test, [locate(body, s)], [])
    return ast.For(each.target, each.iter, [locate(body, s)], [])


def _match_lookup(e: ast.AST) -> tuple[ast.expr | None, ast.expr | None]:
    match e:
        case (
            ast.Subscript(entries, key)
            | ast.Compare(key, [ast.In() | ast.NotIn()], [entries])
            | ast.Call(ast.Attribute(entries, "get"), [key, *_])
        ):
            return entries, key
        case _:
            return None, None


def _group_in_sets(tree: Function, loop: ast.For) -> bool:
    """Neither the order of a group nor its repetitions matter to ``max``, except in a tie."""
    match _innermost_block(loop)[-1]:
        case ast.Expr(
            ast.Call(
                ast.Attribute(
                    ast.Subscript(ast.Name() as own)
                    | ast.Call(ast.Attribute(ast.Name() as own, "setdefault"), [_, ast.List([])]),
                    "append",
                ) as adding,
                [_],
            )
        ):
            pass
        case _:
            return False
    parents = {x: node for node in ast.walk(tree) for x in ast.iter_child_nodes(node)}
    first, *others = _list_uses(tree, own.id, ast.Store) or [own]
    start = parents[first]
    groups = [
        y
        for x in _list_uses(tree, own.id, ast.Load)
        if x is not own
        for y in _list_groups(tree, x, parents)
    ]
    if others or not isinstance(start, ast.Assign | ast.AnnAssign) or not start.value:
        return False
    if not all(x is not None and _ignores_order(x, parents) for x in groups):
        return False
    match start.value, adding.value:
        case ast.Call(_, [ast.Name("list") as kind], []), ast.Subscript():
            kind.id = "set"
        case ast.Dict([], []), ast.Call() as lookup:
            lookup.args[1] = template("set()", lookup)
        case _:
            return False
    adding.attr = "add"
    if isinstance(start, ast.AnnAssign):
        start.annotation = rewrite(
            start.annotation,
            lambda x: template("set", x) if isinstance(x, ast.Name) and x.id == "list" else None,
        )
    for group in groups:
        if group is not None and isinstance(call := parents[group], ast.Call) and call.keywords:
            call.args[0] = template("set(x)", group, x=group)
    return True


def _list_uses(tree: Function, name: str, kind: type[ast.expr_context]) -> list[ast.Name]:
    names = (x for x in ast.walk(tree) if isinstance(x, ast.Name))
    return [x for x in names if x.id == name and isinstance(x.ctx, kind)]


def _list_groups(
    tree: Function, use: ast.Name, parents: dict[ast.AST, ast.AST]
) -> Iterator[ast.expr | None]:
    """Yield the expressions through which a use of the dict sees a group; None if not evident."""
    match parent := parents[use]:
        case ast.Subscript(ctx=ast.Load()) if parent.value is use:
            yield parent
        case ast.Attribute(_, "items" | "values" as view):
            match getattr(parents[parents[parent]], "target", None), view:
                case (ast.Tuple([_, ast.Name(group)]), "items") | (ast.Name(group), "values"):
                    yield from _list_uses(tree, group, ast.Load)
                case _:
                    yield None
        case ast.Compare(_, [ast.In() | ast.NotIn()]) | ast.For() | ast.comprehension():
            pass
        case ast.Call(ast.Name("len" | "sorted" | "max" | "min"), [_]) | ast.If():
            pass
        case _:
            yield None


def _ignores_order(group: ast.expr, parents: dict[ast.AST, ast.AST]) -> bool:
    reader = parents[group]
    if isinstance(reader, ast.comprehension) and reader.iter is group:
        reader = parents[parents[reader]]
        if getattr(reader, "keywords", None):
            return False
    match reader:
        case ast.Call(ast.Name("max" | "min"), [_]):
            return True
        case _:
            return False
