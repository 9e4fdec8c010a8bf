"""What node code costs in simulated runs: as data, and as a table in text, CSV or LaTeX."""

from __future__ import annotations

import csv
from collections.abc import Callable, Iterator, Sequence
from io import StringIO
from itertools import cycle

import msgspec

from ..support.latex_symbols import typeset_text
from .phrases import pluralise
from .terminal import width, wrap_words
from .text_report import align_columns

__all__ = [
    "RETRY_MS",
    "TABLE_RENDERERS",
    "CommandCost",
    "Costs",
    "format_cost_table",
    "summarise_costs",
]

RETRY_MS = 10
"""A client's patience with one node. It is longer than both phases of Paxos."""
LABELS = ("base, ", "variant, ")


class CommandCost(msgspec.Struct, frozen=True):
    """The medians for one command. A sync is a step that changes a durable field, at any node."""

    delays: int
    messages: int
    syncs: int


class Costs(msgspec.Struct, kw_only=True):
    """The figures of one protocol on a number of nodes. None stands for runs without a commit, and
    ``reason`` says why nothing was measured."""

    protocol: str
    nodes: int
    reason: str = ""
    stable: CommandCost | None = None
    with_rival: CommandCost | None = None
    has_reads: bool = False
    """Without a request that only reads, a read has the figures of a write."""
    read: CommandCost | None = None
    write_ms: dict[str, float | None] = {}
    """With sites: the median latency for a client at each of them."""
    read_ms: dict[str, float | None] = {}
    placement: list[str] = []
    """With sites: a phrase for each node, such as ``s1 in Ohio``."""
    leader: str = ""
    alarm: str = ""
    """The request by which the nodes were told who is down, if that helps them."""
    crashes: int = 0
    failover_median_ms: int | None = None
    failover_p99_ms: int | None = None
    most_down: int = 0
    most_followers_down: int = 0


def _format_number(x: float | None) -> str:
    return "never" if x is None else f"{round(x, 2):g}"


def _list_rows(columns: Sequence[Costs], labels: Sequence[str]) -> list[list[str]]:
    """Return the cells of the columns that were measured. They take the ``labels`` in turn."""
    heads = (f"{y}{x.nodes} nodes" for x, y in zip(columns, cycle(labels)) if not x.reason)
    rows, measured = [["costs in simulated runs", *heads]], [x for x in columns if not x.reason]

    def add(title: str, values: Sequence[float | None]) -> None:
        rows.append([title, *map(_format_number, values)])

    for site in measured[0].write_ms:
        add(f"write from {site} (ms)", [x.write_ms[site] for x in measured])
    for site in measured[0].read_ms:
        add(f"read from {site} (ms)", [x.read_ms[site] for x in measured])
    if any(x.leader for x in measured):
        rows.append(["leader", *(x.leader or "none" for x in measured)])
    kinds = {"of a write": [x.stable for x in measured]}
    if any(x.has_reads for x in measured):
        kinds["of a read"] = [x.read for x in measured]
    kinds["with a rival"] = [x.with_rival for x in measured]
    for kind, costs in kinds.items():
        add(f"message delays {kind}", [x.delays if x else None for x in costs])
        add(f"messages {kind}", [x.messages if x else None for x in costs])
        if kind == "of a write":
            add("disk syncs of a write", [x.syncs if x else None for x in costs])
    add("failover (ms)", [x.failover_median_ms for x in measured])
    add("failover, 99th percentile (ms)", [x.failover_p99_ms for x in measured])
    add("nodes that may be down", [x.most_down for x in measured])
    add("followers that may be down", [x.most_followers_down for x in measured])
    return rows


def _list_conditions(columns: Sequence[Costs]) -> Iterator[str]:
    """Yield sentences on how the figures came about."""
    measured = [x for x in columns if not x.reason]
    if placement := measured[-1].placement:
        yield f"Nodes: {', '.join(placement)}. Latencies include the way from and to the client."
    else:
        yield "Each message takes 1 ms."
    yield "No message is lost, a sync takes no time, and the timers are the code's own."
    yield "A failover lasts from the leader's crash to the next commit."
    yield f"Figures are medians, with {measured[0].crashes} crashes."
    if placement or any(x.has_reads for x in measured):
        for name in dict.fromkeys(x.protocol for x in measured if not x.has_reads):
            yield f"{name} declares no read, so its reads cost as much as its writes."
    for name, alarm in dict.fromkeys((x.protocol, x.alarm) for x in measured if x.alarm):
        yield f"{name} is told at once who is down, by the request {alarm}."


def summarise_costs(columns: Sequence[Costs]) -> str:
    """Say what the variant costs on the most nodes. Its columns follow those of the base."""
    pairs = zip(columns[::2], columns[1::2], strict=False)
    if not (measured := [pair for pair in pairs if not any(x.reason for x in pair)]):
        return ""
    base, mine = measured[-1]

    def describe_time(latencies: dict[str, float | None], cost: CommandCost | None) -> str:
        if not latencies:
            return pluralise(cost.delays, "message delay") if cost else "for ever"
        ends = [x for x in latencies.values() if x is not None]
        if len(ends) < len(latencies):
            return "for ever"
        return " to ".join(dict.fromkeys(map(_format_number, (min(ends), max(ends))))) + " ms"

    def contrast(describe: Callable[[Costs], str]) -> str:
        here, there = describe(mine), describe(base)
        return f"{here} (base: {'the same' if here == there else there})"

    said = [f"a write takes {contrast(lambda x: describe_time(x.write_ms, x.stable))}"]
    if mine.has_reads:
        said.append(f"a read {contrast(lambda x: describe_time(x.read_ms, x.read))}")
    failover = contrast(lambda x: describe_time({"": x.failover_median_ms}, None))
    return f"On {mine.nodes} nodes, {', '.join(said)}, and a failover {failover}."


def format_cost_table(columns: Sequence[Costs], labels: Sequence[str] = LABELS) -> Iterator[str]:
    """Yield the table, the conditions of its runs, and why any column is missing."""
    if not all(x.reason for x in columns):
        yield from align_columns(_list_rows(columns, labels))
        yield from wrap_words(" ".join(_list_conditions(columns)), "", "", width())
    for reason in dict.fromkeys(x.reason for x in columns if x.reason):
        missing = [f"{x.protocol} on {x.nodes} nodes" for x in columns if x.reason == reason]
        which = f" of {', '.join(missing)}" if len(missing) < len(columns) else ""
        yield from wrap_words(f"No costs{which}: {reason}.", "", "", width())


def _render_as_csv(columns: Sequence[Costs]) -> str:
    """No cell begins with a user's text, which a spreadsheet might take for a formula."""
    csv.writer(text := StringIO(), lineterminator="\n").writerows(_list_rows(columns, LABELS))
    return text.getvalue()


def _render_as_latex(columns: Sequence[Costs]) -> str:
    r"""Return a ``tabular`` for ``\input``. The conditions are comments, for the caption."""
    head, *body = _list_rows(columns, LABELS)
    stacked = [rf"\shortstack[r]{{{x}}}".replace(", ", r"\\") for x in head[1:]]
    lines = [
        r"% Costs in simulated runs. Needs \usepackage{booktabs}.",
        *(f"% {x}" for x in _list_conditions(columns)),
        rf"\begin{{tabular}}{{l{'r' * (len(stacked))}}}",
        r"  \toprule",
        rf"  & {' & '.join(stacked)} \\",
        r"  \midrule",
        *(rf"  {' & '.join(map(typeset_text, row))} \\" for row in body),
        r"  \bottomrule",
    ]
    return "\n".join([*lines, r"\end{tabular}%", ""])


TABLE_RENDERERS = {".csv": _render_as_csv, ".tex": _render_as_latex}
