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
from .triggers import Lookups, looked_up, looking, prenex, with_pattern

__all__ = ["Definitions"]


@dataclass
class Definitions:
    """The named formulas of one signature, whose definitions are added to ``axioms``.

    ``numbered`` makes fresh names. ``lookups`` are the functions whose last argument is a sequence
    index that triggers hypotheses. ``meanings`` maps each relation to its variables and formula.
    """

    axioms: dict[Function, list[Term]]
    numbered: Callable[[str], str]
    lookups: Lookups = field(default_factory=dict)
    meanings: dict[Function, tuple[tuple[Term, ...], Term]] = field(default_factory=dict)
    _known: dict[object, Function] = field(default_factory=dict)

    def named(self, found: Term, before: Term | None = None) -> Term:
        """Replace a formula by its name. ``before`` is the same formula in the state before the
        step."""
        if not _alternates(found):
            return found
        key, variables = _canonical(found)
        if not variables:
            return found
        f = self._known.get(key)
        if f is None:
            f = Function(self.numbered("named"), tuple(x.sort for x in variables), t.BOOL)
            self._known[key] = f
            self.meanings[f] = variables, found
            named = t.app(f, variables)
            laws = [t.implies(named, found), t.implies(found, named), _mentioned(named)]
            if before is not None and _alternates(before):
                earlier = self.named(before)
                if earlier.free <= set(variables):
                    laws.append(_mentioned(earlier))
            self.axioms[f] = [t.forall(variables, t.TRUE, law, [(named,)]) for law in laws]
        return t.app(f, variables)

    # ------------------------------------------------------------------------------ in formulas
    def unfolded(self, f: Term, keep: bool | None = None) -> Term:
        """Replace named formulas by their definitions. Those of positive polarity are kept if
        ``keep`` is True, and those of negative polarity if it is False."""
        if not self.meanings:
            return f

        @cache
        def go(f: Term, positive: bool | None) -> Term:
            if f.sort != t.BOOL or not self._names(f):
                return f
            if f.function in self.meanings:
                if keep is not None and positive is keep:
                    return f
                variables, meaning = self.meanings[f.function]
                return t.substitute(meaning, dict(zip(variables, f.args, strict=True)))
            flipped = None if positive is None else not positive
            match f.op:
                case "not":
                    return t.negate(go(f.args[0], flipped))
                case "implies":
                    return t.implies(go(f.args[0], flipped), go(f.args[1], positive))
                case "and" | "or" | "forall" | "exists":
                    return t.rebuild(f, lambda x: go(x, positive))
                case _:
                    return t.rebuild(f, lambda x: go(x, None))

        return go(f, True)

    def hypothesis(self, f: Term) -> Term:
        """Prepare a hypothesis: it is instantiated on demand where a named formula is a premise."""
        kept = self.unfolded(f, keep=False)
        return t.both(self._on_demand(part) for part in t.parts(kept))

    def goal(self, f: Term) -> Term:
        """Prepare a negated goal: keep the names that it asserts, and mark its sequence lookups."""
        looked = t.negate(looking(t.negate(f), self.lookups)) if self._looks(f) else f
        return self.unfolded(looked, keep=True)

    def _names(self, f: Term) -> bool:
        return any(g in self.meanings for g in t.functions_in(f))

    def _looks(self, f: Term) -> bool:
        return any(g in self.lookups for g in t.functions_in(f))

    def _on_demand(self, f: Term) -> Term:
        if not self._names(f):
            return looked_up(f, self.lookups) if self._looks(f) else f
        binders, guards, body = prenex(f, self._names)
        whole = t.both((*guards, t.negate(body)))
        names = [
            x
            for x in t.subterms(whole)
            if x.function in self.meanings
            and set(x.args) <= set(binders)
            and len(set(x.args)) == len(x.args)
        ]
        for chosen in sorted(names, key=lambda x: -len(x.args)):
            pattern = (_mentioned(chosen),)
            made = with_pattern(binders, guards, body, self.lookups, pattern)
            if made is not None:
                return made
        return self.unfolded(f)


def _mentioned(named: Term) -> Term:
    """Build the trigger atom that a named formula is mentioned with these arguments."""
    assert named.function is not None
    f = Function(f"mentioned.{named.name}", named.function.domain, t.BOOL)
    return t.app(f, named.args)


def _alternates(f: Term) -> bool:
    return f.op == "exists" and any(x.op == "forall" for x in t.subterms(f))


def _canonical(f: Term) -> tuple[object, tuple[Term, ...]]:
    """Return a key that identifies a formula up to variable names, and its free variables."""
    variables: dict[Term, int] = {}

    def go(f: Term, bound: dict[Term, int]) -> object:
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
        return f.op, f.name, f.value, sorts, tuple(go(x, inner) for x in f.args)

    return go(f, {}), tuple(variables)
