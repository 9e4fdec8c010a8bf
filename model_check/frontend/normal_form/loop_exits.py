"""Rewrite what happens at the end of a loop: its ``else``, and reads of what only it assigns.

**Keeps the meaning** if every ``break`` of the loop clears the flag, and None is no value of a
local for which it means unassigned.
"""

from __future__ import annotations

import ast

from ....spec.lang.syntax_trees import locate, rewrite
from .variables import Function, Versions, blocks_in, has_name

__all__ = ["Assigned", "NeverNone", "declare_results_of_loops", "remove_else_of_while"]

Loop = ast.For | ast.While


class Assigned(ast.expr):
    """An expression that no source has: the local ``value``, for which None means unassigned."""

    _fields = ("value",)
    value: ast.Name


class NeverNone(ast.stmt):
    """A statement that no source has: it is refused if the local ``value`` may now be None."""

    _fields = ("value",)
    value: ast.Name


def remove_else_of_while(tree: Function, versions: Versions) -> None:
    """Run the ``else`` of a ``while`` after it, unless a ``break`` has cleared a flag."""
    for block in blocks_in(tree):
        for s in [x for x in block if isinstance(x, ast.While) and x.orelse]:
            if not any(isinstance(x, ast.Break) for part in s.body for x in ast.walk(part)):
                continue  # a likely mistake, which is refused
            name, i = versions.fresh("completed"), block.index(s)
            _clear_before_breaks(s.body, name)
            after = locate(ast.If(ast.Name(name, ast.Load()), s.orelse, []), s.test)
            block[i : i + 1], s.orelse = (_assign(name, True, s.test), s, after), []


def _assign(name: str, value: bool | None, at: ast.AST) -> ast.stmt:
    return locate(ast.Assign([ast.Name(name, ast.Store())], ast.Constant(value)), at)


def _clear_before_breaks(block: list[ast.stmt], flag: str) -> None:
    for s in list(block):
        if isinstance(s, ast.Break):
            block.insert(block.index(s), _assign(flag, False, s))
        owners = s.cases if isinstance(s, ast.Match) else [] if isinstance(s, Loop) else [s]
        for inner in (*(getattr(x, "body", []) for x in owners), getattr(s, "orelse", [])):
            _clear_before_breaks(inner, flag)


def declare_results_of_loops(tree: Function, versions: Versions) -> None:
    """Rewrite each local that a loop is the first to assign, and that is read after the loop.

    It starts as None, and gets a copy of each value that the loop gives it. To read that None is an
    error, as it is in Python to read an unassigned local. The method's webs must have been split.
    """
    for block in blocks_in(tree):
        for loop in [x for x in block if isinstance(x, Loop)]:
            rounds = set(ast.walk(loop)).difference(*map(ast.walk, loop.orelse))
            stores = (x for x in ast.walk(loop) if isinstance(x, ast.Name) and _is_store(x))
            for name in dict.fromkeys(x.id for x in stores if x in rounds):
                uses = [x for x in ast.walk(tree) if has_name(x, name)]
                later = [x for x in uses if x not in rounds and not _is_store(x)]
                if later and _are_plain_uses(uses, block[block.index(loop) :]):
                    own = versions.fresh(name)
                    _copy_each_value(tree, uses, rounds, name, own)
                    _wrap_reads(tree, later)
                    block.insert(block.index(loop), _assign(name, None, loop))


def _is_store(node: ast.AST) -> bool:
    return isinstance(node, ast.Name) and isinstance(node.ctx, ast.Store)


def _are_plain_uses(uses: list[ast.AST], block: list[ast.stmt]) -> bool:
    """Return whether all uses are names in the block, and only statements assign them."""
    parts = {x for s in block for x in ast.walk(s)}
    updated = (x.target for x in parts if isinstance(x, ast.NamedExpr | ast.AugAssign))
    return all(isinstance(x, ast.Name) and x in parts for x in uses) and {*uses}.isdisjoint(updated)


def _copy_each_value(
    tree: Function, uses: list[ast.AST], rounds: set[ast.AST], name: str, own: str
) -> None:
    """Let the rounds of a loop use the local ``own``, and check each value of ``name``."""
    check: type = NeverNone
    for block in list(blocks_in(tree)):
        for s in list(block):
            target = s.target if isinstance(s, ast.For) else s
            if isinstance(s, ast.For | ast.Assign | ast.AnnAssign) and any(
                _is_store(x) and x in uses for x in ast.walk(target)
            ):
                copy = ast.Assign([ast.Name(name, ast.Store())], ast.Name(own, ast.Load()))
                added = [copy] * (s in rounds) + [check(ast.Name(name, ast.Load()))]
                where, i = (s.body, 0) if isinstance(s, ast.For) else (block, block.index(s) + 1)
                where[i:i] = [locate(x, target) for x in added]
    for x in rounds.intersection(uses):
        assert isinstance(x, ast.Name)
        x.id = own


def _wrap_reads(tree: ast.AST, reads: list[ast.AST]) -> None:
    """Change the tree in place, since the caller holds its blocks."""
    wrap: type = Assigned

    def instead(x: ast.AST) -> ast.AST:
        return locate(wrap(x), x) if x in reads else x

    for node in list(ast.walk(tree)):
        for name, part in ast.iter_fields(node):
            if isinstance(part, list):
                part[:] = rewrite(part, instead)
            else:
                setattr(node, name, rewrite(part, instead))
