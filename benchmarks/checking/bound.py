"""The CPU time that ``bound`` with Z3 takes to the first counterexample of each known safety bug.

``python -m benchmarks.bound [WORD ...]`` takes the bugs of spec/broken with one of the words in
their names. It runs ``bound --steps 20 --time 30`` until that announces a counterexample, with the
process's CPU time as the clock. ``--long`` adds the longer bugs, each with its own length. With
``--compare N``, a random sample of N bugs is also given to the exact unrolling alone. A run that
reaches the limit counts as the limit, so speed-ups are lower bounds. Start-up is not included.
"""

from __future__ import annotations

import argparse
import multiprocessing
import random
import resource
import signal
import statistics
import sys
import time
from collections.abc import Callable
from functools import partial

from ballotproof.model_check.answers.verdict import violations_of
from ballotproof.model_check.backends.circuit.bounded_model_check import bounded_model_check
from ballotproof.model_check.backends.interpret import Interpreter
from ballotproof.model_check.checking.bound import check_bounded
from ballotproof.model_check.explore.search import SearchProgress
from ballotproof.model_check.frontend.read import read
from ballotproof.spec.lang import Model, Violated
from ballotproof.spec.lang.nodes.description import is_cluster
from ballotproof.spec.lang.protocol import methods_of

from .zoo import mistakes

__all__ = ["main"]

STEPS = 20
SLOW_S = 5.0


def safety_bugs() -> dict[str, tuple[Model, int]]:
    """Return the models that violate an invariant or step invariant, each with the length."""
    return {
        found.module.removeprefix("broken."): (found.model, expect.steps or 0)
        for found in mistakes()
        if not is_cluster(found.model.protocol)  # a node has too many values
        for kind in ("invariant", "step_invariant")
        if isinstance(expect := found.model.expect, Violated)
        and expect.property in methods_of(found.model.protocol, kind)
    }


def find_first(model: Model, steps: int, *, limit_s: float) -> bool:
    def exit_at_notice(progress: SearchProgress) -> None:
        if progress.notice:
            sys.exit(0)

    time.monotonic = time.process_time
    return bool(violations_of(check_bounded(model, steps, seconds=limit_s, report=exit_at_notice)))


def find_by_exact_unrolling(model: Model, steps: int) -> bool:
    spec, names = read(model.protocol, model), set(model.properties or ()) or None
    system = Interpreter(spec, model)
    result = bounded_model_check(
        spec, model, system, steps, properties=names, spare=lambda: 1 << 31
    )
    return result.finding is not None


def measure(find: Callable[[Model, int], bool], model: Model, steps: int, limit_s: float) -> float:
    """Return the CPU seconds of a search in a new process; the limit if it finds nothing."""

    def run() -> None:
        signal.setitimer(signal.ITIMER_PROF, limit_s)  # its signal ends the process
        sys.exit(not find(model, max(steps, STEPS)))

    def used_s() -> float:
        usage = resource.getrusage(resource.RUSAGE_CHILDREN)
        return usage.ru_utime + usage.ru_stime

    before_s, process = used_s(), multiprocessing.get_context("fork").Process(target=run)
    process.start()
    process.join()
    return limit_s if process.exitcode else used_s() - before_s


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("words", nargs="*")
    parser.add_argument("--compare", type=int, default=0, metavar="N")
    parser.add_argument("--long", action="store_true")
    parser.add_argument("--seed", type=int, default=0)
    parser.add_argument("--limit", type=float, default=30.0, metavar="SECONDS")
    given = parser.parse_args()
    bugs = {k: x for k, x in safety_bugs().items() if any(w in k for w in given.words or [""])}
    bugs = {k: x for k, x in bugs.items() if given.long or x[1] <= STEPS}
    plain = partial(find_first, limit_s=given.limit)
    compared = random.Random(given.seed).sample(list(bugs), min(given.compare, len(bugs)))
    times: dict[str, list[float]] = {}
    print(f"{'bug':<38}{'steps':>6}{'bound':>8}{'exact':>8}", flush=True)
    for name, (model, steps) in bugs.items():
        searches = (plain, find_by_exact_unrolling)[: 1 + (name in compared)]
        times[name] = [measure(find, model, steps, given.limit) for find in searches]
        cells = (f"{x:8.2f}" if x < given.limit else f"{'-':>8}" for x in times[name])
        print(f"{name:<38}{steps:>6}{''.join(cells)}", flush=True)
    for title, is_long in ("at most", False), ("more than", True):
        if some := [times[name][0] for name, x in bugs.items() if (x[1] > STEPS) == is_long]:
            found, median = sum(x < given.limit for x in some), statistics.median(some)
            print(f"{title} {STEPS} steps: {found} of {len(some)} found, median {median:.2f} s")
    if ratios := [times[x][1] / times[x][0] for x in compared if times[x][1] > SLOW_S]:
        print(
            f"median speed-up on the {len(ratios)} that take the exact unrolling over "
            f"{SLOW_S:g} s: {statistics.median(ratios):.1f} (seed {given.seed})"
        )


if __name__ == "__main__":
    main()
