"""Guarded values whose records, tuples and sequences are kept apart by component.

A guarded value has one case for each possible value, so a record has the product of its fields'
cases. Here a component of a case may be a :class:`Box` with a guarded value of its own, which makes
that product a sum. Two cases can then be equal without being the same key, so this module redefines
the operations that compare values. Elements of a set have boxes only if their class is *wide*.
"""

from __future__ import annotations

from collections.abc import Callable, Container, Iterator
from functools import cache
from itertools import combinations
from operator import eq, le, lt

from ...backends.circuit.action_encoder import ActionEncoder
from ...backends.circuit.circuit import FALSE, TRUE, Circuit, Literal
from ...backends.circuit.expressions import Names, State
from ...backends.circuit.guarded_values import NOT_BY_CASES, Cases, Guarded, GuardedValueAlgebra
from ...backends.circuit.unconstrained_states import decode_value
from ...backends.codec import Value
from ...ir import nodes as n
from ...ir import sorts as s
from .expansion import conjuncts
from .whole_values import lexicographic_operands

__all__ = ["Box", "Entry", "FactoredAlgebra", "FactoredEncoder", "unbox"]

_Selection = tuple[list[int], str | set[int]]
"""The path to a part of an element, and the variable or the tags that it must equal."""


class Box:
    """A guarded value in the place of a concrete one. Boxes are compared by identity."""

    __slots__ = ("is_by_cases", "sort", "value")

    def __init__(self, sort: s.Sort, value: Guarded) -> None:
        self.sort, self.value, self.is_by_cases = sort, value, type(sort) not in NOT_BY_CASES


class Entry(tuple[Value, ...]):  # a tuple cannot have other slots
    """One of the few ballots that an instance has, whose parts are unknown constants. It counts as
    a concrete value: entries differ from each other, and ascend with their ``position``."""

    position: int


def unbox(value: Value, is_true: Callable[[Literal], bool]) -> Value:
    """Replace each box by the value that it has under an assignment."""
    if isinstance(value, Box):
        return unbox(decode_value(value.sort, value.value, is_true), is_true)
    if isinstance(value, tuple | frozenset):
        return (tuple if isinstance(value, tuple) else frozenset)(unbox(x, is_true) for x in value)
    return value


def _has_box(value: Value) -> bool:
    return type(value) is Box or (type(value) is tuple and any(map(_has_box, value)))


class FactoredAlgebra(GuardedValueAlgebra):
    """Operations on guarded values with boxes."""

    def __init__(self, circuit: Circuit) -> None:
        super().__init__(circuit)
        self._boxes: dict[tuple[type, int], Box] = {}
        self.has_box = cache(_has_box)
        self.same = cache(self._encode_same)
        self.tables: dict[s.Sort, list[Entry]] = {}

    def box(self, sort: s.Sort, x: Guarded) -> Value:
        """Return a component that stands for a guarded value."""
        if type(sort) not in NOT_BY_CASES and len(x) == 1:
            return next(iter(x))
        if isinstance(x, int) and x <= TRUE:
            return bool(x)
        return self._boxes.setdefault(
            (type(sort), x if isinstance(x, int) else id(x)), Box(sort, x)
        )

    def constant(self, sort: s.Sort, value: Value) -> Guarded:
        # An optional set has cases, one of which is the box of the set.
        if type(value) is Box and (value.is_by_cases or type(sort) in NOT_BY_CASES):
            return value.value
        return super().constant(sort, value)

    def expand_to_one_hot_cases(self, sort: s.Sort, x: Guarded) -> Cases:
        if type(sort) is s.SetSort or type(sort) is s.MapSort:
            return {self.box(sort, x): TRUE}
        return super().expand_to_one_hot_cases(sort, x)

    def from_one_hot_cases(self, sort: s.Sort, cases: Cases) -> Guarded:
        if Box in map(type, cases):
            return self.mux([(c, self.constant(sort, v)) for v, c in cases.items()], sort)
        return super().from_one_hot_cases(sort, cases)

    def _mux_cases(self, chosen: list[tuple[Literal, Cases]]) -> Cases:
        """Keep what all options agree on, so that a branch does not seem to change all of a set."""
        if not chosen:
            return {}
        first = chosen[0][1]
        if all(x is first for _, x in chosen):
            return first
        shared = first
        for _, x in chosen[1:]:
            shared = {v: c for v, c in shared.items() if x.get(v) == c}
        rest = [(c, {v: d for v, d in x.items() if v not in shared}) for c, x in chosen]
        return shared | super()._mux_cases(rest)

    def without_boxes(self, cases: Cases) -> Cases:
        """Multiply the cases of a value, or the elements of a set, out."""
        if not any(map(self.has_box, cases)):
            return cases
        both = self.circuit.and_
        return self.merge_cases_of_equal_value(
            (w, both(c, d)) for v, c in cases.items() for w, d in self._concrete_cases(v).items()
        )

    def _concrete_cases(self, value: Value) -> Cases:
        if not self.has_box(value):
            return {value: TRUE}
        if isinstance(value, Box):
            is_set = isinstance(value.sort, s.SetSort)
            x = self.without_boxes(value.value) if is_set else value.value
            return self.without_boxes(super().expand_to_one_hot_cases(value.sort, x))
        made: Cases = {(): TRUE}
        for part in value:
            made = self.map_case_pairs(made, self._concrete_cases(part), lambda v, w: (*v, w))
        return made

    def look_up(self, sort: s.Sort, value: Value) -> Cases:
        """Return the entries that a new tuple or record may be. If it is none, it stays as it is,
        and cannot be stored."""
        cases = {x: self.same(tuple(x), value) for x in self.tables[sort]}
        found: Cases = {**cases, value: self.circuit.or_all(cases.values()) ^ 1}
        return {v: c for v, c in found.items() if c != FALSE}

    def _encode_same(self, v: Value, w: Value) -> Literal:
        if v == w:
            return TRUE
        if type(w) is Box and (type(v) is not Box or w.is_by_cases):
            v, w = w, v
        if type(v) is Box and (v.is_by_cases or w is not None):
            return self.equality_literal(v.value, self.constant(v.sort, w), v.sort)
        if type(v) is not tuple or type(w) is not tuple or len(v) != len(w):
            return FALSE
        parts = []
        for x, y in zip(v, w, strict=True):
            parts.append(self.same(x, y))
            if parts[-1] == FALSE:  # records of different classes have unrelated fields
                break
        return self.circuit.and_all(parts)

    def contains(self, elements: Cases, value: Value) -> Literal:
        """Return the literal that a value equals one of some guarded elements or cases."""
        others = elements if self.has_box(value) else filter(self.has_box, elements)
        found = [self.circuit.and_(elements[w], self.same(value, w)) for w in others]
        return self.circuit.or_all([elements.get(value, FALSE), *found])

    def is_subset(self, x: Cases, y: Cases) -> Literal:
        """Return the literal that one set is contained in another."""
        return self.circuit.and_all(
            [self.circuit.or_(c ^ 1, self.contains(y, v)) for v, c in x.items()]
        )

    def _encode_cases_equal(self, x: Cases, y: Cases) -> Literal:
        return self.circuit.or_all(
            [self.circuit.and_(c, self.contains(y, v)) for v, c in x.items()]
        )

    def equality_literal(self, x: Guarded, y: Guarded, sort: s.Sort) -> Literal:
        if isinstance(sort, s.SetSort) and any(map(self.has_box, [*x, *y])):
            return self.circuit.and_(self.is_subset(x, y), self.is_subset(y, x))
        return super().equality_literal(x, y, sort)

    def relation_literal(
        self, x: Cases, y: Cases, holds: Callable[[Value, Value], bool]
    ) -> Literal:
        if holds is eq:
            return self._encode_cases_equal(x, y)
        return super().relation_literal(self.without_boxes(x), self.without_boxes(y), holds)


class FactoredEncoder(ActionEncoder):
    """Evaluates actions and expressions over values with boxes. The caller sets ``is_wide``."""

    is_wide: Callable[[s.Sort], bool]

    def __post_init__(self) -> None:
        super().__post_init__()
        self.values = self.algebra = FactoredAlgebra(self.circuit)
        self._selections: dict[int, tuple[n.Expr, list[_Selection]]] = {}
        self._orders: dict[int, tuple[n.Expr, tuple[n.Expr, n.Expr, bool] | None]] = {}

    def _encode_tuple(
        self, head: tuple[Value, ...], parts: tuple[n.Expr, ...], names: Names, state: State
    ) -> Cases:
        boxes = [self.algebra.box(x.sort, self.encode(x, names, state)) for x in parts]
        return {(*head, *boxes): TRUE}

    def _encode_key_index(self, e: n.Expr, sort: s.MapSort, names: Names, state: State) -> Cases:
        found = self.algebra.without_boxes(self.encode_as_cases(e, names, state))
        return self.values.map_cases(found, lambda v: self.codec.key_index(sort.key, v))

    def encode_as_cases(self, e: n.Expr, names: Names, state: State) -> Cases:
        found = super().encode_as_cases(e, names, state)
        return self.algebra.without_boxes(found) if e is self._bag_element else found

    _bag_element: n.Expr | None = None
    """The operand of the current operation on a bag, whose elements never have boxes."""

    def _encode_node(self, e: n.Expr, names: Names, state: State) -> Guarded:
        if type(e) is n.WholeSort and isinstance(e.of, s.SetSort):
            pool = self.codec.all_values(e.of.of)
            return {frozenset(x): TRUE for k in range(len(pool) + 1) for x in combinations(pool, k)}
        if self.algebra.tables and (known := self._encode_by_table(e, names, state)) is not None:
            return known
        if type(e) not in _COMPARING:
            return super()._encode_node(e, names, state)
        both, algebra = self.circuit.and_, self.algebra
        match e:
            case n.In(x, of) | n.WithElement(of, x) | n.WithoutElement(of, x) | n.BagCount(of, x):
                held, cases = self.encode(of, names, state), self.encode_as_cases(x, names, state)
                if isinstance(of.sort, s.BagSort):
                    self._bag_element = x
                    return super()._encode_node(e, names, state)
                if isinstance(of.sort, s.SeqSort):
                    held = algebra.merge_cases_of_equal_value(
                        self.guarded_elements(of, names, state)
                    )
                    return algebra.relation_literal(cases, held, eq)
                if isinstance(e, n.WithElement):
                    return self._union(held, cases, x.sort)
                if isinstance(e, n.WithoutElement):
                    return {v: both(c, algebra.contains(cases, v) ^ 1) for v, c in held.items()}
                narrow, wide = self._split_by_width(cases, x.sort)
                found = [both(c, held.get(v, FALSE)) for v, c in narrow.items()]
                return self.circuit.or_all([*found, algebra.relation_literal(wide, held, eq)])
            case n.Binary(left, right):
                a, b = self.encode(left, names, state), self.encode(right, names, state)
                if not isinstance(e.sort, s.SetSort):
                    return algebra.is_subset(a, b)
                if isinstance(e, n.UnionOf):
                    return self._union(a, b, e.sort.of)
                flip = isinstance(e, n.SetMinus)
                return {v: both(c, algebra.contains(b, v) ^ flip) for v, c in a.items()}
            case _:
                if isinstance(e, n.Fold):
                    self._note_selections(e)
                made = super()._encode_node(e, names, state)
                is_new = isinstance(e, n.SetOf) or (isinstance(e, n.Fold) and e.op is n.FoldOp.SET)
                return (
                    self._union({}, made, e.sort.of)
                    if is_new and isinstance(e.sort, s.SetSort)
                    else made
                )

    def _encode_by_table(self, e: n.Expr, names: Names, state: State) -> Guarded | None:
        """Build or compare values that have a table; return None for any other expression."""
        algebra = self.algebra
        if type(e) in (n.Record, n.Tuple) and e.sort in algebra.tables:
            (value,) = super()._encode_node(e, names, state)
            return algebra.look_up(e.sort, value)
        if type(e) is not n.Or:
            return None
        if id(e) not in self._orders:
            self._orders[id(e)] = e, lexicographic_operands(e)
        if (pair := self._orders[id(e)][1]) is None or pair[0].sort not in algebra.tables:
            return None
        x, y = (self.encode(side, names, state) for side in pair[:2])
        if any(type(v) is not Entry for v in (*x, *y)):
            return None
        left, right = ({v.position: c for v, c in side.items()} for side in (x, y))
        return algebra.relation_literal(left, right, lt if pair[2] else le)

    def _split_by_width(self, elements: Cases, sort: s.Sort) -> tuple[Cases, Cases]:
        """Return the elements of narrow classes, multiplied out, and those of wide ones."""
        if isinstance(sort, s.UnionSort):
            tags = {self.codec.tags[x] for x in sort.records if self.is_wide(x)}
            wide = {v: c for v, c in elements.items() if v[0] in tags}
        else:
            wide = elements if self.is_wide(sort) else {}
        return self.algebra.without_boxes(
            {v: c for v, c in elements.items() if v not in wide}
        ), wide

    def _union(self, old: Cases, added: Cases, sort: s.Sort) -> Cases:
        """Add elements to a set, in which no two that are present are equal."""
        made, (narrow, wide) = dict(old), self._split_by_width(added, sort)
        for v, c in (narrow | wide).items():
            is_new = self.algebra.contains(made, v) ^ 1 if v in wide else TRUE
            made[v] = self.circuit.or_(made.get(v, FALSE), self.circuit.and_(c, is_new))
        return made

    def _note_selections(self, e: n.Fold) -> None:
        """Find the leading tests ``m.field == x`` and ``isinstance(m, C)``, by which elements are
        skipped unevaluated."""
        g = e.generators[0]
        if id(g.domain) in self._selections and self._selections[id(g.domain)][0] is e:
            return
        tests = conjuncts(g.where)
        tests += conjuncts(e.body) if e.op is n.FoldOp.ANY and len(e.generators) == 1 else []
        found: list[_Selection] = []
        for test in tests:
            wanted: str | set[int]
            match test:
                case n.Eq(part, n.Var(name)) if name != g.name and self._is_atomic(part.sort):
                    path, wanted = self._path_to(part, g.name), name
                case n.IsRecord(part, record):
                    path = self._path_to(part, g.name)
                    wanted = set() if path is None else {self.codec.tags[record]}
                    path = None if path is None else [*path, 0]
                case _:
                    break
            if path is None:
                break
            found.append((path, wanted))
        self._selections[id(g.domain)] = e, found

    def _is_atomic(self, sort: s.Sort) -> bool:
        return isinstance(sort, s.ElementSort | s.IntSort) or sort in self.algebra.tables

    def _path_to(self, part: n.Expr, name: str) -> list[int] | None:
        """Return the positions that lead from the value of a variable to a part of it."""
        match part:
            case n.Var():
                return [] if part.name == name else None
            case n.Cast():
                return self._path_to(part.of, name)
            case n.TupleItem():
                place = part.index
            case n.Attr() if isinstance(part.of.sort, s.RecordSort):
                place = self._places[part.name][self.codec.tags[part.of.sort]]
            case _:
                return None
        path = self._path_to(part.of, name)
        return None if path is None else [*path, place]

    def guarded_bindings(
        self, generators: tuple[n.Generator, ...], names: Names, state: State
    ) -> Iterator[tuple[Names, Literal]]:
        g = generators[0] if generators else None
        fold, tests = self._selections.get(id(g and g.domain), (None, []))
        if g and tests and isinstance(fold, n.Fold) and fold.generators is generators:
            if isinstance(g.domain.sort, s.SetSort):
                held = self.encode(g.domain, names, state)
                for path, given in tests:
                    wanted = names[given] if isinstance(given, str) else given
                    if not any(map(self.algebra.has_box, wanted)):
                        held = {v: c for v, c in held.items() if self._may_be(v, path, wanted)}
                selected = n.Generator(g.name, g.sort, n.Var("/selected", g.domain.sort), g.where)
                generators, names = (selected, *generators[1:]), {**names, "/selected": held}
        return super().guarded_bindings(generators, names, state)

    @staticmethod
    def _may_be(value: Value, path: list[int], wanted: Container[Value]) -> bool:
        for i in path:
            if type(value) is Box:
                return True
            value = value[i]
        return type(value) in (Box, tuple) or value in wanted

    def guarded_elements(
        self, domain: n.Expr, names: Names, state: State
    ) -> Iterator[tuple[Value, Literal]]:
        for v, c in super().guarded_elements(domain, names, state):
            if type(v) is Box and v.is_by_cases:
                yield from ((w, self.circuit.and_(c, d)) for w, d in v.value.items())
            else:
                yield v, c


_COMPARING = {
    n.In, n.WithElement, n.WithoutElement, n.BagCount, n.UnionOf, n.Intersect, n.SetMinus,
    n.IsSubset, n.SetOf, n.Fold,
}  # fmt: skip
