"""Read large data without tree-sitter, which takes several times as long.

The largest modules are generated, and define a trace or a table as one literal. A definition that
starts a line and has only tuples, sets, records, numbers, strings and names is read here. The
parser then sees empty brackets in its place. Anything else is left to the parser.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from ....spec.lang.errors import Span
from .. import syntax as s
from .spellings import RESERVED_WORDS

__all__ = ["LargeLiteral", "find_large_literals", "hollow_out"]

SHORTEST = 10_000
"""The parser needs about ten milliseconds for this many characters."""

DEFINITION = re.compile(r"^\w+ *==[ \n]*(?=<<|[{\[])", re.MULTILINE)
"""In the first column, no junction list is open that the data could end."""
NAME = r"(?![WS]F_)[A-Za-z][A-Za-z0-9_]*"
ITEM = re.compile(
    rf"(?:({NAME}) *\|->[ \n]*)?"
    rf'((-?[0-9]{{1,18}})|"([ !#-\[\]-~]*)"|({NAME})|(<<|[{{\[])|>>|[}}\]])[ \n]*(,[ \n]*)?'
)
"""A value or a bracket, with the name of its field and the comma after it."""
CLOSING = {"<<": ">>", "{": "}", "[": "]"}


class LargeLiteral(NamedTuple):
    """An expression and its offsets in the text."""

    start: int
    end: int
    value: s.Expr


def find_large_literals(text: str, file: str) -> Iterator[LargeLiteral]:
    """Yield the literals of a text whose comments are blanked."""
    line, counted = 1, 0
    for found in DEFINITION.finditer(text) if len(text) >= SHORTEST else ():
        line, counted = line + text.count("\n", counted, found.end()), found.end()
        literal = _read_literal(text, found.end(), file, line)
        if literal is not None and literal.end - literal.start >= SHORTEST:
            yield literal


def hollow_out(text: str, literals: Sequence[LargeLiteral]) -> str:
    """Replace each literal with empty brackets that have the same span."""
    parts, position = list[str](), 0
    for start, end, value in literals:
        opening, closing = ("<<", ">>") if isinstance(value, s.TupleLiteral) else "{}"
        at = value.at
        taken = at.column + len(opening) if at.line == at.end_line else 0
        space = "\n" * (at.end_line - at.line) + " " * (at.end_column - taken - len(closing))
        parts += text[position:start], opening, space, closing
        position = end
    return "".join([*parts, text[position:]])


def _read_literal(text: str, start: int, file: str, line: int) -> LargeLiteral | None:
    """Read the brackets that open at ``start``. Return None at anything that is not plain data."""
    # For each open bracket: the names and values around it, what closes it, its line and column.
    enclosing: list[tuple[list[str], list[s.Expr], str, int, int]] = []
    names: list[str] = []
    values: list[s.Expr] = []
    position, line_start, line_end = start, text.rfind("\n", 0, start) + 1, text.find("\n", start)
    may_begin = may_close = True
    while found := ITEM.match(text, position):
        name, token, number, string, word, opening, comma = found.groups()
        position, (first, last) = found.end(), found.span(2)
        while 0 <= line_end < first:
            line, line_start, line_end = line + 1, line_end + 1, text.find("\n", line_end + 1)
        column, end_column = first - line_start, last - line_start
        if name is not None:
            names.append(name)
        value: s.Expr | None
        if opening is not None:
            if comma or not may_begin:
                return None
            enclosing.append((names, values, CLOSING[opening], line, column))
            names, values, may_close = [], [], True
            continue
        if number is None and string is None and word is None:
            outer_names, outer_values, closing, top, left = enclosing.pop()
            at = Span(file, top, left, line, end_column)
            value = _build_collection(token, names, values, at)
            if value is None or token != closing or not may_close or name is not None:
                return None
            if not enclosing:
                return LargeLiteral(start, last, value)
            names, values = outer_names, outer_values
        elif not may_begin or word in RESERVED_WORDS:
            return None
        elif string is not None:
            value = s.String(string, at=Span(file, line, column, line, end_column))
        elif word is not None:
            value = s.Apply(word, at=Span(file, line, column, line, end_column))
        elif token[0] == "-":
            digits = s.Number(int(token[1:]), at=Span(file, line, column + 1, line, end_column))
            value = s.Apply("-.", (digits,), at=Span(file, line, column, line, end_column))
        else:
            value = s.Number(int(token), at=Span(file, line, column, line, end_column))
        values.append(value)
        may_begin, may_close = comma is not None, comma is None
    return None


def _build_collection(
    closing: str, names: list[str], values: list[s.Expr], at: Span
) -> s.Expr | None:
    """Return None unless every item of a record has a name, and no other item has."""
    if closing != "]":
        kind = s.TupleLiteral if closing == ">>" else s.SetLiteral
        return None if names else kind(tuple(values), at=at)
    if not names or len(names) != len(values) or not RESERVED_WORDS.isdisjoint(names):
        return None
    return s.RecordLiteral(tuple(zip(names, values, strict=True)), at=at)
