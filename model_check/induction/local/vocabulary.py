"""Give the types of a machine, and the values of node code, their form as values of a fact.

The machine's log has entries of classes that it does not know. So the fields of an entry, apart
from its term, are packed into one term, its *payload*. Each class has a constructor, and each field
a selector. Their axioms hold if a payload is the tuple of a class and its fields.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import is_dataclass
from functools import cache, partial
from types import NoneType, UnionType
from typing import Annotated, Any, NamedTuple, Union, get_args, get_origin

from ....spec.lang.nodes.life_cycle import field_hints
from ....spec.lang.values import Sort, SubsetOf, TotalOrder
from ....spec.machine.description import MachineDescription
from ...backends.fol import terms as t
from ...backends.fol import values as v
from ...backends.fol.environment import SymbolicEnvironment
from ...backends.fol.evaluate import SymbolicEvaluator
from ...backends.fol.named_sets import NamedSets, tag
from ...backends.fol.selection import look_up
from ...backends.fol.signature import Signature
from ...backends.fol.smtlib import escape_name
from ...backends.fol.terms import Function, Term
from ...ir import nodes as n
from ...ir import sorts as s
from .values import (
    Family,
    Items,
    LogEntry,
    Maybe,
    Members,
    Object,
    Symbolic,
    Table,
    UnreadableError,
    choose,
    is_equal,
    is_present,
    quantify,
    read_field,
    to_term,
    unspecified,
)

PAYLOAD = "Payload"
CLASS_OF = Function("entry/class", (PAYLOAD,), t.INT)


class Shape(NamedTuple):
    """How a type is written as terms. ``kind`` is its tag; a type without one is never tagged."""

    sorts: tuple[str, ...]
    build: Callable[[Sequence[Term]], Symbolic]
    flatten: Callable[[Symbolic], Sequence[Term]]
    kind: str = ""

    def apply(self, name: str, arguments: Sequence[Term]) -> list[Term]:
        """Return the parts of the value of a function of this type."""
        domain = tuple(x.sort for x in arguments)
        names = [f"{name}/{i}" for i in range(len(self.sorts))] if self.sorts[1:] else [name]
        functions = (Function(k, domain, x) for k, x in zip(names, self.sorts, strict=True))
        return [t.apply_function(f, arguments) for f in functions]

    def list_all(self, name: str) -> Family:
        binders = tuple(t.fresh_variable(name, x) for x in self.sorts)
        tags = tuple(tag(x, self.kind) for x in binders if self.kind)
        return Family(self.build(binders), t.TRUE, binders, tags)


class Vocabulary:
    """The sorts of a machine. Without an ``evaluator`` there is no node code, as in the machine's
    theorem. ``classes`` has the class of each of its records. The quorums of the sorts with the
    names in ``majorities`` are assumed to be those."""

    def __init__(
        self,
        signature: Signature,
        description: MachineDescription,
        evaluator: SymbolicEvaluator | None = None,
        classes: Mapping[str, type[Any]] = {},
        majorities: Collection[str] = (),
    ) -> None:
        ids, entry, self.types = description.ids, description.entry, description.types
        self.majorities = majorities
        self.signature, self.ids, self._entry, self._evaluator = signature, ids, entry, evaluator
        of = f"%{escape_name(ids.__name__)}"
        self.sets = evaluator.sets_of(of) if evaluator else NamedSets(signature, of)
        self.classes = classes
        self.axioms: dict[Function, list[Term]] = {}
        """Those of the symbols that node code does not have."""
        records = evaluator.spec.records if evaluator else ()
        self._entries = {x.name: x for x in records if self.is_entry_class(classes.get(x.name))}
        used = [*filter(None, [entry]), *(classes[x] for x in self._entries)]
        self._entry_fields = {k: x for cls in used for k, x in field_hints(cls).items()}
        self._choices: dict[int, tuple[v.Value, LogEntry]] = {}  # the value keeps its id valid
        self.shape_of = cache(self._make_shape)
        self._rank = Function(f"{of}.rank", (of,), t.INT)
        if issubclass(ids, TotalOrder):
            self._define_order()

    def _define_order(self) -> None:
        """Distinct servers have distinct numbers, which are in their order. That needs fewer
        instances than the laws of an order, which it replaces."""
        of, sort = self.sets.of, s.ElementSort(self.ids.__name__, ordered=True)
        x, y = (t.variable(name, of) for name in "xy")
        rank, first = self.rank(x), self.signature.least_element(sort)
        inverse = t.apply_function(Function(f"{of}.with_rank", (t.INT,), of), (rank,))
        is_less = self.signature.less_or_equal(sort, x, y)
        laws = {
            rank: t.forall((x,), t.TRUE, t.equal(inverse, x), [(rank,)]),
            first: t.forall((x,), t.TRUE, t.compare("<=", self.rank(first), rank), [(rank,)]),
            is_less: t.forall(
                (x, y), t.TRUE, t.equal(is_less, t.compare("<=", rank, self.rank(y))), [(is_less,)]
            ),
        }
        self.axioms |= {k.function: [law] for k, law in laws.items() if k.function}

    def rank(self, server: Term) -> Term:
        return t.apply_function(self._rank, (server,))

    def sort_key(self, x: Symbolic) -> Symbolic:
        """Return numbers that are in the order of an ordered record, or of an ordered server."""
        match x:
            case Maybe():
                return self.sort_key(x.unwrap())
            case Object(cls=type() as cls) if is_dataclass(cls) and "__lt__" in vars(cls):
                return tuple(self.sort_key(read_field(x, k)) for k in field_hints(cls))
            case tuple():
                return tuple(map(self.sort_key, x))
            case Term() if x.sort == self.sets.of and self._rank in self.axioms:
                return self.rank(x)
            case _:
                return x

    # ---------------------------------------------------------------------- the machine's types
    def _make_shape(self, kind: Any) -> Shape:
        kind = self.types.get(kind, kind)
        origin, arguments = get_origin(kind), get_args(kind)
        if origin is Annotated:
            own = self.shape_of(arguments[0])
            if arguments[1] == "payload":
                zero = t.int_literal(0)
                own = Shape((PAYLOAD,), lambda x: LogEntry(zero, x[0]), lambda x: [x.payload])
            return own._replace(kind="" if "untagged" in arguments else arguments[1])
        if origin in (Union, UnionType) and arguments[1:] == (NoneType,):
            return _make_optional(self.shape_of(arguments[0]))
        if origin is tuple and ... not in arguments:
            return _make_tuple([*map(self.shape_of, arguments)])
        if kind == frozenset[self.ids]:  # type: ignore[name-defined]  # it is a class
            sort = self.sets.sort
            return Shape((sort,), lambda x: self.named_set(x[0]), lambda x: [self.name(x)], sort)
        if kind is self._entry:
            return Shape((t.INT, PAYLOAD), lambda x: LogEntry(*x), lambda x: [x.term, x.payload])
        if kind in (int, bool):
            sort = t.INT if kind is int else t.BOOL
            return Shape((sort,), lambda x: x[0], partial(_flatten_scalar, sort))
        if isinstance(kind, type) and issubclass(kind, Sort):
            sort = f"%{escape_name(kind.__name__)}"
            return Shape((sort,), lambda x: x[0], partial(_flatten_scalar, sort), sort)
        if isinstance(kind, type) and is_dataclass(kind):
            return _make_record(kind, {k: self.shape_of(x) for k, x in field_hints(kind).items()})
        raise UnreadableError(f"a value of the type {getattr(kind, '__name__', kind)}")

    def set_of_ids(self, contains: Callable[[Term], Term], name: Term | None = None) -> Members:
        def families() -> Iterator[Family]:
            every = self.shape_of(self.ids).list_all("s")
            yield every._replace(guard=contains(every.value))

        return Members(lambda x: contains(to_term(x)), families, name)

    def named_set(self, name: Term) -> Members:
        return self.set_of_ids(lambda x: self.sets.has(x, name), name)

    def name(self, ids: Members) -> Term:
        return ids.name or self.sets.name(ids.contains)

    def all_values(self, cls: type[Sort]) -> Members:
        """Return the elements of a sort. Those of a sort of quorums are sets."""
        if self.types.get(cls, cls) is self.ids:
            return self.set_of_ids(lambda _: t.TRUE, self.sets.everything)
        return Members(lambda _: t.TRUE, lambda: [self._list_elements(cls)])

    def _list_elements(self, cls: type[Sort]) -> Family:
        if cls.__name__ in self.majorities:
            every = self.shape_of(frozenset[self.ids]).list_all("q")  # type: ignore[name-defined]  # it is a class
            return every._replace(guard=self.sets.is_majority(every.binders[0]))
        every = self.shape_of(cls).list_all("x")
        if not issubclass(cls, SubsetOf):
            return every
        known = self._evaluator.spec.sorts if self._evaluator else ()
        if (sort := next((x for x in known if x.name == cls.__name__), None)) is None:
            raise UnreadableError(f"{cls.__name__}, which the protocol does not use")
        return every._replace(value=self.wrap(every.value, sort))

    def list_quorums_as_sets(self) -> Iterator[Term]:
        """Yield that each quorum of the code is worth trying as a set, and may be a majority."""
        for sort in self._evaluator.spec.sorts if self._evaluator else ():
            if isinstance(sort, s.SubsetSort) and sort.of.name == self.ids.__name__:
                q = t.fresh_variable("q", self.signature.sort_name(sort))
                name = self.name(self.wrap(q, sort))
                is_large = self.sets.is_majority(name) if sort.name in self.majorities else t.TRUE
                yield t.forall((q,), t.TRUE, t.conjunction((tag(name), is_large)), [(tag(q),)])

    def check_members(self, formulas: Iterable[Term], place: str) -> None:
        """**Errors** UnreadableError if one has a string or a member that its type lacks."""
        for x in (x for formula in formulas for x in t.subterms(formula) if x.op == "member"):
            if x.name not in self.signature.enums.get(x.sort, ()):
                value, sort = x.name.removeprefix(f"{x.sort}."), x.sort.removeprefix("%")
                raise UnreadableError(f"{place}: `{value}` is no value of the type {sort}")

    # ---------------------------------------------------------------------------------- entries
    def make_entry(self, name: str, fields: Sequence[Symbolic]) -> LogEntry:
        """Return an entry of the class with this name."""
        if name not in self._entries:
            raise UnreadableError(f"{name}, which no log of the protocol has")
        given = dict(zip((k for k, _ in self._entries[name].fields), fields, strict=True))
        term, names = to_term(given.pop("term")), [*given]
        shapes = [self.shape_of(self._entry_fields[k]) for k in names]
        parts = [x for k, shape in zip(names, shapes, strict=True) for x in shape.flatten(given[k])]
        make = Function(f"entry/new.{escape_name(name)}", tuple(x.sort for x in parts), PAYLOAD)
        if make not in self.axioms:
            xs = [t.variable(f"x{i}", x) for i, x in enumerate(make.domain)]
            made = t.apply_function(make, xs)
            read = (
                x for k, y in zip(names, shapes, strict=True) for x in y.apply(f"entry.{k}", [made])
            )
            law = t.conjunction((self._has_class(made, name), *map(t.equal, read, xs)))
            self.axioms[make] = [t.forall(xs, t.TRUE, law, [(made,)])]
        return LogEntry(term, t.apply_function(make, parts))

    def list_members_of_entries(self) -> Iterator[Term]:
        """Yield the hints to try each server in each set of an entry, as the code's ``==`` does."""
        for name, kind in self._entry_fields.items():
            if kind == frozenset[self.ids]:  # type: ignore[name-defined]  # it is a class
                p, x = t.fresh_variable("p", PAYLOAD), t.fresh_variable("s", self.sets.of)
                (members,) = self.shape_of(kind).apply(f"entry.{name}", [p])
                hint = tag(self.sets.has(x, members), f"seen.{t.BOOL}")
                yield t.forall((p, x), t.TRUE, hint, [(members, tag(x))])

    def _has_class(self, payload: Term, name: str) -> Term:
        number = t.int_literal([*self._entries].index(name))
        return t.equal(t.apply_function(CLASS_OF, (payload,)), number)

    def is_entry_class(self, cls: object) -> bool:
        return isinstance(cls, type) and self._entry is not None and issubclass(cls, self._entry)

    def is_entry_of(self, entry: LogEntry, cls: type[Any]) -> Term:
        if cls is self._entry:
            return t.TRUE
        names = (x for x in self._entries if self.is_subclass(x, cls))
        return t.disjunction(self._has_class(entry.payload, x) for x in names)

    def has_field(self, entry: LogEntry, name: str) -> Term:
        names = (k for k, x in self._entries.items() if x.field(name))
        return t.disjunction(self._has_class(entry.payload, x) for x in names)

    def is_subclass(self, name: str, cls: type[Any]) -> bool:
        return issubclass(self.classes[name], cls) if name in self.classes else name == cls.__name__

    def read_entry(self, entry: LogEntry, name: str) -> Symbolic:
        """**Errors** LookupError if no class of entries has the field."""
        if name == "term":
            return entry.term
        shape = self.shape_of(self._entry_fields[name])
        return shape.build(shape.apply(f"entry.{name}", [entry.payload]))

    # -------------------------------------------------------------------------------- node code
    def read_constant(self, name: str) -> Symbolic:
        """**Errors** LookupError if the protocol has none of this name."""
        assert self._evaluator is not None
        sort = dict(self._evaluator.spec.constants)[name]
        value = self._evaluator.evaluate(n.Constant(name, sort), SymbolicEnvironment({}, {}))
        return self.wrap(value, sort)

    def wrap(self, value: v.Value, sort: s.Sort) -> Symbolic:
        """Convert a symbolic value of the encoder."""
        match value, sort:
            case Term(), s.SubsetSort():
                encode = partial(self.signature.encode_quorum_membership, sort)
                return self.set_of_ids(lambda x: encode(x, value))
            case Term(), _:
                return value
            case v.OptionValue(some, inner), s.OptionSort():
                assert self._evaluator is not None
                inner = self._evaluator.unspecified_value(sort.of) if inner is None else inner
                return Maybe(some, self.wrap(inner, sort.of))
            case v.TupleValue(parts), s.TupleSort():
                return tuple(self.wrap(*x) for x in zip(parts, sort.items, strict=True))
            case v.SeqValue(length, at), s.SeqSort():
                return Items(length, cache(lambda i: self.wrap(at(i), sort.of)))
            case v.MapValue(at), s.MapSort():
                return self._wrap_map(at, sort)
            case v.SetValue(), s.SetSort():
                return self._wrap_dict(value, sort) if sort.is_dict else self._wrap_set(value, sort)
            case v.RecordValue() | v.UnionValue(), _:
                return self._wrap_records(value, sort)
            case _:
                raise UnreadableError(f"a value of the type {sort}")

    def _wrap_records(self, value: v.RecordValue | v.UnionValue, sort: s.Sort) -> Symbolic:
        """The result has a case for each class of the sort, also if the value cannot have it. So
        what a fact's attribute means depends only on the sort."""
        is_entry = all(x.name in self._entries for x in s.record_alternatives(sort))
        if is_entry and isinstance(value, v.UnionValue) and value.choice:
            # So an entry that a step has kept or copied has the same terms as before.
            if id(value) not in self._choices:
                test, *sides = value.choice
                self._choices[id(value)] = value, choose(test, *(self.wrap(x, sort) for x in sides))
            return self._choices[id(value)][1]
        live = {x.sort.name: (when, x.parts) for when, x in v.guarded_record_alternatives(value)}
        assert live.keys() <= {x.name for x in s.record_alternatives(sort)}

        def read(record: s.RecordSort, i: int) -> Symbolic:
            assert self._evaluator is not None
            of, case = record.fields[i][1], live.get(record.name)
            return self.wrap(case[1][i] if case else self._evaluator.unspecified_value(of), of)

        cases = [
            (
                x.name,
                live[x.name][0] if x.name in live else t.FALSE,
                {k: cache(partial(read, x, i)) for i, (k, _) in enumerate(x.fields)},
            )
            for x in s.record_alternatives(sort)
        ]
        if not is_entry:
            return Object(cases, self.classes.get(*live) if len(live) == 1 else None)
        *others, (_, made) = [
            (when, self.make_entry(name, [get() for get in parts.values()]))
            for name, when, parts in cases
            if name in live
        ]
        for when, entry in others:
            made = choose(when, entry, made)
        return made

    def _wrap_map(self, at: Callable[[v.Value], v.Value], sort: s.MapSort) -> Table:
        def get(key: Symbolic) -> Maybe:
            value = self.wrap(at(to_term(key)), sort.value)
            if isinstance(value, Object) and "me" in value.cases[0][2]:  # a handler assigns it
                value = Object(value.cases, value.cls, {"me": to_term(key)})
            return Maybe(t.TRUE, value)

        return Table(get, self.all_values(self.ids).families)

    def _is_id(self, sort: s.Sort) -> bool:
        return isinstance(sort, s.ElementSort) and sort.name == self.ids.__name__

    def _wrap_dict(self, entries: v.SetValue, sort: s.SetSort) -> Table:
        assert isinstance(sort.of, s.TupleSort)
        assert self._evaluator is not None
        (of_key, of_value), evaluator = sort.of.items, self._evaluator

        @cache
        def get(key: Symbolic) -> Symbolic:
            extrema = evaluator.extremum_encoder
            found = look_up(entries, to_term(key), of_value, extrema, evaluator.unfold)
            return self.wrap(found, s.OptionSort(of_value))

        if self._is_id(of_key):
            return Table(get, self.set_of_ids(lambda x: is_present(get(x))).families)
        items = self._wrap_set(entries, sort)
        whole = items if isinstance(of_key, s.TupleSort | s.RecordSort) else None
        return Table(get, lambda: [f._replace(value=f.value[0]) for f in items.families()], whole)

    def _wrap_set(self, elements: v.SetValue, sort: s.SetSort) -> Members:
        if self._is_id(sort.of):
            return self.set_of_ids(partial(v.set_contains, elements))

        def families() -> Iterator[Family]:
            for f in v.element_families(elements):
                pattern = f.patterns[0] if f.patterns else ()
                yield Family(self.wrap(f.value, sort.of), f.guard, f.binders, (), pattern)

        def contains(x: Symbolic) -> Term:
            return t.disjunction(
                quantify([f], is_equal(f.value, x), every=False) for f in families()
            )

        return Members(contains, families)


def _flatten_scalar(sort: str, x: Symbolic) -> list[Term]:
    if (made := to_term(x)).sort != sort:
        raise UnreadableError(f"a value that is no {sort.removeprefix('%')}")
    return [made]


def _make_optional(inner: Shape) -> Shape:
    """Without a value, the other parts are fixed, so that equal values have equal parts."""
    blank = [unspecified(t.variable("x", x)) for x in inner.sorts]

    def flatten(x: Symbolic) -> list[Term]:
        some, value = is_present(x), x.value if isinstance(x, Maybe) else x
        parts = blank if value is None else inner.flatten(value)
        return [some, *(t.ite(some, *x) for x in zip(parts, blank, strict=True))]

    return Shape((t.BOOL, *inner.sorts), lambda x: Maybe(x[0], inner.build(x[1:])), flatten)


def _make_record(cls: Any, fields: Mapping[str, Shape]) -> Shape:
    row = _make_tuple([*fields.values()])

    def build(parts: Sequence[Term]) -> Symbolic:
        values = dict(zip(fields, row.build(parts), strict=True))
        return Object([(cls.__name__, t.TRUE, {k: partial(values.get, k) for k in values})], cls)

    def flatten(x: Symbolic) -> Sequence[Term]:
        record = x.unwrap() if isinstance(x, Maybe) else x
        if not (isinstance(record, Object) and record.cls is cls):
            raise UnreadableError(f"a value that is no {cls.__name__}")
        return row.flatten([read_field(record, k) for k in fields])

    return Shape(row.sorts, build, flatten)


def _make_tuple(items: Sequence[Shape]) -> Shape:
    def build(parts: Sequence[Term]) -> Symbolic:
        rest = iter(parts)
        return tuple(x.build([next(rest) for _ in x.sorts]) for x in items)

    def flatten(value: Symbolic) -> list[Term]:
        return [x for shape, y in zip(items, value, strict=True) for x in shape.flatten(y)]

    return Shape(tuple(x for shape in items for x in shape.sorts), build, flatten)
