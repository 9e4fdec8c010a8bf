"""Rewrite a protocol so that a small instance shows what large ones do.

* Constants and the members of each quorum become fields that no action changes.
* Durations become small (:mod:`.clocks`).
* A guard that only keeps a model finite, such as ``term < MAX_TERM``, is dropped.
* Where a count of nodes is compared with their number, each node gets an unknown weight, and stands
  for that many nodes that act alike. Otherwise "any two nodes are a majority" would be a lemma.

The last two only add behaviours. If those are unsafe, the search starts again on the exact text.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterator
from dataclasses import replace

from ...ir import nodes as n
from ...ir import sorts as s
from ...ir import walk
from ..obligations.proof_obligations import VerificationConditions
from .clocks import find_clocks
from .compile_subclasses import protocol_types_by_name
from .expansion import conjuncts, expanded_expressions
from .int_kinds import IntKinds, is_count
from .recipients import Part, find_recipients
from .routes import find_routes
from .whole_values import (
    VariableSort,
    component_sorts,
    find_whole_values,
    is_ordered,
    lexicographic_operands,
)

__all__ = [
    "MAX_WEIGHT", "GeneralisedProtocol", "declare_quorum_members_field",
    "total_weight_field", "weights_field",
]  # fmt: skip

MAX_WEIGHT = 3


def declare_quorum_members_field(sort: s.SubsetSort) -> n.FieldDecl:
    """Return the field that holds the members of each element of a subset sort."""
    return n.FieldDecl(f"{sort.name}/members", s.MapSort(sort, s.SetSort(sort.of)))


def weights_field(sort: s.ElementSort) -> n.Field:
    """Return the field that holds the weight of each element."""
    return n.Field(f"{sort}/weight", s.MapSort(sort, s.INT))


def total_weight_field(sort: s.ElementSort) -> n.Field:
    """Return the field that stands for the size of a weighted sort."""
    return n.Field(f"{sort}/size", s.INT)


class GeneralisedProtocol:
    """The rewritten ``spec`` of a proof. ``parameters`` are its new fields, apart from weights.

    ``is_exact`` says that each of its behaviours is one of the protocol, up to durations.
    ``unchanging`` has the sorts of the constants, and of the fields that only ``init`` writes.
    ``node_sorts`` are those that a quorum counts, or that only break the ties between ballots.
    """

    def __init__(self, conditions: VerificationConditions, *, exact: bool, whole: bool) -> None:
        claims = (*conditions.invariants, *conditions.steps, *conditions.assumptions)
        given = replace(conditions.spec, properties=claims)
        spec = self.source = given if exact else _drop_bounding_guards(given)
        protocol = conditions.proof.protocol
        classes = {**protocol_types_by_name(protocol), "": protocol}
        self.wholes = find_whole_values(spec, classes) if whole else {}
        self.routes = find_routes(protocol, spec)
        self.recipients = find_recipients(spec) | {(envelope, 1) for envelope in self.routes}
        self.kinds = IntKinds(spec, self.wholes)
        self.stored_ints = self.kinds.stored_apart
        self.clocks = find_clocks(protocol, spec, self.kinds)
        if self.clocks is not None and self.clocks.kind not in self.kinds.stored_in("sent", spec):
            self.stored_ints = [x for x in self.stored_ints if x != self.clocks.kind]
        bodies = [*(a.body for a in spec.actions), *(p.body for p in claims)]
        counts = [e for body in bodies for e in walk.subexpressions(body) if is_count(e)]
        pairs = [(e, sort) for e in counts if (sort := self.kinds.counted_sort(e))]
        self.counted = list(dict.fromkeys(sort for _, sort in pairs))
        unclear = {sort for e, sort in pairs if exact or _weigh(e, sort, self.recipients) is None}
        self.weighted = [x for x in self.counted if x not in unclear]
        self.is_exact = not self.weighted and spec.actions == given.actions
        written = {x for a in spec.actions for x in walk.fields_written(a.body)}
        self.unchanging = dict(spec.constants)
        self.unchanging |= {f.name: f.sort for f in spec.fields if f.name not in written}
        kept = set(walk.subexpressions([x for a in spec.actions for x in a.body]))
        read = walk.subexpressions([x for a in given.actions for x in a.body])
        self.dropped_bounds = {e.name for e in read if isinstance(e, n.Constant) and e not in kept}
        """The constants that only the dropped guards read."""
        self.size_limits = dict(_size_limits(spec))
        self.subsets = [x for x in spec.sorts if isinstance(x, s.SubsetSort)]
        ballots = (x for x, sort in self.wholes.items() if is_ordered(sort))
        owners = [y for x in ballots for y in component_sorts(x) if isinstance(y, s.ElementSort)]
        self.node_sorts = list(
            dict.fromkeys([*(x.of for x in self.subsets), *self.counted, *owners])
        )
        roots = (root for body in bodies for _, root in expanded_expressions(body))
        self._compared = {x for root in roots for x in _compared_sorts(root, self.wholes)}
        self.parameters = (
            *(n.FieldDecl(name, sort) for name, sort in spec.constants),
            *map(declare_quorum_members_field, self.subsets),
        )
        weights = [f(x) for x in self.weighted for f in (weights_field, total_weight_field)]
        fields = (*spec.fields, *self.parameters, *(n.FieldDecl(x.name, x.sort) for x in weights))
        self.spec = walk.map_spec_expressions(self.rewrite, replace(spec, fields=fields))

    def is_ordered(self, sort: VariableSort) -> bool:
        """Return whether lemmas may use the order of a sort: it does more than break ties."""
        return self.is_ballot(sort) or (is_ordered(sort) and sort in self._compared)

    def is_ballot(self, sort: VariableSort) -> bool:
        """Return whether a sort has an order that may say which of two events is later."""
        return is_ordered(sort) and sort not in self.node_sorts

    def sets_of_liars(self, nodes: s.Sort) -> list[str]:
        """Return the sets of nodes that are fixed or kept small, and so may be the faulty ones."""
        sorts = self.unchanging | {x.name: x.sort for x in self.size_limits}
        return [name for name, sort in sorts.items() if sort == s.SetSort(nodes)]

    def rewrite(self, e: n.Expr) -> n.Expr:
        """Rewrite an expression that ``kinds`` has seen."""
        e = self._generalise(e)
        return e if self.clocks is None else self.clocks.shorten(e)

    def _generalise(self, e: n.Expr) -> n.Expr:
        counted = self.kinds.counted_sort(e)
        e = walk.map_children(self._generalise, e)
        if counted is not None and counted in self.weighted:
            return _weigh(e, counted, self.recipients) or e
        if isinstance(e, n.Lt | n.Le):
            opposite = (n.Le if isinstance(e, n.Lt) else n.Lt)(e.right, e.left)
            return _tabulate(e) or (n.Not(made) if (made := _tabulate(opposite)) else e)
        if isinstance(e, n.Constant):
            return n.Field(e.name, e.sort)
        if isinstance(e, n.SubsetMembers) and isinstance(e.of.sort, s.SubsetSort):
            field = declare_quorum_members_field(e.of.sort)
            return n.MapGet(n.Field(field.name, field.sort), e.of, e.sort)
        return e


def _compared_sorts(e: n.Expr, wholes: Collection[s.Sort]) -> Iterator[s.Sort]:
    pair = lexicographic_operands(e)
    if isinstance(e, n.Lt | n.Le | n.Min | n.Max):
        yield e.left.sort
    elif isinstance(e, n.Fold) and e.op in (n.FoldOp.MIN, n.FoldOp.MAX):
        yield e.sort
    for part in pair[:2] if pair and pair[0].sort in wholes else walk.children(e):
        yield from _compared_sorts(part, wholes)


def _size_limits(spec: n.Spec) -> Iterator[tuple[n.Field, n.Expr]]:
    """Yield the set and the limit of each guard such as ``len(self.crashed) < self.f``."""
    for guard in (x for a in spec.actions for x in a.body if isinstance(x, n.Require)):
        for test in conjuncts(guard.condition):
            match test:
                case n.Lt(n.Size(n.Field(sort=s.SetSort(s.ElementSort())) as field), limit):
                    yield field, limit
                case _:
                    pass


def _weigh(count: n.Expr, sort: s.ElementSort, recipients: Collection[Part]) -> n.Expr | None:
    """Return the total weight of the nodes in a count; None if it is not clear which those are."""
    tests: list[n.Expr] = []
    match count:
        case n.Size(n.WholeSort(of)) if of == sort:
            return total_weight_field(sort)
        case n.Size(of) if isinstance(of.sort, s.SetSort):
            g = n.Generator("/element", of.sort.of, of, None)
            tests = conjuncts(of.generators[-1].where) if isinstance(of, n.Fold) else []
        case n.Fold(body=n.Literal(1), generators=[g]):
            tests = conjuncts(g.where)
        case n.Fold(body=n.If(test, n.Literal(1), n.Literal(0)), generators=[g]):
            tests = [*conjuncts(g.where), *conjuncts(test)]
            g = replace(g, where=n.And(tuple(tests)))
        case _:
            return None
    x, node = n.Var(g.name, g.sort), n.Var("/node", sort)
    sides = [y for t in tests if isinstance(t, n.Eq) for y in (t.left, t.right)]
    options: list[n.Expr] = [x]
    if isinstance(g.sort, s.TupleSort):
        places = {y.index for y in sides if isinstance(y, n.TupleItem)}
        places |= {i for of, i in recipients if of == g.sort}
        options = [n.TupleItem(x, i, y) for i, y in enumerate(g.sort.items) if i not in places]
    elif isinstance(g.sort, s.RecordSort):
        fixed = {y.name for y in sides if isinstance(y, n.Attr)}
        fixed |= {g.sort.fields[i][0] for of, i in recipients if of == g.sort}
        options = [n.Attr(x, name, y) for name, y in g.sort.fields if name not in fixed]
    if (member := next((y for y in options if y.sort == sort), None)) is None:
        return None
    is_counted: n.Expr = n.Fold(n.FoldOp.ANY, n.Eq(member, node), (g,), s.BOOL)
    if len(options) > 1 and not _is_key_of_dict(
        member, g
    ):  # as in the prover, it is an error if a node is counted twice
        own = replace(g, where=n.And((*conjuncts(g.where), n.Eq(member, node))))
        once = n.Le(n.Size(n.Fold(n.FoldOp.SET, x, (own,), s.SetSort(g.sort))), n.Literal(1, s.INT))
        error = n.Unwrap(n.Literal(None, s.OptionSort(s.BOOL)), s.BOOL)
        is_counted = n.If(once, is_counted, error, s.BOOL)
    each = n.Generator(node.name, sort, n.WholeSort(sort, s.SetSort(sort)), is_counted)
    return n.Fold(n.FoldOp.SUM, n.MapGet(weights_field(sort), node, s.INT), (each,), s.INT)


def _is_key_of_dict(member: n.Expr, g: n.Generator) -> bool:
    is_dict = isinstance(g.domain.sort, s.SetSort) and g.domain.sort.is_dict
    return is_dict and isinstance(member, n.TupleItem) and member.index == 0


def _tabulate(test: n.Lt | n.Le) -> n.Expr | None:
    """Rewrite "these nodes weigh enough" as "they include one of the sets that do". All tests share
    that table, so the SAT solver does its arithmetic once."""
    total = test.right
    match total:
        case n.Mul(n.Literal(int(k)), total) | n.Mul(total, n.Literal(int(k))) if k > 0:
            pass
        case _:
            k, total = 1, test.right
    match total:
        case n.Fold(n.FoldOp.SUM, n.MapGet(n.Field(name)), [n.Generator(where=n.Expr()) as g]) if (
            name == f"{g.sort}/weight"
        ):
            sets = s.SetSort(of := s.SetSort(g.sort))
        case _:
            return None
    x = n.Var("/set", of)
    weight = n.Mul(
        n.Literal(k, s.INT), replace(total, generators=(replace(g, domain=x, where=None),))
    )
    each = n.Generator(x.name, of, n.WholeSort(of, sets), replace(test, right=weight))
    heavy = n.Generator(x.name, of, n.Fold(n.FoldOp.SET, x, (each,), sets), None)
    nodes = n.Fold(n.FoldOp.SET, n.Var(g.name, g.sort), (g,), of)
    return n.Fold(n.FoldOp.ANY, n.IsSubset(x, nodes), (heavy,), s.BOOL)


def _upper_bound(e: n.Expr) -> n.Expr | None:
    """Return the literal or constant by which a guard limits an int or a length."""
    if not isinstance(e, n.Lt | n.Le) or any(map(is_count, walk.subexpressions(e))):
        return None
    is_large = isinstance(e.right, n.Literal) and (e.right.value or 0) > 1
    is_fixed = is_large or isinstance(e.right, n.Constant)
    return e.right if is_fixed and e.right.sort == s.INT else None


def _drop_bounding_guards(spec: n.Spec) -> n.Spec:
    """Drop the guards whose bound no property mentions, nor, if it is a constant, anything else."""
    steps = [x for a in (spec.init, *spec.actions) for x in a.body]
    guards = [x.condition for x in steps if isinstance(x, n.Require)]
    bounds = Counter(_upper_bound(e) for guard in guards for e in conjuncts(guard))
    uses = Counter(e for e in walk.subexpressions(steps) if isinstance(e, n.Constant))
    kept: set[n.Expr | None] = {None, *(x for x in uses if uses[x] > bounds[x])}
    for p in spec.properties:
        if p.kind is not n.PropertyKind.ASSUMPTION:
            compared = (e for e in walk.subexpressions(p.body) if not isinstance(e, n.Mul | n.Div))
            kept |= {x for e in compared for x in walk.children(e) if not walk.children(x)}

    def rewrite(x: n.Stmt) -> list[n.Stmt]:
        tests = conjuncts(x.condition) if isinstance(x, n.Require) else []
        left = [e for e in tests if _upper_bound(e) in kept]
        return [x] if len(left) == len(tests) else [n.Require(e) for e in left]

    actions = (replace(a, body=tuple(y for x in a.body for y in rewrite(x))) for a in spec.actions)
    return replace(spec, actions=tuple(actions))
