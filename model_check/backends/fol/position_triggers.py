"""Choose triggers for lemmas about logs, which quantify over both terms and indices.

As with :mod:`.read_triggers`, a variable is instantiated where the formula's sequences and maps are
read. But the Skolem constant for a term must not instantiate every index. So an integer is tagged
with the *position* at which it occurs: a function, and the number of the argument. A variable that
nothing reads is instantiated with the tags of its own positions, and with its bounds. With
``integers="all"``, the last resort, every variable is, other sorts have positions too, and reads
are used even where they may loop. With ``"witnesses"``, every Skolem term of another sort is
tagged, and the goal's own integers instantiate every integer variable. With ``"local"``, a lemma
about every node is instantiated only with the nodes that the step and the goal name.

Nothing is added but patterns, and atoms that are true of everything.

**Source** Y. Ge and L. de Moura, "Complete Instantiation for Quantified Formulas in Satisfiability
Modulo Theories" (CAV 2009), section 3.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from functools import cache
from itertools import islice, product

from . import terms as t
from .read_triggers import MAX_PATTERNS, ReadTriggers, mention_tag
from .signature import Signature
from .terms import Function, Pattern, Term

__all__ = ["PositionTriggers"]


class PositionTriggers(ReadTriggers):
    """Adds the triggers of ``Proof(triggers="positions")``."""

    def __init__(self, signature: Signature, extrema: Collection[Function]) -> None:
        super().__init__(signature, extrema)
        self._visit = cache(self._add_triggers)

    def _with_triggers(self, f: Term, polarity: bool | None) -> Term:
        return self._visit(f, polarity, True)

    def _marks_of(self, f: Term) -> Iterator[Term]:
        """Also mark ground reads, which the solver ignores in a branch that it has not taken."""
        yield from super()._marks_of(f)
        for x in t.subterms(f):
            if x.op == "app" and not x.free and (lookup := self._as_lookup(x)) is not x:
                yield self._visit(lookup, None, False)
        if self._signature.style.by_depth:  # its goals come with Skolem constants
            for read in (self._as_lookup(x) for x in t.subterms(f) if x.op == "app"):
                for i, x in enumerate(read.args):
                    if x.sort == t.INT and not x.free and read.function not in self._extrema:
                        yield self._visit(t.apply_function(_position(read, i), (x,)), None, False)
        for sort in sorted(_bound_sorts(f).intersection(self._signature.subsets)):
            some = t.variable("q", sort)  # that all servers are a quorum needs an instance
            yield t.exists((some,), t.TRUE, mention_tag(some))

    def _add_triggers(self, f: Term, polarity: bool | None, is_outermost: bool) -> Term:
        """A formula ``is_outermost`` unless it lies below a universal quantifier."""
        if not _bound_sorts(f):
            return f
        if not f.binders:
            signs = iter(t.argument_polarities(f, polarity))
            return t.map_direct_subterms(f, lambda x: self._visit(x, next(signs), is_outermost))
        subsets = self._signature.subsets
        is_skolem, applied = polarity is (f.op == "exists"), _applications_in(f.args[0])
        # An extremum is defined only once it is mentioned outside the inner quantifiers.
        extrema = [_mention(x) for x in applied if x.function in self._extrema and _is_own(x, f)]
        if (
            polarity
            and not is_skolem
            and any(x.function in self._extrema for p in f.patterns for x in p)
        ):
            body = self._visit(t.conjunction((*extrema, f.args[0])), polarity, is_outermost)
            return t.requantify(f, t.TRUE, body, f.patterns)
        is_outermost = is_outermost and is_skolem
        body = self._visit(f.args[0], polarity, is_outermost)
        hints = [mention_tag(x) for x in f.binders if is_outermost or x.sort in subsets]
        own = [x for x in applied if _is_own(x, f) and x.function not in self._extrema]
        if self._signature.style.integers == "all" and _needs_tagged_witness(f, polarity):
            hints += map(mention_tag, f.binders)
        if self._signature.style.integers == "witnesses" and (is_skolem or polarity is None):
            hints += (mention_tag(x) for x in f.binders if x.sort != t.INT)
        if is_skolem:
            hints += extrema
            hints += [y for x in own if (y := self._as_lookup(x)) is not x]
            hints += [t.apply_function(g, (x,)) for g, x in self._positions_in(f) if _is_own(x, f)]
            return t.requantify(f, self._visit(t.conjunction(hints), None, False), body)
        if f.patterns or (own and all(x.name.endswith(".<=") for x in applied)):
            x, *others = f.binders
            needs_tag = self._is_generative(f) and x.sort != t.INT and not others
            tags = [t.apply_function(g, (x,)) for g, y in self._positions_in(f) if y is x]
            tagged = [(*p, y) for p in f.patterns for y in (mention_tag(x), *tags)]
            given = tagged if needs_tag else f.patterns
            return t.requantify(f, t.TRUE, body, given)
        patterns, seeds = self._choose_patterns(f, own)
        seeds = self._visit(seeds, None, False)
        if polarity is None and len(patterns) == 1:  # its witness then triggers other copies of it
            hints += [x for x in patterns[0] if x.name.startswith("looked.")]
        made = t.requantify(f, t.conjunction(hints), body, patterns)
        if polarity is None:
            return made
        return t.conjunction((seeds, made)) if polarity else t.implies(seeds, made)

    def _is_generative(self, f: Term) -> bool:
        """Whether reads would loop: from a node to a quorum, to a member, to another quorum."""
        if self._signature.style.by_depth:
            return False
        return not _open_bound_sorts(f.args[0]).isdisjoint(self._signature.subsets)

    def _choose_patterns(self, f: Term, own: Sequence[Term]) -> tuple[list[Pattern], Term]:
        """Return the patterns of a universal quantifier, and the tags of its first instances."""
        subsets, has_all = self._signature.subsets, self._signature.style.integers == "all"
        usable = () if self._is_generative(f) and not has_all else own
        reads = dict.fromkeys(y for x in usable for y in self._readable(x, f))
        choices, seeds = list[list[Term]](), list[Term]()
        for x in f.binders:
            found = [y for y in reads if x in y.args and x.sort not in subsets]
            tags = [t.apply_function(g, (x,)) for g, y in self._positions_in(f) if y is x]
            if x.sort != t.INT and self._signature.style.integers == "local" and not f.free:
                choices.append([mention_tag(x)])
                continue
            if x.sort != t.INT:
                choices.append([*found, mention_tag(x), *([] if found else tags)])
                continue
            first = [t.add(y, t.int_literal(-1)) for y in self._minima_below(x, f)]
            if not found or has_all:
                found += tags or [mention_tag(x)]
                first += _bounds_of(x, f)
            if self._signature.style.integers == "witnesses":
                found.append(mention_tag(x))
            if first:
                found.append(_seed(f, x))
                seeds += [_seed(f, y) for y in first]
            choices.append(found)
        combined = [*islice(product(*choices), MAX_PATTERNS)]
        if not usable:
            combined += [
                (y,) for x in own if _is_conditional_row(x, f) for y in self._readable(x, f)
            ]
        return [tuple(dict.fromkeys(p)) for p in combined], t.conjunction(seeds)

    def _minima_below(self, x: Term, f: Term) -> Iterator[Term]:
        """Yield the minimum that ``f`` defines. That nothing precedes it needs an instance."""
        if (body := f.args[0]).op == "implies" and body.args[1].op == "<=":
            low, high = body.args[1].args
            if high is x and low.function in self._extrema and low.free <= f.free:
                yield low

    def _positions_in(self, f: Term) -> list[tuple[Function, Term]]:
        """Return the arguments in a formula that have positions, each with its tag."""
        has_all = self._signature.style.integers == "all"
        found = (
            (_position(read, i), x)
            for read in map(self._as_lookup, _applications_in(f.args[0]))
            if read.function not in self._extrema
            for i, x in enumerate(read.args)
            if x.sort == t.INT or (has_all and x in f.binders)
        )
        return [*dict.fromkeys(found)]


def _position(read: Term, i: int) -> Function:
    return Function(f"mentioned.at.{i}.{read.name}", (read.args[i].sort,), t.BOOL)


def _bounds_of(x: Term, f: Term) -> Iterator[Term]:
    """Yield the least value that a quantifier's guard allows."""
    body = f.args[0] if f.op == "exists" else t.negate(f.args[0])
    for part in t.conjuncts(body):
        if part.op == "<=" and part.args[0].free <= f.free:
            offsets = map(t.int_literal, (0, 1))
            yield from (t.add(part.args[0], d, -1) for d in offsets if part.args[1] is t.add(x, d))


def _is_conditional_row(x: Term, f: Term) -> bool:
    """Whether an existential quantifier asks for this row of a relation, which would be its pattern
    if no other argument were an ``ite``, such as a field that the step may have set."""
    is_row = f.op == "exists" and x in t.conjuncts(f.args[0]) and {*f.binders} <= {*x.args}
    return is_row and any(y.op == "ite" for y in x.args)


def _needs_tagged_witness(f: Term, polarity: bool | None) -> bool:
    """Whether a quantifier may be a test of a quorum that needs no set: "any one server", whose
    witness has a quantified property, or "every server" as the condition of an update. No row of
    a relation leads the solver to such a witness."""
    x, *others = f.binders
    if x.sort == t.INT or others or polarity is (f.op == "forall"):
        return False
    inner = (y for y in t.subterms(f.args[0]) if y.binders and x in y.free)
    return not f.free or (f.op == "exists" and polarity is True and any(inner))


def _mention(x: Term) -> Term:
    return t.apply_function(Function(f"mentioned.value.{x.sort}", (x.sort,), t.BOOL), (x,))


def _seed(f: Term, x: Term) -> Term:
    return t.apply_function(Function(f"mentioned.bound.{f.op}", (t.INT,), t.BOOL), (x,))


def _is_own(x: Term, f: Term) -> bool:
    """Whether a term has a variable of this quantifier, and none of an inner one."""
    return not x.free <= f.free and x.free <= f.free.union(f.binders)


@cache
def _bound_sorts(f: Term) -> frozenset[str]:
    return frozenset(x.sort for x in f.binders).union(*map(_bound_sorts, f.args))


@cache
def _open_bound_sorts(f: Term) -> frozenset[str]:
    """The same, without closed subformulas, such as the tests of a handler."""
    if not f.free:
        return frozenset()
    return frozenset(x.sort for x in f.binders).union(*map(_open_bound_sorts, f.args))


@cache
def _applications_in(f: Term) -> tuple[Term, ...]:
    """Return the applications that have variables, except those in closed subformulas."""
    if not f.free:
        return ()
    inner = dict.fromkeys(y for x in f.args for y in _applications_in(x))
    return (f, *inner) if f.op == "app" else (*inner,)
