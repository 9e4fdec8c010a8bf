"""Encode a threshold as a sort of sets: "S has at least k members" is "some k-set lies within S".

All that a proof knows of counting are the claims that :mod:`.intersections` derives about these
sorts. Each query gets those about the thresholds that it mentions.

**Source** O. Padon et al., "Paxos Made EPR" (OOPSLA 2017), section 3.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import cache
from itertools import combinations

from ...ir.sorts import ElementSort, Sort, SubsetSort
from . import terms as t
from .intersections import (
    ELECTORATE,
    MAX_SETS,
    Intersection,
    Measure,
    Region,
    Threshold,
    derive_inclusions,
    derive_intersections,
    follows,
)
from .linear import ONE, format_integer
from .signature import Signature
from .smtlib import escape_name
from .terms import Function, Term
from .triggers import digest, without_tags
from .values import ElementFamily, as_term

__all__ = ["Membership", "ThresholdEncoder"]

Membership = Callable[[Term], Term]


class ThresholdEncoder:
    """The thresholds and the sizes of constant sets in the formulas of one signature.

    ``assumed`` returns the arithmetic of the protocol's assumptions. ``found`` has each threshold
    by the name of its sort, and ``sizes`` the set that each integer constant weighs.
    """

    def __init__(self, signature: Signature, assumed: Callable[[], tuple[Term, ...]]) -> None:
        self.signature, self._assumed = signature, assumed
        self.found: dict[str, Threshold] = {}
        self.sizes: dict[Term, Region] = {}
        self.links: dict[Function, list[Term]] = {}
        """For the membership in a sort of quorums, the axioms that make them the majorities."""
        self._labels: dict[Term, str] = {ELECTORATE: "size"}
        self._measures: dict[str, Measure] = {}
        self.axiom = cache(self._encode_claim)
        self._intersections = cache(self._derive_intersections)
        self._inclusions = cache(self._derive_inclusions)

    # ------------------------------------------------------------------------------- symbols
    def measure(self, of: ElementSort, weight: Membership = lambda _: ONE) -> Measure:
        """Return the measure that gives each element a constant weight."""
        x = t.variable("counted!", self.signature.sort_name(of))
        own = weight(x)
        name = of.name if own is ONE else f"{of.name}/by/{_name_of(own, x)}"
        if name not in self._measures:
            f = Function(f"%{escape_name(name)}.size", (), t.INT)
            total = t.apply_function(f)
            made = self._measures[name] = Measure(name, of, x, own, total)
            self.sizes[total] = Region(made, of.name, total, t.TRUE)
            self._labels[total] = f"len({of.name})" if own is ONE else f"sum({_name_of(own, x)})"
            if own is ONE:
                self.signature.laws[f] = [t.compare("<=", ONE, total)]
        return self._measures[name]

    def size_of_constant_set(self, measure: Measure, inside: Term) -> Term:
        """Return the weight of the constant set that has the measure's element if ``inside``."""
        bare = without_tags(inside)
        if bare is t.TRUE:
            return measure.total
        if bare.op == "not":
            return t.add(measure.total, self.size_of_constant_set(measure, t.negate(inside)), -1)
        name = _name_of(bare, measure.element)
        f = Function(f"%{escape_name(measure.name)}/in/{name}.size", (), t.INT)
        size = t.apply_function(f)
        if size not in self.sizes:
            self.sizes[size] = Region(measure, name, size, inside)
            whole = self._labels[measure.total]
            self._labels[size] = f"len({name})" if measure.weight is ONE else f"{whole} of {name}"
            if measure.weight is ONE:
                bounds = (t.int_literal(0), size), (size, measure.total)
                self.signature.laws[f] = [t.compare("<=", *x) for x in bounds]
        return size

    def threshold(
        self, measure: Measure, factor: int, bound: Term, *, is_inside: bool = False
    ) -> Threshold:
        """Return the threshold ``factor * weight >= bound``."""
        has_electorate = ELECTORATE in bound.free
        whole = ELECTORATE if has_electorate else measure.total
        is_strict = factor > 1 and bound.op == "+" and bound.args[1] is ONE
        text = format_integer(
            bound.args[0] if is_strict else bound, self._labels, nested=factor > 1
        )
        label = f"sets of {'over ' * is_strict}{text}{f' / {factor}' * (factor > 1)}"
        name = f"threshold-{factor}-{digest(bound)}"
        if factor == 2 and bound is t.add(whole, ONE):
            name, label = "majority", "majorities"
            label += f" of {measure.name.replace('/', ' ')}" * (not has_electorate)
        name += ("-of-set" if is_inside else "-by-set") * has_electorate
        sort = SubsetSort(f"{measure.name}/{name}", measure.of, intersecting=False)
        return Threshold(measure, factor, bound, is_inside, sort, label)

    def _member(self, threshold: Threshold, x: Term, q: Term) -> Term:
        return self.signature.encode_quorum_membership(threshold.sort, x, q)

    def _family(self, name: str, sort: Sort, guard: Membership = lambda _: t.TRUE) -> ElementFamily:
        return self.signature.make_guarded_element_family(name, sort, guard)

    def encode_some_set_within(
        self, threshold: Threshold, voters: Membership, electorate: Membership | None = None
    ) -> Term:
        """Encode that a set of the threshold's sort lies within ``voters``."""
        some, every = self._family("q", threshold.sort), self._family("a", threshold.measure.of)
        q, x = as_term(some.value), as_term(every.value)
        member = self._member(threshold, x, q)
        if electorate is None:
            guard, body = t.conjunction((every.guard, member)), voters(x)
        else:
            same = t.equal(_in_electorate(x, q), electorate(x))
            guard, body = every.guard, t.conjunction((same, t.implies(member, voters(x))))
        if q.sort not in self.found:
            self.found[q.sort] = threshold
            f = (member if electorate is None else _in_electorate(x, q)).function
            assert f is not None
            self.signature.unsaid.add(f)
            if self.signature.style.laws and electorate is not None:  # these need no assumptions
                claims = derive_intersections([threshold], (), ())
                self.signature.laws[f] = list(map(self.axiom, claims))
        within = t.forall(every.binders, guard, body, every.patterns)
        return t.exists(some.binders, some.guard, within, some.patterns)

    def equate_with_majorities(self, quorums: SubsetSort) -> None:
        """Add the axioms that each quorum contains a majority, and each majority a quorum."""
        measure, signature = self.measure(quorums.of), self.signature
        majority = self.threshold(measure, 2, t.add(measure.total, ONE))
        q, m = self._family("q", quorums), self._family("m", majority.sort)
        a = self._family("a", quorums.of)

        def is_in_quorum(x: Term) -> Term:
            return signature.encode_quorum_membership(quorums, x, as_term(q.value))

        member = is_in_quorum(as_term(a.value))
        is_in_majority = self._member(majority, as_term(a.value), as_term(m.value))
        within = t.forall(a.binders, t.conjunction((a.guard, member)), is_in_majority)
        assert member.function is not None
        self.links[member.function] = [
            t.forall(q.binders, q.guard, self.encode_some_set_within(majority, is_in_quorum)),
            t.forall(m.binders, m.guard, t.exists(q.binders, q.guard, within)),
        ]
        signature.laws[member.function] += self.links[member.function]
        signature.unsaid.add(member.function)

    # -------------------------------------------------------------------------------- claims
    def _facts(self) -> tuple[Term, ...]:
        assumed = self._assumed()
        symbols = dict.fromkeys(f for x in assumed for f in t.function_symbols_in(x))
        return (*assumed, *(x for f in symbols for x in self.signature.laws.get(f, ())))

    def is_assumed(self, claim: Term) -> bool:
        """Return whether a claim about integers follows from the assumptions."""
        return follows(self._facts(), claim)

    def _regions(self, measure: Measure, thresholds: Iterable[Threshold]) -> list[Region]:
        """Return the constant sets whose sizes matter, and their complements."""
        stated = (*self._assumed(), *(x.bound for x in thresholds))
        sizes = {x for f in stated for x in t.subterms(f) if x in self.sizes} - {measure.total}
        found = []
        for x in sorted(map(self.sizes.__getitem__, sizes), key=lambda x: x.label):
            if x.measure == measure:
                rest = t.add(measure.total, x.size, -1)
                found.append(Region(measure, f"in {x.label}", x.size, x.contains))
                found.append(Region(measure, f"outside {x.label}", rest, t.negate(x.contains)))
        return found

    def _derive_intersections(self, thresholds: tuple[Threshold, ...]) -> list[Intersection]:
        regions = self._regions(thresholds[0].measure, thresholds)
        return derive_intersections(thresholds, regions, self._facts())

    def _derive_inclusions(
        self, thresholds: tuple[Threshold, ...], target: Threshold
    ) -> list[Intersection]:
        regions = self._regions(target.measure, (*thresholds, target))
        return derive_inclusions(thresholds, target, regions, self._facts())

    def _by_measure(self, sorts: Iterable[str]) -> Iterator[tuple[Threshold, ...]]:
        thresholds = [self.found[x] for x in sorted(set(sorts)) if x in self.found]
        for measure in dict.fromkeys(x.measure for x in thresholds):
            yield tuple(x for x in thresholds if x.measure == measure)

    def intersections(self) -> list[Intersection]:
        """Return the strongest claims that the sets of the thresholds found so far intersect."""
        return [x for group in self._by_measure(self.found) for x in self._intersections(group)]

    def all_claims(self) -> list[Intersection]:
        """Return every claim that a query about the thresholds found so far may be given."""
        found = self.intersections()
        for group in self._by_measure(self.found):
            for some in (x for k in range(MAX_SETS) for x in combinations(group, k + 1)):
                found += self._intersections(some)
                found += (x for target in some for x in self._inclusions(some, target))
        return list(dict.fromkeys(found))

    @property
    def needs_axioms_by_query(self) -> bool:
        """Whether :meth:`axioms_for` may return more than the laws of the signature."""
        return len(self.found) > 1 or not all(x.has_electorate for x in self.found.values())

    def axioms_for(self, premises: Sequence[Term], negated_goal: Term) -> list[Term]:
        """Return the axioms for a query without named formulas.

        An inclusion makes new sets. So it is stated only if the query can use sets of its target,
        and those do not lead back to its sources, which would be a matching loop.
        """
        in_goal = _quantified_sorts(negated_goal, True)
        used = in_goal.union(*(_quantified_sorts(f, True) for f in premises))
        claims: list[Intersection] = []
        if not any(sort in self.found for sort, _ in used):  # a subgoal may name its only set
            named = (f.range for f in t.function_symbols_in(negated_goal))
            claims += (x for group in self._by_measure(named) for x in self._intersections(group))
        name = self.signature.sort_name
        for group in self._by_measure(sort for sort, _ in used):
            claims += self._intersections(group)
            leads_to: dict[Threshold, set[Threshold]] = {x: {x} for x in group}
            targets = [x for x in group if (name(x.sort), True) in used]
            for target in sorted(targets, key=lambda x: (name(x.sort), True) not in in_goal):
                given = (x for x in group if (name(x.sort), False) in used)
                sources = tuple(x for x in given if x not in leads_to[target])
                for claim in self._inclusions(sources, target):
                    if not claim.spare or (name(claim.sets[0].sort), False) in in_goal:
                        claims.append(claim)
                        for reached in leads_to.values():
                            if not reached.isdisjoint(claim.sets):
                                reached.update(leads_to[target])
        return list(map(self.axiom, claims))

    def encode_nonnegative_weights(self, measure: Measure) -> Term:
        """Encode that no element has a negative weight. Every claim rests on that."""
        every = self._family("a", measure.of)
        weight = t.substitute(measure.weight, {measure.element: as_term(every.value)})
        holds = t.compare("<=", t.int_literal(0), weight)
        return t.forall(every.binders, every.guard, holds, every.patterns)

    def _encode_claim(self, claim: Intersection) -> Term:
        measure = claim.measure
        given = [self._family(x, one.sort) for x, one in zip("qrs", claim.sets, strict=False)]
        sets = [(one, as_term(f.value)) for one, f in zip(claim.sets, given, strict=True)]
        if claim.spare and claim.reaches:
            given.append(self._family("b", measure.of))

        def is_in(region: Region, x: Term) -> Term:
            return t.substitute(region.contains, {measure.element: x})

        def is_common(x: Term) -> Term:
            members = [self._member(one, x, q) for one, q in sets]
            others = (t.negate(t.equal(x, as_term(f.value))) for f in given[len(sets) :])
            return t.conjunction((*members, *(is_in(r, x) for r in claim.regions), *others))

        def is_stray(x: Term) -> Term:
            """Encode that an element is in a set, but not in the whole of which that is a part."""
            found = []
            for one, q in sets:
                whole = t.TRUE if claim.within is None else is_in(claim.within, x)
                if one.has_electorate and not one.is_inside:
                    whole = _in_electorate(x, q)
                found.append(t.conjunction((self._member(one, x, q), t.negate(whole))))
            return t.disjunction(found)

        if claim.reaches is not None:
            body = self.encode_some_set_within(claim.reaches, is_common)
        else:
            a = self._family("a", measure.of, lambda x: t.disjunction((is_common(x), is_stray(x))))
            body = t.exists(a.binders, a.guard, t.TRUE, a.patterns)
        if claim.has_electorates:
            body = t.disjunction((body, self._encode_electorates_differ(claim, sets)))
        pattern = tuple(p for f in given for ps in f.patterns for p in ps)
        binders, guard = (
            [x for f in given for x in f.binders],
            t.conjunction(f.guard for f in given),
        )
        law = t.forall(binders, guard, body, [pattern] if pattern else ())
        return t.implies(t.conjunction(x.reachable for x in claim.sets), law)

    def _encode_electorates_differ(
        self, claim: Intersection, sets: Sequence[tuple[Threshold, Term]]
    ) -> Term:
        """Encode that two electorates differ in more elements than the claim can spare."""

        def is_in_one(x: Term) -> Term:
            return t.negate(t.equal(*(_in_electorate(x, q) for _, q in sets)))

        x, y = (self._family(name, claim.measure.of, is_in_one) for name in "xy")
        distinct = t.negate(t.equal(as_term(x.value), as_term(y.value)))
        second = t.exists(y.binders, y.guard, distinct, y.patterns) if claim.spare else t.TRUE
        return t.exists(x.binders, x.guard, second, x.patterns)


def _in_electorate(x: Term, q: Term) -> Term:
    return t.apply_function(Function(f"{q.sort}.electorate", (x.sort, q.sort), t.BOOL), (x, q))


def _name_of(term: Term, x: Term) -> str:
    """Name a term about an element: by the constant that it looks up, or else by a hash."""
    if term.args == (x,) and term.name.startswith("const.$"):
        return term.name.removeprefix("const.$")
    return f"expression-{digest(term)}"


@cache
def _quantified_sorts(f: Term, positive: bool) -> frozenset[tuple[str, bool]]:
    """Return the sorts of a formula's variables, each with whether it is universal in effect."""
    found = {(x.sort, (f.op == "forall") == positive) for x in f.binders}
    for i, part in enumerate(f.args):
        flips = f.op == "not" or (f.op == "implies" and i == 0)
        is_monotone = f.op in ("not", "implies", "and", "or", "forall", "exists")
        for sign in (positive != flips,) if is_monotone else (True, False):
            found |= _quantified_sorts(part, sign)
    return frozenset(found)
