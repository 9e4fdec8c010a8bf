"""Enumerate local lemmas, and discard those that a sampled state refutes.

A local lemma applies one predicate to the places of a *scope*: a node, a message or an output,
perhaps in some mode, and perhaps with an element of one of its collections.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from enum import Enum
from itertools import groupby
from random import Random
from typing import Any, Literal, NamedTuple, get_args, get_origin

from ....spec.lang.nodes.description import description_of
from ....spec.lang.stored_types import alternatives
from .history import History
from .places import Clause, Place, modes_of, parts_of, present
from .runs import Step

__all__ = ["Candidate", "Samples", "Scope", "Sieve", "Stage", "shifted"]

MOST_STATES, STATES_PER_ROW = 2500, 3
LEAST_MESSAGES = 100
"""A rare class of messages gets further states, to be seen about this often."""


@dataclass(frozen=True)
class Candidate:
    """A lemma of a ``family``, as the source of a method. It may be about a class of messages."""

    name: str
    family: str
    text: str
    message: type | None = None
    is_local: bool = False


class Stage(NamedTuple):
    """How the lemmas of a family are proved: from each set of families in turn, where a prime
    denotes the next state. One that ``is_derived`` follows from earlier ones in any state. Without
    one that ``is_fact``, the theorem does not apply."""

    uses: Sequence[str] = ()
    is_derived: bool = False
    is_fact: bool = False
    needs_laws: bool = False


@dataclass(frozen=True)
class Scope:
    """The clauses of a comprehension. ``origin`` is node, learner, message, link, timer or
    output."""

    origin: str
    clauses: tuple[Clause, ...]
    message: type | None = None

    def narrowed(self, *clauses: Clause | None) -> Scope:
        return replace(self, clauses=(*self.clauses, *filter(None, clauses)))

    def where(self, *tests: Place | None) -> Scope:
        return self.narrowed(*(x and Clause(f"if {x.text}", x.word) for x in tests))

    @property
    def has_loop(self) -> bool:
        return any(x.text.startswith("for ") for x in self.clauses[1:])

    @property
    def places(self) -> list[Place]:
        return [*{x.text: x for clause in self.clauses for x in clause.places}.values()]


def shifted(place: Place, offset: int) -> str:
    return f"{place.text} {'+' if offset > 0 else '-'} {abs(offset)}" if offset else place.text


class Samples:
    """States of the sampled runs with their history, and the candidates that they satisfy."""

    def __init__(self, history: History) -> None:
        self.history, self.subject = history, history.subject
        self.candidates: list[Candidate] = []
        self._added: dict[tuple[Scope, str], str] = {}
        self._doubted, self.has_doubts = set[str](), False
        self.states: list[tuple[Any, list[Any]]] = []
        self._scopes_of: dict[str, list[set[str]]] = {}
        runs, rng = self.subject.runs, Random(0)
        share = MOST_STATES / max(1, sum(len(x.steps) for x in runs))
        sent = Counter(type(m) for run in runs for x in run.steps for *_, m in x.sends)

        def is_kept(step: Step) -> bool:
            kinds = filter(None, (step.handler.message, *(type(m) for *_, m in step.sends)))
            return rng.random() < max([share, *(LEAST_MESSAGES / sent[x] for x in kinds)])

        for _, group in groupby(runs, lambda x: id(x.universe)):
            same = [*group]
            with same[0].universe:
                states = (x for run in same for x in history.replay(run))
                kept = [history.copy_of(x) for step, x in states if is_kept(step)]
            self.states.append((same[0].universe, sorted(kept, key=lambda _: rng.random())))

    def satisfy(self, fact: str) -> bool:
        """Return whether some hundred states of each size satisfy an invariant of the history."""
        for universe, states in self.states:
            with universe:
                if not all(getattr(x, fact)() for x in states[:400]):
                    return False
        return True

    def message_scopes(self, whole: Any = None) -> Iterator[Scope]:
        """With roles, yield a scope for each way that a class of messages has been seen to take."""
        steps = (x for run in self.subject.runs for x in run.steps)
        seen = dict.fromkeys((*map(type, x),) for step in steps for x in step.sends)
        for kind in self.subject.messages:
            every = Clause("for a, b, m in self.sent", ""), _instance_of("m", kind, whole)
            tests = []
            for a, b in dict.fromkeys(
                (a, b) for a, b, its in seen if isinstance(kind, type) and issubclass(its, kind)
            ):
                ends = Place("a", a, "sender"), Place("b", b, "recipient")
                scope = Scope("message", (every[0]._replace(places=ends), every[1]), kind)
                if self.subject.roles[1:]:
                    tests.append(f"isinstance(a, {a.__name__}) and isinstance(b, {b.__name__})")
                    scope = scope.narrowed(Clause(f"if {tests[-1]}", ""))
                yield scope
            if isinstance(kind, type) and all(its is not kind for *_, its in seen):
                others = sorted({x.__name__ for *_, x in seen if issubclass(x, kind)})
                claim = f"isinstance(m, {' | '.join(others)})" if others else "False"
                self.add(Scope("message", every, kind), "mode", "never_sent", claim)
            if tests:
                self.add(Scope("message", every, kind), "mode", "route", " or ".join(tests))

    def output_scopes(self, whole: Any = None) -> Iterator[Scope]:
        output = description_of(self.subject.cluster).types.output
        every = Clause("for s, o in self.outputs", "output")
        for kind in alternatives(output) if output else ():
            yield Scope("output", (every, _instance_of("o", kind, whole)))

    def add_timer_candidates(self) -> None:
        """A handler may rely on a timer being set only in some mode of its node."""
        subject = self.subject
        seen = {k for run in subject.runs for x in run.steps for _, k in x.timers}
        if subject.roles[1:] or len(seen) < 2 or not all(isinstance(x, Enum | str) for x in seen):
            return
        names = sorted(Enum.__str__(x) if isinstance(x, Enum) else repr(x) for x in seen)
        every = Scope("timer", (Clause("for s, k in self.timers", "timer"),))
        self.add(every, "mode", "known", f"k in ({', '.join(names)})")
        modes = [*modes_of(subject.places_with_modes(), most=2)]
        for name in names:
            sieve = Sieve(
                self, every.narrowed(Clause(f"if k == {name}", name)), [x.text for x in modes]
            )
            for x in modes:
                sieve.keep_first("mode", x.word, x.text)

    def is_known(self, scope: Scope, claim: str) -> bool:
        """Return whether a claim is a candidate in this scope, or in a wider one."""
        clauses = {x.text for x in scope.clauses}
        return any(x <= clauses for x in self._scopes_of.get(claim, ()))

    def note(self, scope: Scope, claim: str) -> None:
        self._scopes_of.setdefault(claim, []).append({x.text for x in scope.clauses})

    def doubt(self, names: Iterable[str]) -> None:
        """Prepare another enumeration, in which these candidates hide no weaker ones."""
        self._doubted.update(names)
        self.has_doubts = bool(self._doubted)
        self._scopes_of.clear()

    def add(self, scope: Scope, family: str, word: str, claim: str) -> bool:
        """Make a claim a candidate, and return whether it hides weaker ones."""
        if (scope, claim) not in self._added:
            self.candidates.append(made := self._make_candidate(scope, family, word, claim))
            self._added[scope, claim] = made.name
        if self._added[scope, claim] in self._doubted:
            return False
        self.note(scope, claim)
        return True

    def _make_candidate(self, scope: Scope, family: str, word: str, claim: str) -> Candidate:
        words = "_".join(dict.fromkeys([*(x.word for x in scope.clauses), word]))
        stem = re.sub(r"[\W_]+", "_", re.sub("(?<=[a-z])(?=[A-Z])", "_", words)).lower().strip("_")
        name, taken = stem, {*(x.name for x in self.candidates), *self.history.members}
        while name in taken:
            name = f"{stem}_{int(name[len(stem) + 1 :] or 1) + 1}"
        lines = ["@invariant", f"def {name}(self) -> bool:", "    return all("]
        lines += [*(f"        {x}" for x in (claim, *(y.text for y in scope.clauses))), "    )"]
        text = "\n".join(f"    {x}" for x in lines)
        return Candidate(name, family, text, scope.message, is_local=True)


def _instance_of(variable: str, kind: Any, whole: Any) -> Clause:
    places = (*parts_of(Place(variable, kind, ""), whole),)
    if not isinstance(kind, type):
        return Clause("if True", "", places)
    return Clause(f"if isinstance({variable}, {kind.__name__})", kind.__name__, places)


class Sieve:
    """Tests claims on the sampled values of the variables of one scope. A few states are kept for
    each value of the ``key`` expressions."""

    def __init__(self, samples: Samples, scope: Scope, key: Iterable[str]) -> None:
        self._samples, self.scope = samples, scope
        clauses = " ".join(x.text for x in scope.clauses)
        self._variables = ", ".join(["self", *re.findall(r"\bfor ([\w, ]+?) in\b", clauses)])
        rows = f"[(({', '.join(['0', *key])},), ({self._variables},)) {clauses}]"
        rows_of = samples.subject.compile("self", rows)
        self._rows: list[tuple[Any, list[Any]]] = []
        for universe, states in samples.states:
            counts: dict[Any, int] = {}
            kept = []
            with universe:
                for values, row in (x for state in states for x in rows_of(state)):
                    counts[values] = count = counts.get(values, 0) + 1
                    if count <= STATES_PER_ROW or count % 16 == 0:
                        kept.append(row)
            if kept:
                self._rows.append((universe, kept))

    @property
    def is_empty(self) -> bool:
        return not self._rows

    def always(self, claim: str) -> bool:
        holds = self._samples.subject.compile(self._variables, claim)
        for universe, rows in self._rows:
            with universe:
                if not all(holds(*x) for x in rows):
                    return False
        return True

    def keep_first(self, family: str, word: str, *claims: str) -> bool:
        """Keep the first true one of some ever weaker claims, and return whether there is one."""
        for claim in claims:
            if self._samples.is_known(self.scope, claim):
                return True
            if self.always(claim) and self._samples.add(self.scope, family, word, claim):
                return True
        return False

    def keep_modes(self) -> None:
        """Keep what the scope implies about flags, optional values, and dicts with every server."""
        scope, subject = self.scope, self._samples.subject
        for clause in scope.clauses:
            self._samples.note(scope, clause.text.removeprefix("if "))
        for x in modes_of(scope.places):
            self.keep_first("mode", x.word, x.text)
        for x in scope.places if scope.origin == "node" else ():
            if present(x):
                self.keep_first("mode", x.word, f"{x.text} is None", f"{x.text} is not None")
            is_by_server = get_origin(x.type) is dict and get_args(x.type)[0] is subject.types.id
            if is_by_server and not scope.has_loop:
                total = f"all(r in {x.text} for r in {subject.id}"
                self.keep_first("mode", f"{x.word}_total", f"{total})", f"{total} if r != s)")
            if get_origin(x.type) is dict and f" in {x.text}." not in scope.clauses[-1].text:
                if Place("k", get_args(x.type)[0], "key") in scope.places and not is_by_server:
                    self.keep_first("mode", f"in_{x.word}", f"k in {x.text}")
            if get_origin(x.type) is Literal:
                self.keep_first("mode", f"{x.word}_known", f"{x.text} in {get_args(x.type)}")

    def distinct(self, family: str, places: Iterable[Place]) -> list[Place]:
        """Keep the equations between some places, and return one of each that are equal."""
        found: list[Place] = []
        for x in places:
            claims = ((f"{x.word}_is_{y.word}", f"{x.text} == {y.text}") for y in found)
            if not any(self.keep_first(family, *claim) for claim in claims):
                found.append(x)
        return found
