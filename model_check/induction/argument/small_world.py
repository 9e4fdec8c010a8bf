"""Decide a query in a small structure, by expanding its quantifiers. Nothing here is trusted.

Each sort has a few elements, and each set of messages a few symbolic rows, so the size of the
formula does not depend on how many messages are possible. The answer is a counterexample, or else
the lemmas that exclude one, which are then the premises to try for every size. A lemma joins the
query only once a model violates it, and integers are bit vectors; each makes Z3 several times
faster on logs.

The prover knows only axioms about a threshold such as a majority. For a counterexample, its sort
has the sets that really meet it. Integers range over a short interval, so a counterexample may be
spurious if a formula computes an index beyond that; :mod:`.python_replay` finds that out.
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import cache
from itertools import combinations, pairwise, product
from typing import Any, NamedTuple

import z3  # type: ignore[import-untyped]  # ships no types

from ...backends.fol import terms as t
from ...backends.fol import values as v
from ...backends.fol.intersections import Measure, Threshold
from ...backends.fol.signature import strip_name_prefixes
from ...backends.fol.smtlib import sorts_in
from ...backends.fol.solver import Problem, SolverAnswer
from ...backends.fol.terms import Function, Term
from ...backends.z3_limits import fit_resource_limit
from ..solving.queries import QueryEncoder

__all__ = ["HIGH", "LEMMA", "LOW", "Bounds", "SmallWorld"]

LOW, HIGH = -1, 4
"""The integers of a quantifier. Stored ones stay below ``HIGH``, so that a step may add one."""
LONG_TEXT = 1_500
"""A subformula of more characters gets a name, which keeps the text linear in the formula."""
SHRINKING_RESOURCES = 200_000
LEMMA = "lemma."
NARROW = 4
"""The bits of a stored integer. Arithmetic has more, so that it does not overflow."""
BIT_VECTOR_OPERATORS = {
    "implies": "=>", "<=": "bvsle", "<": "bvslt", "+": "bvadd", "-": "bvsub", "*": "bvmul",
    "mod": "bvsmod",
}  # fmt: skip

Binding = Mapping[Term, Term]


class Bounds(NamedTuple):
    """The size of a sort whose elements are counted, of any other sort, and of each relation.
    With 0 ``voters``, nothing is counted, and thresholds obey only the prover's axioms."""

    voters: int
    elements: int
    rows: int
    sizes: tuple[tuple[str, int], ...] = ()
    """The sorts that have a size of their own, by their names in the source."""
    integers: tuple[int, ...] = ()
    """Further integers that may be stored."""


class SmallWorld:
    """One query within some bounds. Call :meth:`solve`; then :meth:`find_needed_lemmas` if it is
    unsatisfiable, or :meth:`shrink` and :meth:`evaluate` if it is satisfiable."""

    longest = 2
    """The most items of a stored sequence."""

    def __init__(self, encoder: QueryEncoder, problem: Problem, bounds: Bounds) -> None:
        self._signature, self._thresholds = encoder.signature, encoder.thresholds
        self._bounds, self._meanings = bounds, encoder.evaluator.named_dicts.meanings
        self._sums = encoder.evaluator.counts.sums.meanings
        self._majorities = {x.domain[1]: x.domain[0] for x in self._thresholds.links}
        self._more = sorted(
            {y for x in bounds.integers for y in (x, x + 1)} - {*range(LOW, HIGH + 1)}
        )
        self._lines: list[str] = []
        self._macros = 0
        self._rows: dict[Function, list[list[Term]]] = {}
        """For each row of a relation: whether it is present, and then its columns."""
        self._switches: list[Term] = []
        """The atoms that put an element into a set."""
        self.declared: dict[Function, None] = {}
        self._text, self.elements = cache(self._format), cache(self._declare_sort)
        self._context = z3.Context()
        self._parser: Any = z3.ParserContext(self._context)
        self._solver: Any = z3.SimpleSolver(ctx=self._context)
        self._model: Any = None
        self._assumed: list[Any] = []
        self._lemmas: list[tuple[str, str]] = []
        self._waiting: list[tuple[Any, Any]] = []
        """The switch and the formula of each lemma that no model has violated yet."""
        self._stored_bits = max([NARROW, *(x.bit_length() + 1 for x in self._more)])
        self._constant_bits, self._bits = _choose_widths(self._stored_bits, problem)
        sorts = {sort for _, f in problem for sort in sorts_in(f) if bounds.voters}
        self._found = {x: y for x, y in self._thresholds.found.items() if x in sorts}
        claims = self._thresholds.intersections() if self._found else ()
        implied = {self._thresholds.axiom(x) for x in claims if not x.has_electorates}
        for name, f in problem:
            if f in implied:  # by the real counts
                continue
            if name.startswith(LEMMA):
                self._lemmas.append((name, self._text(f)))
            else:
                self._assert(f)
        for f in self._count_for_real() if bounds.voters else ():
            self._assert(f)

    # ------------------------------------------------------------------------------- solving
    def solve(self, resources: int) -> tuple[SolverAnswer, int]:
        """Return the answer, and the work that it took."""
        solver = self._solver
        solver.set(relevancy=0, ctrl_c=False)
        for x in self._parse("true"):
            z3.Z3_solver_assert(self._context.ref(), solver.solver, x.as_ast())
        formulas = self._parse(*(text for _, text in self._lemmas))
        switches = (z3.Bool(name, self._context) for name, _ in self._lemmas)
        self._waiting = [*zip(switches, formulas, strict=True)]
        return self._check(resources), self._work

    @property
    def _work(self) -> int:
        statistics = self._solver.statistics()
        return int(statistics.get_key_value("rlimit count")) if len(statistics) else 0

    def _check(self, resources: int, *assumed: Any) -> SolverAnswer:
        """Look for a model of all lemmas and of these formulas, and keep it."""
        most = self._work + resources
        while (left := most - self._work) > 0:
            self._solver.set(rlimit=fit_resource_limit(left))
            if (answer := self._solver.check(*assumed, *self._assumed)) != z3.sat:
                return SolverAnswer(str(answer))
            model = self._solver.model()
            wrong = (
                i for i, x in enumerate(self._waiting) if not z3.is_true(model.eval(x[1], True))
            )
            if (first := next(wrong, None)) is None:
                self._model = model
                return SolverAnswer.SATISFIABLE
            switch, formula = self._waiting.pop(first)
            self._solver.add(z3.Implies(switch, formula))
            self._assumed.append(switch)
        return SolverAnswer.UNKNOWN

    def find_needed_lemmas(self, resources: int) -> list[str]:
        """Return an unsat core, minimised with this much work for each lemma."""
        core = [*self._solver.unsat_core()]
        self._solver.set(rlimit=fit_resource_limit(resources))
        for x in [*core]:
            fewer = [y for y in core if not y.eq(x)]
            if len(fewer) < len(core) and self._solver.check(fewer) == z3.unsat:
                core = [*self._solver.unsat_core()]
        return [x.decl().name().removeprefix(LEMMA) for x in core]

    def shrink(self) -> None:
        """Remove from the counterexample the elements of sets that it does not need."""
        for absent in self._parse(*(self._text(t.negate(x)) for x in self._switches)):
            if (
                z3.is_true(self._model.eval(absent, True))
                or self._check(SHRINKING_RESOURCES, absent) is SolverAnswer.SATISFIABLE
            ):
                self._solver.add(absent)

    def evaluate(self, f: Term) -> Term | None:
        """Return the value of a closed term as a literal; None if the query does not mention it."""
        if f.op in ("true", "false", "number", "member"):
            return f
        if not all(x in self.declared for x in t.function_symbols_in(f)):
            return None
        text = self._text(f)
        value = self._model.eval(self._parse(f"(= {text} {text})")[0].arg(0), True)
        if f.sort == t.BOOL:
            return t.TRUE if z3.is_true(value) else t.FALSE
        if f.sort == t.INT:
            return t.int_literal(value.as_signed_long()) if z3.is_bv_value(value) else None
        return t.enum_member(value.decl().name(), f.sort)

    def list_members(self, x: v.SetValue) -> Iterator[v.Value]:
        """Yield the elements of a set in the model, as far as the query mentions it."""
        for family in self.list_families(x):
            for each in self.list_bindings(family.binders, family.guard):
                if self.evaluate(t.substitute(family.guard, each)) is t.TRUE:
                    yield v.substitute_in_value(family.value, each)

    def list_families(self, x: v.SetValue) -> list[v.ElementFamily]:
        """Return the parts of a set that the query mentions."""
        known = self.declared.keys()
        return [f for f in v.element_families(x) if known >= {*t.function_symbols_in(f.guard)}]

    def _parse(self, *formulas: str) -> Any:
        lines, self._lines = [*self._lines, *(f"(assert {x})" for x in formulas)], []
        return self._parser.from_string("\n".join(lines))

    def _assert(self, f: Term) -> None:
        self._lines.append(f"(assert {self._text(f)})")

    # ------------------------------------------------------------------------------- symbols
    def _declare_sort(self, sort: str) -> list[Term]:
        if sort == t.BOOL:
            return [t.FALSE, t.TRUE]
        if sort == t.INT:
            return [*map(t.int_literal, (*range(LOW, HIGH + 1), *self._more))]
        names = self._signature.enums.get(sort)
        names = names or tuple(f"{sort}{i + 1}" for i in range(self._size_of(sort)))
        members = " ".join(f"(|{x}|)" for x in names)
        self._lines.append(f"(declare-datatypes ((|{sort}| 0)) (({members})))")
        return [t.enum_member(x, sort) for x in names]

    def _size_of(self, sort: str) -> int:
        voters, elements, rows, sizes, _ = self._bounds
        if sort.endswith("/object"):
            return 2 * rows
        if sort in self._found:  # by Sperner's theorem, there are no more minimal sets
            size = self._size_of(self._found[sort].measure.element.sort)
            return math.comb(size, size // 2)
        if voters and sort in self._majorities:
            size = self._size_of(self._majorities[sort])
            return math.comb(size, size // 2 + 1)
        is_counted = any(x.measure.element.sort == sort for x in self._found.values())
        return dict(sizes).get(strip_name_prefixes(sort), voters if is_counted else elements)

    def _declare(self, f: Function) -> None:
        if f in self.declared:
            return
        self.declared[f] = None
        *domains, _ = map(self.elements, (*f.domain, f.range))
        if f in self._meanings:
            variables, meaning = self._meanings[f]
            self._define(f.name, variables, f.range, self._text(meaning))
            return
        if (summed := self._sums.get(f)) is not None:
            addend, total = t.ite(summed.guard, summed.value, t.int_literal(0)), t.int_literal(0)
            for x in self.elements(summed.element.sort):
                total = t.add(total, t.substitute(addend, {summed.element: x}))
            self._define(f.name, summed.variables, t.INT, self._text(total))
            return
        is_set = f in self._signature.relations
        if is_set and t.INT in f.domain:
            self._declare_by_rows(f)
            return
        sorts = " ".join(map(self._format_sort, f.domain))
        if f.range == t.INT:
            bits = self._constant_bits if f.name.startswith("const.") else self._stored_bits
            self._lines.append(f"(declare-fun |{f.name}#| ({sorts}) (_ BitVec {bits}))")
            xs = [t.variable(f"x{i}", sort) for i, sort in enumerate(f.domain)]
            stored = _call(f"|{f.name}#|", [*map(self._text, xs)])
            self._define(f.name, xs, t.INT, f"((_ sign_extend {self._bits - bits}) {stored})")
        else:
            self._lines.append(f"(declare-fun |{f.name}| ({sorts}) |{f.range}|)")
        every = (t.apply_function(f, x) for x in product(*domains))
        if is_set:
            self._switches += every
        elif f.range == t.INT and f.domain.count(t.INT) < 2 and f.name[:1] != "%":
            for x in every:
                self._bound_integer(x)
        elif f.name.endswith(".<="):
            for x in every:
                low, high = map(domains[0].index, x.args)
                self._assert(x if low <= high else t.negate(x))

    def _bound_integer(self, x: Term) -> None:
        """Keep a value among the integers of the quantifiers. A constant may have any."""
        is_length, is_stored = x.name.endswith("/len"), x.name.startswith("$")
        if x.name.startswith("const."):
            self._assert(t.compare("<=", x, t.int_literal(HIGH)) if is_length else t.TRUE)
            return
        most = t.int_literal(self.longest if is_length else HIGH - is_stored)
        more = () if is_length else self._bounds.integers if is_stored else self._more
        is_other = t.disjunction(t.equal(x, t.int_literal(y)) for y in more)
        self._assert(t.disjunction((t.compare("<=", t.int_literal(LOW), x), is_other)))
        self._assert(t.disjunction((t.compare("<=", x, most), is_other)))

    def _declare_by_rows(self, f: Function) -> None:
        columns = [*enumerate((t.BOOL, *f.domain))]
        rows = self._rows[f] = [
            [t.apply_function(Function(f"{f.name}@{k}.{i}", (), sort)) for i, sort in columns]
            for k in range(self._bounds.rows)
        ]
        for earlier, later in pairwise(rows):  # breaks their symmetry
            self._assert(t.implies(later[0], earlier[0]))
        self._switches += [x[0] for x in rows]
        xs = [t.variable(f"x{i}", sort) for i, sort in enumerate(f.domain)]
        body = t.disjunction(t.conjunction((on, *map(t.equal, xs, row))) for on, *row in rows)
        self._define(f.name, xs, t.BOOL, self._text(body))

    # ------------------------------------------------------------------------------- counting
    def _count_for_real(self) -> Iterator[Term]:
        """Yield the formulas that give thresholds and sizes their real meaning."""
        for sort, threshold in self._found.items():
            yield from self._define_threshold(self.elements(sort), threshold)
        for size, region in self._thresholds.sizes.items():
            if size.function in self.declared:
                x = region.measure.element
                inside = (t.substitute(region.contains, {x: y}) for y in self.elements(x.sort))
                yield t.equal(size, self._weigh(region.measure, inside))

    def _define_threshold(self, sets: Sequence[Term], threshold: Threshold) -> Iterator[Term]:
        """Each set of the sort meets the threshold, and any set that does contains one of them."""
        measure, member = threshold.measure, self._signature.encode_quorum_membership
        voters = self.elements(measure.element.sort)
        table = [[member(threshold.sort, x, q) for x in voters] for q in sets]
        if threshold.has_electorate:  # there are too many of those to list them all
            f = Function(f"{sets[0].sort}.electorate", (voters[0].sort, sets[0].sort), t.BOOL)
            for q, row in zip(sets, table, strict=True):
                whole = self._weigh(measure, (t.apply_function(f, (x, q)) for x in voters))
                yield threshold.is_met(self._weigh(measure, row), whole)
            return
        total = {measure.total: self._weigh(measure, [t.TRUE] * len(voters))}
        is_met = {
            some: t.replace_subterms(threshold.is_met(self._weigh(measure, some)), total)
            for some in product((t.FALSE, t.TRUE), repeat=len(voters))
        }
        if measure.weight.op == "number":  # all sets of the least size that suffices, in order
            is_too_few = t.TRUE
            for size in range(len(voters) + 1):
                chosen = [*combinations(range(len(voters)), size)]
                suffices = is_met[(t.TRUE,) * size + (t.FALSE,) * (len(voters) - size)]
                cells = (
                    x if i in chosen[k % len(chosen)] else t.negate(x)
                    for k, row in enumerate(table)
                    for i, x in enumerate(row)
                )
                yield t.implies(t.conjunction((is_too_few, suffices)), t.conjunction(cells))
                is_too_few = t.negate(suffices)
            return
        for row in table:
            yield t.implies(threshold.reachable, threshold.is_met(self._weigh(measure, row)))
        for some, suffices in is_met.items():
            within = (t.conjunction(map(t.implies, row, some)) for row in table)
            yield t.implies(suffices, t.disjunction(within))

    def _weigh(self, measure: Measure, inside: Iterable[Term]) -> Term:
        total = zero = t.int_literal(0)
        for x, is_in in zip(self.elements(measure.element.sort), inside, strict=True):
            weight = t.substitute(measure.weight, {measure.element: x})
            total = t.add(total, t.ite(is_in, weight, zero))
        return total

    # ------------------------------------------------------------------------------ expansion
    def list_bindings(self, binders: Sequence[Term], guard: Term) -> list[Binding]:
        """Return the values of some variables that may satisfy a guard. A variable that a relation
        binds ranges over its rows, and any other over its sort."""
        choices: list[list[Binding]] = []
        left = [*binders]
        for atom in t.conjuncts(guard):
            if atom.function in self._rows and (own := [x for x in left if x in atom.args]):
                rows = self._rows[atom.function]
                choices.append([{x: row[1 + atom.args.index(x)] for x in own} for row in rows])
                left = [x for x in left if x not in own]
        choices.extend([{x: value} for value in self.elements(x.sort)] for x in left)
        return [{x: y for part in each for x, y in part.items()} for each in product(*choices)]

    def _format(self, f: Term) -> str:
        """Return SMT-LIB without quantifiers. The body of each is a macro, which Z3 expands."""
        if f.op in ("var", "member"):
            self.elements(f.sort)
            return f"|{f.name}|"
        if f.op == "number":
            return f"(_ bv{f.value % (1 << self._bits)} {self._bits})"
        if f.binders:
            body, is_all = f.args[0], f.op == "forall"
            name, xs = self._define_macro(body, self._text(body))
            found = self.list_bindings(f.binders, t.negate(body) if is_all else body)
            calls = [_call(name, [self._text(each.get(x, x)) for x in xs]) for each in found]
            text = _call("and" if is_all else "or", calls)
        elif f.function is not None:
            self._declare(f.function)
            text = _call(f"|{f.name}|", [*map(self._text, f.args)])
        elif f.op == "div":  # that of bit vectors rounds towards zero
            multiple = t.add(f.args[0], t.remainder(*f.args), -1)
            text = _call("bvsdiv", [self._text(multiple), self._text(f.args[1])])
        else:
            text = _call(BIT_VECTOR_OPERATORS.get(f.op, f.op), [*map(self._text, f.args)])
        if len(text) <= LONG_TEXT:
            return text
        name, xs = self._define_macro(f, text)
        return _call(name, [*map(self._text, xs)])

    def _define_macro(self, f: Term, text: str) -> tuple[str, list[Term]]:
        self._macros += 1
        name, xs = f"macro{self._macros}", sorted(f.free, key=lambda x: x.name)
        self._define(name, xs, f.sort, text)
        return name, xs

    def _define(self, name: str, xs: Sequence[Term], sort: str, text: str) -> None:
        head = " ".join(f"(|{x.name}| {self._format_sort(x.sort)})" for x in xs)
        self._lines.append(f"(define-fun |{name}| ({head}) {self._format_sort(sort)} {text})")

    def _format_sort(self, sort: str) -> str:
        return f"(_ BitVec {self._bits})" if sort == t.INT else f"|{sort}|"


def _choose_widths(stored: int, problem: Problem) -> tuple[int, int]:
    """Return the bits of a constant, which must reach past each literal, and of arithmetic."""
    terms = [x for _, f in problem for x in _list_arithmetic(f)]
    constant = max([stored, *(x.value.bit_length() + 1 for x in terms)])
    small = [*map(t.int_literal, range(LOW, HIGH))]
    has_product = any(x.op == "*" and not any(y in small for y in x.args) for x in terms)
    return constant, constant + (constant if has_product else 0) + 3


@cache
def _list_arithmetic(f: Term) -> tuple[Term, ...]:
    return tuple(x for x in t.subterms(f) if x.op in ("number", "*"))


def _call(name: str, arguments: Sequence[str]) -> str:
    return f"({name} {' '.join(arguments)})" if arguments else name
