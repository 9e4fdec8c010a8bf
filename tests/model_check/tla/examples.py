"""The public modules of tlaplus/Examples, checked as they stand, against the counts stated there.

``python -m tests.model_check.tla.examples FOLDER`` takes a copy of that repository, checks each of
its models for TLC in a process of its own, and says what agrees. Results are kept in ``--results``,
and what is there is not done again; ``--page`` writes what the manual shows of them.

A model of which neither a count nor a failure is stated is only begun, to see whether it is
refused. The name of a violated property is not stated, so TLC is asked for it where it can be.
"""

from __future__ import annotations

import argparse
import gc
import json
import multiprocessing as mp
import os
import queue
import re
import signal
import sys
import textwrap
import time
from collections import Counter
from collections.abc import Iterator
from dataclasses import asdict, dataclass
from pathlib import Path

from ballotproof.model_check.answers.json_output import violations_of
from ballotproof.model_check.discovery.tla_model import TlaModel
from ballotproof.model_check.explore.search import Limits
from ballotproof.model_check.native.tla.kernel_loader import switch_to_optimised_kernel
from ballotproof.spec.lang.errors import BallotproofError, SpecError
from benchmarks.checking.tla import by_tlc

from . import tlc
from .checking import check_module, traces_of

FAILS = {"safety failure": ("invariant", "deadlock"), "liveness failure": ("liveness",)}
BEGUN, BEGUN_S = 500, 2.0


@dataclass(frozen=True, slots=True)
class Row:
    """One model: what is stated, and what was found."""

    path: str
    module: str
    stated: str
    expected: int | None
    states: int = 0
    verdict: str = ""
    broken: str = ""
    refused: str = ""
    place: str = ""
    seconds: float = 0.0
    claim: str = ""
    tlc_claim: str = ""
    slow: str = ""

    @property
    def agrees(self) -> bool | None:
        """None if nothing is stated, or it was not seen to the end."""
        if self.refused:
            return False
        if self.stated in FAILS:
            same = self.tlc_claim in ("", self.claim)
            return self.broken in FAILS[self.stated] and same if self.broken else None
        if self.expected is None:
            return None
        return self.states == self.expected and not self.broken


def models(folder: Path, pattern: str) -> Iterator[Row]:
    """Every model that is meant for a whole search, small ones first."""
    found = []
    for manifest in folder.glob("specifications/*/manifest.json"):
        for module in json.loads(manifest.read_text(encoding="utf-8"))["modules"]:
            found += [
                Row(m["path"], module["path"], m["result"], m.get("distinctStates"))
                for m in module["models"]
                if m["mode"] == "exhaustive search" and re.search(pattern, m["path"])
            ]
    return iter(sorted(found, key=lambda r: (r.expected is None, r.expected or 0, r.path)))


def checked(folder: Path, row: Row, seconds: float) -> Row:
    start = time.process_time()
    whole = row.expected is not None or row.stated in FAILS
    fields = asdict(row)
    try:
        limits = Limits(seconds=seconds, states=None if whole else BEGUN)
        verdict = check_module(TlaModel(folder / row.module, folder / row.path), limits=limits)
    except BallotproofError as error:
        span = error.span if isinstance(error, SpecError) else None
        where = "" if span is None else f"{Path(span.file).name}:{span.line}"
        message = error.message if isinstance(error, SpecError) else str(error)
        fields |= {"refused": message, "place": where}
    else:
        broken = [v.kind.value for v in violations_of(verdict)]
        fields |= {"states": verdict.evidence.states, "verdict": type(verdict).__name__}
        fields |= {"broken": broken[0] if broken else ""}
        fields |= {
            "slow": verdict.evidence.engine_note,
            "claim": next(iter(traces_of(verdict)), ""),
        }
    fields["seconds"] = round(time.process_time() - start, 2)
    if row.stated == "safety failure" and tlc.found():
        said = tlc.BROKEN.search(by_tlc(folder / row.module, folder / row.path).output)
        fields["tlc_claim"] = "" if said is None else said[1] or "deadlock"
    return Row(**fields)


def apart(folder: Path, row: Row, seconds: float) -> Row:
    """In a process of its own, which ends if it has to."""
    context = mp.get_context("fork")
    answers: mp.Queue[Row] = context.Queue()

    def give_up(*_: object) -> None:
        answers.put(Row(**{**asdict(row), "verdict": "Unknown", "seconds": BEGUN_S}))

    def work() -> None:
        if row.expected is None and row.stated not in FAILS:  # an ASSUME may take hours
            signal.signal(signal.SIGPROF, give_up)
            signal.setitimer(signal.ITIMER_PROF, BEGUN_S)
        os.chdir(folder)  # some modules read files, which they name from there
        answers.put(checked(folder, row, seconds))

    process = context.Process(target=work)
    process.start()
    try:
        return answers.get(timeout=2 * seconds + 30)
    except queue.Empty:
        return Row(**{**asdict(row), "verdict": "Unknown", "seconds": 2 * seconds + 30})
    finally:
        process.kill()
        process.join()


FEATURES = {
    "Init does not say what": "an initial predicate that gives a variable no value",
    '"install" is not in the domain': "the field install of the TLCGet configuration record",
}


def name_feature(message: str) -> str:
    """The feature that an error is about, where its message means nothing without the module."""
    known = (feature for start, feature in FEATURES.items() if message.startswith(start))
    return next(known, message.removeprefix("native code cannot take "))


def page(rows: list[Row]) -> str:
    """What agrees, and what is refused, as the manual has it."""
    counted = [r for r in rows if r.expected is not None]
    exact = sum(r.agrees is True for r in counted)
    failing = [r for r in rows if r.stated in FAILS]
    found = sum(r.agrees is True for r in failing)
    named = sum(r.claim == r.tlc_claim != "" for r in failing)
    lines = [
        f"- {exact} of {len(counted)} models with a stated number of distinct states give exactly "
        "that number.",
        f"- {found} of {len(failing)} with a stated failure fail in that way. TLC named the "
        f"violated property of {sum(bool(r.tlc_claim) for r in failing)}, "
        f"the same as ours in {named}.",
    ]
    tables = {
        "`check` refuses, or finds no value": {(r.refused, r.module) for r in rows if r.refused},
        "`check` stays in Python for": {(r.slow, r.module) for r in rows if r.slow},
    }
    for title, reasons in tables.items():
        lines += ["", f"| {title} | modules |", "| --- | --- |"]
        for why, count in Counter(name_feature(why) for why, _ in sorted(reasons)).most_common():
            plain = re.sub(r"([^\w ,.:()])", r"\\\1", textwrap.shorten(why, 90))
            lines.append(f"| {plain} | {count} |")
    return "\n".join(lines) + "\n"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", type=Path)
    parser.add_argument("--seconds", type=float, default=60, help="for each model")
    parser.add_argument("--models", default="", metavar="PATTERN")
    parser.add_argument("--results", type=Path, default=Path("examples.jsonl"))
    parser.add_argument("--page", type=Path)
    given = parser.parse_args()
    given.folder = given.folder.resolve()
    switch_to_optimised_kernel()  # once for all processes
    gc.freeze()
    gc.set_threshold(100_000)
    known: dict[str, Row] = {}
    if given.results.is_file():
        for line in given.results.read_text(encoding="utf-8").splitlines():
            row = Row(**json.loads(line))
            known[row.path] = row
    rows = []
    for row in models(given.folder, given.models):
        if row.path not in known:
            known[row.path] = apart(given.folder, row, given.seconds)
            with given.results.open("a", encoding="utf-8") as file:
                file.write(json.dumps(asdict(known[row.path])) + "\n")
        rows.append(known[row.path])
        mark = {True: "ok ", False: "NOT", None: "-  "}[rows[-1].agrees]
        said = rows[-1].refused or rows[-1].broken or rows[-1].verdict
        print(f"{mark} {row.path}: {rows[-1].states:,} of {row.expected}; {said}", flush=True)
    if given.page:
        given.page.write_text(page(rows), encoding="utf-8")
    print(page(rows))
    return 0


if __name__ == "__main__":
    sys.exit(main())
