"""Draw the rounds of a run of node code as panels of logs, in SVG or TikZ, for one column.

**Source** The layout is that of Figure 8 in D. Ongaro and J. Ousterhout, "In Search of an
Understandable Consensus Algorithm" (2014): a row for each node, a colour for each term, and a thick
border for the leader. The slots of Paxos are drawn like a log with gaps. All lengths are in points,
from the top left.
"""

from __future__ import annotations

import re
import textwrap
from collections.abc import Iterable, Iterator, Sequence
from enum import Enum
from html import escape
from typing import Any, NamedTuple

from ...spec.lang.values import Sort
from ..support.latex_symbols import AMS_SIGNS, typeset_text
from .cause import Cause, find_cause_in_run
from .node_run import Cell, NodeRun, Round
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
MOST_OWN_FIELDS, MOST_SLOTS = 2, 8
"""So many of a variant's own fields come on top, and a dict is drawn as cells if its keys span at
most so many slots."""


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
    stroke: str = INK


class Figure(NamedTuple):
    width: float
    height: float
    shapes: list[Label | Box]


def draw_rounds(run: NodeRun, verdict: str = "") -> Figure:
    """Put the panels side by side as far as they fit. The last one ends with the ``verdict``."""
    rounds, cause = _split_at_rival_leaders(run), find_cause_in_run(run)
    tables = [_Table(run, x, [each.last for each in rounds] or [0]) for x in run.list_roles()]
    least = max(COLUMN / 2 - GAP, *(x.width for x in tables))
    across = max(1, min(len(rounds), int((COLUMN + GAP) // (least + GAP))))
    width = max(least, (COLUMN + GAP) / across - GAP)
    shapes, top, bottom = list[Label | Box](), 0.0, 0.0
    for i, each in enumerate(rounds or [Round(None, [], 0, 0)]):
        top = bottom + GAP if i and i % across == 0 else top
        x, y = i % across * (width + GAP), top
        title = f"({i + 1}) {each.describe()}" if each.last else "initial state"
        for line in textwrap.wrap(title, int(width / LETTER)):
            shapes.append(Label(x, y + LINE / 2, line))
            y += LINE
        for table in tables:
            shapes += table.draw(each.last, x, y)
            y += table.height
        closing = [(verdict, MARK)] if verdict and each.last == len(run.behaviour.steps) else []
        for text, colour in (*_list_captions(run, each, cause), *closing):
            for line in textwrap.wrap(text, int(width / LETTER), subsequent_indent=" "):
                indent = LETTER * line.startswith(" ")
                shapes.append(Label(x + indent, y + LINE / 2, line.strip(), colour))
                y += LINE
        bottom = max(bottom, y)
    return Figure(across * (width + GAP) - GAP, bottom, shapes)


def _list_leaders(run: NodeRun, number: int) -> list[Any]:
    return [
        me
        for me, cells in run.cells[number].items()
        if any(isinstance(x.value, Enum) and x.value.name == "LEADER" for x in cells.values())
    ]


def _split_at_rival_leaders(run: NodeRun) -> list[Round]:
    """Return the rounds. If none ends with several leaders, the last such state ends one too."""
    rivalries = [x for x in range(1, len(run.states)) if len(_list_leaders(run, x)) > 1]
    if not rivalries or any(x.last in rivalries for x in run.rounds):
        return run.rounds
    end, rounds = rivalries[-1], list[Round]()
    for x in run.rounds:
        is_split = x.first <= end < x.last
        rounds += [x._replace(last=end), x._replace(first=end + 1)] if is_split else [x]
    return rounds


def _list_captions(run: NodeRun, each: Round, cause: Cause | None) -> Iterator[tuple[str, str]]:
    """A log shows by itself what its messages have done, and the state of Paxos does not."""
    said: list[tuple[str, str]] = []
    has_log = any(run.is_log(x, y) for x in run.list_roles() for y in run.list_changing_fields(x))
    for number in range(max(1, each.first), each.last + 1):
        step, me = run.behaviour.steps[number - 1], run.node_of(number)
        if step.action == "restart" or me is None:
            said.append((step.call(), QUIET))
        message = "" if has_log else _describe_decisive_message(run, number)
        if message:
            said.append((message, MARK if run.departures[number] else INK))
        if cause is not None and number == cause.step:
            said.append((f"{render(me)}: {cause.method} {cause.difference}", MARK))
        elif not message:
            said += [(f"{render(me)}: {x.subject} differs", MARK) for x in run.departures[number]]
        for owner, verb, value in run.list_results(number):
            said.append((f"{render(owner)} {verb} {format_value(value)}", INK))
    yield from dict.fromkeys(said)
    if run.behaviour.loop is not None and each.first > run.behaviour.loop:
        yield "repeats for ever", QUIET


def _describe_decisive_message(run: NodeRun, number: int) -> str:
    """Name a message that arrives late or again, or that the variant handles in its own way."""
    arrival = run.describe_arrival(number).partition(",")[0]
    given = run.behaviour.steps[number - 1].arguments
    if number not in run.causes or not (arrival or run.departures[number]):
        return ""
    message = given["message"]
    text = (
        f"{type(message).__name__}({_abridge(message)})"
        if is_record(message)
        else _abridge(message)
    )
    return f"{render(given['sender'])}->{render(given['node'])} {text}" + f", {arrival}" * bool(
        arrival
    )


def _abridge(value: Any) -> str:
    """``Proposal(Ballot(1, n0), c1)`` becomes ``1.n0 c1``."""
    if not is_record(value):
        return format_value(value)
    parts = [x for _, x in record_fields(value)]
    is_ballot = len(parts) == 2 and type(parts[0]) is int and isinstance(parts[1], Sort)
    return ("." if is_ballot else " ").join(map(_abridge, parts))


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
        self._name_width = LETTER * (1 + max(len(render(x)) for x in role))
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
        self.width = self._name_width + sum(self._widths.values()) + log_width
        self.height = LINE + ROW * len(role) + 2

    def _choose_slots(self, names: Sequence[str]) -> tuple[list[str], range]:
        """Return the first field that is a dict of slots, if there is one, and those slots."""
        for name in names:
            dicts = [_as_slots(x[me].get(name)) for x in self._run.cells for me in self._role]
            keys = [key for x in dicts for key in x or ()]
            if None not in dicts and keys and max(keys) - min(keys) < MOST_SLOTS:
                return [name], range(min(keys), max(keys) + 1)
        return [], range(0)

    def _format(self, number: int, me: Any, name: str) -> str:
        """Beside slots, records lose the names of their classes, as the cells do."""
        cell = self._run.cells[number][me].get(name)
        if cell is None or not self._slots:
            return self._run.text_of(number, me, name)
        if (slots := _as_slots(cell)) is not None:
            return ", ".join(f"{key}: {_abridge(slots[key])}" for key in sorted(slots))
        return _abridge(cell.value) if is_record(cell.value) else cell.text

    def _list_entries(self, number: int, me: Any) -> list[str]:
        """An entry such as ``Entry(1, c1)`` becomes ``1 c1``. An empty slot has no text."""
        cell = self._run.cells[number][me].get(self._log)
        if self._slots:
            slots = _as_slots(cell) or {}
            return [_abridge(slots[x]) if x in slots else "" for x in self._slots]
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
        logs = [self._list_entries(number, me) for me in self._role]
        held = {(i, x) for log in logs for i, x in enumerate(log) if x}
        disputed = {i for i, x in held for j, y in held if i == j and x != y}
        for row, me in enumerate(self._role):
            y = top + LINE + ROW * (row + 0.5)
            leads = me in _list_leaders(self._run, number)
            if leads:
                yield Box(left - 1.5, y - 5, self._name_width - 1, 10, "FFFFFF", is_thick=True)
            yield Label(left, y, render(me))
            for x, name in zip(starts, self._widths, strict=False):
                yield Label(x, y, self._format(number, me, name))
            for i, entry in enumerate(self._list_entries(number, me)):
                if self._slots and not entry:
                    continue
                x, is_disputed = starts[-1] + i * self._cell_width, i in disputed
                stroke = MARK if is_disputed else INK
                tint = self._tints[i, entry]
                yield Box(x, y - 5, self._cell_width, 10, tint, leads or is_disputed, stroke)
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
                f'fill="#{x.fill}" stroke="#{x.stroke}" stroke-width="{_line_width(x)}"/>'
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
                rf"  \draw[draw=bp{x.stroke}, fill=bp{x.fill}, line width={_line_width(x)}pt] "
                f"({x.x:.1f}, {x.y:.1f}) rectangle +({x.width:.1f}, {x.height:.1f});"
            )
        else:
            text = typeset_text(x.text)
            lines.append(
                rf"  \node[text=bp{x.colour}] at ({x.x:.1f}, {x.y + FONT / 3:.1f}) {{{text}}};"
            )
    return "\n".join([*lines, r"\end{tikzpicture}%", ""])


def _line_width(box: Box) -> float:
    return 1.2 if box.is_thick else 0.3


def _list_colours(shapes: Sequence[Label | Box]) -> list[str]:
    used = ((x.fill, x.stroke) if isinstance(x, Box) else (x.colour,) for x in shapes)
    return sorted({colour for each in used for colour in each})
