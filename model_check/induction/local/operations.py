"""Python's operators and built-in functions on the values of a fact."""

from __future__ import annotations

import ast
import dataclasses
from collections.abc import Callable, Iterable, Sequence
from functools import partial
from typing import Any, NamedTuple

from ....spec.lang.values import Sort
from ....spec.machine import language
from ...backends.fol import terms as t
from ...backends.fol.named_sets import tag
from ...backends.fol.terms import Term
from .values import (
    POSITION,
    Family,
    Items,
    LogEntry,
    Maybe,
    Members,
    Object,
    Symbolic,
    Table,
    UnreadableError,
    as_items,
    choose,
    describe,
    is_before,
    is_equal,
    is_present,
    is_true,
    list_positions,
    quantify,
    read_field,
    to_formula,
    to_number,
    to_term,
)
from .vocabulary import Vocabulary

ZERO, ONE = t.int_literal(0), t.int_literal(1)


class Choice(NamedTuple):
    """The value of ``last``, ``first`` or ``some``. Some value meets its ``law``."""

    law: Callable[[Symbolic], Term]


class Operations:
    """``call`` applies a function of a fact."""

    def __init__(self, vocabulary: Vocabulary, call: Callable[..., Symbolic]) -> None:
        self._vocabulary, self._call = vocabulary, call
        self._functions: dict[object, Callable[..., Symbolic]] = {
            len: self._measure,
            range: _make_range,
            max: partial(self._find_extreme, is_greatest=True),
            min: partial(self._find_extreme, is_greatest=False),
            sum: self._count,
            int: to_number,
            bool: is_true,
            isinstance: self._is_instance,
            hasattr: self._has_attribute,
            getattr: self._get_attribute,
            frozenset: self._copy_set,
            set: self._copy_set,
            dataclasses.replace: _replace,
            language.implies: lambda a, b: t.implies(to_formula(a), to_formula(b)),
            language.mention: lambda *xs: t.conjunction(
                tag(to_term(x), f"seen.{to_term(x).sort}") for x in xs
            ),
            language.tagged: self._tag,
            language.last: self._choose_last,
            language.first: self._choose_first,
            language.some: self._choose_some,
        }
        self.dict_methods: dict[str, Callable[..., Symbolic]] = {
            "get": lambda x, k, default=None: _or_else(x.get(k), default),
            "keys": lambda x: Members(lambda k: is_present(x.get(k)), x.keys),
            "values": lambda x: self._map_keys(x, lambda k: self.read_item(x, k)),
            "items": lambda x: x.items or self._map_keys(x, lambda k: (k, self.read_item(x, k))),
        }

    def find_function(self, function: Any) -> Callable[..., Symbolic] | None:
        if self._vocabulary.is_entry_class(function):
            return lambda *fields: self._vocabulary.make_entry(function.__name__, fields)
        if isinstance(function, type) and dataclasses.is_dataclass(function):
            return partial(_make_record, function)
        return self._functions.get(function) if callable(function) else None

    # -------------------------------------------------------------------------------- operators
    def compare(self, operator: ast.cmpop, a: Symbolic, b: Symbolic) -> Term:
        match operator:
            case ast.Eq() | ast.Is():
                return is_equal(a, b)
            case ast.NotEq() | ast.IsNot():
                return t.negate(is_equal(a, b))
            case ast.Lt() | ast.LtE():
                return self._is_before(a, b, "<" if isinstance(operator, ast.Lt) else "<=")
            case ast.Gt() | ast.GtE():
                return self._is_before(b, a, "<" if isinstance(operator, ast.Gt) else "<=")
            case _:
                found = self._as_set(b).contains(a)
                return found if isinstance(operator, ast.In) else t.negate(found)

    def _is_before(self, a: Symbolic, b: Symbolic, op: str) -> Term:
        return is_before(self._vocabulary.sort_key(a), self._vocabulary.sort_key(b), op)

    def compute(self, operator: ast.operator, a: Symbolic, b: Symbolic) -> Symbolic:
        if isinstance(a, Members):
            return self._combine_sets(operator, a, self._as_set(b))
        if isinstance(operator, ast.BitOr) and isinstance(a, type):
            return a | b
        x, y = to_number(a), to_number(b)
        is_divisor = y.op == "number" and y.value > 0
        match operator:
            case ast.Add() | ast.Sub():
                return t.add(x, y, 1 if isinstance(operator, ast.Add) else -1)
            case ast.Mult():
                return t.multiply(x, y)
            case ast.FloorDiv() if is_divisor:
                return t.quotient(x, y)
            case ast.Mod() if is_divisor:
                return t.remainder(x, y)
            case _:
                raise UnreadableError("this operator")

    def _combine_sets(self, operator: ast.operator, a: Members, b: Members) -> Members:
        if not isinstance(operator, ast.BitAnd | ast.BitOr | ast.Sub):
            raise UnreadableError("this operator on sets")
        join = t.disjunction if isinstance(operator, ast.BitOr) else t.conjunction

        def contains(x: Term) -> Term:
            second = b.contains(x)
            return join(
                (a.contains(x), t.negate(second) if isinstance(operator, ast.Sub) else second)
            )

        made = self._vocabulary.set_of_ids(contains)
        return dataclasses.replace(made, operands=(type(operator).__name__, a, b))

    def read_item(self, of: Symbolic, key: Symbolic, *, from_end: bool = False) -> Symbolic:
        """Only an index that is written as a negative number counts ``from_end``."""
        match of:
            case Maybe():
                return self.read_item(of.unwrap(), key, from_end=from_end)
            case Table():
                if (found := of.get(key)) is None:
                    raise UnreadableError("an item of a dict that is always empty")
                return found.unwrap()
            case Items() | tuple():
                items, i = as_items(of), to_number(key)
                return items.at(t.add(items.length, i) if from_end else i)
            case _:
                raise UnreadableError(f"an item of {describe(of)}")

    def cut(self, of: Symbolic, low: Symbolic, high: Symbolic) -> Items:
        """Return a slice."""
        if not isinstance(of, Items):
            raise UnreadableError(f"a slice of {describe(of)}")

        def from_start(bound: Term) -> Term:
            from_end = self._find_extreme(t.add(of.length, bound), 0, is_greatest=True)
            return t.ite(t.compare("<", bound, ZERO), to_number(from_end), bound)

        first, end = ZERO if low is None else from_start(to_number(low)), of.length
        if high is not None:
            end = to_number(self._find_extreme(from_start(to_number(high)), end, is_greatest=False))
        length = to_number(self._find_extreme(t.add(end, first, -1), 0, is_greatest=True))
        return Items(length, lambda i: of.at(t.add(i, first)))

    # ------------------------------------------------------------------------------ collections
    def list_families(self, of: Symbolic) -> Iterable[Family]:
        return self._as_set(of).families()

    def _as_set(self, of: Symbolic) -> Members:
        match of:
            case Members():
                return of
            case Table():
                return self.dict_methods["keys"](of)  # type: ignore[no-any-return]  # it is a set
            case Maybe():
                return self._as_set(of.unwrap())
            case Items():
                every = list_positions(ZERO, of.length)
                return self.set_of_families([f._replace(value=of.at(f.value)) for f in every])
            case tuple():
                return self.make_set(of)
            case type() if issubclass(of, Sort):
                return self._vocabulary.all_values(of)
            case _:
                raise UnreadableError(f"the elements of {describe(of)}")

    def make_set(self, values: Sequence[Symbolic]) -> Members:
        return self.set_of_families([Family(x) for x in values])

    def set_of_families(self, families: Sequence[Family]) -> Members:
        def contains(x: Symbolic) -> Term:
            return t.disjunction(_has_value(f, x) for f in families)

        return Members(contains, lambda: families)

    def _copy_set(self, of: Symbolic = ()) -> Members:
        return self._as_set(of)

    def _map_keys(self, of: Table, change: Callable[[Symbolic], Symbolic]) -> Members:
        return self.set_of_families([f._replace(value=change(f.value)) for f in of.keys()])  # noqa: SIM118  # no dict

    def _measure(self, of: Symbolic) -> Term:
        of = of.unwrap() if isinstance(of, Maybe) else of
        if isinstance(of, Items | tuple):
            return as_items(of).length
        sets, name, elements = self._vocabulary.sets, self._vocabulary.name, self._as_set(of)
        if any(getattr(x.value, "sort", None) != sets.of for x in elements.families()):
            raise UnreadableError("the size of this collection; compare it only with 0")
        if elements.operands and elements.operands[0] != "BitOr":
            operator, a, b = elements.operands
            return t.apply_function(
                sets.only if operator == "Sub" else sets.common, (name(a), name(b))
            )
        return sets.size(name(elements))

    def _count(self, of: Symbolic) -> Term:
        """Return a sum of ones or bools over the servers. The variable of any other set has no
        tag, and two of its values may give one element."""
        match [*self.list_families(of)]:
            case [Family(value, guard, (x,), (_,))] if x.sort == self._vocabulary.sets.of:
                counted = t.conjunction((guard, t.TRUE if value == 1 else to_formula(value)))
                sets = self._vocabulary.sets
                return sets.size(sets.name(lambda s: t.substitute(counted, {x: s})))
            case _:
                raise UnreadableError("a sum, other than one that counts servers")

    def _find_extreme(self, *values: Symbolic, is_greatest: bool, default: Symbolic = None) -> Any:
        families = [Family(x) for x in values] if values[1:] else self.list_families(values[0])
        made, has_value = default, t.FALSE
        for f in families:
            if f.binders:
                raise UnreadableError("`max` or `min` of a collection; write `all` or `any`")
            if made is None:
                if f.guard is not t.TRUE:
                    raise UnreadableError("`max` or `min` of what may be empty; give a `default`")
                made, has_value = f.value, f.guard
                continue
            pair = (f.value, made) if is_greatest else (made, f.value)
            stays = t.conjunction((has_value, self._is_before(*pair, "<=")))
            made = choose(t.implies(f.guard, stays), made, f.value)
            has_value = t.disjunction((has_value, f.guard))
        return made

    def _has_attribute(self, x: Symbolic, name: str) -> Term:
        if isinstance(x, LogEntry):
            return self._vocabulary.has_field(x, name)
        if isinstance(x, Maybe):
            return t.conjunction((x.some, self._has_attribute(x.value, name)))
        if not isinstance(x, Object):
            return t.FALSE
        classes = self._vocabulary.classes
        return t.disjunction(
            when
            for k, when, parts in x.cases
            if name in parts or hasattr(classes.get(k, x.cls), name)
        )

    def _get_attribute(self, x: Symbolic, name: str, default: Symbolic) -> Symbolic:
        if (has_it := self._has_attribute(x, name)) is t.FALSE:
            return default
        x = x.unwrap() if isinstance(x, Maybe) else x
        is_entry = isinstance(x, LogEntry)
        return choose(
            has_it, (self._vocabulary.read_entry if is_entry else read_field)(x, name), default
        )

    def _is_instance(self, x: Symbolic, classes: Any) -> Term:
        if not isinstance(classes, type):
            each = getattr(classes, "__args__", classes)
            return t.disjunction(self._is_instance(x, cls) for cls in each)
        if issubclass(classes, Sort) and isinstance(x, Term):
            return to_term((x.sort,) == self._vocabulary.shape_of(classes).sorts)
        if not (dataclasses.is_dataclass(classes) or isinstance(x, Object)):
            raise UnreadableError(f"`isinstance` with {classes.__name__}, which is no record")
        match x:
            case Maybe():
                return t.conjunction((x.some, self._is_instance(x.value, classes)))
            case LogEntry():
                return self._vocabulary.is_entry_of(x, classes)
            case Object():
                is_subclass = self._vocabulary.is_subclass
                return t.disjunction(y for name, y, _ in x.cases if is_subclass(name, classes))
            case _:
                return to_term(isinstance(x, classes))

    # ------------------------------------------------------------------------ hints and choices
    def _tag(self, kind: object, value: Symbolic) -> Term:
        shape = self._vocabulary.shape_of(kind)
        return t.conjunction(tag(x, shape.kind) for x in shape.flatten(value))

    def _choose_last(self, count: Symbolic, holds: Symbolic) -> Choice:
        def qualifies(j: Symbolic) -> Term:
            return to_formula(self._call(holds, j))

        def law(i: Term) -> Term:
            n = to_number(count)
            none = (
                quantify([f], t.negate(qualifies(f.value)), every=True)
                for f in list_positions(i, n)
            )
            found = t.implies(t.compare("<", ZERO, i), qualifies(t.add(i, ONE, -1)))
            inside = (t.compare("<=", ZERO, i), t.compare("<=", i, n))
            return t.implies(t.compare("<=", ZERO, n), t.conjunction((*inside, found, *none)))

        return Choice(law)

    def _choose_first(self, low: Symbolic, holds: Symbolic) -> Choice:
        def law(least: Term) -> Term:
            j, start = t.fresh_variable("j", t.INT), to_number(low)
            other = t.conjunction((t.compare("<=", start, j), to_formula(self._call(holds, j))))
            inside = (t.compare("<=", start, least), t.compare("<=", least, j))
            found = t.conjunction((*inside, to_formula(self._call(holds, least))))
            tags = [(tag(j, x),) for x in (POSITION, "term")]
            return t.forall((j,), t.TRUE, t.implies(other, found), tags)

        return Choice(law)

    def _choose_some(self, values: Symbolic, holds: Symbolic) -> Choice:
        def law(chosen: Symbolic) -> Term:
            families = self.list_families(values)
            some = (
                quantify([f], to_formula(self._call(holds, f.value)), every=False) for f in families
            )
            return t.implies(t.disjunction(some), to_formula(self._call(holds, chosen)))

        return Choice(law)


def _make_range(*bounds: Symbolic) -> Members:
    low, high = map(to_number, bounds if bounds[1:] else (0, *bounds))

    def contains(x: Symbolic) -> Term:
        return t.conjunction((is_before(low, x, "<="), is_before(x, high, "<")))

    return Members(contains, partial(list_positions, low, high))


def _has_value(f: Family, x: Symbolic) -> Term:
    if f.binders == (f.value,):
        return t.substitute(f.guard, {f.value: to_term(x)})
    return quantify([f], is_equal(f.value, x), every=False)


def _or_else(found: Maybe | None, default: Symbolic) -> Symbolic:
    return default if found is None else choose(found.some, found.value, default)


def _make_record(cls: type[Any], *values: Symbolic, **named: Symbolic) -> Object:
    fields = dataclasses.fields(cls)
    given = {x.name: x.default for x in fields} | named
    given |= dict(zip((x.name for x in fields), values, strict=False))
    return Object([(cls.__name__, t.TRUE, {k: partial(given.get, k) for k in given})], cls)


def _replace(x: Symbolic, **changes: Symbolic) -> Symbolic:
    if isinstance(x, LogEntry) and changes.keys() == {"term"}:
        return LogEntry(to_number(changes["term"]), x.payload)
    if isinstance(x, Object):
        return dataclasses.replace(x, given={**x.given, **changes})
    raise UnreadableError(f"`replace` of {describe(x)}")
