"""Lay a state out as inputs of a circuit, in a size that is linear in that of its declaration.

Each field of a record and each place of a sequence has its own inputs. A set has one input for each
possible element if there are few. Otherwise it has some *slots*, each of which may hold any
element. A step whose result does not fit, in the slots or the range of an int, is not taken.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import cache
from itertools import combinations, pairwise, product
from math import prod
from operator import eq, itemgetter, lt
from typing import NamedTuple

from ....spec.lang.errors import Unsupported
from ...backends.circuit.circuit import FALSE, TRUE, Circuit, Literal, at_most_one_clauses
from ...backends.circuit.guarded_values import Cases, Guarded
from ...backends.circuit.unconstrained_states import MAX_BAG_COPIES
from ...backends.codec import Codec, Value
from ...ir import sorts as s
from .factored_values import Entry, FactoredAlgebra
from .int_kinds import ELEMENT, IntKind, IntKinds, Shape
from .routes import Routes
from .whole_values import component_sorts

__all__ = ["StateUpdate", "StateVariable", "StateVariableFactory"]

MAX_NARROW = 500
"""A class with more values is wide: sets keep its elements in slots."""

SLOTS, INNER_SLOTS = 10, 5
"""The slots for each wide class in a field that is a set, and in any other set. A counterexample
to induction needs few messages, so the solver fills fewer than the latter."""

MAX_INPUTS = 20_000
MANY = 1 << 30


class StateUpdate:
    """The new values of some inputs, and the conditions under which a value does not fit."""

    def __init__(self, circuit: Circuit) -> None:
        self.circuit = circuit
        self.changes: dict[int, Literal] = {}
        self.overflows: list[Literal] = []

    def write(self, x: Literal, value: Literal, when: Literal) -> None:
        """Give an input a value under a condition."""
        if (old := self.changes.get(x >> 1, x)) != value:
            self.changes[x >> 1] = self.circuit.ite(when, value, old)

    def overflow(self, condition: Literal, when: Literal) -> None:
        """Disable the step where both literals hold."""
        self.overflows.append(self.circuit.and_(condition, when))


class StateVariable(NamedTuple):
    """A part of the state: its guarded value, and the function that overwrites it."""

    value: Guarded
    overwrite: Callable[[Guarded, Literal, StateUpdate], None]

    def store(self, new: Guarded, when: Literal, update: StateUpdate) -> None:
        """Assign a guarded value under a condition."""
        if new is not self.value and when != FALSE:
            self.overwrite(new, when, update)


class StateVariableFactory:
    """Creates variables. ``clauses`` restrict their ``inputs`` to valid states, of which one has
    all inputs false. ``slots`` gives the set and the number of each element that is a slot."""

    def __init__(
        self,
        algebra: FactoredAlgebra,
        codec: Codec,
        kinds: IntKinds,
        ints: Callable[[IntKind], range],
        lengths: int,
        routes: Routes,
    ) -> None:
        self.algebra, self.circuit, self.codec = algebra, algebra.circuit, codec
        self.kinds, self.ints, self.lengths = kinds, ints, lengths
        self._routes = {
            envelope: {tuple(codec.tags[x] for x in route) for route in each}
            for envelope, each in routes.items()
        }
        self.inputs: list[int] = []
        self.clauses: list[list[Literal]] = []
        self.slots: dict[Value, tuple[int, int]] = {}
        self.is_wide = cache(self._is_wide)
        self._entries = {
            x.of
            for f in codec.spec.fields
            for x in component_sorts(f.sort)
            if isinstance(x, s.SetSort) and x.is_dict
        }

    def _is_wide(self, sort: s.Sort) -> bool:
        """A dict holds few of its possible entries, and a broadcast would fill many slots."""
        most = MAX_NARROW
        if isinstance(sort, s.TupleSort) and sort.items and s.record_alternatives(sort.items[-1]):
            most = 0 if sort in self._entries else 8 * MAX_NARROW
        return self._estimate_values(sort) > most

    def _estimate_values(self, sort: s.Sort) -> int:
        match sort:
            case _ if sort in self.algebra.tables:
                return len(self.all_values(sort, Shape()))
            case s.BoolSort() | s.ElementSort() | s.SubsetSort() | s.EnumSort():
                return self.codec.sort_size(sort)
            case s.IntSort():
                return 5
            case s.OptionSort():
                return 1 + self._estimate_values(sort.of)
            case s.UnionSort():
                return sum(map(self._estimate_values, sort.records))
            case s.RecordSort() | s.TupleSort():
                return prod(self._estimate_values(x) for x, _ in self.kinds.parts_of(sort, Shape()))
            case s.SetSort(s.ElementSort() as of):
                return 1 << self.codec.sort_size(of)
            case _:
                return MANY

    def all_values(self, sort: s.Sort, shape: Shape) -> Sequence[Value]:
        """Return the values of a sort that has few."""
        match sort:
            case _ if sort in self.algebra.tables:
                return self.algebra.tables[sort]
            case s.SeqSort():
                items = self.all_values(sort.of, shape)
                return [x for k in range(self.lengths + 1) for x in product(items, repeat=k)]
            case s.IntSort():
                return sorted(self.ints(self.kinds.kind_of(shape)), key=lambda x: (x < 0, abs(x)))
            case s.OptionSort():
                return [None, *self.all_values(sort.of, shape)]
            case s.UnionSort():
                return [v for x in sort.records for v in self.all_values(x, shape)]
            case s.RecordSort() | s.TupleSort():
                parts = [self.all_values(*x) for x in self.kinds.parts_of(sort, shape)]
                return [(*self._head(sort), *x) for x in product(*parts)]
            case s.SetSort():
                of = self.all_values(sort.of, shape)
                return [frozenset(x) for k in range(len(of) + 1) for x in combinations(of, k)]
            case _:
                return self.codec.all_values(sort)

    def _head(self, sort: s.Sort) -> tuple[int, ...]:
        return (self.codec.tags[sort],) if isinstance(sort, s.RecordSort) else ()

    def _new_input(self) -> Literal:
        if len(self.inputs) == MAX_INPUTS:
            raise Unsupported("a state of the smallest useful instance is too large to encode")
        self.inputs.append((x := self.circuit.new_input()) >> 1)
        return x

    def create(self, sort: s.Sort, shape: Shape, *, is_field: bool = False) -> StateVariable:
        """Return a variable that may have any value of a sort."""
        match sort:
            case _ if (sort.of if isinstance(sort, s.OptionSort) else sort) in self.algebra.tables:
                return self.one_of(self.all_values(sort, shape))
            case s.BoolSort():
                x = self._new_input()
                return StateVariable(x, lambda new, when, update: update.write(x, new, when))
            case s.MapSort():
                keys = self.codec.all_values(sort.key)
                return self.map_of([self.create(sort.value, shape.part(ELEMENT)) for _ in keys])
            case s.SetSort(s.TupleSort([key, _]) as pair, is_dict=True) if not self.is_wide(key):
                return self._dict_of(pair, shape.part(ELEMENT))
            case s.SetSort():
                return self._set_of(
                    sort.of, shape.part(ELEMENT), SLOTS if is_field else INNER_SLOTS
                )
            case s.BagSort():
                return self._bag_of(sort.of, shape.part(ELEMENT))
            case s.RecordSort() | s.TupleSort():
                parts = self.kinds.parts_of(sort, shape)
                return self._tuple_of(self._head(sort), parts, [len(parts)])
            case s.SeqSort():
                parts = [(sort.of, shape.part(ELEMENT))] * self.lengths
                return self._tuple_of((), parts, range(self.lengths + 1))
            case s.UnionSort():
                classes: dict[Value, s.Sort | None] = {self.codec.tags[x]: x for x in sort.records}
                return self._alternatives(classes, itemgetter(0), shape)
            case s.OptionSort() if not isinstance(sort.of, s.ElementSort | s.IntSort | s.EnumSort):
                return self._alternatives({0: None, 1: sort.of}, lambda v: v is not None, shape)
            case _:
                return self.one_of(self.all_values(sort, shape))

    def create_table(self, sort: s.RecordSort | s.TupleSort, size: int) -> Literal:
        """Let a sort have only some values, which are unknown. Return the literal that they ascend.
        A second state of the same circuit gets inputs in the same order, but shares the table."""
        c, algebra = self.circuit, self.algebra
        parts = self.kinds.parts_of(sort, self.kinds.of_whole(sort))
        rows = [[self.create(*x).value for x in parts] for _ in range(size)]
        entries = []
        for position, row in enumerate(rows):
            boxes = (algebra.box(of, x) for (of, _), x in zip(parts, row, strict=True))
            entries.append(Entry((*self._head(sort), *boxes)))
            entries[-1].position = position
        algebra.tables.setdefault(sort, entries)
        ascending = []
        for low, high in pairwise(rows):
            less = FALSE
            for x, y in zip(low[::-1], high[::-1], strict=True):
                tied = c.and_(algebra.relation_literal(x, y, eq), less)
                less = c.or_(algebra.relation_literal(x, y, lt), tied)
            ascending.append(less)
        return c.and_all(ascending)

    def one_of(self, values: Sequence[Value]) -> StateVariable:
        """Return a variable with one input for each value but the first."""
        inputs = {v: self._new_input() for v in values[1:]}
        self.clauses += at_most_one_clauses(self.circuit, list(inputs.values()))
        cases = {values[0]: self.circuit.or_all(inputs.values()) ^ 1, **inputs}

        def overwrite(new: Cases, when: Literal, update: StateUpdate) -> None:
            for v, x in inputs.items():
                update.write(x, new.get(v, FALSE), when)
            update.overflow(self.circuit.or_all(c for v, c in new.items() if v not in cases), when)

        return StateVariable(cases, overwrite)

    def map_of(self, entries: Sequence[StateVariable]) -> StateVariable:
        """Return the variable of a map with these entries."""

        def overwrite(new: Guarded, when: Literal, update: StateUpdate) -> None:
            for entry, x in zip(entries, new, strict=False):
                entry.store(x, when, update)

        return StateVariable(tuple(x.value for x in entries), overwrite)

    def _tuple_of(
        self, head: tuple[int, ...], parts: Sequence[tuple[s.Sort, Shape]], lengths: Sequence[int]
    ) -> StateVariable:
        algebra, length = self.algebra, self.one_of([len(head) + k for k in lengths])
        items = [(sort, self.create(sort, shape)) for sort, shape in parts]
        whole = (*head, *(algebra.box(sort, x.value) for sort, x in items))

        def overwrite(new: Cases, when: Literal, update: StateUpdate) -> None:
            length.store(algebra.map_cases(new, len), when, update)
            for i, (sort, item) in enumerate(items, len(head)):
                ways = [(v[i], c) for v, c in new.items() if i < len(v) and v[i] is not whole[i]]
                cases = algebra.merge_cases_of_equal_value(ways)
                self._store_cases(item, sort, cases, when, update)

        return StateVariable({whole[:k]: c for k, c in length.value.items()}, overwrite)

    def _store_cases(
        self, target: StateVariable, sort: s.Sort, cases: Cases, when: Literal, update: StateUpdate
    ) -> None:
        """Store a value where one of its cases applies."""
        if cases:
            applies = self.circuit.and_(when, self.circuit.or_all(cases.values()))
            target.store(self.algebra.from_one_hot_cases(sort, cases), applies, update)

    def _alternatives(
        self, sorts: dict[Value, s.Sort | None], tag_of: Callable[[Value], Value], shape: Shape
    ) -> StateVariable:
        tag = self.one_of(list(sorts))
        inner = {k: (x, self.create(x, shape)) for k, x in sorts.items() if x is not None}
        cases: Cases = {} if len(inner) == len(sorts) else {None: tag.value[0]}
        for k, (sort, x) in inner.items():
            own = self.algebra.expand_to_one_hot_cases(sort, x.value)
            cases |= {v: self.circuit.and_(tag.value[k], c) for v, c in own.items()}

        def overwrite(new: Cases, when: Literal, update: StateUpdate) -> None:
            tag.store(self.algebra.map_cases(new, tag_of), when, update)
            for k, (sort, x) in inner.items():
                self._store_cases(
                    x, sort, {v: c for v, c in new.items() if tag_of(v) == k}, when, update
                )

        return StateVariable(cases, overwrite)

    def _dict_of(self, pair: s.TupleSort, shape: Shape) -> StateVariable:
        algebra, (key, value) = self.algebra, pair.items
        keys = self.all_values(key, shape.part(0))
        if not self.is_wide(pair):
            made = self._set_of(pair, shape, 0)
            for k in keys:
                self.clauses += at_most_one_clauses(
                    self.circuit, [c for v, c in made.value.items() if v[0] == k]
                )
            return made
        entries = {k: (self._new_input(), self.create(value, shape.part(1))) for k in keys}

        def overwrite(new: Cases, when: Literal, update: StateUpdate) -> None:
            ways: dict[Value, list[tuple[Value, Literal]]] = {k: [] for k in keys}
            for (boxed, v), c in new.items():
                for k, d in algebra.without_boxes({boxed: c}).items():
                    if k not in ways:
                        update.overflow(d, when)
                    elif d != FALSE:
                        ways[k].append((v, d))
            for k, (present, entry) in entries.items():
                cases = algebra.merge_cases_of_equal_value(ways[k])
                update.write(present, self.circuit.or_all(cases.values()), when)
                self._store_cases(entry, value, cases, when, update)

        return StateVariable(
            {(k, algebra.box(value, x.value)): c for k, (c, x) in entries.items()}, overwrite
        )

    def _bag_of(self, sort: s.Sort, shape: Shape) -> StateVariable:
        if self._estimate_values(sort) > MAX_INPUTS:
            raise Unsupported(f"a bag of {sort} is too large to encode; use a set")
        counts = {v: self.one_of(range(MAX_BAG_COPIES + 1)) for v in self.all_values(sort, shape)}

        def overwrite(new: Guarded, when: Literal, update: StateUpdate) -> None:
            for v, count in counts.items():
                count.store(new.get(v, {0: TRUE}), when, update)
            for v in new.keys() - counts.keys():
                update.overflow(new[v].get(0, FALSE) ^ 1, when)

        return StateVariable({v: x.value for v, x in counts.items()}, overwrite)

    def _is_read(self, sort: s.Sort, value: Value) -> bool:
        """Return False for an envelope that its recipient does not accept."""
        return sort not in self._routes or tuple(x[0] for x in value) in self._routes[sort]

    def _set_of(self, sort: s.Sort, shape: Shape, many: int) -> StateVariable:
        circuit, algebra = self.circuit, self.algebra
        present: Cases = {}
        slots: dict[s.Sort, dict[Value, StateVariable]] = {}
        for kind in s.record_alternatives(sort) or [sort]:
            if not self.is_wide(kind):
                values = self.all_values(kind, shape)
                present |= {v: self._new_input() for v in values if self._is_read(sort, v)}
                continue
            made = [self.create(kind, shape) for _ in range(many)]
            slots[kind] = own = {algebra.box(kind, x.value): x for x in made}
            present |= {v: self._new_input() for v in own}
            self.slots |= {v: (len(self.inputs), i) for i, v in enumerate(own)}
            self.clauses += [[present[v] ^ 1] for v in list(own)[INNER_SLOTS - 1 :]]
            self.clauses += [
                [present[v] ^ 1, present[w] ^ 1, algebra.same(v, w) ^ 1]
                for v, w in combinations(list(own)[: INNER_SLOTS - 1], 2)
            ]

        def overwrite(new: Cases, when: Literal, update: StateUpdate) -> None:
            used = {v: new.get(v, FALSE) for v in present}
            for v in [v for v in new if v not in present and (slots or self._is_read(sort, v))]:
                kind = self.codec.records[v[0]] if isinstance(sort, s.UnionSort) else sort
                waiting = new[v]
                for key, slot in slots.get(kind, {}).items():
                    here = circuit.and_(waiting, used[key] ^ 1)
                    slot.store(algebra.constant(kind, v), circuit.and_(when, here), update)
                    waiting, used[key] = (
                        circuit.and_(waiting, used[key]),
                        circuit.or_(used[key], here),
                    )
                update.overflow(waiting, when)
            for x, value in zip(present.values(), used.values(), strict=True):
                if x != value or x >> 1 in update.changes:
                    update.write(x, value, when)

        return StateVariable(present, overwrite)
