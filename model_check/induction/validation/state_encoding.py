"""Concrete states as finite structures, and symbolic values read back as concrete ones.

The symbols of a state are found by walking the symbolic value of each field beside its concrete
value, so no naming scheme is repeated here, and two parts that share a symbol are noticed.
"""

from __future__ import annotations

import itertools
from collections.abc import Callable, Hashable, Iterable, Iterator, Sequence
from typing import Any, TypeVar

from ...backends.codec import Codec, State, Value
from ...backends.fol import terms as t
from ...backends.fol import values as v
from ...backends.fol.evaluate import SymbolicEnvironment
from ...backends.fol.signature import NoFirstOrderEncodingError
from ...backends.fol.terms import Term
from ...ir import nodes as n
from ...ir import sorts as s
from ..solving.queries import QueryEncoder
from .counting import CountingSymbols
from .finite_structure import Assignment, FiniteStructure, InconsistentEncoding

__all__ = ["StateEncoding"]

R = TypeVar("R")


class StateEncoding:
    """The symbols of one lowering, interpreted in the instance of ``codec``.

    An element is its number, as in the codec. A sealed record is an element too, and stands for
    itself. **Errors** InconsistentEncoding; FormulaNotEvaluableError.
    """

    def __init__(self, lowering: QueryEncoder, codec: Codec) -> None:
        self._lowering, self._codec, self._signature = lowering, codec, lowering.signature
        self._tags = {record.name: tag for record, tag in codec.tags.items()}
        self._sorts = {f.name: f.sort for f in lowering.evaluator.spec.fields}
        elements = codec.spec.sorts
        carriers = {
            tag.name: codec.sort_size(sort)
            for sort in elements
            if self._signature.sort_name(sort) == t.INT
            for tag in self._signature.trigger_tag_facts([(t.int_literal(0), sort)])
        }
        definitions = (lowering.definitions or lowering.evaluator.named_dicts).meanings
        self.structure = FiniteStructure(
            definitions, carriers, lowering.evaluator.extremum_encoder.meanings
        )
        self.structure.members = _EnumMemberValues(self._signature.enums)
        counting = CountingSymbols(lowering.evaluator, self.structure, codec.sort_size)
        self.structure.rigid_table, self.structure.computed = counting.table, counting.meaning
        self.structure.universe = _SortDomains(
            self.structure.universe, self._signature.enums, counting
        )
        self.most_memberships: int | None = None
        """For how many changed elements of a set the formula of membership is built and tested."""
        self._elements = elements
        self._objects: dict[str, list[Hashable]] = {}
        self._literals: dict[tuple[str, Value], Term] = {}
        self._parts: dict[tuple[int, Hashable], tuple[object, Any]] = {}
        self._field_roots = {x.root for x in lowering.before.values() if isinstance(x, v.SetValue)}
        self._field_elements: dict[v.SetMembershipAndElements, frozenset[Value]] = {}
        """What the sets of the loaded state were read as. No parameter of a step changes that."""
        self._fixed = list(self._rigid_symbols())

    # ------------------------------------------------------------------------------ writing
    def load_state(self, state: State) -> None:
        """Load a state into the structure."""
        self.structure.reset_tables_for_new_state()
        self._field_elements.clear()
        for objects in self._objects.values():
            del objects[1:]
        for symbolic, sort, value in self._fixed:
            self._store_value_in_structure(symbolic, sort, value, {})
        for field, value in zip(self._codec.spec.fields, state, strict=True):
            self._store_value_in_structure(
                self._lowering.before[field.name], self._sorts[field.name], value, {}
            )

    def load_loop_state(self, values: Iterable[tuple[v.Value, s.Sort, Value]]) -> None:
        """Give these values to the symbols of loops, and keep the state."""
        self.structure.reset_tables_of_loops()
        for symbolic, sort, value in values:
            self._store_value_in_structure(symbolic, sort, value, {})

    def _rigid_symbols(self) -> Iterator[tuple[v.Value, s.Sort, Value]]:
        """Yield the state-independent symbols: orders, quorums, constants and sealed records."""
        codec, signature, literal = self._codec, self._signature, self.to_symbolic
        for sort in self._elements:
            values = codec.all_values(sort)
            if signature.sort_name(sort) != t.INT:
                self.structure.universe[signature.sort_name(sort)] = values
            if isinstance(sort, s.SubsetSort):
                for subset, members in enumerate(codec.member_indices_of_all_subsets(sort)):
                    for x in members:
                        terms = v.as_term(literal(sort.of, x)), v.as_term(literal(sort, subset))
                        yield signature.encode_quorum_membership(sort, *terms), s.BOOL, True
            elif sort.ordered:
                yield signature.least_element(sort), sort, 0
                for a, b in itertools.combinations_with_replacement(values, 2):
                    # Use variables, because the constructor would fold equal terms to true.
                    variables = (t.variable(name, signature.sort_name(sort)) for name in "xy")
                    if (function := signature.less_or_equal(sort, *variables).function) is not None:
                        terms = v.as_term(literal(sort, a)), v.as_term(literal(sort, b))
                        yield t.apply_function(function, terms), s.BOOL, True
        for name, declared in codec.spec.constants:
            try:
                constant = signature.uninterpreted_value(f"const.${name}", declared)
            except NoFirstOrderEncodingError:
                continue
            yield constant, declared, codec.encoded_constant_value(name, declared)
        yield from self._abstracted_record_symbols()

    def _abstracted_record_symbols(self) -> Iterator[tuple[v.Value, s.Sort, Value]]:
        seal = self._lowering.seal
        for record in seal.records:
            result = seal(n.Record(record, tuple(n.Var(*field) for field in record.fields)))
            choices = itertools.product(
                *(self._codec.all_values(sort) for _, sort in record.fields)
            )
            values = [(self._tags[record.name], *parts) for parts in choices]
            self.structure.universe[self._signature.sort_name(result.sort)] = values
            for value in values:
                pairs = zip(record.fields, value[1:], strict=True)
                env = SymbolicEnvironment(
                    {name: self.to_symbolic(sort, x) for (name, sort), x in pairs}, {}
                )
                yield self._lowering.evaluator.evaluate(result, env), result.sort, value

    def _store_value_in_structure(
        self, symbolic: v.Value, sort: s.Sort, value: Value, given: Assignment
    ) -> None:
        match symbolic, sort:
            case Term(), _:
                self._set_table_entry(symbolic, value, given)
            case v.OptionValue(some, inner), s.OptionSort() if inner is not None:
                self._set_table_entry(some, value is not None, given)
                if value is not None:
                    self._store_value_in_structure(inner, sort.of, value, given)
            case v.TupleValue(parts), s.TupleSort():
                for part, of, x in zip(parts, sort.items, value, strict=True):
                    self._store_value_in_structure(part, of, x, given)
            case v.SeqValue(length), s.SeqSort():
                self._set_table_entry(length, len(value), given)
                for i, x in enumerate(value):
                    self._store_value_in_structure(
                        self._symbolic_map_entry(symbolic, s.INT, i), sort.of, x, given
                    )
            case v.MapValue(), s.MapSort():
                for key, x in zip(self._codec.all_values(sort.key), value, strict=True):
                    self._store_value_in_structure(
                        self._symbolic_map_entry(symbolic, sort.key, key), sort.value, x, given
                    )
            case v.SetValue(root), s.SetSort():
                for x in value:
                    self._add_set_element(root, sort.of, x, given)
            case _:
                cases = v.guarded_record_alternatives(symbolic)
                when, record = next(c for c in cases if self._tags[c[1].sort.name] == value[0])
                for atom in t.conjuncts(when):
                    if atom.op == "app":  # the negated atoms are true by default
                        self._set_table_entry(atom, True, given)
                for part, (_, of), x in zip(
                    record.parts, record.sort.fields, value[1:], strict=True
                ):
                    self._store_value_in_structure(part, of, x, given)

    def _add_set_element(
        self, root: v.SetMembershipAndElements, sort: s.Sort, element: Value, given: Assignment
    ) -> None:
        """Add an element to a set: as a row of a relation, or as an object of its own sort."""
        if (entry := root.entry) is not None and isinstance(sort, s.TupleSort):
            key = self.to_symbolic(sort.items[0], element[0])
            has_key, value = self._memoise(entry, element[0], lambda: entry(key))
            self._set_table_entry(has_key, True, given)
            self._store_value_in_structure(value, sort.items[1], element[1], given)
            return
        if isinstance(sort, s.UnionSort):
            sort = self._record_sort_of(sort, element)
        root = (root.classes or {}).get(sort, root)
        if self._signature.needs_objects(sort):
            (family,) = self._memoise(root, None, lambda: list(root.families()))
            (binder,) = family.binders
            objects = self._objects.setdefault(binder.sort, [0])
            self.structure.universe[binder.sort] = objects
            given = {**given, binder: len(objects)}
            objects.append(len(objects))
            self._set_table_entry(family.guard, True, given)
            self._store_value_in_structure(family.value, sort, element, given)
        else:
            atom = self._memoise(
                root, element, lambda: root.contains(self.to_symbolic(sort, element))
            )
            self._set_table_entry(atom, True, given)

    def _set_table_entry(self, term: Term, value: Value, given: Assignment) -> None:
        if term.function is None:
            raise InconsistentEncoding("a part of the state has no symbol of its own")
        row = tuple([self.structure.evaluate(x, given) for x in term.args])
        if self.structure.tables[term.function].setdefault(row, value) != value:
            raise InconsistentEncoding(f"two parts of the state share the symbol {term.name}")

    # ----------------------------------------------------------------------------- literals
    def to_symbolic(self, sort: s.Sort, value: Value) -> v.Value:
        """Convert a concrete value to a symbolic one."""
        match sort:
            case s.BoolSort():
                return t.TRUE if value else t.FALSE
            case s.EnumSort():
                return self._signature.enum_member(sort, value)
            case s.OptionSort():
                inner = None if value is None else self.to_symbolic(sort.of, value)
                return v.OptionValue(t.FALSE if value is None else t.TRUE, inner)
            case s.TupleSort():
                return v.TupleValue(tuple(map(self.to_symbolic, sort.items, value)))
            case s.RecordSort() | s.UnionSort():
                record = self._record_sort_of(sort, value)
                sorts = (of for _, of in record.fields)
                return v.RecordValue(record, tuple(map(self.to_symbolic, sorts, value[1:])))
            case s.SeqSort() | s.SetSort() | s.BagSort() | s.MapSort():
                raise NoFirstOrderEncodingError(f"a literal of sort {sort}")
            case _:
                name = self._signature.sort_name(sort)
                if name == t.INT:
                    return t.int_literal(value)
                if (name, value) not in self._literals:
                    member = self._literals[name, value] = t.enum_member(f"#{value}", name)
                    self.structure.members[member] = value
                return self._literals[name, value]

    def has_only_known_literals(self, term: Term) -> bool:
        """Tell whether a term is free of literals that only another instance has made.

        Instances share one lowering, which keeps the functions that it defines for their literals.
        """
        return all(
            x.sort in self._signature.enums or x in self.structure.members
            for x in t.subterms(term)
            if x.op == "member"
        )

    def _record_sort_of(self, sort: s.Sort, value: Value) -> s.RecordSort:
        return next(r for r in s.record_alternatives(sort) if self._tags[r.name] == value[0])

    def _symbolic_map_entry(
        self, whole: v.SeqValue | v.MapValue, sort: s.Sort, key: Value
    ) -> v.Value:
        at: Callable[[Any], v.Value] = whole.at
        return self._memoise(whole, key, lambda: at(self.to_symbolic(sort, key)))

    def _memoise(self, whole: object, key: Hashable, make: Callable[[], R]) -> R:
        """Memoise a part of a symbolic value, which is costly to build. It keeps ``whole``
        alive."""
        if (id(whole), key) not in self._parts:
            self._parts[id(whole), key] = whole, make()
        part: R = self._parts[id(whole), key][1]
        return part

    # ------------------------------------------------------------------------------ reading
    def evaluate_symbolic_state(
        self, fields: dict[str, v.Value], source: State, given: Assignment
    ) -> State:
        """Return the state that symbolic fields denote, where the structure is that of
        ``source``."""
        before = self._lowering.before
        return tuple(
            old
            if fields[name] is before[name]
            else self.evaluate_symbolic_value(fields[name], sort, given, old)
            for (name, sort), old in zip(self._sorts.items(), source, strict=True)
        )

    def evaluate_symbolic_value(
        self, symbolic: v.Value, sort: s.Sort, given: Assignment, old: Value = None
    ) -> Value:
        """Return the value that a symbolic one denotes. ``old`` is a value that it may have
        replaced."""
        value = self.structure.evaluate
        match symbolic, sort:
            case Term(), _:
                return value(symbolic, given)
            case v.OptionValue(some, inner), s.OptionSort():
                present = inner is not None and value(some, given)
                return (
                    self.evaluate_symbolic_value(inner, sort.of, given)
                    if inner is not None and present
                    else None
                )
            case v.TupleValue(parts), s.TupleSort():
                return tuple(
                    self.evaluate_symbolic_value(*x, given)
                    for x in zip(parts, sort.items, strict=True)
                )
            case v.SeqValue(length), s.SeqSort():
                items = (
                    self._symbolic_map_entry(symbolic, s.INT, i)
                    for i in range(value(length, given))
                )
                return tuple(self.evaluate_symbolic_value(x, sort.of, given) for x in items)
            case v.MapValue(), s.MapSort():
                keys = self._codec.all_values(sort.key)
                return tuple(
                    self.evaluate_symbolic_value(
                        self._symbolic_map_entry(symbolic, sort.key, key),
                        sort.value,
                        given,
                        old and old[i],
                    )
                    for i, key in enumerate(keys)
                )
            case v.SetValue(), s.SetSort():
                return self._evaluate_symbolic_set(symbolic, sort.of, given, old or frozenset())
            case _:
                true = [
                    record
                    for when, record in v.guarded_record_alternatives(symbolic)
                    if value(when, given)
                ]
                if len(true) != 1:
                    raise InconsistentEncoding(
                        f"a value of {sort} is of {len(true)} record classes"
                    )
                pairs = zip(true[0].parts, true[0].sort.fields, strict=True)
                values = (self.evaluate_symbolic_value(part, of, given) for part, (_, of) in pairs)
                return (self._tags[true[0].sort.name], *values)

    def _evaluate_symbolic_set(
        self, symbolic: v.SetValue, sort: s.Sort, given: Assignment, old: frozenset[Value]
    ) -> frozenset[Value]:
        """Read a set. It is encoded both by its elements and by membership, and the two must
        agree."""
        root = symbolic.root
        found = self._field_elements.get(root)
        if found is None:
            families = self._memoise(root, "families", lambda: list(root.families()))
            found = frozenset(
                self.evaluate_symbolic_value(family.value, sort, solution)
                for family in families
                for solution in self.structure.find_solutions(family.guard, family.binders, given)
            )
            if root in self._field_roots:
                self._field_elements[root] = found
        added = (x for when, x in symbolic.added if self.structure.evaluate(when, given))
        found = found.union(self.evaluate_symbolic_value(x, sort, given) for x in added)

        def membership_formula(x: Value) -> Term:
            return self._memoise(
                symbolic, (x,), lambda: v.set_contains(symbolic, self.to_symbolic(sort, x))
            )

        for x in itertools.islice(found ^ old, self.most_memberships):
            try:
                test = membership_formula(x)
            except NoFirstOrderEncodingError:
                continue
            if self.structure.evaluate(test, given) != (x in found):
                raise InconsistentEncoding("membership in a set contradicts its elements")
        return found


Enumerations = dict[str, tuple[str, ...]]


class _EnumMemberValues(dict[Term, Hashable]):
    """The values of member terms. Enumeration members are declared lazily, as formulas are
    built."""

    def __init__(self, enumerations: Enumerations) -> None:
        super().__init__()
        self._enumerations = enumerations

    def __missing__(self, member: Term) -> int:
        return self._enumerations[member.sort].index(member.name)


class _SortDomains(dict[str, Sequence[Hashable]]):
    """The elements of each sort. A sort of objects that no state has used has one dummy element."""

    def __init__(
        self,
        known: dict[str, Sequence[Hashable]],
        enumerations: Enumerations,
        counting: CountingSymbols,
    ) -> None:
        super().__init__(known)
        self._enumerations, self._counting = enumerations, counting

    def __missing__(self, sort: str) -> Sequence[Hashable]:
        return self._counting.universe(sort) or range(len(self._enumerations.get(sort, ("",))))
