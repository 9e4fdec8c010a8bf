"""The cost of one append to a node's durable list under ``run``: python -m benchmarks.durable_log

Two nodes, with a short and a long list, take turns. The time is a client's, and includes a sync.
"""

from __future__ import annotations

import statistics
import tempfile
import time
from contextlib import ExitStack
from pathlib import Path

from ballotproof import Durable, Node, Sort, record
from ballotproof.running import LocalCluster

SIZES, TURNS = (1_000, 100_000), 300


class Id(Sort):
    """A node."""


@record
class Entry:
    term: int
    command: str


class Logger(Node[Id, int, int]):
    log: Durable[list[Entry]] = []  # noqa: RUF012  # each node gets a copy

    def on_request(self, request: int) -> None:
        for _ in range(request):
            self.log.append(Entry(1, "set x"))
        self.output(len(self.log))


def main() -> None:
    with ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        nodes = [
            stack.enter_context(LocalCluster(__file__, 1, folder / str(x), insecure=True))
            for x in SIZES
        ]
        times: list[list[float]] = [[], []]
        for node, size in zip(nodes, SIZES, strict=True):
            node.request(size)
        for n in [0, 1] * TURNS:
            start = time.perf_counter()
            nodes[n].request(1)
            times[n].append(1000 * (time.perf_counter() - start))
        short, long = map(statistics.median, times)
        print(
            f"{SIZES[0]:,} entries: {short:.2f} ms; {SIZES[1]:,}: {long:.2f} ms; {long / short:.2f}"
        )


if __name__ == "__main__":
    main()
