"""What the command line does with a .tla file."""

from __future__ import annotations

import json
import sys
import threading
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import TypeVar

from ...spec.lang.classes import dataclass
from ..answers.paint import PLAIN, Paint
from ..answers.progress import Progress, duration
from ..answers.summary import checked, coverage_table, figures, how
from ..answers.verdict import (
    AssumptionFalse,
    ExitCode,
    Unknown,
    Verdict,
    code_of,
    headline,
    violations_of,
)
from ..answers.words import count
from ..explore.search import NO_LIMITS, Limits, Why
from .check import Answer, MistakeInState, check
from .engines import AUTO, Engine
from .errors import TlaError
from .evaluate.registers import AT_FIRST, REGISTERS
from .model import Model, claim_of, load, of_behaviours
from .report import itf
from .search import Found
from .walks import Walks

__all__ = ["Order", "check_file", "deeply", "examine", "text_of"]

T = TypeVar("T")
STACK_BYTES = 512 << 20
DEEPEST = 200_000
"""So deep may operators call themselves; the stack has room for it."""
NO_SYMMETRY = (
    "warning: --symmetry has no effect, as the configuration has no SYMMETRY; for a set S of model "
    "values, define `Perms == Permutations(S)` (EXTENDS TLC) and add `SYMMETRY Perms` to the .cfg"
)
MORE_MEMORY = (
    "try more --memory, smaller constants, a CONSTRAINT or SYMMETRY; "
    "the states of a TLA+ module do not go to disk"
)


@dataclass(frozen=True, slots=True, kw_only=True)
class Order:
    """What is asked for: a module, its configuration, and how to check it. ``symmetry`` says
    to trust SYMMETRY, or to ignore it."""

    module: Path
    configuration: Path | None = None
    constants: tuple[str, ...] = ()
    properties: tuple[str, ...] = ()
    limits: Limits = NO_LIMITS
    deadlock: bool | None = None
    symmetry: bool | None = None
    keep_going: bool = False
    quiet: bool = False
    walks: Walks | None = None
    engine: Engine = AUTO
    itf: Path | None = None
    replay: Path | None = None


def deeply(work: Callable[[], T]) -> T:
    """Do something that may call itself very deeply, in a thread with a large stack."""
    found: list[T] = []
    errors: list[BaseException] = []

    def run() -> None:
        try:
            found.append(work())
        except RecursionError:
            errors.append(
                TlaError(
                    "a definition needs itself without end",
                    "look for one that speaks of itself, and for a recursive action",
                )
            )
        except BaseException as error:
            errors.append(error)

    limit = sys.getrecursionlimit()
    size = threading.stack_size(STACK_BYTES)
    try:
        sys.setrecursionlimit(DEEPEST)
        thread = threading.Thread(target=run, daemon=True)
        thread.start()
        while thread.is_alive():
            thread.join(0.2)
    finally:
        sys.setrecursionlimit(limit)
        threading.stack_size(size)
    if errors:
        raise errors[0]
    return found[0]


def examine(order: Order) -> Answer:
    """Check a module. **Errors** SpecError, MistakeInState among them, and UsageError."""
    progress = Progress(sys.stderr, quiet=order.quiet)
    progress.phase(order.module.stem)
    model: Model | None = None

    def report(found: Found) -> None:
        progress.text(lambda: so_far(found))

    def work() -> Answer:
        REGISTERS.clear()
        REGISTERS.update(AT_FIRST)
        nonlocal model
        model = load(order.module, order.configuration, order.constants)
        if order.symmetry is False:
            model.symmetry.clear()
        elif order.symmetry and not model.symmetry:
            print(NO_SYMMETRY, file=sys.stderr)
        if order.properties:
            only(model, order.properties)
        return check(
            model,
            limits=order.limits,
            deadlock=order.deadlock,
            keep_going=order.keep_going,
            trusting=order.symmetry is True,
            walks=order.walks,
            engine=order.engine,
            report=report,
        )

    try:
        answer = deeply(work)
    finally:
        progress.clear()
    if order.itf is not None and answer.traces:
        trace = next(iter(answer.traces.values()))
        order.itf.write_text(json.dumps(itf(trace, order.module.name), indent=1), encoding="utf-8")
    if order.replay is not None and answer.traces and model is not None:
        from .replay import replaying  # noqa: PLC0415  # brings the layout of modules

        trace = next(iter(answer.traces.values()))
        module, configuration = replaying(trace, model, order.replay.stem)
        order.replay.write_text(module, encoding="utf-8")
        order.replay.with_suffix(".cfg").write_text(configuration, encoding="utf-8")
    return answer


def only(model: Model, names: Sequence[str]) -> None:
    """Check these claims alone, whether the configuration names them or not.

    **Errors** TlaError if the module does not define one.
    """
    known = {c.name: c for c in (*model.invariants, *model.properties)}
    wanted = [known.get(name) or claim_of(model, name) for name in names]
    properties = {c.name for c in model.properties}
    model.properties = [c for c in wanted if c.name in properties or of_behaviours(model, c)]
    model.invariants = [c for c in wanted if c not in model.properties]


def check_file(order: Order, paint: Paint = PLAIN) -> tuple[list[str], ExitCode]:
    """Check a module: text for a person, and the exit code. **Errors** SpecError, UsageError."""
    try:
        answer = examine(order)
    except MistakeInState as error:
        if error.trace is None:
            raise
        return [str(error), "", "in the state reached by", *error.trace.text(paint)], ExitCode.SPEC
    return text_of(answer, paint), code_of(answer.verdict)


def so_far(found: Found) -> str:
    rate = len(found.states) / found.seconds if found.seconds else 0
    return (
        f"{len(found.states):,} states, {found.transitions:,} transitions, {rate:,.0f} states/s, "
        f"depth {len(found.levels)}, {duration(found.seconds)}"
    )


def text_of(answer: Answer, paint: Paint = PLAIN) -> list[str]:
    """The counterexamples, then the verdict with what it rests on."""
    verdict = answer.verdict
    evidence = verdict.evidence
    lines = [paint("action", evidence.model), ""]
    for name, trace in answer.traces.items():
        lines += [*trace.text(paint), "", paint("bad", broken_text(verdict, name)), ""]
    said = headline(verdict)
    trusted = answer.doubt and not answer.unreduced
    if trusted and code_of(verdict) is ExitCode.HOLDS:
        said += ", if SYMMETRY is sound,"
    good = "good" if code_of(verdict) is ExitCode.HOLDS else "bad"
    lines.append(f"  {paint(good, said)} for {evidence.bounds}")
    if isinstance(verdict, AssumptionFalse):
        return [*lines, f"  {verdict.doc}"]
    if evidence.states:
        lines.append(f"  {figures(evidence)}")
    if evidence.cross_checked:
        states = count(evidence.cross_checked, "state")
        lines.append(f"  {states} cross-checked against the evaluator")
        if evidence.not_cross_checked:
            lines[-1] += f", which is too slow for {', '.join(evidence.not_cross_checked)}"
    if isinstance(verdict, Unknown) and verdict.why is Why.MEMORY:
        lines.append(f"  {MORE_MEMORY}")
    if answer.doubt:
        lines.append(f"  {answer.doubt} may tell the values of SYMMETRY apart")
    if answer.unreduced:
        again = f"{answer.unreduced:,} states were searched without it"
        lines.append(f"  so {again}; --symmetry takes it on trust")
    if answer.unused:
        lines.append(f"  in the configuration, and not in the module: {', '.join(answer.unused)}")
    lines += [f"  warning: {warning}" for warning in answer.warnings]
    if answer.slow and evidence.seconds > 1:
        lines.append(f"  searched in Python: native code cannot take {answer.slow}")
    if evidence.seed is not None:
        lines.append(f"  {evidence.search}, {how(evidence)}")
    lines += [f"  {text}" for text in checked(evidence)]
    if isinstance(verdict, Unknown) and evidence.unjudged:
        lines.append(f"  not judged: {', '.join(evidence.unjudged)}")
    return [*lines, "", *coverage_table(evidence)] if evidence.actions else lines


def broken_text(verdict: Verdict, name: str) -> str:
    for violation in violations_of(verdict):
        if violation.name == name:
            place = violation.counterexample.claim.place
            stated = "" if place is None else f", stated at {place}"
            return f"{name} is broken{stated}" if place else "nothing can happen any more"
    return name
