"""What translation validation adds to whole commands.

Two runs of a command differ by more than validation costs. So each command runs once in a process
of its own, in which the processor time spent in validation is measured directly.
"""

from __future__ import annotations

import statistics
import sys
import time
from collections.abc import Callable
from contextlib import ExitStack
from pkgutil import resolve_name
from typing import Any
from unittest.mock import patch

from ballotproof.model_check.cli import main

from ..process import BYTECODE, run
from ..row import Row, Settings

__all__ = ["cost"]

COMMANDS = (
    "check commit.two_phase/3-resource-managers",
    "check paxos.single_decree/3-acceptors-2-ballots",
    "check paxos.single_decree/3-acceptors-2-ballots --size Ballot=4 --no-symmetry",
    "check raft.replication/2-servers-2-terms-log-1",
    "check raft.snapshots/in-parts-3-servers-1-term-log-1",
    "check raft.replication/2-servers-2-terms-log-1 --size Server=3 --max-states 20000000",
    "check paxos.duel/one-proposer-in-the-end",
    "check benchmarks/peers/TwoPhase.tla",
    "check benchmarks/peers/Paxos.tla",
    "check benchmarks/peers/Raft.tla",
    "simulate raft.replication/2-servers-2-terms-log-1 --size Server=3 --walks 20000 --seed 1",
    "bound paxos.single_decree/3-acceptors-2-ballots --depth 8",
    "prove paxos.single_decree --no-cache --jobs 1",
    "prove paxos.multi --no-cache --jobs 1",
    "prove raft.replication --no-cache --jobs 1",
)

PACKAGE = "ballotproof.model_check"
SEARCH = {"checking.languages.python.LoadedProtocol.cross_check": 1}
TIMED = {
    "check": SEARCH
    | {
        "native.search.covering_states.CoveringStateFinder.search_newly_expanded_levels": 1,
        "native.search.covering_states.CoveringStateFinder.note_taken_branches": 1,
        "native.search.liveness._StateGraph.compare_with_interpreter": 1,
        # Validation asks for it first, but check needs it anyway, for the lines never reached.
        "checking.languages.python.LoadedProtocol.measure_coverage": -1,
    },
    "tla": {"native.tla.search.breadth_first.TlaSearch._cross_check_with_evaluator": 1},
    "simulate": SEARCH,
    "bound": SEARCH | {"checking.bound.validate_circuit_by_random_walks": 1},
    "prove": {
        "runs.proving.prove.cross_check_encodings_with_python": 1,
        "runs.proving.prove.compare_every_branch": 1,
    },
}
"""For each command, the functions whose time is added, or subtracted."""

MARK = "seconds in validation:"


def cost(settings: Settings) -> list[Row]:
    """For each command, the median processor time of validation and its share of the whole."""
    rows = []
    for command in COMMANDS:
        measured = []
        for _ in range(settings.repeats):
            words = [sys.executable, "-m", __name__, *command.split()]
            took = run(words, variables={BYTECODE: ""}, accepted=(0, 14, 20))
            measured.append((float(took.output.rpartition(MARK)[2]), took.cpu_s))
        spent_s, whole_s = map(statistics.median, zip(*measured, strict=True))
        figure = f"{spent_s:.2f} s of {whole_s:.2f} s, {100 * spent_s / whole_s:.1f} %"
        rows.append(Row(f"validation in `{command}`", figure, "10 % or 0.1 s", "3 %"))
    return rows


def _run_timed(arguments: list[str]) -> None:
    spent_s = 0.0

    def timed(path: str, sign: int) -> Any:
        owner, _, name = path.rpartition(".")
        target = resolve_name(f"{PACKAGE}.{owner}")
        function: Callable[..., Any] = getattr(target, name)

        def measured(*given: Any, **named: Any) -> Any:
            nonlocal spent_s
            start_s = time.process_time()
            try:
                return function(*given, **named)
            finally:
                spent_s += sign * (time.process_time() - start_s)

        return patch.object(target, name, measured)

    with ExitStack() as stack:
        for path, sign in TIMED["tla" if arguments[1].endswith(".tla") else arguments[0]].items():
            stack.enter_context(timed(path, sign))
        stack.callback(lambda: print(MARK, spent_s))
        main(arguments)


if __name__ == "__main__":
    _run_timed(sys.argv[1:])
