"""Evaluate IR expressions over guarded values, so that one pass covers every state.

Like the interpreter, it evaluates from left to right and short-circuits as Python does: a part that
is not reached under the path condition has no effect and raises no error. The conditions of
run-time errors (an index out of range, None used as a value) are collected in ``mistakes``.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping
from dataclasses import field
from operator import add, eq, floordiv, le, lt, mod, mul, sub
from typing import TypeGuard, assert_never, cast

from ....spec.lang.classes import dataclass
from ....spec.lang.errors import InternalError
from ...ir import nodes as n
from ...ir.sorts import (
    INT,
    BagSort,
    MapSort,
    SeqSort,
    SetSort,
    Sort,
    SubsetSort,
    records_of,
)
from ...ir.walk import loop_of
from ..codec import Codec, Value
from .circuit import FALSE, TRUE, Circuit, Literal
from .reads import Reader
from .values import Cases, Guarded, Values

__all__ = ["Expressions", "Names", "State"]

State = dict[str, Guarded]
"""The guarded value of each field."""

Names = Mapping[str, Guarded]

OPERATORS: dict[type[n.Expr], Callable[[Value, Value], Value]] = {
    n.Add: add, n.Sub: sub, n.Mul: mul, n.Div: floordiv, n.Mod: mod, n.Min: min, n.Max: max,
    n.Concat: add, n.Eq: eq, n.Lt: lt, n.Le: le,
}  # fmt: skip

SIMPLE = {n.Literal, n.First, n.Field, n.After}
"""The nodes that are faster to evaluate than to memoise."""


@dataclass
class Expressions:
    """Evaluates expressions of one specification (after ``inline``).

    ``path`` is the condition under which the current expression is reached.
    """

    spec: n.Spec
    codec: Codec
    circuit: Circuit
    path: Literal = TRUE
    mistakes: list[Literal] = field(default_factory=list)
    stops_early: bool = False
    """Whether ``all`` and ``any`` over a sort stop at the deciding element, as an execution does. A
    proof counts the errors of all elements, because it covers every order of them."""

    def __post_init__(self) -> None:
        self.values = Values(self.circuit)
        self._reads = Reader()
        self._places: defaultdict[str, dict[int, int]] = defaultdict(dict)
        for tag, record in enumerate(self.codec.records):
            for place, (name, _) in enumerate(record.fields, 1):
                self._places[name][tag] = place
        self._memo: dict[tuple[int, ...], tuple[Guarded, Literal, list[Guarded]]] = {}

    def truth(
        self, e: n.Expr, state: State, after: State | None = None, where: Literal = TRUE
    ) -> Literal:
        """Encode a property of a state or of a step. Its errors count only under ``where``."""
        self.path = where
        self._after = after
        made: Literal = self.expr(e, {}, state)
        return made

    _after: State | None = None

    def wrong(self, literal: Literal) -> None:
        """Record a run-time error that occurs if ``literal`` and the path condition hold."""
        bad = self.circuit.both(self.path, literal)
        if bad != FALSE:
            self.mistakes.append(bad)

    def under(self, condition: Literal, run: Callable[[], Guarded], default: Guarded) -> Guarded:
        """Evaluate with ``condition`` added to the path condition."""
        before = self.path
        self.path = self.circuit.both(before, condition)
        made = default if self.path == FALSE else run()
        self.path = before
        return made

    def cases(self, e: n.Expr, names: Names, state: State) -> Cases:
        return self.values.cases(e.sort, self.expr(e, names, state))

    def expr(self, e: n.Expr, names: Names, state: State) -> Guarded:
        """Return the guarded value of an expression, memoised by its form and its inputs. Its
        errors are recorded under each path condition by which it is reached."""
        if type(e) is n.Var:
            return names[e.name]
        if type(e) in SIMPLE:
            return self._expr(e, names, state)
        reads = self._reads.get(id(e)) or self._reads.of(e)
        parts: list[Guarded] = [*map(names.__getitem__, reads.names)]
        if reads.fields:
            parts += map(state.__getitem__, reads.fields)
        if reads.after:
            assert self._after is not None
            parts += [self._after[x] for x in reads.after]
        key = (reads.form, *[x if type(x) is int else id(x) for x in parts])
        known = self._memo.get(key)
        if known is None:
            before, mistakes = self.path, self.mistakes
            self.path, self.mistakes = TRUE, []
            made = self._expr(e, names, state)
            if type(made) is dict and len(made) == 1:
                made = self.values.shared(made)
            wrong = self.circuit.any(self.mistakes) if self.mistakes else FALSE
            known = self._memo[key] = (made, wrong, parts)
            self.path, self.mistakes = before, mistakes
        if known[1] != FALSE:
            self.wrong(known[1])
        return known[0]

    def _expr(self, e: n.Expr, names: Names, state: State) -> Guarded:
        values, circuit = self.values, self.circuit
        e = cast("n.AnyExpr", e)
        match e:
            case n.Literal():
                return values.constant(e.sort, e.value)
            case n.First():
                return values.constant(e.sort, 0)
            case n.Var():
                return names[e.name]
            case n.Field():
                return state[e.name]
            case n.After():
                assert self._after is not None
                return self._after[e.name]
            case n.Fold():
                return self._fold(e, names, state)
            case n.Bind():
                bound = {**names, e.name: self.expr(e.value, names, state)}
                return self.expr(e.body, bound, state)
            case n.Constant():
                return values.constant(e.sort, self.codec.constant(e.name, e.sort))
            case n.Record():
                tag = self.codec.tags[e.sort]
                return self._product((tag,), e.args, names, state)
            case n.Tuple():
                return self._product((), e.items, names, state)
            case n.Attr():
                return self._attr(e, names, state)
            case n.IsRecord():
                tag = self.codec.tags[e.record]
                found = self.cases(e.of, names, state)
                return circuit.any(c for v, c in found.items() if v[0] == tag)
            case n.As():  # other classes may have fields of the same name, and of other sorts
                tags = {self.codec.tags[r] for r in records_of(e.sort)}
                return {v: c for v, c in self.cases(e.of, names, state).items() if v[0] in tags}
            case n.Some():
                return self.cases(e.of, names, state)
            case n.Item():
                found = self.cases(e.of, names, state)
                return values.of_cases(e.sort, values.map(found, lambda v: v[e.index]))
            case n.Unwrap():
                found = self.cases(e.of, names, state)
                self.wrong(found.get(None, FALSE))
                return values.of_cases(e.sort, {v: c for v, c in found.items() if v is not None})
            case n.IsNone():
                return self.cases(e.of, names, state).get(None, FALSE)
            case n.Not():
                return circuit.no(self.expr(e.of, names, state))
            case n.And():
                return self._and(e.parts, names, state)
            case n.Or():
                return self._or(e.parts, names, state)
            case n.Implies():
                left = self.expr(e.left, names, state)
                right = self.under(left, lambda: self.expr(e.right, names, state), FALSE)
                return circuit.either(circuit.no(left), right)
            case n.If():
                return self._if(e, names, state)
            case n.Eq():
                if _counted(e.left) or _counted(e.right):
                    return self._compare(e, names, state)
                if e.left.sort == e.right.sort:
                    left, right = self.expr(e.left, names, state), self.expr(e.right, names, state)
                    return values.equal(left, right, e.left.sort)
                x, y = self.cases(e.left, names, state), self.cases(e.right, names, state)
                return values.test(x, y, eq)
            case n.Lt() | n.Le():
                return self._compare(e, names, state)
            case n.Add() | n.Sub() | n.Mul() | n.Div() | n.Mod() | n.Min() | n.Max() | n.Concat():
                x, y = self.cases(e.left, names, state), self.cases(e.right, names, state)
                if isinstance(e, n.Div | n.Mod):
                    self.wrong(y.get(0, FALSE))
                    y = {v: c for v, c in y.items() if v != 0}
                return values.map2(x, y, OPERATORS[type(e)])
            case n.Get():
                assert isinstance(e.of.sort, MapSort)
                entries = self.expr(e.of, names, state)
                keys = self._keys(e.key, e.of.sort, names, state) if entries else {}
                return values.mux([(c, entries[i]) for i, c in keys.items()], e.sort)
            case n.Put():
                assert isinstance(e.sort, MapSort)
                entries = list(self.expr(e.of, names, state))
                keys = self._keys(e.key, e.sort, names, state) if entries else {}
                value = self._as_sort(e.value, e.sort.value, names, state)
                for i, c in keys.items():
                    entries[i] = values.choose(c, value, entries[i], e.sort.value)
                return tuple(entries)
            case n.Fill():
                assert isinstance(e.sort, MapSort)
                value = self._as_sort(e.value, e.sort.value, names, state)
                return (value,) * len(self.codec.values(e.sort.key))
            case n.MapOf():
                return self._map_of(e, names, state)
            case n.In():
                return self._in(e, names, state)
            case n.With() | n.Without():
                return self._changed(e, names, state)
            case n.Count():
                return self._count(e, names, state)
            case n.UnionOf():
                left, right = self.expr(e.left, names, state), self.expr(e.right, names, state)
                return {
                    x: circuit.either(left.get(x, FALSE), right.get(x, FALSE))
                    for x in {**left, **right}
                }
            case n.Intersect():
                left, right = self.expr(e.left, names, state), self.expr(e.right, names, state)
                return {x: circuit.both(c, right[x]) for x, c in left.items() if x in right}
            case n.Minus():
                left, right = self.expr(e.left, names, state), self.expr(e.right, names, state)
                return {
                    x: circuit.both(c, circuit.no(right.get(x, FALSE))) for x, c in left.items()
                }
            case n.Within():
                left, right = self.expr(e.left, names, state), self.expr(e.right, names, state)
                return circuit.all(
                    circuit.either(circuit.no(c), right.get(x, FALSE)) for x, c in left.items()
                )
            case n.SetOf():
                return self._set_of(e, names, state)
            case n.Size():
                return self._size(e, names, state)
            case n.At():
                return self._at(e, names, state)
            case n.Slice():
                return self._slice(e, names, state)
            case n.Seq():
                return self._product((), e.items, names, state)
            case n.All():
                return dict.fromkeys(self.codec.values(e.of), TRUE)
            case n.Range():
                x, y = self.cases(e.low, names, state), self.cases(e.high, names, state)
                return values.map2(x, y, lambda v, w: tuple(range(v, w)))
            case n.Members():
                assert isinstance(e.of.sort, SubsetSort)
                members = self.codec.members(e.of.sort)
                found = self.cases(e.of, names, state)
                return values.of_cases(e.sort, values.map(found, lambda v: frozenset(members[v])))
            case n.Of():
                tag = self.codec.tags[e.record]
                return {x: c for x, c in self.elements(e.collection, names, state) if x[0] == tag}
            case n.Call():
                raise InternalError("helpers must be inlined before encoding")
            case _:
                assert_never(e)

    def _as_sort(self, e: n.Expr, sort: Sort, names: Names, state: State) -> Guarded:
        """Evaluate ``e`` in the representation of ``sort``, a supersort of its own."""
        made = self.expr(e, names, state)
        if e.sort == sort or type(e.sort) is type(sort):
            return made
        return self.values.of_cases(sort, self.values.cases(e.sort, made))

    def _attr(self, e: n.Attr, names: Names, state: State) -> Guarded:
        """Encode a record's field. An earlier test has excluded the classes that lack it."""
        places = self._places[e.name]
        found = self.cases(e.of, names, state)
        known = {v: c for v, c in found.items() if v[0] in places}
        return self.values.of_cases(e.sort, self.values.map(known, lambda v: v[places[v[0]]]))

    def _product(
        self, head: tuple[Value, ...], parts: tuple[n.Expr, ...], names: Names, state: State
    ) -> Cases:
        made: Cases = {head: TRUE}
        for part in parts:
            made = self.values.map2(made, self.cases(part, names, state), lambda v, w: (*v, w))
        return made

    def _and(self, parts: tuple[n.Expr, ...], names: Names, state: State) -> Literal:
        before, so_far = self.path, TRUE
        for part in parts:
            so_far = self.circuit.both(so_far, self.expr(part, names, state))
            self.path = self.circuit.both(before, so_far)
            if FALSE in (so_far, self.path):
                break
        self.path = before
        return so_far

    def _or(self, parts: tuple[n.Expr, ...], names: Names, state: State) -> Literal:
        before, so_far = self.path, FALSE
        for part in parts:
            so_far = self.circuit.either(so_far, self.expr(part, names, state))
            self.path = self.circuit.both(before, self.circuit.no(so_far))
            if so_far == TRUE or self.path == FALSE:
                break
        self.path = before
        return so_far

    def _if(self, e: n.If, names: Names, state: State) -> Guarded:
        test = self.expr(e.test, names, state)
        no = self.circuit.no(test)
        if self.circuit.both(self.path, no) == FALSE:
            return self._as_sort(e.then, e.sort, names, state)
        if self.circuit.both(self.path, test) == FALSE:
            return self._as_sort(e.orelse, e.sort, names, state)
        then = self.under(test, lambda: self._as_sort(e.then, e.sort, names, state), {})
        orelse = self.under(no, lambda: self._as_sort(e.orelse, e.sort, names, state), {})
        return self.values.choose(test, then, orelse, e.sort)

    def _compare(self, e: n.Eq | n.Lt | n.Le, names: Names, state: State) -> Literal:
        x, y = self._measured(e.left, e.right, names, state)
        return self.values.test(x, y, OPERATORS[type(e)])

    def _measured(
        self, left: n.Expr, right: n.Expr, names: Names, state: State
    ) -> tuple[Cases, Cases]:
        """Evaluate both sides of a comparison of ints. The size of a set or bag saturates just
        above the largest value of the other side."""
        if _counted(left) and not _counted(right):
            y = self.cases(right, names, state)
            return self._size(left, names, state, most=max(y, default=0) + 1), y
        if _counted(right) and not _counted(left):
            x = self.cases(left, names, state)
            return x, self._size(right, names, state, most=max(x, default=0) + 1)
        return self.cases(left, names, state), self.cases(right, names, state)

    def _keys(self, e: n.Expr, sort: MapSort, names: Names, state: State) -> Cases:
        found = self.cases(e, names, state)
        return self.values.map(found, lambda v: self.codec.key_number(sort.key, v))

    def _map_of(self, e: n.MapOf, names: Names, state: State) -> Guarded:
        assert isinstance(e.sort, MapSort)
        sorts = getattr(e.sort.key, "items", (e.sort.key,))
        entries = []
        for key in self.codec.values(e.sort.key):
            parts = key if len(e.names) > 1 else (key,)
            bound = dict(names)
            for name, sort, part in zip(e.names, sorts, parts, strict=True):
                bound[name] = self.values.constant(sort, part)
            entries.append(self._as_sort(e.value, e.sort.value, bound, state))
        return tuple(entries)

    def _in(self, e: n.In, names: Names, state: State) -> Literal:
        circuit = self.circuit
        x = self.cases(e.of, names, state)
        held = self.expr(e.collection, names, state)
        match e.collection.sort:
            case SetSort():
                return circuit.any(circuit.both(c, held.get(v, FALSE)) for v, c in x.items())
            case BagSort():
                return circuit.any(
                    circuit.both(c, circuit.no(held[v].get(0, FALSE)))
                    for v, c in x.items()
                    if v in held
                )
            case _:
                return self.values.test(x, held, lambda v, s: v in s)

    def _changed(self, e: n.With | n.Without, names: Names, state: State) -> Guarded:
        """Encode adding an element to, or removing it from, a set or bag."""
        circuit = self.circuit
        held = dict(self.expr(e.collection, names, state))
        x = self.cases(e.element, names, state)
        adds = isinstance(e, n.With)
        if isinstance(e.sort, SetSort):
            for v, c in x.items():
                old = held.get(v, FALSE)
                held[v] = circuit.either(old, c) if adds else circuit.both(old, circuit.no(c))
            return held
        for v, c in x.items():
            old = held.get(v, {0: TRUE})
            if not adds:
                self.wrong(circuit.both(c, old.get(0, FALSE)))
            changed = {k + (1 if adds else -1): d for k, d in old.items() if adds or k > 0}
            held[v] = self.values.choose(c, changed, old, INT)
        return held

    def _count(self, e: n.Count, names: Names, state: State) -> Cases:
        held = self.expr(e.bag, names, state)
        x = self.cases(e.element, names, state)
        zero: Cases = {0: TRUE}
        made: Cases = self.values.mux([(c, held.get(v, zero)) for v, c in x.items()], INT)
        return made

    def _set_of(self, e: n.SetOf, names: Names, state: State) -> Guarded:
        if isinstance(e.sort, BagSort):
            if e.items:
                raise InternalError("a bag is built by adding to it")
            return {}
        return self.values.gathered(
            way for item in e.items for way in self.cases(item, names, state).items()
        )

    def _size(self, e: n.Size, names: Names, state: State, *, most: int | None = None) -> Cases:
        """Encode the number of elements, saturating at ``most``."""
        held = self.expr(e.of, names, state)

        def plus(v: int, w: int) -> int:
            return v + w if most is None else min(v + w, most)

        match e.of.sort:
            case SetSort():
                total: Cases = {0: TRUE}
                for c in held.values():
                    one = {v: k for v, k in ((0, self.circuit.no(c)), (1, c)) if k != FALSE}
                    total = self.values.map2(total, one, plus)
                return total
            case BagSort():
                total = {0: TRUE}
                for counts in held.values():
                    total = self.values.map2(total, counts, plus)
                return total
            case _:
                return self.values.map(held, len)

    def _at(self, e: n.At, names: Names, state: State) -> Guarded:
        s, i = self.cases(e.of, names, state), self.cases(e.index, names, state)
        parts: dict[Value, list[Literal]] = {}
        for v, k, lit in self.values.pairs(s, i):
            if 0 <= k < len(v):
                parts.setdefault(v[k], []).append(lit)
            else:
                self.wrong(lit)
        return self.values.of_cases(e.sort, {v: self.circuit.any(c) for v, c in parts.items()})

    def _slice(self, e: n.Slice, names: Names, state: State) -> Cases:
        made = self.cases(e.of, names, state)
        if e.high is not None:
            high = self.cases(e.high, names, state)
            self._not_negative(high)
            made = self.values.map2(made, high, lambda v, k: v[: max(k, 0)])
        if e.low is not None:
            low = self.cases(e.low, names, state)
            self._not_negative(low)
            made = self.values.map2(made, low, lambda v, k: v[max(k, 0) :])
        return made

    def _not_negative(self, x: Cases) -> None:
        for v, c in x.items():
            if v < 0:
                self.wrong(c)

    # ------------------------------------------------------------------------ comprehensions
    def elements(
        self, domain: n.Expr, names: Names, state: State
    ) -> Iterator[tuple[Value, Literal]]:
        """Yield the possible elements of a domain, each with the condition that it is present. The
        elements of a sequence come index by index."""
        held = self.expr(domain, names, state)
        match domain.sort:
            case SetSort():
                yield from [(v, c) for v, c in held.items() if c != FALSE]
            case BagSort():
                no = self.circuit.no
                yield from [(v, no(counts.get(0, FALSE))) for v, counts in held.items()]
            case _:
                longest = max((len(s) for s in held), default=0)
                for place in range(longest):
                    ways = ((s[place], c) for s, c in held.items() if place < len(s))
                    yield from self.values.gathered(ways).items()

    def bindings(
        self, generators: tuple[n.Generator, ...], names: Names, state: State
    ) -> Iterator[tuple[Names, Literal]]:
        """Yield every binding of the generators with its condition, which is part of the path
        condition while the caller processes that binding."""
        if not generators:
            yield names, TRUE
            return
        g, *rest = generators
        before = self.path
        for value, there in self.elements(g.domain, names, state):
            bound = {**names, g.name: self.values.constant(g.sort, value)}
            self.path = self.circuit.both(before, there)
            counts = there
            if g.where is not None and self.path != FALSE:
                counts = self.circuit.both(there, self.expr(g.where, bound, state))
                self.path = self.circuit.both(before, counts)
            if self.path != FALSE:
                for inner, c in self.bindings(tuple(rest), bound, state):
                    yield inner, self.circuit.both(counts, c)
            self.path = before

    def _fold(self, e: n.Fold, names: Names, state: State) -> Guarded:
        circuit = self.circuit
        match e.op:
            case n.Op.ALL:
                return circuit.no(self._decided(e, names, state))
            case n.Op.ANY:
                return self._decided(e, names, state)
            case n.Op.SET:
                return self._yielded(e, names, state)
            case n.Op.LOOP:
                name, first, rounds = loop_of(e)
                carried = self.expr(first, names, state)
                for bound, c in self.bindings((rounds,), names, state):
                    after = self.expr(e.body, {**bound, name: carried}, state)
                    carried = self.values.choose(c, after, carried, e.sort)
                return carried
            case n.Op.SUM:
                total: Cases = {0: TRUE}
                for bound, c in self.bindings(e.generators, names, state):
                    value = self.cases(e.body, bound, state)
                    part = self.values.choose(c, value, {0: TRUE}, INT)
                    total = self.values.map2(total, part, add)
                return total
            case n.Op.SEQ:
                made: Cases = {(): TRUE}
                for bound, c in self.bindings(e.generators, names, state):
                    value = self.values.map(self.cases(e.body, bound, state), lambda v: (v,))
                    part = self.values.choose(c, value, {(): TRUE}, SeqSort(INT))
                    made = self.values.map2(made, part, add)
                return made
            case n.Op.MIN | n.Op.MAX:
                return self._extremum(e, names, state)
            case _:
                assert_never(e.op)

    def _yielded(self, e: n.Fold, names: Names, state: State) -> Cases:
        """Return the set of the values that the body takes."""
        return self.values.gathered(
            (v, self.circuit.both(c, d))
            for bound, c in self.bindings(e.generators, names, state)
            for v, d in self.cases(e.body, bound, state).items()
        )

    def _decided(self, e: n.Fold, names: Names, state: State) -> Literal:
        """Return the literal that some element makes ``any`` true, or ``all`` false."""
        circuit = self.circuit
        in_order = all(
            isinstance(g.domain.sort, SeqSort) or (self.stops_early and isinstance(g.domain, n.All))
            for g in e.generators
        )
        found: list[Literal] = []

        def while_open(first: int) -> int:
            """Guard the errors from index ``first`` on: no earlier element has decided the
            result."""
            if in_order and len(self.mistakes) > first:
                open_ = circuit.no(circuit.any(found))
                self.mistakes[first:] = [circuit.both(open_, m) for m in self.mistakes[first:]]
            return len(self.mistakes)

        counted = len(self.mistakes)
        for bound, c in self.bindings(e.generators, names, state):
            true = self.expr(e.body, bound, state)
            counted = while_open(counted)
            found.append(circuit.both(c, true if e.op is n.Op.ANY else circuit.no(true)))
            if found[-1] == TRUE:
                break
        while_open(counted)
        return circuit.any(found)

    def _extremum(self, e: n.Fold, names: Names, state: State) -> Guarded:
        """Encode the minimum or maximum, or the default for an empty domain."""
        circuit = self.circuit
        present = self._yielded(e, names, state)
        made: Cases = {}
        none_better = TRUE
        for v in sorted(present, reverse=e.op is n.Op.MAX):
            made[v] = circuit.both(none_better, present[v])
            none_better = circuit.both(none_better, circuit.no(present[v]))
        if e.default is None:
            self.wrong(none_better)
            return made
        fallback = self.cases(e.default, names, state)
        return self.values.choose(circuit.no(none_better), made, fallback, INT)


def _counted(e: n.Expr) -> TypeGuard[n.Size]:
    """Return whether ``e`` is the size of a set or bag."""
    return isinstance(e, n.Size) and isinstance(e.of.sort, SetSort | BagSort)
