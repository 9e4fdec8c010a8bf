"""Encode the greatest or least element of a set by a function that an axiom defines.

The axiom says: if the set is not empty, the function's value is in it and bounds it. Every set of
an instance is finite, so such a value exists, and the axiom excludes no instance. The function's
arguments are the variables and the parameters of the action on which the set depends.

If the default for an empty set is an integer literal, the axiom covers that case too. Otherwise
every use of the function must repeat the quantifier that tests for emptiness, and each copy gives
the solver another Skolem term.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Sequence
from dataclasses import field, replace
from functools import cache

from ....spec.lang.classes import dataclass
from ...ir.sorts import INT, Sort
from . import linear
from . import terms as t
from .signature import Signature
from .terms import Function, Term
from .triggers import digest, without_tags
from .values import ElementFamily, as_term

__all__ = ["ExtremumDefinition", "ExtremumEncoder", "free_variables_and_parameters", "inputs_of"]

RESULT = "extremum!"
LARGE_TERM = 24


@dataclass(frozen=True, slots=True)
class ExtremumDefinition:
    """The meaning of a function of ``variables``: that value ``result`` of the ``families`` which
    satisfies ``law``. If the families are empty it is ``default``, or arbitrary without one."""

    variables: tuple[Term, ...]
    families: tuple[ElementFamily, ...]
    result: Term
    law: Term
    default: Term | None


@dataclass
class ExtremumEncoder:
    """The functions for ``max`` and ``min`` of one signature, with their ``meanings``."""

    signature: Signature
    meanings: dict[Function, ExtremumDefinition] = field(default_factory=dict)
    _known: dict[Term, Function] = field(default_factory=dict)
    choices: int = 0
    """How often a formula has asked for just any element of a set."""

    def encode(
        self,
        families: Sequence[ElementFamily],
        sort: Sort,
        unfold: Callable[[Term], Term],
        *,
        greatest: bool | None,
        default: Term | None = None,
    ) -> tuple[Term, Term]:
        """Return the formula that the families have an element, and the extreme one if they do;
        if not, the literal ``default``. ``unfold`` replaces named formulas by their definitions.
        If ``greatest`` is None, any element will do (Hilbert's epsilon)."""
        if default is not None and all(f.guard is t.FALSE for f in families):
            return t.FALSE, default
        self.choices += greatest is None
        pairs = [(unfold(f.guard), unfold(as_term(f.value))) for f in families]
        bound = {x for f in families for x in f.binders}
        inputs = [
            x for pair in pairs for part in pair for x in inputs_of(part, bound) if x not in bound
        ]
        variables = {
            x: t.variable(f"{RESULT}{i}", x.sort) for i, x in enumerate(dict.fromkeys(inputs))
        }
        lifted = tuple(
            ElementFamily(
                f.binders,
                t.replace_subterms(guard, variables),
                t.replace_subterms(value, variables),
                tuple(
                    tuple(t.replace_subterms(p, variables) for p in ps)
                    for ps in f.patterns
                    if all(
                        x in variables or x in bound
                        for p in ps
                        for x in free_variables_and_parameters(p)
                    )
                ),
            )
            for f, (guard, value) in zip(families, pairs, strict=True)
        )
        function = self._declare_extremum_function(
            tuple(variables.values()), lifted, sort, default, greatest=greatest
        )
        return _encode_nonempty(families), t.apply_function(function, tuple(variables))

    def encode_first(
        self, families: Sequence[ElementFamily], unfold: Callable[[Term], Term]
    ) -> Term:
        """Return the least of some integers, of which there is at least one. A scan stops there,
        and its proof needs the round before, a number that the solver would not think of."""
        found = self.encode(families, INT, unfold, greatest=False)[1]
        assert found.function is not None
        meaning, axioms = self.meanings[found.function], self.signature.axioms[found.function]
        value = t.apply_function(found.function, meaning.variables)
        for f in (x for x in meaning.families if len(x.binders) == 1):
            offset = linear.normalise(t.add(as_term(f.value), f.binders[0], -1))
            if offset.keys() <= {linear.ONE}:
                before = t.add(value, t.int_literal(1 + offset.get(linear.ONE, 0)), -1)
                missed = t.negate(t.substitute(f.guard, {f.binders[0]: before}))
                if (axiom := t.forall(meaning.variables, t.TRUE, missed, [(value,)])) not in axioms:
                    axioms.append(axiom)
        return found

    def encode_described(
        self,
        families: Sequence[ElementFamily],
        sort: Sort,
        unfold: Callable[[Term], Term],
        result: Term,
        law: Term,
        fact: Term,
        what: str,
    ) -> Term:
        """Return an element ``result`` of the families that satisfies ``law``, as one of them must.
        The solver is only given ``fact``, which has to follow from that, or from their being empty.
        A report calls the result ``what``.
        """
        signature = self.signature
        families = [
            replace(f, guard=unfold(f.guard), value=unfold(as_term(f.value))) for f in families
        ]
        is_member = t.disjunction(
            t.exists(f.binders, f.guard, t.equal(result, as_term(f.value)), f.patterns)
            for f in families
        )
        tags = (
            ()
            if signature.is_embedded_in_integers(sort)
            else signature.trigger_tag_facts([(result, sort)])
        )
        law, some = t.conjunction((is_member, unfold(law))), _encode_nonempty(families)
        fact = t.conjunction((t.implies(some, t.conjunction((is_member, *tags))), unfold(fact)))
        found = (x for part in (law, fact) for x in free_variables_and_parameters(part))
        inputs = tuple(dict.fromkeys(x for x in found if x is not result))
        variables = tuple(t.variable(f"{RESULT}{i}", x.sort) for i, x in enumerate(inputs))
        own = t.variable(RESULT, result.sort)

        def lift(x: Term) -> Term:
            return t.replace_subterms(x, {**dict(zip(inputs, variables, strict=True)), result: own})

        key = _make_key(lift(law), (*variables, own))
        if key not in self._known:
            name = f"kth.{digest(lift(law))[:8]}"
            while any(f.name == name for f in self.meanings):
                name += "+"
            function = self._known[key] = Function(name, tuple(x.sort for x in inputs), own.sort)
            lifted = (
                ElementFamily(f.binders, lift(f.guard), lift(as_term(f.value))) for f in families
            )
            self.meanings[function] = ExtremumDefinition(
                variables, (*lifted,), own, lift(law), None
            )
            value = t.apply_function(function, variables)
            axiom = t.substitute(lift(fact), {own: value})
            signature.axioms[function] = [t.forall(variables, t.TRUE, axiom, [(value,)])]
            signature.approximated[function] = what
        return t.apply_function(self._known[key], inputs)

    def _declare_extremum_function(
        self,
        variables: tuple[Term, ...],
        families: tuple[ElementFamily, ...],
        sort: Sort,
        default: Term | None,
        *,
        greatest: bool | None,
    ) -> Function:
        signature = self.signature
        result = t.variable(RESULT, signature.sort_name(sort))
        members, bounds = [], []
        for f in families:
            value = as_term(f.value)
            low, high = (value, result) if greatest else (result, value)
            members.append(t.exists(f.binders, f.guard, t.equal(result, value), f.patterns))
            if greatest is not None:
                within = signature.less_or_equal(sort, low, high)
                bounds.append(t.forall(f.binders, f.guard, within, f.patterns))
        has_value = _encode_nonempty(families)
        if default is not None:
            members.append(t.conjunction((t.equal(result, default), t.negate(has_value))))
            has_value = t.TRUE
        # The arguments range over all integers, so the result need not belong to an integer order.
        tags = (
            []
            if signature.is_embedded_in_integers(sort)
            else signature.trigger_tag_facts([(result, sort)])
        )
        law = t.conjunction((t.disjunction(members), *bounds, *tags))
        key = _make_key(law, (*variables, result))
        if key not in self._known:
            # All styles must choose the same name, for a certificate to serve them all.
            kind = {True: "max", False: "min", None: "choice"}[greatest]
            name = f"{kind}.{digest(law)[:8]}"
            while any(f.name == name for f in self.meanings):
                name += "+"
            function = Function(name, tuple(x.sort for x in variables), result.sort)
            self._known[key] = function
            self.meanings[function] = ExtremumDefinition(variables, families, result, law, default)
            value = t.apply_function(function, variables)
            axiom = t.implies(has_value, t.substitute(law, {result: value}))
            signature.axioms[function] = [t.forall(variables, t.TRUE, axiom, [(value,)])]
        return self._known[key]


def _make_key(law: Term, variables: Sequence[Term]) -> Term:
    """Identify a function. The key keeps its variables, even if its law is simplified to false."""
    described = Function("described", (t.BOOL, *(x.sort for x in variables)), t.BOOL)
    return t.alpha_normalise(t.apply_function(described, (law, *variables)))


def _encode_nonempty(families: Sequence[ElementFamily]) -> Term:
    return t.disjunction(t.exists(f.binders, f.guard, t.TRUE, f.patterns) for f in families)


def inputs_of(term: Term, bound: Collection[Term]) -> list[Term]:
    """Return what becomes an argument of the function: variables, parameters, and each large
    subterm without bound variables, of which the axiom would otherwise have many copies."""
    if _tree_size(without_tags(term)) <= 10 * LARGE_TERM:
        return free_variables_and_parameters(term)
    outer, seen, work = term.free.difference(bound), set[Term](), [without_tags(term)]
    large: dict[Term, Term] = {}
    for x in work:  # the list grows during iteration
        if x not in seen and _tree_size(x) > LARGE_TERM:
            seen.add(x)
            if x.free <= outer and not any(y.binders for y in t.subterms(x)):
                large[x] = t.apply_function(Function(f"large {len(large)}", (), x.sort))
            else:
                work += x.args
    rest = t.replace_subterms(term, large) if large else term
    return [*large, *free_variables_and_parameters(rest)]


@cache
def _tree_size(term: Term) -> int:
    return 1 + sum(map(_tree_size, term.args))


def free_variables_and_parameters(term: Term) -> list[Term]:
    """Return the free variables of a term, and the constants that stand for parameters."""
    return [
        x
        for x in (*t.subterms(without_tags(term)), *t.subterms(term))
        if x in term.free or (x.op == "app" and not x.args and "!" in x.name)
    ]
