"""Choose E-matching triggers from what a quantifier reads, for code that computes with indices.

Tags instantiate an integer variable with every index. If a formula relates ``entries[i]`` to
``log[start + i]``, each instance then makes the next index: a matching loop. With
``Proof(triggers="reads")``, a variable is instantiated only

* where a sequence, map or set that the formula reads at this variable is read, and
* with the query's Skolem constants and ground extrema, which are finitely many; with
  ``integers="all"``, also with the keys that the goal computes from them. With
  ``integers="read"``, also with 0, but a row of several integers only where it is read.

A quorum is read only together with a member, so its quantifiers keep their tags. Nothing is added
but patterns, and atoms that are true of everything.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from functools import cache
from itertools import islice, product

from . import terms as t
from .signature import Signature
from .terms import Function, Pattern, Term

__all__ = ["ReadTriggers", "branches_of", "mention_tag"]

MAX_PATTERNS, MAX_FORMS = 32, 4


class ReadTriggers:
    """Adds triggers to the untagged queries of one signature, with these ``extrema``."""

    def __init__(self, signature: Signature, extrema: Collection[Function]) -> None:
        self._signature, self._extrema = signature, extrema
        self._rewrite = cache(self._with_triggers)
        self._marks = cache(lambda f: tuple(self._marks_of(f)))
        self._lookup = cache(self._lookup_predicate)

    def __call__(self, problem: Sequence[tuple[str, Term]]) -> list[tuple[str, Term]]:
        made = [(name, self._rewrite(f, True)) for name, f in problem]
        marks = dict.fromkeys(x for _, f in problem for x in self._marks(f))
        if self._signature.style.integers == "read":
            marks[mention_tag(t.int_literal(0))] = None
        return made + [(f"mark.{i}", x) for i, x in enumerate((_ALL_MENTIONED, *marks))]

    def _marks_of(self, f: Term) -> Iterator[Term]:
        """Yield the facts that tag a formula's parameters and ground extrema, and mark reads."""
        for x in t.subterms(f):
            is_parameter = x.op == "app" and not x.args and "!" in x.name
            if is_parameter or (x.function in self._extrema and not x.free):
                yield mention_tag(x)
        for g in t.function_symbols_in(f):
            if self._lookup(g) is not None:
                xs = tuple(t.variable(f"x{i}", s) for i, s in enumerate(g.domain))
                read = t.apply_function(g, xs)
                yield t.forall(xs, t.TRUE, self._as_lookup(read), [(read,)])

    def _lookup_predicate(self, f: Function) -> Function | None:
        """Return the predicate that marks a read of any part of an element of f's sequence."""
        for name, keys in self._signature.sequences.items():
            if f.name == name or f.name.startswith((f"{name}.", f"{name}/")):
                if len(f.domain) > keys:
                    return Function(f"looked.{name}", f.domain[: keys + 1], t.BOOL)
        return None

    def _as_lookup(self, x: Term) -> Term:
        looked = x.function and self._lookup(x.function)
        return x if looked is None else t.apply_function(looked, x.args[: len(looked.domain)])

    def _with_triggers(self, f: Term, polarity: bool | None) -> Term:
        """``polarity`` is None where it is unknown, and below a universal quantifier."""
        if not f.binders:
            signs = iter(t.argument_polarities(f, polarity))
            return (
                t.map_direct_subterms(f, lambda x: self._rewrite(x, next(signs))) if f.args else f
            )
        is_skolem = polarity is (f.op == "exists")
        body = self._rewrite(f.args[0], polarity if is_skolem else None)
        quantifier, scope = t.forall if f.op == "forall" else t.exists, f.free.union(f.binders)
        # Z3 matches only the terms of literals that decide a formula, so a guard names the others.
        inside = [x for x in t.subterms(body) if x.op == "app" and x.free and x.free <= scope]
        extrema = [x for x in inside if x.function in self._extrema]
        if is_skolem:
            lookups = (y for x in inside if (y := self._as_lookup(x)) is not x)
            tagged = [*f.binders, *extrema]
            if self._signature.style.integers == "all":
                keys = (x for x in inside if x.sort == t.BOOL and self._as_lookup(x) is x)
                tagged += (y for x in keys for y in x.args if y.sort == t.INT)
            guard = t.conjunction((*map(mention_tag, tagged), *lookups))
            return quantifier(f.binders, guard, body)
        if f.patterns:
            return quantifier(f.binders, t.TRUE, body, f.patterns)
        own = [_mention(x) for x in extrema if x.sort == t.INT and not x.free <= f.free]
        if rows := self._rows(f):
            return quantifier(f.binders, t.conjunction(own), body, rows)
        quorums = (mention_tag(x) for x in f.binders if x.sort in self._signature.subsets)
        return quantifier(f.binders, t.conjunction((*quorums, *own)), body, self._patterns(f))

    def _rows(self, f: Term) -> Sequence[Pattern]:
        """With ``integers="read"``, return the reads that bind a whole row of several integers. A
        quorum in such a row needs no tag."""
        is_wide = sum(x.sort == t.INT for x in f.binders) > 1
        if not is_wide or self._signature.style.integers != "read":
            return ()
        applied = (x for x in t.subterms(f.args[0]) if x.op == "app" and x.free)
        reads = dict.fromkeys(y for x in applied for y in self._readable(x, f))
        rows = (y for y in reads if all(x in y.args for x in f.binders))
        return [(z,) for z in dict.fromkeys(z for y in rows for z in _without_conditionals(y))]

    def _patterns(self, f: Term) -> Sequence[Pattern]:
        applied = [x for x in t.subterms(f.args[0]) if x.op == "app" and x.free]
        if applied and all(x.name.endswith(".<=") for x in applied):
            return ()  # the solver's own patterns suit the axioms of an order
        reads = dict.fromkeys(y for x in applied for y in self._readable(x, f))
        keys = [x for x in f.binders if x.sort not in self._signature.subsets]
        whole = [y for y in reads if all(x in keys and x in y.args for x in f.binders)]
        choices = [
            [mention_tag(x), *(y for y in reads if x in keys and x in y.args and y not in whole)]
            for x in f.binders
        ]
        combined = (tuple(dict.fromkeys(p)) for p in islice(product(*choices), MAX_PATTERNS))
        return [*combined, *((y,) for y in whole)]

    def _readable(self, x: Term, f: Term) -> Iterator[Term]:
        """Yield the forms of an application that can be in a pattern of the quantifier ``f``."""
        looked = self._as_lookup(x)
        for y in (looked, x) if len(looked.args) < len(x.args) else (looked,):
            is_flat = all(a in f.binders or a.free.isdisjoint(f.binders) for a in y.args)
            if is_flat and y.free <= f.free.union(f.binders) and not y.name.endswith(".<="):
                for args in islice(product(*map(branches_of, y.args)), MAX_PATTERNS // 4):
                    assert y.function is not None
                    yield t.apply_function(y.function, args)


@cache
def branches_of(x: Term) -> tuple[Term, ...]:
    """Return the branches of a conditional, which a pattern cannot contain."""
    if x.op != "ite":
        return (x,)
    return tuple(dict.fromkeys((*branches_of(x.args[2]), *branches_of(x.args[1]))))


@cache
def _without_conditionals(x: Term) -> tuple[Term, ...]:
    """Return a term once for each choice of branches, also of a conditional inside a key, as in
    ``sent[log[i if c else j]]``. If there are too many, return it as it is."""
    if x.op == "ite":
        return tuple(dict.fromkeys(z for y in branches_of(x) for z in _without_conditionals(y)))
    if x.function is None or not x.args:
        return (x,)
    forms = list(islice(product(*map(_without_conditionals, x.args)), MAX_FORMS + 1))
    if len(forms) > MAX_FORMS:
        return (x,)
    return tuple(t.apply_function(x.function, args) for args in forms)


def mention_tag(x: Term) -> Term:
    return t.apply_function(Function(f"mentioned.tag.{x.sort}", (x.sort,), t.BOOL), (x,))


def _mention(x: Term) -> Term:
    return t.apply_function(Function("mentioned.extremum", (t.INT,), t.BOOL), (x,))


_X = t.variable("x", t.INT)
_ALL_MENTIONED = t.forall((_X,), t.TRUE, _mention(_X), [(_mention(_X),)])
