"""What node code costs in simulated runs, as data and as a table."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from itertools import cycle

import msgspec

from .text_report import align_columns

__all__ = ["RETRY_MS", "CommandCost", "Costs", "format_cost_table"]

RETRY_MS = 10
"""A client's patience with one node. It is longer than both phases of Paxos."""


class CommandCost(msgspec.Struct, frozen=True):
    """The medians for one command. A sync is a step that changes a durable field, at any node."""

    delays: int
    messages: int
    syncs: int

    def __str__(self) -> str:
        return f"{self.delays:,} / {self.messages:,} / {self.syncs:,}"


class Costs(msgspec.Struct, kw_only=True):
    """The figures of one protocol on a number of nodes. None stands for runs without a commit, and
    ``reason`` says why nothing was measured."""

    protocol: str
    nodes: int
    reason: str = ""
    stable: CommandCost | None = None
    with_rival: CommandCost | None = None
    crashes: int = 0
    failover_median_ms: int | None = None
    failover_p99_ms: int | None = None
    most_down: int = 0
    most_followers_down: int = 0


ROWS: dict[str, Callable[[Costs], object]] = {
    "delays / messages / syncs of a command": lambda x: x.stable,
    "  with a rival": lambda x: x.with_rival,
    "ms to a commit after the leader crashes": lambda x: x.failover_median_ms,
    "  99th percentile": lambda x: x.failover_p99_ms,
    "nodes that may be down": lambda x: x.most_down,
    "  if the leader stays up": lambda x: x.most_followers_down,
}


def format_cost_table(columns: Sequence[Costs], labels: Sequence[str] = ("",)) -> Iterator[str]:
    """Yield the table, the conditions of its runs, and why any column is missing. The columns take
    the ``labels`` in turn."""
    labelled = list(zip(cycle(labels), columns))
    if measured := [x for x in columns if not x.reason]:
        rows = [("costs in simulated runs", *(f"{x.nodes} nodes" for x in measured))]
        if any(labels):
            rows.append(("", *(label for label, x in labelled if not x.reason)))
        for title, read in ROWS.items():
            values = map(read, measured)
            rows.append((title, *("never" if x is None else str(x) for x in values)))
        yield from align_columns(rows)
        yield "Each message takes 1 ms, none is lost, and a sync takes no time. The timers are the"
        yield (
            f"code's own, and a client tries the next node every {RETRY_MS} ms. "
            f"Medians, with {measured[0].crashes} crashes."
        )
    for reason in dict.fromkeys(x.reason for x in columns if x.reason):
        missing = [f"{x.protocol} on {x.nodes} nodes" for x in columns if x.reason == reason]
        which = f" of {', '.join(missing)}" if len(missing) < len(columns) else ""
        yield f"No costs{which}: {reason}."
