"""Draw a counterexample as a self-contained SVG file or HTML page.

The page has an interactive player, and shows the drawing in its place if scripts are disabled. The
drawing has a column for each node, with time running downward. A solid arrow marks a received
message, and a dashed arrow a sent one. Each step is listed with what it changed. All text from the
specification is escaped.
"""

from __future__ import annotations

from collections.abc import Sequence
from html import escape

from .counterexample import Behaviour
from .player import TraceData, player_script, player_style, render_player_html
from .sequence_chart import NOBODY, Event, Message, SequenceChart
from .value_formatting import render

__all__ = ["render_notebook_fragment", "render_page", "render_svg", "wrap_in_html_page"]

COLUMN, LINE, CHARACTER, MARGIN, NUMBERS = 130, 18, 7.3, 16, 30
"""Pixels: between two nodes, between two lines, a character's width, around all, for the numbers of
steps."""

STYLE = """\
.ballotproof { --ink: #1c2430; --quiet: #667080; --line: #b8c2cf; --point: #1d4f91;
  --bad: #b3372b; --ground: #ffffff; color: var(--ink); background: var(--ground); }
@media (prefers-color-scheme: dark) { .ballotproof { --ink: #e6eaf0; --quiet: #9aa5b4;
  --line: #465366; --point: #9cc3f5; --bad: #e0766b; --ground: #14181e; } }
.ballotproof text { font: 12px ui-monospace, monospace; fill: var(--ink); white-space: pre; }
.ballotproof .node, .ballotproof .call { font-weight: 600; }
.ballotproof .change, .ballotproof .number { fill: var(--quiet); }
.ballotproof .change { paint-order: stroke; stroke: var(--ground); stroke-width: 4px; }
.ballotproof .life { stroke: var(--line); }
.ballotproof .event { fill: var(--point); }
.ballotproof .way { stroke: var(--point); stroke-width: 1.5; fill: none; }
.ballotproof .sent { stroke-dasharray: 5 4; }
.ballotproof .lost { stroke: var(--bad); stroke-width: 2; }
.ballotproof .bad { color: var(--bad); }
.ballotproof figure { margin: 1rem 0; overflow-x: auto; }
.ballotproof pre { overflow-x: auto; }
"""


def render_page(
    title: str,
    behaviour: Behaviour | None,
    text: str,
    story: TraceData | None = None,
    short: str = "",
) -> str:
    """Return an HTML page with a player for the behaviour, and the text report. If there is a
    ``short`` report, the whole one is folded away below it."""
    figure = _render_figure_with_player(behaviour, story, "step")
    report = f"<pre>{escape(text)}</pre>"
    if short:
        report = f"<pre>{escape(short)}</pre><details><summary>details</summary>{report}</details>"
    return wrap_in_html_page(title, figure + report, bad=behaviour is not None)


def wrap_in_html_page(title: str, content: str, *, bad: bool = False) -> str:
    """Wrap HTML content in a complete page."""
    mark = ' class="bad"' if bad else ""
    return f"""\
<!DOCTYPE html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>{escape(title)}</title>
<style>
body {{ margin: 0; font: 15px/1.5 system-ui, sans-serif; }}
main {{ min-height: 100vh; box-sizing: border-box; padding: min(2rem, 4vw); }}
h1 {{ font-size: clamp(1.2rem, 5vw, 2em); overflow-wrap: anywhere; }}
{STYLE}</style>
</head>
<body>
<main class="ballotproof">
<h1{mark}>{escape(title)}</h1>
{content}
</main>
</body>
</html>
"""


def render_notebook_fragment(
    title: str, behaviour: Behaviour | None, text: str, story: TraceData | None = None
) -> str:
    """Return the same as :func:`render_page` as an HTML fragment, for a notebook."""
    return (
        f'<div class="ballotproof"><style>{STYLE}</style><p><strong>{escape(title)}</strong></p>'
        f"{_render_figure_with_player(behaviour, story)}"
        f"<details><summary>details</summary><pre>{escape(text)}</pre>"
        "</details></div>"
    )


def _render_figure_with_player(
    behaviour: Behaviour | None, story: TraceData | None, name: str = ""
) -> str:
    figure = "" if behaviour is None else f"<figure>{render_svg(behaviour)}</figure>\n"
    if story is None:
        return figure
    player = render_player_html(story, figure, name)
    return f"<style>{player_style()}</style>\n{player}\n<script>{player_script()}</script>\n"


def render_svg(behaviour: Behaviour) -> str:
    """Return the drawing as a complete SVG file."""
    return _SvgChart(behaviour).render_document()


class _SvgChart:
    """Lays out the SVG. All positions are in pixels."""

    def __init__(self, behaviour: Behaviour) -> None:
        self.behaviour = behaviour
        chart = SequenceChart.from_behaviour(behaviour)
        self.nodes = () if chart is None else chart.nodes
        self.events: Sequence[Event | None] = (
            [None] * len(behaviour.steps) if chart is None else chart.events
        )
        self.words = MARGIN + NUMBERS + COLUMN * len(self.nodes)  # where the text begins
        self.parts: list[str] = []
        self.widest = 0

    def render_document(self) -> str:
        y = MARGIN + LINE
        for i, node in enumerate(self.nodes):
            name = NOBODY if node is None else render(node)
            self.add_text(self.column_x(i), y, name, "node", middle=True)
        top = y + LINE // 2
        notation = self.behaviour.notation
        y = self.add_step_caption(
            y, "initial state", notation.format_whole_state(self.behaviour.initial)
        )
        before = self.behaviour.initial
        for number, (step, event) in enumerate(
            zip(self.behaviour.steps, self.events, strict=True), start=1
        ):
            y += LINE // 2
            self.add_text(MARGIN, y + LINE, str(number), "number")
            drawn = y if event is None else self.draw_event(event, y + LINE - 4)
            y = max(
                drawn,
                self.add_step_caption(
                    y + LINE, step.call(), notation.differences(before, step.state)
                ),
            )
            before = step.state
        if self.behaviour.loop is not None:
            y = self.add_step_caption(y + LINE, self.behaviour.for_ever(), ())
        bottom = y + LINE // 2
        lives = [
            f'<line class="life" x1="{x}" y1="{top}" x2="{x}" y2="{bottom}"/>'
            for x in map(self.column_x, range(len(self.nodes)))
        ]
        width, height = self.words + int(self.widest * CHARACTER) + MARGIN, bottom + MARGIN
        return "\n".join(
            [
                f'<svg xmlns="http://www.w3.org/2000/svg" class="ballotproof" width="{width}" '
                f'height="{height}" viewBox="0 0 {width} {height}" role="img" '
                'aria-label="The steps of a behaviour">',
                f"<style>{STYLE}</style>",
                f'<rect width="{width}" height="{height}" style="fill: var(--ground)"/>',
                *lives,
                *self.parts,
                "</svg>",
            ]
        )

    def column_x(self, column: int) -> int:
        return MARGIN + NUMBERS + COLUMN // 2 + COLUMN * column

    def add_text(self, x: float, y: float, text: str, kind: str, *, middle: bool = False) -> None:
        anchor = ' text-anchor="middle"' if middle else ""
        self.parts.append(f'<text class="{kind}" x="{x:g}" y="{y:g}"{anchor}>{escape(text)}</text>')

    def add_step_caption(self, y: int, call: str, changes: Sequence[str]) -> int:
        """Write a step and its changes, and return the position of the last line."""
        self.add_text(self.words, y, call, "call")
        for change in changes:
            y += LINE
            self.add_text(self.words + 12, y, change, "change")
        self.widest = max(self.widest, len(call), *(len(change) + 2 for change in changes), 0)
        return y

    def draw_event(self, event: Event, y: int) -> int:
        """Draw an event with its messages, and return the position of its end."""
        at = self.nodes.index(event.node) if event.node in self.nodes else None
        for number, message in enumerate(event.received):
            if number:
                y += LINE
            self.draw_arrow(message, y, "way")
        if at is not None:
            if event.step.action == "lose":
                x = self.column_x(at)
                self.parts.append(
                    f'<path class="lost" d="M{x - 5} {y - 5}l10 10m0 -10l-10 10" fill="none"/>'
                )
            else:
                self.parts.append(
                    f'<circle class="event" cx="{self.column_x(at)}" cy="{y}" r="5"/>'
                )
        for message in event.sent:
            # A broadcast has no arrow; it appears in the text of the step.
            if message.dest not in (None, message.source):
                y += LINE
                self.draw_arrow(message, y, "way sent")
        return y + 4

    def draw_arrow(self, message: Message, y: int, kind: str) -> None:
        """Draw an arrow from sender to receiver; a short one if there is no other sender."""
        start = self.nodes.index(message.source) if message.source in self.nodes else None
        end = None if message.dest is None else self.nodes.index(message.dest)
        if end is None:
            return
        if start is None or start == end:
            span = (self.column_x(end) - 40, self.column_x(end) - 7)
        else:
            to = 7 if start < end else -7
            span = (self.column_x(start), self.column_x(end) - to)
        head = 6 if span[0] < span[1] else -6
        self.parts.append(
            f'<g><title>{escape(render(message.record))}</title><path class="{kind}" '
            f'd="M{span[0]} {y}H{span[1]}"/><path class="way" '
            f'd="M{span[1] - head} {y - 4}L{span[1]} {y}L{span[1] - head} {y + 4}"/></g>'
        )
        name = message.name
        self.add_text((span[0] + span[1]) / 2, y - 4, name, "change", middle=True)
