"""Give a dict that a step has computed symbols of its own, as static single assignment does.

Each change of a dict adds a family of elements, and each look-up has a case for every family. So a
handler that merges replies, filters the result and reads it in a loop has a formula whose size is
the product of those steps. With a name for each intermediate dict, it is their sum.

The keys of a named dict are a new relation, and each part of its values is a new function. Each
is an abbreviation: it has one *meaning*, a term over the state before the step, the parameters of
the step and the key. The axioms are consequences of those meanings, and so exclude no state.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import replace

from ...ir.sorts import MapSort, RecordSort, SetSort, Sort, TupleSort
from . import terms as t
from . import values as v
from .extrema import ExtremumEncoder, free_variables_and_parameters
from .selection import look_up
from .terms import Function, Term
from .triggers import digest

__all__ = ["COMPUTED", "NamedDicts"]

COMPUTED = "computed."
"""The prefix of the new symbols."""
LARGE_GUARDS = 15
"""A dict gets a name if the guards of its families have more subterms than this. But one with a
single new entry gets none, so that a goal still splits into the old entries and that one."""


class NamedDicts:
    """The named dicts of one signature. ``meanings`` has each symbol's variables and term."""

    def __init__(self, extrema: ExtremumEncoder) -> None:
        self._extrema, self._signature = extrema, extrema.signature
        self.meanings: dict[Function, tuple[tuple[Term, ...], Term]] = {}
        self._known: dict[tuple[str, Term], Function] = {}

    def name_changes(self, old: v.Value, new: v.Value, sort: Sort, owner: str) -> v.Value:
        """Return the new value of a field, in which each large dict that has changed has a name.
        Executions with different ``owner`` share no symbol, and so no axiom."""
        match old, new, sort:
            case _ if new is old:
                return new
            case v.MapValue(), v.MapValue(update=(base, key, entry)), MapSort():
                named = self.name_changes(old.at(key), entry, sort.value, owner)
                return new if named is entry else v.map_with_entry(base, key, named)
            case v.RecordValue(), v.RecordValue(), RecordSort():
                rows = zip(old.parts, new.parts, dict(sort.fields).values(), strict=True)
                parts = tuple(self.name_changes(*x, owner) for x in rows)
                is_same = all(a is b for a, b in zip(parts, new.parts, strict=True))
                return new if is_same else replace(new, parts=parts)
            case _, v.SetValue(), SetSort(TupleSort((key_sort, of)), is_dict=True):
                is_flat = all(map(self._signature.can_flatten, (key_sort, of)))
                return self._name_dict(new, key_sort, of, owner) if is_flat else new
            case _:
                return new

    def _name_dict(self, entries: v.SetValue, key_sort: Sort, of: Sort, owner: str) -> v.SetValue:
        signature, families = self._signature, [*v.element_families(entries)]
        shape, *others = signature.flattenings_of_sort(key_sort)
        size = sum(1 for f in families for _ in t.subterms(f.guard))
        if (
            others
            or not shape.sorts
            or size <= LARGE_GUARDS
            or not all(f.binders for f in families)
        ):
            return entries

        def make_variables() -> tuple[Term, ...]:
            return tuple(signature.fresh_variable("k", signature.sort_name(x)) for x in shape.sorts)

        xs = make_variables()
        found = look_up(entries, shape.build(xs), of, self._extrema, lambda x: x)
        if found.value is None:
            return entries
        has_key, equations = self._abbreviate(found.some, xs, owner), list[Term]()

        def name_part(part: Term) -> Term:
            if not part.args:
                return part
            equations.append(t.equal(name := self._abbreviate(part, xs, owner), part))
            return name

        value = _map_terms(found.value, name_part)

        def entry(key: v.Value) -> tuple[Term, v.Value]:
            matched = shape.match(key)
            assert matched is not None
            given = dict(zip(xs, matched[1], strict=True))
            return t.substitute(has_key, given), v.substitute_in_value(value, given)

        def contains(item: v.Value) -> Term:
            is_key, own = entry(_pair(item)[0])
            return t.conjunction((is_key, v.values_equal(own, _pair(item)[1])))

        def list_items() -> Iterator[v.ElementFamily]:
            key = shape.build(binders := make_variables())
            is_key, own = entry(key)
            yield v.ElementFamily(binders, is_key, v.TupleValue((key, own)), ((is_key,),))

        assert has_key.function is not None
        axioms = signature.axioms.setdefault(has_key.function, [])
        axioms.append(t.forall(xs, has_key, t.conjunction((found.some, *equations)), [(has_key,)]))
        for f in families:
            axioms.append(t.forall(f.binders, f.guard, entry(_pair(f.value)[0])[0], f.patterns))
        return v.SetValue(v.SetMembershipAndElements(contains, list_items))

    def _abbreviate(self, term: Term, keys: tuple[Term, ...], owner: str) -> Term:
        """Return an application of a function that means ``term``."""
        parameters = (x for x in free_variables_and_parameters(term) if x not in keys)
        inputs = (*dict.fromkeys(parameters), *keys)
        variables = tuple(t.variable(f"{COMPUTED}{i}", x.sort) for i, x in enumerate(inputs))
        meaning = t.replace_subterms(term, dict(zip(inputs, variables, strict=True)))
        domain = tuple(x.sort for x in inputs)
        whole = t.apply_function(
            Function(owner, (term.sort, *domain), t.BOOL), (meaning, *variables)
        )
        if (key := (owner, t.alpha_normalise(whole))) not in self._known:
            name = f"{COMPUTED}{digest(whole)[:8]}"
            while any(f.name == name for f in self.meanings):
                name += "+"
            self._known[key] = Function(name, domain, term.sort)
            self.meanings[self._known[key]] = variables, meaning
        return t.apply_function(self._known[key], inputs)


def _pair(item: v.Value) -> tuple[v.Value, ...]:
    assert isinstance(item, v.TupleValue)
    return item.parts


def _map_terms(x: v.Value, change: Callable[[Term], Term]) -> v.Value:
    """Replace each term of a value that has no sequence, set or map in it."""
    match x:
        case Term():
            return change(x)
        case v.OptionValue(some, inner):
            return v.OptionValue(change(some), None if inner is None else _map_terms(inner, change))
        case v.RecordValue() | v.TupleValue():
            return replace(x, parts=tuple(_map_terms(part, change) for part in x.parts))
        case _:
            cases = []
            for when, record in v.guarded_record_alternatives(x):
                parts = tuple(_map_terms(part, change) for part in record.parts)
                cases.append((change(when), replace(record, parts=parts)))
            return v.UnionValue((*cases,))
