"""Derive "a quorum has done this, or still may" from the steps that add a member to a count.

A lemma with a count in its premise breaks when a step adds one more member. It survives if the
count already includes each member that the step could add: one that satisfies the step's weakest
precondition, restricted to what it says about that member. For a vote in Paxos this gives
*choosable*: the acceptor has voted in the ballot, or has not passed it.

The precondition is taken from the circuit, not from the text, so it does not matter how the guard
is written. Samples propose a condition, and the SAT solver confirms that no step does without it.

Templates for it would fit only the protocols that they came from.

**Source** *choosable* is from L. Lamport, D. Malkhi, L. Zhou, "Vertical Paxos and Primary-Backup
Replication" (2009), section 3. The derivation is ours.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from functools import cache
from itertools import permutations
from typing import NamedTuple

from . import terms as t
from .consecution import ConsecutionChecker
from .predicates import Predicate, Role
from .quorum_test import QuorumTest
from .simulation import RandomWalkBatch
from .terms import MEMBER, Term
from .whole_values import VariableSort, compare_values

__all__ = ["derive_possibilities"]

MAX_ARITY = 3
MAX_CONDITIONS = 2
"""A guard seldom says more about one member: that it has not moved on, and has not yet voted."""

NEXT = 64
"""The distance between the positions of a state and its successor in a column."""

_Ground = tuple[int, ...]


class _Condition(NamedTuple):
    """Says that a predicate has a value. Its arguments are, by position, the member and the
    arguments of a quorum test."""

    predicate: Predicate
    places: tuple[int, ...]
    value: bool

    def to_term(self) -> Term:
        arguments = [t.argument(i - 1) if i else MEMBER for i in self.places]
        formula = self.predicate.formula.apply(arguments)
        return formula if self.value else t.negate(formula)

    def select(self, ground: _Ground) -> _Ground:
        return tuple([ground[i] for i in self.places])


def derive_possibilities(
    checker: ConsecutionChecker, walks: RandomWalkBatch, known: Sequence[Predicate]
) -> Iterator[Predicate]:
    """Yield the premises for the quorum tests of a vocabulary, with conditions from ``known``."""
    vocabulary = checker.instance.vocabulary
    tests = {_fact_about_member(x): x for x in vocabulary.quorum_tests}
    plain = [p for p in known if not p.is_constant and (p.clauses or p.role is Role.CONDITION)]
    later = [x for p in plain for x in _at_later_ballot(p, vocabulary.protocol.node_sorts)]
    typed = vocabulary.translate([*tests, *later] if tests else [])
    steps = _Steps(checker, walks, [*plain, *(typed[p] for p in later if p in typed)])
    for done, test in ((typed[p], x) for p, x in tests.items() if p in typed):
        if not checker.instance.is_always_defined(done):
            continue
        sets = vocabulary.protocol.sets_of_liars(test.nodes)
        lies = [t.compare(MEMBER, "in", t.field(x)) for x in sets[:1]]
        for guard in steps.guards_of(done):
            yield _as_premise(test, test.sorts, test.condition, guard, *lies)
        for guard, sort in steps.guards_that_keep_a_bound(done):
            yield _as_premise(test, (*test.sorts, sort), test.condition, guard, *lies)
            if not test.frame.labels("argument"):  # carried back through a step that resets it
                alone = guard.apply([t.argument(0)] * len(done.sorts))
                yield _as_premise(test._replace(word="member"), (sort,), alone, *lies)


def _fact_about_member(test: QuorumTest) -> Predicate:
    shifted = test.condition.apply([t.argument(i + 1) for i in range(len(test.sorts))])
    return Predicate((test.nodes, *test.sorts), shifted.substitute({MEMBER: t.argument(0)}), "")


def _as_premise(test: QuorumTest, sorts: tuple[VariableSort, ...], *cases: Term) -> Predicate:
    made = test._replace(sorts=sorts, condition=t.disjunction(*cases)).to_predicate(test.stage)
    return replace(made, word=f"{made.word}_possible", role=Role.PREMISE)


def _at_later_ballot(p: Predicate, nodes: Sequence[VariableSort]) -> Iterator[Predicate]:
    """Yield "this node has done so in a higher ballot", which a relational protocol tests in place
    of a stored ballot."""
    if len(p.sorts) != 2 or p.sorts[0] not in nodes or p.sorts[1] in nodes or not p.clauses:
        return
    sort, limit = p.sorts[1], t.argument(1)
    if p.loops and 1 in p.bound:
        clauses = [
            t.test(compare_values(x.parts[0], ">", limit, sort)) if x.parts[1:] == (limit,) else x
            for x in p.clauses
        ]
        yield Predicate(p.sorts, t.exists(clauses), p.word, 6)
    elif not p.bound:
        x = t.variable("l_")
        later = t.loop(x, t.name(sort)), t.test(t.compare(x, ">", limit))
        yield Predicate(p.sorts, t.fold("any", p.formula.apply([t.argument(0), x]), *later), "", 6)


class _Steps:
    """The sampled steps of one instance, as columns with a bit for the state before each."""

    def __init__(
        self, checker: ConsecutionChecker, walks: RandomWalkBatch, candidates: Sequence[Predicate]
    ) -> None:
        self._checker, self._instance = checker, checker.instance
        self._candidates = [p for p in candidates if len(p.sorts) <= MAX_ARITY + 1]
        self._by_action = walks.states_by_next_action()
        self._all = sum(self._by_action.values())
        self._columns = cache(walks.columns_of)

    def _holds(self, condition: _Condition, ground: _Ground) -> int:
        column = self._columns(condition.predicate)[condition.select(ground)]
        return column if condition.value else ~column

    def _additions(self, done: Predicate, among: int) -> dict[_Ground, int]:
        """Return the steps that make each ground atom true."""
        rising = {g: x >> NEXT & ~x & among for g, x in self._columns(done).items()}
        return {g: x for g, x in rising.items() if x}

    def _conditions(self, sorts: Sequence[VariableSort]) -> Iterator[_Condition]:
        for p in self._candidates:
            for places in permutations(range(len(sorts)), len(p.sorts)):
                if all(sorts[i] == x for i, x in zip(places, p.sorts, strict=True)):
                    yield from (_Condition(p, places, value) for value in (False, True))

    def _is_needed(self, condition: _Condition, steps: Mapping[_Ground, int]) -> bool:
        return not any(x & ~self._holds(condition, g) for g, x in steps.items())

    def guards_of(self, done: Predicate) -> list[Term]:
        """Return what every step that adds a member requires of it. A condition that cannot return
        once it is false is preferred, since then no other step adds to the count either."""
        added, columns = self._additions(done, self._all), self._columns(done)
        found = [x for x in self._conditions(done.sorts) if 0 in x.places and added]
        found = [x for x in found if self._is_needed(x, added)]

        def excluded(x: _Condition) -> list[int]:
            return [~(column | self._holds(x, g)) & self._all for g, column in columns.items()]

        def can_return(x: _Condition) -> bool:
            return any((y := self._holds(x, g)) >> NEXT & ~y & self._all for g in columns)

        found = [x for x in found if any(excluded(x))]
        lasting = [x for x in found if not can_return(x)]
        found = lasting or [x for x in found if x.predicate.cost == 3 and not x.predicate.clauses]
        found.sort(key=lambda x: (-sum(map(int.bit_count, excluded(x))), x.predicate.cost))
        chosen: list[Term] = []
        covered = [0] * len(columns)
        for x in found:
            more = [old | new for old, new in zip(covered, excluded(x), strict=True)]
            if more != covered and len(chosen) < MAX_CONDITIONS and self._is_confirmed(done, x):
                chosen.append(x.to_term())
                covered = more
        return [*chosen, t.conjunction(*chosen)] if len(chosen) > 1 else chosen

    def guards_that_keep_a_bound(self, done: Predicate) -> Iterator[tuple[Term, VariableSort]]:
        """Yield what a step requires of the member if it is to leave some value below a bound, as
        when a client collects the highest timestamp. The bound is a further argument."""
        bounds = [p.sorts[-1] for p in self._candidates if p.is_comparison]
        last, seen = len(done.sorts), set[_Condition]()
        for sort in dict.fromkeys(bounds if last <= MAX_ARITY else ()):
            own = [
                x
                for x in self._conditions((*done.sorts, sort))
                if x.predicate.is_comparison and x.places[-1] == last
            ]
            values = range(self._instance.sort_size(sort))
            for action, among in self._by_action.items():
                added = {
                    (*g, k): x for g, x in self._additions(done, among).items() for k in values
                }
                guards = [x for x in own if x.places == (0, last) and not self._is_needed(x, added)]
                for kept in (x for x in own if 0 not in x.places):
                    steps = {g: x & self._holds(kept, g) >> NEXT for g, x in added.items()}
                    if not any(x & self._holds(kept, g) & ~steps[g] for g, x in added.items()):
                        continue  # these steps never cross the bound
                    needed = [x for x in guards if self._is_needed(x, steps)]
                    needed.sort(
                        key=lambda x: sum(
                            (self._holds(x, g) & self._all).bit_count() for g in added
                        )
                    )
                    for x in needed[:1]:
                        if x not in seen and self._is_confirmed(done, x, kept, action):
                            seen.add(x)
                            yield x.to_term(), sort

    def _is_confirmed(
        self,
        done: Predicate,
        guard: _Condition,
        kept: _Condition | None = None,
        action: str | None = None,
    ) -> bool:
        """Return whether the guard is needed in every state, and not only in the samples."""
        instance, circuit = self._instance, self._instance.circuit

        def encode(x: _Condition, ground: _Ground) -> int:
            return instance.ground_atoms(x.predicate)[x.select(ground)] ^ (not x.value)

        pairs = []
        for g, atom in instance.ground_atoms(done).items():
            for k in range(instance.sort_size(kept.predicate.sorts[-1]) if kept else 1):
                before = circuit.and_(atom ^ 1, encode(guard, (*g, k)) ^ 1)
                pairs.append((before, circuit.and_(atom, encode(kept, (*g, k))) if kept else atom))
        return not self._checker.has_step_between(pairs, action)
