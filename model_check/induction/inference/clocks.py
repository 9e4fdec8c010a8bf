"""Let a small instance stand for a cluster with time, and compare the time left on two clocks.

A duration of thousands of milliseconds would exceed every int of an instance, so each is replaced
by its rank among all durations. The predicates keep the real numbers, which the prover reads.

Nodes share no clock, so their times cannot be compared. The time that is *left* until a deadline
can: if one has at least the drift more left than another, no tick reverses that.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import product
from typing import Any, NamedTuple

from ....spec.lang.nodes.description import roles_of
from ....spec.lang.nodes.roles import timing_of
from ...ir import nodes as n
from ...ir import sorts as s
from ...ir import walk
from . import terms as t
from .expansion import expanded_expressions
from .int_kinds import ELEMENT, MAX_OFFSET, IntKinds
from .ir_to_terms import closed_term
from .predicates import Predicate, Role
from .terms import Term

__all__ = ["PROMISE", "Clocks", "find_clocks"]

PROMISE = "/promise"
"""The subject of the predicates that a quorum may count."""

SHORTEST = 2
"""The least duration of an instance. Every tick would end one of 1."""

NOW = "now"
FIRST, SECOND = t.argument(0), t.argument(1)


class _Countdown(NamedTuple):
    """The time that is ``left`` at the node ``$0``, for some choice that passes the clauses."""

    nodes: s.Sort
    clauses: tuple[Term, ...]
    left: Term
    word: str


class Clocks:
    """The time of a cluster. ``kind`` is that of its times and durations."""

    def __init__(self, spec: n.Spec, kinds: IntKinds, drift_percent: int) -> None:
        self.kind = kinds.kind_of(kinds.of_field("ticks_ms").part(ELEMENT))
        self._drift_percent = drift_percent
        bodies = [*(a.body for a in (spec.init, *spec.actions)), *(p.body for p in spec.properties)]
        roots = [root for body in bodies for _, root in expanded_expressions(body)]
        self._durations = sorted({x for root in roots for x in _durations_in(root)})
        parts = (e for root in roots for e in walk.subexpressions(root))
        self._terms = list(dict.fromkeys(x for e in parts for x in _added_to_time(e)))
        self._has_waits = any(f.name == "waits" for f in spec.fields)

    @property
    def horizon(self) -> int:
        """The greatest time of an instance, in which the longest duration can pass twice."""
        return 2 * (SHORTEST + max(1, len(self._durations) - 1)) + 1

    def shorten(self, e: n.Expr) -> n.Expr:
        """Replace the durations in an expression by their ranks."""
        if isinstance(e, n.Literal) and e.value in self._durations:
            return n.Literal(SHORTEST + self._durations.index(e.value), s.INT)
        return walk.map_children(lambda x: x if _is_factor(x, e) else self.shorten(x), e)

    def describe(self) -> list[str]:
        """Say what stands for each duration."""
        return [f"{SHORTEST + i} for {x} ms" for i, x in enumerate(self._durations)]

    def make_predicates(self, places: Sequence[Predicate]) -> list[Predicate]:
        """Return the predicates about deadlines. Each of ``places`` names one part of a node."""
        deadlines = list(self._list_deadlines(places))
        made = [_exceeds(x, t.name(0), "running") for x in deadlines]
        sorts = dict.fromkeys(x.nodes for x in deadlines)
        timers = [*map(_timer_of, sorts)] * self._has_waits
        for promise, lease in product([*deadlines, *timers], deadlines):
            if promise != lease:
                made.append(outlasts := self._compare(promise, lease))
                made += (_held_for(outlasts, p) for p in places if p.sorts == outlasts.sorts)
        return made

    def make_bounds(self, places: Sequence[Predicate]) -> list[Predicate]:
        """Return "more than this duration is left", which may be false in all states."""
        limits = dict.fromkeys([*map(t.name, self._durations), *(x for _, x in self._terms)])
        return [_exceeds(x, y, "too_far") for x in self._list_deadlines(places) for y in limits]

    def _list_deadlines(self, places: Sequence[Predicate]) -> Iterator[_Countdown]:
        """A time to which the text adds a duration is the start of one."""
        times = {p: p.clauses[-1].parts[0] for p in places if p.sorts[1:] == (self.kind,)}
        clocks = {p.sorts[0]: x for p, x in times.items() if x.label == NOW}
        for p, time in times.items():
            nodes = p.sorts[0]
            if time.label != NOW and nodes in clocks and isinstance(nodes, s.ElementSort):
                ends = [t.arithmetic(time, "+", x) for name, x in self._terms if name == time.label]
                for end in ends or [time]:
                    left = t.arithmetic(end, "-", clocks[nodes])
                    yield _Countdown(nodes, p.clauses[:-1], left, p.word)

    def _compare(self, promise: _Countdown, lease: _Countdown) -> Predicate:
        long = t.arithmetic(t.name(100), "*", promise.left)
        short = t.arithmetic(t.name(100 + self._drift_percent), "*", lease.left.apply([SECOND]))
        guards = [x.apply([SECOND]) for x in lease.clauses]
        formula = t.exists([*guards, *promise.clauses, t.test(t.compare(long, ">=", short))])
        word = f"{promise.word}_outlasts_{lease.word}"
        sorts = promise.nodes, lease.nodes
        # Only drift, which an instance lacks, would refute a lemma that assumes it.
        return Predicate(sorts, formula, word, role=Role.CONCLUSION, is_never_premise=True)


def find_clocks(cluster: type[Any], spec: n.Spec, kinds: IntKinds) -> Clocks | None:
    """Return None unless the protocol is a cluster in which time passes."""
    timing = timing_of(roles_of(cluster))
    has_ticks = any(a.name == "tick" for a in spec.actions)
    return Clocks(spec, kinds, timing.drift_percent) if timing and has_ticks else None


def _durations_in(root: n.Expr) -> Iterator[int]:
    """Yield the large literals that are not factors."""
    if (
        isinstance(root, n.Literal)
        and root.sort == s.INT
        and root.value
        and root.value > MAX_OFFSET
    ):
        yield root.value
    for x in walk.children(root):
        if not _is_factor(x, root):
            yield from _durations_in(x)


def _is_factor(x: n.Expr, of: n.Expr) -> bool:
    return isinstance(of, n.Mul | n.Div | n.Mod) and isinstance(x, n.Literal)


def _added_to_time(e: n.Expr) -> Iterator[tuple[str, Term]]:
    """Yield the field and the duration of ``start + duration`` or ``now - start < duration``."""
    match e:
        case (
            n.Add(start, duration)
            | n.Lt(n.Sub(n.Attr(name="now"), start), duration)
            | n.Le(duration, n.Sub(n.Attr(name="now"), start))
        ):
            start = start.of if isinstance(start, n.Unwrap) else start
        case _:
            return
    is_long = isinstance(duration, n.Constant) or any(_durations_in(duration))
    if isinstance(start, n.Attr) and is_long and (term := closed_term(duration)):
        yield start.name, term


def _exceeds(x: _Countdown, limit: Term, word: str) -> Predicate:
    clauses = (*x.clauses, t.test(t.compare(x.left, ">", limit)))
    return Predicate((x.nodes,), t.exists(clauses), f"{x.word}_{word}", 1, clauses)


def _timer_of(nodes: s.Sort) -> _Countdown:
    """Some timer of the node cannot expire yet."""
    owner, timer, wait = map(t.variable, ("n0_", "t0_", "w0_"))
    each = t.loop(t.tuple_of([owner, timer, wait]), t.field("waits"))
    return _Countdown(nodes, (each, t.test(t.compare(owner, "==", FIRST))), wait, "timer")


def _held_for(outlasts: Predicate, holder: Predicate) -> Predicate:
    """The node ``$0`` has promised ``$1`` something that outlasts its lease."""
    formula = t.conjunction(holder.formula, outlasts.formula)
    word = f"{holder.word}_and_{outlasts.word}"
    return replace(
        outlasts, formula=formula, word=word, cost=3, subject=PROMISE, recipients=frozenset({1})
    )
