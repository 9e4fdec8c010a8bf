"""Turn the instances in Z3's proof by triggers into those of a record. Nothing here is trusted.

Z3's proof is about the flat form (:mod:`..certificates.flat_form`), in which a nested quantifier is
a predicate of its free variables. A record has a closed copy of it in each instance of the outer
ones. Z3 reasons up to equality, so some of its instances fit no copy exactly. Those go to every
copy, and the search by models adds what is still missing.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from functools import cache, reduce
from typing import Any

import z3  # type: ignore[import-untyped]  # ships no types

from ...backends.fol import terms as t
from ...backends.fol.hoisting import has_quantifier
from ...backends.fol.signature import Signature
from ...backends.fol.solver import Problem
from ...backends.fol.terms import Term
from ..argument.instantiation import InstanceSearch, any_element
from ..argument.partial_model import PartialModel
from ..certificates.flat_form import (
    FlatForm,
    FlatInstance,
    FlatRefutation,
    free_variables,
    is_universal,
)

__all__ = ["GuidedSearch"]

Values = Mapping[Term, Term]
"""Closed terms for some variables."""

OPERATORS: dict[int, Callable[..., Term]] = {
    z3.Z3_OP_NOT: t.negate,
    z3.Z3_OP_AND: lambda *x: t.conjunction(x),
    z3.Z3_OP_OR: lambda *x: t.disjunction(x),
    z3.Z3_OP_ITE: t.ite,
    z3.Z3_OP_EQ: t.equal,
    z3.Z3_OP_LE: lambda x, y: t.compare("<=", x, y),
    z3.Z3_OP_GE: lambda x, y: t.compare("<=", y, x),
    z3.Z3_OP_LT: lambda x, y: t.compare("<", x, y),
    z3.Z3_OP_GT: lambda x, y: t.compare("<", y, x),
    z3.Z3_OP_ADD: lambda *x: reduce(t.add, x),
    z3.Z3_OP_MUL: lambda *x: reduce(t.multiply, x),
    z3.Z3_OP_TRUE: lambda: t.TRUE,
    z3.Z3_OP_FALSE: lambda: t.FALSE,
}


class _NoCopyError(Exception):
    """A term of Z3's proof needs a copy of a quantifier that no instance has made yet."""


class GuidedSearch(InstanceSearch):
    """A search for instances that starts from those in Z3's proof of the same problem with
    triggers."""

    def __init__(
        self, signature: Signature, flat: FlatForm, proof: FlatRefutation, problem: Problem
    ) -> None:
        super().__init__(signature, PartialModel(), problem, (), 0)
        self._flat, self._functions = flat, proof.functions
        self._copies: dict[Term, dict[Term, tuple[Term, Values]]] = defaultdict(dict)
        """For a quantifier without hints: each copy, with its source and the values in it."""
        self._visited: set[tuple[Term, Term]] = set()
        self._read: dict[int, Term] = {}
        self._witnesses: dict[Term, tuple[Term, ...]] = {}
        for (_, given), (_, renamed) in zip(problem, self.problem, strict=True):
            self._note_copies(given, renamed, {})
        waiting, is_exact = [*proof.instances], True
        while waiting:
            later = [x for x in waiting if not self._follow(x, is_exact=is_exact)]
            if len(later) == len(waiting) and not is_exact:
                break
            waiting, is_exact = later, len(later) < len(waiting)

    def _note_copies(self, source: Term, copy: Term, values: Values) -> None:
        """Instances simplify nothing, so a copy has the shape of its source."""
        if not has_quantifier(source) or (source, copy) in self._visited:
            return
        self._visited.add((source, copy))
        if source.binders and not copy.free:
            self._copies[_without_hints(source)].setdefault(copy, (source, values))
            if copy in self._witnessed:
                self._skolemise_copy(copy, source, values)
        for pair in zip(source.args, copy.args, strict=True):
            self._note_copies(*pair, values)

    def _skolemise_copy(self, copy: Term, source: Term, values: Values) -> tuple[Term, ...]:
        self._skolemise(copy, 0)
        if copy not in self._witnesses:
            self._witnesses |= {x.quantifier: x.chosen for x in self.instances if x.is_witness}
        own = dict(zip(source.binders, self._witnesses[copy], strict=True))
        self._note_copies(source.args[0], self._witnessed[copy], {**values, **own})
        return self._witnesses[copy]

    def _list_copies(
        self, q: Term, values: Values, *, is_exact: bool
    ) -> Iterator[tuple[Term, Term, Values]]:
        """Yield the copies with these values, or else those that differ in the fewest."""
        copies = [(x, *rest) for x, rest in self._copies[_without_hints(q)].items()]
        misses = [sum(own.get(x) is not y for x, y in values.items()) for _, _, own in copies]
        if not copies or (is_exact and min(misses)):
            raise _NoCopyError
        return (x for x, count in zip(copies, misses, strict=True) if count == min(misses))

    def _follow(self, instance: FlatInstance, *, is_exact: bool) -> bool:
        """Add an instance of the proof, unless it must wait for others."""
        q, positive, bindings = instance

        def read(x: Term) -> Term:
            if x.name not in bindings:
                return any_element(x.sort)
            return self._read_term(bindings[x.name], is_exact=is_exact)

        with suppress(_NoCopyError):
            outer = {x: read(x) for x in free_variables(q) if x.name in bindings}
            for copy, source, values in self._list_copies(q, outer, is_exact=is_exact):
                if not is_universal(q, positive):
                    self._skolemise_copy(copy, source, values)
                    continue
                chosen = (*map(read, source.binders),)
                if chosen not in self._bodies[copy]:
                    self._bodies[copy][chosen] = self._add(copy, chosen, 0)
                own = dict(zip(source.binders, chosen, strict=True))
                self._note_copies(source.args[0], self._bodies[copy][chosen], {**values, **own})
            return True
        return False

    def _read_term(self, e: Any, *, is_exact: bool) -> Term:
        if (key := e.get_id()) not in self._read:
            parts = [self._read_term(x, is_exact=is_exact) for x in e.children()]
            self._read[key] = self._build_term(e, parts, is_exact=is_exact)
        return self._read[key]

    def _build_term(self, e: Any, parts: list[Term], *, is_exact: bool) -> Term:
        kind, name, sort = e.decl().kind(), e.decl().name(), e.sort().name()
        if kind == z3.Z3_OP_ANUM:
            return t.int_literal(int(z3.Z3_get_numeral_string(e.ctx_ref(), e.as_ast())))
        if kind == z3.Z3_OP_DT_CONSTRUCTOR:
            return t.enum_member(name, sort)
        if kind in OPERATORS:
            return OPERATORS[kind](*parts)
        q, variable = self._flat.skolems.get(name) or (self._flat.quantifiers.get(name), None)
        if q is not None:
            outer = dict(zip(free_variables(q), parts, strict=True))
            copy, source, values = next(self._list_copies(q, outer, is_exact=is_exact))
            if variable is None:
                return copy
            return self._skolemise_copy(copy, source, values)[source.binders.index(variable)]
        if name in self._functions:
            return t.apply_function(self._functions[name], parts)
        return t.apply_operator(name, parts) or any_element(sort)


@cache
def _without_hints(f: Term) -> Term:
    """Drop the patterns of a formula, and the atoms that only trigger instances."""
    if f.function is not None and f.name.startswith(("looked.", "mentioned.")):
        return t.TRUE
    made = t.map_direct_subterms(f, _without_hints) if f.args else f
    return t.requantify(made, t.TRUE, made.args[0]) if made.binders else made
