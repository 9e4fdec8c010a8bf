"""Build the instances that the steps of a record ask for, from the formulas of today's problem.

A step is a line of words. It can refer to the results of earlier steps by their numbers::

    0  witness goal:AN0                    a new constant, #0.0, for a quantifier of the goal
    1  $log/len #0.0                       a term, which is called #1
    2  instance log_backed:ANI0 #0.0 #1    an instance of a quantifier of that lemma
    3  witness #2:EI0                      a new constant for a quantifier within that instance

**Why this is sound** A record contains no formula that could be assumed. It only selects a closed
quantifier and terms, and we substitute. For ``Q = forall x. P(x)``, an instance is ``Q => P(t)``,
which is valid for every ``t`` of the right sort. A witness is ``not Q => not P(c)``. We make ``c``
at that moment, so no earlier formula mentions it, and every model can be given a suitable value
for it. ``exists`` is dual. So the problem stays satisfiable if it was, whatever the steps say.
No text of a record reaches the solver: its words are only keys into the tables of a :class:`Scope`.

A step that does not fit is skipped, with those that need it. After a small edit of the protocol,
the others often suffice.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Collection, Iterable, Sequence
from functools import cache

from ...backends.fol import terms as t
from ...backends.fol.signature import Signature
from ...backends.fol.smtlib import format_with_sharing, renumber_fresh_names, sorts_in
from ...backends.fol.solver import Problem
from ...backends.fol.terms import Function, Term
from ...native.machine.cache import hash_key_parts
from ..argument.goals import Subgoal
from ..argument.instantiation import GroundInstance

__all__ = ["ANY", "INSTANCE", "WITNESS", "Scope", "list_closed_quantifiers", "to_word"]

INSTANCE, WITNESS, ANY = "instance", "witness", "any"

MOST_DEPTH, MOST_SIZE = 60, 20_000
"""The limits for a term, counted as a tree. A few steps could otherwise make a huge one."""

NUMBER = re.compile(r"-?[0-9]{1,18}")
FRESH = re.compile(r"!\d+")


class Scope:
    """The names by which a record refers to the parts of one subgoal's problem.

    They must outlast an edit, and not depend on earlier queries, as the numbers of fresh symbols
    do. So such a symbol is numbered among those with its stem, as in ``e!2``. A quantifier is
    numbered among those of its kind in one place: a lemma, the goal, the step, or an axiom.
    ``laws`` are the facts that are axioms too.

    ``problem`` is the ``given`` one with the variables that instances have. After :meth:`take`,
    ``instances`` has what the steps have made, and ``arbitrary`` the constants of ``any``.
    """

    def __init__(
        self, signature: Signature, subgoal: Subgoal, problem: Problem, laws: Collection[Term]
    ) -> None:
        self._signature, self._counts, self.steps = signature, Counter[str](), 0
        self.given = [*problem]
        self.problem = [(name, t.rename_by_height(f)) for name, f in problem]
        self.instances: list[GroundInstance] = []
        self.arbitrary: list[Term] = []
        self.functions: dict[str, Function] = {}
        self.terms: dict[str, Term] = {"true": t.TRUE, "false": t.FALSE}
        self._sorts = {to_word(x): x for _, f in self.problem for x in sorts_in(f)}
        for sort in self._sorts.values():
            members = signature.enums.get(sort, ())
            self.terms |= {to_word(x): t.enum_member(x, sort) for x in members}
        places = [
            (_find_place(name, given, laws), f)
            for (name, given), (_, f) in zip(problem, self.problem, strict=True)
        ]
        places.sort(key=lambda x: (x[0] != "step", x[0] != "goal", x[0]))
        skolems = (x for _, own in subgoal.opened for x in own)
        formulas = (*skolems, *(f for _, f in places))
        for symbol in dict.fromkeys(y for x in formulas for y in _list_symbols(x)):
            stem = to_word(FRESH.sub("", symbol.name))
            self.functions[self._number(f"{stem}!") if FRESH.search(symbol.name) else stem] = symbol
        for place, f in places:
            self._name_quantifiers(place, f)

    def _number(self, kind: str) -> str:
        self._counts[kind] += 1
        return f"{kind}{self._counts[kind] - 1}"

    def _name_quantifiers(self, place: str, f: Term) -> None:
        for q in list_closed_quantifiers(f):
            sorts = "".join(x.sort.lstrip("%$")[:1] for x in q.binders)
            kind = f"{place}:{'A' if q.op == 'forall' else 'E'}{to_word(sorts)}"
            self.terms[self._number(kind)] = q

    def take(self, step: str) -> None:
        """Carry out the next step, if it fits."""
        (head, *words), own = step.split(" "), f"#{self.steps}"
        self.steps += 1
        if head == ANY:
            if len(words) == 1 and (sort := self._sorts.get(words[0])) is not None:
                self.terms[own] = self._signature.fresh_constant("other", sort)
                self.arbitrary.append(self.terms[own])
            return
        args = [x for x in map(self._look_up, words) if x is not None]
        if len(args) < len(words):
            return
        if head in (INSTANCE, WITNESS):
            if args and args[0].binders:
                self._instantiate(own, args[0], args[1:], is_witness=head == WITNESS)
        elif (made := self._apply(head, args)) is not None:
            depth, size = _measure(made)
            if depth <= MOST_DEPTH and size <= MOST_SIZE:
                self.terms[own] = made

    def _look_up(self, word: str) -> Term | None:
        if NUMBER.fullmatch(word):
            return t.int_literal(int(word))
        return self.terms.get(word) or self._apply(word, ())

    def _apply(self, head: str, args: Sequence[Term]) -> Term | None:
        if (f := self.functions.get(head)) is None:
            return t.apply_operator(head, args)
        return t.apply_function(f, args) if f.domain == _sorts_of(args) else None

    def _instantiate(self, own: str, q: Term, chosen: Sequence[Term], *, is_witness: bool) -> None:
        if is_witness:
            chosen = [self._signature.fresh_constant("witness", x.sort) for x in q.binders]
            self.terms |= {f"{own}.{i}": x for i, x in enumerate(chosen)}
        if _sorts_of(chosen) == _sorts_of(q.binders):
            body = t.instantiate(q, chosen)[q.args[0]]
            self.instances.append(GroundInstance(q, (*chosen,), is_witness, body))
            self._name_quantifiers(own, body)


def to_word(name: str) -> str:
    return name.replace(" ", "_")


def _sorts_of(terms: Iterable[Term]) -> tuple[str, ...]:
    return tuple(x.sort for x in terms)


def _find_place(name: str, f: Term, laws: Collection[Term]) -> str:
    if name.startswith("axiom.") or f in laws:
        return _name_axiom(f)
    return "step" if name.startswith("fact.") else to_word(name.removeprefix("lemma."))


@cache
def _name_axiom(f: Term) -> str:
    """Axioms come and go with the symbols of a problem, so their positions mean nothing."""
    text = renumber_fresh_names(format_with_sharing(t.rename_by_height(f)), {})
    return f"@{hash_key_parts([text])[:5]}"


@cache
def _list_symbols(f: Term) -> tuple[Function, ...]:
    """From left to right, so that a further condition at the end renumbers none."""
    inner = (y for x in f.args for y in _list_symbols(x))
    return (*dict.fromkeys((f.function, *inner) if f.function else inner),)


@cache
def list_closed_quantifiers(f: Term) -> tuple[Term, ...]:
    inner = dict.fromkeys(y for x in f.args for y in list_closed_quantifiers(x))
    return (f, *inner) if f.binders and not f.free else (*inner,)


@cache
def _measure(f: Term) -> tuple[int, int]:
    parts = [*map(_measure, f.args)]
    return 1 + max((x for x, _ in parts), default=0), 1 + sum(x for _, x in parts)
