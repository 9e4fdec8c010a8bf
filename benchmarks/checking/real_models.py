"""Public TLA+ models of real systems beside a current TLC: whole commands, in CPU time.

``python -m benchmarks real-search real-liveness real-simulation real-trace real-memory --checkouts
FOLDER --tlc-class-path JARS``. FOLDER has a copy of each repository that a model below names, as
``owner+name``. JARS are ``tla2tools.jar`` and ``CommunityModules.jar``. A row is the median of
``--repeats`` runs of both tools, a search on one thread. Ours is a fresh installation with an empty
cache. Neither checks for deadlocks, and TLC checks liveness only at the end.

**Tuning.** The engine was tuned on etcd's model, on searches of three SIMULATED models, and on
relatives of three SEARCHED ones: another instance of DistributedTransaction, and later versions of
the Kafka and VSR specifications. ConcurrentPercolator and CollapseRollbacks are variants of the
tuned Percolator. Their rows say so. The phases of the POOL's other folders were timed, earlier
versions of ``ceph`` among them, but nothing was tuned.

**Selection.** No model was chosen by our speed. The candidates are the files ``X.cfg`` beside an
``X.tla`` in the POOL, in the order of the SHA-256 of their paths. One is left out if it is refused,
has a violation or is the Toolbox's copy of another, or if a list has two of its repository already.
Native code learned to take recursive actions because it had declined ``delta_lake``, and a VIEW is
confirmed with a larger budget because ``ceph`` had exceeded it.

- SEARCHED: the first ten with an invariant and no liveness property that take TLC at least 20
  seconds. If that is over 70, a CONSTRAINT bounds the depth, so that it takes 20 to 70.
- LIVENESS: the first five with a liveness property that take TLC 10 to 70 seconds, if necessary
  after their bounds were changed in steps of one. A bound is a set of model values, or a number
  with ``Max`` or ``Limit`` in its name. The smallest is raised, or the largest lowered, except for
  a set of three; where that passes over the interval, one of the first two others is lowered.
- SIMULATED: the first five without a PROPERTY in the first five repositories, any number of each.
- Memory: the first three of SEARCHED whose depth is bounded, without that bound, up to two million
  states.
"""

from __future__ import annotations

import json
import re
import shutil
import statistics
import tempfile
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from functools import partial
from pathlib import Path
from typing import Any

from ballotproof.model_check.answers.verdict import ExitCode
from ballotproof.model_check.explore.search import StopReason

from ..installation import first_run
from ..java import JAVA
from ..process import Failed, Took, ours, run
from ..row import RELATIVE_TUNED, TUNED, Row, Settings
from ..spread import median_run
from . import tlc

__all__ = ["liveness", "memory", "search", "simulation", "trace_validation"]

POOL = {
    "pingcap+tla-plus": "8ae629d",
    "Vanlightly+bookkeeper-tlaplus": "fe199dc",
    "Vanlightly+table-formats-tlaplus": "a827e63",
    "Cjen1+consensus-tlaplus": "48d8580",
    "tlaplus+azure-cosmos-tla": "2cfd1c3",
    "Vanlightly+kafka-tlaplus": "823615e",
    "Vanlightly+vsr-tlaplus": "7566e8a",
    "quickwit-oss+quickwit": "9fd0143",
    "heidihoward+pbft-tlaplus": "b051d12",
    "lemmy+PageQueue": "0cf68a6",
    "dgpv+SASwap_TLAplus_spec": "82674da",
    "afonsonf+ceph-consensus-spec/src": "9000a6d",
    "Alexander-N+tla-specs/asyncio-lock": "e17070a",
    "Alexander-N+tla-specs/aiorwlock": "e17070a",
}
"""Folders, with the commits of their repositories."""


@dataclass(frozen=True)
class RealModel:
    """A module, by its path without the suffix, and the changes to its configuration.

    ``tuning`` marks the rows of a model that had a part in tuning the engine.
    """

    path: str
    depth: int | None = None
    constants: Mapping[str, str] = field(default_factory=dict[str, str])
    tuning: str = ""

    def __str__(self) -> str:
        repository, *inside = self.path.split("/")
        shown = f"{repository}: {'/'.join(inside[-2:])}"
        changes = [
            f"{value.count(',') + 1} {name}" if "{" in value else f"{name} = {value}"
            for name, value in self.constants.items()
        ]
        label = ", ".join([shown, *changes, *[f"depth {self.depth}"] * bool(self.depth)])
        return f"{label} ({self.tuning})" if self.tuning else label

    @contextmanager
    def copy_from(self, checkouts: Path) -> Iterator[Path]:
        """Yield the module to check, in a changed copy of its folder, where TLC may write."""
        source = checkouts / f"{self.path}.tla"
        with tempfile.TemporaryDirectory(prefix="ballotproof-tlc-") as temporary:
            module = Path(shutil.copytree(source.parent, Path(temporary, "model")), source.name)
            text = module.with_suffix(".cfg").read_text(encoding="utf-8")
            for name, value in self.constants.items():
                text = re.sub(rf"\b{name}\s*=\s*(\d+|{{[^}}]*}})", f"{name} = {value}", text)
            if self.depth is not None:
                module, text = module.with_stem("Bounded"), f"{text}\nCONSTRAINT WithinDepth\n"
                module.write_text(BOUNDED.format(source.stem, self.depth), encoding="utf-8")
            module.with_suffix(".cfg").write_text(text, encoding="utf-8")
            yield module


BOUNDED = """---- MODULE Bounded ----
EXTENDS {}, Naturals, TLC
WithinDepth == TLCGet("level") <= {}
====
"""
SEARCHED = (
    RealModel(
        "Vanlightly+kafka-tlaplus/kafka_data_replication/kraft/v3.5/kafka_replication_v3_5",
        depth=10,
        tuning=RELATIVE_TUNED,
    ),
    RealModel("pingcap+tla-plus/DistributedTransaction/Test2", depth=13, tuning=RELATIVE_TUNED),
    RealModel("pingcap+tla-plus/ConcurrentPercolator/Test1", depth=14, tuning=RELATIVE_TUNED),
    RealModel(
        "Vanlightly+vsr-tlaplus/vsr-revisited/paper/analysis/03-state-transfer/VR_STATE_TRANSFER",
        depth=9,
        tuning=RELATIVE_TUNED,
    ),
    RealModel("Vanlightly+kafka-tlaplus/kraft/kip_996/kraft_kip_996", depth=2),
    RealModel("afonsonf+ceph-consensus-spec/src/ceph", depth=21),
    RealModel("tlaplus+azure-cosmos-tla/simple-model/MCCosmosDBWithAllReads", depth=4),
    RealModel("Cjen1+consensus-tlaplus/LogPaxos/MC", depth=18),
    RealModel("Vanlightly+bookkeeper-tlaplus/LedgerChaining"),
    RealModel("Vanlightly+table-formats-tlaplus/delta-lake/basic_cow/delta_lake", depth=10),
)
LIVENESS = (
    RealModel("quickwit-oss+quickwit/docs/internals/specs/tla/MergePipelineShutdown"),
    RealModel("pingcap+tla-plus/ResolvedTS/MC"),
    RealModel(
        "Vanlightly+kafka-tlaplus/transactions/diary/01_InitPidRequest/tlaplus/kafka_transactions",
        constants={
            "TxnLogPartitions": "{p1, TxnLogPartitions2, TxnLogPartitions3}",
            "Brokers": "{b1, b2, Brokers3}",
            "Clients": "{c1, Clients2}",
            "TransactionIds": "{tid1, TransactionIds2}",
        },
    ),
    RealModel(
        "Alexander-N+tla-specs/asyncio-lock/step3",
        constants={"Tasks": "{Task1, Task2, Task3, Tasks4, Tasks5, Tasks6}"},
    ),
    RealModel(
        "Vanlightly+kafka-tlaplus/transactions/diary/02_AddPartitionsToTxn/"
        "tlaplus/kafka_transactions"
    ),
)
SIMULATED = (
    RealModel("pingcap+tla-plus/CollapseRollbacks/Test2", tuning=RELATIVE_TUNED),
    RealModel("pingcap+tla-plus/Percolator/Test2", tuning=TUNED),
    RealModel("Cjen1+consensus-tlaplus/Paxos/MC"),
    RealModel("Vanlightly+table-formats-tlaplus/hudi/v5_spec/basic_cow/hudi", tuning=TUNED),
    RealModel("pingcap+tla-plus/DistributedTransaction/Test5", tuning=TUNED),
)
UNBOUNDED = [replace(model, depth=None) for model in SEARCHED if model.depth][:3]
TRACE = RealModel("etcd-io+raft/tla/Traceetcdraft", tuning=TUNED)
"""At commit cdfbeed. TLC needs many minutes for its whole example log."""
TRACE_EVENTS, MEMORY_STATES = 1000, 2_000_000
TLC_SIMULATES_S, OURS_SIMULATES_S, STEPS = 10, 2, 100
TRACES = re.compile(r"(\d+) traces generated \(trace length: mean=(\d+)")
NO_VIOLATION = (0, ExitCode.INCONCLUSIVE, ExitCode.LIMIT)

Variables = Mapping[str, str] | None
Measurement = Callable[[Path, str], tuple[float, str]]
"""Takes a module and TLC's class path, and returns a figure and how it came about."""


def run_ours(
    command: str, module: Path, *options: str, variables: Variables = None, limit: int | None = None
) -> tuple[dict[str, Any], Took]:
    """Return the JSON of the model, and the cost of a first run."""
    given = command, str(module), "--no-deadlock", *options
    limits = [] if limit is None else [f"--max-states={limit}"]
    took = first_run(*given, *limits, "--json", variables=variables, accepted=NO_VIOLATION)
    report, _ = json.JSONDecoder().raw_decode(took.output, took.output.index("{\n"))
    return report["models"][0], took


def run_tlc(
    module: Path,
    class_path: str,
    *options: str,
    stop_s: int | None = None,
    variables: Variables = None,
) -> Took:
    command = [*JAVA, "-XX:+UseParallelGC", "-Xmx4g", "-cp", class_path]
    command += [f"-Dtlc2.TLC.stopAfter={stop_s}"] if stop_s else []
    command += ["tlc2.TLC", "-workers", "1", "-deadlock", *options, module.name]
    return run(command, folder=module.parent, variables=variables)


def compare_search(module: Path, class_path: str, variables: Variables = None) -> tuple[float, str]:
    """Return the ratio of times. **Errors** Failed for a violation, or if the states differ."""
    found, mine = run_ours("check", module, "--threads=1", variables=variables)
    if found["verdict"] != "holds" and found["why"] != StopReason.CONSTRAINT.value:
        raise Failed(f"the verdict is {found['verdict']}: {found['why']}")
    theirs = run_tlc(module, class_path, "-lncheck", "final", variables=variables)
    end = tlc.END.search(theirs.output)
    if end is None or int(end[2].replace(",", "")) != found["states"]:
        raise Failed(f"ours has {found['states']:,} states, TLC:\n{theirs.output[-600:]}")
    sizes = f"{found['states']:,} states"
    return theirs.cpu_s / mine.cpu_s, f"{mine.cpu_s:.2f} s, TLC {theirs.cpu_s:.0f} s; {sizes}"


def compare_simulation(module: Path, class_path: str) -> tuple[float, str]:
    """Return the ratio of the steps in a CPU second. TLC rounds its mean length of a walk."""
    limits = f"--time={OURS_SIMULATES_S}", f"--steps={STEPS}"
    found, mine = run_ours("simulate", module, *limits, "--seed=1")
    options = "-simulate", "-depth", str(STEPS), "-seed", "1"
    theirs = run_tlc(module, class_path, *options, stop_s=TLC_SIMULATES_S)
    if not (progress := TRACES.findall(theirs.output)):
        raise Failed(f"TLC reports no walks:\n{theirs.output[-600:]}")
    walks, length = map(int, progress[-1])
    rate, their_rate = found["transitions"] / mine.cpu_s, walks * length / theirs.cpu_s
    return rate / their_rate, f"{rate:,.0f} steps a second, TLC {their_rate:,.0f}"


def compare_trace_validation(module: Path, class_path: str) -> tuple[float, str]:
    """Validate the beginning of etcd's example log, which is sorted by time as its script does.

    **Errors** Failed also if the log is accepted with a wrong commit index.
    """
    lines = module.with_name("example.ndjson").read_text(encoding="utf-8").splitlines()
    lines = sorted(lines, key=lambda line: line.split(":", 2)[2])[:TRACE_EVENTS]
    correct, altered = module.with_name("correct.ndjson"), module.with_name("altered.ndjson")
    correct.write_text("\n".join(lines), encoding="utf-8")
    last = max(i for i, line in enumerate(lines) if '"name":"Commit"' in line)
    lines[last] = lines[last].replace('"commit":', '"commit":9')
    altered.write_text("\n".join(lines), encoding="utf-8")
    ours("check", str(module), variables={"JSON": str(altered)}, accepted=(ExitCode.LIVENESS,))
    ratio, details = compare_search(module, class_path, {"JSON": str(correct)})
    return ratio, f"{details}, for the first {TRACE_EVENTS} events"


def measure_memory(module: Path, _: str) -> tuple[float, str]:
    """Return the peak memory of the whole process, in bytes for each state."""
    found, took = run_ours("check", module, "--threads=1", limit=MEMORY_STATES)
    if (states := found["states"]) <= 1_000_000:
        raise Failed(f"it has only {states:,} states")
    return took.peak_bytes / states, f"{took.peak_bytes >> 20:,} MiB for {states:,} states"


def measure(
    what: str,
    bar: str,
    models: Sequence[RealModel],
    measurement: Measurement,
    settings: Settings,
    *,
    unit: str = "times in CPU time",
    worst: Callable[[Sequence[float]], float] = min,
) -> Iterator[Row]:
    """Yield a row for each model, their median, and that of the models without a part in tuning.

    **Errors** Failed after the last row, if a model has failed.
    """
    if settings.checkouts is None or settings.tlc_class_path is None:
        yield Row(what, "not measured: needs --checkouts and --tlc-class-path")
        return
    sign = 1 if worst is min else -1  # of an even number of runs, the worse middle one counts
    figures, untuned = list[float](), list[float]()
    for model in models:
        try:
            with model.copy_from(settings.checkouts.resolve()) as module:
                once = partial(measurement, module, settings.tlc_class_path)
                figure, details = median_run(once, settings.repeats, lambda x: sign * x[0])
        except (Failed, OSError) as failure:
            yield Row(str(model), f"FAILED: {failure}")
        else:
            figures.append(figure)
            untuned += [] if model.tuning else [figure]
            yield Row(str(model), f"{figure:.0f} {unit}: {details}", bar * (len(models) == 1))
    groups = {"": figures} | ({" not used for tuning": untuned} if untuned != figures else {})
    for which, group in groups.items():
        if len(group) > 1:
            median = f"{statistics.median(group):.0f} {unit}; worst {worst(group):.0f}"
            yield Row(f"{what}, median of {len(group)}{which}", median, bar)
    if len(figures) < len(models):
        raise Failed(f"{what}: {len(models) - len(figures)} of {len(models)} models failed")


search = partial(measure, "invariants", "60 times; worst 25", SEARCHED, compare_search)
liveness = partial(measure, "liveness", "20 times", LIVENESS, compare_search)
simulation = partial(measure, "simulation", "20 times", SIMULATED, compare_simulation)
trace_validation = partial(
    measure, "trace validation", "5 times", [TRACE], compare_trace_validation
)
memory = partial(
    measure, "peak memory", "", UNBOUNDED, measure_memory, unit="bytes a state", worst=max
)
