"""Write out the proof of a base for a variant that cannot inherit it.

A further role or a random choice changes the parameters of a cluster's actions, and a copy of the
base's file has types of its own. The lemmas and ghost updates are then repeated as source text,
restricted to the base's nodes. Like every override, the result is only a proposal.
"""

from __future__ import annotations

import ast
import inspect
import sys
import textwrap
from collections.abc import Iterator
from typing import Any

from ....spec.lang.linearization import LinearizationPoints
from ....spec.lang.nodes.description import description_of, is_cluster, is_layer
from ....spec.lang.proof import Proof
from ....spec.lang.protocol import methods_of
from ....spec.lang.source import class_ast, show_type, written_hints_of
from ...discovery.copied_bases import find_lasting_home
from .overrides import Override, homes_of_types, is_call_of_super

__all__ = ["restate_lemmas"]

NODE_POSITIONS = {"sent": 2, "outputs": 1, "timers": 1, "waits": 1, "deadlines": 1}
"""For each set of the cluster model, how many nodes its tuples begin with."""


def restate_lemmas(known: Proof, mine: type[Any]) -> tuple[tuple[type[Any], ...], list[Override]]:
    """Return the bases and the members of a class that has a proof's lemmas about a variant."""
    added = [x for x in known.protocol.__mro__ if x not in known.of.__mro__ and not is_layer(x)]
    written = [x for x in reversed(added) if x is not LinearizationPoints]
    base_nodes = None
    if is_cluster(mine) and description_of(mine).types.id != description_of(known.of).types.id:
        base_nodes = description_of(known.of).types.id
    members: dict[str, ast.stmt] = {}
    homes = homes_of_types([base_nodes])
    for cls in written:
        module = cls.__module__
        homes |= {x: find_lasting_home(module, x) for x in vars(sys.modules[module])}
        for name, tree in _list_members(cls):
            if isinstance(tree, ast.FunctionDef):
                _expand_super_call(tree, members.get(name))
            members[name] = tree
    actions = methods_of(mine, "action")
    for name, tree in members.items():
        if isinstance(tree, ast.FunctionDef) and name in actions:
            homes |= _take_parameters(tree, actions[name], base_nodes)
        if base_nodes is not None:
            _restrict_to_nodes(tree, show_type(base_nodes))
    bases = (LinearizationPoints, mine) if LinearizationPoints in added else (mine,)
    return bases, [_format(name, tree, homes) for name, tree in members.items()]


def _list_members(cls: type[Any]) -> Iterator[tuple[str, ast.stmt]]:
    for statement in class_ast(cls)[1].body:
        copy = _parse(ast.unparse(statement))
        _quote_citations(copy)
        match copy:
            case ast.FunctionDef(name) | ast.AnnAssign(ast.Name(name)):
                yield name, copy
            case ast.Assign([ast.Name(name)]):
                yield name, copy
            case _:
                pass


def _quote_citations(member: ast.stmt) -> None:
    """Cite lemmas by strings. An override takes the place of the lemma that it replaces, and so may
    come before one that it cites."""
    calls = member.decorator_list if isinstance(member, ast.FunctionDef) else ()
    for keyword in (y for x in calls if isinstance(x, ast.Call) for y in x.keywords):
        if keyword.arg in ("uses", "follows_from") and isinstance(keyword.value, ast.List):
            cited = keyword.value.elts
            cited[:] = (ast.Constant(x.id) if isinstance(x, ast.Name) else x for x in cited)


def _parse(text: str) -> Any:
    return ast.parse(text).body[0]


def _expand_super_call(method: ast.FunctionDef, earlier: ast.stmt | None) -> None:
    """Put the body of the method that this one overrides in place of its call."""
    for i, statement in enumerate(method.body):
        if isinstance(earlier, ast.FunctionDef) and isinstance(statement, ast.Expr):
            if is_call_of_super(statement.value):
                has_docstring = ast.get_docstring(earlier) is not None
                method.body[i : i + 1] = earlier.body[1:] if has_docstring else earlier.body
                return


def _take_parameters(update: ast.FunctionDef, action: Any, base_nodes: Any) -> dict[str, str]:
    """Give a ghost update the parameters of an action, and return the modules of their types."""
    hints, names = written_hints_of(action), list(inspect.signature(action).parameters)[1:]
    declared = ", ".join(f"{x}: {show_type(hints[x])}" for x in names)
    update.args = _parse(f"def f(self, {declared}): ...").args
    for call in ast.walk(update):
        if isinstance(call, ast.Call) and is_call_of_super(call):
            call.args, call.keywords = [ast.Name(x) for x in names], []
    if base_nodes is not None and hints.get("node", base_nodes) != base_nodes:
        _update_only_for(update, show_type(base_nodes))
    return homes_of_types(hints.values())


def _update_only_for(update: ast.FunctionDef, sort: str) -> None:
    """Let a ghost update skip the nodes of other roles. The call of the action stays outside any
    branch, since it gives the parameters their domains."""
    at = next((i for i, x in enumerate(update.body) if any(map(is_call_of_super, ast.walk(x)))), 0)
    before, call, after = update.body[:at], update.body[at], update.body[at + 1 :]
    test = _parse(f"isinstance(node, {sort})").value
    update.body = []
    for statement in before:  # what it remembers is None for another role
        if isinstance(statement, ast.Assign):
            target, value = statement.targets[0], statement.value
            pairs = [(target, value)]
            if isinstance(target, ast.Tuple) and isinstance(value, ast.Tuple):
                pairs = [*zip(target.elts, value.elts, strict=True)]
            update.body += (
                ast.Assign([x], ast.IfExp(test, y, ast.Constant(None)), lineno=0) for x, y in pairs
            )
        else:
            update.body.append(statement)
    update.body += [call, ast.If(test, after or [ast.Pass()], [])]


def _restrict_to_nodes(tree: ast.stmt, sort: str) -> None:
    """Let each comprehension over a set of the cluster model range over one role's nodes."""
    for loop in ast.walk(tree):
        match loop:
            case ast.comprehension(ast.Tuple(parts), ast.Attribute(ast.Name("self"), field)):
                nodes = map(ast.unparse, parts[: NODE_POSITIONS.get(field, 0)])
                loop.ifs[:0] = (_parse(f"isinstance({x}, {sort})").value for x in nodes if x != "_")
            case _:
                pass


def _format(name: str, tree: ast.stmt, homes: dict[str, str]) -> Override:
    used = {x.id for x in ast.walk(tree) if isinstance(x, ast.Name)}
    lines = textwrap.indent(ast.unparse(tree), "    ").splitlines()
    return Override(name, tuple(lines), {x: homes[x] for x in sorted(used & homes.keys())})
