"""The base of writers for functions that read a state: fields, bound names and constant folding."""

from __future__ import annotations

import re
from abc import ABC, abstractmethod
from collections import Counter
from collections.abc import Callable, Hashable, Iterable, Mapping
from math import prod

from ...ir import nodes as n
from . import terms as t
from .fit import fit
from .largest import most_in
from .layout import Layout
from .parts import term_of, unlaned
from .static import MISTAKES, Static
from .terms import Const, Name, Term
from .values import Computed, Known, Scan, Val, scans_of, tabled
from .write import Lines, Program, Writer, render

__all__ = ["Env", "Fields", "Function"]

WORD = re.compile(r"\b[wv]\d+\b")
LARGEST_TABLE = 1 << 14

Env = Mapping[str, Val]
Fields = dict[str, Val]


class Function(Writer, ABC):
    """Writes a function that reads one state, or the states before and after a step."""

    def __init__(self, program: Program, layout: Layout, static: Static) -> None:
        super().__init__(program, layout)
        self.static = static
        self.env: Env = {}
        self.fields: Fields = {}
        self.after: Fields = {}
        self.loaded = 0
        self._answers: dict[Hashable, tuple[Term, object]] = {}

    def load(self, memory: str, index: str, prefix: str, *, after: bool = False) -> None:
        """Write loads of a state's words, and bind each field to its bits."""
        for i in range(self.layout.words):
            at = f"{index} + {i}" if i else index
            self.line(f"{prefix}{i} = ld({memory}, {at})")
        self.loaded = len(self.lines)
        fields: Fields = {}
        for name, shape in self.layout.fields.items():
            lanes: list[Term] = []
            for place in self.layout.places[name]:
                word, lane = Name(f"{prefix}{place.word}"), place.lane
                bits: Term = t.Bits(word, place.offset, lane.width) if lane.width else Const(0)
                lanes.append(t.add(bits, Const(lane.low)))
            fields[name] = unlaned(shape, tuple(lanes))
        if after:
            self.after = fields
        else:
            self.fields = fields

    def used_lines(self) -> Lines:
        """Return the lines without the loads of words that are never used."""
        mentions = Counter(WORD.findall("\n".join(render(self.lines))))
        kept: Lines = []
        for x in self.lines:
            if not isinstance(x, str) or mentions[x.partition(" = ld(")[0]] != 1:
                kept.append(x)
        return kept

    def image(self, r: n.Refinement, layout: Layout) -> list[Term]:
        """Return the words of the abstract state to which a refinement maps this state."""
        self.env = {}
        for let in r.bindings:
            self.env = {**self.env, let.name: self.named_value(self.value(let.value))}
        return self.words_of(r.mapping, layout)

    def words_of(self, fields: Iterable[tuple[str, n.Expr]], layout: Layout) -> list[Term]:
        """Return the words of the state whose fields have these values."""
        words: list[Term] = [Const(0)] * layout.words
        for name, e in fields:
            self.span = e.span
            made = fit(self, self.value(e), layout.fields[name])
            self.span = e.span
            self.keep(made)
            for place, x in zip(layout.places[name], made.lanes, strict=True):
                bits = t.subtract(x, Const(place.lane.low)) if place.lane.low else x
                words[place.word] = t.bor(
                    words[place.word], t.shift_left(bits, Const(place.offset))
                )
        return words

    def keep(self, v: Computed) -> None:
        """In a checked program, write tests that the lanes of a value fit where they are packed."""
        if not self.program.checked:
            return
        for lane, most, x in zip(v.shape.lanes, most_in(v.shape), v.lanes, strict=True):
            stored = t.subtract(x, Const(lane.low)) if lane.low else x
            self.line(f"fit({t.show(stored)}, {most})")

    def beforehand(self, e: n.Expr) -> Known | None:
        """Evaluate an expression at compile time, or return None if that is not possible."""
        free = self.static.free(e)
        if free is None:
            return None
        values: list[Known] = []
        scanned = False
        for x in free:
            v = self.env[x]
            if type(v) is not Known:
                return None
            values.append(v)
            if v.scans:
                scanned = True
        function = self.static.function(e)
        try:
            if not scanned:
                return Known(e.sort, (function(*[v.table[0] for v in values]),))
            scans = scans_of(values)
            if not self.affords(scans):
                return None
            return tabled(e.sort, scans, map(function, *[v.over(scans) for v in values]))
        except MISTAKES:
            return None

    def affords(self, scans: tuple[Scan, ...]) -> bool:
        """Test whether a lookup table over these loops is small enough, and if so charge for its
        size."""
        size = prod([len(s.domain) for s in scans])
        if size <= LARGEST_TABLE:
            self.program.spend(entries=size)
        return size <= LARGEST_TABLE

    def once(self, e: n.Expr, ask: Callable[[], Term]) -> Term:
        """Lower a condition once for each distinct binding of its variables, provided that it needs
        no lines and cannot fail. Unrolled loops meet the same condition many times."""
        given = [self.fields, self.after, e, *map(self.env.get, self.static.variables(e))]
        key = tuple([x.table if type(x) is Known and not x.scans else id(x) for x in given])
        if key in self._answers:
            term = self._answers[key][0]
            self.program.spend(entries=t.size_of(term))
            return term
        before = len(self.lines), self.checks
        term = ask()
        if before == (len(self.lines), self.checks):
            self._answers[key] = term, given  # keeping them alive keeps their ids unique
        return term

    @abstractmethod
    def value(self, e: n.Expr) -> Val:
        """Lower an expression, and write checks for the errors that it can raise."""

    def test(self, e: n.Expr) -> Term:
        """Lower a Boolean expression to a term."""
        return term_of(self, self.value(e))

    def refuted(self, e: n.Expr) -> Term:
        return t.negation(self.test(e))

    def scalar(self, e: n.Expr) -> Term:
        return self.named(term_of(self, self.value(e)))
