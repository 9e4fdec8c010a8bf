"""Compare our answers with TLC's on TLC's own test models.

``python -m benchmarks.tlc_test_models CHECKOUT --class-path JARS`` takes a checkout of
tlaplus/tlaplus, and the jars of TLC and of the community modules. It checks each ``X.tla`` of
``test-model`` that has an ``X.cfg``, and lists those with another answer. A model that TLC does not
finish in time is left out. The exit code is 1 after a false "holds" or an internal error.
"""

from __future__ import annotations

import argparse
import multiprocessing
import os
import sys
from collections import Counter
from multiprocessing.connection import Connection
from pathlib import Path

import ballotproof.model_check.checking.languages.tla  # noqa: F401  # loaded once, before the forks
from ballotproof.model_check.tla.syntax.parse import load_parser

from .tlc_oracle import Answer, Tlc, agrees, our_answer

MODELS = Path("tlatools/org.lamport.tlatools/test-model")

REASONS = {
    "TLC's liveness check is unsound under SYMMETRY": """symmetry/April22MC symmetry/April29dMC
        symmetry/May09dMC symmetry/NQ/MC symmetry/UnsymmetricMCB""",
    "TLC gives up on a model that has a meaning": "Github742 suite/etest12 suite/etest13",
    "TLC finds a liveness violation before it reaches the deadlock": "VoteProof/MC",
    "a temporal formula as NEXT is refused, even without initial states": "StandardModules",
    "a register that a fair action reads is refused": "Test2",
    "a file may have another name than its module": "suite/testfoo",
    "the answer depends on random values": "Github648 RandomElementXandY",
    "TLC loads operators from a Java class": "UserModuleOverride",
    "TLC departs from TLA+ on ENABLED in this instance, which is refused": "suite/test57",
    'TLCGet("spec") is refused': "TLCSet",
    "TLCCache evaluates its argument each time": "ConstantContextTLCCache",
    "these names of subexpressions are refused": "suite/test206 suite/test209 suite/test219",
    "a recursive function whose value at i reads f[i] is refused": "suite/test45",
    "liveness is checked after the search, which never ends": "Github710b",
    "a state holds a set of a million sets, which takes too long": "Bug279/InitStateBug",
}
EXPECTED_DIFFERENCES = {name: why for why, names in REASONS.items() for name in names.split()}
"""Why a model has another answer here, by its path without the suffix."""


def answer_in_child(module: Path, seconds: float) -> Answer:
    """Check a module in a forked process, in its own folder, as a user would."""

    def work(connection: Connection) -> None:
        os.chdir(module.parent)
        connection.send(our_answer(module, seconds=seconds, memory_bytes=4 << 30))

    context = multiprocessing.get_context("fork")
    receiver, sender = context.Pipe(duplex=False)
    child = context.Process(target=work, args=(sender,))
    child.start()
    sender.close()
    try:
        answer: Answer = receiver.recv() if receiver.poll(1.5 * seconds) else Answer("timeout")
    except EOFError:
        answer = Answer("internal error", detail="the process died")
    child.kill()
    child.join()
    return answer


def classify(name: str, ours: Answer, tlc: Answer) -> str:
    if tlc.verdict == "timeout":
        return "left out"
    if agrees(ours, tlc):
        return "as TLC"
    if ours.verdict == "internal error":
        return ours.verdict
    if name in EXPECTED_DIFFERENCES:
        return "known difference"
    return "false holds" if ours.verdict == "holds" != tlc.verdict else "other answer"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("checkout", type=Path)
    parser.add_argument("names", nargs="*", help="check only these, such as suite/test1")
    parser.add_argument("--class-path", required=True)
    parser.add_argument("--cache", type=Path, help="a folder for TLC's answers")
    parser.add_argument("--seconds", type=float, default=20)
    given = parser.parse_intermixed_args()
    folder = (given.checkout / MODELS).resolve()
    found = (path.relative_to(folder).with_suffix("") for path in sorted(folder.rglob("*.cfg")))
    names = given.names or [x.as_posix() for x in found if (folder / f"{x}.tla").is_file()]
    load_parser()
    totals = Counter[str]()
    with Tlc(given.class_path, given.cache, given.seconds) as tlc:
        for name in names:
            module = folder / f"{name}.tla"
            ours = theirs = tlc.answer(module, name)
            if theirs.verdict != "timeout":
                ours = answer_in_child(module, given.seconds)
            if not agrees(ours, theirs) and name not in EXPECTED_DIFFERENCES:
                theirs = tlc.answer(module, name, isolated=True)
            totals[kind := classify(name, ours, theirs)] += 1
            if kind != "as TLC":
                reason = EXPECTED_DIFFERENCES.get(name) or f"\n    here {ours}\n    TLC  {theirs}"
                print(f"{kind}: {name}: {reason if kind != 'left out' else 'too long'}", flush=True)
    print(", ".join(f"{count} {kind}" for kind, count in totals.most_common()))
    return int(bool(totals["false holds"] or totals["internal error"]))


if __name__ == "__main__":
    sys.exit(main())
