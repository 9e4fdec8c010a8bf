"""Compare verdicts and counts with TLC's on random models (differential testing).

``python -m tests.model_check.tla.differential --class-path JARS --count 5000`` needs Java, and the
jars of a current TLC and of the community modules. ``--show SEED`` prints one model. ``--record``
writes TLC's answers to the file that ``test_differential.py`` reads, which needs no Java.
``--family`` takes the models of another generator, some of which may be refused. The families
``structure`` and ``mutated`` also reach differences that the manual lists.
"""

from __future__ import annotations

import argparse
import gc
import json
import lzma
import re
import sys
import tempfile
from collections import Counter
from pathlib import Path

from ballotproof.model_check.discovery.system_loading import Engine
from benchmarks.oracles.tlc_oracle import Answer, Tlc, agrees, our_answer

from .binding_models import binding_model
from .mutated_models import mutated_model
from .other_state_models import other_state_model
from .random_models import random_model
from .structure_models import structure_model
from .verdicts import CASES

FAMILIES = {
    "random": random_model,
    "binding": binding_model,
    "structure": structure_model,
    "mutated": mutated_model,
    "other_state": other_state_model,
}
TLC_DECLINES = re.compile(
    "cannot handle the temporal formula|encountered a temporal formula|constraint of .* is equal to"
    "|is an action-level formula"
)
"""The errors of TLC for binding models that have an answer here, as the manual says."""


def recorded_path(family: str) -> Path:
    name = "tlc_answers.json" if family == "random" else f"tlc_{family}_answers.json"
    return Path(__file__).with_name(name + ".xz" * (family == "other_state"))


def write_model(files: dict[str, str], folder: Path) -> Path:
    for name, text in files.items():
        (folder / name).write_text(text, encoding="utf-8")
    return folder / "It.tla"


def compare(
    files: dict[str, str], tlc: Tlc, engines: list[Engine], title: str, *, may_refuse: bool = False
) -> tuple[str, Answer]:
    """Return what happened to one model, and TLC's answer. A disagreement is printed."""
    with tempfile.TemporaryDirectory() as folder:
        module, key = write_model(files, Path(folder)), json.dumps(files)
        theirs = tlc.answer(module, key)
        if may_refuse and TLC_DECLINES.search(theirs.detail):
            theirs = Answer("beyond TLC")
        for engine in engines if theirs.verdict not in ("beyond TLC", "timeout") else ():
            ours = our_answer(module, engine, tlc.seconds)
            if ours.verdict == "unsupported":
                return "native code declined", theirs
            if may_refuse and ours.verdict == "error" != theirs.verdict:
                return "refused", theirs
            if not agrees(ours, theirs):
                theirs = tlc.answer(module, key, isolated=True)
            if not agrees(ours, theirs):
                print(f"{title}, {engine.value}:\n  here {ours}\n  TLC  {theirs}", flush=True)
                return "DISAGREE", theirs
    return theirs.verdict, theirs


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("seeds", nargs="*", type=int, help="in place of --start and --count")
    parser.add_argument("--class-path", default="tla2tools.jar")
    parser.add_argument("--cache", type=Path, help="a folder for TLC's answers")
    parser.add_argument("--start", type=int, default=0)
    parser.add_argument("--count", type=int, default=5000)
    parser.add_argument("--native-every", type=int, default=7, help="also in native code")
    parser.add_argument("--cases", action="store_true", help="the models of verdicts.py instead")
    parser.add_argument("--family", choices=FAMILIES, default="random")
    parser.add_argument("--record", action="store_true")
    parser.add_argument("--show", type=int, metavar="SEED")
    given = parser.parse_args()
    generate = FAMILIES[given.family]
    if given.show is not None:
        print(*generate(given.show).values(), sep="")
        return 0
    gc.set_threshold(100_000)
    totals, answers = Counter[str](), {}
    with Tlc(given.class_path, given.cache) as tlc:
        for case in [x for x in CASES if given.cases and x.verdict != "refused"]:
            files = {f"{name}.tla": text for name, text in case.modules.items()}
            files["It.cfg"] = case.configuration
            totals[compare(files, tlc, [Engine.INTERPRET], case.text)[0]] += 1
        seeds = given.seeds or range(given.start, given.start + given.count)
        for seed in () if given.cases else seeds:
            engines = [Engine.INTERPRET] + [Engine.NATIVE] * (seed % given.native_every == 0)
            outcome, answer = compare(
                generate(seed), tlc, engines, f"seed {seed}", may_refuse=given.family != "random"
            )
            totals[outcome] += 1
            answers[seed] = [answer.verdict, answer.states, answer.depth]
    if given.record:
        lines = (f'"{seed}": {json.dumps(answer)}' for seed, answer in answers.items())
        path = recorded_path(given.family)
        data = ("{\n" + ",\n".join(lines) + "\n}\n").encode()
        path.write_bytes(lzma.compress(data) if path.suffix == ".xz" else data)
    print(", ".join(f"{count} {outcome}" for outcome, count in totals.most_common()))
    return int(bool(totals["DISAGREE"]))


if __name__ == "__main__":
    sys.exit(main())
