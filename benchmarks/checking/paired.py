"""Compare the speed of two checkouts on the models of the other benchmarks.

``python -m benchmarks.paired OLD [NEW] --examples FOLDER`` takes about four minutes. OLD and NEW
are checkouts of this project, and FOLDER is a copy of tlaplus/Examples. The models are those of
``tla``, ``ten-short`` and ``ten-long``, and the shorter public ones of ``benchmarks.checking.tla``.

Each model is a whole ``check`` command, with the options of its benchmark. The checkouts run it in
alternating order, and must count the same states. *Speed* is the CPU time of OLD divided by that of
NEW: the median over the pairs of runs. The cache of each holds what its earlier checks have left.
"""

from __future__ import annotations

import argparse
import re
import statistics
import sys
import tempfile
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from pathlib import Path

from ballotproof.model_check.answers.verdict import ExitCode

from ..process import BYTECODE, ROOT, Failed, Took, run
from . import ten, tla, tlc

__all__ = ["Command", "compare", "list_commands", "main"]

MOST_STATES = 2_000_000
"""Of the public models, larger ones are measured only if ``ten-long`` has them."""
MODEL_S, MOST_PAIRS = 5.0, 7
"""A model gets further pairs of runs until it has taken this CPU time, or has this many."""
MEDIAN_BAR, WORST_BAR = 0.95, 0.80
STATES = re.compile(r"^  ([\d,]+) states?, depth", re.MULTILINE)
MAIN = "import sys; from ballotproof.model_check.cli import main; sys.exit(main())"


@dataclass(frozen=True)
class Command:
    """The arguments of ``ballotproof check`` for one model, and the folder to run it in."""

    name: str
    arguments: tuple[str, ...]
    folder: Path = ROOT


@dataclass(frozen=True)
class Checkout:
    """A copy of the project, with a cache of native code of its own."""

    root: Path
    cache: Path

    def run_python(self, code: str, *arguments: str, folder: Path = ROOT) -> Took:
        variables = {
            "PYTHONPATH": str(self.root / "src"),
            "PYTHONPYCACHEPREFIX": str(self.cache / "bytecode"),
            "BALLOTPROOF_CACHE": str(self.cache / "native"),
            BYTECODE: "",
        }
        command = [sys.executable, "-P", "-c", code, *arguments]
        return run(
            command,
            folder=folder,
            variables=variables,
            accepted=(0, ExitCode.INCONCLUSIVE, ExitCode.LIMIT),
        )

    def check(self, command: Command) -> Took:
        return self.run_python(
            MAIN, "check", "--details", *command.arguments, folder=command.folder
        )


def list_commands(examples: Path | None) -> Iterator[Command]:
    """Yield the models. Without ``examples``, the public ones are left out."""
    options = ("--engine=native", "--threads=2", "--no-symmetry", "--no-cache")
    for target in ten.OURS | ten.OURS_LONG:
        yield Command(target, (*target.split(), *options))
    for name in ("TwoPhase", "Paxos", "Raft"):
        yield Command(f"{name}.tla", (str(tlc.PEERS / f"{name}.tla"), "--threads=1"))
    if examples is None:
        return
    threads = {}
    for module, configuration in tla.stated(examples, range(tla.LARGE + 1, MOST_STATES)):
        threads[module, configuration] = 2 if configuration.stem in ten.PUBLIC else 1
    for path, name, _, _ in ten.PUBLIC_LONG:
        module = examples / "specifications" / f"{path}.tla"
        threads[module, module.with_name(f"{name}.cfg")] = 2
    for (module, configuration), number in threads.items():
        arguments = (str(module), f"--config={configuration}", f"--threads={number}")
        yield Command(f"{configuration.parent.name}/{configuration.stem}", arguments, examples)


def compare(old: Checkout, new: Checkout, command: Command, most_s: float) -> tuple[float, str]:
    """Return the speed of ``new`` on a model, and a line that reports it.

    **Errors** Failed if a command fails, or the checkouts count different states.
    """
    pairs: list[tuple[Took, Took]] = []
    while len(pairs) < MOST_PAIRS and sum(a.cpu_s + b.cpu_s for a, b in pairs) < most_s:
        took = {x: x.check(command) for x in ((new, old) if len(pairs) % 2 else (old, new))}
        pairs.append((took[old], took[new]))
    counts = [STATES.findall(took.output) for took in pairs[0]]
    if not counts[0] or counts[0] != counts[1]:
        raise Failed(
            f"{command.name}: the old checkout has {counts[0]} states, the new {counts[1]}"
        )
    speed = statistics.median(a.cpu_s / b.cpu_s for a, b in pairs)
    old_s, new_s = (statistics.median(pair[i].cpu_s for pair in pairs) for i in (0, 1))
    old_mib, new_mib = (
        statistics.median_high(x[i].peak_bytes >> 20 for x in pairs) for i in (0, 1)
    )
    figures = f"{speed:5.0%} {old_s:6.2f} {new_s:6.2f} {old_mib:7} {new_mib:7} {len(pairs):5}"
    return speed, f"{figures}  {command.name}"


def measure(
    old: Checkout, new: Checkout, commands: Sequence[Command], most_s: float
) -> list[float]:
    """Print a line for each model, and return the speeds. **Errors** Failed."""
    print("speed  old s  new s old MiB new MiB pairs  model", flush=True)
    speeds = []
    for command in commands:
        short = replace(command, arguments=(*command.arguments, "--max-states=50000"))
        for checkout in (old, new):  # compiles Python modules, and fills the cache
            checkout.check(short)
        speed, line = compare(old, new, command, most_s)
        speeds.append(speed)
        print(line, flush=True)
    return speeds


def main(arguments: Sequence[str] | None = None) -> int:
    """Return 0 if the median and the worst speed meet their bars."""
    parser = argparse.ArgumentParser(prog="python -m benchmarks.paired", description=__doc__)
    parser.add_argument("old", type=Path)
    parser.add_argument("new", type=Path, nargs="?", default=ROOT)
    parser.add_argument("--examples", type=Path, metavar="FOLDER", help="of tlaplus/Examples")
    parser.add_argument("--models", default="", metavar="PATTERN", help="only those that match")
    parser.add_argument("--seconds", type=float, default=MODEL_S, help="of CPU time for a model")
    parser.add_argument("--caches", type=Path, metavar="FOLDER", help="keep compiled code there")
    given = parser.parse_args(arguments)
    roots = [given.old.resolve(), given.new.resolve()]
    for root in roots:
        if not (root / "src" / "ballotproof").is_dir():
            parser.error(f"{root} is no checkout of ballotproof")
    examples = given.examples and given.examples.resolve()
    if examples and not any(tla.large(examples)):
        parser.error(f"{examples} is no copy of tlaplus/Examples")
    commands = [x for x in list_commands(examples) if re.search(given.models, x.name)]
    if not commands or given.seconds <= 0:
        parser.error("there is nothing to measure")
    try:
        with tempfile.TemporaryDirectory(prefix="ballotproof-paired-") as folder:
            caches = (given.caches or Path(folder)).resolve()
            old, new = Checkout(roots[0], caches / "old"), Checkout(roots[1], caches / "new")
            speeds = measure(old, new, commands, given.seconds)
    except Failed as failure:
        print(f"benchmarks: {failure}", file=sys.stderr)
        return 1
    median, worst = statistics.median(speeds), min(speeds)
    print(
        f"{len(speeds)} models: median {median:.0%} (at least {MEDIAN_BAR:.0%}), "
        f"worst {worst:.0%} (at least {WORST_BAR:.0%})"
    )
    return int(median < MEDIAN_BAR or worst < WORST_BAR)


if __name__ == "__main__":
    sys.exit(main())
