"""Recognise a loop that keeps the best of some values, or the best for each key of a dict::

    for reply in self.replies.values():
        for slot, vote in reply.items():
            if slot not in merged or vote.ballot > merged[slot].ballot:
                merged[slot] = vote

Its result depends on the order only if different values tie for the best rank. As for ``max``
(:mod:`.ties`), such a tie is an error in a node's set or dict, and plain Python then decides. The
instrumented Python and the front end both find the loops here, so they have the same errors.
"""

from __future__ import annotations

import ast
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from .syntax_trees import locate, names_in, substitute, template

__all__ = ["BestLoop", "match_best_loop"]

PURE_METHODS = frozenset({"get", "items", "keys", "values"})
NOT_SUBSTITUTABLE = (ast.comprehension, ast.Lambda, ast.NamedExpr, ast.Starred)


class BestLoop(NamedTuple):
    """The parts of such a loop, in which the locals of a round are replaced by their values."""

    clauses: list[ast.comprehension]  # the loops and their filters
    key: ast.expr | None  # of the entries that it assigns, if the targets are entries
    targets: list[ast.expr]
    values: list[ast.expr]
    unset_tests: list[ast.expr]  # the operands of `or` before the comparison
    comparison: ast.Compare
    rank: ast.expr  # its operand that belongs to the round
    old_rank: ast.expr  # its operand that reads the targets
    is_greatest: bool
    update: ast.If  # the statement of the source that has the comparison

    def list_rows(self) -> ast.ListComp:
        """Build the list with the key, the rank and the values of each round."""
        row = ast.Tuple([self.key or ast.Constant(0), self.rank, *self.values], ast.Load())
        return locate(ast.ListComp(row, self.clauses), self.clauses[0].iter)


def match_best_loop(loop: ast.AST) -> BestLoop | None:
    """Match the syntax only. The front end checks that the comparison is of the same rank."""
    if not isinstance(loop, ast.For) or not all(map(_is_plain, ast.walk(loop))):
        return None
    clauses: list[ast.comprehension] = []
    known: dict[str, ast.expr] = {}
    block: Sequence[ast.stmt] = [loop]
    while True:
        match block:
            case [ast.For(target, domain, block, [])]:
                clauses.append(ast.comprehension(target, substitute(domain, known), [], 0))
            case [ast.If(test, [ast.Continue()], []), _, *_]:
                clauses[-1].ifs.append(template("not x", test, x=substitute(test, known)))
                block = block[1:]
            case [ast.If(test, block, []) as update]:
                clauses[-1].ifs += _list_operands(substitute(test, known), ast.And)
                if all(isinstance(x, ast.Assign) for x in block):
                    return _match_update(loop, clauses, update, known)
            case [ast.Assign([target], value), _, *_]:
                for name, part in _pair_up(target, substitute(value, known)):
                    if not isinstance(name, ast.Name):
                        return None
                    known[name.id] = part
                block = block[1:]
            case _:
                return None


def _is_plain(node: ast.AST) -> bool:
    """The rounds are evaluated twice, so they may call only lookups, ``len`` and classes."""
    match node:
        case ast.Call(ast.Attribute(_, name)):
            return name in PURE_METHODS
        case ast.Call(ast.Name(name)):
            return name in ("len", "enumerate", "isinstance", "range", "tuple") or name[0].isupper()
        case _:
            return not isinstance(node, (ast.Call, *NOT_SUBSTITUTABLE))


def _list_operands(e: ast.expr, operator: type[ast.boolop]) -> list[ast.expr]:
    return e.values if isinstance(e, ast.BoolOp) and isinstance(e.op, operator) else [e]


def _pair_up(target: ast.expr, value: ast.expr) -> Iterator[tuple[ast.expr, ast.expr]]:
    if not isinstance(target, ast.Tuple):
        yield target, value
    elif isinstance(value, ast.Tuple) and len(value.elts) == len(target.elts):
        yield from zip(target.elts, value.elts, strict=True)
    else:
        yield from ((x, template(f"x[{i}]", value, x=value)) for i, x in enumerate(target.elts))


def _match_update(
    loop: ast.For, clauses: list[ast.comprehension], update: ast.If, known: dict[str, ast.expr]
) -> BestLoop | None:
    assignments = (x for x in update.body if isinstance(x, ast.Assign))
    pairs = [pair for s in assignments for x in s.targets for pair in _pair_up(x, s.value)]
    targets, values = ([substitute(pair[i], known) for pair in pairs] for i in (0, 1))
    roots = {ast.unparse(x.value if isinstance(x, ast.Subscript) else x) for x in targets}
    key, *other_keys = (x.slice if isinstance(x, ast.Subscript) else None for x in targets)
    stores = [x.id for x in ast.walk(loop) if isinstance(x, ast.Name) and type(x.ctx) is ast.Store]
    stores = [x for x in stores if x != "_"]
    if len(roots) < len(targets) or len({*stores}) < len(stores):
        return None
    if any((x and ast.dump(x)) != (key and ast.dump(key)) for x in other_keys):
        return None

    def reads_targets(*nodes: ast.AST) -> bool:
        parts = (x for node in nodes for x in ast.walk(node))
        return any(ast.unparse(x) in roots for x in parts if type(x) in (ast.Name, ast.Attribute))

    *unset_tests, comparison = _list_operands(clauses[-1].ifs.pop(), ast.Or)
    match comparison:
        case ast.Compare(rank, [ast.Lt() | ast.LtE() | ast.Gt() | ast.GtE() as sign], [old]):
            is_greatest = isinstance(sign, ast.Gt | ast.GtE)
        case _:
            return None
    if reads_targets(rank):
        rank, old, is_greatest = old, rank, not is_greatest
    found = BestLoop(
        clauses, key, targets, values, unset_tests, comparison, rank, old, is_greatest, update
    )
    rows = found.list_rows()
    if reads_targets(rows) or not reads_targets(old) or known.keys() & names_in(rows, old):
        return None
    return None if _has_one_round_for_each_key(found) else found


def _has_one_round_for_each_key(loop: BestLoop) -> bool:
    match loop.clauses:
        case [
            ast.comprehension(ast.Tuple([own, _]), ast.Call(ast.Attribute(_, "items")))
            | ast.comprehension(own)
        ] if loop.key is not None:
            return ast.unparse(own) in map(ast.unparse, (loop.key, *getattr(loop.key, "elts", ())))
        case _:
            return False
