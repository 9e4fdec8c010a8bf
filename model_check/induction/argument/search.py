"""Decide one query of a written argument. One strategy serves them all:

1. Try the whole goal briefly, and otherwise split it (:mod:`.goals`).
2. Try each subgoal by E-matching, from the lemmas that are cited or that proved its neighbours.
3. Try it from all lemmas, with instances that are chosen by models (:mod:`.instantiation`).
4. Solve it in a small world. That refutes it, or shows which lemmas it needs; try those.
5. Repeat with a larger world and higher limits, for each path through the handler.

E-matching is limited in depth, so no choice of triggers can loop. An attempt only drops or weakens
hypotheses, or adds their instances, and only Z3's "unsat" for every size counts as a proof.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import cache, cached_property
from itertools import groupby, islice
from typing import NamedTuple

from ...backends.fol import terms as t
from ...backends.fol.hoisting import hoist_closed_quantifiers
from ...backends.fol.signature import EncodingOptions
from ...backends.fol.smtlib import sorts_in
from ...backends.fol.solver import SolverAnswer, solve_to_depth
from ...backends.fol.terms import Term
from ..obligations.induction_rule import InductionStep
from ..solving.prover import RESOURCES, Problem, ProverSettings
from ..solving.queries import Query, QueryEncoder
from ..solving.strategies import BY_DEPTH
from .goals import Instance, Subgoal, join_subgoals, split_goal
from .instantiation import GroundInstance, InstanceSearch, hide_quantifiers
from .orders import embed_orders
from .partial_model import PartialModel
from .small_world import LEMMA, Bounds, SmallWorld

__all__ = [
    "ALL_TERMS",
    "BARE",
    "MODELS",
    "THOUSAND",
    "WITNESSES",
    "Attempt",
    "Failure",
    "ProofSearch",
    "ProvedSubgoal",
]

BARE = replace(BY_DEPTH, laws=False)
"""Without the axioms of quorums, by which any two give the solver another node."""
ALL_TERMS = replace(BY_DEPTH, integers="all")
WITNESSES = replace(BY_DEPTH, integers="witnesses")
LOCAL = replace(BARE, integers="local")
"""Lemmas about all nodes otherwise lead from a node to its ballot, to its owner, and so on."""
MODELS = replace(BY_DEPTH, by_reads=False, by_positions=False)
"""Without our triggers, for instances that are chosen by models."""

THOUSAND = 1_000
SINGLE, TINY, SMALL = Bounds(0, 1, 2), Bounds(0, 2, 2), Bounds(0, 3, 3)
REAL_WORLDS = {
    SINGLE: (Bounds(1, 1, 2),),
    TINY: (Bounds(2, 2, 2), Bounds(1, 2, 2), Bounds(3, 2, 4)),
    SMALL: (Bounds(1, 3, 4), Bounds(3, 3, 4), Bounds(4, 2, 4)),
}
"""Where a counterexample with real quorums is looked for. It takes four nodes to have a liar."""
BATCH, RECENT = 8, 4
"""How many subgoals are tried together, and how many lend their lemmas to the next one."""
MOST_PATH_SPLITS = 5
"""A subgoal is split into at most two to the power of this many paths."""

Hypotheses = Mapping[str, Term]


class Attempt(NamedTuple):
    """One call of Z3. ``effort`` is in thousands of its resource units, about milliseconds."""

    hypotheses: Hypotheses
    style: EncodingOptions
    effort: int
    depth: int
    deepest: int = 0
    """If Z3 soon runs out of instances, it is called again with a greater depth, up to this."""


class ProvedSubgoal(NamedTuple):
    """The ``problem`` that Z3 has refuted for a subgoal, and the lemmas in its unsat core."""

    subgoal: Subgoal
    attempt: Attempt
    used: tuple[str, ...]
    problem: Problem
    instances: Sequence[tuple[GroundInstance, bool]] | None = None
    """If they were chosen by models: each instance, and whether it is in the unsat core."""


class Failure(NamedTuple):
    """A subgoal that is not proved: a ``world`` refutes it, or it is undecided. ``needed`` are the
    lemmas from which it follows in the largest world that was solved."""

    subgoal: Subgoal
    world: SmallWorld | None = None
    needed: tuple[str, ...] | None = None


class ProofSearch:
    """The search for one query. ``own`` names the lemma that a step is to preserve. The lemmas
    in ``cited`` probably help, and those in ``hints`` may.
    ``later`` encodes, on demand, each that may be assumed after the step.

    After :meth:`run`, ``proved`` has the subgoals, and ``work`` is what Z3 has spent.
    """

    def __init__(
        self,
        encoders: Callable[[EncodingOptions], QueryEncoder],
        query: Query,
        settings: ProverSettings,
        *,
        own: str,
        cited: Iterable[str],
        hints: Iterable[str] = (),
        later: Mapping[str, Callable[[], Term]] = {},
        induction: InductionStep | None = None,
        model: PartialModel | None = None,
        seed: int = 0,
    ) -> None:
        if induction is not None:  # its hypothesis then plays the part of the lemma before a step
            lower = induction.hypothesis
            facts = tuple(x for x in query.facts if x is not lower)
            query = replace(query, hypotheses={**query.hypotheses, own: lower}, facts=facts)
        self._induction, self._doubts_worlds = induction, settings.resources > RESOURCES
        self._left: list[Failure] | None = None
        self._encoders, self.query, self._settings, self._seed = encoders, query, settings, seed
        self._own, self._later, self._model = own, later, model or PartialModel()
        self._cited = {own, *cited}
        self._hints = {*self._cited, *hints}
        self._signature = encoders(BY_DEPTH).signature
        self._failed: dict[tuple[object, ...], tuple[int, int]] = {}
        self.proved: list[ProvedSubgoal] = []
        self.work = 0

    @property
    def used(self) -> list[str]:
        """The lemmas that the subgoals are proved from."""
        names = {name for x in self.proved for name in x.used}
        return sorted(names if self._induction is None else names - {self._own})

    def run(self, *, is_brief: bool = False, is_guess: bool = False) -> Failure | None:
        """Prove the query, or return what fails. A run that ``is_brief`` leaves the hard subgoals
        for the next call. If the query ``is_guess``, no counterexample is looked for.

        A counterexample may be spurious. With raised limits, it stands only if all attempts fail.
        """
        if self._left is None:
            self._left = self._list_failures(is_guess=is_guess)
        refuted = next((x for x in self._left if x.world is not None), None)
        if is_brief or is_guess or (refuted and not self._doubts_worlds):
            return refuted or next(iter(self._left), None)
        failure = next(filter(None, map(self._decide, self._left)), None)
        return failure and (refuted or failure)

    def _list_failures(self, *, is_guess: bool) -> list[Failure]:
        """Prove the easy subgoals, and look for a small counterexample to each other one."""
        left: list[Failure] = []
        if self._try(Subgoal(self.query.goal), self._list_first_attempts()):
            return left
        for subgoal in self._list_subgoals():
            if self._try_briefly(subgoal):
                continue
            if is_guess:
                return [Failure(subgoal)]
            failure = self._look_for_counterexample(TINY, subgoal)
            if failure.world is None and not left and self._try_with(subgoal, failure.needed, 400):
                continue
            if failure.world is None:  # code such as "any other node" may fail only on one
                single = self._look_for_counterexample(SINGLE, subgoal)
                failure = failure if single.world is None else single
            if failure.world is not None and not self._doubts_worlds:
                return [failure]
            left.append(failure)  # a counterexample to another subgoal would say more
        return left

    def _try_briefly(self, subgoal: Subgoal) -> bool:
        if self._try(subgoal, self._list_likely_attempts(subgoal)):
            return True
        return self.try_instances(subgoal, [*self.query.hypotheses, *self._later], 1_000)

    def _try_with(self, subgoal: Subgoal, needed: Iterable[str] | None, effort: int) -> bool:
        """Try the lemmas that a small world has needed, or without those all that may help."""
        names = {self._own, *(self._hints if needed is None else needed)}
        return self.try_instances(subgoal, names, 4 * effort) or self._try(
            subgoal, self._list_attempts(subgoal, names, effort)
        )

    def _list_subgoals(self) -> Iterator[Subgoal]:
        """Split the goal. Most subgoals take less time than a call of Z3, so neighbours are first
        tried together; yield the others."""
        every = split_goal(self.query.goal, self._signature)
        for _, group in groupby(every, lambda x: x.opened[:1]):
            while batch := [*islice(group, BATCH)]:
                joined = join_subgoals(batch)
                attempt = Attempt(self._select(self._likely, joined), BARE, 100, 8)
                if len(batch) <= 2 or not self._try(joined, [attempt]):
                    yield from batch

    def _decide(self, failure: Failure) -> Failure | None:
        subgoal, _, needed = failure
        self._hints.update(needed or ())
        is_tried = self._left is not None and failure is self._left[0]
        if not is_tried and self._try_with(subgoal, needed, 400):
            return None
        if self.try_instances(subgoal, self.query.hypotheses, 4_000):
            return None
        small = self._look_for_counterexample(SMALL, subgoal)
        if small.world is not None and not self._doubts_worlds:
            return small
        needed = small.needed or needed
        for path in self._list_hard_paths(subgoal):
            if not (
                (path.path and self._try_briefly(path))
                or self._try_with(path, self._find_needed_lemmas(path) or needed, 1_200)
                or self._try(path, self._list_last_attempts())
            ):
                return small if small.world is not None else Failure(path, None, needed)
        return None

    def _find_needed_lemmas(self, path: Subgoal) -> tuple[str, ...] | None:
        return self._solve_small_world(TINY, path).needed if path.path else None

    def _list_hard_paths(self, subgoal: Subgoal) -> Iterator[Subgoal]:
        """Split a subgoal by paths, prove the easy ones, and yield the others."""
        cases = subgoal.split_path() if len(subgoal.path) < MOST_PATH_SPLITS else []
        if not cases:
            yield subgoal
        for case in cases:
            if not self._try(case, self._list_likely_attempts(case)):
                yield from self._list_hard_paths(case)

    def _look_for_counterexample(self, bounds: Bounds, subgoal: Subgoal) -> Failure:
        """Solve a subgoal with the prover's own quorums. Those may be single nodes, so few messages
        show which lemmas it needs. Only a world with real quorums counts as a counterexample."""
        found = self._solve_small_world(bounds, subgoal)
        if found.world is None or not self._encoders(MODELS).thresholds.sizes:
            return found
        real = (self._solve_small_world(x, subgoal) for x in REAL_WORLDS[bounds])
        return next((x for x in real if x.world is not None), Failure(subgoal))

    # ------------------------------------------------------------------------------- attempts
    def _list_first_attempts(self) -> Iterator[Attempt]:
        yield Attempt(self._select([self._own]), BARE, 60, 6)
        yield Attempt(self._light, LOCAL, 100, 3)

    def _list_likely_attempts(self, subgoal: Subgoal) -> Iterator[Attempt]:
        yield Attempt(self._select(self._likely), LOCAL, 250, 7)
        yield Attempt(self._select(self._likely, subgoal), BARE, 250, 8)
        for last in (x for x in self.proved[-1:] if x.instances is None):
            is_whole = last.attempt.hypotheses.get(self._own) is self._light.get(self._own)
            same = self._select(last.used, None if is_whole else subgoal)
            yield last.attempt._replace(hypotheses=same, effort=250)

    def _list_attempts(self, subgoal: Subgoal, names: set[str], effort: int) -> Iterator[Attempt]:
        more = {*names, *self._cited} - self._later.keys()
        yield Attempt(self._light, LOCAL, effort + 100, 4, 8)
        yield Attempt(self._select(more, subgoal), replace(LOCAL, laws=True), effort, 8, 12)
        yield Attempt(self._select(names), BY_DEPTH, effort, 8, 14)
        yield Attempt(self._select(more, subgoal), WITNESSES, effort // 2, 6, 12)
        yield Attempt(self._select(names, subgoal), ALL_TERMS, effort, 5, 10)
        yield Attempt(self._select(names), BARE, effort, 7)

    def _list_last_attempts(self) -> Iterator[Attempt]:
        yield Attempt({**self._light, **self._select(self._hints)}, LOCAL, 1_000, 5, 9)
        yield Attempt(self.query.hypotheses, LOCAL, 1_500, 5, 9)
        yield Attempt(self._light, BARE, 1_000, 5, 9)
        yield Attempt(self._select(self._cited), BY_DEPTH, 1_000, 8, 12)
        yield Attempt(self.query.hypotheses, BY_DEPTH, 1_000, 5, 12)

    @property
    def _likely(self) -> set[str]:
        """The lemmas that are cited or were just used. All that ever were would be too many."""
        recent = (name for x in self.proved[-RECENT:] for name in x.used)
        return {*(self._cited - self._later.keys()), *recent}

    def _select(self, names: Iterable[str], subgoal: Subgoal | None = None) -> Hypotheses:
        """Return the named hypotheses. With a subgoal, the lemma that is to be preserved is
        assumed only of that subgoal's message or node."""
        wanted = set(names)
        found = {x: f for x, f in self.query.hypotheses.items() if x in wanted}
        if subgoal is not None and self._own in found:
            found[self._own] = self.instantiate_own(subgoal)[0]
        return found | {x: encode() for x, encode in self._later.items() if x in wanted}

    def instantiate_own(self, subgoal: Subgoal) -> tuple[Term, list[Instance]]:
        """Weaken the hypothesis of the lemma itself to what a subgoal usually needs."""
        own = self.query.hypotheses[self._own]
        if self._induction is None:
            return subgoal.instantiate(own)
        return subgoal.instantiate_up_to(own, self._induction.below)

    @cached_property
    def _light(self) -> Hypotheses:
        """All lemmas, without what the others say of quorums, which few steps need."""
        quorums, every = frozenset(self._signature.subsets), self.query.hypotheses.items()
        return {x: f if x == self._own else _weaken(f, quorums, True) for x, f in every}

    # -------------------------------------------------------------------------------- solving
    def _resources(self, effort: int) -> int:
        return max(1, effort * THOUSAND * self._settings.resources // RESOURCES)

    @property
    def is_late(self) -> bool:
        deadline_s = self._settings.deadline_s
        return deadline_s is not None and time.monotonic() >= deadline_s

    def _try(self, subgoal: Subgoal, attempts: Iterable[Attempt]) -> bool:
        goal = subgoal.simplified().formula
        return any(self._attempt(subgoal, goal, x) for x in attempts if not self.is_late)

    def _attempt(self, subgoal: Subgoal, goal: Term, attempt: Attempt) -> bool:
        hypotheses, style, effort, depth, deepest = attempt
        encoder = self._encoders(style)
        query = replace(self.query, hypotheses=hypotheses, goal=goal)
        problem = hoist_closed_quantifiers(encoder.query_to_named_assertions(query))
        problem = embed_orders(problem, self._signature.laws)
        resources, work = self._resources(effort), 0
        for limit in range(depth, max(depth, deepest) + 1, 2):
            given, spent = self._failed.get(key := (*problem, limit), (0, 0))
            if given <= spent < resources:  # it was not tried, or has run out of resources
                reply = solve_to_depth(
                    self._signature, problem,
                    depth=limit, resources=resources, seed=self._seed,
                )  # fmt: skip
                self.work += (spent := reply.work)
                if reply.answer is SolverAnswer.UNSATISFIABLE:
                    exact = attempt._replace(depth=limit, deepest=0)
                    self.proved.append(ProvedSubgoal(subgoal, exact, reply.used, problem))
                    self._hints.update(reply.used)
                    return True
                self._failed[key] = resources, spent
            if spent == work or 2 * spent > resources:
                break
            work = spent
        return False

    def try_instances(self, subgoal: Subgoal, names: Iterable[str], effort: int) -> bool:
        """Choose instances of these lemmas by models, and have a new solver confirm them."""
        if self.is_late:
            return False
        attempt = Attempt(self._select(names), MODELS, effort, 2)
        query = replace(self.query, hypotheses=attempt.hypotheses, goal=subgoal.formula)
        problem = self._encoders(MODELS).query_to_named_assertions(query)
        unlikely = {f"{LEMMA}{x}" for x in attempt.hypotheses.keys() - self._likely}
        search = InstanceSearch(self._signature, self._model, problem, unlikely, self._seed)
        answer = search.run(self._resources(effort))
        self.work += search.work
        if answer is not SolverAnswer.UNSATISFIABLE:
            return False
        facts = [(f"{LEMMA}{i}", x.formula) for i, x in enumerate(search.instances)]
        ground = [(name, hide_quantifiers(f)) for name, f in (*search.problem, *facts)]
        reply = solve_to_depth(
            self._signature, embed_orders(ground, self._signature.laws),
            depth=attempt.depth, resources=self._resources(10 * effort), seed=0,
        )  # fmt: skip
        self.work += reply.work
        if reply.answer is SolverAnswer.UNSATISFIABLE:
            core = {int(x) for x in reply.used if x.isdigit()}
            used = tuple(x for x in reply.used if not x.isdigit())
            kept = [(x, i in core) for i, x in enumerate(search.instances)]
            problem += [(f"instance.{i}", facts[i][1]) for i in sorted(core)]
            self.proved.append(ProvedSubgoal(subgoal, attempt, used, problem, kept))
            self._hints.update(used)
        return reply.answer is SolverAnswer.UNSATISFIABLE

    def _solve_small_world(self, bounds: Bounds, subgoal: Subgoal) -> Failure:
        if self.is_late:
            return Failure(subgoal)
        encoder = self._encoders(MODELS)
        problem = encoder.query_to_named_assertions(
            replace(self.query, goal=subgoal.simplified().formula)
        )
        world, resources = (
            SmallWorld(encoder, problem, bounds),
            self._resources(750 * bounds.rows**2),
        )
        answer, work = world.solve(resources)
        self.work += work
        if answer is SolverAnswer.UNSATISFIABLE:
            return Failure(subgoal, None, (*world.find_needed_lemmas(resources // 30 + 1),))
        return Failure(subgoal, world if answer is SolverAnswer.SATISFIABLE else None)


@cache
def _weaken(f: Term, sorts: frozenset[str], polarity: bool | None) -> Term:
    """Return a consequence of a formula that drops its quantifiers over these sorts."""
    if polarity is None or sorts.isdisjoint(sorts_in(f)):
        return f
    if any(x.sort in sorts for x in f.binders):
        return t.TRUE if polarity else t.FALSE
    signs = iter([polarity] if f.binders else t.argument_polarities(f, polarity))
    return t.map_direct_subterms(f, lambda x: _weaken(x, sorts, next(signs, None))) if f.args else f
