"""Public TLA+ models of real systems beside a current TLC: whole commands, in CPU time.

``python -m benchmarks real-search real-simulation --checkouts FOLDER --tlc-class-path JARS``.
FOLDER has a copy of each repository below, named ``owner+name``. JARS are ``tla2tools.jar`` and
``CommunityModules.jar``. Each tool runs once, and TLC has one worker.

The candidates are the files ``X.cfg`` beside an ``X.tla`` in the repositories below and in
tlaplus/azure-cosmos-tla. None was profiled or used for tuning, and they were chosen before any was
timed. They are taken in the order of the SHA-256 of their paths.

SEARCHED are the first that are searched to their end without a violation, with one to six million
transitions and under a million states. The list ends before ``CosmosDBLinearizability``, of whose
163,629 states TLC found 3,228 in three minutes; ``MCCosmosDBClient`` would be the last. SIMULATED
are the first five without a PROPERTY that both tools read.
"""

from __future__ import annotations

import json
import re
import shutil
import statistics
import tempfile
from collections.abc import Callable, Sequence
from functools import partial
from pathlib import Path
from typing import Any

from ballotproof.model_check.answers.verdict import ExitCode
from ballotproof.model_check.tla.native.library import optimise, packed_engine

from . import tlc
from .process import Failed, Took, ours, run
from .row import Row, Settings

__all__ = ["search", "simulation"]

SEARCHED = (
    "pingcap+tla-plus/ResolvedTS/MC",
    "Vanlightly+bookkeeper-tlaplus/LedgerChaining",
)
SIMULATED = (
    "pingcap+tla-plus/CollapseRollbacks/Test2",
    "pingcap+tla-plus/Percolator/Test2",
    "Cjen1+consensus-tlaplus/Paxos/MC",
    "Vanlightly+table-formats-tlaplus/hudi/v5_spec/basic_cow/hudi",
    "pingcap+tla-plus/DistributedTransaction/Test5",
)
TLC_SIMULATES_S, OURS_SIMULATES_S, STEPS = 10, 2, 100
TRACES = re.compile(r"(\d+) traces generated \(trace length: mean=(\d+)")


def run_ours(command: str, module: Path, *options: str) -> tuple[dict[str, Any], Took]:
    """Return the JSON of the model, and the cost. The kernel is in the cache."""
    optimise()
    packed_engine()
    accepted = (0, ExitCode.INCONCLUSIVE, ExitCode.LIMIT)
    ours(command, str(module), *options, "--max-states=50000", accepted=accepted)
    took = ours(command, str(module), *options, "--json", accepted=accepted)
    return json.JSONDecoder().raw_decode(took.output, took.output.index("{"))[0]["models"][0], took


def run_tlc(module: Path, class_path: str, *options: str, stop_s: int | None = None) -> Took:
    """Run TLC in a copy of the module's folder, where it may write."""
    with tempfile.TemporaryDirectory(prefix="ballotproof-tlc-") as name:
        folder = shutil.copytree(module.parent, Path(name, "model"))
        command = ["java", "-XX:+UseParallelGC", "-Xmx4g", "-cp", class_path]
        command += [f"-Dtlc2.TLC.stopAfter={stop_s}"] if stop_s else []
        return run([*command, "tlc2.TLC", "-workers", "1", *options, module.name], folder=folder)


def compare_search(module: Path, class_path: str) -> tuple[float, str]:
    """Return the ratio, and how it came about. **Errors** Failed if the states differ."""
    found, mine = run_ours("check", module, "--threads=1")
    theirs = run_tlc(module, class_path)
    end = tlc.END.search(theirs.output)
    if end is None or int(end[2].replace(",", "")) != found["states"]:
        raise Failed(f"{module}: ours has {found['states']:,} states, TLC:\n{theirs.output[-600:]}")
    sizes = f"{found['states']:,} states, {mine.peak_bytes >> 20} MiB"
    return theirs.cpu_s / mine.cpu_s, f"{mine.cpu_s:.2f} s, TLC {theirs.cpu_s:.0f} s; {sizes}"


def compare_simulation(module: Path, class_path: str) -> tuple[float, str]:
    """Return the ratio of the steps in a CPU second. TLC rounds its mean length of a walk."""
    limits = f"--time={OURS_SIMULATES_S}", f"--steps={STEPS}"
    found, mine = run_ours("simulate", module, *limits, "--no-deadlock", "--seed=1")
    options = "-simulate", "-depth", str(STEPS), "-deadlock", "-seed", "1"
    theirs = run_tlc(module, class_path, *options, stop_s=TLC_SIMULATES_S)
    if not (progress := TRACES.findall(theirs.output)):
        raise Failed(f"{module}: TLC reports no walks:\n{theirs.output[-600:]}")
    walks, length = map(int, progress[-1])
    rate, their_rate = found["transitions"] / mine.cpu_s, walks * length / theirs.cpu_s
    return rate / their_rate, f"{rate:,.0f} steps a second, TLC {their_rate:,.0f}"


def measure(
    what: str,
    bar: str,
    models: Sequence[str],
    compare: Callable[[Path, str], tuple[float, str]],
    settings: Settings,
) -> list[Row]:
    if settings.checkouts is None or settings.tlc_class_path is None:
        return [Row(what, "not measured: needs --checkouts and --tlc-class-path")]
    rows, ratios = [], []
    for model in models:
        module = settings.checkouts.resolve() / f"{model}.tla"
        ratio, details = compare(module, settings.tlc_class_path)
        ratios.append(ratio)
        rows.append(Row(model, f"{ratio:.0f} times in CPU time: {details}"))
    figure = f"{statistics.median(ratios):.0f} times in CPU time; worst {min(ratios):.0f}"
    return [*rows, Row(f"{what}, median of {len(ratios)}", figure, bar)]


search = partial(
    measure, "searches of real models beside TLC", "60 times", SEARCHED, compare_search
)
simulation = partial(
    measure, "simulation of real models beside TLC", "20 times", SIMULATED, compare_simulation
)
