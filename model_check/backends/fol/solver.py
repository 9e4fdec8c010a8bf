"""Run first-order queries on Z3, and on cvc5 as a second opinion if it is installed.

Both get the same SMT-LIB text. Their work is bounded by a deterministic resource limit and not by
time, so an answer is the same on every machine.
"""

from __future__ import annotations

import hashlib
import importlib
from collections.abc import Generator, Mapping, Sequence
from contextlib import contextmanager
from contextvars import ContextVar
from enum import Enum
from functools import cache, cached_property
from typing import Any, Protocol, cast

import z3  # type: ignore[import-untyped]  # ships no types; all of it that is used is below

from ....spec.lang.classes import dataclass
from ....spec.lang.errors import InternalError
from ..z3_limits import fit_resource_limit
from .signature import Signature, strip_name_prefixes
from .terms import Term

__all__ = [
    "SharedContext",
    "SolverAnswer",
    "SolverResult",
    "cvc5_version",
    "global_z3_options",
    "solve_to_depth",
    "solve_with_cvc5",
    "solve_with_z3",
    "storing_answers",
    "z3_version",
]

Problem = Sequence[tuple[str, Term]]
"""Named formulas; those called ``lemma.x`` are reported when they were needed."""


class SolverAnswer(Enum):
    """UNSATISFIABLE proves an obligation, SATISFIABLE refutes it, and UNKNOWN has a reason."""

    UNSATISFIABLE = "unsat"
    SATISFIABLE = "sat"
    UNKNOWN = "unknown"


@dataclass(frozen=True, slots=True)
class SolverResult:
    """A solver's result. ``used`` are the lemmas in the unsat core; ``work`` is in resource
    units."""

    answer: SolverAnswer
    reason: str = ""
    used: tuple[str, ...] = ()
    work: int = 0
    sizes: tuple[tuple[str, int], ...] = ()
    """The size of each sort of the specification in the model, if the answer is SATISFIABLE."""


# ------------------------------------------------------------------------------------------ Z3
def solve_with_z3(
    signature: Signature, problem: Problem, *, resources: int, seed: int = 0, models: bool = False
) -> SolverResult:
    """Run a query on Z3. Without ``models`` it uses only E-matching, and never answers sat."""
    text = signature.to_smtlib(problem)
    by_activity = models or signature.style.shallow
    tuning = {} if by_activity else BY_RELEVANCE
    if signature.style.by_positions and seed % 3 != 2:
        tuning = tuning | BY_SIMPLEX
    key = hashlib.sha256(text.encode()).digest(), seed, models, tuple(tuning)
    most, reply = _answered.get(key, (0, None))
    if reply is not None and (resources == most or _is_reusable_result(reply, most, resources)):
        return reply
    store, name = _store.get(), repr((key[0].hex(), seed, models, tuning))
    most, reply = (None if store is None else store.get(name)) or (0, None)
    if reply is None or not (resources == most or _is_reusable_result(reply, most, resources)):
        most, reply = resources, _run_z3(text, problem, resources, seed, models, tuning)
        if reply.reason not in ("", NO_INSTANCE) and reply.work < resources:  # it was interrupted
            return reply
        if store is not None:
            store.put(name, (most, reply))
    if len(_answered) >= MAX_CACHED_ANSWERS:
        _answered.clear()
    _answered[key] = most, reply
    return reply


class SharedContext:
    """One context of Z3 for many easy queries of one signature, since making a context takes longer
    than solving one of those. Their work then depends a little on the earlier ones."""

    def __init__(self) -> None:
        self.work = 0

    @cached_property
    def context(self) -> Any:
        return z3.Context()


def solve_to_depth(
    signature: Signature,
    problem: Problem,
    *,
    depth: int,
    resources: int,
    seed: int,
    shared: SharedContext | None = None,
) -> SolverResult:
    """Run a query on Z3 with chains of at most ``depth`` instances, which ends matching loops."""
    tuning = BY_RELEVANCE | BY_SIMPLEX
    with global_z3_options({"smt.qi.eager_threshold": depth, "smt.qi.lazy_threshold": depth}):
        return _run_z3(
            signature.to_smtlib(problem), problem, resources, seed, False, tuning, shared
        )


@contextmanager
def global_z3_options(options: Mapping[str, object]) -> Generator[None]:
    """Within the block, set options that Z3 takes only globally."""
    before = {name: z3.get_param(name) for name in options}
    try:
        for name, value in options.items():
            z3.set_param(name, value)
        yield
    finally:
        for name, value in before.items():
            z3.set_param(name, value)


class AnswerStore(Protocol):
    """Keeps answers between runs, each with its limit. A name identifies the text of a query and
    the solver's options."""

    def get(self, name: str) -> tuple[int, SolverResult] | None: ...

    def put(self, name: str, value: tuple[int, SolverResult]) -> None: ...


_store: ContextVar[AnswerStore | None] = ContextVar("answer_store", default=None)


@contextmanager
def storing_answers(store: AnswerStore | None) -> Generator[None]:
    """Within the block, look up each query for Z3 in ``store``, and add the new answers to it."""
    token = _store.set(store)
    try:
        yield
    finally:
        _store.reset(token)


BY_RELEVANCE = {"auto_config": False, "case_split": 5}
"""Cases are split by the structure of the relevant formulas, not by activity."""

BY_SIMPLEX = {"arith.solver": 2}
"""The older arithmetic solver, which is faster on indices. Every third seed gets the default."""

MAX_CACHED_ANSWERS = 10_000
NO_INSTANCE = "no contradiction found, and no further instance to try: a lemma may be missing"

_answered: dict[tuple[bytes, int, bool, tuple[str, ...]], tuple[int, SolverResult]] = {}
"""The last answer to each query text, with its limit. Different options often give the same
text."""


def _is_reusable_result(reply: SolverResult, most: int, resources: int) -> bool:
    """Return whether a cached reply is valid for another limit: the solver finished below both
    limits, or gave up at a higher one."""
    if reply.work < most:
        return reply.work < resources
    return reply.answer is SolverAnswer.UNKNOWN and 0 < resources < most


@cache
def disable_malloc_trimming() -> None:
    """Stop glibc from returning freed memory to the system after every query.

    Each query has its own Z3 context, so that its work does not depend on others. A context takes
    about 16 MB, which glibc unmaps and faults in again unless it has once seen a larger block freed
    (mallopt(3), M_MMAP_THRESHOLD).
    """
    bytes(30 << 20)


SHORT_QUERY = 50_000_000
"""With at most these resources, Ctrl-C waits for the end of a query. Z3's own handler would end it
sooner, but loses the signal if the query still finds its answer."""


def _run_z3(
    text: str,
    problem: Problem,
    resources: int,
    seed: int,
    models: bool,
    tuning: dict[str, int],
    shared: SharedContext | None = None,
) -> SolverResult:
    disable_malloc_trimming()
    context = z3.Context() if shared is None else shared.context
    solver = z3.SimpleSolver(ctx=context)
    solver.set(
        mbqi=models,
        random_seed=seed,
        rlimit=fit_resource_limit(resources),
        **tuning,
    )
    if resources <= SHORT_QUERY:
        solver.set(ctrl_c=False)
    names: dict[str, str] = {}
    parsed: Any = z3.parse_smt2_string(text, ctx=context)
    for (name, _), formula in zip(problem, parsed, strict=True):
        if name.startswith("lemma."):
            names[name] = name.removeprefix("lemma.")
            solver.assert_and_track(formula, name)
        else:
            z3.Z3_solver_assert(context.ref(), solver.solver, formula.as_ast())  # add() is slow
    answer = str(solver.check())
    work = _read_statistic(solver, "rlimit count")
    if shared is not None:  # the count is that of the context
        work, shared.work = max(0, work - shared.work), work
    if answer == "unsat":
        core = {x.decl().name() for x in cast("Any", solver.unsat_core())}
        used = tuple(short for name, short in names.items() if name in core)
        return SolverResult(SolverAnswer.UNSATISFIABLE, used=used, work=work)
    if answer == "sat" and models:
        model: Any = solver.model()
        sizes = ((strip_name_prefixes(x.name()), len(model.get_universe(x))) for x in model.sorts())
        return SolverResult(SolverAnswer.SATISFIABLE, work=work, sizes=tuple(sorted(sizes)))
    reason = str(solver.reason_unknown()) if answer == "unknown" else "incomplete quantifiers"
    if "keyboard" in reason:  # Z3 handles Ctrl-C itself
        raise KeyboardInterrupt
    return SolverResult(SolverAnswer.UNKNOWN, reason=_explain_unknown(reason), work=work)


def _explain_unknown(reason: str) -> str:
    """Translate Z3's reason for "unknown" into words for the user."""
    if "quantifiers" in reason:
        return NO_INSTANCE
    if "canceled" in reason or "resource" in reason:
        return "resource limit reached"
    return reason


def _read_statistic(solver: Any, name: str) -> int:
    statistics = solver.statistics()
    return int(statistics.get_key_value(name)) if name in statistics.keys() else 0  # noqa: SIM118  # Z3's own class


def z3_version() -> str:
    """Return the version of Z3 in use."""
    return str(z3.get_version_string())


# ---------------------------------------------------------------------------------------- cvc5
def cvc5_version() -> str | None:
    """Return the version of cvc5, or None if it is not installed."""
    try:
        return str(importlib.import_module("cvc5").__version__)
    except ImportError:
        return None


def solve_with_cvc5(
    signature: Signature,
    problem: Problem,
    *,
    resources: int,
    seed: int = 0,
    options: Sequence[tuple[str, str]] = (),
) -> SolverResult:
    """Run a query on cvc5, which must be installed."""
    cvc5 = importlib.import_module("cvc5")
    solver = cvc5.Solver(cvc5.TermManager())
    solver.setOption("rlimit-per", str(min(resources, 1 << 62)))
    solver.setOption("seed", str(seed))
    for name, value in options:
        solver.setOption(name, value)
    parser = cvc5.InputParser(solver)
    text = "(set-logic ALL)\n" + signature.to_smtlib(problem)
    parser.setStringInput(cvc5.InputLanguage.SMT_LIB_2_6, text, "condition")
    symbols = parser.getSymbolManager()
    while not (command := parser.nextCommand()).isNull():
        # It returns an error as text, and the query would lack that command.
        if (said := command.invoke(solver, symbols).strip()) not in ("", "success"):
            raise InternalError(f"cvc5 refuses a part of a query: {said}")
    result = solver.checkSat()
    if result.isUnsat():
        return SolverResult(SolverAnswer.UNSATISFIABLE)
    if result.isSat():
        return SolverResult(SolverAnswer.SATISFIABLE)
    reason = str(result.getUnknownExplanation()).rpartition(".")[2].lower().replace("out", " out")
    return SolverResult(SolverAnswer.UNKNOWN, reason=reason)
