"""Summarise the loop that appends entries to a log, after deleting those that conflict.

Round ``i`` is about the position ``p``, which rises by one in each round. The body is interpreted
twice, with the length of the list as a symbol:

- if ``p`` is in the list, each path must leave it alone, or make it ``log[:p] + [entry]``;
- if ``p`` is past its end, each path must append the entry.

After the first change, ``p`` stays past the end. So the loop keeps the list up to the first round
that changes it, and appends the entries from that round on.

A loop may also append only where ``p == len(log)``, and after a gap leave the list alone or fail to
read ``log[p]``. It does the same if the first round has no gap, since no later one has; otherwise
it changes nothing.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace
from enum import Enum, auto
from functools import reduce

from ...ir import nodes as n
from ...ir import walk
from ...ir.object_fields import substitute
from ...ir.sorts import BOOL, INT, SeqSort
from .loop_variables import (
    ONE,
    Block,
    Variable,
    assign,
    linear_form,
    number,
    reads,
    substitute_in_block,
    target_of,
)

__all__ = ["summarise_append_loop"]

TRUE, FALSE = n.Literal(True, BOOL), n.Literal(False, BOOL)
SLACK = n.Var("distance from the end", INT)
"""How far the position is from the last element, or from the end. It is not negative."""


class _Shape(Enum):
    """What a list is, in terms of the log before the round."""

    WHOLE = auto()
    CUT = auto()  # log[:p]
    EXTENDED = auto()  # log[:p] + [entry]
    EMPTY = auto()


class _Place(Enum):
    """Where the position is, before the round."""

    INSIDE = auto()  # p < len(log)
    PAST_END = auto()  # p >= len(log), which is one of the next two
    AT_END = auto()
    AFTER_GAP = auto()


class _OtherLoopError(Exception):
    """The loop does something else to the list."""


def summarise_append_loop(s: n.Loop, log: Variable) -> Block | None:
    """Return statements without a loop, if this one only appends to ``log`` in that way."""
    if not isinstance(s.domain, n.Range) or not isinstance(log.sort, SeqSort):
        return None
    i, body = n.Var(s.name, INT), _inline_locals(s.body, log)
    past_end = n.Add(n.Size(log), n.Sub(i, s.domain.low))
    positions = list(_positions(body, log, i))
    attempts = [(x, (_Place.PAST_END, _Place.INSIDE)) for x in positions]
    for position, places in (
        *attempts,
        (past_end, (_Place.PAST_END,)),
        *((x, (_Place.AT_END, _Place.AFTER_GAP, _Place.INSIDE)) for x in positions),
    ):
        entries: set[n.Expr] = set()
        try:
            beyond, *others = (_Round(log, position, entries, x).interpret(body) for x in places)
        except _OtherLoopError:
            continue
        if len(entries) != 1:
            continue
        changes = n.If(n.Lt(position, n.Size(log)), (beyond, *others)[-1], TRUE, BOOL)
        if _Place.AFTER_GAP not in places:
            return _summary(s, log, position, entries.pop(), changes, beyond)
        has_no_gap = n.Le(substitute(position, i, s.domain.low), n.Size(log))
        check = n.And((beyond, n.Or((has_no_gap, n.Not(others[0])))))
        *start, change = _summary(s, log, position, entries.pop(), changes, check)
        assert isinstance(change, n.Branch)
        return *start, replace(change, test=n.And((change.test, has_no_gap)))
    return None


def _summary(
    s: n.Loop, log: Variable, position: n.Expr, entry: n.Expr, changes: n.Expr, check: n.Expr
) -> Block:
    """Build the new list. ``check`` is true, and can fail wherever a round that appends can."""
    assert isinstance(s.domain, n.Range)
    i, first, end, at = n.Var(s.name, INT), n.Var(f"first of {s.name}", INT), s.domain.high, s.span
    each = n.Generator(s.name, INT, s.domain, None, span=at)
    if isinstance(entry, n.SeqItem) and s.name not in walk.variable_names(entry.of):
        is_copy = _rises_by_one(entry.index, i)
    else:
        is_copy = False
    if isinstance(entry, n.SeqItem) and is_copy:
        low, high = (substitute(entry.index, i, x) for x in (first, end))
        tail: n.Expr = n.Slice(entry.of, low, high, log.sort, span=at)
    else:
        rest = replace(each, domain=replace(s.domain, low=first))
        tail = n.Fold(n.FoldOp.SEQ, entry, (rest,), log.sort, span=at)
    kept = n.Slice(log, None, substitute(position, i, first), log.sort, span=at)
    checked = n.LetIn(f"entry of {s.name}", entry, check, BOOL)
    changing = (replace(each, where=changes),)
    return (
        n.Let(f"check of {s.name}", n.Fold(n.FoldOp.ALL, checked, (each,), BOOL, span=at)),
        n.Let(first.name, n.Fold(n.FoldOp.MIN, i, changing, INT, end, span=at)),
        n.Branch(n.Lt(first, end), (assign(log, n.Concat(kept, tail, log.sort, span=at)),), ()),
    )


def _inline_locals(body: Block, log: Variable) -> Block:
    """Substitute the locals that have one value in a round, which does not depend on the log."""
    written = [target_of(x) for x in walk.statements_in(body)]
    for name in filter(None, written):
        s = next(x for x in walk.statements_in(body) if target_of(x) == name)
        if isinstance(s, n.Let) and written.count(name) == 1 and name not in reads(log):
            if reads(s.value).isdisjoint(written):
                body = substitute_in_block(body, n.Var(s.name, s.value.sort), s.value)
    return body


def _rises_by_one(e: n.Expr, i: n.Var) -> bool:
    return not any(i.name in walk.variable_names(x) for x in linear_form(n.Sub(e, i)))


def _positions(body: Block, log: Variable, i: n.Var) -> Iterator[n.Expr]:
    """Yield the candidates for ``p``: where the list is cut, and what its length is tested by."""
    written = {target_of(x) for x in walk.statements_in(body)}
    for e in walk.subexpressions(body):
        found: list[n.Expr] = []
        if isinstance(e, n.Slice) and e.of == log and e.high is not None:
            found = [e.high]
        elif isinstance(e, n.Lt | n.Le | n.Eq) and n.Size(log) in (e.left, e.right):
            found = [y for x in (e.left, e.right) for y in (x, n.Sub(x, ONE))]
        elif isinstance(e, n.Lt | n.Le | n.Eq) and e.left.sort == INT:
            gap = linear_form(n.Sub(e.left, e.right))
            if (sign := gap.pop(n.Size(log), 0)) in (1, -1) and gap:
                parts: list[n.Expr] = [n.Mul(number(-sign * k), y) for y, k in gap.items()]
                x = reduce(n.Add, parts)
                found = [x, n.Sub(x, ONE)]
        yield from (x for x in found if _rises_by_one(x, i) and reads(x).isdisjoint(written))


class _Round:
    """Interprets a round whose position is at some place. It adds what it appends to ``entries``.
    Its methods raise _OtherLoopError."""

    def __init__(self, log: Variable, position: n.Expr, entries: set[n.Expr], at: _Place) -> None:
        self.log, self.position, self.entries = log, position, entries
        self.start = _Shape.WHOLE if at is _Place.INSIDE else _Shape.CUT
        self.has_gap = at is _Place.AFTER_GAP
        self.ends = (_Shape.CUT,) if self.has_gap else (_Shape.WHOLE, _Shape.EXTENDED)
        past = n.Sub(position, SLACK)
        cut = {_Place.PAST_END: past, _Place.AFTER_GAP: n.Sub(past, ONE)}.get(at, position)
        self.lengths = {
            _Shape.WHOLE: n.Add(n.Add(position, ONE), SLACK),
            _Shape.CUT: cut,
            _Shape.EXTENDED: n.Add(cut, ONE),
            _Shape.EMPTY: number(0),
        }

    def interpret(self, body: Block) -> n.Expr:
        """Return the condition under which the round appends the entry."""
        return self.run(body, self.start, {})

    def run(self, body: Block, shape: _Shape, names: Mapping[n.Expr, n.Expr]) -> n.Expr:
        """Return the condition under which the statements end with the entry appended."""
        if not body:
            if shape not in self.ends:
                raise _OtherLoopError
            return TRUE if shape is _Shape.EXTENDED else FALSE
        s, rest = body[0], body[1:]
        if isinstance(s, n.Let | n.Assign) and target_of(s) in reads(self.log):
            return self.run(rest, self.shape_of(s.value, shape, names), names)
        if isinstance(s, n.Let):
            value = self.value_of(s.value, shape, names)
            after = self.run(rest, shape, {**names, n.Var(s.name, s.value.sort): value})
            is_checked = walk.may_raise_error(value)
            return n.LetIn(s.name, _known(value), after, BOOL) if is_checked else after
        if not isinstance(s, n.Branch):
            raise _OtherLoopError
        test = _known(self.value_of(s.test, shape, names))
        if test in (TRUE, FALSE):
            return self.run((s.then if test == TRUE else s.orelse) + rest, shape, names)
        if self.has_gap and _always_reads_item(test, self.log):
            return n.LetIn("failing test", test, FALSE, BOOL)
        then, orelse = (self.run(x + rest, shape, names) for x in (s.then, s.orelse))
        return n.If(test, then, orelse, BOOL)

    def shape_of(self, e: n.Expr, shape: _Shape, names: Mapping[n.Expr, n.Expr]) -> _Shape:
        def is_same(a: n.Expr, b: n.Expr) -> bool:
            return not linear_form(n.Sub(self.value_of(a, shape, names), b))

        match e:
            case _ if e == self.log:
                return shape
            case n.Slice(of, None, None):
                return self.shape_of(of, shape, names)
            case n.Slice(of, None, n.Expr() as high) if is_same(high, self.position):
                if self.shape_of(of, shape, names) in (_Shape.WHOLE, _Shape.CUT):
                    return _Shape.CUT
            case n.Slice(of, n.Expr() as low, None):
                if is_same(low, self.lengths[self.shape_of(of, shape, names)]):
                    return _Shape.EMPTY
            case n.Concat(left, n.Seq((entry,))):
                self.entries.add(value := _known(self.value_of(entry, shape, names)))
                is_new = reads(value).isdisjoint(reads(self.log))
                if is_new and self.shape_of(left, shape, names) is _Shape.CUT:
                    return _Shape.EXTENDED
            case n.Concat(left, right) if self.shape_of(right, shape, names) is _Shape.EMPTY:
                return self.shape_of(left, shape, names)
            case _:
                pass
        raise _OtherLoopError

    def value_of(self, e: n.Expr, shape: _Shape, names: Mapping[n.Expr, n.Expr]) -> n.Expr:
        """Rewrite an expression in terms of the list before the loop, and decide its tests."""

        def value(x: n.Expr) -> n.Expr:
            return self.value_of(x, shape, names)

        match e:
            case _ if e == self.log:
                raise _OtherLoopError
            case n.Var():
                return names.get(e, e)
            case n.Size(of) if of == self.log:
                return self.lengths[shape]
            case n.SeqItem(of, index) if of == self.log and (shape is _Shape.WHOLE or self.has_gap):
                if linear_form(n.Sub(value(index), self.position)):
                    raise _OtherLoopError
                return replace(e, index=self.position)
            case n.Lt(left, right) | n.Le(left, right) if left.sort == INT:
                return self.decide(replace(e, left=value(left), right=value(right)))
            case n.Eq(left, right) if left.sort == INT:
                a, b = value(left), value(right)
                bounds = self.decide(n.Le(a, b)), self.decide(n.Le(b, a))
                undecided = replace(e, left=a, right=b)
                return FALSE if FALSE in bounds else TRUE if bounds == (TRUE, TRUE) else undecided
            case n.Not(of):
                inner = value(of)
                return FALSE if inner == TRUE else TRUE if inner == FALSE else n.Not(inner)
            case n.And(parts) | n.Or(parts):
                neutral, final = (TRUE, FALSE) if isinstance(e, n.And) else (FALSE, TRUE)
                kept: list[n.Expr] = []
                for part in map(value, parts):
                    kept += [part] * (part != neutral)
                    if part == final:
                        break
                return replace(e, parts=tuple(kept)) if kept[1:] else (*kept, neutral)[0]
            case _:
                return walk.map_children(value, e)

    def decide(self, test: n.Lt | n.Le) -> n.Expr:
        """Return the value of a comparison if it is the same for every slack, and no error is lost
        with it. The summary evaluates the position."""
        partial = filter(walk.is_partial_operation, walk.subexpressions(test))
        if not set(partial).issubset(walk.subexpressions(self.position)):
            return test
        gap = linear_form(n.Sub(test.right, test.left))
        least, slope = gap.pop(ONE, 0) - isinstance(test, n.Lt), gap.pop(SLACK, 0)
        if not gap and (slope >= 0 if least >= 0 else slope <= 0):
            return TRUE if least >= 0 else FALSE
        return test


def _always_reads_item(e: n.Expr, log: Variable) -> bool:
    if isinstance(e, n.Not | n.Eq | n.Attr | n.TupleItem):
        return any(_always_reads_item(x, log) for x in walk.children(e))
    return isinstance(e, n.SeqItem) and e.of == log


def _known(e: n.Expr) -> n.Expr:
    if SLACK.name in walk.variable_names(e):
        raise _OtherLoopError
    return e
