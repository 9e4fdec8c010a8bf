"""Rewrite a loop in which each round reads and sets its own entry of a dict, as a merge does.

No other round changes that entry. So a round can read it from the dict as it was before the loop,
and write it once, at its end.
"""

from __future__ import annotations

from dataclasses import replace

from ...ir import nodes as n
from ...ir import walk
from ...ir.object_fields import substitute
from ...ir.sorts import OptionSort, SetSort, TupleSort
from .loop_updates import LoopUpdates
from .loop_variables import Block, Variable, substitute_in_block, target_of

__all__ = ["key_of_round", "read_entries_before_loop", "selects_entry"]


class _OtherLoopError(Exception):
    """A round uses the dict in some other way."""


def key_of_round(loop: n.Loop, key: n.Expr) -> bool:
    """Return whether a key is the loop's variable, or the key in it if the loop is over a dict."""
    x = n.Var(loop.name, loop.sort)
    is_dict = isinstance(loop.domain.sort, SetSort) and loop.domain.sort.is_dict
    return key == x or (is_dict and key == n.TupleItem(x, 0, key.sort))


def read_entries_before_loop(s: n.Loop, entries: Variable) -> Block | None:
    """Return the loop with one write and no reads of the dict, or None if there is no such form."""
    sort = entries.sort
    if not (isinstance(entries, n.Field) and isinstance(sort, SetSort) and sort.is_dict):
        return None
    assert isinstance(sort.of, TupleSort)
    old = n.Var(f"{entries.name} before {s.name}", sort)
    new = n.Var(f"entry of {s.name}", OptionSort(sort.of))
    if new.name in walk.bound_names(s.body):
        return None  # it is the result of this function
    body = tuple(walk.map_statement_expressions(_inline_aliases, x) for x in _inline_items(s))
    match next(x for x in walk.statements_in(body) if isinstance(x, n.Assign)):
        case n.Assign(_, n.WithElement(n.Fold(), n.Tuple((key, _))) as put) as first if (
            key_of_round(s, key)
        ):
            pass
        case _:
            return None

    def read(e: n.Expr, *, is_written: bool) -> n.Expr:
        if e == entries:
            raise _OtherLoopError
        if isinstance(e, n.Fold) and not is_written and selects_entry(e, entries, key):
            each = replace(e.generators[-1], domain=old)
            e = replace(e, generators=(*e.generators[:-1], each))
        return walk.map_children(lambda x: read(x, is_written=is_written), e)

    def rewrite(block: Block, *, is_written: bool) -> Block:
        result: list[n.Stmt] = []
        for x in block:
            match x:
                case n.Assign(_, n.WithElement(n.Fold(_, _, (g,)), n.Tuple((its, _)) as pair)) if (
                    its == key and (g.domain, g.where) == (entries, n.Not(_has_key(g, key)))
                ):
                    result.append(
                        n.Let(new.name, n.Some(read(pair, is_written=is_written), new.sort))
                    )
                case n.Let():
                    result.append(replace(x, value=read(x.value, is_written=is_written)))
                case n.Branch():
                    then, orelse = (rewrite(y, is_written=is_written) for y in (x.then, x.orelse))
                    result.append(n.Branch(read(x.test, is_written=is_written), then, orelse))
                case _:
                    raise _OtherLoopError
            is_written |= bool(walk.fields_written((x,)))
        return tuple(result)

    value = n.TupleItem(n.Unwrap(new, sort.of), 1, sort.of.items[1])
    write = replace(first, value=replace(put, element=n.Tuple((key, value), sort.of)))
    try:
        body = n.Let(new.name, n.Literal(None, new.sort)), *rewrite(body, is_written=False)
    except _OtherLoopError:
        return None
    last = n.Branch(n.Not(n.IsNone(new)), (write,), ())
    return n.Let(old.name, entries), replace(s, body=(*body, last))


def _has_key(g: n.Generator, key: n.Expr) -> n.Expr:
    return n.Eq(n.TupleItem(n.Var(g.name, g.sort), 0, key.sort), key)


def selects_entry(e: n.Fold, entries: n.Expr, key: n.Expr) -> bool:
    """Return whether a fold over the pairs of the dict ignores all but the one with this key."""
    g = e.generators[-1]
    if g.domain != entries or g.name in walk.variable_names(key):
        return False
    if e.op is n.FoldOp.LOOP:
        loop = LoopUpdates.of_fold(e)
        paths = [p for i in range(len(loop.first)) for p, _ in loop.changes(i)] if loop else [()]
        return all(path[:1] == (_has_key(g, key),) for path in paths)
    return _has_key(g, key) in (g.where, e.body if e.op is n.FoldOp.ANY else None)


def _is_alias(e: n.Expr) -> bool:
    return isinstance(e, n.Var | n.Field) or (isinstance(e, n.TupleItem) and _is_alias(e.of))


def _inline_aliases(e: n.Expr) -> n.Expr:
    if isinstance(e, n.LetIn) and _is_alias(e.value):
        return _inline_aliases(substitute(e.body, n.Var(e.name, e.value.sort), e.value))
    return walk.map_children(_inline_aliases, e)


def _inline_items(s: n.Loop) -> Block:
    """Substitute the locals that only name the loop's variable, or a part of it."""
    body, written = s.body, [target_of(x) for x in walk.statements_in(s.body)]
    for i in range(len(body)):
        x = body[i]
        if isinstance(x, n.Let) and written.count(target_of(x)) == 1 and _is_alias(x.value):
            if walk.variable_names(x.value) == {s.name}:
                body = substitute_in_block(body, n.Var(x.name, x.value.sort), x.value)
    return body
