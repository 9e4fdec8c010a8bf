"""Draw the rounds of a run of node code as panels of logs, in SVG or TikZ, for one column.

**Source** The layout is that of Figure 8 in D. Ongaro and J. Ousterhout, "In Search of an
Understandable Consensus Algorithm" (2014): a row for each node, a colour for each term, and a thick
border for the leader. All lengths are in points, from the top left.
"""

from __future__ import annotations

import re
import textwrap
from collections.abc import Iterator, Sequence
from enum import Enum
from html import escape
from typing import Any, NamedTuple

from ..support.latex_symbols import AMS_SIGNS, SIGNS
from .node_run import NodeRun, Round
from .node_values import format_value, is_sequence
from .value_formatting import is_record, record_fields, render

__all__ = ["Figure", "draw_rounds", "render_figure_as_svg", "render_figure_as_tikz"]

COLUMN = 240
"""The width of a column in the two-column formats of ACM and USENIX."""
FONT, LETTER, LINE, ROW, GAP = 6.5, 3.95, 8, 12, 8
"""The size of the typewriter font, the width of a letter, the heights of a line and of a node's
row, and the space between panels."""
TINTS = ("E3C8F2", "B5E3C4", "FFD699", "B8D7FF", "FFC2C2", "E8E8A8")
INK, QUIET, MARK = "000000", "555555", "A8322A"
MOST_FIELDS = 3
"""The number of fields that are shown if there is no log. Beside a log, one is shown."""

TEX_ESCAPES = {x: rf"\symbol{{{ord(x)}}}" for x in "\\{}$&#^_%~"}


class Label(NamedTuple):
    """A line of text, at its left end and its middle height."""

    x: float
    y: float
    text: str
    colour: str = INK


class Box(NamedTuple):
    x: float
    y: float
    width: float
    height: float
    fill: str
    is_thick: bool = False


class Figure(NamedTuple):
    width: float
    height: float
    shapes: list[Label | Box]


def draw_rounds(run: NodeRun) -> Figure:
    """Put the panels side by side as far as they fit."""
    tables = [_Table(run, x) for x in run.list_roles()]
    least = max(COLUMN / 2 - GAP, *(x.width for x in tables))
    across = max(1, min(len(run.rounds), int((COLUMN + GAP) // (least + GAP))))
    width = max(least, (COLUMN + GAP) / across - GAP)
    shapes, top, bottom = list[Label | Box](), 0.0, 0.0
    for i, each in enumerate(run.rounds or [Round(None, [], 0, 0)]):
        top = bottom + GAP if i and i % across == 0 else top
        x, y = i % across * (width + GAP), top
        title = f"({i + 1}) {each.describe()}" if each.last else "initial state"
        for line in textwrap.wrap(title, int(width / LETTER)):
            shapes.append(Label(x, y + LINE / 2, line))
            y += LINE
        for table in tables:
            shapes += table.draw(each.last, x, y)
            y += table.height
        for text, colour in _list_captions(run, each):
            for line in textwrap.wrap(text, int(width / LETTER), subsequent_indent=" "):
                indent = LETTER * line.startswith(" ")
                shapes.append(Label(x + indent, y + LINE / 2, line.strip(), colour))
                y += LINE
        bottom = max(bottom, y)
    return Figure(across * (width + GAP) - GAP, bottom, shapes)


def _list_captions(run: NodeRun, each: Round) -> Iterator[tuple[str, str]]:
    said: list[tuple[str, str]] = []
    for number in range(max(1, each.first), each.last + 1):
        step, me = run.behaviour.steps[number - 1], run.node_of(number)
        if step.action == "restart" or me is None:
            said.append((step.call(), QUIET))
        for departure in run.departures[number]:
            name = departure.text.partition(" ")[0]
            said.append((f"{render(me)}: {name} differs", MARK))
        for owner, verb, value in run.list_results(number):
            said.append((f"{render(owner)} {verb} {format_value(value)}", INK))
    yield from dict.fromkeys(said)
    if run.behaviour.loop is not None and each.first > run.behaviour.loop:
        yield "repeats for ever", QUIET


class _Table:
    """The rows of the nodes of one role. It has the same columns in each panel."""

    def __init__(self, run: NodeRun, role: list[Any]) -> None:
        self._run, self._role = run, role
        ends = [x.last for x in run.rounds] or [0]
        changing = run.list_changing_fields(role)
        shown = [x for x in changing if run.is_essential(role, x)] or changing
        logs = [x for x in shown if run.is_log(role, x)][:1]
        others = [x for x in shown if not run.is_log(role, x)][: 1 if logs else MOST_FIELDS]
        self._name_width = LETTER * (1 + max(len(render(x)) for x in role))
        self._widths = {
            name: LETTER
            * (1 + max(len(name), *(len(run.text_of(x, me, name)) for x in ends for me in role)))
            for name in others
        }
        self._log = logs[0] if logs else ""
        entries = [self._list_entries(x, me) for x in ends for me in role]
        self._cell_width = LETTER * (1 + max((len(x) for log in entries for x in log), default=0))
        log_width = max(LETTER * len(self._log), self._cell_width * max(map(len, entries)))
        self.width = self._name_width + sum(self._widths.values()) + log_width
        self.height = LINE + ROW * len(role) + 2

    def _list_entries(self, number: int, me: Any) -> list[str]:
        """An entry such as ``Entry(1, c1)`` becomes ``1 c1``."""
        cell = self._run.cells[number][me].get(self._log)
        if cell is None or not is_sequence(cell.value):
            return []
        parts = ([y for _, y in record_fields(x)] if is_record(x) else [x] for x in cell.value)
        return [" ".join(map(format_value, x)) for x in parts]

    def draw(self, number: int, left: float, top: float) -> Iterator[Label | Box]:
        starts = [left + self._name_width]
        for width in self._widths.values():
            starts.append(starts[-1] + width)
        for x, name in zip(starts, (*self._widths, self._log), strict=True):
            if name:
                yield Label(x, top + LINE / 2, name, QUIET)
        for row, me in enumerate(self._role):
            y = top + LINE + ROW * (row + 0.5)
            values = (x.value for x in self._run.cells[number][me].values())
            leads = any(isinstance(x, Enum) and x.name == "LEADER" for x in values)
            if leads:
                yield Box(left - 1.5, y - 5, self._name_width - 1, 10, "FFFFFF", is_thick=True)
            yield Label(left, y, render(me))
            for x, name in zip(starts, self._widths, strict=False):
                yield Label(x, y, self._run.text_of(number, me, name))
            for i, entry in enumerate(self._list_entries(number, me)):
                x, term = starts[-1] + i * self._cell_width, re.search(r"\d+", entry)
                tint = TINTS[int(term[0]) % len(TINTS) if term else 0]
                yield Box(x, y - 5, self._cell_width, 10, tint, leads)
                yield Label(x + LETTER / 2, y, entry)


def render_figure_as_svg(figure: Figure) -> str:
    """Return a whole file, with fixed colours and no style sheet, as converters to PDF need."""
    width, height = figure.width + 4, figure.height + 4
    scale = min(1, COLUMN / width)
    lines = [
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{width * scale:.1f}pt" '
        f'height="{height * scale:.1f}pt" viewBox="-2.5 -2 {width:.1f} {height:.1f}" '
        f'font-family="monospace" font-size="{FONT}">',
        f'<rect x="-2.5" y="-2" width="{width:.1f}" height="{height:.1f}" fill="#FFFFFF"/>',
    ]
    for x in figure.shapes:
        if isinstance(x, Box):
            lines.append(
                f'<rect x="{x.x:.1f}" y="{x.y:.1f}" width="{x.width:.1f}" height="{x.height:.1f}" '
                f'fill="#{x.fill}" stroke="#{INK}" stroke-width="{_line_width(x)}"/>'
            )
        else:
            place = f'x="{x.x:.1f}" y="{x.y + FONT / 3:.1f}"'
            lines.append(f'<text {place} fill="#{x.colour}">{escape(x.text)}</text>')
    return "\n".join([*lines, "</svg>", ""])


def render_figure_as_tikz(figure: Figure) -> str:
    r"""Return a ``tikzpicture`` for ``\input``. It needs only the package tikz."""
    scale = min(1, COLUMN / (figure.width + 4))
    needs_ams = any(c in AMS_SIGNS for x in figure.shapes if isinstance(x, Label) for c in x.text)
    lines = [
        r"% Needs \usepackage{tikz,amssymb}." if needs_ams else r"% Needs \usepackage{tikz}.",
        rf"\begin{{tikzpicture}}[x=1pt, y=-1pt, scale={scale:.3f}, transform shape,",
        r"    every node/.style={anchor=base west, inner sep=0pt,",
        rf"    font=\fontsize{{{FONT}}}{{{LINE}}}\ttfamily}}]",
        *(rf"  \definecolor{{bp{x}}}{{HTML}}{{{x}}}" for x in _list_colours(figure.shapes)),
    ]
    for x in figure.shapes:
        if isinstance(x, Box):
            lines.append(
                rf"  \draw[fill=bp{x.fill}, line width={_line_width(x)}pt] "
                f"({x.x:.1f}, {x.y:.1f}) rectangle +({x.width:.1f}, {x.height:.1f});"
            )
        else:
            text = "".join(map(_typeset_character, x.text))
            lines.append(
                rf"  \node[text=bp{x.colour}] at ({x.x:.1f}, {x.y + FONT / 3:.1f}) {{{text}}};"
            )
    return "\n".join([*lines, r"\end{tikzpicture}%", ""])


def _typeset_character(character: str) -> str:
    """Return LaTeX for a character. One that has no symbol appears as Python's escape for it."""
    if character in SIGNS and not character.isascii():
        return rf"\({SIGNS[character]}\)"
    plain = character.encode("ascii", "backslashreplace").decode()
    return "".join(TEX_ESCAPES.get(c, c) for c in plain)


def _line_width(box: Box) -> float:
    return 1.2 if box.is_thick else 0.3


def _list_colours(shapes: Sequence[Label | Box]) -> list[str]:
    return sorted({x.fill if isinstance(x, Box) else x.colour for x in shapes})
