"""Every known mistake of spec/broken, found from the shell: method, length and time.

``python -m benchmarks.zoo [WORD ...]`` takes those with one of the words in their names. Each is a
whole ``ballotproof check`` in a new process, with no machine code kept from before. The exit code
is 1 if one is not found, or not with the property and the length that its file states.
"""

from __future__ import annotations

import json
import statistics
import sys
from collections.abc import Sequence

from ballotproof.model_check.discovery.discover import FoundModel, shipped_models, shipped_modules
from ballotproof.spec.lang import Violated

from ..process import Failed, Took, ours

__all__ = ["main", "mistakes"]

LINE = "{:<38} {:<23} {:<24} {:>7} {:>10} {:>7} {:>7}"


def mistakes() -> list[FoundModel]:
    """Of each file, the first model that a behaviour refutes."""
    first: dict[str, FoundModel] = {}
    for found in shipped_models(m for m in shipped_modules() if m.startswith("broken.")):
        if isinstance(found.model.expect, Violated):
            first.setdefault(found.module, found)
    return list(first.values())


def line(found: FoundModel, took: Took) -> str:
    """What the command has found. The length of a lasso is that of its stem and of its cycle."""
    (answer,) = json.loads(took.output)["models"]
    violation = answer["violations"][0]
    method, length = answer["search"].partition(",")[0], str(violation["steps"])
    if found.model.name.endswith(("guided", "in a hurry")):
        method = "guided"
    if violation["cycle"] is not None:
        method, length = "lasso", f"{length} + {violation['cycle']}"
    if "native" in answer["engine"]:
        method += ", compiled"
    return LINE.format(
        found.module.removeprefix("broken."),
        violation["name"],
        method,
        length,
        f"{answer['states']:,}",
        f"{took.wall_s:.2f}",
        f"{took.cpu_s:.2f}",
    )


def main(words: Sequence[str]) -> int:
    wanted = [f for f in mistakes() if not words or any(w in f.module for w in words)]
    if not wanted:
        print(f"no file of spec/broken has {' or '.join(words)} in its name", file=sys.stderr)
        return 64
    print(LINE.format("mistake", "breaks", "method", "steps", "states", "wall s", "CPU s"))
    times: list[Took] = []
    for found in wanted:
        try:
            times.append(ours("check", found.identity, "--json", "--quiet", "--no-cache"))
        except Failed:
            print(f"NOT AS STATED: see `ballotproof check {found.identity}`", flush=True)
        else:
            print(line(found, times[-1]), flush=True)
    print(f"\n{len(times)} of {len(wanted)} mistakes found")
    if times:
        for what, seconds in ("wall", [t.wall_s for t in times]), ("CPU", [t.cpu_s for t in times]):
            print(
                f"{what} time: median {statistics.median(seconds):.2f} s, "
                f"longest {max(seconds):.1f} s, in all {sum(seconds):.0f} s"
            )
    return int(len(times) < len(wanted))


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
