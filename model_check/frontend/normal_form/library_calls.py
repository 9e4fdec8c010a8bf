"""Define functions of the standard library by comprehensions and ``sorted``.

**Keeps the meaning** if each argument is evaluated for its errors, and has no effect. An iterator
becomes a list only where it is read once, and otherwise a generator, whose uses the front end
checks. ``product`` and ``permutations`` copy their arguments, as Python does; a loop over
``pairwise`` must leave its list alone. ``sum(xs, [])`` takes only lists, and ``set.union`` only
sets.
"""

from __future__ import annotations

import ast
import builtins
import dataclasses
import itertools
import keyword
import operator
import sys
import typing
from collections.abc import Callable
from typing import Any

from ....spec.lang.model import is_class
from ....spec.lang.nodes.draws import is_draw
from ....spec.lang.resolution import resolve_expression, resolve_name
from ....spec.lang.syntax_trees import locate, names_in, rewrite, substitute, template
from ....spec.lang.values import Sort
from .consumption import list_consumed, list_read_once
from .local_functions import bind
from .variables import Function, Versions, note_stricter, rename_bound_variables

__all__ = ["MutableSet", "expand_library_calls", "has_usual_builtins"]

DEFINITIONS = {
    ("builtins", "divmod", 2): "(a // b, a % b)",
    ("builtins", "filter", 2): "(x for x in b if a(x))",
    ("builtins", "map", 2): "(a(x) for x in b)",
    ("builtins", "map", 3): "(a(x, y) for x, y in zip(b, c))",
    ("builtins", "sum", 2): "sum(a) + b",
    ("heapq", "nlargest", 2): "sorted(b, reverse=True)[: a if a > 0 else 0]",
    ("heapq", "nsmallest", 2): "sorted(b)[: a if a > 0 else 0]",
    ("itertools", "chain", 2): "(x for x in [*a, *b])",
    ("itertools", "pairwise", 1): "zip(tuple(a), tuple(a)[1:])",
    ("typing", "cast", 2): "b",
    ("statistics", "median_high", 1): "sorted(a)[len(sorted(a)) // 2]",
    ("statistics", "median_low", 1): "sorted(a)[(len(sorted(a)) - 1) // 2]",
}
"""By the module, the name and the number of arguments, which are called ``a``, ``b`` and ``c``."""
PRODUCTS = {2: "[(x, y) for x in a for y in b]", 3: "[(x, y, z) for x in a for y in b for z in c]"}
"""The items of ``itertools.product``, by the number of factors."""
LIVE_PAIRS = "zip(a, tuple(a)[1:])"
"""``pairwise`` for a loop. It reads ``a`` itself, so a change of that in the loop is refused."""
BUILTINS = (
    "all", "enumerate", "frozenset", "isinstance", "len", "list", "max", "min", "range", "set",
    "sorted", "sum", "tuple", "zip",
)  # fmt: skip
REDUCTIONS = {
    max: "max([c, *b])",
    min: "min([c, *b])",
    operator.add: "c + sum(b)",
}
"""``functools.reduce(a, b, c)``, by the function ``a``."""


def has_usual_builtins(method: Callable[..., Any]) -> bool:
    """Return whether the names that the rewrites use mean the built-in functions."""
    return all(resolve_name(method, x) is getattr(builtins, x) for x in BUILTINS)


class MutableSet(ast.expr):
    """An expression that no source has: ``value``, which is refused unless it is a ``set``."""

    _fields = ("value",)
    value: ast.expr


def _makes_sets(e: ast.expr) -> bool:
    """Return whether the text of a comprehension shows that each item is a ``set``."""
    item = e.elt if isinstance(e, ast.GeneratorExp | ast.ListComp) else None
    is_call = isinstance(item, ast.Call) and ast.unparse(item.func) == "set"
    return is_call or isinstance(item, ast.Set | ast.SetComp)


def _require_mutable_sets(union: ast.expr) -> ast.expr:
    """``set.union`` is a method of that class, and fails for a frozenset."""
    assert isinstance(union, ast.Call)
    items = union.args[0]
    assert isinstance(items, ast.GeneratorExp)
    wrap: type = MutableSet
    items.generators[-1].iter = locate(wrap(items.generators[-1].iter), union)
    return union


def _is_attribute_name(text: str) -> bool:
    return text.isidentifier() and not keyword.iskeyword(text)


def _sort_by_assignment(s: ast.Expr) -> ast.stmt | None:
    """Rewrite ``self.xs.sort(key=...)``, if the key cannot see the list while it is sorted."""
    match s.value:
        case ast.Call(ast.Attribute(ast.Attribute(ast.Name(owner)) as of, "sort"), [], given) if (
            given and owner not in names_in(*given)
        ):
            ordered = ast.Call(
                ast.Name("sorted", ast.Load()), [template("xs[:]", of, xs=of)], given
            )
            return locate(ast.Assign([ast.Subscript(of, ast.Slice(), ast.Store())], ordered), s)
        case _:
            return None


def expand_library_calls(tree: Function, method: Callable[..., Any], versions: Versions) -> None:
    operands = set[ast.AST]()  # there, the keys of a dict are a set
    copied = {x.iter for x in ast.walk(tree) if isinstance(x, ast.For)}
    domains = copied | {x.iter for x in ast.walk(tree) if isinstance(x, ast.comprehension)}

    consumed, read_once = list_consumed(tree, method), list_read_once(tree, method)
    calls = [x for x in ast.walk(tree) if isinstance(x, ast.Call) and len(x.args) == 1]
    listed = {x.args[0] for x in calls if ast.unparse(x.func) in ("list", "tuple")}

    def is_call(node: ast.Call, module: str, name: str) -> bool:
        function = getattr(sys.modules.get(module), name, None)
        return function is not None and resolve_expression(method, node.func) is function

    def is_iterated(node: ast.Call, module: str, name: str) -> bool:
        """Return whether this is such a call, and a list would serve as well."""
        return node in domains and is_call(node, module, name)

    def is_stride(step: ast.expr) -> bool:
        match step:
            case ast.Constant(int(k)):
                return k > 1
            case ast.Call(ast.Name("len"), [of], []):
                return is_class(resolve_expression(method, of), Sort)  # which is never empty
            case _:
                return False

    def is_final_record(node: ast.expr) -> bool:
        cls = resolve_expression(method, node)
        return isinstance(cls, type) and dataclasses.is_dataclass(cls) and not cls.__subclasses__()

    def find_definition(node: ast.Call) -> str | None:
        match node.args:
            case [ast.Constant(None), _] if is_call(node, "builtins", "filter"):
                return "(x for x in b if x)"
            case [_, ast.List([])] if is_call(node, "builtins", "sum"):
                return "[y for x in a for y in [] + x]"  # only lists
            case [_] if is_call(node, "itertools", "pairwise") and node not in consumed:
                return LIVE_PAIRS
            case [_] if (
                getattr(node.func, "attr", "") == "from_iterable"
                and resolve_expression(method, getattr(node.func, "value", node)) is itertools.chain
            ):
                return "(y for x in a for y in x)"
            case [f, _, start] if is_call(node, "functools", "reduce"):
                function = resolve_expression(method, f)
                if function is operator.or_ and ast.unparse(start) in ("set()", "frozenset()"):
                    return f"{ast.unparse(start)[:-2]}(y for x in b for y in x & x)"  # only sets
                return next((x for known, x in REDUCTIONS.items() if known is function), None)
            case [of, ast.Constant(2)] if is_iterated(node, "itertools", "permutations"):
                if is_class(resolve_expression(method, of), Sort):
                    return "[(x, y) for x in a for y in a if x != y]"
                each = "for i, x in enumerate([*a]) for j, y in enumerate([*a])"
                return f"[(x, y) {each} if i != j]"
            case [_, _, step] if is_iterated(node, "builtins", "range") and is_stride(step):
                return "[x for x in range(a, b) if (x - a) % c == 0]"
            case [_] if ast.unparse(node.func) == "dict.fromkeys" and node in listed:
                return "[x for i, x in enumerate(a) if x not in [*a][:i]]"
            case [ast.Constant(int())] if is_call(node, "operator", "itemgetter"):
                return "lambda x: x[a]"
            case [_, *_] if is_call(node, "operator", "attrgetter"):
                names = [str(x.value) if isinstance(x, ast.Constant) else "" for x in node.args]
                parts = ", ".join(f"x.{x}" for x in names)
                return f"lambda x: ({parts})" if all(map(_is_attribute_name, names)) else None
            case [_] if isinstance(resolve_expression(method, node.func), typing.NewType):
                return "a"
            case _:
                fitting = (x for x in DEFINITIONS if x[2] == len(node.args))
                return next((DEFINITIONS[x] for x in fitting if is_call(node, *x[:2])), None)

    def instead(node: ast.AST) -> ast.AST | None:
        if isinstance(node, ast.List) and isinstance(node.ctx, ast.Store):
            return locate(ast.Tuple(rewrite(node.elts, instead), ast.Store()), node)
        if isinstance(node, ast.Expr) and (assignment := _sort_by_assignment(node)):
            return assignment
        if isinstance(node, ast.Set) and any(isinstance(x, ast.Starred) for x in node.elts):
            items = locate(ast.List(rewrite(node.elts, instead), ast.Load()), node)
            return expand("{x for x in a}", node, [items])
        if isinstance(node, ast.Compare) and type(node.ops[0]) in (ast.In, ast.NotIn):
            return None
        if isinstance(node, ast.BinOp | ast.Compare):
            operands.update(ast.iter_child_nodes(node))
        match node:
            case ast.Call(_, [ast.Call(ast.Attribute(of, "items"), [], [])], []) if (
                node in copied and is_call(node, "builtins", "list")
            ):
                return expand("{**a}.items()", node, [rewrite(of, instead)])
            case ast.Call(
                ast.Attribute(ast.Name("set"), "union" | "intersection" as verb),
                [ast.Starred(a)],
                [],
            ):
                test = "all(y in z for z in a)" if verb == "intersection" else "True"
                text = f"set(y for _ in [max(0 for x in a)] for x in a for y in x if {test})"
                whole = expand(text, node, [rewrite(a, instead)])  # the `max` fails without a set
                return whole if _makes_sets(a) else _require_mutable_sets(whole)
            case ast.Compare(
                ast.Call(_, [a], []) as call,
                [ast.Is() | ast.Eq() | ast.IsNot() | ast.NotEq() as op],
                [b],
            ) if is_call(call, "builtins", "type") and is_final_record(b):
                sign = "" if isinstance(op, ast.Is | ast.Eq) else "not "
                return expand(f"{sign}isinstance(a, b)", node, [rewrite(a, instead), b])
            case ast.Call(f, [a], [ast.keyword("repeat", ast.Constant(2))]) if is_iterated(
                node, "itertools", "product"
            ) and isinstance(a, ast.Name | ast.Attribute):
                return expand("[(x, y) for x in a for y in a]", node, [a])
            case ast.Dict([None, None], [a, b]):
                return expand("{**a} | b", node, rewrite([a, b], instead))
            case ast.Dict([_, *later] as keys, values) if None in later:
                i = len(later) - later[::-1].index(None)
                before = locate(ast.Dict(keys[:i], values[:i]), node)
                both = expand("a | b", node, rewrite([before, values[i]], instead))
                rest = rewrite([keys[i + 1 :], values[i + 1 :]], instead)
                return locate(ast.Dict([None, *rest[0]], [both, *rest[1]]), node)
            case ast.Call(f, [ast.Call(g, [a], []) as first, *other], []) if is_call(
                node, "builtins", "next"
            ) and (
                resolve_expression(method, g) is reversed
                or (other and is_call(first, "builtins", "iter"))
            ):
                of = first if resolve_expression(method, g) is reversed else a
                each = expand("(x for x in a)", first, [rewrite(of, instead)])
                return locate(ast.Call(f, [each, *rewrite(other, instead)], []), node)
            case ast.Call(f, [_, _, _, *_] as given, []) if (
                resolve_expression(method, f) in (min, max)
                and 0 < sum(isinstance(x, ast.Starred) for x in given) < len(given) - 1
            ):
                items = locate(ast.List(rewrite(given, instead), ast.Load()), node)
                return template("f(xs)", node, f=f, xs=items)
            case ast.Call(f, [_, _] as given, [ast.keyword("key") as key]) if (
                is_call(node, "heapq", "nlargest") or is_call(node, "heapq", "nsmallest")
            ) and not any(map(is_draw, ast.walk(node))):
                name = "nlargest" if is_call(node, "heapq", "nlargest") else "nsmallest"
                text = DEFINITIONS["heapq", name, 2].replace("(b", "(b, key=c")
                return expand(text, node, rewrite([*given, key.value], instead))
            case ast.BinOp(ast.Constant(2), ast.Pow(), a):
                note_stricter(tree)  # a negative exponent
                return expand("1 << a", node, [rewrite(a, instead)])
            case ast.Call(ast.Attribute(_, "keys"), [], []) if node in operands:
                return expand("set(a)", node, [node])
            case ast.Call(f, [a, ast.Starred(b)], []) if resolve_expression(method, f) in (
                min,
                max,
            ):
                return template(
                    "f(a, f(b))", node, f=f, a=rewrite(a, instead), b=rewrite(b, instead)
                )
            case _:
                pass
        if not isinstance(node, ast.Call) or node.keywords:
            return None
        if any(isinstance(x, ast.Starred) for x in node.args) or any(map(is_draw, ast.walk(node))):
            return None  # a definition may evaluate an argument twice
        if is_call(node, "itertools", "product") and len(node.args) in PRODUCTS:
            return expand_product(node, rewrite(node.args, instead))
        found = find_definition(node)
        return None if found is None else expand(found, node, rewrite(node.args, instead))

    def expand_product(node: ast.Call, factors: list[ast.expr]) -> ast.expr:
        """Python reads all factors at once, also if the first is empty."""
        later = (x for x in factors[1:] if not isinstance(x, ast.Name))
        read = {versions.fresh("factor"): template("[*xs]", x, xs=x) for x in later}
        items = bind(read, expand(PRODUCTS[len(factors)], node, factors))
        return items if node in read_once else expand("(x for x in a)", node, [items])

    def expand(text: str, at: ast.AST, given: list[ast.expr]) -> ast.expr:
        rename_bound_variables(definition := template(text, at), versions)
        return substitute(definition, dict(zip("abc", given, strict=False)))

    if has_usual_builtins(method):
        tree.body = rewrite(tree.body, instead)
