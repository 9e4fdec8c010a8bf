"""Write the functions of a generated program: lines, fresh names, and the facts known at each
point.

Every error that a step of the specification can raise, and every bound that a value can exceed, is
checked where it happens. The function then returns a negative number, and the search stops.
"""

from __future__ import annotations

import itertools
import math
import sys
from collections.abc import Callable, Hashable, Iterable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import field
from functools import partial
from typing import TypeVar

from ....spec.lang.classes import dataclass
from ....spec.lang.errors import Span, Unsupported
from ...backends.codec import Codec
from . import terms as t
from .bounds import BRIEF, ELSEWHERE, Bounds
from .facts import follows
from .layout import Layout
from .shapes import Shape
from .terms import FALSE, TRUE, Name, Term
from .values import Computed, Display, Entries, Known, Optional, Product, Val

__all__ = [
    "Lines",
    "MISTAKE",
    "Program",
    "TooLong",
    "Writer",
    "Written",
    "if_line",
    "render",
    "written",
]

R = TypeVar("R")

MISTAKE = -1
"""What a function returns for an error in the specification. ``-2 - k`` means that bound number
``k`` is too narrow."""

MOST_LINES = 120_000
"""A longer program is refused, because compiling it would take minutes."""

WRITTEN_OUT = 20_000
"""The most lines of an unrolled function. Unrolling choices, loops and quantifiers gives the
fastest code, but can turn a few lines into very many. A longer function is generated again in
*compact* form, with run-time loops."""

AT_FIRST = 1_200
"""The same limit while the search may still be shorter than the compilation."""

ENTRIES = 100
"""This many table entries count as one line."""

DEEPEST = 60
"""The deepest nesting of blocks in an unrolled function. Python's parser allows 100."""

FLAT = 64
"""From this depth on, blocks are flattened into a sequence, each guarded by a flag."""

FRAMES = 4_000
"""A recursion limit that suffices for the most deeply nested text that the front end accepts."""

LONG_LINE = 500
"""A line counts as one more for every this many characters."""

Lines = list["str | Lines"]


class TooLong(Exception):
    """The function is too long to be unrolled."""


class Line(str):
    """A generated line with its source span. A plain string inherits the span of the line before
    it."""

    __slots__ = ("guard", "span")
    span: Span | None
    guard: Term | None  # the condition, if the line begins an ``if``


def if_line(condition: Term) -> Line:
    """Return the head of an ``if`` statement that remembers its condition."""
    line = Line(f"if {t.show(condition)}:")
    line.span, line.guard = None, condition
    return line


@dataclass(frozen=True)
class Written:
    """A function of the program. ``successors`` bounds how many states it can write."""

    name: str
    text: str
    constant: int | None = None
    successors: int = 0
    spans: tuple[Span | None, ...] = ()
    """The source span of each line of the text."""
    result: Shape | None = None
    """The shape of a helper's result."""
    guards: tuple[Term, ...] = ()
    """The conditions of the function's ``if`` statements."""


def written(
    name: str,
    parameters: str,
    lines: Lines,
    *,
    constant: int | None = None,
    successors: int = 0,
    result: Shape | None = None,
) -> Written:
    body = rendered(lines)
    text = "\n".join([f"def {name}({parameters}):", *(line for line, _ in body)])
    spans = (body[0][1], *(span for _, span in body))
    return Written(name, text, constant, successors, spans, result, tuple(_guards_in(lines)))


def _guards_in(lines: Lines) -> Iterator[Term]:
    work = lines[::-1]
    while work:
        x = work.pop()
        if not isinstance(x, str):
            work += x[::-1]
        elif isinstance(x, Line) and x.guard is not None:
            yield x.guard


@dataclass
class Program:
    """The program being generated: its constant tables, functions and scratch memory.

    With ``checked``, the program tests that every number fits where it is packed.
    """

    bounds: Bounds
    checked: bool = False
    functions: list[Written] = field(default_factory=list)
    helpers: dict[Hashable, Written] = field(default_factory=dict)
    scratch_words: int = 0
    lines: int = 0
    compact: bool = False
    _left: float = math.inf
    _tables: dict[tuple[int, ...], str] = field(default_factory=dict)

    def function(self, name: str, write: Callable[[], Written]) -> Written:
        """Call ``write`` to generate a function unrolled, and again in compact form if that is too
        long."""
        outer, frames = (self.compact, self._left), sys.getrecursionlimit()
        lines, scratch = self.lines, self.scratch_words
        functions, tables = len(self.functions), dict(self._tables)
        helpers, brief = len(self.helpers), BRIEF in self.bounds.room
        most = min(WRITTEN_OUT, AT_FIRST) if brief else WRITTEN_OUT
        if brief and f"{BRIEF} {name}" in self.bounds.room:  # too long with narrower bounds
            most = 0
        try:
            self.compact, self._left = False, min(most, MOST_LINES / 4 - lines)
            with suppress(TooLong, RecursionError):
                made = write()
                if "    " * DEEPEST not in made.text:
                    return made
            if brief:
                self.bounds.number("brief", BRIEF)
                self.bounds.length(f"{BRIEF} {name}")
            new = list(self.helpers.values())[helpers:]  # they stay, with what they use
            self.lines = lines + sum(len(x.spans) for x in new)
            if not new:
                self.scratch_words, self._tables = scratch, tables
            del self.functions[functions:]
            self.compact, self._left = True, math.inf
            sys.setrecursionlimit(max(frames, FRAMES))
            return write()
        finally:
            self.compact, self._left = outer
            sys.setrecursionlimit(frames)

    def helper(self, name: str, write: Callable[[], Written], *which: Hashable) -> Written:
        """Return a helper function, generating it on first use."""
        key = name, *which
        if key not in self.helpers:
            self.helpers[key] = self.function(name, write)
        return self.helpers[key]

    def spend(self, lines: float = 0, *, entries: int = 0) -> None:
        """Charge work to the current function's budget. **Errors** UnrollLimitExceeded."""
        self._left -= lines + entries / ENTRIES
        if self._left < 0:
            raise TooLong

    def table(self, numbers: tuple[int, ...]) -> Name:
        """Return the name of the constant table with these numbers."""
        if numbers not in self._tables:
            self._tables[numbers] = f"T{len(self._tables)}"
        return Name(self._tables[numbers])

    def scratch(self, words: int) -> int:
        """Reserve words of scratch memory that no other function uses, and return their start."""
        start = self.scratch_words
        self.scratch_words += words
        return start

    def text(self) -> str:
        """Return the source of the tables and functions."""
        lines = []
        for numbers, name in self._tables.items():
            shown = ", ".join(map(t.number, numbers))
            lines.append(f"{name} = ({shown},)")
        functions = (*self.helpers.values(), *self.functions)
        return "\n".join(lines) + "\n\n" + "\n\n".join(f.text for f in functions) + "\n"


class Writer:
    """Collects the lines of one function, and tracks the conditions known to hold at the current
    line."""

    def __init__(self, program: Program, layout: Layout) -> None:
        self.program = program
        self.layout = layout
        self.codec: Codec = layout.codec
        self.lines: Lines = []
        self.facts: tuple[Term, ...] = ()
        self.repeats = 1
        self.span: Span | None = None
        self.needed: list[Term] | None = None
        self.checks = 0  # checks requested, including those proved unnecessary
        self.areas: dict[tuple[Term, ...], int] = {}  # where these lanes are: see .scratch
        self._fresh = 0

    def line(self, text: str) -> None:
        self.lines.append(self.made(text, self.span))

    def made(self, text: str, span: Span | None) -> Line:
        """Return a line with its source span, and charge it to the size limits."""
        size = 1 + len(text) // LONG_LINE
        self.program.spend(size)
        self.program.lines += size
        if self.program.lines > MOST_LINES:
            raise self.unsupported(f"the program would have more than {MOST_LINES:,} lines")
        line = Line(text)
        line.span, line.guard = span, text.guard if isinstance(text, Line) else None
        return line

    def fresh(self, prefix: str = "x") -> Name:
        self._fresh += 1
        return Name(f"{prefix}{self._fresh}")

    def apart(self, write: Callable[[], R], *facts: Term) -> tuple[Lines, R]:
        """Call ``write`` with these facts assumed, and return its lines separately, with its
        result."""
        before, before_facts = self.lines, self.facts
        self.lines = []
        self.facts += facts
        try:
            result = write()
            return self.lines, result
        finally:
            self.lines, self.facts = before, before_facts

    @contextmanager
    def under(self, head: str, *facts: Term) -> Iterator[None]:
        """Write a block under ``if ...:`` or ``while ...:``, or nothing if the block stays
        empty."""
        before, before_facts, span = self.lines, self.facts, self.span
        self.lines = []
        self.assume(*facts)
        yield
        inner, self.lines, self.facts = self.lines, before, before_facts
        if inner:
            self.lines += [self.made(head, span), inner]

    @contextmanager
    def when(self, condition: Term) -> Iterator[None]:
        """Write a block that runs if the condition holds."""
        if condition == TRUE:
            yield
        else:
            with self.under(if_line(condition), condition):
                yield

    @contextmanager
    def repeated(self, times: int) -> Iterator[None]:
        """Note that the enclosed code runs at most ``times`` times for each run of the code around
        it."""
        before = self.repeats
        self.repeats *= max(1, times)
        yield
        self.repeats = before

    def named(self, term: Term, limit: int = 2) -> Term:
        """Return a small term itself, and assign a larger one to a local."""
        if t.size_of(term) <= limit:
            return term
        return self.assigned(term)

    def assigned(self, term: Term, prefix: str = "x") -> Name:
        if isinstance(term, Name):
            return term
        name = self.fresh(prefix)
        self.line(f"{name.text} = {t.show(term)}")
        return name

    def named_value(self, v: Val, limit: int = 2) -> Val:
        """Assign the parts of a value that are larger than the limit to locals."""
        named = partial(self.named, limit=limit)
        whole = partial(self.named_value, limit=limit)
        match v:
            case Computed():
                return Computed(v.shape, tuple(map(named, v.lanes)))
            case Product():
                return Product(v.sort, tuple(map(whole, v.parts)))
            case Optional():
                return Optional(v.sort, named(v.present), whole(v.of))
            case Display():
                return Display(v.sort, tuple(map(whole, v.items)))
            case Entries():
                return Entries(v.sort, tuple(map(whole, v.entries)))
            case Known():
                return v

    def assume(self, *facts: Term) -> None:
        """Record that these terms are true from here on."""
        self.facts += facts

    def follows(self, term: Term) -> bool:
        """Test whether the facts known here imply a term."""
        return term == TRUE or follows(term, self.facts)

    def need(self, condition: Term, code: int = MISTAKE, when: Term = TRUE) -> None:
        """Write a check that returns ``code`` unless the condition holds."""
        self.checks += condition != TRUE
        if self.follows(condition):
            return
        failing = t.both((when, t.negation(condition)))
        if failing == FALSE:
            return
        with self.when(failing):
            self.line(f"return {code}")
        if when == TRUE:
            self.assume(condition)

    def need_bound(self, which: str, place: str | None, condition: Term, when: Term = TRUE) -> None:
        """Write a check that returns the number of a bound unless the condition holds."""
        if self.needed is not None:
            self.needed.append(t.either((t.negation(when), condition)))
        elif condition != TRUE:
            number = self.program.bounds.number(which, place or "temporary")
            self.need(condition, -2 - number, when)

    def tried(self, write: Callable[[], R]) -> tuple[R, Term]:
        """Call ``write`` without writing its bound checks. Return its result, and the condition
        that all those bounds hold."""
        before, self.needed = self.needed, []
        try:
            return write(), t.both(self.needed)
        finally:
            self.needed = before

    def unsupported(self, what: str) -> Unsupported:
        at = f"{self.span}: " if self.span is not None else ""
        return Unsupported(f"{at}{what}; {ELSEWHERE}")

    def lazily(self, asks: Iterable[Callable[[], Term]], stop: bool) -> Term:
        """Lower a conjunction or, with ``stop``, a disjunction. Each operand is evaluated only
        while the result is undecided."""
        so_far: list[Term] = []  # what holds while the result is undecided
        for ask in asks:
            lines, term = self.apart(ask, *so_far)
            if lines:
                open_ = t.both(so_far)
                if open_ == TRUE:
                    self.lines += lines
                elif open_ == FALSE:
                    break
                else:
                    result = self.fresh("b")
                    self.line(f"{result.text} = {int(stop)}")
                    lines.append(f"{result.text} = {t.show(term)}")
                    self.lines += [if_line(open_), lines]
                    so_far, term = [], result
            so_far.append(t.negation(term) if stop else term)
            if so_far[-1] == FALSE:
                break
        return t.negation(t.both(so_far)) if stop else t.both(so_far)


def render(lines: Lines, indent: int = 1) -> list[str]:
    """Render nested lines as indented source. A block belongs to the line before it."""
    return [text for text, _ in rendered(lines, indent)]


def rendered(
    lines: Lines, indent: int = 1, span: Span | None = None
) -> list[tuple[str, Span | None]]:
    """Render nested lines as indented source, each with its span."""
    made: list[tuple[str, Span | None]] = []
    for x in lines:
        if isinstance(x, str):
            if isinstance(x, Line) and x.span is not None:
                span = x.span
            made.append(("    " * indent + x, span))
        elif indent == FLAT:
            made += rendered(_flattened(x, "1", itertools.count()) or ["pass"], indent + 1, span)
        else:
            made += rendered(x or ["pass"], indent + 1, span)
    return made


def _flattened(lines: Lines, flag: str, numbers: Iterator[int]) -> Lines:
    """Return lines that have the same effect if the flag is 1, and none if it is 0. Only loops
    remain nested."""
    made: Lines = []
    inner = ""
    for x, block in itertools.pairwise([*lines, ""]):
        if not isinstance(x, str):
            continue
        if isinstance(block, str):
            made += [f"if {flag}:", [x]]
        elif x.startswith("while "):
            made += [f"if {flag}:", [x, _flattened(block, "1", numbers)]]
        elif x == "else:":
            made += [f"{inner} = {flag} - {inner}", *_flattened(block, inner, numbers)]
        else:
            inner = f"z{next(numbers)}"
            made += [f"{inner} = 0", f"if {flag}:", [x, [f"{inner} = 1"]]]
            made += _flattened(block, inner, numbers)
    return made
