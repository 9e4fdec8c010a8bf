"""Encode a sum of integers in the state, such as ``sum(self.used[n] for n in Node)``.

First-order logic has no sums. So a sum is an uninterpreted function of the variables on which it
depends, with axioms about its sign. Two exact rules relate the sum after a step to the one before:

* a term that is special at one element ``k``, as after ``d[k] = v``, is the sum of the ordinary
  terms, corrected at ``k``;
* a condition that does not depend on the element moves out of the sum.

All of this is true of real sums, so a proof holds for them. But it is not all that is true.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from itertools import count

from ....spec.lang.classes import dataclass
from ...ir import nodes as n
from ...ir.sorts import INT, BoolSort, ElementSort, EnumSort, SetSort, Sort, TupleSort
from . import terms as t
from .environment import Evaluator, SymbolicEnvironment
from .extrema import inputs_of
from .selection import look_up
from .signature import NoFirstOrderEncodingError
from .terms import Function, Term
from .triggers import digest
from .values import TupleValue, Value, as_term

__all__ = ["COUNT", "SumDefinition", "SumEncoder"]

ZERO, ONE = t.int_literal(0), t.int_literal(1)

COUNT = "a count that is used as a number"
"""What a report calls a sum of ones. The source has a ``len`` there, or a list with that length."""

MAX_REWRITES = 48
"""Each rewrite may double a sum. After this many, the rest stays inside the function."""

Summand = Callable[[Term], tuple[Term, Term]]
"""Gives for an element whether it is counted, and the number that it then adds."""


@dataclass(frozen=True, slots=True)
class SumDefinition:
    """The meaning of a function of ``variables``: the sum of ``value`` over each ``element`` that
    satisfies ``guard``."""

    variables: tuple[Term, ...]
    element: Term
    guard: Term
    value: Term


class SumEncoder:
    """The functions for the sums of one symbolic evaluator, with their ``meanings``."""

    def __init__(self, evaluator: Evaluator) -> None:
        self._evaluator, self._signature = evaluator, evaluator.signature
        self.meanings: dict[Function, SumDefinition] = {}
        self._known: dict[SumDefinition, Function] = {}

    def encode(self, e: n.Fold, env: SymbolicEnvironment) -> Term:
        """Encode a sum whose generators range over no sequence but ranges. **Errors**
        NoFirstOrderEncodingError."""
        evaluator = self._evaluator
        if evaluator.collecting:
            for _, inner in evaluator.symbolic_generator_bindings(e.generators, env):
                evaluator.evaluate(e.body, inner)
        return evaluator.wrap_to_skip_obligations(self._encode_rounds)(e.body, e.generators, env)

    def _encode_rounds(
        self, body: n.Expr, generators: Sequence[n.Generator], env: SymbolicEnvironment
    ) -> Term:
        """Sum over the keys of the first domain, since its families may repeat an element."""
        evaluator = self._evaluator
        if not generators:
            return as_term(evaluator.evaluate(body, env))
        g, rest = generators[0], generators[1:]
        if isinstance(g.domain, n.Range) and isinstance(body, n.Literal) and not (rest or g.where):
            rounds = as_term(evaluator.evaluate(n.Size(g.domain), env))
            return t.multiply(as_term(evaluator.evaluate(body, env)), rounds)
        is_dict = isinstance(g.domain.sort, SetSort) and g.domain.sort.is_dict
        key, *values = g.sort.items if is_dict and isinstance(g.sort, TupleSort) else (g.sort,)
        if key != INT and not isinstance(key, ElementSort | EnumSort | BoolSort):
            raise NoFirstOrderEncodingError(
                f"a sum over values of {key}; sum over a sort, a sequence, or a set or dict of "
                "elements or ints, as in `sum(self.used[a] for a in Node)`"
            )

        def summand(x: Term) -> tuple[Term, Term]:
            item: Value = x
            if values:
                entries, extrema = evaluator.evaluate_set(g.domain, env), evaluator.extremum_encoder
                entry = look_up(entries, x, values[0], extrema, evaluator.unfold)
                if entry.value is None:
                    return t.FALSE, ZERO
                inside, item = entry.some, TupleValue((x, entry.value))
            else:
                inside = evaluator.membership_formula(x, g.domain, env)
            inner = env.with_binding(g.name, item)
            where = t.TRUE if g.where is None else evaluator.evaluate_formula(g.where, inner)
            return t.conjunction((inside, where)), self._encode_rounds(body, rest, inner)

        return self.sum_over(key, summand)

    def sum_over(self, sort: Sort, summand: Summand) -> Term:
        """Encode a sum over the values of a scalar sort, of which finitely many are counted."""
        signature, total = self._signature, ZERO
        if isinstance(sort, EnumSort | BoolSort):
            for member in signature.all_values_as_element_families(sort):
                total = t.add(total, t.ite(*summand(as_term(member.value)), ZERO))
            return total
        x = signature.fresh_variable("s", signature.sort_name(sort))
        guard, value = map(self._evaluator.unfold, summand(x))
        if signature.is_embedded_in_integers(sort):
            guard = t.conjunction((*signature.trigger_tag_facts([(x, sort)]), guard))
        return self._rewrite(sort, x, guard, value, count())

    def _rewrite(self, sort: Sort, x: Term, guard: Term, value: Term, done: Iterator[int]) -> Term:
        """Apply the two rules. ``done`` counts the rewrites."""
        value = t.replace_subterms(value, dict.fromkeys(t.conjuncts(guard), t.TRUE))
        if guard is t.FALSE or value is ZERO:
            return ZERO

        def assuming(test: Term, outcome: Term) -> tuple[Term, Term]:
            a, b = (t.replace_subterms(y, {test: outcome}) for y in (guard, value))
            return a, b

        tests = list(_tests_in(x, guard, value)) if next(done) < MAX_REWRITES else []
        for test in tests:
            if test.op == "=" and (equation := t.match_variable_equation(test, (x,))):
                ordinary, point = assuming(test, t.FALSE), dict([equation])
                new, old = (
                    t.substitute(t.ite(*pair, ZERO), point) for pair in ((guard, value), ordinary)
                )
                return t.add(t.add(self._rewrite(sort, x, *ordinary, done), new), old, -1)
        for test in (y for y in tests if x not in y.free):
            a, b = (self._rewrite(sort, x, *assuming(test, y), done) for y in (t.TRUE, t.FALSE))
            return t.ite(test, a, b)
        inputs = dict.fromkeys(y for z in (guard, value) for y in inputs_of(z, {x}) if y is not x)
        variables = {y: t.variable(f"sum!{i}", y.sort) for i, y in enumerate(inputs)}
        element = t.variable("summed!", x.sort)
        guard, value = (t.replace_subterms(y, {**variables, x: element}) for y in (guard, value))
        meaning = SumDefinition(tuple(variables.values()), element, guard, value)
        return t.apply_function(self._declare(sort, meaning), tuple(variables))

    def _declare(self, sort: Sort, meaning: SumDefinition) -> Function:
        signature, variables = self._signature, meaning.variables
        guard, value = map(t.alpha_normalise, (meaning.guard, meaning.value))
        key = SumDefinition(variables, meaning.element, guard, value)
        if key in self._known:
            return self._known[key]
        name = f"sum.{digest(t.ite(guard, value, ZERO))[:8]}"
        while any(f.name == name for f in self.meanings):
            name += "+"
        function = self._known[key] = Function(name, tuple(y.sort for y in variables), t.INT)
        self.meanings[function] = meaning
        signature.approximated[function] = COUNT if meaning.value is ONE else "a sum"
        total = t.apply_function(function, variables)

        def each(claim: Term) -> Term:
            f = signature.make_guarded_element_family("s", sort, lambda _: t.TRUE)
            point = {meaning.element: as_term(f.value)}
            counted = t.conjunction((f.guard, t.substitute(meaning.guard, point)))
            return t.forall(f.binders, counted, t.substitute(claim, point), f.patterns)

        def at_most(a: Term, b: Term) -> Term:
            return t.compare("<=", a, b)

        bounds = t.conjunction((at_most(ZERO, total), each(at_most(meaning.value, total))))
        signs = (
            t.implies(each(at_most(ZERO, meaning.value)), bounds),
            t.implies(each(at_most(meaning.value, ZERO)), at_most(total, ZERO)),
        )
        signature.axioms[function] = [t.forall(variables, t.TRUE, y, [(total,)]) for y in signs]
        return function


def _tests_in(x: Term, *roots: Term) -> Iterator[Term]:
    """Yield the formulas outside quantifiers. Those without ``x`` are not entered."""
    work, seen = list(roots), {t.TRUE, t.FALSE}
    for y in work:  # the list grows during iteration
        if y not in seen:
            seen.add(y)
            if y.sort == t.BOOL:
                yield y.args[0] if y.op == "not" else y
            if x in y.free and not y.binders:
                work += y.args
