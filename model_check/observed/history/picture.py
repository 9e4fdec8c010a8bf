"""Draw a history that is not linearizable as an HTML page.

Each client has a row, and time runs to the right. Each operation shows its linearization point in
the longest valid order.
"""

from __future__ import annotations

from collections.abc import Hashable
from html import escape

from .linearize import NotLinearizable
from .objects import SharedObject
from .operation import Operation
from .values import format_value

__all__ = ["picture"]

EVENT, ROW, BAR, MARGIN, NAMES = 46, 46, 26, 24, 90
"""In pixels: the distance between events and between clients, the height of a bar, the margin, and
the width of the client names."""

STYLE = """\
:root { --ink: #1c2430; --quiet: #667080; --done: #dbe7f6; --edge: #5b82b5; --bad: #f8d3cf;
  --bad-edge: #b3372b; --point: #1d4f91; --ground: #ffffff; }
@media (prefers-color-scheme: dark) { :root { --ink: #e6eaf0; --quiet: #9aa5b4; --done: #24364e;
  --edge: #6d95c9; --bad: #55231f; --bad-edge: #e0766b; --point: #9cc3f5; --ground: #14181e; } }
body { font: 15px/1.5 system-ui, sans-serif; color: var(--ink); background: var(--ground);
  margin: 2rem; max-width: 60rem; }
figure { margin: 1.5rem 0; overflow-x: auto; }
text { font: 12px ui-monospace, monospace; fill: var(--ink); }
text.client { font-weight: 600; }
rect { fill: var(--done); stroke: var(--edge); }
.bad rect { fill: var(--bad); stroke: var(--bad-edge); stroke-width: 2; }
.open rect { stroke-dasharray: 4 3; }
.point { fill: var(--point); }
.order { stroke: var(--point); fill: none; stroke-width: 1; stroke-dasharray: 2 3; }
.number { fill: var(--ground); text-anchor: middle; font-weight: 600; font-size: 10px; }
table { border-collapse: collapse; }
td, th { text-align: left; padding: 0.15rem 1rem 0.15rem 0; vertical-align: top; }
th { color: var(--quiet); font-weight: 500; }
"""


def picture(found: NotLinearizable, shared: SharedObject) -> str:
    """Return a self-contained HTML page, without scripts or external resources."""
    last = found.last
    where = "" if found.key is None else f", key {format_value(found.key)}"
    return f"""\
<!DOCTYPE html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Not linearizable: {escape(str(last))}</title>
<style>
{STYLE}</style>
</head>
<body>
<h1>Not linearizable</h1>
<p>The history of a {escape(shared.name)}{escape(where)}: {len(found.history)} operations of
{len(found.history.clients)} clients, up to the first answer that no order explains:
<strong>client {escape(format_value(last.client))} gets {escape(str(last))}</strong>.</p>
<figure>
{_TimelineDrawing(found).svg()}
</figure>
<p>A bar reaches from the call to the answer; one with a broken edge was not answered. The numbered
points are the longest order that fits what the clients saw, each within its bar. What has no point
is not in it.</p>
<table>
<tr><th></th><th>client</th><th>operation</th><th>the {escape(shared.name)} then holds</th></tr>
{_render_order_table_rows(found, shared)}
</table>
</body>
</html>
"""


def _render_order_table_rows(found: NotLinearizable, shared: SharedObject) -> str:
    rows = []
    for i, (op, state) in enumerate(zip(found.longest, found.states, strict=True), 1):
        held = "" if state is None else shared.describe(state, op)
        cells = (str(i), format_value(op.client), str(op), held)
        rows.append("<tr>" + "".join(f"<td>{escape(c)}</td>" for c in cells) + "</tr>")
    return "\n".join(rows)


class _TimelineDrawing:
    """The SVG timeline of a history. Coordinates are in pixels."""

    def __init__(self, found: NotLinearizable) -> None:
        self.found = found
        places = {op.called for op in found.history} | set(found.history.returns)
        self.column = {place: i for i, place in enumerate(sorted(places))}
        self.row: dict[Hashable, int] = {c: i for i, c in enumerate(found.history.clients)}
        self.width = 2 * MARGIN + NAMES + EVENT * (len(places) + 1)
        self.height = 2 * MARGIN + ROW * len(self.row)

    def event_x(self, place: int | None) -> float:
        """Return the x coordinate of an event, or of the right end if ``place`` is None."""
        column = len(self.column) if place is None else self.column[place]
        return MARGIN + NAMES + EVENT * column

    def client_y(self, op: Operation) -> float:
        return MARGIN + ROW * self.row[op.client] + ROW / 2

    def svg(self) -> str:
        parts = [
            f'<svg width="{self.width}" height="{self.height}" role="img" '
            f'aria-label="Operations of each client over time">'
        ]
        for client, row in self.row.items():
            y = MARGIN + ROW * row + ROW / 2 + 4
            parts.append(
                f'<text class="client" x="{MARGIN}" y="{y}">{escape(format_value(client))}</text>'
            )
        parts += [self.draw_operation_bar(op) for op in self.found.history]
        parts += self.draw_linearization_points()
        return "\n".join([*parts, "</svg>"])

    def draw_operation_bar(self, op: Operation) -> str:
        x, end, y = self.event_x(op.called), self.event_x(op.returned), self.client_y(op)
        kind = "bad" if op == self.found.last else "open" if op.pending else "done"
        text = escape(str(op))
        return (
            f'<g class="{kind}"><title>{text}</title>'
            f'<rect x="{x}" y="{y - BAR / 2}" width="{end - x}" height="{BAR}" rx="4"/>'
            f'<text x="{x + 4}" y="{y - BAR / 2 - 3}">{text}</text></g>'
        )

    def draw_linearization_points(self) -> list[str]:
        """Draw the linearization points, each as early as possible, and a line through them."""
        centres: list[tuple[float, float]] = []
        at = 0.0
        for op in self.found.longest:
            at = max(at + 12, self.event_x(op.called) + 12)
            centres.append((min(at, self.event_x(op.returned) - 8), self.client_y(op)))
        line = " ".join(f"{x:g},{y:g}" for x, y in centres)
        marks = [f'<polyline class="order" points="{line}"/>'] if centres else []
        for i, (x, y) in enumerate(centres, 1):
            marks.append(f'<circle class="point" cx="{x:g}" cy="{y:g}" r="8"/>')
            marks.append(f'<text class="number" x="{x:g}" y="{y + 3.5:g}">{i}</text>')
        return marks
