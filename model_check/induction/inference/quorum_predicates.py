"""Combine each threshold of a protocol with each fact about a node: "a quorum has done this".

The text may count a set that a leader later forgets, while a lemma needs the messages that filled
it. :mod:`.possibility` derives "a quorum has done this, or still may" from the same tests.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import combinations, islice, permutations

from ...ir import nodes as n
from ...ir import sorts as s
from ...ir import walk
from . import terms as t
from .generalisation import GeneralisedProtocol
from .int_kinds import is_count
from .ir_to_terms import closed_term
from .predicates import Predicate, Stage, arguments_with
from .quorum_test import QuorumTest
from .terms import HOLE, MEMBER, Term
from .whole_values import is_unbounded

__all__ = ["QuorumPredicates"]

COUNT = n.Field("/count", s.INT)
HIDDEN = t.variable("b_")

MAX_ARITY = 3
MAX_PAIRS = 16

_Threshold = tuple[s.Sort, Term]
"""The sort of the nodes, and the frame of a test that enough of them satisfy a condition."""


class QuorumPredicates:
    """The ``predicates``; those about ghosts and what the text counts are in an earlier stage, and
    are also among the ``tests``."""

    def __init__(
        self, protocol: GeneralisedProtocol, facts: Sequence[Predicate], ghosts: set[str]
    ) -> None:
        self.predicates: list[Predicate] = []
        self.tests: list[QuorumTest] = []
        self._protocol = protocol
        self._facts = [p for p in facts if p.subject not in protocol.unchanging and p.loops < 2]
        thresholds, counted = _find_thresholds(protocol)
        for nodes, frame in thresholds:
            simple = []
            for p, at, test in self._tests_of_facts(nodes, frame):
                if p.subject in counted | ghosts and not p.is_comparison and self._is_plain(p):
                    simple += [(p.subject, test)] if p.stage is Stage.BASIC else []
                    self.tests.append(test)
                    self.predicates += self._forms_of_counted_fact(p, at, test)
                else:
                    self.predicates.append(test.to_predicate(Stage.ALL))
            pairs = islice(_combinations(simple), MAX_PAIRS)
            self.predicates += (x.to_predicate(Stage.ALL) for x in pairs)

    def _tests_of_facts(
        self, nodes: s.Sort, frame: Term
    ) -> Iterator[tuple[Predicate, int, QuorumTest]]:
        """Yield each fact, an argument that is a node, and the test with the member there."""
        for p in (p for p in self._facts if len(p.sorts) <= MAX_ARITY + 1):
            for at in (i for i, x in enumerate(p.sorts) if x == nodes and i not in p.recipients):
                condition = p.formula.apply(arguments_with(len(p.sorts), {at: MEMBER}))
                sorts = (*p.sorts[:at], *p.sorts[at + 1 :])
                yield (
                    p,
                    at,
                    QuorumTest(
                        sorts, nodes, frame, condition, p.word, needs_recipient=p.needs_recipient
                    ),
                )

    def _forms_of_counted_fact(
        self, p: Predicate, at: int, test: QuorumTest
    ) -> Iterator[Predicate]:
        is_lasting = p.loops or not p.bound
        names_ballot = [*map(self._protocol.is_ballot, test.sorts)] == [True]
        is_ack = is_lasting and p.stage is Stage.BASIC and names_ballot
        liars = [
            t.compare(MEMBER, "in", t.field(x)) for x in self._protocol.sets_of_liars(test.nodes)
        ]
        itself = [  # a node seldom sends itself its own vote
            t.compare(MEMBER, "==", t.argument(i))
            for i, x in enumerate(test.sorts)
            if x == test.nodes
        ]
        for other in (t.FALSE, *liars, *itself[:1]):
            made = test._replace(condition=t.disjunction(test.condition, other)).to_predicate()
            yield made
            if len(made.sorts) > 1:
                yield from self._at_some_ballot(made, p, at)
            if is_ack:
                yield from self._for_some_proposal(made, test.nodes)

    def _is_plain(self, p: Predicate) -> bool:
        """Return whether a fact has the first ballot of its message, and not what it reports of
        others."""
        ordered = [x for x in p.sorts if self._protocol.is_ballot(x)]
        if len(set(ordered)) < len(ordered):
            return False
        is_flat = all(x.kind != "for" and t.NONE not in x.subterms() for x in p.clauses[1:])
        if p.stage is Stage.BASIC:
            return is_flat or bool(p.loops)
        return is_flat and p.stage is Stage.DERIVED

    def _at_some_ballot(
        self, quorum: Predicate, fact: Predicate, member: int
    ) -> Iterator[Predicate]:
        """Hide one ordered argument. An unbounded one is drawn from what the fact reads."""
        for i, sort in enumerate(quorum.sorts):
            if not self._protocol.is_ballot(sort):
                continue
            domain = _values_of(fact, i + (i >= member)) if is_unbounded(sort) else t.name(sort)
            if domain is not None:
                body = quorum.formula.apply(arguments_with(len(quorum.sorts), {i: HIDDEN}))
                sorts = (*quorum.sorts[:i], *quorum.sorts[i + 1 :])
                formula = t.fold("any", body, t.loop(HIDDEN, domain))
                yield replace(quorum, sorts=sorts, formula=formula, cost=5)

    def _for_some_proposal(self, quorum: Predicate, nodes: s.Sort) -> Iterator[Predicate]:
        """If votes name only a ballot, yield "some proposal of this value has a quorum". The value
        may be spread over two dicts that have ballots as their keys."""
        (ballot,) = quorum.sorts
        proposals = [
            p
            for p in self._facts
            if p.clauses and p.stage is Stage.BASIC and p.sorts.count(ballot) == 1
            if p.sorts[1:] or any(map(_tests_a_value, p.clauses))
        ]
        dicts = [p for p in proposals if _is_entry_of_dict(p) and p.sorts[0] == ballot]
        joined = [
            replace(
                p,
                sorts=(*p.sorts, q.sorts[1]),
                formula=t.conjunction(p.formula, q.formula.apply([t.argument(0), t.argument(2)])),
            )
            for p, q in combinations(dicts, 2)
        ]
        for p in (*(p for p in proposals if nodes not in p.sorts), *joined):
            voted = quorum.formula.apply([t.argument(p.sorts.index(ballot))])
            both = replace(quorum, sorts=p.sorts, formula=t.conjunction(p.formula, voted))
            yield from self._at_some_ballot(both, p, len(p.sorts))


def _tests_a_value(clause: Term) -> bool:
    """Return whether a clause selects a truth value or a member of an enumeration."""
    return (
        clause.kind == "if" and clause.parts[0].kind != "call" and t.NONE not in clause.subterms()
    )


def _is_entry_of_dict(p: Predicate) -> bool:
    first = p.clauses[0]
    is_over_items = first.kind == "for" and first.parts[1].kind == "call"
    return is_over_items and first.parts[1].parts[0].label == "items" and p.bound == [0, 1]


def _values_of(fact: Predicate, place: int) -> Term | None:
    """Return a set with every value that a fact has as one of its arguments."""
    if place not in fact.bound:
        return None
    end = next(i for i, x in enumerate(fact.clauses) if x.parts[1:] == (t.argument(place),))
    keys = [t.variable(f"k0{k}_") for k in range(len(fact.sorts))]
    clauses = [t.loop(keys[k], t.name(x)) for k, x in enumerate(fact.sorts) if k not in fact.bound]
    clauses += [x for x in fact.clauses[:end] if x.kind != "is"]
    values = t.fold("frozenset", fact.clauses[end].parts[0], *clauses).apply(keys)
    return values.rewrite(lambda x: t.variable(f"w{x.label}") if x.kind == "variable" else None)


def _combinations(tests: Sequence[tuple[str, QuorumTest]]) -> Iterator[QuorumTest]:
    """Yield "has done this but not that" and "has done this or that", for different subjects."""
    for (i, (one, p)), (j, (other, q)) in permutations(
        enumerate(x for x in tests if x[1].sorts), 2
    ):
        if one != other:
            if p.sorts == q.sorts and i < j:
                either = t.disjunction(p.condition, q.condition)
                yield p._replace(condition=either, word=f"{p.word}_or_{q.word}")
            if len(p.sorts) == len(q.sorts) == 1:
                only = t.conjunction(p.condition, t.negate(q.condition.apply([t.argument(1)])))
                word = f"{p.word}_not_{q.word}"
                yield p._replace(sorts=p.sorts + q.sorts, condition=only, word=word)


def _find_thresholds(protocol: GeneralisedProtocol) -> tuple[list[_Threshold], set[str]]:
    """Return the thresholds, and the subjects of the facts that they may count."""
    spec, quorum = protocol.source, t.variable("q_")
    members = t.fold("all", HOLE, t.loop(MEMBER, quorum))
    found: list[_Threshold] = [
        (x.of, t.fold("any", members, t.loop(quorum, t.name(x)))) for x in protocol.subsets
    ]
    counted: set[str] = set()
    claims = [p for p in spec.properties if p.kind is not n.PropertyKind.ASSUMPTION]
    for body in (*(a.body for a in spec.actions), *(p.body for p in claims)):
        parts = list(walk.subexpressions(body))
        known = {
            x.name: x.value
            for x in (*walk.statements_in(body), *parts)
            if isinstance(x, n.Let | n.LetIn)
        }
        for e in parts:
            own = [x for branch in (1, 2) for x in _threshold_of(e, known, protocol, branch)]
            found += own
            if own or any(isinstance(x, n.SubsetMembers) for x in walk.children(e)):
                counted |= _subjects_read(e, dict(known))
    nodes = {x for x, _ in found}
    for action in spec.actions:  # a message is counted if its sender is added to a set
        added = [
            e for e in walk.subexpressions(action.body) if isinstance(e, n.WithElement | n.UnionOf)
        ]
        elements = [e.sort.of for e in added if isinstance(e.sort, s.SetSort)]
        drawn = [x for x in action.body if isinstance(x, n.Choose)]
        if nodes & {x.items[0] if isinstance(x, s.TupleSort) else x for x in elements} or any(
            x.sort in elements for x in drawn
        ):
            for x in drawn:
                counted |= _subjects_read(x.domain, {})
                counted |= _classes_that_fill_sets(action, x, counted)
        if any(isinstance(x.sort, s.SetSort) and x.sort.of in nodes for x in drawn):
            for guard in (x for x in action.body if isinstance(x, n.Require | n.Let)):
                counted |= _subjects_read(walk.direct_expressions(guard)[0], {})
    return list(dict.fromkeys(found)), counted


def _classes_that_fill_sets(action: n.Action, drawn: n.Choose, counted: set[str]) -> set[str]:
    """Return the classes of a drawn message. If the action has a branch for each, as the handler
    of a node does, return those whose branch adds to a set that is counted."""

    def fills_set(body: Sequence[n.Stmt]) -> bool:
        grown = (e for e in walk.subexpressions(body) if isinstance(e, n.WithElement | n.UnionOf))
        return any(_subjects_read(walk.children(e)[0], {}) & sets for e in grown)

    classes = {x.name for x in s.record_alternatives(drawn.sort)}
    sets = {x for x in counted if "." in x} - _subjects_read(drawn.domain, {})
    branches = (x for x in walk.statements_in(action.body) if isinstance(x, n.Branch))
    others = {
        x.test.record.name
        for x in branches
        if isinstance(x.test, n.IsRecord) and sets and not fills_set(x.then)
    }
    return classes - others if fills_set(action.body) else classes


def _subjects_read(root: n.Expr, known: dict[str, n.Expr]) -> set[str]:
    found: set[str] = set()
    for e in walk.subexpressions(root):
        if isinstance(e, n.Var) and e.name in known:
            found |= _subjects_read(known.pop(e.name), known)
        elif isinstance(e, n.Field):
            found.add(e.name)
        elif isinstance(e, n.Attr):
            found |= {f"{x}.{e.name}" for x in s.record_alternatives(e.of.sort)}
        found |= {e.sort.name} if isinstance(e.sort, s.RecordSort) else set()
    return found


def _threshold_of(
    test: n.Expr, known: Mapping[str, n.Expr], protocol: GeneralisedProtocol, branch: int
) -> Iterator[_Threshold]:
    """Yield the threshold of a comparison of one count with constants, if the test is one.
    A conditional expression stands for its first or second ``branch``."""
    if not isinstance(test, n.Lt | n.Le | n.Eq) or test.left.sort != s.INT:
        return
    counts: list[n.Expr] = []

    def abstract(e: n.Expr, seen: Sequence[str] = ()) -> n.Expr:
        if isinstance(e, n.Var) and e.name in known and e.name not in seen:
            return abstract(known[e.name], [*seen, e.name])
        if isinstance(e, n.LetIn):
            return abstract(e.body, seen)
        if isinstance(e, n.If):
            return abstract(walk.children(e)[branch], seen)
        if is_count(e) and (
            walk.fields_read(e) or walk.variable_names(e) - set(walk.bound_names(e))
        ):
            counts.append(e)
            return COUNT
        return walk.map_children(lambda x: abstract(x, seen), e) if isinstance(e, n.Binary) else e

    small = abstract(test.left)
    is_left, large = bool(counts), abstract(test.right)
    if len(counts) != 1:
        return
    is_strict = not isinstance(test, n.Eq) and isinstance(test, n.Lt) != is_left
    count, limit = map(closed_term, (small, large) if is_left else (large, small))
    nodes: s.Sort | None = protocol.kinds.counted_sort(counts[0])
    weight = t.name(1)
    match counts[0]:
        case n.Fold(body=n.MapGet(n.Constant(name), key)):
            nodes, weight = key.sort, t.item(t.field(name), MEMBER)
        case _:
            pass
    if nodes is not None and count and limit:
        total = t.fold("sum", weight, t.loop(MEMBER, t.name(nodes)), t.test(HOLE))
        frame = t.compare(count, ">" if is_strict else ">=", limit)
        yield nodes, frame.substitute({t.field(COUNT.name): total})
