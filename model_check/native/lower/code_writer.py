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
from ...support.time_limit import poll_deadline
from . import terms as t
from .adaptive_bounds import BRIEF, USE_INTERPRETER, Bounds
from .common_terms import CommonTerms
from .implication import follows_from_facts
from .layout import Layout
from .shapes import Shape
from .terms import FALSE, TRUE, Name, Term
from .values import (
    CollectionLiteral,
    MapValue,
    OptionalValue,
    ProductValue,
    RuntimeValue,
    StaticValue,
    Val,
)

__all__ = [
    "SPEC_ERROR",
    "FunctionWriter",
    "GeneratedFunction",
    "Lines",
    "ProgramWriter",
    "UnrollLimitExceeded",
    "assemble_function",
    "make_if_header",
    "render_lines",
]

R = TypeVar("R")

SPEC_ERROR = -1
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


class UnrollLimitExceeded(Exception):
    """The function is too long to be unrolled."""


class SourceMappedLine(str):
    """A generated line with its source span. A plain string inherits the span of the line before
    it."""

    __slots__ = ("guard", "span")
    span: Span | None
    guard: Term | None  # the condition, if the line begins an ``if``


def make_if_header(condition: Term) -> SourceMappedLine:
    """Return the head of an ``if`` statement that remembers its condition."""
    line = SourceMappedLine(f"if {t.to_source(condition)}:")
    line.span, line.guard = None, condition
    return line


@dataclass(frozen=True)
class GeneratedFunction:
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


def assemble_function(
    name: str,
    parameters: str,
    lines: Lines,
    *,
    constant: int | None = None,
    successors: int = 0,
    result: Shape | None = None,
) -> GeneratedFunction:
    body = render_with_spans(lines)
    text = "\n".join([f"def {name}({parameters}):", *(line for line, _ in body)])
    spans = (body[0][1], *(span for _, span in body))
    return GeneratedFunction(
        name, text, constant, successors, spans, result, tuple(_if_conditions_in(lines))
    )


def _if_conditions_in(lines: Lines) -> Iterator[Term]:
    work = lines[::-1]
    while work:
        x = work.pop()
        if not isinstance(x, str):
            work += x[::-1]
        elif isinstance(x, SourceMappedLine) and x.guard is not None:
            yield x.guard


@dataclass
class ProgramWriter:
    """The program being generated: its constant tables, functions and scratch memory.

    With ``checked``, the program tests that every number fits where it is packed.
    ``branch_flags`` numbers the branches whose outcomes it records (:mod:`.branch_flags`).
    """

    bounds: Bounds
    checked: bool = False
    functions: list[GeneratedFunction] = field(default_factory=list)
    helpers: dict[Hashable, GeneratedFunction] = field(default_factory=dict)
    branch_flags: dict[int, int] = field(default_factory=dict)
    scratch_words: int = 0
    lines: int = 0
    compact: bool = False
    is_long_function: bool = False
    """Whether the current function was too long to be unrolled for a short search."""
    _left: float = math.inf
    _charges: int = 0
    _tables: dict[tuple[int, ...], str] = field(default_factory=dict)

    def generate_unrolled_or_compact(
        self, name: str, write: Callable[[], GeneratedFunction], *, unrolling_pays: bool = True
    ) -> GeneratedFunction:
        """Call ``write`` to generate a function unrolled, and again in compact form if that is too
        long. Unless ``unrolling_pays``, the limit stays low however long the search is."""
        outer, frames = (self.compact, self.is_long_function, self._left), sys.getrecursionlimit()
        lines, scratch = self.lines, self.scratch_words
        functions, tables = len(self.functions), dict(self._tables)
        helpers, brief = len(self.helpers), BRIEF in self.bounds.room
        most = min(WRITTEN_OUT, AT_FIRST) if brief or not unrolling_pays else WRITTEN_OUT
        self.is_long_function = f"{BRIEF} {name}" in self.bounds.room
        if brief and self.is_long_function:  # too long with narrower bounds
            most = 0
        try:
            self.compact, self._left = False, min(most, MOST_LINES / 4 - lines)
            with suppress(UnrollLimitExceeded, RecursionError):
                made = write()
                if "    " * DEEPEST not in made.text:
                    return made
            if brief:
                if unrolling_pays:
                    self.bounds.id_of_bound("brief", BRIEF)
                self.bounds.capacity(f"{BRIEF} {name}")
            new = list(self.helpers.values())[helpers:]  # they stay, with what they use
            self.lines = lines + sum(len(x.spans) for x in new)
            if not new:
                self.scratch_words, self._tables = scratch, tables
            del self.functions[functions:]
            self.compact, self._left = True, math.inf
            sys.setrecursionlimit(max(frames, FRAMES))
            return write()
        finally:
            self.compact, self.is_long_function, self._left = outer
            sys.setrecursionlimit(frames)

    def get_or_generate_helper(
        self, name: str, write: Callable[[], GeneratedFunction], *which: Hashable
    ) -> GeneratedFunction:
        """Return a helper function, generating it on first use."""
        key = name, *which
        if key not in self.helpers:
            self.helpers[key] = self.generate_unrolled_or_compact(name, write)
        return self.helpers[key]

    def charge_unroll_budget(self, lines: float = 0, *, entries: int = 0) -> None:
        """Charge work to the current function's budget. **Errors** UnrollLimitExceeded, and those
        of ``poll_deadline``."""
        self._charges += 1
        if not self._charges % 256:
            poll_deadline()
        self._left -= lines + entries / ENTRIES
        if self._left < 0:
            raise UnrollLimitExceeded

    def intern_table(self, numbers: tuple[int, ...]) -> Name:
        """Return the name of the constant table with these numbers."""
        if numbers not in self._tables:
            self._tables[numbers] = f"T{len(self._tables)}"
        return Name(self._tables[numbers])

    def allocate_scratch(self, words: int) -> int:
        """Reserve words of scratch memory that no other function uses, and return their start."""
        start = self.scratch_words
        self.scratch_words += words
        return start

    def text(self) -> str:
        """Return the source of the tables and functions."""
        lines = []
        for numbers, name in self._tables.items():
            shown = ", ".join(map(t.format_number, numbers))
            lines.append(f"{name} = ({shown},)")
        functions = (*self.helpers.values(), *self.functions)
        return "\n".join(lines) + "\n\n" + "\n\n".join(f.text for f in functions) + "\n"


class FunctionWriter:
    """Collects the lines of one function, and tracks the conditions known to hold at the current
    line."""

    def __init__(self, program: ProgramWriter, layout: Layout) -> None:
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
        self.common = CommonTerms()
        self._fresh = 0

    def add_line(self, text: str) -> None:
        self.lines.append(self.make_source_mapped_line(text, self.span))

    def make_source_mapped_line(self, text: str, span: Span | None) -> SourceMappedLine:
        """Return a line with its source span, and charge it to the size limits."""
        size = 1 + len(text) // LONG_LINE
        self.program.charge_unroll_budget(size)
        self.program.lines += size
        if self.program.lines > MOST_LINES:
            raise self.unsupported_error(f"the program would have more than {MOST_LINES:,} lines")
        line = SourceMappedLine(text)
        line.span, line.guard = span, text.guard if isinstance(text, SourceMappedLine) else None
        return line

    def fresh_name(self, prefix: str = "x") -> Name:
        self._fresh += 1
        return Name(f"{prefix}{self._fresh}")

    def capture_lines(self, write: Callable[[], R], *facts: Term) -> tuple[Lines, R]:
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
    def indented_block(self, head: str, *facts: Term) -> Iterator[None]:
        """Write a block under ``if ...:`` or ``while ...:``, or nothing if the block stays
        empty."""
        before, before_facts, span = self.lines, self.facts, self.span
        self.lines = []
        self.add_known_facts(*facts)
        yield
        inner, self.lines, self.facts = self.lines, before, before_facts
        if inner:
            self.lines += [self.make_source_mapped_line(head, span), inner]

    @contextmanager
    def if_block(self, condition: Term) -> Iterator[None]:
        """Write a block that runs if the condition holds."""
        if condition == TRUE:
            yield
        else:
            with self.indented_block(make_if_header(condition), condition):
                yield

    @contextmanager
    def scale_repeat_count(self, times: int) -> Iterator[None]:
        """Note that the enclosed code runs at most ``times`` times for each run of the code around
        it."""
        before = self.repeats
        self.repeats *= max(1, times)
        yield
        self.repeats = before

    def assign_to_local_if_large(self, term: Term, limit: int = 2) -> Term:
        """Return a small term itself, and assign a larger one to a local."""
        if t.term_size(term) <= limit:
            return term
        return self.assign_to_local(self.common.share_if_frequent(term))

    def assign_to_local(self, term: Term, prefix: str = "x") -> Name:
        if isinstance(term, Name):
            return term
        name = self.fresh_name(prefix)
        self.add_line(f"{name.text} = {t.to_source(term)}")
        return name

    def assign_large_parts_to_locals(self, v: Val, limit: int = 2) -> Val:
        """Assign the parts of a value that are larger than the limit to locals."""
        named = partial(self.assign_to_local_if_large, limit=limit)
        whole = partial(self.assign_large_parts_to_locals, limit=limit)
        match v:
            case RuntimeValue():
                return RuntimeValue(v.shape, tuple(map(named, v.lanes)))
            case ProductValue():
                return ProductValue(v.sort, tuple(map(whole, v.parts)))
            case OptionalValue():
                return OptionalValue(v.sort, named(v.present), whole(v.of))
            case CollectionLiteral():
                return CollectionLiteral(v.sort, tuple(map(whole, v.items)))
            case MapValue():
                return MapValue(v.sort, tuple(map(whole, v.entries)))
            case StaticValue():
                return v

    def add_known_facts(self, *facts: Term) -> None:
        """Record that these terms are true from here on."""
        self.facts += facts

    def is_known_true(self, term: Term) -> bool:
        """Test whether the facts known here imply a term."""
        return term == TRUE or follows_from_facts(term, self.facts)

    def write_check(self, condition: Term, code: int = SPEC_ERROR, when: Term = TRUE) -> None:
        """Write a check that returns ``code`` unless the condition holds."""
        self.checks += condition != TRUE
        if self.is_known_true(condition):
            return
        failing = t.conjunction((when, t.negation(condition)))
        if failing == FALSE:
            return
        with self.if_block(failing):
            self.add_line(f"return {code}")
        if when == TRUE:
            self.add_known_facts(condition)

    def write_bound_check(
        self, which: str, place: str | None, condition: Term, when: Term = TRUE
    ) -> None:
        """Write a check that returns the number of a bound unless the condition holds."""
        if self.needed is not None:
            self.needed.append(t.disjunction((t.negation(when), condition)))
        elif condition != TRUE:
            number = self.program.bounds.id_of_bound(which, place or "temporary")
            self.write_check(condition, -2 - number, when)

    def collect_bound_checks_as_condition(self, write: Callable[[], R]) -> tuple[R, Term]:
        """Call ``write`` without writing its bound checks. Return its result, and the condition
        that all those bounds hold."""
        before, self.needed = self.needed, []
        try:
            return write(), t.conjunction(self.needed)
        finally:
            self.needed = before

    def unsupported_error(self, what: str) -> Unsupported:
        at = f"{self.span}: " if self.span is not None else ""
        return Unsupported(f"{at}{what}; {USE_INTERPRETER}")

    def lower_short_circuit(self, asks: Iterable[Callable[[], Term]], stop: bool) -> Term:
        """Lower a conjunction or, with ``stop``, a disjunction. Each operand is evaluated only
        while the result is undecided."""
        so_far: list[Term] = []  # what holds while the result is undecided
        for ask in asks:
            lines, term = self.capture_lines(ask, *so_far)
            term = self.common.share_if_frequent(term)
            if lines:
                open_ = t.conjunction(so_far)
                if open_ == TRUE:
                    self.lines += lines
                elif open_ == FALSE:
                    break
                else:
                    result = self.fresh_name("b")
                    self.add_line(f"{result.text} = {int(stop)}")
                    lines.append(f"{result.text} = {t.to_source(term)}")
                    self.lines += [make_if_header(open_), lines]
                    so_far, term = [], result
            so_far.append(t.negation(term) if stop else term)
            if so_far[-1] == FALSE:
                break
        return t.negation(t.conjunction(so_far)) if stop else t.conjunction(so_far)


def render_lines(lines: Lines, indent: int = 1) -> list[str]:
    """Render nested lines as indented source. A block belongs to the line before it."""
    return [text for text, _ in render_with_spans(lines, indent)]


def render_with_spans(
    lines: Lines, indent: int = 1, span: Span | None = None
) -> list[tuple[str, Span | None]]:
    """Render nested lines as indented source, each with its span."""
    made: list[tuple[str, Span | None]] = []
    for x in lines:
        if isinstance(x, str):
            if isinstance(x, SourceMappedLine) and x.span is not None:
                span = x.span
            made.append(("    " * indent + x, span))
        elif indent == FLAT:
            made += render_with_spans(
                _convert_branches_to_flags(x, "1", itertools.count()) or ["pass"], indent + 1, span
            )
        else:
            made += render_with_spans(x or ["pass"], indent + 1, span)
    return made


def _convert_branches_to_flags(lines: Lines, flag: str, numbers: Iterator[int]) -> Lines:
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
            made += [f"if {flag}:", [x, _convert_branches_to_flags(block, "1", numbers)]]
        elif x == "else:":
            made += [
                f"{inner} = {flag} - {inner}",
                *_convert_branches_to_flags(block, inner, numbers),
            ]
        else:
            assert x.startswith("if "), x
            inner = f"z{next(numbers)}"
            made += [f"{inner} = 0", f"if {flag}:", [x, [f"{inner} = 1"]]]
            made += _convert_branches_to_flags(block, inner, numbers)
    return made
