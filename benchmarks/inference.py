"""Measure ``prove --auto``: ``python -m benchmarks.inference [suite] [own] [variants] [NAME]...``

Each protocol is proved by a whole command in one process, without cached proofs, and the time is
its CPU time. ``suite`` has the protocols of the literature, ``own`` has shipped ones with nothing
but their main property, and ``variants`` start from the proofs of their bases.
"""

from __future__ import annotations

import argparse
import ast
import json
import os
import statistics
import subprocess
import sys
from collections.abc import Iterator
from importlib.util import find_spec
from pathlib import Path
from tempfile import TemporaryDirectory

HERE = Path(__file__).parent

OWN = {
    "paxos.single_decree": "agreement",
    "paxos.flexible": "agreement",
    "raft.election": "one_leader_at_a_time",
    "commit.two_phase": "agreement",
}
"""Shipped protocols, and the only property that each keeps."""

KEPT_ROLES = {"action", "assumption", "constraint"}


def write_without_lemmas(module: str, goal: str, folder: Path) -> Path:
    """Copy a shipped protocol without its other properties. A copy of its base must be there."""
    found = find_spec(f"ballotproof.spec.{module}")
    assert found is not None
    assert found.origin is not None
    tree = ast.parse(Path(found.origin).read_text(encoding="utf-8"))
    for node in ast.walk(tree):
        if isinstance(node, ast.ImportFrom) and node.level:
            package = found.name.rsplit(".", node.level)[0]
            is_copied = (folder / f"bare_{node.module}.py").exists()
            node.module = f"bare_{node.module}" if is_copied else f"{package}.{node.module}"
            node.level = 0
        elif isinstance(node, ast.ClassDef):
            node.body = [
                x
                for x in node.body
                if not isinstance(x, ast.FunctionDef)
                or x.name == goal
                or KEPT_ROLES.issuperset(map(ast.unparse, x.decorator_list))
            ]
    models = (
        "from dataclasses import replace\n"
        "MODELS = [replace(m, expect=None, properties=None) for m in MODELS"
        " if m.protocol is MODELS[0].protocol]\n"
    )
    file = folder / f"bare_{module.rpartition('.')[2]}.py"
    file.write_text(f"{ast.unparse(tree)}\n{models}", encoding="utf-8")
    return file


def targets(folder: Path) -> Iterator[tuple[str, str, str]]:
    """Yield the group, the name and the command-line target of each protocol."""
    for file in sorted((HERE / "inference_suite").glob("[a-z]*.py")):
        yield "suite", file.stem, str(file)
    for module, goal in OWN.items():
        file = write_without_lemmas(module, goal, folder)
        last = [x for x in ast.parse(file.read_text()).body if isinstance(x, ast.ClassDef)][-1]
        yield "own", module, f"{file}::{last.name}"
    variants = HERE / "inference_variants.py"
    for node in ast.parse(variants.read_text(encoding="utf-8")).body:
        if isinstance(node, ast.ClassDef):
            yield "variants", node.name, f"{variants}::{node.name}"


def measure(target: str, seconds: float) -> tuple[int, float, str]:
    """Return the exit code, the CPU time, and the remaining cells of a row of the table."""
    command = ["prove", target, "--auto", "--json", "--no-cache", "--jobs=1", f"--time={seconds}"]
    before = os.times()
    run = subprocess.run(
        [sys.executable, "-m", "ballotproof", *command], capture_output=True, text=True, check=False
    )
    after = os.times()
    cpu_s = after.children_user + after.children_system
    cpu_s -= before.children_user + before.children_system
    proofs = json.loads(run.stdout or "{}").get("proofs")
    if not proofs:
        return run.returncode, cpu_s, f"| {run.stderr.strip().splitlines()[:1]}"
    found = proofs[0]["inference"]
    return run.returncode, cpu_s, f"{len(found['lemmas'])} | {len(found['dropped'])}"


def main() -> None:
    """Print a table in Markdown, and a summary of each group."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("names", nargs="*", help="groups or protocols; all by default")
    parser.add_argument("--time", type=float, default=120, help="wall-clock seconds for each")
    options = parser.parse_args()
    groups: dict[str, list[float | None]] = {}
    print("| protocol | verdict | CPU s | lemmas inferred | lemmas dropped |")
    print("| --- | --- | ---: | ---: | ---: |")
    with TemporaryDirectory() as folder:
        for group, name, target in targets(Path(folder)):
            if not options.names or group in options.names or name in options.names:
                code, cpu_s, rest = measure(target, options.time)
                verdict = f"exit code {code}" if code else "proved"
                print(f"| {name} | {verdict} | {cpu_s:.1f} | {rest} |", flush=True)
                groups.setdefault(group, []).append(None if code else cpu_s)
    for group, results in groups.items():
        times = [x for x in results if x is not None] or [0.0]
        print(
            f"\n{group}: {len(results) - results.count(None)} of {len(results)} proved; "
            f"median {statistics.median(times):.1f} s, longest {max(times):.1f} s"
        )


if __name__ == "__main__":
    main()
