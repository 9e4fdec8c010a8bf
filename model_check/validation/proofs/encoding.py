"""Concrete states as finite structures, and symbolic values read back as concrete ones.

The symbols of a state are found by walking the symbolic value of each field beside its concrete
value, so no naming scheme is repeated here, and two parts that share a symbol are noticed.
"""

from __future__ import annotations

import itertools
from collections.abc import Callable, Hashable, Iterator, Sequence
from typing import Any, TypeVar

from ...backends.codec import Codec, State, Value
from ...backends.fol import terms as t
from ...backends.fol import values as v
from ...backends.fol.evaluate import Env
from ...backends.fol.signature import Unlowerable
from ...backends.fol.terms import Term
from ...induction.queries import QueryEncoder
from ...ir import nodes as n
from ...ir import sorts as s
from .structure import Assignment, Structure

__all__ = ["Encoding", "Inconsistent"]

R = TypeVar("R")


class Inconsistent(Exception):
    """The first-order encoding contradicts itself in a state."""


class Encoding:
    """The symbols of one lowering, interpreted in the instance of ``codec``.

    An element is its number, as in the codec. A sealed record is an element too, and stands for
    itself. **Errors** Inconsistent; Undetermined.
    """

    def __init__(self, lowering: QueryEncoder, codec: Codec) -> None:
        self._lowering, self._codec, self._signature = lowering, codec, lowering.signature
        self._tags = {record.name: tag for record, tag in codec.tags.items()}
        self._sorts = {f.name: f.sort for f in lowering.evaluator.spec.fields}
        elements = codec.spec.sorts
        carriers = {
            tag.name: codec.size(sort)
            for sort in elements
            if self._signature.sort(sort) == t.INT
            for tag in self._signature.tags([(t.number(0), sort)])
        }
        definitions = {} if lowering.definitions is None else lowering.definitions.meanings
        self.structure = Structure(definitions, carriers)
        self.structure.members = _Members(self._signature.enums)
        self.structure.universe = _Universe(self.structure.universe, self._signature.enums)
        self._elements = elements
        self._objects: dict[str, list[Hashable]] = {}
        self._literals: dict[tuple[str, Value], Term] = {}
        self._parts: dict[tuple[int, Hashable], tuple[object, Any]] = {}
        self._fixed = list(self._instance())

    # ------------------------------------------------------------------------------ writing
    def load(self, state: State) -> None:
        """Load a state into the structure."""
        self.structure.clear()
        for objects in self._objects.values():
            del objects[1:]
        for symbolic, sort, value in self._fixed:
            self._write(symbolic, sort, value, {})
        for field, value in zip(self._codec.spec.fields, state, strict=True):
            self._write(self._lowering.before[field.name], self._sorts[field.name], value, {})

    def _instance(self) -> Iterator[tuple[v.Value, s.Sort, Value]]:
        """Yield the state-independent symbols: orders, quorums, constants and sealed records."""
        codec, signature, literal = self._codec, self._signature, self.literal
        for sort in self._elements:
            values = codec.values(sort)
            if signature.sort(sort) != t.INT:
                self.structure.universe[signature.sort(sort)] = values
            if isinstance(sort, s.SubsetSort):
                for subset, members in enumerate(codec.members(sort)):
                    for x in members:
                        terms = v.scalar(literal(sort.of, x)), v.scalar(literal(sort, subset))
                        yield signature.is_member(sort, *terms), s.BOOL, True
            elif sort.ordered:
                yield signature.first(sort), sort, 0
                for a, b in itertools.combinations_with_replacement(values, 2):
                    # Use variables, because the constructor would fold equal terms to true.
                    variables = (t.variable(name, signature.sort(sort)) for name in "xy")
                    if (function := signature.at_most(sort, *variables).function) is not None:
                        terms = v.scalar(literal(sort, a)), v.scalar(literal(sort, b))
                        yield t.app(function, terms), s.BOOL, True
        for name, declared in codec.spec.constants:
            try:
                constant = signature.base(f"const.${name}", declared)
            except Unlowerable:
                continue
            yield constant, declared, codec.constant(name, declared)
        yield from self._sealed_records()

    def _sealed_records(self) -> Iterator[tuple[v.Value, s.Sort, Value]]:
        seal = self._lowering.seal
        for record in seal.records:
            made = seal(n.Record(record, tuple(n.Var(*field) for field in record.fields)))
            choices = itertools.product(*(self._codec.values(sort) for _, sort in record.fields))
            values = [(self._tags[record.name], *parts) for parts in choices]
            self.structure.universe[self._signature.sort(made.sort)] = values
            for value in values:
                pairs = zip(record.fields, value[1:], strict=True)
                env = Env({name: self.literal(sort, x) for (name, sort), x in pairs}, {})
                yield self._lowering.evaluator.value(made, env), made.sort, value

    def _write(self, symbolic: v.Value, sort: s.Sort, value: Value, given: Assignment) -> None:
        match symbolic, sort:
            case Term(), _:
                self._define(symbolic, value, given)
            case v.Option(some, inner), s.OptionSort() if inner is not None:
                self._define(some, value is not None, given)
                if value is not None:
                    self._write(inner, sort.of, value, given)
            case v.Tup(parts), s.TupleSort():
                for part, of, x in zip(parts, sort.items, value, strict=True):
                    self._write(part, of, x, given)
            case v.SeqValue(length), s.SeqSort():
                self._define(length, len(value), given)
                for i, x in enumerate(value):
                    self._write(self._at(symbolic, s.INT, i), sort.of, x, given)
            case v.MapValue(), s.MapSort():
                for key, x in zip(self._codec.values(sort.key), value, strict=True):
                    self._write(self._at(symbolic, sort.key, key), sort.value, x, given)
            case v.SetValue(root), s.SetSort():
                for x in value:
                    self._add(root, sort.of, x, given)
            case _:
                cases = v.fields_of(symbolic)
                when, record = next(c for c in cases if self._tags[c[1].sort.name] == value[0])
                for atom in t.parts(when):
                    if atom.op == "app":  # the negated atoms are true by default
                        self._define(atom, True, given)
                for part, (_, of), x in zip(
                    record.parts, record.sort.fields, value[1:], strict=True
                ):
                    self._write(part, of, x, given)

    def _add(self, root: v.Root, sort: s.Sort, element: Value, given: Assignment) -> None:
        """Add an element to a set: as a row of a relation, or as an object of its own sort."""
        if isinstance(sort, s.UnionSort):
            sort = self._record(sort, element)
        root = (root.classes or {}).get(sort, root)
        try:
            self._signature.shapes(sort)
        except Unlowerable:
            (family,) = self._once(root, None, lambda: list(root.families()))
            (binder,) = family.binders
            objects = self._objects.setdefault(binder.sort, [0])
            self.structure.universe[binder.sort] = objects
            given = {**given, binder: len(objects)}
            objects.append(len(objects))
            self._define(family.guard, True, given)
            self._write(family.value, sort, element, given)
        else:
            atom = self._once(root, element, lambda: root.contains(self.literal(sort, element)))
            self._define(atom, True, given)

    def _define(self, term: Term, value: Value, given: Assignment) -> None:
        if term.function is None:
            raise Inconsistent("a part of the state has no symbol of its own")
        row = tuple([self.structure.value(x, given) for x in term.args])
        if self.structure.tables[term.function].setdefault(row, value) != value:
            raise Inconsistent(f"two parts of the state share the symbol {term.name}")

    # ----------------------------------------------------------------------------- literals
    def literal(self, sort: s.Sort, value: Value) -> v.Value:
        """Convert a concrete value to a symbolic one."""
        match sort:
            case s.BoolSort():
                return t.TRUE if value else t.FALSE
            case s.EnumSort():
                return self._signature.member(sort, value)
            case s.OptionSort():
                inner = None if value is None else self.literal(sort.of, value)
                return v.Option(t.FALSE if value is None else t.TRUE, inner)
            case s.TupleSort():
                return v.Tup(tuple(map(self.literal, sort.items, value)))
            case s.RecordSort() | s.UnionSort():
                record = self._record(sort, value)
                sorts = (of for _, of in record.fields)
                return v.Rec(record, tuple(map(self.literal, sorts, value[1:])))
            case s.SeqSort() | s.SetSort() | s.BagSort() | s.MapSort():
                raise Unlowerable(f"a literal of sort {sort}")
            case _:
                name = self._signature.sort(sort)
                if name == t.INT:
                    return t.number(value)
                if (name, value) not in self._literals:
                    member = self._literals[name, value] = t.member(f"#{value}", name)
                    self.structure.members[member] = value
                return self._literals[name, value]

    def _record(self, sort: s.Sort, value: Value) -> s.RecordSort:
        return next(r for r in s.records_of(sort) if self._tags[r.name] == value[0])

    def _at(self, whole: v.SeqValue | v.MapValue, sort: s.Sort, key: Value) -> v.Value:
        at: Callable[[Any], v.Value] = whole.at
        return self._once(whole, key, lambda: at(self.literal(sort, key)))

    def _once(self, whole: object, key: Hashable, make: Callable[[], R]) -> R:
        """Memoise a part of a symbolic value, which is costly to build. It keeps ``whole``
        alive."""
        if (id(whole), key) not in self._parts:
            self._parts[id(whole), key] = whole, make()
        part: R = self._parts[id(whole), key][1]
        return part

    # ------------------------------------------------------------------------------ reading
    def read_state(self, fields: dict[str, v.Value], source: State, given: Assignment) -> State:
        """Return the state that symbolic fields denote, where the structure is that of
        ``source``."""
        before = self._lowering.before
        return tuple(
            old if fields[name] is before[name] else self.read(fields[name], sort, given, old)
            for (name, sort), old in zip(self._sorts.items(), source, strict=True)
        )

    def read(self, symbolic: v.Value, sort: s.Sort, given: Assignment, old: Value = None) -> Value:
        """Return the value that a symbolic one denotes. ``old`` is a value that it may have
        replaced."""
        value = self.structure.value
        match symbolic, sort:
            case Term(), _:
                return value(symbolic, given)
            case v.Option(some, inner), s.OptionSort():
                present = inner is not None and value(some, given)
                return self.read(inner, sort.of, given) if inner is not None and present else None
            case v.Tup(parts), s.TupleSort():
                return tuple(self.read(*x, given) for x in zip(parts, sort.items, strict=True))
            case v.SeqValue(length), s.SeqSort():
                items = (self._at(symbolic, s.INT, i) for i in range(value(length, given)))
                return tuple(self.read(x, sort.of, given) for x in items)
            case v.MapValue(), s.MapSort():
                keys = self._codec.values(sort.key)
                return tuple(
                    self.read(self._at(symbolic, sort.key, key), sort.value, given, old and old[i])
                    for i, key in enumerate(keys)
                )
            case v.SetValue(), s.SetSort():
                return self._read_set(symbolic, sort.of, given, old or frozenset())
            case _:
                true = [record for when, record in v.fields_of(symbolic) if value(when, given)]
                if len(true) != 1:
                    raise Inconsistent(f"a value of {sort} is of {len(true)} record classes")
                pairs = zip(true[0].parts, true[0].sort.fields, strict=True)
                values = (self.read(part, of, given) for part, (_, of) in pairs)
                return (self._tags[true[0].sort.name], *values)

    def _read_set(
        self, symbolic: v.SetValue, sort: s.Sort, given: Assignment, old: frozenset[Value]
    ) -> frozenset[Value]:
        """Read a set. It is encoded both by its elements and by membership, and the two must
        agree."""
        found = frozenset(
            self.read(family.value, sort, solution)
            for family in self._once(symbolic, None, lambda: list(v.families(symbolic)))
            for solution in self.structure.solutions(family.guard, family.binders, given)
        )

        def membership(x: Value) -> Term:
            return self._once(symbolic, (x,), lambda: v.contains(symbolic, self.literal(sort, x)))

        for x in found ^ old:
            try:
                test = membership(x)
            except Unlowerable:
                continue
            if self.structure.value(test, given) != (x in found):
                raise Inconsistent("membership in a set contradicts its elements")
        return found


Enumerations = dict[str, tuple[str, ...]]


class _Members(dict[Term, Hashable]):
    """The values of member terms. Enumeration members are declared lazily, as formulas are
    built."""

    def __init__(self, enumerations: Enumerations) -> None:
        super().__init__()
        self._enumerations = enumerations

    def __missing__(self, member: Term) -> int:
        return self._enumerations[member.sort].index(member.name)


class _Universe(dict[str, Sequence[Hashable]]):
    """The elements of each sort. A sort of objects that no state has used has one dummy element."""

    def __init__(self, known: dict[str, Sequence[Hashable]], enumerations: Enumerations) -> None:
        super().__init__(known)
        self._enumerations = enumerations

    def __missing__(self, sort: str) -> Sequence[Hashable]:
        return range(len(self._enumerations.get(sort, ("",))))
