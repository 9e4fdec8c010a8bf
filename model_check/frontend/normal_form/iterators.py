"""Define iterators of ``itertools`` by lists, where they are consumed at once.

A list evaluates all items, and an iterator only those that are read. So the result may have an
error where Python has none.

**Keeps the meaning** if the iterator is consumed before any statement runs. A search by ``bisect``
gets an assertion that its list is sorted.
"""

from __future__ import annotations

import ast
import bisect
import itertools
from collections.abc import Callable
from types import BuiltinFunctionType
from typing import Any

from ....spec.lang.nodes.draws import is_draw
from ....spec.lang.resolution import resolve_expression
from ....spec.lang.syntax_trees import locate, names_in, rewrite, substitute, template
from .consumption import list_consumed
from .local_functions import bind
from .variables import Function, Versions, note_stricter, rename_bound_variables

__all__ = ["count_quorums", "list_iterators"]

FIRST_FAILURE = "next((i for i, x in enumerate(b) if not a(x)), len([*b]))"
ITEM = "[*{0}][i] if i < len([*{0}]) else None"
LISTS: dict[tuple[object, int], str] = {
    (itertools.accumulate, 1): "[sum([*a][: i + 1]) for i in range(len([*a]))]",
    (itertools.dropwhile, 2): f"[*b][{FIRST_FAILURE} :]",
    (itertools.islice, 2): "[*a][: 0 + b]",  # the sum makes a negative bound an error
    (itertools.islice, 3): "[*a][0 + b : 0 + c]",
    (itertools.takewhile, 2): f"[*b][: {FIRST_FAILURE}]",
    (itertools.zip_longest, 2): (
        f"[({ITEM.format('a')}, {ITEM.format('b')}) for i in range(max(len([*a]), len([*b])))]"
    ),
}
"""By the function and the number of arguments, which are called ``a``, ``b`` and ``c``."""
SEARCHES = {bisect.bisect_left: "not x < b", bisect.bisect_right: "b < x"}
"""What holds first at the position that is found."""
INSERTIONS = {bisect.insort_left: bisect.bisect_left, bisect.insort_right: bisect.bisect_right}
ASSERT_SORTED = "(0,)[0 if all(a[i] <= a[i + 1] for i in range(len(a) - 1)) else 1]"


def _expand(
    text: str, at: ast.AST, versions: Versions, given: list[ast.expr], **more: ast.expr
) -> ast.expr:
    rename_bound_variables(definition := template(text, at), versions)
    return substitute(definition, dict(zip("abc", given, strict=False)) | more)


def list_iterators(tree: Function, method: Callable[..., Any], versions: Versions) -> None:
    """Also search a sorted list from its start. Call :func:`rename_bound_variables` first."""
    consumed = list_consumed(tree, method)

    def lookup(table: dict[Any, Any], f: ast.expr, *count: int) -> Any:
        function = resolve_expression(method, f)
        key = (function, *count) if count else function
        return table.get(key) if isinstance(function, type | BuiltinFunctionType) else None

    def search(test: str, node: ast.Call) -> ast.expr:
        note_stricter(tree)
        given = rewrite(node.args, instead)
        text = f"next((i for i, x in enumerate(a) if {test}), len(a))"
        checks = {"sorted": _expand(ASSERT_SORTED, node, versions, given), "sought": given[1]}
        position = _expand(text, node, versions, given)
        return bind({versions.fresh(k): x for k, x in checks.items()}, position)

    def instead(node: ast.AST) -> ast.AST | None:
        match node:
            case ast.For(ast.Name(name), ast.Call(f, [test, of], []), body, []) if (
                resolve_expression(method, f) is itertools.takewhile
                and isinstance(test, ast.Lambda)
                and name not in names_in(test)
            ):
                item = locate(ast.Name(versions.fresh(name), ast.Load()), test)
                leave = ast.If(template("not f(x)", test, f=test, x=item), [ast.Break()], [])
                rounds = [leave, ast.Assign([node.target], item), *rewrite(body, instead)]
                return locate(ast.For(ast.Name(item.id, ast.Store()), of, rounds, []), node)
            case ast.expr() | ast.Expr() if any(map(is_draw, ast.walk(node))):
                return None  # a definition may evaluate an argument twice
            case ast.Call(f, [_, _], []) if test := lookup(SEARCHES, f):
                return search(test, node)
            case ast.Expr(ast.Call(f, [of, x], []) as call) if found := lookup(INSERTIONS, f):
                i = search(SEARCHES[found], call)
                return locate(ast.Expr(template("a.insert(i, x)", call, a=of, i=i, x=x)), node)
            case ast.Call(f, [of, start, ast.Constant(None)], []) if (
                node in consumed and resolve_expression(method, f) is itertools.islice
            ):
                note_stricter(tree)
                return _expand("[*a][0 + b :]", node, versions, rewrite([of, start], instead))
            case ast.Call(f, given, []) if node in consumed and (
                text := lookup(LISTS, f, len(given))
            ):
                note_stricter(tree)
                return _expand(text, node, versions, rewrite(given, instead))
            case _:
                return None

    tree.body = rewrite(tree.body, instead)


def count_quorums(tree: Function, method: Callable[..., Any], versions: Versions) -> None:
    """Rewrite a search among all combinations to a count or a rank, which the prover can read.

    Some ``k`` elements all pass a test if at least ``k`` elements do. The greatest minimum of ``k``
    values is the ``k``-th greatest value.
    """

    def is_named(f: ast.expr, *functions: object) -> bool:
        return any(resolve_expression(method, f) is x for x in functions)

    def instead(node: ast.AST) -> ast.AST | None:
        match node:
            case ast.Call(
                outer,
                [
                    ast.GeneratorExp(
                        ast.Call(inner, [each], []),
                        [ast.comprehension(ast.Name(group), ast.Call(f, [of, size], []), [])],
                    )
                ],
                [] | [ast.keyword("default")] as keywords,
            ) if is_named(f, itertools.combinations) and not any(map(is_draw, ast.walk(node))):
                pass
            case _:
                return None
        match each:
            case ast.Name(name) if name == group:
                values = _expand("[x for x in a]", node, versions, [of])
            case ast.GeneratorExp(x, [ast.comprehension(target, ast.Name(name), [])]) if (
                name == group and group not in names_in(x)
            ):
                values = locate(ast.ListComp(x, [ast.comprehension(target, of, [], 0)]), each)
            case _:
                return None
        if is_named(outer, any) and is_named(inner, all) and not keywords:
            assert isinstance(values, ast.ListComp)
            values.generators[0].ifs.append(values.elt)
            values.elt = template("1", node)
            count = locate(ast.GeneratorExp(values.elt, values.generators), node)
            check = {versions.fresh("size"): template("(0,)[0 if k >= 0 else 1]", size, k=size)}
            result = bind(check, template("sum(x) >= k", node, x=count, k=size))
        elif is_named(outer, max) and is_named(inner, min):
            result = template("sorted(xs, reverse=True)[0 + k - 1]", node, xs=values, k=size)
            for other in (y.value for y in keywords):
                text = "best if k <= len(xs) else other"
                chosen = template(text, node, best=result, k=size, xs=values, other=other)
                result = bind({versions.fresh("default"): other}, chosen)
        else:
            return None
        note_stricter(tree)
        return result

    if any(isinstance(x, ast.expr) and is_named(x, itertools.combinations) for x in ast.walk(tree)):
        tree.body = rewrite(tree.body, instead)
