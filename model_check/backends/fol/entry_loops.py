"""Rewrite a loop in which each round reads and sets one entry of a dict, whatever its key.

Several rounds may have the same key, as when a list of votes is merged by slot. Rounds with
different keys do not affect each other. So for each key, the loop runs once more on a local that
stands for that entry, and :mod:`.loops` recognises what it computes: the last value, or the best.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable
from dataclasses import replace

from ...ir import nodes as n
from ...ir import walk
from ...ir.object_fields import substitute
from ...ir.sorts import OptionSort, SetSort, TupleSort
from .loop_summaries import move_to
from .loop_updates import LoopUpdates
from .loop_variables import Block, Variable, reads, target_of

__all__ = ["change_entry_by_entry"]

LOCAL = "local."
"""The prefix of a field that stands for a local. Only fields are set in independent rounds."""


class _OtherUseError(Exception):
    """A round uses the dict in some other way."""


def change_entry_by_entry(s: n.Loop, variables: dict[str, Variable]) -> Block | None:
    """Return None unless the loop changes one dict, and nothing else."""
    match list(variables.values()):
        case [n.Var(name, SetSort(is_dict=True)) as local] if "." not in name:
            field = n.Field(LOCAL + name, local.sort)
            moved = replace(s, body=move_to(s.body, local, field))
            return n.Assign(field.name, local), moved, n.Let(name, field)
        case [n.Field(_, SetSort(TupleSort((_, of)), is_dict=True)) as entries]:
            if isinstance(of, OptionSort) or s.name.startswith("key of "):
                return None
        case _:
            return None
    s = replace(s, body=_inline_locals(s.body))
    try:
        return _Entry(s, entries).rewrite_loop()
    except _OtherUseError:
        return None


def _is_last(s: n.Assign, body: Block) -> bool:
    """No read of the dict may follow its change, since the locals have been substituted."""
    uses = [x for x in body if s.field in reads((x,))]
    if uses and isinstance(last := uses[-1], n.Branch):
        return _is_last(s, last.then) or _is_last(s, last.orelse)
    return uses[-1:] == [s]


def _inline_locals(body: Block) -> Block:
    """Substitute the locals that have one value in a round. Their assignments stay, for errors."""
    lets = [x for x in walk.statements_in(body) if isinstance(x, n.Let)]
    changing = {name for name, count in Counter(x.name for x in lets).items() if count > 1}
    while more := {x.name for x in lets if walk.variable_names(x.value) & changing} - changing:
        changing |= more
    values = {x.name: x.value for x in lets if x.name not in changing}

    def inline(e: n.Expr) -> n.Expr:
        if isinstance(e, n.Var) and e.name in values:
            return inline(values[e.name])
        if isinstance(e, n.LetIn) and (
            not walk.may_raise_error(e.value)
            or (isinstance(e.value, n.Fold) and e.value.op is n.FoldOp.LOOP)
        ):
            body = substitute(e.body, n.Var(e.name, e.value.sort), e.value)
            if e.name not in walk.variable_names(body):
                return inline(body)
        return walk.map_children(inline, e)

    return tuple(walk.map_statement_expressions(inline, x) for x in body)


class _Entry:
    """The entry that the only assignment of a loop sets."""

    def __init__(self, loop: n.Loop, entries: n.Field) -> None:
        match [x for x in walk.statements_in(loop.body) if isinstance(x, n.Assign)]:
            case [
                n.Assign(
                    _, n.WithElement(n.Fold(n.FoldOp.SET, n.Var(kept), (g,)), n.Tuple((key, value)))
                ) as put
            ]:
                self.loop, self.entries, self.put, self.key, self.value = (
                    loop,
                    entries,
                    put,
                    key,
                    value,
                )
            case _:
                raise _OtherUseError
        if (kept, g.domain, g.where) != (g.name, entries, n.Not(self._has_key(g))):
            raise _OtherUseError
        own = {*map(target_of, walk.statements_in(loop.body))}
        if own & reads(key) or not _is_last(self.put, loop.body):
            raise _OtherUseError
        assert isinstance(g.sort, TupleSort)
        self.pair, self.of = g, g.sort.items[1]
        self.local = n.Var(f"entry for {loop.name}", OptionSort(self.of))

    def _has_key(self, g: n.Generator, key: n.Expr | None = None) -> n.Expr:
        return n.Eq(n.TupleItem(n.Var(g.name, g.sort), 0, self.key.sort), key or self.key)

    def rewrite_loop(self) -> Block:
        s, local, g = self.loop, self.local, self.pair
        key, keys = (
            n.Var(f"key of {s.name}", self.key.sort),
            n.Var(f"keys of {s.name}", SetSort(self.key.sort)),
        )
        old, pair = n.Var(f"entries before {s.name}", self.entries.sort), n.Var(g.name, g.sort)
        collect = n.Let(keys.name, n.WithElement(keys, self.key, keys.sort))
        load = n.Let(local.name, n.Some(n.TupleItem(pair, 1, self.of), local.sort))
        others = n.Fold(
            n.FoldOp.SET, pair, (replace(g, where=n.Not(self._has_key(g, key))),), old.sort
        )
        new = n.WithElement(others, n.Tuple((key, n.Unwrap(local, self.of)), g.sort), old.sort)
        search = self._from_first_use(
            s.body, lambda x: n.Branch(n.Eq(self.key, key), self._on_local(x), ())
        )
        body = (
            n.Let(local.name, n.Literal(None, local.sort)),
            n.Loop(g.name, g.sort, old, (n.Branch(self._has_key(g, key), (load,), ()),)),
            replace(s, body=search),
            n.Branch(n.Not(n.IsNone(local)), (replace(self.put, value=new),), ()),
        )
        return (
            n.Let(old.name, self.entries),
            n.Let(keys.name, n.SetOf((), keys.sort)),
            replace(s, body=self._from_first_use(s.body, lambda _: collect)),
            n.Loop(key.name, key.sort, keys, body, span=s.span),
        )

    def _from_first_use(self, body: Block, instead: Callable[[Block], n.Stmt]) -> Block:
        """Replace the rest of each path, from the first statement that reads the dict."""
        for i, s in enumerate(body):
            if self.entries.name not in reads((s,)):
                continue
            if isinstance(s, n.Branch) and s is body[-1] and self.entries.name not in reads(s.test):
                then, orelse = (self._from_first_use(x, instead) for x in (s.then, s.orelse))
                return *body[:i], replace(s, then=then, orelse=orelse)
            return *body[:i], instead(body[i:])
        return body

    def _on_local(self, body: Block) -> Block:
        store = n.Let(self.local.name, n.Some(self.value, self.local.sort))
        body = walk.rewrite_statements(lambda x: store if x == self.put else x, body)
        return tuple(walk.map_statement_expressions(self._read, x) for x in body)

    def _read(self, e: n.Expr) -> n.Expr:
        if e == self.entries:
            raise _OtherUseError
        if isinstance(e, n.Fold) and e.generators[-1].domain == self.entries:
            return self._read_lookup(e)
        match e := walk.map_children(self._read, e):
            case n.Not(n.Not(inner)):
                return inner
            case n.TupleItem(n.Tuple((only,))):
                return only
            case n.If(n.Not(n.IsNone(self.local)), n.Some(n.Unwrap(self.local)), n.Literal(None)):
                return self.local
            case _:
                return e

    def _read_lookup(self, e: n.Fold) -> n.Expr:
        """Match the forms that ``frontend/dict_encoding`` gives to ``k in d`` and ``d[k]``."""
        g, local = e.generators[-1], self.local
        is_key, value = self._has_key(g), n.TupleItem(n.Var(g.name, g.sort), 1, self.of)
        if e == n.Fold(n.FoldOp.ANY, is_key, (replace(g, where=None),), e.sort):
            return n.Not(n.IsNone(local))
        if e == n.Fold(n.FoldOp.MAX, value, (replace(g, where=is_key),), e.sort):
            return n.Unwrap(local, self.of, span=e.span)
        loop = LoopUpdates.of_fold(e) if e.op is n.FoldOp.LOOP and g.where is None else None
        if loop is not None and list(loop.first) == [n.Literal(None, local.sort)]:
            if list(loop.changes(0)) == [((is_key,), n.Some(value, local.sort))]:
                return n.Tuple((local,), e.sort)
        raise _OtherUseError
