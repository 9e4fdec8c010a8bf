"""Show the figures that ``python -m benchmarks --write`` has stored in reference/measured.inc.

``{measured} NAME ...`` is the tables of these benchmarks; without a name, all that the page does
not name. ``A+B`` joins the first runs of several benchmarks, as far as they have been measured.
``{speed-chart}`` plots the tables that its lines name, as ``NAME: label``.
"""

from __future__ import annotations

import math
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from html import escape
from pathlib import Path

from docutils import nodes  # type: ignore[import-untyped]  # it has no types
from runs import unindexed
from sphinx.application import Sphinx
from sphinx.util.docutils import SphinxDirective

MEASURED = Path(__file__).resolve().parents[1] / "reference" / "measured.inc"
DEFAULT_REPEATS = 3

TABLE = re.compile(r"(?m)^Made by `(python -m benchmarks ([\w-]+).*?)` on (.*):\n\n((?:\|.*\n)+)")
TUNED = re.compile(r" \(tuned(?: on a relative)?\)")
SPEEDUP = re.compile(r"(?m)^\| (.*) \| ([\d.]+) times(?: \([\d.-]+\))? in (?:wall|CPU) time")
COLUMNS = {
    "times as fast | CPU s | TLC's CPU s | states": (
        r"(\S+) times in CPU time: (\S+) s, TLC (\S+) s; (\S+) states"
    ),
    "times as fast | CPU s | peer | its CPU s | states": (
        r"(\S+) times in CPU time: (\S+) s, (\w+) (\S+) s; (\S+) states"
    ),
    "% of the twin's speed | CPU s | twin's CPU s | states": (
        r"(\S+) %: (\S+) s, twin (\S+) s; (\S+) states"
    ),
    "times as fast | steps/s | TLC's steps/s": (
        r"(\S+) times in CPU time: (\S+) steps a second, TLC (\S+)"
    ),
    "two threads over one | one thread, s | two threads, s | states": (
        r"(\S+) times: (\S+) s, two threads (\S+) s; (\S+) states"
    ),
    "bytes a state | MiB | states": r"(\S+) bytes a state: (\S+) MiB for (\S+) states",
    "validation, s | whole run, s | %": r"(\S+) s of (\S+) s, (\S+) %",
    "to produce | to check": r"(\S+) times and (\S+) times",
}
"""The headings for the figures in a benchmark's sentence."""


@dataclass(frozen=True)
class Table:
    """The figures of one benchmark as Markdown, with the command and the machine that made them."""

    command: str
    machine: str
    markdown: str

    def render(self) -> str:
        given = re.search(r"--repeats (\d+)", self.command)
        repeats = int(given[1]) if given else DEFAULT_REPEATS
        runs = "One run" if repeats == 1 else f"Median of {repeats} runs"
        rows = re.sub(r" \(([\d.,]+)-\1\)", "", self.markdown)  # a range of one value
        rows = re.sub(r"(?:TLA\+|Python), ([\w ]+), empty cache:", r"\1:", rows)
        rows = split_columns(re.sub(r"( [\w-]+)\+(?=[\w-]+:)", r"\1/", rows))
        rows = add_column_of_tuning(rows)
        return f"{{.facts}}\n{runs} of `{self.command}` on {self.machine}:\n\n{rows}"

    def list_speedups(self) -> dict[str, float]:
        """Return the first ratio of times for each model on which the other tool has finished."""
        return {
            model: float(ratio)
            for model, ratio in SPEEDUP.findall(self.markdown)
            if "median of" not in model and "estimated" not in model
        }


def split_columns(table: str) -> str:
    """Give each figure a column if all rows have one form. A median then follows as a sentence."""
    cells = [line.strip("| ").split(" | ", 1) for line in table.splitlines()[2:]]
    rows = [(what, text) for what, text in cells if "median of" not in what]
    medians = [
        f"\n{what[0].upper()}{what[1:]}: {text}." for what, text in cells if "median of" in what
    ]
    for headings, form in COLUMNS.items():
        found = [(what, *x.groups()) for what, text in rows if (x := re.fullmatch(form, text))]
        if found and len(found) == len(rows):
            head = [f"| what | {headings} |", "| --- |" + " ---: |" * (len(found[0]) - 1)]
            return "\n".join([*head, *(f"| {' | '.join(row)} |" for row in found), *medians, ""])
    return table


def add_column_of_tuning(table: str) -> str:
    """If some inputs are marked as tuned on, say in the second column which were."""
    if not TUNED.search(table):
        return table
    lines = []
    for number, line in enumerate(table.split("\n")):
        if not line.startswith("|"):
            lines.append(line)
            continue
        if number < 2:
            cell = ("used in development", "---")[number]
        elif "median of" in line:
            cell = ""
        else:
            cell = "yes" if TUNED.search(line) else "no"
        lines.append(TUNED.sub("", line).replace(" | ", f" | {cell} | ", 1))
    return "\n".join(lines)


def read_tables() -> dict[str, Table]:
    found = TABLE.findall(MEASURED.read_text(encoding="utf-8"))
    return {name: Table(command, machine, rows) for command, name, machine, rows in found}


def join_tables(tables: Sequence[Table]) -> Table:
    """Return one table with the rows of several, which were made with the same options."""
    names = [table.command.split()[3] for table in tables]
    command = tables[0].command.replace(f" {names[0]}", f" {' '.join(names)}", 1)
    machines = "; ".join(dict.fromkeys(table.machine for table in tables))
    rows = "".join(table.markdown.split("\n", 2)[2] for table in tables[1:])
    return Table(command, machines, tables[0].markdown + rows)


def render_chart(series: Mapping[str, Mapping[str, float]]) -> str:
    """Draw a strip plot on a logarithmic axis: a line for each series, and a dot for each model."""
    ratios = [1.0, *(ratio for speedups in series.values() for ratio in speedups.values())]
    low, high = math.floor(math.log10(min(ratios))), math.floor(math.log10(max(ratios))) + 1

    def place(ratio: float) -> str:
        return f'style="left:{100 * (math.log10(ratio) - low) / (high - low):.1f}%"'

    ticks = [10.0**power for power in range(low, high + 1)]
    grid = "".join(f'<span class="tick" {place(tick)}></span>' for tick in ticks)
    parts = []
    for label, speedups in series.items():
        least, most = min(speedups.values()), max(speedups.values())
        dots = "".join(
            f'<span class="dot" {place(ratio)} title="{escape(model)}: {ratio:g} times"></span>'
            for model, ratio in speedups.items()
        )
        spread = f"{least:g} to {most:g}" if least < most else f"{least:g}"
        parts.append(
            f"<div>{escape(label)}<br><b>{spread} times</b></div>"
            f'<div class="strip" aria-hidden="true">{grid}{dots}</div>'
        )
    axis = "".join(f"<span {place(tick)}>{tick:,g}×</span>" for tick in ticks)
    parts.append(f'<div></div><div class="axis" aria-hidden="true">{axis}</div>')
    return f'<div class="speed-chart">{"".join(parts)}</div>'


class TableDirective(SphinxDirective):
    def find_table(self, name: str) -> Table:
        self.env.note_dependency(str(MEASURED))
        stored = read_tables()
        if not (tables := [stored[x] for x in name.split("+") if x in stored]):
            raise self.error(f"{MEASURED.name} has no table {name}")
        return join_tables(tables)


class Measured(TableDirective):
    optional_arguments = 1
    final_argument_whitespace = True

    def run(self) -> list[nodes.Node]:
        page = self.env.doc2path(self.env.docname).read_text(encoding="utf-8")
        named = " ".join(re.findall(r"\{measured\} (.*)", page)).replace("+", " ").split()
        others = [name for name in read_tables() if name not in named]
        names = self.arguments[0].split() if self.arguments else others
        return self.parse_text_to_nodes("\n".join(self.find_table(x).render() for x in names))


class SpeedChart(TableDirective):
    has_content = True

    def run(self) -> list[nodes.Node]:
        series = {}
        for name, label in (line.split(": ", 1) for line in self.content):
            series[label] = self.find_table(name).list_speedups()
            if not series[label]:
                raise self.error(f"no row of {name} reads `N times in wall time`")
        return [unindexed(render_chart(series))]


def setup(app: Sphinx) -> dict[str, bool]:
    app.add_directive("measured", Measured)
    app.add_directive("speed-chart", SpeedChart)
    return {"parallel_read_safe": True, "parallel_write_safe": True}
