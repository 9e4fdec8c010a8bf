"""Compare all engines on as many random specifications as one likes.

``python -m tests.agree.soak --start SEED --count N`` draws the specification of each seed. Plain
Python and the interpreter take the same steps and judge the same claims; the program of the native
engine searches it, run by CPython or, now and then, by the machine, with every access to memory
tested; and of some it is asked by formulas after how many steps claims fall. It prints the count;
a disagreement or a refusal is printed with its seed, and the comparison goes on. The exit code is 1
if there was one. With ``--resume FILE`` it notes how far it is, and goes on from there.
One in five is also searched as if it were :mod:`.large`; with ``--large`` every one.
With ``--expanded`` the specifications are those of :mod:`.random_expanded`.

With ``--text`` they are source texts that the front end may refuse, and some are proved: see
:mod:`.from_text`. ``--show`` prints the text of the first seed.
"""

from __future__ import annotations

import argparse
import gc
import json
import os
import signal
import sys
import time
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ProcessPoolExecutor
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from random import Random

from ballotproof.model_check.backends.interpret import Interpreter
from ballotproof.model_check.explore.search import Limits
from ballotproof.model_check.frontend.read import read
from ballotproof.model_check.ir import nodes as n
from ballotproof.model_check.native.machine.runtime import InterpretedProgram
from ballotproof.spec.lang.errors import Unsupported

from . import from_text, large, random_expanded
from .formulas import by_formulas
from .random_specs import from_seed
from .settings import quickly
from .step_engine import compare_steps
from .test_native import CHECKED, agree
from .two_engines import Explored, loaded
from .two_engines import compare as compare_with_python

__all__ = ["Compared", "compare", "main"]

EVERY = 100
"""The count is printed after so many."""
BY_MACHINE = 47
"""Every so many-th program is run by the machine."""
BY_FORMULAS = 13
"""Every so many-th specification is asked about by formulas."""
AS_IF_LARGE = 0.2
FOR_A_PROCESS = 1_000
LONGEST_S = 60
"""Processor time after which one specification is given up, and counted as that."""


@dataclass
class Compared:
    """What came up where the engines agree."""

    spec: n.Spec
    explored: Explored | None = None
    lengths: list[int] | str | None = None


def compare(
    seed: int,
    *,
    states: int = 100,
    python: int = 0,
    formulas: bool = False,
    expanded: bool = False,
    as_if_large: bool = False,
) -> Compared:
    """Compare the engines on one specification.

    Those with an even seed are searched without their claims, of which most soon break. Plain
    Python takes part in the first ``python`` states.

    **Errors** AssertionError, with the seed, where the engines differ or one of them fails;
    Unsupported where the native engine refuses.
    """
    code = CHECKED if seed % BY_MACHINE == 0 else InterpretedProgram
    drawn = random_expanded.from_seed(seed) if expanded else from_seed(seed)
    with loaded(drawn.text) as (model,), quickly(seed):
        try:
            spec = read(model.protocol, model)
            system = Interpreter(spec, model)
            made = Compared(spec)
            if python:
                made.explored = compare_with_python(
                    model, lambda *_: system, spec=spec, states=python, steps=10 * python
                )
                with suppress(Unsupported):  # such code stays in Python
                    compare_steps(spec, system, python, is_native=seed % BY_MACHINE == 0)
            if formulas:
                made.lengths = by_formulas(spec, model, system, also_native=seed % 11 == 0)
            agree(model, Limits(states=states), code, None if seed % 2 else (), system=system)
            if as_if_large:
                tiers = seed % BY_MACHINE == 1
                large.agree(system, seed, 4 * states, large.IMPROVING if tiers else code)
        except Unsupported as reason:
            raise Unsupported(f"seed {seed}: {reason}") from None
        except Exception as error:
            raise AssertionError(f"seed {seed}: {error!r}") from error
    return made


class _GivenUp(BaseException):
    """No engine is to take it for a mistake of the specification."""


@contextmanager
def _in_time(seed: int) -> Iterator[None]:
    def give_up(*_: object) -> None:
        raise _GivenUp(f"seed {seed}: given up after {LONGEST_S} s")

    if not hasattr(signal, "setitimer"):  # Windows
        yield
        return
    before = signal.signal(signal.SIGVTALRM, give_up)
    signal.setitimer(signal.ITIMER_VIRTUAL, LONGEST_S, 1)
    try:
        yield
    finally:
        signal.setitimer(signal.ITIMER_VIRTUAL, 0)
        signal.signal(signal.SIGVTALRM, before)


Outcome = tuple[list[str], str]
"""What is counted of one specification, and what there is to say."""


def _text_outcome(seed: int) -> Outcome:
    counted: list[str] = []
    try:
        with _in_time(seed):
            counted += from_text.outcomes(seed)  # keeps what came before an exception
    except _GivenUp as error:
        return [*counted, "given up"], str(error)
    except Exception as error:
        return [*counted, "differ"], f"seed {seed}: {type(error).__name__}: {error}"
    return counted, ""


def _outcome(seed: int, states: int, expanded: bool, share: float) -> Outcome:
    try:
        with _in_time(seed):
            compare(
                seed,
                states=states,
                python=20,
                formulas=seed % BY_FORMULAS == 0,
                expanded=expanded,
                as_if_large=Random(f"large {seed}").random() < share,
            )
    except (AssertionError, Unsupported, _GivenUp) as error:
        ends = {Unsupported: "refused", _GivenUp: "given up"}
        return [ends.get(type(error), "differ")], str(error)
    return ["agree"], ""


def _outcomes(one: Callable[[int], Outcome], seeds: range, jobs: int) -> Iterator[Outcome]:
    """In the order of the seeds. Processes are replaced now and then: they keep machine code."""
    if jobs == 1:
        yield from map(one, seeds)
        return
    for first in range(0, len(seeds), jobs * FOR_A_PROCESS):
        with ProcessPoolExecutor(jobs) as pool:
            yield from pool.map(one, seeds[first : first + jobs * FOR_A_PROCESS])


def _summary(ends: Counter[str], *, text: bool) -> str:
    said = f"{ends['done']:,} specifications, {ends['differ']} disagreements, "
    if not text:
        return f"{said}{ends['refused']} refused by the native engine, {ends['given up']} given up"
    return (
        f"{said}{ends['accepted']:,} accepted ({ends['stricter']} stricter about None than "
        f"Python), {ends['refused']:,} refused, {ends['invalid']:,} not importable, "
        f"{ends['attempted']:,} proofs attempted, {ends['proved']:,} proved, "
        f"{ends['beyond the prover']} refused by the prover, {ends['given up']} given up"
    )


def main(arguments: Sequence[str] | None = None) -> int:
    parser = argparse.ArgumentParser(prog="python -m tests.agree.soak", description=__doc__)
    parser.add_argument("--start", type=int, default=0, help="the first seed")
    parser.add_argument("--count", type=int, default=50_000)
    parser.add_argument("--states", type=int, default=100, help="where a search is cut off")
    parser.add_argument("--resume", type=Path, help="the file that says how far it is")
    parser.add_argument("--jobs", type=int, nargs="?", default=1, const=os.cpu_count())
    parser.add_argument("--expanded", action="store_true", help="with recursion, subsets, ...")
    parser.add_argument("--large", action="store_true", help="all by the ways of large searches")
    parser.add_argument("--text", action="store_true", help="from Python's grammar, with proofs")
    parser.add_argument("--show", action="store_true", help="print the first text of --text")
    start_s = time.monotonic()
    given = parser.parse_args(arguments)
    if given.show:
        print(from_text.text_of(given.start)[0])
        return 0
    ends = Counter(start=given.start)
    if given.resume is not None and given.resume.exists():
        noted = Counter(json.loads(given.resume.read_text(encoding="utf-8")))
        if noted["start"] == given.start and noted["done"] < given.count:
            ends = noted
    seeds = range(given.start + ends["done"], given.start + given.count)
    print(f"seeds from {seeds.start} to {seeds.stop - 1}", flush=True)
    command = parser.prog + " --expanded" * given.expanded + " --large" * given.large
    command += " --text" * given.text
    share = 1.0 if given.large else AS_IF_LARGE
    one = partial(_outcome, states=given.states, expanded=given.expanded, share=share)
    outcomes = _outcomes(_text_outcome if given.text else one, seeds, given.jobs)
    for seed, (counted, message) in zip(seeds, outcomes, strict=True):
        ends.update(counted)
        if message:
            print(f"{message}\n  {command} --start {seed} --count 1", flush=True)
        ends["done"] += 1
        if ends["done"] % (10 * EVERY if given.text else EVERY) == 0 or seed == seeds[-1]:
            taken = f"{time.monotonic() - start_s:,.0f} s in this run"
            print(f"{_summary(ends, text=given.text)} ({taken})", flush=True)
            if given.resume is not None:
                given.resume.write_text(json.dumps(ends), encoding="utf-8")
    return 1 if ends["differ"] or (ends["refused"] and not given.text) else 0


if __name__ == "__main__":
    gc.freeze()
    gc.set_threshold(50_000)
    sys.exit(main())
