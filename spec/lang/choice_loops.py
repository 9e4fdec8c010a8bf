"""Recognise a loop over a set or dict in which only one round may act, or only one for each key.

==========================================  ===================================================
the loop                                    has a tie if
==========================================  ===================================================
acts on the first match, and then leaves    two matches differ in a variable that it then reads
only assigns, also to entries of dicts      two rounds assign different values to one target
sets the entry of a key, and does more      two elements have the same key
==========================================  ===================================================

Without a tie, the order of the rounds does not matter. As in :mod:`.best_loops`, a tie is an error
in a node's set or dict, and plain Python then decides. The instrumented Python and the front end
both find the loops here, so they have the same errors.
"""

from __future__ import annotations

import ast
import inspect
from collections.abc import Callable, Iterable, Sequence
from functools import lru_cache
from typing import NamedTuple

from .best_loops import match_best_loop
from .errors import SpecError
from .nodes.draws import is_draw
from .source import method_ast
from .syntax_trees import locate, names_in, rewrite, substitute, template

__all__ = [
    "ChoiceLoop",
    "are_pure",
    "determines_round",
    "key_of",
    "list_called_methods",
    "match_choice_loop",
    "row_of",
]

READING_METHODS = frozenset({"count", "get", "index", "items", "keys", "most_common", "values"})
IMPURE_FUNCTIONS = frozenset({"iter", "next", "print", "require"})


class ChoiceLoop(NamedTuple):
    """The parts of such a loop, in which the locals of a round are replaced by their values."""

    clauses: list[ast.comprehension]  # the loops and their filters
    key: ast.expr | None
    values: list[ast.expr]
    effect: list[ast.stmt]  # what the one round of a key does
    replaced: list[ast.stmt]  # the statements of the source for which that stands
    targets: list[ast.expr]  # if the loop only assigns

    def list_rows(self, *rank: ast.expr) -> ast.ListComp:
        """Build the list with the key and the values of each round."""
        row = ast.Tuple([self.key or ast.Constant(0), *rank, *self.values], ast.Load())
        return locate(ast.ListComp(row, self.clauses), self.clauses[0].iter)


def match_choice_loop(loop: ast.AST) -> ChoiceLoop | None:
    """Match the syntax only. Its rows are evaluated ahead of the loop, so the methods that they
    call must be tested with :func:`are_pure`."""
    if not isinstance(loop, ast.For) or match_best_loop(loop):
        return None
    found = _match_filtered(loop) or _match_keyed_body(loop)
    if found and found.key is None and not any(x.ifs for x in found.clauses):
        return None  # the first or the last of a dict is commonly meant to be the oldest or newest
    return found if found and list_called_methods(found.list_rows()) is not None else None


def list_called_methods(code: ast.AST) -> list[str] | None:
    """Return the methods of ``self`` that some code calls; None if it may have another effect."""
    found = []
    for x in ast.walk(code):
        match x:
            case ast.Call(ast.Attribute(ast.Name("self"), name)):
                found.append(name)
            case ast.Call(ast.Attribute(_, name)) if name in READING_METHODS:
                pass
            case ast.Call(ast.Name(name)) if name not in IMPURE_FUNCTIONS and not is_draw(x):
                pass
            case ast.Call() | ast.NamedExpr() | ast.AugAssign() | ast.Expr(ast.Call()):
                return None
            case ast.Attribute(ctx=ctx) | ast.Subscript(ctx=ctx) if type(ctx) is not ast.Load:
                return None
            case _:
                pass
    return found


def are_pure(cls: type, methods: tuple[str, ...]) -> bool:
    """Return whether the text of some methods of a class shows that they change nothing."""
    work = list(methods)
    for name in work:  # the list grows during iteration
        method = getattr(cls, name, None)
        if (more := _list_calls_of(method) if inspect.isfunction(method) else None) is None:
            return False
        work += [x for x in dict.fromkeys(more) if x not in work]
    return True


@lru_cache(maxsize=1024)
def _list_calls_of(method: Callable[..., object]) -> list[str] | None:
    try:
        return list_called_methods(method_ast(method))
    except SpecError:  # it has no source
        return None


def _list_stores(nodes: Iterable[ast.AST]) -> list[str]:
    parts = (x for node in nodes for x in ast.walk(node))
    return [x.id for x in parts if isinstance(x, ast.Name) and type(x.ctx) is ast.Store]


def key_of(loop: ast.For) -> ast.Name:
    """Return the name by which an effect reads its key."""
    return _read(f"the key at {loop.lineno}", loop)


def row_of(loop: ast.For) -> ast.Name:
    """Return the name by which an effect reads the tuple of its key and its values."""
    return _read(f"the row at {loop.lineno}", loop)


def _assign_columns(loop: ast.For, targets: Iterable[ast.expr]) -> list[ast.stmt]:
    return [
        locate(ast.Assign([x], template(f"row[{i}]", loop.target, row=row_of(loop))), loop.target)
        for i, x in enumerate(targets, 1)
    ]


def _match_filtered(loop: ast.For) -> ChoiceLoop | None:
    """Follow loops, tests and locals to the statements that act."""
    clauses: list[ast.comprehension] = []
    known: dict[str, ast.expr] = {}
    block: Sequence[ast.stmt] = [loop]
    while True:
        match block:
            case [ast.For(target, domain, block, orelse)] if not (orelse and clauses):
                clauses.append(ast.comprehension(target, substitute(domain, known), [], 0))
            case [ast.If(test, [ast.Continue()], []), _, *_]:
                clauses[-1].ifs.append(template("not x", test, x=substitute(test, known)))
                block = block[1:]
            case [ast.If(test, block, [])]:
                clauses[-1].ifs.append(substitute(test, known))
            case [ast.Assign([ast.Name(name)], value), *rest] if _is_local(name, rest):
                if name in known:
                    return None
                known[name], block = substitute(value, known), rest
            case _:
                break
    inner = (x.target for x in ast.walk(loop) if isinstance(x, ast.comprehension))
    own = [x for x in _list_stores(x.target for x in clauses) if x != "_"]
    captured = {*_list_stores(inner)} & {*known, *own} if known else ()
    if captured or len({*own, *known}) < len(own) + len(known):
        return None
    if any(list_called_methods(x) is None for x in known.values()):
        return None
    variables = {x: _read(x, loop) for x in own}
    if isinstance(block[-1], ast.Break | ast.Return):
        return _match_first(loop, clauses, variables | known, [*block])
    return None if loop.orelse else _match_assignments(loop, clauses, own, known, block)


def _read(name: str, loop: ast.For) -> ast.Name:
    return locate(ast.Name(name, ast.Load()), loop.target)


def _is_local(name: str, rest: Sequence[ast.stmt]) -> bool:
    """Return whether an assignment names a value for a test or a store that follows."""
    is_leaving = bool(rest) and isinstance(rest[-1], ast.Break | ast.Return)
    return not is_leaving and name in names_in(*rest)


def _match_first(
    loop: ast.For,
    clauses: list[ast.comprehension],
    variables: dict[str, ast.expr],
    block: list[ast.stmt],
) -> ChoiceLoop | None:
    is_break = isinstance(block[-1], ast.Break)
    effect, used = (
        block[:-1] if is_break else block,
        [x for x in variables if x in names_in(*block)],
    )
    has_jump = any(isinstance(x, ast.Break | ast.Continue) for s in effect for x in ast.walk(s))
    if not used or has_jump or (is_break and clauses[1:]):
        return None
    start = _assign_columns(loop, (ast.Name(x, ast.Store()) for x in used))
    return ChoiceLoop(clauses, None, [variables[x] for x in used], start + effect, block, [])


def _match_assignments(
    loop: ast.For,
    clauses: list[ast.comprehension],
    own: list[str],
    known: dict[str, ast.expr],
    block: Sequence[ast.stmt],
) -> ChoiceLoop | None:
    pairs: list[tuple[ast.expr, ast.expr]] = []
    is_default = False
    for s in block:
        match s:
            case ast.Assign([ast.Name() | ast.Attribute(ast.Name()) | ast.Subscript() as x], value):
                pairs.append((x, value))
            case ast.Expr(ast.Call(ast.Attribute(of, "setdefault"), [k, value], [])) if not block[
                1:
            ]:
                pairs = [(locate(ast.Subscript(of, k, ast.Store()), s), value)]
                is_default = True
            case _:
                return None
    targets, values = ([substitute(x[i], known) for x in pairs] for i in (0, 1))
    roots = [x.value if isinstance(x, ast.Subscript) else x for x in targets]
    key, *others = (x.slice if isinstance(x, ast.Subscript) else None for x in targets)
    if isinstance(key, ast.Slice) or any(
        (x and ast.dump(x)) != (key and ast.dump(key)) for x in others
    ):
        return None
    if key and clauses[-1].ifs:
        is_absent = ast.unparse(template("k not in d", key, k=key, d=roots[0]))
        if ast.unparse(clauses[-1].ifs[-1]) == is_absent and not is_default:
            is_default = bool(clauses[-1].ifs.pop())
    written = {ast.unparse(x) for x in roots}
    found = ChoiceLoop(clauses, key, values, [], [*block], targets)
    reads = {ast.unparse(x) for x in ast.walk(found.list_rows()) if isinstance(x, ast.expr)}
    if len(written) < len(roots) or written & reads or names_in(*roots) & {*own, *known}:
        return None
    if list_called_methods(ast.Tuple(roots, ast.Load())) is None and key:
        return None
    if names_in(*values).isdisjoint(own) or (key and determines_round(key, clauses)):
        return None
    stores = (locate(ast.Subscript(x, key_of(loop), ast.Store()), x) if key else x for x in roots)
    effect = _assign_columns(loop, stores)
    if is_default:
        test = template("k not in d", block[0], k=key_of(loop), d=roots[0])
        effect = [locate(ast.If(test, effect, []), block[0])]
    return found._replace(effect=effect)


def determines_round(key: ast.expr, clauses: list[ast.comprehension]) -> bool:
    """Return whether the text shows that rounds with the same key have the same variables."""
    parts = {ast.unparse(x) for x in (key, *getattr(key, "elts", ()))}
    for each in clauses:
        match each.target, each.iter:
            case ast.Tuple([own, _]), (
                ast.Call(ast.Attribute(_, "items"))
                | ast.Call(ast.Name("list"), [ast.Call(ast.Attribute(_, "items"))])
            ):
                names = _list_stores([own])
            case _:
                names = _list_stores([each.target])
        if not parts.issuperset(names):
            return False
    return True


def _match_keyed_body(loop: ast.For) -> ChoiceLoop | None:
    """The elements must be distinct, as those of a set are, since each gets one round."""
    own, parts = _list_stores([loop.target]), [x for s in loop.body for x in ast.walk(s)]
    is_plain = isinstance(loop.iter, ast.Attribute) and not loop.orelse
    if not is_plain or any(isinstance(x, ast.Break | ast.Return | ast.Lambda) for x in parts):
        return None
    clauses = [ast.comprehension(loop.target, loop.iter, [], 0)]
    for x in parts if {*own}.isdisjoint(_list_stores(loop.body)) else ():
        match x:
            case ast.Assign([ast.Subscript(of, key)], value) if (
                _is_part_of(key, own)
                and not determines_round(key, clauses)
                and not names_in(value).isdisjoint(own)
                and ast.unparse(of) not in ast.unparse(value)
            ):
                start = _assign_columns(loop, (ast.Name(y, ast.Store()) for y in own))
                effect = [*start, *_with_key(loop, key)]
                return ChoiceLoop(
                    clauses, key, [_read(y, loop) for y in own], effect, loop.body, []
                )
            case _:
                pass
    return None


def _is_part_of(e: ast.expr, names: list[str]) -> bool:
    while isinstance(e, ast.Attribute):
        e = e.value
    return isinstance(e, ast.Name) and e.id in names


def _with_key(loop: ast.For, key: ast.expr) -> list[ast.stmt]:
    def instead(x: ast.AST) -> ast.AST | None:
        if ast.dump(x) == ast.dump(key):
            return locate(key_of(loop), x)
        return None if ast.dump(key) in ast.dump(x) else x

    return list(rewrite(loop.body, instead))
