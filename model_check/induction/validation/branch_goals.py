"""For each branch of an action, the formula that says when a step enters it.

The evaluator already computes the path condition of every expression, for definedness. So a branch
is recorded as the obligation that it is never entered, and its goal is the negation of that.

A branch is an outcome of the test of an ``if``, a conditional expression or a filter, or the body
of a loop or comprehension. In a method that the front end has rewritten, the text no longer shows
what to test. There every condition counts, and each loop must also get several rounds.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator
from functools import cache
from typing import NamedTuple

from ....spec.lang.classes import dataclass
from ....spec.lang.errors import Span
from ....spec.lang.nodes.description import is_in_cluster_model
from ...backends.fol import terms as t
from ...backends.fol import values as v
from ...backends.fol.evaluate import SymbolicEnvironment, SymbolicEvaluator
from ...backends.fol.execute import SymbolicActionResult, execute_symbolically
from ...backends.fol.signature import Signature
from ...backends.fol.terms import Term
from ...ir import nodes as n
from ...ir import walk
from ...ir.sorts import BOOL, Sort

__all__ = ["Branch", "BranchRecorder", "Case", "Goal"]


class Branch(NamedTuple):
    """The test at ``place`` has this ``outcome``. For a domain, True means it has an element."""

    place: Span
    outcome: bool

    def __str__(self) -> str:
        return f"{self.place} ({'true' if self.outcome else 'false'})"


class Goal(NamedTuple):
    """One inlined copy of a branch is entered where ``formula`` holds. A rewrite gives many tests
    the same place, and their ``shape`` tells them apart."""

    branch: Branch
    shape: tuple[type, ...]
    is_rewritten: bool
    formula: Term


class Case(NamedTuple):
    """A case of an action, the conditions under which it raises no error, and its goals."""

    execution: SymbolicActionResult
    defined: tuple[Term, ...]
    goals: tuple[Goal, ...]


@dataclass(frozen=True, slots=True)
class _Probe(n.Literal):
    """Stands where a definedness obligation has its expression. Its value is the outcome."""

    shape: tuple[type, ...] = ()


class BranchRecorder(SymbolicEvaluator):
    """An evaluator that records goals while :meth:`list_cases` executes an action."""

    def __init__(self, spec: n.Spec, signature: Signature) -> None:
        super().__init__(spec, signature)
        self._tests, self._domains = set[Span](), set[Span]()
        self._reached: set[tuple[object, ...]] = set()
        self._is_rewritten = cache(self._lies_in_rewritten_method)

    @property
    def shares_loops(self) -> bool:
        return True

    def list_cases(
        self,
        action: n.Action,
        before: dict[str, v.Value],
        skipped: Collection[tuple[str, ...]] = (),
    ) -> Iterator[Case]:
        """Yield the cases whose names are not ``skipped``. **Errors** Unsupported."""
        if () in skipped:
            return
        self._find_branches(action)
        self.collecting, self.obligations = True, []
        try:
            executions = execute_symbolically(self, action, before, skipped)
            found = self.obligations
        finally:
            self.collecting, self.obligations = False, []
        drawn = [{f for x in y.constants for f in t.function_symbols_in(x)} for y in executions]
        for execution, own in zip(executions, drawn, strict=True):
            others = set[t.Function]().union(*drawn) - own
            mine = [x for x in found if others.isdisjoint(t.function_symbols_in(x[0]))]
            goals = (
                Goal(
                    Branch(e.span, bool(e.value)), e.shape, self._is_rewritten(e.span), t.negate(f)
                )
                for f, e in mine
                if isinstance(e, _Probe)
            )
            defined = (f for f, e in mine if not isinstance(e, _Probe))
            yield Case(execution, (*dict.fromkeys(defined),), (*dict.fromkeys(goals),))

    def _find_branches(self, action: n.Action) -> None:
        tests, domains = list[n.Expr](), list[n.Expr]()
        for s in walk.statements_in(action.body):
            tests += [s.test] if isinstance(s, n.Branch) else []
            domains += [s.domain] if isinstance(s, n.Loop) else []
        for e in walk.subexpressions(action.body):
            tests += [e.test] if isinstance(e, n.If) else []
            for g in e.generators if isinstance(e, n.Fold) else ():
                tests += [] if g.where is None else [g.where]
                domains.append(g.domain)
        self._tests, self._domains = (
            {x.span for x in parts if x.span.line and not is_in_cluster_model(x.span)}
            for parts in (tests, domains)
        )

    def _lies_in_rewritten_method(self, at: Span) -> bool:
        methods = self.spec.rewritten_methods
        return any(x.file == at.file and x.line <= at.line <= x.end_line for x in methods)

    def _record(self, entered: Term, e: n.Expr, outcome: bool, *marks: type) -> None:
        parts = walk.subexpressions(e) if self._is_rewritten(e.span) else ()
        probe = _Probe(outcome, BOOL, (*marks, *map(type, parts)), span=e.span)
        self.add_definedness_obligation(t.negate(entered), probe)

    def evaluate_operand(self, e: n.Expr, env: SymbolicEnvironment) -> v.Value:
        """A rewritten line must be reached, even if it has no condition."""
        if self.collecting and self._is_rewritten(e.span):
            if (key := (e.span.line, *(x[1] for x in self.context))) not in self._reached:
                self._reached.add(key)
                self._record(t.TRUE, n.Literal(True, BOOL, span=e.span), True)
        return super().evaluate_operand(e, env)

    def evaluate_formula(self, e: n.Expr, env: SymbolicEnvironment) -> Term:
        formula = super().evaluate_formula(e, env)
        if self.collecting and (e.span in self._tests or self._is_rewritten(e.span)):
            self._record(formula, e, True)
            self._record(t.negate(formula), e, False)
        return formula

    def element_families(
        self, e: n.Expr, env: SymbolicEnvironment, sort: Sort | None = None
    ) -> list[v.ElementFamily]:
        families = super().element_families(e, env, sort)
        if self.collecting and e.span in self._domains:
            self._record(
                t.disjunction(t.exists(x.binders, x.guard, t.TRUE) for x in families), e, True
            )
            if self._is_rewritten(e.span):
                self._record(t.disjunction(map(self._has_two_elements, families)), e, True, n.Loop)
        return families

    def _has_two_elements(self, family: v.ElementFamily) -> Term:
        other = {x: self.signature.fresh_variable("other", x.sort) for x in family.binders}
        both = t.conjunction((family.guard, t.substitute(family.guard, other)))
        differ = t.disjunction(t.negate(t.equal(*pair)) for pair in other.items())
        return t.exists((*other, *other.values()), both, differ)
