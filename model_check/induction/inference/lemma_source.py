"""Write a lemma as a person would: a named invariant with loops, conditions and a conclusion.

A literal that says "this message was sent" becomes a loop over the messages, and one that says
"this is the node's term" is substituted. So the cube ``Vote(a, t) in sent, term[a] == u, u < t``
is written ``all(self.term[v.node] >= v.term for v in self.sent)``.
"""

from __future__ import annotations

import textwrap
from collections.abc import Collection, Sequence
from dataclasses import replace
from itertools import count

from ....spec.lang.classes import dataclass
from . import terms as t
from .int_kinds import IntKind
from .lemma import Lemma, Literal, VariableComparison
from .predicates import Predicate, arguments_with
from .term_source import WIDTH, format_return, format_term, shorten_names
from .terms import Term
from .whole_values import compare_values, is_unbounded

__all__ = [
    "HelperMethod", "LemmaSource", "LemmaWriter", "format_helper_method",
    "is_expressible_in_python",
]  # fmt: skip

MAX_INLINE = 16
"""A quantified predicate of more nodes becomes a helper method."""


@dataclass(frozen=True, slots=True)
class HelperMethod:
    """A method that a lemma calls. ``parameters`` follow ``self``."""

    name: str
    parameters: str
    body: Term


@dataclass(frozen=True, slots=True)
class LemmaSource:
    """A lemma as a method: its name, its formula, and the helpers that this calls."""

    name: str
    formula: Term
    helpers: tuple[HelperMethod, ...]
    decorator: str = "invariant"

    @property
    def expression(self) -> str:
        """The formula as Python."""
        return format_term(self.formula)

    @property
    def subterms(self) -> list[Term]:
        """All parts of the formula and of its helpers."""
        return [y for x in (self.formula, *(h.body for h in self.helpers)) for y in x.subterms()]

    def method_lines(self, doc: str = "") -> list[str]:
        """Format the lemma as a method, indented for the body of a class."""
        lines = [f"    @{self.decorator}", f"    def {self.name}(self) -> bool:"]
        if doc:
            indent = " " * 8
            lines += textwrap.wrap(
                f'"""{doc}"""', WIDTH, initial_indent=indent, subsequent_indent=indent
            )
        return [*lines, *format_return(self.formula)]


def format_helper_method(helper: HelperMethod) -> list[str]:
    """Format a helper, indented for the body of a class."""
    parameters = ", ".join(filter(None, ["self", helper.parameters]))
    return [f"    def {helper.name}({parameters}) -> bool:", *format_return(helper.body)]


def is_expressible_in_python(lemma: Lemma) -> bool:
    """Return whether something bounds each int variable; no loop can range over all ints."""
    if not any(map(is_unbounded, lemma.sorts)):
        return True
    return _QuantifierLoopBuilder(lemma, {}, spare=False).is_complete


class LemmaWriter:
    """Writes the lemmas of one class, with names that differ from each other and from ``taken``."""

    def __init__(self, taken: Collection[str]) -> None:
        self._taken = set(taken)
        self._calls: dict[Predicate, Predicate] = {}
        self._helpers: list[HelperMethod] = []

    def lemma_to_source(self, lemma: Lemma) -> LemmaSource:
        """Return the source of a lemma."""
        for x in lemma.literals:
            if x.predicate not in self._calls:
                self._calls[x.predicate] = self._extract_into_helper(x.predicate)
        made = _QuantifierLoopBuilder(lemma, self._calls, spare=True)
        if not made.is_complete:
            made = _QuantifierLoopBuilder(lemma, self._calls, spare=False)
        formula = shorten_names(made.build_formula())
        helpers = tuple(x for x in self._helpers if x.name in formula.labels("field"))
        return LemmaSource(self._reserve_unique_name(_generate_lemma_name(lemma)), formula, helpers)

    def _reserve_unique_name(self, wanted: str) -> str:
        names = (wanted if i == 1 else f"{wanted}_{i}" for i in count(1))
        name = next(x for x in names if x not in self._taken)
        self._taken.add(name)
        return name

    def _extract_into_helper(self, p: Predicate) -> Predicate:
        """Return the predicate as a call of a new helper, if it is long."""
        if p.formula.size <= MAX_INLINE or not p.formula.labels("fold"):
            return p
        names = [t.variable(f"{sort}#{i}") for i, sort in enumerate(p.sorts)]
        *names, body = shorten_names(t.tuple_of([*names, p.formula.apply(names)])).parts
        parameters = ", ".join(f"{x.label}: {sort}" for x, sort in zip(names, p.sorts, strict=True))
        self._helpers.append(
            helper := HelperMethod(self._reserve_unique_name(p.word), parameters, body)
        )
        return replace(p, formula=t.call(t.field(helper.name), *arguments_with(len(names), {})))


def _generate_lemma_name(lemma: Lemma) -> str:
    def words(value: bool) -> list[str]:
        return list(dict.fromkeys(x.predicate.word for x in lemma.literals if x.value is value))

    premises, conclusions = words(True), words(False)
    if conclusions:
        front = "_and_".join(premises[:2]) + "_implies" if premises else "always"
        return f"{front}_{'_or_'.join(conclusions[:2])}"
    if len(premises) > 1:
        return f"{'_and_'.join(premises[:-1][:2])}_excludes_{premises[-1]}"
    if len(lemma.literals) > 1:
        return f"{premises[0]}_unique"
    return f"{premises[0]}_well_formed" if lemma.constraints else f"never_{premises[0]}"


class _QuantifierLoopBuilder:
    """Chooses the loops that bind a lemma's variables. With ``spare``, a lemma that has no other
    conclusion keeps its last literal as one."""

    def __init__(self, lemma: Lemma, calls: dict[Predicate, Predicate], *, spare: bool) -> None:
        self.lemma = lemma
        self.terms: dict[int, Term] = {}
        self.clauses: list[Term] = []
        self.is_complete = True
        self._numbers = count()
        literals = [
            x._replace(predicate=calls.get(x.predicate, x.predicate)) for x in lemma.literals
        ]
        positive = [x for x in literals if x.value]
        self._negative = [x for x in literals if not x.value]
        is_spared = spare and len(positive) > 1 and not self._negative and not lemma.constraints
        kept = positive[-1:] if is_spared else []
        left = positive[: len(positive) - len(kept)]
        order = sorted(left, key=lambda x: not x.predicate.loops)
        while binder := next((x for x in order if x in left and self._can_bind(x)), None):
            left.remove(binder)
            self._bind_variables_from_literal(binder)
        self._constraints = list(lemma.constraints)
        for i, relation, j in sorted(lemma.constraints, reverse=True):
            sort = lemma.sorts[i]
            is_below_bound = i not in self.terms and j in self.terms and relation != "!="
            if isinstance(sort, IntKind) and is_below_bound:
                self.terms[i], high = self._new_variable("i"), self.terms[j]
                high = t.arithmetic(high, "+", t.name(1)) if relation == "<=" else high
                limits = [t.name(sort.low), high][not sort.low :]
                self.clauses.append(t.loop(self.terms[i], t.call("range", *limits)))
                self._constraints.remove(VariableComparison(i, relation, j))
        self._bind_by_iterating_sorts(range(len(lemma.sorts)))
        self.clauses += [t.test(self._formula_of(x)) for x in (*left, *kept)]

    def _new_variable(self, hint: object) -> Term:
        return t.variable(f"{hint}#{next(self._numbers)}")

    def _can_bind(self, literal: Literal) -> bool:
        p, variables, _ = literal
        needed = {x for i, x in enumerate(variables) if i not in p.bound} - self.terms.keys()
        new = {variables[i] for i in p.bound} - {*self.terms, *needed}
        unbounded = {x for x in variables if is_unbounded(self.lemma.sorts[x])}
        is_optional = bool(p.clauses) and p.clauses[0].kind == "if"
        is_alone = bool(p.clauses) and len(self.lemma.literals) == 1
        is_useful = is_alone or bool(new & unbounded if is_optional else new)
        return is_useful and not needed & unbounded

    def _bind_variables_from_literal(self, literal: Literal) -> None:
        p, variables, _ = literal
        self._bind_by_iterating_sorts([x for i, x in enumerate(variables) if i not in p.bound])
        targets = t.tuple_of(x.parts[0] for x in p.clauses if x.kind == "for").labels("variable")
        fresh = {t.variable(x): self._new_variable(x) for x in targets}
        for clause in (x.substitute(fresh) for x in p.clauses):
            arguments = [self.terms.get(x, t.NONE) for x in variables]
            if clause.kind != "is":
                self.clauses.append(clause.apply(arguments))
                continue
            value = clause.parts[0].apply(arguments)
            if (term := self.terms.setdefault(variables[clause.parts[1].number], value)) != value:
                self.clauses.append(t.test(t.compare(value, "==", term)))

    def _bind_by_iterating_sorts(self, variables: Sequence[int]) -> None:
        for x in variables:
            if x not in self.terms:
                sort = self.lemma.sorts[x]
                self.is_complete &= not is_unbounded(sort)
                self.terms[x] = self._new_variable(sort)
                self.clauses.append(t.loop(self.terms[x], t.name(sort)))

    def _formula_of(self, literal: Literal) -> Term:
        return literal.predicate.formula.apply([self.terms[x] for x in literal.variables])

    def build_formula(self) -> Term:
        """Return the lemma as one expression."""
        compared = [
            t.test(compare_values(self.terms[i], op, self.terms[j], self.lemma.sorts[i]))
            for i, op, j in sorted(self._constraints, key=lambda x: x.relation == "!=")
        ]
        clauses = [*self.clauses, *compared]
        conclusions = [self._formula_of(x) for x in self._negative]
        if not conclusions and clauses[-1].kind == "if":
            conclusions = [t.negate(clauses.pop().parts[0])]
        outside = []
        while clauses and clauses[0].kind == "if":
            outside.append(t.negate(clauses.pop(0).parts[0]))
        loops: list[Term] = []
        for clause in clauses:
            if clause.kind == "if" and loops[-1].kind == "if":
                loops[-1] = t.test(t.conjunction(loops[-1].parts[0], clause.parts[0]))
            else:
                loops.append(clause)
        conclusion = t.disjunction(*conclusions)
        return t.disjunction(*outside, t.fold("all", conclusion, *loops) if loops else conclusion)
