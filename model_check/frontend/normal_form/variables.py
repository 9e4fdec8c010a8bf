"""Give each variable of a method a name of its own, so that each can have its own type.

A *web* is a set of assignments and reads of one name that are connected by reaching definitions.
Two webs never exchange a value, so they are different variables that only share a spelling.

**Keeps the meaning** if the function has only statements whose control flow is followed here, and
no ``:=`` that may be skipped. The front end refuses such a one until it is a statement of its own.

**Source** S. Muchnick, "Advanced Compiler Design and Implementation" (1997), section 8.10.
"""

from __future__ import annotations

import ast
from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping
from itertools import count

from ....spec.lang.syntax_trees import locate
from ..scope import VERSION_MARK, without_versions

__all__ = [
    "COMPREHENSIONS",
    "Function",
    "Versions",
    "blocks_in",
    "has_name",
    "is_noted_stricter",
    "note_stricter",
    "rename_bound_variables",
    "split_into_webs",
]

Function = ast.FunctionDef | ast.AsyncFunctionDef
Capture = ast.MatchAs | ast.MatchStar
Occurrence = ast.Name | Capture | ast.arg
Reaching = dict[str, frozenset[Occurrence]]
"""The assignments of each local that reach a point. It is empty where no path leads."""

COMPREHENSIONS = (ast.ListComp, ast.SetComp, ast.DictComp, ast.GeneratorExp)
UNDERSTOOD = (
    ast.Assign, ast.AnnAssign, ast.AugAssign, ast.Expr, ast.Assert, ast.Pass, ast.Delete, ast.If,
    ast.For, ast.While, ast.Match, ast.Return, ast.Raise, ast.Break, ast.Continue,
)  # fmt: skip


class Versions:
    """Makes names that no source text can have."""

    def __init__(self) -> None:
        self._numbers = count(1)

    def fresh(self, name: str) -> str:
        return f"{without_versions(name)}{VERSION_MARK}{next(self._numbers)}"


def note_stricter(tree: Function) -> None:
    """Note that a rewritten method may have an error where the written one has none."""
    vars(tree)["is_stricter"] = True


def is_noted_stricter(tree: Function) -> bool:
    return "is_stricter" in vars(tree)


def blocks_in(tree: ast.AST) -> Iterator[list[ast.stmt]]:
    """Yield each list of statements, outer ones first. The caller may change it."""
    for name in ("body", "orelse", "cases"):
        if isinstance(block := getattr(tree, name, None), list):
            if name != "cases":
                yield block
            for x in block:
                yield from blocks_in(x)


def has_name(node: ast.AST, name: str) -> bool:
    """Return whether a node is a use or a binding of a name."""
    return name in (getattr(node, x, None) for x in ("id", "name", "arg"))


def rename_bound_variables(tree: ast.AST, versions: Versions) -> None:
    """Rename the variables of comprehensions and lambdas, so that no substitution captures one."""

    def visit(node: ast.AST, names: Mapping[str, str], done: ast.AST | None = None) -> None:
        if node is done:
            return
        if isinstance(node, ast.Name):
            node.id = names.get(node.id, node.id)
        elif isinstance(node, COMPREHENSIONS):
            visit(done := node.generators[0].iter, names)  # it belongs to the outer scope
            bound = (x for g in node.generators for x in _stores_in(g.target))
            names = {**names, **{x.id: versions.fresh(x.id) for x in bound}}
        elif isinstance(node, ast.Lambda):
            visit(done := node.args, names)
            names = {**names, **{x.arg: versions.fresh(x.arg) for x in node.args.args}}
            for x in node.args.args:
                x.arg = names[x.arg]
        for child in ast.iter_child_nodes(node):
            visit(child, names, done)

    visit(tree, {})


def _stores_in(target: ast.AST) -> list[ast.Name]:
    return [x for x in ast.walk(target) if isinstance(x, ast.Name) and type(x.ctx) is ast.Store]


def split_into_webs(tree: Function, versions: Versions, fixed: Collection[str]) -> None:
    """Rename each web but those of ``fixed`` names. Call :func:`rename_bound_variables` first.

    A parameter or a loop variable cannot be assigned in the IR. If its web has another assignment,
    its block begins by copying it to a local.
    """
    parts = [x for s in tree.body for x in ast.walk(s)]
    if not all(isinstance(x, UNDERSTOOD) for x in parts if isinstance(x, ast.stmt)):
        return
    flow = _ReachingDefinitions(tree)
    loops = {x: s for s in parts if isinstance(s, ast.For) for x in _stores_in(s.target)}
    unread = set[ast.AST]()
    for name, web in flow.list_webs():
        stores = [x for x in web if type(getattr(x, "ctx", None)) is not ast.Load]
        if all(isinstance(x, ast.arg) for x in stores) or name in fixed:
            continue
        new = versions.fresh(name)
        unread.update(web if len(web) == 1 else ())
        for x in web:
            if isinstance(x, Capture):
                x.name = new
            elif isinstance(x, ast.arg):
                tree.body.insert(ast.get_docstring(tree) is not None, _copy(new, name, x))
            elif x in loops and stores[1:]:
                x.id = versions.fresh(name)
                loops[x].body.insert(0, _copy(new, x.id, x))
            else:
                x.id = new
    for block in blocks_in(tree):  # nothing would give a type to an unread `x = None`
        for i, s in enumerate(block):
            if isinstance(s, ast.Assign) and isinstance(s.value, ast.Constant):
                block[i] = locate(ast.Pass(), s) if unread.issuperset(s.targets) else s


def _copy(target: str, source: str, at: ast.AST) -> ast.stmt:
    return locate(ast.Assign([ast.Name(target, ast.Store())], ast.Name(source, ast.Load())), at)


def _join(*states: Reaching) -> Reaching:
    names = {name for x in states for name in x}
    return {k: frozenset[Occurrence]().union(*(x.get(k, ()) for x in states)) for k in names}


class _ReachingDefinitions:
    """Follows the control flow, and unites each read with the assignments that reach it."""

    def __init__(self, tree: Function) -> None:
        self._parent: dict[Occurrence, Occurrence] = {}  # a union-find forest
        self._names: dict[Occurrence, str] = {}
        self._breaks: list[Reaching] = []
        self._continues: list[Reaching] = []
        state: Reaching = {}
        for x in tree.args.args:
            self._define(x.arg, x, state)
        self._follow_block(tree.body, state)

    def list_webs(self) -> list[tuple[str, list[Occurrence]]]:
        webs = defaultdict[Occurrence, list[Occurrence]](list)
        for x in self._names:
            webs[self._find(x)].append(x)
        return [(self._names[root], web) for root, web in webs.items()]

    def _find(self, x: Occurrence) -> Occurrence:
        while (parent := self._parent.get(x, x)) is not x:
            x = parent
        return x

    def _define(self, name: str, x: Occurrence, state: Reaching) -> None:
        self._names[x], state[name] = name, frozenset({x})

    def _read(self, x: ast.Name, state: Reaching) -> None:
        for definition in state.get(x.id, ()):
            self._names[x] = x.id
            self._parent[self._find(x)] = self._find(definition)

    def _evaluate(self, node: ast.AST, state: Reaching) -> None:
        """Update the state by a simple statement, an expression or a pattern."""
        parts = list(ast.iter_child_nodes(node))
        match node:
            case (
                ast.Name(name, ast.Store()) | ast.MatchAs(name=str(name)) | ast.MatchStar(str(name))
            ):
                self._define(name, node, state)
            case ast.Name():
                self._read(node, state)
            case ast.MatchOr():  # its alternatives bind the same variables
                captures = [x for x in ast.walk(node) if isinstance(x, Capture) and x.name]
                first = {x.name: x for x in captures}
                self._parent.update(
                    {
                        x: first[x.name]
                        for x in captures
                        if x not in self._parent and x is not first[x.name]
                    }
                )
            case ast.Assign(targets, value):
                parts = [value, *targets]
            case ast.AnnAssign(value=None):
                parts = []
            case ast.AugAssign(ast.Name() as target, _, value):
                self._read(target, state)
                parts = [value, target]
            case ast.NamedExpr() | ast.AnnAssign():
                parts.reverse()
            case ast.comprehension():
                parts.remove(node.target)
            case _:
                pass
        for x in parts:
            self._evaluate(x, state)

    def _follow_block(self, block: list[ast.stmt], state: Reaching) -> Reaching:
        for s in block:
            state = self._follow(s, dict(state))
        return state

    def _follow(self, s: ast.stmt, state: Reaching) -> Reaching:
        match s:
            case ast.If():
                self._evaluate(s.test, state)
                return _join(self._follow_block(s.body, state), self._follow_block(s.orelse, state))
            case ast.For() | ast.While():
                return self._follow_loop(s, state)
            case ast.Match():
                self._evaluate(s.subject, state)
                ends = []
                for case in s.cases:
                    self._evaluate(case.pattern, inner := dict(state))
                    if case.guard is not None:  # the names stay bound if it fails
                        self._evaluate(case.guard, inner)
                        state = _join(state, inner)
                    ends.append(self._follow_block(case.body, inner))
                return _join(state, *ends)
            case ast.Break() | ast.Continue():
                (self._breaks if isinstance(s, ast.Break) else self._continues).append(state)
                return {}
            case _:
                self._evaluate(s, state)
                return {} if isinstance(s, ast.Return) else state

    def _follow_loop(self, s: ast.For | ast.While, head: Reaching) -> Reaching:
        outer = self._breaks, self._continues
        self._breaks, self._continues = breaks, continues = list[Reaching](), list[Reaching]()
        if isinstance(s, ast.For):
            self._evaluate(s.iter, head)
        while True:
            self._evaluate(s.target if isinstance(s, ast.For) else s.test, inner := dict(head))
            end = self._follow_block(s.body, inner)
            if head == (head := _join(head, end, *continues)):
                break
        self._breaks, self._continues = outer
        done = self._follow_block(s.orelse, head if isinstance(s, ast.For) else inner)
        return _join(done, *breaks)
