"""Split a goal into subgoals that imply it: by its conjuncts, and by the paths through a handler.

A lemma about all messages has a conjunct for the old ones and one for each that the step sends.
Most are easy by themselves, while together they give the solver too many terms to instantiate.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import field, replace
from functools import cache

from ....spec.lang.classes import dataclass
from ...backends.fol import terms as t
from ...backends.fol.hoisting import has_quantifier
from ...backends.fol.signature import Signature
from ...backends.fol.terms import Function, Term

__all__ = [
    "Instance",
    "Subgoal",
    "body_for",
    "join_subgoals",
    "number_parts",
    "signed",
    "signed_parts",
    "split_goal",
]

Instance = tuple[Term, tuple[Term, ...]]
"""A closed quantifier, and a constant for each of its variables."""


@dataclass(frozen=True, slots=True)
class Subgoal:
    """The claim that ``conclusion`` follows from ``premises`` and the conditions of ``path``.

    ``opened`` has each quantifier of the goal whose variables were replaced by Skolem constants,
    with those. ``origins`` are the subformulas of the goal that lead to the conclusion, outermost
    first and still with their variables, each with the truth value that it must have.

    ``address`` names it in a record: ``g3/p0`` is the first path of the goal's fourth part, and
    ``g0+g1`` the conjunction of two parts.
    """

    conclusion: Term
    premises: tuple[Term, ...] = ()
    opened: tuple[Instance, ...] = ()
    origins: tuple[tuple[Term, bool], ...] = ()
    path: tuple[Term, ...] = ()
    address: str = field(default="", compare=False)

    @property
    def formula(self) -> Term:
        return t.implies(t.conjunction((*self.path, *self.premises)), self.conclusion)

    def close(self, f: Term) -> Term:
        """Replace the variables of the opened quantifiers by their constants."""
        pairs = (x for q, own in self.opened for x in zip(q.binders, own, strict=True))
        return t.substitute(f, dict(pairs))

    def simplified(self) -> Subgoal:
        """Return the same claim, with each condition evaluated in all that comes after it. A
        conditional term then no longer hides the triggers in its branches."""
        known: dict[Term, Term] = {}
        premises = []
        for premise in (y for x in (*self.path, *self.premises) for y in t.conjuncts(x)):
            premises.append(t.replace_subterms(premise, known))
            for x in (premise, *t.conjuncts(premises[-1])):
                if x not in (t.TRUE, t.FALSE):
                    known |= {x.args[0]: t.FALSE} if x.op == "not" else {x: t.TRUE}
        conclusion = t.replace_subterms(self.conclusion, known)
        return replace(self, conclusion=conclusion, premises=(*premises,), path=())

    def split_path(self) -> list[Subgoal]:
        """Return the two cases of the test that most conditional terms have, if there is one."""
        conditionals = (x for x in t.subterms(self.simplified().formula) if x.op == "ite")
        tests = Counter(x.args[0] for x in conditionals if not x.args[0].free)
        for x in self.path:
            del tests[x], tests[t.negate(x)]
        cases = (x for test, _ in tests.most_common(1) for x in (test, t.negate(test)))
        return number_parts(self, "p", (replace(self, path=(*self.path, x)) for x in cases))

    def instantiate(self, lemma: Term) -> tuple[Term, list[Instance]]:
        """Weaken a lemma to this goal's own message or node. Also return the instances used."""
        found = [
            (f, constants)
            for f in t.conjuncts(lemma)
            for _, constants in self.opened
            if f.op == "forall" and [x.sort for x in constants] == [x.sort for x in f.binders]
        ]
        others = (x for x in t.conjuncts(lemma) if x.op != "forall")
        return t.conjunction((*(body_for(*x) for x in found), *others)), found

    def instantiate_up_to(self, hypothesis: Term, below: Function) -> tuple[Term, list[Instance]]:
        """Likewise for the hypothesis of an induction, which has the goal's own variables. Those
        before the first that its key reads are fixed: the chosen value, but not the later one."""
        keys = {y for x in t.subterms(hypothesis) if x.function == below for y in x.free}
        own, found = {q.binders: constants for q, constants in self.opened}, list[Instance]()

        def fix(f: Term) -> Term:
            if f.op == "forall" and keys.isdisjoint(f.binders):
                if f.binders not in own:
                    return t.TRUE
                found.append((f, own[f.binders]))
                return fix(body_for(*found[-1]))
            if f.op == "implies":
                return t.implies(f.args[0], fix(f.args[1]))
            return t.conjunction(map(fix, f.args)) if f.op == "and" else f

        return fix(hypothesis), found


def body_for(quantifier: Term, constants: Sequence[Term]) -> Term:
    return t.substitute(quantifier.args[0], dict(zip(quantifier.binders, constants, strict=True)))


def join_subgoals(subgoals: Sequence[Subgoal]) -> Subgoal:
    """Return the conjunction of some subgoals."""
    opened = dict.fromkeys(x for subgoal in subgoals for x in subgoal.opened)
    address = "+".join(x.address for x in subgoals)
    return Subgoal(t.conjunction(x.formula for x in subgoals), opened=(*opened,), address=address)


def number_parts(whole: Subgoal, letter: str, parts: Iterable[Subgoal]) -> list[Subgoal]:
    """Give the parts of a subgoal their addresses."""
    prefix = f"{whole.address}/{letter}".removeprefix("/")
    return [replace(x, address=f"{prefix}{i}") for i, x in enumerate(parts)]


def signed(f: Term, is_true: bool) -> Term:
    return f if is_true else t.negate(f)


def signed_parts(f: Term, is_true: bool) -> tuple[list[tuple[Term, bool]], bool]:
    """Return the operands of a connective that is to have this truth value, each with its own, and
    whether all of them are needed. Any other formula has no operands."""
    if f.op not in ("and", "or", "implies", "not"):
        return [], False
    signs = map(bool, t.argument_polarities(f, is_true))
    return [*zip(f.args, signs, strict=True)], f.op == "not" or (f.op == "and") == is_true


def split_goal(goal: Term, signature: Signature) -> list[Subgoal]:
    """Return subgoals that are all valid exactly if the goal is. Some may be plainly true."""

    def split(f: Term, is_true: bool, outer: Subgoal) -> Iterator[Subgoal]:
        here = replace(outer, origins=(*outer.origins, (f, is_true)))
        parts, needs_all = signed_parts(f, is_true)

        def assuming(premises: Iterable[Term]) -> Subgoal:
            return replace(here, premises=(*here.premises, *map(here.close, premises)))

        if f.op == "implies" and is_true:
            yield from split(f.args[1], True, assuming(f.args[:1]))
        elif not _can_split(f, is_true):
            yield replace(here, conclusion=here.close(signed(f, is_true)))
        elif f.binders:
            fresh = (signature.fresh_constant(x.name.partition("?")[0], x.sort) for x in f.binders)
            opened = (*here.opened, (here.close(f), (*fresh,)))
            if opened[-1][0].binders != f.binders:  # substitution has simplified it away
                yield replace(here, conclusion=here.close(signed(f, is_true)))
            else:
                yield from split(f.args[0], is_true, replace(here, opened=opened))
        elif f.op == "ite":
            test, then, orelse = f.args
            yield from split(then, is_true, assuming([test]))
            yield from split(orelse, is_true, assuming([t.negate(test)]))
        elif needs_all:
            plain = t.conjunction(signed(*x) for x in parts if not has_quantifier(x[0]))
            yield replace(here, conclusion=here.close(plain))
            yield from (y for x in parts if has_quantifier(x[0]) for y in split(*x, here))
        else:
            last = next(x for x in reversed(parts) if _can_split(*x))
            yield from split(*last, assuming(t.negate(signed(*x)) for x in parts if x is not last))

    return number_parts(Subgoal(goal), "g", split(goal, True, Subgoal(goal)))


@cache
def _can_split(f: Term, is_true: bool) -> bool:
    if f.binders:
        return (f.op == "forall") == is_true
    parts, needs_all = signed_parts(f, is_true)
    if f.op == "ite" or (needs_all and len(parts) > 1):
        return has_quantifier(f)
    return any(_can_split(*x) for x in parts)
