"""Find the tests and loops on which the evaluation of a part of a Python expression depends.

This is control dependence within one expression. Two parts with the same text and the same guards
raise an error in the same states, so either can stand for the other.
"""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator, Sequence
from functools import lru_cache
from itertools import pairwise
from typing import Literal, NamedTuple

__all__ = ["Guard", "Guards", "find_guards_of_occurrences", "find_parts_that_may_raise"]

NEGATED: dict[type, type[ast.cmpop]] = {
    ast.NotEq: ast.Eq,
    ast.GtE: ast.Lt,
    ast.LtE: ast.Gt,
    ast.NotIn: ast.In,
    ast.IsNot: ast.Is,
}


class Guard(NamedTuple):
    """A test that must be true (``if``) or false (``unless``), or the clauses of a comprehension
    (``for``). ``reads`` holds its free names, and ``binds`` its loop variables."""

    kind: Literal["if", "unless", "for"]
    text: str
    reads: frozenset[str]
    binds: frozenset[str] = frozenset()
    may_stop_early: bool = False
    is_never_empty: bool = False  # the loop runs at least once, or raises an error


Guards = frozenset[Guard]


def find_guards_of_occurrences(part: str, text: str) -> list[Guards]:
    """List the guards of each occurrence of a part. Each line of ``text`` is an expression.

    >>> found = find_guards_of_occurrences(
    ...     "6 // x", "6 // x > 16 // x or p and 6 // x < 6 // xs"
    ... )
    >>> [sorted(guard.kind for guard in guards) for guards in found]
    [[], ['if', 'unless']]
    """
    start = rb"(?<![\w.])" * bool(re.match(r"\w", part))
    end = rb"(?!\w)" * bool(re.match(r"\w", part[-1:]))
    return [
        _guards_of_range(line, *found.span(), _free_names(_parse(part)))
        for line in text.split("\n")
        if part in line
        for found in re.finditer(start + re.escape(part.encode()) + end, line.encode())
    ]


def find_parts_that_may_raise(text: str) -> list[str]:
    """List the outermost calls, subscripts and divisions. Rules rewrite only the text around them.

    >>> find_parts_that_may_raise("q[len(q)] + 1 < 6 // f(x).a")
    ['q[len(q)]', '6 // f(x).a']
    """

    def visit(node: ast.AST) -> Iterator[str]:
        match node:
            case ast.Call() | ast.Subscript() | ast.BinOp(op=ast.FloorDiv() | ast.Mod()):
                yield text.encode()[node.col_offset : node.end_col_offset].decode()
            case _:
                for child in ast.iter_child_nodes(node):
                    yield from visit(child)

    return list(visit(_parse(text)))


@lru_cache(maxsize=256)
def _parse(text: str) -> ast.expr:
    # The placeholders of a recursive helper are its name and its additional arguments.
    plain = re.sub("\2\\d+\2", lambda x: " " * len(x[0]), text).replace("\1", "_")
    return ast.parse(plain, mode="eval").body


def _names(nodes: Sequence[ast.AST], context: type[ast.expr_context]) -> frozenset[str]:
    inner = (x for node in nodes for x in ast.walk(node))
    return frozenset(x.id for x in inner if isinstance(x, ast.Name) and isinstance(x.ctx, context))


def _free_names(*nodes: ast.AST) -> frozenset[str]:
    return _names(nodes, ast.Load) - _names(nodes, ast.Store)  # generated code shadows no name


def _guards_of_range(text: str, start: int, end: int, reads: frozenset[str]) -> Guards:
    """A loop that is never empty guards only what depends on its variables."""
    found = []
    for first, last, guard in reversed(_find_guarded_ranges(text)):
        if first <= start and end <= last and (guard.binds & reads or not guard.is_never_empty):
            found.append(guard)
            reads = reads - guard.binds | guard.reads
    return frozenset(found)


@lru_cache(maxsize=64)
def _find_guarded_ranges(text: str) -> list[tuple[int, int, Guard]]:
    """List the byte ranges that are evaluated conditionally, with their guards, outermost first."""
    found: list[tuple[int, int, Guard]] = []
    callers: dict[ast.AST, str] = {}

    def add(first: ast.expr, last: ast.expr, *guards: Guard) -> None:
        found.extend((first.col_offset, last.end_col_offset or 0, guard) for guard in guards)

    for node in ast.walk(_parse(text)):
        match node:
            case ast.BoolOp(op, values):
                for before, after in pairwise(values):
                    add(after, node, *_split_test(before, is_true=isinstance(op, ast.And)))
            case ast.Compare(left, ops, [first, second, *_]):
                add(second, node, *_split_test(ast.Compare(left, ops[:1], [first]), is_true=True))
            case ast.IfExp(test, body, orelse):
                add(body, body, *_split_test(test, is_true=True))
                add(orelse, orelse, *_split_test(test, is_true=False))
            case ast.Call(ast.Name(name), [argument]):
                callers[argument] = name
            case ast.GeneratorExp() | ast.DictComp() | ast.SetComp() | ast.ListComp():
                for part, guard in _guard_parts_of_comprehension(node, callers.get(node, "")):
                    add(part, part, guard)
            case _:
                pass
    return found


def _guard_parts_of_comprehension(
    node: ast.GeneratorExp | ast.DictComp | ast.SetComp | ast.ListComp, caller: str
) -> Iterator[tuple[ast.expr, Guard]]:
    """Yield each part but the first set, with the clauses that precede it."""
    # Where `any` and `all` stop depends on the whole comprehension.
    text = f"{caller}{ast.unparse(node)}" if caller in ("any", "all") else ""
    before: list[ast.expr] = []
    targets: list[ast.expr] = []

    def guard() -> Guard:
        binds, clauses = _names(targets, ast.Store), ";".join(map(ast.unparse, targets + before))
        reads = _free_names(*before) - binds
        return Guard("for", text + clauses, reads, binds, bool(text), caller in ("the", "Map"))

    for loop in node.generators:
        if targets:
            yield loop.iter, guard()
        targets.append(loop.target)
        before.append(loop.iter)
        for test in loop.ifs:
            yield test, guard()
            before.append(test)
    yield (node.value if isinstance(node, ast.DictComp) else node.elt), guard()


def _split_test(test: ast.expr, *, is_true: bool) -> Iterator[Guard]:
    """Yield the conjuncts of a test or of its negation, in a normal form."""
    match test:
        case ast.UnaryOp(ast.Not(), operand):
            yield from _split_test(operand, is_true=not is_true)
        case ast.BoolOp(op, values) if isinstance(op, ast.And) == is_true:
            for value in values:
                yield from _split_test(value, is_true=is_true)
        case ast.Compare(left, [op], right) if type(op) in NEGATED:
            opposite = ast.Compare(left, [NEGATED[type(op)]()], right)
            yield from _split_test(opposite, is_true=not is_true)
        case _:
            yield Guard("if" if is_true else "unless", ast.unparse(test), _free_names(test))
