"""Draw a run of node code for one column of a paper, in SVG or TikZ.

Time runs down a line for each node, with an arrow for each message, and bars for leaders, calls and
leases. Beside that, each step is put in words, and a table shows the state after each round.

**Source** The tables are those of Figure 8 in D. Ongaro and J. Ousterhout, "In Search of an
Understandable Consensus Algorithm" (2014): a row for each node, a colour for each term, and a thick
border for the leader. The slots of Paxos are drawn like a log with gaps. All lengths are in points,
from the top left.
"""

from __future__ import annotations

import re
import textwrap
from collections.abc import Iterable, Iterator, Sequence
from html import escape
from itertools import count, cycle
from typing import Any, NamedTuple

from ..support.latex_symbols import AMS_SIGNS, typeset_text
from .cause import Cause, find_cause_in_run
from .figure_labels import CALL, LEADER, abridge, describe, describe_step, list_spans, spell_out
from .node_run import Cell, NodeRun
from .node_values import is_sequence
from .value_formatting import render

__all__ = ["Figure", "draw_rounds", "render_figure_as_svg", "render_figure_as_tikz"]

COLUMN = 240
"""The width of a column in the two-column formats of ACM and USENIX."""
FONT, LETTER, LINE, ROW = 6.5, 3.6, 8, 10
"""The size of the font, the width of a wide letter, and the heights of a line and of a row."""
LANES, NARROWEST_LANE, THIN, THICK = 69, 15, 0.4, 1.1
"""The width for the lines of all nodes, the least for each, and the widths of strokes."""
MOST_LABELS, MOST_TABLES = 36, 5
"""With more messages, each has one label for all its copies. Only the last rounds have a table."""
TINTS = ("E3C8F2", "B5E3C4", "FFD699", "B8D7FF", "FFC2C2", "E8E8A8")
INK, QUIET, FAINT, WHITE, MARK = "000000", "555555", "AAAAAA", "FFFFFF", "A8322A"
CALL_TINT, LEASE_TINTS = "2F6FC4", ("2E9E5B", "F0B44C", "B07FD6")
MOST_FIELDS = 3
"""The number of fields that are shown if there is no log. Beside a log, one is shown."""
MOST_OWN_FIELDS, MOST_SLOTS = 2, 8
"""The most fields of a variant's own that are added, and the most slots that the keys of a dict may
span if it is drawn as cells."""


class Label(NamedTuple):
    """A line of text, at its left end and its middle height."""

    x: float
    y: float
    text: str
    colour: str = INK


class Line(NamedTuple):
    """Straight strokes through some points, which may enclose a colour."""

    points: Sequence[tuple[float, float]]
    colour: str = INK
    pen: float = THIN
    fill: str = ""


class Figure(NamedTuple):
    width: float
    height: float
    shapes: list[Label | Line]


def _box(x: float, y: float, width: float, height: float, fill: str, colour: str = INK) -> Line:
    corners = [(x, y), (x + width, y), (x + width, y + height), (x, y + height)]
    return Line(corners, colour, THIN, fill)


def draw_rounds(run: NodeRun, verdict: str = "") -> Figure:
    """The figure ends with the ``verdict``."""
    ends, cause = [x.last for x in run.rounds] or [0], find_cause_in_run(run)
    lane = max(NARROWEST_LANE, LANES / len(run.nodes[0]))
    lanes = {me: (i + 0.5) * lane for i, me in enumerate(run.nodes[0])}
    tables, left = [_Table(run, x, ends) for x in run.list_roles()], lane * len(lanes)
    width = max(COLUMN - 4, left + COLUMN / 2, *(left + x.width for x in tables))
    shapes: list[Label | Line] = [Label(x - LETTER, 3, render(me)) for me, x in lanes.items()]
    y, heights = float(LINE), list[float]()

    def write(text: str, colour: str) -> float:
        lines = textwrap.wrap(text, int((width - left) / LETTER))
        shapes.extend(Label(left, y + LINE * (i + 0.5), x, colour) for i, x in enumerate(lines))
        return LINE * len(lines)

    for number in range(len(run.states)):
        texts = [*_list_captions(run, number, cause)] if number else []
        heights.append(y + LINE / 2 * bool(texts))
        if marks := [*_mark_step(run, number, lanes, heights, bool(texts))] if number else []:
            shapes += marks
            y += 0 if texts else LINE / 3
        for text, colour in texts:
            y += write(text, colour)
        for table in tables if number in ends[-MOST_TABLES:] else ():
            shapes += table.draw(number, left + LETTER, y + 2)
            y += table.height
    y += write(verdict, MARK)
    lines = [Line([(x, LINE), (x, y)], FAINT) for x in lanes.values()]
    bars = [*_draw_spans(run, lanes, [*heights, y], width)]
    bottom = max([y, *(x.y + LINE / 2 for x in bars if isinstance(x, Label))])
    return Figure(width, bottom, [*lines, *bars, *shapes])


def _list_captions(run: NodeRun, number: int, cause: Cause | None) -> Iterator[tuple[str, str]]:
    """Yield texts and their colours. Starts, and messages to the sender itself, are left out unless
    something comes of them. A changed rule is marked where it first differs and decides."""
    me, ends, said = run.node_of(number), run.received_in(number), list[tuple[str, str]]()
    if cause is not None:
        uses = (i for i, x in enumerate(run.departures) if cause.method in [y.subject for y in x])
        if number in (cause.step, next(uses, None)):
            said.append(
                (f"{render(me)} departs from {cause.base}: {spell_out(cause.method)}", MARK)
            )
    said += [(f"{render(x)} {verb} {describe(y)}", INK) for x, verb, y in run.list_results(number)]
    if run.behaviour.loop == number - 1:
        yield "from here on, the steps repeat for ever", MARK
    is_minor = run.behaviour.steps[number - 1].action == "start"
    if ends is not None:
        earlier = [x[2] for x in map(run.received_in, range(1, number)) if x and x[0] != x[1]]
        is_minor = ends[0] == me or (len(run.causes) > MOST_LABELS and ends[2] in earlier)
    if said or not is_minor:
        yield describe_step(run, number), QUIET if ends else INK
    yield from said


def _mark_step(
    run: NodeRun, number: int, lanes: dict[Any, float], heights: Sequence[float], has_text: bool
) -> Iterator[Line]:
    """Draw an arrow, a cross for a crash, or a dot. A late message starts where it was sent."""
    x, y, ends = lanes.get(run.node_of(number)), heights[number], run.received_in(number)
    if x is not None and ends and (start := lanes[ends[0]]) != x:
        sent = heights[run.causes[number]] if run.describe_arrival(number) else y
        way = complex(start - x, sent - y)
        barbs = [complex(x, y) + way / abs(way) * complex(3.5, side) for side in (1.2, -1.2)]
        yield Line([(start, sent), (x, y)])
        yield Line([(x, y), *((z.real, z.imag) for z in barbs)], fill=INK)
    elif x is not None and run.behaviour.steps[number - 1].action == "restart":
        yield from (Line([(x - 3, y - side), (x + 3, y + side)], MARK, THICK) for side in (3, -3))
    elif x is not None and has_text:
        yield _box(x - 1.5, y - 1.5, 3, 3, WHITE)


def _draw_spans(
    run: NodeRun, lanes: dict[Any, float], heights: Sequence[float], width: float
) -> Iterator[Line | Label]:
    """Draw the bars beside the lines of their nodes, and a legend below them."""
    spans, x, y = [*list_spans(run)], 0.0, heights[-1] + LINE
    leases = zip(count(-5, -3.5), cycle(LEASE_TINTS))
    for label in dict.fromkeys(x[0] for x in spans):
        offset, tint = {LEADER: (-1.25, FAINT), CALL: (2.5, CALL_TINT)}.get(label) or next(leases)
        for _, me, first, last in (x for x in spans if x[0] == label):
            top, bottom = heights[first], max(heights[last], heights[first] + LINE / 2)
            yield _box(lanes[me] + offset, top, 2.5, bottom - top, tint, tint)
        room = LETTER * (len(label) + 3)
        x, y = (x, y) if x + room <= width else (0, y + LINE)
        yield from (_box(x, y - 3, 2.5, 6, tint, tint), Label(x + 5, y, label))
        x += room


def _as_slots(cell: Cell | None) -> dict[int, Any] | None:
    """Return a dict whose keys are ints, which a state stores as a set of pairs; else None."""
    if cell is None or not cell.text.startswith("{") or not isinstance(cell.value, Iterable):
        return None
    items = getattr(cell.value, "items", None)
    pairs = [*(cell.value if items is None else items())]
    is_dict = all(type(x) is tuple and len(x) == 2 and type(x[0]) is int for x in pairs)
    return dict(pairs) if is_dict and len(dict(pairs)) == len(pairs) else None


def _choose_tints(logs: Sequence[Sequence[str]]) -> dict[tuple[int, str], str]:
    """An entry has the colour of its first number, unless a rival at its index has that already."""
    entries = [*dict.fromkeys((i, x) for log in logs for i, x in enumerate(log) if x)]
    numbers = {x: int(m[0]) if (m := re.search(r"\d+", x)) else 0 for _, x in entries}
    usual = {x: TINTS[n % len(TINTS)] for x, n in numbers.items()}
    tints: dict[tuple[int, str], str] = {}
    for index, entry in entries:
        taken = {tint for (i, _), tint in tints.items() if i == index}
        spare = (x for x in reversed(TINTS) if x not in (*taken, *usual.values()))
        tints[index, entry] = next(spare, usual[entry]) if usual[entry] in taken else usual[entry]
    return tints


class _Table:
    """The rows of the nodes of one role. It has the same columns in each panel."""

    def __init__(self, run: NodeRun, role: list[Any], ends: Sequence[int]) -> None:
        self._run, self._role = run, role
        changing = run.list_changing_fields(role)
        shown = [x for x in changing if run.is_essential(role, x)] or changing
        logs = [x for x in shown if run.is_log(role, x)][:1]
        self._slots = range(0)
        if not logs:
            logs, self._slots = self._choose_slots(shown)
        own = [x for x in shown if run.is_added(role, x) and x not in logs][:MOST_OWN_FIELDS]
        others = [x for x in shown if not run.is_log(role, x) and x not in logs]
        others = [*dict.fromkeys([*others[: 1 if logs else MOST_FIELDS], *own])]
        self._name_width = LETTER * (1.5 + max(len(render(x)) for x in role))
        self._widths = {
            name: LETTER
            * (1 + max(len(name), *(len(self._format(x, me, name)) for x in ends for me in role)))
            for name in others
        }
        self._log = logs[0] if logs else ""
        entries = [self._list_entries(x, me) for x in ends for me in role]
        self._tints = _choose_tints(entries)
        self._cell_width = LETTER * (1 + max((len(x) for log in entries for x in log), default=0))
        log_width = max(LETTER * len(self._log), self._cell_width * max(map(len, entries)))
        self.width = LETTER + self._name_width + sum(self._widths.values()) + log_width
        self.height = LINE + ROW * len(role) + 5

    def _choose_slots(self, names: Sequence[str]) -> tuple[list[str], range]:
        """Return the first field that is a dict of slots, if there is one, and those slots."""
        for name in names:
            dicts = [_as_slots(x[me].get(name)) for x in self._run.cells for me in self._role]
            keys = [key for x in dicts for key in x or ()]
            if None not in dicts and keys and max(keys) - min(keys) < MOST_SLOTS:
                return [name], range(min(keys), max(keys) + 1)
        return [], range(0)

    def _format(self, number: int, me: Any, name: str) -> str:
        if (cell := self._run.cells[number][me].get(name)) is None:
            return ""
        if slots := _as_slots(cell):
            return ", ".join(f"{key}: {abridge(slots[key])}" for key in sorted(slots))
        return abridge(cell.value)

    def _list_entries(self, number: int, me: Any) -> list[str]:
        """An entry such as ``Entry(1, c1)`` becomes ``1 c1``. An empty slot has no text."""
        cell = self._run.cells[number][me].get(self._log)
        if self._slots:
            slots = _as_slots(cell) or {}
            return [abridge(slots[x]) if x in slots else "" for x in self._slots]
        return [*map(abridge, cell.value)] if cell and is_sequence(cell.value) else []

    def draw(self, number: int, left: float, top: float) -> Iterator[Label | Line]:
        starts = [left + self._name_width]
        for width in self._widths.values():
            starts.append(starts[-1] + width)
        for x, name in zip(starts, (*self._widths, self._log), strict=True):
            if name:
                yield Label(x, top + LINE / 2, spell_out(name), QUIET)
        logs = [self._list_entries(number, me) for me in self._role]
        held = {(i, x) for log in logs for i, x in enumerate(log) if x}
        disputed = {i for i, x in held for j, y in held if i == j and x != y}
        for row, me in enumerate(self._role):
            y = top + LINE + ROW * (row + 0.5)
            leads = me in self._run.list_leaders(number)
            if leads:
                yield _box(left - 1.5, y - 4, self._name_width - 2, 8, WHITE)._replace(pen=THICK)
            yield Label(left, y, render(me))
            for x, name in zip(starts, self._widths, strict=False):
                yield Label(x, y, self._format(number, me, name))
            for i, entry in enumerate(self._list_entries(number, me)):
                if self._slots and not entry:
                    continue
                x, is_disputed = starts[-1] + i * self._cell_width, i in disputed
                cell = _box(x, y - 4, self._cell_width, 8, self._tints[i, entry])
                yield cell._replace(colour=MARK, pen=THICK) if is_disputed else cell
                yield Label(x + LETTER / 2, y, entry)


def render_figure_as_svg(figure: Figure) -> str:
    """Return a whole file, with fixed colours and no style sheet, as converters to PDF need."""
    width, height = figure.width + 4, figure.height + 4
    scale = min(1, COLUMN / width)
    lines = [
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{width * scale:.1f}pt" '
        f'height="{height * scale:.1f}pt" viewBox="-2.5 -2 {width:.1f} {height:.1f}" '
        f'font-family="Helvetica, Arial, sans-serif" font-size="{FONT}">',
        f'<rect x="-2.5" y="-2" width="{width:.1f}" height="{height:.1f}" fill="#FFFFFF"/>',
    ]
    for x in figure.shapes:
        if isinstance(x, Line):
            tag, fill = ("polygon", f"#{x.fill}") if x.fill else ("polyline", "none")
            points = " ".join(f"{a:.1f},{b:.1f}" for a, b in x.points)
            style = f'fill="{fill}" stroke="#{x.colour}" stroke-width="{x.pen}"'
            lines.append(f'<{tag} points="{points}" {style}/>')
        else:
            place = f'x="{x.x:.1f}" y="{x.y + FONT / 3:.1f}"'
            lines.append(f'<text {place} fill="#{x.colour}">{escape(x.text)}</text>')
    return "\n".join([*lines, "</svg>", ""])


def render_figure_as_tikz(figure: Figure) -> str:
    r"""Return a ``tikzpicture`` for ``\input``. It needs only the package tikz."""
    scale = min(1, COLUMN / (figure.width + 4))
    colours = {getattr(x, name, "") for x in figure.shapes for name in ("fill", "colour")}
    needs_ams = any(c in AMS_SIGNS for x in figure.shapes if isinstance(x, Label) for c in x.text)
    lines = [
        r"% Needs \usepackage{tikz,amssymb}." if needs_ams else r"% Needs \usepackage{tikz}.",
        rf"\begin{{tikzpicture}}[x=1pt, y=-1pt, scale={scale:.3f}, transform shape,",
        r"    every node/.style={anchor=base west, inner sep=0pt,",
        rf"    font=\fontsize{{{FONT}}}{{{LINE}}}\sffamily}}]",
        *(rf"  \definecolor{{bp{x}}}{{HTML}}{{{x}}}" for x in sorted(colours - {""})),
    ]
    for x in figure.shapes:
        if isinstance(x, Line):
            fill, end = (f", fill=bp{x.fill}", " -- cycle") if x.fill else ("", "")
            points = " -- ".join(f"({a:.1f}, {b:.1f})" for a, b in x.points)
            lines.append(rf"  \draw[draw=bp{x.colour}, line width={x.pen}pt{fill}] {points}{end};")
        else:
            text = typeset_text(x.text)
            lines.append(
                rf"  \node[text=bp{x.colour}] at ({x.x:.1f}, {x.y + FONT / 3:.1f}) {{{text}}};"
            )
    return "\n".join([*lines, r"\end{tikzpicture}%", ""])
