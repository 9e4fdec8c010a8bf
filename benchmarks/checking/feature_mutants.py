"""Are the promises of the features strong enough? Mutate the features, and list what passes.

    python -m benchmarks.checking.feature_mutants [--first 0] [--count 40] [--effort 0.1]

Each mutant is one mechanical change of a feature, in a copy of the package. ``check`` gets a class
that inherits it. A survivor is printed with its label from ``feature_mutants.toml``, or as UNREAD:
read it, try it with ``--effort 1`` if it is a fault, and add its label.
"""

from __future__ import annotations

import argparse
import inspect
import shutil
import sys
import tempfile
import tomllib
from pathlib import Path

import ballotproof
from ballotproof.spec.nodes import features

from ..process import BYTECODE, run
from .base_mutants import mutate_class

FEATURES = [x for x in features.__all__ if x != "ProductionRaft"]
BESIDE = {"AsyncApply": "SnapshotChunks", "AsyncDisk": "SnapshotChunks", "LeaseReads": "Transfer"}
"""Some lines of these features run only beside another one."""
VARIANT = "from ballotproof.spec.nodes.features import {0}\n\n\nclass Mine({0}): ...\n"
FAILURES = (12, 13, 65)


def check_mutant(number: int, package: Path, effort: float) -> tuple[bool, str]:
    """Return whether a mutant passes, and its description. The features take turns."""
    turn, position = divmod(number, len(FEATURES))
    name, folder = FEATURES[position], package.parent
    source = Path(inspect.getfile(getattr(features, name)))
    file, text = package / "spec" / "nodes" / "features" / source.name, source.read_text("utf-8")
    mutated, description = mutate_class(text, name, turn)
    classes = [name, *([f"{name}, {BESIDE[name]}"] if name in BESIDE else [])]
    try:
        _replace_module(file, mutated)
        return all(_passes(x, folder, effort) for x in classes), f"{source.stem}.{description}"
    finally:
        _replace_module(file, text)


def _passes(bases: str, folder: Path, effort: float) -> bool:
    (folder / "mine.py").write_text(VARIANT.format(bases), "utf-8")
    words = "check", "mine.py", "--effort", str(effort), "--threads", "1", "--details"
    took = run(
        [sys.executable, "-m", "ballotproof", *words],
        folder=folder,  # which comes first in the path of `python -m`
        variables={BYTECODE: ""},
        accepted=(0, *FAILURES),
        until="found: ",
    )
    return took.code == 0


def _replace_module(file: Path, text: str) -> None:
    """Python would keep the bytecode of a text with the same length and second."""
    file.write_text(text, "utf-8")
    for stale in file.parent.glob(f"__pycache__/{file.stem}.*"):
        stale.unlink()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--first", type=int, default=0)
    parser.add_argument("--count", type=int, default=40)
    parser.add_argument("--effort", type=float, default=0.1)
    options = parser.parse_args()
    labels = tomllib.loads(Path(__file__).with_suffix(".toml").read_text("utf-8"))
    with tempfile.TemporaryDirectory() as folder:
        package = shutil.copytree(Path(ballotproof.__file__).parent, Path(folder, "ballotproof"))
        for number in range(options.first, options.first + options.count):
            passes, description = check_mutant(number, package, options.effort)
            label = next((k for k, x in labels.items() if description in x), "UNREAD")
            print(f"{number:3} {label if passes else 'fails':10} {description}", flush=True)


if __name__ == "__main__":
    main()
