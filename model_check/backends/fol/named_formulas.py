"""Name nested quantifier alternations, so that the solver unfolds them only on demand.

*There is a quorum of which every member has done this or may yet do that* says of a term and an
index that an entry may still be committed. Inside a conjunct, such a formula causes a matching
loop: for each instance of the conjunct and each quorum there is a Skolem member that falsifies it,
that member has a term, and the conjunct can be instantiated with that term again.

With the option ``named``, each such formula, an ``exists`` around a ``forall``, becomes a relation
of its free variables that an axiom defines. Formulas that differ only in variable names share a
relation. A hypothesis that has it as a premise is instantiated only for the arguments that the goal
*mentions* in such a formula. The formula after an action mentions the one before it, for the same
arguments.

Definitions do not change satisfiability, and *mentioned*, like a tag, is true of everything.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import field
from functools import cache

from ....spec.lang.classes import dataclass
from . import terms as t
from .terms import Function, Term
from .triggers import (
    Lookups,
    add_premise_triggers,
    add_sequence_lookup_triggers,
    forall_with_triggers,
    mark_goal_lookups_as_triggers,
    split_quantifier_prefix,
)

__all__ = ["NamedFormulas"]


@dataclass
class NamedFormulas:
    """The named formulas of one signature, whose definitions are added to ``axioms``.

    ``numbered`` makes fresh names. ``lookups`` are the functions whose last argument is a sequence
    index that triggers hypotheses. ``meanings`` maps each relation to its variables and formula.
    """

    axioms: dict[Function, list[Term]]
    numbered: Callable[[str], str]
    lookups: Lookups = field(default_factory=dict)
    by_premises: bool = False
    meanings: dict[Function, tuple[tuple[Term, ...], Term]] = field(default_factory=dict)
    _known: dict[object, Function] = field(default_factory=dict)

    def name_formula(self, found: Term, before: Term | None = None) -> Term:
        """Replace a formula by its name. ``before`` is the same formula in the state before the
        step."""
        if not _is_exists_forall(found):
            return found
        key, variables = _alpha_key_and_free_variables(found)
        if not variables:
            return found
        f = self._known.get(key)
        if f is None:
            f = Function(self.numbered("named"), tuple(x.sort for x in variables), t.BOOL)
            self._known[key] = f
            self.meanings[f] = variables, found
            named = t.apply_function(f, variables)
            laws = [t.implies(named, found), t.implies(found, named), _trigger_atom(named)]
            if before is not None and _is_exists_forall(before):
                earlier = self.name_formula(before)
                if earlier.free <= set(variables):
                    laws.append(_trigger_atom(earlier))
            self.axioms[f] = [t.forall(variables, t.TRUE, law, [(named,)]) for law in laws]
        return t.apply_function(f, variables)

    # ------------------------------------------------------------------------------ in formulas
    def unfold(self, f: Term, keep: bool | None = None) -> Term:
        """Replace named formulas by their definitions. Those of positive polarity are kept if
        ``keep`` is True, and those of negative polarity if it is False."""
        if not self.meanings:
            return f

        @cache
        def unfold_at_polarity(f: Term, positive: bool | None) -> Term:
            if f.sort != t.BOOL or not self._has_named_formula(f):
                return f
            if f.function in self.meanings:
                if keep is not None and positive is keep:
                    return f
                variables, meaning = self.meanings[f.function]
                return t.substitute(meaning, dict(zip(variables, f.args, strict=True)))
            flipped = None if positive is None else not positive
            match f.op:
                case "not":
                    return t.negate(unfold_at_polarity(f.args[0], flipped))
                case "implies":
                    return t.implies(
                        unfold_at_polarity(f.args[0], flipped),
                        unfold_at_polarity(f.args[1], positive),
                    )
                case "and" | "or" | "forall" | "exists":
                    return t.map_direct_subterms(f, lambda x: unfold_at_polarity(x, positive))
                case _:
                    return t.map_direct_subterms(f, lambda x: unfold_at_polarity(x, None))

        return unfold_at_polarity(f, True)

    def unfold_everywhere(self, term: Term) -> Term:
        """Replace all named formulas in a term of any sort, and those within them."""
        if not self._has_named_formula(term):
            return term
        if term.function in self.meanings:
            variables, meaning = self.meanings[term.function]
            values = dict(zip(variables, term.args, strict=True))
            return self.unfold_everywhere(t.substitute(meaning, values))
        return t.map_direct_subterms(term, self.unfold_everywhere)

    def unfold_hypothesis_and_add_triggers(self, f: Term) -> Term:
        """Prepare a hypothesis: it is instantiated on demand where a named formula is a premise."""
        kept = self.unfold(f, keep=False)
        return t.conjunction(self._add_instantiation_triggers(part) for part in t.conjuncts(kept))

    def unfold_goal_and_mark_lookups(self, f: Term) -> Term:
        """Prepare a negated goal: keep the names that it asserts, and mark its sequence lookups."""
        looked = (
            t.negate(mark_goal_lookups_as_triggers(t.negate(f), self.lookups))
            if self._has_sequence_lookup(f)
            else f
        )
        return self.unfold(looked, keep=True)

    def _has_named_formula(self, f: Term) -> bool:
        return any(g in self.meanings for g in t.function_symbols_in(f))

    def _has_sequence_lookup(self, f: Term) -> bool:
        return any(g in self.lookups for g in t.function_symbols_in(f))

    def _add_instantiation_triggers(self, f: Term) -> Term:
        if not self._has_named_formula(f):
            if self.by_premises:
                return add_premise_triggers(f, self.lookups)
            return (
                add_sequence_lookup_triggers(f, self.lookups) if self._has_sequence_lookup(f) else f
            )
        binders, guards, body = split_quantifier_prefix(f, self._has_named_formula)
        whole = t.conjunction((*guards, t.negate(body)))
        names = [
            x
            for x in t.subterms(whole)
            if x.function in self.meanings
            and set(x.args) <= set(binders)
            and len(set(x.args)) == len(x.args)
        ]
        for chosen in sorted(names, key=lambda x: -len(x.args)):
            pattern = (_trigger_atom(chosen),)
            result = forall_with_triggers(
                binders, guards, body, self.lookups, pattern, by_premises=self.by_premises
            )
            if result is not None:
                return result
        return self.unfold(f)


def _trigger_atom(named: Term) -> Term:
    """Build the trigger atom that a named formula is mentioned with these arguments."""
    assert named.function is not None
    f = Function(f"mentioned.{named.name}", named.function.domain, t.BOOL)
    return t.apply_function(f, named.args)


def _is_exists_forall(f: Term) -> bool:
    return f.op == "exists" and any(x.op == "forall" for x in t.subterms(f))


def _alpha_key_and_free_variables(f: Term) -> tuple[object, tuple[Term, ...]]:
    """Return a key that identifies a formula up to variable names, and its free variables."""
    variables: dict[Term, int] = {}

    def key_of(f: Term, bound: dict[Term, int]) -> object:
        if f.op == "var":
            if f in bound:
                return "bound", bound[f]
            return "free", variables.setdefault(f, len(variables)), f.sort
        if not f.args or not (f.free or f.binders):
            return f
        inner = bound
        if f.binders:
            inner = {**bound, **{x: len(bound) + i for i, x in enumerate(f.binders)}}
        sorts = tuple(x.sort for x in f.binders)
        return f.op, f.name, f.value, sorts, tuple(key_of(x, inner) for x in f.args)

    return key_of(f, {}), tuple(variables)
