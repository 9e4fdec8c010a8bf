"""The first run of a model beside Spin and TLC: whole commands, one thread, CPU time.

``python -m benchmarks first-run first-run-bounded first-run-long first-run-python twins empty-cache
long-threads``. The real TLA+ models need the options that :mod:`.real_models` describes. Our cache
holds the TLA+ kernel and nothing of the model. Spin's time leaves out the compilation of its
verifier. All tools check the same invariants, and must find the same number of states.
"""

from __future__ import annotations

import json
import re
import shutil
import statistics
import sys
import tempfile
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path

from ballotproof.model_check.explore.search import StopReason

from . import real_models, spin, tlc
from .models import MODELS, paxos_for_tlc, raft_for_tlc, two_phase_for_tlc
from .process import ROOT, Failed, Took, ours, run
from .real_models import SEARCHED, RealModel
from .row import Row, Settings

__all__ = [
    "bounded_searches",
    "complete_searches",
    "empty_cache",
    "long_searches",
    "long_threads",
    "python_models",
    "twins",
]

PROMELA: dict[str, tuple[str, dict[str, int]]] = {
    "paxos-2": ("paxos", {"BALLOTS": 2}),
    "paxos-4": ("paxos", {"BALLOTS": 4}),
    "two-phase-5": ("two_phase", {"MANAGERS": 5}),
    "two-phase-8": ("two_phase", {"MANAGERS": 8}),
    "two-phase-9": ("two_phase", {"MANAGERS": 9}),
    "raft-2x3": ("raft", {"SERVERS": 2, "TERMS": 2}),
    "raft-3x2": ("raft", {"SERVERS": 3, "TERMS": 1}),
}
PYTHON = "Python, complete search, nothing cached"
BESIDE_SPIN = {
    "paxos-4": (24, "agreement"),
    "two-phase-8": (22, "agreement commit_validity"),
    "raft-3x2": (21, "one_leader_at_a_time committed_agree"),
}
"""The bits of Spin's table, and what its model asserts."""
LONGER_BESIDE_SPIN = {"two-phase-9": (24, "agreement commit_validity")}
"""Outside the median. It shows how much of a short run is the start."""
BESIDE_TLC = {
    "two-phase-7": two_phase_for_tlc(7),
    "raft-2x3": raft_for_tlc(2, 3, 1),
    "paxos-3": paxos_for_tlc(3),
}
DEEPER = [replace(SEARCHED[i], depth=depth) for i, depth in ((1, 17), (2, 23), (7, 21))]
"""Their levels grow so slowly that some depth takes TLC five to six minutes on a 2 GHz Xeon."""
WARM_UP = """
from ballotproof.model_check.native.program.batch_store import build_store_program
from ballotproof.model_check.native.tla import kernel_loader
kernel_loader.switch_to_optimised_kernel()
kernel_loader.load_packed_state_kernel()
build_store_program(1, 1, 1).load().switch_to_best_tier()
"""


@contextmanager
def cache_with_kernel() -> Iterator[str]:
    with tempfile.TemporaryDirectory(prefix="ballotproof-cache-") as folder:
        run([sys.executable, "-c", WARM_UP], variables={"BALLOTPROOF_CACHE": folder})
        yield folder


def run_check(target: Path, cache: str | None, *options: str) -> tuple[int, Took]:
    """Return the states and the cost of a check that starts with a copy of this cache."""
    with tempfile.TemporaryDirectory(prefix="ballotproof-cache-") as own:
        if cache is not None:
            shutil.copytree(cache, own, dirs_exist_ok=True)
        variables = {"BALLOTPROOF_CACHE": own, "PYTHONPATH": str(ROOT)}
        given = "check", str(target), "--no-deadlock", "--json", *options
        took = ours(*given, variables=variables, accepted=real_models.NO_VIOLATION)
    report, _ = json.JSONDecoder().raw_decode(took.output, took.output.index("{\n"))
    if report["models"][0].get("why") == StopReason.TIME.value:
        raise Failed("ours takes longer than its peer")
    return report["models"][0]["states"], took


def check_once(target: Path, cache: str | None, *options: str) -> tuple[int, float]:
    """Return the states and the CPU time of such a check on one thread."""
    states, took = run_check(target, cache, "--threads=1", *options)
    return states, took.cpu_s


@contextmanager
def file_of_python_model(name: str) -> Iterator[Path]:
    with tempfile.TemporaryDirectory() as folder:
        file = Path(folder, "measured.py")
        text = f"from benchmarks import models\nMODELS = [models.MODELS[{name!r}]]\n"
        file.write_text(text, encoding="utf-8")
        yield file


def check_python_model(name: str, invariants: Iterable[str]) -> tuple[int, float]:
    with file_of_python_model(name) as file:
        return check_once(file, None, "--no-symmetry", *(f"--property={x}" for x in invariants))


def states_and_time_of_tlc(took: Took) -> tuple[int, float]:
    if (end := tlc.END.search(took.output)) is None:
        raise Failed(f"TLC did not finish:\n{took.output[-600:]}")
    return int(end[2].replace(",", "")), took.cpu_s


def compare(mine: tuple[int, float], peer: str, theirs: tuple[int, float]) -> tuple[float, str]:
    """Return the ratio of two times, and the figures. **Errors** Failed if the states differ."""
    if mine[0] != theirs[0]:
        raise Failed(f"ours has {mine[0]:,} states, {peer} {theirs[0]:,}")
    return theirs[1] / mine[1], f"{mine[1]:.2f} s, {peer} {theirs[1]:.1f} s; {mine[0]:,} states"


def python_models(_: Settings) -> Iterator[Row]:
    def make_row(name: str, invariants: Iterable[str], peer: str, theirs: tuple[int, float]) -> Row:
        ratio, details = compare(check_python_model(name, invariants), peer, theirs)
        ratios.append(ratio)
        return Row(f"{PYTHON}: {MODELS[name].name}", f"{ratio:.1f} times in CPU time: {details}")

    def beside_spin(models: Mapping[str, tuple[int, str]]) -> Iterator[Row]:
        for name, (bits, invariants) in models.items():
            found = spin.verify(*PROMELA[name], table_bits=bits)
            yield make_row(name, invariants.split(), "Spin", (found.states, found.cpu_s))

    if not (spin.found() and tlc.found()):
        yield Row(PYTHON, "not measured: needs Spin and TLC")
        return
    ratios = list[float]()
    yield from beside_spin(BESIDE_SPIN)
    median = f"{statistics.median(ratios):.1f} times in CPU time"
    yield Row(f"{PYTHON}: beside Spin, median of the first {len(ratios)}", median, "7 times")
    yield from beside_spin(LONGER_BESIDE_SPIN)
    for name, peer in BESIDE_TLC.items():
        names = [re.sub(r"\B([A-Z])", r"_\1", x).lower() for x in peer.invariants]
        yield make_row(name, names, "TLC", states_and_time_of_tlc(tlc.searched(peer, 1, None)))


def tla_models(
    kind: str, bar: str, models: Sequence[RealModel], settings: Settings
) -> Iterator[Row]:
    def measure(module: Path, class_path: str) -> tuple[float, str]:
        theirs = real_models.run_tlc(module, class_path, "-lncheck", "final")
        mine = check_once(module, cache, f"--time={theirs.wall_s + 10:.0f}")
        return compare(mine, "TLC", states_and_time_of_tlc(theirs))

    with cache_with_kernel() as cache:
        for row in real_models.measure("beside TLC", bar, models, measure, settings):
            yield replace(row, what=f"TLA+, {kind}, kernel cached: {row.what}")


def complete_searches(settings: Settings) -> Iterator[Row]:
    complete = [x for x in (*SEARCHED, *real_models.LIVENESS) if x.depth is None]
    return tla_models("complete search", "40 times; worst 20", complete, settings)


def bounded_searches(settings: Settings) -> Iterator[Row]:
    bounded = [x for x in SEARCHED if x.depth is not None]
    return tla_models("depth bound", "40 times; worst 20", bounded, settings)


def long_searches(settings: Settings) -> Iterator[Row]:
    return tla_models("larger depth bound", "60 times", DEEPER, settings)


def empty_cache(settings: Settings) -> Iterator[Row]:
    """What the very first check on a machine pays for compiling the kernel."""
    with cache_with_kernel() as cache:
        for name in ("PaxosSmall", "Paxos"):
            module, option = tlc.PEERS / "Paxos.tla", f"--config={tlc.PEERS / name}.cfg"
            extra_s = statistics.median(
                check_once(module, None, option)[1] - check_once(module, cache, option)[1]
                for _ in range(settings.repeats)
            )
            yield Row(f"{name}.cfg, extra CPU time with an empty cache", f"{extra_s:.2f} s")


def twins(_: Settings) -> Iterator[Row]:
    """The speed of naturally written Python, as a share of that of its tuned twin."""
    for file in sorted(Path(__file__).with_name("twins").glob("[a-z]*.py")):
        natural, tuned = (check_once(file / x, None, "--no-symmetry") for x in ("natural", "tuned"))
        ratio, details = compare(natural, "twin", tuned)
        yield Row(file.stem, f"{100 * ratio:.0f} %: {details}", "50 %")


def long_threads(settings: Settings) -> Iterator[Row]:
    """Two threads over one in wall time, for first runs: the median of some pairs. The last model
    is short, so that it shows the cost of the phases that one thread does alone."""

    def measure(what: str, file: Path, *options: str) -> Row:
        pairs = [
            [run_check(file, cache, f"--threads={n}", *options) for n in (1, 2)]
            for _ in range(settings.repeats)
        ]
        pairs.sort(key=lambda pair: pair[0][1].wall_s / pair[1][1].wall_s)
        (states, one), (again, two) = pairs[(len(pairs) - 1) // 2]
        if states != again:
            raise Failed(f"{what}: one thread finds {states:,} states, and two {again:,}")
        times = f"{one.wall_s:.1f} s, two threads {two.wall_s:.1f} s; {states:,} states"
        return Row(what, f"{one.wall_s / two.wall_s:.2f} times: {times}", "1.7")

    with cache_with_kernel() as cache:
        paxos = tlc.PEERS / "Paxos.tla"
        yield measure("TLA+, Paxos, depth 23", paxos, "--const=MaxBallot=3", "--depth=23")
        for name, detail in (("two-phase-10", ""), ("paxos-4x3", ", 3 values")):
            with file_of_python_model(name) as file:
                yield measure(f"Python, {MODELS[name].name}{detail}", file, "--no-symmetry")
