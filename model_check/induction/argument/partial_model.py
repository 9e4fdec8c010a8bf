"""Find the values for which a quantifier may be violated in the known part of a model.

A model of the ground formulas fixes each function at a few points. The *cost* of making a formula
true is how much must be assumed beyond those: nothing if they decide it, ``UNKNOWN`` for each atom
that they leave open, and ``NEVER`` if they make it false. A relation has no further rows, so a
lemma about all messages is tried only for those that the model has sent. A violation without cost
is a conflicting instance.

Formulas are compiled to closures once, and evaluated in each new model. The search for the values
of a quantifier's variables is a nested-loop join, which tests each conjunct as early as it can.
Nothing here is trusted.
"""

from __future__ import annotations

import operator
from collections import defaultdict
from collections.abc import Callable, Mapping, Sequence
from functools import cache
from typing import Any, NamedTuple, TypeAlias

from ....spec.lang.classes import dataclass
from ...backends.fol import terms as t
from ...backends.fol.terms import Function, Term
from .goals import signed_parts
from .orders import is_order
from .relevant_domain import SAME, ZERO, Linear, Literal, Read, list_sources

__all__ = ["NEVER", "OPERATORS", "PartialModel", "Violation"]

UNKNOWN, NEVER = 10, 1_000
UNREFUTED = 1
"""The cost of a universal claim that holds of all known values; others may turn up later."""
OPERATORS: dict[str, Callable[[Any, Any], Any]] = {
    "+": operator.add, "-": operator.sub, "*": operator.mul, "div": operator.floordiv,
    "mod": operator.mod, "=": operator.eq, "<=": operator.le, "<": operator.lt,
}  # fmt: skip

Row: TypeAlias = tuple[Any, ...]
Origin: TypeAlias = tuple[Term, Linear]
"""A term, and the expression of a variable that is to equal it."""
Value: TypeAlias = Callable[[], Any]
"""Computes a term for the present values of its variables; None if it is not known."""
Cost: TypeAlias = Callable[[], int]
Step: TypeAlias = Callable[[int], None]
"""Continues a search from the cost so far."""


class Violation(NamedTuple):
    """The values of a quantifier's variables, by their ``origins``, and the cost of those."""

    cost: int
    origins: tuple[Origin, ...]

    def choose_terms(self, binders: Sequence[Term]) -> tuple[Term, ...]:
        """Return a closed term for each variable. An origin may mention other variables."""
        terms = {x: own.solve(y) for x, (y, own) in zip(binders, self.origins, strict=True)}
        while any(x.free for x in terms.values()):
            terms = {x: t.substitute(y, terms) for x, y in terms.items()}
        return (*terms.values(),)


@dataclass(slots=True)
class _Search:
    """What the steps of one search share. They call ``found`` for each binding that costs less
    than ``limit``, and add the penalty of each term that they use."""

    found: Step
    penalties: Mapping[Term, int]
    limit: int = NEVER


class PartialModel:
    """One object serves all models of a proof in turn, so that its lemmas are compiled once.
    ``steps`` counts the work since :meth:`load`."""

    def __init__(self) -> None:
        self._evaluate: Callable[[Term], Any] = lambda _: None
        self._penalties: dict[Term, int] = {}
        self._tables: dict[Function, dict[Row, Any]] = defaultdict(dict)
        self._reads: dict[Function, dict[Row, Term]] = defaultdict(dict)
        self._elements: dict[str, dict[Any, Term]] = defaultdict(dict)
        self._memo: dict[Row, int] = {}
        self._values: dict[Term, Any] = {}
        self._origins: dict[Term, Origin] = {}
        self._value, self._cost = cache(self._compile_value), cache(self._compile_cost)
        self._witness, self._lister = cache(self._compile_witness), cache(self._compile_lister)
        self.steps = 0

    def load(self, terms: Mapping[Term, int], evaluate: Callable[[Term], Any]) -> None:
        """Know exactly these closed terms; ``evaluate`` gives the value of any. Each has a penalty
        for the violations that use it. Of those with one value, the first stands for all."""
        self._evaluate, self.steps = evaluate, 0
        for kept in (self._tables, self._reads, self._elements):
            for table in kept.values():
                table.clear()  # the closures hold them
        self._memo.clear()
        self._penalties.clear()
        self._penalties |= terms
        for x in (t.FALSE, t.TRUE, *terms, ZERO):
            self._elements[x.sort].setdefault(value := self._evaluate(x), x)
            if x.function is not None and x.args:
                row = tuple(map(self._evaluate, x.args))
                self._tables[x.function][row] = value
                self._reads[x.function].setdefault(row, x)

    def list_violations(self, quantifier: Term, limit: int) -> dict[Row, Violation]:
        """Return, by their values, the counterexamples to a closed ``forall``, or the witnesses of
        a closed ``exists``, that cost less than ``limit``."""
        return self._lister(quantifier)(limit)

    # ---------------------------------------------------------------------- terms and formulas
    def _compile_value(self, x: Term) -> Value:
        values = self._values
        if x.op == "var":
            return lambda: values[x]
        if not x.free:
            return lambda: self._evaluate(x)
        if x.sort == t.BOOL:
            yes, no = self._cost(x, True), self._cost(x, False)
            return lambda: False if yes() >= NEVER else True if no() >= NEVER else None
        if x.function is not None:
            return self._compile_lookup(x.function, x.args)
        if x.op == "ite":
            test, then, orelse = map(self._value, x.args)
            return lambda: None if (c := test()) is None else then() if c else orelse()
        (left, right), apply = map(self._value, x.args), OPERATORS[x.op]
        return lambda: None if (a := left()) is None or (b := right()) is None else apply(a, b)

    def _compile_lookup(self, function: Function, args: Sequence[Term]) -> Value:
        get = self._tables[function].get
        match [*map(self._value, args)]:
            case [a]:
                return lambda: get((a(),))
            case [a, b]:
                return lambda: get((a(), b()))
            case parts:
                return lambda: get(tuple([x() for x in parts]))

    def _compile_cost(self, f: Term, sign: bool) -> Cost:
        if f.op == "var" or not f.free:
            value = self._value(f)
            return lambda: 0 if value() is sign else NEVER
        if f.binders:
            witness = self._witness(f)
            return witness if sign == (f.op == "exists") else lambda: _cost_of_none(witness())
        parts, needs_all = signed_parts(f, sign)
        if parts:
            return (_add_costs if needs_all else _least_cost)([self._cost(*x) for x in parts])
        if f.function is not None and not is_order(f.function):
            found, unknown = self._compile_lookup(f.function, f.args), NEVER if sign else UNKNOWN
            return lambda: unknown if (v := found()) is None else 0 if v is sign else NEVER
        if f.args[0].sort == t.BOOL:  # a conditional or an equivalence
            test, then = f.args[:2]
            orelse = (f.args[2], sign) if f.op == "ite" else (then, not sign)
            cases = [(test, True), (then, sign)], [(test, False), orelse]
            return _least_cost([_add_costs([self._cost(*x) for x in case]) for case in cases])
        (left, right), holds = map(self._value, f.args), OPERATORS.get(f.op, OPERATORS["<="])

        def compare() -> int:
            if (a := left()) is None or (b := right()) is None:
                return UNKNOWN
            return 0 if holds(a, b) is sign else NEVER

        return compare

    # ----------------------------------------------------------------------------- quantifiers
    def _compile_witness(self, q: Term) -> Cost:
        """The cost of the cheapest witness of an ``exists``, or counterexample to a ``forall``."""
        values, free, memo, least = self._values, [*q.free], self._memo, NEVER

        def note(cost: int) -> None:
            nonlocal least
            least, search.limit = cost, cost if cost >= UNKNOWN else 0

        def find() -> int:
            nonlocal least
            if (key := (q, *[values[x] for x in free])) not in memo:
                least = search.limit = NEVER
                start(0)
                memo[key] = least
            return memo[key]

        search = _Search(note, {})
        start = self._plan_later(_flatten(q.args[0], q.op == "exists"), [*q.binders], search)
        return find

    def _compile_lister(self, q: Term) -> Callable[[int], dict[Row, Violation]]:
        values, origins, found = self._values, self._origins, dict[Row, Violation]()

        def note(cost: int) -> None:
            key = tuple([values[x] for x in q.binders])
            if key not in found or cost < found[key].cost:
                found[key] = Violation(cost, tuple([origins[x] for x in q.binders]))

        def find(limit: int) -> dict[Row, Violation]:
            found.clear()
            search.limit = limit
            start(0)
            return found

        search = _Search(note, self._penalties)
        start = self._plan(_flatten(q.args[0], q.op == "exists"), [*q.binders], search)
        return find

    def _plan_later(self, literals: list[Literal], unbound: list[Term], search: _Search) -> Step:
        """Compile a step only once it is reached. Most lemmas fail at their first guard."""
        plan = cache(lambda: self._plan(literals, unbound, search))

        def run(cost: int) -> None:
            plan()(cost)

        return run

    def _plan(self, literals: list[Literal], unbound: list[Term], search: _Search) -> Step:
        """Compile the search for values of the ``unbound`` variables that satisfy the literals."""
        if ready := [x for x in literals if x[0].free.isdisjoint(unbound)]:
            then = self._plan_later([x for x in literals if x not in ready], unbound, search)
            return self._plan_tests(sorted(ready, key=lambda x: _weigh(x[0])), then, search)
        if not unbound:
            return search.found
        if row := next((x[0] for x in literals if _is_join(x, unbound)), None):
            then = self._plan_later(literals, [x for x in unbound if x not in row.args], search)
            return self._plan_join(row, unbound, then, search)
        for literal in literals if len(unbound) > 1 else ():  # as in "an old message or the new"
            cases = [_flatten(*x) for x in signed_parts(*literal)[0]]
            if any(_is_join(x, unbound) for case in cases for x in case):
                others = [x for x in literals if x != literal]
                return _in_turn([self._plan([*x, *others], unbound, search) for x in cases])
        sources = {x: list_sources(x, literals, unbound) for x in unbound}
        x = min(unbound, key=lambda x: (x.sort == t.INT, not sources[x][0], not sources[x][1]))
        then = self._plan_later(literals, [y for y in unbound if y is not x], search)
        if any(sources[x]):
            return self._plan_integer(x, *sources[x], then, search)
        return self._plan_element(x, then, search, is_used=any(x in f.free for f, _ in literals))

    def _plan_tests(self, literals: Sequence[Literal], then: Step, search: _Search) -> Step:
        tests = [self._cost(*x) for x in literals]

        def check(cost: int) -> None:
            self.steps += 1
            for test in tests:
                if (cost := cost + test()) >= search.limit:
                    return
            then(cost)

        return check

    def _plan_join(self, atom: Term, unbound: list[Term], then: Step, search: _Search) -> Step:
        assert atom.function is not None
        values, origins, penalty = self._values, self._origins, search.penalties.get
        reads, table = self._reads[atom.function], self._tables[atom.function]
        own = {x: atom.args.index(x) for x in unbound if x in atom.args}
        known = [(i, self._value(x)) for i, x in enumerate(atom.args) if x.free.isdisjoint(unbound)]

        def join(cost: int) -> None:
            for row in _select_rows(reads, [(i, x()) for i, x in known]):
                if table[row]:
                    args = reads[row].args
                    total = cost + max([penalty(args[i], 0) for i in own.values()])
                    if total < search.limit:
                        for x, i in own.items():
                            values[x], origins[x] = row[i], (args[i], SAME)
                        then(total)

        return join

    def _plan_element(self, x: Term, then: Step, search: _Search, *, is_used: bool) -> Step:
        values, origins, penalty = self._values, self._origins, search.penalties.get
        elements = self._elements[x.sort]

        def choose(cost: int) -> None:
            for value, term in elements.items():
                if (total := cost + penalty(term, 0)) < search.limit:
                    values[x], origins[x] = value, (term, SAME)
                    then(total)
                if not is_used:
                    return

        return choose

    def _plan_integer(
        self, x: Term, reads: Sequence[Read], bounds: Sequence[Term], then: Step, search: _Search
    ) -> Step:
        values, origins, penalty = self._values, self._origins, search.penalties.get
        limits = [(y, self._value(y)) for y in bounds]
        columns = [
            (y, self._reads[y.function], self._value(y.linear.rest), [
                (i, self._value(z)) for i, z in y.others
            ])
            for y in reads
        ]  # fmt: skip

        def choose(cost: int) -> None:
            found: dict[int, Origin] = {}
            for (_, i, linear, _), rows, rest, others in columns:
                if rows and (offset := rest()) is not None:
                    given = [(k, v) for k, y in others if (v := y()) is not None]
                    for row in _select_rows(rows, given):
                        own = linear.sign * (row[i] - offset)
                        found.setdefault(own, (rows[row].args[i], linear))
            for bound, compute in limits:
                if (value := compute()) is not None:
                    found.setdefault(value, (bound, SAME))
            for value, origin in found.items():
                if (total := cost + penalty(origin[0], 0)) < search.limit:
                    values[x], origins[x] = value, origin
                    then(total)

        return choose


def _select_rows(rows: Mapping[Row, Term], given: Sequence[tuple[int, Any]]) -> list[Row]:
    found = [*rows]
    for i, value in given:
        found = [x for x in found if x[i] == value]
    return found


def _flatten(f: Term, sign: bool) -> list[Literal]:
    parts, needs_all = signed_parts(f, sign)
    return [y for x in parts for y in _flatten(*x)] if needs_all else [(f, sign)]


def _is_join(literal: Literal, unbound: Sequence[Term]) -> bool:
    """Whether the rows of a relation give all the values of some variable."""
    f, sign = literal
    return sign and f.op == "app" and not is_order(f.function) and any(x in unbound for x in f.args)


@cache
def _weigh(f: Term) -> int:
    """Estimate the time to evaluate a formula. A quantifier is a loop over some twenty values."""
    return (20 if f.binders else 1) + sum(map(_weigh, f.args)) if f.free else 1


def _cost_of_none(witness: int) -> int:
    """The cost of there being no witness, from that of the cheapest one."""
    return UNREFUTED if witness >= NEVER else NEVER if witness < UNKNOWN else UNKNOWN


def _in_turn(steps: Sequence[Step]) -> Step:
    def run(cost: int) -> None:
        for step in steps:
            step(cost)

    return run


def _add_costs(parts: Sequence[Cost]) -> Cost:
    def add() -> int:
        total = 0
        for part in parts:
            if (total := total + part()) >= NEVER:
                return NEVER
        return total

    return parts[0] if len(parts) == 1 else add


def _least_cost(parts: Sequence[Cost]) -> Cost:
    def choose() -> int:
        least = NEVER
        for part in parts:
            if (least := min(least, part())) == 0:
                break
        return least

    return choose
