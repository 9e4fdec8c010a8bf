"""Random expressions of a wanted type, as Python text that mypy accepts.

An expression of depth 0 is a name, a literal or a lookup; a deeper one combines shallower ones. The
simplest way to make something stands first in every list of options. Tests narrow types the way
mypy and the front end do: ``x is None or x.term < t`` can be drawn, because the right part is drawn
in a scope that knows that x is present.
"""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Callable, Sequence
from functools import partial

from ballotproof.model_check.ir import sorts as ir
from ballotproof.model_check.ir.sorts import INT

from .choices import Choices
from .vocabulary import (
    Expr,
    Helper,
    Scope,
    StateField,
    World,
    fits,
    joined,
)

__all__ = ["MANY", "MYPY_KNOWS", "UNTYPED", "WANTED", "Make", "Values"]

UNTYPED, MYPY_KNOWS, WANTED = 0, 1, 2
"""Whether the place of an expression fixes its type: not at all; for mypy, which infers the type of
``()`` or ``A() if p else B()`` from the outside in; or for the front end too."""

MANY = 1000  # more than any sum or count that can come up

Make = Callable[[], Expr]


class Values(ABC):
    """Draws values over one world: names, literals, lookups, records, sequences and sets."""

    def __init__(self, choices: Choices, world: World) -> None:
        self.c = choices
        self.world = world

    # ------------------------------------------------------------------------ what can be made
    def can(self, sort: ir.Sort, scope: Scope, typed: int = UNTYPED) -> bool:
        """Whether there is an expression of this type: an unordered sort has no literals."""
        match sort:
            case ir.BoolSort() | ir.IntSort() | ir.EnumSort() | ir.SetSort():
                return True
            case ir.ElementSort(ordered=True):
                return True
            case ir.OptionSort() if typed or self.can(sort.of, scope):
                return True
            case ir.SeqSort() if typed or self.can(sort.of, scope):
                return True
            case ir.RecordSort() if all(self.can(s, scope, WANTED) for _, s in sort.fields):
                return True
            case ir.UnionSort() if any(self.can(r, scope, typed) for r in sort.records):
                return True
            case ir.TupleSort() if all(self.can(s, scope, typed) for s in sort.items):
                return True
            case _:
                return bool(self.known(sort, scope)) or bool(self._lookups(sort, scope))

    def known(self, sort: ir.Sort, scope: Scope) -> list[Expr]:
        """The names and attributes of this type, those bound last first."""
        return [e for e in scope.paths() if fits(e.sort, sort)]

    def _lookups(self, sort: ir.Sort, scope: Scope) -> list[tuple[str, StateField, str, ir.Sort]]:
        """Maps whose entries are of this type or, as records, have an attribute of it."""
        found = []
        for text, f in scope.maps():
            if not all(self._key_can(k, scope) for k in f.keys):
                continue
            if fits(f.sort, sort):
                found.append((text, f, "", f.sort))
            if isinstance(f.sort, ir.RecordSort):
                for name, inner in f.sort.fields:
                    if fits(inner, sort):
                        found.append((text, f, f".{name}", inner))
        return found

    def _key_can(self, key: ir.Sort, scope: Scope) -> bool:
        if isinstance(key, ir.EnumSort) or (isinstance(key, ir.ElementSort) and key.ordered):
            return True
        return bool(self.known(key, scope))

    def key(self, keys: Sequence[ir.Sort], scope: Scope, depth: int = 0) -> str:
        """A key of a map, as it stands between the brackets."""
        if len(keys) > 1:
            pairs = self.known(ir.TupleSort(tuple(keys)), scope)
            if pairs and self.c.chance(30):
                return self.c.pick(pairs).text
        parts = []
        for sort in keys:
            known = self.known(sort, scope)
            simple = known and not (depth > 0 and self.c.chance(10))
            e = self.c.pick(known) if simple else self.value(sort, scope, depth, MYPY_KNOWS)
            parts.append(e.text)
        return ", ".join(parts)

    # ---------------------------------------------------------------------------------- values
    def value(self, sort: ir.Sort, scope: Scope, depth: int, typed: int = UNTYPED) -> Expr:
        """An expression of the type, as it may be stored: ints and lengths within their bounds."""
        match sort:
            case ir.IntSort():
                return self.stored(self.number(scope, depth))
            case ir.BoolSort():
                return self.condition(scope, depth)
            case ir.SeqSort():
                return self._cut(self.sequence(sort, scope, depth, typed))
            case ir.TupleSort():
                return self._tuple(sort, scope, depth, typed)
            case _:
                return self._one_of(self._ways(sort, scope, depth, typed))

    def stored(self, e: Expr) -> Expr:
        """The number, kept within the bounds of stored ints."""
        low, high = self.world.low, self.world.high
        text = e.text
        if e.low < low:
            text = f"max({low}, {text})"
        if e.high > high:
            text = f"min({high}, {text})" if self.c.chance(50) else f"min({text}, {high})"
        return Expr(text, INT, max(low, e.low), min(high, e.high), e.path and text == e.text)

    def _cut(self, e: Expr) -> Expr:
        if e.high <= self.world.length:
            return e
        return Expr(f"({e.text})[:{self.world.length}]", e.sort, 0, self.world.length)

    def _one_of(self, ways: list[tuple[int, Make]]) -> Expr:
        return self.c.weighted(ways)()

    def _ways(self, sort: ir.Sort, scope: Scope, depth: int, typed: int) -> list[tuple[int, Make]]:
        """How to make a value of a type without arithmetic, with weights."""
        ways: list[tuple[int, Make]] = []
        known = self.known(sort, scope)
        if known:
            ways.append((8, lambda: self.c.pick(known)))
        ways += self._literals(sort, scope, depth, typed)
        if depth > 0 or not ways:
            ways += self._lookup_ways(sort, scope, depth)
        if depth > 0:
            ways += self._general(sort, scope, depth, typed)
        return ways

    def _literals(
        self, sort: ir.Sort, scope: Scope, depth: int, typed: int
    ) -> list[tuple[int, Make]]:
        below = max(0, depth - 1)
        match sort:
            case ir.ElementSort(ordered=True):
                return [(3, lambda: Expr(f"{sort.name}.first()", sort))]
            case ir.EnumSort():
                return [(6, lambda: Expr(f"{sort.name}.{self.c.pick(sort.members)}", sort))]
            case ir.RecordSort() if self.can(sort, scope, typed):
                if all(self.can(s, scope, WANTED) for _, s in sort.fields):
                    return [(5, lambda: self.construct(sort, scope, below))]
                return []
            case ir.UnionSort():
                some = [r for r in sort.records if self.can(r, scope, typed)]
                return [(4, partial(self.value, r, scope, depth, typed)) for r in some]
            case ir.OptionSort():
                ways: list[tuple[int, Make]] = []
                if typed:
                    ways.append((3, lambda: Expr("None", sort)))
                if self.can(sort.of, scope, min(typed, MYPY_KNOWS)):
                    inner = min(typed, MYPY_KNOWS)
                    ways.append((6, lambda: self.value(sort.of, scope, depth, inner)))
                return ways
            case ir.SetSort():
                return self._set_literals(sort, scope, depth, typed)
            case _:
                return []

    def construct(self, record: ir.RecordSort, scope: Scope, depth: int) -> Expr:
        """A record, with some of the arguments by name."""
        named = self.c.below(len(record.fields) + 1) if self.c.chance(30) else 0
        parts = []
        for i, (name, sort) in enumerate(record.fields):
            e = self.value(sort, scope, depth, WANTED)
            by_name = i >= len(record.fields) - named
            parts.append(f"{name}={e.text}" if by_name else e.text)
        return Expr(f"{record.name}({', '.join(parts)})", record)

    def _lookup_ways(self, sort: ir.Sort, scope: Scope, depth: int) -> list[tuple[int, Make]]:
        """``self.f[k]`` and ``self.f[k].x``."""
        found = self._lookups(sort, scope)

        def look_up() -> Expr:
            text, f, attribute, inner = self.c.pick(found)
            key = self.key(f.keys, scope, max(0, depth - 1))
            return scope.read(f"{text}[{key}]{attribute}", inner)

        ways: list[tuple[int, Make]] = [(6, look_up)] if found else []
        for text, f in scope.maps():
            own = scope.own_entries.get(f.name)
            if own is not None and fits(f.sort, sort) and text == f"self.{f.name}":
                ways.append((4, partial(scope.read, f"self.{f.name}[{own}]", f.sort)))
        return ways

    def _general(
        self, sort: ir.Sort, scope: Scope, depth: int, typed: int
    ) -> list[tuple[int, Make]]:
        """What there is for every type: choices, optional values, indices, calls."""
        ways: list[tuple[int, Make]] = []
        inner = sort.of if isinstance(sort, ir.OptionSort) else sort
        if (typed or not isinstance(inner, ir.UnionSort)) and self.can(sort, scope, UNTYPED):
            ways.append((2, lambda: self.ternary(sort, scope, depth, min(typed, MYPY_KNOWS))))
        if not isinstance(sort, ir.OptionSort) and self.can(sort, scope, UNTYPED):
            maybe = [
                e
                for e in scope.paths()
                if isinstance(e.sort, ir.OptionSort) and fits(e.sort.of, sort)
            ]
            if maybe and not isinstance(sort, ir.UnionSort):
                ways.append((3, lambda: self._if_present(self.c.pick(maybe), sort, scope, depth)))
        helpers = [
            (state, h)
            for state, h in scope.value_helpers()
            if h.result is not None and fits(h.result, sort) and self._callable(h, scope)
        ]
        if helpers:
            ways.append((2, lambda: self.call(*self.c.pick(helpers), scope, depth)))
        ways += self._indices(sort, scope, depth, typed)
        ordered = sort.of if isinstance(sort, ir.OptionSort) else sort
        if isinstance(ordered, ir.ElementSort) and ordered.ordered:
            ways.append((2, lambda: self.extremum(ordered, sort, scope, depth)))
        return ways

    def ternary(self, sort: ir.Sort, scope: Scope, depth: int, typed: int) -> Expr:
        """``a if test else b``."""
        test = self.condition(scope, depth - 1, truthy=True)
        then = self.value(sort, scope.knowing(test.yes), depth - 1, typed)
        orelse = self.value(sort, scope.knowing(test.no), depth - 1, typed)
        made = joined(then.sort, orelse.sort)
        low, high = min(then.low, orelse.low), max(then.high, orelse.high)
        return Expr(f"({then.text} if {test.text} else {orelse.text})", made, low, high)

    def _if_present(self, e: Expr, sort: ir.Sort, scope: Scope, depth: int) -> Expr:
        assert isinstance(e.sort, ir.OptionSort)
        other = self.value(sort, scope, depth - 1)
        if self.c.chance(50):
            text = f"({other.text} if {e.text} is None else {e.text})"
        else:
            text = f"({e.text} if {e.text} is not None else {other.text})"
        whole = scope.read(text, joined(e.sort.of, other.sort))
        return Expr(text, whole.sort, min(whole.low, other.low), max(whole.high, other.high))

    def _callable(self, h: Helper, scope: Scope) -> bool:
        return all(self.can(s, scope, WANTED) for _, s in h.parameters)

    def call(self, state: str, h: Helper, scope: Scope, depth: int) -> Expr:
        """A helper called for its value."""
        assert h.result is not None
        return scope.read(f"{state}.{h.name}({self.arguments(h, scope, depth - 1)})", h.result)

    def arguments(self, h: Helper, scope: Scope, depth: int) -> str:
        named = len(h.parameters) - (1 if h.parameters and self.c.chance(15) else 0)
        parts = []
        for i, (name, sort) in enumerate(h.parameters):
            text = self.value(sort, scope, max(0, depth), WANTED).text
            parts.append(text if i < named else f"{name}={text}")
        return ", ".join(parts)

    # ------------------------------------------------------------------------------- sequences
    def sequence(self, sort: ir.SeqSort, scope: Scope, depth: int, typed: int = UNTYPED) -> Expr:
        """A sequence of any length."""
        ways: list[tuple[int, Make]] = []
        known = self.known(sort, scope)
        if known:
            ways.append((6, lambda: self.c.pick(known)))
        if typed:
            ways.append((2, lambda: Expr("()", sort)))
        item = self.can(sort.of, scope)
        if item:
            ways.append((4, lambda: self._items(sort, 1, scope, depth)))
        if item and typed == WANTED and self.world.length > 1:
            ways.append((2, lambda: self._items(sort, 2, scope, depth)))
        if depth > 0 or not ways:
            ways += self._lookup_ways(sort, scope, depth)
        if depth > 0:
            ways += self._general(sort, scope, depth, typed)
            if item:
                ways.append((5, lambda: self._concat(sort, scope, depth)))
                ways.append((2, lambda: self._slice(sort, scope, depth)))
                ways.append((2, lambda: self._sequence_of(sort, scope, depth)))
        if not ways:  # nothing to put in, and no place that gives () a type
            raise AssertionError(f"no way to make {sort}")
        return self._one_of(ways)

    def _items(self, sort: ir.SeqSort, count: int, scope: Scope, depth: int) -> Expr:
        items = [self.value(sort.of, scope, max(0, depth - 1)).text for _ in range(count)]
        return Expr(f"({', '.join(items)},)", sort, count, count)

    def _concat(self, sort: ir.SeqSort, scope: Scope, depth: int) -> Expr:
        left = self.sequence(sort, scope, depth - 1)
        match self.c.below(4):
            case 0:
                right = self._items(sort, 1, scope, depth - 1)
                text = f"({left.text} + {right.text})"
            case 1:
                right = self._items(sort, 1, scope, depth - 1)
                text = f"(*{left.text}, {right.text[1:]}"
            case 2:
                right = self._items(sort, 2, scope, depth - 1)
                text = f"({left.text} + {right.text})"
            case _:
                right = self.sequence(sort, scope, depth - 1)
                text = f"({left.text} + {right.text})"
        return Expr(text, sort, left.low + right.low, left.high + right.high)

    def _slice(self, sort: ir.SeqSort, scope: Scope, depth: int) -> Expr:
        of = self.sequence(sort, scope, depth - 1)
        first, last = "", ""
        kind = self.c.below(3)
        bound = self.index if self.may_fail(scope) and self.c.chance(30) else self.natural
        if kind != 0:
            first = bound(scope, depth - 1).text
        if kind != 1:
            last = bound(scope, depth - 1).text
        return Expr(f"({of.text})[{first}:{last}]", sort, 0, of.high)

    def _sequence_of(self, sort: ir.SeqSort, scope: Scope, depth: int) -> Expr:
        """``tuple(... for x in <something with an order>)``."""
        text, inner, count = self.row_generator(scope, depth - 1)
        where = ""
        if self.c.chance(40):
            test = self.condition(inner, depth - 1, truthy=True)
            where, inner = f" if {test.text}", inner.knowing(test.yes)
        item = self.value(sort.of, inner, depth - 1)
        return Expr(f"tuple({item.text} {text}{where})", sort, 0, count)

    def _indices(
        self, sort: ir.Sort, scope: Scope, depth: int, typed: int
    ) -> list[tuple[int, Make]]:
        """``log[i]``, guarded or, where mistakes are allowed, not."""
        paths = scope.paths()
        rows = [e for e in paths if isinstance(e.sort, ir.SeqSort) and fits(e.sort.of, sort)]
        entries = [
            (text, f)
            for text, f in scope.maps()
            if isinstance(f.sort, ir.SeqSort) and fits(f.sort.of, sort)
            if all(self._key_can(k, scope) for k in f.keys)
        ]
        pairs = [
            (e, i)
            for e in paths
            if isinstance(e.sort, ir.TupleSort)
            for i, s in enumerate(e.sort.items)
            if fits(s, sort)
        ]
        ways: list[tuple[int, Make]] = []
        if pairs:
            ways.append((4, lambda: self._item(*self.c.pick(pairs), scope)))
        if not rows and not entries:
            return ways

        def some_row() -> Expr:
            if rows and not (entries and self.c.chance(60)):
                return self.c.pick(rows)
            text, f = self.c.pick(entries)
            return scope.read(f"{text}[{self.key(f.keys, scope)}]", f.sort)

        def guarded() -> Expr:
            row, i = some_row(), self.index(scope, depth - 1)
            other = self.value(sort, scope, depth - 1, min(typed, MYPY_KNOWS))
            assert isinstance(row.sort, ir.SeqSort)
            here = scope.read("", row.sort.of)
            least = "0 <= " if i.low < 0 else ""
            test = f"{least}{i.text} < len({row.text})"
            text = f"({row.text}[{i.text}] if {test} else {other.text})"
            low, high = min(here.low, other.low), max(here.high, other.high)
            return Expr(text, joined(row.sort.of, other.sort), low, high)

        def unguarded() -> Expr:
            row, i = some_row(), self.index(scope, depth - 1)
            assert isinstance(row.sort, ir.SeqSort)
            return scope.read(f"{row.text}[{i.text}]", row.sort.of)

        if self.can(sort, scope) and not isinstance(sort, ir.UnionSort):
            ways.append((6, guarded))
        if self.may_fail(scope):
            ways.append((5, unguarded))
        return ways

    def may_fail(self, scope: Scope) -> bool:
        return self.world.partial and not scope.total

    def _item(self, e: Expr, i: int, scope: Scope) -> Expr:
        assert isinstance(e.sort, ir.TupleSort)
        return scope.read(f"{e.text}[{i}]", e.sort.items[i])

    def _tuple(self, sort: ir.TupleSort, scope: Scope, depth: int, typed: int) -> Expr:
        known = self.known(sort, scope)
        if not all(self.can(s, scope, typed) for s in sort.items):
            if known:
                return self.c.pick(known)
            return self._one_of(self._lookup_ways(sort, scope, 0))
        if known and self.c.chance(40):
            return self.c.pick(known)
        typed = min(typed, MYPY_KNOWS)
        items = [self.value(s, scope, max(0, depth - 1), typed) for s in sort.items]
        return Expr(f"({', '.join(e.text for e in items)})", sort)

    # ------------------------------------------------------------------------------------ sets
    def _set_literals(
        self, sort: ir.SetSort, scope: Scope, depth: int, typed: int
    ) -> list[tuple[int, Make]]:
        below = max(0, depth - 1)
        empty = "frozenset()" if typed else f"frozenset[{sort.of}]()"
        ways: list[tuple[int, Make]] = [(2, lambda: Expr(empty, sort))]
        if self.can(sort.of, scope):
            ways.append((4, lambda: self._frozen(sort, scope, below)))
        whole = self._whole_sets(sort, scope)
        if whole:
            ways.append((2 * len(whole), lambda: self.c.pick(whole)))
        if depth > 0:
            ways.append((4, lambda: self._set_operation(sort, scope, depth)))
            ways.append((3, lambda: self._set_of(sort, scope, depth)))
        return ways

    def _frozen(self, sort: ir.SetSort, scope: Scope, depth: int) -> Expr:
        return Expr(f"frozenset({self.set_display(sort, scope, depth)})", sort)

    def set_display(self, sort: ir.SetSort, scope: Scope, depth: int) -> str:
        """``{a, b}``: a set to be looked at on the spot, since it cannot be stored."""
        count = 1 + self.c.below(2)
        items = [self.value(sort.of, scope, depth).text for _ in range(count)]
        return f"{{{', '.join(items)}}}"

    def _whole_sets(self, sort: ir.SetSort, scope: Scope) -> list[Expr]:
        """All of a sort, a quorum, a set field, or its elements of one class, as a frozenset."""
        found = []
        if isinstance(sort.of, ir.ElementSort | ir.EnumSort):
            found.append(Expr(f"frozenset({sort.of})", sort))
        for e in scope.paths():
            whole = isinstance(e.sort, ir.SubsetSort) and e.sort.of == sort.of
            if whole or e.sort == ir.SeqSort(sort.of):
                found.append(Expr(f"frozenset({e.text})", sort))
        for text, f in scope.collections("set", "bag"):
            if f.sort == sort.of:
                found.append(Expr(f"frozenset({text})", sort))
            elif isinstance(f.sort, ir.UnionSort) and sort.of in f.sort.records:
                found.append(Expr(f"{text}.of({sort.of})", sort))
        return found

    def wider(self, sort: ir.Sort, scope: Scope) -> str | None:
        """Now and then a value of this sort or None, to be looked for among values of the sort."""
        found = [e.text for e in scope.paths() if e.sort == ir.OptionSort(sort)]
        return self.c.pick(found) if found and self.c.chance(50) else None

    def _set_operation(self, sort: ir.SetSort, scope: Scope, depth: int) -> Expr:
        left = self.value(sort, scope, depth - 1).text
        operator = self.c.pick(("|", "&", "-"))
        if operator == "-" and (wider := self.wider(sort.of, scope)):
            right = f"{{{wider}}}"
        elif self.can(sort.of, scope) and self.c.chance(60):
            right = self.set_display(sort, scope, depth - 1)
        else:
            right = self.value(sort, scope, depth - 1).text
        return Expr(f"({left} {operator} {right})", sort)

    def _set_of(self, sort: ir.SetSort, scope: Scope, depth: int) -> Expr:
        """``frozenset(e for ...)``; the element itself if nothing else can be made."""
        text, inner = self.generators(scope, depth - 1, binding=sort.of)
        item = self.value(sort.of, inner, max(0, depth - 2))
        braces = self.c.chance(20)
        made = f"{{{item.text} {text}}}" if braces else f"{item.text} {text}"
        return Expr(f"frozenset({made})", sort)

    # ------------------------------------------------------------------- of what stands above
    @abstractmethod
    def number(self, scope: Scope, depth: int) -> Expr:
        """An int of any size."""

    @abstractmethod
    def natural(self, scope: Scope, depth: int) -> Expr:
        """An int that is not negative: an index, or the bound of a slice."""

    @abstractmethod
    def index(self, scope: Scope, depth: int) -> Expr:
        """An int that may be none of the places of a sequence."""

    @abstractmethod
    def extremum(self, of: ir.Sort, sort: ir.Sort, scope: Scope, depth: int) -> Expr:
        """``max(e for ...)`` or ``min``."""

    @abstractmethod
    def condition(self, scope: Scope, depth: int, *, truthy: bool = False) -> Expr:
        """A bool. With ``truthy``, sets and sequences may stand for "not empty"."""

    @abstractmethod
    def generators(
        self, scope: Scope, depth: int, binding: ir.Sort | None = None
    ) -> tuple[str, Scope]:
        """``for x in ... if ... for y in ...`` with the scope of what stands before it."""

    @abstractmethod
    def row_generator(self, scope: Scope, depth: int) -> tuple[str, Scope, int]:
        """``for x in <something with an order>``; the scope with x; the most elements."""
