"""A behaviour as a message sequence chart for the terminal: a column for each node, time downward.

Solid arrows are drawn when a message is received, dashed ones when it is sent to somebody in
particular; what is sent to all stands in words only::

         s1        s2
    1    ●         │        time_out(s1)
         ├╌ Ask ╌╌▷│        sends Ask(s1, s2)
    2    ├─ Ask ──▶●        answer(Ask(s1, s2))
"""

from __future__ import annotations

from collections.abc import Iterator

from ...spec.lang.classes import dataclass
from ...spec.lang.values import Sort
from .counterexample import Behaviour
from .node_steps import is_cluster_state, render_named
from .sequence_chart import NOBODY, Event, Message, SequenceChart
from .value_formatting import render

__all__ = ["ASCII", "UNICODE", "Marks", "space_time"]


@dataclass(frozen=True, slots=True)
class Marks:
    """The characters that a chart is drawn with."""

    life: str
    event: str
    lost: str
    line: str
    dashes: str
    right: str
    left: str
    sent_right: str
    sent_left: str
    from_left: str
    from_right: str
    across: str
    ellipsis: str


UNICODE = Marks("│", "●", "×", "─", "╌", "▶", "◀", "▷", "◁", "├", "┤", "┼", "…")
ASCII = Marks("|", "*", "x", "-", ".", ">", "<", ">", "<", "+", "+", "+", "~")

NARROWEST = 9
"""Columns are at least this many characters apart."""


def space_time(behaviour: Behaviour, *, width: int = 100, marks: Marks = UNICODE) -> list[str]:
    """Draw the chart in lines of at most ``width`` characters; empty if there are no nodes."""
    chart = SequenceChart.from_behaviour(behaviour)
    return [] if chart is None else _TextChart(chart, width, marks).lines()


# -------------------------------------------------------------------------------- the drawing
class _TextChart:
    """Rows of characters: a gutter with step numbers, the columns, and the steps in words."""

    def __init__(self, chart: SequenceChart, width: int, marks: Marks) -> None:
        self.chart = chart
        self.marks = marks
        self.width = width
        self.gutter = len(str(len(chart.events))) + 4
        words = max((len(line) for e in chart.events for line in self.event_captions(e)), default=0)
        columns = len(chart.nodes)
        room = width - self.gutter - min(words, width // 2) - 4
        wanted = max(
            (self.column_spacing_for_label(m) for e in chart.events for m in e.messages()),
            default=0,
        )
        least = max(NARROWEST, (None in chart.nodes) * (len(NOBODY) + 2))
        self.pitch = max(least, min(wanted, room // max(1, columns - 1)))
        self.end = self.gutter + self.pitch * (columns - 1) + 1
        # Too narrow for both: words then stand on lines of their own, below the drawing.
        self.beside = width - self.end - 4 >= 16

    def lines(self) -> list[str]:
        rows = [self.node_name_header(), "".join(self.lifeline_only_row()).rstrip()]
        for number, event in enumerate(self.chart.events, start=1):
            rows += self.event_rows(number, event)
        if self.chart.for_ever:
            rows += self.lines_of_captioned_row(self.lifeline_only_row(), self.chart.for_ever)
        return [
            row if len(row) <= self.width else self.truncate_with_ellipsis(row, self.width)
            for row in rows
        ]

    def column_spacing_for_label(self, message: Message) -> int:
        """Return the column distance that the whole label of a message needs."""
        nodes = self.chart.nodes
        if message.source not in nodes or message.dest not in nodes:
            return 0
        across = abs(nodes.index(message.source) - nodes.index(message.dest))
        return -(-(len(message.label()) + 5) // across) if across else len(message.label()) + 4

    def node_name_header(self) -> str:
        row = [" "] * (self.end + self.pitch)
        for place, node in zip(self.column_positions(), self.chart.nodes, strict=True):
            name = self.truncate_with_ellipsis(
                NOBODY if node is None else render(node), self.pitch - 1
            )
            self.write_at(row, max(0, place - (len(name) - 1) // 2), name)
        return "".join(row).rstrip()

    def column_positions(self) -> list[int]:
        return [self.gutter + i * self.pitch for i in range(len(self.chart.nodes))]

    def column_position(self, node: Sort | None) -> int | None:
        nodes = self.chart.nodes
        return self.gutter + nodes.index(node) * self.pitch if node in nodes else None

    def lifeline_only_row(self) -> list[str]:
        row = [" "] * self.end
        for place in self.column_positions():
            row[place] = self.marks.life
        return row

    def event_captions(self, event: Event) -> list[str]:
        show = render_named if is_cluster_state(event.step.state) else render
        return [event.step.call(), *(f"sends {show(m.record)}" for m in event.sent)]

    def event_rows(self, number: int, event: Event) -> Iterator[str]:
        drawn = [self.draw_receive(m) for m in event.received] or [self.draw_event_marker(event)]
        call, *sends = self.event_captions(event)
        said = [call] + [""] * (len(drawn) - 1) + sends
        drawn += [self.draw_send(m) for m in event.sent]
        for i, (row, words) in enumerate(zip(drawn, said, strict=True)):
            if i == 0:
                self.write_at(row, 0, f"{number:>{self.gutter - 2}}")
            yield from self.lines_of_captioned_row(row, words)

    def lines_of_captioned_row(self, row: list[str], words: str) -> Iterator[str]:
        """Yield a row of the drawing with its text, beside it or below it."""
        line = "".join(row).ljust(self.end)
        if self.beside and words:
            yield f"{line}   {words}"
        else:
            if row != self.lifeline_only_row():  # else it shows nothing
                yield line.rstrip()
            if words:
                yield " " * self.gutter + words

    def draw_event_marker(self, event: Event) -> list[str]:
        row = self.lifeline_only_row()
        place = self.column_position(event.node)
        if place is not None:
            lost = event.step.action == "lose"
            row[place] = self.marks.lost if lost else self.marks.event
        return row

    def draw_receive(self, message: Message) -> list[str]:
        """Draw a solid arrow from the sender to the receiver."""
        row = self.lifeline_only_row()
        start, end = self.column_position(message.source), self.column_position(message.dest)
        if end is None:
            end = start
        if end is None:
            return row
        if start is None or start == end:
            row[end] = self.marks.event
            self.draw_side_label(
                row, end, (self.marks.left + " ", " " + self.marks.right), message.label()
            )
        else:
            marks = self.marks
            self.draw_arrow(row, start, end, message.label(), marks.line, (marks.left, marks.right))
            row[end] = marks.event
        return row

    def draw_send(self, message: Message) -> list[str]:
        """Draw a dashed arrow to the destination. A broadcast has no arrow, only its text."""
        row = self.lifeline_only_row()
        start, end = self.column_position(message.source), self.column_position(message.dest)
        if start is not None and end is not None and start != end and message.dest is not None:
            heads = (self.marks.sent_left, self.marks.sent_right)
            self.draw_arrow(row, start, end, message.label(), self.marks.dashes, heads)
        return row

    def draw_arrow(
        self,
        row: list[str],
        start: int,
        end: int,
        label: str,
        line: str,
        heads: tuple[str, str],
    ) -> None:
        """Draw a labelled line with its head at ``end``, crossing the columns between."""
        marks = self.marks
        low, high = min(start, end), max(start, end)
        for x in range(low + 1, high):
            row[x] = marks.across if row[x] == marks.life else line
        row[start] = marks.from_left if start < end else marks.from_right
        row[high - 1 if start < end else low + 1] = heads[start < end]
        room = high - low - 5
        text = self.fit_label(label, room)
        if text:
            self.write_at(row, low + 2 + (start > end), f" {text} ")

    def draw_side_label(
        self, row: list[str], place: int, heads: tuple[str, str], label: str
    ) -> None:
        """Write a label next to one column: to its right, or to the left of the last column."""
        to_right, to_left = heads
        room = self.pitch - 1 - max(len(to_right), len(to_left))
        text = self.fit_label(label, room)
        if place == self.end - 1 and len(self.chart.nodes) > 1:
            self.write_at(row, place - len(text + to_left), text + to_left)
        else:
            row += [" "] * (place + self.pitch - len(row))
            self.write_at(row, place + 1, to_right + text)

    def write_at(self, row: list[str], place: int, text: str) -> None:
        row[place : place + len(text)] = text

    def fit_label(self, label: str, room: int) -> str:
        """Shorten a label to fit: whole, only the message's name, or clipped."""
        fitting = [text for text in (label, label.partition("(")[0]) if len(text) <= room]
        return (
            fitting[0] if fitting else self.truncate_with_ellipsis(label, room) if room > 0 else ""
        )

    def truncate_with_ellipsis(self, text: str, room: int) -> str:
        return text if len(text) <= room else text[: max(0, room - 1)] + self.marks.ellipsis
