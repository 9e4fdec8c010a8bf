"""Turn a loop that groups or counts values in a new dict into a comprehension.

``for p, v in votes.items(): voters.setdefault(v, set()).add(p)`` becomes
``{k: {p for p, v in votes.items() if v == k} for k in {v for p, v in votes.items()}}``, which
plainly does not depend on an order. So do the loops that fill a ``defaultdict`` or a ``Counter``.

**Keeps the meaning** if the loop does nothing but add to the groups, and does not read the dict. A
later ``d[k]`` of a defaultdict must not add a key that anything can see.
"""

from __future__ import annotations

import ast
import collections
import copy
from collections.abc import Callable
from typing import Any

from ....spec.lang.resolution import resolve_expression
from ....spec.lang.syntax_trees import locate, names_in, rewrite, template
from .list_building import can_be_expression, list_appended
from .variables import Function, Versions, blocks_in, rename_bound_variables

__all__ = ["fold_grouping"]

EMPTY = {"set": "set()", "list": "[]", "int": "0"}
"""For each kind of group, its value without members."""


def fold_grouping(tree: Function, method: Callable[..., Any], versions: Versions) -> None:
    """Rewrite a method whose webs have been split."""
    for block in blocks_in(tree):
        for i, s in enumerate(block):
            match s:
                case ast.Assign([ast.Name(name)], value) | ast.AnnAssign(
                    ast.Name(name), _, ast.expr() as value
                ) if (implied := _implied_kind(method, value)) is not None:
                    after = (k for k in range(i + 1, len(block)) if name in names_in(block[k]))
                    if (k := next(after, None)) is not None:
                        _Grouping(tree, name, implied, versions).fold(block, i, k, value)
                case _:
                    pass


def _implied_kind(method: Callable[..., Any], value: ast.expr) -> str | None:
    """Return the kind of value that a new dict has for a missing key, or "" if that is an error.
    Return None for anything but a new, empty dict."""
    match value:
        case ast.Dict([], []):
            return ""
        case ast.Call(f, [], []):
            cls = resolve_expression(method, f)
            return "" if cls is dict else "int" if cls is collections.Counter else None
        case ast.Call(f, [ast.Name(kind)], []) if kind in EMPTY:
            return kind if resolve_expression(method, f) is collections.defaultdict else None
        case _:
            return None


class _Grouping:
    def __init__(self, tree: Function, name: str, implied: str, versions: Versions) -> None:
        self.tree, self.name, self.implied, self.versions = tree, name, implied, versions
        self.kinds: list[str] = []

    def fold(self, block: list[ast.stmt], first: int, i: int, start: ast.expr) -> None:
        loop = block[i]
        between = (x for other in block[first:i] for x in ast.walk(other))
        if not isinstance(loop, ast.For) or not can_be_expression(self.tree, loop, self.name):
            return
        rows = list_appended([rewrite(loop, self._as_append)], self.name)
        if not isinstance(rows, ast.ListComp) or not isinstance(rows.elt, ast.Tuple):
            return
        if len(self.kinds) != 1 or self.name in names_in(rows) or any(map(_is_jump, between)):
            return
        key, member = rows.elt.elts
        is_counter = isinstance(start, ast.Call) and not start.args and bool(self.implied)
        if is_counter and isinstance(start, ast.Call) and ast.unparse(member) == "1":
            keys = ast.GeneratorExp(key, rows.generators)
            value: ast.expr = locate(ast.Call(start.func, [keys], []), loop.iter)
        elif not self.implied or self._read_with_default({block[first], loop}, is_counter):
            value = self._comprehension(rows, key, member)
        else:
            return
        rename_bound_variables(value, self.versions)
        block[first] = locate(ast.Pass(), block[first])
        block[i] = locate(ast.Assign([ast.Name(self.name, ast.Store())], value), loop)

    def _as_append(self, s: ast.AST) -> ast.stmt | None:
        """Write the statement that adds a member to a group as the append of a pair."""
        match s:
            case ast.Expr(ast.Call(ast.Attribute(group, "add" | "append" as verb), [member], [])):
                kind = "set" if verb == "add" else "list"
                key = self._key_of(group, kind, "setdefault")
            case ast.AugAssign(group, ast.Add(), member):
                key = self._key_of(group, kind := "int", "")
            case ast.Assign(
                [ast.Subscript(ast.Name(self.name), own)], ast.BinOp(group, ast.Add(), member)
            ):
                key = self._key_of(group, kind := "int", "get")
                key = key if key and ast.dump(key) == ast.dump(own) else None
            case _:
                return None
        if key is None:
            return None
        self.kinds.append(kind)
        rows = ast.Name(self.name, ast.Load())
        return locate(ast.Expr(template("d.append((k, x))", s, d=rows, k=key, x=member)), s)

    def _key_of(self, group: ast.expr, kind: str, verb: str) -> ast.expr | None:
        match group:
            case ast.Subscript(ast.Name(self.name), key) if self.implied == kind:
                return key
            case ast.Call(ast.Attribute(ast.Name(self.name), called), [key, default], []):
                is_same = self.implied in ("", kind) and ast.unparse(default) == EMPTY[kind]
                return key if called == verb and is_same else None
            case _:
                return None

    def _comprehension(self, rows: ast.ListComp, key: ast.expr, member: ast.expr) -> ast.expr:
        own = self.versions.fresh("key")
        each = copy.deepcopy(rows.generators)
        each[-1].ifs.append(template("a == b", key, a=key, b=ast.Name(own, ast.Load())))
        members = {
            "set": ast.Call(ast.Name("set", ast.Load()), [ast.GeneratorExp(member, each)], []),
            "list": ast.ListComp(member, each),
            "int": ast.Call(ast.Name("sum", ast.Load()), [ast.GeneratorExp(member, each)], []),
        }[self.kinds[0]]
        keys = ast.SetComp(copy.deepcopy(key), rows.generators)
        clause = ast.comprehension(ast.Name(own, ast.Store()), keys, [], 0)
        return locate(ast.DictComp(ast.Name(own, ast.Load()), members, [clause]), rows)

    def _read_with_default(self, done: set[ast.stmt], is_counter: bool) -> bool:
        """Rewrite each later ``d[k]`` to ``d.get(k, empty)``, if nothing can see that a defaultdict
        adds the key. Return whether that is so."""
        own = {x for s in done for x in ast.walk(s)}
        parts = [x for x in ast.walk(self.tree) if x not in own]
        uses = [x for x in parts if isinstance(x, ast.Name) and x.id == self.name]
        items = [x for x in parts if isinstance(x, ast.Subscript) and x.value in uses]
        views = [
            x.value
            for x in parts
            if isinstance(x, ast.Attribute) and x.attr in ("items", "keys", "values", "get")
        ]
        loops = [x for x in parts if isinstance(x, ast.For | ast.comprehension) and x.iter in uses]
        measured = [x.args[0] for x in parts if isinstance(x, ast.Call) and _is_len(x)]
        if {*uses} - {*(x.value for x in items), *views, *(x.iter for x in loops), *measured}:
            return False
        stores = [x.id for x in parts if isinstance(x, ast.Name) and type(x.ctx) is ast.Store]
        known = {ast.unparse(x.target) for x in loops if stores.count(ast.unparse(x.target)) == 1}
        unknown = [x for x in items if ast.unparse(x.slice) not in known]
        if any(type(x.ctx) is not ast.Load for x in items):
            return False
        if unknown and not is_counter:
            is_only_read = self.implied == "int" or all(x in measured for x in unknown)
            if len(items) < len(uses) or not is_only_read:
                return False
        for x in unknown:  # the node stays a subscript, since its parent is not known
            text = f"(d.get(k, {EMPTY[self.implied]}),)"
            x.value, x.slice = template(text, x, d=x.value, k=x.slice), template("0", x)
        return True


def _is_len(call: ast.Call) -> bool:
    return isinstance(call.func, ast.Name) and call.func.id == "len" and len(call.args) == 1


def _is_jump(node: ast.AST) -> bool:
    return isinstance(node, ast.Break | ast.Continue)
