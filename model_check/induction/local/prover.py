"""Prove the contexts of a local proof, and drop the facts that are not inductive (Houdini).

Each round proves what is open from all facts that are left. A proof stands while the facts in its
unsat core do. So a goal that fails in the first round fails even if everything else is true, and is
the cause of what fails later.

**Source** C. Flanagan and K. R. M. Leino, "Houdini, an Annotation Assistant for ESC/Java" (2001).
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from contextlib import closing
from dataclasses import dataclass, field
from functools import partial
from typing import NamedTuple

from ....spec.lang.errors import Span, Unsupported
from ...backends.fol.terms import Term
from ...support.worker_pool import run_in_parallel
from ..solving.prover import ProverSettings
from .answers import AnswerStore
from .attempts import Attempts
from .obligations import ANY_STATE, DEFINED, Context, Lazy, Obligations, facts_in
from .solver import Core


class Failure(NamedTuple):
    """A goal that does not follow in a context. ``cause`` is the loss of a written fact from
    which it did."""

    context: Context
    goal: str
    cause: Failure | None = None

    def list_chain(self) -> list[Failure]:
        """Return the first cause, and each failure from there to this one."""
        return [*(self.cause.list_chain() if self.cause else ()), self]


@dataclass
class LocalResult:
    """``cores`` has the keys of the premises from which each goal follows, by its context and its
    name. The proof is complete unless it has a ``failure``."""

    alive: set[str]
    cores: dict[tuple[str, str], Core] = field(default_factory=dict)
    lost: dict[str, Failure] = field(default_factory=dict)
    failure: Failure | None = None

    def lose(self, failure: Failure, *, is_fatal: bool) -> None:
        if is_fatal:
            self.failure = self.failure or failure
        else:
            self.alive.discard(failure.goal)
            self.lost.setdefault(failure.goal, failure)

    def list_needed(self, required: Collection[str]) -> set[str]:
        """Return the facts on which the rules, and the ``required`` facts, depend."""
        uses: dict[str, set[str]] = {}
        for (_, goal), core in self.cores.items():
            if goal not in self.lost:
                uses.setdefault(goal, set()).update(facts_in(core))
        work = [x for x in uses if x not in self.alive or x in required]
        for goal in work:  # the list grows during iteration
            work += uses.get(goal, set()).difference(work)
        return self.alive.intersection(work)


class FinishedProof(NamedTuple):
    """What a certificate is made from. The ``required`` facts are those that the verdict names."""

    obligations: Obligations
    contexts: Sequence[Context]
    result: LocalResult
    required: Collection[str]


class LocalProver:
    """``guesses`` get less effort. They are tried first, with the facts that a run has
    ``refuted``. The ``required`` facts are properties, and must not be lost.
    Those that may be ``implied`` become facts only if they are not. The invariants ``of_clauses``
    are about the monitors of the contract. ``earlier`` has the cores of another attempt on the same
    code, in which each name had the same meaning. ``watch`` gets a context and a goal whenever the
    proof has advanced to them. The goal is empty while a worker has the context."""

    def __init__(
        self,
        obligations: Obligations,
        settings: ProverSettings,
        answers: AnswerStore,
        *,
        guesses: Collection[str],
        refuted: Collection[str] = (),
        of_clauses: Collection[str] = (),
        seed: int = 0,
        earlier: Mapping[tuple[str, str], Core] = {},
        watch: Callable[[Context, str], None] = lambda *_: None,
    ) -> None:
        self._earlier, self._refuted, self._watch = earlier, refuted, watch
        self._obligations, self._settings, self._answers = obligations, settings, answers
        self._guesses, self._of_clauses, self._seed = guesses, of_clauses, seed
        self.contexts = [*obligations.list_contexts()]
        if len({x.name for x in self.contexts}) < len(self.contexts):  # a name is a key
            raise Unsupported("one of its actions has the name of another part of the proof")

    def prove(
        self,
        facts: Collection[str],
        required: Collection[str],
        report: Callable[[str], None] = lambda _: None,
        is_hopeless: Callable[[], bool] = bool,
        lost: Mapping[str, Failure] = {},
    ) -> LocalResult:
        """The loss of a written fact ends the proof if it ``is_hopeless``. Those that are
        already ``lost`` are not tried. **Errors** TimeoutError."""
        result = LocalResult({*facts}.difference(lost), lost={**lost})
        implied = {p.name for p in self._obligations.subject.invariants if p.name in required}
        steps = {p.name for p in self._obligations.subject.steps}
        causes: dict[str, Failure | None] = {}  # why a property is no longer implied
        doubted = {*self._guesses, *self._refuted}
        while True:
            wanted = [
                (x, goals)
                for x in self.contexts
                if (
                    goals := _list_open(
                        x, result, implied if x.name == ANY_STATE else result.alive | steps
                    )
                )
            ]
            if not wanted:
                return result
            # Most guesses are false, and what is proved from one of those would be proved again.
            guessed = [(x, [y for y in goals if y in doubted]) for x, goals in wanted]
            wanted = [x for x in guessed if x[1]] or wanted
            alive = frozenset(result.alive)
            tasks = [partial(self._check, x, goals, alive) for x, goals in wanted]
            with closing(run_in_parallel(tasks, self._settings.jobs)) as answers:
                for context, goals in wanted:
                    report(f"{context.name}, after {len(result.cores):,} proof obligations")
                    self._watch(context, goals[0] if goals[0] in doubted else "")
                    for goal, core in next(answers).items():
                        if core is not None:
                            result.cores[context.name, goal] = core
                        elif context.name == ANY_STATE and goal in implied:
                            implied.remove(goal)
                            result.alive.add(goal)
                            causes[goal] = self._find_cause(result, context, goal)
                            result.cores.pop((context.name, goal), None)
                        else:
                            cause = self._find_cause(result, context, goal) or causes.get(goal)
                            is_fatal = goal in (*required, *context.rules) or (
                                goal not in (*self._guesses, *self._of_clauses) and is_hopeless()
                            )
                            result.lose(Failure(context, goal, cause), is_fatal=is_fatal)
                    if result.failure:
                        result.failure = self._blame_refuted(result, result.failure)
                        return result

    def list_proved_again(self, result: LocalResult) -> Iterator[tuple[str, str]]:
        """Yield each context and goal of a finished proof that this prover's seed proves too."""
        proved = [key for key in result.cores if key[1] not in result.lost]
        tasks = [
            partial(self._check, x, [goal for name, goal in proved if name == x.name], result.alive)
            for x in self.contexts
        ]
        for x, found in zip(
            self.contexts, run_in_parallel(tasks, self._settings.jobs), strict=True
        ):
            yield from ((x.name, goal) for goal, core in found.items() if core is not None)

    def find_error(self, context: Context, alive: Collection[str]) -> Span | None:
        """Return the place of the first error of a step that the facts do not rule out."""
        attempts = self._start_attempts(context, {})
        for condition, source in context.case.defined if context.case else ():
            if self._prove_goal(attempts, DEFINED, condition, alive) is None:
                return source.span
        return None

    def _find_cause(self, result: LocalResult, context: Context, goal: str) -> Failure | None:
        used = facts_in(result.cores.get((context.name, goal), ()))
        lost = (result.lost[x] for x in used if x in result.lost and x not in self._guesses)
        return next(lost, None)

    def _blame_refuted(self, result: LocalResult, failure: Failure) -> Failure:
        """Begin a chain with a refuted fact from which its first goal would have followed."""
        context, goal, cause = failure
        if cause is not None:
            return Failure(context, goal, self._blame_refuted(result, cause))
        refuted = [x for x in self._refuted if x in result.lost]
        if goal in self._refuted or not refuted:
            return failure
        # The later losses follow from this one.
        alive = result.alive.union(x for x in result.lost if x not in self._guesses)
        used = facts_in(self._check(context, [goal], alive).get(goal) or ())
        return Failure(context, goal, next((result.lost[x] for x in refuted if x in used), None))

    def _check(
        self, context: Context, goals: Collection[str], alive: Collection[str]
    ) -> dict[str, Core | None]:
        """Return the core of each goal, or None. A rule that fails is the last. A property that has
        the name of a rule is proved with it, and they share a core."""
        found: dict[str, Core | None] = {}
        with self._answers.open(context.name) as answers:
            attempts = self._start_attempts(context, answers)
            for name, formula in self._list_in_order(context, attempts):
                if name in goals:
                    core = self._earlier.get((context.name, name))
                    if core is None or not all(x in alive for x in facts_in(core)):
                        if None not in found.values():
                            self._watch(context, name)
                        core = self._prove_goal(attempts, name, formula(), alive)
                    found[name] = None if core is None else (*(found.get(name) or ()), *core)
                    if core is None and name in context.rules:
                        break
        return found

    def _start_attempts(self, context: Context, answers: dict[str, Core | None]) -> Attempts:
        return Attempts(self._obligations, context, self._settings, answers, self._seed)

    def _list_in_order(self, context: Context, attempts: Attempts) -> Iterator[tuple[str, Lazy]]:
        """Yield the rules and then the goals. Each may use the rules before it."""
        for name, formula in context.rules.items():
            yield name, formula
            if self._obligations.subject.theorem.is_given(name):
                attempts.assume([formula()])
        attempts.assume(context.granted())
        yield from context.goals.items()

    def _prove_goal(
        self, attempts: Attempts, name: str, goal: Term, alive: Collection[str]
    ) -> Core | None:
        if name not in self._of_clauses:  # nothing else needs them, and they have many instances
            alive = {*alive}.difference(self._of_clauses)
        is_guess = name in self._guesses and self._obligations.subjects[name] != "cluster"
        # Code that inherits no facts has only guesses for the hard ones.
        is_guess &= self._obligations.subject.description.facts is None
        return attempts.prove(name, goal, alive, is_guess=is_guess)


def _list_open(context: Context, result: LocalResult, wanted: Collection[str]) -> list[str]:
    goals = (*context.rules, *(x for x in context.goals if x in wanted))
    cores = {x: result.cores.get((context.name, x)) for x in goals}
    return [x for x, core in cores.items() if core is None or not result.alive >= {*facts_in(core)}]
