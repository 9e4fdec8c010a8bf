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
from ..inference.term_source import format_term
from ..inference.terms import (
    FALSE,
    TRUE,
    Term,
    attribute,
    compare,
    conjunction,
    disjunction,
    field,
    fold,
    loop,
    name,
    negate,
    test,
    tuple_of,
    variable,
)
from .earlier_proof import EarlierProof
from .formulas import MESSAGE, RECIPIENT, SENDER, SERVER, equal, is_among, is_instance, is_present
from .history import History, Member
from .places import Clause, Place, modes_of, parts_of, present
from .runs import Step

__all__ = ["Candidate", "Samples", "Scope", "Sieve", "Stage"]

MOST_STATES, STATES_PER_ROW = 2500, 3
LEAST_MESSAGES = 100
"""A rare class of messages gets further states, to be seen about this often."""


@dataclass(frozen=True)
class Candidate:
    """A lemma of a ``family``. A local one has a ``formula``, and may be about a class of messages.
    Any other is an invariant of the templates."""

    name: str
    family: str
    method: Member
    message: type | None = None
    formula: Term | None = None

    @property
    def is_local(self) -> bool:
        return self.formula is not None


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
        return self.narrowed(*(x and Clause.testing(x.term, x.word) for x in tests))

    def for_all(self, claim: Term) -> Term:
        return fold("all", claim, *self.parts)

    @property
    def parts(self) -> list[Term]:
        return [x for clause in self.clauses for x in clause.parts]

    @property
    def has_loop(self) -> bool:
        return any(x.is_loop for x in self.clauses[1:])

    @property
    def places(self) -> list[Place]:
        return [*{x.term: x for clause in self.clauses for x in clause.places}.values()]


class Samples:
    """States of the sampled runs with their history, and the candidates that they satisfy."""

    def __init__(self, history: History, earlier: EarlierProof | None = None) -> None:
        self.history, self.subject, self.earlier = history, history.subject, earlier
        self.candidates: list[Candidate] = []
        self.unsent = set[Term]()
        """The formulas which say that a class of messages is never sent."""
        self._added: dict[tuple[Scope, Term], str] = {}
        self._doubted, self.has_doubts = set[str](), False
        self._doubted_claims = set[Term]()
        self.states: list[tuple[Any, list[Any]]] = []
        self._scopes_of: dict[Term, list[set[tuple[Term, ...]]]] = {}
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
        sent = Clause((loop(tuple_of((SENDER, RECIPIENT, MESSAGE)), field("sent")),), "")
        for kind in self.subject.messages:
            every, routes = (sent, _instance_of(MESSAGE, kind, whole)), []
            for a, b in dict.fromkeys(
                (a, b) for a, b, its in seen if isinstance(kind, type) and issubclass(its, kind)
            ):
                ends = Place(SENDER, a, "sender"), Place(RECIPIENT, b, "recipient")
                scope = Scope("message", (sent._replace(places=ends), every[1]), kind)
                if self.subject.roles[1:]:
                    routes.append(conjunction(is_instance(SENDER, a), is_instance(RECIPIENT, b)))
                    scope = scope.narrowed(Clause.testing(routes[-1]))
                yield scope
            if isinstance(kind, type) and all(its is not kind for *_, its in seen):
                others = {x for *_, x in seen if issubclass(x, kind)}
                claim = is_instance(MESSAGE, *others) if others else FALSE
                self.add(Scope("message", every, kind), "mode", "never_sent", claim)
                self.unsent.add(Scope("message", every, kind).for_all(claim))
            if routes:
                self.add(Scope("message", every, kind), "mode", "route", disjunction(*routes))

    def output_scopes(self, whole: Any = None) -> Iterator[Scope]:
        output, value = description_of(self.subject.cluster).types.output, variable("o")
        every = Clause((loop(tuple_of((SERVER, value)), field("outputs")),), "output")
        for kind in alternatives(output) if output else ():
            yield Scope("output", (every, _instance_of(value, kind, whole)))

    def add_timer_candidates(self) -> None:
        """A handler may rely on a timer being set only in some mode of its node."""
        subject, timer = self.subject, variable("k")
        seen = {k for run in subject.runs for x in run.steps for _, k in x.timers}
        if subject.roles[1:] or len(seen) < 2 or not all(isinstance(x, Enum | str) for x in seen):
            return
        names = sorted(
            attribute(name(type(x).__name__), x.name) if isinstance(x, Enum) else name(repr(x))
            for x in seen
        )
        timers = Clause((loop(tuple_of((SERVER, timer)), field("timers")),), "timer")
        every = Scope("timer", (timers,))
        self.add(every, "mode", "known", is_among(timer, tuple_of(names)))
        modes = [*modes_of(subject.places_with_modes(), most=2)]
        for each in names:
            scope = every.narrowed(Clause.testing(equal(timer, each), format_term(each)))
            sieve = Sieve(self, scope, [x.term for x in modes])
            for x in modes:
                sieve.keep_first("mode", x.word, x.term)

    def is_known(self, scope: Scope, claim: Term) -> bool:
        """Return whether a claim is a candidate in this scope, or in a wider one."""
        wider = self._scopes_of.get(claim, ())
        clauses = {x.parts for x in scope.clauses if wider}
        return any(x <= clauses for x in wider)

    def note(self, scope: Scope, claim: Term) -> None:
        self._scopes_of.setdefault(claim, []).append({x.parts for x in scope.clauses})

    def doubt(self, names: Iterable[str]) -> None:
        """Prepare another enumeration, in which these candidates hide no weaker ones."""
        self._doubted.update(names)
        self._doubted_claims = {
            x for (_, x), label in self._added.items() if label in self._doubted
        }
        self.has_doubts = bool(self._doubted)
        self._scopes_of.clear()

    def is_doubted(self, claim: Term) -> bool:
        """Return whether a claim has been dropped in some scope."""
        return claim in self._doubted_claims

    def offer(self, scope: Scope, family: str, word: str, claim: Term) -> None:
        """Make a claim a candidate."""
        if (scope, claim) not in self._added:
            self.candidates.append(made := self._make_candidate(scope, family, word, claim))
            self._added[scope, claim] = made.name

    def add(self, scope: Scope, family: str, word: str, claim: Term) -> bool:
        """Make a claim a candidate, and return whether it hides weaker ones."""
        self.offer(scope, family, word, claim)
        if self._added[scope, claim] in self._doubted:
            return False
        self.note(scope, claim)
        return True

    def _make_candidate(self, scope: Scope, family: str, word: str, claim: Term) -> Candidate:
        words = "_".join(dict.fromkeys([*(x.word for x in scope.clauses), word]))
        stem = re.sub(r"[\W_]+", "_", re.sub("(?<=[a-z])(?=[A-Z])", "_", words)).lower().strip("_")
        label, taken = stem, {*(x.name for x in self.candidates), *self.history.members}
        while label in taken:
            label = f"{stem}_{int(label[len(stem) + 1 :] or 1) + 1}"
        rows = [format_term(claim), *(" ".join(map(format_term, x.parts)) for x in scope.clauses)]
        lines = ["@invariant", f"def {label}(self) -> bool:", "    return all("]
        lines += [*(f"        {x}" for x in rows), "    )"]
        method = Member(label, "\n".join(f"    {x}" for x in lines))
        return Candidate(label, family, method, scope.message, scope.for_all(claim))


def _instance_of(value: Term, kind: Any, whole: Any) -> Clause:
    places = [*parts_of(Place(value, kind, ""), whole)]
    if not isinstance(kind, type):
        return Clause.testing(TRUE, "", places)
    return Clause.testing(is_instance(value, kind), kind.__name__, places)


class Sieve:
    """Tests claims on the sampled values of the variables of one scope. A few states are kept for
    each value of the ``key`` expressions."""

    def __init__(self, samples: Samples, scope: Scope, key: Iterable[Term]) -> None:
        self._samples, self.scope = samples, scope
        targets = tuple_of(x.parts[0] for x in scope.parts if x.kind == "for")
        self._variables = ["self", *targets.labels("variable")]
        pair = tuple_of((tuple_of(key), tuple_of(map(variable, self._variables))))
        rows_of = samples.subject.compile(["self"], fold("list", pair, *scope.parts))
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

    def always(self, claim: Term) -> bool:
        holds = self._samples.subject.compile(self._variables, claim)
        for universe, rows in self._rows:
            with universe:
                if not all(holds(*x) for x in rows):
                    return False
        return True

    def keep_first(self, family: str, word: str, *claims: Term) -> bool:
        """Keep the first true one of some ever weaker claims, and return whether there is one."""
        samples, scope = self._samples, self.scope
        for i, claim in enumerate(claims):
            if samples.is_known(scope, claim) or (
                self.always(claim) and samples.add(scope, family, word, claim)
            ):
                self._keep_earlier(family, word, claims[i:])
                return True
        return False

    def _keep_earlier(self, family: str, word: str, claims: Iterable[Term]) -> None:
        """What an earlier proof has used is kept even if a stronger claim fits the samples."""
        earlier = self._samples.earlier
        for claim in claims:
            if earlier and earlier.name_of(self.scope.for_all(claim)) and self.always(claim):
                self._samples.offer(self.scope, family, word, claim)

    def keep_modes(self) -> None:
        """Keep what the scope implies about flags, optional values, and dicts with every server."""
        scope, subject = self.scope, self._samples.subject
        keep, peer, key = self.keep_first, variable("r"), variable("k")
        for clause in (x for x in scope.clauses if not x.is_loop):
            self._samples.note(scope, clause.head)
        for x in modes_of(scope.places):
            keep("mode", x.word, x.term)
        for x in scope.places if scope.origin == "node" else ():
            if present(x):
                keep("mode", x.word, negate(is_present(x.term)), is_present(x.term))
            is_by_server = get_origin(x.type) is dict and get_args(x.type)[0] is subject.types.id
            if is_by_server and not scope.has_loop:
                total = is_among(peer, x.term), loop(peer, name(subject.id))
                others = test(compare(peer, "!=", SERVER))
                keep("mode", f"{x.word}_total", fold("all", *total), fold("all", *total, others))
            if get_origin(x.type) is dict and x.term not in scope.clauses[-1].tables:
                if Place(key, get_args(x.type)[0], "key") in scope.places and not is_by_server:
                    keep("mode", f"in_{x.word}", is_among(key, x.term))
            if get_origin(x.type) is Literal:
                values = tuple_of(name(repr(y)) for y in get_args(x.type))
                keep("mode", f"{x.word}_known", is_among(x.term, values))

    def distinct(self, family: str, places: Iterable[Place]) -> list[Place]:
        """Keep the equations between some places, and return one of each that are equal."""
        found: list[Place] = []
        for x in places:
            claims = ((f"{x.word}_is_{y.word}", equal(x.term, y.term)) for y in found)
            kept = (claim for word, claim in claims if self.keep_first(family, word, claim))
            # If an equation has failed, the same samples are no reason to trust it in a mode.
            if all(map(self._samples.is_doubted, kept)):
                found.append(x)
        return found
