"""Encode a majority of a set that may change, such as the configuration of a cluster.

``2 * len(members & votes) > len(members)`` says that some majority of ``members`` lies within
``votes``. The majorities of all sets of a sort form a new sort. Each has two relations: its
*electorate* is the set of which it is a majority, and its *members* are more than half of that.

One axiom is all that a proof knows of counting: two majorities intersect if their electorates are
*adjacent*, which means that they differ in at most one element. Let the larger electorate have n
elements, and so the other at least n - 1. The majorities then have more than n / 2 and more than
(n - 1) / 2 members, which is at least n + 1 together, and all are in the larger electorate.
Translation validation evaluates the axiom for all pairs of majorities in each instance.

**Source** D. Ongaro, "Consensus: Bridging Theory and Practice" (PhD thesis, Stanford, 2014),
section 4.1. For majorities of a whole sort, see :mod:`.thresholds`.
"""

from __future__ import annotations

from collections.abc import Iterator
from itertools import combinations

from ....spec.lang.classes import dataclass
from ...ir import nodes as n
from ...ir.sorts import INT, ElementSort, SetSort, SubsetSort
from . import terms as t
from .signature import Signature
from .terms import Function, Term
from .thresholds import is_majority_test
from .values import SetValue, as_term, set_contains

__all__ = ["AXIOM", "MajorityEncoding", "MajorityTest", "match_majority_test"]

AXIOM = "majorities of adjacent sets intersect"
"""The name of the axiom in verdicts and certificates."""


@dataclass(frozen=True, slots=True)
class MajorityEncoding:
    """The sort of the majorities of all sets of elements of the sort ``of``."""

    of: ElementSort

    @property
    def sort(self) -> SubsetSort:
        return SubsetSort(f"{self.of.name}/majority-of-set", self.of, intersecting=False)

    def enumerate_electorates_and_majorities(
        self, size: int
    ) -> Iterator[tuple[tuple[int, ...], tuple[int, ...]]]:
        """Yield each electorate among ``size`` elements with each of its smallest majorities."""
        for count in range(1, size + 1):
            for electorate in combinations(range(size), count):
                for members in combinations(electorate, count // 2 + 1):
                    yield electorate, members

    def encode_membership(self, signature: Signature, x: Term, majority: Term) -> Term:
        """Encode that an element is in a majority."""
        return signature.encode_quorum_membership(self.sort, x, majority)

    def encode_in_electorate(self, signature: Signature, x: Term, majority: Term) -> Term:
        """Encode that an element is in the electorate of a majority. This supplies the axiom."""
        f = Function(f"{majority.sort}.electorate", (x.sort, majority.sort), t.BOOL)
        if f not in signature.laws and f not in signature.unsaid:
            if signature.style.laws:
                signature.laws[f] = [self._intersection_axiom(signature, f)]
            else:
                signature.unsaid.add(f)
        return t.apply_function(f, (x, majority))

    def _intersection_axiom(self, signature: Signature, electorate: Function) -> Term:
        """Build: two majorities share a member, or their electorates differ in two elements."""
        a, b = (
            signature.make_guarded_element_family(name, self.sort, lambda _: t.TRUE)
            for name in "qr"
        )
        q, r = as_term(a.value), as_term(b.value)

        def is_in_both(x: Term) -> Term:
            return t.conjunction(self.encode_membership(signature, x, m) for m in (q, r))

        def is_in_one_electorate(x: Term) -> Term:
            return t.negate(t.equal(*(t.apply_function(electorate, (x, m)) for m in (q, r))))

        common = signature.make_guarded_element_family("a", self.of, is_in_both)
        x, y = (
            signature.make_guarded_element_family(name, self.of, is_in_one_electorate)
            for name in "xy"
        )
        distinct = t.negate(t.equal(as_term(x.value), as_term(y.value)))
        second = t.exists(y.binders, y.guard, distinct, y.patterns)
        either = (
            t.exists(common.binders, common.guard, t.TRUE, common.patterns),
            t.exists(x.binders, x.guard, second, x.patterns),
        )
        pattern = tuple(p for ps in (*a.patterns, *b.patterns) for p in ps)
        guard = t.conjunction((a.guard, b.guard))
        return t.forall((q, r), guard, t.disjunction(either), [pattern] if pattern else ())

    def encode_some_majority_within(
        self, signature: Signature, electorate: SetValue, voters: SetValue
    ) -> Term:
        """Encode that some majority of ``electorate`` lies within ``voters``."""
        some = signature.make_guarded_element_family("q", self.sort, lambda _: t.TRUE)
        every = signature.make_guarded_element_family("a", self.of, lambda _: t.TRUE)
        q, x = as_term(some.value), as_term(every.value)
        same = t.equal(self.encode_in_electorate(signature, x, q), set_contains(electorate, x))
        within = t.implies(self.encode_membership(signature, x, q), set_contains(voters, x))
        body = t.forall(every.binders, every.guard, t.conjunction((same, within)), every.patterns)
        return t.exists(some.binders, some.guard, body, some.patterns)


@dataclass(frozen=True, slots=True)
class MajorityTest:
    """A comparison that says that more than half of ``electorate`` is in ``voters``, or, if it
    ``is_negated``, the opposite."""

    majorities: MajorityEncoding
    electorate: n.Expr
    voters: n.Expr
    is_negated: bool


def match_majority_test(e: n.Expr) -> MajorityTest | None:
    """Recognise a comparison of ``len(a & b)`` with ``len(a)`` that tests for a majority."""
    if not isinstance(e, n.Lt | n.Le) or e.left.sort != INT:
        return None
    for count in _find_size_subexpressions(e):
        match count.of:
            case n.Intersect(left, right, sort=SetSort(ElementSort() as of)):
                for electorate, voters in ((left, right), (right, left)):
                    for is_negated in (False, True):
                        test = n.Not(e) if is_negated else e
                        if is_majority_test(test, count, n.Size(electorate)):
                            return MajorityTest(
                                MajorityEncoding(of), electorate, voters, is_negated
                            )
            case _:
                continue
    return None


def _find_size_subexpressions(e: n.Expr) -> Iterator[n.Size]:
    match e:
        case n.Size():
            yield e
        case n.Lt() | n.Le() | n.Add() | n.Sub() | n.Mul() | n.Div():
            yield from _find_size_subexpressions(e.left)
            yield from _find_size_subexpressions(e.right)
        case _:
            return
